//! Lamport and vector timestamps on a space-time diagram.
//!
//! The naive rules don't count a receipt, take all that is further left as known, and order events by Lamport time.

mod rules;

use rand::RngExt;
use sim::Random;

use super::parts::{list, node, numbers, question, shuffled, some_of, table, which};
use super::space_time::{Counts, EVENTS, LEGEND, Run, name};
use crate::instance::{FirstEdition, Instance, draw_hard};
use crate::notation::Notation;
use crate::problem::{Answer, Block, Problem, Question};

/// A run, and the event that each question asks about.
pub(super) struct Clocks {
    run: Run,
    asked: [usize; 3],
}

const RULES: &str = "All clocks start at 0. Every event, including a sending or a receipt, adds 1 to its node's \
    count. A message carries the timestamp of its sending, and a receipt takes the maximum before it adds 1.";

impl Clocks {
    fn sending(&self, event: usize) -> Option<usize> {
        self.run.messages.iter().find(|(_, to)| *to == event).map(|(from, _)| *from)
    }

    /// The Lamport timestamps, if a receipt has to exceed its message by `step`.
    fn lamport(&self, step: usize) -> Vec<usize> {
        let mut clocks = [0_usize; 3];
        let mut times = Vec::new();
        for (event, &place) in self.run.places.iter().enumerate() {
            clocks[place] = (clocks[place] + 1).max(self.sending(event).map_or(0, |from| times[from] + step));
            times.push(clocks[place]);
        }
        times
    }

    fn vector(&self, event: usize) -> Counts {
        self.run.count(|other| other == event || self.run.order.before(other, event))
    }

    fn others(&self, test: impl Fn(usize) -> bool) -> Answer {
        some_of(which(self.run.places.len(), |event| event != self.asked[2]), name, test)
    }

    fn concurrency_question(&self) -> Question {
        let event = self.asked[2];
        let order = &self.run.order;
        let before = list(which(order.len(), |other| order.before(other, event)).into_iter().map(name));
        let after = list(which(order.len(), |other| order.before(event, other)).into_iter().map(name));
        let step = format!(
            "Compare each vector with {:?}. Events with no greater entry happened before: {before}. Events with no \
             smaller entry happened after: {after}. All others are concurrent.",
            self.vector(event)
        );
        question(
            format!("Which events are concurrent with {}?", name(event)),
            self.others(|other| order.concurrent(event, other)),
            [step],
        )
    }
}

impl Instance for Clocks {
    fn problem(&self) -> Problem {
        let [first, second, _] = self.asked;
        let times = self.lamport(1);
        let rows = self.run.places.iter().enumerate().map(|(event, &place)| {
            [
                name(event),
                node(place),
                self.sending(event).map(name).unwrap_or_default(),
                times[event].to_string(),
                format!("{:?}", self.vector(event)),
            ]
        });
        let past = |event| which(times.len(), |other| self.run.order.before(other, event));
        let greatest = past(first).into_iter().map(|event| times[event]).max().unwrap_or(0);
        let lamport = format!(
            "The greatest timestamp that its node has had or received until then is {greatest}, and the event adds \
             1."
        );
        let vector = format!(
            "The vector counts, node by node, the event itself and those that happened before it: {}.",
            list(past(second).into_iter().map(name))
        );
        Problem {
            statement: vec![Block::text(format!("{LEGEND} {RULES}")), self.run.figure()],
            questions: vec![
                question(
                    format!("What is the Lamport timestamp of {}?", name(first)),
                    Answer::integer(times[first] as i64, ""),
                    [lamport],
                ),
                question(
                    format!("What is the vector timestamp of {}, in the order n1, n2, n3?", name(second)),
                    numbers(self.vector(second)),
                    [vector],
                ),
                self.concurrency_question(),
            ],
            working: vec![table(["event", "node", "receives from", "Lamport", "vector"], rows)],
        }
    }

    fn notations(&self) -> Vec<Notation> {
        let [first, second, _] = self.asked.map(name);
        vec![
            Notation::words([&first, &format!("L({first})"), &format!("C({first})"), "Lamport", "timestamp"]),
            Notation::words([&second, &format!("V({second})"), "vector", "timestamp"])
                .for_each("node", (0..3).map(node)),
        ]
    }
}

impl FirstEdition for Clocks {
    fn draw(random: &mut Random) -> Self {
        draw_hard(random, |random| {
            let late = shuffled(random, EVENTS - 3..EVENTS);
            let clocks = Clocks { run: Run::draw(random), asked: [late[0], late[1], random.random_range(3..8)] };
            let depends_on_every_node = !clocks.vector(late[1]).contains(&0);
            depends_on_every_node.then_some(clocks)
        })
    }

    fn naive_answers(&self) -> Vec<Answer> {
        let [first, second, third] = self.asked;
        let times = self.lamport(1);
        vec![
            Answer::integer(self.lamport(0)[first] as i64, ""),
            numbers(self.run.count(|event| event <= second)),
            self.others(|event| times[event] == times[third]),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kind::{answers, samples};

    /// The number of events on the longest path between two events, if there is a path.
    fn longest(run: &Run, from: usize, to: usize) -> Option<i64> {
        if from == to {
            return Some(1);
        }
        let next = (from + 1..=to)
            .filter(|&next| run.places[next] == run.places[from] || run.messages.contains(&(from, next)));
        next.filter_map(|next| longest(run, next, to)).max().map(|length| length + 1)
    }

    #[test]
    fn the_answers_agree_with_a_search_of_all_paths() {
        for clocks in samples::<Clocks>() {
            let [first, second, third] = clocks.asked;
            let path = |from, to| longest(&clocks.run, from, to);
            let expected = [
                Answer::integer((0..EVENTS).filter_map(|from| path(from, first)).max().unwrap(), ""),
                numbers(clocks.run.count(|from| path(from, second).is_some())),
                clocks.others(|other| path(other, third).or(path(third, other)).is_none()),
            ];
            assert_eq!(answers(&clocks), expected);
        }
    }

    /// Coulouris et al., *Distributed Systems: Concepts and Design*: the events a to f at three processes.
    #[test]
    fn the_six_events_of_coulouris_get_their_timestamps() {
        let clocks = Clocks { run: Run::new(vec![0, 0, 1, 1, 2, 2], vec![(1, 2), (3, 5)]), asked: [5, 5, 1] };
        assert_eq!(answers(&clocks).iter().map(Answer::to_string).collect::<Vec<_>>(), ["5", "2, 2, 2", "e"]);
    }
}
