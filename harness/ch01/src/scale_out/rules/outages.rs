//! Rules about a worker that is dead or fails every task: it gets few tasks during its outage, and its fair share soon
//! after it is back.

use explore::{Evidence, Verdict, Violation};

use super::shared::{COORDINATOR, MAX_NAMED, describe_outcome, healthy, marked};
use super::titles::*;
use crate::scale_out::contract::Policy;
use crate::scale_out::world::history::History;
use crate::scale_out::world::records::{Execution, Fault};
use crate::scale_out::world::schedule::Entry;
use crate::story;

/// Evidence: a situation that must occur in some run for a pass to count.
pub const USED_AGAIN: &str = "a worker is back long before the job is over";

/// How many executions each other worker must have been given before their number shows what a fair share is. This is
/// the smallest `k` in the contract's fine print "Coming back", which also states the deadlines and the share below.
const MIN_SAMPLE: u64 = 10;

/// Shares are counted over this many executions per worker. Much later executions could hide that a worker was left
/// out.
const MAX_SAMPLE: usize = 20;

/// The coordinator backs off from a worker that is dead or fails every task.
pub fn dead_workers_get_few_tasks(history: &History, _: &mut Evidence) -> Verdict {
    const MAX_TIMES_SHOWN: usize = 12;
    let Some(excess) = history.records.too_many_tasks else { return Ok(()) };
    let worker = excess.worker;
    let given = excess.given;
    let within = story::within(excess.to_ms - excess.from_ms);
    let window = excess.from_ms..=excess.to_ms;
    let executions = history.records.executions.iter().filter(|execution| execution.worker == worker);
    let executions = executions.filter(|execution| execution.outage_ms.is_some());
    let executions = executions.filter(|execution| window.contains(&execution.at_ms));
    let times: Vec<String> =
        executions.clone().take(MAX_TIMES_SHOWN).map(|execution| execution.at_ms.to_string()).collect();
    let is_dead = executions.clone().all(|execution| matches!(execution.fault, Some((Fault::Death, _))));
    let (title, state) = if is_dead { (NOT_FED, "was dead") } else { (FAILING_NOT_FED, "was returning no results") };
    let violation = Violation::of(
        title,
        format!("the coordinator gave {given} tasks to worker {worker} {within}, although that worker {state}"),
        format!("at most {} tasks: 3, plus one more every {} ms (`rest_ms`)", excess.allowed, history.policy.rest_ms),
        format!("tasks at {}{} ms", times.join(", "), if given > MAX_TIMES_SHOWN as u64 { ", …" } else { "" }),
    );
    Err(marked(violation, excess.event, executions.take(MAX_NAMED).filter_map(|execution| execution.arrival)))
}

/// A worker that comes back gets a task in time, and then about as many as a healthy worker.
pub fn used_again(history: &History, evidence: &mut Evidence) -> Verdict {
    for outage in history.entries.iter().filter_map(Entry::outage) {
        let Some(back_ms) = outage.back_ms else { continue };
        let recovery = Recovery::new(history, outage.worker, back_ms);
        if recovery.can_be_judged() {
            evidence.count(USED_AGAIN);
            recovery.gets_a_task()?;
            recovery.gets_its_share()?;
        }
    }
    Ok(())
}

/// The period after a worker has come back.
struct Recovery<'a> {
    history: &'a History,
    worker: u32,
    back_ms: u64,
    /// From when the worker must get its share.
    from_ms: u64,
    /// The deadline for its first task.
    due_ms: u64,
    /// The start of its next outage.
    until_ms: u64,
}

impl<'a> Recovery<'a> {
    fn new(history: &'a History, worker: u32, back_ms: u64) -> Self {
        let from_ms = back_ms + history.policy.timeout_ms + 2 * history.policy.rest_ms;
        let outages = history.entries.iter().filter_map(Entry::outage);
        let later_outages = outages.filter(|outage| outage.worker == worker && outage.at_ms >= back_ms);
        let until_ms = later_outages.map(|outage| outage.at_ms).min().unwrap_or(u64::MAX);
        Recovery { history, worker, back_ms, from_ms, due_ms: from_ms + history.policy.usual_ms, until_ms }
    }

    /// The executions of all workers from `from_ms` on.
    fn later_executions(&self) -> impl Iterator<Item = Execution> {
        self.history.records.executions.iter().copied().filter(|execution| execution.at_ms >= self.from_ms)
    }

    /// How many of these executions a healthy worker got on average.
    fn per_healthy_worker(&self, executions: impl IntoIterator<Item = Execution>) -> u64 {
        let healthy = healthy(self.history);
        let count = executions.into_iter().filter(|execution| healthy.contains(&execution.worker)).count();
        (count / healthy.len().max(1)) as u64
    }

    /// Whether the worker stays up beyond the deadline, and work is left for it.
    fn can_be_judged(&self) -> bool {
        let others_work = self.per_healthy_worker(self.later_executions()) >= MIN_SAMPLE;
        let job_waits_for_it = self.history.policy.workers == 1 && self.history.ended_ms > self.due_ms;
        self.until_ms > self.due_ms && (others_work || job_waits_for_it)
    }

    fn gets_a_task(&self) -> Verdict {
        const MAX_TIMES_SHOWN: usize = 4;
        let Recovery { history, worker, back_ms, due_ms, .. } = *self;
        let given_ms = history.records.executions.iter().filter(|it| it.worker == worker).map(|it| it.at_ms);
        if given_ms.clone().any(|at_ms| (back_ms..=due_ms).contains(&at_ms)) {
            return Ok(());
        }
        let happened =
            format!("the coordinator left worker {worker} idle for too long after it came back at {back_ms} ms");
        let Policy { timeout_ms, rest_ms, usual_ms, .. } = history.policy;
        let sum = format!("{timeout_ms} ms timeout + 2 × {rest_ms} ms rest + {usual_ms} ms");
        let latest_ms = given_ms.filter(|at_ms| *at_ms < back_ms).rev().take(MAX_TIMES_SHOWN);
        let times = Vec::from_iter(latest_ms.map(|at_ms| format!("{at_ms} ms")));
        let actual = if times.is_empty() {
            "no task so far".to_owned()
        } else {
            format!("no task by then; its earlier tasks, latest first, were at {}", times.join(", "))
        };
        let violation = self.violation(happened, format!("a task by {due_ms} ms, which allows for {sum}"), actual);
        Err(violation.with_remark_at_ms(due_ms, COORDINATOR, format!("worker {worker} still has no task")))
    }

    fn gets_its_share(&self) -> Verdict {
        const MIN_SHARE_PERCENT: u64 = 75;
        let Recovery { history, worker, back_ms, from_ms, until_ms, .. } = *self;
        let while_up = self.later_executions().take_while(|execution| execution.at_ms < until_ms);
        let sample = Vec::from_iter(while_up.take(MAX_SAMPLE * history.policy.workers as usize));
        let own = sample.iter().filter(|execution| execution.worker == worker).count() as u64;
        let all = sample.len();
        let last_ms = sample.last().map_or(from_ms, |last| last.at_ms);
        let others = self.per_healthy_worker(sample);
        // One task more or less depends only on where the sample begins and ends.
        if others < MIN_SAMPLE || (own + 1) * 100 >= others * MIN_SHARE_PERCENT {
            return Ok(());
        }
        let violation = self.violation(
            format!(
                "worker {worker} came back at {back_ms} ms, but got only {own} of the {all} executions from \
                 {from_ms} ms on"
            ),
            format!("about as many as the healthy workers, which got {others} each"),
            format!("{own}; the job's outcome: {}", describe_outcome(history)),
        );
        Err(violation.with_remark_at_ms(last_ms, COORDINATOR, format!("worker {worker} got {own} of {all} executions")))
    }

    /// A violation that shows the worker's return as a cause.
    fn violation(&self, happened: String, expected: String, actual: String) -> Violation {
        let violation = Violation::of(WORKER_RETURNS, happened, expected, actual).by_fine_print("Coming back");
        let returns =
            self.history.records.returns.iter().filter(|it| it.worker == self.worker && it.at_ms == self.back_ms);
        returns.map(|it| it.event).fold(violation, Violation::because)
    }
}
