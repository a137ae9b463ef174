//! Consistent cuts (Chandy and Lamport 1985).
//!
//! The naive rules let no message cross a cut, and roll back only the node that has lost an event.

mod rules;

use rand::RngExt;
use sim::Random;

use super::parts::{list, node, numbers, question, shuffled, some_of, subset, which};
use super::space_time::{Counts, LEGEND, Run, name};
use crate::instance::{FirstEdition, Instance, draw_hard};
use crate::notation::Notation;
use crate::problem::{Answer, Block, Problem};

/// A run, some cuts to judge, and an event that a cut has to leave out.
pub(super) struct Cuts {
    run: Run,
    cuts: Vec<Counts>,
    lost: usize,
}

const NOTATION: &str = "The cut [x, y, z] includes the first x events of n1, the first y events of n2, and the first \
    z events of n3.";

/// The number of cuts that a problem chooses from.
const CUTS: usize = 36;

fn numbered_cut(code: usize) -> Counts {
    [1 + code / 12, 1 + code / 3 % 4, 1 + code % 3]
}

impl Cuts {
    fn includes(&self, cut: Counts, event: usize) -> bool {
        self.run.rank(event) <= cut[self.run.places[event]]
    }

    /// A message that is received in the cut, and sent outside it.
    fn orphan(&self, cut: Counts) -> Option<(usize, usize)> {
        self.run.messages.iter().copied().find(|&(from, to)| self.includes(cut, to) && !self.includes(cut, from))
    }

    fn in_transit(&self, cut: Counts) -> Vec<String> {
        let crossing =
            self.run.messages.iter().filter(|&&(from, to)| self.includes(cut, from) && !self.includes(cut, to));
        crossing.map(|&(from, to)| format!("{} → {}", name(from), name(to))).collect()
    }

    fn choice(&self, test: impl Fn(Counts) -> bool) -> Answer {
        some_of(self.cuts.iter().copied(), |cut| format!("{cut:?}"), test)
    }
}

impl Instance for Cuts {
    fn problem(&self) -> Problem {
        let verdicts = self.cuts.iter().map(|&cut| match self.orphan(cut) {
            Some((from, to)) => format!(
                "{cut:?} includes the receipt {} without its sending {}, so it is not consistent.",
                name(to),
                name(from)
            ),
            None => format!(
                "{cut:?} includes the sending of each of its receipts, so it is consistent. Messages in transit: \
                 {}.",
                list(self.in_transit(cut))
            ),
        });
        let is_lost = |event| event == self.lost || self.run.order.before(self.lost, event);
        let lost = name(self.lost);
        let step = format!(
            "The cut must leave out {lost} and every event that a path from {lost} reaches: {}. It includes all \
             other events.",
            list(which(self.run.places.len(), is_lost).into_iter().map(name))
        );
        let questions = vec![
            question("Which of these cuts are consistent?", self.choice(|cut| self.orphan(cut).is_none()), verdicts),
            question(
                format!("What is the largest consistent cut without the event {lost}? Give x, y and z."),
                numbers(self.run.count(|event| !is_lost(event))),
                [step],
            ),
        ];
        Problem {
            statement: vec![Block::text(format!("{LEGEND} {NOTATION}")), self.run.figure()],
            questions,
            working: Vec::new(),
        }
    }

    fn notations(&self) -> Vec<Notation> {
        let labels = ["x", "y", "z"].into_iter().enumerate().map(|(place, letter)| [letter.to_owned(), node(place)]);
        let events = (0..3).map(|place| self.run.events_of(place).into_iter().map(name).collect());
        vec![Notation::words(["cut", "event", "events"]).with_labels(labels).with_events(events)]
    }
}

impl FirstEdition for Cuts {
    fn draw(random: &mut Random) -> Self {
        draw_hard(random, |random| {
            let run = Run::draw(random);
            let cuts = subset(random, CUTS, 5).into_iter().map(numbered_cut);
            let drawn = Cuts { run, cuts: shuffled(random, cuts), lost: random.random_range(2..7) };
            drawn.choice(|cut| drawn.orphan(cut).is_none()).is_mixed().then_some(drawn)
        })
    }

    fn naive_answers(&self) -> Vec<Answer> {
        let places = &self.run.places;
        vec![
            self.choice(|cut| self.orphan(cut).is_none() && self.in_transit(cut).is_empty()),
            numbers(self.run.count(|event| event < self.lost || places[event] != places[self.lost])),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kind::{answers, samples};
    use crate::kinds::parts::marked;

    #[test]
    fn the_answers_agree_with_a_search_of_all_global_states() {
        for cuts in samples::<Cuts>() {
            let run = &cuts.run;
            let mut states = vec![Vec::new()];
            for event in 0..run.places.len() {
                let needed = which(event, |other| {
                    run.places[other] == run.places[event] || run.messages.contains(&(other, event))
                });
                for state in states.clone() {
                    if needed.iter().all(|other| state.contains(other)) {
                        states.push([state, vec![event]].concat());
                    }
                }
            }
            let counts = |state: &Vec<usize>| run.count(|event| state.contains(&event));
            let largest =
                states.iter().filter(|state| !state.contains(&cuts.lost)).max_by_key(|state| state.len()).unwrap();
            assert_eq!(
                answers(&cuts),
                [cuts.choice(|cut| states.iter().any(|state| counts(state) == cut)), numbers(counts(largest))]
            );
        }
    }

    /// Chandy and Lamport's system with a single token: it may be in the channel, but not at both processes.
    #[test]
    fn a_consistent_cut_has_one_token() {
        let cuts = Cuts { run: Run::new(vec![0, 1], vec![(0, 1)]), cuts: vec![[1, 0, 0], [0, 1, 0]], lost: 0 };
        assert_eq!(marked(&answers(&cuts)[0]), [0]);
    }
}
