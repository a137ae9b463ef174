//! Jobs for healthy and for slow workers, and jobs in which tasks are executed twice.

use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::super::contract::Policy;
use super::super::world::plan::{Detail, Entry};
use super::mixed::any_policy;
use super::{Schedule, TASKS_PER_WORKER, dies, fails, job, outage, policy, some_workers};

/// A job without tasks.
pub fn nothing(draw: &mut Draw) -> Schedule {
    any_policy(job([3, 1, 8, 80][draw.index as usize % 4], 0, Vec::new()), &mut draw.random)
}

/// A few tasks for each of a few healthy workers. Ids may be any numbers, and chunks may be empty.
pub fn no_faults(draw: &mut Draw) -> Schedule {
    let workers = draw.random.random_range(2..=4);
    let values = match draw.index % 3 {
        0 => Vec::new(),
        1 => vec![Entry::LargeIds { mask: draw.random.random() }],
        _ => vec![Entry::SameTallies { lines: 0 }],
    };
    job(workers, u64::from(workers) * draw.random.random_range(2..=5), values)
}

/// A job with at most as many tasks as workers.
pub fn small(draw: &mut Draw) -> Schedule {
    let workers = if draw.index % 10 == 9 { 80 } else { draw.random.pick(&[3, 4, 6, 1, 2]) };
    let tasks = draw.random.random_range(1..=2 * workers).min(workers);
    let mut plan = job(workers, if workers == 80 { 80 } else { tasks.into() }, Vec::new());
    plan.setup.detail = if workers == 80 { Detail::Executions } else { Detail::Events };
    any_policy(plan, &mut draw.random)
}

/// The numbers of workers at which throughput is measured.
const SIZES: [u32; 6] = [1, 2, 3, 7, 19, 32];

/// Healthy workers, more in each schedule. Only schedules with few workers can be shown in a diagram.
pub fn healthy(draw: &mut Draw) -> Schedule {
    let workers = SIZES[draw.index as usize % SIZES.len()];
    let mut plan = job(workers, u64::from(workers) * TASKS_PER_WORKER, Vec::new());
    if draw.index % 2 == 1 {
        // The freedom to read ahead and to copy must not cost throughput.
        plan.setup.policy = Policy { max_open: 1_000, hedge_percent: 100, ..policy(workers) };
    }
    plan.setup.detail = if workers <= 4 { Detail::Events } else { Detail::Executions };
    plan
}

/// One worker is slow. In half of the jobs there are hardly more tasks than workers, or fewer.
pub fn one_slow(draw: &mut Draw) -> Schedule {
    let is_small = draw.random.random_bool(0.5);
    let workers = if is_small { draw.random.pick(&[2, 3, 4, 6, 8, 32]) } else { draw.random.random_range(2..=4) };
    let times = if draw.random.random_bool(0.5) { 10 } else { draw.random.random_range(6..=10) };
    let slow = Entry::Slow { worker: draw.random.random_range(0..workers), times };
    let each = u64::from(workers);
    let tasks = if is_small {
        draw.random.random_range(each.div_ceil(2)..=each + 1)
    } else {
        each * draw.random.random_range(4..=20)
    };
    any_policy(job(workers, tasks, vec![slow]), &mut draw.random)
}

/// So many workers are slow that executing all their tasks twice would add a large part to the total work.
pub fn many_slow(draw: &mut Draw) -> Schedule {
    let is_long = draw.index.is_multiple_of(9);
    let workers = draw.random.random_range(4..=8);
    // In a short job even the copies are slow, so there is always a reason for one more copy.
    let chosen = some_workers(draw, workers, if is_long { workers / 2 } else { workers - 1 });
    let times: &[u64] = if is_long { &[3, 5] } else { &[2, 6, 11, 20, 20] };
    let faults = chosen.into_iter().map(|worker| Entry::Slow { worker, times: draw.random.pick(times) }).collect();
    let mut plan = job(workers, if is_long { 120 } else { draw.random.random_range(4..=19) }, faults);
    plan.setup.policy.hedge_percent = draw.random.pick(&[0, 1, 5, 20]);
    plan.setup.policy.timeout_ms = draw.random.pick(&[1_500, 3_000]);
    plan
}

/// All workers are slow, and executions end with an error while others of the same task may still return a result.
pub fn copies_end_with_errors(draw: &mut Draw) -> Schedule {
    let mut faults: Vec<Entry> = (0..8).map(|worker| Entry::Slow { worker, times: 8 }).collect();
    let is_poisoned = draw.index < 3;
    faults.extend(is_poisoned.then_some(Entry::Poison { task: draw.random.random_range(0..2) }));
    for worker in some_workers(draw, 8, if is_poisoned { 0 } else { 7 }) {
        let at_ms = draw.random.random_range(300..=600);
        faults.push(outage(worker, at_ms, at_ms + 150, false));
    }
    let mut plan = job(8, 2, faults);
    plan.setup.policy.poison_after = 6;
    plan
}

/// Slow workers return results of tasks that were copied, so these results arrive twice. Ids may be any numbers.
pub fn slow_originals(draw: &mut Draw) -> Schedule {
    let plan = if draw.index % 3 == 2 { late_originals(draw) } else { many_originals(draw) };
    with_any_ids(plan, draw)
}

/// Copies may be made at any time of a long job. So a slow worker's results arrive long after the first results: when
/// dozens of other tasks are done, and in later schedules also when nobody needs to wait for them any more.
fn late_originals(draw: &mut Draw) -> Schedule {
    let workers = draw.random.random_range(6..=8);
    let times = if draw.index < 3 { 7..=11 } else { 30..=40 };
    let slow = Entry::Slow { worker: draw.random.random_range(0..workers), times: draw.random.random_range(times) };
    let mut plan = job(workers, u64::from(workers) * 45, vec![slow]);
    plan.setup.policy.hedge_percent = 100;
    plan
}

/// Copies of many tasks are in flight at the same time, and many of the originals return in the end.
fn many_originals(draw: &mut Draw) -> Schedule {
    let workers = draw.random.random_range(3..=4);
    let chosen = some_workers(draw, workers, workers - 1);
    let slow = |worker| Entry::Slow { worker, times: draw.random.random_range(2..=5) };
    let faults = chosen.into_iter().map(slow).collect();
    job(workers, u64::from(workers) * draw.random.random_range(2..=4), faults)
}

/// A worker is silent, or slower than the timeout, so other workers do its tasks. A second worker may have any fault.
/// Ids may be any numbers.
pub fn lost_and_failed(draw: &mut Draw) -> Schedule {
    let workers = draw.random.random_range(3..=4);
    let mut chosen = some_workers(draw, workers, workers - 1);
    let mut faults = vec![if draw.index % 3 == 1 {
        dies(chosen.remove(0), draw.random.random_range(10..=900), true)
    } else {
        Entry::Slow { worker: chosen.remove(0), times: draw.random.random_range(20..=40) }
    }];
    if draw.random.random_bool(0.5) {
        let worker = chosen[0];
        faults.push(match draw.random.random_range(0..3) {
            0 => fails(worker),
            1 => dies(worker, draw.random.random_range(10..=900), false),
            _ => Entry::Slow { worker, times: draw.random.random_range(2..=15) },
        });
    }
    let plan = job(workers, draw.random.random_range(10..=60), faults);
    with_any_ids(plan, draw)
}

/// Gives half of the jobs large task ids.
fn with_any_ids(mut plan: Schedule, draw: &mut Draw) -> Schedule {
    if draw.random.random_bool(0.5) {
        plan.entries.push(Entry::LargeIds { mask: draw.random.random() });
    }
    plan
}

/// Nobody answers, so each execution that is taken for lost before the longest timeout causes an extra one.
pub fn nobody_answers(_: &mut Draw) -> Schedule {
    let mut plan = job(2, 2, vec![dies(0, 0, true), dies(1, 0, true)]);
    plan.setup.policy = Policy { timeout_ms: 15_000, rest_ms: 25, give_up_ms: 60_000, ..policy(2) };
    plan
}
