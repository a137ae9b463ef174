//! The rules of linearizability.
//!
//! Three boxes can't depend on all of them, so the two histories share them. Each needs the results of its other reads.

use super::*;
use crate::rules::{Part, Rules, rule};

/// Whether the first operation has to take effect before the second.
type Precedes = fn(&Bar, &Bar) -> bool;

fn returns_before(one: &Bar, other: &Bar) -> bool {
    one.end < other.call
}

fn writes(bar: &Bar) -> bool {
    matches!(bar.action, Action::Write(_))
}

/// Whether the operations can take effect one by one. The bits of `left` say which have not, and `earlier` has the
/// same bits for those that precede each.
fn has_order(bars: &[Bar], earlier: &[u8], left: u8, held: usize, guess: usize) -> bool {
    left == 0
        || (0..bars.len()).any(|at| {
            left >> at & 1 == 1
                && earlier[at] & left == 0
                && (writes(&bars[at]) || bars[at].value(guess) == held)
                && has_order(bars, earlier, left ^ (1 << at), bars[at].value(guess), guess)
        })
}

impl Bars {
    fn results(&self, precedes: Precedes) -> [bool; 3] {
        let bits = |late| self.0.iter().rfold(0, |bits, early| (bits << 1) | u8::from(precedes(early, late)));
        let earlier: Vec<u8> = self.0.iter().map(bits).collect();
        [1, 2, 3].map(|guess| has_order(&self.0, &earlier, (1 << self.0.len()) - 1, 0, guess))
    }

    fn asked(&self) -> &Bar {
        self.0.iter().find(|bar| bar.action == Action::Asked).expect("a history has the asked read")
    }

    /// Whether this many results are possible, other reads rule out one more, and the read finds some value.
    fn fits(&self, possible: usize) -> bool {
        (1..=3).filter(|guess| self.is_plausible(*guess)).count() > possible
            && self.0.iter().any(|bar| returns_before(bar, self.asked()))
            && self.results(returns_before).iter().filter(|is_possible| **is_possible).count() == possible
    }
}

impl Histories {
    fn each(&self, results: impl Fn(&Bars) -> [bool; 3]) -> Answer {
        Answer::Numbers(self.0.iter().flat_map(results).map(i64::from).collect())
    }

    fn ordered_by(&self, precedes: Precedes) -> Answer {
        self.each(|bars| bars.results(precedes))
    }

    /// The answer without some reads. The test gets a read, and the one that is asked about.
    fn ignoring(&self, is_ignored: fn(&Bar, &Bar) -> bool) -> Answer {
        self.each(|bars| {
            let kept = bars.0.iter().filter(|bar| writes(bar) || !is_ignored(bar, bars.asked()));
            Bars(kept.copied().collect()).results(returns_before)
        })
    }
}

/// A bit for each rule that this history does not need.
fn unneeded_rules(bars: &Bars) -> u32 {
    let alone = Histories(vec![bars.clone()]);
    let part = &Histories::PARTS[0];
    let right = (part.answer)(&alone);
    part.rules.iter().fold(0, |bits, rule| (bits << 1) | u32::from((rule.without)(&alone) == right))
}

impl Rules for Histories {
    /// The numbers of possible results. Which history has which differs from student to student.
    type Case = [usize; 2];

    const CASES: &[Self::Case] = &[[0, 2], [1, 1], [1, 2]];
    const PARTS: &[Part<Self>] = &[Part {
        questions: &[0, 1],
        answer: |it| it.ordered_by(returns_before),
        rules: &[
            rule("earlier reads count", |it| it.ignoring(|read, asked| read.call < asked.call)),
            rule("later reads count", |it| it.ignoring(|read, asked| read.call > asked.call)),
            rule("real time orders different clients", |it| {
                it.ordered_by(|one, other| returns_before(one, other) && one.client == other.client)
            }),
            rule("what follows a write takes effect after it", |it| {
                it.ordered_by(|one, other| returns_before(one, other) && !writes(one))
            }),
            rule("a read follows an earlier read", |it| {
                it.ordered_by(|one, other| returns_before(one, other) && (writes(one) || writes(other)))
            }),
            rule("a write may be seen before it returns", |it| {
                it.ordered_by(|one, other| {
                    returns_before(one, other) || (!writes(one) && writes(other) && one.end < other.end)
                })
            }),
            rule("a running write need not be seen", |it| {
                it.ordered_by(|one, other| {
                    returns_before(one, other) || (writes(one) && !writes(other) && one.call < other.call)
                })
            }),
            rule("calls don't order overlapping writes", |it| {
                it.ordered_by(|one, other| {
                    returns_before(one, other) || (writes(one) && writes(other) && one.call < other.call)
                })
            }),
            rule("returns don't order overlapping writes", |it| {
                it.ordered_by(|one, other| {
                    returns_before(one, other) || (writes(one) && writes(other) && one.end < other.end)
                })
            }),
        ],
    }];

    fn candidate(random: &mut Random, boxes: Self::Case) -> Option<Self> {
        // Few pairs need every rule, so each new history is tried with all earlier ones.
        let mut drawn: [Vec<(Bars, u32)>; 2] = Default::default();
        for side in [0, 1].repeat(50) {
            let bars = draw_until(random, |random| Some(Bars::candidate(random)).filter(|bars| bars.fits(boxes[side])));
            let unneeded = unneeded_rules(&bars);
            if let Some((partner, _)) = drawn[1 - side].iter().find(|(_, other)| unneeded & other == 0) {
                return Some(Histories(shuffled(random, [bars, partner.clone()])));
            }
            drawn[side].push((bars, unneeded));
        }
        None
    }
}
