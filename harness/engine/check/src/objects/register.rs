//! A register, with the operations that real stores offer on one key.
//!
//! `observes`, `notices` and `hopeless` only prune the search for a linearization. `ahead` has the calls and returns of
//! the operations that the search has not ordered yet.
//!
//! The term *guess* is defined in `check/src/lib.rs`.

use std::fmt::Display;
use std::hash::Hash;
use std::marker::PhantomData;

use crate::model::{Ahead, AllAhead, COMPARISONS, Deterministic, LOOK_AHEAD, Model};

/// A register with one value, empty at first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Register<V>(PhantomData<V>);

impl<V> Default for Register<V> {
    fn default() -> Self {
        Register(PhantomData)
    }
}

/// A request to a [`Register`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum RegisterInput<V> {
    /// Reads the value.
    Read,
    /// Sets the value.
    Write(V),
    /// If the value is `from`, sets it to `to`.
    Cas {
        /// The expected value.
        from: V,
        /// The new value.
        to: V,
    },
}

/// The result of a request to a [`Register`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum RegisterOutput<V> {
    /// The result of a read: the value, or none if nothing was written yet.
    Value(Option<V>),
    /// The result of a write.
    Written,
    /// The result of a compare-and-set: whether the value was `from`.
    Swapped(bool),
}

impl<V: Clone + Eq + Hash + Display> Model for Register<V> {
    type Input = RegisterInput<V>;
    type Output = RegisterOutput<V>;
    type State = Option<V>;
    type Key = ();

    fn key(&self, _: &Self::Input) {}

    fn init(&self) -> Option<V> {
        None
    }

    fn step(&self, state: &Option<V>, input: &Self::Input, output: Option<&Self::Output>) -> Option<Option<V>> {
        use RegisterOutput::{Swapped, Value, Written};
        match (input, output) {
            (RegisterInput::Read, None) => Some(state.clone()),
            (RegisterInput::Read, Some(Value(observed))) => (observed == state).then(|| state.clone()),
            (RegisterInput::Write(value), None | Some(Written)) => Some(Some(value.clone())),
            (RegisterInput::Cas { from, to }, None | Some(Swapped(_))) => {
                let swaps = state.as_ref() == Some(from);
                let possible = output.is_none_or(|output| *output == Swapped(swaps));
                possible.then(|| if swaps { Some(to.clone()) } else { state.clone() })
            }
            _ => None,
        }
    }

    fn label(&self, input: &Self::Input, output: Option<&Self::Output>) -> String {
        let answer = match output {
            None | Some(RegisterOutput::Written) => String::new(),
            Some(RegisterOutput::Value(None)) => " → nil".to_owned(),
            Some(RegisterOutput::Value(Some(value))) => format!(" → {value}"),
            Some(RegisterOutput::Swapped(true)) => " → ok".to_owned(),
            Some(RegisterOutput::Swapped(false)) => " → failed".to_owned(),
        };
        match input {
            RegisterInput::Read => format!("read{answer}"),
            RegisterInput::Write(value) => format!("write {value}{answer}"),
            RegisterInput::Cas { from, to } => format!("cas {from} to {to}{answer}"),
        }
    }

    fn observes(&self, _: &Self::Input, output: &Self::Output) -> bool {
        matches!(output, RegisterOutput::Value(_) | RegisterOutput::Swapped(false))
    }

    fn notices(&self, input: &Self::Input, output: Option<&Self::Output>, guess: &Self::Input) -> bool {
        let (RegisterInput::Write(value) | RegisterInput::Cas { to: value, .. }) = guess else { return false };
        match (input, output) {
            (RegisterInput::Read, Some(RegisterOutput::Value(observed))) => observed.as_ref() == Some(value),
            (RegisterInput::Read | RegisterInput::Write(_), _) => false,
            (RegisterInput::Cas { from, .. }, Some(RegisterOutput::Swapped(false))) => from != value,
            (RegisterInput::Cas { from, .. }, _) => from == value,
        }
    }

    /// The values that the next reads return must be the current value, or come from a pending operation.
    fn hopeless(&self, state: &Self::State, ahead: AllAhead<'_, '_, Self::Input, Self::Output>) -> bool {
        let mut coming = Vec::new();
        let mut reads = 0;
        let mut comparisons = 0;
        for event in ahead {
            match event {
                Ahead::Call(_, Some(RegisterOutput::Swapped(false))) => {}
                Ahead::Call(RegisterInput::Write(value) | RegisterInput::Cas { to: value, .. }, _) => {
                    coming.push(value)
                }
                Ahead::Return(_, RegisterOutput::Value(observed)) => {
                    if observed != state && !observed.as_ref().is_some_and(|observed| coming.contains(&observed)) {
                        return true;
                    }
                    reads += 1;
                    comparisons += coming.len();
                }
                _ => {}
            }
            if reads == LOOK_AHEAD || comparisons > COMPARISONS {
                break;
            }
        }
        false
    }
}

impl<V: Clone + Eq + Hash + Display> Deterministic for Register<V> {
    fn answer(&self, state: &Option<V>, input: &RegisterInput<V>) -> RegisterOutput<V> {
        match input {
            RegisterInput::Read => RegisterOutput::Value(state.clone()),
            RegisterInput::Write(_) => RegisterOutput::Written,
            RegisterInput::Cas { from, .. } => RegisterOutput::Swapped(state.as_ref() == Some(from)),
        }
    }
}
