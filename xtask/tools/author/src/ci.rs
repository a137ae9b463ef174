//! The tests of the course itself, in three [tiers](tier): `cargo xtask test`, `cargo xtask ci --push` and
//! `cargo xtask ci`. Without `--all`, `test` runs a [selection] of its tier. `ci` keeps [records], so that it can resume.
//!
//! People and the build server run the same commands, so there is no second description of what has to pass. The steps come
//! cheapest first. A command stops after the first step that fails, because what comes after would only repeat it at
//! greater length.
//!
//! Every test and every specimen runs once: `--rest` leaves out what `test` has run. `--deep` repeats the
//! specimens: with other seeds, and in the jail. It also replaces two samples with the whole: of the hostile submissions,
//! and of the mutants that run against earlier stages. And it tests the site with optimised nodes.

use std::time::Instant;
use std::{env, fs};

use course::Context;
use system::files::cannot_write;
use system::{Exit, Failure, stdout};

use crate::cli::{CiArgs, StubsArgs, TestArgs};
use crate::journal::Journal;
use crate::stubs;
use crate::workspace::Workspace;

mod builds;
mod lints;
mod plan;
mod programs;
mod records;
mod scope;
mod selection;
mod tally;
mod tier;

use plan::Plan;
use programs::Program;
use records::Records;
use scope::{FirstTier, Scope};
use selection::Selection;
use tally::Tally;

/// If this variable is set, a skipped test makes the command fail. A build server sets it.
const NO_SKIPS_ENV: &str = "FAULTLINES_NO_SKIPS";

/// The names of the tests that may be skipped even then, separated by spaces.
const MAY_SKIP_ENV: &str = "FAULTLINES_MAY_SKIP";

/// `cargo xtask test`.
pub fn test(context: &Context, args: &TestArgs) -> Result<Exit, Failure> {
    let selection = if args.all { Selection::default() } else { select_by_changes(context)? };
    let records = selection.is_whole().then(|| Records::of(&context.root, &context.scratch())).transpose()?;
    let (exit, tally) = run_scope(context, "test", &Scope::of_test(), &selection, &Journal::default())?;
    if let Some(records) = records {
        // `ci --rest` must still run a test that was skipped, and code that was edited during the run.
        let is_whole = exit == Exit::Ok && tally.skips_only(&allowed_skips());
        records.set_first_tier(is_whole && records.is_current(context)?)?;
    }
    Ok(exit)
}

/// Selects the quick tests and those that the changes can reach, and says so.
fn select_by_changes(context: &Context) -> Result<Selection, Failure> {
    let workspace = Workspace::load(context)?;
    let changes = scope::changes(&context.root, None).ok();
    let reached = changes.as_ref().map(|(_, paths)| workspace.reached_by(paths)).unwrap_or_default();
    let names = Vec::from_iter(reached.clone()).join(", ");
    stdout::print(&match changes {
        None => "git can't say what has changed here, so only the quick tests run. After a change, add `--all`.\n"
            .to_owned(),
        Some((base, _)) if reached.is_empty() => {
            format!("The quick tests run. No change since {base} reaches others.\n")
        }
        Some((base, _)) => {
            format!("The quick tests run, and those that the changes since {base} can reach: {names}.\n")
        }
    });
    Ok(Selection::quick_and(&workspace, &reached))
}

/// `cargo xtask ci`.
pub fn run(context: &Context, args: &CiArgs) -> Result<Exit, Failure> {
    let mut scope = Scope::of_ci(args);
    if let Some(since) = &args.changed {
        stdout::print(&scope.narrow(context, since.as_deref())?);
    }
    let records = Records::of(&context.root, &context.scratch())?;
    if records.has_first_tier() {
        scope = scope.after_first_tier();
    } else if args.rest {
        stdout::print("`cargo xtask test --all` has not passed on this code, so only the quick tests are left out.\n");
    }
    if args.fresh {
        records.remove_journal(&scope)?;
    }
    let journal = records.journal(&scope);
    stdout::print(&records::taken_over(&journal));
    let (exit, _) = run_scope(context, "ci", &scope, &Selection::default(), &journal)?;
    // After an edit during the run, it is not known which code has passed.
    if exit == Exit::Ok || !records.is_current(context)? {
        records.remove_journal(&scope)?;
    }
    Ok(exit)
}

fn run_scope(
    context: &Context,
    command: &str,
    scope: &Scope,
    selection: &Selection,
    journal: &Journal,
) -> Result<(Exit, Tally), Failure> {
    let mut steps = Steps { context, journal, begun: Vec::new(), tally: Tally::default(), left_to_later_tiers: 0 };
    let is_complete = steps.run(scope, selection)?;
    stdout::print(&format!("\n{}\n{}", times(&steps.begun, Instant::now()), steps.tally.list_of_skipped()));
    stdout::print(&records::taken_over(journal));
    if !is_complete {
        stdout::print("A step has failed, so the later steps were not run.\n");
    } else if !selection.is_whole() {
        stdout::print(&selection.omissions(&context.course));
    } else if steps.left_to_later_tiers > 0 {
        let count = steps.left_to_later_tiers;
        stdout::print(&format!("{count} slower tests belong to a later tier. `cargo xtask ci` runs them.\n"));
    }
    let allows_any_skip = env::var_os(NO_SKIPS_ENV).is_none_or(|value| value.is_empty());
    let allows_skips = allows_any_skip || steps.tally.skips_only(&allowed_skips());
    if !allows_skips {
        stdout::print(&format!("{NO_SKIPS_ENV} is set, so a skipped test is a failure.\n"));
    }
    stdout::print(&steps.tally.last_line(command));
    Ok((Exit::passed(steps.tally.passes(allows_skips)), steps.tally))
}

fn allowed_skips() -> String {
    env::var(MAY_SKIP_ENV).unwrap_or_default()
}

/// The steps of a command that have begun, and their results.
struct Steps<'a> {
    context: &'a Context,
    journal: &'a Journal,
    begun: Vec<(String, Instant)>,
    tally: Tally,
    left_to_later_tiers: usize,
}

impl Steps<'_> {
    /// Runs the steps of a scope. Returns whether it has come to the last one.
    fn run(&mut self, scope: &Scope, selection: &Selection) -> Result<bool, Failure> {
        let context = self.context;
        let stubs_fit = || Ok(stubs::run(context, &StubsArgs { check: true })? == Exit::Ok);
        if scope.first_tier == FirstTier::Included && !self.step("stubs --check", stubs_fit)? {
            return Ok(false);
        }
        if scope.lints && !self.lints()? {
            return Ok(false);
        }
        let mut built = None;
        self.step("building the tests", || {
            built = builds::build_tests(context, selection)?;
            Ok(built.is_some())
        })?;
        let Some(built) = built else { return Ok(false) };
        let plan = Plan::new(context, &built)?;
        self.left_to_later_tiers = plan.count_after(scope.last_tier);
        if scope.first_tier != FirstTier::Omitted {
            self.programs("the first tier", plan.first_tier(scope.first_tier, selection)?)?;
        }
        let later = plan.later_tiers(scope, self.journal)?;
        if !later.is_empty() {
            if self.tally.failed > 0 {
                return Ok(false);
            }
            self.programs("the slow tests, and prove", later)?;
        }
        Ok(true)
    }

    fn lints(&mut self) -> Result<bool, Failure> {
        let context = self.context;
        for line in lints::quick(context) {
            if !self.step(&format!("cargo {line}"), || lints::cargo(context, &line, &[]))? {
                return Ok(false);
            }
        }
        self.step("cargo clippy", || lints::clippy(context))
    }

    /// Runs a step that passes or fails as a whole.
    fn step(&mut self, title: &str, passes: impl FnOnce() -> Result<bool, Failure>) -> Result<bool, Failure> {
        self.begin(title);
        let passed = passes()?;
        if !passed {
            self.tally += Tally::failure(title);
        }
        Ok(passed)
    }

    fn programs(&mut self, title: &str, programs: Vec<Program>) -> Result<(), Failure> {
        self.begin(title);
        let folder = self.context.scratch();
        fs::create_dir_all(&folder).map_err(|error| cannot_write(&folder, &error))?;
        self.tally += programs::run_all(programs, &folder, self.journal);
        Ok(())
    }

    fn begin(&mut self, title: &str) {
        self.begun.push((title.to_owned(), Instant::now()));
        stdout::print(&format!("\n{}\n", self.context.paint.strong(&format!("== {title}"))));
    }
}

/// How long each step took. To make the whole faster, begin with the longest.
fn times(begun: &[(String, Instant)], end: Instant) -> String {
    let ends = begun.iter().skip(1).map(|(_, next)| *next).chain([end]);
    let line = |((title, begin), end): (&(String, Instant), Instant)| {
        let seconds = end.duration_since(*begin).as_secs();
        format!("{:>3} min {:>2} s  {title}\n", seconds / 60, seconds % 60)
    };
    begun.iter().zip(ends).map(line).collect()
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn each_step_lasts_until_the_next_one_begins() {
        let begin = Instant::now();
        let begun = [("one".to_owned(), begin), ("two".to_owned(), begin + Duration::from_secs(61))];
        assert_eq!(times(&begun, begin + Duration::from_secs(63)), "  1 min  1 s  one\n  0 min  2 s  two\n");
    }
}
