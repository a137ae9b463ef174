//! The commands in the bytes of a connection: arrays of strings, or lines.
//!
//! An array holds nothing but strings, so there is no depth. No byte is parsed again when more arrive: the node's
//! handlers run on the same thread.

use std::fmt;

use super::inline;

/// The maximum length of a command. The log below a store writes its whole state for each entry, so even this is more
/// than is good for it.
pub const MAX_BYTES: usize = 1 << 20;

/// The longest string that Redis takes. It has an error of its own for longer ones.
const MAX_BYTES_OF_REDIS: usize = 512 << 20;

/// The length of the shortest string in an array.
const MIN_BYTES: usize = "$0\r\n\r\n".len();

/// The name of a command, and its arguments. An empty line has neither.
pub type Words = Vec<Vec<u8>>;

/// Why bytes can never become a command. It is displayed in the words of Redis, where that has the same error.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Malformed {
    TooLong,
    Quotes,
    Count,
    Length,
    /// An element of an array begins with this byte.
    NoString(u8),
}

impl fmt::Display for Malformed {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Malformed::TooLong => write!(out, "a command of more than {} MiB", MAX_BYTES >> 20),
            Malformed::Quotes => out.write_str("unbalanced quotes in request"),
            Malformed::Count => out.write_str("invalid multibulk length"),
            Malformed::Length => out.write_str("invalid bulk length"),
            Malformed::NoString(byte @ (b' '..=b'~' | b'\r' | b'\n')) => {
                write!(out, "expected '$', got '{}'", char::from(*byte))
            }
            Malformed::NoString(byte) => write!(out, "expected '$', got '{}'", byte.escape_ascii()),
        }
    }
}

/// An incremental parser, with the received bytes that it has not yet returned as commands.
#[derive(Default)]
pub struct Requests {
    bytes: Vec<u8>,
    /// Where in the bytes the current command begins.
    begin: usize,
    /// How many bytes of it are parsed.
    parsed: usize,
    /// How many bytes after those are known to hold no line end.
    searched: usize,
    awaited: Awaited,
    words: Words,
}

/// The next part of a command. `missing` counts the strings that its array still lacks.
#[derive(Clone, Copy, Default)]
enum Awaited {
    #[default]
    FirstLine,
    Length {
        missing: usize,
    },
    String {
        missing: usize,
        length: usize,
    },
}

impl Requests {
    /// Takes in what has arrived.
    pub fn push(&mut self, bytes: &[u8]) {
        self.bytes.drain(..std::mem::take(&mut self.begin));
        self.bytes.extend_from_slice(bytes);
    }

    /// Whether nothing is left, not even a part of a command.
    pub fn is_empty(&self) -> bool {
        self.begin == self.bytes.len()
    }

    /// The next command; `None` if it is still incomplete.
    ///
    /// # Errors
    /// If the bytes can never become a command. One that announces too much is refused before it has arrived.
    pub fn pop(&mut self) -> Result<Option<Words>, Malformed> {
        loop {
            self.awaited = match self.awaited {
                Awaited::FirstLine => match self.line()? {
                    None => return Ok(None),
                    Some([b'*', count @ ..]) => {
                        // Redis takes a negative count for an empty array.
                        let count = number(count).filter(|count| *count <= i32::MAX.into());
                        let count = count.ok_or(Malformed::Count)?.max(0);
                        let missing = usize::try_from(count).unwrap_or(usize::MAX);
                        self.check_size(missing.saturating_mul(MIN_BYTES))?;
                        Awaited::Length { missing }
                    }
                    Some(line) => {
                        self.words = inline::split(line).ok_or(Malformed::Quotes)?;
                        Awaited::Length { missing: 0 }
                    }
                },
                Awaited::Length { missing: 0 } => {
                    self.begin += std::mem::take(&mut self.parsed);
                    self.awaited = Awaited::FirstLine;
                    return Ok(Some(std::mem::take(&mut self.words)));
                }
                Awaited::Length { missing } => match self.line()? {
                    None => return Ok(None),
                    Some([b'$', length @ ..]) => {
                        let length = number(length).and_then(|length| usize::try_from(length).ok());
                        let length = length.filter(|length| *length <= MAX_BYTES_OF_REDIS).ok_or(Malformed::Length)?;
                        self.check_size(length.saturating_add(2))?;
                        Awaited::String { missing, length }
                    }
                    Some(other) => return Err(Malformed::NoString(other.first().copied().unwrap_or(b'\n'))),
                },
                Awaited::String { missing, length } => {
                    // Like Redis, skip the two bytes of the line end without a look at them.
                    let Some(string) = self.bytes[self.begin + self.parsed..].get(..length + 2) else {
                        return Ok(None);
                    };
                    self.words.push(string[..length].to_vec());
                    self.parsed += length + 2;
                    Awaited::Length { missing: missing - 1 }
                }
            };
        }
    }

    /// Takes the next line, without its `\n`; `None` if it is still incomplete.
    fn line(&mut self) -> Result<Option<&[u8]>, Malformed> {
        let from = self.begin + self.parsed;
        let unsearched = &self.bytes[from + self.searched..];
        let end = unsearched.iter().position(|byte| *byte == b'\n');
        self.searched += end.unwrap_or(unsearched.len());
        self.check_size(self.searched + 1)?;
        if end.is_none() {
            return Ok(None);
        }
        let length = std::mem::take(&mut self.searched);
        self.parsed += length + 1;
        Ok(Some(&self.bytes[from..from + length]))
    }

    fn check_size(&self, more_bytes: usize) -> Result<(), Malformed> {
        if more_bytes > MAX_BYTES - self.parsed { Err(Malformed::TooLong) } else { Ok(()) }
    }
}

/// The number in the rest of a line, which has to end with a carriage return.
fn number(line: &[u8]) -> Option<i64> {
    integer(line.strip_suffix(b"\r")?)
}

/// An integer as Redis reads it: only in its shortest form, without a `+`, leading zeros or spaces.
pub fn integer(word: &[u8]) -> Option<i64> {
    let number: i64 = str::from_utf8(word).ok()?.parse().ok()?;
    (number.to_string().as_bytes() == word).then_some(number)
}
