//! What a new leader of Raft commits, and what its followers remove (Ongaro and Ousterhout 2014, section 5.4.2).
//!
//! The naive rules commit whatever a majority has, and remove only entries beyond the end of the leader's log.

mod rules;

use rand::RngExt;
use sim::Random;

use super::parts::{capital, list, node, numbers, pick, question, table, which};
use super::raft_logs::{Cluster, TERMS};
use crate::instance::{FirstEdition, Instance, draw_hard};
use crate::notation::Notation;
use crate::problem::{Answer, Block, Problem, Question};

/// The logs at an election, its winner, and the replies that it gets: a follower and the index that it confirms.
pub(super) struct Term {
    cluster: Cluster,
    leader: usize,
    /// The leader's commit index when it is elected.
    committed: usize,
    replies: Vec<(usize, usize)>,
}

const NEW_ENTRIES: usize = 3;

impl Term {
    /// Each reply confirms at least its number of new entries, and up to `spread` more. Returns whether all are news.
    fn draw_replies(&mut self, random: &mut Random, least: [usize; 5], spread: usize) -> bool {
        let followers = which(5, |at| at != self.leader);
        let replies =
            least.map(|least| (pick(random, &followers), self.old_entries() + least + random.random_range(0..=spread)));
        self.replies = replies.into();
        (0..replies.len())
            .all(|at| replies[..at].iter().all(|earlier| earlier.0 != replies[at].0 || earlier.1 < replies[at].1))
    }

    fn old_entries(&self) -> usize {
        self.cluster.0[self.leader].len()
    }

    /// After each reply, the index up to which the leader knows each log to match its own.
    fn matched(&self) -> impl Iterator<Item = [usize; 5]> {
        let mut matched = [0; 5];
        matched[self.leader] = self.old_entries() + NEW_ENTRIES;
        self.replies.iter().map(move |&(follower, index)| {
            matched[follower] = matched[follower].max(index);
            matched
        })
    }

    fn commit(&self, matched: [usize; 5]) -> usize {
        if on_majority(matched) > self.old_entries() { on_majority(matched) } else { self.committed }
    }

    fn commit_question(&self) -> Question {
        let rule = format!(
            "The leader finds the greatest index that three nodes are known to have, counting itself. It commits up \
             to there only if that entry is of its own term, so the index must be at least {}.",
            self.old_entries() + 1
        );
        let rows = self.matched().enumerate().map(|(at, matched)| {
            [capital(at), list(matched), on_majority(matched).to_string(), self.commit(matched).to_string()]
        });
        Question {
            text: "What is the leader's commit index after each reply? Give one number for each, in order.".to_owned(),
            answer: numbers(self.matched().map(|matched| self.commit(matched))),
            working: vec![
                Block::text(rule),
                table(["reply", "matched at n1 to n5", "on a majority", "commit index"], rows),
            ],
        }
    }

    fn removal_question(&self) -> Question {
        let removed = |at: usize| self.cluster.0[at].len() - self.cluster.shared(at, self.leader);
        let steps = (0..5).filter(|at| removed(*at) > 0).map(|at| {
            format!(
                "{} first differs from the leader at index {}, and removes everything from there to its last index, \
                 {}.",
                node(at),
                self.cluster.shared(at, self.leader) + 1,
                self.cluster.0[at].len()
            )
        });
        question(
            "In the end, all logs equal the leader's. How many of the entries in the figure has each node removed or \
             overwritten? Give five numbers, for n1 to n5.",
            numbers((0..5).map(removed)),
            steps.chain(["A log that is a prefix of the leader's loses nothing.".to_owned()]),
        )
    }
}

fn on_majority(mut matched: [usize; 5]) -> usize {
    matched.sort_unstable();
    matched[2]
}

impl Instance for Term {
    fn problem(&self) -> Problem {
        let leader = node(self.leader);
        let start = match self.committed {
            0 => format!("{leader} restarted just before the election, so its commit index is 0."),
            index => format!("At that moment, the commit index of {leader} is {index}."),
        };
        let setting = format!(
            "These are the logs of a Raft cluster when {leader} becomes the leader of term {}. Each cell is an \
             entry, and shows its term. {start}",
            TERMS + 1
        );
        let sequel = format!(
            "{leader} starts to replicate its log, and meanwhile appends {NEW_ENTRIES} new entries, one at a time. \
             Then the first Appended replies of its term reach it, from top to bottom."
        );
        let rows = self
            .replies
            .iter()
            .enumerate()
            .map(|(at, (follower, index))| [capital(at), node(*follower), index.to_string()]);
        Problem {
            statement: vec![
                Block::text(setting),
                self.cluster.figure(),
                Block::text(sequel),
                table(["reply", "from", "agrees up to index"], rows),
            ],
            questions: vec![self.commit_question(), self.removal_question()],
            working: Vec::new(),
        }
    }

    fn notations(&self) -> Vec<Notation> {
        vec![
            Notation::words(["index", "commit index", "after"]).for_each("reply", (0..self.replies.len()).map(capital)),
            Notation::words(["entry", "entries"]).for_each("node", (0..self.cluster.0.len()).map(node)),
        ]
    }
}

impl FirstEdition for Term {
    fn draw(random: &mut Random) -> Self {
        draw_hard(random, |random| {
            let cluster = Cluster::draw(random);
            let leader = pick(random, &cluster.electable());
            let mut term = Term { cluster, leader, committed: 0, replies: Vec::new() };
            term.draw_replies(random, [0, 0, 1, 1, 2], 1).then_some(term)
        })
    }

    fn naive_answers(&self) -> Vec<Answer> {
        vec![
            numbers(self.matched().map(on_majority)),
            numbers(self.cluster.0.iter().map(|log| log.len().saturating_sub(self.old_entries()))),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kind::{answers, samples};

    #[test]
    fn the_answers_agree_with_testing_every_entry() {
        for term in samples::<Term>() {
            let log = [term.cluster.0[term.leader].clone(), vec![TERMS + 1; NEW_ENTRIES]].concat();
            let commits = (1..=5).map(|count| {
                let copies = |index| {
                    1 + which(5, |at| term.replies[..count].iter().any(|reply| reply.0 == at && reply.1 >= index)).len()
                };
                (1..=log.len()).rfind(|&index| log[index - 1] > TERMS && copies(index) >= 3).unwrap_or(term.committed)
            });
            let removed = term.cluster.0.iter().map(|old| which(old.len(), |at| old.get(at) != log.get(at)).len());
            assert_eq!(answers(&term), [numbers(commits), numbers(removed)]);
        }
    }

    /// Figure 8 of the Raft paper: index 2 is on a majority in (c), but is committed only with index 3, in (e).
    #[test]
    fn in_figure_8_an_old_entry_on_a_majority_is_not_committed() {
        let cluster = Cluster(vec![vec![1, 2], vec![1, 2], vec![1], vec![1], vec![1, 3]]);
        let term = Term { cluster, leader: 0, committed: 0, replies: vec![(1, 2), (2, 2), (1, 3), (2, 3)] };
        assert_eq!(answers(&term), [numbers([0, 0, 0, 3]), numbers([0, 0, 0, 0, 1])]);
    }
}
