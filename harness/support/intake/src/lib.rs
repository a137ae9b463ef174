//! Reads the text files that users bring: however they were saved, and only up to a limit.
//!
//! - [`read`]: a file, as text. [`read_bytes`] is its first half, and [`decode`] its second.
//! - [`Limit`]: how large a kind of file may be. `docs/files.md` lists them all.
//! - [`Refused`]: why a file is not read, and what to do about it.
//! - [`plain_spaces`]: text that was pasted from a web page or a word processor, with ordinary spaces.
//! - [`excerpt`]: as much of a user's text as a message may quote.

use std::borrow::Cow;
use std::fmt;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

mod encoding;

pub use encoding::{Decoded, Encoding, decode};

/// How large a kind of file may be. It is far above real use: a larger file is the wrong file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limit {
    /// The kind of file, with its article: `an assignment`.
    pub what: &'static str,
    /// The largest size that is read, in units of 2²⁰ bytes.
    pub size_mib: u64,
}

impl Limit {
    /// The largest size that is read, in bytes.
    pub const fn bytes(self) -> u64 {
        self.size_mib << 20
    }
}

/// A file of kept plays. The command and the grading program both read it.
pub const PLAYS: Limit = Limit { what: "a file of plays", size_mib: 16 };

/// A file of the failing runs that a check repeats. The command and the grading program both read it.
pub const FOUND_RUNS: Limit = Limit { what: "a record of failing runs", size_mib: 16 };

/// Why a file is not read. It is displayed as the rest of a sentence that begins with the file's name, without a final
/// full stop: `format!("{path} {refused}.")`.
#[derive(Debug)]
pub enum Refused {
    /// The system does not give it out.
    Unreadable(io::Error),
    /// It is larger than its kind of file may be.
    TooLarge(Limit),
    /// It is a zip archive, as the files of Excel, LibreOffice and Word are.
    Zipped,
    /// Its bytes are text in no encoding that is known here.
    NotText,
}

impl Refused {
    /// Whether there is no such file.
    pub fn is_missing(&self) -> bool {
        matches!(self, Refused::Unreadable(error) if error.kind() == io::ErrorKind::NotFound)
    }
}

impl fmt::Display for Refused {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Refused::Unreadable(error) => write!(out, "can't be read: {error}"),
            Refused::TooLarge(Limit { what, size_mib }) => {
                write!(out, "is too large: {what} has at most {size_mib} MiB. Check that it is the right file")
            }
            Refused::Zipped => {
                out.write_str("is a workbook, a document or a zip archive, not text. Save it as CSV or as plain text")
            }
            Refused::NotText => out.write_str("is not text in UTF-8, UTF-16 or Windows-1252. Save it as UTF-8"),
        }
    }
}

impl std::error::Error for Refused {}

/// The text of a file, without a byte order mark. Its line ends are left as they are.
///
/// # Errors
/// Those of [`read_bytes`] and [`decode`].
pub fn read(path: &Path, limit: Limit) -> Result<String, Refused> {
    decode(read_bytes(path, limit)?).map(|decoded| decoded.text)
}

/// The bytes of a file. It may be a pipe, such as a shell's `<(…)`.
///
/// # Errors
/// If it can't be read, or is larger than the limit. No more than the limit is ever held in memory.
pub fn read_bytes(path: &Path, limit: Limit) -> Result<Vec<u8>, Refused> {
    let file = File::open(path).map_err(Refused::Unreadable)?;
    if file.metadata().is_ok_and(|data| data.is_file() && data.len() > limit.bytes()) {
        return Err(Refused::TooLarge(limit));
    }
    let mut bytes = Vec::new();
    file.take(limit.bytes() + 1).read_to_end(&mut bytes).map_err(Refused::Unreadable)?;
    if bytes.len() as u64 > limit.bytes() { Err(Refused::TooLarge(limit)) } else { Ok(bytes) }
}

/// The text with an ordinary space for each of Unicode's other spaces, such as the no-break space, and without those
/// that have no width. Tabs and line ends stay.
pub fn plain_spaces(text: &str) -> String {
    let plain = |c: char| match c {
        '\u{200b}' | '\u{2060}' | '\u{feff}' => None,
        '\u{a0}' | '\u{1680}' | '\u{2000}'..='\u{200a}' | '\u{202f}' | '\u{205f}' | '\u{3000}' => Some(' '),
        c => Some(c),
    };
    text.chars().filter_map(plain).collect()
}

/// How many characters of a user's text a message quotes.
pub const EXCERPT_CHARS: usize = 200;

/// The text, or its first [`EXCERPT_CHARS`] characters and `…`.
pub fn excerpt(text: &str) -> Cow<'_, str> {
    match text.char_indices().nth(EXCERPT_CHARS) {
        Some((end, _)) => Cow::Owned(format!("{}…", &text[..end])),
        None => Cow::Borrowed(text),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOTE: Limit = Limit { what: "a note", size_mib: 1 };

    fn read_of_size(bytes: usize) -> Result<String, Refused> {
        let path = std::env::temp_dir().join(format!("faultlines-intake-{}-{bytes}", std::process::id()));
        std::fs::write(&path, "x".repeat(bytes)).unwrap();
        let text = read(&path, NOTE);
        std::fs::remove_file(path).unwrap();
        text
    }

    #[test]
    fn a_file_is_read_up_to_its_limit_and_refused_one_byte_later() {
        assert_eq!(read_of_size(1 << 20).unwrap().len(), 1 << 20);
        let message = read_of_size((1 << 20) + 1).unwrap_err().to_string();
        assert_eq!(message, "is too large: a note has at most 1 MiB. Check that it is the right file");
    }

    #[test]
    fn a_missing_file_can_be_told_from_one_that_is_unreadable() {
        assert!(read(Path::new("no such file"), NOTE).unwrap_err().is_missing());
        let folder = read(&std::env::temp_dir(), NOTE).unwrap_err();
        assert!(!folder.is_missing() && folder.to_string().starts_with("can't be read: "), "{folder}");
    }

    #[test]
    fn an_excerpt_ends_between_characters() {
        let whole = "é".repeat(EXCERPT_CHARS);
        assert_eq!(excerpt(&whole), whole);
        assert_eq!(excerpt(&format!("{whole}é")), format!("{whole}…"));
    }
}
