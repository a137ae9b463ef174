//! Random scenarios in which all faults and limits meet. Each dimension is drawn on its own, often at an extreme.
//!
//! The times of a run are scaled by its `unit_ms`. The lists of ranges are a spread from short to long, and a weighted
//! list has pairs of a weight and a value. Only replay tokens depend on the exact weights.

use std::ops::RangeInclusive;

use sim::Random;

use super::*;

/// The first runs of [`mixed`] use an ordinary policy, so that a common bug is reported with readable numbers.
const READABLE_RUNS: u64 = 6;

/// A few calls meet any faults, under a policy of milliseconds, seconds or minutes. Finds bugs that need a combination
/// of faults, or an extreme number.
pub fn mixed(draw: &mut Draw) -> Schedule {
    if draw.index < READABLE_RUNS {
        return waves(&mut draw.random, Waves { policy: GENEROUS_POLICY, unit_ms: 20, max_calls_per_wave: 2 });
    }
    let unit_ms = draw.random.weighted(&[(1, 1), (1, 10), (1, 100), (2, MAX_POLICY_MS / 100)]);
    let weighted_bursts = [(1, 1), (1, 3), (3, MAX_BUDGET)];
    let policy = random_policy(&mut draw.random, unit_ms, &weighted_bursts);
    waves(&mut draw.random, Waves { policy, unit_ms, max_calls_per_wave: 3 })
}

/// Like [`mixed`], with more calls than the retry budget has retries for. Finds bugs in calls that it holds back.
pub fn scarce(draw: &mut Draw) -> Schedule {
    let unit_ms = draw.random.pick(&[2, 10, 100]);
    let weighted_bursts = [(1, 1), (1, 2), (1, 3), (1, 5)];
    let policy = random_policy(&mut draw.random, unit_ms, &weighted_bursts);
    waves(&mut draw.random, Waves { policy, unit_ms, max_calls_per_wave: 2 * policy.retry_burst + 4 })
}

/// Runs [`exhaust_budget_twice`] with a few calls. Finds a budget that stays reserved for calls that have ended.
pub fn relapse(draw: &mut Draw) -> Schedule {
    let excess_calls = 3;
    exhaust_budget_twice(&mut draw.random, excess_calls)
}

/// Like [`relapse`], with twice as many calls beyond the burst. Finds such reservations if they only matter when they
/// add up.
pub fn wider_relapse(draw: &mut Draw) -> Schedule {
    let excess_calls = 6;
    exhaust_budget_twice(&mut draw.random, excess_calls)
}

/// Like [`relapse`], with as many calls as the contract allows. Finds reservations that leak only when many calls wait.
pub fn relapse_of_a_crowd(draw: &mut Draw) -> Schedule {
    // This leaves room for a burst of up to three, and for the last call.
    let excess_calls = MAX_CALLS - 4;
    exhaust_budget_twice(&mut draw.random, excess_calls)
}

/// Calls use up the budget, and this many more want a retry. Their callers go away, or their deadlines come, while they
/// may be waiting for the budget. When the whole burst has been earned again, one more call needs it. Finds a budget
/// that stays reserved for calls that have ended.
fn exhaust_budget_twice(random: &mut Random, excess_calls: u32) -> Schedule {
    let retry_burst = random.random_range(1..=3);
    let retries_per_s = random.random_range(1..=3);
    let refill_ms = u64::from(retry_burst) * 1_000 / u64::from(retries_per_s);
    let deadline_ms = refill_ms + random.random_range(300..=1_500);
    let policy = Policy {
        attempt_timeout_ms: 30,
        deadline_ms,
        backoff_cap_ms: 20,
        retry_burst,
        retries_per_s,
        ..GENEROUS_POLICY
    };
    let count = retry_burst + excess_calls;
    let after_ms = from_weighted_range(random, &[(2, 60..=300), (1, 1..=deadline_ms)]);
    // A large crowd leaves early, because its waits would make a run expensive.
    let after_ms = if excess_calls > 100 { 100 } else { random.weighted(&[(2, after_ms), (1, deadline_ms + 1)]) };
    let crowd = Entry::Dropped { client: 1, from_ms: 0, count, every_ms: 0, after_ms, cents: 100 };
    // The 15 seconds leave room for the first calls, the refill and the last call within the client's lifetime.
    let pause_ms = refill_ms + from_any_range(random, &[10..=10, 10..=LIFETIME_MS - 15_000]);
    let mut entries = vec![crowd, Calls { from_ms: after_ms + pause_ms, cents: 1_000, ..ONE_CALL }.awaited()];
    // The first retries after the burst may have waited for the budget. They meet every kind of fault.
    let attempts_within_burst = count + retry_burst;
    let unit_ms = 10;
    for attempt in [attempts_within_burst + 1, attempts_within_burst + 2] {
        entries.push(fault_on_attempt(attempt, random_fault(random, &policy, unit_ms)));
    }
    let lasting_fault = random.pick(&[Fate::RequestLost, Fate::ReplyLost, Fate::Overloaded { retry_after_ms: 10 }]);
    entries.push(permanent_outage(lasting_fault));
    one_client(policy, entries)
}

/// A number from one of these ranges.
fn from_any_range(random: &mut Random, ranges: &[RangeInclusive<u64>]) -> u64 {
    let range = random.pick(ranges);
    random.random_range(range)
}

/// A number from one of these ranges. Each pair is a weight and a range.
fn from_weighted_range(random: &mut Random, ranges: &[(u32, RangeInclusive<u64>)]) -> u64 {
    let range = random.weighted(ranges);
    random.random_range(range)
}

/// A policy whose times are at most 100 units, with one of these bursts.
fn random_policy(random: &mut Random, unit_ms: u64, weighted_bursts: &[(u32, u32)]) -> Policy {
    let max_ms = 100 * unit_ms;
    let deadline_ms = from_weighted_range(random, &[(2, 1..=max_ms), (1, max_ms..=max_ms)]);
    Policy {
        // No timeout is between 4 and 18 ms, the possible times of a round trip: an error and a timeout in the same
        // millisecond have no order.
        attempt_timeout_ms: from_any_range(random, &[1..=3, 20..=40, 20..=30 * unit_ms, 20..=max_ms, max_ms..=max_ms]),
        deadline_ms,
        backoff_base_ms: from_weighted_range(random, &[(1, 1..=2), (2, 1..=4 * unit_ms), (1, 1..=max_ms)]),
        // A cap far below the deadline would make a run expensive.
        backoff_cap_ms: from_any_range(random, &[1..=10 * unit_ms, 1..=40 * unit_ms, max_ms..=max_ms])
            .max(deadline_ms / 12),
        retry_burst: random.weighted(weighted_bursts),
        retries_per_s: random.weighted(&[(2, 1), (1, 3), (1, 7), (1, 300), (1, MAX_BUDGET)]),
    }
}

/// The parameters of [`waves`].
struct Waves {
    policy: Policy,
    unit_ms: u64,
    max_calls_per_wave: u32,
}

/// Up to three waves of calls, with any pause between them and any fault for each attempt.
fn waves(random: &mut Random, Waves { policy, unit_ms, max_calls_per_wave }: Waves) -> Schedule {
    const DROP_PROBABILITY: f64 = 0.25;
    const FAULT_PROBABILITY: f64 = 0.85;
    let mut entries = Vec::new();
    let mut from_ms = 0;
    let mut total_calls = 0;
    // Each call charges one cent more, and there are at most 3 * 14 calls, so the highest amount does not overflow.
    let first_cents = random.weighted(&[(1, 0), (2, 100), (1, u32::MAX - 50)]);
    let pauses_ms = [0..=20 * unit_ms, 0..=2 * policy.deadline_ms, 0..=LIFETIME_MS, LIFETIME_MS..=LIFETIME_MS];
    for _ in 0..random.random_range(1..=3) {
        let count = random.random_range(1..=max_calls_per_wave);
        let every_ms = from_any_range(random, &[0..=0, 0..=unit_ms, 0..=10 * unit_ms]);
        // The last call must end within the client's lifetime.
        from_ms = from_ms.min(LIFETIME_MS - policy.deadline_ms - u64::from(count) * every_ms);
        let wave = Calls { client: 1, from_ms, count, every_ms, cents: first_cents + total_calls };
        let drop_ms = from_any_range(random, &[1..=20, 1..=10 * unit_ms, 1..=policy.deadline_ms]);
        entries.push(if random.random_bool(DROP_PROBABILITY) {
            wave.dropped_after_ms(drop_ms)
        } else {
            wave.awaited()
        });
        from_ms += from_any_range(random, &pauses_ms);
        total_calls += count;
    }
    for attempt in 1..=random.random_range(total_calls..=4 * total_calls + 2) {
        if random.random_bool(FAULT_PROBABILITY) {
            entries.push(fault_on_attempt(attempt, random_fault(random, &policy, unit_ms)));
        }
    }
    let fault_of_other_attempts = random.pick(&[None, Some(Fate::RequestLost), Some(Fate::Unreachable)]);
    entries.extend(fault_of_other_attempts.map(permanent_outage));
    one_client(policy, entries)
}

#[derive(Clone, Copy)]
enum FaultKind {
    Overloaded,
    OverloadedPastDeadline,
    LateReply,
    Rejected,
    NoReply,
}

/// Any fault of one attempt.
fn random_fault(random: &mut Random, policy: &Policy, unit_ms: u64) -> Fate {
    use FaultKind::*;
    const OVERFLOWS_U32_MS: u64 = (1 << 32) + 1;
    let timeout_ms = policy.attempt_timeout_ms;
    match random.weighted(&[(3, Overloaded), (1, OverloadedPastDeadline), (3, LateReply), (1, Rejected), (6, NoReply)])
    {
        Overloaded => Fate::Overloaded {
            retry_after_ms: from_any_range(random, &[0..=1, 0..=10 * unit_ms, 0..=policy.deadline_ms]),
        },
        OverloadedPastDeadline => {
            Fate::Overloaded { retry_after_ms: random.pick(&[policy.deadline_ms, OVERFLOWS_U32_MS, u64::MAX]) }
        }
        LateReply => Fate::ReplyLate {
            by_ms: from_any_range(random, &[0..=timeout_ms, 0..=2 * timeout_ms, 0..=policy.deadline_ms]),
        },
        Rejected => Fate::Rejected,
        NoReply => random.pick(&[Fate::RequestLost, Fate::ReplyLost, Fate::Unreachable]),
    }
}
