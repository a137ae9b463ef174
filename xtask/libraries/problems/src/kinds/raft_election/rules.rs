//! The rules of an election in Raft.
//!
//! The cluster has seven nodes, because five leave too little room for a log for each rule.

use super::*;
use crate::kinds::parts::{shuffled, which};
use crate::kinds::raft_logs::Reign;
use crate::rules::{Part, Rules, rule};

const NODES: usize = 7;

/// Whether a candidate gets a vote, given the last term and the last index of its log and of the voter's.
type Grants = fn((usize, usize), (usize, usize)) -> bool;

const UP_TO_DATE: Grants = |candidate, voter| candidate >= voter;
const BY_TERM: Grants = |candidate, voter| candidate.0 >= voter.0;
const BY_LENGTH: Grants = |candidate, voter| candidate.1 >= voter.1;
const LENGTH_FIRST: Grants = |candidate, voter| (candidate.1, candidate.0) >= (voter.1, voter.0);

impl Election {
    fn voters(&self, candidate: usize, grants: Grants) -> Vec<usize> {
        let end = self.cluster.last(candidate);
        which(self.cluster.0.len(), |voter| voter == candidate || grants(end, self.cluster.last(voter)))
    }

    fn votes(&self, grants: Grants) -> Answer {
        self.choice(&self.voters(self.candidate, grants))
    }

    fn winners(&self, grants: Grants, needed: usize) -> Answer {
        some_of(0..self.cluster.0.len(), node, |candidate| self.voters(candidate, grants).len() >= needed)
    }
}

impl Rules for Election {
    /// The number of the candidate's votes, and that of the nodes that could win.
    type Case = (usize, usize);

    const CASES: &[Self::Case] = &[(3, 4), (4, 5)];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| it.votes(UP_TO_DATE),
            rules: &[
                rule("the length breaks a tie", |it| it.votes(BY_TERM)),
                rule("the last term counts", |it| it.votes(BY_LENGTH)),
                rule("the term counts before the length", |it| it.votes(LENGTH_FIRST)),
                rule("a later term makes up for a shorter log", |it| {
                    it.votes(|one, other| BY_TERM(one, other) && BY_LENGTH(one, other))
                }),
                rule("an equal log is good enough", |it| it.votes(|candidate, voter| candidate > voter)),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| it.choice(&it.cluster.electable()),
            rules: &[
                rule("the length breaks a tie", |it| it.winners(BY_TERM, it.cluster.majority())),
                rule("the last term counts", |it| it.winners(BY_LENGTH, it.cluster.majority())),
                rule("the term counts before the length", |it| it.winners(LENGTH_FIRST, it.cluster.majority())),
                rule("a candidate's own vote counts", |it| it.winners(UP_TO_DATE, it.cluster.majority() + 1)),
                rule("a majority is enough", |it| it.winners(UP_TO_DATE, it.cluster.0.len())),
                rule("a majority is needed", |it| it.winners(UP_TO_DATE, 1)),
            ],
        },
    ];

    fn candidate(random: &mut Random, (votes, winners): Self::Case) -> Option<Self> {
        let (cluster, _) =
            Cluster::after(random, NODES, [Reign::BRIEF, Reign::ISOLATED, Reign::CONNECTED, Reign::BRIEF]);
        if cluster.electable().len() != winners {
            return None;
        }
        let candidates = shuffled(random, which(NODES, |at| cluster.voters(at).len() == votes));
        // It takes a second node with the same log to show that an equal log is good enough.
        (candidates.len() > 1).then(|| Election { cluster, candidate: candidates[0] })
    }
}
