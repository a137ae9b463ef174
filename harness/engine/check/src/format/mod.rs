//! Reads histories from files.
//!
//! - [`register`]: one register, from a log of Jepsen's, its `history.txt` or its `history.edn`.
//! - [`map`]: a map of strings, from EDN.
//! - [`transactions`]: transactions about lists, from EDN.
//!
//! A file of EDN has a map for each event, optionally inside a vector or a list. A map may have a tag, and may take
//! several lines. Times are not used; the line number serves as the time in microseconds. Spaces and tabs may be
//! anywhere, and a byte order mark is skipped.
//!
//! The events of the nemesis, Jepsen's own process that injects the faults, are skipped whatever their value. Anything
//! else that looks like an operation is either understood or refused. Only the operations that Jepsen's analysis
//! quotes after the run are skipped.

mod edn;
mod events;
mod log;
mod map;
mod reader;
mod register;
#[cfg(test)]
mod tests;
mod transactions;

use std::fmt;

pub use map::map;
pub use register::register;
pub use transactions::transactions;

/// How large a file with a history may be.
pub const LIMIT: intake::Limit = intake::Limit { what: "a history", size_mib: 1024 };

/// How large one operation may be, in units of 2²⁰ bytes. In memory it takes many times as much.
pub const MAX_OPERATION_MIB: usize = 4;

/// How deep the values of an operation may be nested.
pub const MAX_DEPTH: usize = 100;

/// An error in a history file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FormatError {
    /// The line, counted from 1. None if the error is about the whole file.
    pub line: Option<usize>,
    /// A description of the error, with advice.
    pub message: String,
}

impl fmt::Display for FormatError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.line {
            Some(line) => write!(f, "line {line}: {}", self.message),
            None => write!(f, "{}", self.message),
        }
    }
}

impl std::error::Error for FormatError {}
