//! What is promised, and how each promise is judged.
//!
//! Each check ignores keys that another promise complains about. A key with too few or too many replicas has no owner
//! that could have moved.

use std::collections::{BTreeMap, BTreeSet};

use explore::{Breach, Evidence, Verdict};
use harness::exercise::{Check, Law};
use proptest::strategy::BoxedStrategy;
use render::explain::{plural, thousands};

use super::bounded;
use super::changes::{self, MOVED};
use super::contract::*;
use super::fleets::{self, Extra, Fleet, Load, told};
use super::histories;
use super::instance::{Keys, Make};
use super::questions;

/// Loads are suspicious if their standard deviation is above this percentage of the fair share. A ring with a hundred
/// points for each member has about 13 %.
const SUSPICIOUS_PERCENT: u64 = 16;

/// With enough points, a single member is rarely this far from its fair share.
const FAR_OFF_PERCENT: u64 = 30;

/// Evidence that a key was placed at all.
pub const PLACED: &str = "a key is placed";
const JUDGED: &str = "a member's fair share is large enough to be judged";
const SPREAD: &str = "the replicas of a key are on several members";

type Judge<V> = fn(&Make, &V, &mut Evidence) -> Verdict;

/// Every promise of the contract.
pub fn all(make: Make) -> Vec<Check> {
    let loads = |name, cases, draw: fn(u64) -> BoxedStrategy<Load>, judge: Judge<Load>, needs| {
        Check::law(make, Law { name, cases, needs, draw, judge })
    };
    let changes = |name, draw: fn(u64) -> BoxedStrategy<changes::Change>, cases, needs| {
        Check::law(make, Law { name, cases, needs, draw, judge: changes::few_move })
    };
    let orders = |name, cases, needs| {
        Check::law(make, Law { name, cases, needs, draw: histories::detours, judge: questions::leave_no_trace })
    };
    vec![
        loads("every_instance_computes_the_same", 5, fleets::unshrunk, instances_agree, &[PLACED]),
        orders("the_order_of_joins_does_not_matter", histories::CASES, &[PLACED]),
        loads("keys_spread_evenly", 27, fleets::equals, is_even, &[JUDGED, PLACED]),
        loads("weights_are_honoured", 9, fleets::weighted, is_even, &[JUDGED, PLACED]),
        changes("a_join_moves_keys_to_the_newcomer_only", changes::join, 7, &[MOVED]),
        changes("a_leave_moves_the_keys_of_the_leaver_only", changes::leave, 6, &[MOVED]),
        changes("a_new_weight_moves_no_key_between_others", changes::reweigh, 7, &[PLACED]),
        loads("replicas_live_on_different_members", 7, fleets::lists, are_apart, &[SPREAD]),
        loads("more_replicas_begin_with_the_same_ones", 7, fleets::lists, begin_alike, &[SPREAD]),
        loads("few_members_or_none_are_enough", 8, fleets::lonely, few_are_enough, &[PLACED]),
        loads("nobody_is_assigned_more_than_its_bound", 13, fleets::bounded, bounded::is_kept, &[bounded::FULL]),
        loads("only_what_overflows_goes_elsewhere", 13, fleets::bounded, bounded::is_least, &[bounded::ELSEWHERE]),
    ]
}

fn replicas_of(load: &Load) -> usize {
    match load.extra {
        Extra::Replicas(count) => count,
        Extra::None | Extra::SlackPercent(_) => 1,
    }
}

/// What a fleet is asked: its own number of replicas for all keys, and every other number for a few keys. One of the
/// great numbers has only zeros in its low bits.
fn questions(load: &Load) -> impl Iterator<Item = (Keys, usize)> {
    // To find more members than there are, code may walk a whole ring.
    let few = |count| (load.keys.at_most(if count > load.fleet.0.len() { 1 } else { 3 }), count);
    let counts = (0..=load.fleet.0.len() + 1).chain([usize::MAX / 2 + 1, usize::MAX]);
    [(load.keys, replicas_of(load))].into_iter().chain(counts.map(few))
}

/// Does not report what was seen: if a hasher has a random seed, that differs each time. It compares three
/// instances, because two such instances may agree by chance.
fn instances_agree(make: &Make, load: &Load, counts: &mut Evidence) -> Verdict {
    let [one, others @ ..] = [(); 3].map(|()| load.fleet.placement(*make));
    let few = load.keys.at_most(100);
    let placed = one.replicas(few, replicas_of(load));
    counts.count_many(PLACED, placed.iter().filter(|members| !members.is_empty()).count() as u64);
    if others.iter().any(|other| other.replicas(few, replicas_of(load)) != placed) {
        return Err(Breach::new(
            "two instances whose members joined in the same order place some keys on different members",
            "two instances with the same members and weights place every key in the same way",
            "the placement depends on something else: most often on a randomly seeded hasher, such as that of HashMap",
        ));
    }
    // Without slack, some member is full in nearly every fleet.
    let assigned = one.assign(load.keys, 0);
    if others.iter().any(|other| other.assign(load.keys, 0) != assigned) {
        return Err(Breach::new(
            "two instances with the same members assign some keys differently, with 0 % of slack",
            "two instances with the same members and weights assign the same keys in the same way",
            "the assignment depends on something else: most often on the iteration order of a HashMap or HashSet",
        ));
    }
    Ok(())
}

/// Every member owns about its fair share. If the loads of a fleet are far from even, they may be within the limits
/// only by luck. Then the same fleet is judged under other names too.
fn is_even(make: &Make, load: &Load, counts: &mut Evidence) -> Verdict {
    let errors = load_errors(make, load, "", counts)?;
    if !are_suspicious(&errors) {
        return Ok(());
    }
    (1..=10).try_for_each(|nth| {
        let fleet = Fleet((nth * 100..).zip(load.fleet.0.values().copied()).collect());
        let renamed = format!("with the members renamed to {} and upwards, ", Member(nth * 100));
        load_errors(make, &Load { fleet, ..*load }, &renamed, counts).map(drop)
    })
}

/// Whether loads this far from their fair shares may have kept within the limits by luck. Among many members, one is
/// often far off, so their spread counts. Among few, one that is far off may show a bias, such as a weight that is cut.
fn are_suspicious(errors: &[u64]) -> bool {
    if errors.len() < 20 {
        return errors.iter().any(|percent| *percent > FAR_OFF_PERCENT);
    }
    errors.iter().map(|percent| percent.pow(2)).sum::<u64>() > SUSPICIOUS_PERCENT.pow(2) * errors.len() as u64
}

/// Judges the loads of one fleet, and returns how far each is from its fair share, in percent. A message begins with
/// `context`.
fn load_errors(make: &Make, load: &Load, context: &str, counts: &mut Evidence) -> Result<Vec<u64>, Breach> {
    let placement = load.fleet.placement(*make);
    let mut owned: BTreeMap<Member, u64> = BTreeMap::new();
    for owner in placement.replicas(load.keys, 1).iter().filter_map(|places| places.first()) {
        counts.count(PLACED);
        *owned.entry(*owner).or_default() += 1;
    }
    let owned = |member| owned.get(&member).copied().unwrap_or_default();
    let keys = u64::from(load.keys.count);
    let due = |member| keys * u64::from(load.fleet.weight(member)) / u64::from(load.fleet.total_weight());
    let mut errors = Vec::new();
    for member in load.fleet.members().filter(|member| due(*member) >= FAIR_KEYS) {
        counts.count(JUDGED);
        let (fair, owns) = (due(member), owned(member));
        let (least, most) = (fair * LEAST_PERCENT / 100, (fair * MOST_PERCENT).div_ceil(100));
        if !(least..=most).contains(&owns) {
            let share = |member| format!("{member} {} of {}", thousands(owned(member)), thousands(due(member)));
            return Err(Breach::new(
                format!("{context}{member} owns {} keys, {} % of its fair share", thousands(owns), owns * 100 / fair),
                format!("between {least} and {most} keys, since its fair share is {}", thousands(fair)),
                format!("owned and fair share: {}", load.fleet.members().map(share).collect::<Vec<_>>().join(", ")),
            ));
        }
        errors.push(owns.abs_diff(fair) * 100 / fair);
    }
    Ok(errors)
}

/// Every list has the right number of different members.
fn are_apart(make: &Make, load: &Load, counts: &mut Evidence) -> Verdict {
    let placement = load.fleet.placement(*make);
    for (keys, count) in questions(load) {
        for (key, places) in keys.labels().zip(placement.replicas(keys, count)) {
            check_replicas(&places, &load.fleet, &key, count)?;
            counts.count_many(SPREAD, u64::from(places.len() > 1));
        }
    }
    Ok(())
}

/// Checks that there is the right number of replicas, on different members of the fleet.
fn check_replicas(places: &[Member], fleet: &Fleet, key: &str, count: usize) -> Verdict {
    let different: BTreeSet<_> = places.iter().copied().filter(|member| fleet.weight(*member) > 0).collect();
    let wanted = count.min(fleet.0.len());
    if places.len() == wanted && different.len() == wanted {
        return Ok(());
    }
    let replicas = plural(count as u64, "replica");
    let returned = match places.len() {
        0 => "no member".to_owned(),
        fewer if fewer < wanted => format!("only {}: {}", plural(fewer as u64, "member"), told(places)),
        more if more > wanted => format!("{more} members: {}", told(places)),
        _ if places.iter().all(|member| different.contains(member)) => format!("a member twice: {}", told(places)),
        _ => format!("a member that is not in the fleet: {}", told(places)),
    };
    Err(Breach::new(
        format!("asked for {replicas} of {key}, your code returned {returned}"),
        format!("{} of the fleet", plural(wanted as u64, "different member")),
        told(places),
    ))
}

fn begin_alike(make: &Make, load: &Load, counts: &mut Evidence) -> Verdict {
    let placement = load.fleet.placement(*make);
    // The full lists of a large fleet take long walks.
    let keys = if load.fleet.0.len() > 20 { load.keys.at_most(40) } else { load.keys };
    let lists = placement.replicas(keys, load.fleet.0.len());
    let short = (1..load.fleet.0.len().min(4)).map(|count| (keys, count));
    for (keys, count) in short.chain(questions(load).skip(1)) {
        for ((key, all), some) in keys.labels().zip(&lists).zip(&placement.replicas(keys, count)) {
            if some.len() > all.len() {
                // Code that pads its lists would run out of memory at the greatest numbers.
                return Ok(());
            }
            let count = count.min(all.len());
            counts.count_many(SPREAD, u64::from(some.len() == count && count > 1));
            if some.len() == count && *some != all[..count] {
                let replicas = plural(count as u64, "replica");
                return Err(Breach::new(
                    format!("{replicas} of {key} are on {}, all of them on {}", told(some), told(all)),
                    format!("{}, which is how the full list begins", told(&all[..count])),
                    told(some),
                ));
            }
        }
    }
    Ok(())
}

fn few_are_enough(make: &Make, load: &Load, counts: &mut Evidence) -> Verdict {
    are_apart(make, load, counts)?;
    let assigned = load.fleet.placement(*make).assign(load.keys, 0);
    counts.count_many(PLACED, assigned.len() as u64);
    let wanted = if load.fleet.0.is_empty() { 0 } else { load.keys.count as usize };
    if assigned.len() == wanted {
        return Ok(());
    }
    let keys = plural(u64::from(load.keys.count), "key");
    Err(Breach::new(
        format!("{keys} were assigned to {}, and the answer has {}", load.fleet, assigned.len()),
        format!("{} in the answer", plural(wanted as u64, "member")),
        plural(assigned.len() as u64, "member"),
    ))
}
