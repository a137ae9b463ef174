//! A panic of the code under test, and its place in the source.

use std::any::Any;
use std::fmt;
use std::panic::PanicHookInfo;

use serde::{Deserialize, Serialize};

use crate::terminal::sanitize;

/// A panic. Its `Display` has the message and the place, and is safe to print on a terminal.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Panic {
    /// The panic's message.
    pub message: String,
    /// Where it happened. Only a panic hook learns that.
    pub place: Option<Place>,
}

/// A place in a source file. The code under test can make it say anything.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Place {
    /// The path of the file, as the compiler was given it.
    pub file: String,
    /// The line, counted from 1.
    pub line: usize,
    /// The column, counted from 1.
    pub column: usize,
}

impl Panic {
    /// The panic that is passed to a hook.
    pub fn of(info: &PanicHookInfo<'_>) -> Self {
        let place = info.location().map(|location| Place {
            file: location.file().to_owned(),
            line: location.line() as usize,
            column: location.column() as usize,
        });
        Panic { place, ..Panic::of_payload(info.payload()) }
    }

    /// The panic with this payload.
    pub fn of_payload(payload: &(dyn Any + Send)) -> Self {
        let text = payload.downcast_ref::<String>().map(String::as_str);
        let message = text.or_else(|| payload.downcast_ref::<&str>().copied());
        Panic { message: message.unwrap_or("a panic without a message").to_owned(), place: None }
    }

    /// Whether it comes from a `todo!()` or an `unimplemented!()`.
    pub fn is_todo(&self) -> bool {
        self.message.starts_with("not yet implemented") || self.message.starts_with("not implemented")
    }

    /// Truncates the message and the path to this many bytes each.
    pub fn shorten(&mut self, bytes: usize) {
        for text in [&mut self.message].into_iter().chain(self.place.as_mut().map(|place| &mut place.file)) {
            let end = (0..=bytes.min(text.len())).rev().find(|end| text.is_char_boundary(*end));
            text.truncate(end.unwrap_or(0));
        }
    }

    /// The place as text, even if it is not known.
    pub fn location(&self) -> String {
        self.place.as_ref().map_or_else(|| "an unknown place".to_owned(), Place::to_string)
    }
}

impl fmt::Display for Panic {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "`{}` at {}", sanitize(&self.message), self.location())
    }
}

impl fmt::Display for Place {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}:{}:{}", sanitize(&self.file), self.line, self.column)
    }
}
