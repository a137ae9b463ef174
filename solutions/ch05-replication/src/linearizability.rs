//! Did it look like one register?
//!
//! Contract: `harness/ch05/src/linearizability/contract.rs`. Lesson: `cargo xtask lesson linearizability`.

// learner: begin
use std::collections::BTreeSet;
// learner: end

use ch05::linearizability::{Checker, Operation, OutOfSteps, Steps, Verdict};
// learner: begin
use ch05::linearizability::{Action, Outcome};
// learner: |
// learner: | // You will probably need these too.
// learner: | #[allow(unused_imports)]
// learner: | use ch05::linearizability::{Action, Outcome};
// learner: end

/// Judges histories of one register.
pub struct Judge;

impl Checker for Judge {
    fn new() -> Self {
        Judge
    }

    fn check(&self, history: Vec<Operation>, steps: &mut Steps) -> Result<Verdict, OutOfSteps> {
        // learner: begin
        // learner: | let _ = (history, &steps);
        // learner: | todo!("stage 1: run the operations one by one; stage 2: try other orders too")
        let mut sweep = Sweep::new(&history, steps);
        for (_, event) in events(&history) {
            match event {
                Event::Call(place) => sweep.begin(place),
                Event::Return(place) => sweep.close(place)?,
            }
        }
        Ok(match sweep.states.first() {
            Some((_, last)) => Verdict::Linearizable(sweep.order(*last)),
            None => Verdict::NotLinearizable,
        })
        // learner: end
    }
}

// learner: begin
/// A call or a return. At equal times calls come before returns, so that they overlap.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    Call(usize),
    Return(usize),
}

/// All calls and returns, in the order of time.
fn events(history: &[Operation]) -> Vec<(u64, Event)> {
    let mut events = Vec::new();
    for (place, operation) in history.iter().enumerate() {
        events.push((operation.called, Event::Call(place)));
        if let Some(returned) = operation.returned {
            events.push((returned.at, Event::Return(place)));
        }
    }
    events.sort_unstable();
    events
}

/// A possible state of the register at this moment: which of the open operations have taken effect, and its value.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct State {
    /// A set of bits, because the search spends most of its time copying and comparing states.
    done: u64,
    value: Option<u32>,
}

/// A link of an order: one more operation took effect, after the earlier ones. Orders that begin alike share their
/// links.
struct Link {
    place: usize,
    before: Option<usize>,
}

/// Goes through a history in the order of time, and tracks all states that the register may be in. That is enough,
/// because all orders that lead to the same state have the same future.
struct Sweep<'a> {
    history: &'a [Operation],
    steps: &'a mut Steps,
    /// The operations in progress, each with the bit that stands for it in a state.
    open: Vec<(usize, u64)>,
    /// The possible states, each with the last link of an order that leads to it.
    states: Vec<(State, Option<usize>)>,
    links: Vec<Link>,
}

impl<'a> Sweep<'a> {
    fn new(history: &'a [Operation], steps: &'a mut Steps) -> Self {
        let states = vec![(State { done: 0, value: None }, None)];
        Sweep { history, steps, open: Vec::new(), states, links: Vec::new() }
    }

    /// Handles the call of an operation. It gets a bit that no other operation in progress has.
    fn begin(&mut self, place: usize) {
        let used = self.open.iter().fold(0u64, |used, (_, bit)| used | bit);
        self.open.push((place, 1 << used.trailing_ones()));
    }

    /// Handles the return of an operation. It has taken effect by now, and others may have done so before it. No
    /// operation has to take effect earlier than at some return, so this is the only time at which anything is tried.
    fn close(&mut self, place: usize) -> Result<(), OutOfSteps> {
        let position = self.open.iter().position(|(open, _)| *open == place).expect("it was called before");
        let (_, returning) = self.open[position];
        let mut todo = std::mem::take(&mut self.states);
        let mut seen = BTreeSet::new();
        while let Some((state, last)) = todo.pop() {
            if !seen.insert(state) {
                continue;
            }
            if state.done & returning != 0 {
                self.states.push((State { done: state.done & !returning, ..state }, last));
                continue;
            }
            for (next, bit) in self.open.iter().filter(|(_, bit)| state.done & bit == 0) {
                self.steps.take()?;
                let Some(value) = apply(state.value, &self.history[*next]) else { continue };
                self.links.push(Link { place: *next, before: last });
                todo.push((State { done: state.done | bit, value }, Some(self.links.len() - 1)));
            }
        }
        self.open.remove(position);
        Ok(())
    }

    /// The order that ends with this link.
    fn order(&self, last: Option<usize>) -> Vec<usize> {
        let links = std::iter::successors(last, |link| self.links[*link].before);
        let mut order: Vec<usize> = links.map(|link| self.links[link].place).collect();
        order.reverse();
        order
    }
}

/// The value of the register after the operation, if the operation could return what it did while the register held
/// `value`.
fn apply(value: Option<u32>, operation: &Operation) -> Option<Option<u32>> {
    let outcome = operation.returned.map(|returned| returned.outcome);
    match operation.action {
        Action::Read => outcome.is_none_or(|outcome| outcome == Outcome::Value(value)).then_some(value),
        Action::Write(written) => Some(Some(written)),
        Action::Cas { from, to } => {
            let swaps = value == Some(from);
            let possible = outcome.is_none_or(|outcome| outcome == Outcome::Swapped(swaps));
            possible.then_some(if swaps { Some(to) } else { value })
        }
    }
}
// learner: end
