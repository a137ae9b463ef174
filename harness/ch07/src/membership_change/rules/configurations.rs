//! The invariants of the configurations in a log, as monitors that read the facts of a run one at a time.
//! `Fact::Request` is a client's request, and `Fact::Shows` has a node's state after a handler. `log.voters` lists a
//! log's configurations with their indices.

use explore::{Verdict, Violation};
use harness::processes::{Fact, Monitor};
use sim::NodeId;

use super::super::contract::Request;
use super::super::world::Changing;
use super::super::{NAMED, ONE_AT_A_TIME};
use crate::raft::invariants::Invariants;
use crate::raft::voters::Voters;
use crate::raft::world::Log;
use crate::raft::{Entry, Index, Role};

// The sentences of the contract that have no check of their own.
const ONE_NODE: &str = "A change adds or removes one node, or goes through a joint configuration";
const REQUESTED: &str = "A node is added or removed only if that was requested";
const OWN_TERM_FIRST: &str = "A leader commits an entry of its own term before it changes the members";

/// A node's members are the ones that its log names.
///
/// The field holds the initial members.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct MembersMatchLog(pub Voters);

impl Monitor<Changing> for MembersMatchLog {
    fn see(&mut self, node: NodeId, fact: &Fact<Changing>) -> Verdict {
        let Fact::Shows(view) = fact else { return Ok(()) };
        let log = &view.raft.log;
        let last = log.voters.last();
        let named = last.map_or(self.0, |(_, voters)| *voters);
        if view.members == named {
            return Ok(());
        }
        let whose = match last {
            Some((index, _)) => format!("the last configuration in its log, at index {index}"),
            None => "the initial members, because its log has no configuration".to_owned(),
        };
        Err(Violation::of(
            NAMED,
            format!("{node} reports the members {}, but according to its log they are {named}", view.members),
            format!("{named}: {whose}"),
            format!("{}; its log is {log}", view.members),
        )
        .about([node]))
    }
}

/// Leaders make one change at a time, and only when the previous change is committed.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct OneChangeAtATime {
    /// Raft's monitor, with no invariant switched on. It is used only to tell which entries are committed.
    commits: Invariants,
    initial: Voters,
    /// The last index of each node's log when the node was last seen.
    last_indices: Vec<Index>,
    /// The nodes that clients have asked to add.
    to_add: Voters,
    /// The nodes that clients have asked to remove.
    to_remove: Voters,
}

impl OneChangeAtATime {
    /// The rule for a cluster of `nodes` nodes with these initial members.
    pub fn of(nodes: usize, initial: Voters) -> Self {
        OneChangeAtATime {
            commits: Invariants::of(&[], nodes),
            initial,
            last_indices: vec![0; nodes],
            to_add: Voters::default(),
            to_remove: Voters::default(),
        }
    }

    /// Checks the configuration `log.voters[position]`, which the leader `node` has just appended.
    fn appended(&self, node: NodeId, log: &Log, position: usize) -> Verdict {
        let (index, voters) = log.voters[position];
        let (last_index, last) = position.checked_sub(1).map_or((0, self.initial), |before| log.voters[before]);
        let term = log.term(index);
        let term_start = (1..=index).find(|index| log.term(*index) == term).unwrap_or(index);
        // A sole member is its own majority, so it can append an entry of its term, commit it and append the change,
        // all in one handler. `commits` sees only the end of that handler, and would count among the new members.
        let is_alone = term_start < index && last.have_majority(&[node]);
        // The initial members have index 0, where there is no entry. They count as committed.
        let is_committed =
            |index| is_alone || log.entry(index).is_none_or(|entry: Entry| self.commits.is_committed(index, entry));
        let happened = format!("{node} appended the configuration {voters} at index {index}");
        let violation = |title, happened: String, expected: &str| {
            Err(Violation::of(title, happened, expected, format!("its log is {log}")).about([node]))
        };
        if !is_committed(last_index) {
            return violation(
                ONE_AT_A_TIME,
                format!("{happened}, before the previous one, {last} at index {last_index}, was committed"),
                "one change at a time: with two at once, there could be two majorities that do not overlap",
            );
        }
        if !voters.follows(last) {
            return violation(
                ONE_NODE,
                format!("{happened}, which can't directly follow {last}"),
                "one node more or fewer, or a joint configuration in between: otherwise the old and new majorities \
                 may not overlap",
            );
        }
        let is_unasked = |(other, is_added): &(NodeId, bool)| {
            let requested = if *is_added { self.to_add } else { self.to_remove };
            !requested.contains(*other)
        };
        if let Some((other, is_added)) = last.steps_to(voters).into_iter().find(is_unasked) {
            let what = if is_added { "add" } else { "remove" };
            return violation(
                REQUESTED,
                format!("{happened}, after {last}, although no client had asked to {what} {other}"),
                "only clients decide which nodes are added or removed",
            )
            .map_err(|violation| violation.about([other]));
        }
        // The contract asks for this only if the change is made in one step (its item "Joint consensus").
        if !last.is_joint() && !voters.is_joint() && (term_start == index || !is_committed(term_start)) {
            return violation(
                OWN_TERM_FIRST,
                format!("{happened}, before any entry of its own term was committed"),
                "a leader first commits an entry of its own term: it may not know of a change that an earlier \
                 leader began",
            );
        }
        Ok(())
    }
}

impl Monitor<Changing> for OneChangeAtATime {
    fn see(&mut self, node: NodeId, fact: &Fact<Changing>) -> Verdict {
        self.commits.see(node, fact)?;
        let view = match fact {
            Fact::Shows(view) => view,
            Fact::Request(Request::Add(other)) => {
                self.to_add = self.to_add.plus(*other);
                return Ok(());
            }
            Fact::Request(Request::Remove(other)) => {
                self.to_remove = self.to_remove.plus(*other);
                return Ok(());
            }
            _ => return Ok(()),
        };
        let log = &view.raft.log;
        let before = std::mem::replace(&mut self.last_indices[node.index()], log.last());
        // Other entries were checked when they were appended, by this leader or by an earlier one.
        let is_own = |index: Index| index > before && log.term(index) == Some(view.raft.term);
        if view.raft.role != Role::Leader {
            return Ok(());
        }
        let new = (0..log.voters.len()).filter(|position| is_own(log.voters[*position].0));
        new.into_iter().try_for_each(|position| self.appended(node, log, position))
    }
}
