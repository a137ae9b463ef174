//! Scenarios in which a holder loses its lease, while messages are slow and clocks drift. It must stop considering
//! itself the holder before the service grants the lock again, and it must report the loss.
//!
//! The first client is the holder, and the second is its rival. With `is_rival_late`, the rival's request is held back
//! until just before the holder's lease ends. All times are in milliseconds.

use std::ops::RangeInclusive;

use harness::exercise::Draw;
use harness::simulation::{at, message};
use rand::RngExt;
use sim::{Fault, Pick, Span, When};

use super::super::world::nodes::{LEASE, LEASE_MS, Lease, client, service};
use super::building_blocks::*;
use super::mixed::{self, LastMoment, Obstacle};

const NO_DRIFT_PPM: u64 = 0;
const LARGE_DRIFTS_PPM: RangeInclusive<u64> = 20_000..=MAX_DRIFT_PPM;

/// Delays that use up much of the usual lease, but not all of it.
const LONG_DELAYS_MS: RangeInclusive<u64> = 300..=900;

/// The holder is partitioned while another client waits. This finds a client that keeps the lock without a renewal.
pub fn holder_cut_off(draw: &mut Draw) -> Schedule {
    cut_off(draw.random.random_range(30..=LEASE_MS), [])
}

/// An acquisition stalls in its first, second or third round trip: the answer is lost, and the service is paused until
/// the lease is over. Then it finds the requests of that client and of a rival, with either of them in front. This
/// finds a service that acts on an earlier finding that the lock was free.
pub fn half_granted(draw: &mut Draw) -> Schedule {
    let completed_round_trips = draw.case(&[0, 1, 2]);
    // The first client is reconnected 300 ms before the service resumes. The rival asks before that, or after it.
    let rival_lead_ms = draw.case(&[350, 15]);
    // A service may wait for a lease after its first boot.
    let acquire_ms = 3 * LEASE_MS / 2;
    // Every message takes `MAX_LATENCY_MS`, so the next request is halfway to the service at this time.
    let unanswered_ms = acquire_ms + completed_round_trips * MAX_ROUND_TRIP_MS + MAX_LATENCY_MS / 2;
    let span = Span::new(unanswered_ms + MAX_LATENCY_MS, unanswered_ms + draw.random.random_range(1_300..=1_600));
    let rival_ms = span.until_ms - rival_lead_ms;
    let entries = [
        acquire(client(1), acquire_ms),
        fault(at(unanswered_ms).block_for(&[service()], &[client(1)], span.from_ms - unanswered_ms)),
        fault(at(span.from_ms).isolate_for(client(1), span.until_ms - 300 - span.from_ms)),
        fault(Fault::Pause { node: service(), span }),
        acquire(client(1), span.until_ms - 200),
        acquire(client(2), rival_ms),
    ];
    let setup = Setup { clients: 2, heal_ms: span.until_ms, end_ms: span.until_ms + 3 * LEASE_MS / 2 };
    setup.schedule(entries).with_latency_ms(MAX_LATENCY_MS)
}

/// The holder is partitioned, and so many clients wait that one of them asks at any moment. In the third run, clocks
/// drift. This finds a service that grants the lock a few milliseconds too early.
pub fn crowd(draw: &mut Draw) -> Schedule {
    let drift_ppm = if draw.index == 2 { MAX_DRIFT_PPM } else { NO_DRIFT_PPM };
    let isolated_ms = draw.random.random_range(200..=LEASE_MS);
    cut_off_in_a_crowd(isolated_ms, drift_ppm, Vec::new())
}

/// Like [`crowd`], and the service restarts during the partition. This finds a service that waits too briefly after its
/// boot.
pub fn crowd_and_a_restart(draw: &mut Draw) -> Schedule {
    let isolated_ms = draw.random.random_range(200..=LEASE_MS);
    cut_off_in_a_crowd(isolated_ms, NO_DRIFT_PPM, random_restart(service(), When::At(isolated_ms + 150), 10, draw))
}

/// The holder is partitioned from `isolated_ms` on while 12 clients wait, and `more` happens as well. Messages are as
/// fast as possible, and clocks drift as much as the configuration allows, so there is no margin.
fn cut_off_in_a_crowd(isolated_ms: u64, drift_ppm: u64, more: Entries) -> Schedule {
    let end_ms = isolated_ms + 2 * LEASE_MS;
    // The 12 clients ask over about 100 ms, so that their retries are out of step.
    const STAGGER_MS: u64 = 8;
    let waiting = (2..=MAX_CLIENTS).map(|nth| acquire(client(nth), isolated_ms + STAGGER_MS * nth as u64));
    let entries = [acquire(client(1), START_MS), fault(at(isolated_ms).isolate_for(client(1), end_ms - isolated_ms))]
        .into_iter()
        .chain(worst_drifts(drift_ppm).map(fault));
    let lease = Lease { drift_ppm, ..LEASE };
    let setup = Setup { clients: MAX_CLIENTS, heal_ms: end_ms, end_ms };
    setup.schedule(waiting.chain(entries).chain([more])).with_lease(lease).with_latency_ms(MIN_LATENCY_MS)
}

/// The holder is partitioned from `from_ms` on while another client waits, and these faults happen as well.
fn cut_off<const N: usize>(from_ms: u64, faults: [Fault; N]) -> Schedule {
    let until_ms = from_ms + 2 * LEASE_MS;
    // By then the other client must have the lock, however long the service waits to be sure.
    let end_ms = until_ms + TIME_TO_GRANT_MS;
    let entries = [
        acquire(client(1), START_MS),
        acquire(client(2), from_ms + LEASE_MS / 2),
        fault(at(from_ms).isolate_for(client(1), until_ms - from_ms)),
    ];
    Setup { clients: 2, heal_ms: end_ms, end_ms }.schedule(entries.into_iter().chain(faults.map(fault)))
}

/// The last answers of the service before the holder is partitioned are delayed. This finds a renewed lease that is
/// counted from the answer, and not from the request.
pub fn last_answers_slow(draw: &mut Draw) -> Schedule {
    let from = service();
    let to = client(1);
    let by_ms = draw.random.random_range(LONG_DELAYS_MS);
    let isolated_ms = draw.random.random_range(400..=LEASE_MS);
    let span = Span::new(isolated_ms - draw.random.random_range(100..=300), isolated_ms);
    cut_off(isolated_ms, [Fault::SlowLink { from, to, by_ms, span }])
}

/// One answer of the service to the holder is delayed: the first, or one of the next. This finds a client that matches
/// a late answer with a newer request.
pub fn one_answer_slow(draw: &mut Draw) -> Schedule {
    let from = service();
    let to = client(1);
    let by_ms = draw.random.random_range(LONG_DELAYS_MS);
    // One run in three: `released_runs.txt` gives this scenario the indices 0, 1 and 4 of every six.
    let is_a_later_answer = draw.index % 6 == 1;
    let nth = if is_a_later_answer { draw.random.random_range(2..=4) } else { 1 };
    cut_off(draw.random.random_range(30..=LEASE_MS), [at(0).delay(message(from, to, nth), by_ms)])
}

/// Draws a delay and discards it. Without this draw, a replay token would lead to a different run.
pub fn with_spare_draw(scenario: impl Fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| {
        let _: u64 = draw.random.random_range(LONG_DELAYS_MS);
        scenario(draw)
    }
}

/// All answers to the holder are about as late as the contract allows, under a lease that is long enough for that. Then
/// its requests are lost, and another client asks in the last moment of the lease. This finds a client that assumes a
/// bound on the round trip.
pub fn slowest_answers(draw: &mut Draw) -> Schedule {
    let lease_ms = draw.random.random_range(10_000..=20_000);
    let by_ms = draw.random.random_range(MAX_DELAY_MS - 500..=MAX_DELAY_MS);
    // A service may wait for a lease after its first boot, and a grant may take two round trips.
    let acquire_ms = 3 * lease_ms / 2;
    let isolated_ms = acquire_ms + 2 * by_ms + 200;
    // The last delayed answer has arrived by then, so the end of the holder's lease is final.
    let rival_ms = isolated_ms + by_ms + 50;
    let end_ms = isolated_ms + by_ms + lease_ms;
    let late = fault(at(0).delay_link_for(service(), client(1), by_ms, end_ms));
    let entries = [
        acquire(client(1), acquire_ms),
        late,
        fault(at(isolated_ms).block_for(&[client(1)], &[service()], end_ms - isolated_ms)),
        acquire(client(2), rival_ms),
    ];
    let setup = Setup { clients: 2, heal_ms: end_ms, end_ms };
    setup.schedule(entries).with_lease(Lease { lease_ms, is_rival_late: true, ..LEASE })
}

/// A duplicate of an answer of the service reaches a client that has crashed and wants the lock again, or has it. This
/// finds a client that takes a grant from before its crash for a new one.
pub fn answers_to_the_dead(draw: &mut Draw) -> Schedule {
    let at_ms = draw.random.random_range(1_000..=2_500);
    let nth = draw.random.random_range(3..=8);
    let after_ms = draw.random.random_range(600..=2_500);
    let isolated_ms = at_ms + draw.random.random_range(1_000..=1_800);
    let end_ms = at_ms + 3_500;
    let entries = [
        acquire(client(1), START_MS),
        fault(at(at_ms).crash_for(client(1), 5)),
        acquire(client(1), at_ms + 20),
        acquire(client(2), at_ms + 40),
        fault(at(0).duplicate(message(service(), client(1), nth), after_ms)),
        fault(at(isolated_ms).isolate_for(client(1), end_ms - isolated_ms)),
    ];
    Setup { clients: 2, heal_ms: end_ms, end_ms }.schedule(entries)
}

/// A rival asks in the [last moment](mixed::last_moment) of a lease, and all clocks are right. This finds a service
/// whose lease ends a little before that of its holder.
pub fn last_moment(draw: &mut Draw, obstacles: &[Obstacle]) -> Schedule {
    mixed::last_moment(draw, LastMoment { obstacles, drift_ppm: 0, service_restarts: 0 })
}

/// Like [`last_moment`], and the service restarts during the lease. This finds a client that misjudges the end of a
/// lease which it got only after retries.
pub fn last_moment_and_a_restart(draw: &mut Draw) -> Schedule {
    mixed::last_moment(draw, LastMoment { obstacles: &[Obstacle::LostAnswers], drift_ppm: 0, service_restarts: 1 })
}

/// Like [`last_moment`], but clocks drift as much as allowed. This finds a margin that covers the drift of only one of
/// the two clocks.
pub fn drifts(draw: &mut Draw, obstacles: &[Obstacle]) -> Schedule {
    let has_max_drift = draw.case(&[true, false]);
    let drift_ppm = if has_max_drift { MAX_DRIFT_PPM } else { draw.random.random_range(LARGE_DRIFTS_PPM) };
    mixed::last_moment(draw, LastMoment { obstacles, drift_ppm, service_restarts: 0 })
}

/// Clocks drift during a very long lease, and nobody crashes. This finds a margin that is fixed, or rounded down to
/// nothing.
pub fn drifts_in_the_longest_lease(draw: &mut Draw) -> Schedule {
    // This number is not used, but replay tokens depend on its draw.
    let _: u64 = draw.random.random_range(LARGE_DRIFTS_PPM);
    longest_lease(draw, Vec::new())
}

/// The lease is so long that a small drift matters, or a large one amounts to seconds. `more` happens as well.
pub fn longest_lease(draw: &mut Draw, more: Entries) -> Schedule {
    let is_drift_small = draw.case(&[true, false]);
    let lease_ms = if is_drift_small { MAX_LEASE_MS } else { MAX_LEASE_MS / 4 };
    // A drift below 1,000 ppm becomes zero if it is rounded down to thousandths, but is 280 to 400 ms of this lease.
    let drift_ppm = if is_drift_small { draw.random.random_range(700..1_000_u32).into() } else { MAX_DRIFT_PPM };
    let lease = Lease { lease_ms, drift_ppm, is_rival_late: true, ..LEASE };
    let lease_on_a_slow_clock_ms = lease_ms * 1_000_000 / (1_000_000 - drift_ppm);
    let end_ms = lease_on_a_slow_clock_ms + 2_000;
    let entries = [
        acquire(client(1), START_MS),
        acquire(client(2), 200),
        fault(at(100).isolate_for(client(1), end_ms - 100)),
        more,
    ];
    let setup = Setup { clients: 2, heal_ms: end_ms, end_ms };
    setup.schedule(entries.into_iter().chain(worst_drifts(drift_ppm).map(fault))).with_lease(lease)
}

/// How a holder loses touch with the service.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Disconnection {
    /// The holder is partitioned.
    Partition,
    /// The holder is paused, and has nothing to write.
    Pause,
    /// The service is down.
    ServiceDown,
    /// The holder is paused, and a waiting client restarts.
    PauseAndRestart,
    /// The service is down, and the holder is asked to write in the very millisecond in which its lease ends.
    ServiceDownAndLastWrite,
}

/// A holder loses touch with the service, and nobody crashes. This finds writes that are sent, or left unanswered,
/// after the end of the lease.
pub fn cuts(draw: &mut Draw) -> Schedule {
    out_of_touch(draw, &[Disconnection::Partition, Disconnection::Pause])
}

/// A holder loses touch with the service, and the service or another client restarts. This finds a client that still
/// writes in the millisecond in which its lease ends.
pub fn cuts_and_restarts(draw: &mut Draw) -> Schedule {
    out_of_touch(
        draw,
        &[Disconnection::ServiceDown, Disconnection::PauseAndRestart, Disconnection::ServiceDownAndLastWrite],
    )
}

/// A holder loses touch with the service in any way. This finds a `Lost` that is missing, late or repeated.
pub fn any_cuts(draw: &mut Draw) -> Schedule {
    let kinds = [
        Disconnection::Partition,
        Disconnection::Pause,
        Disconnection::ServiceDown,
        Disconnection::PauseAndRestart,
        Disconnection::ServiceDownAndLastWrite,
    ];
    out_of_touch(draw, &kinds)
}

/// The holder is out of touch for longer than its lease, in each of these ways in turn. In most runs it is asked to
/// write all the time.
fn out_of_touch(draw: &mut Draw, kinds: &[Disconnection]) -> Schedule {
    let kind = draw.case(kinds);
    let from_ms = draw.random.random_range(60..=900);
    let until_ms = from_ms + draw.random.random_range(1_300..=2_500);
    let failure = match kind {
        Disconnection::Partition => fault(at(from_ms).isolate_for(client(1), until_ms - from_ms)),
        Disconnection::Pause | Disconnection::PauseAndRestart => {
            fault(at(from_ms).pause_for(client(1), until_ms - from_ms))
        }
        Disconnection::ServiceDown | Disconnection::ServiceDownAndLastWrite => {
            fault(at(from_ms).crash_for(service(), until_ms - from_ms))
        }
    };
    // A client with nothing to write may be asked to release the lock when its lease is over, before it has said so.
    let first = if kind == Disconnection::Pause {
        hold(client(1), START_MS..1_900)
    } else {
        hold_and_write(client(1), START_MS..4_000, Writes(20))
    };
    let rival_writes =
        u64::from(matches!(kind, Disconnection::PauseAndRestart | Disconnection::ServiceDownAndLastWrite));
    let mut entries = vec![first, hold_and_write(client(2), 300..700, Writes(rival_writes)), failure];
    if kind == Disconnection::PauseAndRestart {
        // A client that crashed while it waited for the lock must not ask for it again by itself.
        let crash_ms = draw.random.random_range(310..=900);
        entries.push(fault(at(crash_ms).crash_for(client(2), draw.random.random_range(1..=100))));
    }
    // `is_to_the_last` holds a write back until the lease ends. With only the service down, it would reach the storage.
    let lease = Lease { is_to_the_last: kind == Disconnection::ServiceDownAndLastWrite, ..LEASE };
    Setup { clients: 2, heal_ms: 3_500, end_ms: 4_000 }.schedule(entries).with_lease(lease)
}

/// A client's requests are lost after four round trips, then after three, two and one. So however many an acquisition
/// takes, one lease ends without any renewal. Leases are long, so that no other timer notices the end by chance. This
/// finds a client that sets the timer for the end only at a renewal.
pub fn never_renewed(draw: &mut Draw) -> Schedule {
    let lease_ms = draw.random.random_range(8_000..=16_000);
    let mut entries = Vec::new();
    let mut end_ms = 0;
    for round_trips in (1..=4).rev() {
        // The lock is free by then, also if the service waits after its boot or after a lease.
        let at_ms = end_ms + 3 * lease_ms / 2;
        end_ms = at_ms + lease_ms + 500;
        // The last answer is halfway to the client then, so the next request is the first to be lost.
        let lost_from_ms = at_ms + round_trips * MAX_ROUND_TRIP_MS - MAX_LATENCY_MS / 2;
        entries.extend([
            acquire(client(1), at_ms),
            fault(at(lost_from_ms).block_for(&[client(1)], &[service()], end_ms - lost_from_ms)),
        ]);
    }
    let lease = Lease { lease_ms, drift_ppm: draw.random.random_range(LARGE_DRIFTS_PPM), ..LEASE };
    Setup { clients: 1, heal_ms: end_ms, end_ms }.schedule(entries).with_lease(lease).with_latency_ms(MAX_LATENCY_MS)
}

/// The holder sees a renewal only around the end of its lease: the answer is slow, or the holder is paused meanwhile.
/// This finds a renewal that revives a lease which is over.
pub fn late_renewals(draw: &mut Draw) -> Schedule {
    const ROUNDS: u64 = 4;
    const ROUND_MS: u64 = 2_200;
    let is_answer_slow = draw.case(&[true, false]);
    let mut entries = Vec::new();
    let end_ms = ROUNDS * ROUND_MS;
    for at_ms in (START_MS..end_ms).step_by(ROUND_MS as usize) {
        let from_ms = at_ms + draw.random.random_range(100..=400);
        let late_ms = draw.random.random_range(500..LEASE_MS);
        entries.push(acquire(client(1), at_ms));
        if is_answer_slow {
            entries.push(fault(at(from_ms).delay_link_for(service(), client(1), late_ms, LEASE_MS)));
        } else {
            // The service answers just when the holder stops. So the answers wait in front of the holder's timers. A
            // holder that renews at least twice per lease has a renewal waiting after 500 ms. It resumes 1,000 to
            // 1,250 ms after the service stopped, when its old lease is over.
            let turn_ms = from_ms + 500;
            let until_ms = from_ms + 750 + late_ms / 2;
            entries.extend([
                fault(at(from_ms).pause_for(service(), turn_ms - from_ms)),
                fault(at(turn_ms).pause_for(client(1), until_ms - turn_ms)),
            ]);
        }
    }
    Setup { clients: 1, heal_ms: end_ms, end_ms }.schedule(entries)
}

/// How a lease runs out.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Expiry {
    /// The holder is paused.
    Pause,
    /// The holder is partitioned.
    Partition,
    /// The holder is partitioned, and is asked to write meanwhile.
    PartitionWithAWrite,
    /// The holder is partitioned, and is sometimes asked to write meanwhile.
    PartitionWithRareWrites,
}

/// A client that seldom writes loses five leases of a random length. This finds a client that checks the end of its
/// lease too seldom.
pub fn lapses(draw: &mut Draw) -> Schedule {
    let drift_ppm = draw.random.weighted(&[(1, LEASE.drift_ppm), (2, MAX_DRIFT_PPM)]);
    let lease_ms = draw.random.random_range(1_000..=4_000);
    let rounds = 5;
    lose_leases(draw, Lease { lease_ms, drift_ppm, ..LEASE }, rounds, Expiry::PartitionWithRareWrites)
}

/// A client loses one very long lease. This finds a `Lost` whose delay grows with the lease.
pub fn longest_lapses(draw: &mut Draw) -> Schedule {
    let expiry = draw.case(&[Expiry::PartitionWithAWrite, Expiry::Partition, Expiry::Pause]);
    let drift_ppm = draw.random.weighted(&[(1, LEASE.drift_ppm), (2, MAX_DRIFT_PPM)]);
    let lease_ms = if expiry == Expiry::Partition { MAX_LEASE_MS } else { draw.random.random_range(50_000..=200_000) };
    let rounds = 1;
    lose_leases(draw, Lease { lease_ms, drift_ppm, ..LEASE }, rounds, expiry)
}

/// A client loses this many leases, one after another. A large drift shortens their usable part. Each time, a different
/// part of the lease is over when the grant arrives.
fn lose_leases(draw: &mut Draw, lease: Lease, rounds: usize, expiry: Expiry) -> Schedule {
    /// A little less than the longest run that the contract allows.
    const MAX_ROUND_MS: u64 = 415_000;
    let lease_ms = lease.lease_ms;
    let mut entries = Vec::new();
    let mut at_ms = START_MS;
    for _ in 0..rounds {
        let from_ms = at_ms + draw.random.random_range(100..=lease_ms.min(MAX_ROUND_MS - lease_ms));
        // The fault outlasts the lease, and the 200 ms within which the client must report the loss.
        let until_ms = from_ms + lease_ms + 300;
        let late =
            fault(at(at_ms).delay_link_for(service(), client(1), draw.random.random_range(0..=250), until_ms - at_ms));
        let for_ms = until_ms - from_ms;
        let disconnection = if expiry == Expiry::Pause {
            at(from_ms).pause_for(client(1), for_ms)
        } else {
            at(from_ms).isolate_for(client(1), for_ms)
        };
        entries.extend([acquire(client(1), at_ms), late, fault(disconnection)]);
        // The retries of an open write would hide a late timer for the end of the lease.
        let has_write = match expiry {
            Expiry::Pause | Expiry::Partition => false,
            Expiry::PartitionWithAWrite => true,
            Expiry::PartitionWithRareWrites => draw.random.random_bool(0.3),
        };
        // The contract lets no fault keep a write waiting for longer than `MAX_WAIT_MS`.
        let write_ms = (from_ms + 10).max(until_ms.saturating_sub(MAX_WAIT_MS));
        entries.extend(has_write.then(|| write(client(1), write_ms)));
        at_ms = until_ms + 10;
    }
    Setup { clients: 1, heal_ms: at_ms, end_ms: at_ms + 100 }.schedule(entries).with_lease(lease)
}
