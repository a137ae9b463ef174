//! The [failing runs](report::found) that earlier commands have found in the learner's code.

use std::path::Path;

use explore::{Finding, Options, RunId, RunProgress, Token, TokenError};
use report::found::{self, FoundRun, Rerun};
use report::{CheckResult, CheckStatus};
use runtime::panics;
use tell::{CheckReport, CheckRun};

use super::CheckTask;
use crate::Exercise;

/// The runs that are due for the code under test; by default there are none.
#[derive(Default)]
pub struct FoundRuns(Vec<FoundRun>);

impl FoundRuns {
    /// Reads those for the source with this fingerprint. The command tells the learner about a damaged file.
    pub fn read(path: &str, source: &str) -> Self {
        FoundRuns::of(&intake::read(Path::new(path), intake::FOUND_RUNS).unwrap_or_default(), source)
    }

    /// Those in a file with this text.
    pub fn of(text: &str, source: &str) -> Self {
        FoundRuns(found::parse(text).flatten().filter(|run| run.is_due(source)).collect())
    }

    /// The final result of a check, given the result of its own schedules. If these keep the promise, the first run
    /// that still fails becomes the result. A run that this version can't make says nothing about the code.
    pub fn after(
        &self,
        reported: CheckReport,
        exercise: &Exercise,
        run: &mut dyn FnMut(&CheckTask) -> CheckReport,
    ) -> CheckReport {
        if !reported.result.holds() {
            return reported;
        }
        let check = &reported.result.name;
        let failure = |found: &FoundRun| {
            let again = match &found.rerun {
                Rerun::Token(token) => run(&CheckTask::Recheck(token.parse().ok()?)),
                &Rerun::Check { seed, deep } => run(&CheckTask::Examine(Options { seed, deep, ..Options::default() })),
                Rerun::Ungraded(request) => {
                    let (response, _) =
                        panics::watch(|| sim::inspect::redirected(|_| {}, || exercise.ungraded(request)));
                    let message = found::breach(request, &response??)?;
                    CheckReport { result: CheckResult::new(check, CheckStatus::Violated, message), note: None }
                }
            };
            again.result.shows_a_bug().then_some(again)
        };
        match self.0.iter().filter(|found| found.check == *check).find_map(failure) {
            Some(again) => {
                CheckReport { result: CheckResult { schedules: reported.result.schedules, ..again.result }, ..again }
            }
            None => reported,
        }
    }
}

/// Makes the run of a token. A shrunk run has no slack, so an edit that only shifts a message may hide the bug in it.
/// So if it holds, the whole schedule is run too.
pub(super) fn recheck(
    exercise: &Exercise,
    token: &Token,
    on_progress: &mut dyn FnMut(RunProgress),
) -> Result<CheckRun, TokenError> {
    let promise =
        exercise.check(&token.check).filter(|_| token.exercise == exercise.id).ok_or(TokenError::OtherVersion)?;
    let mut finding = match promise.runs.is_surely_kept(token) {
        true => Finding::Holds,
        false => promise.replay(exercise, token, on_progress)?,
    };
    if let (Finding::Holds, &RunId::Drawn { seed, index, .. }) = (&finding, &token.schedule) {
        on_progress(RunProgress::Aside);
        finding = promise.runs.examine_one(seed, index, on_progress);
    }
    Ok(CheckRun { promise: Some(promise.name), ..CheckRun::of((finding, 1)) })
}
