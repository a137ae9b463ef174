//! The rules for a key's list of replicas: it has the right length, its members are distinct, and a shorter list is a
//! prefix of a longer one. A test case (`Load`) has keys and a fleet.
//!
//! The term *fleet* is defined in `consistent_hashing/mod.rs`.

use std::collections::BTreeSet;

use explore::{Evidence, Verdict, Violation};
use render::explain::plural;

use super::evidence::{PLACED, SPREAD};
use super::{ENOUGH_REPLICAS, ONE_MEMBER_EACH, ONLY_MEMBERS};
use crate::consistent_hashing::contract::Member;
use crate::consistent_hashing::world::{Answered, Fleet, Keys, Load, Make, members_in_words};
use crate::consistent_hashing::{FEW_MEMBERS, REPLICAS_APART, SAME_BEGINNING};

/// Pairs of keys and a number of replicas: the test case's own number for all keys, and every other number for a few
/// keys. One of the great numbers has only zeros in its low bits.
fn queries(load: &Load) -> impl Iterator<Item = (Keys, usize)> {
    // To find more members than there are, code may walk a whole ring.
    let few = |count| (load.keys.at_most(if count > load.fleet.size() { 1 } else { 3 }), count);
    let counts = (0..=load.fleet.size() + 1).chain([usize::MAX / 2 + 1, usize::MAX]);
    [(load.keys, load.replicas())].into_iter().chain(counts.map(few))
}

/// Every list has the right number of different members.
pub fn are_apart(make: &Make, load: &Load, evidence: &mut Evidence) -> Verdict {
    let placement = load.fleet.placement(*make);
    for (keys, count) in queries(load) {
        for (nth, holders) in placement.replicas(keys, count).into_iter().enumerate() {
            check_replicas(&holders, &load.fleet, keys, nth, count)?;
            evidence.count_many(SPREAD, u64::from(holders.len() > 1));
        }
    }
    Ok(())
}

/// Checks that there is the right number of replicas, on different members of the fleet, for the `nth` of the keys.
pub(super) fn check_replicas(holders: &[Member], fleet: &Fleet, keys: Keys, nth: usize, count: usize) -> Verdict {
    let different: BTreeSet<_> = holders.iter().copied().filter(|member| fleet.weight(*member) > 0).collect();
    let wanted = count.min(fleet.size());
    if holders.len() == wanted && different.len() == wanted {
        return Ok(());
    }
    let key = keys.label(nth);
    let replicas = plural(count as u64, "replica");
    let wrong_length_title = if count > fleet.size() { FEW_MEMBERS } else { ENOUGH_REPLICAS };
    let (title, returned) = match holders.len() {
        more if more > wanted => (wrong_length_title, plural(more as u64, "member")),
        0 => (wrong_length_title, "no member".to_owned()),
        fewer if fewer < wanted => (wrong_length_title, format!("only {}", plural(fewer as u64, "member"))),
        _ if holders.iter().all(|member| different.contains(member)) => {
            (REPLICAS_APART, "the same member twice".to_owned())
        }
        _ => (ONLY_MEMBERS, "a member that is not in the fleet".to_owned()),
    };
    // Nobody finds by eye who is missing in a long list.
    let missing = Vec::from_iter(fleet.members().filter(|member| !different.contains(member)));
    let actual = if (1..holders.len()).contains(&missing.len()) && holders.len() > 8 {
        format!("a list without {}", members_in_words(&missing))
    } else {
        members_in_words(holders)
    };
    Err(Violation::of(
        title,
        format!("when asked for {replicas} of key {key}, your code returned {returned}"),
        format!("{} of the fleet", plural(wanted as u64, "different member")),
        actual,
    )
    .at_call(&Answered::Replicas { nth, count, members: holders }))
}

/// A shorter list is the beginning of the full one.
pub fn begin_alike(make: &Make, load: &Load, evidence: &mut Evidence) -> Verdict {
    let placement = load.fleet.placement(*make);
    // The full lists of a large fleet take long walks.
    let keys = if load.fleet.size() > 20 { load.keys.at_most(40) } else { load.keys };
    let lists = placement.replicas(keys, load.fleet.size());
    let short = (1..load.fleet.size().min(4)).map(|count| (keys, count));
    for (keys, count) in short.chain(queries(load).skip(1)) {
        for (nth, (all, some)) in lists.iter().zip(&placement.replicas(keys, count)).enumerate() {
            if some.len() > all.len() {
                // Code that pads its lists would run out of memory at the greatest numbers.
                return Ok(());
            }
            let answered = Answered::Replicas { nth, count, members: some };
            let count = count.min(all.len());
            evidence.count_many(SPREAD, u64::from(some.len() == count && count > 1));
            // A list of the wrong length is reported by `are_apart`.
            if some.len() == count && *some != all[..count] {
                let key = keys.label(nth);
                let replicas = plural(count as u64, "replica");
                return Err(Violation::of(
                    SAME_BEGINNING,
                    format!("the list for {replicas} of key {key} is not a prefix of its full list of replicas"),
                    format!("{}, because the full list is {}", members_in_words(&all[..count]), members_in_words(all)),
                    members_in_words(some),
                )
                .at_call(&answered));
            }
        }
    }
    Ok(())
}

/// Lists and assignments have the right length, also without members or keys.
pub fn few_are_enough(make: &Make, load: &Load, evidence: &mut Evidence) -> Verdict {
    are_apart(make, load, evidence)?;
    let assigned = load.fleet.placement(*make).assign(load.keys, 0);
    evidence.count_many(PLACED, assigned.len() as u64);
    let wanted = if load.fleet.is_empty() { 0 } else { load.keys.count as usize };
    if assigned.len() == wanted {
        return Ok(());
    }
    let keys = plural(u64::from(load.keys.count), "key");
    Err(Violation::of(
        if load.fleet.is_empty() { FEW_MEMBERS } else { ONE_MEMBER_EACH },
        format!("`assign` returned a list of the wrong length for {keys} in {}", load.fleet),
        plural(wanted as u64, "member"),
        plural(assigned.len() as u64, "member"),
    )
    .at_last_call())
}
