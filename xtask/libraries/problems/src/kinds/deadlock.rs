//! A cycle in the global waits-for graph, its victim, and how timestamps prevent it (Rosenkrantz et al. 1978).

mod rules;

use super::circle::graph;
use super::parts::{list, node, question, some_of, table, transaction, which, whole};
use crate::instance::Instance;
use crate::notation::Notation;
use crate::problem::{Answer, Block, Problem, Question};

/// The locks of three nodes. They have exactly one cycle.
pub(super) struct Locks {
    locks: Vec<Lock>,
    /// The transactions, from the oldest to the youngest.
    by_age: Vec<usize>,
    prevention: Prevention,
}

/// The lock of one key. It has only one request, so the order of a queue plays no part.
struct Lock {
    place: usize,
    holders: Vec<usize>,
    held: Mode,
    asker: usize,
    wanted: Mode,
}

#[derive(Clone, Copy, PartialEq)]
enum Mode {
    Shared,
    Exclusive,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Prevention {
    WaitDie,
    WoundWait,
}

/// A transaction, and one that it waits for.
type Edge = (usize, usize);

const SETTING: &str = "Transactions use strict two-phase locking on three nodes. The table shows who holds the lock \
    of each key, and who has just asked for it. A transaction waits for every holder of a conflicting lock. Once it \
    gets the lock that it has asked for, it commits and releases all its locks.";

impl Lock {
    fn conflicts(&self) -> bool {
        self.held == Mode::Exclusive || self.wanted == Mode::Exclusive
    }

    fn row(&self, at: usize) -> [String; 4] {
        let cell = |owners: &[usize], mode| {
            format!("{} ({})", names(owners), if mode == Mode::Shared { "shared" } else { "exclusive" })
        };
        let key = char::from(b'a' + at as u8).to_string();
        [node(self.place), key, cell(&self.holders, self.held), cell(&[self.asker], self.wanted)]
    }
}

fn names(transactions: &[usize]) -> String {
    list(transactions.iter().copied().map(transaction))
}

fn arrows(edges: &[Edge]) -> String {
    list(edges.iter().map(|&(from, to)| format!("{} → {}", transaction(from), transaction(to))))
}

/// The transactions that this one waits for, directly or through others.
fn awaited(edges: &[Edge], start: usize) -> Vec<usize> {
    let mut found = Vec::new();
    let mut open = vec![start];
    while let Some(next) = open.pop() {
        for &(from, to) in edges {
            if from == next && !found.contains(&to) {
                found.push(to);
                open.push(to);
            }
        }
    }
    found
}

impl Locks {
    /// The edges from the asker of each lock to those of its holders that pass the test.
    fn edges_where(&self, waits: impl Fn(&Lock, usize) -> bool) -> Vec<Edge> {
        let pairs = self.locks.iter().flat_map(|lock| lock.holders.iter().map(move |holder| (lock, *holder)));
        pairs.filter(|(lock, holder)| waits(lock, *holder)).map(|(lock, holder)| (lock.asker, holder)).collect()
    }

    fn edges(&self) -> Vec<Edge> {
        self.edges_where(|lock, _| lock.conflicts())
    }

    fn edges_within(&self, members: &[usize]) -> Vec<Edge> {
        self.edges_where(|lock, holder| lock.conflicts() && members.contains(&lock.asker) && members.contains(&holder))
    }

    fn local_edges(&self, place: usize) -> Vec<Edge> {
        self.edges_where(|lock, _| lock.conflicts() && lock.place == place)
    }

    fn cycle(&self, edges: &[Edge]) -> Vec<usize> {
        which(self.by_age.len(), |at| awaited(edges, at).contains(&at))
    }

    fn stuck(&self, edges: &[Edge]) -> Vec<usize> {
        let cycle = self.cycle(edges);
        which(self.by_age.len(), |at| awaited(edges, at).iter().any(|other| cycle.contains(other)))
    }

    fn choice(&self, members: &[usize]) -> Answer {
        some_of(0..self.by_age.len(), transaction, |at| members.contains(&at))
    }

    fn oldest_first(&self, members: &[usize]) -> Vec<usize> {
        self.by_age.iter().copied().filter(|at| members.contains(at)).collect()
    }

    fn youngest(&self, members: &[usize]) -> Answer {
        whole(self.oldest_first(members)[members.len() - 1] + 1)
    }

    fn is_older(&self, one: usize, other: usize) -> bool {
        self.oldest_first(&[one, other])[0] == one
    }

    /// The edges that the rule of prevention does not allow.
    fn forbidden(&self, is_older: impl Fn(usize, usize) -> bool) -> Vec<Edge> {
        self.edges_where(|lock, holder| {
            lock.conflicts() && is_older(lock.asker, holder) == (self.prevention == Prevention::WoundWait)
        })
    }

    fn aborted(&self, forbidden: &[Edge]) -> Answer {
        let loser = |&(asker, holder): &Edge| if self.prevention == Prevention::WaitDie { asker } else { holder };
        self.choice(&forbidden.iter().map(loser).collect::<Vec<_>>())
    }

    fn prevention_question(&self) -> Question {
        let (name, rule) = match self.prevention {
            Prevention::WaitDie => ("wait-die", "A transaction aborts instead of waiting for an older one."),
            Prevention::WoundWait => {
                ("wound-wait", "A holder aborts if an older transaction would have to wait for it.")
            }
        };
        let text = format!(
            "Suppose instead that the nodes use {name}. They judge all requests at once, each against every holder in \
             the table. Which transactions abort?"
        );
        let forbidden = self.forbidden(|one, other| self.is_older(one, other));
        question(text, self.aborted(&forbidden), [format!("{rule} That applies to {}.", arrows(&forbidden))])
    }

    fn graphs(&self) -> Vec<Block> {
        let rule = "Two locks conflict unless both are shared. An edge leads from a transaction to one that it waits \
            for. The drawing shows the global graph, which is the union of the local ones.";
        let rows = (0..3).map(|place| [node(place), arrows(&self.local_edges(place))]);
        // The cycle is easiest to see if its transactions stand next to each other, in its order.
        let cycle = self.cycle(&self.edges());
        let mut order = awaited(&self.edges_within(&cycle), cycle[0]);
        order.extend(which(self.by_age.len(), |at| !cycle.contains(&at)));
        let position = |at: usize| order.iter().take_while(|other| **other != at).count();
        let edges = self.edges().into_iter().map(|(from, to)| (position(from), position(to)));
        let labels: Vec<_> = order.iter().copied().map(transaction).collect();
        let description = format!("A graph with the edges {}.", arrows(&self.edges()));
        vec![Block::text(rule), table(["node", "local graph"], rows), graph(description, &labels, edges)]
    }
}

impl Instance for Locks {
    fn problem(&self) -> Problem {
        let edges = self.edges();
        let cycle = self.cycle(&edges);
        let stuck = self.stuck(&edges);
        let inner = self.edges_within(&cycle);
        let behind = format!(
            "Those on the cycle wait forever, and so do those with a path to it: {}. The others commit.",
            names(&which(self.by_age.len(), |at| stuck.contains(&at) && !cycle.contains(&at)))
        );
        let victim = format!(
            "Only an abort on the cycle helps. Its transactions began in the order {}.",
            names(&self.oldest_first(&cycle))
        );
        let questions = vec![
            question(
                "Which transactions are on a cycle of the global waits-for graph?",
                self.choice(&cycle),
                [format!("The only cycle has the edges {}.", arrows(&inner))],
            ),
            question("Which transactions wait forever if none is aborted?", self.choice(&stuck), [behind]),
            question(
                "Which is the youngest transaction whose abort ends the deadlock? Give its number.",
                self.youngest(&cycle),
                [victim],
            ),
            self.prevention_question(),
        ];
        let rows = self.locks.iter().enumerate().map(|(at, lock)| lock.row(at));
        let statement = vec![
            Block::text(SETTING),
            table(["node", "key", "held by", "asked for by"], rows),
            Block::text(format!("The transactions began in the order {}.", names(&self.by_age))),
        ];
        Problem { statement, questions, working: self.graphs() }
    }

    fn notations(&self) -> Vec<Notation> {
        vec![
            Notation::words(["transaction", "victim", "abort"])
                .with_names((0..self.by_age.len()).map(|at| (transaction(at), at + 1))),
        ]
    }
}

#[cfg(test)]
mod tests;
