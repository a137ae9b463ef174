//! The file that rustc's messages are about.

use scan::Token;

use super::contains;
use super::message::Location;

/// The text of a file, in lines and in tokens.
pub(super) struct Source<'s> {
    pub lines: Vec<&'s str>,
    pub code: Vec<Token<'s>>,
}

impl<'s> Source<'s> {
    pub fn new(text: &'s str) -> Self {
        Source { lines: text.lines().collect(), code: scan::tokens(text) }
    }

    /// Whether the code has these tokens in a row.
    pub fn has(&self, texts: &[&str]) -> bool {
        contains(&self.code, texts)
    }

    /// How many tokens come before a location; `None` if it is in another file.
    pub fn position(&self, location: &Location<'_>) -> Option<usize> {
        let line = location.is_in(&self.lines).then(|| self.lines[location.line - 1])?;
        let (offset, _) = line.char_indices().nth(location.column.checked_sub(1)?)?;
        // Lines and tokens are slices of one text, so their addresses are in its order.
        Some(self.code.partition_point(|token| token.text.as_ptr() < line[offset..].as_ptr()))
    }
}
