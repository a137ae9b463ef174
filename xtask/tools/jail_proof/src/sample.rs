//! The specimens of `cargo xtask prove` (solutions, stubs, mutants, variants, null implementations) are graded as if they had
//! been handed in, and judged by the same expectations.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;
use std::time::Duration;

use author::prove::specimen::{self, Collection, Kind, Specimen};
use author::prove::{Proof, SCHEMA, SpecimenResult, announce, judge};
use class::assignment::Assignment;
use class::grader::{Allowance, Judges};
use class::work::Code;
use course::target::Wanted;
use course::{Chapter, Context, Exercise, ExerciseKind, SYLLABUSES, syllabus};
use supervise::Outcome;
use system::Failure;
use system::meter::Meter;
use system::threads;

/// The result of grading the specimens.
#[derive(Debug, Default)]
pub struct ProofSummary {
    /// How many specimens were graded.
    pub specimens: usize,
    /// What is not as it should be, each with its exercise.
    pub problems: Vec<String>,
    /// For each exercise, the correct specimen that came closest to its time limit.
    pub slowest: Vec<Timed>,
}

/// How much of its exercise's time a specimen took.
#[derive(Debug)]
pub struct Timed {
    /// The specimen's name, which begins with the exercise's id.
    pub name: String,
    /// The time of judge and workers together.
    pub used: Duration,
    /// The time after which it would not have been graded.
    pub allowed: Duration,
}

/// Which specimens of an exercise are graded besides its solution.
#[derive(Clone, Copy, Debug, Default)]
pub struct Sample {
    /// How many mutants, besides those that are marked `jailed`.
    pub mutants: usize,
    /// Whether all correct code gets all checks. Async code always does, because its tasks run in another order in a jail.
    /// Other code gets the same calls everywhere. So without this its variants are left out, and a solution that needs
    /// more than the usual time gets every third check.
    pub deep: bool,
    /// Whether the solutions that a syllabus sets as a whole are left out. The tests of the syllabuses grade them in the
    /// jail, with all checks.
    pub beside_syllabuses: bool,
}

/// A specimen of a sample may run this many times as long as a submission, so that an author sees how much too slow it is.
const OVERTIME: u32 = 3;

/// Grades the solutions of these exercises and a sample of their other specimens, and checks the results. Each
/// problem is also [announced](announce) as soon as its specimen is graded.
///
/// # Errors
///
/// If a specimen can't be collected or graded.
pub fn sample(
    context: &Context,
    judges: &Judges,
    exercises: &[(&Chapter, &Exercise)],
    sample: Sample,
    meter: &Meter,
) -> Result<ProofSummary, Failure> {
    let mut collections = collect(context, exercises)?;
    collections.iter_mut().for_each(|collection| retain_sample(collection, sample));
    if sample.beside_syllabuses {
        remove_syllabus_solutions(context, &mut collections)?;
    }
    let announce = |exercise: &Exercise, specimen: &Specimen, fate: &SpecimenResult, used| {
        announce::problems(&exercise.id, &problems_of(specimen, fate, used, judges.budget(exercise)));
    };
    let (fates, times) = grade_specimens(judges, &collections, OVERTIME, meter, announce)?;
    Ok(compare_with_expectations(&collections, &fates, &times, |exercise| judges.budget(exercise)))
}

/// Compares the result and the time of each specimen with what is expected of it.
fn compare_with_expectations(
    collections: &[Collection<'_>],
    fates: &ByName<SpecimenResult>,
    times: &ByName<Duration>,
    budget: impl Fn(&Exercise) -> Duration,
) -> ProofSummary {
    let mut proven = ProofSummary::default();
    for collection in collections {
        let allowed = budget(collection.exercise);
        for specimen in &collection.specimens {
            let name = &specimen.guest.name;
            let problems = problems_of(specimen, &fates[name], times[name], allowed);
            let exercise = &collection.exercise.id;
            proven.problems.extend(problems.into_iter().map(|problem| format!("{exercise}: {problem}")));
            proven.specimens += 1;
        }
        let correct = collection.specimens.iter().filter(|it| it.mutant().is_none()).map(|it| &it.guest.name);
        let timed = correct.map(|name| Timed { name: name.clone(), used: times[name], allowed });
        proven.slowest.extend(timed.max_by_key(|timed| timed.used));
    }
    proven
}

/// What is wrong with the result of a specimen, or with the time that it has `used`.
fn problems_of(specimen: &Specimen, fate: &SpecimenResult, used: Duration, allowed: Duration) -> Vec<String> {
    let mut problems = judge::specimen_problems(specimen, fate);
    problems.extend((used > allowed).then(|| {
        format!("{} would not be graded: it takes {used:.0?}, and `grade_s` is {allowed:?}", specimen.title())
    }));
    problems
}

/// The results of all specimens, as a proof that can be compared with the one from the checker's own process.
///
/// # Errors
///
/// If a specimen can't be collected or graded.
pub fn prove_all(
    context: &Context,
    judges: &Judges,
    exercises: &[(&Chapter, &Exercise)],
    meter: &Meter,
) -> Result<Proof, Failure> {
    let collections = collect(context, exercises)?;
    let (fates, _) = grade_specimens(judges, &collections, 1, meter, |_, _, _, _| {})?;
    let exercises = collections.iter().map(|collection| judge::exercise(collection, &fates)).collect();
    Ok(Proof { schema: SCHEMA, exercises })
}

fn collect<'c>(
    context: &'c Context,
    exercises: &[(&'c Chapter, &'c Exercise)],
) -> Result<Vec<Collection<'c>>, Failure> {
    let collected = exercises.iter().map(|(chapter, exercise)| specimen::collect(context, chapter, exercise));
    let mut collections = collected.collect::<Result<Vec<_>, _>>()?;
    // The grader runs checks, and no plays.
    for specimen in collections.iter_mut().flat_map(|collection| &mut collection.specimens) {
        if let Kind::Mutant(mutant) = &mut specimen.kind {
            mutant.moves.clear();
        }
    }
    Ok(collections)
}

/// Keeps only the solution and the sample. The mutants are evenly spaced in their file, which goes from promise to
/// promise. The first is always kept: it is the classic bug, while the last ones often need very long runs.
fn retain_sample(collection: &mut Collection<'_>, Sample { mutants, deep, .. }: Sample) {
    let count = collection.mutants().count();
    let mut number = 0;
    let gets_all = deep || collection.exercise.kind == Some(ExerciseKind::Async);
    collection.specimens.retain_mut(|specimen| match specimen.kind {
        Kind::Solution => {
            if collection.exercise.grade_s.is_some() && !gets_all {
                specimen.checks = specimen.checks.iter().step_by(3).cloned().collect();
            }
            true
        }
        Kind::Variant(_) => gets_all,
        Kind::Mutant(ref mutant) => {
            let kept = mutant.jailed || (number * mutants) % count < mutants;
            number += 1;
            kept
        }
        Kind::Stub | Kind::Null | Kind::Stage(_) => false,
    });
}

/// Removes the solution of each exercise that an assignment of a syllabus sets as a whole.
fn remove_syllabus_solutions(context: &Context, collections: &mut [Collection<'_>]) -> Result<(), Failure> {
    let inside = |folder: PathBuf| fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    for week in inside(context.root.join(SYLLABUSES)).flat_map(|folder| syllabus::assignment_files(&folder)) {
        let sets = Assignment::load(&week, &context.course)?.exercises;
        let is_whole = |id: &str| sets.iter().any(|set| set.id == id && set.up_to.is_none());
        for collection in collections.iter_mut().filter(|it| is_whole(&it.exercise.id)) {
            collection.specimens.retain(|specimen| specimen.kind != Kind::Solution);
        }
    }
    Ok(())
}

type ByName<T> = BTreeMap<String, T>;

/// The results of all specimens, and their times. Each may take `budgets` times as long as a submission. They share one
/// queue, because some take a hundred times as long as others. `on_graded` gets each result and its time at once.
fn grade_specimens(
    judges: &Judges,
    collections: &[Collection<'_>],
    budgets: u32,
    meter: &Meter,
    on_graded: impl Fn(&Exercise, &Specimen, &SpecimenResult, Duration) + Sync,
) -> Result<(ByName<SpecimenResult>, ByName<Duration>), Failure> {
    let specimens =
        collections.iter().flat_map(|collection| collection.specimens.iter().map(move |it| (collection, it)));
    // The specimens of the last chapters take longest, so start them first.
    let specimens: Vec<_> = specimens.rev().collect();
    meter.begin_step(&format!("grading {} specimens", specimens.len()));
    let named = |(collection, specimen): &(&Collection<'_>, &Specimen)| {
        let name = &specimen.guest.name;
        let time = budgets * judges.budget(collection.exercise);
        let mut left = Allowance { time, threads: true };
        let fate = grade_specimen(judges, collection, specimen, &mut left)?;
        let used = time - left.time;
        on_graded(collection.exercise, specimen, &fate, used);
        Ok(((name.clone(), fate), (name.clone(), used)))
    };
    threads::parallel(threads::cores(), &specimens, named).into_iter().collect()
}

/// A mutant runs only the check that should catch it. All other specimens run their own lists.
fn grade_specimen(
    judges: &Judges,
    collection: &Collection<'_>,
    specimen: &Specimen,
    allowance: &mut Allowance,
) -> Result<SpecimenResult, Failure> {
    let text = specimen.text()?;
    let name = &specimen.guest.name;
    let checks = specimen.mutant().map_or(&specimen.checks[..], |mutant| std::slice::from_ref(&mutant.caught_by));
    let wanted = Wanted { exercise: collection.exercise, checks: checks.iter().map(String::as_str).collect() };
    let results = judges.run(&wanted, collection.chapter, &Code::new(text), allowance);
    let results = results.map_err(|error| Failure::new(format!("{name} can't be graded: {error}")))?;
    let result = results.into_iter().next().expect("there is a result for the usual seed");
    if result.checks.is_empty() {
        return Ok(SpecimenResult::Refused(result.compiler));
    }
    Ok(SpecimenResult::Graded(vec![(1, Outcome { checks: result.checks, ..Outcome::default() })]))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The numbers of variants and of the solution's checks: in all, and in the sample.
    fn counts(id: &str, deep: bool) -> [(usize, usize); 2] {
        let context = Context::load().unwrap();
        let mut collection = collect(&context, &[context.course.exercise(id).unwrap()]).unwrap().remove(0);
        let count = |specimens: &[Specimen]| {
            let solution = specimens.iter().find(|it| matches!(it.kind, Kind::Solution)).unwrap();
            (specimens.iter().filter(|it| matches!(it.kind, Kind::Variant(_))).count(), solution.checks.len())
        };
        let all = count(&collection.specimens);
        let jailed = collection.specimens.iter().filter_map(Specimen::mutant).filter(|it| it.jailed).count();
        retain_sample(&mut collection, Sample { mutants: 1, deep, ..Sample::default() });
        assert_eq!(collection.mutants().count(), 1 + jailed);
        [all, count(&collection.specimens)]
    }

    #[test]
    fn no_correct_code_is_left_out_if_it_is_async_or_the_sample_is_deep() {
        for [all, kept] in [counts("moving_targets", false), counts("paxos", true)] {
            assert!(all.0 > 0);
            assert_eq!(kept, all);
        }
        let [(_, checks), kept] = counts("paxos", false);
        assert_eq!(kept, (0, checks.div_ceil(3)));
    }

    #[test]
    fn only_a_solution_that_a_syllabus_grades_is_left_to_it() {
        let context = Context::load().unwrap();
        let exercises = ["lamport_clock", "unique_ids"].map(|id| context.course.exercise(id).unwrap());
        let before = collect(&context, &exercises).unwrap();
        let mut after = before.clone();
        remove_syllabus_solutions(&context, &mut after).unwrap();
        assert_eq!(before[0].specimens[0].kind, Kind::Solution);
        assert_eq!((&after[0].specimens[..], &after[1].specimens), (&before[0].specimens[1..], &before[1].specimens));
    }

    #[test]
    fn a_specimen_that_needs_overtime_is_a_problem() {
        let context = Context::load().unwrap();
        let mut collections = collect(&context, &[context.course.exercise("lamport_clock").unwrap()]).unwrap();
        retain_sample(&mut collections[0], Sample::default());
        let name = &collections[0].specimens[0].guest.name;
        let fates = [(name.clone(), SpecimenResult::Graded(vec![(1, Outcome::default())]))].into();
        let is_too_slow = |seconds| {
            let times = [(name.clone(), Duration::from_secs(seconds))].into();
            let proven = compare_with_expectations(&collections, &fates, &times, |_| Duration::from_secs(60));
            proven.problems.iter().any(|problem| problem.contains("would not be graded"))
        };
        assert_eq!((is_too_slow(60), is_too_slow(61)), (false, true));
    }
}
