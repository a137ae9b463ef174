//! The messages of an election on a ring (Chang and Roberts 1979), by the rules of chapter 4.

mod rules;

use super::circle::graph;
use super::parts::{list, numbers, question, table, whole};
use crate::instance::Instance;
use crate::notation::Notation;
use crate::problem::{Answer, Block, Problem, Question};

/// Nodes, which are identified by their positions in `ids`.
pub(super) struct Ring {
    /// Each node sends to the next.
    ids: Vec<usize>,
    /// The node that begins the first election alone.
    starter: usize,
    /// The nodes that begin the second election together.
    rivals: Vec<usize>,
}

/// The number of messages whose ids are asked for.
const TRACED: usize = 5;

const SETTING: &str = "These nodes elect the highest id with the Chang-Roberts algorithm. Each circle shows a node's \
    id, and its arrow points to its successor. No node crashes, and each link delivers every message once and in \
    order. A node is a participant once it has sent an Election message, and only a participant ever drops one. The \
    winner's Elected message goes all the way round, back to the winner. Each use of a link counts as one message.";

impl Ring {
    /// The ids of all nodes in the order of the ring, beginning at this position.
    fn lap(&self, start: usize) -> impl Iterator<Item = usize> {
        self.ids.iter().copied().cycle().skip(start).take(self.ids.len())
    }

    fn highest(&self) -> usize {
        self.lap(0).max().expect("a ring has nodes")
    }

    /// The number of links from a node to the winner.
    fn approach(&self, start: usize) -> usize {
        self.lap(start).take_while(|id| *id != self.highest()).count()
    }

    /// The ids in the first messages, if a node chooses like this between the id that arrives and its own.
    fn carried(&self, choose: fn(usize, usize) -> usize) -> Answer {
        numbers((1..=TRACED).filter_map(|count| self.lap(self.starter).take(count).reduce(choose)))
    }

    fn total(&self) -> usize {
        self.approach(self.starter) + 2 * self.ids.len()
    }

    /// The number of links that a node's id crosses until it meets a higher one, or is back.
    fn reach(&self, at: usize) -> usize {
        1 + self.lap(at + 1).take_while(|id| *id < self.ids[at]).count()
    }

    /// The nodes that send their own id in the second election. The first message at a node comes from the nearest
    /// rival before it, and has the highest id since there.
    fn candidates(&self) -> Vec<usize> {
        let mut carried = 0;
        let sends_own = |at: &usize| {
            let is_own = self.rivals.contains(at) || self.ids[*at] > carried;
            if is_own {
                carried = self.ids[*at];
            }
            is_own
        };
        (0..self.ids.len()).map(|step| (self.rivals[0] + step) % self.ids.len()).filter(sends_own).collect()
    }

    fn elections(&self, candidates: impl IntoIterator<Item = usize>) -> Answer {
        whole(candidates.into_iter().map(|at| self.reach(at)).sum())
    }

    fn rival_question(&self) -> Question {
        let text = format!(
            "Suppose instead that the nodes {} all begin before any message arrives. How many Election messages are \
             sent? Don't count Elected.",
            list(self.rivals.iter().map(|at| self.ids[*at]))
        );
        let rule = "A node sends its own id if it begins, or if the first id that reaches it is lower. An id travels \
            until it meets a higher node or is back at its own. Add up the last column.";
        let rows = self.candidates().into_iter().map(|at| {
            let reason = if self.rivals.contains(&at) { "begins" } else { "replaces a lower id" };
            let end = self.ids[(at + self.reach(at)) % self.ids.len()];
            [self.ids[at].to_string(), reason.to_owned(), end.to_string(), self.reach(at).to_string()]
        });
        let working = vec![Block::text(rule), table(["id", "its node", "travels to node", "messages"], rows)];
        Question { text, answer: self.elections(self.candidates()), working }
    }
}

impl Instance for Ring {
    fn problem(&self) -> Problem {
        let size = self.ids.len();
        let highest = self.highest();
        let labels: Vec<_> = self.ids.iter().map(usize::to_string).collect();
        let description = format!("A ring in the order {}, and back to {}.", list(&labels), labels[0]);
        let first = format!(
            "Only node {} begins. Which ids do the first {TRACED} Election messages carry, in order?",
            self.ids[self.starter]
        );
        let senders = format!(
            "The senders are {}. Each after the first sends the higher of its own id and the one that it has received.",
            list(self.lap(self.starter).take(TRACED))
        );
        let sum = format!(
            "It takes {} messages to reach node {highest}. Election({highest}) then takes {size} to return to it, and \
             Elected({highest}) takes {size} more.",
            self.approach(self.starter)
        );
        Problem {
            statement: vec![
                Block::text(SETTING),
                graph(description, &labels, (0..size).map(|at| (at, (at + 1) % size))),
            ],
            questions: vec![
                question(first, self.carried(usize::max), [senders]),
                question(
                    "How many messages does that election take in all, including Elected?",
                    whole(self.total()),
                    [sum],
                ),
                self.rival_question(),
            ],
            working: Vec::new(),
        }
    }

    fn notations(&self) -> Vec<Notation> {
        vec![
            Notation::words(["Election", "id", "ids"]),
            Notation::words(["messages", "total", "in all"]),
            Notation::words(["messages", "Election"]),
        ]
    }
}

#[cfg(test)]
mod tests;
