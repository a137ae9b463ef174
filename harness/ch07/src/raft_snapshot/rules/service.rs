//! The rules for the log's notifications to its service: entries arrive in order, and the claims about the leader and
//! the commit index (the `standing`) are true.
//!
//! Most are monitors, which read the facts of a run one at a time. `Fact::Output` is an output of the service, and
//! `Fact::Shows` has a node's state after a handler.
//!
//! The term *service* is defined in `raft_snapshot/mod.rs`.

use std::collections::BTreeMap;
use std::mem;

use explore::{Verdict, Violation};
use harness::processes::{Fact, History, Monitor, Seen};
use shared_log::Index;
use sim::NodeId;

use super::super::world::{OnTop, Output, View};
use super::super::{IN_ORDER, TRUTH};
use crate::raft::invariants::{Invariant, Invariants, judge_run, outputs_before};
use crate::raft::reigns::describe_nodes;
use crate::raft::world::View as Raft;
use crate::raft::{Command, Role};

/// A sentence of the contract that has no check of its own.
const REFUSED: &str = "A refused command never ends up in a log";

/// After each boot, the service is told each entry once and in order, or a snapshot instead of all entries up to its
/// index. Holds, for each node, the last index that its service was told of.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct InOrder(Vec<Index>);

impl InOrder {
    pub fn of(nodes: usize) -> Self {
        InOrder(vec![0; nodes])
    }
}

impl Monitor<OnTop> for InOrder {
    fn see(&mut self, node: NodeId, fact: &Fact<OnTop>) -> Verdict {
        let last = &mut self.0[node.index()];
        let (index, problem) = match fact {
            Fact::Crashed => {
                *last = 0;
                return Ok(());
            }
            Fact::Output(Output::Entry(index, _)) if *index <= *last => {
                (*index, "which the service already had, as an entry or in a snapshot")
            }
            Fact::Output(Output::Entry(index, _)) if *index > *last + 1 => (*index, "but skipped the entry before it"),
            Fact::Output(Output::State(index, false)) => (*index, "but its contents do not match that index"),
            Fact::Output(Output::State(index, true)) if *index <= *last => {
                (*index, "but the service already had everything in it")
            }
            Fact::Output(Output::Entry(index, _) | Output::State(index, _)) => {
                *last = *index;
                return Ok(());
            }
            _ => return Ok(()),
        };
        let title = if matches!(fact, Fact::Output(Output::State(_, false))) { TRUTH } else { IN_ORDER };
        let what = if matches!(fact, Fact::Output(Output::State(..))) { "a snapshot up to index" } else { "entry" };
        Err(Violation::of(
            title,
            format!("{node} gave its service {what} {index}, {problem}"),
            format!("entry {}, or a correct snapshot that goes beyond index {last}", *last + 1),
            format!("index {index} after index {last}"),
        )
        .about([node]))
    }
}

/// The state that [`Truthful`] keeps for a node.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
struct NodeRecord {
    /// The index at which the node's leadership began, if it leads.
    since: Option<Index>,
    /// The proposals that the node has reported to its service since it was last inspected.
    proposed: Vec<(Index, Command)>,
}

/// After each handler, the service has the right leader, the right indices of proposals, and the right start of the
/// term.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Truthful(Vec<NodeRecord>);

impl Truthful {
    pub fn of(nodes: usize) -> Self {
        Truthful(vec![NodeRecord::default(); nodes])
    }
}

impl Monitor<OnTop> for Truthful {
    fn see(&mut self, node: NodeId, fact: &Fact<OnTop>) -> Verdict {
        let record = &mut self.0[node.index()];
        match fact {
            Fact::Crashed => record.proposed.clear(),
            Fact::Output(Output::Proposed(index, command)) => record.proposed.push((*index, *command)),
            Fact::Shows(view) => {
                let Raft { role, term, log, .. } = &view.raft;
                // The index of the term's first entry is found once, at the election, and then remembered, because the
                // entry may be compacted later.
                let begins =
                    || log.snapshot_index() + log.entries.partition_point(|entry| entry.term < *term) as Index + 1;
                record.since = (*role == Role::Leader).then(|| record.since.unwrap_or_else(begins));
                let proposed = mem::take(&mut record.proposed);
                reports_its_role(node, view)?;
                proposals_are_in_place(node, &proposed, view)?;
                if let Some(index) = record.since {
                    reports_start_of_term(node, index, view)?;
                }
                commit_index_covers_deliveries(node, view)?;
            }
            _ => {}
        }
        Ok(())
    }
}

/// A node names itself as the leader if it leads, and only then.
fn reports_its_role(node: NodeId, View { raft, standing, .. }: &View) -> Verdict {
    let leads = raft.role == Role::Leader;
    if leads != (standing.leader == Some(node)) {
        let named = standing.leader.map_or("nobody".to_owned(), |leader| leader.to_string());
        return Err(Violation::of(
            TRUTH,
            format!("{node} is a {} in term {}, but told its service that {named} is the leader", raft.role, raft.term),
            "a node reports itself as the leader if and only if it is the leader".to_owned(),
            format!("the last leader that it reported is {named}"),
        )
        .about([node].into_iter().chain(standing.leader)));
    }
    Ok(())
}

/// Each proposal is in the log at the index that the service was given.
fn proposals_are_in_place(node: NodeId, proposed: &[(Index, Command)], View { raft, .. }: &View) -> Verdict {
    let is_there = |(index, command): &&(Index, Command)| {
        raft.log.entry(*index).is_some_and(|entry| entry.command == Some(*command))
    };
    if let Some((index, command)) = proposed.iter().find(|proposed| !is_there(proposed)) {
        return Err(Violation::of(
            TRUTH,
            format!("{node} told its service that {command} is at index {index}, but it is not"),
            "the index at which the command was appended".to_owned(),
            format!("its log is {}", raft.log),
        )
        .about([node]));
    }
    Ok(())
}

/// A leader whose term begins at `index` has a blank entry there, and reports that index.
fn reports_start_of_term(node: NodeId, index: Index, View { raft, standing, .. }: &View) -> Verdict {
    let first = raft.log.entry(index);
    // Once the entry is in a snapshot, nobody can see whether it was blank.
    let is_cut = index <= raft.log.snapshot_index();
    if standing.since != index || !is_cut && first.is_none_or(|entry| entry.command.is_some()) {
        let first = match first {
            Some(first) => first.to_string(),
            None if is_cut => "an entry that is now in its snapshot".to_owned(),
            None => "nothing".to_owned(),
        };
        return Err(Violation::of(
            TRUTH,
            format!(
                "{node}, the leader of term {}, told its service that its term begins with a no-op entry at index {}",
                raft.term, standing.since
            ),
            format!("`since: {index}`, and a no-op entry at that index, where its log has {first}"),
            format!("`since: {}`; its log is {}", standing.since, raft.log),
        )
        .about([node]));
    }
    Ok(())
}

/// The reported commit index covers every entry that was delivered to the service.
fn commit_index_covers_deliveries(node: NodeId, View { standing, told: delivered, .. }: &View) -> Verdict {
    if standing.committed < *delivered {
        return Err(Violation::of(
            TRUTH,
            format!(
                "{node} gave its service index {delivered}, but reported the log as committed only up to index {}",
                standing.committed
            ),
            format!("a commit index of at least {delivered}"),
            format!("`committed: {}`", standing.committed),
        )
        .about([node]));
    }
    Ok(())
}

/// The rules that must hold in every run, or some of them.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct AllRules {
    pub invariants: Invariants,
    pub order: Option<InOrder>,
    pub truth: Option<Truthful>,
}

impl AllRules {
    /// Checks only these invariants.
    pub fn invariants(invariants: &'static [Invariant], nodes: usize) -> Self {
        AllRules { invariants: Invariants::of(invariants, nodes), order: None, truth: None }
    }

    /// Whether the log is committed as far as the service was told.
    fn is_committed(&self, node: NodeId, view: &View) -> Verdict {
        let claimed = view.standing.committed;
        match self.invariants.committed() {
            Some(committed) if committed < claimed => Err(Violation::of(
                TRUTH,
                format!("{node} told its service too early that the log is committed up to index {claimed}"),
                format!(
                    "a commit index of at most {committed}: no later entry has been held by a majority during its own \
                     term"
                ),
                format!("`committed: {claimed}`; its log is {}", view.raft.log),
            )
            .about([node])),
            _ => Ok(()),
        }
    }
}

impl Monitor<OnTop> for AllRules {
    fn see(&mut self, node: NodeId, fact: &Fact<OnTop>) -> Verdict {
        self.order.as_mut().map_or(Ok(()), |order| order.see(node, fact))?;
        self.truth.as_mut().map_or(Ok(()), |truth| truth.see(node, fact))?;
        self.invariants.see(node, fact)?;
        match fact {
            Fact::Shows(view) if self.truth.is_some() => self.is_committed(node, view),
            _ => Ok(()),
        }
    }

    fn explain(violation: Violation, history: &[Seen<'_, OnTop>]) -> Violation {
        Invariants::explain(violation, history)
    }
}

/// Judges a run by these rules. If a handler has told the service something untrue, the diagram highlights the
/// handler's last output, so that all its outputs are shown.
pub fn judge_service(history: &History<OnTop>, rules: AllRules) -> Verdict {
    judge_run(history, rules).map_err(|violation| {
        let last = outputs_before(history, &violation).next().filter(|_| violation.promise == Some(TRUTH));
        Violation { focus: violation.focus.max(last.map(|observed| observed.event)), ..violation }
    })
}

/// The notifications to the service are true, and a command that a node has refused gets into no log.
pub fn is_true(history: &History<OnTop>) -> Verdict {
    judge_service(
        history,
        AllRules { truth: Some(Truthful::of(history.run.nodes)), ..AllRules::invariants(&[], history.run.nodes) },
    )?;
    let mut refused = BTreeMap::new();
    for (observed, output) in history.answers() {
        match output {
            Output::NotLeader(command, _) => {
                refused.insert(*command, (observed.node, observed.event));
            }
            Output::Entry(index, Some(command)) => {
                let Some((node, refusal)) = refused.get(command) else { continue };
                return Err(Violation::of(
                    REFUSED,
                    format!("{} applied {command} at index {index}, although {node} had refused it", observed.node),
                    format!("{command} is in no log: the client was told that it was refused"),
                    describe_nodes(history),
                )
                .about([observed.node, *node])
                .at(observed.event)
                .because(*refusal));
            }
            _ => {}
        }
    }
    Ok(())
}
