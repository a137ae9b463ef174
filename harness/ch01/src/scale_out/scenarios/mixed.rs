//! Fully random jobs, which combine every kind of fault with the limits of the contract.
//!
//! The other scenarios each aim at one mistake of a coordinator. These look for the combinations that none of them has.
//! Lists of numbers without a name are a spread from small to large, and a weighted list has pairs of a weight and a
//! value. To poison a task, a schedule makes it fail on every worker.
//!
//! The term *poisoned* is defined in `scale_out/mod.rs`.

use harness::exercise::Draw;
use rand::RngExt;
use sim::{Pick, Random};

use super::super::contract::{MAX_WORKERS, Policy};
use super::super::world::schedule::{Detail, Entry, Setup, id};
use super::{
    Job, MAX_OPEN, MAX_POISON_AFTER, MIN_REST_MS, MIN_TIMEOUT_MS, Schedule, default_policy, failing_during,
    some_workers,
};

// The contract's limits on the values that workers return.
const MAX_LINES: u64 = (1 << 50) - 1;
const MAX_REASON_BYTES: usize = 2_000;

/// Sometimes makes everything in a small cluster take five times as long, so that no fixed time fits every schedule.
/// Five times 130 ms is the largest `usual_ms` of the contract.
pub fn stretched(mut schedule: Schedule, random: &mut Random) -> Schedule {
    let times = if schedule.setup.policy.workers <= 4 { random.weighted(&[(2, 1), (1, 5)]) } else { 1 };
    let Policy { usual_ms, timeout_ms, rest_ms, give_up_ms, .. } = &mut schedule.setup.policy;
    let mut all = vec![usual_ms, timeout_ms, rest_ms, give_up_ms];
    for entry in &mut schedule.entries {
        if let Entry::Dies { at_ms, back_ms, .. } | Entry::Broken { at_ms, back_ms, .. } = entry {
            all.extend([at_ms].into_iter().chain(back_ms));
        }
    }
    all.into_iter().for_each(|ms| *ms *= times);
    schedule
}

/// Draws the settings on which the duration of a job without outages must not depend.
pub fn any_policy(mut schedule: Schedule, random: &mut Random) -> Schedule {
    let policy = &mut schedule.setup.policy;
    policy.timeout_ms = random.pick(&[MIN_TIMEOUT_MS, 1_500, 3_000]);
    policy.rest_ms = random.pick(&[MIN_REST_MS, 4_000, 12_000]);
    // The lowest value at which the contract's bounds on time apply.
    policy.give_up_ms = 10 * policy.timeout_ms;
    policy.max_open = random.pick(&[policy.max_open, MAX_OPEN]);
    policy.hedge_percent = random.weighted(&[(2, 0), (1, 5), (1, 100)]);
    stretched(schedule, random)
}

/// How a job of [`mixed`] has to end.
#[derive(Clone, Copy, PartialEq)]
pub enum End {
    /// In any way: all workers may have faults, and several tasks may be poisoned.
    Any,
    /// With a result: one worker stays healthy, and at most one loses tasks.
    Result,
    /// With a poisoned task: `poison_after` workers stay healthy, and at most one loses tasks.
    Poisoned,
}

/// A job whose size, policy, values and faults are drawn independently. Every tenth run has a large cluster.
pub fn mixed(draw: &mut Draw, end: End) -> Schedule {
    let is_large = draw.index % 10 == 9;
    let random = &mut draw.random;
    let policy = random_policy(random, end, is_large);
    let workers = policy.workers;
    let tasks = random.random_range(1..=24) + if is_large { u64::from(workers) } else { 0 };
    let mut schedule = Job { workers, tasks }.with(extreme_values(random));
    schedule.setup = Setup { policy, detail: if is_large { Detail::Executions } else { Detail::Events } };
    if end == End::Poisoned || (end == End::Any && random.random_bool(0.25)) {
        let first = random.random_range(0..tasks);
        let max_poisoned = if end == End::Any { 3 } else { 1 };
        for nth in (first..tasks).take(max_poisoned) {
            schedule.entries.push(Entry::Poison { task: id(&schedule.entries, nth) });
        }
    }
    schedule.entries.extend(faults_of_cluster(draw, &policy, end));
    stretched(schedule, &mut draw.random)
}

fn random_policy(random: &mut Random, end: End, is_large: bool) -> Policy {
    // 33 and 65 workers are one too many for a set of 32 or 64 bits.
    let workers: u32 = if is_large {
        random.weighted(&[(1, 33), (1, 65), (2, MAX_WORKERS)])
    } else {
        random.weighted(&[(1, 1), (2, 2), (2, 3), (2, 4), (1, 6), (1, 8)])
    };
    let timeout_ms = if is_large { MIN_TIMEOUT_MS } else { random.pick(&[MIN_TIMEOUT_MS, 1_500, 3_000]) };
    let mut open_limits = vec![(1, workers), (1, workers + 1), (2, 4 * workers), (1, MAX_OPEN)];
    if !is_large {
        open_limits.extend([(1, 1), (1, workers.div_ceil(2))]);
    }
    let max_poison_after = if end == End::Poisoned { workers.min(MAX_POISON_AFTER) } else { MAX_POISON_AFTER };
    Policy {
        timeout_ms,
        rest_ms: random.pick(&[500, 4_000, 12_000]),
        // A job that must not give up gets twice the ten timeouts that the fine print "Time bounds" asks for.
        give_up_ms: if end == End::Any { random.pick(&[1_000, 6_000, 15_000]) } else { 20 * timeout_ms },
        max_open: random.weighted(&open_limits),
        hedge_percent: random.weighted(&[(2, 0), (1, 1), (1, 5), (1, 20), (1, 100)]),
        poison_after: random.random_range(1..=max_poison_after),
        ..default_policy(workers)
    }
}

/// Any subset of the entries that make task ids, results and the reasons of failures extreme.
fn extreme_values(random: &mut Random) -> Vec<Entry> {
    let masks = [random.random(), u64::MAX];
    let values = [
        Entry::LargeIds { mask: random.pick(&masks) },
        Entry::SameTallies { lines: random.pick(&[0, MAX_LINES]) },
        Entry::Reasons { bytes: random.pick(&[0, MAX_REASON_BYTES]) },
    ];
    values.into_iter().filter(|_| random.random_bool(0.4)).collect()
}

/// Faults of some workers, which leave enough healthy ones for the job to end as it has to.
fn faults_of_cluster(draw: &mut Draw, policy: &Policy, end: End) -> Vec<Entry> {
    const MAX_FAULTY: u32 = 8;
    let workers = policy.workers;
    let min_healthy = match end {
        End::Any => 0,
        End::Result => 1,
        End::Poisoned => policy.poison_after,
    };
    // The range goes up to twice the number of workers, so that usually as many as possible have faults.
    let faulty = draw.random.random_range(1..=2 * workers).min(workers - min_healthy).min(MAX_FAULTY);
    let mut entries = Vec::new();
    for (nth, worker) in (1..).zip(some_workers(draw, workers, faulty)) {
        // Fewer than `poison_after` workers fail, so they can't make a good task count as poisoned.
        let may_fail = nth < policy.poison_after;
        // With a low `max_open`, the contract promises success only if at most one worker loses tasks.
        let may_lose = end == End::Any || nth == faulty;
        entries.extend(faults_of_worker(&mut draw.random, worker, may_fail, may_lose));
    }
    entries
}

/// A small job with a poisoned task. Between its failures, executions are lost or copied, and workers go and return.
/// Finds a coordinator that forgets on which workers the task has failed.
pub fn scattered_failures(draw: &mut Draw) -> Schedule {
    // Time for a worker to be used again, which takes at most 600 + 2 * 500 + 130 ms, and to fail the task.
    const TURN_MS: u64 = 3_000;
    let take_turns = draw.index.is_multiple_of(4);
    let workers = draw.random.random_range(3..=4);
    let order = some_workers(draw, workers, workers);
    let random = &mut draw.random;
    let tasks = if take_turns { 1 } else { random.pick(&[1, 12]) };
    let mut entries =
        vec![Entry::Poison { task: 0 }, Entry::Reasons { bytes: random.weighted(&[(2, 0), (1, MAX_REASON_BYTES)]) }];
    for (nth, worker) in (0..).zip(order) {
        if take_turns {
            // Each worker is alive only once, so a failure that was forgotten does not happen again.
            let from_ms = nth * TURN_MS;
            let silent = random.random_bool(0.7);
            entries.extend((nth > 0).then_some(Entry::Dies { worker, at_ms: 0, back_ms: Some(from_ms), silent }));
            entries.push(Entry::Dies { worker, at_ms: from_ms + TURN_MS, back_ms: None, silent });
        } else if nth == 0 {
            entries.push(failing_during(worker, 0..random.random_range(30..=300)));
        } else if random.random_bool(0.6) {
            entries.push(Entry::Slow { worker, times: random.pick(&[3, 10]) });
        }
    }
    let mut schedule = Job { workers, tasks }.with(entries);
    let timeout_ms = if take_turns { MIN_TIMEOUT_MS } else { 1_500 };
    let rest_ms = if take_turns { 500 } else { 100 };
    let poison_after = random.random_range(2..=3);
    schedule.setup.policy = Policy { timeout_ms, rest_ms, poison_after, give_up_ms: 30_000, ..default_policy(workers) };
    schedule
}

/// The faults of one worker: it is slow, or has a few outages. `may_fail` lets it report failures. `may_lose` lets it
/// lose tasks, by a broken connection or a timeout.
fn faults_of_worker(random: &mut Random, worker: u32, may_fail: bool, may_lose: bool) -> Vec<Entry> {
    const MAX_OUTAGES: usize = 3;
    const PERMANENT: Option<u64> = None;
    if !(may_fail || may_lose) || random.random_bool(0.25) {
        // A worker that is four times as slow still answers within the shortest timeout.
        let times = if may_lose { random.pick(&[3, 10, 20, 40]) } else { random.weighted(&[(1, 2), (1, 3), (2, 4)]) };
        return vec![Entry::Slow { worker, times }];
    }
    let mut outages = Vec::new();
    let mut next_ms = Some(if random.random_bool(0.3) { 0 } else { random.random_range(0..=600) });
    for _ in 0..MAX_OUTAGES {
        let Some(at_ms) = next_ms else { break };
        let away_ms = random.weighted(&[(2, PERMANENT), (1, Some(3)), (1, Some(300)), (1, Some(3_000))]);
        let back_ms = away_ms.map(|away_ms| at_ms + away_ms);
        next_ms = back_ms.map(|back_ms| back_ms + random.random_range(1..=500));
        outages.push(if may_fail && (!may_lose || random.random_bool(0.5)) {
            Entry::Broken { worker, at_ms, back_ms, stutters: may_lose && random.random_bool(0.6) }
        } else {
            Entry::Dies { worker, at_ms, back_ms, silent: random.random_bool(0.5) }
        });
    }
    outages
}
