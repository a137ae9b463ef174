//! How one example differs from the picture of its lesson: the table `view` of an example in `lessons/plays/ID.toml`.
//!
//! It gives the names and numbers of the text to the example's insets, and to its whole run. `view.js` in the crate `play`
//! applies it.

use std::collections::BTreeMap;

use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};

use crate::lesson_picture::{Drawing, Look};

/// The view of one example. Whatever it leaves out is as in the lesson's [picture](super::lesson_picture::Picture).
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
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
    // Earlier releases chose the parts of a chapter's picture with these keys. An instructor's plays may still have them.
    #[serde(skip_serializing)]
    panels: IgnoredAny,
    #[serde(skip_serializing)]
    fields: IgnoredAny,
    #[serde(skip_serializing)]
    hidden_messages: IgnoredAny,
    #[serde(skip_serializing)]
    hidden_nodes: IgnoredAny,
}
