//! The rule for `NotMine`, the answer with which a group redirects a client to the owner of a shard.
//!
//! The rule walks through the inputs (`Request`) and answers (`Output`) of a run. An `Input::News` tells a group of the
//! controller's assignments.
//!
//! The term *assignment* is defined in `shard_migration/mod.rs`.

use std::collections::BTreeMap;

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::Fact;
use store::{Shard, shard_of};

use super::groups::{GroupState, Groups};
use super::{Finished, History, NAMES_OWNER, SERVER_ANSWERS, count_evidence};
use crate::shard_migration::SAYS_NOT_MINE;
use crate::shard_migration::contract::{Answer, Input, Outcome};

/// A group that does not serve a shard says so at once, and names the owner. A group that serves it never says so.
pub fn redirects_correctly(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    let mut groups = Groups::default();
    let mut finished = Finished::default();
    let mut request_events = BTreeMap::new();
    let mut requested_shards = BTreeMap::new();
    let mut updated_us = BTreeMap::new();
    for (index, observed) in history.facts.iter().enumerate() {
        let node = observed.node;
        groups.record(observed);
        finished.see(&observed.fact);
        // The order of events within one instant is unknown, so the instant of a new assignment is not checked.
        let was_just_updated = updated_us.get(&node) == Some(&observed.at_us);
        let GroupState { known, view } = groups.up.get(&node).copied().unwrap_or_default();
        match &observed.fact {
            Fact::Request(Input::News(_)) => drop(updated_us.insert(node, observed.at_us)),
            Fact::Request(Input::Request(request)) => {
                let shard = shard_of(request.operation.key());
                request_events.insert((node, request.id), observed.event);
                requested_shards.insert(request.id, shard);
                // No client waits for the answer to a copy of a finished request, so the contract demands none.
                let must_redirect = !was_just_updated && !finished.has(request.id) && !view.serves(shard);
                let end = history.end_of(index, |answer| answer.id == request.id);
                if must_redirect && end.is_none_or(|end| end.at_us != observed.at_us) {
                    return Err(
                        wrong_reaction(SAYS_NOT_MINE, &groups, node, shard, "no immediate response").at(observed.event)
                    );
                }
            }
            Fact::Output(Answer { id, outcome: Outcome::NotMine(named) }) if !was_just_updated => {
                let Some(&shard) = requested_shards.get(id) else { continue };
                // Other groups may have told it of later assignments than the controller has.
                let candidates = &groups.assignments[known.saturating_sub(1)..];
                let names_an_owner = match named {
                    Some(named) => candidates.iter().any(|assignment| assignment.owner(shard) == *named),
                    // The contract lets a group name nobody only until its first news after a boot.
                    None => known == 0,
                };
                if view.serves(shard) || !names_an_owner {
                    let title = if view.serves(shard) { SERVER_ANSWERS } else { NAMES_OWNER };
                    let owner = named.map_or("no owner".to_owned(), |owner| owner.to_string());
                    let violation = wrong_reaction(title, &groups, node, shard, &format!("`NotMine`, naming {owner}"));
                    let request = request_events.get(&(node, *id)).copied();
                    return Err(request.into_iter().fold(violation, Violation::because).at(observed.event));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// The violation of a group that reacts in this way to a request for a key in this shard.
fn wrong_reaction(title: &'static str, groups: &Groups, node: NodeId, shard: Shard, reaction: &str) -> Violation {
    let GroupState { known, view } = groups.up.get(&node).copied().unwrap_or_default();
    let owner = known.checked_sub(1).map(|latest| groups.assignments[latest].owner(shard));
    let expected = match owner {
        _ if view.serves(shard) => "the result of the request, because clients have no other group to ask".to_owned(),
        Some(owner) => format!("`NotMine` in the same handler, naming {owner}, the owner under assignment {known}"),
        None => "`NotMine` in the same handler, naming an owner that it has heard of, or no owner".to_owned(),
    };
    let happened = if view.serves(shard) {
        format!("{node} serves {shard}, but turned away a request for one of its keys")
    } else {
        format!("{node} does not serve {shard}, but did not redirect a request for one of its keys to the owner")
    };
    let violation = Violation::of(title, happened, expected, reaction).about([node]);
    // That a group must redirect to another group at once is in the contract's first stage, not in its fine print.
    let is_plain = title == SAYS_NOT_MINE && owner != Some(node);
    if is_plain { violation } else { violation.by_fine_print("Naming the owner") }
}
