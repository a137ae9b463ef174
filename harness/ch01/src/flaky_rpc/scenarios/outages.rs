//! Outages: long ones, repeated ones, and ones of any length. The bank answers again after each.

use harness::processes::extremes::any_length;

use super::*;

/// The time for all outages of a run. The rest of a client's life is for the calls after them.
const MAX_OUTAGES_MS: u64 = LIFETIME_MS - 30_000;

/// The time between two calls after an outage. It equals `RECOVERY_MS` in `rules/calls.rs`, so the second call is
/// made after the client has had time to recover.
const APART_MS: u64 = 5_000;

/// The ways in which attempts fail during an outage.
const OUTAGE_FAULTS: [Fate; 3] = [Fate::Unreachable, Fate::RequestLost, Fate::Overloaded { retry_after_ms: 300 }];

/// A long outage under many calls. In every second schedule, half of the callers give up before it ends. Finds a retry
/// storm, and a circuit breaker that stays open afterwards.
pub fn outage(draw: &mut Draw) -> Schedule {
    const OUTAGE_MS: u64 = 15_000;
    let fate = draw.case(&OUTAGE_FAULTS);
    let dropped_calls = draw.case(&[0, 100]);
    let policy = Policy {
        deadline_ms: 2_000,
        retry_burst: draw.random.random_range(5..=20),
        retries_per_s: draw.random.random_range(1..=5),
        ..GENEROUS_POLICY
    };
    let from_ms = draw.random.random_range(0..=3_000);
    let every_ms = draw.random.random_range(50..=100);
    let count = 200 - dropped_calls;
    let after_ms = draw.random.random_range(1..=150);
    let mut entries = vec![
        Calls { count, every_ms, cents: 1_000, ..ONE_CALL }.awaited(),
        Entry::Outage { from_ms, to_ms: from_ms + OUTAGE_MS, fate },
        Calls { from_ms: from_ms + OUTAGE_MS, count: 4, every_ms: APART_MS, cents: 5_000, ..ONE_CALL }.awaited(),
    ];
    if dropped_calls > 0 {
        entries.push(Entry::Dropped { client: 1, from_ms, count: dropped_calls, every_ms, after_ms, cents: 2_000 });
    }
    one_client(policy, entries)
}

/// One outage of any length. Finds a client whose recovery depends on that length.
pub fn any_lengths(draw: &mut Draw) -> Schedule {
    // Even the shortest outage has a millisecond for each of its calls.
    let for_ms = any_length(&mut draw.random, 32, MAX_OUTAGES_MS);
    outages(draw, Outages { times: 1, for_ms, calls_per_outage: 30 })
}

/// One outage for nearly the whole life of the client. Finds a client that gives the bank up permanently.
pub fn longest(draw: &mut Draw) -> Schedule {
    outages(draw, Outages { times: 1, for_ms: MAX_OUTAGES_MS, calls_per_outage: 120 })
}

/// Many short outages. Finds a client that recovers only a limited number of times.
pub fn repeated(draw: &mut Draw) -> Schedule {
    // At most 50 * 6 calls in 50 * 18 seconds, which is within the limits of the contract.
    let times = draw.random.random_range(35..=50);
    let for_ms = any_length(&mut draw.random, 500, 8_000);
    outages(draw, Outages { times, for_ms, calls_per_outage: 4 })
}

/// The parameters of [`outages`].
struct Outages {
    times: u32,
    for_ms: u64,
    calls_per_outage: u32,
}

/// Equal outages, with `count` calls spread over each, and two calls after each.
fn outages(draw: &mut Draw, Outages { times, for_ms, calls_per_outage: count }: Outages) -> Schedule {
    let fate = draw.random.pick(&OUTAGE_FAULTS);
    let round = |nth: u32| {
        let from_ms = u64::from(nth) * (for_ms + 2 * APART_MS);
        let cents = 100 + nth * (count + 2);
        [
            Entry::Outage { from_ms, to_ms: from_ms + for_ms, fate: fate.clone() },
            Calls { from_ms, count, every_ms: for_ms / u64::from(count), cents, ..ONE_CALL }.awaited(),
            Calls { from_ms: from_ms + for_ms, count: 2, every_ms: APART_MS, cents: cents + count, ..ONE_CALL }
                .awaited(),
        ]
    };
    one_client(outage(draw).setup.policy, (0..times).flat_map(round).collect())
}
