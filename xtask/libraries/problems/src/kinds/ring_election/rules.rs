//! The rules of the Chang-Roberts algorithm.

use rand::RngExt;
use sim::Random;

use super::*;
use crate::kinds::parts::{shuffled, subset};
use crate::rules::{Part, Rules, rule};

const NODES: usize = 8;

impl Ring {
    /// The number of Election messages if each rival stops every id but the winner's.
    fn stopping_at_rivals(&self) -> Answer {
        let links = |at: usize| {
            let to_rival = 1 + (1..NODES).take_while(|step| !self.rivals.contains(&((at + step) % NODES))).count();
            if self.ids[at] == self.highest() { NODES } else { self.reach(at).min(to_rival) }
        };
        whole(self.candidates().into_iter().map(links).sum())
    }
}

impl Rules for Ring {
    /// The number of nodes that begin together.
    type Case = usize;

    const CASES: &[Self::Case] = &[2, 3, 4];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| it.carried(usize::max),
            rules: &[
                rule("a lower id is replaced", |it| it.carried(|arrived, _| arrived)),
                rule("a higher id is passed on", |it| it.carried(|_, own| own)),
                rule("the highest id wins", |it| it.carried(usize::min)),
                rule("not only the winner replaces an id", |it| {
                    numbers(
                        (0..TRACED)
                            .map(|at| if at < it.approach(it.starter) { it.ids[it.starter] } else { it.highest() }),
                    )
                }),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| whole(it.total()),
            rules: &[
                rule("the winner's own id has to return", |_| whole(2 * NODES)),
                rule("Elected goes round too", |it| whole(it.total() - NODES)),
                rule("not every start is the worst", |_| whole(3 * NODES - 1)),
                rule("messages follow the arrows", |it| whole(3 * NODES - it.approach(it.starter))),
            ],
        },
        Part {
            questions: &[2],
            answer: |it| it.elections(it.candidates()),
            rules: &[
                rule("a participant drops a lower id", |it| {
                    whole(it.rivals.iter().map(|at| it.approach(*at) + NODES).sum())
                }),
                rule("a participant passes a higher id on", Self::stopping_at_rivals),
                rule("other nodes replace a lower id", |it| it.elections(it.rivals.clone())),
                rule("rivals change the count", |it| whole(it.total() - NODES)),
                rule("it is another election", |it| whole(it.total())),
                rule("not every node sends its id", |it| it.elections(0..NODES)),
                rule("not every id goes round", |it| whole(it.rivals.len() * NODES)),
            ],
        },
    ];

    fn candidate(random: &mut Random, rivals: Self::Case) -> Option<Self> {
        let ids = shuffled(random, 1..=30)[..NODES].into();
        Some(Ring { ids, starter: random.random_range(0..NODES), rivals: subset(random, NODES, rivals) })
    }
}
