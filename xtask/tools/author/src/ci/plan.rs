//! The programs that each tier runs, in the order in which they start.
//!
//! # What each proof covers
//!
//! - Seeds for a solution. In `ci`: 1 and 4. In `ci --deep`: 1 to 4.
//! - Seeds for a variant, or the specimen of a stage. In `ci`: 1. In `ci --deep`: 1 to 3.
//! - Seeds for a mutant. In `ci`: 1. In `ci --deep`: 1; about one mutant in twelve also gets 2 or 3.
//! - Mutants that run against the stages before their check. In `ci`: one in eight; with `--changed`, all of the
//!   exercises that it names. In `ci --deep`: all.
//! - In the jail, async solutions and variants. In `ci`: all checks. In `ci --deep`: all checks.
//! - In the jail, other solutions. In `ci`: all checks; every third if the exercise has its own `grade_s` and is in no
//!   syllabus. In `ci --deep`: all checks.
//! - In the jail, other variants. In `ci`: none. In `ci --deep`: all checks.
//! - In the jail, mutants. In `ci`: the first of each exercise, and those marked `jailed`. In `ci --deep`: the same.
//! - In the jail, hostile submissions. In `ci`: every fifth, and four families in full. In `ci --deep`: all.
//! - The site in a browser. In `ci`: built with `--quick`. In `ci --deep`: built as it is published.
//!
//! `cargo xtask ci --push` runs all correct code, but only a fixed sample of the mutants, and none of this in the jail.
//!
//! The sample of one in eight is that of `prove --quick`, and depends only on the mutants' names. Any other `prove`
//! runs every mutant against the earlier stages, so run one after a change that makes shared checks stricter.
//!
//! `cargo run -p jail_proof -- --mutants 999` grades all mutants in the jail, in over an hour on two cores.
//!
//! A proof of the whole course optimises the nodes that run longest. `prove ID` leaves correct code unoptimised, so it
//! also shows that a slow design is not taken for a hang.
//!
//! One mutant in 24 has its stories verified in all checks; with `prove ID`, one in six. With `--released`,
//! `prove --luck` reuses the program that `ci` has built.
//!
//! Where there is a jail, `cargo xtask ci` checks on a sample that the jail changes no verdict
//! (`class::prove::Sample`). A solution is not in the sample if a syllabus assigns its whole exercise, because the
//! tests of the syllabuses already grade it in the jail. A class of hostile submissions must gain no point.

use std::path::Path;

use build::compile::{self, Artifact};
use build::guest::WHOLE_CHAPTERS_ENV;
use build::handover;
use course::Context;
use system::Failure;
use system::meter::Meter;

use super::builds::{examples, is_repeated};
use super::programs::Program;
use super::scope::{FirstTier, Scope};
use super::selection::{QUICK_PACKAGES, QuickExercises, Selection};
use super::tier::{Ignored, Tier};
use crate::journal::{JOURNAL_ENV, Journal};
use crate::workspace::COMMAND;

/// The seed with which the first tier checks the solutions. `prove` has the usual one.
const OTHER_SEED: &str = "4";

/// The environment in which the slow tests do all that they can.
const DEEP_TESTS: [(&str, &str); 2] = [("FAULTLINES_HOSTILE", "all"), ("FAULTLINES_SITE", "optimised")];

/// What was built, and the tiers of its tests.
pub(super) struct Plan<'a> {
    context: &'a Context,
    built: &'a [Artifact],
    tests: Vec<(&'a Artifact, Ignored)>,
}

impl<'a> Plan<'a> {
    /// Asks each test program for its tiers.
    ///
    /// # Errors
    /// If one does not answer.
    pub fn new(context: &'a Context, built: &'a [Artifact]) -> Result<Plan<'a>, Failure> {
        let is_test = |made: &&Artifact| made.profile.test && made.executable.is_some() && !is_repeated(made);
        let mut tests: Vec<&Artifact> = built.iter().filter(is_test).collect();
        // The tests of a whole command take longest, above all those that type it as its users do. So they start first.
        tests.sort_by_key(|made| (!is_integration_test(made), made.target.name != "command"));
        let ask = |made: &'a Artifact| {
            let ignored = Ignored::ask(|| test_program(made, &[]).command).map_err(|why| {
                Failure::new(format!(
                    "The test program `{}` does not list its tests:\n\n{why}\n\nA test with `harness = false` has to \
                     understand the arguments of Rust's test runner. The crate `libtest-mimic` does that.",
                    title(made)
                ))
            })?;
            Ok((made, ignored))
        };
        Ok(Plan { context, built, tests: tests.into_iter().map(ask).collect::<Result<_, Failure>>()? })
    }

    /// The programs of `cargo xtask test`. Whatever they compile links the chapters that were built with the tests.
    pub fn first_tier(&self, part: FirstTier, selection: &Selection) -> Result<Vec<Program>, Failure> {
        let mut programs = self.verdicts(part, selection)?;
        if selection.has("book") && self.context.root.join("xtask/tools/book/Cargo.toml").exists() {
            programs.push(self.tool("cargo xtask book --check", "book", &["--check"])?);
        }
        let tests = self.tests.iter().filter(|(made, _)| has_tests_of(part, folder(made)));
        programs.extend(tests.map(|(made, ignored)| test_program(made, &ignored.first_tier())));
        for args in examples(self.context, selection) {
            let mut command = compile::command(self.context, &Meter::silent());
            command.args(args).args(["--quiet", "--doc", "--no-fail-fast"]);
            programs.push(Program {
                name: "the examples in the documentation".to_owned(),
                command,
                slow_tests: Vec::new(),
                is_proof: false,
            });
        }
        for program in &mut programs {
            program.command.envs((!selection.optimises_chapters()).then_some((compile::UNOPTIMISED_ENV, "1")));
        }
        Ok(programs)
    }

    /// The commands which show that the solutions pass, and that planted bugs are caught.
    fn verdicts(&self, part: FirstTier, selection: &Selection) -> Result<Vec<Program>, Failure> {
        let quick = QuickExercises::of(&self.context.course);
        let check = ["check", "--solutions", "--seed", OTHER_SEED];
        let prove = ["prove", "--seeds", "1", "--quick", "--sample", quick.proved];
        if !selection.has_all_solutions() {
            let command = handover::program(&self.context.root, handover::COMMAND)?;
            let check = self.typed(&command, &[check.as_slice(), &quick.checked].concat());
            return Ok(vec![as_a_learner(check), as_a_learner(self.prove(&prove)?)]);
        }
        let mut programs = vec![self.typed(program(self.built, COMMAND)?, &check)];
        if part == FirstTier::Included {
            programs.push(self.prove(&prove)?);
        }
        Ok(programs)
    }

    /// The slow tests and the proofs in the scope.
    pub fn later_tiers(&self, scope: &Scope, journal: &Journal) -> Result<Vec<Program>, Failure> {
        let mut programs = Vec::new();
        let proven = scope.proven.as_arguments();
        // Where there is a jail, check that jailed code gets the same verdicts.
        if let Some((options, exercises)) = scope.options_of_the_jail().zip(proven.as_ref())
            && cfg!(target_os = "linux")
        {
            programs.push(self.tool("specimens in the jail", "jail_proof", &[options, exercises].concat())?.proving());
        }
        for (made, ignored) in &self.tests {
            let Some(args) = ignored.later_tiers(scope.last_tier) else { continue };
            let mut program = Program { slow_tests: ignored.names(), ..test_program(made, &args) };
            program.command.envs(DEEP_TESTS.into_iter().filter(|_| scope.deep));
            programs.push(program);
        }
        // It keeps all cores busy, so none is idle while the last tests wait for each other.
        if let Some(exercises) = proven {
            let mut prove = self.prove(&[&["prove", "--released"], scope.options_of_prove(), &exercises].concat())?;
            prove.command.envs(journal.path().map(|path| (JOURNAL_ENV, path)));
            programs.push(prove);
        }
        Ok(programs)
    }

    /// How many tests belong to the tiers after `last`.
    pub fn count_after(&self, last: Tier) -> usize {
        self.tests.iter().map(|(_, ignored)| ignored.count_after(last)).sum()
    }

    /// This very program, with a command line that begins with `prove`.
    fn prove(&self, args: &[&str]) -> Result<Program, Failure> {
        let this = std::env::current_exe()
            .map_err(|error| Failure::new(format!("The running program can't be found on the disk: {error}")))?;
        Ok(self.typed(&this, args).proving())
    }

    /// A program that does what `cargo xtask` does with these arguments.
    fn typed(&self, program: &Path, args: &[&str]) -> Program {
        Program::built(&format!("cargo xtask {}", args.join(" ")), program, &self.context.root, args)
    }

    fn tool(&self, title: &str, name: &str, args: &[&str]) -> Result<Program, Failure> {
        Ok(Program::built(title, program(self.built, name)?, &self.context.root, args))
    }
}

/// Makes a program compile only the exercises that are named, so that it reuses a learner's builds.
fn as_a_learner(mut program: Program) -> Program {
    program.command.env_remove(WHOLE_CHAPTERS_ENV);
    program
}

/// Whether this part of the first tier has the tests of the package in this folder.
fn has_tests_of(part: FirstTier, package: &Path) -> bool {
    part != FirstTier::WithoutQuickTests || !QUICK_PACKAGES.iter().any(|name| package.ends_with(name))
}

fn is_integration_test(made: &Artifact) -> bool {
    made.target.kind.iter().any(|kind| kind == "test")
}

/// The folder of the package, from which cargo starts its tests.
fn folder(made: &Artifact) -> &Path {
    made.manifest_path.parent().expect("a manifest is in a folder")
}

/// Such as `xtask`, for the unit tests in that folder, or `xtask/tests/ui`.
fn title(made: &Artifact) -> String {
    let package = folder(made).file_name().unwrap_or_default().to_string_lossy();
    if is_integration_test(made) { format!("{package}/tests/{}", made.target.name) } else { package.into_owned() }
}

fn test_program(made: &Artifact, args: &[&str]) -> Program {
    Program::built(&title(made), made.executable.as_deref().expect("a test is a program"), folder(made), args)
}

/// The program of this name among what was built. Without it a step would pass in which nothing happens.
fn program<'a>(built: &'a [Artifact], name: &str) -> Result<&'a Path, Failure> {
    let named = built.iter().filter(|made| made.target.name == name && !made.profile.test);
    let program = named.filter_map(|made| made.executable.as_deref()).next();
    program.ok_or_else(|| Failure::new(format!("cargo built no `{name}` with the tests. Is the checkout complete?")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rest_has_the_tests_that_a_quick_run_leaves_out() {
        let packages = ["harness/engine/sim", "harness", "harness/ch01", "xtask"].map(Path::new);
        assert_eq!(packages.map(|it| has_tests_of(FirstTier::WithoutQuickTests, it)), [false, true, true, true]);
        assert_eq!(packages.map(|it| has_tests_of(FirstTier::Included, it)), [true; 4]);
    }

    #[test]
    fn a_step_whose_program_was_not_built_does_not_pass() {
        let made =
            r#"{"package_id":"b","target":{"name":"book","kind":["bin"]},"filenames":[],"executable":"/made/book"}"#;
        let built = [serde_json::from_str(made).unwrap()];
        assert_eq!(program(&built, "book").unwrap(), Path::new("/made/book"));
        assert!(program(&built, "prove").is_err());
    }
}
