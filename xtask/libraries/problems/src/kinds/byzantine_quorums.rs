//! The tallies of Bracha's broadcast (Bracha 1987), and the size of a Byzantine quorum.
//!
//! The naive rules count messages instead of senders, and take 2f + 1 as a quorum for any n.

mod rules;

use std::collections::BTreeSet;

use rand::RngExt;
use sim::Random;

use super::parts::{node, nodes, pick, question, shuffled};
use crate::instance::{FirstEdition, Instance, draw_hard};
use crate::notation::Notation;
use crate::problem::{Answer, Block, Problem, Question};

/// The f of the broadcast, which has seven nodes.
const LIARS: usize = 2;

/// The messages that n7 receives, and the n and f of another system.
pub(super) struct Tallies {
    messages: Vec<Message>,
    size: usize,
    faults: usize,
    /// Whether it also asks when the second reason to send Ready holds. The first edition does not.
    asks_for_both_reasons: bool,
}

#[derive(Clone, Copy, PartialEq)]
struct Message {
    round: Round,
    sender: usize,
    value: usize,
}

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Round {
    Echo,
    Ready,
}

impl Message {
    fn name(&self) -> String {
        format!("{:?}({}) from {}", self.round, self.value, node(self.sender))
    }
}

/// The senders of the messages that have the round and the value of the last one, with repetitions.
fn alike(messages: &[Message]) -> Vec<usize> {
    let last = messages[messages.len() - 1];
    messages
        .iter()
        .filter(|message| (message.round, message.value) == (last.round, last.value))
        .map(|message| message.sender)
        .collect()
}

fn senders(messages: &[Message]) -> Vec<usize> {
    BTreeSet::from_iter(alike(messages)).into_iter().collect()
}

impl Tallies {
    /// The number of the first message of this round that has enough votes.
    fn reaches(&self, votes: fn(&[Message]) -> Vec<usize>, round: Round, needed: usize) -> Option<usize> {
        (1..=self.messages.len())
            .find(|&end| self.messages[end - 1].round == round && votes(&self.messages[..end]).len() >= needed)
    }

    /// The numbers of the messages at which n7 sends Ready, and at which it delivers.
    fn moments(&self, votes: fn(&[Message]) -> Vec<usize>) -> [usize; 2] {
        let reaches = |round, needed| self.reaches(votes, round, needed);
        let ready = reaches(Round::Echo, 2 * LIARS + 1).into_iter().chain(reaches(Round::Ready, LIARS + 1)).min();
        [ready, reaches(Round::Ready, 2 * LIARS + 1)].map(|moment| moment.expect("five nodes send Ready for one value"))
    }

    fn tally(&self, number: usize) -> String {
        let Message { round, value, .. } = self.messages[number - 1];
        format!(
            "That first holds at message {number}, with {round:?}({value}) from {}.",
            nodes(&senders(&self.messages[..number]))
        )
    }

    fn second_reason_question(&self) -> Question {
        let moment =
            self.reaches(senders, Round::Echo, 2 * LIARS + 1).max(self.reaches(senders, Round::Ready, LIARS + 1));
        let moment = moment.expect("five nodes send Ready for one value");
        question(
            "Go back to the list. Either of two conditions lets n7 send Ready. At which message do both hold for the \
             first time? Give its position in the list.",
            Answer::integer(moment as i64, ""),
            [format!("It needs both Echo from 5 nodes and Ready from 3 nodes. {}", self.tally(moment))],
        )
    }

    fn quorum_question(&self) -> Question {
        let Tallies { size, faults, .. } = *self;
        question(
            format!(
                "Another system has {size} nodes, of which up to {faults} lie. What is the smallest q for which any \
                 two sets of q nodes are sure to share a correct node?"
            ),
            Answer::integer(((size + faults) / 2 + 1) as i64, ""),
            [format!(
                "Two such sets may share as few as 2q − {size} nodes. That must be more than {faults}, so 2q > {}.",
                size + faults
            )],
        )
    }
}

impl Instance for Tallies {
    fn problem(&self) -> Problem {
        let setting = "Seven nodes run Bracha's reliable broadcast, and up to f = 2 of them lie. The correct node n7 \
            receives these messages of one broadcast, in this order. Its messages to itself arrive only after all of \
            these, and don't count until then.";
        let messages = self.messages.iter().map(Message::name);
        let [ready, delivery] = self.moments(senders);
        let mut questions = vec![
            question(
                "At which message does n7 send Ready? Give its position in the list.",
                Answer::integer(ready as i64, ""),
                [format!("It needs Echo from 2f + 1 = 5 nodes, or Ready from f + 1 = 3 nodes. {}", self.tally(ready))],
            ),
            question(
                "At which message does n7 deliver a value? Give its position in the list.",
                Answer::integer(delivery as i64, ""),
                [format!("It needs Ready from 2f + 1 = 5 nodes. {}", self.tally(delivery))],
            ),
            self.quorum_question(),
        ];
        questions.extend(self.asks_for_both_reasons.then(|| self.second_reason_question()));
        Problem {
            statement: vec![Block::text(setting), Block::Steps(messages.collect())],
            questions,
            working: vec![Block::text(
                "n7 keeps a tally for each kind of message and each value, and counts each sender only once.",
            )],
        }
    }

    fn notations(&self) -> Vec<Notation> {
        // The text of a message that arrives twice does not say which of the two is meant.
        let is_unique = |message: &Message| self.messages.iter().filter(|other| *other == message).count() == 1;
        let names = self.messages.iter().zip(1..).filter(|(message, _)| is_unique(message));
        let position = Notation::words(["message", "position", "number", "#", "st", "nd", "rd", "th"])
            .with_names(names.map(|(message, position)| (message.name(), position)));
        vec![position.clone(), position.clone(), Notation::words(["q", "nodes"]), position]
    }
}

impl FirstEdition for Tallies {
    fn draw(random: &mut Random) -> Self {
        // Left to chance, the last message would nearly always cause the delivery.
        let wanted = pick(random, &[(Round::Ready, 11), (Round::Ready, 12), (Round::Echo, 13), (Round::Echo, 14)]);
        draw_hard(random, |random| {
            // The first two of these nodes lie: one repeats its messages, and the other supports another value.
            let peers = shuffled(random, 0..6);
            let values = shuffled(random, 1..=9);
            let [echoes, readies] = [Round::Echo, Round::Ready].map(|round| {
                shuffled(
                    random,
                    [0, 0, 1, 2, 3, 4, 5].map(|at| Message {
                        round,
                        sender: peers[at],
                        value: values[usize::from(at == 1)],
                    }),
                )
            });
            let rest = shuffled(random, [&echoes[4..], &readies].concat());
            let faults = random.random_range(2..=5);
            let tallies = Tallies {
                messages: [&echoes[..4], &rest].concat(),
                faults,
                asks_for_both_reasons: false,
                size: 3 * faults + random.random_range(2..=8),
            };
            let [ready, delivery] = tallies.moments(senders);
            ((tallies.messages[ready - 1].round, delivery) == wanted).then_some(tallies)
        })
    }

    fn naive_answers(&self) -> Vec<Answer> {
        let [ready, delivery] = self.moments(alike);
        [ready, delivery, 2 * self.faults + 1].map(|value| Answer::integer(value as i64, "")).into()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kind::{answers, samples};
    use crate::kinds::parts::subsets;

    #[test]
    fn the_answers_agree_with_a_search_for_a_quorum_after_every_message() {
        let sets: Vec<_> = subsets(6).collect();
        for tallies in samples::<Tallies>() {
            let has = |end: usize, round, size| {
                sets.iter().filter(|set| set.len() == size).any(|set| {
                    (1..=9).any(|value| {
                        set.iter().all(|&sender| tallies.messages[..end].contains(&Message { round, sender, value }))
                    })
                })
            };
            let ready = (1..).find(|&end| has(end, Round::Echo, 5) || has(end, Round::Ready, 3));
            let delivery = (1..).find(|&end| has(end, Round::Ready, 5));
            let quorum = (1..)
                .find(|&q| (0..q).filter(|at| (tallies.size - q..tallies.size).contains(at)).count() > tallies.faults);
            let both = (1..).find(|&end| has(end, Round::Echo, 5) && has(end, Round::Ready, 3));
            let expected = [ready, delivery, quorum, both].map(|value| Answer::integer(value.unwrap() as i64, ""));
            assert_eq!(answers(&tallies), expected[..3 + usize::from(tallies.asks_for_both_reasons)]);
        }
    }

    /// Castro and Liskov 1999: with 3f + 1 replicas, a quorum has 2f + 1.
    #[test]
    fn the_quorums_of_pbft_are_the_smallest_possible() {
        for (size, faults, quorum) in [(4, 1, 3), (7, 2, 5)] {
            assert_eq!(
                Tallies { messages: Vec::new(), size, faults, asks_for_both_reasons: false }.quorum_question().answer,
                Answer::integer(quorum, "")
            );
        }
    }
}
