//! The stage up to which an exercise is assigned.

use serde::{Deserialize, Serialize};

/// The last stage of a part of an exercise. It is never the last stage of the exercise.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UpTo {
    /// The stage's name: `elect`.
    pub name: String,
    /// The stage's number, from 1.
    pub number: usize,
    /// The stage's title.
    pub title: String,
}

impl UpTo {
    /// `up to stage 1: Elect`.
    pub fn describe(&self) -> String {
        format!("up to stage {}: {}", self.number, self.title)
    }
}
