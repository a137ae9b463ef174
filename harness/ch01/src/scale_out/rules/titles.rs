//! The titles of failure reports. The first group are the names of checks, which the table of checks uses too. The
//! second are sentences of the contract that have no check of their own.

pub const DONE_AGAIN: &str = "tasks_of_a_dead_worker_are_done_again";
pub const COUNTED_ONCE: &str = "every_task_is_counted_exactly_once";
pub const FEW_EXTRA: &str = "extra_executions_stay_a_small_share";
pub const NOT_FED: &str = "a_dead_worker_is_not_fed_for_ever";
pub const WORKER_RETURNS: &str = "a_worker_that_comes_back_is_used_again";
pub const TRIED_ELSEWHERE: &str = "a_task_that_fails_on_one_worker_is_tried_on_another";
pub const POISON: &str = "a_poisoned_task_is_named";
pub const PATIENCE: &str = "a_job_without_workers_ends_when_patience_does";
pub const FEW_OPEN: &str = "open_tasks_stay_within_their_bound";
pub const SUM: &str = "the_result_is_the_sum_of_all_tallies";
pub const EMPTY_JOB: &str = "an_empty_job_is_done_at_once";
pub const SMALL_JOB: &str = "a_small_job_takes_as_long_as_one_task";
pub const THROUGHPUT: &str = "throughput_grows_with_the_workers";
pub const SLOW_WORKER: &str = "one_slow_worker_does_not_set_the_pace";
pub const BOUNDED_MEMORY: &str = "memory_does_not_grow_with_the_job";
pub const DROPPED_JOB: &str = "a_dropped_job_stops_its_work";

pub const SENDS_NOTHING: &str = "An empty job sends nothing to any worker";
pub const SUCCEEDS: &str = "A job returns a result if its workers can complete it";
pub const HEALTHY_PACE: &str = "A job runs at the pace of its healthy workers";
pub const FAILING_NOT_FED: &str = "A worker that fails every task is given only a few tasks";
pub const TRIED_ENOUGH: &str = "A task that fails everywhere is tried until it counts as poisoned";
pub const POISONED_AFTER_FAILURES: &str = "A task is poisoned only after it has failed on enough workers";
pub const POISON_IS_WITHHELD: &str = "A poisoned task is not given to any more workers";
pub const POISON_ENDS_THE_JOB: &str = "A poisoned task ends the job in time";
pub const LAST_REASON: &str = "The error for a poisoned task gives the reason for its last failure";
pub const WAITS_LONG_ENOUGH: &str = "A job does not give up before its timeout";
