//! Which schedules test each promise.

use explore::Plan;
use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::contract::Policy;
use super::mixed::{End, any_policy, mixed, scattered_failures, stretched};
use super::plan::{Detail, Entry, Setup};

/// A job with its policy and its faults.
pub type Schedule = Plan<Setup, Entry>;

/// The `usual_ms` of a schedule that is not stretched.
pub const USUAL_MS: u64 = 130;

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
pub fn job(workers: u32, tasks: u64, faults: Vec<Entry>) -> Schedule {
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
pub fn outage(worker: u32, at_ms: u64, back_ms: u64, fails: bool) -> Entry {
    let back_ms = Some(back_ms);
    if fails {
        Entry::Broken { worker, at_ms, back_ms, stutters: false }
    } else {
        Entry::Dies { worker, at_ms, back_ms, silent: false }
    }
}

/// Picks `count` different workers at random.
pub fn some_workers(draw: &mut Draw, workers: u32, count: u32) -> Vec<u32> {
    let mut all: Vec<u32> = (0..workers).collect();
    (0..count).map(|_| all.swap_remove(draw.random.random_range(0..all.len()))).collect()
}

/// Faults that cause a task to be executed twice, and its result to arrive twice. Ids may be any numbers.
pub fn trouble(draw: &mut Draw) -> Schedule {
    if draw.index >= 17 {
        return mixed(draw, End::Result);
    }
    let mut plan = executed_twice(draw);
    if draw.random.random_bool(0.5) {
        plan.entries.push(Entry::LargeIds { mask: draw.random.random() });
    }
    plan
}

fn executed_twice(draw: &mut Draw) -> Schedule {
    if draw.index % 6 == 5 {
        // Copies may be made at any time of a long job. So a slow worker's results arrive long after the first results:
        // when dozens of other tasks are done, and also when nobody needs to wait for them any more.
        let workers = draw.random.random_range(6..=8);
        let times = if draw.index == 5 { 7..=11 } else { 30..=40 };
        let slow = Entry::Slow { worker: draw.random.random_range(0..workers), times: draw.random.random_range(times) };
        let mut plan = job(workers, u64::from(workers) * 45, vec![slow]);
        plan.setup.policy.hedge_percent = 100;
        return plan;
    }
    let workers = draw.random.random_range(3..=4);
    let mut chosen = some_workers(draw, workers, workers - 1);
    let mut faults = Vec::new();
    match draw.index % 3 {
        // Copies of many tasks are in flight at the same time, and many of the originals return in the end.
        0 => {
            for worker in chosen {
                faults.push(Entry::Slow { worker, times: draw.random.random_range(2..=5) });
            }
            return job(workers, u64::from(workers) * draw.random.random_range(2..=4), faults);
        }
        // Slower than the timeout: other workers do its tasks meanwhile.
        1 => faults.push(Entry::Slow { worker: chosen.remove(0), times: draw.random.random_range(20..=40) }),
        _ => faults.push(dies(chosen.remove(0), draw.random.random_range(10..=900), true)),
    }
    if draw.random.random_bool(0.5) {
        let worker = chosen[0];
        faults.push(match draw.random.random_range(0..3) {
            0 => fails(worker),
            1 => dies(worker, draw.random.random_range(10..=900), false),
            _ => Entry::Slow { worker, times: draw.random.random_range(2..=15) },
        });
    }
    job(workers, draw.random.random_range(10..=60), faults)
}

/// A job without tasks.
pub fn nothing(draw: &mut Draw) -> Schedule {
    any_policy(job([3, 1, 8, 80][draw.index as usize % 4], 0, Vec::new()), &mut draw.random)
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
pub const SIZES: [u32; 6] = [1, 2, 3, 7, 19, 32];

/// Tasks per worker when throughput is measured.
pub const TASKS_PER_WORKER: u64 = 20;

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
    if draw.index % 3 == 2 {
        return mixed(draw, End::Any);
    }
    if draw.index % 6 == 1 {
        return copies_end_with_errors(draw);
    }
    if draw.index == 10 {
        // Nobody answers, so each execution that is taken for lost before the longest timeout causes an extra one.
        let mut plan = job(2, 2, vec![dies(0, 0, true), dies(1, 0, true)]);
        plan.setup.policy = Policy { timeout_ms: 15_000, rest_ms: 25, give_up_ms: 60_000, ..policy(2) };
        return plan;
    }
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
fn copies_end_with_errors(draw: &mut Draw) -> Schedule {
    let mut faults: Vec<Entry> = (0..8).map(|worker| Entry::Slow { worker, times: 8 }).collect();
    let is_poisoned = draw.index < 18;
    faults.extend(is_poisoned.then_some(Entry::Poison { task: draw.random.random_range(0..2) }));
    for worker in some_workers(draw, 8, if is_poisoned { 0 } else { 7 }) {
        let at_ms = draw.random.random_range(300..=600);
        faults.push(outage(worker, at_ms, at_ms + 150, false));
    }
    let mut plan = job(8, 2, faults);
    plan.setup.policy.poison_after = 6;
    plan
}

/// Workers die permanently, but at least one survives. Sometimes there are many workers, and most of them die and are
/// retried again and again.
pub fn deaths(draw: &mut Draw) -> Schedule {
    if draw.index >= 20 {
        return mixed(draw, End::Result);
    }
    let most = draw.index % 4 == 3;
    let workers = if most { draw.random.random_range(5..=8) } else { draw.random.random_range(2..=4) };
    let count = if most { workers - 1 } else { draw.random.random_range(1..workers) };
    let chosen = some_workers(draw, workers, count);
    let silent_rate = if most { 1.0 } else { draw.random.random_range(0.0..=1.0) };
    let mut faults = Vec::new();
    for worker in chosen {
        let silent = (faults.is_empty() && draw.index.is_multiple_of(2)) || draw.random.random_bool(silent_rate);
        faults.push(dies(worker, draw.random.random_range(20..=800), silent));
    }
    let mut plan = job(workers, u64::from(workers) * draw.random.random_range(3..=20), faults);
    if most {
        plan.setup.policy.rest_ms = draw.random.random_range(50..=250);
        plan.setup.policy.hedge_percent = 0;
    }
    plan
}

/// Workers return no results for a long time, while the others have enough to do or have faults, too.
pub fn long_death(draw: &mut Draw) -> Schedule {
    match draw.index {
        2 => come_back(draw),
        14 => alone(draw, 25, 12_000),
        // The job waits so long that it outlasts the longest rest twice.
        5 => {
            let mut plan = job(2, 9, vec![fails(0), dies(1, 200, draw.random.random_bool(0.5))]);
            plan.setup.policy = Policy { rest_ms: 60_000, give_up_ms: 130_000, ..policy(2) };
            plan
        }
        _ => mixed(draw, End::Any),
    }
}

/// The only worker is away for a long time. No other worker takes its tasks, so it is retried as often as possible.
fn alone(draw: &mut Draw, rest_ms: u64, back_ms: u64) -> Schedule {
    let mut plan = job(1, draw.random.random_range(1..=2), vec![outage(0, 0, back_ms, false)]);
    plan.setup = Setup { policy: Policy { rest_ms, give_up_ms: 300_000, ..policy(1) }, detail: Detail::Executions };
    plan
}

/// Workers die or fail, and come back while much work is left. They may have been retried hundreds of times meanwhile.
pub fn come_back(draw: &mut Draw) -> Schedule {
    match draw.index {
        5 => return flapping(draw),
        6 => return staggered_returns(draw),
        7 => return alone(draw, 60_000, 1_000),
        8 => return alone(draw, 4_000, 70_000),
        _ => {}
    }
    let (rest_ms, away_ms) = [(500, 10_000), (2_000, 2_000), (25, 12_000), (1_000, 4_000)][draw.index as usize % 4];
    let count = if rest_ms == 25 { 1 } else { draw.random.random_range(1..=2) };
    let (timeout_ms, back_ms) = (draw.random.pick(&[600, 1_500]), away_ms + draw.random.random_range(0..=2_000));
    let mut faults = Vec::new();
    for worker in some_workers(draw, count + 1, count) {
        let (at_ms, back_ms) = (draw.random.random_range(0..=500), Some(back_ms));
        faults.push(match (draw.index + draw.index / 4) % 3 {
            1 => Entry::Broken { worker, at_ms, back_ms, stutters: draw.random.random_bool(0.5) },
            kind => Entry::Dies { worker, at_ms, back_ms, silent: kind == 0 },
        });
    }
    // There is work for one worker during the outage, and for all workers until their shares have been counted.
    let work_ms = back_ms + u64::from(count + 1) * (timeout_ms + 2 * rest_ms + 1_400);
    let mut plan = job(count + 1, work_ms / 105, faults);
    plan.setup.policy = Policy { timeout_ms, rest_ms, ..plan.setup.policy };
    stretched(plan, &mut draw.random)
}

/// Silent workers come back at different times, so one of them is back just after a task was sent to it in vain.
fn staggered_returns(draw: &mut Draw) -> Schedule {
    let returns = (8..).zip(some_workers(draw, 5, 4));
    let away = returns.map(|(nth, worker)| Entry::Dies { worker, at_ms: 0, back_ms: Some(nth * 300), silent: true });
    let mut plan = job(5, 170, away.collect());
    plan.setup = Setup { policy: Policy { timeout_ms: 600, rest_ms: 25, ..policy(5) }, detail: Detail::Executions };
    plan
}

/// A worker has many short outages. After each, it has just enough time to be used again.
fn flapping(draw: &mut Draw) -> Schedule {
    let (rest_ms, outages) = (1_000, 12);
    let policy = Policy { timeout_ms: 600, rest_ms, ..policy(2) };
    let period_ms = policy.timeout_ms + 2 * rest_ms + 3 * USUAL_MS;
    let worker = draw.random.random_range(0..2);
    let nth_outage = |nth| outage(worker, nth * period_ms, nth * period_ms + 150, draw.random.random_bool(0.5));
    let mut plan = job(2, 2 * (outages * period_ms + 1_400) / 105, (0..outages).map(nth_outage).collect());
    plan.setup = Setup { policy, detail: Detail::Executions };
    plan
}

/// Workers fail every task, and seem idle all the time.
pub fn broken(draw: &mut Draw) -> Schedule {
    if draw.index == 4 {
        // Only the last worker of a large cluster is healthy, so no worker may be overlooked or taken for another.
        let mut plan = job(65, 6, (1..64).map(|worker| dies(worker, 0, false)).chain([fails(0)]).collect());
        plan.setup.detail = Detail::Executions;
        return plan;
    }
    if draw.index > 4 {
        return mixed(draw, End::Result);
    }
    job(3, draw.random.random_range(5..=30), some_workers(draw, 3, 2).into_iter().map(fails).collect())
}

/// A task that no worker can do, among many that can be done. Some of its executions may be lost.
pub fn poison(draw: &mut Draw) -> Schedule {
    match draw.index {
        3 | 7 | 11 | 15 | 40.. => return scattered_failures(draw),
        19 => return few_far_apart(draw),
        // No task is to blame, but the coordinator can't know that. Several tasks reach the limit at almost one time.
        12 | 13 => return job(4, draw.random.random_range(2..=3), (0..4).map(fails).collect()),
        16.. => return mixed(draw, End::Poisoned),
        _ => {}
    }
    let lossy = draw.index.is_multiple_of(2);
    let workers = if lossy { draw.random.random_range(5..=6) } else { draw.random.random_range(3..=4) };
    let tasks = draw.random.random_range(3..=60);
    let mut faults = vec![Entry::Poison { task: draw.random.random_range(0..tasks) }];
    if draw.random.random_bool(0.5) {
        let times = draw.random.random_range(2..=5);
        faults.push(Entry::Slow { worker: draw.random.random_range(0..workers), times });
    }
    // Some connections break again and again, and lose whatever is in flight.
    for worker in some_workers(draw, workers, if lossy { workers / 2 } else { 0 }) {
        for nth in 0..draw.random.random_range(4..=12) {
            // The breaks are so short and rare that the coordinator does not rest the worker.
            let at_ms = nth * 250 + draw.random.random_range(0..=100);
            faults.push(Entry::Dies { worker, at_ms, back_ms: Some(at_ms + 3), silent: false });
        }
    }
    let mut plan = job(workers, tasks, faults);
    plan.setup.policy.poison_after = match draw.index % 8 {
        1 => 1,
        _ if lossy => 4,
        _ => 3,
    };
    plan
}

/// In the largest cluster, just enough workers are alive to show that a task is poisoned. Their ids share the low bits.
fn few_far_apart(draw: &mut Draw) -> Schedule {
    let first = draw.random.random_range(0..16);
    let dead = (0..80).filter(|worker| worker % 16 != first).map(|worker| dies(worker, 0, false));
    let mut plan = job(80, 6, dead.chain([Entry::Poison { task: draw.random.random_range(0..6) }]).collect());
    plan.setup = Setup { policy: Policy { poison_after: 5, ..policy(80) }, detail: Detail::Executions };
    plan
}

/// All workers die, permanently or for a while. Some may stay alive and fail every task instead, but too few to make a
/// task count as poisoned.
pub fn blackout(draw: &mut Draw) -> Schedule {
    match draw.index {
        // A task is lost hundreds of times before the only worker is back.
        19 => alone(draw, 25, 12_000),
        16.. => mixed(draw, End::Any),
        index if index % 4 == 2 => stuck(draw),
        _ => one_after_another(draw),
    }
}

/// Only two workers exist or are left, and one task fails on both. That is too few to call it poisoned. One worker is
/// slow, so the last result is often a duplicate.
fn stuck(draw: &mut Draw) -> Schedule {
    let workers = if draw.index % 16 == 14 { 2 } else { draw.random.random_range(3..=4) };
    let mut chosen = some_workers(draw, workers, workers - 1);
    let slow = Entry::Slow { worker: chosen.remove(0), times: draw.random.random_range(4..=10) };
    let mut faults = vec![slow];
    faults.extend(chosen.into_iter().map(|worker| dies(worker, 0, false)));
    let tasks = u64::from(workers) * draw.random.random_range(1..=3);
    faults.push(Entry::Poison { task: draw.random.random_range(0..tasks) });
    job(workers, tasks, faults)
}

fn one_after_another(draw: &mut Draw) -> Schedule {
    let workers = draw.random.random_range(1..=3);
    // The workers come back so soon that they are used again before the coordinator may give up.
    let outage_ms = (draw.index % 2 == 1).then(|| draw.random.random_range(1_000..=3_000));
    let silent_rate = draw.random.random_range(0.0..=1.0);
    let mut faults = Vec::new();
    if outage_ms.is_none() && draw.random.random_bool(0.5) {
        faults.push(Entry::Begins { at_ms: draw.random.random_range(1_000..=20_000) });
    }
    let broken = if outage_ms.is_none() { draw.random.random_range(0..=workers.min(2)) } else { 0 };
    for worker in 0..workers {
        if worker < broken {
            faults.push(fails(worker));
            continue;
        }
        let at_ms = draw.random.random_range(20..=400);
        let back_ms = outage_ms.map(|outage_ms| at_ms + outage_ms);
        faults.push(Entry::Dies { worker, at_ms, back_ms, silent: draw.random.random_bool(silent_rate) });
    }
    let mut plan = job(workers, u64::from(workers) * draw.random.random_range(5..=20), faults);
    if outage_ms.is_none() {
        // Shorter than the timeout of an execution, or much longer.
        plan.setup.policy.give_up_ms = [1_000, 15_000, 300_000][draw.index as usize / 4 % 3];
        plan.setup.policy.rest_ms = plan.setup.policy.rest_ms.max(plan.setup.policy.give_up_ms / 5);
    } else if draw.index < 8 {
        // The same task may be lost dozens of times before a worker is back.
        plan.setup.policy.rest_ms = 25;
    }
    plan
}

/// More tasks than may be open. The limit may be lower than the number of workers.
pub fn crowd(draw: &mut Draw) -> Schedule {
    // A failed task is still open, so there is no room for a new task in its place.
    let mut plan = if draw.index < 4 { broken(draw) } else { mixed(draw, End::Any) };
    let Policy { workers, max_open, .. } = &mut plan.setup.policy;
    *max_open = (*workers + 1 - (draw.index as u32 + 1) % 3).clamp(1, *max_open);
    plan
}

/// A job so large that any memory kept per task, copy, failure or timeout shows up. The task ids are far apart, so that one
/// bit per id takes room, too.
pub fn huge(draw: &mut Draw) -> Schedule {
    let mut plan = job(66, 3_000, vec![fails(3), fails(14), dies(20, 0, false)]);
    plan.entries.extend((36..66).map(|worker| dies(worker, 0, true)));
    plan.entries.extend((31..36).map(|worker| Entry::Slow { worker, times: 3 }));
    plan.entries.push(Entry::LargeIds { mask: draw.random.random() });
    let policy = Policy { timeout_ms: 600, rest_ms: 25, hedge_percent: 20, ..policy(66) };
    plan.setup = Setup { policy, detail: Detail::Numbers };
    plan
}

/// The caller goes away in the middle of the job.
pub fn departure(draw: &mut Draw) -> Schedule {
    let mut plan = mixed(draw, End::Any);
    // At the start, tasks are read one after the other, 2 ms each. So the job can be stopped in the middle of a read.
    let latest_ms = draw.random.pick(&[4, 500, 2 * plan.setup.policy.timeout_ms]);
    plan.entries.push(Entry::Dropped { at_ms: draw.random.random_range(0..latest_ms) | 1 });
    plan
}
