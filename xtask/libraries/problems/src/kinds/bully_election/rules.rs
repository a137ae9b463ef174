//! The rules of the bully algorithm.

use rand::RngExt;
use sim::Random;

use super::*;
use crate::kinds::parts::{shuffled, subset};
use crate::rules::{Part, Rules, rule};

impl Group {
    fn counting(&self, change: impl Fn([usize; 3]) -> [usize; 3]) -> Answer {
        numbers(change(self.messages()))
    }

    /// If every Election began a new election, each running node would begin as many as all lower ones together.
    fn with_repeated_elections(&self) -> Answer {
        let mut askers = vec![self.starter];
        for at in self.running_from(self.starter + 1) {
            askers.resize(2 * askers.len(), at);
        }
        numbers(self.messages_of(&askers))
    }
}

impl Rules for Group {
    /// The number of crashed nodes.
    type Case = usize;

    const CASES: &[Self::Case] = &[4, 5];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| whole(it.ids[it.winner()]),
            rules: &[
                rule("the node that notices need not win", |it| whole(it.ids[it.starter])),
                rule("a crashed node can't win", |it| whole(it.ids[it.ids.len() - 2])),
                rule("the highest id wins", |it| whole(it.ids[it.running_from(it.starter)[1]])),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| numbers(it.messages()),
            rules: &[
                rule("a node that is asked begins an election", |it| numbers(it.messages_of(&[it.starter]))),
                rule("lower nodes are not asked", |it| numbers(it.messages_of(&it.running_from(0)))),
                rule("a crashed node asks nobody", |it| {
                    numbers(it.messages_of(&Vec::from_iter(it.starter..=it.winner())))
                }),
                rule("a node begins only one election", Self::with_repeated_elections),
                rule("crashed nodes are asked too", |it| it.counting(|[_, answers, told]| [answers, answers, told])),
                rule("a crashed node does not answer", |it| it.counting(|[asked, _, told]| [asked, asked, told])),
                rule("every Election is answered", |it| {
                    it.counting(|[asked, _, told]| [asked, it.running_from(it.starter + 1).len(), told])
                }),
                rule("only lower nodes are told", |it| {
                    it.counting(|[asked, answers, _]| [asked, answers, it.ids.len() - 1])
                }),
                rule("crashed nodes are told too", |it| {
                    it.counting(|[asked, answers, _]| [asked, answers, it.running_from(0).len() - 1])
                }),
            ],
        },
        Part {
            questions: &[2],
            answer: Self::later_leaders,
            rules: &[
                rule("a higher node takes over", |it| numbers([it.ids[it.winner()]; 2])),
                rule("a lower node does not take over", |it| numbers(it.restarts.map(|at| it.ids[at]))),
            ],
        },
    ];

    fn candidate(random: &mut Random, down: Self::Case) -> Option<Self> {
        let size = random.random_range(9..=11);
        let ids = subset(random, 40, size).into_iter().map(|id| id + 1).collect();
        let mut crashed = subset(random, size - 1, down - 1);
        crashed.push(size - 1);
        let restarts = shuffled(random, crashed.clone());
        let running = which(size, |at| !crashed.contains(&at));
        let starter = running[running.len() - random.random_range(3..=4)];
        Some(Group { ids, crashed, starter, restarts: [restarts[0], restarts[1]] })
    }
}
