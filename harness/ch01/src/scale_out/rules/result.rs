//! Rules about the result of a job: there is one, and it is the sum of the tallies of all tasks. A tally is the result
//! of one task, and counts one chunk.

use explore::{Evidence, Verdict, Violation};
use render::explain::plural;

use super::shared::{MAX_NAMED, arrivals, count_if_done, describe_executions, describe_outcome, healthy, marked};
use super::titles::*;
use crate::scale_out::contract::{JobError, Tally};
use crate::scale_out::world::history::{History, Outcome};
use crate::scale_out::world::records::Fault;
use crate::scale_out::world::schedule::id;

/// The job succeeds with the right sum. It also counts the evidence that all tasks were done.
pub fn summed(history: &History, evidence: &mut Evidence) -> Verdict {
    count_if_done(history, evidence);
    succeeds(history)
}

/// The job returns a result, and that is the right sum.
pub fn succeeds(history: &History) -> Verdict {
    if matches!(history.outcome, Outcome::Returned(Ok(_))) {
        return adds_up(history, SUM);
    }
    Err(failure(
        history,
        None,
        format!("a result, because no task failed on {} or more workers", history.policy.poison_after),
    ))
}

/// If the job returns a result, each task is counted in it exactly once.
pub fn counted_once(history: &History, _: &mut Evidence) -> Verdict {
    adds_up(history, COUNTED_ONCE)
}

/// A result is the sum of all tallies. `miscounted` is the title for one that has the wrong number of chunks.
pub fn adds_up(history: &History, miscounted: &'static str) -> Verdict {
    let Outcome::Returned(Ok(actual)) = history.outcome else { return Ok(()) };
    let mut expected = Tally::default();
    history.tallies.iter().for_each(|tally| expected.add(*tally));
    if actual == expected {
        return Ok(());
    }
    let violation =
        |title, happened: String| Violation::of(title, happened, format!("{expected:?}"), format!("{actual:?}"));
    let counted = format!("the job counted {} chunks instead of {}", actual.chunks, expected.chunks);
    if actual.chunks > expected.chunks && !history.records.repeated.is_empty() {
        let (named, others) = history.records.repeated.split_at(MAX_NAMED.min(history.records.repeated.len()));
        let tasks = Vec::from_iter(named.iter().map(|repeated| repeated.task.to_string())).join(", ");
        let more = if others.is_empty() { String::new() } else { format!(", and {} more such results", others.len()) };
        let happened = format!("{counted}; a second result arrived for task {tasks}{more}");
        return Err(marked(
            violation(miscounted, happened),
            history.ended,
            named.iter().map(|repeated| repeated.event),
        ));
    }
    let missing = missing_task(history, actual, expected);
    let violation = match missing {
        Some(task) => {
            let title = title_of_abandoned(history, task).filter(|_| miscounted == SUM).unwrap_or(miscounted);
            violation(title, format!("{}, but was never counted", describe_executions(history, task)))
        }
        None if actual.chunks == expected.chunks => {
            violation(SUM, "the job counted the right number of chunks, but its totals are wrong".to_owned())
        }
        None => violation(miscounted, counted),
    };
    Err(marked(violation, history.ended, arrivals(history, missing)))
}

/// The task whose tally is all that a result lacks, if only one task has that tally.
fn missing_task(history: &History, actual: Tally, expected: Tally) -> Option<u64> {
    let completes = |tally: &Tally| {
        let mut whole = actual;
        whole.add(*tally);
        whole == expected
    };
    let mut candidates = (0..).zip(&history.tallies).filter(|(_, tally)| completes(tally));
    let (nth, _) = candidates.next()?;
    candidates.next().is_none().then(|| id(&history.entries, nth))
}

/// The violation for a job that should have returned a result, and has failed or never ended. Without a `title`, it is
/// named after what went wrong.
pub fn failure(history: &History, title: Option<&'static str>, expected: String) -> Violation {
    let (what, task) = match &history.outcome {
        Outcome::Returned(Err(JobError::Poisoned { task, .. })) => ("failed", Some(task.id)),
        Outcome::Returned(Err(_)) => ("failed", history.records.left_open),
        _ => ("never ended", history.records.left_open),
    };
    let open = task.map_or("no task was open".to_owned(), |task| describe_executions(history, task));
    let although = match healthy(history).len() as u64 {
        0 => String::new(),
        workers => format!(", although it had {}", plural(workers, "healthy worker")),
    };
    let title = title.or_else(|| title_of_abandoned(history, task?)).unwrap_or(SUCCEEDS);
    let violation =
        Violation::of(title, format!("the job {what}{although}; {open}"), expected, describe_outcome(history));
    marked(violation, history.ended, arrivals(history, task))
}

/// The title of the violation, if the job has ended without trying this task again after a death or a failure.
fn title_of_abandoned(history: &History, task: u64) -> Option<&'static str> {
    let executions = Vec::from_iter(history.records.executions.iter().filter(|it| it.task == task));
    let last = executions.last().filter(|_| executions.iter().all(|it| it.fault.is_some()))?;
    match last.fault.filter(|(_, at_ms)| *at_ms < history.ended_ms)? {
        (Fault::Death, _) => Some(DONE_AGAIN),
        (Fault::Failure, _) => executions.iter().all(|it| it.worker == last.worker).then_some(TRIED_ELSEWHERE),
    }
}
