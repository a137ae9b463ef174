//! Proptest strategies that test the counter types alone, without nodes or a network.
//!
//! A script is a list of steps for up to five replicas, numbered from 0. In each step a replica changes its copy, or
//! joins (merges) another replica's copy into its own. `index` is the number of the test case; later cases are longer.

use std::ops::RangeInclusive;

use proptest::prelude::*;
use proptest::strategy::BoxedStrategy;

use crate::counters::world::{By, StepList};
use crate::joins::{self, MAX_CHANGES, Step};

/// A large change. A script has at most 25 steps that count, and 25 such changes fit in 63 bits, with room left for
/// small changes.
const LARGE: i64 = 1 << 58;

/// The direction in which a script counts.
#[derive(Clone, Copy)]
pub enum Direction {
    Up,
    Down,
}

/// Replica 0 makes the most changes that it may, and their sum needs all 63 bits. Replica 1 joins it just before and
/// just after the 4,096th change, and replica 2 after the first and the last. Finds sums that are too narrow, and
/// version numbers of up to twelve bits.
pub fn most_changes(direction: Direction) -> BoxedStrategy<StepList> {
    const WRAPS_AT: u64 = 1 << 12;
    let amount = i64::MAX / MAX_CHANGES as i64;
    let change = match direction {
        Direction::Up => By(amount),
        Direction::Down => By(-amount),
    };
    let steps = vec![
        Step::Change { replica: 0, change, times: 1 },
        Step::Join { into: 2, from: 0 },
        Step::Change { replica: 0, change, times: WRAPS_AT - 2 },
        Step::Join { into: 1, from: 0 },
        Step::Change { replica: 0, change, times: 1 },
        Step::Join { into: 1, from: 0 },
        Step::Change { replica: 0, change, times: MAX_CHANGES - WRAPS_AT },
        Step::Join { into: 2, from: 0 },
    ];
    Just(joins::StepList(steps)).boxed()
}

/// A random script that only counts up. Finds joins that add or overwrite where they should take the maximum.
pub fn upwards(index: u64) -> BoxedStrategy<StepList> {
    // The first cases are the easiest to read without changes by zero.
    let min_amount = if index < 8 { 1 } else { 0 };
    let small = joins::with_repetitions(index, (min_amount..=9_i64).prop_map(By));
    let large_once = Just((By(LARGE), 1));
    joins::scripts(index, prop_oneof![8 => small, 1 => large_once])
}

/// A random script that counts up and down. Finds counters that lose a decrement in a join.
pub fn both_ways(index: u64) -> BoxedStrategy<StepList> {
    let small = joins::with_repetitions(index, (-9..=9_i64).prop_map(By));
    let large_once = prop_oneof![Just(LARGE), Just(-LARGE)].prop_map(|by| (By(by), 1));
    joins::scripts(index, prop_oneof![4 => small, 1 => large_once])
}

/// Two replicas independently count by the same amount. Finds an `==` that compares only the values.
pub fn alike(amounts: RangeInclusive<i64>) -> impl Strategy<Value = StepList> {
    amounts.prop_map(|by| {
        joins::StepList([0, 1].map(|replica| Step::Change { replica, change: By(by), times: 1 }).to_vec())
    })
}

/// A replica undoes what it has counted. Finds an `==` that takes this copy for an unchanged one.
pub fn taken_back(_: u64) -> impl Strategy<Value = StepList> {
    let change = |by| Step::Change { replica: 0, change: By(by), times: 1 };
    (1..=9_i64).prop_map(move |by| joins::StepList([by, -by].map(change).to_vec()))
}

/// The way in which [`nearly_equal`] makes its extra changes.
#[derive(Clone, Copy, PartialEq)]
enum Extra {
    /// Each is made 2,048 times, so the low bits of a count or a sum stay the same.
    PowerOfTwoTimes,
    Once,
    /// Replica 1 makes the same changes itself, so the two values are equal.
    AlsoAtReplica1,
}

/// After one of the `scripts`, replicas 0 and 1 learn of all changes. Then a third replica counts by the amounts of one
/// of the `endings`, and only replica 0 joins it. Finds an `==` that misses a small difference between large states.
pub fn nearly_equal(
    scripts: BoxedStrategy<StepList>,
    endings: &'static [&'static [i64]],
    index: u64,
) -> BoxedStrategy<StepList> {
    // `released_runs.txt` gives these scenarios indices that are eight apart, such as 9, 17, 25. The division makes
    // their runs take the cases in turn.
    let extra = [Extra::PowerOfTwoTimes, Extra::Once, Extra::AlsoAtReplica1][index as usize / 8 % 3];
    let times = if extra == Extra::PowerOfTwoTimes { 2_048 } else { 1 };
    let extend = move |(joins::StepList(mut steps), third_replica, ending): (StepList, usize, &[i64])| {
        let ending_at = |replica| ending.iter().map(move |by| Step::Change { replica, change: By(*by), times });
        steps.extend((1..joins::REPLICAS).map(|from| Step::Join { into: 0, from }));
        steps.push(Step::Join { into: 1, from: 0 });
        steps.extend(ending_at(third_replica));
        if extra == Extra::AlsoAtReplica1 {
            steps.extend(ending_at(1));
        }
        steps.push(Step::Join { into: 0, from: third_replica });
        joins::StepList(steps)
    };
    (scripts, 2..joins::REPLICAS, prop::sample::select(endings)).prop_map(extend).boxed()
}
