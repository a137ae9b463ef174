//! Scenarios in which workers die, fail and come back, or a task is poisoned.
//!
//! A *dead* worker is either silent or breaks its connections. A *broken* one reports a failure for every task. The
//! coordinator must back off from both for `rest_ms`, which is called a *rest*.
//!
//! The term *poisoned* is defined in `scale_out/mod.rs`.

use harness::exercise::Draw;
use harness::processes::extremes::any_length;
use rand::RngExt;
use sim::Pick;

use super::super::contract::{MAX_TASKS, MAX_WORKERS, Policy};
use super::super::world::schedule::{Detail, Entry, Setup, USUAL_MS};
use super::mixed::{End, mixed, stretched};
use super::{
    Job, MAX_GIVE_UP_MS, MAX_OUTAGE_MS, MAX_REST_MS, MAX_TIMEOUT_MS, MIN_REST_MS, MIN_TIMEOUT_MS, Schedule,
    always_failing, always_silent, always_unreachable, default_policy, failing_during, some_workers,
    unreachable_during,
};

/// About the mean time of an execution on a healthy worker: 100 ms of work, and the network. It turns a duration into a
/// number of tasks.
const MEAN_TASK_MS: u64 = 105;
/// Enough time to measure the share of the tasks that a worker gets after its return. The rule needs ten executions per
/// worker, and each takes at most 130 ms.
const SAMPLE_MS: u64 = 1_400;

/// How many workers die in [`deaths`].
#[derive(Clone, Copy, PartialEq)]
pub enum Dying {
    /// One to three workers of a small cluster.
    Few,
    /// All but one of many workers. They are silent, and are retried again and again.
    Most,
}

/// Workers die permanently, but at least one survives. Finds a coordinator that loses their tasks, or waits for them
/// without a timeout.
pub fn deaths(draw: &mut Draw, dying: Dying) -> Schedule {
    let first_is_silent = draw.case(&[true, false]);
    let most_die = dying == Dying::Most;
    let workers = if most_die { draw.random.random_range(5..=8) } else { draw.random.random_range(2..=4) };
    let count = if most_die { workers - 1 } else { draw.random.random_range(1..workers) };
    let chosen = some_workers(draw, workers, count);
    let silent_rate = if most_die { 1.0 } else { draw.random.random_range(0.0..=1.0) };
    let mut faults = Vec::new();
    for worker in chosen {
        let silent = (faults.is_empty() && first_is_silent) || draw.random.random_bool(silent_rate);
        faults.push(Entry::Dies { worker, at_ms: draw.random.random_range(20..=800), back_ms: None, silent });
    }
    let mut schedule = Job { workers, tasks: u64::from(workers) * draw.random.random_range(3..=20) }.with(faults);
    if most_die {
        // With short rests, the dead workers keep losing tasks. A coordinator that counts those retries as extra
        // executions soon has none left.
        schedule.setup.policy.rest_ms = draw.random.random_range(50..=250);
        schedule.setup.policy.hedge_percent = 0;
    }
    schedule
}

/// One of two workers never returns a result: it refuses connections, fails every task, does both, or is silent. Finds
/// a coordinator that does not back off from it.
pub fn permanent_outage(draw: &mut Draw) -> Schedule {
    let worker = draw.random.random_range(0..2);
    let failing_or_unreachable = Entry::Broken { worker, at_ms: 0, back_ms: None, stutters: true };
    let fault =
        draw.case(&[always_unreachable(worker), always_failing(worker), failing_or_unreachable, always_silent(worker)]);
    let mut schedule = Job { workers: 2, tasks: draw.random.random_range(30..=60) }.with(vec![fault]);
    schedule.setup.policy =
        Policy { timeout_ms: MIN_TIMEOUT_MS, rest_ms: draw.random.pick(&[500, 4_000]), ..schedule.setup.policy };
    schedule
}

/// One worker fails and the other dies. The job waits so long that it outlasts the longest rest twice. Finds a backoff
/// that is capped below `rest_ms`.
pub fn longest_rests(draw: &mut Draw) -> Schedule {
    let mut schedule = Job { workers: 2, tasks: 9 }.with(vec![
        always_failing(0),
        Entry::Dies { worker: 1, at_ms: 200, back_ms: None, silent: draw.random.random_bool(0.5) },
    ]);
    schedule.setup.policy = Policy { rest_ms: MAX_REST_MS, give_up_ms: 130_000, ..schedule.setup.policy };
    schedule
}

/// The only worker is away, and is retried as often as a policy allows. Finds a coordinator that retries even faster
/// when it has no other worker, or gives up after a number of retries.
pub fn alone(draw: &mut Draw) -> Schedule {
    // That is time for 480 rests, which is more than a byte can count.
    OnlyWorker { rest_ms: MIN_REST_MS, back_ms: 12_000 }.schedule(draw)
}

/// The only worker is away briefly, under the longest rest. Finds a coordinator that does not wake up after it.
pub fn longest_rest(draw: &mut Draw) -> Schedule {
    OnlyWorker { rest_ms: MAX_REST_MS, back_ms: 1_000 }.schedule(draw)
}

/// The only worker has the longest outage. Finds a backoff that keeps growing, or a worker that is written off.
pub fn longest_outage(draw: &mut Draw) -> Schedule {
    OnlyWorker { rest_ms: 4_000, back_ms: MAX_OUTAGE_MS }.schedule(draw)
}

/// A cluster of one worker, which is unreachable until `back_ms`.
struct OnlyWorker {
    rest_ms: u64,
    back_ms: u64,
}

impl OnlyWorker {
    fn schedule(self, draw: &mut Draw) -> Schedule {
        let mut schedule = Job { workers: 1, tasks: draw.random.random_range(1..=2) }
            .with(vec![unreachable_during(0, 0..self.back_ms)]);
        let policy = Policy { rest_ms: self.rest_ms, give_up_ms: MAX_GIVE_UP_MS, ..schedule.setup.policy };
        schedule.setup = Setup { policy, detail: Detail::Executions };
        schedule
    }
}

/// The behaviour of a worker during its outage.
#[derive(Clone, Copy)]
enum Symptom {
    Silent,
    Broken,
    Unreachable,
}

impl Symptom {
    /// The symptom changes with each run of [`come_back`]. Every four runs, when that scenario starts over with its
    /// durations, one symptom is skipped. Over twelve runs, each duration meets each symptom.
    fn of_run(index: u64) -> Self {
        [Symptom::Silent, Symptom::Broken, Symptom::Unreachable][((index + index / 4) % 3) as usize]
    }
}

/// Workers die or fail, and come back while much work is left. They may have been retried hundreds of times meanwhile.
/// Finds a coordinator that uses them again too late, or too little.
pub fn come_back(draw: &mut Draw) -> Schedule {
    let (rest_ms, away_ms) = draw.case(&[(500, 10_000), (2_000, 2_000), (MIN_REST_MS, 12_000), (1_000, 4_000)]);
    let symptom = Symptom::of_run(draw.index);
    let count = if rest_ms == MIN_REST_MS { 1 } else { draw.random.random_range(1..=2) };
    let timeout_ms = draw.random.pick(&[MIN_TIMEOUT_MS, 1_500]);
    let back_ms = away_ms + draw.random.random_range(0..=2_000);
    let mut faults = Vec::new();
    for worker in some_workers(draw, count + 1, count) {
        let at_ms = draw.random.random_range(0..=500);
        let back_ms = Some(back_ms);
        faults.push(match symptom {
            Symptom::Broken => Entry::Broken { worker, at_ms, back_ms, stutters: draw.random.random_bool(0.5) },
            Symptom::Silent => Entry::Dies { worker, at_ms, back_ms, silent: true },
            Symptom::Unreachable => Entry::Dies { worker, at_ms, back_ms, silent: false },
        });
    }
    // There is work for one worker during the outage, and for all workers until their shares have been counted.
    let work_ms = back_ms + u64::from(count + 1) * (timeout_ms + 2 * rest_ms + SAMPLE_MS);
    let mut schedule = Job { workers: count + 1, tasks: work_ms / MEAN_TASK_MS }.with(faults);
    schedule.setup.policy = Policy { timeout_ms, rest_ms, ..schedule.setup.policy };
    stretched(schedule, &mut draw.random)
}

/// Silent workers come back at different times, so one of them is back just after a task was sent to it in vain. Finds
/// a coordinator that misses the deadline for using a worker again in this worst case.
pub fn staggered_returns(draw: &mut Draw) -> Schedule {
    let workers = 5;
    // A silent worker is tried about every 625 ms, a timeout and a rest. The returns are about half of that apart.
    let returns = [2_400, 2_700, 3_000, 3_300].into_iter().zip(some_workers(draw, workers, workers - 1));
    let away = returns.map(|(back_ms, worker)| Entry::Dies { worker, at_ms: 0, back_ms: Some(back_ms), silent: true });
    // Enough tasks to keep all workers busy until the share of the last one has been counted.
    let mut schedule = Job { workers, tasks: 170 }.with(away.collect());
    schedule.setup = Setup {
        policy: Policy { timeout_ms: MIN_TIMEOUT_MS, rest_ms: MIN_REST_MS, ..default_policy(workers) },
        detail: Detail::Executions,
    };
    schedule
}

/// A worker has many short outages. After each, it has just enough time to be used again. Finds a backoff that grows
/// from one outage to the next.
pub fn flapping(draw: &mut Draw) -> Schedule {
    let rest_ms = 1_000;
    let outages = 12;
    let policy = Policy { timeout_ms: MIN_TIMEOUT_MS, rest_ms, ..default_policy(2) };
    // The contract allows a timeout, two rests and `usual_ms` for the first task after a return. The other two
    // `USUAL_MS` cover the outage of 150 ms, which is a little longer than one execution.
    let period_ms = policy.timeout_ms + 2 * rest_ms + 3 * USUAL_MS;
    let worker = draw.random.random_range(0..2);
    let nth_outage = |nth| {
        let during_ms = nth * period_ms..nth * period_ms + 150;
        if draw.random.random_bool(0.5) {
            failing_during(worker, during_ms)
        } else {
            unreachable_during(worker, during_ms)
        }
    };
    let mut schedule = Job { workers: 2, tasks: 2 * (outages * period_ms + SAMPLE_MS) / MEAN_TASK_MS }
        .with((0..outages).map(nth_outage).collect());
    schedule.setup = Setup { policy, detail: Detail::Executions };
    schedule
}

/// Two of three workers fail every task at once, so they always seem idle. Finds a coordinator that drops a failed
/// task, or keeps giving it to them.
pub fn broken(draw: &mut Draw) -> Schedule {
    let workers = 3;
    let tasks = draw.random.random_range(5..=30);
    let faults = some_workers(draw, workers, workers - 1).into_iter().map(always_failing).collect();
    Job { workers, tasks }.with(faults)
}

/// Only the last of 65 workers is healthy. Finds a set of workers that is kept in 64 bits.
pub fn last_of_many(_: &mut Draw) -> Schedule {
    let mut schedule =
        Job { workers: 65, tasks: 6 }.with((1..64).map(always_unreachable).chain([always_failing(0)]).collect());
    schedule.setup.detail = Detail::Executions;
    schedule
}

/// All workers fail. No task is to blame, but the coordinator can't know that. Several tasks reach the limit at almost
/// one time. Finds an error that mixes up those tasks or their reasons.
pub fn all_broken(draw: &mut Draw) -> Schedule {
    Job { workers: 4, tasks: draw.random.random_range(2..=3) }.with((0..4).map(always_failing).collect())
}

/// A task that no worker can do, among many that can be done. Some of its executions may be lost. Finds a coordinator
/// that retries the task forever, or counts a lost execution as a failure.
pub fn poison(draw: &mut Draw) -> Schedule {
    let lossy = draw.case(&[true, false]);
    // Of the indices that `released_runs.txt` gives this scenario, that selects 1 and 9. Neither run is lossy.
    let one_failure_suffices = draw.index % 8 == 1;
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
    let mut schedule = Job { workers, tasks }.with(faults);
    // A lossy cluster has only three reliable workers, so a fourth failure has to come from one that loses executions.
    schedule.setup.policy.poison_after = if one_failure_suffices {
        1
    } else if lossy {
        4
    } else {
        3
    };
    schedule
}

/// In the largest cluster, just enough workers are alive to show that a task is poisoned. Their ids share the low bits.
/// Finds a set of workers that truncates ids.
pub fn few_far_apart(draw: &mut Draw) -> Schedule {
    const ID_DISTANCE: u32 = 16;
    let first = draw.random.random_range(0..ID_DISTANCE);
    let dead = (0..MAX_WORKERS).filter(|worker| worker % ID_DISTANCE != first).map(always_unreachable);
    let mut schedule = Job { workers: MAX_WORKERS, tasks: 6 }
        .with(dead.chain([Entry::Poison { task: draw.random.random_range(0..6) }]).collect());
    schedule.setup = Setup {
        policy: Policy { poison_after: MAX_WORKERS / ID_DISTANCE, ..default_policy(MAX_WORKERS) },
        detail: Detail::Executions,
    };
    schedule
}

/// Only two workers exist or are left, and one task fails on both. That is too few to call it poisoned. One worker is
/// slow, so the last result is often a duplicate. Finds a coordinator that blames the task anyway, or gives up at the
/// wrong time.
pub fn stuck(draw: &mut Draw) -> Schedule {
    let has_only_two = draw.index % 4 == 3;
    let workers = if has_only_two { 2 } else { draw.random.random_range(3..=4) };
    let mut chosen = some_workers(draw, workers, workers - 1);
    let slow = Entry::Slow { worker: chosen.remove(0), times: draw.random.random_range(4..=10) };
    let mut faults = vec![slow];
    faults.extend(chosen.into_iter().map(always_unreachable));
    let tasks = u64::from(workers) * draw.random.random_range(1..=3);
    faults.push(Entry::Poison { task: draw.random.random_range(0..tasks) });
    Job { workers, tasks }.with(faults)
}

/// All workers die, permanently or for a while. Some may stay alive and fail every task instead, but too few to make a
/// task count as poisoned. Finds a coordinator that gives up too early, too late or never.
pub fn blackout(draw: &mut Draw) -> Schedule {
    let is_permanent = draw.case(&[true, false]);
    // `released_runs.txt` gives this scenario the even indices 0, 4, 8 and 12, whose outages are permanent, and the odd
    // ones up to 15. So half of the temporary outages have the shortest rest.
    let has_shortest_rest = draw.index < 8;
    // Shorter than the timeout of an execution, or much longer. Each permanent outage gets the next value.
    let give_up_ms = [1_000, 15_000, MAX_GIVE_UP_MS][draw.index as usize / 4 % 3];
    let workers = draw.random.random_range(1..=3);
    // The workers come back so soon that they are used again before the coordinator may give up.
    let outage_ms = (!is_permanent).then(|| draw.random.random_range(1_000..=3_000));
    let silent_rate = draw.random.random_range(0.0..=1.0);
    let mut faults = Vec::new();
    if is_permanent && draw.random.random_bool(0.5) {
        faults.push(Entry::Begins { at_ms: draw.random.random_range(1_000..=20_000) });
    }
    let broken = if is_permanent { draw.random.random_range(0..=workers.min(2)) } else { 0 };
    for worker in 0..workers {
        if worker < broken {
            faults.push(always_failing(worker));
            continue;
        }
        let at_ms = draw.random.random_range(20..=400);
        let back_ms = outage_ms.map(|outage_ms| at_ms + outage_ms);
        faults.push(Entry::Dies { worker, at_ms, back_ms, silent: draw.random.random_bool(silent_rate) });
    }
    let mut schedule = Job { workers, tasks: u64::from(workers) * draw.random.random_range(5..=20) }.with(faults);
    if is_permanent {
        schedule.setup.policy.give_up_ms = give_up_ms;
        // A long wait then has only a few retries, which keeps the run short.
        schedule.setup.policy.rest_ms = schedule.setup.policy.rest_ms.max(give_up_ms / 5);
    } else if has_shortest_rest {
        // The same task may be lost dozens of times before a worker is back.
        schedule.setup.policy.rest_ms = MIN_REST_MS;
    }
    schedule
}

/// Lowers `max_open`, the limit on tasks that are taken and have no result, to about the number of workers. Finds a
/// coordinator that reads ahead too far, or forgets that a failed task is still open.
pub fn crowded(scenario: fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| {
        let mut schedule = scenario(draw);
        let Policy { workers, max_open, .. } = &mut schedule.setup.policy;
        *max_open = draw.case(&[*workers, *workers - 1, *workers + 1]).clamp(1, *max_open);
        schedule
    }
}

/// A job so large that any memory kept per task, copy, failure or timeout shows up. The task ids are far apart, so that
/// one bit per id takes room, too.
pub fn huge(draw: &mut Draw) -> Schedule {
    // Which workers have which fault is arbitrary. A silent worker times out only once in 600 ms, so it takes many of
    // them for memory that is kept per timeout to exceed `GROWTH_BYTES`.
    let mut schedule =
        Job { workers: 66, tasks: MAX_TASKS }.with(vec![always_failing(3), always_failing(14), always_unreachable(20)]);
    schedule.entries.extend((36..66).map(always_silent));
    schedule.entries.extend((31..36).map(|worker| Entry::Slow { worker, times: 3 }));
    schedule.entries.push(Entry::LargeIds { mask: draw.random.random() });
    let policy =
        Policy { timeout_ms: MIN_TIMEOUT_MS, rest_ms: MIN_REST_MS, hedge_percent: 20, ..schedule.setup.policy };
    schedule.setup = Setup { policy, detail: Detail::Numbers };
    schedule
}

/// The largest job, with room for only one open task per worker. Finds memory that is kept per task or per failure,
/// even in a coordinator that reads so far ahead that the allowance for its open tasks would hide it in [`huge`].
pub fn huge_and_crowded(draw: &mut Draw) -> Schedule {
    let workers = 8;
    let faults = vec![always_failing(3), always_unreachable(5), Entry::LargeIds { mask: draw.random.random() }];
    let mut schedule = Job { workers, tasks: MAX_TASKS }.with(faults);
    let policy = Policy { max_open: workers, rest_ms: 100, ..schedule.setup.policy };
    schedule.setup = Setup { policy, detail: Detail::Numbers };
    schedule
}

/// The caller goes away in the middle of the job. Finds spawned tasks that outlive the job's future.
pub fn departure(draw: &mut Draw) -> Schedule {
    let mut schedule = mixed(draw, End::Any);
    // At the start, tasks are read one after the other, 2 ms each. So the job can be stopped in the middle of a read.
    let latest_ms = draw.random.pick(&[4, 500, 2 * schedule.setup.policy.timeout_ms]);
    let odd_ms = draw.random.random_range(0..latest_ms) | 1;
    schedule.entries.push(Entry::Dropped { at_ms: odd_ms });
    schedule
}

/// The only worker dies and comes back. Its outage, a timeout and a rest have any lengths. A second worker would need
/// hundreds of tasks to stay busy meanwhile. Finds a coordinator that works only with particular durations.
pub fn any_lengths(Draw { index, random }: &mut Draw) -> Schedule {
    let silent = !index.is_multiple_of(3);
    let back_ms = any_length(random, 256, MAX_OUTAGE_MS);
    let timeout_ms = any_length(random, MIN_TIMEOUT_MS, MAX_TIMEOUT_MS);
    // A rest far shorter than the outage would make a run expensive.
    let rest_ms = any_length(random, (back_ms / 100).max(MIN_REST_MS), MAX_REST_MS);
    let mut schedule =
        Job { workers: 1, tasks: 2 }.with(vec![Entry::Dies { worker: 0, at_ms: 0, back_ms: Some(back_ms), silent }]);
    schedule.setup.policy = Policy { timeout_ms, rest_ms, give_up_ms: MAX_GIVE_UP_MS, ..schedule.setup.policy };
    schedule
}
