//! The general scenarios of the fenced lock, which many promises share. They draw the lease, the clients, the clocks
//! and the faults independently of each other, to find combinations that no specific scenario has.
//!
//! All times are in milliseconds, and `heal_ms` is the time at which all faults end.
//!
//! A client that gets the lock from `kept_from_ms` on must keep it. `is_rival_late` holds the second client's request
//! back until just before the first client's lease ends.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::variety::{self, any_network};
use harness::simulation::at;
use rand::RngExt;
use sim::swarm::Kind;
use sim::{Fault, Pick, Swarm, When};

use super::super::world::nodes::{LEASE, LEASE_MS, Lease, NEVER, SERVERS, client, service, storage};
use super::building_blocks::*;

/// The faults that the clocks of a run may have.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Clocks {
    /// None. Also, no message is late after the last fault, so every deadline of the contract applies.
    Right,
    /// Clocks drift.
    Drifting,
    /// Wall clocks are wrong or jump.
    Jumping,
    /// Clocks drift, and wall clocks are wrong or jump.
    Any,
}

/// Why a client does not get the lock as soon as it asks.
#[derive(Clone, Copy)]
pub enum Obstacle {
    /// The client itself has had the lock since just before.
    OwnHold,
    /// Another client has the lock.
    OtherHolder,
    /// The service is paused.
    ServicePaused,
    /// The service has crashed, and is not back yet.
    ServiceDown,
    /// The answers of the service are lost.
    LostAnswers,
}

impl Obstacle {
    /// All obstacles, in the order in which successive runs get them. Lost answers come most often.
    pub const ANY: &[Obstacle] = {
        use Obstacle::*;
        &[OwnHold, OtherHolder, ServicePaused, ServiceDown, LostAnswers, LostAnswers, LostAnswers]
    };

    /// The obstacles for the stages in which the service stays up.
    pub const NO_CRASH: &[Obstacle] = {
        use Obstacle::*;
        &[OwnHold, OtherHolder, ServicePaused, LostAnswers, LostAnswers]
    };
}

/// The fault that costs a holder the lock.
#[derive(Clone, Copy)]
enum Cause {
    LostRequests,
    LostAnswers,
    Pause,
    Restart,
    ServiceDown,
    Partition,
    SlowRequests,
}

/// A holder loses the lock to one long fault, often with the storage still in reach. Its application writes on, also
/// after `Lost` and after a release. After the fault, the client gets the lock again, writes and keeps it. This finds
/// state that leaks from one acquisition into the next.
pub fn comeback(draw: &mut Draw, clocks: Clocks) -> Schedule {
    use Cause::*;
    let cause =
        draw.case(&[LostRequests, LostAnswers, Pause, Restart, ServiceDown, Partition, SlowRequests, LostRequests]);
    let node = client(1);
    let from_ms = draw.random.random_range(100..=600);
    let heal_ms = from_ms + draw.random.random_range(1_500..=2_200);
    let failure = match cause {
        LostAnswers => fault(at(from_ms).block_for(&[service()], &[node], heal_ms - from_ms)),
        Pause => fault(at(from_ms).pause_for(node, heal_ms - from_ms)),
        Restart => random_restart(node, When::At(from_ms), 100, draw),
        ServiceDown => fault(at(from_ms).crash_for(service(), heal_ms - from_ms)),
        Partition => fault(at(from_ms).isolate_for(node, heal_ms - from_ms)),
        // These requests arrive after `heal_ms`, which `Clocks::Right` rules out. There they are lost instead.
        SlowRequests if clocks != Clocks::Right => {
            fault(at(from_ms).delay_link_for(node, service(), MAX_DELAY_MS, heal_ms - from_ms))
        }
        SlowRequests | LostRequests => fault(at(from_ms).block_for(&[node], &[service()], heal_ms - from_ms)),
    };
    let first_release_ms = heal_ms - 100;
    let second_release_ms = heal_ms + 2 * LEASE_MS;
    let mut entries = vec![
        hold_and_write(client(1), START_MS..first_release_ms, Writes(8)),
        hold_and_write(client(2), from_ms..from_ms + 300, Writes(1)),
        failure,
        write(client(1), first_release_ms + 50),
        hold_and_write(client(1), heal_ms..second_release_ms, Writes(2)),
        write(client(1), second_release_ms + 100),
    ];
    let drift_ppm = draw.random.pick(&[0, LEASE.drift_ppm, MAX_DRIFT_PPM]);
    let lease = Lease { drift_ppm, kept_from_ms: heal_ms, ..LEASE };
    entries.extend(clock_faults(draw, SERVERS + 2, lease, clocks, &[from_ms]).into_iter().map(fault));
    Setup { clients: 2, heal_ms, end_ms: heal_ms + TIME_TO_GRANT_MS }.schedule(entries).with_lease(lease)
}

/// The settings of [`last_moment`].
pub struct LastMoment<'a> {
    /// Successive runs get each of these in turn.
    pub obstacles: &'a [Obstacle],
    pub drift_ppm: u64,
    /// How often the service restarts during the lease: at most twice.
    pub service_restarts: usize,
}

/// A client gets the lock after an obstacle. Then it is partitioned, often before its first renewal. Another client
/// asks in the last moment of the lease, and clocks drift in the worst direction. This finds even a short time in which
/// the service takes a lease for over, and its holder does not.
pub fn last_moment(draw: &mut Draw, settings: LastMoment<'_>) -> Schedule {
    let LastMoment { obstacles, drift_ppm, service_restarts } = settings;
    let obstacle = draw.case(obstacles);
    let max_ms = draw.random.pick(&[2_000, 10_000, 100_000]);
    let lease_ms = draw.random.random_range(max_ms / 2..=max_ms);
    // A service may wait for a lease after its first boot.
    let acquire_ms = 3 * lease_ms / 2;
    let free_ms = acquire_ms + draw.random.random_range(100..=600);
    let delay = match obstacle {
        Obstacle::OwnHold => hold(client(1), acquire_ms - MAX_ROUND_TRIP_MS..free_ms),
        Obstacle::OtherHolder => hold(client(3), acquire_ms - MAX_ROUND_TRIP_MS..free_ms),
        Obstacle::ServicePaused => fault(at(acquire_ms).pause_for(service(), free_ms - acquire_ms)),
        Obstacle::ServiceDown => fault(at(acquire_ms - MAX_ROUND_TRIP_MS).crash_for(service(), free_ms - acquire_ms)),
        Obstacle::LostAnswers => fault(at(acquire_ms).block_for(&[service()], &[client(1)], free_ms - acquire_ms)),
    };
    let within_ms = draw.random.weighted(&[(2, 350), (1, lease_ms / 2)]);
    let isolated_ms = free_ms + draw.random.random_range(150..=within_ms);
    // The lease is over by then, even on the slowest clock. That is 10 % slow and needs 10/9 of the time, which is less
    // than 9/8.
    let end_ms = isolated_ms + lease_ms * 9 / 8 + 100;
    let mut entries = vec![
        delay,
        acquire(client(1), acquire_ms),
        fault(at(isolated_ms).isolate_for(client(1), end_ms - isolated_ms)),
        acquire(client(2), isolated_ms + 20),
    ];
    let crashes_ms = [isolated_ms + 2, isolated_ms + draw.random.random_range(10..lease_ms / 2)];
    entries.extend(
        crashes_ms[..service_restarts].iter().map(|&at_ms| random_restart(service(), When::At(at_ms), 2, draw)),
    );
    entries.extend(worst_drifts(drift_ppm).map(fault).into_iter().filter(|_| drift_ppm > 0));
    let lease = Lease { lease_ms, drift_ppm, is_rival_late: true, ..LEASE };
    Setup { clients: 3, heal_ms: end_ms, end_ms }.schedule(entries).with_lease(lease).with_latency_ms(MIN_LATENCY_MS)
}

/// Clients acquire, write and release, and faults of all kinds begin around their requests. This finds mistakes that
/// take several faults to show.
pub fn anything(draw: &mut Draw, clocks: Clocks) -> Schedule {
    let has_usual_lease = draw.random.random_bool(0.7);
    let lease_ms = if has_usual_lease { LEASE_MS } else { draw.random.random_range(LEASE_MS + 1..=2 * LEASE_MS) };
    let clients = draw.random.weighted(&[(1, 1), (3, 2), (1, 3), (1, 4)]);
    let mut builder = LockRun::new(lease_ms);
    for node in (1..=clients).map(client) {
        builder.add_hold(draw, node);
        builder.add_hold(draw, node);
    }
    for _ in 0..draw.random.random_range(2..=6) {
        builder.add_fault(draw);
    }
    let LockRun { mut entries, requests, until_ms, all_arrived_ms, .. } = builder;
    // These last requests test that the system has recovered.
    entries.extend([acquire(client(1), all_arrived_ms), write(client(1), all_arrived_ms + 1)]);

    let drift_ppm = draw.random.weighted(&[(1, 0), (1, LEASE.drift_ppm), (2, MAX_DRIFT_PPM)]);
    let lease = Lease { lease_ms, drift_ppm, kept_from_ms: NEVER, ..LEASE };
    let kinds = if clocks == Clocks::Right { &[Kind::Loss, Kind::Flapping][..] } else { &Kind::NETWORK[..] };
    let network_faults = Swarm { most: 3, ..Swarm::of(SERVERS + clients, kinds, until_ms) }.draw(&mut draw.random);
    entries.extend(network_faults.into_iter().map(fault));
    let jumps_ms: Vec<u64> = requests.iter().map(|request| request.at_ms + lease_ms / 4).collect();
    entries.extend(clock_faults(draw, SERVERS + clients, lease, clocks, &jumps_ms).into_iter().map(fault));

    let setup = match clocks {
        Clocks::Right => {
            Setup { clients, heal_ms: all_arrived_ms, end_ms: all_arrived_ms + time_to_grant_ms(lease_ms) }
        }
        // With wrong clocks, the contract has no deadline for a grant to wait for.
        _ => Setup { clients, heal_ms: until_ms, end_ms: until_ms + 1_000 },
    };
    let mut schedule = setup.schedule(entries).with_lease(lease);
    schedule.setup = any_network(schedule.setup, &mut draw.random);
    schedule
}

/// The time at which a client is asked to acquire or to release the lock.
#[derive(Clone, Copy)]
struct RequestTime {
    node: NodeId,
    at_ms: u64,
}

/// The faults of [`anything`]. A server is the service or the storage.
#[derive(Clone, Copy)]
enum FaultKind {
    Partition,
    LostMessages,
    SlowLink,
    ServerPause,
    ServerCrashAnywhere,
    ServerCrash,
    ClientCrashAnywhere,
    ClientCrash,
}

/// Collects the requests and the faults of [`anything`].
struct LockRun {
    lease_ms: u64,
    entries: Vec<Entries>,
    requests: Vec<RequestTime>,
    /// The end of the period with faults.
    until_ms: u64,
    /// The time by which the faults are over and all delayed messages have arrived.
    all_arrived_ms: u64,
    was_first_client_paused: bool,
}

impl LockRun {
    fn new(lease_ms: u64) -> Self {
        let until_ms = 3 * lease_ms;
        LockRun {
            lease_ms,
            entries: Vec::new(),
            requests: Vec::new(),
            until_ms,
            all_arrived_ms: until_ms,
            was_first_client_paused: false,
        }
    }

    fn add_hold(&mut self, draw: &mut Draw, node: NodeId) {
        let acquire_ms = draw.random.random_range(START_MS..2 * self.lease_ms);
        let release_ms = acquire_ms + draw.random.pick(&[0, 50, self.lease_ms / 2, 2 * self.lease_ms]);
        self.entries.push(hold_and_write(node, acquire_ms..release_ms, Writes(draw.random.random_range(0..=4))));
        let times_ms = [acquire_ms, release_ms.min(self.until_ms - 100)];
        self.requests.extend(times_ms.map(|at_ms| RequestTime { node, at_ms }));
    }

    /// Adds a fault soon after some request. Its client then asks for the lock again.
    fn add_fault(&mut self, draw: &mut Draw) {
        use FaultKind::*;
        const KINDS: [(u32, FaultKind); 8] = [
            (1, Partition),
            (1, LostMessages),
            (2, SlowLink),
            (1, ServerPause),
            (1, ServerCrashAnywhere),
            (1, ServerCrash),
            (1, ClientCrashAnywhere),
            (2, ClientCrash),
        ];
        let RequestTime { node, at_ms } = draw.random.pick(&self.requests);
        let within_ms = draw.random.pick(&[0, 25, self.lease_ms / 2]);
        let from_ms = (at_ms + draw.random.random_range(0..=within_ms)).min(self.until_ms - 50);
        let max_ms = draw.random.weighted(&[(1, MAX_ROUND_TRIP_MS), (2, self.lease_ms), (1, 2 * self.lease_ms)]);
        let for_ms = draw.random.random_range(max_ms / 2..=max_ms);
        let until_ms = self.until_ms.min(from_ms + for_ms);
        let server = draw.random.weighted(&[(2, service()), (1, storage())]);
        let (from, to) = draw.random.pick(&[(node, server), (server, node)]);
        let fault = match draw.random.weighted(&KINDS) {
            Partition => fault(at(from_ms).isolate_for(node, until_ms - from_ms)),
            LostMessages => fault(at(from_ms).block_for(&[from], &[to], until_ms - from_ms)),
            SlowLink => {
                self.all_arrived_ms = self.all_arrived_ms.max(until_ms + for_ms);
                fault(at(from_ms).delay_link_for(from, to, for_ms, until_ms - from_ms))
            }
            ServerPause => fault(at(from_ms).pause_for(server, until_ms - from_ms)),
            ServerCrashAnywhere => random_restart(server, random_crash_point(draw, self.until_ms), for_ms, draw),
            ServerCrash => random_restart(server, When::At(from_ms), for_ms, draw),
            ClientCrashAnywhere | ClientCrash if node == client(1) => {
                self.pause_or_isolate_first_client(from_ms, until_ms - from_ms)
            }
            ClientCrashAnywhere => random_restart(node, random_crash_point(draw, self.until_ms), for_ms, draw),
            ClientCrash => random_restart(node, When::At(from_ms), 10, draw),
        };
        // After a `ClientCrash` the client is back within 10 ms, and so gets this request.
        self.entries.extend([fault, acquire(node, from_ms + 15)]);
    }

    /// In place of crashes, the first client gets one pause and then partitions. The rules can tell when a paused
    /// client handles a request only if it is paused once and never crashes.
    fn pause_or_isolate_first_client(&mut self, from_ms: u64, for_ms: u64) -> Entries {
        if self.was_first_client_paused {
            return fault(at(from_ms).isolate_for(client(1), for_ms));
        }
        self.was_first_client_paused = true;
        fault(at(from_ms).pause_for(client(1), for_ms))
    }
}

/// Faults of the clocks of this many nodes. Wall clocks jump at one of `moments_ms`.
pub fn clock_faults(draw: &mut Draw, nodes: usize, lease: Lease, clocks: Clocks, moments_ms: &[u64]) -> Vec<Fault> {
    let nodes: Vec<_> = (0..nodes).map(NodeId::new).collect();
    let mut faults = Vec::new();
    if matches!(clocks, Clocks::Drifting | Clocks::Any) {
        for &node in &nodes {
            // Mostly in the dangerous direction: the service is fast, and the clients are slow.
            let is_fast = (node == service()) == draw.random.random_bool(0.75);
            faults.push(at(0).drift_clock(node, lease.drift_ppm as i32 * if is_fast { 1 } else { -1 }));
        }
    }
    if matches!(clocks, Clocks::Jumping | Clocks::Any) {
        faults.extend(variety::wrong_clocks(&nodes, moments_ms, &mut draw.random));
    }
    faults
}
