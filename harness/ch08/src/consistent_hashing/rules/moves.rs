//! The rule of minimal disruption: when a member joins, leaves or changes its weight, keys move only to it or from it.
//! A member outside the fleet has weight 0.
//!
//! The term *fleet* is defined in `consistent_hashing/mod.rs`.

use std::collections::BTreeSet;

use explore::{Evidence, Verdict, Violation};

use super::evidence::{MOVED, PLACED};
use super::{DIRECTION, NO_CHANGE, ONLY_MEMBERS};
use crate::consistent_hashing::contract::Member;
use crate::consistent_hashing::world::{Answered, Change, Fleet, Make, Step, members_in_words};
use crate::consistent_hashing::{JOIN, LEAVE, NEW_WEIGHT};

/// Every step moves only what it may. A list of replicas begins with the shorter lists, so these are judged too.
pub fn few_move(make: &Make, change: &Change, evidence: &mut Evidence) -> Verdict {
    let mut fleet = change.fleet.clone();
    let mut placement = change.fleet.placement(*make);
    // To find more members than there are, code may walk a whole ring.
    let count = |fleet: &Fleet| change.replicas.min(fleet.size().max(1));
    let mut before = placement.replicas(change.keys, count(&fleet));
    for step in &change.steps {
        let old = fleet.clone();
        step.apply(&mut fleet, &mut *placement);
        let after = placement.replicas(change.keys, count(&fleet));
        // A list that is too short or has a member twice is reported by the rules for lists.
        let is_well_formed = |list: &[Member], fleet: &Fleet| {
            list.len() >= change.replicas.min(fleet.size()) && BTreeSet::from_iter(list).len() == list.len()
        };
        let both = before.iter().zip(&after).enumerate();
        let checked: Vec<_> =
            both.filter(|(_, (before, after))| is_well_formed(before, &old) && is_well_formed(after, &fleet)).collect();
        evidence.count_many(PLACED, checked.len() as u64);
        evidence.count_many(MOVED, checked.iter().filter(|(_, (before, after))| before != after).count() as u64);
        let mut wrong = checked.iter().filter_map(|(nth, (before, after))| {
            let count = first_wrong(*step, &old, before, after)? + 1;
            Some((*nth, [before, after].map(|list| &list[..list.len().min(count)])))
        });
        if let Some((nth, lists)) = wrong.next() {
            let answered = Answered::Replicas { nth, count: count(&fleet), members: &after[nth] };
            let key = change.keys.label(nth);
            let [before, after] = lists;
            let many = 1 + wrong.count();
            let all = checked.len();
            let has_moved = before != after;
            let what = if has_moved { "moved but should have stayed" } else { "stayed but should have moved" };
            let title = violation_title(*step, &old, before, after);
            let [before, after] = [before, after].map(members_in_words);
            let example =
                if has_moved { format!("moved from {before} to {after}") } else { format!("stayed on {after}") };
            return Err(Violation::of(
                title,
                format!("{many} of {all} keys {what}"),
                describe_allowed_moves(*step, &old),
                format!("for example, key {key} {example}"),
            )
            .at_call(&answered));
        }
        before = after;
    }
    Ok(())
}

/// The first position at which a key's list has changed too much. If a member leaves or shrinks, no other member may
/// move back in the list: it would lose a replica. Otherwise no other member may move forward.
fn first_wrong(step: Step, fleet: &Fleet, before: &[Member], after: &[Member]) -> Option<usize> {
    let member = step.member();
    let old = fleet.weight(step.member());
    let new = step.weight();
    let (list, other) = if new < old { (before, after) } else { (after, before) };
    // The changed member itself may move, unless its weight has stayed the same.
    let moved =
        |nth: &usize| (new == old || list[*nth] != member) && !other[..other.len().min(nth + 1)].contains(&list[*nth]);
    after.iter().position(|other| new == 0 && *other == member).or_else(|| (0..list.len()).find(moved))
}

/// The title of a step that has turned the replicas `before` into the replicas `after`, which it must not.
fn violation_title(step: Step, fleet: &Fleet, before: &[Member], after: &[Member]) -> &'static str {
    let had = before.contains(&step.member());
    let has = after.contains(&step.member());
    match (fleet.weight(step.member()), step.weight()) {
        (_, 0) if has => ONLY_MEMBERS,
        (old, new) if old == new => NO_CHANGE,
        (0, _) => JOIN,
        (_, 0) => LEAVE,
        // The member has gained the key although it shrank, or lost it although it grew.
        (old, new) if had != has && has == (new < old) => DIRECTION,
        _ => NEW_WEIGHT,
    }
}

/// Describes the moves of keys that a step may cause in this fleet.
fn describe_allowed_moves(step: Step, fleet: &Fleet) -> String {
    let member = step.member();
    match (fleet.weight(member), step.weight()) {
        (0, 0) => format!("{member} is not in the fleet, so no key moves"),
        (0, _) => format!("when {member} joins, each key stays where it is, or one of its replicas moves to {member}"),
        (_, 0) => format!("when {member} leaves, only the replicas that it held move to other members"),
        (old, new) if new > old => format!("{member}'s weight grows from {old} to {new}, so only {member} gains keys"),
        (old, new) if new < old => {
            format!("{member}'s weight shrinks from {old} to {new}, so only {member} loses keys")
        }
        (_, new) => format!("{member}'s weight stays at {new}, so no key moves"),
    }
}
