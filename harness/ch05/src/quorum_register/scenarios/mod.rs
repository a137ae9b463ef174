//! The scenarios of the register. Each generates schedules: lists of reads, writes and faults.
//!
//! This file has the plainest ones, in which random requests meet random faults. `building_blocks`, `faults` and
//! `rounds` have shared parts. The other modules each aim at one kind of mistake.

mod building_blocks;
pub mod costs;
pub mod crashes;
pub mod crowd;
mod faults;
pub mod general;
pub mod one_write;
pub mod ordinary;
pub mod outages;
mod rounds;
pub mod small;
pub mod stale_answers;
pub mod writers;

use harness::exercise::Draw;
use harness::processes::Entry;
use harness::processes::extremes::Allowed;
use harness::simulation::at;
use rand::seq::IndexedRandom;
use sim::swarm::Kind;
use sim::{Pick, Swarm};

use super::contract::{MAX_OUTAGE_MS, MAX_PAUSE_MS, MAX_RUN_MS, Operation, PROMPT_MS, Request};
use super::world::Registering;
use building_blocks::{HEAL_MS, Schedule, cluster_size, node_ids, random_requests};

pub use building_blocks::{CHECKED_WRITES, Traffic};

/// Random requests, and nothing goes wrong. Finds timestamps that do not order the writes, such as equal ones for two
/// concurrent writes.
pub fn no_faults(draw: &mut Draw, traffic: Traffic) -> Schedule {
    let nodes = cluster_size(draw);
    let heal_ms = 0;
    random_requests(draw, nodes, traffic, heal_ms, Vec::new())
}

/// Faults of these kinds, or of three of them, happen while clients make requests.
/// Finds nodes that assume that such faults never happen, for example by counting a duplicated answer twice.
pub fn with_faults(draw: &mut Draw, kinds: &[Kind]) -> Schedule {
    const MAX_KINDS: usize = 3;
    let nodes = cluster_size(draw);
    // A `Swarm` draws faults of the given kinds that are over by this time.
    let swarm = Swarm::of(nodes, kinds, HEAL_MS);
    let kinds: Vec<Kind> = kinds.sample(&mut draw.random, MAX_KINDS).copied().collect();
    // Two faults of each kind, so that they almost always have an effect.
    let faults = kinds.iter().chain(&kinds).map(|kind| swarm.one(*kind, &mut draw.random)).collect();
    random_requests(draw, nodes, Traffic { requests: 24, until_ms: HEAL_MS }, HEAL_MS, faults)
}

/// One node is cut off, and messages are lost, duplicated and delayed, for longer than a node may wait before it begins
/// to work on a request. Finds the mistakes of [`with_faults`] even in a node that is so slow that it misses short
/// faults.
pub fn lasting_faults(draw: &mut Draw) -> Schedule {
    const FAULTS_MS: u64 = HEAL_MS + PROMPT_MS;
    const LOST_PERCENT: u8 = 30;
    const DUPLICATED_PERCENT: u8 = 50;
    const MAX_DELAY_MS: u64 = 100;
    let nodes = cluster_size(draw);
    let faults = vec![
        at(0).isolate_for(draw.random.pick(&node_ids(nodes)), FAULTS_MS),
        at(0).lose_messages_for(LOST_PERCENT, FAULTS_MS),
        at(0).duplicate_messages_for(DUPLICATED_PERCENT, FAULTS_MS),
        at(0).reorder_messages_for(MAX_DELAY_MS, FAULTS_MS),
    ];
    // By then the messages with the longest delay have arrived.
    let heal_ms = FAULTS_MS + 2 * MAX_DELAY_MS;
    random_requests(draw, nodes, Traffic { requests: 12, until_ms: HEAL_MS }, heal_ms, faults)
}

/// The limits for the shared scenarios that put extreme faults in place of a schedule's own. They use only schedules
/// whose own faults all end.
pub fn extreme_faults() -> Allowed<Registering> {
    Allowed {
        until_ms: MAX_OUTAGE_MS,
        pause_ms: MAX_PAUSE_MS,
        // `extra` is set if some faults never end.
        fits: |schedule| schedule.setup.extra.is_none(),
        ..Allowed::within(MAX_RUN_MS)
    }
}

/// The faults of the extreme scenarios, in schedules whose deadlines and linearizability can both be judged.
pub fn faults_among_few_writes() -> Allowed<Registering> {
    let fits = |schedule: &Schedule| (extreme_faults().fits)(schedule) && has_few_writes(schedule);
    Allowed { fits, ..extreme_faults() }
}

/// The same for the stage before restarts. Its runs are short, because the limits belong to the last stage.
pub fn faults_without_restarts() -> Allowed<Registering> {
    const MAX_MS: u64 = 10_000;
    let fits = |schedule: &Schedule| {
        let is_crash = |entry: &Entry<Request>| matches!(entry, Entry::Fault(sim::Fault::Crash { .. }));
        (faults_among_few_writes().fits)(schedule) && !schedule.entries.iter().any(is_crash)
    };
    Allowed { crashes: 0, run_ms: MAX_MS, fits, ..faults_among_few_writes() }
}

/// Whether linearizability can be checked even if all writes are pending at once, as they are in a long fault.
pub fn has_few_writes(schedule: &Schedule) -> bool {
    let is_write =
        |entry: &&Entry<Request>| matches!(entry, Entry::Ask { ask, .. } if ask.operation != Operation::Read);
    schedule.entries.iter().filter(is_write).count() <= CHECKED_WRITES
}
