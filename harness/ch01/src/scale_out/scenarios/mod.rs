//! The schedules that the table names, and the words in which they are written.

pub mod faults;
pub mod figure;
pub mod mixed;
pub mod speeds;

use explore::Plan;
use harness::exercise::Draw;
use rand::RngExt;

use super::contract::Policy;
use super::world::plan::{Detail, Entry, Setup, USUAL_MS};

/// Tasks per worker when throughput is measured.
const TASKS_PER_WORKER: u64 = 20;

/// A job with its policy and its faults.
pub type Schedule = Plan<Setup, Entry>;

/// The policy for this many workers.
pub fn policy(workers: u32) -> Policy {
    Policy {
        workers,
        usual_ms: USUAL_MS,
        timeout_ms: 1_500,
        rest_ms: 4_000,
        give_up_ms: 15_000,
        max_open: 4 * workers,
        hedge_percent: 5,
        poison_after: 3,
    }
}

/// A job with these numbers of tasks and workers, under these faults.
fn job(workers: u32, tasks: u64, faults: Vec<Entry>) -> Schedule {
    let entries = [Entry::Job { tasks, workers }].into_iter().chain(faults).collect();
    Plan { setup: Setup { policy: policy(workers), detail: Detail::Events }, entries }
}

fn dies(worker: u32, at_ms: u64, silent: bool) -> Entry {
    Entry::Dies { worker, at_ms, back_ms: None, silent }
}

fn fails(worker: u32) -> Entry {
    Entry::Broken { worker, at_ms: 0, back_ms: None, stutters: false }
}

/// For a while, a worker fails every task or can't be reached.
fn outage(worker: u32, at_ms: u64, back_ms: u64, fails: bool) -> Entry {
    let back_ms = Some(back_ms);
    if fails {
        Entry::Broken { worker, at_ms, back_ms, stutters: false }
    } else {
        Entry::Dies { worker, at_ms, back_ms, silent: false }
    }
}

/// Picks `count` different workers at random.
fn some_workers(draw: &mut Draw, workers: u32, count: u32) -> Vec<u32> {
    let mut all: Vec<u32> = (0..workers).collect();
    (0..count).map(|_| all.swap_remove(draw.random.random_range(0..all.len()))).collect()
}
