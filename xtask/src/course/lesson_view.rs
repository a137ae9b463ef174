//! How one example differs from the picture of its lesson: the table `view` of an example in `lessons/plays/ID.toml`.
//!
//! It gives the example the names and numbers of the text beside it. It also says what a chapter shows of the example
//! until its reader asks for more. `view.js` in the crate `play` applies it.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::course::lesson_picture::{Drawing, Look};

/// The view of one example. Whatever it leaves out is as in the lesson's [picture](super::lesson_picture::Picture).
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
#[non_exhaustive]
pub struct View {
    /// What the nodes are called, in place of the lesson's names.
    pub names: Option<Vec<String>>,
    /// What the clients c1, c2 and so on are called. An empty name leaves a client as it is.
    pub clients: Vec<String>,
    /// Further phrases, each with its replacement. They are replaced after those of the lesson.
    pub words: Vec<(String, String)>,
    /// Kinds of messages, each with the name that the text has for it.
    pub kinds: BTreeMap<String, String>,
    /// Whether its mutant does no harm in this run, so that the example does not say that the code has a bug.
    pub shows_no_bug: bool,
    /// The reading of a wall clock that is shown as 0, in milliseconds. The readings of the next 15 minutes follow it.
    pub clock_origin_ms: Option<u64>,
    /// What is shown of a node, in place of the lesson's list.
    pub nodes: Option<Vec<Look>>,
    /// Templates for kinds of messages, in place of the lesson's.
    pub messages: BTreeMap<String, String>,
    /// The drawing, in place of the lesson's.
    pub drawing: Option<Drawing>,
    /// The panels that a chapter shows. Without this list, they are the drawing, the cards and the diagram.
    pub panels: Option<Vec<Panel>>,
    /// The labels of what a card shows in a chapter, where `last` is the node's last answer. Without this list, it shows all.
    pub fields: Option<Vec<String>>,
    /// The kinds of messages that the diagram leaves out in a chapter, by their name or what a case calls them.
    pub hidden_messages: Vec<String>,
    /// The nodes that a chapter leaves out of the cards and the diagram, with their messages. They count from zero.
    pub hidden_nodes: Vec<u16>,
}

/// A part of an example that a chapter can show or leave out.
#[derive(Clone, Copy, Debug, Deserialize, Serialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Panel {
    /// The [`Drawing`] of the cluster.
    Drawing,
    /// The nodes in a circle, with their links and the messages in flight.
    Ring,
    /// A card for each node.
    Cards,
    /// The next timer on each card.
    Timers,
    /// The space-time diagram.
    Diagram,
    /// The checker's sentence about a broken promise.
    Verdict,
}
