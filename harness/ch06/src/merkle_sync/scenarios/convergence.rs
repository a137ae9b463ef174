//! Scenarios for the promises that the replicas of a key-value table never go back to an older entry, and converge.
//!
//! Each function gets the index of its run and returns a [`Shape`], the parameters of a random schedule. It fixes those
//! that matter to it, and leaves the others random.
//!
//! The terms *backup*, *twin* and *victim* are defined in `merkle_sync/mod.rs`.

use harness::NodeId;
use harness::simulation::n;
use rand::RngExt;
use sim::{Pick, Random};

use super::shape::{MAX_HEAL_MS, Network, Shape, nth_case};
use super::twins::{self, CROSSED_KINDS, KINDS};
use crate::merkle_sync::contract::{AGREED_MS, MAX_KEYS, MAX_WRITES};
use crate::merkle_sync::world::Backups;

/// A few keys are written again and again, mostly at one replica, and there are no faults. Many writes are old.
/// Finds replicas that let an old write win, or that don't answer it.
pub fn rewrites(index: u64, random: &mut Random) -> Shape {
    #[derive(Clone, Copy)]
    enum Written {
        OneKey,
        FewKeys,
        OnlyTwins,
    }
    let case = nth_case(index, &[Written::OneKey, Written::FewKeys, Written::OnlyTwins]);
    let shape = Shape {
        differing_keys: 2,
        last_write_ms: 200,
        victim_write_share: 0.7,
        repeated_write_share: 0.3,
        ..Shape::without_activity(random)
    };
    let shape = Shape { removal_share: 0.3, is_read_often: true, ..shape };
    match case {
        Written::OneKey => Shape { writes: 8, keys: 1, twin_write_share: 0.0, ..shape },
        Written::FewKeys => Shape { writes: 20, keys: 4, twin_write_share: 0.0, ..shape },
        Written::OnlyTwins => Shape { writes: 40, keys: 40, twin_write_share: 1.0, ..shape },
    }
}

/// Any writes during any faults.
/// Finds mistakes that need a combination which no other scenario has.
pub fn anything(_: u64, random: &mut Random) -> Shape {
    Shape::any(random)
}

/// Keys are written again while messages about their earlier entries are in flight.
/// Finds replicas that let a late message overwrite a newer entry.
pub fn old_messages(_: u64, random: &mut Random) -> Shape {
    let heal_ms = random.pick(&[6_000, 12_000]);
    let nodes = random.weighted(&[(2, 2), (1, 3)]);
    let shape = Shape { nodes, heal_ms, last_write_ms: heal_ms, writes: 40, ..Shape::any(random) };
    let shape = Shape {
        keys: random.pick(&[1, 2, 4]),
        twin_write_share: random.weighted(&[(2, 0.0), (1, 0.7)]),
        victim_write_share: 0.0,
        ..shape
    };
    Shape { network: Network::Late, isolates_victim: false, crashed_write_share: 0.0, ..shape }
}

/// Keys are removed early, and a replica is away for up to the whole run.
/// Finds tombstones that expire or are not spread.
pub fn removals(_: u64, random: &mut Random) -> Shape {
    let shape = Shape {
        removal_share: random.pick(&[0.7, 1.0]),
        twin_write_share: 0.0,
        isolates_victim: true,
        ..Shape::any(random)
    };
    let last_write_ms = random.pick(&[50, shape.last_write_ms]);
    let shape = Shape { backups: Backups { count: 20, ..shape.backups }, ..shape };
    Shape { writes: random.weighted(&[(2, 5), (1, MAX_WRITES)]), last_write_ms, has_max_duration: true, ..shape }
}

/// The backups differ in one number, at an edge of its range.
/// Finds hashes that clamp a number or drop its sign.
pub fn at_edge(index: u64, random: &mut Random) -> Shape {
    let shape = Shape::without_activity(random);
    Shape { twins: vec![(shape.backups.key(shape.backups.count), twins::at_edge(index, random))], ..shape }
}

/// The backups have one difference that is easy to miss. Any other difference could start a repair that finds it.
/// Finds hashes that leave out a field, or mix the fields badly.
pub fn one_difference(index: u64, random: &mut Random) -> Shape {
    let shape = Shape::without_activity(random);
    let key = shape.backups.key(shape.backups.count);
    // The runs go through each kind of twins, and then twice through each kind of difference at two keys.
    let case = index as usize % (KINDS.len() + 2 * CROSSED_KINDS.len());
    let twins = if let Some(&kind) = KINDS.get(case) {
        vec![(key, twins::twins(kind, random))]
    } else {
        let kind = CROSSED_KINDS[case % CROSSED_KINDS.len()];
        // The second key differs from the first only in its lowest or its highest bit.
        let keys = [key, key ^ random.weighted(&[(1, 1), (2, 1 << 63)])];
        keys.into_iter().zip(twins::crossed(kind, keys, random)).collect()
    };
    Shape { twins, ..shape }
}

/// Two replicas differ in a large part of the largest table.
/// Finds repairs that are too slow, such as one branch of the tree at a time.
pub fn many_differences(index: u64, random: &mut Random) -> Shape {
    Shape { nodes: 2, ..widely_different(MAX_KEYS, index, random) }
}

/// Four replicas differ in a large part of a small table.
/// Finds repairs that are too slow with several peers.
pub fn dozens_differ(index: u64, random: &mut Random) -> Shape {
    const KEYS: u64 = 100;
    Shape { nodes: 4, ..widely_different(KEYS, index, random) }
}

/// Of `count` keys, many have twins, or one replica lacks all, or has a newer version of each.
fn widely_different(count: u64, index: u64, random: &mut Random) -> Shape {
    #[derive(Clone, Copy)]
    enum Difference {
        OneIsEmpty,
        OneIsAhead,
        ManyTwins,
    }
    // Every second run has twins. The replica that is empty or ahead changes after four runs.
    let one_sided = nth_case(index / 2, &[Difference::OneIsEmpty, Difference::OneIsAhead]);
    let difference = nth_case(index, &[one_sided, Difference::ManyTwins]);
    let node = Some(nth_case(index / 4, &[n(1), n(2)]));

    let mut shape = Shape::without_activity(random);
    match difference {
        Difference::OneIsEmpty => shape.backups = Backups { count, empty: node, ..shape.backups },
        Difference::OneIsAhead => {
            shape.backups = Backups { count, ahead: node, uniform: random.random(), ..shape.backups }
        }
        Difference::ManyTwins => shape.twins = Shape::twins(&shape.backups, count / 5, random),
    }
    shape
}

/// Writes do not pause for as long as a repair may take, and old differences must be repaired meanwhile.
/// Finds replicas that put off a comparison whenever a request comes.
pub fn endless_writes(_: u64, random: &mut Random) -> Shape {
    let shape = Shape {
        nodes: random.weighted(&[(2, 2), (1, 3)]),
        differing_keys: 4,
        has_steady_writes: true,
        ..Shape::without_activity(random)
    };
    Shape { writes: MAX_WRITES, last_write_ms: AGREED_MS + random.pick(&[50, 2_000]), ..shape }
}

/// One write comes soon after the start, or after the replicas have been equal for a long time.
/// Finds replicas that compare less and less often while they are equal.
pub fn late_write(index: u64, random: &mut Random) -> Shape {
    let last_write_ms = if index.is_multiple_of(4) { 50 } else { MAX_HEAL_MS - random.random_range(0..6_000) };
    Shape { writes: 1, last_write_ms, nodes: random.weighted(&[(2, 2), (1, 3)]), ..Shape::without_activity(random) }
}

/// A write waits behind a long partition. A backoff misses the deadline only if the partition ends just after a retry,
/// so the lengths are spread evenly.
/// Finds a backoff without a limit.
pub fn long_partition(index: u64, random: &mut Random) -> Shape {
    // The scenario has 11 runs, whose partitions go from about 25 s down to about half of that. So they cover one
    // doubling of a backoff.
    let heal_ms = MAX_HEAL_MS - 1_200 * (index % 11) - random.random_range(0..100);
    let shape =
        Shape { heal_ms, writes: 1, last_write_ms: random.pick(&[50, heal_ms - 1]), ..Shape::without_faults(random) };
    Shape { isolates_victim: true, isolated_from_ms: Some(0), twin_write_share: 0.0, ..shape }
}

/// One kind of fault hits a replica many times, while writes go on. The other replica stays up, so whatever each fault
/// leaves behind there adds up: a timer, an open comparison, a longer backoff. The last write follows the last fault.
pub fn recurring_faults(index: u64, random: &mut Random) -> Shape {
    #[derive(Clone, Copy)]
    enum Recurring {
        Restarts(u64),
        Partitions(u64),
    }
    // The victim alternates, so each number of restarts hits each of the two replicas.
    let victim = Some(nth_case(index, &[n(1), n(2)]));
    let partitions = Recurring::Partitions(nth_case(index, &[8, 24]));
    let fault = nth_case(index / 2, &[Recurring::Restarts(40), Recurring::Restarts(12), partitions]);
    // Leaves another `AGREED_MS` at the end, in which `idle_after_recurring_faults` counts the bytes.
    let heal_ms = MAX_HEAL_MS - AGREED_MS - random.random_range(100..2_000);

    let shape = Shape { victim, heal_ms, last_write_ms: heal_ms + 50, ..Shape::without_faults(random) };
    let shape = match fault {
        Recurring::Restarts(times) => Shape { periodic_restarts: times, ..shape },
        Recurring::Partitions(times) => Shape { periodic_partitions: times, ..shape },
    };
    Shape {
        writes: 24,
        keys: 24,
        victim_write_share: 0.0,
        repeated_write_share: 0.0,
        twin_write_share: 0.0,
        has_steady_writes: true,
        ..shape
    }
}

/// Some replicas stay down, and two or three are left. `index` says which ones.
/// Finds designs that depend on particular replicas, or that pass on only their own writes.
pub fn survivors(index: u64, random: &mut Random) -> Shape {
    let mut cases = all_sets_of_crashed_replicas();
    let (nodes, permanently_down) = cases.swap_remove(index as usize % cases.len());
    // Both are longer than the longest delay, so the last message of a crashed replica arrives before the faults end.
    let heal_ms = random.pick(&[2_100, 6_000]);
    let shape = Shape {
        nodes,
        permanently_down,
        heal_ms,
        differing_keys: 6,
        writes: 8,
        isolates_victim: true,
        ..Shape::any(random)
    };
    // The last write comes too late for a replica that is down, so the others must compare their tables.
    Shape { last_write_ms: heal_ms + random.pick(&[0, 500]), has_steady_writes: true, has_max_duration: false, ..shape }
}

/// Each cluster size from three on, with each nonempty set of its replicas that leaves at least two.
fn all_sets_of_crashed_replicas() -> Vec<(usize, Vec<NodeId>)> {
    let mut cases = Vec::new();
    for nodes in [3, 4] {
        for bits in 1..1_u32 << nodes {
            let crashed: Vec<_> = (0..nodes).filter(|node| (bits >> node) & 1 == 1).map(NodeId::new).collect();
            if nodes - crashed.len() >= 2 {
                cases.push((nodes, crashed));
            }
        }
    }
    cases
}
