//! The logs of a Raft cluster. They are made by running elections and replication, so a real run can produce them.

use rand::RngExt;
use sim::Random;

use super::parts::{list, node, pick, which};
use crate::figure::{Figure, Fill};
use crate::problem::Block;

/// The last term that a drawn cluster has been through.
pub(super) const TERMS: usize = 4;

/// For each node, the terms of its entries.
pub(super) struct Cluster(pub Vec<Vec<usize>>);

/// How many entries the leader of a term appends, and how rarely each of them reaches a follower.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Reign {
    min_entries: i32,
    max_entries: i32,
    reaches_one_in: i32,
}

impl Reign {
    pub const ORDINARY: Reign = Reign { min_entries: 1, max_entries: 3, reaches_one_in: 6 };
    pub const CONNECTED: Reign = Reign { min_entries: 2, max_entries: 3, reaches_one_in: 3 };
    /// It leaves a long log that few others share, and no later leader reaches it.
    pub const ISOLATED: Reign = Reign { min_entries: 3, max_entries: 5, reaches_one_in: 30 };
    pub const BRIEF: Reign = Reign { min_entries: 1, max_entries: 1, reaches_one_in: 10 };
}

impl Cluster {
    pub fn draw(random: &mut Random) -> Self {
        Cluster::after(random, 5, [Reign::ORDINARY; TERMS]).0
    }

    /// The logs of this many nodes after these terms, and the last index that a leader has committed.
    pub fn after(random: &mut Random, size: usize, reigns: [Reign; TERMS]) -> (Self, usize) {
        let mut cluster = Cluster(vec![vec![1]; size]);
        let mut committed = 1;
        let mut cut_off = None;
        for (term, reign) in (1..).zip(reigns) {
            let leader = pick(random, &cluster.electable());
            if reign == Reign::ISOLATED {
                cut_off = Some(leader);
            }
            for _ in 0..random.random_range(reign.min_entries..=reign.max_entries) {
                cluster.0[leader].push(term);
                let mut copies = 1;
                // The leader's log ends with an entry that no follower has, so a follower ends with exactly that log.
                for follower in 0..size {
                    if random.random_range(0..reign.reaches_one_in) == 0
                        && follower != leader
                        && cut_off != Some(follower)
                    {
                        cluster.0[follower] = cluster.0[leader].clone();
                        copies += 1;
                    }
                }
                if copies >= cluster.majority() {
                    committed = cluster.0[leader].len();
                }
            }
        }
        (cluster, committed)
    }

    /// The term and the index of a node's last entry.
    pub fn last(&self, at: usize) -> (usize, usize) {
        (self.0[at].last().copied().unwrap_or(0), self.0[at].len())
    }

    pub fn majority(&self) -> usize {
        self.0.len() / 2 + 1
    }

    pub fn voters(&self, candidate: usize) -> Vec<usize> {
        which(self.0.len(), |voter| self.last(candidate) >= self.last(voter))
    }

    pub fn electable(&self) -> Vec<usize> {
        let mut ends: Vec<_> = (0..self.0.len()).map(|at| self.last(at)).collect();
        ends.sort_unstable();
        which(self.0.len(), |candidate| self.last(candidate) >= ends[self.majority() - 1])
    }

    /// The number of entries that two logs have in common.
    pub fn shared(&self, one: usize, other: usize) -> usize {
        self.0[one].iter().zip(&self.0[other]).take_while(|(one, other)| one == other).count()
    }

    pub fn figure(&self) -> Block {
        let longest = self.0.iter().map(Vec::len).max().unwrap_or(0);
        let x = |at: usize| 55 + 34 * at as i32;
        let y = |row: usize| 24 + 32 * row as i32;
        let logs: Vec<_> = self
            .0
            .iter()
            .enumerate()
            .map(|(at, log)| format!("The terms in the log of {}: {}.", node(at), list(log)))
            .collect();
        let mut figure = Figure::new(x(longest) + 2, y(self.0.len()), logs.join(" "));
        figure.label((24, 10), "index");
        (0..longest).for_each(|at| figure.label((x(at) + 17, 10), (at + 1).to_string()));
        for (row, log) in self.0.iter().enumerate() {
            figure.label((24, y(row) + 13), node(row));
            for (at, term) in log.iter().enumerate() {
                figure.cell((x(at), y(row)), (34, 26), Fill::Empty, term.to_string());
            }
        }
        Block::Figure(figure)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    use check::log::{Log, matching};

    #[test]
    fn drawn_logs_have_the_log_matching_property() {
        for seed in 0..300 {
            let cluster = Cluster::draw(&mut sim::Seed::new(seed).stream("sample"));
            let logs: Vec<_> = cluster
                .0
                .iter()
                .map(|log| Log { first_index: 1, entries: log.iter().map(|term| (*term, ())).collect() })
                .collect();
            assert!(matching(&logs).is_ok());
        }
    }
}
