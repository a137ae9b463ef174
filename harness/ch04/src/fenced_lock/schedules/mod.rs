//! Which schedules test each promise.

mod mixed;
mod progress;
mod storage;

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::variety::{self, any_network};
use harness::processes::{self, Entry, Run, Workload};
use rand::RngExt;
use sim::Either::{First, Second};
use sim::disk::Keep;
use sim::swarm::Kind;
use sim::{Fault, Pick, Span, Swarm, When};

use super::contract::{Request, Token, WRITE_MS, Write};
use super::workload::{Lease, Locks, client, service, storage};

pub use mixed::{Clocks, mixed};
pub use progress::{calm, deaths, late_messages, long_holds};
pub use storage::{late_writes, lost_writes, writers};

type Schedule = processes::Schedule<Locks>;
type Entries = Vec<Entry<<Locks as Workload>::Ask>>;

/// The configuration of the nodes, unless a schedule says otherwise.
pub const LEASE: Lease = Lease {
    lease_ms: LEASE_MS,
    drift_ppm: 1_000,
    is_to_the_last: false,
    is_rival_late: false,
    is_token_shared: false,
    kept_from_ms: 0,
};
const LEASE_MS: u64 = 1_000;

/// The longest lease that the contract allows. Work that is done a few times per lease is then done seldom.
const LONGEST_LEASE_MS: u64 = 400_000;

/// The longest time for which a fault or a holder keeps a client waiting.
const LONG_MS: u64 = 70_000;

/// A schedule whose faults end at `heal_ms`, and whose run ends at `end_ms`. Writes are numbered.
fn schedule(clients: usize, heal_ms: u64, end_ms: u64, entries: impl IntoIterator<Item = Entries>) -> Schedule {
    let setup = Run::with(clients + 2, heal_ms, end_ms, LEASE);
    let (mut entries, mut next): (Entries, _) = (entries.into_iter().flatten().collect(), 0);
    for entry in &mut entries {
        if let Entry::Ask { ask: Second(First(Request::Write(value))), .. } = entry {
            *value = next;
            next += 1;
        }
    }
    Schedule { setup, entries }
}

/// A schedule in which each message takes exactly this time, unless a fault delays it.
fn with_latency(latency_ms: u64, mut schedule: Schedule) -> Schedule {
    schedule.setup.latency_us = (1_000 * latency_ms, 1_000 * latency_ms);
    schedule
}

/// A schedule with other settings than [`LEASE`].
fn with_lease(lease: Lease, mut schedule: Schedule) -> Schedule {
    schedule.setup.extra = lease;
    schedule
}

fn ask(nth: usize, at_ms: u64, request: Request) -> Entries {
    vec![Entry::Ask { node: client(nth), ask: Second(First(request)), at_ms }]
}

/// A client wants the lock from `at_ms` on.
fn acquire(nth: usize, at_ms: u64) -> Entries {
    ask(nth, at_ms, Request::Acquire)
}

/// A client wants the lock, writes a few times and releases it. These steps are delayed if it does not have the lock
/// yet.
fn session(nth: usize, from_ms: u64, until_ms: u64, writes: u64) -> Entries {
    let write = |number| ask(nth, from_ms + (until_ms - from_ms) * number / (writes + 1), Request::Write(0));
    let writes = (1..=writes).flat_map(write);
    acquire(nth, from_ms).into_iter().chain(writes).chain(ask(nth, until_ms, Request::Release)).collect()
}

fn fault(fault: Fault) -> Entries {
    vec![fault.into()]
}

fn crash(node: NodeId, when: When, back_after_ms: Option<u64>) -> Entries {
    fault(Fault::Crash { node, when, back_after_ms, keep: Keep::Nothing })
}

fn cut(nth: usize, from_ms: u64, until_ms: u64) -> Entries {
    fault(Fault::Partition { side: vec![client(nth)], span: Span::new(from_ms, until_ms) })
}

fn one_way(from: NodeId, to: NodeId, from_ms: u64, until_ms: u64) -> Entries {
    fault(Fault::OneWay { from: vec![from], to: vec![to], span: Span::new(from_ms, until_ms) })
}

fn slow(from: NodeId, to: NodeId, by_ms: u64, span: Span) -> Entries {
    fault(Fault::SlowLink { from, to, by_ms, span })
}

/// A crash somewhere in the first `within_ms`, or between two effects of a handler. The disk may keep any part of what
/// was not synced.
fn some_crash(draw: &mut Draw, node: NodeId, within_ms: u64, most_away_ms: u64) -> Entries {
    let when = match draw.random.random_range(0..6) {
        0 => When::BeforeSend(draw.random.random_range(1..=6)),
        1 => When::BeforeOutput(draw.random.random_range(1..=4)),
        2 => When::BeforeSync(draw.random.random_range(1..=4)),
        3 => When::AfterSync(draw.random.random_range(1..=4)),
        _ => When::At(draw.random.random_range(30..=within_ms)),
    };
    crash_with(draw, node, when, most_away_ms)
}

fn crash_with(draw: &mut Draw, node: NodeId, when: When, most_away_ms: u64) -> Entries {
    let keep = draw.random.pick(&[Keep::Nothing, Keep::Everything, Keep::First(1), Keep::FirstThenTorn(0)]);
    fault(Fault::Crash { node, when, back_after_ms: Some(draw.random.random_range(1..=most_away_ms)), keep })
}

/// A node crashes in two to four syncs in a row, and each crash tears the record that it was appending.
fn torn_records(draw: &mut Draw, node: NodeId) -> Entries {
    let (first, keep) = (draw.random.random_range(2..=4), Keep::FirstThenTorn(0));
    let torn = |nth| fault(Fault::Crash { node, when: When::BeforeSync(nth), back_after_ms: Some(1), keep });
    (first..first + draw.random.random_range(2..=4)).flat_map(torn).collect()
}

/// A node crashes in its first compaction after `from_ms`. The disk keeps this many of the unsynced writes.
fn halfway(node: NodeId, from_ms: u64, kept: usize) -> Entries {
    fault(Fault::Crash { node, when: When::Halfway(from_ms), back_after_ms: Some(1), keep: Keep::First(kept) })
}

/// The holder is partitioned while others wait, or anything else happens that the contract allows.
pub fn storms(draw: &mut Draw) -> Schedule {
    match draw.index {
        0 => cut_off(draw.random.random_range(30..=LEASE_MS), []),
        index if index % 10 == 5 => crowd(draw),
        26..=31 => half_granted(draw),
        _ => mixed(draw, Clocks::Any),
    }
}

/// An acquisition stalls in its first, second or third round trip: the answer is lost, and the service is paused until
/// the lease is over. Then it finds the requests of that client and of a rival, with either of them in front.
fn half_granted(draw: &mut Draw) -> Schedule {
    // A service may wait for a lease after its first boot.
    let wants_ms = 3 * LEASE_MS / 2;
    let unheard_ms = wants_ms + 5 + 20 * (draw.index % 3);
    let span = Span::new(unheard_ms + 10, unheard_ms + draw.random.random_range(1_300..=1_600));
    let rival_ms = span.until_ms - if draw.index.is_multiple_of(2) { 350 } else { 15 };
    let entries = [
        acquire(1, wants_ms),
        one_way(service(), client(1), unheard_ms, span.from_ms),
        cut(1, span.from_ms, span.until_ms - 300),
        fault(Fault::Pause { node: service(), span }),
        acquire(1, span.until_ms - 200),
        acquire(2, rival_ms),
    ];
    with_latency(10, schedule(2, span.until_ms, span.until_ms + 3 * LEASE_MS / 2, entries))
}

/// The holder is partitioned, and so many clients wait that one of them asks at any moment. Messages are as fast as
/// possible, and clocks drift as much as the configuration allows, so there is no margin. The service may restart.
fn crowd(draw: &mut Draw) -> Schedule {
    let cut_ms = draw.random.random_range(200..=LEASE_MS);
    let end_ms = cut_ms + 2 * LEASE_MS;
    let waiting = (2..14).map(|nth| acquire(nth, cut_ms + 8 * nth as u64));
    let ppm = if draw.index == 25 { 100_000 } else { 0 };
    let restart = (draw.index == 35).then(|| crash_with(draw, service(), When::At(cut_ms + 150), 10));
    let entries = [acquire(1, 10), cut(1, cut_ms, end_ms)].into_iter().chain(worst_drifts(ppm).map(fault));
    let lease = Lease { drift_ppm: ppm as u64, ..LEASE };
    with_latency(1, with_lease(lease, schedule(13, end_ms, end_ms, waiting.chain(entries).chain(restart))))
}

/// The holder is partitioned from `from_ms` on while another client waits, and these faults happen as well.
fn cut_off<const N: usize>(from_ms: u64, faults: [Fault; N]) -> Schedule {
    let until_ms = from_ms + 2 * LEASE_MS;
    // By then the other client must have the lock, however long the service waits to be sure.
    let end_ms = until_ms + 2 * LEASE_MS + 1_100;
    let entries = [acquire(1, 10), acquire(2, from_ms + LEASE_MS / 2), cut(1, from_ms, until_ms)];
    schedule(2, end_ms, end_ms, entries.into_iter().chain(faults.map(fault)))
}

/// One answer of the service to the holder is delayed, or all of the last answers are.
pub fn slow_answers(draw: &mut Draw) -> Schedule {
    let by_ms = draw.random.random_range(300..=900);
    let (from, to) = (service(), client(1));
    match draw.index % 6 {
        2 | 5 => answers_to_the_dead(draw),
        1 if draw.index >= 30 => slowest_answers(draw),
        _ if draw.index >= 18 => mixed::last_moment(draw, 0, 0),
        3 => {
            let cut_ms = draw.random.random_range(400..=LEASE_MS);
            let span = Span::new(cut_ms - draw.random.random_range(100..=300), cut_ms);
            cut_off(cut_ms, [Fault::SlowLink { from, to, by_ms, span }])
        }
        nth => {
            let nth = if nth == 1 { draw.random.random_range(2..=4) } else { 1 };
            cut_off(draw.random.random_range(30..=LEASE_MS), [Fault::Delay { from, to, nth, by_ms }])
        }
    }
}

/// All answers to the holder are about as late as the contract allows, under a lease that is long enough for that.
/// Then its requests are lost, and another client asks in the last moment of the lease.
fn slowest_answers(draw: &mut Draw) -> Schedule {
    let (lease_ms, by_ms) = (draw.random.random_range(10_000..=20_000), draw.random.random_range(3_500..=4_000));
    // A service may wait for a lease after its first boot, and a grant may take two round trips.
    let wants_ms = 3 * lease_ms / 2;
    let cut_ms = wants_ms + 2 * by_ms + 200;
    let (rival_ms, end_ms) = (cut_ms + by_ms + 50, cut_ms + by_ms + lease_ms);
    let late = slow(service(), client(1), by_ms, Span::new(0, end_ms));
    let entries = [acquire(1, wants_ms), late, one_way(client(1), service(), cut_ms, end_ms), acquire(2, rival_ms)];
    with_lease(Lease { lease_ms, is_rival_late: true, ..LEASE }, schedule(2, end_ms, end_ms, entries))
}

/// A duplicate of an answer of the service reaches a client that has crashed and wants the lock again, or has it.
fn answers_to_the_dead(draw: &mut Draw) -> Schedule {
    let at_ms = draw.random.random_range(1_000..=2_500);
    let (nth, after_ms) = (draw.random.random_range(3..=8), draw.random.random_range(600..=2_500));
    let end_ms = at_ms + 3_500;
    let entries = [
        acquire(1, 10),
        crash(client(1), When::At(at_ms), Some(5)),
        acquire(1, at_ms + 20),
        acquire(2, at_ms + 40),
        fault(Fault::Duplicate { from: service(), to: client(1), nth, after_ms }),
        cut(1, at_ms + draw.random.random_range(1_000..=1_800), end_ms),
    ];
    schedule(2, end_ms, end_ms, entries)
}

/// Clocks drift as much as allowed.
pub fn drifts(draw: &mut Draw) -> Schedule {
    let ppm = if draw.index.is_multiple_of(2) { 100_000 } else { draw.random.random_range(20_000..=100_000) };
    if matches!(draw.index, 3 | 11) { longest_lease(draw, Vec::new()) } else { mixed::last_moment(draw, ppm, 0) }
}

/// The clock of the first client is slow, and that of the service is fast.
fn worst_drifts(ppm: i32) -> [Fault; 2] {
    [Fault::Drift { node: client(1), ppm: -ppm }, Fault::Drift { node: service(), ppm }]
}

/// The lease is so long that a small drift matters, or a large one amounts to seconds. `more` happens as well.
fn longest_lease(draw: &mut Draw, more: Entries) -> Schedule {
    let (lease_ms, ppm) =
        if draw.index > 10 { (100_000, 100_000) } else { (LONGEST_LEASE_MS, draw.random.random_range(700..1_000)) };
    let lease = Lease { lease_ms, drift_ppm: ppm as u64, is_rival_late: true, ..LEASE };
    let end_ms = lease_ms * 1_000_000 / (1_000_000 - lease.drift_ppm) + 2_000;
    let entries = [acquire(1, 10), acquire(2, 200), cut(1, 100, end_ms), more];
    with_lease(lease, schedule(2, end_ms, end_ms, entries.into_iter().chain(worst_drifts(ppm).map(fault))))
}

/// Wall clocks are wrong, or jump just when the holder begins to lose the lock.
pub fn jumps(draw: &mut Draw) -> Schedule {
    mixed::comeback(draw, Clocks::Jumping)
}

/// The service crashes while one client holds the lock and another waits. A time that it wrote to its disk may be wrong
/// after the restart. Or its clock is fast and the holder's is slow.
pub fn restarts(draw: &mut Draw) -> Schedule {
    if matches!(draw.index, 6 | 26) {
        return longest_lease(draw, crash(service(), When::At(100), Some(1)));
    }
    if draw.index > 12 || draw.index.is_multiple_of(4) {
        let ppm = draw.random.pick(&[0, 100_000, 100_000]);
        return mixed::last_moment(draw, ppm, 1 + draw.index as usize % 2);
    }
    let mut entries = vec![session(1, 10, 1_500, 0), acquire(2, 20)];
    for _ in 0..=draw.index % 2 {
        entries.push(some_crash(draw, service(), 1_500, 200));
    }
    match draw.index % 4 {
        1 => entries.push(cut(1, draw.random.random_range(100..=800), 2_000)),
        _ => {
            let (at_ms, by_ms) = (draw.random.random_range(30..=300), draw.random.random_range(1_000..=3_000));
            entries.push(fault(Fault::Jump { node: service(), at_ms, by_ms }));
        }
    }
    // After a boot, a service may wait for longer than a lease before it grants the lock.
    schedule(2, 2_000, 2_000 + 2 * LEASE_MS + 1_100, entries)
}

/// Clients take turns with the lock. In between, the service or a client crashes, or a clock jumps back.
pub fn many_acquisitions(draw: &mut Draw) -> Schedule {
    match draw.index {
        3 => return long_life(),
        13 | 16 | 21 | 24 => return both_restart(draw),
        7 => return many_boots(draw),
        index if index % 4 == 2 => return wanted_still(draw),
        index if index % 8 == 1 => return had_before(draw),
        _ => {}
    }
    let round = |at_ms| [session(1, at_ms, at_ms + 100, 0), session(2, at_ms + 50, at_ms + 200, 0)];
    let mut entries: Vec<Entries> = (0..3).flat_map(|nth| round(10 + 250 * nth)).collect();
    for _ in 0..2 {
        entries.push(match draw.random.random_range(0..4) {
            0 => fault(Fault::Jump { node: service(), at_ms: draw.random.random_range(30..=600), by_ms: -5_000 }),
            1 => some_crash(draw, client(1), 600, 20),
            _ => some_crash(draw, service(), 800, 100),
        });
    }
    schedule(2, 3_000, 3_000 + 2 * LEASE_MS + 1_100, entries)
}

/// The service and the holder restart at about the same time, again and again, and the client asks for the lock again.
/// The service's crashes may tear records as well.
fn both_restart(draw: &mut Draw) -> Schedule {
    let (mut entries, mut at_ms) = (vec![acquire(1, 10)], 0);
    for _ in 0..if draw.index == 16 { 6 } else { 2 } {
        at_ms += LEASE_MS + draw.random.random_range(200..=600);
        let service_ms = at_ms + draw.random.random_range(0..=40) - 20;
        let crashes = [(client(1), at_ms), (service(), service_ms)];
        entries.extend(crashes.map(|(node, at_ms)| crash_with(draw, node, When::At(at_ms), 10)));
        entries.push(acquire(1, at_ms + draw.random.pick(&[15, 50])));
    }
    entries.extend((draw.index % 2 == 1).then(|| torn_records(draw, service())));
    schedule(1, at_ms + 50, at_ms + 2 * LEASE_MS + 1_200, entries)
}

/// The lock is acquired as often as the contract allows, and only then the service crashes.
fn long_life() -> Schedule {
    const ROUNDS: u64 = 279;
    let round = |nth| session(1, 10 + 50 * nth, 35 + 50 * nth, 0);
    let at_ms = 50 * ROUNDS + 20;
    let last = [crash(service(), When::At(at_ms), Some(20)), session(1, at_ms + 50, at_ms + 100, 0)];
    schedule(1, at_ms + 2_000, at_ms + 2_500, (0..ROUNDS).map(round).chain(last))
}

/// The service crashes more often than a byte can count. A client has the lock before that, in between and after it.
fn many_boots(draw: &mut Draw) -> Schedule {
    let (mut entries, mut at_ms) = (Vec::new(), 10);
    for _ in 0..2 {
        let storm_ms = at_ms + 2 * LEASE_MS + 1_100;
        let until_ms = storm_ms + 6 * draw.random.random_range(135..=250);
        let when = When::Every(6, Span::new(storm_ms, until_ms));
        let crashes = Fault::Crash { node: service(), when, back_after_ms: Some(1), keep: Keep::Nothing };
        entries.extend([session(1, at_ms, storm_ms - 50, 0), fault(crashes)]);
        at_ms = until_ms + 10;
    }
    entries.push(acquire(1, at_ms));
    schedule(1, at_ms, at_ms + 2 * LEASE_MS + 1_100, entries)
}

/// A client has the lock, crashes, and gets it again when its first lease is over. Then the service crashes, and a
/// client wants the lock next.
fn had_before(draw: &mut Draw) -> Schedule {
    let gone_ms = draw.random.random_range(50..=500);
    let crash_ms = gone_ms + LEASE_MS + draw.random.random_range(150..=500);
    let next = draw.random.random_range(1..=2);
    let entries = [
        acquire(1, 10),
        crash(client(1), When::At(gone_ms), Some(5)),
        session(1, gone_ms + 10, crash_ms + 300, 0),
        crash(service(), When::At(crash_ms), Some(draw.random.random_range(1..=50))),
        acquire(next, crash_ms + 310),
    ];
    schedule(2, crash_ms + 310, crash_ms + 2 * LEASE_MS + 1_500, entries)
}

/// A partitioned client gets no answer, or gets one only after another lease is over, or has the lock and loses it.
/// When the partition heals, it wants the lock still, or again. Another client may have had it meanwhile.
fn wanted_still(draw: &mut Draw) -> Schedule {
    let is_late = draw.random.random_bool(0.5);
    let unheard_ms = if is_late || draw.random.random_bool(0.5) { 0 } else { draw.random.random_range(50..=300) };
    let cut_ms = unheard_ms + draw.random.random_range(20..=60);
    let until_ms = cut_ms + draw.random.random_range(1_300..=2_500);
    let mut entries = vec![acquire(1, 10), acquire(1, 400)];
    let unheard = if is_late {
        let by_ms = draw.random.random_range(LEASE_MS..=5 * LEASE_MS / 2);
        slow(service(), client(1), by_ms, Span::new(unheard_ms, until_ms))
    } else {
        one_way(service(), client(1), unheard_ms, until_ms)
    };
    entries.extend([unheard, cut(1, cut_ms, until_ms)]);
    if is_late || draw.random.random_bool(0.5) {
        entries.push(session(2, cut_ms + 10, cut_ms + 1_100, 0));
    }
    schedule(2, until_ms, until_ms + 2 * LEASE_MS + 1_100, entries)
}

/// The holder is partitioned from the service, or paused, for longer than its lease. It is asked to write all the time.
pub fn cuts(draw: &mut Draw) -> Schedule {
    match draw.index {
        12 => return crowd(draw),
        18 => return mixed::last_moment(draw, 0, 1),
        30.. => return never_renewed(draw),
        24.. => return late_renewals(draw),
        3 | 6 | 9 | 15 | 21 => return lapses(draw),
        _ => {}
    }
    let from_ms = draw.random.random_range(60..=900);
    let until_ms = from_ms + draw.random.random_range(1_300..=2_500);
    let trouble = match draw.index % 3 {
        0 => cut(1, from_ms, until_ms),
        1 => fault(Fault::Pause { node: client(1), span: Span::new(from_ms, until_ms) }),
        _ => crash(service(), When::At(from_ms), Some(until_ms - from_ms)),
    };
    // A client with nothing to write may be asked to release the lock when its lease is over, before it has said so.
    let first = if draw.index % 6 == 1 { session(1, 10, 1_900, 0) } else { session(1, 10, 4_000, 20) };
    let mut entries = vec![first, session(2, 300, 700, draw.index / 3 % 2), trouble];
    if draw.index % 6 == 4 {
        // A client that crashed while it waited for the lock must not ask for it again by itself.
        let when = When::At(draw.random.random_range(310..=900));
        entries.push(crash(client(2), when, Some(draw.random.random_range(1..=100))));
    }
    // The storage must be up for a write that comes while the service is down.
    with_lease(Lease { is_to_the_last: draw.index % 6 == 5, ..LEASE }, schedule(2, 3_500, 4_000, entries))
}

/// A client's requests are lost after four round trips, then after three, two and one. So however many an acquisition
/// takes, one lease ends without any renewal. Leases are long, so that no other timer notices the end by chance.
fn never_renewed(draw: &mut Draw) -> Schedule {
    let (lease_ms, mut entries, mut end_ms) = (draw.random.random_range(8_000..=16_000), Vec::new(), 0);
    for round_trips in (1..=4).rev() {
        // The lock is free by then, also if the service waits after its boot or after a lease.
        let at_ms = end_ms + 3 * lease_ms / 2;
        end_ms = at_ms + lease_ms + 500;
        entries.extend([acquire(1, at_ms), one_way(client(1), service(), at_ms + 20 * round_trips - 5, end_ms)]);
    }
    let lease = Lease { lease_ms, drift_ppm: draw.random.random_range(20_000..=100_000), ..LEASE };
    with_latency(10, with_lease(lease, schedule(1, end_ms, end_ms, entries)))
}

/// The holder sees a renewal only around the end of its lease: the answer is slow, or the holder is paused meanwhile.
fn late_renewals(draw: &mut Draw) -> Schedule {
    let (mut entries, end_ms) = (Vec::new(), 8_800);
    for at_ms in (10..end_ms).step_by(2_200) {
        let (from_ms, late_ms) = (at_ms + draw.random.random_range(100..=400), draw.random.random_range(500..LEASE_MS));
        entries.push(acquire(1, at_ms));
        if draw.index.is_multiple_of(2) {
            entries.push(slow(service(), client(1), late_ms, Span::new(from_ms, from_ms + LEASE_MS)));
        } else {
            // The service answers just when the holder stops. So the answers wait in front of the holder's timers.
            let (turn_ms, until_ms) = (from_ms + 500, from_ms + 750 + late_ms / 2);
            let pauses = [(service(), Span::new(from_ms, turn_ms)), (client(1), Span::new(turn_ms, until_ms))];
            entries.extend(pauses.map(|(node, span)| fault(Fault::Pause { node, span })));
        }
    }
    schedule(1, end_ms, end_ms, entries)
}

/// A client that seldom writes loses one lease after another, because it is partitioned or paused. Leases have random
/// lengths, and a large drift shortens their usable part. Each time, a different part of the lease is over when the
/// grant arrives.
fn lapses(draw: &mut Draw) -> Schedule {
    let drift_ppm = draw.random.pick(&[1_000, 100_000, 100_000]);
    let (most_ms, rounds) = if matches!(draw.index, 6 | 9 | 21) { (200_000, 1) } else { (4_000, 5) };
    let lease_ms = if draw.index == 9 { LONGEST_LEASE_MS } else { draw.random.random_range(most_ms / 4..=most_ms) };
    let (mut entries, mut at_ms) = (Vec::new(), 10);
    for _ in 0..rounds {
        let from_ms = at_ms + draw.random.random_range(100..=lease_ms.min(LONGEST_LEASE_MS + 15_000 - lease_ms));
        let until_ms = from_ms + lease_ms + 300;
        let late = slow(service(), client(1), draw.random.random_range(0..=250), Span::new(at_ms, until_ms));
        let pause = fault(Fault::Pause { node: client(1), span: Span::new(from_ms, until_ms) });
        entries.extend([acquire(1, at_ms), late, if draw.index == 21 { pause } else { cut(1, from_ms, until_ms) }]);
        // The retries of an open write would hide a late timer for the end of the lease.
        let has_write = draw.index == 6 || rounds > 1 && draw.random.random_bool(0.3);
        let write_ms = (from_ms + 10).max(until_ms.saturating_sub(LONG_MS));
        entries.extend(has_write.then(|| ask(1, write_ms, Request::Write(0))));
        at_ms = until_ms + 10;
    }
    with_lease(Lease { lease_ms, drift_ppm, ..LEASE }, schedule(1, at_ms, at_ms + 100, entries))
}
