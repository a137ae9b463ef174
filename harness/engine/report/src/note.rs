//! A remark on an exercise that changes no verdict.

use std::fmt;

use serde::{Deserialize, Serialize};

/// A remark that changes no verdict. Without a kind, its JSON is a plain string.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(from = "Json", into = "Json")]
pub struct Note {
    /// What it says.
    pub text: String,
    /// What it is about, if a command acts on that.
    pub kind: Option<NoteKind>,
}

/// What a [`Note`] is about.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NoteKind {
    /// The `todo!()` that are left.
    Unwritten,
    /// The warnings of rustc.
    Warnings,
    /// The replayed token was made by another version of the course.
    OldToken,
    /// A check that fails has a [found run](crate::found).
    FoundRun,
}

impl NoteKind {
    /// A note of this kind.
    pub fn says(self, text: impl Into<String>) -> Note {
        Note { text: text.into(), kind: Some(self) }
    }
}

impl From<String> for Note {
    fn from(text: String) -> Note {
        Note { text, kind: None }
    }
}

impl From<&str> for Note {
    fn from(text: &str) -> Note {
        text.to_owned().into()
    }
}

impl fmt::Display for Note {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(&self.text)
    }
}

#[derive(Serialize, Deserialize)]
#[serde(untagged)]
enum Json {
    Plain(String),
    OfKind { text: String, kind: NoteKind },
}

impl From<Json> for Note {
    fn from(json: Json) -> Note {
        match json {
            Json::Plain(text) => text.into(),
            Json::OfKind { text, kind } => kind.says(text),
        }
    }
}

impl From<Note> for Json {
    fn from(Note { text, kind }: Note) -> Json {
        match kind {
            None => Json::Plain(text),
            Some(kind) => Json::OfKind { text, kind },
        }
    }
}
