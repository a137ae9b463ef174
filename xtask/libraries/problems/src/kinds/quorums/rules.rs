//! The rules for the overlap of quorums, and for the crashes that they tolerate.

use super::*;
use crate::rules::{Part, Rules, rule};

impl Stores {
    fn crashes(&self, formula: fn([usize; 3]) -> usize) -> Answer {
        numbers(self.0.iter().copied().map(formula))
    }
}

impl Rules for Stores {
    /// The number of stores in the answers to the first two questions.
    type Case = [usize; 2];

    const CASES: &[Self::Case] = &[[2, 1], [2, 2], [2, 3], [3, 2], [3, 3]];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| it.choice(|[n, r, w]| r + w > n),
            rules: &[
                rule("R + W = N is not enough", |it| it.choice(|[n, r, w]| r + w >= n)),
                rule("one shared replica is enough", |it| it.choice(|[n, r, w]| r + w > n + 1)),
                rule("a quorum need not be a majority", |it| it.choice(|[n, r, w]| 2 * r.min(w) > n)),
                rule("one majority is not enough", |it| it.choice(|[n, r, w]| 2 * r.max(w) > n)),
                rule("W counts", |it| it.choice(|[n, r, _]| 2 * r > n)),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| it.choice(|[n, _, w]| 2 * w > n),
            rules: &[
                rule("half is not enough", |it| it.choice(|[n, _, w]| 2 * w >= n)),
                rule("one shared replica is enough", |it| it.choice(|[n, _, w]| 2 * w > n + 1)),
                rule("R does not count", |it| it.choice(|[n, r, w]| r + w > n)),
            ],
        },
        Part {
            questions: &[2],
            answer: |it| it.crashes(|[n, r, w]| n - r.max(w)),
            rules: &[
                rule("a read quorum must remain", |it| it.crashes(|[n, _, w]| n - w)),
                rule("a write quorum must remain", |it| it.crashes(|[n, r, _]| n - r)),
                rule("a quorum need not be a majority", |it| it.crashes(|[n, ..]| (n - 1) / 2)),
                rule("N counts", |it| it.crashes(|[_, r, w]| r.min(w) - 1)),
            ],
        },
    ];

    fn candidate(random: &mut Random, [overlapping, majorities]: Self::Case) -> Option<Self> {
        let ranks = shuffled(random, 0..5).into_iter().zip(shuffled(random, 0..5));
        let stores = shuffled(random, 4..=9_usize).into_iter().zip(ranks).map(|(n, (overlap_rank, majority_rank))| {
            let w = random.random_range(if majority_rank < majorities { n / 2 + 1..n } else { 2..n / 2 + 1 });
            let sum = pick(random, &if overlap_rank < overlapping { [n + 1, n + 2] } else { [n - 1, n] });
            [n, (sum - w).max(1), w]
        });
        Some(Stores(stores.collect()))
    }
}
