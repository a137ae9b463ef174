//! Who can win an election in Raft (Ongaro and Ousterhout 2014, section 5.4.1).
//!
//! The naive rule prefers the longer log.

mod rules;

use rand::RngExt;
use sim::Random;

use super::parts::{node, nodes, question, some_of, table};
use super::raft_logs::{Cluster, TERMS};
use crate::instance::{FirstEdition, Instance, draw_hard};
use crate::problem::{Answer, Block, Problem};

/// Logs, and the candidate whose votes are asked for.
pub(super) struct Election {
    cluster: Cluster,
    candidate: usize,
}

impl Election {
    fn choice(&self, members: &[usize]) -> Answer {
        some_of(0..self.cluster.0.len(), node, |at| members.contains(&at))
    }
}

impl Instance for Election {
    fn problem(&self) -> Problem {
        let cluster = &self.cluster;
        let setting = format!(
            "These are the logs of a Raft cluster. Each cell is an entry, and shows its term. All nodes are up and \
             are followers in term {TERMS}, and no message is in transit."
        );
        let rule = "A node refuses its vote if its own log is more up to date than the candidate's: its last entry \
            has a greater term, or the same term and a greater index.";
        let rows = (0..cluster.0.len()).map(|at| {
            let (term, index) = cluster.last(at);
            [node(at), term.to_string(), index.to_string(), nodes(&cluster.voters(at))]
        });
        let candidate = node(self.candidate);
        let (term, index) = cluster.last(self.candidate);
        let votes = format!(
            "Suppose that {candidate} is the only candidate in term {}, and reaches all nodes. Which nodes vote for \
             it? Include its own vote.",
            TERMS + 1
        );
        let step = format!(
            "{candidate} gets the vote of each node whose last term is below {term}, or is {term} with a last index \
             of at most {index}."
        );
        Problem {
            statement: vec![Block::text(setting), cluster.figure()],
            questions: vec![
                question(votes, self.choice(&cluster.voters(self.candidate)), [step]),
                question(
                    format!(
                        "Suppose instead that any node may be the candidate. Which nodes could win term {}?",
                        TERMS + 1
                    ),
                    self.choice(&cluster.electable()),
                    [format!(
                        "A winner needs at least {} votes in the last column. Its log need not be the most up to \
                         date of all.",
                        cluster.majority()
                    )],
                ),
            ],
            working: vec![
                Block::text(rule),
                table(["candidate", "last term", "last index", "can get the votes of"], rows),
            ],
        }
    }
}

impl FirstEdition for Election {
    fn draw(random: &mut Random) -> Self {
        draw_hard(random, |random| {
            Some(Election { cluster: Cluster::draw(random), candidate: random.random_range(0..5) })
        })
    }

    fn naive_answers(&self) -> Vec<Answer> {
        let lengths_only = Cluster(self.cluster.0.iter().map(|log| vec![1; log.len()]).collect());
        vec![self.choice(&lengths_only.voters(self.candidate)), self.choice(&lengths_only.electable())]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kind::{answers, samples};
    use crate::kinds::parts::{marked, subsets, which};

    #[test]
    fn the_answers_agree_with_trying_every_majority() {
        for election in samples::<Election>() {
            let logs = &election.cluster.0;
            let grants = |voter: usize, candidate: usize| {
                logs[candidate].starts_with(&logs[voter]) || logs[candidate].iter().max() > logs[voter].iter().max()
            };
            let wins = |candidate| {
                subsets(logs.len())
                    .any(|set| 2 * set.len() > logs.len() && set.iter().all(|voter| grants(*voter, candidate)))
            };
            assert_eq!(marked(&answers(&election)[0]), which(logs.len(), |voter| grants(voter, election.candidate)));
            assert_eq!(marked(&answers(&election)[1]), which(logs.len(), wins));
        }
    }

    /// Figure 7 of the Raft paper has the leader, and then the followers (a) to (f).
    #[test]
    fn in_figure_7_the_followers_a_c_and_d_could_also_win() {
        let logs = ["1114455666", "111445566", "1114", "11144556666", "111445566677", "1114444", "11122233333"];
        let cluster = Cluster(logs.map(|log| log.bytes().map(|digit| usize::from(digit - b'0')).collect()).into());
        assert_eq!(marked(&answers(&Election { cluster, candidate: 0 })[1]), [0, 1, 3, 4]);
    }
}
