//! Raft's invariants that compare the logs of different nodes. Each is checked for a `Step`: one node's state before and
//! after a handler. Section numbers refer to the Raft paper.
//!
//! `log.behind(index)` gives the entries after that index.

use explore::{Verdict, Violation};

use super::{Invariants, LeaderRecord, Step};
use crate::raft::contract::Index;
use crate::raft::names;
use crate::raft::world::{Log, View};

/// Two logs have entries of the same term at one index, but differ there or earlier.
struct Mismatch {
    last_same_term: Index,
    first_difference: Index,
}

impl Mismatch {
    /// Compares the entries that neither log has compacted.
    fn between(one: &Log, other: &Log) -> Option<Self> {
        let from = one.snapshot_index().max(other.snapshot_index());
        let pairs = || one.behind(from).iter().zip(other.behind(from));
        let index = |position: usize| from + position as Index + 1;
        let last = pairs().rposition(|(one, other)| one.term == other.term)?;
        // The term of a snapshot's last entry is known.
        let first_difference = if one.term(from) != other.term(from) {
            from
        } else {
            index(pairs().take(last + 1).position(|(one, other)| one != other)?)
        };
        Some(Mismatch { last_same_term: index(last), first_difference })
    }
}

impl Invariants {
    /// A node's snapshot never shrinks, and the node removes no entry that the leader of its term holds.
    pub(super) fn keeps_the_leaders_entries(&self, step: &Step<'_>) -> Verdict {
        let Step { node, before, view: View { log, term, .. }, .. } = step;
        let old = &before.view.log;
        if log.snapshot_index() < old.snapshot_index() {
            return Err(Violation::of(
                names::SNAPSHOTS_GROW,
                format!(
                    "{node}'s snapshot went back from index {} to index {}",
                    old.snapshot_index(),
                    log.snapshot_index()
                ),
                format!("a snapshot up to index {} or later", old.snapshot_index()),
                format!("its log was {old}, and is now {log}"),
            ));
        }
        let Some(LeaderRecord { node: leader, log: leader_log, .. }) = &self.terms[term].leader else { return Ok(()) };
        let from = log.snapshot_index().max(leader_log.snapshot_index());
        let old_entries = old.behind(from);
        let new_entries = log.behind(from);
        let leader_entries = leader_log.behind(from);
        let unchanged = old_entries.iter().zip(new_entries).take_while(|(old, new)| old == new).count();
        let Some(index) =
            (unchanged..old_entries.len()).find(|index| leader_entries.get(*index) == old_entries.get(*index))
        else {
            return Ok(());
        };
        Err(Violation::of(
            names::NOT_REMOVED,
            format!(
                "{node} removed the entry {} at index {}, although {leader}, the leader of term {term}, holds it too",
                old_entries[index],
                from + index as Index + 1,
            ),
            format!("only entries that conflict with the leader's log are removed; {node} had {old}"),
            format!("{node} now has {log}; {leader} has {leader_log}"),
        )
        .about([*node, *leader]))
    }

    /// Log matching (§5.3).
    pub(super) fn matches_the_others(&self, step: &Step<'_>, own_earlier_log: Option<&Log>) -> Verdict {
        let Step { node, before, view: View { log, .. }, .. } = step;
        if !before.crashed && before.view.log == *log {
            return Ok(());
        }
        if let Some(first) = log.entries.first().filter(|first| first.term < log.snapshot_term()) {
            return Err(Violation::of(
                names::COMPACTED,
                format!(
                    "{node}'s snapshot ends in term {}, but the entry after it is from the earlier term {}",
                    log.snapshot_term(),
                    first.term
                ),
                "terms never decrease in a log: a snapshot has its last entry's term, and conflicting \
                 entries are dropped",
                format!("its log is {log}"),
            ));
        }
        // The log must also agree with its own state before this step: an entry is not the same if the entries before
        // it have changed.
        let past = own_earlier_log.map(|log| (*node, log));
        // The recorded log of a node that crashed within a handler may be out of date, so it proves nothing.
        let others = self.nodes_where(|position, record| position != node.index() && !record.is_disk_unknown);
        let others = others.into_iter().map(|other| (other, &self.nodes[other.index()].view.log));
        let mismatch = past
            .into_iter()
            .chain(others)
            .find_map(|(other, theirs)| Some((other, theirs, Mismatch::between(log, theirs)?)));
        let Some((other, theirs, Mismatch { last_same_term: last, first_difference: position })) = mismatch else {
            return Ok(());
        };
        let happened = match (other == *node, last == position) {
            (true, true) => format!("{node} replaced its entry at index {position} with another of the same term"),
            (true, false) => {
                format!("{node} kept its entry at index {last}, but its entry at index {position} has changed")
            }
            (false, true) => {
                format!("{node} and {other} have different entries with the same term at index {position}")
            }
            (false, false) => format!(
                "{node} and {other} have entries with the same term at index {last}, but their logs differ earlier, at \
                 index {position}"
            ),
        };
        Err(Violation::of(
            if position <= log.snapshot_index().max(theirs.snapshot_index()) {
                names::COMPACTED
            } else {
                names::MATCHING
            },
            happened,
            "if two logs have an entry with the same index and term, they are identical up to that index",
            format!("{node} has {log}; {other} {} {theirs}", if other == *node { "had" } else { "has" }),
        )
        .about([*node, other]))
    }
}
