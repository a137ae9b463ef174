//! The rules for the delay and the offset of NTP.

use super::*;
use crate::rules::{Part, Rules, rule};

#[derive(Clone, Copy, Debug)]
pub(in crate::kinds) enum Server {
    Ahead,
    Behind,
    /// The exchanges don't show which clock is ahead.
    Close,
}

impl Exchanges {
    fn of_first(&self, formula: fn([i64; 4]) -> i64) -> Answer {
        Answer::integer(formula(self.0[0]), "ms")
    }

    /// The interval whose ends these two functions choose from those of the two exchanges.
    fn interval(&self, low: fn(i64, i64) -> i64, high: fn(i64, i64) -> i64) -> [i64; 2] {
        let [first, second] = self.0.map(bounds_ms);
        [low(first[0], second[0]), high(first[1], second[1])]
    }
}

impl Rules for Exchanges {
    /// Where the server's clock is.
    type Case = Server;

    const CASES: &[Self::Case] = &[Server::Ahead, Server::Behind, Server::Close];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| it.of_first(|[t1, t2, t3, t4]| t4 - t1 - (t3 - t2)),
            rules: &[
                rule("time at the server is no delay", |it| it.of_first(|[t1, _, _, t4]| t4 - t1)),
                rule("both directions count", |it| it.of_first(|[t1, t2, ..]| t2 - t1)),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| it.of_first(|[t1, t2, t3, t4]| (t2 - t1 + t3 - t4) / 2),
            rules: &[
                rule("the request takes time", |it| it.of_first(|[t1, t2, ..]| t2 - t1)),
                rule("the reply takes time", |it| it.of_first(|[.., t3, t4]| t3 - t4)),
                rule("the sum is halved", |it| it.of_first(|[t1, t2, t3, t4]| t2 - t1 + t3 - t4)),
                rule("the offset is the server's lead", |it| it.of_first(|[t1, t2, t3, t4]| (t1 - t2 + t4 - t3) / 2)),
                rule("time at the server is no delay", |it| it.of_first(|[t1, _, t3, t4]| t3 + (t4 - t1) / 2 - t4)),
            ],
        },
        Part {
            questions: &[2],
            answer: |it| Answer::Numbers(it.interval(i64::max, i64::min).into()),
            rules: &[
                rule("the first exchange counts", |it| Answer::Numbers(bounds_ms(it.0[1]).into())),
                rule("the second exchange counts", |it| Answer::Numbers(bounds_ms(it.0[0]).into())),
                rule("the offset fits both", |it| Answer::Numbers(it.interval(i64::min, i64::max).into())),
                rule("the offset is the server's lead", |it| {
                    let [low, high] = it.interval(i64::max, i64::min);
                    Answer::Numbers(vec![-high, -low])
                }),
                rule("an estimate is not a bound", |it| {
                    let [one, other] = it.0.map(bounds_ms).map(|[low, high]| (low + high) / 2);
                    Answer::Numbers(vec![one.min(other), one.max(other)])
                }),
            ],
        },
    ];

    fn candidate(random: &mut Random, server: Self::Case) -> Option<Self> {
        let (offsets_ms, signs) = match server {
            Server::Ahead => (45..200, [1, 1]),
            Server::Behind => (-200..-45, [-1, -1]),
            Server::Close => (-20..20, [-1, 1]),
        };
        let offset_ms = random.random_range(offsets_ms);
        let exchanges = Exchanges::starting_at(random, [300, 700], offset_ms);
        (exchanges.interval(i64::max, i64::min).map(i64::signum) == signs).then_some(exchanges)
    }
}
