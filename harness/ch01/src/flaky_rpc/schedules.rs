//! Which schedules put each promise to the test.

use explore::Plan;
use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::contract::Policy;
use super::mixed::{LIFE_MS, mixed, relapse, same_charges, scarce, varied};
use super::plan::{Entry, Fate, Setup};

/// A schedule of this exercise.
pub type Schedule = Plan<Setup, Entry>;

/// A policy under which a call has time for a good number of attempts.
pub const PATIENT: Policy = Policy {
    attempt_timeout_ms: 200,
    deadline_ms: 5_000,
    backoff_base_ms: 40,
    backoff_cap_ms: 640,
    retry_burst: 40,
    retries_per_s: 10,
};

/// The most calls that the contract allows for one client.
const MAX_CALLS: u32 = 600;

/// A schedule for a single client.
pub fn one_client(policy: Policy, entries: Vec<Entry>) -> Schedule {
    Plan { setup: Setup { policy, clients: 1 }, entries }
}

/// Calls that each charge one cent more than the call before.
pub fn calls(client: u32, from_ms: u64, count: u32, every_ms: u64, cents: u32) -> Entry {
    Entry::Calls { client, from_ms, count, every_ms, cents, same: false }
}

/// A fault for one attempt of the first client.
pub fn fate(attempt: u32, fate: Fate) -> Entry {
    Entry::Fate { client: 1, attempt, fate }
}

/// An outage from this time to the end of the run.
pub fn for_good(from_ms: u64, fate: Fate) -> Entry {
    Entry::Outage { from_ms, to_ms: LIFE_MS, fate }
}

/// As many calls as the contract allows, all in progress at once and never answered.
fn throng() -> Schedule {
    let policy = Policy { attempt_timeout_ms: 1_000, deadline_ms: 1_000, ..PATIENT };
    one_client(policy, vec![calls(1, 0, MAX_CALLS, 1, 100), for_good(0, Fate::RequestLost)])
}

/// Some calls of one client. Half of the time they are far enough apart that each ends before the next begins.
fn some_calls(draw: &mut Draw) -> Vec<Entry> {
    let count = draw.random.random_range(1..=4);
    let every_ms = if draw.random.random_bool(0.5) { 7_000 } else { draw.random.random_range(0..=300) };
    (0..count).map(|nth| calls(1, u64::from(nth) * every_ms, 1, 0, 100 + nth * 10)).collect()
}

fn patience(draw: &mut Draw) -> Policy {
    Policy {
        attempt_timeout_ms: draw.random.random_range(3..=12) * 25,
        backoff_base_ms: draw.random.random_range(1..=5) * 20,
        ..PATIENT
    }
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

/// Picks how an attempt goes unanswered: its request is lost, or it fails at once as unreachable.
fn no_answer(draw: &mut Draw) -> Fate {
    if draw.random.random_bool(0.5) { Fate::RequestLost } else { Fate::Unreachable }
}

/// Calls under every kind of deadline: a few, more than the budget has retries for, or as many as the contract allows.
pub fn deadlines(draw: &mut Draw) -> Schedule {
    match draw.index % 60 {
        19 => throng(),
        47..50 => relapse(&mut draw.random, 3),
        50.. => scarce(draw),
        _ => mixed(draw),
    }
}

/// Attempts that get no answer, with much time left or with little.
pub fn silences(draw: &mut Draw) -> Schedule {
    if draw.index < 8 { losses(draw) } else { deadlines(draw) }
}

/// Calls that have time for as many attempts as the contract allows, under the largest burst.
fn marathon(count: u32) -> Schedule {
    let policy = Policy {
        attempt_timeout_ms: 10,
        deadline_ms: 10_000,
        backoff_base_ms: 1,
        backoff_cap_ms: 1,
        retry_burst: 1_000,
        retries_per_s: 1,
    };
    one_client(policy, vec![calls(1, 0, count, 0, 100), for_good(0, Fate::RequestLost)])
}

/// Only the deadline or the budget may end a call. Calls get no answer, or need a budget that other calls share.
pub fn persistence(draw: &mut Draw) -> Schedule {
    match draw.index % 3 {
        0 if draw.index == 24 => marathon(1),
        0 if draw.index == 27 => relapse(&mut draw.random, MAX_CALLS - 4),
        0 if draw.index % 60 >= 30 => scarce(draw),
        _ if draw.index % 60 >= 30 => varied(draw),
        1 if draw.index > 1 => unspent(draw),
        2 if draw.index == 20 => rested(draw),
        2 if draw.index % 9 == 2 => torrent(draw, if draw.index % 27 == 2 { 1 } else { 12 }),
        2 => trickle(draw),
        _ if draw.index < 4 => one_client(patience(draw), vec![calls(1, 0, 1, 0, 100), for_good(0, no_answer(draw))]),
        _ => mixed(draw),
    }
}

/// Many calls end without a retry, so they cost no budget. Then one call needs the whole burst.
fn unspent(draw: &mut Draw) -> Schedule {
    let retry_burst = draw.random.random_range(1..=3);
    let policy = Policy { attempt_timeout_ms: 400, deadline_ms: 400, retry_burst, retries_per_s: 1, ..PATIENT };
    let ends = [Fate::Overloaded { retry_after_ms: 400 }, Fate::Rejected, Fate::RequestLost];
    let before = Entry::Outage { from_ms: 0, to_ms: 600, fate: ends[draw.index as usize / 3 % 3].clone() };
    let after = for_good(600, Fate::Unreachable);
    one_client(policy, vec![calls(1, 0, 8, 20, 100), calls(1, 600, 1, 0, 200), before, after])
}

/// Calls need the whole burst after each of several pauses. A pause ends just after an integer would overflow, if it
/// counts the time or the earned retries in whole units, thousandths, millionths or billionths.
fn rested(draw: &mut Draw) -> Schedule {
    let (retry_burst, retries_per_s) = (4, draw.random.random_range(100..=200));
    let units = [1, 1_000, 1_000_000, 1_000_000_000u64];
    let counts_per_s = units.into_iter().flat_map(|unit| [unit, unit * u64::from(retries_per_s)]);
    let overflows_ms = counts_per_s.flat_map(|per_s| [8, 16, 32].map(|bits| (1_000u64 << bits) / per_s));
    let (mut entries, mut from_ms) = (vec![calls(1, 0, retry_burst, 0, 100), for_good(0, Fate::RequestLost)], 0);
    for (wave, pause_ms) in (2..).zip(overflows_ms.filter(|ms| (200..LIFE_MS).contains(ms))) {
        // The extra time covers the differences between backoffs.
        from_ms += pause_ms + 3;
        entries.push(calls(1, from_ms, retry_burst, 0, 100 * wave));
    }
    // A call has time for one retry, but not for a wait until the budget has earned it.
    one_client(Policy { deadline_ms: 205, backoff_cap_ms: 1, retry_burst, retries_per_s, ..PATIENT }, entries)
}

/// Far more retries than the burst, one after the other, faster or slower than the budget earns them. So a budget's
/// rounding errors add up: in fractions of a retry or of a second.
fn trickle(draw: &mut Draw) -> Schedule {
    let (retry_burst, retries_per_s) = (draw.random.random_range(1..=8), draw.random.random_range(1..=9));
    let every_ms = draw.random.random_range(300..=1_500) / u64::from(retries_per_s);
    // Backoffs are so short that retries come as evenly as the calls.
    let policy = Policy { retry_burst, retries_per_s, attempt_timeout_ms: 100, backoff_cap_ms: 4, ..PATIENT };
    let first = Entry::First { client: 1, fate: no_answer(draw) };
    one_client(policy, vec![calls(1, 0, retry_burst * 4 + 4, every_ms, 100), first])
}

/// Calls want a retry in almost every millisecond, and the budget earns one in a time that is no whole number of
/// milliseconds. So a budget that rounds its times allows clearly too many retries, or too few.
fn torrent(draw: &mut Draw, retry_burst: u32) -> Schedule {
    let retries_per_s = draw.random.random_range(600..=850);
    let policy = Policy { retry_burst, retries_per_s, attempt_timeout_ms: 100, backoff_cap_ms: 1, ..PATIENT };
    let first = Entry::First { client: 1, fate: Fate::RequestLost };
    one_client(policy, vec![calls(1, 0, 55, 1, 100), calls(1, 0, 55, 1, 200), first])
}

/// Calls come faster than the budget earns retries, and each ends without a receipt during its first retry: by its
/// caller, by its deadline or by the bank. That retry was sent, so it still counts.
fn wasted(draw: &mut Draw) -> Schedule {
    let (count, every_ms, cents) = (12, draw.random.random_range(50..=150), 100);
    let patient = calls(1, 0, count, every_ms, cents);
    let (workload, deadline_ms, end) = match draw.index % 4 {
        0 => (Entry::Dropped { client: 1, from_ms: 0, count, every_ms, after_ms: 40, cents }, 500, Fate::RequestLost),
        1 => (patient, 40, Fate::RequestLost),
        2 => (patient, 500, Fate::Rejected),
        _ => (patient, 500, Fate::Overloaded { retry_after_ms: u64::MAX }),
    };
    let policy = Policy { deadline_ms, retry_burst: 3, retries_per_s: 2, backoff_cap_ms: 4, ..PATIENT };
    one_client(policy, vec![workload, Entry::First { client: 1, fate: Fate::Unreachable }, for_good(0, end)])
}

/// Many calls that retry until their deadline, for each way in which an attempt can fail.
pub fn long_refusal(draw: &mut Draw) -> Schedule {
    let (backoff_base_ms, backoff_cap_ms, deadline_ms, fate) = match draw.index % 11 {
        0 => (40, 640, 1_500, Fate::Overloaded { retry_after_ms: 0 }),
        1 => (10, 10_000, 4_000, Fate::Overloaded { retry_after_ms: draw.random.random_range(1..=50) }),
        2 => (400, 100, 700, Fate::Unreachable),
        // More retries than an integer has bits. The base is even, so doubling it in 64 bits ends at zero.
        3 => (16, 20, 1_700, Fate::Unreachable),
        // As many doublings as the contract allows.
        4 => (1, 600_000, 600_000, Fate::Unreachable),
        5 => (30, 1_000, 3_000, Fate::RequestLost),
        7 => return changing_faults(draw),
        // The server asks for far more time than any backoff takes.
        8 => (20, 1_000, 600_000, Fate::Overloaded { retry_after_ms: 125_000 }),
        // Few backoffs fit into the time that is left after a timeout, or after the wait that the server asks for.
        9 => (4_000, 4_000, 600, Fate::RequestLost),
        10 => (2_000, 2_000, 9_000, Fate::Overloaded { retry_after_ms: 8_800 }),
        // The replies to each call reach the attempts of the next call.
        _ => (50, 700, 2_000, Fate::ReplyLate { by_ms: 5_000 }),
    };
    // The budget is never used up: the calls come one after the other, or together they stay below the burst.
    let (every_ms, retries_per_s) = if deadline_ms < 10_000 { (10_000, 100) } else { (10, 1) };
    let policy = Policy { deadline_ms, backoff_base_ms, backoff_cap_ms, retry_burst: 1_000, retries_per_s, ..PATIENT };
    one_client(policy, vec![calls(1, 0, 40, every_ms, 100), for_good(0, fate)])
}

/// Many calls at once. The fault changes between their attempts, and now and then the bank answers some of them.
fn changing_faults(draw: &mut Draw) -> Schedule {
    let policy =
        Policy { attempt_timeout_ms: 30, deadline_ms: 1_500, backoff_base_ms: 10, retry_burst: 1_000, ..PATIENT };
    let fates = [Fate::RequestLost, Fate::Unreachable, Fate::Overloaded { retry_after_ms: 20 }];
    let outage = |nth: u64| Entry::Outage { from_ms: nth * 50, to_ms: nth * 50 + 49, fate: draw.random.pick(&fates) };
    one_client(policy, (0..42).map(outage).chain([calls(1, 0, 60, 9, 100)]).collect())
}

/// Separate processes for one schedule in sixty only, because starting a process takes far longer than a play.
fn apart(draw: &Draw) -> Option<Entry> {
    (draw.index % 60 == 8).then_some(Entry::Apart)
}

/// How many clients fail together in [`herd`].
pub const HERD: u32 = 40;

/// Many clients meet the same short outage, or are all told to retry later: after less than a backoff, or after far more.
pub fn herd(draw: &mut Draw) -> Schedule {
    let backoff_base_ms = if draw.index % 5 == 4 { 60_000 } else { 400 };
    let backoff_cap_ms = backoff_base_ms * draw.random.pick(&[1, 8]);
    let policy = Policy { backoff_base_ms, backoff_cap_ms, deadline_ms: 600_000, ..PATIENT };
    let mut entries: Vec<Entry> = (1..=HERD).map(|client| calls(client, 0, 1, 0, 100)).collect();
    if draw.index.is_multiple_of(2) {
        entries.push(Entry::Outage {
            from_ms: 0,
            to_ms: 1,
            fate: if draw.index % 4 == 2 { Fate::Unreachable } else { Fate::RequestLost },
        });
    } else {
        let most_ms = [400, 1, 8_000, 500_000, 500_000][draw.index as usize / 2 % 5];
        let later = Fate::Overloaded { retry_after_ms: draw.random.random_range(most_ms / 2..=most_ms) };
        entries.extend((1..=HERD).map(|client| Entry::Fate { client, attempt: 1, fate: later.clone() }));
    }
    entries.extend(apart(draw));
    Plan { setup: Setup { policy, clients: HERD }, entries }
}

/// Enough clients that two of them would pick the same short random name.
const CROWD: u32 = 300;

/// Calls that look the same, with lost replies. They come from two clients, from very many clients, or in large numbers
/// from one client, at the same moment or one after the other.
pub fn look_alikes(draw: &mut Draw) -> Schedule {
    let every_ms = draw.random.pick(&[0, 1, 40, 7_000]);
    let same = |client, count| Entry::Calls { client, from_ms: 0, count, every_ms, cents: 500, same: true };
    if draw.index % 60 == 19 {
        return one_client(PATIENT, vec![same(1, MAX_CALLS)]);
    }
    if draw.index % 60 == 9 || draw.index % 60 == 29 {
        let setup = Setup { policy: PATIENT, clients: CROWD };
        return Plan { setup, entries: (1..=CROWD).map(|client| same(client, 1)).collect() };
    }
    if draw.index % 60 >= 20 {
        return same_charges(draw);
    }
    let mut entries = vec![same(1, draw.random.random_range(2..=3)), same(2, draw.random.random_range(1..=3))];
    entries.extend((1..=3).filter(|_| draw.random.random_bool(0.5)).map(|attempt| fate(attempt, Fate::ReplyLost)));
    entries.extend(apart(draw));
    Plan { setup: Setup { policy: patience(draw), clients: 2 }, entries }
}

/// Replies that come after their attempt or their whole call was given up, while other calls wait. Some of these calls
/// charge the same amount.
pub fn late_replies(draw: &mut Draw) -> Schedule {
    if draw.index % 60 >= 30 {
        return mixed(draw);
    }
    if draw.index % 3 == 2 {
        return one_listener(draw);
    }
    let mut entries = Vec::new();
    let is_short = draw.index % 3 == 1;
    let deadline_ms = if is_short { draw.random.random_range(100..=200) } else { PATIENT.deadline_ms };
    let policy = Policy { attempt_timeout_ms: 100, deadline_ms, ..PATIENT };
    for nth in 0..if is_short { 8 } else { draw.random.random_range(2..=5u32) } {
        let cents = 100 + draw.random.random_range(0..=2) * 10;
        entries.push(calls(1, u64::from(nth) * draw.random.random_range(150..=400), 1, 0, cents));
    }
    for attempt in 1..=if is_short { 8 } else { 4 } {
        if attempt == 1 || draw.random.random_bool(0.5) {
            entries.push(fate(attempt, Fate::ReplyLate { by_ms: draw.random.random_range(95..=500) }));
        }
    }
    one_client(policy, entries)
}

/// One call is never answered, and receives the late replies to all calls before and after it. There are so many calls
/// that some call numbers begin or end with the digits of others.
fn one_listener(draw: &mut Draw) -> Schedule {
    let (count, listener) = (20, [0, 1, 16, draw.random.random_range(2..20)][draw.index as usize / 3 % 4]);
    let mut entries = vec![calls(1, u64::from(listener) * 2, 1, 0, 100 + listener)];
    for nth in (0..count).filter(|nth| *nth != listener) {
        let from_ms = u64::from(nth) * 2;
        entries.push(Entry::Dropped { client: 1, from_ms, count: 1, every_ms: 0, after_ms: 1, cents: 100 + nth });
        entries.push(fate(nth + 1, Fate::ReplyLate { by_ms: 50 + 10 * from_ms }));
    }
    entries.push(for_good(0, Fate::RequestLost));
    one_client(Policy { deadline_ms: 600, backoff_cap_ms: 4, ..PATIENT }, entries)
}

/// A long outage under many calls. In every second schedule, half of the callers give up before it ends.
pub fn outage(draw: &mut Draw) -> Schedule {
    let policy = Policy {
        deadline_ms: 2_000,
        retry_burst: draw.random.random_range(5..=20),
        retries_per_s: draw.random.random_range(1..=5),
        ..PATIENT
    };
    let fates = [Fate::Unreachable, Fate::RequestLost, Fate::Overloaded { retry_after_ms: 300 }];
    let fate = fates[draw.index as usize % fates.len()].clone();
    let from_ms = draw.random.random_range(0..=3_000);
    let every_ms = draw.random.random_range(50..=100);
    let (count, leave) = if draw.index.is_multiple_of(2) { (200, 0) } else { (100, 100) };
    let after_ms = draw.random.random_range(1..=150);
    let mut entries = vec![
        calls(1, 0, count, every_ms, 1_000),
        Entry::Outage { from_ms, to_ms: from_ms + 15_000, fate },
        calls(1, from_ms + 15_000, 4, 5_000, 5_000),
    ];
    if leave > 0 {
        entries.push(Entry::Dropped { client: 1, from_ms, count: leave, every_ms, after_ms, cents: 2_000 });
    }
    one_client(policy, entries)
}

/// All replies come late, so every call receives replies to other calls.
fn sluggish(draw: &mut Draw) -> Schedule {
    let policy =
        Policy { deadline_ms: 3_000, retry_burst: draw.random.random_range(5..=10), retries_per_s: 2, ..PATIENT };
    let late = Fate::ReplyLate { by_ms: draw.random.random_range(200..=500) };
    one_client(policy, vec![calls(1, 0, 30, 40, 100), for_good(0, late)])
}

/// The budget under pressure, in one of several ways.
pub fn pressure(draw: &mut Draw) -> Schedule {
    match draw.index {
        0 => outage(draw),
        1 => sluggish(draw),
        2 | 3 => sent_away(draw),
        4..=6 => after_a_lull(draw),
        7..=9 => torrent(draw, [1, 2, 5][draw.index as usize % 3]),
        10..=15 => trickle(draw),
        16 => marathon(2),
        17..=20 => wasted(draw),
        29..=35 => relapse(&mut draw.random, 6),
        _ => scarce(draw),
    }
}

/// One retry, and then many retries around the time it takes to earn a whole burst. A client that counts in fixed
/// windows starts a new window in the middle of them.
fn after_a_lull(draw: &mut Draw) -> Schedule {
    let (retry_burst, retries_per_s) = (draw.random.random_range(5..=20), draw.random.random_range(1..=10));
    let earned_ms = u64::from(retry_burst) * 1_000 / u64::from(retries_per_s);
    let every_ms = draw.random.random_range(2..=4);
    let from_ms = earned_ms - 2 * u64::from(retry_burst) * every_ms;
    let policy = Policy { retry_burst, retries_per_s, attempt_timeout_ms: 100, backoff_cap_ms: 4, ..PATIENT };
    let crowd = calls(1, from_ms, 4 * retry_burst, every_ms, 200);
    one_client(policy, vec![calls(1, 0, 1, 0, 100), crowd, Entry::First { client: 1, fate: no_answer(draw) }])
}

/// A busy server tells many callers to retry at the same moment.
fn sent_away(draw: &mut Draw) -> Schedule {
    let callers = draw.random.random_range(30..=60u32);
    let back_ms = u64::from(callers) * 100;
    // The longest backoff is short compared with the time over which the callers came, so all retry at once.
    let policy = Policy {
        deadline_ms: back_ms + 5_000,
        retry_burst: draw.random.random_range(5..=10),
        backoff_cap_ms: 40,
        ..PATIENT
    };
    // No call retries before the last call has begun, so the attempt with this number is the first of its call.
    let busy = (1..=callers).map(|caller| Fate::Overloaded { retry_after_ms: back_ms - u64::from(caller - 1) * 100 });
    let mut entries = vec![calls(1, 0, callers, 100, 100)];
    entries.extend((1..).zip(busy).map(|(attempt, busy)| fate(attempt, busy)));
    one_client(policy, entries)
}

/// Errors of every kind, with a budget that lasts or with one that does not.
pub fn errors(draw: &mut Draw) -> Schedule {
    if draw.index % 20 == 4 {
        // After its error, a call gets only silence and the late replies to the call before it.
        let (first, late) = (Entry::First { client: 1, fate: Fate::Unreachable }, Fate::ReplyLate { by_ms: 2_000 });
        let policy = Policy { deadline_ms: 2_000, ..patience(draw) };
        return one_client(policy, vec![calls(1, 0, 3, 1_500, 100), first, for_good(0, late)]);
    }
    if draw.index % 6 == 5 { scarce(draw) } else { varied(draw) }
}
