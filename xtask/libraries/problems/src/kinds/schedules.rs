//! The conflict graph of a history, and the anomalies of two transactions (Berenson et al. 1995).
//!
//! The naive rules let two reads conflict, order transactions by their ends, and expect an anomaly only where two
//! transactions write the same key.

mod rules;

use std::fmt;

use check::transactions::{self, Kind, Step};
use check::{Client, History};
use sim::Random;

use super::parts::{capital, list, permutations, pick, question, shuffled, some_of, table, transaction, which};
use crate::instance::{FirstEdition, Instance, draw_hard, draw_until};
use crate::problem::{Answer, Block, Problem, Question};

/// A history of three transactions, and some histories of two.
pub(super) struct Schedules {
    long: Vec<Operation>,
    short: Vec<Vec<Operation>>,
}

#[derive(Clone, Copy, PartialEq)]
struct Operation {
    owner: usize,
    is_write: bool,
    key: char,
}

const fn read(owner: usize, key: char) -> Operation {
    Operation { owner, is_write: false, key }
}

const fn write(owner: usize, key: char) -> Operation {
    Operation { owner, is_write: true, key }
}

impl fmt::Display for Operation {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}{}({})", if self.is_write { 'w' } else { 'r' }, self.owner + 1, self.key)
    }
}

type Edge = (usize, usize);

const EDGES: [Edge; 6] = [(0, 1), (0, 2), (1, 0), (1, 2), (2, 0), (2, 1)];
const ANOMALIES: [(Kind, &str); 3] =
    [(Kind::LostUpdate, "lost update"), (Kind::ReadSkew, "read skew"), (Kind::WriteSkew, "write skew")];

fn arrow((from, to): Edge) -> String {
    format!("{} → {}", transaction(from), transaction(to))
}

/// The first two operations that give this edge.
fn conflict(history: &[Operation], edge: Edge) -> Option<(Operation, Operation)> {
    let mut pairs = history.iter().enumerate().flat_map(|(at, one)| history[at..].iter().map(|other| (*one, *other)));
    pairs.find(|(one, other)| {
        (one.owner, other.owner) == edge && one.key == other.key && (one.is_write || other.is_write)
    })
}

fn reasons(history: &[Operation]) -> Vec<String> {
    EDGES
        .into_iter()
        .filter_map(|edge| {
            conflict(history, edge).map(|(one, other)| format!("{one} comes before {other}, so {}.", arrow(edge)))
        })
        .collect()
}

fn backward_edge(history: &[Operation], order: &[usize]) -> Option<Edge> {
    [(order[1], order[0]), (order[2], order[0]), (order[2], order[1])]
        .into_iter()
        .find(|edge| conflict(history, *edge).is_some())
}

fn serial(order: &[usize]) -> String {
    list(order.iter().copied().map(transaction))
}

fn orders(test: impl Fn(&[usize]) -> bool) -> Answer {
    some_of(permutations(3).iter().map(Vec::as_slice), serial, test)
}

/// Asks the checker, for which a key is the list of its writers. A third transaction reads the final lists.
fn anomaly(history: &[Operation]) -> Option<Kind> {
    let all = [history, &[read(2, 'x'), read(2, 'y')]].concat();
    let mut observed = History::new();
    for owner in 0..3 {
        let mut steps = Vec::new();
        let mut results: Vec<Vec<usize>> = Vec::new();
        for (at, operation) in all.iter().enumerate().filter(|(_, operation)| operation.owner == owner) {
            if operation.is_write {
                steps.push(Step::Append(operation.key, at));
            } else {
                steps.push(Step::Read(operation.key));
                results.push(which(at, |earlier| all[earlier].is_write && all[earlier].key == operation.key));
            }
        }
        let id = observed.invoke(0, Client(owner as u64), steps);
        observed.complete(0, id, results);
    }
    transactions::find(&observed, false)
        .expect("each write appends its own position")
        .iter()
        .map(|found| found.kind)
        .min()
}

/// Interleaves two transactions that risk one anomaly. Each writes at its end, so that no read is dirty.
fn short_history(random: &mut Random, risk: Kind) -> Vec<Operation> {
    let keys = shuffled(random, ['x', 'y']);
    let written = shuffled(
        random,
        match risk {
            Kind::LostUpdate => [&keys[..1], &keys[..1]],
            Kind::ReadSkew => [&keys[..], &[]],
            _ => [&keys[..1], &keys[1..]],
        },
    );
    let mut programs = [0, 1].map(|owner| {
        let reads = shuffled(random, ['x', 'y']).into_iter().map(move |key| vec![read(owner, key)]);
        reads.chain([written[owner].iter().map(|key| write(owner, *key)).collect()])
    });
    shuffled(random, [0, 0, 0, 1, 1, 1])
        .into_iter()
        .filter_map(|owner: usize| programs[owner].next())
        .flatten()
        .collect()
}

impl Schedules {
    fn anomalies(&self, find: impl Fn(&[Operation]) -> Option<Kind>) -> Answer {
        let found: Vec<_> = self.short.iter().map(|history| find(history)).collect();
        let options = (0..found.len()).flat_map(|at| {
            ANOMALIES.map(|(kind, name)| (format!("{name} in {}", capital(at + 1)), found[at] == Some(kind)))
        });
        Answer::SomeOf(options.collect())
    }

    fn anomaly_question(&self) -> Question {
        let steps = self.short.iter().zip(1..).map(|(history, at)| {
            let conclusion = match anomaly(history) {
                None => "There is no cycle, so there is no anomaly.",
                Some(Kind::LostUpdate) => {
                    "Both read a key before either writes it, and then both write it: a lost update."
                }
                Some(Kind::ReadSkew) => {
                    "The reader sees one key before the other's writes, and one after them: read skew."
                }
                Some(Kind::WriteSkew) => "They write different keys, and neither sees the other's write: write skew.",
                Some(other) => unreachable!("these transactions can't show {other}"),
            };
            format!("In {}, {} {conclusion}", capital(at), reasons(history).join(" "))
        });
        let text = format!(
            "Which anomalies do {} and {} show? In a lost update, both transactions read the same value of a key, and \
             both overwrite it. In read skew, one sees only some of the other's writes. In write skew, they write \
             different keys, and each reads the old value of the other's key.",
            list((1..self.short.len()).map(capital)),
            capital(self.short.len())
        );
        question(text, self.anomalies(anomaly), steps)
    }
}

impl Instance for Schedules {
    fn problem(&self) -> Problem {
        let setting = "In these separate histories, r1(x) means that T1 reads x, and w2(x) that T2 writes x. A \
            read returns the last value written. Each transaction commits right after its last operation.";
        let rows =
            [&self.long].into_iter().chain(&self.short).enumerate().map(|(at, history)| [capital(at), list(history)]);
        let verdicts = permutations(3).into_iter().map(|order| match backward_edge(&self.long, &order) {
            Some(edge) => format!("{} contradicts the edge {}.", serial(&order), arrow(edge)),
            None => format!("{} fits, because all edges point forward.", serial(&order)),
        });
        let questions = vec![
            question(
                "Which edges does the conflict graph of A have?",
                some_of(EDGES, arrow, |edge| conflict(&self.long, edge).is_some()),
                reasons(&self.long),
            ),
            question(
                "Which serial orders keep all conflicting operations of A in their order?",
                orders(|order| backward_edge(&self.long, order).is_none()),
                verdicts,
            ),
            self.anomaly_question(),
        ];
        Problem {
            statement: vec![Block::text(setting), table(["history", "operations, in order"], rows)],
            questions,
            working: Vec::new(),
        }
    }
}

impl FirstEdition for Schedules {
    fn draw(random: &mut Random) -> Self {
        let is_serializable = pick(random, &[true, true, false]);
        let all_orders = permutations(3);
        let skew = pick(random, &[Kind::ReadSkew, Kind::WriteSkew]);
        let skewed = draw_until(random, |random| {
            Some(short_history(random, skew)).filter(|history| reasons(history).len() == 2)
        });
        let risk = pick(random, &[Kind::LostUpdate, Kind::LostUpdate, Kind::ReadSkew, Kind::WriteSkew]);
        let mut short = vec![skewed, short_history(random, risk)];
        short.rotate_left(pick(random, &[0, 1]));
        draw_hard(random, |random| {
            let accesses = shuffled(random, 0..9).into_iter().zip(shuffled(random, 0..7));
            let long: Vec<_> = accesses
                .map(|(code, rank)| Operation { owner: code / 3, key: ['x', 'y', 'z'][code % 3], is_write: rank < 3 })
                .collect();
            let fits = reasons(&long).len() >= 2
                && all_orders.iter().any(|order| backward_edge(&long, order).is_none()) == is_serializable;
            fits.then(|| Schedules { long, short: short.clone() })
        })
    }

    fn naive_answers(&self) -> Vec<Answer> {
        let all_writes: Vec<_> = self.long.iter().map(|operation| write(operation.owner, operation.key)).collect();
        let both_write = |history: &[Operation]| {
            ['x', 'y'].into_iter().any(|key| history.contains(&write(0, key)) && history.contains(&write(1, key)))
        };
        vec![
            some_of(EDGES, arrow, |edge| conflict(&all_writes, edge).is_some()),
            orders(|order| {
                order.is_sorted_by_key(|owner| self.long.iter().rposition(|operation| operation.owner == *owner))
            }),
            self.anomalies(|history| both_write(history).then_some(Kind::LostUpdate)),
        ]
    }
}

#[cfg(test)]
mod tests;
