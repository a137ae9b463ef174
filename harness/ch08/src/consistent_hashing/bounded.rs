//! The promises about keys that are assigned with a bound on the load.

use std::collections::BTreeMap;

use explore::{Breach, Evidence, Verdict};

use super::contract::*;
use super::fleets::{Extra, Load, told};
use super::instance::{Instance, Make};

pub const FULL: &str = "a member is full";
pub const ELSEWHERE: &str = "a key is assigned to a member other than its owner";

fn slack_percent(load: &Load) -> u32 {
    match load.extra {
        Extra::SlackPercent(percent) => percent,
        Extra::None | Extra::Replicas(_) => 0,
    }
}

fn most(load: &Load, member: Member) -> usize {
    let keys = load.keys.count as usize;
    bound(keys, load.fleet.weight(member), load.fleet.total_weight(), slack_percent(load))
}

/// The member of each key, and the load of each member.
fn assign(placement: &dyn Instance, load: &Load) -> (Vec<Member>, BTreeMap<Member, usize>) {
    let members = placement.assign(load.keys, slack_percent(load));
    let mut loads = BTreeMap::new();
    members.iter().for_each(|member| *loads.entry(*member).or_default() += 1);
    (members, loads)
}

/// Judges the assignment of a load, and then small assignments by the same instance. A great slack matters only with
/// few keys, so their numbers lie on both sides of the point where a bound goes up.
fn rounds(make: &Make, load: &Load, mut judge: impl FnMut(&dyn Instance, &Load) -> Verdict) -> Verdict {
    let placement = load.fleet.placement(*make);
    judge(&*placement, load)?;
    for (slack, more) in [0, 1, 50, 100, 300, 1_000].into_iter().flat_map(|slack| [(slack, 0), (slack, 1)]) {
        let keys = load.keys.at_most(load.fleet.0.len() as u32 * 100 / (100 + slack) + more);
        judge(&*placement, &Load { keys, extra: Extra::SlackPercent(slack), ..load.clone() })?;
    }
    Ok(())
}

/// No member has more keys than its bound, and every key has a member.
pub fn is_kept(make: &Make, load: &Load, counts: &mut Evidence) -> Verdict {
    rounds(make, load, |placement, load| kept_once(placement, load, counts))
}

fn kept_once(placement: &dyn Instance, load: &Load, counts: &mut Evidence) -> Verdict {
    let (assigned, loads) = assign(placement, load);
    let (keys, members) = (load.keys.count as usize, assigned.len());
    if members != keys {
        return Err(Breach::new(
            format!("{keys} keys were assigned to {members} members"),
            "one member for each key",
            format!("{members} members for {keys} keys"),
        ));
    }
    for (member, keys) in &loads {
        let most = most(load, *member);
        if *keys >= most {
            counts.count(FULL);
        }
        if *keys > most {
            let all = loads.iter().map(|(member, keys)| format!("{member} {keys} of {}", self::most(load, *member)));
            return Err(Breach::new(
                format!("{member} was assigned {keys} keys, {} more than it may have", keys - most),
                format!("at most {most}: its fair share of {members} keys plus {} %, rounded up", slack_percent(load)),
                format!("assigned and allowed: {}", all.collect::<Vec<_>>().join(", ")),
            ));
        }
    }
    Ok(())
}

/// In a key's list of replicas, every member before the assigned member is full.
pub fn is_least(make: &Make, load: &Load, counts: &mut Evidence) -> Verdict {
    rounds(make, load, |placement, load| least_once(placement, load, counts))
}

fn least_once(placement: &dyn Instance, load: &Load, counts: &mut Evidence) -> Verdict {
    let (assigned, loads) = assign(placement, load);
    let lists = placement.replicas(load.keys, load.fleet.0.len());
    for ((key, list), member) in load.keys.names().zip(lists).zip(&assigned) {
        let passed = list.iter().take_while(|other| *other != member);
        if list.first().is_some_and(|owner| owner != member) {
            counts.count(ELSEWHERE);
        }
        for other in passed {
            let (keys, most) = (loads.get(other).copied().unwrap_or_default(), most(load, *other));
            if keys < most {
                return Err(Breach::new(
                    format!("{key} was assigned to {member}, although {other} comes before it and has room"),
                    format!("{key} on {other}: its list is {}, and only full members are skipped", told(&list)),
                    format!(
                        "{other} has {keys} of {} keys and may have {most}, with {} % of slack",
                        load.keys.count,
                        slack_percent(load)
                    ),
                ));
            }
        }
    }
    Ok(())
}
