//! The delay and the offset of an NTP exchange (RFC 5905, section 8), and the bounds that two exchanges give.
//!
//! The naive rules forget the time at the server, forget the request's delay, and use only the faster exchange.

mod rules;

use rand::RngExt;
use sim::Random;

use super::parts::{question, table};
use crate::instance::{FirstEdition, Instance, draw_hard};
use crate::notation::Notation;
use crate::problem::{Answer, Block, Problem};

/// The timestamps t₁ to t₄ of two exchanges, in milliseconds.
pub(super) struct Exchanges([[i64; 4]; 2]);

fn bounds_ms([t1, t2, t3, t4]: [i64; 4]) -> [i64; 2] {
    [t3 - t4, t2 - t1]
}

impl Exchanges {
    fn starting_at(random: &mut Random, starts_ms: [i64; 2], offset_ms: i64) -> Self {
        Exchanges(starts_ms.map(|start_ms: i64| {
            let t1 = start_ms + random.random_range(0..100);
            let t2 = t1 + offset_ms + 2 * random.random_range(1..=20);
            let t3 = t2 + random.random_range(2..10);
            [t1, t2, t3, t3 - offset_ms + 2 * random.random_range(1..=20)]
        }))
    }
}

/// A number with a real minus sign.
fn signed(value: i64) -> Answer {
    Answer::integer(value, "")
}

const STATEMENT: &str = "A client makes two NTP exchanges with a server. By its own clock, it sends a request at t₁ \
    and receives the reply at t₄. By the server's clock, the request arrives at t₂ and the reply leaves at t₃. All \
    times are in milliseconds. The offset is how far the server's clock is ahead, and is negative if that clock is \
    behind. It is the same in both exchanges. A message may take any time from 0 upwards.";

impl Instance for Exchanges {
    fn problem(&self) -> Problem {
        let [t1, t2, t3, t4] = self.0[0];
        let [[low, high], [second_low, second_high]] = self.0.map(bounds_ms);
        let rows = self
            .0
            .iter()
            .zip(1..)
            .map(|(&[t1, t2, t3, t4], number)| [number, t1, t2, t3, t4].map(|cell| cell.to_string()));
        let bounds = format!(
            "No delay is negative, so the offset is at least t₃ − t₄ and at most t₂ − t₁. Exchange 1 gives {} to \
             {}, and exchange 2 gives {} to {}. The offset lies in both intervals.",
            signed(low),
            signed(high),
            signed(second_low),
            signed(second_high)
        );
        let questions = vec![
            question(
                "What is the network delay δ of exchange 1, for both directions together?",
                Answer::integer(high - low, "ms"),
                [format!("δ = (t₄ − t₁) − (t₃ − t₂) = ({t4} − {t1}) − ({t3} − {t2}).")],
            ),
            question(
                "Which offset θ does NTP estimate from exchange 1?",
                Answer::integer((low + high) / 2, "ms"),
                [format!("θ = ((t₂ − t₁) + (t₃ − t₄)) / 2 = (({t2} − {t1}) + ({t3} − {t4})) / 2.")],
            ),
            question(
                "Give the smallest and then the greatest offset that fits both exchanges.",
                Answer::Numbers(vec![low.max(second_low), high.min(second_high)]),
                [bounds],
            ),
        ];
        let statement = vec![Block::text(STATEMENT), table(["exchange", "t₁", "t₂", "t₃", "t₄"], rows)];
        Problem { statement, questions, working: Vec::new() }
    }

    fn notations(&self) -> Vec<Notation> {
        let offset = ["θ", "theta", "offset"];
        let range = ["ms", "from", "between", "≤ θ ≤", "<= θ <=", "< θ <", "θ ∈", "θ in"];
        let ends = [["smallest", "min"], ["greatest", "max"]];
        vec![
            Notation::words(["δ", "delta", "d =", "delay", "network delay"]),
            Notation::words(offset),
            Notation::words(offset.into_iter().chain(range)).with_labels(ends).of_a_range(),
        ]
    }
}

impl FirstEdition for Exchanges {
    fn draw(random: &mut Random) -> Self {
        draw_hard(random, |random| {
            let offset_ms: i64 = random.random_range(45..200);
            Some(Exchanges::starting_at(random, [100, 500], offset_ms))
        })
    }

    fn naive_answers(&self) -> Vec<Answer> {
        let [t1, t2, _, t4] = self.0[0];
        let [first, second] = self.0.map(bounds_ms);
        let faster = std::cmp::min_by_key(first, second, |[low, high]| high - low);
        vec![Answer::integer(t4 - t1, "ms"), Answer::integer(t2 - t1, "ms"), Answer::Numbers(faster.into())]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kind::{answers, samples};

    #[test]
    fn the_answers_agree_with_trying_every_offset() {
        for exchanges in samples::<Exchanges>() {
            let delays = |offset: i64| exchanges.0.map(|[t1, t2, t3, t4]| [t2 - offset - t1, t4 + offset - t3]);
            let symmetric = (-300..300).find(|offset| delays(*offset)[0][0] == delays(*offset)[0][1]).unwrap();
            let fitting: Vec<_> =
                (-300..300).filter(|offset| delays(*offset).as_flattened().iter().all(|delay| *delay >= 0)).collect();
            let expected = [
                Answer::integer(delays(symmetric)[0].iter().sum(), "ms"),
                Answer::integer(symmetric, "ms"),
                Answer::Numbers(vec![fitting[0], fitting[fitting.len() - 1]]),
            ];
            assert_eq!(answers(&exchanges), expected);
        }
    }

    /// H3C, *S5820X Configuration Manual*, "Basic work flow of NTP": 10:00:00, 11:00:01, 11:00:02 and 10:00:03.
    #[test]
    fn a_server_is_one_hour_ahead_and_two_seconds_away() {
        let exchanges = Exchanges([[0, 3_601_000, 3_602_000, 3_000]; 2]);
        assert_eq!(answers(&exchanges)[..2], [2_000, 3_600_000].map(|value| Answer::integer(value, "ms")));
    }
}
