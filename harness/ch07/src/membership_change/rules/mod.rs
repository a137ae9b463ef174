//! The rules that judge a run of Raft with membership changes. This file has those that the table names, and the
//! checks that a joining or leaving node does not disrupt the others. `configurations` has the invariants,
//! `deadlines` the time for a change, and `step_down` the duty of a leader to resign.
//!
//! `run.extra` holds the initial members, and `keepers` gives the current ones. `reigns` lists the periods in which a
//! node led.
//!
//! The term *lost* is defined in `ch07/src/lib.rs`.

mod configurations;
mod deadlines;
mod step_down;

use explore::{Evidence, Verdict, Violation};
use harness::processes::{Fact, History, TimedFact};
use sim::{Fault, Lane, NodeId, Span};

pub use self::configurations::{MembersMatchLog, OneChangeAtATime};
use self::deadlines::holds_in_time;
use self::step_down::{isolated_leader_steps_down, removed_leader_steps_down};
use super::contract::SILENT_MS;
use super::world::Changing;
use super::{APPLIES, DELAYS_NOBODY};
use crate::raft::Role;
use crate::raft::contract::APPLY_MS;
use crate::raft::invariants::Invariant;
use crate::raft::judges::{
    another_leads, applied_in_time, check_basics, elected_and_stays, keeps, recovers, stays, steps_down,
    takes_or_names_the_leader,
};
use crate::raft::names;
use crate::raft::reigns::describe_nodes;
use crate::raft::reigns::{Answer, answers, applied, highest, last_trouble_ms, reigns};
use crate::raft::world::{commands, keepers, leader};

/// The highest latency of a message, in milliseconds. An answer may still arrive this long after its sender was lost,
/// so the leader's silence begins only then.
const LATENCY_MS: u64 = 10;

pub const ADDED: &str = "a node is added";
pub const REMOVED: &str = "a node is removed";
pub const CHANGED: &str = "a configuration is in a log";

/// No node breaks these invariants.
pub fn keeps_invariants(
    history: &History<Changing>,
    evidence: &mut Evidence,
    invariants: &'static [Invariant],
) -> Verdict {
    count_changes(history, evidence);
    keeps(history, evidence, invariants)
}

/// After the last fault, every member applies a new command in time.
pub fn recovers_in_time(history: &History<Changing>, evidence: &mut Evidence) -> Verdict {
    recovers(history, evidence, &[])
}

/// A lost leader is replaced in time, if a majority of the last leader's members is left.
pub fn replaces_a_lost_leader(history: &History<Changing>, evidence: &mut Evidence) -> Verdict {
    // A removal may cost a leader its majority before any node is lost for good. `another_leads` then finds no leader to
    // take the members from, and would count all nodes.
    let last_members = history.facts.iter().rev().find_map(|observed| match &observed.fact {
        Fact::Shows(view) if view.raft.role == Role::Leader => Some(view.members),
        _ => None,
    });
    let members = last_members.unwrap_or(history.run.extra).nodes();
    let losses = history.losses();
    let is_left =
        |node: &&NodeId| losses.iter().all(|(lost, span)| lost != *node || span.until_ms <= history.run.end_ms);
    let has_majority = 2 * members.iter().filter(is_left).count() > members.len();
    if has_majority { another_leads(history, evidence) } else { check_basics(history, evidence) }
}

/// Only a leader takes a command, and all members apply it in time.
pub fn serves(history: &History<Changing>, evidence: &mut Evidence) -> Verdict {
    takes_or_names_the_leader(history, evidence)?;
    applied_soon(history, evidence)
}

/// A crash changes no log, and [the members match it](MembersMatchLog).
pub fn members_match_log(history: &History<Changing>, evidence: &mut Evidence) -> Verdict {
    keeps_invariants(history, evidence, &[Invariant::Memory])?;
    history.keeps(MembersMatchLog(history.run.extra))
}

/// Changes are made [one at a time](OneChangeAtATime).
pub fn one_change_at_a_time(history: &History<Changing>, evidence: &mut Evidence) -> Verdict {
    keeps_invariants(history, evidence, &[])?;
    history.keeps(OneChangeAtATime::of(history.run.nodes, history.run.extra))
}

/// Each change is made in time, and costs the members neither their leader nor a command.
pub fn changes_in_time(history: &History<Changing>, evidence: &mut Evidence) -> Verdict {
    holds_in_time(history, evidence)?;
    if history.run.heal_ms < history.run.end_ms {
        // After faults, a run ends as soon as the change is made, so commands may still be in flight.
        return Ok(());
    }
    another_leads(history, evidence)?;
    all_members_apply_commands(history)
}

/// A leader serves until it is removed or no majority answers it, and then steps down in time.
pub fn makes_way(history: &History<Changing>, evidence: &mut Evidence) -> Verdict {
    takes_or_names_the_leader(history, evidence)?;
    holds_in_time(history, evidence)?;
    removed_leader_steps_down(history)?;
    isolated_leader_steps_down(history)
}

/// Counts the nodes that have a configuration in their log, as evidence.
fn count_changes(history: &History<Changing>, evidence: &mut Evidence) {
    let has_changed =
        |node| history.view(node, history.facts.len()).is_some_and(|view| !view.raft.log.voters.is_empty());
    evidence.count_many(CHANGED, history.nodes().filter(|node| has_changed(*node)).count() as u64);
}

/// A node that is a member again counts like any other: when the leader is lost, another is elected.
pub fn counts_again(history: &History<Changing>, evidence: &mut Evidence) -> Verdict {
    holds_in_time(history, evidence)?;
    // If the node had not rejoined by the last crash, there may be only two members. One of two is no majority, so no
    // new leader can be required.
    let lost = history.facts.iter().rposition(|observed| matches!(observed.fact, Fact::Crashed));
    let can_lose_a_member = lost.is_none_or(|index| keepers(history, index).len() > 2);
    if can_lose_a_member { another_leads(history, evidence) } else { Ok(()) }
}

/// All members apply what a lasting leader has appended, whichever nodes were added or removed since.
fn all_members_apply_commands(history: &History<Changing>) -> Verdict {
    let applied = applied(history);
    let members = keepers(history, history.facts.len());
    let trouble_ms = last_trouble_ms(history);
    // An entry from before the last new term, loss or return (`trouble_ms`) may have been lost with its leader.
    for (index, request, command) in commands(history).filter(|(_, request, _)| request.at_ms() > trouble_ms) {
        let lacks = members.iter().find(|member| !applied.contains_key(&(**member, command)));
        let Some(lacks) = lacks else { continue };
        if !answers(history, index, command).contains(&Answer::Appended) {
            continue;
        }
        let violation = Violation::of(
            APPLIES,
            format!(
                "{lacks} never applied {command}, although {} appended it as the leader at {} ms",
                request.node,
                request.at_ms()
            ),
            "every member applies it, whichever nodes are added or removed",
            describe_nodes(history),
        );
        let violation = history.missing(violation, *lacks, format!("has not applied {command}"));
        return Err(violation.about([*lacks, request.node]).because(request.event));
    }
    Ok(())
}

/// All members apply what a leader has appended.
fn applied_soon(history: &History<Changing>, evidence: &mut Evidence) -> Verdict {
    applied_in_time(history, evidence, 0, APPLY_MS)
}

/// The first node that a leader added although that node had been unreachable for a while.
fn first_unreachable_addition(history: &History<Changing>) -> Option<(&TimedFact<Changing>, NodeId)> {
    let losses = history.losses();
    let is_silent = |node: NodeId, at_ms| {
        let since = |span: &Span| span.from_ms + LATENCY_MS + SILENT_MS;
        losses.iter().any(|(lost, span)| *lost == node && (since(span)..span.until_ms).contains(&at_ms))
    };
    history.facts.iter().find_map(|observed| {
        let Fact::Shows(view) = &observed.fact else { return None };
        let [.., (_, before), (index, last)] = view.raft.log.voters[..] else { return None };
        // Only the leader's newest entry can be a configuration that it has just appended.
        let is_new = view.raft.role == Role::Leader && view.raft.log.last() == index;
        let is_added_while_silent =
            |node: &NodeId| is_new && !before.contains(*node) && is_silent(*node, observed.at_ms());
        last.nodes().into_iter().find(is_added_while_silent).map(|node| (observed, node))
    })
}

/// A node that had the log but is gone by the time it could be added is not added: the others would lose their
/// majority.
fn survives_unreachable_addition(history: &History<Changing>, evidence: &mut Evidence) -> Verdict {
    check_basics(history, evidence)?;
    let Some((added, new)) = first_unreachable_addition(history) else { return Ok(()) };
    if leader(history, history.facts.len()).is_none() {
        let violation = Violation::of(
            DELAYS_NOBODY,
            format!(
                "there is no leader at the end of the run, after {} added the unreachable node {new} at {} ms",
                added.node,
                added.at_ms()
            ),
            format!(
                "a node that has not replied for {SILENT_MS} ms is not added if the others would need it for a \
                 majority"
            ),
            describe_nodes(history),
        )
        .about([added.node, new]);
        return Err(violation.with_remark_at_ms(history.run.end_ms, Lane::WORLD, "nobody leads").because(added.event));
    }
    applied_soon(history, evidence).map_err(|violation| after_a_change(violation, added))
}

/// A missed deadline, with the change that may explain it. A change after the deadline explains nothing.
fn after_a_change(violation: Violation, change: &TimedFact<Changing>) -> Violation {
    let is_earlier = violation.remark.as_ref().is_some_and(|remark| change.at_us <= remark.by_us);
    if is_earlier { violation.because(change.event) } else { violation }
}

/// A node that is being added delays no command, and does not cost the cluster its leader.
pub fn held_up_by_nobody(history: &History<Changing>, evidence: &mut Evidence) -> Verdict {
    // If a command is late, the likely cause is that the new node counts towards the majority too early. So a failure
    // points to the first change of the members.
    let is_change = |fact: &Fact<Changing>| matches!(fact, Fact::Shows(view) if view.members != history.run.extra);
    let change = history.facts.iter().find(|observed| is_change(&observed.fact));
    // This is the scenario `gone_newcomer`, which grows from a sole member and then crashes two nodes. A correct leader
    // may add the newcomer just before it is gone, and then has no majority. So it is blamed only if the newcomer had
    // been silent for `SILENT_MS`.
    if history.run.extra.nodes().len() == 1 && change.is_some() {
        return survives_unreachable_addition(history, evidence);
    }
    // On a link with little bandwidth, heartbeats may reach a new member so late that it rightly starts an election.
    if !history.faults.iter().any(|fault| matches!(fault, Fault::Narrow { .. })) {
        elected_and_stays(history, evidence)?;
    }
    applied_soon(history, evidence).map_err(|violation| change.into_iter().fold(violation, after_a_change))
}

/// Members keep their leader when a node comes back that was removed meanwhile.
pub fn undisturbed(history: &History<Changing>, evidence: &mut Evidence) -> Verdict {
    steps_down(history, evidence).map_err(|violation| {
        if violation.promise != Some(names::STEPS_DOWN) {
            return violation;
        }
        let expected = violation.expected + ", or when no majority replies to it";
        Violation { expected, ..violation }
    })?;
    if history.losses().iter().any(|(_, span)| span.until_ms > history.run.end_ms) {
        // A node is lost for good. It may have been the leader, and then a new term is correct.
        return Ok(());
    }
    let leaderships = reigns(history);
    for fault in &history.faults {
        let Fault::Partition { side, span } = fault else { continue };
        let facts = history.facts.partition_point(|observed| observed.at_ms() < span.until_ms);
        // The promise is only about removed nodes. A node that is still a member when its partition ends may return
        // with a later term, and rightly depose the leader.
        let is_member = keepers(history, facts).iter().any(|member| side.contains(member));
        let leads = highest(
            leaderships
                .iter()
                .filter(|leadership| leadership.lasts_at(span.until_ms) && !side.contains(&leadership.node)),
        );
        if !is_member && let Some(leads) = leads {
            stays(history, leads, span.until_ms)?;
        }
    }
    Ok(())
}
