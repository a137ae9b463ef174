//! Scenarios in which clients release the lock, and the next one must get it quickly, without waiting for the lease to
//! expire. The only fault is that messages may be up to [`HARMLESS_DELAY_MS`] late. All times are in milliseconds.

use std::ops::{Range, RangeInclusive};

use harness::exercise::Draw;
use harness::simulation::at;
use rand::RngExt;
use sim::{Fault, Pick, Span};

use super::super::world::nodes::{HARMLESS_DELAY_MS, LEASE, LEASE_MS, Lease, client, service};
use super::building_blocks::*;

/// Runs a scenario with a short, a medium or the longest lease. This finds retries whose interval depends on the lease.
pub fn any_lease(scenario: impl Fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| {
        let schedule = scenario(draw);
        let medium = Lease { lease_ms: 10_000, drift_ppm: MAX_DRIFT_PPM, ..LEASE };
        let longest = Lease { lease_ms: MAX_LEASE_MS, ..medium };
        schedule.with_lease(draw.random.pick(&[LEASE, medium, longest]))
    }
}

/// As many clients as the contract allows want the lock at once, and messages are late. This finds a queue that
/// reordered messages corrupt.
pub fn late_queue(_: &mut Draw) -> Schedule {
    let late = fault(at(0).reorder_messages_for(HARMLESS_DELAY_MS, 3_000));
    let setup = Setup { clients: MAX_CLIENTS, heal_ms: 3_000, end_ms: 3_000 };
    setup.schedule((1..=MAX_CLIENTS).map(|nth| hold(client(nth), START_MS..300)).chain([late]))
}

/// A whole queue is served before any client retries. This finds a service that remembers only some of the waiting
/// clients.
pub fn quick_queue(_: &mut Draw) -> Schedule {
    let setup = Setup { clients: MAX_CLIENTS, heal_ms: 0, end_ms: 3_000 };
    setup
        .schedule((1..=MAX_CLIENTS).map(|nth| acquire_and_release(client(nth), START_MS)))
        .with_latency_ms(MIN_LATENCY_MS)
}

/// A client waits for about as long as the contract allows. The handover is then as slow as in [`to_and_fro`]. The runs
/// differ only in the time of the release, in even steps, so that one of them is early in a pause between two polls.
/// This finds a client that polls less often the longer it waits.
pub fn long_wait(draw: &Draw) -> Schedule {
    const STEP_MS: u64 = 85;
    let free_ms = MAX_WAIT_MS - STEP_MS * draw.case(&[0, 1, 2, 3]);
    let end_ms = MAX_WAIT_MS + 1_000;
    let slow_from =
        |from_ms, from, to| fault(at(from_ms).delay_link_for(from, to, HARMLESS_DELAY_MS, end_ms - from_ms));
    let entries = [
        hold(client(1), START_MS..free_ms),
        acquire(client(2), 500),
        slow_from(free_ms, client(1), service()),
        slow_from(free_ms, service(), client(2)),
        slow_from(free_ms + HARMLESS_DELAY_MS, client(2), service()),
    ];
    let setup = Setup { clients: 2, heal_ms: end_ms, end_ms };
    // With so long a lease, a client that waits for the expiry misses the deadline by far.
    setup.schedule(entries).with_lease(Lease { lease_ms: 20_000, ..LEASE }).with_latency_ms(MAX_LATENCY_MS)
}

/// Nobody wants the lock for minutes, and then two clients do. This finds timers that stop or slow down while the lock
/// is idle.
pub fn after_a_long_rest(draw: &mut Draw) -> Schedule {
    let at_ms = draw.random.random_range(400_000..=410_000);
    let entries =
        [hold(client(1), START_MS..10_000), hold(client(2), at_ms..at_ms + 600), acquire(client(1), at_ms + 100)];
    let setup = Setup { clients: 2, heal_ms: 0, end_ms: at_ms + 1_500 };
    // The run takes nearly the seven minutes allowed, and must not be longer than 80 leases.
    setup.schedule(entries).with_lease(Lease { lease_ms: 6_000, ..LEASE })
}

/// A few clients want the lock at about the same time, and hold it for random times. This finds a renewal that arrives
/// after the release, and takes the lock again.
pub fn turns(draw: &mut Draw) -> Schedule {
    const ROUNDS: u64 = 2;
    const ROUND_MS: u64 = 1_500;
    const END_MS: u64 = (ROUNDS + 1) * ROUND_MS;
    // `released_runs.txt` gives this scenario even indices from 0, and 7, 15 and 23 under `any_lease`. So only the
    // first run has no jitter, and about half of the others have the most that is allowed.
    let has_jitter = draw.index > 1;
    let is_jitter_mild = draw.index.is_multiple_of(4);
    let clients = draw.random.random_range(2..=4);
    let mut entries = Vec::new();
    for round in 0..ROUNDS {
        for nth in 1..=clients {
            let at_ms = START_MS + ROUND_MS * round + draw.random.random_range(0..100);
            let hold_ms = random_hold_ms(draw);
            entries.push(hold_and_write(client(nth), at_ms..at_ms + hold_ms, Writes(draw.random.random_range(0..=2))));
        }
    }
    if has_jitter {
        let up_to_ms = if is_jitter_mild { draw.random.random_range(20..HARMLESS_DELAY_MS) } else { HARMLESS_DELAY_MS };
        entries.push(fault(at(0).reorder_messages_for(up_to_ms, END_MS)));
    }
    Setup { clients, heal_ms: END_MS, end_ms: END_MS }.schedule(entries)
}

fn random_hold_ms(draw: &mut Draw) -> u64 {
    #[derive(Clone, Copy)]
    enum Release {
        AfterARenewal,
        AnyTime,
        AtOnce,
    }
    match draw.random.weighted(&[(2, Release::AfterARenewal), (1, Release::AnyTime), (1, Release::AtOnce)]) {
        // This assumes a client that renews four times per lease.
        Release::AfterARenewal => draw.random.random_range(1..=4) * LEASE_MS / 4 + draw.random.random_range(0..50),
        Release::AnyTime => draw.random.random_range(150..=1_200),
        Release::AtOnce => draw.random.random_range(0..50),
    }
}

/// A single client asks for the lock as soon as it has released it, about this many times. This finds a service that
/// makes the last holder wait, and request numbers that wrap around.
pub fn again_and_again(draw: &mut Draw, rounds: RangeInclusive<u64>) -> Schedule {
    let rounds = draw.random.random_range(rounds);
    let every_ms = draw.random.random_range(20..=40);
    // A message may overtake the one before, and then a retry is needed.
    const ROUND_WITH_RETRY_MS: u64 = 120;
    let end_ms = rounds * ROUND_WITH_RETRY_MS + 1_500;
    let round = |nth| acquire_and_release(client(1), START_MS + nth * every_ms);
    Setup { clients: 1, heal_ms: end_ms, end_ms }.schedule((0..rounds).map(round))
}

/// Messages are slow at first and then fast. So an old request of a client may arrive after it has had the lock and
/// released it, perhaps twice. Then another client wants the lock. This finds a lock that stays with a client which
/// does not want it.
pub fn late_and_then_quick(draw: &mut Draw) -> Schedule {
    const TURN_MS: u64 = 2_000;
    const TURNS: u64 = 3;
    let mut entries = Vec::new();
    for from_ms in (0..TURNS).map(|turn| turn * TURN_MS) {
        let span = Span::new(from_ms, from_ms + draw.random.random_range(100..=150));
        let late = [(client(1), service(), 60..=HARMLESS_DELAY_MS), (service(), client(1), 40..=HARMLESS_DELAY_MS)];
        entries.extend(late.map(|(from, to, by_ms)| {
            fault(Fault::SlowLink { from, to, by_ms: draw.random.random_range(by_ms), span })
        }));
        let times = draw.random.random_range(1..=2);
        entries.extend((0..times).map(|_| acquire_and_release(client(1), from_ms + 10)));
        entries.push(hold(client(2), from_ms + 400..from_ms + 500));
    }
    let setup = Setup { clients: 2, heal_ms: TURNS * TURN_MS, end_ms: TURNS * TURN_MS };
    setup.schedule(entries).with_latency_ms(MIN_LATENCY_MS)
}

/// Two clients hand the lock to each other repeatedly, in the worst case for a client that polls. Each message is as
/// late as allowed, except for the requests that can overtake the release and so come too early. This finds a client
/// that polls too seldom.
pub fn to_and_fro(draw: &mut Draw) -> Schedule {
    // Longer than the 500 ms that a handover may take, so each client has the lock before its release is due.
    const TURN_MS: u64 = 700;
    const TURNS: u64 = 16;
    let end_ms = TURNS * TURN_MS + 100;
    let mut entries =
        Vec::from([1, 2].map(|nth| fault(at(0).delay_link_for(service(), client(nth), HARMLESS_DELAY_MS, end_ms))));
    for turn in 0..TURNS {
        let nth = 1 + turn as usize % 2;
        let free_ms = turn * TURN_MS;
        let acquire_ms = free_ms.saturating_sub(draw.random.random_range(0..=400)).max(START_MS);
        entries.push(hold(client(nth), acquire_ms..free_ms + TURN_MS));
        let span = Span::new(free_ms + HARMLESS_DELAY_MS, free_ms + TURN_MS + 10);
        entries.push(fault(Fault::SlowLink { from: client(nth), to: service(), by_ms: HARMLESS_DELAY_MS, span }));
    }
    Setup { clients: 2, heal_ms: end_ms, end_ms }.schedule(entries).with_latency_ms(MAX_LATENCY_MS)
}

/// A release overtakes the holder's last messages, and another client asks just afterwards. Each hold is a little longer
/// than the one before, so that some release follows a renewal closely. This finds a service for which a renewal makes
/// its sender the holder again.
pub fn overtaken_renewal(_: &mut Draw) -> Schedule {
    const TURNS: u64 = 10;
    const TURN_MS: u64 = 2_500;
    // Longer than the 500 ms that a handover may take, so each client has the lock before its release is due.
    const MIN_HOLD_MS: u64 = 600;
    const STEP_MS: u64 = HARMLESS_DELAY_MS - MAX_ROUND_TRIP_MS;
    let mut entries = Vec::new();
    for turn in 0..TURNS {
        let from_ms = TIME_TO_GRANT_MS + turn * TURN_MS;
        let release_ms = from_ms + MIN_HOLD_MS + turn * STEP_MS;
        let slow_ms = release_ms - HARMLESS_DELAY_MS;
        let next_ms = release_ms + HARMLESS_DELAY_MS + MAX_ROUND_TRIP_MS;
        entries.push(hold(client(1), from_ms..release_ms));
        entries.push(fault(at(slow_ms).delay_link_for(client(1), service(), HARMLESS_DELAY_MS, HARMLESS_DELAY_MS)));
        entries.push(hold(client(2), next_ms..next_ms + MIN_HOLD_MS));
    }
    let end_ms = TIME_TO_GRANT_MS + TURNS * TURN_MS;
    Setup { clients: 2, heal_ms: end_ms, end_ms }.schedule(entries)
}

/// A client releases the lock as soon as it has it, and another one waits. Messages are as late as they may be, except for
/// the release, and for the waiter's requests up to some time. This finds a late retry that takes the released lock again,
/// and so keeps the waiter too long.
pub fn overtaken_retry(draw: &mut Draw) -> Schedule {
    // A service may wait for a lease after its first boot.
    const FROM_MS: u64 = 2 * LEASE_MS;
    const END_MS: u64 = FROM_MS + 2 * LEASE_MS;
    const LATE_MS: u64 = HARMLESS_DELAY_MS + MAX_LATENCY_MS;
    let grant_late_ms = draw.random.random_range(1..=HARMLESS_DELAY_MS);
    let granted_ms = FROM_MS + LATE_MS + MAX_LATENCY_MS + grant_late_ms;
    let released_ms = granted_ms + MAX_LATENCY_MS;
    let waiter_ms = FROM_MS + LATE_MS + draw.random.random_range(0..2 * LATE_MS);
    // The lock is free again when the retry, its grant and another release have arrived.
    let waiter_late_ms = granted_ms + draw.random.random_range(2 * LATE_MS..3 * LATE_MS);
    let late = |from, to, by_ms, span_ms: Range<u64>| {
        fault(at(span_ms.start).delay_link_for(from, to, by_ms, span_ms.end - span_ms.start))
    };
    let entries = [
        acquire_and_release(client(1), FROM_MS),
        acquire_and_release(client(2), waiter_ms),
        late(client(1), service(), HARMLESS_DELAY_MS, FROM_MS..granted_ms),
        late(service(), client(1), grant_late_ms, FROM_MS..granted_ms),
        late(client(1), service(), HARMLESS_DELAY_MS, released_ms..END_MS),
        late(service(), client(1), HARMLESS_DELAY_MS, granted_ms + 1..END_MS),
        late(client(2), service(), HARMLESS_DELAY_MS, waiter_late_ms..END_MS),
        late(service(), client(2), HARMLESS_DELAY_MS, FROM_MS..END_MS),
    ];
    Setup { clients: 2, heal_ms: END_MS, end_ms: END_MS }.schedule(entries).with_latency_ms(MAX_LATENCY_MS)
}

/// A release overtakes the holder's last renewal, and another client waits. All other messages are as late
/// as they may be, except for some of the waiter's retries. This finds a service that takes the renewal for a new request,
/// so that the lock makes a detour through its last holder.
pub fn renewal_after_the_release(draw: &mut Draw) -> Schedule {
    const END_MS: u64 = TIME_TO_GRANT_MS + 2 * LEASE_MS;
    const LATE_MS: u64 = HARMLESS_DELAY_MS + MAX_LATENCY_MS;
    // A short hold makes it the first renewal that the service has ever seen.
    let release_ms = TIME_TO_GRANT_MS + draw.random.random_range(2 * LATE_MS..LEASE_MS * 2 / 3);
    let waiter_ms = draw.random.random_range(TIME_TO_GRANT_MS + MAX_ROUND_TRIP_MS..release_ms);
    // The lock is free again when the renewal, its grant and another release have arrived.
    let waiter_late_ms = release_ms + 3 * LATE_MS - MAX_LATENCY_MS;
    let late = |from, to, span_ms: Range<u64>| {
        fault(at(span_ms.start).delay_link_for(from, to, HARMLESS_DELAY_MS, span_ms.end - span_ms.start))
    };
    let entries = [
        hold(client(1), TIME_TO_GRANT_MS..release_ms),
        acquire(client(2), waiter_ms),
        late(client(1), service(), release_ms - HARMLESS_DELAY_MS..release_ms),
        late(client(1), service(), release_ms + 1..END_MS),
        late(client(2), service(), release_ms..release_ms + HARMLESS_DELAY_MS),
        late(client(2), service(), waiter_late_ms..END_MS),
        late(service(), client(1), release_ms..END_MS),
        late(service(), client(2), release_ms..END_MS),
    ];
    Setup { clients: 2, heal_ms: END_MS, end_ms: END_MS }.schedule(entries).with_latency_ms(MAX_LATENCY_MS)
}
