//! Gives late tasks to a second worker. A worker that has lost a task gets no other.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use ch01::scale_out::{Cluster, Coordinator, JobError, Policy, Source, Tally};
use ch01::scale_out::{Task, WorkerError, WorkerId};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until, timeout};

/// Hands out the tasks of a job, and gathers the results.
pub struct Scatter {
    source: Arc<dyn Source>,
    cluster: Arc<dyn Cluster>,
    policy: Policy,
}

#[async_trait]
impl Coordinator for Scatter {
    fn new(source: Arc<dyn Source>, cluster: Arc<dyn Cluster>, policy: Policy) -> Self {
        Scatter { source, cluster, policy }
    }

    async fn run(&self) -> Result<Tally, JobError> {
        let mut job = Job::new(self.policy);
        // Dropping the set stops its tasks, so no work continues once this future is dropped.
        let mut executions = JoinSet::new();
        loop {
            while let Some((worker, task)) = self.hand_out(&mut job).await {
                let cluster = self.cluster.clone();
                let limit = Duration::from_millis(self.policy.timeout_ms);
                executions.spawn(async move {
                    let answer = timeout(limit, cluster.execute(worker, task)).await;
                    (worker, task, answer.ok())
                });
            }
            if job.is_done() {
                return Ok(job.tally);
            }
            tokio::select! {
                Some(ended) = executions.join_next() => {
                    let (worker, task, answer) = ended.expect("an execution neither panics nor is cancelled");
                    job.ended(worker, task, answer);
                }
                () = sleep_until(job.wakes_at()) => {}
            }
        }
    }
}

impl Scatter {
    /// Picks a free worker and its task: first retries, then new tasks, then second copies.
    async fn hand_out(&self, job: &mut Job) -> Option<(WorkerId, Task)> {
        for worker in job.free.clone() {
            let mut task = job.waiting();
            if task.is_none() && !job.dry && job.open.len() < self.policy.max_open as usize {
                task = self.source.next().await;
                job.dry = task.is_none();
            }
            if let Some(task) = task.or_else(|| job.late_for(worker)) {
                job.begin(worker, task);
                return Some((worker, task));
            }
        }
        None
    }
}

/// The state of a job: the sum so far, and the tasks and workers that are not done yet.
struct Job {
    policy: Policy,
    tally: Tally,
    /// Tasks that were taken and have no result yet. Finished tasks are forgotten, so a late result is ignored.
    open: BTreeMap<Task, Open>,
    free: BTreeSet<WorkerId>,
    /// The source has no more tasks.
    dry: bool,
    taken: u32,
    copies: u32,
}

#[derive(Default)]
struct Open {
    running: BTreeMap<WorkerId, Instant>,
}

impl Open {
    /// When the task was last sent, among the executions that may still return a result.
    fn sent(&self) -> Option<Instant> {
        self.running.values().max().copied()
    }
}

impl Job {
    fn new(policy: Policy) -> Self {
        Job {
            policy,
            tally: Tally::default(),
            open: BTreeMap::new(),
            free: (0..policy.workers).map(WorkerId).collect(),
            dry: false,
            taken: 0,
            copies: 0,
        }
    }

    fn is_done(&self) -> bool {
        self.dry && self.open.is_empty()
    }

    /// A task that no worker is executing any more.
    fn waiting(&self) -> Option<Task> {
        let fits = |open: &Open| open.running.is_empty();
        self.open.iter().find(|(_, open)| fits(open)).map(|(task, _)| *task)
    }

    /// When a second copy of a task is due: the result should have come back by then.
    fn copy_due(&self, open: &Open) -> Option<Instant> {
        let allowed = self.policy.workers + self.taken * self.policy.hedge_percent / 100;
        let sent = open.sent().filter(|_| self.dry && self.copies < allowed)?;
        Some(sent + Duration::from_millis(self.policy.usual_ms))
    }

    /// A task that other workers are taking too long to finish.
    fn late_for(&self, worker: WorkerId) -> Option<Task> {
        let now = Instant::now();
        let fits = |open: &Open| !open.running.contains_key(&worker);
        let late = |open: &Open| self.copy_due(open).is_some_and(|due| due <= now);
        self.open.iter().find(|(_, open)| fits(open) && late(open)).map(|(task, _)| *task)
    }

    /// Records that the worker gets the task.
    fn begin(&mut self, worker: WorkerId, task: Task) {
        self.free.remove(&worker);
        if !self.open.contains_key(&task) {
            self.taken += 1;
        }
        let open = self.open.entry(task).or_default();
        if !open.running.is_empty() {
            self.copies += 1;
        }
        open.running.insert(worker, Instant::now());
    }

    /// Handles the end of an execution, with or without an answer.
    fn ended(&mut self, worker: WorkerId, task: Task, answer: Option<Result<Tally, WorkerError>>) {
        if let Some(open) = self.open.get_mut(&task) {
            open.running.remove(&worker);
        }
        if let Some(Ok(tally)) = answer {
            self.free.insert(worker);
            if self.open.remove(&task).is_some() {
                self.tally.add(tally);
            }
        }
    }

    /// The next time at which there may be something to do, even if no execution ends before then.
    fn wakes_at(&self) -> Instant {
        let now = Instant::now();
        let copies = self.open.values().filter_map(|open| self.copy_due(open));
        let next = copies.filter(|at| *at > now).min();
        next.unwrap_or(now + Duration::from_millis(self.policy.timeout_ms))
    }
}
