//! Attempts that fail, and calls that run out of time.

use super::*;

/// Some calls of one client. Half of the time they are far enough apart that each ends before the next begins.
fn some_calls(draw: &mut Draw) -> Vec<Entry> {
    let count = draw.random.random_range(1..=4);
    let every_ms = if draw.random.random_bool(0.5) { 7_000 } else { draw.random.random_range(0..=300) };
    (0..count).map(|nth| calls(1, u64::from(nth) * every_ms, 1, 0, 100 + nth * 10)).collect()
}

/// A few attempts lose their request or their reply.
pub fn losses(draw: &mut Draw) -> Schedule {
    let policy = patience(draw);
    let mut entries = some_calls(draw);
    let reply_rate = draw.random.random_range(0.0..=1.0);
    for attempt in 1..=6 {
        if attempt == 1 || draw.random.random_bool(0.4) {
            let reply = draw.random.random_bool(reply_rate);
            entries.push(fate(attempt, if reply { Fate::ReplyLost } else { Fate::RequestLost }));
        }
    }
    one_client(policy, entries)
}

/// One call that is never answered.
pub fn unanswered(draw: &mut Draw) -> Schedule {
    one_client(patience(draw), vec![calls(1, 0, 1, 0, 100), for_good(0, no_answer(draw))])
}

/// As many calls as the contract allows, all in progress at once and never answered.
pub fn throng(_: &mut Draw) -> Schedule {
    let policy = Policy { attempt_timeout_ms: 1_000, deadline_ms: 1_000, ..PATIENT };
    one_client(policy, vec![calls(1, 0, MOST_CALLS, 1, 100), for_good(0, Fate::RequestLost)])
}

/// Calls that have time for as many attempts as the contract allows, under the largest burst.
pub fn marathon(count: u32) -> Schedule {
    let policy = Policy {
        attempt_timeout_ms: 10,
        deadline_ms: 10 * MOST_ATTEMPTS,
        backoff_base_ms: 1,
        backoff_cap_ms: 1,
        retry_burst: MOST_BUDGET,
        retries_per_s: 1,
    };
    one_client(policy, vec![calls(1, 0, count, 0, 100), for_good(0, Fate::RequestLost)])
}
