//! The rule that a placement depends only on its current fleet, and not on its past.
//!
//! One instance goes through a history of joins and leaves, and is queried after each burst of them. The queries are
//! designed to expose stale caches. Then new instances with the same fleets must give the same answers.
//!
//! The term *fleet* is defined in `consistent_hashing/mod.rs`.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use explore::{Evidence, Verdict, Violation};
use rand::RngExt;
use rand::seq::SliceRandom;
use render::explain::plural;
use sim::{Pick, Random, Seed};

use super::NO_TRACE;
use super::evidence::PLACED;
use crate::consistent_hashing::contract::Member;
use crate::consistent_hashing::world::{
    Answered, Fleet, History, Instance, Keys, Make, Names, PROLOGUE, Step, members_in_words, steps_in_words,
};

/// The total weight of the fleets that are built anew for one history, apart from its last fleet and the first with a
/// malformed answer. The limit saves time. That is enough for every fleet of a history with few names.
const REBUILT_WEIGHT: u32 = 180;

/// A query about the keys at the `chosen` positions.
#[derive(Clone)]
struct Query {
    kind: Kind,
    keys: Keys,
    chosen: Vec<usize>,
}

#[derive(Clone, Copy)]
enum Kind {
    Replicas(usize),
    /// An assignment with this slack, in percent.
    Assign(u32),
}

impl Kind {
    fn of(self, keys: Keys, chosen: impl IntoIterator<Item = usize>) -> Query {
        Query { kind: self, keys, chosen: chosen.into_iter().collect() }
    }
}

impl Query {
    /// The members of each key.
    fn ask(&self, placement: &dyn Instance) -> Vec<Vec<Member>> {
        match self.kind {
            Kind::Replicas(count) => placement.replicas_chosen(self.keys, &self.chosen, count),
            Kind::Assign(slack) => {
                placement.assign_chosen(self.keys, &self.chosen, slack).chunks(1).map(Vec::from).collect()
            }
        }
    }

    /// Asks with the last key first where the order must not matter. A cache that confuses keys then gives other
    /// answers.
    fn ask_backwards(&self, placement: &dyn Instance) -> Vec<Vec<Member>> {
        let Kind::Replicas(_) = self.kind else { return self.ask(placement) };
        self.kind.of(self.keys, self.chosen.iter().rev().copied()).ask(placement).into_iter().rev().collect()
    }
}

/// A small change to the last query for an assignment, which a cache may overlook.
#[derive(Clone, Copy)]
enum Edit {
    NewSlack,
    SwapKeys,
    ReplaceKey,
    AddKey,
    DropKeys,
    Nothing,
}

/// The edits, with their weights.
const EDITS: [(u32, Edit); 6] = [
    (1, Edit::NewSlack),
    (1, Edit::SwapKeys),
    (1, Edit::ReplaceKey),
    (2, Edit::AddKey),
    (1, Edit::DropKeys),
    (6, Edit::Nothing),
];

// Each kind of recurring query has keys of its own, at these positions.
const ASSIGNED_KEYS: Range<usize> = 0..12;
const OWNER_KEYS: Range<usize> = 12..16;
const TWO_REPLICA_KEYS: Range<usize> = 16..19;
const FULL_LIST_KEYS: Range<usize> = 19..22;

/// The queries after a burst. Most were asked before, so code may answer them from a cache. They come in any order,
/// because one may bring up to date what another needs. `batch` is the last assignment.
fn usual_queries(random: &mut Random, keys: Keys, members: usize, batch: &mut Query) -> Vec<Query> {
    let count = random.weighted(&[(1, 0), (1, 1), (1, 2), (1, 3), (2, members)]).min(members.max(1));
    let mut queries = vec![
        Kind::Replicas(1).of(keys, OWNER_KEYS),
        Kind::Replicas(members.clamp(1, 2)).of(keys, TWO_REPLICA_KEYS),
        Kind::Replicas(members).of(keys, FULL_LIST_KEYS),
        Kind::Replicas(count).of(keys, [0, random.random_range(2..FULL_LIST_KEYS.end), 0]),
        batch.clone(),
    ];
    queries.shuffle(random);
    // The next assignment is nearly the same as the last.
    let key = random.random_range(ASSIGNED_KEYS);
    let chosen = &mut batch.chosen;
    let [here, there] = [(); 2].map(|()| random.random_range(0..chosen.len()));
    match random.weighted(&EDITS) {
        // A slack of 256 looks like 0 to a cache that keeps one byte of it.
        Edit::NewSlack => batch.kind = Kind::Assign(random.weighted(&[(3, 0), (1, 10), (1, 30), (1, 60), (1, 256)])),
        Edit::SwapKeys => chosen.swap(here, there),
        Edit::ReplaceKey if !chosen.contains(&key) => chosen[here] = key,
        Edit::AddKey if !chosen.contains(&key) => chosen.push(key),
        Edit::DropKeys => chosen.truncate(here.max(there).max(2)),
        _ => return queries,
    }
    queries.push(batch.clone());
    queries
}

/// A query for keys whose cached answers are many steps old. One group of keys is queried after the first `PROLOGUE`
/// steps, and then one key of it after each step, so that every age occurs. Other keys recur every 2, 4, 8 and more
/// steps, so that each step is the first one that some cached answer has missed.
fn rarely_asked_keys(steps_done: usize, steps: usize, members: usize) -> Query {
    // A history has at most 600 steps, so the two ranges of keys don't overlap.
    const FIRST_AGING_KEY: usize = 1_000;
    const FIRST_PERIODIC_KEY: usize = 2_000;
    let group = if steps_done == PROLOGUE { steps_done..=steps } else { steps_done..=steps_done };
    let periods = (1..steps.ilog2()).map(|power| 1 << power);
    Kind::Replicas(members).of(
        Keys::users(3_000),
        group
            .map(|nth| FIRST_AGING_KEY + nth)
            .chain(periods.map(|period| FIRST_PERIODIC_KEY + period + steps_done % period)),
    )
}

/// More keys than a cache is likely to hold, and some of them again. After the next step the newest come first, while
/// they are still there.
fn cache_flood(steps_done: usize) -> Vec<Query> {
    let kind = Kind::Replicas(2);
    // These overflow a cache of 4,096 entries. Every 23rd key is just a thin sample of all ages.
    let keys = Keys::users(4_200);
    let some = (0..keys.count as usize).step_by(23);
    match steps_done {
        1 => Vec::new(),
        2 => vec![kind.of(keys, 0..keys.count as usize), kind.of(keys, some)],
        _ => vec![kind.of(keys, some.rev())],
    }
}

/// The queries at the end of a history. Each assignment differs from the one before in one way that a cache may
/// overlook: the order, the slack, one key, or where one key ends and the next begins.
fn final_queries(keys: Keys, fleet: &Fleet) -> Vec<Query> {
    let members = fleet.size();
    let all = keys.count as usize;
    let many = all.min(fleet.max_assigned_keys());
    let mut queries = vec![
        Kind::Assign(0).of(keys, 0..many),
        Kind::Assign(0).of(keys, (0..many).rev()),
        Kind::Assign(2).of(keys, (0..many).rev()),
        Kind::Assign(2).of(keys, (0..many).rev().map(|nth| if nth == many / 2 { many } else { nth })),
        Kind::Replicas(members).of(keys, 0..all),
        Kind::Replicas(members + 1).of(keys, 0..2),
    ];
    for separator in ['\0', '\n', ',', ' '] {
        let cut = |early| Keys { names: Names::Cut { separator, early }, ..Keys::users(4) };
        queries.extend([false, true].map(|early| Kind::Assign(60).of(cut(early), 0..4)));
    }
    if members > 40 {
        // These lists have millions of pairs of members, so a short hash has ties here.
        queries.push(Kind::Replicas(members).of(Keys::users(1_200), 0..1_200));
    }
    queries
}

/// The instance's answer to a query after `steps_done` steps.
struct Answer {
    steps_done: usize,
    query: Query,
    lists: Vec<Vec<Member>>,
}

impl Answer {
    /// Whether a list lacks a member, has one twice, or has one from outside the fleet. That breaks this rule only if a
    /// new instance answers differently.
    fn is_suspect(&self, fleet: &Fleet) -> bool {
        let count = if let Kind::Replicas(count) = self.query.kind { count.min(fleet.size()) } else { 1 };
        let members =
            |list: &[Member]| BTreeSet::from_iter(list.iter().filter(|member| fleet.weight(**member) > 0)).len();
        self.lists.iter().any(|list| list.len() != count || members(list) != count)
    }
}

/// Plays a history. Returns the answers for each fleet on the way.
fn run_history(make: Make, history: &History, random: &mut Random) -> BTreeMap<Fleet, Vec<Answer>> {
    let mut placement = make();
    let mut fleet = Fleet::default();
    let mut answers = BTreeMap::<_, Vec<_>>::new();
    let mut batch = Kind::Assign(0).of(history.keys, 2..10);
    let mut steps_done = 0;
    let steps = history.bursts.concat().len();
    for burst in &history.bursts {
        burst.iter().for_each(|step| step.apply(&mut fleet, &mut *placement));
        steps_done += burst.len();
        let mut queries = usual_queries(random, history.keys, fleet.size(), &mut batch);
        // Only a long history has enough bursts to spare some queries.
        if history.bursts.len() > 40 && random.random_ratio(1, 3) {
            // With only one query, some caches are refreshed after this change and others are not.
            queries.truncate(1);
        }
        // The ages of these keys are counted in steps, so they need a query after every step.
        if history.bursts.len() == steps {
            queries.push(rarely_asked_keys(steps_done, steps, fleet.size()));
        }
        if history.floods {
            queries.extend(cache_flood(steps_done));
        }
        if steps_done == steps {
            queries.extend(final_queries(history.keys, &fleet));
        }
        let asked = queries.into_iter().map(|query| Answer { steps_done, lists: query.ask(&*placement), query });
        answers.entry(fleet.clone()).or_default().extend(asked);
    }
    answers
}

/// An instance answers like a new one with the same fleet. Building one is slow, so that is done for the first fleet
/// with a suspect answer, for the last fleet, and for a sample of the others.
pub fn leave_no_trace(make: &Make, history: &History, evidence: &mut Evidence) -> Verdict {
    let random = &mut Seed::new(history.seed).stream("questions");
    let steps = history.bursts.concat();
    let mut fleets = Vec::from_iter(run_history(*make, history, random));
    let suspects = fleets.iter().filter_map(|(fleet, answers)| answers.iter().find(|answer| answer.is_suspect(fleet)));
    let suspect = suspects.map(|answer| answer.steps_done).min();
    let mut weight_budget = REBUILT_WEIGHT;
    fleets.shuffle(random);
    fleets.retain(|(fleet, answers)| {
        answers.iter().any(|answer| Some(answer.steps_done) == suspect || answer.steps_done == steps.len())
            || weight_budget.checked_sub(fleet.total_weight()).inspect(|rest| weight_budget = *rest).is_some()
    });
    fleets.sort_by_key(|(_, answers)| answers[0].steps_done);
    for (fleet, answers) in fleets {
        // The new instance gets the joins and the queries in the opposite order.
        let mut new = make();
        let mut missing = fleet.clone();
        for member in steps[..answers[0].steps_done].iter().rev().map(|step| step.member()) {
            if let Some(weight) = missing.0.remove(&member.0) {
                new.join(member, weight);
            }
        }
        let expected: Vec<_> = answers.iter().rev().map(|answer| answer.query.ask_backwards(&*new)).collect();
        for (answer, expected) in answers.iter().zip(expected.iter().rev()) {
            evidence.count_many(PLACED, expected.iter().filter(|members| !members.is_empty()).count() as u64);
            compare(answer, expected, &steps[..answer.steps_done], &fleet)?;
        }
    }
    Ok(())
}

/// Checks that the answer after these steps is that of the new instance.
fn compare(answer: &Answer, expected: &[Vec<Member>], steps: &[Step], fleet: &Fleet) -> Verdict {
    let Answer { steps_done, query: Query { kind, keys, chosen }, lists } = answer;
    let Some(nth) = (0..chosen.len()).find(|nth| lists.get(*nth) != expected.get(*nth)) else { return Ok(()) };
    let [old, new] = [lists, expected].map(|lists| lists.get(nth).map_or(&[][..], Vec::as_slice));
    let assigned = lists.concat();
    let answered = match *kind {
        Kind::Replicas(count) => Answered::Replicas { nth: chosen[nth], count, members: old },
        Kind::Assign(slack_percent) => Answered::Assign { chosen, slack_percent, members: &assigned },
    };
    let same = old.iter().zip(new).take_while(|(old, new)| old == new).count();
    // Nobody finds the difference between two long lists by eye.
    let [old, new] = [old, new].map(|list| match list.get(same) {
        Some(member) if old.len() == new.len() && list.len() > 8 => format!("{member} (replica {})", same + 1),
        _ => members_in_words(list),
    });
    let asked = match kind {
        Kind::Replicas(count) => format!("for {}", plural(*count as u64, "replica")),
        Kind::Assign(slack) => format!("to assign {} with {slack} % slack", plural(chosen.len() as u64, "key")),
    };
    let mut before = Fleet::default();
    let (early, late) = steps.split_at(steps_done.saturating_sub(4));
    for step in early {
        step.apply_to_fleet(&mut before);
    }
    let key = keys.label(chosen[nth]);
    let late = steps_in_words(&before, late);
    Err(Violation::of(
        NO_TRACE,
        format!(
            "after step {steps_done}, key {key} is on {old}, but a new instance with the same fleet puts it on {new}"
        ),
        "the same fleet gives the same result, whatever the earlier joins, leaves and queries were",
        format!("different results when asked {asked} in {fleet}; the last steps were: {late}"),
    )
    .at_call(&answered))
}
