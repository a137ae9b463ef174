//! The rule of balance: every member owns about its fair share of the keys, in proportion to its weight. A test case
//! (`Load`) has keys and a fleet.
//!
//! The term *fleet* is defined in `consistent_hashing/mod.rs`.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use explore::{Evidence, Verdict, Violation};
use render::explain::thousands;

use super::WEIGHT_IS_SET;
use super::evidence::{JUDGED, PLACED};
use crate::consistent_hashing::contract::{FAIR_KEYS, MAX_PERCENT, MIN_PERCENT, Member};
use crate::consistent_hashing::world::{Extra, Fleet, Load, Make};
use crate::consistent_hashing::{EVEN_SPREAD, WEIGHTS};

/// Loads are suspicious if their standard deviation is above this percentage of the fair share. A ring with a hundred
/// points for each member has about 13 %.
const SUSPICIOUS_PERCENT: u64 = 16;

/// With enough points, a single member is rarely this far from its fair share.
const FAR_OFF_PERCENT: u64 = 30;

/// How many members' shares a violation lists.
const SHOWN: usize = 4;

/// Every member owns about its fair share. If the loads of a fleet are far from even, they may be within the limits
/// only by luck. Then the same fleet is judged under other names too.
pub fn is_even(make: &Make, load: &Load, evidence: &mut Evidence) -> Verdict {
    let errors = load_errors(make, load, "", evidence)?;
    if !are_suspicious(&errors) {
        return Ok(());
    }
    // New names give new hashes, so luck would have to hold ten more times. A fleet has fewer than 100 members, so no
    // name is used in two tries.
    (1..=10).try_for_each(|nth| {
        let fleet = Fleet((nth * 100..).zip(load.fleet.0.values().copied()).collect());
        let renamed = format!("with the members renumbered from {}, ", Member(nth * 100));
        load_errors(make, &Load { fleet, ..*load }, &renamed, evidence).map(drop)
    })
}

/// Whether loads this far from their fair shares may have kept within the limits by luck. Among many members, one is
/// often far off, so their spread counts. Among few, one that is far off may show a bias, such as a weight that is cut.
fn are_suspicious(errors: &[u64]) -> bool {
    // The scenario `twenty_members` is just large enough to be judged by its spread.
    if errors.len() < 20 {
        return errors.iter().any(|percent| *percent > FAR_OFF_PERCENT);
    }
    errors.iter().map(|percent| percent.pow(2)).sum::<u64>() > SUSPICIOUS_PERCENT.pow(2) * errors.len() as u64
}

/// Judges the loads of one fleet, and returns how far each is from its fair share, in percent. A message begins with
/// `context`.
fn load_errors(make: &Make, load: &Load, context: &str, evidence: &mut Evidence) -> Result<Vec<u64>, Violation> {
    let placement = load.placement(*make);
    let mut owned: BTreeMap<Member, u64> = BTreeMap::new();
    for owner in placement.replicas(load.keys, 1).iter().filter_map(|places| places.first()) {
        evidence.count(PLACED);
        *owned.entry(*owner).or_default() += 1;
    }
    let owned = |member| owned.get(&member).copied().unwrap_or_default();
    let keys = u64::from(load.keys.count);
    let fair_share = |member| keys * u64::from(load.fleet.weight(member)) / u64::from(load.fleet.total_weight());
    let mut errors = Vec::new();
    for member in load.fleet.members().filter(|member| fair_share(*member) >= FAIR_KEYS) {
        evidence.count(JUDGED);
        let fair = fair_share(member);
        let owns = owned(member);
        // The lower limit is rounded down and the upper one up, in the learner's favour.
        let min_keys = fair * MIN_PERCENT / 100;
        let max_keys = (fair * MAX_PERCENT).div_ceil(100);
        if !(min_keys..=max_keys).contains(&owns) {
            let share = |member| {
                format!("{member} owns {} (fair: {})", thousands(owned(member)), thousands(fair_share(member)))
            };
            // Of a large fleet, the members that are furthest off say the most.
            let mut members = Vec::from_iter(load.fleet.members());
            members.sort_by_key(|member| Reverse(owned(*member).abs_diff(fair_share(*member))));
            let shown = Vec::from_iter(members.iter().copied().take(SHOWN).map(share)).join(", ");
            let more = if members.len() > SHOWN { ", …" } else { "" };
            let weight = load.fleet.weight(member);
            let total = load.fleet.total_weight();
            let are_alike = members.iter().all(|other| load.fleet.weight(*other) == weight);
            let title = match load.extra {
                Extra::FirstWeight(_) => WEIGHT_IS_SET,
                _ if are_alike => EVEN_SPREAD,
                _ => WEIGHTS,
            };
            return Err(Violation::of(
                title,
                format!(
                    "{context}{member} owns {} keys, which is {} % of its fair share",
                    thousands(owns),
                    owns * 100 / fair
                ),
                format!(
                    "{min_keys} to {max_keys} keys; its fair share is {fair} ({keys} keys × weight {weight} / total \
                     weight {total})"
                ),
                format!("furthest off: {shown}{more}"),
            ));
        }
        errors.push(owns.abs_diff(fair) * 100 / fair);
    }
    Ok(errors)
}
