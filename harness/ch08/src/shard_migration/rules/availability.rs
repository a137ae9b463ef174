//! The availability of shards: one that stays is served without a break, and one that moves is soon served again.
//!
//! The rules feed the facts of a run to [`Groups`], which tracks the controller's assignments and the shards that each
//! group serves. The *path* of a shard is its last server and all groups that it was assigned to since.
//!
//! The term *assignment* is defined in `shard_migration/mod.rs`.

use std::collections::{BTreeMap, BTreeSet};

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, TimedFact};
use render::explain::{list_in_words, thousands};
use sim::Lane;
use store::{Shard, shard_of};

use super::groups::Groups;
use super::{Finished, History, OWNER_SERVES, count_evidence, with_last_server};
use crate::shard_migration::contract::{ANSWER_MS, Answer, Input, MOVE_MS, Outcome};
use crate::shard_migration::world::Moving;
use crate::shard_migration::{QUICK_MOVE, STAYS};

/// A group that has a shard and should keep it serves it all the time.
pub fn stays(history: &History) -> Verdict {
    let mut groups = Groups::default();
    for (index, observed) in history.facts.iter().enumerate() {
        // The groups are judged only between instants. Within one, a group may have news that its view does not show
        // yet.
        if observed.at_us > groups.now_us
            && let Some((node, shard)) = groups.wrongly_unserved()
        {
            let last = history.facts[..index].iter().rfind(|observed| observed.node == node);
            return Err(Violation::of(
                STAYS,
                format!("{node} stopped serving {shard}, although it still owns it"),
                "a shard is served without interruption until some group is told that it has a new owner",
                "not served",
            )
            .about([node])
            .at(last.expect("it had the shard").event));
        }
        groups.record(observed);
    }
    Ok(())
}

/// Shards that stay are served all the time, and a group that serves a shard answers, whatever else happens.
pub fn undisturbed(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    stays(history)?;
    let mut groups = Groups::default();
    let mut done = Finished::default();
    for (index, arrival) in history.facts.iter().enumerate() {
        groups.record(arrival);
        done.see(&arrival.fact);
        let node = arrival.node;
        let Fact::Request(Input::Request(request)) = &arrival.fact else { continue };
        let shard = shard_of(request.operation.key());
        let is_before_deadline = |observed: &&TimedFact<Moving>| observed.at_us <= arrival.at_us + ANSWER_MS * 1_000;
        let reassigns_the_shard = |observed: &TimedFact<Moving>| match &observed.fact {
            Fact::Request(Input::News(assignments)) => {
                assignments.iter().skip(groups.assignments.len()).any(|assignment| assignment.owner(shard) != node)
            }
            _ => false,
        };
        let is_served = groups.up.get(&node).is_some_and(|group| group.view.serves(shard));
        // It may hold the shard by an earlier assignment, and have to pass it on before it gets it back.
        let mut later_owners = groups.path(shard, groups.assignments.len()).skip_while(|owner| *owner != node);
        // The contract demands no answer to a late copy (fine print "Clients"), or if the shard has to leave before the
        // deadline ("Leaving"). A group that does not serve the shard is left to the rule for redirects.
        if done.has(request.id)
            || !is_served
            || groups.assignments.last().is_none_or(|latest| latest.owner(shard) != node)
            || later_owners.any(|owner| owner != node)
            || history.facts[index..].iter().take_while(is_before_deadline).any(reassigns_the_shard)
        {
            continue;
        }
        let end = history.end_of(index, |answer| answer.id == request.id).filter(is_before_deadline);
        let reaction = match end.map(|end| &end.fact) {
            Some(Fact::Output(Answer { outcome: Outcome::NotMine(_), .. })) => "`NotMine`",
            Some(_) => continue,
            None => "no response",
        };
        let happened = format!(
            "{node} owns and serves {shard}, but returned no result in time for request {:?}, `{}`",
            request.id, request.operation
        );
        let expected =
            format!("a result within {ANSWER_MS} ms, even if other shards are moving or other groups are down");
        let violation = Violation::of(STAYS, happened, expected, reaction).about([node]).because(arrival.event);
        let due_us = arrival.at_us + ANSWER_MS * 1_000;
        let lane = Lane::from(node);
        return Err(match end {
            Some(end) => violation.at(end.event),
            None => violation.with_remark_at_us(due_us, lane, format!("has not answered {:?}", request.id)),
        });
    }
    Ok(())
}

/// A shard that its owner could be serving, because all groups on its path are up and know the latest assignment.
#[derive(Clone, Copy)]
struct Wait {
    assignment: usize,
    since_us: u64,
}

/// A shard that has to move does so soon, whatever happens to groups that are not involved.
pub fn quick(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    let mut groups = Groups::default();
    let mut waits: BTreeMap<Shard, Wait> = BTreeMap::new();
    // The deadlines are checked before each fact, and once more at the end of the run.
    for observed in history.facts.iter().map(Some).chain([None]) {
        let at_us = observed.map_or(history.run.end_ms * 1_000, |observed| observed.at_us);
        for shard in Shard::all() {
            let latest = groups.assignments.len();
            let knows = |group: NodeId| groups.up.get(&group).is_some_and(|state| state.known == latest);
            let owner = match groups.owner_not_serving(shard) {
                Some(owner) if groups.path(shard, latest).all(knows) => owner,
                _ => {
                    waits.remove(&shard);
                    continue;
                }
            };
            let wait = waits.entry(shard).or_insert(Wait { assignment: latest, since_us: groups.now_us });
            // The deadline counts from the latest assignment, so a new one starts it again.
            if wait.assignment != latest {
                *wait = Wait { assignment: latest, since_us: groups.now_us };
            }
            let due_us = wait.since_us + MOVE_MS * 1_000;
            if at_us > due_us {
                let path: BTreeSet<NodeId> = groups.path(shard, latest).collect();
                // With only one group on its path, the shard did not have to move.
                let has_to_move = path.len() > 1;
                let title = if has_to_move { QUICK_MOVE } else { OWNER_SERVES };
                let involved = list_in_words(&Vec::from_iter(&path));
                let happened = format!(
                    "{owner} owns {shard} under assignment {latest}, but still does not serve it {MOVE_MS} ms after \
                     every group involved ({involved}) was up and knew that"
                );
                let since = thousands(wait.since_us / 1_000);
                let expected =
                    format!("it is served within {MOVE_MS} ms, counted from {since} ms, even if other groups are down");
                let violation = Violation::of(title, happened, expected, "not served").about([owner]).about(path);
                let violation = if has_to_move { violation.by_fine_print("The path") } else { violation };
                let by_then = &history.facts[..history.facts.partition_point(|observed| observed.at_us <= due_us)];
                let lane = Lane::from(owner);
                let remark = format!("does not serve {shard}");
                return Err(with_last_server(violation, shard, by_then).with_remark_at_us(due_us, lane, remark));
            }
        }
        observed.into_iter().for_each(|observed| groups.record(observed));
    }
    Ok(())
}
