//! Runs a coordinator through a schedule on a paused tokio clock. The caller of the job waits for it, or goes away.
//!
//! - `schedule`: the settings and entries of a schedule.
//! - `workers`: the model of the workers and their faults.
//! - `grid`: the mocks of the source and the cluster.
//! - `records`, `history`: the record of a run, which the rules read.
//! - `proxy`: the coordinator in another process.

mod grid;
pub mod history;
pub mod proxy;
pub mod records;
pub mod schedule;
#[cfg(test)]
mod tests;
mod workers;

use std::sync::Arc;
use std::time::Duration;

use explore::Schedule;
use harness::async_run::{AsyncRun, Played, play, sleep, timeout};
use harness::exercise::World;
use sim::{Lane, Seed, Tone, Trace};

use self::grid::Grid;
use self::history::{History, Outcome};
use self::records::Records;
use self::schedule::{Detail, Entry, Setup, tasks, worker_name};
use super::contract::*;

/// Creates the coordinator under test.
pub type Make = fn(Arc<dyn Source>, Arc<dyn Cluster>, Policy) -> Arc<dyn Coordinator>;

/// The world of this exercise.
pub struct Datacenter {
    /// The code under test.
    pub make: Make,
}

/// How long a run goes on after the job has ended, to catch work that should have stopped. The policy's `rest_ms` and
/// `timeout_ms` are added, because such work may be asleep for that long. This part is an arbitrary margin.
const QUIET_PERIOD_MS: u64 = 5_000;

/// How long the checker still waits for a job, beyond the most that it could ever need.
const GRACE_MS: u64 = 60_000;

impl World for Datacenter {
    type Setup = Setup;
    type Entry = Entry;
    type History = History;

    fn play(&self, seed: Seed, schedule: &Schedule<Setup, Entry>) -> Played<History> {
        let schedule = schedule.clone();
        let workers = if schedule.setup.detail == Detail::Events { schedule.setup.policy.workers } else { 0 };
        let trace = Trace::new(["coordinator".to_owned()].into_iter().chain((0..workers).map(worker_name)));
        let limit_ms = limit_ms(&schedule) + quiet_period_ms(&schedule.setup.policy) + 1_000;
        play(seed, limit_ms, trace, |async_run| run_schedule(self.make, seed, schedule, async_run))
    }

    /// A story always draws the first outage of each kind. This adds every death, and the end of a worker's failures.
    fn place_of(&self, entry: &Entry, _trace: &Trace) -> Option<(u64, Lane)> {
        let (Entry::Dies { worker, at_ms, .. } | Entry::Broken { worker, back_ms: Some(at_ms), .. }) = *entry else {
            return None;
        };
        Some((at_ms, Lane(u16::try_from(worker + 1).ok()?)))
    }
}

/// The time after which a job is taken to hang.
fn limit_ms(schedule: &Schedule<Setup, Entry>) -> u64 {
    let policy = &schedule.setup.policy;
    // The contract bounds the duration only if four tasks per worker may be open. With fewer, each task may wait for
    // timeouts while nothing else is done. The factors only have to be generous, and assume one task at a time.
    let task_ms = if policy.max_open < 4 * policy.workers { 4 * policy.timeout_ms } else { 2 * policy.usual_ms };
    begins_ms(schedule) + policy.give_up_ms + tasks(&schedule.entries) * task_ms + GRACE_MS
}

fn quiet_period_ms(policy: &Policy) -> u64 {
    QUIET_PERIOD_MS + policy.rest_ms + policy.timeout_ms
}

fn begins_ms(schedule: &Schedule<Setup, Entry>) -> u64 {
    schedule.entries.iter().map(|entry| if let Entry::Begins { at_ms } = entry { *at_ms } else { 0 }).sum()
}

/// Creates the coordinator, runs its job, and watches it for a while afterwards.
async fn run_schedule(make: Make, seed: Seed, schedule: Schedule<Setup, Entry>, async_run: AsyncRun) -> History {
    let grid = Arc::new(Grid::new(async_run.clone(), schedule.clone(), seed));
    grid.announce_faults();
    let coordinator = async_run.keep(make(grid.clone(), grid.clone(), schedule.setup.policy));
    let dropped_ms = schedule.entries.iter().find_map(|entry| match entry {
        Entry::Dropped { at_ms } => Some(*at_ms),
        _ => None,
    });
    async_run.until_step_at_ms(begins_ms(&schedule)).await;
    grid.begin();
    let lane = async_run.lane("coordinator");
    let wait = async_run.waiting("the job");
    let limit = Duration::from_millis(dropped_ms.unwrap_or(limit_ms(&schedule)));
    let result = timeout(limit, coordinator.run()).await;
    drop(wait);
    let records = grid.close();
    let (outcome, tone, text) = match result {
        Ok(Ok(tally)) => {
            let text = format!("result: {} chunks, {} lines, {} errors", tally.chunks, tally.lines, tally.errors);
            (Outcome::Returned(Ok(tally)), Tone::Good, text)
        }
        Ok(Err(error)) => (Outcome::Returned(Err(error.clone())), Tone::Plain, format!("error: {error:?}")),
        Err(_) if dropped_ms.is_some() => (Outcome::Dropped, Tone::Fault, "the caller goes away".to_owned()),
        Err(_) => (Outcome::Never, Tone::Bad, "still no result".to_owned()),
    };
    let ended = async_run.note(lane, tone, text);
    let ended_ms = async_run.now_ms();
    let dropped_ms = dropped_ms.filter(|_| outcome == Outcome::Dropped);
    // The coordinator lives on, so its `Drop` can't do what dropping the job should have done.
    sleep(Duration::from_millis(quiet_period_ms(&schedule.setup.policy))).await;
    let Records { late_calls, late_at, executions, returns, .. } = grid.records();
    let tasks = tasks(&schedule.entries);
    History {
        policy: schedule.setup.policy,
        tasks,
        outcome,
        ended_ms,
        ended,
        dropped_ms,
        work_ms: grid.workers.work_ms(),
        tallies: grid.workers.tallies(),
        records: Records { late_calls, late_at, executions, returns, ..records },
        entries: schedule.entries,
    }
}
