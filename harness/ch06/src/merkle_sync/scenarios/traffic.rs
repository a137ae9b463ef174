//! Scenarios for the limits on the bytes that replicas send: while they repair a difference, and once they are equal.
//!
//! Each function gets the index of its run and returns a [`Shape`], the parameters of a random schedule. It fixes those
//! that matter to it, and leaves the others random.
//!
//! The terms *backup*, *twin* and *victim* are defined in `merkle_sync/mod.rs`.

use rand::RngExt;
use sim::{Pick, Random};

use super::convergence::recurring_faults;
use super::shape::{KeyPattern, MAX_HEAL_MS, Network, PATTERNS, Shape, nth_case};
use crate::merkle_sync::contract::{AGREED_MS, MAX_KEYS};
use crate::merkle_sync::world::Backups;

/// The size of the largest common part. It leaves room for the keys that only some replicas have.
const LARGE_TABLE_KEYS: u64 = MAX_KEYS - 10;

/// The same shape, with the pattern of keys whose turn it is.
fn with_key_pattern(index: u64, shape: Shape) -> Shape {
    let KeyPattern { first, stride } = PATTERNS[index as usize % PATTERNS.len()];
    Shape { backups: Backups { first, stride, ..shape.backups }, ..shape }
}

/// Large tables differ in few keys from the start. There is one such run for each pattern of keys.
/// Finds trees that these keys unbalance, and replicas that send whole branches.
pub fn large_tables(index: u64, random: &mut Random) -> Shape {
    // Each pattern of keys has its own cluster size and number of differences. Most have two replicas, because large
    // tables are slow to simulate. Even 25 differences allow fewer bytes than an exchange of both tables.
    let case = index as usize % PATTERNS.len();
    let nodes = [2, 4, 2, 2, 2, 2, 2, 3, 2][case];
    let differing_keys = [8, 1, 25, 2, 8, 2, 2, 2, 1][case];
    let backups = Backups { count: LARGE_TABLE_KEYS, uniform: random.random_bool(0.2), ..Backups::default() };
    with_key_pattern(index, Shape { nodes, differing_keys, backups, ..Shape::without_activity(random) })
}

/// Large tables differ in few keys, after faults that leave the bound on bytes in force.
/// Finds replicas that send their whole table after a crash or a partition.
pub fn few_writes(index: u64, random: &mut Random) -> Shape {
    let shape = Shape::any(random);
    let shape = Shape {
        // At about 20 bytes or more for an entry, exchanging such tables costs more than the at most 8,000 bytes that
        // are allowed here.
        backups: Backups { count: 400, ..Backups::default() },
        nodes: random.weighted(&[(3, 2), (1, shape.nodes)]),
        differing_keys: random.weighted(&[(1, 0), (2, 1)]),
        twins: Vec::new(),
        writes: random.weighted(&[(1, 0), (4, 1), (2, 2), (1, 3)]),
        // In two runs of three, a crash hits every write.
        crashed_write_share: if index.is_multiple_of(3) { 0.0 } else { 1.0 },
        crash_point: Some(index),
        isolates_victim: random.random_bool(0.7),
        network: random.weighted(&[(2, Network::Reliable), (1, Network::Partitioned)]),
        last_write_ms: random.pick(&[shape.heal_ms - 1, shape.heal_ms / 2, shape.last_write_ms]),
        has_max_duration: false,
        ..shape
    };
    with_key_pattern(index, shape)
}

/// Each comparison finds a new difference, or the writes pile up behind a partition. The whole table still costs too
/// much. Only the bytes after the last write count, so the series have many different lengths.
/// Finds replicas that send their whole table after several comparisons that differ.
pub fn series_of_writes(index: u64, random: &mut Random) -> Shape {
    // The first runs have each length from 4 to 15 once, in a scrambled order. Later runs add a partition. The factor 5
    // is coprime to 12, so it reaches every length.
    const LENGTHS: u64 = 12;
    let writes = 4 + (5 * index) % LENGTHS;
    let has_partition = index >= LENGTHS;
    let write_every_ms = if index.is_multiple_of(2) { 240 } else { 480 };
    let last_write_ms = writes * write_every_ms;
    let backups = Backups { count: MAX_KEYS - 20, ..Backups::default() };
    let shape = Shape {
        backups,
        writes,
        keys: writes,
        last_write_ms,
        has_steady_writes: true,
        ..Shape::without_faults(random)
    };
    let shape = Shape { repeated_write_share: 0.0, twin_write_share: 0.0, isolates_victim: true, ..shape };
    with_key_pattern(index, Shape { heal_ms: if has_partition { last_write_ms + 1 } else { 0 }, ..shape })
}

/// A replica may be tempted to send its whole table, although that still costs too much: many keys differ, or the same
/// fault has come many times. The keys are large, so that the table is expensive.
pub fn near_a_full_exchange(index: u64, random: &mut Random) -> Shape {
    #[derive(Clone, Copy)]
    enum Cause {
        ManyRestarts,
        FewRestarts,
        Partitions,
        DifferingKeys(u64),
    }
    let mut causes = vec![Cause::ManyRestarts, Cause::FewRestarts, Cause::Partitions];
    // A large table takes about 28,000 bytes, which is also what 24 differences allow. These numbers approach that
    // limit.
    causes.extend([12, 17, 21, 23, 24].map(Cause::DifferingKeys));
    let cause = nth_case(index, &causes);

    // The keys count down from the greatest, so each takes 10 bytes. Then 200 entries exceed the 4,000 bytes that are
    // allowed without any difference.
    let backups = Backups { count: 200, first: u64::MAX, stride: u64::MAX, ..Backups::default() };
    let shape = Shape { backups, ..Shape::without_faults(random) };
    match cause {
        Cause::ManyRestarts => Shape { periodic_restarts: 12, heal_ms: random.pick(&[600, 6_000]), ..shape },
        Cause::FewRestarts => Shape { periodic_restarts: random.random_range(3..7), heal_ms: 8_000, ..shape },
        Cause::Partitions => Shape { periodic_partitions: 8, heal_ms: MAX_HEAL_MS, ..shape },
        Cause::DifferingKeys(differing_keys) => {
            Shape { differing_keys, backups: Backups { count: LARGE_TABLE_KEYS, ..shape.backups }, ..shape }
        }
    }
}

/// Replicas reach the same table in different ways, and then nothing happens until the longest run is over.
/// Finds hashes that depend on the order of arrival, and comparisons that are too frequent.
pub fn idle(index: u64, random: &mut Random) -> Shape {
    const DIFFERENCES: u64 = 4;
    // One size for each of the eight runs. Only one is large, because such a run is slow to simulate.
    let table_size = nth_case(index, &[100, 20, 0, 100, LARGE_TABLE_KEYS, 100, 3, 100]);
    let is_read_often = index % 4 == 1;
    let mut shape = Shape { has_max_duration: true, is_read_often, ..Shape::any(random) };
    // Leaves a whole period for counting bytes after the time to agree.
    let latest_ms = MAX_HEAL_MS - AGREED_MS;
    shape.heal_ms = shape.heal_ms.min(latest_ms);
    shape.last_write_ms = shape.last_write_ms.min(latest_ms - 1);
    shape.backups.count = table_size;
    shape.differing_keys = DIFFERENCES;
    if shape.backups.count == LARGE_TABLE_KEYS {
        shape = Shape { nodes: 2, crashed_write_share: 0.0, random_crashes: 0, compaction_crashes: 0, ..shape };
    }
    shape.twins = Shape::twins(&shape.backups, DIFFERENCES, random);
    shape
}

/// After [`recurring_faults`], nothing happens until the longest run is over.
/// Finds replicas that start another periodic comparison after each fault.
pub fn idle_after_recurring_faults(index: u64, random: &mut Random) -> Shape {
    Shape { has_max_duration: true, ..recurring_faults(index, random) }
}

/// A replica has reason to send entries that the other already has: after a restart, a lost acknowledgement, a repeated
/// write, or a comparison that came first. There are enough of them that endless retries cost too much.
/// Finds replicas that acknowledge only entries which are new to them.
pub fn nothing_new(index: u64, random: &mut Random) -> Shape {
    #[derive(Clone, Copy)]
    enum Reason {
        Restart,
        LostAcknowledgement,
        RepeatedWrite,
        ComparisonCameFirst,
    }
    let case = nth_case(
        index,
        &[Reason::Restart, Reason::LostAcknowledgement, Reason::RepeatedWrite, Reason::ComparisonCameFirst],
    );
    let shape = Shape {
        writes: 40,
        keys: 40,
        victim_write_share: 0.0,
        repeated_write_share: 0.0,
        twin_write_share: 0.0,
        ..Shape::without_faults(random)
    };
    let backups = Backups { count: 40, ..shape.backups };
    let shape = Shape { backups, last_write_ms: 1_000, heal_ms: 1_001, has_max_duration: true, ..shape };
    match case {
        Reason::Restart => {
            Shape { heal_ms: 1_000 + AGREED_MS, final_restart_share: 1.0, only_victim_restarts: true, ..shape }
        }
        Reason::LostAcknowledgement => Shape { network: Network::Lossy, has_steady_writes: true, ..shape },
        Reason::RepeatedWrite => {
            Shape { repeated_write_share: 0.6, last_write_ms: AGREED_MS, has_steady_writes: true, ..shape }
        }
        Reason::ComparisonCameFirst => Shape { isolates_victim: true, heal_ms: AGREED_MS, ..shape },
    }
}
