//! Scenarios in which duplicates of old messages between a client and the lock service arrive late. They must not take
//! the lock from its holder, or give it to a second client.
//!
//! `duplicate` repeats the `nth` message on a link. All times are in milliseconds, and small offsets only put
//! events in order.

use harness::exercise::Draw;
use harness::simulation::{at, message};
use rand::RngExt;
use sim::Pick;

use super::super::world::nodes::{LEASE, LEASE_MS, Lease, SERVERS, client, service};
use super::building_blocks::*;
use super::mixed::{self, Clocks};

/// A client releases the lock, and then it or another one acquires it. Duplicates of the first messages arrive much
/// later, and the service may be down for a moment. This finds an old release or renewal that is applied to the new
/// acquisition.
pub fn late_messages(draw: &mut Draw) -> Schedule {
    const RELEASE_MS: u64 = 700;
    const END_MS: u64 = 5_000;
    let mut cases = draw.cases();
    let next_holder = cases.next(&[1, 2]);
    let service_restarts = cases.next(&[false, true]);
    // The first five runs duplicate only a request, so their failures are easier to read. Later ones add two answers.
    let duplicates = if draw.index > 4 { 3 } else { 1 };

    let mut duplicate = |from, to| {
        let range_ms = if draw.random.random_bool(0.5) { LEASE_MS * 3 / 4..=LEASE_MS } else { 300..=MAX_DELAY_MS };
        let after_ms = draw.random.random_range(range_ms);
        let nth = draw.random.random_range(1..=8);
        fault(at(0).duplicate(message(from, to, nth), after_ms))
    };
    let late = [duplicate(client(1), service()), duplicate(service(), client(1)), duplicate(service(), client(1))];
    let mut entries = vec![
        hold(client(1), START_MS..RELEASE_MS),
        hold(client(next_holder), RELEASE_MS + 50..RELEASE_MS + MAX_DELAY_MS),
        acquire(client(3), RELEASE_MS + 100),
    ];
    entries.extend(late.into_iter().take(duplicates));
    if service_restarts {
        let at_ms = draw.random.random_range(800..=1_500);
        let down_ms = draw.random.random_range(1..=LEASE_MS / 10);
        entries.push(fault(at(at_ms).crash_for(service(), down_ms)));
        // Messages that the first client sent as the holder arrive around the service's restart, before any other
        // message.
        let arrival_ms = at_ms + down_ms + draw.random.random_range(0..=100);
        let sent_ms = draw.random.random_range(250..=650);
        entries.push(fault(at(50).delay_link_for(client(1), service(), arrival_ms - sent_ms, RELEASE_MS - 10 - 50)));
    }
    Setup { clients: 3, heal_ms: END_MS, end_ms: END_MS }.schedule(entries)
}

/// Each renewal and each answer arrives again when the lease that it gave is nearly over. The delays are less than a
/// round trip apart, so some duplicate leaves the holder no time to renew. This finds a client that lets an old answer
/// shorten its lease.
pub fn stale_renewals(draw: &mut Draw) -> Schedule {
    const STEP_MS: u64 = 12;
    // In these steps, the delays go from about a whole lease down to three quarters of it.
    const DUPLICATES: u32 = 22;
    let max_ms = LEASE_MS + 2 * STEP_MS - draw.random.random_range(0..STEP_MS);
    let mut entries = vec![acquire(client(1), START_MS)];
    for (from, to) in [(client(1), service()), (service(), client(1))] {
        let duplicate = |nth| fault(at(0).duplicate(message(from, to, nth), max_ms - STEP_MS * u64::from(nth)));
        entries.extend((1..=DUPLICATES).map(duplicate));
    }
    Setup { clients: 1, heal_ms: 7_000, end_ms: 7_000 }.schedule(entries).with_latency_ms(MAX_LATENCY_MS)
}

/// A client waits for the lock. Its first request arrives again when most of a lease has passed, just after the holder's
/// release. This finds a client that accepts a grant for that old request, with no time left to renew it.
pub fn stale_request_of_a_waiter(draw: &mut Draw) -> Schedule {
    // A service may wait for a lease after its first boot.
    const WAITS_FROM_MS: u64 = 2 * LEASE_MS;
    // A client takes a margin off its lease, so the end of that lies anywhere in the second half.
    let left_ms = 25 * draw.case(&Vec::from_iter(1..=18)) + draw.random.random_range(0..MAX_LATENCY_MS);
    let after_ms = LEASE_MS - left_ms;
    let end_ms = WAITS_FROM_MS + 3 * LEASE_MS;
    let entries = [
        hold(client(1), START_MS..WAITS_FROM_MS + after_ms - 1),
        acquire(client(2), WAITS_FROM_MS),
        fault(at(0).duplicate(message(client(2), service(), 1), after_ms)),
    ];
    Setup { clients: 2, heal_ms: end_ms, end_ms }.schedule(entries).with_latency_ms(MAX_LATENCY_MS)
}

/// A holder restarts within its lease, and asks again when its wall clock shows the same time as at its first request.
/// This finds a request that is named after the wall clock, so that the service grants the same token again.
pub fn same_wall_clock_again(draw: &mut Draw) -> Schedule {
    const FIRST_MS: u64 = 2 * LEASE_MS;
    let later_ms = draw.random.random_range(LEASE_MS / 4..LEASE_MS / 2);
    let end_ms = FIRST_MS + later_ms + TIME_TO_GRANT_MS;
    let entries = [
        acquire(client(1), FIRST_MS),
        fault(at(FIRST_MS + later_ms - 10).crash_for(client(1), 5)),
        fault(at(FIRST_MS + later_ms - 8).jump_clock(client(1), -(later_ms as i64))),
        acquire(client(1), FIRST_MS + later_ms),
    ];
    Setup { clients: 1, heal_ms: end_ms, end_ms }.schedule(entries)
}

/// Duplicates from a client's first acquisition arrive 256 acquisitions later. This finds messages that are matched by
/// a number of one byte.
pub fn wrap_around() -> Schedule {
    let links = [(client(1), service()), (service(), client(1))];
    let duplicate = |(from, to)| (1..=3).map(move |nth| fault(at(0).duplicate(message(from, to, nth), MAX_DELAY_MS)));
    let entries = (0..256)
        .map(|_| acquire_and_release(client(1), START_MS))
        .chain([acquire(client(1), START_MS), acquire(client(2), MAX_DELAY_MS - 100)]);
    // The run goes on for more than a lease after the duplicates arrive, so that a lost lock shows.
    let setup = Setup { clients: 2, heal_ms: 5_200, end_ms: 5_200 };
    setup.schedule(entries.chain(links.into_iter().flat_map(duplicate))).with_latency_ms(MIN_LATENCY_MS)
}

/// A client releases the lock, restarts, and asks again as long after its boot as the first time. Duplicates of all
/// earlier messages arrive while it has the lock again, or while it waits for another holder. In some runs the service
/// restarts instead, after two earlier acquisitions. This finds request ids that repeat after a restart.
pub fn from_before_a_restart(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario the remainders 0, 1, 4, 5 and 6. So the service restarts in two runs of
    // five, and the rival is first in one.
    let service_restarts = matches!(draw.index % 8, 4 | 6);
    let is_rival_first = draw.index % 8 == 1;
    // A service may wait for a lease after its first boot.
    let acquire_ms = draw.random.pick(&[START_MS, 3 * LEASE_MS / 2]);
    let release_ms = acquire_ms + 50;
    let reboot_ms = release_ms + 50;
    let again_ms = reboot_ms + acquire_ms;
    let mut entries = vec![hold(client(1), acquire_ms..release_ms)];
    if service_restarts {
        entries.push(hold(client(1), release_ms + 5..release_ms + 35));
        entries.push(fault(at(again_ms + 40).crash_for(service(), draw.random.pick(&[1, 50]))));
    } else {
        entries.push(fault(at(reboot_ms - 5).crash_for(client(1), 5)));
    }
    let rival_ms = if is_rival_first { release_ms + 10 } else { again_ms + 30 };
    entries.extend([acquire(client(1), again_ms), acquire(client(2), rival_ms)]);
    for (from, to) in [(client(1), service()), (service(), client(1))] {
        for nth in 1..=4 {
            let after_ms = acquire_ms + draw.random.pick(&[100, 200, 300, 800]) + draw.random.random_range(0..100);
            entries.push(fault(at(0).duplicate(message(from, to, nth), after_ms)));
        }
    }
    Setup { clients: 2, heal_ms: again_ms + 2 * LEASE_MS, end_ms: again_ms + 2 * LEASE_MS }.schedule(entries)
}

/// The service does not hear that an acquisition is over: the client crashes, its release is lost, or its lease ends.
/// When the client has the lock again, the service restarts, and duplicates of old messages are the first to arrive.
/// This finds a restarted service that lets an old request replace the current acquisition.
pub fn never_given_back(draw: &mut Draw) -> Schedule {
    #[derive(Clone, Copy)]
    enum Ending {
        Crash,
        LostRelease,
        Expiry,
    }
    const OVER_MS: u64 = 300;
    const RECONNECTED_MS: u64 = OVER_MS + LEASE_MS + 200;
    let node = client(1);
    let (ending, again_ms) = match draw.case(&[Ending::Crash, Ending::LostRelease, Ending::Expiry]) {
        Ending::Crash => (fault(at(OVER_MS).crash_for(node, 5)), OVER_MS + 10),
        Ending::LostRelease => {
            let loss = fault(at(OVER_MS - 5).block_for(&[node], &[service()], 35));
            ([release(node, OVER_MS), loss].concat(), OVER_MS + 40)
        }
        Ending::Expiry => (fault(at(OVER_MS).isolate_for(node, RECONNECTED_MS - OVER_MS)), RECONNECTED_MS),
    };
    // Late enough for most designs to grant the lock again, and early enough for a duplicate within `MAX_DELAY_MS`.
    let back_ms = draw.random.random_range(2_800..=3_700);
    let restart = fault(at(back_ms - 20).crash_for(service(), 20));
    let mut entries = vec![
        acquire(client(1), START_MS),
        ending,
        acquire(client(1), again_ms),
        restart,
        acquire(client(2), back_ms + 100),
    ];
    for (from, to) in [(node, service()), (service(), node)] {
        // Each is delayed from about the time at which it was sent to the restart.
        let second_sent_ms = draw.random.random_range(20..=280);
        entries.push(fault(at(0).duplicate(message(from, to, 1), back_ms - START_MS)));
        entries.push(fault(at(0).duplicate(message(from, to, 2), back_ms - second_sent_ms)));
    }
    let lease = Lease { drift_ppm: draw.random.pick(&[0, MAX_DRIFT_PPM]), kept_from_ms: again_ms, ..LEASE };
    entries.extend(mixed::clock_faults(draw, SERVERS + 1, lease, Clocks::Any, &[OVER_MS + 2]).into_iter().map(fault));
    Setup { clients: 2, heal_ms: back_ms + 1_300, end_ms: back_ms + 1_300 }.schedule(entries).with_lease(lease)
}
