//! Builds the schedule of a run: its requests and faults. The first nodes are the shards, and the last node runs all
//! coordinators.
//!
//! The term *sweep* is defined in `snapshot_isolation/mod.rs`.

use std::collections::BTreeSet;

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::{self, Run};
use sim::{Fault, Pick, Random};

use crate::snapshot_isolation::contract::PATIENCE_MS;
use crate::snapshot_isolation::world::Store;
use crate::snapshot_isolation::world::clients::{ClientRequest, Fate, KEYS};

pub type Schedule = processes::Schedule<Store>;
/// A request or a fault in a schedule.
pub type Entry = processes::Entry<ClientRequest>;

/// When the first transaction of most schedules begins.
pub const START_MS: u64 = 10;
/// When the faults of most schedules end.
pub const HEAL_MS: u64 = 1_500;

/// Timestamps that begin here don't fit 32 bits.
const LARGE_EPOCH: u64 = 1 << 32;
/// Timestamps that begin here are not exact as an `f64`.
pub const HUGE_EPOCH: u64 = 1 << 53;

pub struct TransactionsBuilder {
    pub shards: usize,
    pub entries: Vec<Entry>,
}

impl TransactionsBuilder {
    pub fn with_shards(shards: usize) -> Self {
        TransactionsBuilder { shards, entries: Vec::new() }
    }

    /// A store with one to three shards, and mostly two.
    pub fn random(random: &mut Random) -> Self {
        Self::with_shards(random.weighted(&[(1, 1), (4, 2), (1, 3)]))
    }

    /// The node of the coordinators.
    pub fn coordinators(&self) -> NodeId {
        NodeId::new(self.shards)
    }

    pub fn request(&mut self, at_ms: u64, request: ClientRequest) {
        self.entries.push(Entry::Ask { node: self.coordinators(), ask: request, at_ms });
    }

    pub fn fault(&mut self, fault: Fault) {
        self.entries.push(fault.into());
    }

    pub fn build_without_faults(self, draw: &Draw) -> Schedule {
        self.build(draw, 0)
    }

    /// A schedule whose faults end at `heal_ms`. A final transaction reads everything, at a time when all locks of dead
    /// coordinators have expired.
    pub fn build(mut self, draw: &Draw, heal_ms: u64) -> Schedule {
        let mut last_activity_ms = heal_ms;
        let mut written = BTreeSet::new();
        for entry in &self.entries {
            let Entry::Ask { ask: request, at_ms, .. } = entry else { continue };
            last_activity_ms = last_activity_ms.max(*at_ms);
            if let ClientRequest::Transaction { writes, .. } = request {
                written.extend(writes.iter().map(String::as_str));
            }
        }
        let has_only_usual_keys = written.iter().all(|key| KEYS.contains(key));
        let keys = if has_only_usual_keys { KEYS.to_vec() } else { written.into_iter().collect() };
        let final_read = ClientRequest::about(&keys, &[], Fate::Lives);
        let final_read_ms = last_activity_ms + PATIENCE_MS;
        self.request(final_read_ms, final_read);

        let has_late_copies = false;
        let setup = Run::with(self.shards + 1, heal_ms, final_read_ms + PATIENCE_MS, (epoch(draw), has_late_copies));
        Schedule { setup, entries: self.entries }
    }
}

/// Where the timestamps of this run begin. Large ones make a counterexample hard to read, so only the last two of every
/// eight runs have them.
fn epoch(draw: &Draw) -> u64 {
    match draw.index % 8 {
        6 => LARGE_EPOCH,
        7 => HUGE_EPOCH,
        _ => 0,
    }
}

/// The same schedule, but shards are never told to forget.
pub fn without_sweeps(mut schedule: Schedule) -> Schedule {
    schedule.entries.retain(|entry| !matches!(entry, Entry::Ask { ask: ClientRequest::Sweep, .. }));
    schedule
}
