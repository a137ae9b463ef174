//! Proptest strategies that test the observed-remove set alone, without nodes or a network.
//!
//! A script is a list of steps for up to five replicas, numbered from 0. `add(0, "ann")` changes the copy of replica 0, and
//! `join(1, 0)` merges that copy into the one of replica 1. `index` is the number of the test case.

use proptest::prelude::*;
use proptest::strategy::BoxedStrategy;

use crate::joins::{self, MAX_CHANGES, Step};
use crate::or_set::world::{Change, Crowd, ODD_NAMES, StepList};

type Steps = Vec<Step<Change>>;

/// A random script. It has few elements, because conflicts about one element are what shows a wrong join.
pub fn any(index: u64) -> BoxedStrategy<StepList> {
    let element = prop_oneof![9 => Just("ann"), 2 => Just("anna"), 2 => prop::sample::select(&ODD_NAMES[..])];
    let change = (prop::bool::weighted(0.6), element);
    let change = change.prop_map(|(add, element)| if add { Change::add(element) } else { Change::remove(element) });
    joins::scripts(index, joins::with_repetitions(index, change))
}

/// The shortest scripts in which two replicas know different things, each in turn.
/// Finds sets in which a removal covers too much or too little.
pub fn shortest(index: u64) -> Just<StepList> {
    let opening = [add(0, "ann"), join(1, 0)];
    let mut scripts = with_each_sequel(&opening);
    // Most learners fail the first script, so it has only the join that it needs.
    scripts[0] = [&opening[..], &sequels()[0], &[join(0, 1)]].concat();
    let all_add = (0..5).map(|replica| add(replica, "ann")).chain((0..4).map(|other| join(4, other)));
    let others_leave = (0..4).flat_map(|other| [remove(other, "ann"), join(4, other)]);
    scripts.extend([
        // Added by all replicas at once, and removed by all but the last.
        all_add.chain(others_leave).collect(),
        // Two copies of the same size that know of the same additions, and of different removals.
        vec![add(0, "ann"), add(0, "bob"), join(1, 0), remove(0, "ann"), remove(1, "bob"), join(0, 1)],
        // Removed where it never was.
        vec![remove(0, "ann")],
    ]);
    in_turn(scripts, index)
}

/// Scripts with as many changes or as many elements as the contract allows, each in turn.
/// Finds counters that wrap around, and fixed capacities. A `Crowd` is a list of names that fills the set.
pub fn longest_and_fullest(index: u64) -> Just<StepList> {
    let crowd_of = |crowd: Crowd, change: fn(String) -> Change| {
        crowd.members().map(move |member| Step::Change { replica: 0, change: change(member), times: 1 })
    };
    let openings = [
        // The next addition wraps a counter of up to twelve bits around.
        vec![add_times(0, "ann", (1 << 12) - 1), join(1, 0)],
        // The addition is as old as it can be, and the other replica is as far behind. Three changes are left for that
        // addition and for the sequel.
        vec![add(0, "ann"), join(1, 0), add_times(0, "bob", MAX_CHANGES - 3)],
        // A full set, in which ann and bob take two of the places.
        crowd_of(Crowd::Guests, Change::Add).skip(2).chain([add(0, "bob"), add(0, "ann"), join(1, 0)]).collect(),
    ];
    let turnover = |old, new| {
        let replaced = crowd_of(old, Change::Remove).chain(crowd_of(new, Change::Add));
        crowd_of(old, Change::Add).chain([join(1, 0)]).chain(replaced).chain([join(2, 1), join(2, 0)]).collect()
    };
    let mut scripts: Vec<Steps> = openings.iter().flat_map(|opening| with_each_sequel(opening)).collect();
    scripts.extend([
        // Removed concurrently with the very last addition.
        vec![add_times(0, "ann", MAX_CHANGES - 1), join(1, 0), remove(1, "ann"), add(0, "ann"), join(1, 0)],
        // Two full copies with nothing in common, in both orders of their names.
        turnover(Crowd::Guests, Crowd::Visitors),
        turnover(Crowd::Visitors, Crowd::Guests),
    ]);
    in_turn(scripts, index)
}

/// The steps that may follow when replica 0 has added ann, and replica 1 has joined it.
fn sequels() -> [Steps; 5] {
    [
        // Removed here while it is added again there.
        vec![remove(0, "ann"), add(1, "ann")],
        vec![remove(1, "ann"), add(0, "ann")],
        // Removed by somebody else, or by the replica that has added it.
        vec![remove(1, "ann"), add(2, "bob")],
        vec![remove(0, "ann")],
        // Added again when all have heard of the removal.
        vec![remove(0, "ann"), join(1, 0), add(0, "ann")],
    ]
}

/// The opening with each of the [`sequels`]. In the end, each of the two copies is joined into the other as it was.
fn with_each_sequel(opening: &[Step<Change>]) -> Vec<Steps> {
    // Replica 2 keeps the copy of replica 0 from before the exchange.
    let exchange = [join(2, 0), join(0, 1), join(1, 2)];
    sequels().iter().map(|sequel| [opening, sequel, &exchange].concat()).collect()
}

fn in_turn(mut scripts: Vec<Steps>, index: u64) -> Just<StepList> {
    Just(joins::StepList(scripts.swap_remove(index as usize % scripts.len())))
}

fn add(replica: usize, element: &str) -> Step<Change> {
    add_times(replica, element, 1)
}

fn add_times(replica: usize, element: &str, times: u64) -> Step<Change> {
    Step::Change { replica, change: Change::add(element), times }
}

fn remove(replica: usize, element: &str) -> Step<Change> {
    Step::Change { replica, change: Change::remove(element), times: 1 }
}

fn join(into: usize, from: usize) -> Step<Change> {
    Step::Join { into, from }
}
