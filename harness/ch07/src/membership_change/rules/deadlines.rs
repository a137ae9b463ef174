//! Checks the contract's item "In time": a requested change of the members is made within `CHANGE_MS`, plus
//! `ELECTION_MS` for each election that it may need.
//!
//! Clients repeat a request until the leader shows the change, so one change appears in the history as a series of
//! equal requests. `holds_in_time` finds the first request of each series. `deadline_of_first` works out whether the
//! contract promises anything for it, and by when. `meets_deadline` inspects the nodes at that time.
//!
//! `history.losses()` lists the periods in which a node is lost. A run with arbitrary faults has `heal_ms < end_ms`,
//! and its faults end at `heal_ms`. A run with no faults, or with a few that are part of its script, has
//! `heal_ms > end_ms`.
//!
//! The term *lost* is defined in `ch07/src/lib.rs`.

use std::collections::BTreeMap;

use explore::{Evidence, Verdict, Violation};
use harness::processes::{History, Run, TimedFact};
use sim::{Lane, NodeId, Span};

use super::super::IN_TIME;
use super::super::contract::{CHANGE_MS, Request};
use super::super::world::Changing;
use super::{ADDED, REMOVED};
use crate::raft::contract::{Command, ELECTION_MS};
use crate::raft::judges::check_basics;
use crate::raft::reigns::{applied, describe_nodes_at, lane};
use crate::raft::world::leader;

/// The time by which a change is due, and the time at which clients last asked for it.
struct Deadline {
    by_ms: u64,
    last_request_ms: u64,
}

/// Clients that have not repeated a request for this many milliseconds count as having given it up. Those that still
/// want a change ask every 50 ms, so the value only has to be well above that.
const PATIENCE_MS: u64 = 200;

/// A request to add or remove a node: its position in the history, the record of when and at which node it arrived, and
/// the request itself.
type ChangeRequest<'a> = (usize, &'a TimedFact<Changing>, &'a Request);

/// The deadline for `requests[0]`, or `None` if the contract promises nothing for it. The other requests are all later
/// ones of the run. `was_removed` says that it adds a node whose removal was requested earlier.
fn deadline_of_first(
    history: &History<Changing>,
    requests: &[ChangeRequest<'_>],
    was_removed: bool,
) -> Option<Deadline> {
    let (_, first, request) = requests[0];
    let at_ms = first.at_ms();
    let &Run { heal_ms, end_ms, .. } = &history.run;
    // `same` is the first request with its repetitions. `others` begins where clients ask for a different change.
    let other = requests.iter().position(|(.., other)| *other != request);
    let (same, others) = requests.split_at(other.unwrap_or(requests.len()));
    let losses = history.losses();
    let is_lost = |(lost, span): &(NodeId, Span)| *lost == first.node && (span.from_ms..span.until_ms).contains(&at_ms);
    // The contract supposes that clients ask the current leader, and that nothing fails. The first is not true of a
    // leader that is lost at that moment, and the second is not true while a run's arbitrary faults still last.
    if losses.iter().any(is_lost) || (at_ms < heal_ms && heal_ms < end_ms) {
        return None;
    }
    // A correct leader may wait until a newcomer has caught up, since a newcomer must delay nobody. A node that stays
    // lost until the end never catches up.
    if losses.iter().any(|(lost, span)| *request == Request::Add(*lost) && span.until_ms > end_ms) {
        return None;
    }
    // Four things may each need an election: the leader is lost during the change; the leader itself is removed; a
    // former member returns with a term that its failed elections have raised, and so deposes the leader; and the
    // faults that ended at `heal_ms` may have left some node in a later term than the leader.
    let loses_leader =
        losses.iter().any(|(lost, span)| *lost == first.node && (at_ms..at_ms + CHANGE_MS).contains(&span.from_ms));
    let removes_leader = same.iter().any(|(_, observed, _)| *request == Request::Remove(observed.node));
    let elections =
        [loses_leader, removes_leader, was_removed, at_ms >= heal_ms].into_iter().filter(|needed| *needed).count()
            as u64;
    let by_ms = at_ms + CHANGE_MS + elections * ELECTION_MS;
    // The deadline counts only if it comes before the end of the run, before a request for a different change (the
    // leader may then forget this one), and before a later loss. A loss within the first `CHANGE_MS` does not cancel
    // it: scenarios crash the leader then on purpose, and `loses_leader` has allowed for that.
    let later = losses.iter().map(|(_, span)| span.from_ms).filter(|lost_ms| *lost_ms > at_ms + CHANGE_MS);
    let until_ms = others.first().map_or(end_ms, |(_, next, _)| next.at_ms()).min(later.min().unwrap_or(end_ms));
    let last_request_ms = same.last().map_or(at_ms, |(_, last, _)| last.at_ms());
    (by_ms <= until_ms).then_some(Deadline { by_ms, last_request_ms })
}

/// Each change that a leader was asked for takes effect in time at all members.
pub(super) fn holds_in_time(history: &History<Changing>, evidence: &mut Evidence) -> Verdict {
    check_basics(history, evidence)?;
    let requests: Vec<ChangeRequest<'_>> =
        history.requests().filter(|(.., request)| !matches!(request, Request::Command(_))).collect();
    let applied = applied(history);
    for (nth, (_, first, request)) in requests.iter().enumerate() {
        // Repeating a request does not start a new deadline. The exception is the first repetition from `heal_ms` on,
        // because the requests during the faults got none.
        let is_asked_again = |(_, earlier, other): &ChangeRequest<'_>| {
            other == request && (earlier.at_ms() < history.run.heal_ms) == (first.at_ms() < history.run.heal_ms)
        };
        if nth > 0 && is_asked_again(&requests[nth - 1]) {
            continue;
        }
        let was_removed = |node| requests[..nth].iter().any(|(.., earlier)| **earlier == Request::Remove(node));
        let adds_former_member = matches!(request, Request::Add(node) if was_removed(*node));
        if let Some(deadline) = deadline_of_first(history, &requests[nth..], adds_former_member) {
            meets_deadline(history, evidence, &applied, requests[nth], deadline)?;
        }
    }
    Ok(())
}

/// At the deadline, the leader and all members that are up have made the change, and have applied the earlier commands.
/// `applied` has the time at which each node applied each command.
fn meets_deadline(
    history: &History<Changing>,
    evidence: &mut Evidence,
    applied: &BTreeMap<(NodeId, Command), u64>,
    (_, first, request): ChangeRequest<'_>,
    Deadline { by_ms, last_request_ms }: Deadline,
) -> Verdict {
    let (Request::Add(node) | Request::Remove(node)) = *request else { unreachable!("a command is no change") };
    let is_addition = matches!(request, Request::Add(_));
    let at_ms = first.at_ms();
    // The number of facts up to the deadline. With it, `view` and `leader` give the state at that time.
    let facts = history.facts.partition_point(|observed| observed.at_ms() <= by_ms);
    let members = |node| history.view(node, facts).map(|view| view.members);
    let any_leader = leader(history, facts);
    // A removal is not complete while the removed node still leads.
    let leader = any_leader.filter(|leader| is_addition || *leader != node);
    let leaders_members = leader.and_then(members);
    // Clients gave up well before the deadline, and the leader's configuration is not even on its way to what they
    // wanted. That is allowed: a request that can't be met yet may be forgotten (the contract's item "Requests").
    // `stays` looks only at the new members of a joint configuration, so a change that was begun has to be finished.
    if last_request_ms + PATIENCE_MS < by_ms && leaders_members.is_some_and(|voters| voters.stays(node) != is_addition)
    {
        return Ok(());
    }
    // A joint configuration is only the first half of a change.
    let is_done = leaders_members.is_some_and(|voters| !voters.is_joint() && voters.contains(node) == is_addition);
    let mut live_members = match leaders_members {
        Some(voters) if is_done => voters.nodes(),
        _ => Vec::new(),
    };
    // A node that is down at that moment can't be checked.
    live_members.retain(|node| members(*node).is_some());
    let lagging = live_members.iter().find(|node| members(**node) != leaders_members);
    // "What was applied before" means every command that any node had applied before the first request.
    let earlier_commands = applied.iter().filter(|(_, when_ms)| **when_ms < at_ms).map(|((_, command), _)| *command);
    let unapplied = earlier_commands.flat_map(|command| live_members.iter().map(move |node| (*node, command)));
    let unapplied = unapplied.into_iter().find(|key| applied.get(key).is_none_or(|when_ms| *when_ms > by_ms));
    evidence.count_many(if is_addition { ADDED } else { REMOVED }, is_done.into());
    let describe_members = |node| members(node).map_or_else(String::new, |all| format!("had the configuration {all}"));
    // Reports the most basic thing that is missing. `late` is the lane of the diagram that gets the remark.
    let (late, state) = match (any_leader, lagging, unapplied) {
        (None, ..) => (None, "no member was the leader".to_owned()),
        (Some(stays), ..) if leader.is_none() => (Some(stays), format!("{stays} was still the leader")),
        (Some(leader), ..) if !is_done => (Some(leader), format!("the leader, {leader}, {}", describe_members(leader))),
        (_, Some(node), _) => (Some(*node), format!("{node} {}", describe_members(*node))),
        (_, _, Some((node, command))) => (Some(node), format!("{node} had not applied the earlier {command}")),
        (_, None, None) => return Ok(()),
    };
    let violation = Violation::of(
        IN_TIME,
        format!(
            "at {by_ms} ms {state}, although {} was asked to {request} at {at_ms} ms, when it was the leader",
            first.node
        ),
        format!(
            "within {} ms, all members have the new configuration and have applied all earlier commands",
            by_ms - at_ms
        ),
        describe_nodes_at(history, by_ms),
    )
    .about(late.into_iter().chain([first.node, node]));
    let violation = violation.with_remark_at_ms(by_ms, late.map_or(Lane::WORLD, lane), "the change is overdue");
    Err(violation.by_fine_print("In time").because(first.event))
}
