//! The rules of consistent cuts.

use super::*;
use crate::rules::{Part, Rules, rule};

impl Cuts {
    /// The cuts that seem consistent if only some messages are checked. The test gets a cut, a sending and its receipt.
    fn checking(&self, is_checked: impl Fn(Counts, usize, usize) -> bool) -> Answer {
        self.choice(|cut| {
            !self
                .run
                .messages
                .iter()
                .any(|&(from, to)| is_checked(cut, from, to) && self.includes(cut, to) && !self.includes(cut, from))
        })
    }

    fn ignoring(&self, place: usize) -> Answer {
        self.checking(|_, from, to| self.run.places[from] != place && self.run.places[to] != place)
    }

    fn all_but(&self, is_lost: impl Fn(usize) -> bool) -> Answer {
        numbers(self.run.count(|event| !is_lost(event)))
    }
}

impl Rules for Cuts {
    /// The number of consistent cuts.
    type Case = usize;

    const CASES: &[Self::Case] = &[1, 2, 3];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| it.choice(|cut| it.orphan(cut).is_none()),
            rules: &[
                rule("the messages of n1 count", |it| it.ignoring(0)),
                rule("the messages of n3 count", |it| it.ignoring(2)),
                rule("receipts before a node's last event count", |it| {
                    it.checking(|cut, _, to| it.run.rank(to) == cut[it.run.places[to]])
                }),
                rule("a cut includes its last events", |it| {
                    it.checking(|cut, _, to| it.run.rank(to) < cut[it.run.places[to]])
                }),
                rule("a message may be in transit", |it| it.naive_answers().remove(0)),
                rule("it is the receipt that needs its sending", |it| it.choice(|cut| it.in_transit(cut).is_empty())),
                rule("a cut need not be vertical", |it| {
                    it.choice(|cut| it.run.count(|event| event < cut.iter().sum()) == cut)
                }),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| it.all_but(|event| event == it.lost || it.run.order.before(it.lost, event)),
            rules: &[
                rule("one rollback causes another", |it| it.all_but(|event| it.run.reaches_directly(it.lost, event))),
                rule("concurrent events stay", |it| it.all_but(|event| event >= it.lost)),
                rule("other nodes roll back too", |it| it.naive_answers().remove(1)),
                rule("the event itself is left out", |it| it.all_but(|event| it.run.order.before(it.lost, event))),
            ],
        },
    ];

    fn candidate(random: &mut Random, consistent: Self::Case) -> Option<Self> {
        let mut drawn = Cuts { run: Run::draw(random), cuts: Vec::new(), lost: 0 };
        Self::PARTS[1].choose(&mut drawn, shuffled(random, 2..8), |it, event| it.lost = event)?;
        let (good, bad): (Vec<_>, Vec<_>) = (0..CUTS).map(numbered_cut).partition(|cut| drawn.orphan(*cut).is_none());
        let five = |_| {
            let cuts = [
                shuffled(random, good.clone()).get(..consistent)?,
                shuffled(random, bad.clone()).get(..5 - consistent)?,
            ]
            .concat();
            Some(shuffled(random, cuts))
        };
        Self::PARTS[0].choose(&mut drawn, (0..8).map_while(five).collect(), |it, cuts| it.cuts = cuts)?;
        Some(drawn)
    }
}
