//! Generates twins.
//!
//! An entry is a version together with a value or a removal (a tombstone). If two replicas hold twins, their Merkle
//! trees must differ, or the replicas never converge.
//!
//! The term *twin* is defined in `merkle_sync/mod.rs`.

use rand::RngExt;
use sim::{Pick, Random};

use crate::merkle_sync::contract::Entry;

/// Two entries for one key. `None` is no entry.
pub type Twins = [Option<Entry>; 2];

/// The ways in which two entries look alike, grouped by the mistake that they find.
#[derive(Clone, Copy)]
pub enum Kind {
    // Bits of a number are dropped.
    VersionBit,
    ValueBit,
    RemovalVersionBit,
    LargestVersions,
    // A removal is encoded as a number.
    RemovalOrZero,
    RemovalOrMax,
    RemovalOrOtherValue,
    RemovalOrEarlierValue,
    RemovalAsTopBit,
    // Version and value are mixed into one number.
    SwappedFields,
    SameXor,
    SameWeightedSum,
    SameDigits,
    ZeroVersion,
    ZeroValue,
    // An entry is taken for no entry.
    AbsentOrRemovalAtZero,
    AbsentOrZeros,
    AbsentOrRemoval,
    AbsentOrEqualFields,
    // Any two values.
    Unrelated,
}

pub const KINDS: [Kind; 20] = [
    Kind::VersionBit,
    Kind::ValueBit,
    Kind::RemovalVersionBit,
    Kind::LargestVersions,
    Kind::RemovalOrZero,
    Kind::RemovalOrMax,
    Kind::RemovalOrOtherValue,
    Kind::RemovalOrEarlierValue,
    Kind::RemovalAsTopBit,
    Kind::SwappedFields,
    Kind::SameXor,
    Kind::SameWeightedSum,
    Kind::SameDigits,
    Kind::ZeroVersion,
    Kind::ZeroValue,
    Kind::AbsentOrRemovalAtZero,
    Kind::AbsentOrZeros,
    Kind::AbsentOrRemoval,
    Kind::AbsentOrEqualFields,
    Kind::Unrelated,
];

/// The ways in which the differences at two keys cancel each other.
#[derive(Clone, Copy)]
pub enum Crossed {
    SwappedEntries,
    SwappedVersions,
    SwappedValues,
    MovedEntry,
    MovedRemoval,
    ValueComplementsKey,
    VersionComplementsKey,
    SameTwinsTwice,
}

pub const CROSSED_KINDS: [Crossed; 8] = [
    Crossed::SwappedEntries,
    Crossed::SwappedVersions,
    Crossed::SwappedValues,
    Crossed::MovedEntry,
    Crossed::MovedRemoval,
    Crossed::ValueComplementsKey,
    Crossed::VersionComplementsKey,
    Crossed::SameTwinsTwice,
];

/// Pairs of numbers that become equal if they are clamped, or if they lose their sign.
const EDGES: [[u64; 2]; 4] = [[u64::MAX - 1, u64::MAX], [0, 1], [(1 << 63) - 1, 1 << 63], [1, u64::MAX]];

/// A number that often is at the edge of some type.
fn number(random: &mut Random) -> u64 {
    let any = random.random();
    let others = [1, 2, 3, u32::MAX.into(), 1 << 32, 1 << 53, 1 << 63, u64::MAX - 1, u64::MAX, any];
    let mut weights = vec![(2, 0)];
    weights.extend(others.map(|number| (1, number)));
    random.weighted(&weights)
}

fn value(version: u64, value: u64) -> Option<Entry> {
    Some(Entry { version, value: Some(value) })
}

fn removal(version: u64) -> Option<Entry> {
    Some(Entry { version, value: None })
}

/// Twins of this kind, in a random order.
pub fn twins(kind: Kind, random: &mut Random) -> Twins {
    let version = number(random);
    let payload = number(random);
    let any = 1 << random.random_range(0..64);
    let bit = random.pick(&[1, 1 << 63, any]);
    let next = version.wrapping_add(1);
    let small = random.random_range(1..9);
    let mut twins = match kind {
        Kind::VersionBit => [value(version, payload), value(version ^ bit, payload)],
        Kind::ValueBit => [value(version, payload), value(version, payload ^ bit)],
        Kind::RemovalVersionBit => [removal(version), removal(version ^ bit)],
        Kind::LargestVersions => [value(u64::MAX, payload), value(u64::MAX - 1, payload)],
        Kind::RemovalOrZero => [removal(version), value(version, 0)],
        Kind::RemovalOrMax => [removal(version), value(version, u64::MAX)],
        Kind::RemovalOrOtherValue => [removal(version), value(version, random.pick(&[1, 1 << 63, version, payload]))],
        Kind::RemovalOrEarlierValue => [removal(next), value(version, random.pick(&[0, 1, payload]))],
        Kind::RemovalAsTopBit => [removal(version ^ (1 << 63)), value(version, 0)],
        Kind::SwappedFields => [value(small, small + 1), value(small + 1, small)],
        Kind::SameXor => [value(version, payload), value(version ^ bit, payload ^ bit)],
        Kind::SameWeightedSum => {
            // The factors with which a simple hash, `version * factor + value`, combines two numbers.
            [value(small + 1, payload), value(small, payload.wrapping_add(random.pick(&[1, 31, 33, 1 << 32])))]
        }
        // Both give the same text if version and value are written without a separator.
        Kind::SameDigits => [value(small, 23), value(10 * small + 2, 3)],
        Kind::ZeroVersion => [value(0, payload), value(0, payload ^ bit)],
        Kind::ZeroValue => [value(version, 0), value(version ^ bit, 0)],
        Kind::AbsentOrRemovalAtZero => [None, removal(0)],
        Kind::AbsentOrZeros => [None, value(0, 0)],
        Kind::AbsentOrRemoval => [None, removal(version)],
        Kind::AbsentOrEqualFields => [None, value(version, version)],
        Kind::Unrelated => [value(version, payload), value(number(random), number(random))],
    };
    twins.rotate_left(random.random_range(0..2));
    twins
}

/// Twins of a random kind.
pub fn any(random: &mut Random) -> Twins {
    // Tokens depend on this way of drawing.
    let position = random.random::<u64>() % KINDS.len() as u64;
    twins(KINDS[position as usize], random)
}

/// Twins that differ in one number, at an edge of its range. Successive runs combine each field with each edge.
pub fn at_edge(run_index: u64, random: &mut Random) -> Twins {
    #[derive(Clone, Copy)]
    enum Field {
        Value,
        Version,
        VersionOfRemoval,
    }
    const FIELDS: [Field; 3] = [Field::Value, Field::Version, Field::VersionOfRemoval];
    let field = FIELDS[run_index as usize % FIELDS.len()];
    let edges = EDGES[run_index as usize / FIELDS.len() % EDGES.len()];
    let other = number(random);
    edges.map(|edge| match field {
        Field::Value => value(other, edge),
        Field::Version => value(edge, other),
        Field::VersionOfRemoval => removal(edge),
    })
}

/// Twins for these two keys. Their differences cancel in a hash that does not bind key, version and value together.
pub fn crossed(kind: Crossed, [one, other]: [u64; 2], random: &mut Random) -> [Twins; 2] {
    let low = random.random_range(1..4);
    let high = random.random_range(4..7);
    match kind {
        Crossed::SwappedEntries => [[value(low, 7), value(high, 8)], [value(high, 8), value(low, 7)]],
        Crossed::SwappedVersions => [[value(low, 7), value(high, 7)], [value(high, 8), value(low, 8)]],
        Crossed::SwappedValues => [[value(low, 7), value(low, 8)], [value(high, 8), value(high, 7)]],
        Crossed::MovedEntry => [[value(low, 7), None], [None, value(low, 7)]],
        Crossed::MovedRemoval => [[value(low, 7), removal(low)], [removal(low), value(low, 7)]],
        // A key and its complement always have the same sum, and the same XOR.
        Crossed::ValueComplementsKey => [[value(low, !one), None], [None, value(low, !other)]],
        Crossed::VersionComplementsKey => [[value(!one, 7), None], [None, value(!other, 7)]],
        Crossed::SameTwinsTwice => {
            let kinds = [Kind::VersionBit, Kind::ValueBit, Kind::AbsentOrRemoval, Kind::AbsentOrEqualFields];
            [twins(random.pick(&kinds), random); 2]
        }
    }
}
