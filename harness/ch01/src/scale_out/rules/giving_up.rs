//! Rules about a job that has to end with an error. Either a task is poisoned, or no worker has returned a result for
//! `give_up_ms`.
//!
//! The term *poisoned* is defined in `scale_out/mod.rs`.

use explore::{Evidence, Verdict, Violation};
use render::explain::plural;
use sim::EventId;

use super::super::contract::{JobError, Task};
use super::super::world::history::{History, Outcome};
use super::super::world::records::{Execution, Poisoned};
use super::super::world::schedule::{Entry, id};
use super::result::succeeds;
use super::shared::{COORDINATOR, arrivals, describe_executions, describe_outcome, marked, time_bounds_apply};
use super::titles::*;

// Evidence: situations that must occur in some run for a pass to count.
pub const WITHOUT_WORKERS: &str = "no worker returns a result for a long time";
pub const POISONED: &str = "a task has failed on enough workers to count as poisoned";

/// A task that fails everywhere is tried until it is poisoned, if enough workers stay. Then the job's error names it.
pub fn poison_named(history: &History, evidence: &mut Evidence) -> Verdict {
    if history.records.poisoned.is_empty() {
        // With fewer workers than `poison_after`, the task may stay open (fine print "Too few workers").
        let gone = history.entries.iter().filter_map(Entry::outage).filter(|outage| outage.back_ms.is_none()).count();
        let enough_stay = history.policy.workers as usize >= gone + history.policy.poison_after as usize;
        let mut ids = (0..history.tasks).map(|nth| id(&history.entries, nth));
        let poison = ids.find(|&task| history.entries.contains(&Entry::Poison { task }));
        if enough_stay && let Some(task) = poison {
            return Err(too_few_tries(history, task));
        }
        return Ok(());
    }
    evidence.count(POISONED);
    poison_ends_it(history, evidence)
}

/// The first poisoned task ends the job. If others become poisoned before it has ended, any of them may be named.
pub fn poison_ends_it(history: &History, _: &mut Evidence) -> Verdict {
    let Some(first) = history.records.poisoned.first() else { return Ok(()) };
    let limit_ms = first.at_ms + history.policy.usual_ms;
    let poisoned = match &history.outcome {
        Outcome::Returned(Err(JobError::Poisoned { task, .. })) => {
            history.records.poisoned.iter().find(|it| it.task == task.id).unwrap_or(first)
        }
        // The job had another reason to end at that time. `gives_up_in_time` judges whether it could give up.
        Outcome::Dropped | Outcome::Returned(Err(JobError::NoWorkers)) if history.ended_ms <= limit_ms => return Ok(()),
        _ => first,
    };
    let task = Task { id: poisoned.task };
    let named = |reason: &String| Outcome::Returned(Err(JobError::Poisoned { task, reason: reason.clone() }));
    let expected = poisoned.reasons.iter().map(named).find(|right| *right == history.outcome);
    let expected = expected.unwrap_or_else(|| named(&poisoned.reasons[0]));
    let later_executions =
        Vec::from_iter(history.records.executions.iter().filter(|it| it.task == task.id && it.at_ms > poisoned.at_ms));
    if history.outcome == expected && history.ended_ms <= limit_ms && later_executions.is_empty() {
        return Ok(());
    }
    Err(mishandled_poison(history, poisoned, &later_executions, history.outcome == expected, limit_ms))
}

/// The violation for a poisoned task that still got `later_executions`, or that did not end the job as it should.
fn mishandled_poison(
    history: &History,
    poisoned: &Poisoned,
    later_executions: &[&Execution],
    has_right_error: bool,
    limit_ms: u64,
) -> Violation {
    let task = poisoned.task;
    let is_named =
        matches!(&history.outcome, Outcome::Returned(Err(JobError::Poisoned { task: it, .. })) if it.id == task);
    let (title, flaw) = match later_executions.len() as u64 {
        0 if !is_named => (POISON, "the job did not report it as poisoned".to_owned()),
        0 if !has_right_error => (LAST_REASON, "the job's error gives the wrong reason".to_owned()),
        0 => (POISON_ENDS_THE_JOB, format!("the job did not end until {} ms later", history.ended_ms - poisoned.at_ms)),
        times => (POISON_IS_WITHHELD, format!("it was sent to a worker {}", plural(times, "more time"))),
    };
    let workers = plural(history.policy.poison_after.into(), "different worker");
    let violation = Violation::of(
        title,
        format!("task {task} had failed on {workers} at {} ms, but {flaw}", poisoned.at_ms),
        format!("Err(Poisoned) by {limit_ms} ms, with the reason {:?}", poisoned.reasons[0]),
        describe_outcome(history),
    );
    let violation =
        poisoned.event.into_iter().chain(given_at(history, poisoned.at_ms)).fold(violation, Violation::because);
    match later_executions.first() {
        Some(again) => violation.with_remark_at_ms(again.at_ms, COORDINATOR, format!("task {task} is given out again")),
        None => violation.at(history.ended),
    }
}

/// The arrival of the first task that was given out at this time.
fn given_at(history: &History, at_ms: u64) -> Option<EventId> {
    history.records.executions.iter().find(|it| it.at_ms == at_ms)?.arrival
}

/// The violation for a job that has ended, or hangs, without detecting a poisoned task.
fn too_few_tries(history: &History, task: u64) -> Violation {
    let tries = history.records.executions.iter().filter(|execution| execution.task == task);
    let mut workers: Vec<u32> = tries.clone().map(|execution| execution.worker).collect();
    workers.sort_unstable();
    workers.dedup();
    let is_named = matches!(history.outcome, Outcome::Returned(Err(JobError::Poisoned { .. })));
    let violation = Violation::of(
        if is_named { POISONED_AFTER_FAILURES } else { TRIED_ENOUGH },
        format!(
            "task {task} fails on every worker, and was tried {} on {}",
            plural(tries.count() as u64, "time"),
            plural(workers.len() as u64, "worker")
        ),
        format!("it is tried on {} different workers, and then reported as poisoned", history.policy.poison_after),
        describe_outcome(history),
    );
    marked(violation, history.ended, arrivals(history, Some(task)))
}

/// Whether the only faults are deaths, and all workers must be in use again before the job may give up.
fn all_are_back_in_time(history: &History) -> bool {
    let policy = &history.policy;
    // A worker gets a task within a timeout, two rests and `usual_ms` of its return (fine print "Coming back"). The
    // result takes another `usual_ms`.
    let needed_ms = policy.timeout_ms + 2 * policy.rest_ms + 2 * policy.usual_ms;
    let harmless = |entry: &Entry| match *entry {
        Entry::Dies { back_ms, .. } => back_ms.is_some_and(|back_ms| back_ms + needed_ms < policy.give_up_ms),
        _ => matches!(entry, Entry::Job { .. }),
    };
    time_bounds_apply(history) && history.entries.iter().all(harmless)
}

/// The job ends with `NoWorkers` once no result has come for `give_up_ms`: not before, and at most `usual_ms` later. It
/// does not blame a task instead.
pub fn gives_up_in_time(history: &History, evidence: &mut Evidence) -> Verdict {
    let records = &history.records;
    let policy = &history.policy;
    let window = |since_ms: u64| since_ms + policy.give_up_ms..=since_ms + policy.give_up_ms + policy.usual_ms;
    // The start and the end of each long period without a result, and of the last such period.
    let last = (records.last_result_ms, history.ended_ms, records.last_result);
    let mut silences = records.silences_ms.iter().copied().chain([last]);
    let overdue = silences.clone().find(|(since_ms, until_ms, _)| until_ms > window(*since_ms).end());
    let happened = match &history.outcome {
        Outcome::Returned(Err(JobError::Poisoned { task, .. })) if records.poisoned.is_empty() => {
            let happened = format!("{}, and was reported as poisoned too soon", describe_executions(history, task.id));
            let expected = format!("Err(Poisoned) only after failures on {} different workers", policy.poison_after);
            let violation = Violation::of(POISONED_AFTER_FAILURES, happened, expected, describe_outcome(history));
            return Err(marked(violation, history.ended, arrivals(history, Some(task.id))));
        }
        _ if overdue.is_some() => "the job did not give up in time",
        Outcome::Returned(Err(JobError::NoWorkers)) => {
            if silences.any(|(since_ms, ..)| window(since_ms).contains(&history.ended_ms)) {
                evidence.count(WITHOUT_WORKERS);
                // The wait was long enough. But if the workers were back in time, it was the coordinator's own fault.
                return if all_are_back_in_time(history) { succeeds(history) } else { Ok(()) };
            }
            "the job gave up too early"
        }
        _ => return Ok(()),
    };
    let (since_ms, _, result) = overdue.unwrap_or(last);
    let (due_ms, latest_ms) = window(since_ms).into_inner();
    let happened = format!(
        "{happened}: it began waiting for a result at {since_ms} ms, and `give_up_ms` is {}",
        policy.give_up_ms
    );
    let expected = format!("Err(NoWorkers) between {due_ms} ms and {latest_ms} ms, if no result arrives");
    let violation = |title| {
        let violation = Violation::of(title, happened, expected, describe_outcome(history));
        result.into_iter().chain(given_at(history, since_ms)).fold(violation, Violation::because)
    };
    Err(match overdue {
        Some(_) => violation(PATIENCE).with_remark_at_ms(latest_ms, COORDINATOR, "the job is still waiting"),
        None => violation(WAITS_LONG_ENOUGH).at(history.ended),
    })
}
