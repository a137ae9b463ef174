//! Can the checks be trusted? `cargo xtask prove`.
//!
//! A check is an instrument, and instruments are calibrated on what is known: reference solutions and variants must
//! pass, stubs must reach a `todo!()`, a null implementation must earn nothing, and every mutant must fail the check
//! that it names. The specimen of a stage must earn that stage, and no more. All specimens of all exercises are compiled into one program and run on all cores.

use std::collections::{BTreeMap, BTreeSet};

use build::compile::{self, BuildResult};
use build::guest::{self, Guest};
use build::programs::{BuildLock, Programs};
use course::{Chapter, Context, Exercise, lookup, playable};
use report::play::{PLAY, RANDOM_PLAYS, Request};
use serde::Serialize;
use supervise::{Job, Outcome, grade};
use system::meter::Meter;
use system::{Exit, Failure, stdout};

use crate::cli::ProveArgs;

pub mod announce;
mod batch;
mod causes;
pub mod judge;
mod kills;
mod lesson_plays;
mod luck;
mod printed;
mod reach;
pub mod released;
mod resume;
mod sample;
mod searches;
mod single;
pub mod specimen;
mod stages;
mod stories;
mod table;
pub mod together;
mod ungraded;

use specimen::{Collection, Kind, Specimen};

/// The schema name in the JSON.
pub const SCHEMA: &str = "faultlines/prove/v1";

/// With `--quick`, one in this many mutants runs against the earlier stages. A check that holds takes far longer than
/// one that fails, because it plays all its schedules.
const QUICK_ONE_IN: u64 = 8;

/// The checks that a specimen runs against. Correct code always gets all, unless it is the specimen of a stage.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Extent {
    /// All that its exercise has.
    All,
    /// For a mutant, the check that it names and the stages before that. For the specimen of a stage, those up to it.
    WithEarlierStages,
    /// The same, but a mutant gets only the check that it names.
    Least,
}

/// How much is asked of the specimens.
#[derive(Clone, Copy, Debug)]
pub struct Effort {
    /// Correct code has to pass with the seeds from 1 to this one.
    pub seeds: u64,
    /// One in this many mutants runs against all checks of its exercise, whose stories have to be true, too. The same
    /// share runs with each seed after the first.
    pub one_in: u64,
    /// One in this many mutants also runs against the stages before that of its check.
    pub earlier_stages_one_in: u64,
    /// How many plays of random moves are made against correct code with nodes, with each seed.
    pub plays: u64,
    /// Whether the correct nodes of a heavy exercise are optimised, unlike a learner's.
    pub optimises_nodes: bool,
    /// Whether the correct code of [the last release](released) has to pass too.
    pub released: bool,
    /// Whether only a fixed sample of the mutants runs.
    pub samples_mutants: bool,
}

impl Effort {
    /// An author who names exercises has changed them. An author who proves the whole course wants to know, sooner,
    /// that nothing else has changed.
    fn of(args: &ProveArgs) -> Effort {
        let (one_in, plays) = if args.exercises.is_empty() { (24, 2) } else { (6, 10) };
        Effort {
            seeds: args.seeds,
            one_in,
            earlier_stages_one_in: if args.quick { QUICK_ONE_IN } else { 1 },
            plays: if args.deep { 200 } else { plays },
            optimises_nodes: args.exercises.is_empty(),
            released: args.released,
            samples_mutants: args.sample,
        }
    }

    fn extent(self, specimen: &Specimen, seed: u64) -> Extent {
        match specimen.mutant() {
            _ if seed != 1 => Extent::Least,
            Some(_) if specimen.sampling_key().is_multiple_of(self.one_in) => Extent::All,
            Some(_) if specimen.sampling_key().is_multiple_of(self.earlier_stages_one_in) => Extent::WithEarlierStages,
            Some(_) => Extent::Least,
            None => Extent::All,
        }
    }

    /// Whether a guest is worth optimising. A file with a single mutant runs too briefly. Correct code that is no node may
    /// do much in one call, and has to show that this does not look like a hang.
    fn optimises(self, context: &Context, guest: &Guest, specimens: &[&Specimen]) -> bool {
        let is_correct =
            |it: &&Specimen| it.guest.name == guest.name && matches!(it.kind, Kind::Solution | Kind::Variant(_));
        let is_correct_node = || playable::has_nodes(context, &guest.exercise) && specimens.iter().any(is_correct);
        let is_heavy = context.course.exercise(&guest.exercise).is_some_and(|(_, exercise)| exercise.heavy);
        is_heavy && (!guest.names.is_empty() || self.optimises_nodes && is_correct_node())
    }
}

/// The result of the whole proof.
#[derive(Clone, Debug, Serialize)]
pub struct Proof {
    /// Always [`SCHEMA`].
    pub schema: &'static str,
    /// The results of the exercises, in the order of the course.
    pub exercises: Vec<Proven>,
}

/// The result for one exercise.
#[derive(Clone, Debug, Serialize)]
pub struct Proven {
    /// The exercise's id, such as `flaky_rpc`.
    pub id: String,
    /// How many checks the exercise has.
    pub checks: usize,
    /// How many variants the exercise has.
    pub variants: usize,
    /// The median number of entries in the schedules that caught the mutants, after shrinking.
    pub median_entries: Option<usize>,
    /// The results of the mutants, in the order of their file.
    pub mutants: Vec<judge::Caught>,
    /// What is not as it should be; empty if the checks can be trusted.
    pub problems: Vec<String>,
}

/// What became of a specimen: it does not compile, or was graded.
#[derive(Clone, Debug)]
pub enum SpecimenResult {
    /// It does not compile; with rustc's messages.
    Refused(String),
    /// Each seed with its outcome. The first seed is 1.
    Graded(Vec<(u64, Outcome)>),
}

/// Proves the exercises asked for.
pub fn run(context: &Context, args: &ProveArgs) -> Result<Exit, Failure> {
    let plain = context.plain();
    let context = if args.json { &plain } else { context };
    let exercises = wanted(context, &args.exercises)?;
    let meter = Meter::new();
    let effort = Effort::of(args);
    let seed = args.seed.unwrap_or(1);
    let passed = if let Some(name) = &args.specimen {
        single::run(context, &exercises, effort, (name, seed), &meter)?
    } else if args.kills {
        let kills = kills::find(context, &exercises, effort, &meter)?;
        print(args, &meter, &kills, || kills.text(context));
        true
    } else if args.causes {
        let causes = causes::measure(context, &exercises, effort, &meter)?;
        print(args, &meter, &causes, || causes.text(context));
        true
    } else if args.stories {
        let stories = stories::audit(context, &exercises, effort, &meter)?;
        print(args, &meter, &stories, || stories.text(context));
        stories.keep_the_rules()
    } else if args.luck {
        let luck = luck::measure(context, &exercises, effort, seed, &meter)?;
        print(args, &meter, &luck, || luck.text(context));
        luck.is_tolerable()
    } else {
        let proof = prove(context, &exercises, effort, &meter)?;
        print(args, &meter, &proof, || table::text(context, &proof, announce::is_wanted()));
        proof.exercises.iter().all(|exercise| exercise.problems.is_empty())
    };
    Ok(Exit::passed(passed))
}

/// Prints a result as JSON or as text.
fn print(args: &ProveArgs, meter: &Meter, result: &impl Serialize, text: impl FnOnce() -> String) {
    meter.clear();
    if args.json { stdout::print_json(result) } else { stdout::print(&text()) }
}

/// The exercises of these names; all if there are none.
///
/// # Errors
/// If the course has no such exercise.
pub fn wanted<'c>(context: &'c Context, ids: &[String]) -> Result<Vec<(&'c Chapter, &'c Exercise)>, Failure> {
    if ids.is_empty() {
        let chapters = context.course.chapters.iter();
        return Ok(chapters.flat_map(|chapter| chapter.exercises.iter().map(move |e| (chapter, e))).collect());
    }
    ids.iter().map(|id| lookup::exercise(&context.course, id)).collect()
}

/// Collects, compiles, runs and judges.
///
/// # Errors
/// If the course itself does not compile, or a write fails.
pub fn prove(
    context: &Context,
    exercises: &[(&Chapter, &Exercise)],
    effort: Effort,
    meter: &Meter,
) -> Result<Proof, Failure> {
    let progress = resume::Progress::load();
    let remaining = progress.remaining(exercises);
    if remaining.is_empty() {
        return Ok(Proof { schema: SCHEMA, exercises: Vec::new() });
    }
    // Generated specimens are the same files every time.
    let build_lock = BuildLock::take(context, meter);
    let (collections, released) = collect_specimens(context, &remaining, effort, meter)?;
    let specimens: Vec<&Specimen> = collections.iter().flat_map(|it| &it.specimens).chain(&released).collect();
    let (build_result, _kept) = compile_specimens(context, build_lock, &specimens, effort, meter)?;
    let mut exercises = Vec::new();
    for collections in progress.batches(&collections, effort) {
        let results = batch::prove(context, collections, &released, &build_result, effort, meter)?;
        progress.record(&results);
        exercises.extend(results);
    }
    Ok(Proof { schema: SCHEMA, exercises })
}

/// The specimens of each exercise, and those of the last release if they are wanted. The latter stay outside the
/// collections: they don't count among the variants that an exercise needs.
fn collect_specimens<'c>(
    context: &'c Context,
    exercises: &[(&'c Chapter, &'c Exercise)],
    effort: Effort,
    meter: &Meter,
) -> Result<(Vec<Collection<'c>>, Vec<Specimen>), Failure> {
    let collections = exercises.iter().map(|(chapter, exercise)| specimen::collect(context, chapter, exercise));
    let mut collections: Vec<Collection<'_>> = collections.collect::<Result<_, _>>()?;
    if effort.samples_mutants {
        collections.iter_mut().for_each(|collection| sample::retain(&context.root, collection));
    }
    let released = if effort.released { released::collect(context, &collections, meter)? } else { Vec::new() };
    Ok((collections, released))
}

/// The environment in which the package `guest` consists of all specimens, so that clippy can read them.
///
/// # Errors
/// If a write fails.
pub fn env_with_all_specimens(context: &Context, build_lock: &BuildLock) -> Result<guest::BuildEnv, Failure> {
    let collect = |(chapter, exercise)| specimen::collect(context, chapter, exercise);
    let collections: Vec<Collection<'_>> = wanted(context, &[])?.into_iter().map(collect).collect::<Result<_, _>>()?;
    let specimens: Vec<&Specimen> = collections.iter().flat_map(|it| &it.specimens).collect();
    guest::list(context, build_lock, "lint", &together::guests(context, &specimens, &BTreeSet::new())?)
}

/// For each mutant that survives, whether its check runs the changed code.
fn explain_survivors(
    context: &Context,
    collection: &Collection<'_>,
    known: &BTreeMap<String, SpecimenResult>,
    meter: &Meter,
) -> Result<Vec<String>, Failure> {
    let mut findings = Vec::new();
    for mutant in collection.specimens.iter().filter(|specimen| reach::survives(specimen, known) == Some(true)) {
        let build_lock = BuildLock::take(context, meter);
        let probes = reach::probes(context, mutant, &collection.specimens)?;
        let specimens: Vec<&Specimen> = probes.iter().map(|probe| &probe.specimen).collect();
        let effort = Effort {
            seeds: 1,
            one_in: u64::MAX,
            earlier_stages_one_in: u64::MAX,
            plays: 0,
            optimises_nodes: false,
            released: false,
            samples_mutants: false,
        };
        let results = compile_and_run(context, build_lock, &specimens, effort, meter)?;
        findings
            .extend(reach::finding(&probes, &results).map(|found| format!("{}: that check {found}", mutant.title())));
    }
    Ok(findings)
}

/// Compiles all specimens into one program. It is there for as long as the [`Programs`] are kept.
fn compile_specimens(
    context: &Context,
    build_lock: BuildLock,
    specimens: &[&Specimen],
    effort: Effort,
    meter: &Meter,
) -> Result<(BuildResult, Programs), Failure> {
    meter.begin_step(&format!("compiling {} solutions, stubs, mutants and variants", specimens.len()));
    // Hundreds of specimens seldom stay the same, and incremental compilation costs a quarter of its time. The standard
    // library's assertions cost a tenth of all that follows, and no specimen has one of its own. Overflows still panic.
    let options = compile::for_packages(compile::GUESTS, &["incremental=false", "debug-assertions=false"]);
    let programs = Programs::new(context);
    let mut unmerged = BTreeSet::new();
    let build_result = loop {
        let mut guests = together::guests(context, specimens, &unmerged)?;
        guests.iter_mut().for_each(|guest| guest.is_optimised = effort.optimises(context, guest, specimens));
        let build_result = guest::build(context, meter, &build_lock, "prove", guests, &options)?;
        let is_several = |name: &&String| specimens.iter().all(|specimen| specimen.guest.name != **name);
        let refused: Vec<String> = build_result.refused.keys().filter(is_several).cloned().collect();
        if refused.is_empty() {
            break programs.keep(&build_lock, build_result)?;
        }
        // One of them does not compile, and each should get its own messages.
        unmerged.extend(refused);
    };
    Ok((build_result, programs))
}

/// The program, for a command that has no use for it unless every specimen compiles.
fn program_of_all(build_result: &BuildResult) -> Result<&std::path::Path, Failure> {
    if let Some((name, messages)) = build_result.refused.first_key_value() {
        return Err(Failure::new(format!("{name} does not compile:\n\n{messages}")));
    }
    build_result.program.as_deref().ok_or_else(|| Failure::new("There are no specimens. `cargo xtask prove` says why."))
}

/// Compiles all specimens into one program and runs each of them, by name.
fn compile_and_run(
    context: &Context,
    build_lock: BuildLock,
    specimens: &[&Specimen],
    effort: Effort,
    meter: &Meter,
) -> Result<BTreeMap<String, SpecimenResult>, Failure> {
    if specimens.is_empty() {
        return Ok(BTreeMap::new());
    }
    let (build_result, _kept) = compile_specimens(context, build_lock, specimens, effort, meter)?;
    run_specimens(context, &build_result, specimens, effort, meter)
}

/// Runs each specimen in the program that has them all.
fn run_specimens(
    context: &Context,
    build_result: &BuildResult,
    specimens: &[&Specimen],
    effort: Effort,
    meter: &Meter,
) -> Result<BTreeMap<String, SpecimenResult>, Failure> {
    let compiled = specimens.iter().filter(|specimen| !build_result.refused.contains_key(&specimen.guest.name));
    let compiled: Vec<&Specimen> = compiled.copied().collect();
    let graded = |runs: &[(&Specimen, u64)]| {
        let job = |(specimen, seed): &(&Specimen, u64)| {
            let program = build_result.program.as_deref().expect("there is a program as long as something compiles");
            let job = job(context, specimen, effort.extent(specimen, *seed), &compiled, program, *seed);
            Some(with_plays(context, specimen, effort.plays, job))
        };
        grade::run_all(&runs.iter().map(job).collect::<Vec<_>>(), meter)
    };
    let mut runs: Vec<_> = compiled.iter().map(|specimen| (*specimen, 1)).collect();
    meter.begin_step(&format!("running {} of them", runs.len()));
    let mut outcomes = graded(&runs)?;
    let more = runs.iter().zip(&outcomes).filter(|((it, _), outcome)| it.may_depend_on_seed(outcome.as_ref()));
    let more = more.flat_map(|((specimen, _), _)| {
        // Correct code runs with every seed. Only some mutants do, to see how randomness affects them.
        let is_sampled =
            |seed: &u64| specimen.mutant().is_none() || specimen.sampling_key() % effort.one_in == seed % effort.one_in;
        (2..=effort.seeds).filter(is_sampled).map(|seed| (*specimen, seed)).collect::<Vec<_>>()
    });
    let more: Vec<_> = more.collect();
    meter.begin_step(&format!("running {} with other seeds", more.len()));
    outcomes.extend(graded(&more)?);
    runs.extend(more);
    let refused =
        build_result.refused.iter().map(|(name, messages)| (name.clone(), SpecimenResult::Refused(messages.clone())));
    let mut results: BTreeMap<String, SpecimenResult> = refused.collect();
    for ((specimen, seed), outcome) in runs.into_iter().zip(outcomes) {
        let specimen_result =
            results.entry(specimen.guest.name.clone()).or_insert_with(|| SpecimenResult::Graded(Vec::new()));
        if let SpecimenResult::Graded(outcomes) = specimen_result {
            outcomes.extend(outcome.map(|outcome| (seed, outcome)));
        }
    }
    Ok(results)
}

/// The job for a specimen. Those of the `others` that are correct where it is wrong must survive its failures.
fn job(
    context: &Context,
    specimen: &Specimen,
    extent: Extent,
    others: &[&Specimen],
    program: &std::path::Path,
    seed: u64,
) -> Job {
    let (_, exercise) = context.course.exercise(&specimen.guest.exercise).expect("a specimen has its exercise");
    let only: Option<Vec<String>> = match &specimen.kind {
        _ if extent == Extent::All => None,
        Kind::Mutant(mutant) => {
            let before = stages::before(exercise, mutant).into_iter().filter(|_| extent == Extent::WithEarlierStages);
            Some(before.chain([mutant.caught_by.as_str()]).map(str::to_owned).collect())
        }
        Kind::Stage(name) => exercise.stage(name).map(|it| it.checks_up_to().map(|check| check.name.clone()).collect()),
        _ => None,
    };
    let witnesses = others.iter().filter(|other| other.is_witness_for(specimen));
    let witnesses = witnesses.flat_map(|other| ["--witness".to_owned(), other.guest.name.clone()]);
    let is_told = seed == 1 && specimen.mutant().is_some();
    let stage_witnesses = exercise.checks.iter().filter(|_| is_told).filter_map(|check| {
        let stage = Kind::Stage(exercise.stage_of(&check.name)?.stage.name.clone());
        let witness = others.iter().find(|it| it.kind == stage && it.guest.exercise == exercise.id)?;
        Some(["--stage-witness".to_owned(), format!("{}={}", check.name, witness.guest.name)])
    });
    let width = (seed == 1).then(|| ["--width".to_owned(), grade::drawing_width(&context.plain()).to_string()]);
    Job {
        program: program.to_owned(),
        exercise: specimen.guest.name.clone(),
        unlisted: only.is_none(),
        checks: only.unwrap_or_else(|| specimen.checks.clone()),
        // The search is the same with every seed. A mutant may be caught by a random schedule with one seed, and by a
        // search with another.
        options: (["--seed".to_owned(), seed.to_string()].into_iter())
            .chain((seed > 1 && specimen.mutant().is_none()).then(|| "--drawn".to_owned()))
            .chain(width.into_iter().flatten())
            .chain(["--audit", "--short"].into_iter().filter(|_| is_told).map(str::to_owned))
            .chain(stage_witnesses.flatten())
            .chain((specimen.kind == Kind::Solution).then(|| "--coverage".to_owned()))
            .chain(witnesses)
            .collect(),
        budget: context.course.budget,
        time: None,
        apart: false,
    }
}

/// Correct code with nodes also gets random moves, and a mutant gets the moves in its entry.
fn with_plays(context: &Context, specimen: &Specimen, plays: u64, mut job: Job) -> Job {
    let (check, options) = match &specimen.kind {
        Kind::Solution | Kind::Variant(_) if playable::has_nodes(context, &specimen.guest.exercise) => {
            (RANDOM_PLAYS, ["--random-plays".to_owned(), plays.to_string()])
        }
        Kind::Mutant(mutant) if !mutant.moves.is_empty() => {
            let until_ms = mutant.moves.last().map_or(0, |last| last.at_us / 1_000) + 1_000;
            (PLAY, ["--play".to_owned(), Request { token: None, moves: mutant.moves.clone(), until_ms }.to_json()])
        }
        _ => return job,
    };
    job.checks.push(check.to_owned());
    job.options.extend(options);
    job
}

#[cfg(test)]
mod tests {
    use super::*;

    /// How many of the mutants of `raft` beyond its first stage run against its first check.
    fn share_with_earlier_stages(args: &ProveArgs) -> f64 {
        let context = Context::load().unwrap();
        let (chapter, exercise) = context.course.exercise("raft").unwrap();
        let mutants = specimen::mutants(&specimen::folder(&context.root, &chapter.id, "raft")).unwrap();
        let has_them = |mutant: specimen::Mutant| {
            let first = (*stages::before(exercise, &mutant).first()?).to_owned();
            let guest = Guest { name: mutant.name.clone(), exercise: exercise.id.clone(), ..Guest::default() };
            let named = mutant.caught_by.clone();
            let checks = exercise.checks.iter().map(|it| it.name.clone());
            let specimen = Specimen { kind: Kind::Mutant(Box::new(mutant)), guest, checks: checks.collect() };
            let job = job(&context, &specimen, Effort::of(args).extent(&specimen, 1), &[], "".as_ref(), 1);
            assert!(job.checks.contains(&named));
            Some(job.checks.contains(&first))
        };
        let found: Vec<bool> = mutants.into_iter().filter_map(has_them).collect();
        found.iter().filter(|has| **has).count() as f64 / found.len() as f64
    }

    #[test]
    fn every_mutant_runs_against_the_earlier_stages_unless_the_proof_is_quick() {
        assert_eq!(share_with_earlier_stages(&ProveArgs::default()), 1.0);
        let share = share_with_earlier_stages(&ProveArgs { quick: true, ..ProveArgs::default() });
        assert!(0.0 < share && share < 0.5, "{share}");
    }
}
