//! Scenarios for the promise that a replica of a key-value table loses no acknowledged write in a crash.
//!
//! Each function gets the index of its run and returns a [`Shape`], the parameters of a random schedule. It fixes those
//! that matter to it, and leaves the others random.
//!
//! The terms *backup*, *twin* and *victim* are defined in `merkle_sync/mod.rs`.

use sim::{Pick, Random};

use super::shape::{MAX_HEAL_MS, Network, Shape};
use crate::merkle_sync::contract::MAX_WRITES;

/// A second of writes on a reliable network, with any crashes. The writes end 20 ms before the faults, so that the
/// final restarts follow them.
fn writes_for_a_second(random: &mut Random) -> Shape {
    let any =
        Shape { nodes: random.weighted(&[(3, 2), (1, 3)]), heal_ms: 1_000, last_write_ms: 980, ..Shape::any(random) };
    Shape { network: Network::Reliable, is_read_often: false, has_max_duration: false, ..any }
}

/// The same writes, spread over as long a time as there is.
fn spread_out(shape: Shape) -> Shape {
    Shape { heal_ms: MAX_HEAL_MS, last_write_ms: MAX_HEAL_MS - 20, has_steady_writes: true, ..shape }
}

/// The victim gets all writes, with rising versions, and is partitioned. So no other replica can bring back what it
/// loses. It crashes only in compactions and at the end, because an earlier crash could delay a compaction. `index`
/// selects how many writes survive a crash in a compaction.
fn isolated(index: u64, shape: Shape) -> Shape {
    let rising = Shape {
        writes: MAX_WRITES,
        victim_write_share: 1.0,
        repeated_write_share: 0.0,
        twin_write_share: 0.0,
        ..shape
    };
    Shape {
        isolates_victim: true,
        crashed_write_share: 0.0,
        random_crashes: 0,
        compaction_crashes: 4,
        final_restart_share: 1.0,
        crash_point: Some(index),
        ..rising
    }
}

/// Crashes hit a long log.
/// Finds a compaction that is not atomic.
pub fn long_log(index: u64, random: &mut Random) -> Shape {
    isolated(index, writes_for_a_second(random))
}

/// Crashes follow writes of entries that the replica has already learned from another.
/// Finds replicas that don't sync a write which changes nothing in memory.
pub fn repeated_writes(_: u64, random: &mut Random) -> Shape {
    /// The position of that crash in the list of the builder's `crashes_at`.
    const RIGHT_AFTER_THE_WRITE: u64 = 0;
    let shape = spread_out(writes_for_a_second(random));
    Shape {
        writes: 24,
        keys: 24,
        repeated_write_share: 0.5,
        isolates_victim: false,
        crashed_write_share: 0.8,
        crash_point: Some(RIGHT_AFTER_THE_WRITE),
        ..shape
    }
}

/// Crashes hit the writes of twins.
/// Finds replicas that take a different write for a retry.
pub fn twin_writes(_: u64, random: &mut Random) -> Shape {
    Shape {
        writes: 60,
        keys: 60,
        twin_write_share: 1.0,
        crashed_write_share: 0.3,
        final_restart_share: 1.0,
        ..writes_for_a_second(random)
    }
}

/// Crashes hit a replica that has been up for a long time.
/// Finds an unsafe compaction that a timer starts.
pub fn long_uptime(index: u64, random: &mut Random) -> Shape {
    Shape { nodes: 2, writes: 12, keys: 12, ..isolated(index, spread_out(writes_for_a_second(random))) }
}

/// Crashes follow writes whose twins are in the replica's backup.
/// Finds recovery that breaks a tie between the backup and the disk in the wrong way.
pub fn twins_of_the_backup(index: u64, random: &mut Random) -> Shape {
    Shape {
        keys: MAX_WRITES,
        twin_write_share: 1.0,
        has_twins_in_backup: true,
        compaction_crashes: 0,
        ..isolated(index, writes_for_a_second(random))
    }
}

/// Crashes hit few or most of many writes.
/// Finds missing syncs, and recovery that stops at a torn record.
pub fn any_crashes(_: u64, random: &mut Random) -> Shape {
    let any = writes_for_a_second(random);
    Shape { writes: random.pick(&[20, MAX_WRITES]), crashed_write_share: random.pick(&[0.05, 0.5]), ..any }
}
