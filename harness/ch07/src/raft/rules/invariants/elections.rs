//! Raft's invariants about elections. Each is checked for a `Step`: one node's state before and after a handler. Section
//! numbers refer to the Raft paper.

use explore::{Verdict, Violation};
use sim::NodeId;

use super::{Invariants, LeaderRecord, Step};
use crate::raft::contract::{Entry, Term};
use crate::raft::names;
use crate::raft::world::View;

impl Invariants {
    /// A candidate asks for votes only in a term that it has already entered.
    pub(super) fn votes_for_a_candidate_of_its_term(&self, step: &Step<'_>) -> Verdict {
        let Step { node, view: View { term, vote, .. }, .. } = step;
        // A correct candidate may send its requests and crash before it saves its term. After any crash within a
        // handler, a voter may therefore be ahead of its candidate.
        let too_early =
            |candidate: &NodeId| !self.may_have_lost_a_term && self.nodes[candidate.index()].view.term < *term;
        let Some(candidate) = vote.filter(too_early) else { return Ok(()) };
        Err(Violation::of(
            names::VOTE_IN_TERM,
            format!("{node} reports a vote for {candidate} in term {term}, but {candidate} is in an earlier term"),
            format!("no vote, or one that it has cast in term {term}: a vote from an earlier term does not carry over"),
            format!("{candidate} was last seen in term {}", self.nodes[candidate.index()].view.term),
        )
        .about([*node, candidate]))
    }

    /// A newly elected leader has the votes of a majority, including its own.
    pub(super) fn has_votes(&self, step: &Step<'_>) -> Verdict {
        let Step { node, view: View { term, .. }, voters, .. } = step;
        // The votes of a leader that goes on after a crash were counted at its election, among the voters of that time.
        let has_led = self.terms[term].leader.as_ref().is_some_and(|leader| leader.node == *node);
        if !step.is_elected() || step.before.crashed && has_led {
            return Ok(());
        }
        let is_for_it = |index: usize| self.terms[term].votes[index] == Some(*node);
        // A node that crashed within a handler may have saved and sent a vote that was never seen, so it counts too.
        let all = self.nodes_where(|index, record| is_for_it(index) || record.is_disk_unknown);
        if voters.have_majority(&all) && all.contains(node) {
            return Ok(());
        }
        let counted = self.nodes_where(|index, _| is_for_it(index) && voters.contains(NodeId::new(index)));
        let (title, votes) = match voters.have_majority(&all) {
            true => (names::OWN_VOTE, "without voting for itself".to_owned()),
            false => (names::VOTES, format!("with only {} of {} votes", counted.len(), voters.nodes().len())),
        };
        Err(Violation::of(
            title,
            format!("{node} became the leader of term {term} {votes}"),
            format!("votes from at least {} in term {term}, including its own", voters.enough()),
            format!("the votes seen in that term: {}", self.votes_in(*term)),
        ))
    }

    /// Describes the votes of a term.
    fn votes_in(&self, term: Term) -> String {
        let votes = self.terms[&term].votes.iter().enumerate();
        let descriptions: Vec<String> =
            votes.filter_map(|(voter, vote)| Some(format!("{} for {}", NodeId::new(voter), (*vote)?))).collect();
        if descriptions.is_empty() { "none".to_owned() } else { descriptions.join(", ") }
    }

    /// Election safety (§5.2): a term has at most one leader.
    pub(super) fn leads_alone(&self, step: &Step<'_>) -> Verdict {
        let Step { node, view: View { term, .. }, .. } = step;
        match &self.terms[term].leader {
            Some(LeaderRecord { node: other, .. }) if other != node && step.is_elected() => Err(Violation::of(
                names::ONE_LEADER,
                format!("{node} became the leader of term {term}, but {other} had already been elected in that term"),
                format!("at most one leader in term {term}"),
                format!("two leaders; the votes seen in that term: {}", self.votes_in(*term)),
            )
            .about([*node, *other])),
            _ => Ok(()),
        }
    }

    /// Leader completeness (§5.4.3). What a node applied in an earlier term was committed in an earlier term.
    pub(super) fn is_complete(&self, step: &Step<'_>) -> Verdict {
        let Step { node, view, .. } = step;
        if !step.is_elected() {
            return Ok(());
        }
        let missing = self.applied.iter().find_map(|(index, applied_entry)| {
            let (term, applied_in) = applied_entry.terms?;
            let entry = Entry { term, command: Some(applied_entry.command) };
            (applied_in < view.term && !view.log.holds(*index, entry)).then_some((index, entry))
        });
        let Some((index, entry)) = missing else { return Ok(()) };
        Err(Violation::of(
            names::COMPLETE,
            format!(
                "{node} became the leader of term {}, but lacks the entry {entry} at index {index}, which had already \
                 been applied",
                view.term
            ),
            format!(
                "a log with {entry} at index {index}: a voter must refuse a candidate whose log is less up to date \
                 than its own"
            ),
            format!("its log is {}", view.log),
        ))
    }
}
