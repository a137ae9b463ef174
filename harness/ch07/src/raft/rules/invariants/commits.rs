//! Raft's invariants about applied commands: they are committed, and the same at all nodes. Each is checked for a `Step`:
//! one node's state before and after a handler. Section numbers refer to the Raft paper.

use explore::{Verdict, Violation};
use render::explain::list_in_words;
use sim::NodeId;

use super::marks::applied_in_words;
use super::{Invariant, Invariants, Step};
use crate::raft::contract::{Command, Entry, Index, Role};
use crate::raft::names;
use crate::raft::world::Log;

/// A command that was applied before it was committed.
struct AppliedTooEarly {
    index: Index,
    command: Command,
    entry: Entry,
    /// The nodes that hold the entry.
    holders: Vec<NodeId>,
}

impl Invariants {
    /// The first command that was applied before it was committed, its entry, and the nodes that hold it. `None`
    /// while a node is down and the contents of its disk are unknown.
    fn applied_too_early(&self, step: &Step<'_>) -> Option<AppliedTooEarly> {
        // A node that crashed within a handler may have saved and acknowledged the entry without ever showing it.
        if self.nodes.iter().any(|it| it.is_disk_unknown) {
            return None;
        }
        let applied = |(index, command): &(Index, Command)| Some((*index, *command, step.applied(*index, *command)?));
        let (index, command, entry) = step
            .before
            .newly_applied
            .iter()
            .filter_map(applied)
            .find(|(index, _, entry)| !self.is_committed(*index, *entry))?;
        // A snapshot has only committed entries. So it includes this entry only if the committed log does.
        let holds = |log: &Log| match log.entry(index) {
            None if index <= log.snapshot_index() => self.committed.iter().all(|it| it.holds(index, entry)),
            held => held == Some(entry),
        };
        Some(AppliedTooEarly { index, command, entry, holders: self.nodes_where(|_, it| holds(&it.view.log)) })
    }

    /// Checks that a majority has held an applied entry in its own term, or one and the same later entry in that
    /// entry's term (§5.4.2).
    pub(super) fn applies_what_is_committed(&self, step: &Step<'_>, invariant: Invariant) -> Verdict {
        let Some(AppliedTooEarly { index, command, entry, holders }) = self.applied_too_early(step) else {
            return Ok(());
        };
        let voters = self.counted_by(step);
        let node = step.node;
        let enough = voters.enough();
        let held_by = if holders.is_empty() { "no node".to_owned() } else { list_in_words(&holders) };
        let applied = applied_in_words(node, index, command);
        let is_old_entry_at_leader = step.view.role == Role::Leader && entry.term < step.view.term;
        // The two invariants split the cases, so that each mistake fails its own check: `Majority` if too few nodes
        // hold the entry, and `Committed` if enough do but it could still be overwritten (figure 8).
        match invariant {
            Invariant::Majority if !voters.have_majority(&holders) => Err(Violation::of(
                names::MAJORITY,
                format!("{applied} but no majority holds that entry ({entry})"),
                format!("at least {enough} hold it, or an entry after it"),
                format!("it is held by {held_by}; {node} is a {} in term {}", step.view.role, step.view.term),
            )),
            Invariant::Committed if voters.have_majority(&holders) => Err(Violation::of(
                if is_old_entry_at_leader { names::COMMITTED } else { names::ONLY_COMMITTED },
                format!("{applied} but that entry ({entry}) is not committed and could still be overwritten"),
                format!(
                    "at least {enough} held it during its own term ({}), or a later entry during that entry's term",
                    entry.term
                ),
                format!(
                    "it is held by {held_by}, but no majority held it during term {}; {node} is a {} in term {}",
                    entry.term, step.view.role, step.view.term
                ),
            )),
            _ => Ok(()),
        }
        .map_err(|violation| violation.with_subject((node, index, command)))
    }

    /// State machine safety (§5.4.3): all nodes apply the same command at an index.
    pub(super) fn applies_the_same(&self, step: &Step<'_>) -> Verdict {
        let first = |index: &Index| self.applied[index].command;
        let other = step.before.newly_applied.iter().find(|(index, command)| first(index) != *command);
        let Some((index, command)) = other else { return Ok(()) };
        let node = step.node;
        let first = first(index);
        Err(Violation::of(
            names::ONE_COMMAND,
            format!("{} but {first} had already been applied there", applied_in_words(node, *index, *command)),
            format!("{first}: every node must apply the same command at index {index}"),
            command.to_string(),
        )
        .with_subject((node, index, command)))
    }
}
