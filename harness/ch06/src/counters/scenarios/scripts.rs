//! Scripts of changes and joins, which test the data types alone.

use std::ops::RangeInclusive;

use proptest::prelude::*;
use proptest::strategy::BoxedStrategy;

use crate::counters::world::{By, Script};
use crate::joins::{self, Step};

/// A large change. A script has at most 25 steps that count, and 25 such changes fit in 63 bits, with room left for
/// small changes.
const LARGE: i64 = 1 << 58;

/// A replica is heard just before and just after a count of its changes would wrap around, at any width up to twelve
/// bits. A third replica hears it only after the first and the last of its 5,000 changes, whose sum needs all 63 bits.
pub fn long(sign: i64) -> BoxedStrategy<Script> {
    let count = |times| Step::Change { replica: 0, change: By(sign * (i64::MAX / 5_000)), times };
    let steps =
        [(1, 2), (4_094, 1), (1, 1), (904, 2)].map(|(times, into)| [count(times), Step::Join { into, from: 0 }]);
    Just(joins::Script(steps.concat())).boxed()
}

/// Any script that only counts up.
pub fn upwards(index: u64) -> BoxedStrategy<Script> {
    // The first cases are the easiest to read without changes by zero.
    let least = i64::from(index < 8);
    joins::scripts(
        index,
        prop_oneof![8 => joins::with_repetitions(index, (least..=9).prop_map(By)), 1 => Just((By(LARGE), 1))],
    )
}

/// Any script that counts up and down.
pub fn both_ways(index: u64) -> BoxedStrategy<Script> {
    let large = prop_oneof![Just(LARGE), Just(-LARGE)].prop_map(|by| (By(by), 1));
    joins::scripts(index, prop_oneof![4 => joins::with_repetitions(index, (-9..=9_i64).prop_map(By)), 1 => large])
}

/// Two replicas independently change their copies by the same amount: the values are equal, the counters are not.
pub fn alike(amounts: RangeInclusive<i64>) -> impl Strategy<Value = Script> {
    amounts
        .prop_map(|by| joins::Script([0, 1].map(|replica| Step::Change { replica, change: By(by), times: 1 }).to_vec()))
}

/// A replica undoes what it has counted.
pub fn taken_back(_: u64) -> impl Strategy<Value = Script> {
    let change = |by| Step::Change { replica: 0, change: By(by), times: 1 };
    (1..=9_i64).prop_map(move |by| joins::Script([by, -by].map(change).to_vec()))
}

/// After a script, n1 and n2 learn everything. Then some replica makes more changes, and only n1 hears of them.
/// The number of the case decides whether they are a round number, and whether n2 makes the same changes itself.
pub fn nearly_equal(
    scripts: BoxedStrategy<Script>,
    endings: &'static [&'static [i64]],
    index: u64,
) -> BoxedStrategy<Script> {
    let (times, is_crossed) = [(2_048, false), (1, false), (1, true)][index as usize / 8 % 3];
    let extend = move |(mut script, replica, ending): (Script, usize, &[i64])| {
        script.0.extend((1..joins::REPLICAS).map(|from| Step::Join { into: 0, from }));
        script.0.push(Step::Join { into: 1, from: 0 });
        for replica in [replica].into_iter().chain(is_crossed.then_some(1)) {
            script.0.extend(ending.iter().map(|by| Step::Change { replica, change: By(*by), times }));
        }
        script.0.push(Step::Join { into: 0, from: replica });
        script
    };
    (scripts, 2..joins::REPLICAS, prop::sample::select(endings)).prop_map(extend).boxed()
}
