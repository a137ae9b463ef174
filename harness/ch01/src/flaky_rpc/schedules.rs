//! Which schedules put each promise to the test.

use explore::Plan;
use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::contract::Policy;
use super::plan::{Entry, Fate, Setup};

type Schedule = Plan<Setup, Entry>;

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

fn one_client(policy: Policy, entries: Vec<Entry>) -> Schedule {
    Plan { setup: Setup { policy, clients: 1 }, entries }
}

fn calls(client: u32, from_ms: u64, count: u32, every_ms: u64, cents: u32) -> Entry {
    Entry::Calls { client, from_ms, count, every_ms, cents, same: false }
}

fn fate(attempt: u32, fate: Fate) -> Entry {
    Entry::Fate { client: 1, attempt, fate }
}

/// An outage from this time to the end of the run.
fn for_good(from_ms: u64, fate: Fate) -> Entry {
    Entry::Outage { from_ms, to_ms: 1_200_000, fate }
}

/// Whether it is the turn of a [`mixed`] schedule. Thirty of them follow thirty of a promise's own schedules.
fn is_mixed(draw: &Draw) -> bool {
    draw.index % 60 >= 30
}

/// Faults of every kind in any order, under a policy of milliseconds, seconds or minutes. The budget is never used up.
fn mixed(draw: &mut Draw) -> Schedule {
    let random = &mut draw.random;
    let unit_ms = random.pick(&[1, 10, 100, 6_000, 6_000]);
    // No timeout is as long as a round trip: an error and a timeout in the same millisecond have no order.
    let timeouts_ms = random.pick(&[1..=3, 20..=30 * unit_ms, 20..=30 * unit_ms, 20..=100 * unit_ms]);
    let policy = Policy {
        attempt_timeout_ms: random.random_range(timeouts_ms),
        deadline_ms: random.random_range(1..=100 * unit_ms),
        backoff_base_ms: random.random_range(1..=4 * unit_ms),
        backoff_cap_ms: random.random_range(3 * unit_ms..=40 * unit_ms),
        retry_burst: 1_000,
        retries_per_s: 1,
    };
    let mut entries = vec![calls(1, 0, random.random_range(1..=4), random.random_range(0..=20 * unit_ms), 100)];
    for attempt in 1..=random.random_range(1..=12) {
        let busy = Fate::Overloaded { retry_after_ms: random.random_range(0..=40 * unit_ms) };
        let late = Fate::ReplyLate { by_ms: random.random_range(0..=2 * policy.attempt_timeout_ms) };
        let often = random.pick(&[busy, late]);
        let other = random.pick(&[Fate::RequestLost, Fate::ReplyLost, Fate::Unreachable, Fate::Rejected]);
        entries.push(fate(attempt, random.pick(&[often, other])));
    }
    entries.extend(random.pick(&[None, Some(Fate::RequestLost), Some(Fate::Unreachable)]).map(|end| for_good(0, end)));
    one_client(policy, entries)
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

/// Replies that are lost after the charge was applied, and errors of other kinds after that.
pub fn lost_replies(draw: &mut Draw) -> Schedule {
    let mut entries = some_calls(draw);
    for attempt in 2..=5 {
        let busy = Fate::Overloaded { retry_after_ms: draw.random.random_range(10..=200) };
        let fates = [Fate::ReplyLost, Fate::ReplyLost, busy, Fate::Unreachable];
        if draw.random.random_bool(0.7) {
            entries.push(fate(attempt, draw.random.pick(&fates)));
        }
    }
    entries.push(fate(1, Fate::ReplyLost));
    one_client(patience(draw), entries)
}

/// Picks how an attempt goes unanswered: its request is lost, or it fails at once as unreachable.
fn no_answer(draw: &mut Draw) -> Fate {
    if draw.random.random_bool(0.5) { Fate::RequestLost } else { Fate::Unreachable }
}

/// Nothing is ever answered, in one of several ways, under a random deadline.
pub fn hopeless(draw: &mut Draw) -> Schedule {
    if is_mixed(draw) {
        return mixed(draw);
    }
    if draw.index == 29 {
        return throng();
    }
    let policy = Policy {
        deadline_ms: draw.random.random_range(300..=4_000),
        // In every second run the budget is used up long before the deadline.
        retry_burst: draw.random.random_range(1..=if draw.index.is_multiple_of(2) { 40 } else { 3 }),
        retries_per_s: draw.random.random_range(1..=10),
        ..patience(draw)
    };
    let (count, every_ms) = (draw.random.random_range(1..=3), if draw.index.is_multiple_of(2) { 6_000 } else { 50 });
    let mut entries: Vec<Entry> = (0..count).map(|nth| calls(1, u64::from(nth) * every_ms, 1, 0, 100 + nth)).collect();
    match draw.index % 3 {
        0 => entries.push(for_good(0, Fate::RequestLost)),
        1 => entries.push(for_good(0, Fate::Unreachable)),
        _ => entries.extend((1..=80).map(|attempt| {
            let busy = Fate::Overloaded { retry_after_ms: draw.random.random_range(50..=900) };
            fate(attempt, if draw.random.random_bool(0.5) { Fate::RequestLost } else { busy })
        })),
    }
    one_client(policy, entries)
}

/// Attempts that get no answer, with much time left or with little.
pub fn silences(draw: &mut Draw) -> Schedule {
    if !is_mixed(draw) && draw.random.random_bool(0.5) { losses(draw) } else { hopeless(draw) }
}

/// Only the deadline or the budget may end a call. Calls get no answer, or need a budget that other calls share.
pub fn persistence(draw: &mut Draw) -> Schedule {
    match draw.index % 3 {
        0 if draw.index == 27 => throng(),
        1 if draw.index > 1 => unspent(draw),
        2 => trickle(draw),
        _ => silence(draw),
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

/// Far more retries than the burst, one after the other, faster or slower than the budget earns them. So a budget's
/// rounding errors add up: in fractions of a retry, of a second or of a millisecond.
fn trickle(draw: &mut Draw) -> Schedule {
    let retry_burst = draw.random.random_range(1..=8);
    let is_fast = draw.random.random_bool(0.3);
    let retries_per_s = if is_fast { draw.random.random_range(350..=950) } else { draw.random.random_range(1..=9) };
    let every_ms = if is_fast { 1 } else { draw.random.random_range(300..=1_500) / u64::from(retries_per_s) };
    let count = if is_fast { 150 } else { retry_burst * 4 + 4 };
    // Backoffs are so short that retries come as evenly as the calls.
    let policy = Policy { retry_burst, retries_per_s, attempt_timeout_ms: 100, backoff_cap_ms: 4, ..PATIENT };
    let lost = no_answer(draw);
    one_client(policy, vec![calls(1, 0, count, every_ms, 100), Entry::First { client: 1, fate: lost }])
}

/// Nothing is answered, and the budget is never used up.
fn silence(draw: &mut Draw) -> Schedule {
    let deadline_ms = draw.random.random_range(1_000..=4_000);
    let policy = Policy { deadline_ms, retry_burst: 1_000, ..patience(draw) };
    let fate = if draw.index.is_multiple_of(2) { Fate::RequestLost } else { Fate::Unreachable };
    one_client(policy, vec![calls(1, 0, 1, 0, 100), for_good(0, fate)])
}

/// The bank refuses, at once or after an attempt was lost.
pub fn refusals(draw: &mut Draw) -> Schedule {
    if is_mixed(draw) {
        return mixed(draw);
    }
    let mut entries = some_calls(draw);
    let at = draw.random.random_range(1..=2);
    entries.push(fate(at, Fate::Rejected));
    if draw.random.random_bool(0.5) {
        entries.push(fate(at + 1, Fate::Rejected));
    }
    if at == 2 {
        entries.push(fate(1, Fate::RequestLost));
    }
    one_client(patience(draw), entries)
}

/// Many calls that all have to retry many times, for each way in which an attempt can fail.
pub fn long_refusal(draw: &mut Draw) -> Schedule {
    let (backoff_base_ms, backoff_cap_ms, deadline_ms, fate) = match draw.index % 7 {
        0 => (40, 640, 8_000, Fate::Overloaded { retry_after_ms: 0 }),
        1 => (10, 10_000, 8_000, Fate::Overloaded { retry_after_ms: draw.random.random_range(1..=50) }),
        2 => (400, 100, 2_000, Fate::Unreachable),
        // More retries than an integer has bits.
        3 => (1, 30, 2_000, Fate::Unreachable),
        // As many doublings as the contract allows.
        4 => (1, 600_000, 600_000, Fate::Unreachable),
        5 => (30, 1_000, 4_000, Fate::RequestLost),
        // The replies to each call reach the attempts of the next call.
        _ => (50, 700, 3_000, Fate::ReplyLate { by_ms: 5_000 }),
    };
    // The budget is never used up: the calls come one after the other, or together they stay below the burst.
    let (every_ms, retries_per_s) = if deadline_ms < 10_000 { (10_000, 100) } else { (10, 1) };
    let policy = Policy { deadline_ms, backoff_base_ms, backoff_cap_ms, retry_burst: 1_000, retries_per_s, ..PATIENT };
    one_client(policy, vec![calls(1, 0, 40, every_ms, 100), for_good(0, fate)])
}

/// Separate processes for one schedule in thirty only, because starting a process takes far longer than a play.
fn apart(draw: &Draw) -> Option<Entry> {
    (draw.index % 30 == 28).then_some(Entry::Apart)
}

/// How many clients fail together in [`herd`].
pub const HERD: u32 = 40;

/// Many clients meet the same short outage, or are all told to retry later.
pub fn herd(draw: &mut Draw) -> Schedule {
    let policy = Policy { backoff_base_ms: 400, backoff_cap_ms: 3_200, ..PATIENT };
    let mut entries: Vec<Entry> = (1..=HERD).map(|client| calls(client, 0, 1, 0, 100)).collect();
    if draw.index.is_multiple_of(2) {
        entries.push(Entry::Outage { from_ms: 0, to_ms: 1, fate: Fate::RequestLost });
    } else {
        let later = Fate::Overloaded { retry_after_ms: draw.random.random_range(200..=400) };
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
    if draw.index % 20 == 19 {
        return one_client(PATIENT, vec![same(1, MAX_CALLS)]);
    }
    if draw.index % 10 == 9 {
        let setup = Setup { policy: PATIENT, clients: CROWD };
        return Plan { setup, entries: (1..=CROWD).map(|client| same(client, 1)).collect() };
    }
    let mut entries = vec![same(1, draw.random.random_range(2..=3)), same(2, draw.random.random_range(1..=3))];
    entries.extend((1..=3).filter(|_| draw.random.random_bool(0.5)).map(|attempt| fate(attempt, Fate::ReplyLost)));
    entries.extend(apart(draw));
    Plan { setup: Setup { policy: patience(draw), clients: 2 }, entries }
}

/// Replies that come after their attempt or their whole call was given up, while other calls wait. Some of these calls
/// charge the same amount.
pub fn late_replies(draw: &mut Draw) -> Schedule {
    let mut entries = Vec::new();
    // Every third schedule has so many calls that some call numbers begin with the same digits.
    let is_long = draw.index % 3 == 2;
    let is_short = draw.index % 3 == 1;
    let deadline_ms = if is_short { draw.random.random_range(100..=200) } else { PATIENT.deadline_ms };
    let policy = Policy { attempt_timeout_ms: 100, deadline_ms, ..PATIENT };
    if is_long {
        entries.push(calls(1, 0, 40, 25, 100));
    } else {
        for nth in 0..if is_short { 8 } else { draw.random.random_range(2..=5u32) } {
            let cents = 100 + draw.random.random_range(0..=2) * 10;
            entries.push(calls(1, u64::from(nth) * draw.random.random_range(150..=400), 1, 0, cents));
        }
    }
    let latest_ms = if is_long { 900 } else { 500 };
    for attempt in 1..=if is_short { 8 } else { 4 } {
        if attempt == 1 || draw.random.random_bool(0.5) {
            entries.push(fate(attempt, Fate::ReplyLate { by_ms: draw.random.random_range(95..=latest_ms) }));
        }
    }
    one_client(policy, entries)
}

/// A long outage under many calls. In every second schedule, half of the callers give up before it ends.
pub fn outage(draw: &mut Draw) -> Schedule {
    let policy = Policy {
        deadline_ms: 2_000,
        retry_burst: draw.random.random_range(5..=20),
        retries_per_s: draw.random.random_range(1..=5),
        ..PATIENT
    };
    let fates = [Fate::RequestLost, Fate::Unreachable, Fate::Overloaded { retry_after_ms: 300 }];
    let fate = fates[draw.index as usize % fates.len()].clone();
    let from_ms = draw.random.random_range(0..=3_000);
    let every_ms = draw.random.random_range(50..=100);
    let (count, leave) = if draw.index.is_multiple_of(2) { (200, 0) } else { (100, 100) };
    let after_ms = draw.random.random_range(1..=150);
    let mut entries = vec![
        calls(1, 0, count, every_ms, 1_000),
        Entry::Outage { from_ms, to_ms: from_ms + 15_000, fate },
        calls(1, 30_000, 3, 3_000, 5_000),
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
        _ => trickle(draw),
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

/// The server is busy for a few attempts. Other attempts meet other faults, or their replies reach later attempts.
pub fn overload(draw: &mut Draw) -> Schedule {
    if is_mixed(draw) {
        return mixed(draw);
    }
    let mut entries = some_calls(draw);
    for attempt in 1..=6 {
        let retry_after_ms = match draw.random.random_range(0..20) {
            0 => 0,
            // Longer than any deadline, and too large for 32 bits.
            1 => u64::from(u32::MAX) + 100,
            // The server never wants a retry.
            2 => u64::MAX,
            _ => draw.random.random_range(100..=1_500),
        };
        let late = Fate::ReplyLate { by_ms: draw.random.random_range(95..=500) };
        let fates = [Fate::RequestLost, Fate::Unreachable, late.clone(), late];
        match draw.random.random_range(0..4) {
            0 if attempt > 1 => {}
            1 if attempt > 1 => entries.push(fate(attempt, draw.random.pick(&fates))),
            _ => entries.push(fate(attempt, Fate::Overloaded { retry_after_ms })),
        }
    }
    one_client(patience(draw), entries)
}

/// Callers that go away in the middle of a call that gets no answer.
pub fn departures(draw: &mut Draw) -> Schedule {
    let fates = [Fate::RequestLost, Fate::Unreachable, Fate::Overloaded { retry_after_ms: 300 }];
    let mut entries = vec![for_good(0, draw.random.pick(&fates))];
    for nth in 0..draw.random.random_range(1..=3u32) {
        let after_ms = draw.random.random_range(50..=1_500);
        let (from_ms, cents) = (u64::from(nth) * 500, 100 + nth * 10);
        entries.push(Entry::Dropped { client: 1, from_ms, count: 1, every_ms: 0, after_ms, cents });
    }
    one_client(patience(draw), entries)
}

/// Errors of several kinds, and silence, until the deadline or the budget ends a call.
pub fn errors(draw: &mut Draw) -> Schedule {
    if is_mixed(draw) {
        return mixed(draw);
    }
    let policy = Policy { deadline_ms: 2_000, retry_burst: draw.random.random_range(3..=40), ..patience(draw) };
    if draw.index % 5 == 4 {
        // After its error, a call gets only silence and the late replies to the call before it.
        let (first, late) = (Entry::First { client: 1, fate: Fate::Unreachable }, Fate::ReplyLate { by_ms: 2_000 });
        return one_client(policy, vec![calls(1, 0, 3, 1_500, 100), first, for_good(0, late)]);
    }
    // Some calls begin while another is in progress, and get different errors.
    let mut entries = vec![calls(1, 0, draw.random.random_range(1..=3), 300, 100)];
    for attempt in 1..=8 {
        let busy = Fate::Overloaded { retry_after_ms: draw.random.random_range(10..=200) };
        let fates = [busy, Fate::Unreachable, Fate::RequestLost];
        if draw.random.random_bool(0.5) {
            entries.push(fate(attempt, draw.random.pick(&fates)));
        }
    }
    // The last error before the silence is still the last error of the call.
    entries.push(for_good(0, no_answer(draw)));
    one_client(policy, entries)
}
