//! The parameters of a random run of replicas that synchronize a key-value table. `builder` turns them into a schedule.
//!
//! The terms *backup*, *twin* and *victim* are defined in `merkle_sync/mod.rs`.

use harness::NodeId;
use rand::RngExt;
use sim::{Pick, Random};

use super::twins::{self, Twins};
use crate::merkle_sync::contract::{AGREED_MS, MAX_RUN_MS, MAX_WRITES};
use crate::merkle_sync::world::Backups;

/// The latest end of faults and writes. It leaves time to agree, and for the reads 1 ms after that, before a run has to
/// end.
pub const MAX_HEAL_MS: u64 = MAX_RUN_MS - AGREED_MS - 2;

/// A sequence of keys. It wraps around at the end of `u64`.
#[derive(Clone, Copy)]
pub struct KeyPattern {
    pub first: u64,
    pub stride: u64,
}

/// Patterns that unbalance trees which are built on the bits of keys.
pub const PATTERNS: [KeyPattern; 9] = [
    // Consecutive keys.
    KeyPattern { first: 0, stride: 1 },
    // Only the upper half varies.
    KeyPattern { first: 0, stride: 1 << 32 },
    // Keys that are spread over the whole range.
    KeyPattern { first: u64::MAX, stride: 0x9E37_79B9_7F4A_7C15 },
    // Downwards from the greatest key.
    KeyPattern { first: u64::MAX, stride: u64::MAX },
    // Only the top ten bits vary.
    KeyPattern { first: 0, stride: 1 << 54 },
    // The two halves are equal.
    KeyPattern { first: 0, stride: (1 << 32) + 1 },
    // The two halves have a constant sum.
    KeyPattern { first: 0, stride: (1 << 32) - 1 },
    // The low 16 bits are zero.
    KeyPattern { first: 0, stride: 1 << 16 },
    // Consecutive keys across the sign bit.
    KeyPattern { first: (1 << 63) - 2, stride: 1 },
];

/// Which faults the network has, in addition to the partition of one replica.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Network {
    /// No faults.
    Reliable,
    /// Partitions only.
    Partitioned,
    /// Messages are lost in any way.
    Lossy,
    /// Messages are delayed and duplicated until the last fault, and some are lost.
    Late,
}

/// The dimensions of a run.
pub struct Shape {
    /// How many replicas there are.
    pub nodes: usize,
    /// The common part of the backups.
    pub backups: Backups,
    /// How many keys have a newer entry in one backup.
    pub differing_keys: u64,
    /// The further keys in which the backups differ. One replica has the first twin, and all others have the second.
    pub twins: Vec<(u64, Twins)>,
    /// How many writes there are.
    pub writes: u64,
    /// Over how many keys the writes are spread.
    pub keys: u64,
    /// The victim, which gets more than its share of writes and faults. If `None`, it is any replica.
    pub victim: Option<NodeId>,
    /// The share of writes that go to the victim. The others go to any.
    pub victim_write_share: f64,
    /// The share of writes that repeat an earlier write.
    pub repeated_write_share: f64,
    /// The share of writes that are twins. The others have rising versions.
    pub twin_write_share: f64,
    /// Whether the first of two such twins is in the replica's backup. If not, both are written.
    pub has_twins_in_backup: bool,
    /// The share of removals among the writes with rising versions.
    pub removal_share: f64,
    /// Whether the writes come at equal intervals from the start. If not, they come in bursts.
    pub has_steady_writes: bool,
    /// The share of writes that a crash hits or follows.
    pub crashed_write_share: f64,
    /// Selects one point of a write at which all crashes come, by its position in a list. If `None`, each is random.
    pub crash_point: Option<u64>,
    /// How many crashes come at any moment.
    pub random_crashes: u64,
    /// How many crashes wait for a sync of several writes, as in a compaction.
    pub compaction_crashes: u64,
    /// The share of replicas that restart at the end of the faults.
    pub final_restart_share: f64,
    /// Whether only the victim may restart then, so that the others keep what they have learned.
    pub only_victim_restarts: bool,
    /// How many more times the victim restarts, at equal intervals until the last fault.
    pub periodic_restarts: u64,
    /// How many short partitions isolate the victim, at equal intervals until the last fault.
    pub periodic_partitions: u64,
    /// Whether one replica is partitioned from the others until the last fault.
    pub isolates_victim: bool,
    /// When that partition begins. If `None`, it begins at the start or in the first half of the faults.
    pub isolated_from_ms: Option<u64>,
    /// The other faults of the network.
    pub network: Network,
    /// The replicas that stay down.
    pub permanently_down: Vec<NodeId>,
    /// When the faults are over.
    pub heal_ms: u64,
    /// When the last write comes.
    pub last_write_ms: u64,
    /// Whether replicas are read often for 5 s. A read may start a repair that hides a bug, so most runs have few.
    pub is_read_often: bool,
    /// Whether the run lasts as long as it may.
    pub has_max_duration: bool,
}

impl Shape {
    /// A run with small tables. Each dimension is drawn independently, and is often at an extreme.
    /// The values are a spread from none to many. `weighted` takes pairs of a weight and a value.
    pub fn any(random: &mut Random) -> Self {
        let KeyPattern { first, stride } = random.pick(&PATTERNS);
        let backups =
            Backups { count: random.weighted(&[(2, 0), (1, 3), (1, 20)]), first, stride, ..Backups::default() };
        // Just after a full second, a replica that compares rarely has just done so.
        let second_ms = 1_000 * random.random_range(1..12) + 1;
        let any_ms = random.random_range(100..3_000);
        let heal_ms = random.weighted(&[(1, 100), (2, any_ms), (2, second_ms), (1, MAX_HEAL_MS)]);
        let later_ms = MAX_HEAL_MS.min(heal_ms + random.random_range(0..8_000));
        Shape {
            nodes: random.weighted(&[(3, 2), (2, 3), (1, 4)]),
            differing_keys: random.weighted(&[(2, 0), (1, 1), (1, 4)]),
            twins: Shape::twins(&backups, random.weighted(&[(2, 0), (1, 1), (1, 4)]), random),
            backups,
            writes: random.weighted(&[(1, 1), (1, 2), (2, 5), (1, 20), (1, MAX_WRITES)]),
            keys: random.weighted(&[(1, 1), (1, 4), (2, MAX_WRITES)]),
            victim: None,
            victim_write_share: random.pick(&[0.0, 0.7, 1.0]),
            repeated_write_share: random.pick(&[0.0, 0.1, 0.4]),
            twin_write_share: random.pick(&[0.0, 0.5, 1.0]),
            has_twins_in_backup: false,
            removal_share: random.pick(&[0.0, 0.3, 1.0]),
            has_steady_writes: random.random_bool(0.3),
            crashed_write_share: random.weighted(&[(2, 0.0), (1, 0.05), (1, 0.5)]),
            crash_point: None,
            random_crashes: random.weighted(&[(3, 0), (1, 3)]),
            compaction_crashes: random.weighted(&[(3, 0), (1, 3)]),
            final_restart_share: random.weighted(&[(2, 0.0), (1, 0.4), (1, 1.0)]),
            only_victim_restarts: false,
            periodic_restarts: 0,
            periodic_partitions: 0,
            isolates_victim: random.random_bool(0.5),
            isolated_from_ms: None,
            network: random.pick(&[Network::Reliable, Network::Partitioned, Network::Lossy, Network::Late]),
            permanently_down: Vec::new(),
            heal_ms,
            last_write_ms: random.weighted(&[(2, heal_ms - 1), (1, heal_ms / 20), (1, later_ms)]),
            is_read_often: random.random_bool(0.2),
            has_max_duration: random.random_bool(0.1),
        }
    }

    /// A run of two replicas without faults, writes or differences.
    pub fn without_activity(random: &mut Random) -> Self {
        let shape = Shape { nodes: 2, differing_keys: 0, twins: Vec::new(), writes: 0, ..Shape::any(random) };
        Shape { heal_ms: 0, last_write_ms: 0, has_max_duration: false, ..shape }
    }

    /// Two equal replicas that get no faults, even if the caller sets a time for faults.
    pub fn without_faults(random: &mut Random) -> Self {
        let shape = Shape::without_activity(random).without_crashes();
        Shape { network: Network::Reliable, isolates_victim: false, is_read_often: false, ..shape }
    }

    /// The same shape without the crashes that [`any`](Self::any) draws.
    pub fn without_crashes(self) -> Self {
        Shape { crashed_write_share: 0.0, random_crashes: 0, compaction_crashes: 0, final_restart_share: 0.0, ..self }
    }

    /// Twins of any kind, for `count` keys that follow the common part.
    pub fn twins(backups: &Backups, count: u64, random: &mut Random) -> Vec<(u64, Twins)> {
        (0..count).map(|nth| (backups.key(backups.count + nth), twins::any(random))).collect()
    }
}

/// The case of the run with this index. The runs of a scenario go through the cases in turn.
pub fn nth_case<T: Copy>(index: u64, cases: &[T]) -> T {
    cases[(index % cases.len() as u64) as usize]
}
