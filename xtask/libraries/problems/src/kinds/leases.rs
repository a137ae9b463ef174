//! The end of a lease under clock drift, and fencing tokens.
//!
//! The naive rules count the lease from the arrival of the grant, and let only writes raise the fence.

mod rules;

use rand::RngExt;
use sim::Random;

use super::parts::{capital, pick, question, some_of, table};
use crate::instance::{FirstEdition, Instance, draw_hard};
use crate::notation::Notation;
use crate::problem::{Answer, Block, Problem, Question};

/// One grant of a lease, and the requests that reach a storage, each with its token.
pub(super) struct Lease {
    length_ms: i64,
    drift_percent: i64,
    asked_ms: i64,
    granted_ms: i64,
    requests: Vec<(Access, u32)>,
}

#[derive(Clone, Copy, PartialEq)]
enum Access {
    Read,
    Write,
}

impl Lease {
    fn any(random: &mut Random) -> Self {
        let asked_ms = 100 * random.random_range(10..90);
        let first_token: u32 = random.random_range(10..80);
        let requests = (0..7)
            .map(|at| (pick(random, &[Access::Read, Access::Write]), first_token + at / 2 + random.random_range(0..3)))
            .collect();
        Lease {
            length_ms: 1000 * random.random_range(3..=20),
            drift_percent: random.random_range(1..=5),
            asked_ms,
            granted_ms: asked_ms + 10 * random.random_range(5..60),
            requests,
        }
    }

    fn safe_ms(&self) -> i64 {
        self.length_ms * (100 - self.drift_percent) / (100 + self.drift_percent)
    }

    /// The earlier request with the greatest token, if that token is greater than this request's.
    fn fence(&self, at: usize) -> Option<u32> {
        self.requests[..at].iter().map(|(_, token)| *token).max().filter(|token| *token > self.requests[at].1)
    }

    fn drift_question(&self) -> Question {
        let Lease { length_ms, drift_percent, asked_ms, granted_ms, .. } = *self;
        let text = format!(
            "By its own clock, a client asks for the lease at {asked_ms} ms and receives the grant at {granted_ms} \
             ms. Up to which reading of its clock can it be sure that it holds the lease? Round down to a whole \
             millisecond."
        );
        let step = format!(
            "At worst, the service starts to count as soon as the request is sent, its clock is fast, and the \
             client's clock is slow. The client may then count {length_ms} × {} / {} ms, or {2} ms after rounding \
             down. It stops at {asked_ms} + {2}.",
            100 - drift_percent,
            100 + drift_percent,
            self.safe_ms()
        );
        question(text, Answer::integer(asked_ms + self.safe_ms(), "ms"), [step])
    }
}

impl Instance for Lease {
    fn problem(&self) -> Problem {
        let lease = format!(
            "A lock service grants leases that last {} ms by its own clock. Every clock may run up to {} % faster or \
             slower than true time. Nothing is known about the delays of messages.",
            self.length_ms, self.drift_percent
        );
        let storage = "Each grant carries a fencing token, which its holder sends with all its requests. A storage \
            checks and records the tokens of both reads and writes. It has seen no token yet, and then these \
            requests arrive, from top to bottom.";
        let rows = self.requests.iter().enumerate().map(|(at, (access, token))| {
            [capital(at), if *access == Access::Read { "read" } else { "write" }.to_owned(), token.to_string()]
        });
        let all = 0..self.requests.len();
        let refusals = all.clone().filter_map(|at| {
            self.fence(at).map(|fence| {
                format!(
                    "{} has the token {}, but the storage has already seen {fence}.",
                    capital(at),
                    self.requests[at].1
                )
            })
        });
        let steps =
            refusals.chain(["Every other token is at least as great as all before it, and is accepted.".to_owned()]);
        Problem {
            statement: vec![Block::text(lease), Block::text(storage), table(["request", "operation", "token"], rows)],
            questions: vec![
                self.drift_question(),
                question(
                    "Which requests does the storage refuse?",
                    some_of(all, capital, |at| self.fence(at).is_some()),
                    steps,
                ),
            ],
            working: Vec::new(),
        }
    }

    fn notations(&self) -> Vec<Notation> {
        vec![Notation::words(["until", "up to"])]
    }
}

impl FirstEdition for Lease {
    fn draw(random: &mut Random) -> Self {
        draw_hard(random, |random| Some(Lease::any(random)))
    }

    fn naive_answers(&self) -> Vec<Answer> {
        let is_refused = |at: usize| {
            self.requests[..at].iter().any(|&(access, token)| access == Access::Write && token > self.requests[at].1)
        };
        vec![
            Answer::integer(self.granted_ms + self.safe_ms(), "ms"),
            some_of(0..self.requests.len(), capital, is_refused),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kind::{answers, samples};
    use crate::kinds::parts::{list, marked};

    #[test]
    fn the_answers_agree_with_trying_all_clock_rates_and_running_the_storage() {
        for lease in samples::<Lease>() {
            let rates = || 100 - lease.drift_percent..=100 + lease.drift_percent;
            let mut end_ms = i64::MAX;
            for start_ms in (lease.asked_ms..=lease.granted_ms).step_by(10) {
                for (client, service) in rates().flat_map(|client| rates().map(move |service| (client, service))) {
                    end_ms = end_ms.min(start_ms + lease.length_ms * client / service);
                }
            }
            let mut stored = 0;
            let mut refused = Vec::new();
            for (at, &(_, token)) in lease.requests.iter().enumerate() {
                if token < stored { refused.push(at) } else { stored = token }
            }
            assert_eq!(answers(&lease)[0], Answer::integer(end_ms, "ms"));
            assert_eq!(marked(&answers(&lease)[1]), refused);
        }
    }

    /// The tokens are from Kleppmann, *Designing Data-Intensive Applications*, figure 8-5. The lease is from chapter 4.
    #[test]
    fn token_33_is_refused_after_token_34() {
        let lease = Lease {
            length_ms: 5000,
            drift_percent: 2,
            asked_ms: 1000,
            granted_ms: 1100,
            requests: vec![(Access::Write, 34), (Access::Write, 33)],
        };
        assert_eq!(list(answers(&lease)), "5803 ms, B");
    }
}
