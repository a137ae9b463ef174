//! What an author writes about the picture of an example: who acts, what matters, and what to call it. It holds no
//! coordinates. `lessons/README.md` has an example.

use serde::{Deserialize, Serialize};

/// One of the theme's four colours for actors and values, from 1.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize)]
#[serde(try_from = "u8")]
pub struct Colour(u8);

impl TryFrom<u8> for Colour {
    type Error = &'static str;

    fn try_from(number: u8) -> Result<Self, Self::Error> {
        (1..=4).contains(&number).then_some(Colour(number)).ok_or("a colour is 1, 2, 3 or 4")
    }
}

/// Somebody who has a line in the picture.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Actor {
    /// The name in the picture and in the text.
    pub name: String,
    /// The first word of its lane in the run, such as `n2`; by default its name. Actors may share a lane. A client whose
    /// requests are only notes of a node has none.
    #[serde(default, skip_serializing)]
    pub lane: Option<String>,
    /// Its colour, in the picture and in the text. Without one, it is drawn in ink.
    pub colour: Option<Colour>,
}

/// A value that the reader is to follow by its colour.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(deny_unknown_fields)]
pub struct Value {
    /// The phrase, as the text and the labels have it.
    pub name: String,
    /// Its colour.
    pub colour: Colour,
}

/// One row of a step. Its keys decide what it is:
///
/// | keys | what is drawn |
/// |---|---|
/// | `from`, `to`, `says` | a message |
/// | `at`, `says` | something that an actor does |
/// | `at`, `state` | the actor's new state |
/// | `at`, `crashes` | the crash of a client, which a run does not record |
/// | `says` | a remark across the picture, such as "6 more times" |
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Row {
    /// The sender.
    pub from: Option<String>,
    /// The addressee.
    pub to: Option<String>,
    /// The actor on whose line the row is.
    pub at: Option<String>,
    /// The label.
    pub says: Option<String>,
    /// A part of the recorded message, event or state that the row stands for. It ties the row to the run.
    pub is: Option<String>,
    /// How many recorded messages or events that fit are passed over.
    pub skip: usize,
    /// The state of `at`, or that of the addressee once the message has arrived.
    pub state: Option<String>,
    /// Whether that state is held, like a lock, until the actor's next state or its crash.
    pub holds: bool,
    /// Whether the message's arrival gets a row of its own, because its delay matters.
    pub late: bool,
    /// A word in red, for what goes wrong: "stale".
    pub flag: Option<String>,
    /// The colour, if not that of a value in the label or of an actor.
    pub colour: Option<Colour>,
    /// Whether the actor crashes.
    pub crashes: bool,
    /// Whether the line of a snapshot's cut passes through this row.
    pub cut: bool,
}

/// What a step shows below its rows, where messages are not the best picture of the idea.
#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(default, deny_unknown_fields)]
pub struct Inset {
    /// Whether the lesson's [drawing](crate::lesson_picture::Drawing) is shown.
    pub drawing: bool,
    /// The labels of the parts of each node's [picture](crate::lesson_picture::Picture) that are shown.
    pub fields: Vec<String>,
    /// The nodes whose parts are shown, from zero; by default all that are actors.
    pub nodes: Option<Vec<u16>>,
}
