//! The rules for consistent hashing with bounded loads. `assign` gives no member more keys than its *bound*: its fair
//! share plus a *slack* in percent. A key skips a member in its list of replicas only if that member is full.
//!
//! Random keys rarely reach the corner cases. So the rules first ask the placement for each key's list, and then choose
//! batches of keys that do. A test case (`Load`) has keys and a fleet.
//!
//! The term *fleet* is defined in `consistent_hashing/mod.rs`.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use explore::{Evidence, Verdict, Violation};
use render::explain::plural;

use super::ONE_MEMBER_EACH;
use super::evidence::{ELSEWHERE, FULL};
use crate::consistent_hashing::contract::{Member, bound};
use crate::consistent_hashing::world::{Answered, Extra, Instance, Load, Make, Step, members_in_words, steps_in_words};
use crate::consistent_hashing::{ONLY_OVERFLOW, WITHIN_BOUND};

/// How many keys of a load the later rounds choose from. It is above the greatest total weight, 320, so the pool has
/// enough keys to fill any fleet.
const POOL: u32 = 600;

const NO_SLACK: u32 = 0;

/// One call of `assign`, and its answer.
struct Round<'a> {
    load: &'a Load,
    /// The positions of the keys among those of the load.
    chosen: &'a [usize],
    slack: u32,
    assigned: Vec<Member>,
    /// The number of keys that each member got.
    loads: BTreeMap<Member, usize>,
    /// The beginning of a violation's text, which says what happened before the call.
    context: String,
}

impl<'a> Round<'a> {
    /// Lets a violation name this call.
    fn blame(&self, verdict: Verdict) -> Verdict {
        let answered = Answered::Assign { chosen: self.chosen, slack_percent: self.slack, members: &self.assigned };
        verdict.map_err(|violation| violation.at_call(&answered))
    }

    fn assign(placement: &dyn Instance, load: &'a Load, chosen: &'a [usize], slack: u32) -> Self {
        let assigned = placement.assign_chosen(load.keys, chosen, slack);
        let mut loads = BTreeMap::new();
        assigned.iter().for_each(|member| *loads.entry(*member).or_default() += 1);
        Round { load, chosen, slack, assigned, loads, context: String::new() }
    }

    fn max_keys(&self, member: Member) -> usize {
        bound(self.chosen.len(), self.load.fleet.weight(member), self.load.fleet.total_weight(), self.slack)
    }

    /// The numbers that the bound of a member is made from.
    fn bound_in_words(&self, member: Member) -> String {
        let keys = plural(self.chosen.len() as u64, "key");
        let fleet = &self.load.fleet;
        let weight = fleet.weight(member);
        let total_weight = fleet.total_weight();
        format!("{keys} × weight {weight} / total weight {total_weight}, plus {} % slack, rounded up", self.slack)
    }

    fn key_count(&self, member: Member) -> usize {
        self.loads.get(&member).copied().unwrap_or_default()
    }
}

/// Judges the assignment of a load, and then small assignments by the same instance. Their keys are chosen by their
/// `lists` of replicas, so that the bounds matter whatever the hash function is.
fn rounds(
    placement: &dyn Instance,
    load: &Load,
    lists: &[Vec<Member>],
    mut rule: impl FnMut(&Round) -> Verdict,
) -> Verdict {
    let mut assign = |chosen: &[usize], slack| {
        let round = Round::assign(placement, load, &chosen[..chosen.len().min(load.fleet.max_assigned_keys())], slack);
        rule(&round).map(|()| load.fleet.members().find(|member| round.key_count(*member) < round.max_keys(*member)))
    };
    let all: Vec<_> = (0..load.keys.count as usize).collect();
    assign(&all, if let Extra::SlackPercent(percent) = load.extra { percent } else { 0 })?;
    let pool = &all[..all.len().min(POOL as usize)];
    let total_weight = load.fleet.total_weight() as usize;
    // The first two calls have the same keys at both ends, and the same set of keys. The others are the smallest calls.
    for chosen in [&[0, 1, 2, 3, 4, 5, 6, 7][..], &[0, 6, 5, 4, 3, 2, 1, 7], &[1], &[]] {
        assign(chosen, NO_SLACK)?;
    }
    let lists = &lists[..pool.len()];
    one_free_place(pool, lists, total_weight, &mut assign)?;
    two_keys_for_one_place(load, lists, &mut assign)?;
    with_the_same_last(lists, total_weight).iter().try_for_each(|chosen| assign(chosen, NO_SLACK).map(drop))?;
    keys_of_one_owner(load, lists, &mut assign)
}

/// Assigns the keys at these positions with this slack, and checks the result. Returns a member that still has room.
type CheckedAssign<'a> = dyn FnMut(&[usize], u32) -> Result<Option<Member>, Violation> + 'a;

/// The positions of the keys whose list begins with this member.
fn owned_by(member: Member, lists: &[Vec<Member>]) -> Vec<usize> {
    (0..lists.len()).filter(|nth| lists[*nth].first() == Some(&member)).collect()
}

/// Some keys leave room for only one more. That key has to pass as many full members as possible.
fn one_free_place(pool: &[usize], lists: &[Vec<Member>], total_weight: usize, assign: &mut CheckedAssign) -> Verdict {
    // With about as many keys as the total weight and no slack, each member's bound is its weight.
    if let Some((fillers, rest)) = pool.split_at_checked(total_weight - 1) {
        let free = assign(fillers, NO_SLACK)?;
        if let Some(last) = rest.iter().max_by_key(|nth| lists[**nth].iter().position(|member| Some(*member) == free)) {
            assign(&[fillers, &[*last]].concat(), NO_SLACK)?;
            assign(&[&[*last], fillers].concat(), NO_SLACK)?;
        }
    }
    Ok(())
}

/// Two keys have the same owner and the same last member, and other keys fill all members but that last one. So one of
/// the two goes to the end of its list, in whichever order the keys are served.
fn two_keys_for_one_place(load: &Load, lists: &[Vec<Member>], assign: &mut CheckedAssign) -> Verdict {
    let ends = |nth: usize| (lists[nth].first(), lists[nth].last());
    let mut earlier_keys = BTreeMap::new();
    if let Some((one, twin)) = (0..lists.len()).find_map(|nth| Some((earlier_keys.insert(ends(nth), nth)?, nth))) {
        let (owner, last) = ends(one);
        let others = load.fleet.members().filter(|member| Some(member) != last);
        let fill = others.flat_map(|member| {
            let room = load.fleet.weight(member) as usize - usize::from(Some(&member) == owner);
            owned_by(member, lists).into_iter().filter(|nth| ![one, twin].contains(nth)).take(room)
        });
        assign(&fill.chain([one, twin]).collect::<Vec<_>>(), NO_SLACK)?;
    }
    Ok(())
}

/// All keys have the same light owner, so that even a great slack is not enough. This tests the arithmetic of the
/// bound.
fn keys_of_one_owner(load: &Load, lists: &[Vec<Member>], assign: &mut CheckedAssign) -> Verdict {
    let total_weight = load.fleet.total_weight() as usize;
    let candidates = load.fleet.members().map(|member| (load.fleet.weight(member), owned_by(member, lists)));
    let lightest = candidates.max_by_key(|(weight, keys)| (keys.len() > 1, Reverse(*weight), keys.len()));
    let (weight, owned_keys) = lightest.unwrap_or_default();
    for slack in [0, 1, 50, 100, 300, 1_000, 3_000, 10_000] {
        // The numbers of keys lie on both sides of the point where a bound goes up.
        let step = total_weight * 100 / (100 + slack as usize);
        assign(&owned_keys[..owned_keys.len().min(step.max(2))], slack)?;
        assign(&owned_keys[..owned_keys.len().min(step + 1)], slack)?;
    }
    // A member of weight 1 may keep all keys with the second slack, and just not with the first.
    for slack in [total_weight - total_weight.div_ceil(owned_keys.len().max(1)), total_weight]
        .map(|times| times.saturating_sub(1) as u32 * 100)
    {
        assign(&owned_keys, slack)?;
    }
    // With these slacks, the bound of the owner, or a product on the way to it, is just too great for an
    // integer type. Little is left of it after an overflow.
    let few = &owned_keys[..owned_keys.len().min(8)];
    let weight = u64::from(weight);
    for (keys, divisor, bits) in
        [(few, 1, 16), (few, 1, 32), (few, 100 * total_weight, 16), (&owned_keys, 100 * total_weight, 32)]
    {
        // The bound is keys × weight × percent / (100 × total weight), where percent is 100 + slack. This is the least
        // percent that takes the product (divisor 1), or the whole bound, above 2^bits.
        let percent = ((divisor as u64) << bits) / (keys.len() as u64 * weight).max(1) + 1;
        if let Ok(slack) = u32::try_from(percent.saturating_sub(100)) {
            assign(keys, slack)?;
        }
    }
    // These bounds are whole numbers before they are rounded, but not in floating point. With 50 keys for each unit of
    // weight, any even slack gives a whole number.
    let Some(exact) = owned_keys.get(..50 * total_weight) else { return Ok(()) };
    [8, 10, 12, 14, 20, 30, 68].into_iter().try_for_each(|slack| assign(exact, slack).map(drop))
}

/// A few batches that fill a light fleet exactly. All keys of a batch have the same last member, so they compete for
/// every other place. Code in which one key displaces another has its longest chains here.
fn with_the_same_last(lists: &[Vec<Member>], total_weight: usize) -> Vec<Vec<usize>> {
    let mut by_last: BTreeMap<_, Vec<_>> = BTreeMap::new();
    lists.iter().enumerate().for_each(|(nth, list)| by_last.entry(list.last()).or_default().push(nth));
    // A batch has 1, 2 or 3 keys for each unit of weight. The limits on the size and number of batches only save time.
    let groups = by_last.values().zip([1, 2, 1, 3].into_iter().cycle());
    let batches = groups.flat_map(|(keys, times)| keys.chunks_exact(total_weight * times).take(2));
    batches.filter(|batch| batch.len() <= 24).take(6).map(Vec::from).collect()
}

/// Assigns two keys of one owner again and again, while a member that has neither key changes. Each change decides
/// whether the owner may keep both. The rule also gets the current lists of replicas.
fn rounds_between_changes(
    placement: &mut dyn Instance,
    load: &Load,
    lists: &[Vec<Member>],
    mut rule: impl FnMut(&Round, &[Vec<Member>]) -> Verdict,
) -> Verdict {
    // A heavy fleet is slow to change, and may have no room for more weight.
    if load.fleet.total_weight() > 30 {
        return Ok(());
    }
    let mut earlier_keys = BTreeMap::new();
    let pair = (0..lists.len()).find_map(|nth| Some([earlier_keys.insert(lists[nth].first()?, nth)?, nth]));
    let Some(pair) = pair else { return Ok(()) };
    // The idle member is the one that stands furthest back in the lists of both keys.
    let best_place =
        |member: &Member| pair.iter().map(|nth| lists[*nth].iter().position(|other| other == member)).min();
    let Some(idle) = load.fleet.members().max_by_key(best_place) else { return Ok(()) };
    let [usual, heavier] = [0, 1].map(|more| Step::Join(idle, load.fleet.weight(idle) + more));
    // The greatest slack with which the owner's bound is 1 while the idle member is heavier.
    let owner = lists[pair[0]][0];
    // It solves 2 keys × weight × (100 + slack) / (100 × (total weight + 1)) = 1.
    let slack = (50 * (load.fleet.total_weight() + 1) / load.fleet.weight(owner).max(1)).saturating_sub(100);
    let steps = [heavier, usual, heavier, Step::Leave(idle), heavier];
    let mut current = load.clone();
    for (nth, step) in steps.iter().enumerate() {
        step.apply(&mut current.fleet, placement);
        if !current.fleet.is_empty() {
            let context = format!(
                "after a series of changes ({}), each followed by an `assign`, ",
                steps_in_words(&load.fleet, &steps[..=nth])
            );
            let round = Round { context, ..Round::assign(placement, &current, &pair, slack) };
            rule(&round, &placement.replicas(load.keys.at_most(pair[1] as u32 + 1), current.fleet.size()))?;
        }
    }
    Ok(())
}

/// No member has more keys than its bound, and every key has a member.
pub fn is_kept(make: &Make, load: &Load, evidence: &mut Evidence) -> Verdict {
    let mut placement = load.fleet.placement(*make);
    let lists = placement.replicas(load.keys.at_most(POOL), load.fleet.size());
    rounds(&*placement, load, &lists, |round| round.blame(check_bounds(round, evidence)))?;
    rounds_between_changes(&mut *placement, load, &lists, |round, _| round.blame(check_bounds(round, evidence)))
}

fn check_bounds(round: &Round, evidence: &mut Evidence) -> Verdict {
    let keys = round.chosen.len();
    let members = round.assigned.len();
    if members != keys {
        let keys = plural(keys as u64, "key");
        let members = plural(members as u64, "member");
        return Err(Violation::of(
            ONE_MEMBER_EACH,
            format!("{}`assign` returned {members} for {keys}", round.context),
            "one member for each key",
            format!(
                "{members} (with a total weight of {} and {} % slack)",
                round.load.fleet.total_weight(),
                round.slack
            ),
        ));
    }
    for (member, keys) in &round.loads {
        let max_keys = round.max_keys(*member);
        if *keys >= max_keys {
            evidence.count(FULL);
        }
        if *keys > max_keys {
            let all = round.loads.iter().map(|(member, keys)| format!("{member} {keys}/{}", round.max_keys(*member)));
            return Err(Violation::of(
                WITHIN_BOUND,
                format!("{}{member} was assigned {keys} keys, {} more than its bound", round.context, keys - max_keys),
                format!("at most {max_keys} ({})", round.bound_in_words(*member)),
                format!("keys/bound of each member: {}", all.collect::<Vec<_>>().join(", ")),
            ));
        }
    }
    Ok(())
}

/// In a key's list of replicas, every member before the assigned member is full.
pub fn moves_only_overflow(make: &Make, load: &Load, evidence: &mut Evidence) -> Verdict {
    let mut placement = load.fleet.placement(*make);
    let lists = placement.replicas(load.keys, load.fleet.size());
    rounds(&*placement, load, &lists, |round| round.blame(check_overflow(round, &lists, evidence)))?;
    rounds_between_changes(&mut *placement, load, &lists, |round, lists| {
        round.blame(check_overflow(round, lists, evidence))
    })
}

fn check_overflow(round: &Round, lists: &[Vec<Member>], evidence: &mut Evidence) -> Verdict {
    for (nth, member) in round.chosen.iter().zip(&round.assigned) {
        let list = &lists[*nth];
        if list.first().is_some_and(|owner| owner != member) {
            evidence.count(ELSEWHERE);
        }
        for other in list.iter().take_while(|other| *other != member) {
            let keys = round.key_count(*other);
            let max_keys = round.max_keys(*other);
            if keys < max_keys {
                let key = round.load.keys.label(*nth);
                let context = &round.context;
                return Err(Violation::of(
                    ONLY_OVERFLOW,
                    format!("{context}key {key} was assigned to {member}, skipping {other}, which is not full"),
                    format!(
                        "a key skips only full members in its list of replicas, which here is {}",
                        members_in_words(list)
                    ),
                    format!(
                        "{other} has {}, and its bound is {max_keys} ({})",
                        plural(keys as u64, "key"),
                        round.bound_in_words(*other)
                    ),
                ));
            }
        }
    }
    Ok(())
}
