//! The rules for what a new leader of Raft commits, and for what its followers remove.

use super::*;
use crate::kinds::parts::shuffled;
use crate::kinds::raft_logs::Reign;
use crate::rules::{Part, Rules, rule};

/// A follower, and the index that it confirms.
type Reply = (usize, usize);

#[derive(Clone, Copy, Debug, PartialEq)]
pub(in crate::kinds) enum Leader {
    /// It has lost its commit index.
    Restarted,
    /// It knows what earlier leaders have committed.
    StayedUp,
}

fn followers_with(replies: &[Reply], index: usize) -> usize {
    (0..5).filter(|at| replies.iter().any(|reply| reply.0 == *at && reply.1 >= index)).count()
}

impl Term {
    /// The commit indices, if the test says whether the replies so far commit a new entry.
    fn committing(&self, commits: fn(&[Reply], usize) -> bool) -> Answer {
        let new = || self.old_entries() + 1..=self.old_entries() + NEW_ENTRIES;
        numbers(
            (1..=self.replies.len())
                .map(|count| new().rfind(|index| commits(&self.replies[..count], *index)).unwrap_or(self.committed)),
        )
    }

    /// What each node removes, from the length of its log and the number of entries that it shares with the leader.
    fn removing(&self, count: impl Fn(usize, usize) -> usize) -> Answer {
        numbers((0..5).map(|at| count(self.cluster.0[at].len(), self.cluster.shared(at, self.leader))))
    }
}

impl Rules for Term {
    /// What the leader knows, and the number of nodes that lose entries.
    type Case = (Leader, usize);

    const CASES: &[Self::Case] = &[(Leader::Restarted, 2), (Leader::StayedUp, 2), (Leader::StayedUp, 3)];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| numbers(it.matched().map(|matched| it.commit(matched))),
            rules: &[
                rule("only an entry of its own term is counted", |it| {
                    numbers(it.matched().map(|matched| on_majority(matched).max(it.committed)))
                }),
                rule("a follower counts once", |it| {
                    it.committing(|replies, index| replies.iter().filter(|reply| reply.1 >= index).count() >= 2)
                }),
                rule("a reply confirms all earlier entries", |it| {
                    it.committing(|replies, index| replies.iter().filter(|reply| reply.1 == index).count() >= 2)
                }),
                rule("the leader counts itself", |it| {
                    it.committing(|replies, index| followers_with(replies, index) >= 3)
                }),
                rule("a majority is needed", |it| it.committing(|replies, index| followers_with(replies, index) >= 1)),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| it.removing(|length, shared| length - shared),
            rules: &[
                rule("entries beyond the leader's log go", |it| {
                    it.removing(|length, shared| length.min(it.old_entries()) - shared)
                }),
                rule("entries of another term go", |it| {
                    it.removing(|length, _| length.saturating_sub(it.old_entries()))
                }),
                rule("all entries after a conflict go", |it| {
                    it.removing(|length, shared| usize::from(length > shared))
                }),
                rule("entries before a conflict stay", |it| {
                    it.removing(|length, shared| if length > shared { length } else { 0 })
                }),
                rule("a missing entry is not removed", |it| {
                    it.removing(|length, shared| length.max(it.old_entries()) - shared)
                }),
            ],
        },
    ];

    fn candidate(random: &mut Random, (start, losers): Self::Case) -> Option<Self> {
        let (cluster, committed) =
            Cluster::after(random, 5, [Reign::CONNECTED, Reign::ISOLATED, Reign::ORDINARY, Reign::ORDINARY]);
        let mut leaders = cluster.electable();
        leaders.retain(|&leader| {
            cluster.0[leader].len() > committed
                && which(5, |at| cluster.shared(at, leader) < cluster.0[at].len()).len() == losers
        });
        let committed = if start == Leader::Restarted { 0 } else { committed };
        let mut term = Term { cluster, leader: 0, committed, replies: Vec::new() };
        Self::PARTS[1].choose(&mut term, shuffled(random, leaders), |it, leader| it.leader = leader)?;
        Self::PARTS[0].redraw(&mut term, |it| it.draw_replies(random, [0, 0, 1, 1, 1], 2))?;
        Some(term)
    }
}
