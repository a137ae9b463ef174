//! Helpers that several rules use: queries about a job, and the parts of a failure report.

use std::collections::BTreeSet;

use explore::{Evidence, Violation};
use sim::{EventId, Lane};

use crate::scale_out::world::history::{History, Outcome};
use crate::scale_out::world::schedule::Entry;

/// The coordinator's lane in the diagram of a run.
pub const COORDINATOR: Lane = Lane(0);

/// How many executions or results a report names one by one.
pub const MAX_NAMED: usize = 3;

/// Evidence: a situation that must occur in some run for a pass to count.
pub const DONE: &str = "every task of a job has its result";

/// Counts the evidence that every task of the job got its result.
pub fn count_if_done(history: &History, evidence: &mut Evidence) {
    if history.records.done == history.tasks {
        evidence.count(DONE);
    }
}

/// The workers that have no fault and are not slow.
pub fn healthy(history: &History) -> BTreeSet<u32> {
    let faulty = |entry: &Entry| match *entry {
        Entry::Slow { worker, .. } => Some(worker),
        _ => entry.outage().map(|outage| outage.worker),
    };
    (0..history.policy.workers)
        .filter(|worker| !history.entries.iter().any(|entry| faulty(entry) == Some(*worker)))
        .collect()
}

/// Whether enough tasks may be open for the bounds on time to apply. The fine print "Time bounds" asks for four per
/// worker.
pub fn time_bounds_apply(history: &History) -> bool {
    history.policy.max_open >= 4 * history.policy.workers
}

/// The outcome of the job, in words.
pub fn describe_outcome(history: &History) -> String {
    let when = format!("at {} ms, with {} of {} tasks done", history.ended_ms, history.records.done, history.tasks);
    match &history.outcome {
        Outcome::Returned(Ok(_)) => format!("a result {when}"),
        Outcome::Returned(Err(error)) => format!("Err({error:?}) {when}"),
        Outcome::Dropped => format!("its caller went away {when}"),
        Outcome::Never => format!("no result yet {when}"),
    }
}

/// The latest executions of a task, in words.
pub fn describe_executions(history: &History, task: u64) -> String {
    let executions = history.records.executions.iter().filter(|it| it.task == task);
    let each = Vec::from_iter(executions.map(|it| format!("worker {} at {} ms", it.worker, it.at_ms)));
    match each.len() {
        0 if history.records.executions.is_empty() => format!("task {task} was taken from the source"),
        0 => format!("task {task} was not given to any worker"),
        1..=MAX_NAMED => format!("task {task} was given to {}", each.join(", ")),
        all => {
            format!("task {task} was given out {all} times, most recently to {}", each[all - MAX_NAMED..].join(", "))
        }
    }
}

/// Places the violation at the event `at`, with those of the `earlier` events that come before it as its causes.
pub fn marked(violation: Violation, at: EventId, earlier: impl IntoIterator<Item = EventId>) -> Violation {
    earlier.into_iter().filter(|event| *event < at).fold(violation.at(at), Violation::because)
}

/// The arrivals of the executions that [`describe_executions`] names.
pub fn arrivals(history: &History, task: Option<u64>) -> impl Iterator<Item = EventId> {
    let latest = history.records.executions.iter().rev().filter(move |it| Some(it.task) == task).take(MAX_NAMED);
    latest.filter_map(|it| it.arrival)
}
