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

/// The widest standard deviation of the shares that the fine print "Luck" excuses, in percent of a fair share. With 64, 80,
/// 100 and 128 points for each member, a ring has 14.7, 13.7, 12.7 and 11.9 %.
const MAX_SPREAD_PERCENT: f64 = 13.7;

/// Loads are suspicious if their standard deviation is above this percentage of the fair share. A ring with a hundred
/// points for each member has about 13 %.
const SUSPICIOUS_PERCENT: f64 = 16.5;

/// With enough points, a single member is rarely this far from its fair share.
const FAR_OFF_PERCENT: f64 = 31.0;

/// How many members' shares a violation lists.
const SHOWN: usize = 4;

/// Every member owns about its fair share. If the loads of a fleet are far from even, they may be within the limits
/// only by luck. Then the same fleet is judged under other names too.
pub fn is_even(make: &Make, load: &Load, evidence: &mut Evidence) -> Verdict {
    if matches!(load.extra, Extra::ManyNames) {
        return is_even_under_many_names(make, load, evidence);
    }
    let Shares { errors, verdict } = shares(make, load, 0, evidence);
    if verdict.is_err() || !are_suspicious(&errors) {
        return verdict;
    }
    // New names give new hashes, so luck would have to hold ten more times.
    (1..=10).try_for_each(|nth| shares(make, load, nth, evidence).verdict)
}

/// Any hash leaves an unfair share in some fleet, so one such fleet decides nothing. The spread of the shares over many
/// fleets does, because it hardly depends on luck. If it is too wide, the first unfair fleet is the violation.
fn is_even_under_many_names(make: &Make, load: &Load, evidence: &mut Evidence) -> Verdict {
    /// After this many fleets the spread is taken as known. Its square is then off by about 3 %.
    const ENOUGH: u32 = 40;
    /// A ring with 64 points for each member is unfair in one fleet of twenty.
    const MAX_FLEETS: u32 = 200;
    let mut squares = Vec::new();
    let mut verdict = Ok(());
    for nth in 0..MAX_FLEETS {
        let shares = shares(make, load, nth, evidence);
        squares.extend(shares.errors.iter().map(|percent| percent * percent));
        verdict = verdict.and(shares.verdict);
        let count = squares.len() as f64;
        let ratio = squares.iter().sum::<f64>() / count / MAX_SPREAD_PERCENT.powi(2);
        // Three standard errors of a variance that is estimated from this many values.
        let doubt = if nth < ENOUGH { 3.0 * (2.0 / count).sqrt() } else { 0.0 };
        if ratio <= 1.0 - doubt {
            return Ok(());
        }
        if ratio > 1.0 + doubt && verdict.is_err() {
            break;
        }
    }
    verdict.map_err(|violation| violation.by_fine_print("Luck"))
}

/// Whether loads this far from their fair shares may have kept within the limits by luck. Among many members, one is
/// often far off, so their spread counts. Among few, one that is far off may show a bias, such as a weight that is cut.
fn are_suspicious(errors: &[f64]) -> bool {
    // The scenario `twenty_members` is just large enough to be judged by its spread.
    if errors.len() < 20 {
        return errors.iter().any(|percent| *percent >= FAR_OFF_PERCENT);
    }
    errors.iter().map(|percent| percent * percent).sum::<f64>() > SUSPICIOUS_PERCENT.powi(2) * errors.len() as f64
}

/// The loads of one fleet.
struct Shares {
    /// How far each is from its fair share, in percent.
    errors: Vec<f64>,
    /// Whether all are within the limits.
    verdict: Verdict,
}

/// The loads of a fleet under its own names, or under its `nth` other set of names.
fn shares(make: &Make, load: &Load, nth: u32, evidence: &mut Evidence) -> Shares {
    // A fleet has fewer than 100 members, so no name is in two sets.
    let renamed = Load { fleet: Fleet((nth * 100..).zip(load.fleet.0.values().copied()).collect()), ..*load };
    let load = if nth == 0 { load } else { &renamed };
    let context =
        if nth == 0 { String::new() } else { format!("with the members renumbered from {}, ", Member(nth * 100)) };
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
    let mut verdict = Ok(());
    for member in load.fleet.members().filter(|member| fair_share(*member) >= FAIR_KEYS) {
        evidence.count(JUDGED);
        let fair = fair_share(member);
        let owns = owned(member);
        // The lower limit is rounded down and the upper one up, in the learner's favour.
        let min_keys = fair * MIN_PERCENT / 100;
        let max_keys = (fair * MAX_PERCENT).div_ceil(100);
        if verdict.is_ok() && !(min_keys..=max_keys).contains(&owns) {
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
            verdict = Err(Violation::of(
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
        errors.push((owns.abs_diff(fair) * 100) as f64 / fair as f64);
    }
    Shares { errors, verdict }
}
