//! The vocabulary in which a page draws the state of a node.
//!
//! An exercise turns what its contract exposes into a few [`Part`]s, and `shapes.js` in the crate `render` draws them.

use std::fmt::Display;

use serde::{Deserialize, Serialize};

/// How many cells of a sequence are kept: the last ones. A log may have thousands.
const MAX_CELLS: usize = 40;

/// One thing that a picture shows of a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Part {
    /// The caption of the part. A field of the node with this name is not shown again.
    pub label: &'static str,
    /// How it is drawn.
    #[serde(flatten)]
    pub shape: Shape,
}

/// How a [`Part`] is drawn.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(tag = "as", rename_all = "snake_case")]
#[non_exhaustive]
pub enum Shape {
    /// A word that gives the whole node its colour.
    Role {
        /// The word: "Leader".
        text: String,
        /// Its colour.
        colour: Colour,
    },
    /// A number, or a few words.
    Value {
        /// The number or the words.
        text: String,
    },
    /// A sequence, such as a log.
    Cells {
        /// The cells, in their order.
        cells: Vec<Cell>,
        /// How many earlier entries are compacted, or left out.
        before: u64,
    },
    /// Things without an order.
    Set {
        /// The things.
        items: Vec<String>,
    },
    /// Values under keys.
    Table {
        /// Each key with its value.
        rows: Vec<(String, String)>,
    },
    /// A whole that is divided into equal slices, such as the shards of a key space.
    Ring {
        /// Whether the node has each slice. They are numbered from 0, clockwise from the top.
        slices: Vec<bool>,
    },
}

/// An entry of a sequence.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Cell {
    /// The content of the entry.
    pub text: String,
    /// The term of a log's entry. It is written above the cell, and chooses its colour.
    pub term: Option<u64>,
}

/// The colours of roles. Each has one meaning in all exercises. None is red, which marks a violation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Colour {
    /// The node that is in charge: a leader, a primary, the holder of a lock.
    Gold,
    /// A node that tries to get there, or waits: a candidate.
    Violet,
    /// A node that follows: a follower, a backup.
    Blue,
    /// A node that is done: it has decided or delivered.
    Green,
    /// A node that is idle.
    Grey,
}

impl Part {
    /// The role of the node.
    pub fn role(text: impl Display, colour: Colour) -> Self {
        Part { label: "role", shape: Shape::Role { text: text.to_string(), colour } }
    }

    /// A number, or a few words.
    pub fn value(label: &'static str, value: impl Display) -> Self {
        Part { label, shape: Shape::Value { text: value.to_string() } }
    }

    /// A value that may be missing.
    pub fn optional(label: &'static str, value: Option<impl Display>) -> Self {
        value.map_or_else(|| Part::value(label, "none"), |value| Part::value(label, value))
    }

    /// A sequence whose first `compacted` entries are gone.
    pub fn cells<T>(label: &'static str, compacted: u64, entries: &[T], cell: impl Fn(&T) -> Cell) -> Self {
        let left_out = entries.len().saturating_sub(MAX_CELLS);
        let cells = entries[left_out..].iter().map(cell).collect();
        Part { label, shape: Shape::Cells { cells, before: compacted.saturating_add(left_out as u64) } }
    }

    /// Things without an order.
    pub fn set(label: &'static str, items: impl IntoIterator<Item: Display>) -> Self {
        Part { label, shape: Shape::Set { items: items.into_iter().map(|item| item.to_string()).collect() } }
    }

    /// Values under keys.
    pub fn table(label: &'static str, rows: impl IntoIterator<Item = (impl Display, impl Display)>) -> Self {
        let rows = rows.into_iter().map(|(key, value)| (key.to_string(), value.to_string())).collect();
        Part { label, shape: Shape::Table { rows } }
    }

    /// A whole of up to nine slices, and whether the node has each of them.
    pub fn ring(label: &'static str, slices: impl IntoIterator<Item = bool>) -> Self {
        Part { label, shape: Shape::Ring { slices: slices.into_iter().collect() } }
    }

    /// About how much memory it takes. The estimate is the same on every platform, so that a run is recorded up to the
    /// same event in a browser and in a terminal.
    pub fn size_bytes(&self) -> usize {
        const EMPTY_STRING_BYTES: usize = 24;
        let of_text = |text: &String| EMPTY_STRING_BYTES + text.len();
        match &self.shape {
            Shape::Role { text, .. } | Shape::Value { text } => of_text(text),
            Shape::Cells { cells, .. } => cells.iter().map(|cell| of_text(&cell.text)).sum(),
            Shape::Set { items } => items.iter().map(of_text).sum(),
            Shape::Table { rows } => rows.iter().map(|(key, value)| of_text(key) + of_text(value)).sum(),
            Shape::Ring { slices } => slices.len(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_sequence_keeps_its_end_and_counts_the_rest() {
        let entries: Vec<u64> = (11..=110).collect();
        let part = Part::cells("log", 10, &entries, |index| Cell { text: index.to_string(), term: None });
        let Shape::Cells { cells, before } = part.shape else { panic!("{part:?}") };
        assert_eq!((before, cells[0].text.as_str(), cells.len()), (70, "71", MAX_CELLS));
    }
}
