//! The contract of `scale_out`.
//!
//! All times are milliseconds of tokio's clock.

use std::sync::Arc;

use async_trait::async_trait;
use serde::{Deserialize, Serialize};

/// The most workers of a job.
pub const MAX_WORKERS: u32 = 80;
/// The most tasks of a job.
pub const MAX_TASKS: u64 = 3_000;
/// How much the memory in use may grow from the first half of the largest job to the second.
pub const GROWTH_BYTES: usize = 8 * 1024;
/// How much more it may grow for each open task beyond one per worker, in bytes.
pub const OPEN_TASK_BYTES: usize = 2 * 1024;

// ANCHOR: coordinator
/// Scatters the tasks of a job over workers that may be slow, fail or die, and gathers the result.
///
/// # Stage 1: Keep everybody busy
///
/// - The result is the sum of the tallies of all tasks.
/// - An empty job takes no time, and sends nothing to any worker.
/// - If all workers are healthy and there are no more tasks than workers, the job takes at most
///   [`Policy::usual_ms`] plus 3 ms per task.
/// - `W` is the time that all tasks take on one healthy worker. While all `n` workers are healthy, a job with at least
///   20 tasks per worker takes at most 1.25 × `W / n`, for `n` up to 32. That is 80 % of the ideal.
///
/// # Stage 2: Workers die
///
/// - An execution is *lost* if it ends with [`WorkerError::Unreachable`], or has returned nothing after
///   [`Policy::timeout_ms`]. Its task is executed again, unless another execution brings the result.
/// - As long as one worker stays healthy, the job takes at most 1.25 × `W / healthy`, plus 5 × `timeout_ms`, plus 3 ×
///   `usual_ms`.
/// - A task is *open* if it was taken from the source and has no result yet. There are never more than
///   [`Policy::max_open`] open tasks.
///
/// # Stage 3: Do the last tasks twice
///
/// - One slow worker, up to ten times as slow as the others, does not set the pace. The job takes at most 1.15 ×
///   `W / (n - 1)`, plus 3 × `usual_ms`.
/// - Each tally is added exactly once, however often its task was executed.
/// - An execution is *extra* if an earlier execution of the same task has returned a result, or may still return one. A
///   job has at most one extra execution per worker, plus [`Policy::hedge_percent`] for every 100 tasks.
///
/// # Stage 4: Avoid failing workers
///
/// - A task that failed on one worker, with [`WorkerError::Failed`], is retried on another worker.
/// - A worker that is dead or fails every task is given at most `3 + t / rest_ms` tasks within any `t` ms of one
///   outage.
/// - A worker that comes back is used like any other, no later than `timeout_ms + 2 * rest_ms` after its return.
///
/// # Stage 5: Know when to give up
///
/// - A task that has failed on [`Policy::poison_after`] different workers is *poisoned*. The job ends with
///   [`JobError::Poisoned`] within `usual_ms`, and no worker is given that task any more.
/// - [`WorkerError::Unreachable`] says nothing about the task.
/// - When no worker has returned a result for [`Policy::give_up_ms`], the job ends with [`JobError::NoWorkers`]. This
///   error comes at most `usual_ms` after that time, and not before it. The first such wait begins when `run` is
///   called. Failures are not results.
///
/// # Stage 6: Bound the memory
///
/// - Apart from the open tasks, the coordinator keeps nothing that grows with the job.
/// - A job whose future is dropped takes no more tasks and sends nothing more, even if the coordinator lives on.
/// - Every promise also holds when all faults meet, and with extreme numbers: up to [`MAX_WORKERS`] workers,
///   [`MAX_TASKS`] tasks, and outages of more than a minute.
///
/// # Fine print
///
/// 1. **Time bounds.** `W` counts the tasks one after the other, without any waiting in between. The bounds on the
///    duration of a job apply if no task is poisoned, `give_up_ms` is at least 10 × `timeout_ms`, and `max_open` is at
///    least 4 × `workers`. With a lower `max_open`, the job must still succeed if one worker stays healthy and at most
///    one dies or is slower than `timeout_ms`. All times are milliseconds of tokio's clock.
/// 2. **Extra executions.** An execution may still return a result if it has neither ended with a [`WorkerError`] of
///    either kind nor lasted `timeout_ms`.
/// 3. **Coming back.** The worker is given a task no later than `timeout_ms + 2 * rest_ms + usual_ms` after its return.
///    From `timeout_ms + 2 * rest_ms` on, while a healthy worker gets the next `k` tasks, for `k` of 10 or more, it
///    gets at least 0.75 × `k` - 1.
/// 4. **Too few workers.** While there are fewer than `poison_after` workers, a task that has failed on them stays
///    open, and the job may end with [`JobError::NoWorkers`] because of it. Whether the workers on which a task failed
///    get it again is up to you.
/// 5. **Memory.** The second half of the largest job may use [`GROWTH_BYTES`] more than the first, plus
///    [`OPEN_TASK_BYTES`] for each task by which the peak of open tasks exceeds the number of workers.
/// 6. **Limits of a job.** A job has 1 to [`MAX_WORKERS`] workers and up to [`MAX_TASKS`] tasks. An id is any `u64`.
///    A tally has 0 to 2⁵⁰ lines, and a reason has 0 to 2,000 bytes. A worker may be up to 40 times as slow as the
///    others. It may die or start to fail at any time, and come back within 70 s, up to 12 times.
/// 7. **Limits of a policy.** `usual_ms` is 130 to 650, `timeout_ms` 600 to 15,000, `rest_ms` 25 to 60,000,
///    `give_up_ms` 1,000 to 300,000, `max_open` 1 to 1,000, `hedge_percent` 0 to 100, and `poison_after` 1 to 6.
#[async_trait]
pub trait Coordinator: Send + Sync + 'static {
    /// Creates a coordinator for the tasks of one source.
    fn new(source: Arc<dyn Source>, cluster: Arc<dyn Cluster>, policy: Policy) -> Self
    where
        Self: Sized;

    /// Runs the whole job. It is called once.
    ///
    /// # Errors
    ///
    /// See [`JobError`].
    async fn run(&self) -> Result<Tally, JobError>;
}
// ANCHOR_END: coordinator

// ANCHOR: world
/// Where the tasks come from.
#[async_trait]
pub trait Source: Send + Sync {
    /// Returns the next task, or `None` when there are no more. Tasks are read one after the other, and each read takes
    /// 2 ms. If you ask for several at the same time, they come in turn.
    ///
    /// Dropping this future loses nothing: the next call continues where this one stopped.
    ///
    /// It answers only when all your tasks wait, even if a task is there. So wait for it: polling or yielding is not
    /// enough.
    async fn next(&self) -> Option<Task>;
}

/// The workers.
#[async_trait]
pub trait Cluster: Send + Sync {
    /// Executes a task on a worker and waits for its result. May wait forever.
    ///
    /// A worker executes one task at a time. Tasks that it is given meanwhile wait in a queue. Giving up on an
    /// execution (dropping this future) does not stop it. The worker continues and is busy until it is done, but nobody
    /// receives the result.
    ///
    /// # Errors
    ///
    /// See [`WorkerError`].
    ///
    /// # Panics
    ///
    /// If there is no such worker.
    async fn execute(&self, worker: WorkerId, task: Task) -> Result<Tally, WorkerError>;
}
// ANCHOR_END: world

/// The id of a worker: a number that is at least 0 and less than [`Policy::workers`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct WorkerId(pub u32);

/// A task: one chunk of a log to be counted. Executing it twice costs time, but does no other harm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Task {
    /// The id of the task, unique within a job.
    pub id: u64,
}

/// What was counted in one chunk, or in many.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tally {
    /// The number of chunks; 1 in the result of one task.
    pub chunks: u64,
    /// The number of lines.
    pub lines: u64,
    /// The number of lines that report an error.
    pub errors: u64,
}

impl Tally {
    /// Adds another tally to this one.
    pub fn add(&mut self, other: Tally) {
        self.chunks += other.chunks;
        self.lines += other.lines;
        self.errors += other.errors;
    }
}

// ANCHOR: worker_error
/// Why an execution returned no result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum WorkerError {
    /// The worker can't be reached, or went away in the middle of the task.
    Unreachable,
    /// The worker could not do the task. That may be the fault of the task or of the worker.
    Failed {
        /// The reason that the worker gives.
        reason: String,
    },
}
// ANCHOR_END: worker_error

// ANCHOR: job_error
/// Why a job failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum JobError {
    /// A task that can't be done.
    Poisoned {
        /// The task that can't be done.
        task: Task,
        /// The reason given by the last worker that failed.
        reason: String,
    },
    /// No worker has returned a result for too long.
    NoWorkers,
}
// ANCHOR_END: job_error

/// The settings of a job.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Policy {
    /// How many workers there are.
    pub workers: u32,
    /// An execution by a healthy worker that has nothing else to do takes no longer than this, in milliseconds.
    pub usual_ms: u64,
    /// The time after which an execution is lost, in milliseconds.
    pub timeout_ms: u64,
    /// How long a worker that returns no results is left alone, in milliseconds.
    pub rest_ms: u64,
    /// How long the job waits for a result from any worker, in milliseconds. A reported failure is not a result.
    pub give_up_ms: u64,
    /// How many tasks may be open at a time.
    pub max_open: u32,
    /// How many extra executions are allowed for every 100 tasks, in addition to one per worker.
    pub hedge_percent: u32,
    /// On how many different workers a task must fail before it counts as poisoned.
    pub poison_after: u32,
}
