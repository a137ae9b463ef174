//! Which verdicts depend on the seed? `cargo xtask prove --luck`.
//!
//! The checks are tuned with small seeds, and an instructor grades with a large, hidden one. So correct code and a sample
//! of the mutants run with seeds that nobody has tuned for. One number gives the seeds and the sample.

use std::fmt::Write as _;
use std::path::Path;

use build::programs::BuildLock;
use course::{Chapter, Context, Exercise};
use report::{CheckResult, CheckStatus};
use serde::Serialize;
use supervise::{Job, grade};
use system::Failure;
use system::meter::Meter;

use super::specimen::{Kind, Specimen};
use super::{Effort, Extent, collect_specimens, compile_specimens, job, program_of_all};

/// The schema name in the JSON.
const SCHEMA: &str = "faultlines/luck/v1";

/// How many seeds correct code runs with.
const SEEDS_FOR_CORRECT_CODE: u64 = 10;

/// How many of these seeds a mutant runs with.
const SEEDS_FOR_A_MUTANT: usize = 5;

/// The size of the sample.
const MAX_MUTANTS: usize = 300;

/// The verdicts that other seeds change.
#[derive(Debug, Default, Serialize)]
pub struct Luck {
    schema: &'static str,
    /// The number from which the seeds and the sample are derived.
    seed: u64,
    /// The seeds of correct code. Mutants have the first [`SEEDS_FOR_A_MUTANT`].
    seeds: Vec<u64>,
    correct_programs: usize,
    mutants: usize,
    /// Correct code that fails a check.
    refused: Vec<Finding>,
    /// Mutants that pass every check.
    passed: Vec<Finding>,
    /// Mutants that pass the check that they name, and fail another.
    caught_elsewhere: Vec<Finding>,
}

/// An unexpected verdict of one program with one seed.
#[derive(Debug, PartialEq, Serialize)]
struct Finding {
    exercise: String,
    /// As `--specimen` takes it.
    specimen: String,
    seed: u64,
    /// The check that a mutant names.
    #[serde(skip_serializing_if = "Option::is_none")]
    missed_by: Option<String>,
    failed: Vec<Failed>,
}

/// A check that does not hold.
#[derive(Debug, PartialEq, Serialize)]
struct Failed {
    check: String,
    status: CheckStatus,
    message: String,
}

/// A specimen, and the seed that it runs with.
type Trial<'s> = (&'s Specimen, u64);

/// Runs the correct code and a sample of the mutants of these exercises with seeds that are derived from `seed`.
///
/// # Errors
/// If the course or a specimen does not compile, or a write fails.
pub fn measure(
    context: &Context,
    exercises: &[(&Chapter, &Exercise)],
    effort: Effort,
    seed: u64,
    meter: &Meter,
) -> Result<Luck, Failure> {
    let build_lock = BuildLock::take(context, meter);
    let (collections, released) = collect_specimens(context, exercises, effort, meter)?;
    // All are compiled, so that the program is the one that the proof has built.
    let specimens: Vec<&Specimen> = collections.iter().flat_map(|it| &it.specimens).chain(&released).collect();
    let (build_result, _kept) = compile_specimens(context, build_lock, &specimens, effort, meter)?;
    let program = program_of_all(&build_result)?;
    let run = |title: &str, trials: &[Trial<'_>], extent: Extent| {
        meter.begin_step(&format!("{} runs of {title}", trials.len()));
        let jobs: Vec<_> = trials.iter().map(|it| Some(job_of(context, *it, extent, program))).collect();
        let outcomes = grade::run_all(&jobs, meter)?.into_iter().flatten();
        Ok::<Vec<_>, Failure>(outcomes.map(|outcome| outcome.checks).collect())
    };

    let seeds = seeds(seed);
    let is_correct = |it: &&Specimen| matches!(it.kind, Kind::Solution | Kind::Variant(_));
    let correct: Vec<&Specimen> = specimens.iter().copied().filter(is_correct).collect();
    let mutants = sample(&specimens, seed, MAX_MUTANTS);
    let mut trials = trials_of(&correct, &seeds);
    let mut results = run("correct code", &trials, Extent::All)?;

    let of_mutants = trials_of(&mutants, &seeds[..SEEDS_FOR_A_MUTANT]);
    let named = run("mutants against the check that they name", &of_mutants, Extent::Least)?;
    let missed = of_mutants.into_iter().zip(named).filter(|(_, checks)| checks.iter().all(CheckResult::holds));
    let missed: Vec<Trial<'_>> = missed.map(|(trial, _)| trial).collect();
    results.extend(run("mutants against all checks", &missed, Extent::All)?);
    trials.extend(missed);

    let correct_programs = correct.len();
    let mutants = mutants.len();
    let mut luck = Luck { schema: SCHEMA, seed, seeds, correct_programs, mutants, ..Luck::default() };
    trials.into_iter().zip(results).for_each(|(trial, checks)| luck.record(trial, &checks));
    Ok(luck)
}

/// The job for a trial: all checks, or the one that a mutant names.
fn job_of(context: &Context, (specimen, seed): Trial<'_>, extent: Extent, program: &Path) -> Job {
    Job { unlisted: false, ..job(context, specimen, extent, &[], program, seed) }
}

fn trials_of<'s>(specimens: &[&'s Specimen], seeds: &[u64]) -> Vec<Trial<'s>> {
    specimens.iter().flat_map(|specimen| seeds.iter().map(|seed| (*specimen, *seed))).collect()
}

/// SplitMix64 (Steele, Lea and Flood, "Fast Splittable Pseudorandom Number Generators", OOPSLA 2014).
fn mix(number: u64) -> u64 {
    let number = number.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let number = (number ^ (number >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let number = (number ^ (number >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    number ^ (number >> 31)
}

/// Seeds of exactly 53 bits, which every reader of JSON keeps as they are.
fn seeds(seed: u64) -> Vec<u64> {
    (0..SEEDS_FOR_CORRECT_CODE).map(|nth| (mix(mix(seed).wrapping_add(nth)) >> 12) | (1 << 52)).collect()
}

/// At most `size` mutants, in their order. A mutant's rank depends only on its name and the seed.
fn sample<'s>(specimens: &[&'s Specimen], seed: u64, size: usize) -> Vec<&'s Specimen> {
    let mut mutants: Vec<_> = specimens.iter().copied().filter(|it| it.mutant().is_some()).enumerate().collect();
    mutants.sort_by_key(|(_, mutant)| mix(mix(!seed) ^ mutant.sampling_key()));
    mutants.truncate(size);
    mutants.sort_by_key(|(index, _)| *index);
    mutants.into_iter().map(|(_, mutant)| mutant).collect()
}

impl Luck {
    /// Records the results of all checks: of correct code, or of a mutant that its own check has missed.
    fn record(&mut self, (specimen, seed): Trial<'_>, checks: &[CheckResult]) {
        let failed = checks.iter().filter(|check| !check.holds());
        let failed = failed.map(|it| Failed { check: it.name.clone(), status: it.status, message: it.message.clone() });
        let finding = Finding {
            exercise: specimen.guest.exercise.clone(),
            specimen: specimen.name().to_owned(),
            seed,
            missed_by: specimen.mutant().map(|mutant| mutant.caught_by.clone()),
            failed: failed.collect(),
        };
        match (specimen.mutant(), finding.failed.is_empty()) {
            (None, true) => {}
            (None, false) => self.refused.push(finding),
            (Some(_), true) => self.passed.push(finding),
            (Some(_), false) => self.caught_elsewhere.push(finding),
        }
    }

    /// Whether no correct code was refused, and at most one mutant in a hundred has passed.
    pub fn is_tolerable(&self) -> bool {
        self.refused.is_empty() && programs(&self.passed) * 100 <= self.mutants
    }

    /// Each finding with the command that repeats it, and then the counts.
    pub fn text(&self, context: &Context) -> String {
        let Luck { seed, seeds, correct_programs, mutants, refused, passed, caught_elsewhere, .. } = self;
        let mut out = String::new();
        let lists = [
            ("Correct code that is refused", refused),
            ("Mutants that pass every check", passed),
            ("Mutants that only another check catches", caught_elsewhere),
        ];
        for (title, findings) in lists.into_iter().filter(|(_, findings)| !findings.is_empty()) {
            let _ = writeln!(out, "{}", context.paint.strong(title));
            out.extend(findings.iter().map(Finding::text));
            out.push('\n');
        }
        let listed = |seeds: &[u64]| seeds.iter().map(u64::to_string).collect::<Vec<_>>().join(" ");
        let _ = writeln!(out, "Seeds from --seed {seed}: {}\n", listed(seeds));
        let counts = [
            (refused, correct_programs, "correct programs are refused", seeds.len()),
            (passed, mutants, "mutants pass every check", SEEDS_FOR_A_MUTANT),
            (caught_elsewhere, mutants, "mutants are caught only by another check", SEEDS_FOR_A_MUTANT),
        ];
        for (findings, all, what, seeds) in counts {
            let found = programs(findings);
            let runs = findings.len();
            let _ = writeln!(out, "{found} of {all} {what} with some seed ({runs} of {} runs)", all * seeds);
        }
        out
    }
}

/// How many programs these findings are about. Those of one program are next to each other.
fn programs(findings: &[Finding]) -> usize {
    findings.chunk_by(|one, next| (&one.exercise, &one.specimen) == (&next.exercise, &next.specimen)).count()
}

impl Finding {
    fn text(&self) -> String {
        let Finding { exercise, specimen, seed, missed_by, failed } = self;
        let released = if specimen.starts_with("released_") { " --released" } else { "" };
        let mut out = format!("  cargo xtask prove {exercise}{released} --specimen {specimen} --seed {seed}\n");
        out.extend(missed_by.iter().map(|check| format!("      `{check}` holds\n")));
        for Failed { check, status, message } in failed {
            let _ = writeln!(out, "      `{check}` is {}: {message}", status.as_str());
        }
        out
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use build::guest::Guest;

    use super::*;

    fn specimen(name: &str, kind: Kind) -> Specimen {
        let guest = Guest { name: format!("saga__{name}"), exercise: "saga".to_owned(), ..Guest::default() };
        Specimen { kind, guest, checks: Vec::new() }
    }

    fn mutant(name: &str) -> Specimen {
        let entry = toml::from_str(&format!("name = '{name}'\nbug = 'b'\ncaught_by = 'named'")).unwrap();
        specimen(&format!("mutant_{name}"), Kind::Mutant(entry))
    }

    #[test]
    fn seeds_are_large_and_those_of_two_numbers_have_none_in_common() {
        let all: BTreeSet<u64> = (0..20).flat_map(seeds).collect();
        assert_eq!(all.len(), 200);
        assert!(all.iter().all(|seed| seed.ilog2() == 52));
    }

    #[test]
    fn the_sample_has_only_mutants_and_depends_on_the_seed() {
        let all = (0..50).map(|nth| mutant(&format!("m{nth}"))).chain([specimen("solution", Kind::Solution)]);
        let all: Vec<Specimen> = all.collect();
        let drawn = |seed, size| sample(&Vec::from_iter(&all), seed, size);
        assert_eq!(drawn(1, 300), Vec::from_iter(&all[..50]));
        assert_eq!(drawn(1, 10).len(), 10);
        assert_ne!(drawn(1, 10), drawn(2, 10));
    }

    #[test]
    fn programs_are_counted_once_and_each_run_can_be_repeated() {
        let checks =
            |other| [CheckResult::new("named", CheckStatus::Holds, ""), CheckResult::new("other", other, "why")];
        let solution = specimen("solution", Kind::Solution);
        let lucky = mutant("lucky");
        let mut luck = Luck { seeds: seeds(1), correct_programs: 1, mutants: 100, ..Luck::default() };
        luck.record((&solution, 7), &checks(CheckStatus::Holds));
        luck.record((&lucky, 7), &checks(CheckStatus::Holds));
        luck.record((&lucky, 8), &checks(CheckStatus::Holds));
        luck.record((&mutant("seen"), 9), &checks(CheckStatus::Violated));
        assert!(luck.is_tolerable());
        luck.record((&solution, 8), &checks(CheckStatus::Undecided));
        assert!(!luck.is_tolerable());
        let text = luck.text(&Context::load().unwrap().plain());
        let expected = [
            "prove saga --specimen solution --seed 8\n      `other` is undecided: why\n",
            "prove saga --specimen mutant_lucky --seed 7\n      `named` holds\n",
            "1 of 1 correct programs are refused with some seed (1 of 10 runs)",
            "1 of 100 mutants pass every check with some seed (2 of 500 runs)",
            "1 of 100 mutants are caught only by another check with some seed (1 of 500 runs)",
        ];
        expected.iter().for_each(|line| assert!(text.contains(line), "{line}\n{text}"));
        luck.refused.clear();
        luck.record((&mutant("lucky_too"), 7), &checks(CheckStatus::Holds));
        assert!(!luck.is_tolerable());
    }
}
