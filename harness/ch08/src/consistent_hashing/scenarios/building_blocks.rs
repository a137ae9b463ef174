//! Generators of keys and of fleets.
//!
//! The term *fleet* is defined in `consistent_hashing/mod.rs`.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::RangeInclusive;

use proptest::collection::btree_map;
use proptest::prelude::*;
use rand::seq::SliceRandom;
use sim::{Pick, Random, Seed};

use crate::consistent_hashing::contract::MAX_WEIGHT;
use crate::consistent_hashing::world::{Fleet, Keys, Names};

/// How many keys are used to see what moves.
pub const MOVED_KEYS: u32 = 300;

/// How the members and the keys of a random value are named.
#[derive(Clone, Copy, Debug)]
pub enum Naming {
    /// Small numbers and short keys, so that a failure is easy to read.
    Plain,
    /// Also the greatest numbers, numbers with many equal bits, and long keys.
    Any,
}

/// The kinds of fleets that reach the limits of the contract.
#[derive(Clone, Copy, Debug)]
pub enum Shape {
    /// Up to five light members.
    Small,
    /// Two or three members of any weight.
    Heavy,
    /// Nine to twenty light members.
    Middle,
    /// The most members, with the greatest total weight.
    Full,
}

/// A value from a fleet and keys. The fleets take these shapes in turn. Nothing is shrunk, because a large fleet is
/// slow to build.
pub fn of_shapes<V: fmt::Debug + 'static>(
    naming: Naming,
    nth: u64,
    shapes: &[Shape],
    build: impl Fn(&mut Random, Fleet, Keys) -> V + 'static,
) -> BoxedStrategy<V> {
    let shape = shapes[nth as usize % shapes.len()];
    let draw = move |seed| {
        let random = &mut Seed::new(seed).stream("fleet");
        let long = Names::Long { before: random.pick(&[0, 1, 6]), behind: random.pick(&[0, 1, 6]) };
        let other = random.pick(&[Names::Wide, long, Names::Number { base: 0, zeros: 0 }]);
        let names = if nth.is_multiple_of(2) { Names::Mixed } else { other };
        // The 60 numbers may cross 1,000 or 65,536, or have the six digits that the longest key has room for.
        let keys = Keys { first: random.pick(&[0, 990, 65_500, 900_000]), names, ..Keys::users(60) };
        let fleet = shaped(random, shape);
        match naming {
            Naming::Plain => build(random, Fleet((1..).zip(fleet.0.into_values()).collect()), Keys::users(keys.count)),
            Naming::Any => build(random, fleet, keys),
        }
    };
    proptest::arbitrary::any::<u64>().prop_map(draw).no_shrink().boxed()
}

/// A random fleet of this shape. Its names are extreme, or differ only in their low, middle or high bits.
fn shaped(random: &mut Random, shape: Shape) -> Fleet {
    let weights: Vec<u32> = match shape {
        Shape::Small => {
            let members = random.pick(&[2, 3, 4, 5]);
            (0..members).map(|_| random.weighted(&[(2, 1), (1, 2), (1, 3), (1, 5)])).collect()
        }
        Shape::Heavy => {
            let lighter_members = random.pick(&[1, 2]);
            // 17, 33 and 65 are just above a power of two, where code may cap a weight.
            (0..lighter_members).map(|_| random.pick(&[1, 7, 17, 33, 65, 99])).chain([MAX_WEIGHT]).collect()
        }
        Shape::Middle => {
            let members = random.pick(&[9, 12, 17, 20]);
            (0..members).map(|_| random.weighted(&[(3, 1), (1, 2)])).collect()
        }
        Shape::Full => largest_fleet().0.into_values().collect(),
    };
    let mut names = vec![0, u32::MAX, 1 << 31];
    let base = random.pick(&[0, u32::MAX]);
    let zeros = random.pick(&[0, 8, 16, 24]);
    names.extend((1..weights.len() as u32).map(|nth| base ^ (nth << zeros)));
    names.shuffle(random);
    names.truncate(weights.len());
    if matches!(shape, Shape::Full) {
        names.sort_unstable();
    }
    Fleet(names.into_iter().zip(weights).collect())
}

/// This many consecutive keys. They are not shrunk: they would only look simpler, and each try costs some milliseconds.
pub fn keys(naming: Naming, count: u32) -> impl Strategy<Value = Keys> {
    let times = || prop::sample::select(vec![0, 2]);
    let long = (times(), times()).prop_map(|(before, behind)| Names::Long { before, behind });
    let names = match naming {
        Naming::Plain => Just(Names::Short).boxed(),
        Naming::Any => prop_oneof![Just(Names::Short), long].boxed(),
    };
    (0u32..1_000, names)
        .prop_map(move |(thousand, names)| Keys { first: thousand * 1_000, names, ..Keys::users(count) })
        .no_shrink()
}

/// The number of replicas is drawn first, so it is shrunk first: with one replica, a small fleet shows more.
pub fn count_of_replicas() -> impl Strategy<Value = usize> {
    1usize..=3
}

/// The ranges for the number of members of a random fleet, and for their weights.
pub struct Size {
    pub members: RangeInclusive<usize>,
    pub weights: RangeInclusive<u32>,
}

/// A random fleet. Its members' names are small numbers. With [`Naming::Any`] they may instead have the same low bits,
/// or be the greatest numbers.
pub fn fleet(naming: Naming, Size { members, weights }: Size) -> impl Strategy<Value = Fleet> {
    // The names up to 24 have five bits, so a shift by up to 27 loses none.
    let zeros = match naming {
        Naming::Plain => Just(0).boxed(),
        Naming::Any => prop_oneof![2 => Just(0u32), 1 => 16u32..=27, 1 => Just(u32::BITS)].boxed(),
    };
    let members = btree_map((1u32..=24).no_shrink(), weights, members);
    let named = |(members, zeros): (BTreeMap<u32, u32>, u32)| {
        // A shift by all 32 bits stands for names that count down from the greatest.
        let name = |member: u32| member.checked_shl(zeros).unwrap_or(member.wrapping_neg());
        Fleet(members.into_iter().map(|(member, weight)| (name(member), weight)).collect())
    };
    (members, zeros.no_shrink()).prop_map(named)
}

/// A fleet of n1, n2 and so on, with equal weights.
pub fn equal_members(members: u32) -> Fleet {
    Fleet((1..=members).map(|member| (member, 1)).collect())
}

/// The most members, with the greatest total weight. The heavy members come last, where they make the fewest joins
/// slow.
pub fn largest_fleet() -> Fleet {
    // These are the contract's 65 members and its total weight of 320.
    Fleet((1..).zip([1; 62].into_iter().chain([58, MAX_WEIGHT, MAX_WEIGHT])).collect())
}

/// This many light members beside three members of the greatest weight.
pub fn beside_heavy_members(light: usize) -> Fleet {
    Fleet((1..).zip([vec![1; light], vec![MAX_WEIGHT; 3]].concat()).collect())
}
