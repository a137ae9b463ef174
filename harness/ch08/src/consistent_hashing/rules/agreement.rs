//! The rules that a placement is deterministic: instances with the same fleet give the same answers. `make` creates an
//! instance of the learner's code.
//!
//! The term *fleet* is defined in `consistent_hashing/mod.rs`.

use explore::{Evidence, Verdict, Violation};

use super::evidence::PLACED;
use super::lists::check_replicas;
use crate::consistent_hashing::contract::Member;
use crate::consistent_hashing::world::{Answered, Load, Make, members_in_words};
use crate::consistent_hashing::{SAME_OWNER, SAME_PLACEMENT};

/// Every key has one owner, and each instance names the same. Instances with the same joins are compared first, so that
/// the order of the joins is not blamed for a hasher that differs between machines.
pub fn owners_agree(make: &Make, load: &Load, evidence: &mut Evidence) -> Verdict {
    let [owners, others @ ..] = [(); 3].map(|()| load.fleet.placement(*make).replicas(load.keys, 1));
    if others.iter().any(|other| *other != owners) {
        return Err(Violation::of(
            SAME_OWNER,
            "two instances disagree on the owner of some keys, although the same members joined both in the same order",
            "two instances with the same members and weights give a key the same owner",
            "the owner depends on something else, such as a `DefaultHasher` or a `RandomState`; use `hash64`",
        ));
    }
    let mut backwards = make();
    load.fleet.0.iter().rev().for_each(|(member, weight)| backwards.join(Member(*member), *weight));
    for (nth, (owner, other)) in owners.iter().zip(&backwards.replicas(load.keys, 1)).enumerate() {
        check_replicas(owner, &load.fleet, load.keys, nth, 1)?;
        evidence.count_many(PLACED, owner.len() as u64);
        if owner != other {
            let answered = Answered::Replicas { nth, count: 1, members: other };
            let key = load.keys.label(nth);
            let owner = members_in_words(owner);
            let other = members_in_words(other);
            return Err(Violation::of(
                SAME_OWNER,
                format!("the owner of key {key} changes if the members join in the opposite order"),
                "the same owner, whatever order the members join in",
                format!("{owner} in one instance, and {other} in the other"),
            )
            .at_call(&answered));
        }
    }
    Ok(())
}

/// Instances with the same joins return the same replicas and assignments. Three are compared, because two may agree by
/// chance.
pub fn instances_agree(make: &Make, load: &Load, evidence: &mut Evidence) -> Verdict {
    let [one, others @ ..] = [(); 3].map(|()| load.fleet.placement(*make));
    // A random seed moves most keys, so a sample is enough.
    let few = load.keys.at_most(100);
    let placed = one.replicas(few, load.replicas());
    evidence.count_many(PLACED, placed.iter().filter(|members| !members.is_empty()).count() as u64);
    if others.iter().any(|other| other.replicas(few, load.replicas()) != placed) {
        return Err(Violation::of(
            SAME_PLACEMENT,
            "two instances place some keys differently, although the same members joined both in the same order",
            "two instances with the same members and weights place every key in the same way",
            "the placement depends on something else, such as a `DefaultHasher` or a `RandomState`; use `hash64`",
        ));
    }
    // Without slack, some member is full in nearly every fleet.
    let assigned = one.assign(load.keys, 0);
    if others.iter().any(|other| other.assign(load.keys, 0) != assigned) {
        return Err(Violation::of(
            SAME_PLACEMENT,
            "two instances with the same members assign some keys differently (with 0 % slack)",
            "two instances with the same members and weights assign the same keys in the same way",
            "the assignment depends on something else; a common cause is the iteration order of a HashMap or HashSet",
        ));
    }
    Ok(())
}
