//! The model of the workers: how long a task takes, what it returns, and how the faults of a schedule affect it.
//!
//! The whole course of an execution is decided when it is sent: when it arrives, when its turn comes, whether the
//! worker dies first, and when the answer is back. So a worker needs no tokio task of its own, and a long job is cheap
//! to run.

use std::collections::BTreeMap;

use explore::Schedule;
use rand::RngExt;
use sim::{Random, Seed};

use super::super::contract::{Tally, WorkerError};
use super::records::Fault;
use super::schedule::{Entry, Outage, Setup, USUAL_MS, id, tasks};

/// One-way delays, in milliseconds.
const LATENCY_MS: std::ops::RangeInclusive<u64> = 2..=4;

/// How long a task takes on a healthy worker, in milliseconds, if `usual_ms` is [`USUAL_MS`].
const WORK_MS: std::ops::RangeInclusive<u64> = 80..=120;

/// How soon a broken worker reports its failure, in milliseconds.
const BROKEN_MS: u64 = 1;

/// The data behind a task.
#[derive(Clone, Copy)]
struct Chunk {
    work_ms: u64,
    tally: Tally,
}

impl Chunk {
    fn draw(random: &mut Random, schedule: &Schedule<Setup, Entry>) -> Self {
        let lines = random.random_range(1_000..1_000_000);
        let errors = random.random_range(0..lines / 10);
        let same = schedule.entries.iter().find_map(|entry| match *entry {
            Entry::SameTallies { lines } => Some((lines, lines)),
            _ => None,
        });
        let (lines, errors) = same.unwrap_or((lines, errors));
        let work_ms = random.random_range(WORK_MS) * schedule.setup.policy.usual_ms / USUAL_MS;
        Chunk { work_ms, tally: Tally { chunks: 1, lines, errors } }
    }
}

/// Everything that will happen to an execution that has just been sent.
pub struct PlannedExecution {
    pub arrives_ms: u64,
    /// `None` if the worker never answers.
    pub answer: Option<Answer>,
    /// The worker is dead when the task arrives, or is broken both then and when its turn comes.
    pub in_vain: bool,
    /// The worker dies after the task has arrived.
    pub dies_busy: bool,
    /// Why it returns no result, if it doesn't, and when that happens to it.
    pub fault: Option<(Fault, u64)>,
}

/// A worker's reply, or the break of its connection, on the way to the coordinator.
pub struct Answer {
    pub sent_ms: u64,
    pub received_ms: u64,
    pub result: Result<Tally, WorkerError>,
}

/// A period in which a worker is dead.
struct Death {
    at_ms: u64,
    back_ms: u64,
    silent: bool,
}

/// The tasks and the faults of one job.
pub struct Workers {
    entries: Vec<Entry>,
    chunks: Vec<Chunk>,
    /// The index of the chunk for each task id, if the id is not itself the index.
    large_ids: BTreeMap<u64, usize>,
}

impl Workers {
    pub fn new(schedule: &Schedule<Setup, Entry>, seed: Seed) -> Self {
        let tasks = tasks(&schedule.entries);
        let mut random = seed.stream("chunks");
        let chunks = (0..tasks).map(|_| Chunk::draw(&mut random, schedule)).collect();
        let has_large_ids = schedule.entries.iter().any(|entry| matches!(entry, Entry::LargeIds { .. }));
        let ids = (0..tasks).map(|nth| id(&schedule.entries, nth));
        let large_ids = if has_large_ids { ids.zip(0..).collect() } else { BTreeMap::new() };
        Workers { entries: schedule.entries.clone(), chunks, large_ids }
    }

    pub fn is_dead(&self, worker: u32, at_ms: u64) -> bool {
        self.death(worker, at_ms, at_ms).is_some()
    }

    /// How long all tasks take on one healthy worker.
    pub fn work_ms(&self) -> u64 {
        self.chunks.iter().map(|chunk| chunk.work_ms).sum()
    }

    /// The correct tally of each task.
    pub fn tallies(&self) -> Vec<Tally> {
        self.chunks.iter().map(|chunk| chunk.tally).collect()
    }

    /// The worker's death that overlaps this interval.
    fn death(&self, worker: u32, from_ms: u64, to_ms: u64) -> Option<Death> {
        self.entries.iter().find_map(|entry| match *entry {
            Entry::Dies { worker: whose, at_ms, back_ms, silent } if whose == worker => {
                let back_ms = back_ms.unwrap_or(u64::MAX);
                (at_ms <= to_ms && from_ms < back_ms).then_some(Death { at_ms, back_ms, silent })
            }
            _ => None,
        })
    }

    /// When the outage began that the worker is in at this time.
    pub fn outage_began_ms(&self, worker: u32, now_ms: u64) -> Option<u64> {
        self.entries.iter().filter_map(Entry::outage).find_map(|Outage { worker: whose, at_ms, back_ms }| {
            (whose == worker && (at_ms..back_ms.unwrap_or(u64::MAX)).contains(&now_ms)).then_some(at_ms)
        })
    }

    /// How many times as long as a healthy worker this one takes.
    pub fn slowdown(&self, worker: u32) -> u64 {
        let slow = self.entries.iter().find_map(|entry| match *entry {
            Entry::Slow { worker: whose, times } if whose == worker => Some(times),
            _ => None,
        });
        slow.unwrap_or(1)
    }

    /// `Some` if the worker fails every task at this time. The flag says whether its connection sometimes breaks
    /// instead.
    fn broken(&self, worker: u32, now_ms: u64) -> Option<bool> {
        self.entries.iter().find_map(|entry| match *entry {
            Entry::Broken { worker: whose, at_ms, back_ms, stutters } if whose == worker => {
                (at_ms..back_ms.unwrap_or(u64::MAX)).contains(&now_ms).then_some(stutters)
            }
            _ => None,
        })
    }

    /// The duration and the result of an execution that begins at `at_ms`, if the worker does not die.
    fn outcome(&self, worker: u32, task: u64, at_ms: u64) -> (u64, Result<Tally, WorkerError>) {
        let resize = |reason: String, entry: &Entry| match *entry {
            Entry::Reasons { bytes } if worker.is_multiple_of(2) => format!("{reason:<bytes$.bytes$}"),
            _ => reason,
        };
        let failed = |reason| Err(WorkerError::Failed { reason: self.entries.iter().fold(reason, resize) });
        let index =
            if self.large_ids.is_empty() { usize::try_from(task).ok() } else { self.large_ids.get(&task).copied() };
        let Some(chunk) = index.and_then(|index| self.chunks.get(index)) else {
            return (BROKEN_MS, failed(format!("there is no task {task} in this job")));
        };
        if let Some(stutters) = self.broken(worker, at_ms) {
            // The parity of the time serves as a coin that needs no random number.
            let breaks = stutters && at_ms.is_multiple_of(2);
            let error = if breaks {
                Err(WorkerError::Unreachable)
            } else {
                failed(format!("worker {worker}: the disk is full"))
            };
            return (BROKEN_MS, error);
        }
        let took_ms = chunk.work_ms * self.slowdown(worker);
        if self.entries.contains(&Entry::Poison { task }) {
            return (took_ms, failed(format!("worker {worker}: task {task} is not a log file")));
        }
        (took_ms, Ok(chunk.tally))
    }

    /// Decides what happens to an execution that is sent at `now_ms`. `free_ms` is the time at which the worker's queue
    /// is empty, and is moved past this execution.
    pub fn plan_execution(
        &self,
        now_ms: u64,
        free_ms: &mut u64,
        latency: &mut Random,
        worker: u32,
        task: u64,
    ) -> PlannedExecution {
        let arrives_ms = now_ms + latency.random_range(LATENCY_MS);
        let mut answer =
            |sent_ms: u64, result| Answer { sent_ms, received_ms: sent_ms + latency.random_range(LATENCY_MS), result };
        let mut lost = |death: Death, lost_ms: u64| {
            let connection_breaks = !death.silent && lost_ms < death.back_ms;
            PlannedExecution {
                arrives_ms,
                answer: connection_breaks.then(|| answer(lost_ms, Err(WorkerError::Unreachable))),
                in_vain: false,
                dies_busy: false,
                fault: Some((Fault::Death, lost_ms)),
            }
        };
        if let Some(death) = self.death(worker, arrives_ms, arrives_ms) {
            return PlannedExecution { in_vain: true, ..lost(death, arrives_ms) };
        }
        let begins_ms = arrives_ms.max(*free_ms);
        let (took_ms, result) = self.outcome(worker, task, begins_ms);
        let done_ms = begins_ms + took_ms;
        if let Some(death) = self.death(worker, arrives_ms, done_ms) {
            let died_ms = death.at_ms;
            return PlannedExecution { dies_busy: true, ..lost(death, died_ms) };
        }
        *free_ms = done_ms;
        let in_vain = self.broken(worker, begins_ms).is_some() && self.broken(worker, arrives_ms).is_some();
        let fault = matches!(result, Err(WorkerError::Failed { .. })).then_some((Fault::Failure, done_ms));
        PlannedExecution { arrives_ms, answer: Some(answer(done_ms, result)), in_vain, dies_busy: false, fault }
    }
}
