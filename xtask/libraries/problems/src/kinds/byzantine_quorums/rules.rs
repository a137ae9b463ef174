//! The rules of Bracha's broadcast, and of the size of a Byzantine quorum.
//!
//! Only one of its two conditions makes n7 send Ready, so a further question asks for the other.

use super::*;
use crate::kinds::parts::whole;
use crate::rules::{Part, Rules, joined, rule};

/// How a student keeps the tallies.
#[derive(Clone, Copy, PartialEq)]
enum Count {
    Right,
    WithRepeats,
    AcrossValues,
    AcrossRounds,
}

const QUORUM: usize = 2 * LIARS + 1;
const ONE_CORRECT: usize = LIARS + 1;

impl Tallies {
    /// The number of the message at which a tally of this round is full, or one more than the last if none ever is.
    fn full_at(&self, count: Count, round: Round, needed: usize) -> usize {
        let mut tallies = [0_u32; 10];
        for (at, message) in self.messages.iter().enumerate() {
            if message.round == round || count == Count::AcrossRounds {
                let tally = &mut tallies[if count == Count::AcrossValues { 0 } else { message.value }];
                *tally |= 1 << if count == Count::WithRepeats { at } else { message.sender };
                if message.round == round && tally.count_ones() as usize >= needed {
                    return at + 1;
                }
            }
        }
        self.messages.len() + 1
    }

    /// When the first reason to send Ready holds, and when both do.
    fn reasons(&self, count: Count, echoes: usize, readies: usize) -> [usize; 2] {
        let by_echo = self.full_at(count, Round::Echo, echoes);
        let by_ready = self.full_at(count, Round::Ready, readies);
        [by_echo.min(by_ready), by_echo.max(by_ready)]
    }

    fn sending(&self, count: Count) -> Answer {
        whole(self.reasons(count, QUORUM, ONE_CORRECT)[0])
    }

    fn delivery(&self, count: Count, needed: usize) -> Answer {
        whole(self.full_at(count, Round::Ready, needed))
    }

    fn with_thresholds(&self, echoes: usize, readies: usize) -> Answer {
        joined(self.reasons(Count::Right, echoes, readies).map(whole))
    }
}

/// Two nodes lie: both may repeat their messages, and the second supports another value.
fn draw_messages(random: &mut Random, leading_echoes: usize) -> Vec<Message> {
    let peers = shuffled(random, 0..6);
    let values = shuffled(random, 1..=9);
    let [echoes, readies] = [Round::Echo, Round::Ready].map(|round| {
        let senders = [0, 0, 1, 2, 3, 4, 5, pick(random, &[0, 1]), pick(random, &[0, 1])];
        shuffled(random, senders.map(|at| Message { round, sender: peers[at], value: values[usize::from(at == 1)] }))
    });
    [&echoes[..leading_echoes], &shuffled(random, [&echoes[leading_echoes..], &readies].concat())].concat()
}

impl Rules for Tallies {
    /// The round of the message at which n7 sends Ready.
    type Case = Round;

    const CASES: &[Self::Case] = &[Round::Echo, Round::Ready];
    const PARTS: &[Part<Self>] = &[
        Part {
            questions: &[0],
            answer: |it| it.sending(Count::Right),
            rules: &[
                rule("a sender counts once", |it| it.sending(Count::WithRepeats)),
                rule("each value has its tally", |it| it.sending(Count::AcrossValues)),
                rule("each round has its tally", |it| it.sending(Count::AcrossRounds)),
            ],
        },
        Part {
            questions: &[1],
            answer: |it| it.delivery(Count::Right, QUORUM),
            rules: &[
                rule("a sender counts once", |it| it.delivery(Count::WithRepeats, QUORUM)),
                rule("each value has its tally", |it| it.delivery(Count::AcrossValues, QUORUM)),
                rule("each round has its tally", |it| it.delivery(Count::AcrossRounds, QUORUM)),
                rule("a majority is not enough", |it| it.delivery(Count::Right, QUORUM - 1)),
                rule("it does not wait for every Ready", |it| {
                    whole(it.messages.iter().rposition(|message| message.round == Round::Ready).map_or(0, |at| at + 1))
                }),
            ],
        },
        Part {
            questions: &[2],
            answer: |it| whole((it.size + it.faults) / 2 + 1),
            rules: &[
                rule("the size of the system counts", |it| whole(2 * it.faults + 1)),
                rule("a shared node may lie", |it| whole(it.size / 2 + 1)),
                rule("f shared nodes are not enough", |it| whole((it.size + it.faults).div_ceil(2))),
                rule("not all correct nodes are needed", |it| whole(it.size - it.faults)),
                rule("the number of liars counts", |it| whole(2 * it.size / 3 + 1)),
            ],
        },
        Part {
            questions: &[0, 3],
            answer: |it| it.with_thresholds(QUORUM, ONE_CORRECT),
            rules: &[
                rule("Echo messages lead to Ready", |it| it.with_thresholds(usize::MAX, ONE_CORRECT)),
                rule("Ready messages lead to Ready", |it| it.with_thresholds(QUORUM, usize::MAX)),
                rule("Echo from a majority is not enough", |it| it.with_thresholds(QUORUM - 1, ONE_CORRECT)),
                rule("Ready from f nodes is not enough", |it| it.with_thresholds(QUORUM, LIARS)),
                rule("Ready from f + 1 nodes is enough", |it| it.with_thresholds(QUORUM, QUORUM)),
            ],
        },
    ];

    fn candidate(random: &mut Random, reason: Self::Case) -> Option<Self> {
        let mut tallies = Tallies { messages: Vec::new(), size: 0, faults: 0, asks_for_both_reasons: true };
        Self::PARTS[2].redraw(&mut tallies, |it| {
            it.faults = random.random_range(2..=7);
            it.size = 3 * it.faults + random.random_range(2..=14);
            true
        })?;
        // Left to chance, the last message but one would cause half of the deliveries.
        let latest_delivery = pick(random, &[15, 16, 17, 17]);
        let leading_echoes = random.random_range(3..=6);
        Self::PARTS[0].redraw(&mut tallies, |it| {
            it.messages = draw_messages(random, leading_echoes);
            it.full_at(Count::Right, Round::Ready, QUORUM) <= latest_delivery
                && it.messages[it.reasons(Count::Right, QUORUM, ONE_CORRECT)[0] - 1].round == reason
                && Self::PARTS[1].is_fair(it)
        })?;
        Some(tallies)
    }
}
