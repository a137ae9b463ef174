//! The words in which a reader may type an answer: those of the problem's text and figure.
//!
//! A sheet prints none of this. The book hands it to `lessons/web/typed.js`, which ignores case, spaces and brackets.
//! The module `reading` does the same for a table of answers.

use serde::Serialize;

/// What may be typed for one question besides bare numbers. A question with options has the default, which is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Notation {
    /// Words that may stand beside a number without changing it, such as `δ` in `δ = 30`.
    pub words: Vec<String>,
    /// Names that stand for a number, such as `n4` for 4.
    pub names: Vec<(String, i64)>,
    /// For each number of the answer, the labels that say which one it is, such as `x` in `x = 2`.
    /// Numbers with labels may come in any order.
    pub labels: Vec<Vec<String>>,
    /// For each number of a cut, the events that it counts, in their order. A cut may be given by all its events, or
    /// by its last event on each node.
    pub events: Vec<Vec<String>>,
    /// Whether the two numbers are the ends of a range, so that `67-93` has no minus sign.
    pub is_range: bool,
}

/// Words that change the meaning of no answer. `not`, `or`, `over` and `at least` would.
#[rustfmt::skip]
const ORDINARY_WORDS: [&str; 18] = [
    "about", "approx", "approximately", "around", "roughly", "exactly",
    "the answer is", "I get", "I think", "it is", "it's", "it’s", "is", "are", "equals", "the", "at", "on",
];

fn strings(items: impl IntoIterator<Item = impl ToString>) -> Vec<String> {
    items.into_iter().map(|item| item.to_string()).collect()
}

impl Notation {
    /// Numbers, with any of these words or of the ordinary ones beside them.
    pub(crate) fn words(words: impl IntoIterator<Item = impl ToString>) -> Self {
        Notation { words: [strings(words), strings(ORDINARY_WORDS)].concat(), ..Notation::default() }
    }

    pub(crate) fn with_names(self, names: impl IntoIterator<Item = (String, usize)>) -> Self {
        Notation { names: names.into_iter().map(|(name, number)| (name, number as i64)).collect(), ..self }
    }

    pub(crate) fn with_labels<const N: usize>(self, labels: impl IntoIterator<Item = [impl ToString; N]>) -> Self {
        Notation { labels: labels.into_iter().map(strings).collect(), ..self }
    }

    /// Each number is labelled by one of these items, with or without the noun: `store A` or `A`.
    pub(crate) fn for_each(self, noun: &str, items: impl IntoIterator<Item = impl ToString>) -> Self {
        self.with_labels(strings(items).into_iter().map(|item| [format!("{noun} {item}"), item]))
    }

    pub(crate) fn with_events(self, events: impl IntoIterator<Item = Vec<String>>) -> Self {
        Notation { events: events.into_iter().collect(), ..self }
    }

    pub(crate) fn of_a_range(self) -> Self {
        Notation { is_range: true, ..self }
    }
}
