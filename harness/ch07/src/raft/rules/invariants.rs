//! The invariants that must hold whatever goes wrong. Schedules and searches feed them the same facts, one after
//! another.
//!
//! Raft's safety follows from a few invariants. The accessors show each violation at the moment it happens: too few
//! votes for a leader, too few holders of an entry, a prefix that differs. The checker looks for these, not for the
//! damage that they can cause. So it finds a bug even in a run without damage, and shows where the bug began.
//!
//! A snapshot may have replaced the beginning of a log. Those entries can't be compared any more, so they are assumed
//! to be right: they were checked when they were committed.
//!
//! This file keeps the records that the checks need. The checks are in `elections`, `logs`, `commits` and `local`.
//! Among the facts, `Output` is a node's output, and `Shows` is its state after a handler.

mod commits;
mod elections;
mod local;
mod logs;
mod marks;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::rc::Rc;

use explore::{Verdict, Violation};
use harness::processes::{Fact, Monitor, Seen};
use sim::{EventId, NodeId};

use self::local::{applies_in_order, keeps_its_log, keeps_term_and_vote};
use self::marks::{applied_in_words, is_about};
pub use self::marks::{judge_run, outputs_before};
use crate::raft::contract::{Command, Entry, Index, Role, Term};
use crate::raft::names;
pub use crate::raft::world::Invariant;
use crate::raft::world::voters::Voters;
use crate::raft::world::{Elected, Log, View};

/// A rule for a whole run that checks only these invariants, and not the number of messages.
macro_rules! only {
    ($($invariant:ident),+) => {
        |history, _| {
            use $crate::raft::invariants::{Invariant, Invariants, judge_run};
            judge_run(history, Invariants::of(&[$(Invariant::$invariant),+], history.run.nodes))
        }
    };
}
pub(crate) use only;

/// The last known state of a node.
#[derive(Clone, PartialEq, Eq, Hash)]
struct NodeRecord {
    view: View,
    /// The nodes whose votes and logs count, according to this node's log.
    voters: Voters,
    /// The node has crashed, and has not been seen since.
    crashed: bool,
    /// A crash has interrupted a handler, so the contents of the disk are unknown: it may have saved, and announced,
    /// any vote or entry that was never seen. Checks give it the benefit of the doubt.
    is_disk_unknown: bool,
    /// The last index applied since the boot.
    applied: Index,
    /// The commands applied since the node was last inspected.
    newly_applied: Vec<(Index, Command)>,
}

/// The votes, the replication and the leader of one term.
#[derive(Clone, PartialEq, Eq, Hash)]
struct TermRecord {
    /// The vote of each node.
    votes: Vec<Option<NodeId>>,
    /// For each node, the greatest length of its log that ended in an entry of this term while the node was in this
    /// term.
    held: Vec<Index>,
    leader: Option<LeaderRecord>,
}

/// The leader of a term, with its log and its voters when it was last seen to lead.
#[derive(Clone, PartialEq, Eq, Hash)]
struct LeaderRecord {
    node: NodeId,
    log: Rc<Log>,
    voters: Voters,
}

/// The first command that any node applied at an index.
#[derive(Clone, PartialEq, Eq, Hash)]
struct AppliedEntry {
    command: Command,
    /// The term of the entry and the term in which it was applied, if they were seen.
    terms: Option<(Term, Term)>,
}

/// Some of the invariants, and the state needed to check them. Terms that all nodes have left are forgotten.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Invariants {
    checked: &'static [Invariant],
    /// Whether a vote may be for a candidate that asked for it, and crashed before it had saved its term.
    may_have_lost_a_term: bool,
    nodes: Vec<Rc<NodeRecord>>,
    terms: BTreeMap<Term, Rc<TermRecord>>,
    /// Logs that a majority has held in full while in the term of their last entry. If all is well, there is only one
    /// such log, and it grows.
    committed: Rc<Vec<Log>>,
    applied: Rc<BTreeMap<Index, AppliedEntry>>,
}

/// A node's state before and after one handler.
struct Step<'a> {
    node: NodeId,
    before: &'a NodeRecord,
    view: &'a View,
    voters: Voters,
}

impl Step<'_> {
    /// Whether the node begins to lead in this step. A leader that goes on after a crash counts too.
    fn is_elected(&self) -> bool {
        let led = !self.before.crashed && self.before.view.role == Role::Leader;
        self.view.role == Role::Leader && !(led && self.before.view.term == self.view.term)
    }

    /// The violation of an invariant, under the name that this exercise has for its promise. A log that comes back
    /// damaged is a matter of the disk, whichever invariant notices it. Every such violation blames this node.
    fn with_title<X: Elected>(&self, invariant: Invariant, mut violation: Violation) -> Violation {
        let NodeRecord { view: before, crashed, is_disk_unknown, .. } = self.before;
        // A node also counts as crashed before its first boot, when its view is `UNBORN` and there is no log to damage.
        let is_damaged = *crashed
            && (*is_disk_unknown || *before != View::UNBORN)
            && before.log != self.view.log
            && matches!(invariant, Invariant::Kept | Invariant::Matching | Invariant::Whole);
        if is_damaged && *is_disk_unknown {
            violation.happened.insert_str(0, "after a crash inside a handler, ");
        }
        let of_raft = if is_damaged { Some(names::MEMORY) } else { violation.promise };
        let promise = of_raft.map(|of_raft| X::own_title(of_raft, before, self.view));
        Violation { promise, ..violation }.about([self.node])
    }

    /// The entry whose command was applied at `index`. It may already be in a snapshot, where only the last entry's
    /// term is known.
    fn applied(&self, index: Index, command: Command) -> Option<Entry> {
        let (snapshot_index, snapshot_term) = self.view.log.cut;
        let last = (index == snapshot_index).then_some(Entry { term: snapshot_term, command: Some(command) });
        let before = || self.before.view.log.entry(index).filter(|entry| entry.command == Some(command));
        self.view.log.entry(index).or(last).or_else(before)
    }
}

impl<X: Elected> Monitor<X> for Invariants {
    fn see(&mut self, node: NodeId, fact: &Fact<X>) -> Verdict {
        let everybody = Voters::everybody(self.nodes.len());
        let record = &mut self.nodes[node.index()];
        match fact {
            Fact::Request(_) | Fact::Heard { .. } => {}
            Fact::Output(output) => {
                let Some((index, command)) = X::applied(output) else { return Ok(()) };
                Rc::make_mut(record).newly_applied.push((index, command));
                if !self.applied.contains_key(&index) {
                    Rc::make_mut(&mut self.applied).insert(index, AppliedEntry { command, terms: None });
                }
            }
            Fact::Crashed => {
                let record = Rc::make_mut(record);
                record.crashed = true;
                record.applied = 0;
                record.newly_applied.clear();
            }
            Fact::Interrupted => {
                Rc::make_mut(record).is_disk_unknown = true;
                // Only `OneVote` reads the flag. Setting it otherwise would only give a search more states to tell
                // apart.
                self.may_have_lost_a_term = self.checked.contains(&Invariant::OneVote);
            }
            Fact::Shows(view) => {
                let voters = X::voters(view).unwrap_or(everybody);
                let view = X::raft(view);
                if record.view == *view && record.voters == voters && !record.crashed && record.newly_applied.is_empty()
                {
                    return Ok(());
                }
                // The first view after a boot shows what the disk had, unless the node has started an election at once.
                // Then its vote in the term of the crash is overwritten, and stays unknown.
                let is_disk_unknown = record.is_disk_unknown && view.role == Role::Candidate;
                let applied = record.newly_applied.last().map_or(record.applied, |(index, _)| *index);
                let now = NodeRecord {
                    view: view.clone(),
                    voters,
                    crashed: false,
                    is_disk_unknown,
                    applied,
                    newly_applied: Vec::new(),
                };
                let before = std::mem::replace(record, Rc::new(now));
                self.step::<X>(&Step { node, before: &before, view, voters })?;
            }
        }
        Ok(())
    }

    /// Marks the output that the violation is about, if there is one, and adds the other node that it names.
    fn explain(violation: Violation, history: &[Seen<'_, X>]) -> Violation {
        let output = history.iter().rfind(|observed| is_about(&violation, observed.node, observed.fact));
        let violation = Violation { focus: output.map(|observed| observed.event).or(violation.focus), ..violation };
        event_of_the_other_node(&violation, history).into_iter().fold(violation, Violation::because)
    }
}

/// The election of the leader whose entry was removed, or the last view of a candidate that got a vote too early.
fn event_of_the_other_node<X: Elected>(violation: &Violation, history: &[Seen<'_, X>]) -> Option<EventId> {
    let mut views = history.iter().filter_map(|observed| match observed.fact {
        Fact::Shows(view) => Some((observed, X::raft(view))),
        _ => None,
    });
    let (_, last) = views.next_back()?;
    let (observed, _) = match violation.promise? {
        names::NOT_REMOVED => views.find(|(_, view)| view.role == Role::Leader && view.term == last.term),
        names::VOTE_IN_TERM => views.rfind(|(observed, _)| Some(observed.node) == last.vote),
        _ => None,
    }?;
    Some(observed.event)
}

/// Bookkeeping.
impl Invariants {
    /// These invariants, for a cluster of `nodes` nodes.
    pub fn of(checked: &'static [Invariant], nodes: usize) -> Self {
        let voters = Voters::everybody(nodes);
        let record = NodeRecord {
            view: View::UNBORN,
            voters,
            crashed: true,
            is_disk_unknown: false,
            applied: 0,
            newly_applied: Vec::new(),
        };
        let record = Rc::new(record);
        Invariants {
            checked,
            may_have_lost_a_term: false,
            nodes: (0..nodes).map(|_| record.clone()).collect(),
            terms: BTreeMap::new(),
            committed: Rc::default(),
            applied: Rc::default(),
        }
    }

    fn step<X: Elected>(&mut self, step: &Step<'_>) -> Verdict {
        self.record_before_checks(step);
        self.checked.iter().try_for_each(|invariant| {
            self.check(*invariant, step).map_err(|it| step.with_title::<X>(*invariant, it))
        })?;
        self.record_after_checks(step);
        Ok(())
    }

    /// Records the node's vote, and the entries that it holds.
    fn record_before_checks(&mut self, step: &Step<'_>) {
        let Step { node, view, .. } = step;
        let node = node.index();
        let nodes = self.nodes.len();
        let new = || Rc::new(TermRecord { votes: vec![None; nodes], held: vec![0; nodes], leader: None });
        let term_record = self.terms.entry(view.term).or_insert_with(new);
        if view.vote.is_some() && term_record.votes[node] != view.vote {
            Rc::make_mut(term_record).votes[node] = view.vote;
        }
        let last_term = view.log.entries.last().map_or(view.log.snapshot_term(), |last| last.term);
        // Only entries of the current term are committed by counting their replicas (§5.4.2 of the Raft paper).
        if last_term == view.term && term_record.held[node] < view.log.last() {
            Rc::make_mut(term_record).held[node] = view.log.last();
            if view.role == Role::Leader {
                // A sole member can commit entries and begin the next change in the same handler.
                for (voters, last) in view.log.replaced_voters(step.before.view.log.last(), step.before.voters) {
                    if view.log.entry(last).is_some_and(|entry| entry.term == view.term) {
                        self.commit(&view.log, view.term, voters, last);
                    }
                }
            }
            self.commit(&view.log, view.term, self.counted_by(step), view.log.last());
        }
    }

    /// Records what other nodes are compared with from now on.
    fn record_after_checks(&mut self, step: &Step<'_>) {
        let Step { node, before, view, voters } = step;
        if view.role == Role::Leader {
            let term_record = self.terms.get_mut(&view.term).expect("it is there since the votes were looked at");
            let is_outdated =
                |known: &LeaderRecord| known.node != *node || *known.log != view.log || known.voters != *voters;
            if term_record.leader.as_ref().is_none_or(is_outdated) {
                Rc::make_mut(term_record).leader =
                    Some(LeaderRecord { node: *node, log: Rc::new(view.log.clone()), voters: *voters });
            }
        }
        for (index, command) in &before.newly_applied {
            let is_first =
                |applied_entry: &AppliedEntry| applied_entry.command == *command && applied_entry.terms.is_none();
            let entry = step.applied(*index, *command).filter(|entry| entry.command == Some(*command));
            if let Some(entry) = entry
                && is_first(&self.applied[index])
            {
                let applied_entry = AppliedEntry { command: *command, terms: Some((entry.term, view.term)) };
                Rc::make_mut(&mut self.applied).insert(*index, applied_entry);
            }
        }
        if before.view.term < view.term {
            let min_term = self.nodes.iter().map(|record| record.view.term).min().unwrap_or(0);
            self.terms.retain(|term, _| *term >= min_term);
        }
    }

    /// A node holds more entries of its own term than before. Records what a majority holds by now, up to `last`.
    fn commit(&mut self, log: &Log, term: Term, voters: Voters, last: Index) {
        let reached = voters.reached(&self.terms[&term].held).min(last);
        let Some(count) = reached.checked_sub(log.snapshot_index()) else { return };
        let entries = &log.entries[..(count as usize).min(log.entries.len())];
        // Two logs may have snapshots of different lengths, so they are compared after the longer one. This gives that
        // position in `prefix.entries`, and the part of `entries` from there on.
        let overlap = |prefix: &Log| {
            let from = prefix.snapshot_index().max(log.snapshot_index());
            (from - prefix.snapshot_index(), &entries[((from - log.snapshot_index()) as usize).min(entries.len())..])
        };
        let covers_entries = |prefix: &Log| {
            let (from, overlapping) = overlap(prefix);
            prefix.entries.get(from as usize..).is_some_and(|longer| longer.starts_with(overlapping))
        };
        if self.committed.iter().any(covers_entries) {
            return;
        }
        let is_extended = |prefix: &&mut Log| {
            let (from, overlapping) = overlap(prefix);
            prefix.entries.get(from as usize..).is_some_and(|shorter| overlapping.starts_with(shorter))
        };
        let committed = Rc::make_mut(&mut self.committed);
        match committed.iter_mut().find(is_extended) {
            Some(prefix) => {
                prefix.entries.extend_from_slice(&entries[(prefix.last() - log.snapshot_index()) as usize..])
            }
            None => committed.push(Log { cut: log.cut, entries: entries.to_vec(), voters: Vec::new() }),
        }
    }

    /// The nodes whose logs count in a node's current term. The leader of that term decides, if one was seen.
    fn counted_by(&self, Step { view, voters, .. }: &Step<'_>) -> Voters {
        match &self.terms[&view.term].leader {
            Some(leader) if view.role != Role::Leader => leader.voters,
            _ => *voters,
        }
    }

    /// Whether an entry is committed: a majority has held it in its own term, or a later entry in that entry's term.
    pub fn is_committed(&self, index: Index, entry: Entry) -> bool {
        self.committed.iter().any(|log| log.holds(index, entry))
    }

    /// The index up to which the log is committed. `None` while a node is down and the contents of its disk are
    /// unknown.
    pub fn committed(&self) -> Option<Index> {
        let is_sure = self.nodes.iter().all(|record| !record.is_disk_unknown);
        is_sure.then(|| self.committed.iter().map(Log::last).max().unwrap_or(0))
    }

    /// All nodes for which `predicate` is true.
    fn nodes_where(&self, predicate: impl Fn(usize, &NodeRecord) -> bool) -> Vec<NodeId> {
        let nodes = self.nodes.iter().enumerate();
        nodes.filter(|(index, record)| predicate(*index, record)).map(|(index, _)| NodeId::new(index)).collect()
    }
}

/// The checks.
impl Invariants {
    fn check(&self, invariant: Invariant, step: &Step<'_>) -> Verdict {
        let old_log = &step.before.view.log;
        match invariant {
            Invariant::Memory if step.before.crashed => keeps_term_and_vote(step).and_then(|()| keeps_its_log(step)),
            Invariant::Whole if step.before.is_disk_unknown => self.matches_the_others(step, Some(old_log)),
            Invariant::Memory | Invariant::Whole => Ok(()),
            // A term or a vote that is lost in a crash is reported by `Memory`.
            Invariant::OneVote if step.before.crashed => self.votes_for_a_candidate_of_its_term(step),
            Invariant::OneVote => keeps_term_and_vote(step).and_then(|()| self.votes_for_a_candidate_of_its_term(step)),
            Invariant::Votes => self.has_votes(step),
            Invariant::OneLeader => self.leads_alone(step),
            Invariant::Complete => self.is_complete(step),
            Invariant::Kept => self.keeps_the_leaders_entries(step),
            // After an interrupted handler, `Whole` makes the comparison with the node's own earlier log.
            Invariant::Matching => self.matches_the_others(step, (!step.before.is_disk_unknown).then_some(old_log)),
            Invariant::Order => applies_in_order(step),
            Invariant::Majority | Invariant::Committed => self.applies_what_is_committed(step, invariant),
            Invariant::OneCommand => self.applies_the_same(step),
        }
    }
}
