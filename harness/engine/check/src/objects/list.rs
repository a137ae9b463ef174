//! A list that grows at its end: a log, a topic, or the transaction workload of Elle (Kingsbury and Alvaro 2020).
//! Elle's authors chose it because one read reveals the whole order of the writes.
//!
//! `observes`, `notices` and `hopeless` only prune the search for a linearization. `ahead` has the calls and returns of
//! the operations that the search has not ordered yet.
//!
//! The term *guess* is defined in `check/src/lib.rs`.

use std::fmt::Display;
use std::hash::Hash;
use std::marker::PhantomData;

use crate::model::{Ahead, AllAhead, COMPARISONS, LOOK_AHEAD, Model};

/// A list of values in the order in which they were appended, empty at first.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct List<V>(PhantomData<V>);

impl<V> Default for List<V> {
    fn default() -> Self {
        List(PhantomData)
    }
}

/// A request to a [`List`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ListInput<V> {
    /// Appends the value at the end.
    Append(V),
    /// Reads all values.
    Read,
}

/// The result of a request to a [`List`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum ListOutput<V> {
    /// The result of an append.
    Appended,
    /// The result of a read: the values, in order.
    Values(Vec<V>),
}

impl<V: Clone + Eq + Hash + Display> Model for List<V> {
    type Input = ListInput<V>;
    type Output = ListOutput<V>;
    type State = Vec<V>;
    type Key = ();

    fn key(&self, _: &Self::Input) {}

    fn init(&self) -> Vec<V> {
        Vec::new()
    }

    fn step(&self, state: &Vec<V>, input: &Self::Input, output: Option<&Self::Output>) -> Option<Vec<V>> {
        match (input, output) {
            (ListInput::Read, None) => Some(state.clone()),
            (ListInput::Read, Some(ListOutput::Values(observed))) => (observed == state).then(|| state.clone()),
            (ListInput::Append(value), None | Some(ListOutput::Appended)) => {
                let mut longer = Vec::with_capacity(state.len() + 1);
                longer.extend_from_slice(state);
                longer.push(value.clone());
                Some(longer)
            }
            _ => None,
        }
    }

    fn label(&self, input: &Self::Input, output: Option<&Self::Output>) -> String {
        match (input, output) {
            (ListInput::Append(value), _) => format!("append {value}"),
            (ListInput::Read, Some(ListOutput::Values(values))) => {
                let values: Vec<String> = values.iter().map(V::to_string).collect();
                format!("read → [{}]", values.join(" "))
            }
            (ListInput::Read, _) => "read".to_owned(),
        }
    }

    fn observes(&self, _: &Self::Input, output: &Self::Output) -> bool {
        matches!(output, ListOutput::Values(_))
    }

    fn notices(&self, _: &Self::Input, output: Option<&Self::Output>, guess: &Self::Input) -> bool {
        match (output, guess) {
            (Some(ListOutput::Values(observed)), ListInput::Append(value)) => observed.last() == Some(value),
            _ => true,
        }
    }

    /// The values that the next reads return must already be in the list, or come from a pending append.
    fn hopeless(&self, state: &Self::State, ahead: AllAhead<'_, '_, Self::Input, Self::Output>) -> bool {
        let mut appended = Vec::new();
        let mut reads = 0;
        let mut comparisons = COMPARISONS;
        for event in ahead {
            match event {
                Ahead::Call(ListInput::Append(value), _) => appended.push(value),
                Ahead::Return(_, ListOutput::Values(observed)) => {
                    let Some(rest) = observed.strip_prefix(state.as_slice()) else { return true };
                    let within = rest.len().min(comparisons / appended.len().max(1));
                    if !rest[..within].iter().all(|value| appended.contains(&value)) {
                        return true;
                    }
                    comparisons -= within * appended.len();
                    reads += 1;
                }
                _ => {}
            }
            if reads == LOOK_AHEAD {
                break;
            }
        }
        false
    }

    fn heap_bytes(&self, state: &Vec<V>) -> usize {
        size_of_val(state.as_slice())
    }
}
