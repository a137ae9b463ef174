//! Fleets that change, and the promise that few keys move.

use std::collections::BTreeSet;
use std::fmt;

use explore::{Breach, Evidence, Verdict};
use proptest::prelude::*;
use proptest::sample::Index;
use render::explain::plural;
use sim::Pick;

use super::contract::{MOST_WEIGHT, Member};
use super::fleets::Shape::{Full, Heavy, Middle, Small};
use super::fleets::{Fleet, MOVED_KEYS, count_of_replicas, equal, fleet, keys, told, widening};
use super::histories::{Step, in_words};
use super::instance::{Keys, Make};
use super::promises::PLACED;

/// Evidence that a change had an effect.
pub const MOVED: &str = "a key moves";

/// A fleet that changes. Each step is judged, because code may switch to another method at any size.
#[derive(Clone, Debug)]
pub struct Change {
    fleet: Fleet,
    steps: Vec<Step>,
    keys: Keys,
    replicas: usize,
}

impl fmt::Display for Change {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Change { fleet, steps, keys, replicas } = self;
        match steps[..] {
            [Step::Join(member, 1)] if fleet.weight(member) == 0 => write!(out, "{member} joins {fleet}")?,
            _ => write!(out, "in {fleet}: {}", in_words(fleet, steps))?,
        }
        write!(out, "; {keys}, {} each", plural(*replicas as u64, "replica"))
    }
}

/// A change of one step.
fn single(fleet: Fleet, step: Step, keys: Keys, replicas: usize) -> Change {
    Change { fleet, steps: vec![step], keys, replicas }
}

/// The weight of a member that joins or changes: often more than that of all others.
fn new_weight() -> impl Strategy<Value = u32> {
    prop::sample::select(vec![1, 2, 3, 9])
}

/// A small fleet and one of its members.
fn fleet_and_member() -> impl Strategy<Value = (Fleet, Member)> {
    (fleet(2..=6, 1..=4), any::<Index>().no_shrink()).prop_map(|(fleet, index)| {
        let member = *index.get(&fleet.members().collect::<Vec<_>>());
        (fleet, member)
    })
}

/// A member joins, or all members join one after another.
pub fn join(index: u64) -> BoxedStrategy<Change> {
    // The mistake that everybody makes first should have the plainest story.
    if index == 0 {
        return Just(single(equal(2), Step::Join(Member(3), 1), Keys::users(MOVED_KEYS), 1)).boxed();
    }
    let drawn = (count_of_replicas(), fleet(1..=7, 1..=2), (25u32..=40).no_shrink(), new_weight(), keys(MOVED_KEYS));
    let one = drawn.prop_map(|(count, fleet, member, weight, keys)| {
        single(fleet, Step::Join(Member(member), weight), keys, count)
    });
    widening((index, 3), one, &[Small, Middle, Heavy, Full], |random, fleet, keys| {
        let steps = Step::joins(random, &fleet);
        Change { fleet: Fleet::default(), keys: keys.at_most(1_300 / steps.len() as u32), replicas: steps.len(), steps }
    })
}

/// A member leaves, or all members leave one after another.
pub fn leave(index: u64) -> BoxedStrategy<Change> {
    let drawn = (count_of_replicas(), fleet_and_member(), keys(MOVED_KEYS));
    let one = drawn.prop_map(|(count, (fleet, member), keys)| single(fleet, Step::Leave(member), keys, count));
    widening((index, 2), one, &[Small, Heavy, Middle, Full], |random, fleet, keys| {
        let steps: Vec<_> = Step::joins(random, &fleet).iter().rev().map(|step| Step::Leave(step.member())).collect();
        Change { fleet, keys: keys.at_most(600 / steps.len() as u32), replicas: steps.len(), steps }
    })
}

/// A member gets a new weight, or several in a row, with large and small differences.
pub fn reweigh(index: u64) -> BoxedStrategy<Change> {
    let drawn = (count_of_replicas(), fleet_and_member(), new_weight(), keys(MOVED_KEYS));
    let one =
        drawn.prop_map(|(count, (fleet, member), weight, keys)| single(fleet, Step::Join(member, weight), keys, count));
    widening((index, 3), one, &[Small, Heavy, Middle, Full], |random, fleet, keys| {
        let may_grow = |member: &Member| fleet.total_weight() - fleet.weight(*member) + MOST_WEIGHT <= 320;
        let member = random.pick(&fleet.members().filter(may_grow).collect::<Vec<_>>());
        let weight = random.pick(&[4, 8, 16, 32]);
        let steps = [weight, weight + 1, 100, 99, 1, 1].map(|weight| Step::Join(member, weight)).to_vec();
        Change { replicas: fleet.0.len(), keys: keys.at_most(600 / fleet.0.len() as u32), fleet, steps }
    })
}

/// Every step moves only what it may. A list of replicas begins with the shorter lists, so these are judged too.
pub fn few_move(make: &Make, change: &Change, counts: &mut Evidence) -> Verdict {
    let (mut fleet, mut placement) = (change.fleet.clone(), change.fleet.placement(*make));
    // To find more members than there are, code may walk a whole ring.
    let count = |fleet: &Fleet| change.replicas.min(fleet.0.len().max(1));
    let mut before = placement.replicas(change.keys, count(&fleet));
    for step in &change.steps {
        let old = fleet.clone();
        step.apply(&mut fleet, &mut *placement);
        let after = placement.replicas(change.keys, count(&fleet));
        let whole = |list: &[Member], fleet: &Fleet| {
            list.len() >= change.replicas.min(fleet.0.len()) && BTreeSet::from_iter(list).len() == list.len()
        };
        let both = change.keys.labels().zip(before.iter().zip(&after));
        let judged: Vec<_> = both.filter(|(_, (before, after))| whole(before, &old) && whole(after, &fleet)).collect();
        counts.count_many(PLACED, judged.len() as u64);
        counts.count_many(MOVED, judged.iter().filter(|(_, (before, after))| before != after).count() as u64);
        let mut wrong = judged.iter().filter_map(|(key, (before, after))| {
            let count = first_wrong(*step, &old, before, after)? + 1;
            Some((key, [before, after].map(|list| told(&list[..list.len().min(count)]))))
        });
        if let Some((key, [before, after])) = wrong.next() {
            let (many, all) = (plural(1 + wrong.count() as u64, "key"), judged.len());
            let what = if before == after { "stayed that should have moved" } else { "moved that should have stayed" };
            return Err(Breach::new(
                format!("{many} of {all} {what}, such as {key} from {before} to {after}"),
                allowed(*step, &old),
                format!("{key} was on {before} before and is on {after} after it"),
            ));
        }
        before = after;
    }
    Ok(())
}

/// The first position at which a key's list has changed too much. If a member leaves or shrinks, no other member may
/// move back in the list: it would lose a replica. Otherwise no other member may move forward.
fn first_wrong(step: Step, fleet: &Fleet, before: &[Member], after: &[Member]) -> Option<usize> {
    let (member, old, new) = (step.member(), fleet.weight(step.member()), step.weight());
    let (list, other) = if new < old { (before, after) } else { (after, before) };
    let moved =
        |nth: &usize| (new == old || list[*nth] != member) && !other[..other.len().min(nth + 1)].contains(&list[*nth]);
    after.iter().position(|other| new == 0 && *other == member).or_else(|| (0..list.len()).find(moved))
}

/// What a step may do in this fleet, in words.
fn allowed(step: Step, fleet: &Fleet) -> String {
    let member = step.member();
    match (fleet.weight(member), step.weight()) {
        (0, _) => format!("a key stays where it is, or {member} replaces one member"),
        (_, 0) => format!("one other member replaces {member} where it held a key, and nothing else changes"),
        (old, new) if new > old => format!("the weight of {member} grows from {old} to {new}, so only it gains keys"),
        (old, new) if new < old => format!("the weight of {member} shrinks from {old} to {new}, so only it loses keys"),
        (_, new) => format!("the weight of {member} stays {new}, so no key moves"),
    }
}
