//! Test cases in which members join, leave or change their weight. They find placements that move more keys than
//! consistent hashing allows.
//!
//! `Step::Join` has a member and its weight, and sets a new weight if the member is in the fleet already. `nth` is the
//! index of the run.
//!
//! The term *fleet* is defined in `consistent_hashing/mod.rs`.

use proptest::prelude::*;
use proptest::sample::Index;
use sim::Pick;

use super::building_blocks::{
    MOVED_KEYS, Naming, Shape, Size, count_of_replicas, equal_members, fleet, keys, of_shapes,
};
use crate::consistent_hashing::contract::{MAX_TOTAL_WEIGHT, MAX_WEIGHT, Member};
use crate::consistent_hashing::world::{Change, Fleet, Keys, Step};

/// Large fleets get fewer keys, to save time. These are the limits on the number of keys times the number of members.
const JOIN_BUDGET: u32 = 1_300;
const CHANGE_BUDGET: u32 = 600;

/// A change of one step.
fn single(fleet: Fleet, step: Step, keys: Keys, replicas: usize) -> Change {
    Change { fleet, steps: vec![step], keys, replicas }
}

/// The weight of a member that joins or changes: often more than that of all others.
fn new_weight() -> impl Strategy<Value = u32> {
    prop::sample::select(vec![1, 2, 3, 9])
}

/// A small fleet and one of its members.
fn fleet_and_member(naming: Naming) -> impl Strategy<Value = (Fleet, Member)> {
    (fleet(naming, Size { members: 2..=6, weights: 1..=4 }), any::<Index>().no_shrink()).prop_map(|(fleet, index)| {
        let member = *index.get(&fleet.members().collect::<Vec<_>>());
        (fleet, member)
    })
}

/// A third member joins two. This is the simplest case that fails with a hash modulo the number of members.
pub fn third_member(_: u64) -> Just<Change> {
    Just(Change {
        fleet: equal_members(2),
        steps: vec![Step::Join(Member(3), 1)],
        keys: Keys::users(MOVED_KEYS),
        replicas: 1,
    })
}

/// A member joins that is heavier than all others. Finds points on the ring that depend on the other members' weights.
pub fn heavy_newcomer(_: u64) -> Just<Change> {
    Just(Change {
        fleet: equal_members(2),
        steps: vec![Step::Join(Member(3), 3)],
        keys: Keys::users(MOVED_KEYS),
        replicas: 1,
    })
}

/// A member joins a small fleet. Finds keys that move between the old members.
pub fn one_joins(naming: Naming) -> BoxedStrategy<Change> {
    let fleet = fleet(naming, Size { members: 1..=7, weights: 1..=2 });
    // The small names of a random fleet end at 24, so this member is new.
    let member = (25u32..=40).no_shrink();
    (count_of_replicas(), fleet, member, new_weight(), keys(naming, MOVED_KEYS))
        .prop_map(|(count, fleet, member, weight, keys)| single(fleet, Step::Join(Member(member), weight), keys, count))
        .boxed()
}

/// All members join, one after another. Finds code that places all keys anew at some size.
pub fn all_join(naming: Naming, nth: u64, shapes: &[Shape]) -> BoxedStrategy<Change> {
    of_shapes(naming, nth, shapes, |random, fleet, keys| {
        let steps = Step::joins(random, &fleet);
        Change {
            fleet: Fleet::default(),
            keys: keys.at_most(JOIN_BUDGET / steps.len() as u32),
            replicas: steps.len(),
            steps,
        }
    })
}

/// A member leaves a small fleet. Finds keys that stay on it, or move between the others.
pub fn one_leaves(naming: Naming) -> BoxedStrategy<Change> {
    let drawn = (count_of_replicas(), fleet_and_member(naming), keys(naming, MOVED_KEYS));
    drawn.prop_map(|(count, (fleet, member), keys)| single(fleet, Step::Leave(member), keys, count)).boxed()
}

/// All members leave, one after another. Finds code that places all keys anew at some size.
pub fn all_leave(naming: Naming, nth: u64, shapes: &[Shape]) -> BoxedStrategy<Change> {
    of_shapes(naming, nth, shapes, |random, fleet, keys| {
        let steps: Vec<_> = Step::joins(random, &fleet).iter().rev().map(|step| Step::Leave(step.member())).collect();
        Change { fleet, keys: keys.at_most(CHANGE_BUDGET / steps.len() as u32), replicas: steps.len(), steps }
    })
}

/// A member of a small fleet gets a new weight. Finds keys that move between the others, or in the wrong direction.
pub fn one_weight(naming: Naming) -> BoxedStrategy<Change> {
    (count_of_replicas(), fleet_and_member(naming), new_weight(), keys(naming, MOVED_KEYS))
        .prop_map(|(count, (fleet, member), weight, keys)| single(fleet, Step::Join(member, weight), keys, count))
        .boxed()
}

/// A member gets several weights in a row, with large and small differences. Finds code that replaces all of the
/// member's points.
pub fn many_weights(naming: Naming, nth: u64, shapes: &[Shape]) -> BoxedStrategy<Change> {
    of_shapes(naming, nth, shapes, |random, fleet, keys| {
        let may_grow = |member: &Member| fleet.total_weight() - fleet.weight(*member) + MAX_WEIGHT <= MAX_TOTAL_WEIGHT;
        let member = random.pick(&fleet.members().filter(may_grow).collect::<Vec<_>>());
        // The weight crosses a power of two, goes to both limits, and at last is set without a change.
        let weight = random.pick(&[4, 8, 16, 32]);
        let steps =
            [weight, weight + 1, MAX_WEIGHT, MAX_WEIGHT - 1, 1, 1].map(|weight| Step::Join(member, weight)).to_vec();
        Change { replicas: fleet.size(), keys: keys.at_most(CHANGE_BUDGET / fleet.size() as u32), fleet, steps }
    })
}
