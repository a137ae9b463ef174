//! Scenarios for the backoff before a retry. In most of them, many calls or many clients fail alike, so that the rules
//! have a sample of backoffs whose mean and spread they can check.

use super::*;

/// How many clients fail together.
const HERD_SIZE: u32 = 40;

/// The base and the cap of the backoff, and the deadline of a call.
struct Timing {
    base_ms: u64,
    cap_ms: u64,
    deadline_ms: u64,
}

/// Many calls that retry until their deadline, because every attempt fails in this way. The rules need 36 calls to
/// judge a mean, and there are a few more.
fn failing(timing: Timing, fate: Fate) -> Schedule {
    let Timing { base_ms: backoff_base_ms, cap_ms: backoff_cap_ms, deadline_ms } = timing;
    // The budget is never used up: the calls come one after the other, or together they stay below the burst.
    const APART_MS: u64 = 10_000;
    let is_sequential = deadline_ms < APART_MS;
    let every_ms = if is_sequential { APART_MS } else { 10 };
    let retries_per_s = if is_sequential { 100 } else { 1 };
    let policy = Policy {
        deadline_ms,
        backoff_base_ms,
        backoff_cap_ms,
        retry_burst: MAX_BUDGET,
        retries_per_s,
        ..GENEROUS_POLICY
    };
    one_client(policy, vec![Calls { count: 40, every_ms, ..ONE_CALL }.awaited(), permanent_outage(fate)])
}

/// The bank is unreachable. The deadline is so short that even a client without a backoff makes few attempts. Finds a
/// backoff that is missing, or has no jitter.
pub fn first_waits(_: &mut Draw) -> Schedule {
    failing(Timing { base_ms: 40, cap_ms: 640, deadline_ms: 150 }, Fate::Unreachable)
}

/// The server is busy, and asks for no wait. Finds a client that uses `retry_after_ms` in place of the backoff.
pub fn busy(_: &mut Draw) -> Schedule {
    failing(Timing { base_ms: 40, cap_ms: 640, deadline_ms: 1_500 }, Fate::Overloaded { retry_after_ms: 0 })
}

/// The server asks for a wait about as long as the first backoffs. Finds a client that waits for the longer of the two,
/// and not for their sum.
pub fn short_retry_after(draw: &mut Draw) -> Schedule {
    failing(
        Timing { base_ms: 10, cap_ms: 10_000, deadline_ms: 4_000 },
        Fate::Overloaded { retry_after_ms: draw.random.random_range(1..=50) },
    )
}

/// The bank is unreachable, and the cap is below the first backoff. Finds a cap that is applied only after doubling.
pub fn low_cap(_: &mut Draw) -> Schedule {
    failing(Timing { base_ms: 400, cap_ms: 100, deadline_ms: 700 }, Fate::Unreachable)
}

/// More retries than an integer has bits. The base is even, so doubling it in 64 bits ends at zero. Finds a backoff
/// that overflows.
pub fn many_retries(_: &mut Draw) -> Schedule {
    failing(Timing { base_ms: 16, cap_ms: 20, deadline_ms: 1_700 }, Fate::Unreachable)
}

/// As many doublings as the contract allows. Finds a backoff that stops growing before the cap.
pub fn many_doublings(_: &mut Draw) -> Schedule {
    failing(Timing { base_ms: 1, cap_ms: MAX_POLICY_MS, deadline_ms: MAX_POLICY_MS }, Fate::Unreachable)
}

/// Every request is lost. Finds a client that skips the backoff after a timeout.
pub fn timeouts(_: &mut Draw) -> Schedule {
    failing(Timing { base_ms: 30, cap_ms: 1_000, deadline_ms: 3_000 }, Fate::RequestLost)
}

/// The replies to each call reach the attempts of the next call. Finds a client that skips or resets the backoff after
/// such a reply.
pub fn late_replies(_: &mut Draw) -> Schedule {
    failing(Timing { base_ms: 50, cap_ms: 700, deadline_ms: 2_000 }, Fate::ReplyLate { by_ms: 5_000 })
}

/// Many calls at once. The fault changes between their attempts, and now and then the bank answers some of them. Finds
/// a backoff that is shared between calls, or is reset by another kind of fault.
pub fn changing_faults(draw: &mut Draw) -> Schedule {
    let policy = Policy {
        attempt_timeout_ms: 30,
        deadline_ms: 1_500,
        backoff_base_ms: 10,
        retry_burst: 1_000,
        ..GENEROUS_POLICY
    };
    let fates = [Fate::RequestLost, Fate::Unreachable, Fate::Overloaded { retry_after_ms: 20 }];
    // The bank answers for 1 ms in every 50. The 42 outages cover the last deadline, at 59 * 9 + 1,500 ms.
    let outage = |nth: u64| Entry::Outage { from_ms: nth * 50, to_ms: nth * 50 + 49, fate: draw.random.pick(&fates) };
    one_client(policy, (0..42).map(outage).chain([Calls { count: 60, every_ms: 9, ..ONE_CALL }.awaited()]).collect())
}

/// The server asks for far more time than any backoff takes. Finds a client that caps that wait, or derives the backoff
/// from it.
pub fn long_retry_after(_: &mut Draw) -> Schedule {
    failing(
        Timing { base_ms: 20, cap_ms: 1_000, deadline_ms: MAX_POLICY_MS },
        Fate::Overloaded { retry_after_ms: 125_000 },
    )
}

/// Few backoffs fit into the time that is left after a timeout. Finds a client that shortens a backoff to make it fit.
pub fn little_time(_: &mut Draw) -> Schedule {
    failing(Timing { base_ms: 4_000, cap_ms: 4_000, deadline_ms: 600 }, Fate::RequestLost)
}

/// Few backoffs fit into the time that is left after the wait that the server asks for. Finds the same mistake as
/// [`little_time`].
pub fn told_to_the_end(_: &mut Draw) -> Schedule {
    failing(Timing { base_ms: 2_000, cap_ms: 2_000, deadline_ms: 9_000 }, Fate::Overloaded { retry_after_ms: 8_800 })
}

/// Many clients call at the same moment, and meet these faults.
fn herd(draw: &mut Draw, faults: impl FnOnce(&mut Draw) -> Vec<Entry>) -> Schedule {
    // Each herd has five runs, and one of them has a backoff of a minute. Jitter of a fixed size is too small for it.
    let has_long_backoff = draw.index % 5 == 4;
    let backoff_base_ms = if has_long_backoff { 60_000 } else { 400 };
    let backoff_cap_ms = backoff_base_ms * draw.random.pick(&[1, 8]);
    let policy = Policy { backoff_base_ms, backoff_cap_ms, deadline_ms: MAX_POLICY_MS, ..GENEROUS_POLICY };
    let mut entries: Vec<Entry> = (1..=HERD_SIZE).map(|client| Calls { client, ..ONE_CALL }.awaited()).collect();
    entries.extend(faults(draw));
    entries.extend(separate_processes(draw));
    explore::Schedule { setup: Setup { policy, clients: HERD_SIZE }, entries }
}

/// Many clients meet the same short outage. Finds a thundering herd: jitter that is missing, or equal in all clients.
pub fn herd_in_an_outage(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario the even indices, so the two faults alternate.
    let fate = if draw.index % 4 == 2 { Fate::Unreachable } else { Fate::RequestLost };
    herd(draw, |_| vec![Entry::Outage { from_ms: 0, to_ms: 1, fate }])
}

/// The longest wait that the server asks for in this run of [`herd_sent_away`].
fn max_retry_after_ms(run_index: u64) -> u64 {
    // `released_runs.txt` gives that scenario the odd indices, so dividing by two gives each run the next wait.
    const RUNS_PER_WAIT: usize = 2;
    // A spread from a millisecond to minutes, in which the longest wait has two turns.
    const WAITS_MS: [u64; 5] = [400, 1, 8_000, 500_000, 500_000];
    WAITS_MS[run_index as usize / RUNS_PER_WAIT % WAITS_MS.len()]
}

/// Many clients are all told to retry later: after less than a backoff, or after far more. Finds a client that adds no
/// jitter to `retry_after_ms`.
pub fn herd_sent_away(draw: &mut Draw) -> Schedule {
    let max_ms = max_retry_after_ms(draw.index);
    herd(draw, |draw| {
        let later = Fate::Overloaded { retry_after_ms: draw.random.random_range(max_ms / 2..=max_ms) };
        (1..=HERD_SIZE).map(|client| Entry::Fate { client, attempt: 1, fate: later.clone() }).collect()
    })
}

/// The server asks a few calls to wait: not at all, for a moment, or beyond their deadline. Other faults come between.
/// Finds a client that ignores `retry_after_ms`, or applies it to later retries too.
pub fn told_to_wait(draw: &mut Draw) -> Schedule {
    let policy = random_patient_policy(draw);
    let count = draw.random.random_range(1..=3);
    let every_ms = draw.random.random_range(0..=500);
    let first = Fate::Overloaded { retry_after_ms: draw.random.random_range(100..=1_000) };
    let mut entries = vec![Calls { count, every_ms, ..ONE_CALL }.awaited(), fault_on_attempt(1, first)];
    for attempt in 2..=8 {
        let max_ms = draw.random.pick(&[1, 400, 2 * policy.deadline_ms]);
        let busy = Fate::Overloaded { retry_after_ms: draw.random.random_range(0..=max_ms) };
        let late = Fate::ReplyLate { by_ms: draw.random.random_range(1..=3) * policy.attempt_timeout_ms };
        let faults = [busy, late, lost_or_unreachable(draw)];
        entries.push(fault_on_attempt(attempt, draw.random.pick(&faults)));
    }
    one_client(policy, entries)
}

/// The server asks for the longest wait that it can. Finds an overflow in the time of the retry.
pub fn told_to_stay_away(_: &mut Draw) -> Schedule {
    one_client(
        GENEROUS_POLICY,
        vec![
            Calls { count: 3, every_ms: 100, ..ONE_CALL }.awaited(),
            permanent_outage(Fate::Overloaded { retry_after_ms: u64::MAX }),
        ],
    )
}
