//! Checks that a leader steps down within `GO_MS` when it has been removed, or when no majority answers it.
//!
//! `Fact::Shows` has a node's view after a handler, and a `Reign` is a period in which one node leads.

use explore::{Verdict, Violation};
use harness::processes::{Fact, History, Monitor, TimedFact};
use sim::{Fault, NodeId};

use super::super::MAKES_WAY;
use super::super::contract::GO_MS;
use super::super::world::{Changing, View};
use super::LATENCY_MS;
use crate::raft::Role;
use crate::raft::invariants::Invariants;
use crate::raft::reigns::{Reign, describe_nodes, describe_nodes_at, lane, reigns};

/// A sentence of the contract that has no check of its own.
const UNANSWERED: &str = "A leader steps down if no majority replies to it";

/// The last known state of a node.
#[derive(Clone, Default)]
struct NodeRecord<'a> {
    /// `None` while the node is down.
    view: Option<&'a View>,
    /// The fact since which the node has led although its removal is committed.
    removed_since: Option<&'a TimedFact<Changing>>,
}

/// Whether the node leads although the last configuration in its log excludes it, and is committed.
fn leads_after_removal(node: NodeId, view: &View, commits: &Invariants) -> bool {
    let log = &view.raft.log;
    let Some(&(index, voters)) = log.voters.last() else { return false };
    view.raft.role == Role::Leader
        && !voters.contains(node)
        && log.entry(index).is_some_and(|entry| commits.is_committed(index, entry))
}

/// A leader steps down if a committed configuration has removed it, however that happened.
pub(super) fn removed_leader_steps_down(history: &History<Changing>) -> Verdict {
    // No invariant is switched on: the monitor only tells which entries are committed.
    let mut commits = Invariants::of(&[], history.run.nodes);
    let mut nodes = vec![NodeRecord::default(); history.run.nodes];
    // The checker sees a commit as soon as a majority holds the entry. The leader learns of it one message later.
    let is_late = |since: &TimedFact<Changing>, at_ms| since.at_ms() + GO_MS + LATENCY_MS < at_ms;
    let violation = |node, since: &TimedFact<Changing>| {
        Violation::of(
            MAKES_WAY,
            format!("{node} was still the leader more than {GO_MS} ms after its removal was committed"),
            format!("it steps down within {GO_MS} ms of that commit, no matter which leader removed it"),
            describe_nodes(history),
        )
        .about([node])
        .because(since.event)
    };
    for observed in &history.facts {
        commits.see(observed.node, &observed.fact)?;
        let record = &mut nodes[observed.node.index()];
        match (&observed.fact, record.removed_since) {
            (Fact::Shows(_), Some(since)) if is_late(since, observed.at_ms()) => {
                return Err(violation(observed.node, since).at(observed.event));
            }
            (Fact::Shows(now), _) => record.view = Some(now),
            (Fact::Crashed, _) => record.view = None,
            _ => continue,
        }
        // A step of one node may commit the removal of another.
        for (node, record) in history.nodes().zip(&mut nodes) {
            let is_removed = record.view.is_some_and(|view| leads_after_removal(node, view, &commits));
            record.removed_since = is_removed.then(|| record.removed_since.unwrap_or(observed));
        }
    }
    let mut removed_leaders =
        history.nodes().zip(&nodes).filter_map(|(node, record)| Some((node, record.removed_since?)));
    let late = removed_leaders.find(|(_, since)| is_late(since, history.run.end_ms));
    late.map_or(Ok(()), |(node, since)| Err(history.missing(violation(node, since), node, "still leads")))
}

/// A leader that hears from no majority steps down.
pub(super) fn isolated_leader_steps_down(history: &History<Changing>) -> Verdict {
    let leaderships = reigns(history);
    for fault in &history.faults {
        let (Fault::Partition { span, .. } | Fault::OneWay { span, .. }) = fault else { continue };
        let is_heard = |node: NodeId, by: NodeId| match fault {
            Fault::Partition { side, .. } => side.contains(&node) == side.contains(&by),
            Fault::OneWay { from, to, .. } => !(from.contains(&node) && to.contains(&by)),
            _ => true,
        };
        for leadership @ Reign { node, term, .. } in
            leaderships.iter().filter(|leadership| leadership.lasts_at(span.from_ms))
        {
            let reachable: Vec<NodeId> = history.nodes().filter(|other| is_heard(*other, *node)).collect();
            let lacks_majority = |at_ms: &u64| {
                let view = history.view(*node, history.facts.partition_point(|observed| observed.at_ms() <= *at_ms));
                leadership.lasts_at(*at_ms) && view.is_some_and(|view| !view.members.have_majority(&reachable))
            };
            // The members may change meanwhile, and such a change may cost the leader its majority.
            let later =
                history.since(span.from_ms).iter().filter(|observed| observed.node == *node).map(TimedFact::at_ms);
            let Some(from_ms) = [span.from_ms].into_iter().chain(later).find(lacks_majority) else { continue };
            // An answer that was sent just before the fault may still arrive for `LATENCY_MS`.
            let by_ms = from_ms + LATENCY_MS + GO_MS;
            // The leader may stay if the fault ends first, or if a change has given it a majority again.
            if by_ms >= span.until_ms.min(history.run.end_ms) || !lacks_majority(&by_ms) {
                continue;
            }
            let violation = Violation::of(
                UNANSWERED,
                format!(
                    "{node} could not hear from a majority from {from_ms} ms on, but at {by_ms} ms it still acted as \
                     the leader of term {term}"
                ),
                format!(
                    "it steps down within {GO_MS} ms of the last reply: the others may have a new leader, and may \
                     have removed it"
                ),
                describe_nodes_at(history, by_ms),
            );
            return Err(violation.about([*node]).with_remark_at_ms(by_ms, lane(*node), "still leads"));
        }
    }
    Ok(())
}
