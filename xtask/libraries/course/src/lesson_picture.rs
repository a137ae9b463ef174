//! How the nodes and messages of our solution look in a lesson: the table `[picture]` of `lessons/plays/ID.toml`.
//!
//! A path such as `ledger.holder.0` leads into the fields of a node, or into its disk if it begins with `disk`. A
//! template such as `"token {token}"` has paths in braces. `lessons/README.md` has the details, and `picture.js` in the
//! crate `render` draws the result.

use std::collections::BTreeMap;
use std::num::NonZeroU8;

use report::picture::Colour;
use serde::{Deserialize, Serialize};

/// The picture of one exercise.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
pub struct Picture {
    /// What the nodes are called, in their order, in place of n1, n2 and so on. An empty name, or the end of the list,
    /// leaves a node as it is. A run that begins with a token has the names only if it has exactly as many nodes.
    pub names: Vec<String>,
    /// What is shown of a node, after what the contract exposes. A path that a node does not have is skipped.
    pub nodes: Vec<Look>,
    /// What is shown of a node that is down. Without it, its whole disk is.
    pub down: Vec<Look>,
    /// The labels of what the contract exposes, and the picture leaves out.
    pub hidden: Vec<String>,
    /// A template for each kind of message. Other kinds show all their fields.
    pub messages: BTreeMap<String, String>,
    /// The templates for the entries in a message of the given log, whose `Debug` is a sentence that ends in a list.
    pub entries: Vec<String>,
    /// The special cases of each kind of message. The first that fits replaces its template.
    pub cases: BTreeMap<String, Vec<Case>>,
    /// Phrases of the code, each with the words that the lesson has for it. They are replaced in this order. `*` stands
    /// for a number.
    pub words: Vec<(String, String)>,
    /// The roles and the groups whose cards show only their first line until they are selected.
    pub folded: Vec<String>,
    /// The colour of the items on a card that have a certain word.
    pub colours: BTreeMap<String, ItemColour>,
    /// What is drawn besides the fields.
    pub drawing: Option<Drawing>,
}

/// The colour of an item on a card.
#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum ItemColour {
    /// For what is well.
    Green,
    /// For what is in doubt.
    Gold,
    /// Light letters on dark, for what is over. It differs from the others also for a reader who sees no colours.
    Black,
}

/// The template for a message in which a field has a certain value.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Case {
    /// The path of the field.
    pub of: String,
    /// Its value, as `Debug` writes it.
    pub is: String,
    /// The template.
    pub says: String,
    /// The word that sentences have for such a message, if not its kind.
    pub called: Option<String>,
}

/// A drawing that belongs to one algorithm. `drawings.js` in the crate `play` says which script makes it.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(tag = "as", rename_all = "snake_case", deny_unknown_fields)]
pub enum Drawing {
    /// The last answers of the clients, as intervals around the true time. That comes from `time_ms` in a reply.
    Intervals {},
    /// The Merkle trees of the last two replicas that have talked. `tree.hashes` has a tree level by level.
    HashTree {
        /// How many children a branch has.
        children: NonZeroU8,
    },
    /// The `echoes` and `readies` in a node's `broadcasts`, with an empty place for each vote that a quorum lacks.
    Tallies {},
    /// The keys that the transactions in `state.journeys` have locked, and the transactions that wait for them.
    Locks {
        /// The shard of each key.
        shards: BTreeMap<String, String>,
        /// The mutants that take no locks.
        not_in: Vec<String>,
    },
    /// The revisions of a log, with each replica's `history` and each watcher's `watch.offset` below them.
    Feed {},
    /// The nodes in a row, with a band around each of these sets.
    Quorums {
        /// The sets. The label of the first is above the nodes, and those of the others are below them.
        sets: Vec<Quorum>,
    },
    /// The wall clocks of the nodes and their timestamps, on one axis.
    Clocks {},
    /// A line in the diagram through the events at which the nodes record their state.
    Cut {
        /// A part of the text of these events. Those with the same text belong to one cut.
        at: String,
    },
}

/// The nodes from which a certain message has arrived so far.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Quorum {
    /// What they have in common.
    pub label: String,
    /// A part of the message, as `Debug` writes it.
    pub message: String,
    /// The node that gets it, from zero, if that matters.
    pub to: Option<u16>,
    /// The nodes that count without a message, once the set has another member.
    #[serde(default)]
    pub with: Vec<u16>,
    /// Only later arrivals count, in microseconds.
    pub after_us: Option<u64>,
    /// No later arrival counts, in microseconds.
    pub until_us: Option<u64>,
}

/// How one field is shown.
#[derive(Clone, Debug, Deserialize, Serialize)]
pub struct Look {
    /// The path of the field.
    pub of: String,
    /// What it is called, if not by the end of its path.
    pub label: Option<String>,
    /// Whether it is left out while it is `None` or empty.
    #[serde(default)]
    pub optional: bool,
    /// The words for a collection without items, if not "empty". It needs a `label`.
    pub empty: Option<String>,
    /// The templates for the value, or for each of its items. The first whose paths exist is used.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub each: Vec<String>,
    /// Its shape.
    #[serde(flatten)]
    pub shape: Shape,
}

/// The shapes that a field can have.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(tag = "as", rename_all = "snake_case", deny_unknown_fields)]
pub enum Shape {
    /// A word that gives the node its colour.
    Role {
        /// The word and its colour for each variant of the field. `*` stands for any other value.
        roles: BTreeMap<String, (String, Colour)>,
    },
    /// A number, or a few words.
    Value {},
    /// The items of a list in their order. A text such as `c4/2` is drawn as an entry of term 2.
    Cells {
        /// The path of the number of entries that are compacted.
        compacted: Option<String>,
        /// The path of the commit index. Later entries have a dashed border.
        committed: Option<String>,
        /// The path of a `bool` in an item. The item is struck out if that is true.
        marked: Option<String>,
    },
    /// One cell for each node, from a list or a map.
    Vector {
        /// As for [`Shape::Cells`].
        marked: Option<String>,
    },
    /// The items of a collection, without an order.
    Set {},
    /// The entries of a map.
    Table {
        /// The template for a key.
        #[serde(skip_serializing_if = "Option::is_none")]
        key: Option<String>,
        /// Entries are left out if they have nothing at this path.
        with: Option<String>,
    },
    /// A number, or the length of a collection, as a share of a limit.
    Bar {
        /// The number at which the bar is full.
        full: u64,
    },
    /// A bar that runs down with a timer. `of` is the timer's name.
    Timer {},
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(look: &str) -> Result<Picture, String> {
        toml::from_str(&format!("nodes = [{look}]")).map_err(|error| error.to_string())
    }

    #[test]
    fn a_look_reaches_the_page_as_one_flat_object() {
        let picture = parse(r#"{ as = "bar", of = "waiting", full = 16 }"#).unwrap();
        let look = serde_json::to_value(&picture.nodes[0]).unwrap();
        assert_eq!((&look["as"], &look["of"], &look["full"]), (&"bar".into(), &"waiting".into(), &16.into()));
    }

    #[test]
    fn an_unknown_shape_colour_or_key_is_refused() {
        assert!(parse(r#"{ as = "pie", of = "a" }"#).unwrap_err().contains("unknown variant `pie`"));
        assert!(parse(r#"{ as = "role", of = "a", roles = { A = ["A", "red"] } }"#).unwrap_err().contains("`red`"));
        assert!(parse(r#"{ as = "set", of = "a", full = 3 }"#).unwrap_err().contains("unknown field `full`"));
    }
}
