//! Merges of a PN-counter and of an observed-remove set (Shapiro et al. 2011).
//!
//! The naive rules add the values of two counters, and let the last update of an element win.

mod rules;

use std::collections::BTreeSet;

use sim::Random;

use super::parts::{list, node, pick, shuffled, some_of, table};
use crate::instance::{FirstEdition, Instance, draw_until};
use crate::notation::Notation;
use crate::problem::{Answer, Block, Problem, Question};

/// A run of a counter and a run of a set, each on three replicas.
pub(super) struct Merges {
    counter: Vec<Step<i64>>,
    set: Vec<Step<Change>>,
}

#[derive(Clone, Copy)]
enum Step<U> {
    Update(usize, U),
    Merge { into: usize, from: usize },
}

/// An update of the element at this index of [`ELEMENTS`].
#[derive(Clone, Copy, PartialEq)]
enum Change {
    Add(usize),
    Remove(usize),
}

const ELEMENTS: [&str; 3] = ["ann", "bob", "eve"];

/// The totals that each replica has added and subtracted.
#[derive(Clone, Default)]
struct Counter {
    added: [i64; 3],
    subtracted: [i64; 3],
}

/// Pairs of an element and a tag. The tag is the number of the step that added the element.
#[derive(Clone)]
struct Set {
    added: BTreeSet<(usize, usize)>,
    removed: BTreeSet<(usize, usize)>,
}

impl<U: Copy> Step<U> {
    fn replica(&self) -> usize {
        match *self {
            Step::Update(replica, _) | Step::Merge { into: replica, .. } => replica,
        }
    }

    fn words(&self, update: impl Fn(U) -> String) -> String {
        match *self {
            Step::Update(replica, change) => format!("{} {}.", node(replica), update(change)),
            Step::Merge { into, from } => format!("{} receives the state of {}.", node(into), node(from)),
        }
    }
}

/// Five updates and two merges in any order, and then two merges that bring everything to n1.
fn script<U>(random: &mut Random, updates: [U; 5]) -> Vec<Step<U>> {
    let mut updates = shuffled(random, updates);
    let is_merge = shuffled(random, [true, true, false, false, false]);
    let steps = [false, false].into_iter().chain(is_merge).map(|is_merge| {
        let replicas = shuffled(random, 0..3);
        if is_merge {
            Step::Merge { into: replicas[0], from: replicas[1] }
        } else {
            Step::Update(replicas[0], updates.remove(0))
        }
    });
    steps.chain([1, 2].map(|from| Step::Merge { into: 0, from })).collect()
}

/// After each step, the state of the replica that took it. `update` also gets the replica and the step's number.
fn trace<U: Copy, S: Clone>(
    steps: &[Step<U>],
    initial: S,
    update: impl Fn(&mut S, usize, usize, U),
    join: impl Fn(&mut S, S),
) -> Vec<S> {
    let mut states = vec![initial; 3];
    let take = |(step, number): (&Step<U>, usize)| {
        match *step {
            Step::Update(replica, change) => update(&mut states[replica], replica, number, change),
            Step::Merge { into, from } => {
                let received = states[from].clone();
                join(&mut states[into], received);
            }
        }
        states[step.replica()].clone()
    };
    steps.iter().zip(1..).map(take).collect()
}

fn elements(test: impl Fn(usize) -> bool) -> Answer {
    some_of(0..3, |element: usize| ELEMENTS[element].to_owned(), test)
}

fn tagged<'a>(pairs: impl Iterator<Item = &'a (usize, usize)>) -> String {
    list(pairs.map(|(element, tag)| format!("{}#{tag}", ELEMENTS[*element])))
}

impl Merges {
    fn counters(&self) -> Vec<Counter> {
        let update = |state: &mut Counter, replica: usize, _, amount: i64| {
            state.added[replica] += amount.max(0);
            state.subtracted[replica] -= amount.min(0);
        };
        trace(&self.counter, Counter::default(), update, |state, other| {
            state.added = [0, 1, 2].map(|at| state.added[at].max(other.added[at]));
            state.subtracted = [0, 1, 2].map(|at| state.subtracted[at].max(other.subtracted[at]));
        })
    }

    fn sets(&self) -> Vec<Set> {
        let initial = Set { added: (0..3).map(|element| (element, 0)).collect(), removed: BTreeSet::new() };
        let update = |state: &mut Set, _, tag, change| match change {
            Change::Add(element) => {
                state.added.insert((element, tag));
            }
            Change::Remove(element) => state.removed.extend(state.added.iter().filter(|pair| pair.0 == element)),
        };
        trace(&self.set, initial, update, |state, other| {
            state.added.extend(other.added);
            state.removed.extend(other.removed);
        })
    }

    /// The replicas that take the last two steps of the counter.
    fn asked_replicas(&self) -> [String; 2] {
        [2, 1].map(|back| node(self.counter[self.counter.len() - back].replica()))
    }

    /// The values after the last two steps.
    fn counter_answer(&self) -> Answer {
        let values = self
            .counters()
            .into_iter()
            .map(|state| state.added.iter().sum::<i64>() - state.subtracted.iter().sum::<i64>());
        Answer::Numbers(values.skip(self.counter.len() - 2).collect())
    }

    fn set_answer(&self) -> Answer {
        let last = self.sets().pop().expect("a run has steps");
        elements(|element| last.added.difference(&last.removed).any(|pair| pair.0 == element))
    }

    fn counter_question(&self) -> Question {
        let rows = self.counters().into_iter().enumerate().map(|(at, state)| {
            [
                (at + 1).to_string(),
                node(self.counter[at].replica()),
                format!("{:?}", state.added),
                format!("{:?}", state.subtracted),
            ]
        });
        let rule = "The join takes the greater of each pair of entries. The value is the sum of the first vector \
            minus the sum of the second.";
        let last = self.counter.len();
        let [first, second] = self.asked_replicas();
        let elsewhere = if first == second { String::new() } else { format!("at {second} ") };
        Question {
            text: format!(
                "Give the value of the counter at {first} after step {}, and {elsewhere}after step {last}.",
                last - 1
            ),
            answer: self.counter_answer(),
            working: vec![Block::text(rule), table(["step", "replica", "added", "subtracted"], rows)],
        }
    }

    fn set_question(&self) -> Question {
        let rows = self.sets().into_iter().enumerate().map(|(at, state)| {
            [
                (at + 1).to_string(),
                node(self.set[at].replica()),
                tagged(state.added.difference(&state.removed)),
                tagged(state.removed.iter()),
            ]
        });
        let rule = "Tag each addition with its step, and the initial elements with 0. The join keeps the additions \
            and the cancellations of both states. An element is in the set if one of its tags is not cancelled.";
        Question {
            text: "Which elements are in the set at n1 in the end?".to_owned(),
            answer: self.set_answer(),
            working: vec![Block::text(rule), table(["step", "replica", "present", "cancelled"], rows)],
        }
    }
}

impl Instance for Merges {
    fn problem(&self) -> Problem {
        let setting = "The table shows two separate runs of state-based CRDTs on three replicas. A replica that \
            receives the current state of another joins it with its own, and the sender learns nothing.";
        let types = "The PN-counter starts at 0. Its state says how much each replica has added, and how much each \
            has subtracted. The observed-remove set (OR-set) starts with ann, bob and eve at all replicas. Each \
            addition gets a new tag, even if the element is present. A removal cancels the tags of the element that \
            its replica knows of.";
        let count = |amount: i64| format!("{} {}", if amount < 0 { "subtracts" } else { "adds" }, amount.abs());
        let change = |change: Change| match change {
            Change::Add(element) => format!("adds {}", ELEMENTS[element]),
            Change::Remove(element) => format!("removes {}", ELEMENTS[element]),
        };
        let rows = self
            .counter
            .iter()
            .zip(&self.set)
            .enumerate()
            .map(|(at, (counter, set))| [(at + 1).to_string(), counter.words(count), set.words(change)]);
        Problem {
            statement: vec![
                Block::text(setting),
                Block::text(types),
                table(["step", "run of the counter", "run of the set"], rows),
            ],
            questions: vec![self.counter_question(), self.set_question()],
            working: Vec::new(),
        }
    }

    fn notations(&self) -> Vec<Notation> {
        let last = self.counter.len();
        let [first, second] = self.asked_replicas();
        if first == second {
            return vec![Notation::words([&first, "counter", "value", "after"]).for_each("step", [last - 1, last])];
        }
        let labels = [(first, last - 1), (second, last)].map(|(replica, step)| {
            [format!("step {step}"), step.to_string(), format!("{replica} after step {step}"), replica]
        });
        vec![Notation::words(["counter", "value", "after"]).with_labels(labels)]
    }
}

impl FirstEdition for Merges {
    fn draw(random: &mut Random) -> Self {
        draw_until(random, |random| {
            let amounts = std::array::from_fn(|_| pick(random, &[-3, -2, -1, 4, 5, 6, 7, 8, 9]));
            let counter = script(random, amounts);
            let names = shuffled(random, 0..3);
            let [one, other, third] = [0, 1, 2].map(|at| names[at]);
            let extra = pick(random, &[Change::Add(third), Change::Remove(third)]);
            let set = script(
                random,
                [Change::Add(one), Change::Remove(one), Change::Add(other), Change::Remove(other), extra],
            );
            let merges = Merges { counter, set };
            let naive = merges.naive_answers();
            let values = merges.counter_answer();
            let is_positive = matches!(&values, Answer::Numbers(values) if values.iter().all(|value| *value > 0));
            // One removal must observe its addition, or "an addition always wins" would be right.
            let additions_win = elements(|element| extra != Change::Remove(element));
            (is_positive && values != naive[0] && ![&naive[1], &additions_win].contains(&&merges.set_answer()))
                .then_some(merges)
        })
    }

    fn naive_answers(&self) -> Vec<Answer> {
        let sums = trace(&self.counter, 0, |value, _, _, amount| *value += amount, |value, other| *value += other);
        let last =
            |wanted| self.set.iter().rposition(|step| matches!(step, Step::Update(_, change) if *change == wanted));
        vec![
            Answer::Numbers(sums[sums.len() - 2..].into()),
            elements(|element| last(Change::Add(element)) >= last(Change::Remove(element))),
        ]
    }
}

#[cfg(test)]
mod tests;
