//! The records of a job's tasks and executions. An execution is one request to a worker to do a task. It is *extra* if
//! an earlier execution of the task has returned a result, or may still return one.
//!
//! A single event can break some bounds (extra executions, tasks given to dead or broken workers). These bounds are
//! checked during the run, so that the diagram can point at the event.

use sim::EventId;

use super::super::contract::Policy;

/// The counters and events of one job.
#[derive(Clone, Default)]
pub struct Records {
    /// Whether tasks were still being executed when the job ended or its caller went away.
    pub unfinished: bool,
    /// A task that was still open then.
    pub left_open: Option<u64>,
    /// Calls to the source and the workers after the job had ended or its caller had gone away.
    pub late_calls: u64,
    /// The first late call.
    pub late_at: Option<EventId>,
    /// Tasks taken from the source.
    pub taken: u64,
    /// When the last task was taken.
    pub last_taken_ms: u64,
    /// Tasks whose result has arrived.
    pub done: u64,
    /// The most tasks that were open at a time.
    pub peak_open: u64,
    /// The event at which too many tasks were first open.
    pub peak_open_at: Option<EventId>,
    /// Executions that were extra.
    pub extra: u64,
    /// The first extra execution beyond the allowed number.
    pub extra_at: Option<EventId>,
    /// Executions, unless only numbers are recorded.
    pub executions: Vec<Execution>,
    /// The first time that a dead or broken worker got more tasks than allowed.
    pub too_many_tasks: Option<TooManyTasks>,
    /// Results of tasks that already had a result, unless only numbers are recorded.
    pub repeated: Vec<Repeated>,
    /// When the latest result arrived; the start of the job if there is no result yet.
    pub last_result_ms: u64,
    /// The trace event for that result.
    pub last_result: Option<EventId>,
    /// The intervals without a result that lasted almost `give_up_ms` or longer, and then ended with a result. Each
    /// has the trace event for the result before it.
    pub silences_ms: Vec<(u64, u64, Option<EventId>)>,
    /// The tasks that failed on enough workers to count as poisoned, in that order.
    pub poisoned: Vec<Poisoned>,
    /// The returns of dead and broken workers.
    pub returns: Vec<Return>,
    /// The peak memory use during the first half of the tasks.
    pub first_half_peak_bytes: usize,
    /// The peak memory use during the second half of the tasks.
    pub second_half_peak_bytes: usize,
}

/// A task that was taken and has no result yet.
#[derive(Default)]
pub struct OpenTask {
    first_worker: Option<u32>,
    /// Until when an execution of this task may still return a result.
    pub may_answer_until_ms: u64,
    pub failed_on: Vec<u32>,
    pub last_failure_ms: u64,
    /// The reasons of all failures at `last_failure_ms`.
    pub last_reasons: Vec<String>,
}

impl OpenTask {
    /// Records that the task is sent to a worker, and may return a result until `until_ms`.
    pub fn begin(&mut self, worker: u32, now_ms: u64, until_ms: u64) -> ExecutionKind {
        let kind = ExecutionKind {
            again: self.first_worker.is_some(),
            elsewhere: self.first_worker.is_some_and(|first| first != worker),
            extra: self.may_answer_until_ms > now_ms,
        };
        self.first_worker.get_or_insert(worker);
        self.may_answer_until_ms = self.may_answer_until_ms.max(until_ms);
        kind
    }
}

/// How an execution relates to earlier executions of the same task.
#[derive(Clone, Copy)]
pub struct ExecutionKind {
    /// There are earlier executions.
    pub again: bool,
    /// The first execution was given to another worker.
    pub elsewhere: bool,
    /// An earlier execution has returned a result, or may still return one.
    pub extra: bool,
}

impl ExecutionKind {
    pub const AFTER_THE_RESULT: ExecutionKind = ExecutionKind { again: true, elsewhere: true, extra: true };
}

/// One execution, recorded when it was sent.
#[derive(Clone, Copy, Debug)]
pub struct Execution {
    pub worker: u32,
    pub task: u64,
    pub at_ms: u64,
    /// When the worker's outage began, if the task was given during one and found the worker still dead or broken.
    pub outage_ms: Option<u64>,
    /// Why it returns no result, if it doesn't, and when that happens to it.
    pub fault: Option<(Fault, u64)>,
    /// The event at which it reached the worker or got lost, if events are recorded.
    pub arrival: Option<EventId>,
}

/// Why an execution returns no result.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// The worker is dead, or dies before it is done.
    Death,
    /// The worker reports a failure.
    Failure,
}

/// The end of a worker's outage.
#[derive(Clone, Copy, Debug)]
pub struct Return {
    pub worker: u32,
    pub at_ms: u64,
    pub event: EventId,
}

/// A result that arrived when the task already had a result.
#[derive(Clone, Copy, Debug)]
pub struct Repeated {
    pub task: u64,
    pub event: EventId,
}

/// A dead or broken worker that got more tasks than allowed.
#[derive(Clone, Copy, Debug)]
pub struct TooManyTasks {
    pub worker: u32,
    pub given: u64,
    pub allowed: u64,
    pub from_ms: u64,
    pub to_ms: u64,
    pub event: EventId,
}

/// A task that failed on enough workers to count as poisoned.
#[derive(Clone, Debug)]
pub struct Poisoned {
    pub task: u64,
    /// The reason given by the worker that failed last. There are several if workers failed at the same time or
    /// afterwards.
    pub reasons: Vec<String>,
    pub at_ms: u64,
    /// The arrival of the failure that made it poisoned, if events are recorded.
    pub event: Option<EventId>,
}

/// How many extra executions a job with this many tasks may have.
pub fn extra_allowed(policy: &Policy, tasks: u64) -> u64 {
    u64::from(policy.workers) + tasks * u64::from(policy.hedge_percent) / 100
}

/// How many tasks a dead or broken worker may be given at once: the 3 in the contract's `3 + t / rest_ms`.
const IN_VAIN_AT_ONCE: u64 = 3;

/// The worst interval, ending at the latest execution, in which a dead or broken worker was given more tasks than
/// allowed. Earlier outages of the worker do not count. The `event` is a placeholder, which the caller replaces.
pub fn too_many_tasks(executions: &[Execution], worker: u32, policy: &Policy) -> Option<TooManyTasks> {
    let executions = executions.iter().rev().filter(|it| it.worker == worker);
    let latest = executions.clone().next()?;
    let to_ms = latest.at_ms;
    let outage_ms = latest.outage_ms?;
    let windows = executions.take_while(|it| it.outage_ms == Some(outage_ms)).zip(1..).map(|(execution, given)| {
        let allowed = IN_VAIN_AT_ONCE + (to_ms - execution.at_ms) / policy.rest_ms;
        TooManyTasks { worker, given, allowed, from_ms: execution.at_ms, to_ms, event: EventId(0) }
    });
    windows.filter(|window| window.given > window.allowed).max_by_key(|window| window.given - window.allowed)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::scale_out::world::schedule::default_policy;

    fn in_vain(times_ms: &[u64]) -> Vec<Execution> {
        let first = Execution { worker: 1, task: 0, at_ms: 0, outage_ms: Some(0), fault: None, arrival: None };
        times_ms.iter().map(|&at_ms| Execution { at_ms, ..first }).collect()
    }

    #[test]
    fn three_tasks_at_once_and_one_more_after_each_rest_are_allowed() {
        let rest_ms = default_policy(2).rest_ms;
        assert!(too_many_tasks(&in_vain(&[0, 0, 0, rest_ms, 2 * rest_ms]), 1, &default_policy(2)).is_none());
    }

    #[test]
    fn a_fourth_task_before_the_rest_is_over_is_one_too_many() {
        let rest_ms = default_policy(2).rest_ms;
        let found = too_many_tasks(&in_vain(&[0, 10, 20, rest_ms - 1]), 1, &default_policy(2)).expect("one too many");
        assert_eq!((found.given, found.allowed, found.from_ms, found.to_ms), (4, 3, 0, rest_ms - 1));
    }

    #[test]
    fn tasks_of_other_workers_and_tasks_that_are_not_in_vain_do_not_count() {
        let mut executions = in_vain(&[0, 1, 2, 3, 4]);
        executions[0].worker = 0;
        executions[1].outage_ms = None;
        assert!(too_many_tasks(&executions, 1, &default_policy(2)).is_none());
    }

    #[test]
    fn extra_executions_are_one_a_worker_and_five_in_a_hundred() {
        assert_eq!([0, 19, 20, 200].map(|tasks| extra_allowed(&default_policy(8), tasks)), [8, 8, 9, 18]);
    }
}
