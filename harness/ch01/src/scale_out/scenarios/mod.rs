//! The scenarios that test a scatter-gather coordinator, and their building blocks. A scenario draws a schedule: the
//! size of one job, the coordinator's policy, and the faults of the workers.

pub mod faults;
pub mod figure;
pub mod mixed;
pub mod speeds;

use std::ops::Range;

use harness::exercise::Draw;
use rand::RngExt;

use super::world::schedule::{Detail, Entry, Setup, default_policy};

/// Tasks per worker when throughput is measured: the fewest for which the contract bounds the time of a job.
const TASKS_PER_WORKER: u64 = 20;

// Limits of a policy and of its faults, as the contract states them.
const MIN_TIMEOUT_MS: u64 = 600;
const MAX_TIMEOUT_MS: u64 = 15_000;
const MIN_REST_MS: u64 = 25;
const MAX_REST_MS: u64 = 60_000;
const MAX_GIVE_UP_MS: u64 = 300_000;
const MAX_OPEN: u32 = 1_000;
const MAX_POISON_AFTER: u32 = 6;
const MAX_OUTAGE_MS: u64 = 70_000;

/// A job with its policy and its faults.
pub type Schedule = explore::Schedule<Setup, Entry>;

/// The size of a job.
struct Job {
    workers: u32,
    tasks: u64,
}

impl Job {
    /// The schedule of this job with these further entries, under the default policy.
    fn with(self, entries: Vec<Entry>) -> Schedule {
        let Job { workers, tasks } = self;
        let entries = [Entry::Job { tasks, workers }].into_iter().chain(entries).collect();
        explore::Schedule { setup: Setup { policy: default_policy(workers), detail: Detail::Events }, entries }
    }
}

/// The worker is dead for the whole run, and connections to it break.
fn always_unreachable(worker: u32) -> Entry {
    Entry::Dies { worker, at_ms: 0, back_ms: None, silent: false }
}

/// The worker is dead for the whole run, and never answers.
fn always_silent(worker: u32) -> Entry {
    Entry::Dies { worker, at_ms: 0, back_ms: None, silent: true }
}

/// The worker reports a failure for every task.
fn always_failing(worker: u32) -> Entry {
    Entry::Broken { worker, at_ms: 0, back_ms: None, stutters: false }
}

fn unreachable_during(worker: u32, during_ms: Range<u64>) -> Entry {
    Entry::Dies { worker, at_ms: during_ms.start, back_ms: Some(during_ms.end), silent: false }
}

fn failing_during(worker: u32, during_ms: Range<u64>) -> Entry {
    Entry::Broken { worker, at_ms: during_ms.start, back_ms: Some(during_ms.end), stutters: false }
}

/// Picks `count` different workers at random.
fn some_workers(draw: &mut Draw, workers: u32, count: u32) -> Vec<u32> {
    let mut all: Vec<u32> = (0..workers).collect();
    (0..count).map(|_| all.swap_remove(draw.random.random_range(0..all.len()))).collect()
}
