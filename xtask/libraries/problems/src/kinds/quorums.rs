//! Which quorums overlap, and how many crashes they tolerate.
//!
//! The naive rules accept R + W = N, apply R + W > N to two writes, and let any minority crash.

mod rules;

use rand::RngExt;
use sim::Random;

use super::parts::{capital, numbers, pick, question, shuffled, some_of, table};
use crate::instance::{FirstEdition, Instance, draw_hard};
use crate::notation::Notation;
use crate::problem::{Answer, Block, Problem};

/// N, R and W of several stores.
pub(super) struct Stores(Vec<[usize; 3]>);

impl Stores {
    fn choice(&self, test: impl Fn([usize; 3]) -> bool) -> Answer {
        some_of(0..self.0.len(), capital, |at| test(self.0[at]))
    }

    fn steps(&self, rule: &str, step: impl Fn([usize; 3]) -> String) -> [String; 2] {
        let steps: Vec<_> =
            self.0.iter().enumerate().map(|(at, store)| format!("{}: {}.", capital(at), step(*store))).collect();
        [rule.to_owned(), steps.join(" ")]
    }
}

fn comparison(one: usize, other: usize, n: usize) -> String {
    format!("{one} + {other} {} {n}", if one + other > n { ">" } else { "≤" })
}

impl Instance for Stores {
    fn problem(&self) -> Problem {
        let setting = "Each of these stores has N replicas. Any R of them are a read quorum, and any W of them are a \
            write quorum.";
        let rows =
            self.0.iter().enumerate().map(|(at, [n, r, w])| [capital(at), n.to_string(), r.to_string(), w.to_string()]);
        let crashes = "How many replicas may crash at most, so that both a read quorum and a write quorum are still \
            up? Give a number for each store, in the order of the table.";
        let questions = vec![
            question(
                "In which stores does every read quorum overlap every write quorum?",
                self.choice(|[n, r, w]| r + w > n),
                self.steps("The two quorums can be disjoint unless R + W > N.", |[n, r, w]| comparison(r, w, n)),
            ),
            question(
                "In which stores do any two write quorums overlap?",
                self.choice(|[n, _, w]| 2 * w > n),
                self.steps("Two write quorums can be disjoint unless W + W > N.", |[n, _, w]| comparison(w, w, n)),
            ),
            question(
                crashes,
                numbers(self.0.iter().map(|[n, r, w]| n - r.max(w))),
                self.steps("The larger quorum must remain, so N − max(R, W) replicas may crash.", |[n, r, w]| {
                    format!("{n} − {}", r.max(w))
                }),
            ),
        ];
        Problem {
            statement: vec![Block::text(setting), table(["store", "N", "R", "W"], rows)],
            questions,
            working: Vec::new(),
        }
    }

    fn notations(&self) -> Vec<Notation> {
        vec![Notation::words(["replica", "replicas"]).for_each("store", (0..self.0.len()).map(capital))]
    }
}

impl FirstEdition for Stores {
    fn draw(random: &mut Random) -> Self {
        draw_hard(random, |random| {
            let stores = shuffled(random, 4..=8_usize).into_iter().map(|n| {
                let w = random.random_range(2..n);
                [n, n - w + pick(random, &[0, 0, 1, 2]), w]
            });
            Some(Stores(stores.collect()))
        })
    }

    fn naive_answers(&self) -> Vec<Answer> {
        vec![
            self.choice(|[n, r, w]| r + w >= n),
            self.choice(|[n, r, w]| r + w > n),
            numbers(self.0.iter().map(|[n, ..]| (n - 1) / 2)),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kind::{answers, samples};

    fn sets(n: usize, size: usize) -> Vec<u32> {
        (0..1_u32 << n).filter(|set| set.count_ones() as usize == size).collect()
    }

    fn overlap(n: usize, one: usize, other: usize) -> bool {
        let others = sets(n, other);
        sets(n, one).iter().all(|one| others.iter().all(|other| one & other != 0))
    }

    #[test]
    fn the_answers_agree_with_a_comparison_of_all_quorums() {
        for stores in samples::<Stores>() {
            let crashes = stores
                .0
                .iter()
                .map(|&[n, r, w]| (1..n).filter(|&down| !overlap(n, down, r) && !overlap(n, down, w)).count());
            assert_eq!(
                answers(&stores),
                [
                    stores.choice(|[n, r, w]| overlap(n, r, w)),
                    stores.choice(|[n, _, w]| overlap(n, w, w)),
                    numbers(crashes)
                ]
            );
        }
    }

    /// Kleppmann, *Designing Data-Intensive Applications*, chapter 5, "Quorums for reading and writing".
    #[test]
    fn majorities_of_three_and_five_tolerate_one_and_two_crashes() {
        assert_eq!(answers(&Stores(vec![[3, 2, 2], [5, 3, 3]]))[2], numbers([1, 2]));
    }
}
