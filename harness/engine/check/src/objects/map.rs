//! A map from keys to strings that can be appended to. It is the model of the labs of MIT's course 6.824, and of the
//! public histories that checkers are compared on.
//!
//! `observes`, `notices` and `hopeless` only prune the search for a linearization. `ahead` has the calls and returns of
//! the operations that the search has not ordered yet.
//!
//! The term *guess* is defined in `check/src/lib.rs`.

use std::collections::BTreeSet;

use super::quoted_key;
use crate::model::{Ahead, AllAhead, COMPARISONS, Deterministic, LOOK_AHEAD, Model};

/// Strings under keys, all empty at first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Map;

/// A request to a [`Map`].
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum MapInput {
    /// Reads the string under `key`.
    Get {
        /// The key to read.
        key: String,
    },
    /// Sets the string under `key` to `value`.
    Put {
        /// The key to write.
        key: String,
        /// The new string.
        value: String,
    },
    /// Appends `value` to the string under `key`.
    Append {
        /// The key to append to.
        key: String,
        /// The text to append.
        value: String,
    },
}

/// The result of a request to a [`Map`].
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum MapOutput {
    /// The result of a get: the string, or an empty string if the key has none.
    Value(String),
    /// The result of a put or an append.
    Done,
}

impl MapInput {
    /// The key that this request is about.
    pub fn key(&self) -> &str {
        match self {
            MapInput::Get { key } | MapInput::Put { key, .. } | MapInput::Append { key, .. } => key,
        }
    }
}

impl Model for Map {
    type Input = MapInput;
    type Output = MapOutput;
    type State = String;
    type Key = String;

    fn key(&self, input: &MapInput) -> String {
        input.key().to_owned()
    }

    fn init(&self) -> String {
        String::new()
    }

    fn step(&self, state: &String, input: &MapInput, output: Option<&MapOutput>) -> Option<String> {
        match (input, output) {
            (MapInput::Get { .. }, None) => Some(state.clone()),
            (MapInput::Get { .. }, Some(MapOutput::Value(observed))) => (observed == state).then(|| state.clone()),
            (MapInput::Put { value, .. }, None | Some(MapOutput::Done)) => Some(value.clone()),
            (MapInput::Append { value, .. }, None | Some(MapOutput::Done)) => Some(format!("{state}{value}")),
            _ => None,
        }
    }

    fn label(&self, input: &MapInput, output: Option<&MapOutput>) -> String {
        let key = quoted_key(input.key());
        match (input, output) {
            (MapInput::Get { .. }, Some(MapOutput::Value(value))) => format!("get {key} → \"{value}\""),
            (MapInput::Get { .. }, _) => format!("get {key}"),
            (MapInput::Put { value, .. }, _) => format!("put {key} \"{value}\""),
            (MapInput::Append { value, .. }, _) => format!("append {key} \"{value}\""),
        }
    }

    fn observes(&self, _: &MapInput, output: &MapOutput) -> bool {
        matches!(output, MapOutput::Value(_))
    }

    fn notices(&self, input: &MapInput, output: Option<&MapOutput>, guess: &MapInput) -> bool {
        match (input, output, guess) {
            (MapInput::Put { .. }, ..) | (MapInput::Get { .. }, None, _) => false,
            (_, Some(MapOutput::Value(observed)), MapInput::Put { value, .. }) => observed == value,
            (_, Some(MapOutput::Value(observed)), MapInput::Append { value, .. }) => observed.ends_with(value),
            _ => true,
        }
    }

    /// The result of each of the next gets must be reachable: the current string or a pending put, followed by pending
    /// appends.
    ///
    /// Without this, a wrong order of appends would be noticed only at the next get, after trying all orders of the
    /// operations in between.
    fn hopeless(&self, state: &Self::State, ahead: AllAhead<'_, '_, Self::Input, Self::Output>) -> bool {
        let mut appended = Vec::new();
        let mut put = Vec::new();
        let mut gets = 0;
        let mut comparisons = COMPARISONS;
        for event in ahead {
            match event {
                Ahead::Call(MapInput::Append { value, .. }, _) if !value.is_empty() => appended.push(value.as_str()),
                Ahead::Call(MapInput::Put { value, .. }, _) => put.push(value.as_str()),
                Ahead::Return(MapInput::Get { .. }, MapOutput::Value(observed)) => {
                    let mut begins = std::iter::once(state.as_str()).chain(put.iter().copied());
                    if !begins.any(|begin| {
                        observed.strip_prefix(begin).is_some_and(|rest| is_made_of(rest, &appended, &mut comparisons))
                    }) {
                        return true;
                    }
                    gets += 1;
                }
                _ => {}
            }
            if gets == LOOK_AHEAD {
                break;
            }
        }
        false
    }

    fn heap_bytes(&self, state: &String) -> usize {
        state.len()
    }
}

impl Deterministic for Map {
    fn answer(&self, state: &String, input: &MapInput) -> MapOutput {
        match input {
            MapInput::Get { .. } => MapOutput::Value(state.clone()),
            MapInput::Put { .. } | MapInput::Append { .. } => MapOutput::Done,
        }
    }
}

/// Whether `text` may be a concatenation of `parts`, which are not empty. Each part may be used any number of times.
/// Returns true if the comparisons run out first.
fn is_made_of(text: &str, parts: &[&str], comparisons: &mut usize) -> bool {
    let mut places = BTreeSet::from([0]);
    while let Some(index) = places.pop_first() {
        let rest = &text[index..];
        if rest.is_empty() || *comparisons < parts.len() {
            return true;
        }
        *comparisons -= parts.len();
        places.extend(parts.iter().filter(|part| rest.starts_with(**part)).map(|part| index + part.len()));
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_string_is_made_of_parts_if_some_way_of_cutting_it_says_so() {
        let made = |text: &str, parts: &[&str]| is_made_of(text, parts, &mut 1000);
        assert!(made("", &[]));
        assert!(made("aab", &["a", "aa", "b"]), "not all ways lead on");
        assert!(made("abab", &["ab"]), "a part counts as often as it takes");
        assert!(!made("abc", &["ab", "bc"]));
        assert!(!made("a", &[]));
        assert!(made(&("a".repeat(5_000) + "b"), &["a"]), "too long to look at wholly");
    }
}
