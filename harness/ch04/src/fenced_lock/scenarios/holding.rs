//! Scenarios in which a client holds the lock for several leases, and must keep it by renewing. Meanwhile clocks drift
//! and jump, and other nodes crash. The second client is a rival that waits for the lock. All times are in
//! milliseconds.

use std::ops::RangeInclusive;

use harness::exercise::Draw;
use harness::processes::variety::{self, any_network};
use harness::simulation::at;
use rand::RngExt;
use sim::{Pick, When};

use super::super::world::nodes::{LEASE, LEASE_MS, Lease, client, service, storage};
use super::building_blocks::*;

/// Leases whose milliseconds don't fit into 16 bits.
const LONG_LEASES_MS: RangeInclusive<u64> = 70_000..=100_000;

/// How long a client holds the lock, and what happens meanwhile.
#[derive(Clone, Copy)]
struct LongHold {
    lease_ms: u64,
    /// For how many leases the lock is held.
    leases: u64,
    /// How many clients there are. If there are more than two, the last one is the holder.
    clients: usize,
    is_storage_down: bool,
    service_crashes: ServiceCrashes,
}

/// When the service crashes during a hold. It is down for a moment each time.
#[derive(Clone, Copy)]
enum ServiceCrashes {
    /// It stays up.
    Never,
    /// Once, at a sync of its disk.
    InAHandler,
    /// About once in each lease.
    Repeatedly,
    /// Just after the grant, and then about once in each lease.
    FromTheGrantOn,
}

/// A lock is held for three to six leases. In every other run the service is down for a moment, perhaps several times.
/// In other runs it may crash once, in a handler. Many clients may wait, and the storage may be down. This finds
/// renewals that come too late on a slow clock, or that an unrelated fault stops.
pub fn long_holds(draw: &mut Draw) -> Schedule {
    let settings = long_hold_of_run(draw);
    hold_among_faults(draw, settings)
}

/// The settings for the run with this index. They change with different periods, so that many combinations occur.
fn long_hold_of_run(draw: &mut Draw) -> LongHold {
    use ServiceCrashes::*;
    // This scenario's cycle in `released_runs.txt` has 20 indices. 5 and 25 belong to `longest_holds`, so only a deep
    // check gets a long lease here, from index 45 on. Which runs have the other settings matters only to replay tokens.
    let in_cycle = draw.index % 20;
    let has_long_lease = in_cycle == 5;
    let has_random_lease = in_cycle % 3 == 2;
    let is_early_run = draw.index <= 8;
    let is_crowded = draw.index == 21;
    let is_storage_down = draw.index % 8 == 6;

    let lease_ms = if has_long_lease {
        draw.random.random_range(LONG_LEASES_MS)
    } else if has_random_lease {
        draw.random.random_range(LEASE_MS + 1..=2_500)
    } else {
        LEASE_MS
    };
    // The setting for every other run: no crash in the first runs, and a single one in later runs.
    let rarely = if is_early_run { Never } else { InAHandler };
    LongHold {
        lease_ms,
        leases: if has_long_lease { 3 } else { draw.case(&[3, 4, 5, 6]) },
        clients: if is_crowded { MAX_CLIENTS } else { 2 },
        is_storage_down,
        service_crashes: draw.case(&[rarely, Repeatedly, rarely, FromTheGrantOn, rarely, Repeatedly]),
    }
}

/// A lock is held for more than a minute, with long leases or with many. The service restarts in each of them. This
/// finds times that overflow in messages.
pub fn longest_holds(draw: &mut Draw) -> Schedule {
    #[derive(Clone, Copy)]
    enum Leases {
        ThreeLong,
        ManyShort,
        OneLongest,
    }
    let (lease_ms, leases) = match draw.case(&[Leases::ThreeLong, Leases::ManyShort, Leases::OneLongest]) {
        Leases::ThreeLong => (draw.random.random_range(LONG_LEASES_MS), 3),
        Leases::ManyShort => (LEASE_MS, MAX_WAIT_MS / LEASE_MS),
        Leases::OneLongest => (MAX_LEASE_MS, 1),
    };
    let service_crashes = ServiceCrashes::Repeatedly;
    hold_among_faults(draw, LongHold { lease_ms, leases, clients: 2, is_storage_down: false, service_crashes })
}

/// A lock is held while clocks drift and jump. The holder may write often, and a waiting client may crash.
fn hold_among_faults(draw: &mut Draw, settings: LongHold) -> Schedule {
    let LongHold { lease_ms, leases, clients, is_storage_down, service_crashes } = settings;
    // A little more than whole leases. The longest lease plus a fortieth still fits into the contract's seven minutes.
    let hold_ms = leases * lease_ms + lease_ms / 40;
    let max_ppm = draw.random.weighted(&[(1, MAX_DRIFT_PPM / 5), (2, MAX_DRIFT_PPM)]) as i32;
    // In a long hold the rival asks near the end, because the contract keeps no client waiting for more than 70 s.
    let rival_waits_throughout = hold_ms < 7 * LEASE_MS && draw.random.random_bool(0.6);
    let acquire_ms = if rival_waits_throughout { 300 } else { hold_ms - 1_000 };
    let holder = if clients > 2 { clients } else { 1 };
    let writes = draw.random.weighted(&[(3, 1), (1, 30)]);
    let mut entries =
        vec![hold_and_write(client(holder), START_MS..hold_ms, Writes(writes)), acquire(client(2), acquire_ms)];
    entries.extend((3..clients).map(|nth| acquire(client(nth), hold_ms - 1_500)));
    if is_storage_down {
        entries.push(fault(at(draw.random.random_range(20..=LEASE_MS)).crash_for(storage(), hold_ms)));
    }
    let nodes = [service(), client(holder), client(2)];
    let drift = |node| fault(at(0).drift_clock(node, draw.random.pick(&[-max_ppm, 0, max_ppm])));
    entries.extend(nodes.map(drift));
    let moment_ms = draw.random.random_range(acquire_ms..hold_ms);
    entries.extend(variety::wrong_clocks(&nodes, &[moment_ms], &mut draw.random).into_iter().map(fault));
    entries.push(crashes_of_the_service(draw, service_crashes, lease_ms, hold_ms));
    // The contract lets no client crash if there are more than six.
    let rival_restarts = draw.random.random_bool(0.3) && clients == 2;
    if rival_restarts {
        entries.extend([fault(at(moment_ms).crash_for(client(2), 5)), acquire(client(2), moment_ms + 10)]);
    }
    let mut schedule = Setup { clients, heal_ms: hold_ms + LEASE_MS, end_ms: hold_ms + LEASE_MS }.schedule(entries);
    schedule.setup.extra = Lease { lease_ms, drift_ppm: max_ppm as u64, ..LEASE };
    schedule.setup = any_network(schedule.setup, &mut draw.random);
    schedule
}

fn crashes_of_the_service(draw: &mut Draw, crashes: ServiceCrashes, lease_ms: u64, until_ms: u64) -> Entries {
    const JUST_AFTER_THE_GRANT_MS: u64 = START_MS + MAX_ROUND_TRIP_MS + 2;
    match crashes {
        ServiceCrashes::Never => Vec::new(),
        ServiceCrashes::InAHandler => {
            let nth = draw.random.random_range(1..=4);
            let when = draw.random.weighted(&[(2, When::BeforeSync(nth)), (1, When::AfterSync(nth))]);
            random_restart(service(), when, lease_ms / 10, draw)
        }
        ServiceCrashes::Repeatedly => {
            let from_ms = 100 + draw.random.random_range(0..lease_ms);
            restart_in_each_lease(draw, lease_ms, from_ms, until_ms)
        }
        ServiceCrashes::FromTheGrantOn => restart_in_each_lease(draw, lease_ms, JUST_AFTER_THE_GRANT_MS, until_ms),
    }
}

/// The service is down for a moment at `from_ms`, and again after each lease or a little later, up to `until_ms`.
fn restart_in_each_lease(draw: &mut Draw, lease_ms: u64, from_ms: u64, until_ms: u64) -> Entries {
    let mut entries = Vec::new();
    let mut at_ms = from_ms;
    while at_ms < until_ms {
        let down_ms = draw.random.weighted(&[(1, 1), (1, lease_ms / 20), (2, lease_ms / 10)]);
        entries.extend(fault(at(at_ms).crash_for(service(), down_ms)));
        at_ms += down_ms + lease_ms + draw.random.random_range(0..lease_ms / 4);
    }
    entries
}
