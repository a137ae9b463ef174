//! The pieces that all schedules of shard migration share: the groups, moves of single shards, and the reads at the end
//! of a run. Each group is one node, and at first the shards are dealt out to the groups in turn.

use harness::NodeId;
use harness::processes::extremes::Allowed;
use harness::processes::{self, Entry, Run};
use harness::simulation::n;
use rand::RngExt;
use sim::Random;
use store::{Operation, Request, RequestId, SHARDS, Shard};

use crate::shard_migration::contract::PATIENCE_MS;
use crate::shard_migration::world::first_assignment;
use crate::shard_migration::world::{Event, KEYS, Moving};

pub type Schedule = processes::Schedule<Moving>;
pub type Entries = Vec<Entry<Event>>;

pub const GROUPS: usize = 3;

/// The time when all faults end, and all groups have heard of all assignments.
pub const HEAL_MS: u64 = 2_000;

/// The greatest number of clients. The last three of them read everything in the end.
pub const CLIENTS: u16 = 9;

/// The key that clients use most, and a long key in the same shard.
pub const HOT_KEY: &str = KEYS[0];
pub const LONG_KEY: &str = KEYS[8];

pub fn any_group(random: &mut Random) -> NodeId {
    NodeId::new(random.random_range(0..GROUPS))
}

pub fn any_shard(random: &mut Random) -> Shard {
    Shard(random.random_range(0..SHARDS as u8))
}

/// The group that owns a shard at the start of a run.
pub fn initial_owner(shard: Shard) -> NodeId {
    first_assignment(GROUPS).owner(shard)
}

/// The group that comes this many steps after another. After the last group comes the first.
pub fn group_after(group: NodeId, steps: usize) -> NodeId {
    NodeId::new((group.index() + steps) % GROUPS)
}

/// Any group but this one.
pub fn another_group(group: NodeId, random: &mut Random) -> NodeId {
    group_after(group, random.random_range(1..GROUPS))
}

/// The controller gives a shard a new owner.
pub fn assign_at(at_ms: u64, shard: Shard, owner: NodeId) -> Entry<Event> {
    Entry::Ask { node: owner, ask: Event::Own(shard), at_ms }
}

/// Turns evenly spread times into bursts.
pub struct Bursts {
    pub period_ms: u64,
    /// The start of the burst within each period.
    pub offset_ms: u64,
    /// How many times shorter than the period a burst is.
    pub compression: u64,
}

impl Bursts {
    /// The time in a burst that corresponds to this one.
    pub fn time_ms(&self, at_ms: u64) -> u64 {
        let within_period_ms = at_ms % self.period_ms;
        at_ms - within_period_ms + self.offset_ms + within_period_ms / self.compression
    }
}

/// Completes a schedule that has no faults. In the end clients read all keys.
pub fn without_faults(entries: Entries) -> Schedule {
    with_faults_until(entries, 0)
}

/// Completes a schedule whose faults end at this time. In the end clients read all keys.
pub fn with_faults_until(entries: Entries, heal_ms: u64) -> Schedule {
    with_final_reads(&KEYS, entries, heal_ms)
}

/// Completes a schedule in which the last clients take turns to read these keys in the end.
pub fn with_final_reads(keys: &[&str], entries: Entries, heal_ms: u64) -> Schedule {
    // This leaves time for a last move, which takes up to 200 ms. A read that comes too early is just retried.
    with_final_reads_at(HEAL_MS + 300, keys, entries, heal_ms)
}

/// As [`with_final_reads`], for reads that begin at this time.
pub fn with_final_reads_at(at_ms: u64, keys: &[&str], mut entries: Entries, heal_ms: u64) -> Schedule {
    const READERS: u16 = 3;
    let mut last_numbers = [0; CLIENTS as usize + 1];
    for entry in &entries {
        if let Entry::Ask { ask: Event::Ask(Request { id, .. }), .. } = entry {
            last_numbers[usize::from(id.client)] = id.number.max(last_numbers[usize::from(id.client)]);
        }
    }
    for (index, key) in (0..).zip(keys) {
        let client = CLIENTS - index % READERS;
        let id = RequestId { client, number: last_numbers[usize::from(client)] + 1 + u32::from(index / READERS) };
        let ask = Event::Ask(Request { id, operation: Operation::Get { key: (*key).to_owned() } });
        entries.push(Entry::Ask { node: n(1), ask, at_ms });
    }
    Schedule { setup: Run::of(GROUPS, heal_ms, at_ms + PATIENCE_MS), entries }
}

/// The limits for the shared scenarios that add extreme faults. They skip a schedule in which all groups pause
/// (`extra`). The contract has no limit on the length of a run, but clients retry all the time, so a longer one would
/// be slow.
pub fn allowed() -> Allowed<Moving> {
    Allowed { fits: |schedule| schedule.setup.extra.is_none(), ..Allowed::within(20_000) }
}
