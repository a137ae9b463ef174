//! Reads text files in UTF-8, and only up to a limit.
//!
//! The files of instructors may have other encodings. The crate `spreadsheet` reads those, so that a learner's first build
//! has no tables of code pages.
//!
//! - [`read`]: a file, as text. [`read_bytes`] is its first half, and [`text`] its second.
//! - [`Limit`]: how large a kind of file may be. `docs/files.md` lists them all.
//! - [`Refused`]: why a file is not read, and what to do about it.
//! - [`plain_spaces`]: text that was pasted from a web page or a word processor, with ordinary spaces.
//! - [`excerpt`]: as much of a user's text as a message may quote.

use std::borrow::Cow;
use std::fmt;
use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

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
    /// It has to be UTF-8, and is not.
    NotUtf8 {
        /// The line of the first invalid byte.
        line: usize,
    },
    /// It may have any encoding, but does not say which.
    UnknownEncoding,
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
            Refused::NotUtf8 { line } => {
                write!(out, "is not UTF-8 text; the first invalid byte is in line {line}. Save it as UTF-8")
            }
            Refused::UnknownEncoding => out.write_str(
                "is not UTF-8, and does not say which code page it is in. Save it as UTF-8 (in a spreadsheet, as \"CSV \
                 UTF-8\"), or name its code page, as in --encoding windows-1252",
            ),
        }
    }
}

impl std::error::Error for Refused {}

/// The text of a file, without a byte order mark. Its line ends are left as they are.
///
/// # Errors
/// Those of [`read_bytes`] and [`text`].
pub fn read(path: &Path, limit: Limit) -> Result<String, Refused> {
    text(&read_bytes(path, limit)?).map(str::to_owned)
}

/// Bytes as UTF-8, without a byte order mark.
///
/// # Errors
/// If they are anything else.
pub fn text(bytes: &[u8]) -> Result<&str, Refused> {
    match str::from_utf8(bytes) {
        _ if is_zip(bytes) => Err(Refused::Zipped),
        _ if is_wide(bytes) => Err(Refused::NotUtf8 { line: 1 }),
        Ok(text) => Ok(text.trim_start_matches('\u{feff}')),
        Err(error) => Err(Refused::NotUtf8 { line: bytes[..error.valid_up_to()].split(|byte| *byte == b'\n').count() }),
    }
}

/// Whether a file begins as a zip archive does.
pub fn is_zip(bytes: &[u8]) -> bool {
    bytes.starts_with(b"PK\x03\x04")
}

/// Whether a text begins as UTF-16 or UTF-32 does without a byte order mark. Its zeros would pass for UTF-8.
pub fn is_wide(bytes: &[u8]) -> bool {
    bytes.iter().take(2).any(|byte| *byte == 0)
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
    fn only_utf_8_is_text_and_the_refusal_names_the_line() {
        assert_eq!(text("\u{feff}Zoë".as_bytes()).unwrap(), "Zoë");
        assert!(matches!(text(b"a\nb\nZo\xeb"), Err(Refused::NotUtf8 { line: 3 })));
        for wide in [&b"\xff\xfea\0"[..], b"a\0b\0"] {
            assert!(matches!(text(wide), Err(Refused::NotUtf8 { line: 1 })));
        }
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
