//! A bug that was seen in the learner's own code is not forgotten: its run is [remembered](course::found_runs),
//! and every later check makes it, until the code passes.

use course::Context;
use course::found_runs::FoundRuns;
use course::target::Wanted;
use report::found::{FoundRun, Rerun};
use report::{CheckResult, CheckStatus, ExerciseResult, ExerciseStatus, Note, NoteKind, Summary};

use super::read::Entry;
use super::request::Request;
use super::stop::Stop;
use super::{results, run};
use crate::{Job, Outcome, Waiter};

/// The found runs of an exercise when its check begins. Only these can be fixed by that check, because another command
/// may add a run meanwhile.
pub(super) struct Due {
    found: FoundRuns,
    runs: Vec<FoundRun>,
}

impl Due {
    pub fn read(context: &Context, entry: &Entry<'_>) -> Self {
        let found = FoundRuns::of(context, &entry.wanted.exercise.id);
        Due { runs: found.due(), found }
    }

    /// Remembers the new failures in a result, and drops the runs that are fixed. A run whose check has no verdict, as
    /// after an earlier stage has failed, stays as it is.
    pub fn settle(self, context: &Context, request: &Request<'_>, entry: &Entry<'_>, result: &mut ExerciseResult) {
        if !matches!(result.status, ExerciseStatus::Passed | ExerciseStatus::Failed) {
            return;
        }
        let verdict = |run: &FoundRun| result.checks.iter().find(|check| check.name == run.check);
        let still_failing = self.runs.iter().filter(|run| verdict(run).is_some_and(CheckResult::shows_a_bug));
        let still_failing = still_failing.map(|run| (run.check.clone(), run.rerun.clone()));
        let failed = Vec::from_iter(still_failing.chain(rare_failures(context, request, entry, result)));
        // A run may hold only because other code is half written. But a whole check is too slow to repeat for that.
        let is_fixed = |run: &&FoundRun| {
            verdict(run).is_some_and(CheckResult::holds)
                && (result.status == ExerciseStatus::Passed || matches!(run.rerun, Rerun::Check { .. }))
        };
        let fixed = Vec::from_iter(self.runs.iter().filter(is_fixed).cloned());
        result.notes.extend(record(&self.found, &failed, &fixed));
    }
}

/// Stores what has failed and what is fixed, and returns the note on that, if there is one.
pub(super) fn record(found: &FoundRuns, failed: &[(String, Rerun)], fixed: &[FoundRun]) -> Option<Note> {
    let note = || {
        NoteKind::FoundRun
            .says("A run beyond the usual ones has failed, so every check now repeats it until your code passes.")
    };
    found.record(failed, fixed).map(Note::from).or_else(|| (!failed.is_empty()).then(note))
}

/// How to make a failure of a check with these options again.
pub(super) fn rerun_of(check: &CheckResult, seed: Option<u64>, deep: bool) -> Rerun {
    match &check.replay {
        // Code that is not deterministic may well behave in one schedule.
        Some(token) if check.status != CheckStatus::Undecided => Rerun::Token(token.clone()),
        _ => Rerun::Check { seed: seed.unwrap_or(report::DEFAULT_SEED), deep },
    }
}

/// The failures in a result that an ordinary check does not find. To know that, the failed checks are run as usual.
fn rare_failures(
    context: &Context,
    request: &Request<'_>,
    entry: &Entry<'_>,
    result: &ExerciseResult,
) -> Vec<(String, Rerun)> {
    let failures = Vec::from_iter(result.checks.iter().filter(|check| check.shows_a_bug()));
    if failures.is_empty() || (!request.deep && request.seed.is_none()) {
        return Vec::new();
    }
    let ordinary = Request::new(request.selection.clone(), request.source.clone());
    let Some(job) = run::job(context, &ordinary, entry) else { return Vec::new() };
    let job = Job { checks: failures.iter().map(|check| check.name.clone()).collect(), ..job };
    let usual = crate::run(&job, &|_, _, _| {}).checks;
    let if_rare = |check: &CheckResult| {
        let rerun = rerun_of(check, request.seed, request.deep);
        let is_the_same = |usual: &CheckResult| match rerun {
            Rerun::Token(_) if usual.replay.is_some() => usual.replay == check.replay,
            _ => usual.status == check.status,
        };
        let is_usual = usual.iter().any(|usual| usual.name == check.name && usual.shows_a_bug() && is_the_same(usual));
        (!is_usual).then(|| (check.name.clone(), rerun))
    };
    failures.into_iter().filter_map(if_rare).collect()
}

/// A failure that was seen after its exercise had passed.
pub(super) struct LateFailure<'a> {
    /// The id of the exercise.
    pub id: &'a str,
    /// The text of its file.
    pub text: &'a str,
    pub check: CheckResult,
    pub notes: Vec<Note>,
}

impl LateFailure<'_> {
    /// Changes a summary to what the next check will report. If that `stops`, it ends with the stage of the failure.
    pub fn refute(self, context: &Context, summary: &mut Summary, stops: bool) {
        let Some((chapter, exercise)) = context.course.exercise(self.id) else { return };
        let Some(part) = summary.chapters.iter_mut().find(|part| part.id == chapter.id) else { return };
        let Some(result) = part.exercises.iter_mut().find(|result| result.id == self.id) else { return };
        let mut checks = std::mem::take(&mut result.checks);
        let names = exercise.checks.iter().map(|check| check.name.as_str());
        let was_checked = |name: &&str| checks.iter().any(|check| check.name == *name);
        let wanted = Wanted { exercise, checks: names.filter(was_checked).collect() };
        checks.iter_mut().filter(|check| check.name == self.check.name).for_each(|check| check.clone_from(&self.check));
        let stop = Stop::new(exercise, self.text, stops);
        stop.sees(&self.check);
        let outcome = stop.trimmed(Outcome { checks, ..Outcome::default() });
        let notes = [self.notes, std::mem::take(&mut result.notes)].concat();
        *result = ExerciseResult { notes, ..results::result_with_checks(&wanted, self.text, true, outcome) };
        result.drop_repeated_notes();
        part.passed &= chapter.passes(|id| id != self.id);
        *summary = Summary::new(std::mem::take(&mut summary.chapters), summary.chapters_total);
    }
}
