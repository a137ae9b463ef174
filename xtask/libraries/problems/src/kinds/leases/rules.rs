//! The rules of leases and of fencing tokens.

use super::*;
use crate::rules::{Part, Rules, rule};

impl Lease {
    /// The end of the lease, if the rates of the two clocks are off by these multiples of the drift.
    fn end(&self, client: i64, service: i64) -> Answer {
        let rate = |factor: i64| 100 + factor * self.drift_percent;
        Answer::integer(self.asked_ms + self.length_ms * rate(client) / rate(service), "ms")
    }

    /// The requests that some earlier request fences off.
    fn refused(&self, fences: impl Fn(usize, usize) -> bool) -> Answer {
        some_of(0..self.requests.len(), capital, |late| (0..late).any(|early| fences(early, late)))
    }

    /// The requests that are refused if only the tokens of these pairs are compared.
    fn comparing(&self, is_compared: impl Fn(usize, usize) -> bool) -> Answer {
        self.refused(|early, late| is_compared(early, late) && self.requests[early].1 > self.requests[late].1)
    }
}

impl Rules for Lease {
    /// The number of requests that are refused.
    type Case = usize;

    const CASES: &[Self::Case] = &[3, 4, 5];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| it.end(-1, 1),
            rules: &[
                rule("the lease may start with the request", |it| Answer::integer(it.granted_ms + it.safe_ms(), "ms")),
                rule("clocks drift", |it| it.end(0, 0)),
                rule("the client's clock may be slow", |it| it.end(0, 1)),
                rule("the service's clock may be fast", |it| it.end(-1, 0)),
                rule("the rates are divided", |it| it.end(-2, 0)),
                rule("the end is rounded down", |it| {
                    let safe_ms = (it.length_ms * (100 - it.drift_percent)) as f64 / (100 + it.drift_percent) as f64;
                    Answer::rounded(it.asked_ms as f64 + safe_ms, 0, "ms")
                }),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| it.comparing(|_, _| true),
            rules: &[
                rule("a read raises the fence", |it| it.comparing(|early, _| it.requests[early].0 == Access::Write)),
                rule("a write raises the fence", |it| it.comparing(|early, _| it.requests[early].0 == Access::Read)),
                rule("a read is checked", |it| it.comparing(|_, late| it.requests[late].0 == Access::Write)),
                rule("a write is checked", |it| it.comparing(|_, late| it.requests[late].0 == Access::Read)),
                rule("the greatest token counts, not the last", |it| it.comparing(|early, late| early + 1 == late)),
                rule("an equal token is accepted", |it| {
                    it.refused(|early, late| it.requests[early].1 >= it.requests[late].1)
                }),
            ],
        },
    ];

    fn candidate(random: &mut Random, refused: Self::Case) -> Option<Self> {
        let mut lease = Some(Lease::any(random)).filter(|lease| Self::PARTS[0].is_fair(lease))?;
        let first_token = lease.requests[0].1;
        Self::PARTS[1].redraw(&mut lease, |it| {
            it.requests = (0..9)
                .map(|at| {
                    (pick(random, &[Access::Read, Access::Write]), first_token + at / 2 + random.random_range(0..4))
                })
                .collect();
            (0..it.requests.len()).filter_map(|at| it.fence(at)).count() == refused
        })?;
        Some(lease)
    }
}
