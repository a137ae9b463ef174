//! Reads a TOML file that people edit: `course.toml`, an assignment, overrides.
//!
//! The TOML parser refuses more than 80 levels of nesting. Its own error quotes a whole line, however long that is.

use std::fmt;
use std::path::Path;

use intake::{Limit, Refused, excerpt, plain_spaces};
use serde::de::DeserializeOwned;

use crate::printed::sanitize;

/// A file that was read.
#[derive(Clone, Debug)]
pub struct Settings<T> {
    /// What it says.
    pub value: T,
    /// Its text. The spans in `value` count the bytes of this.
    pub text: String,
}

/// Why a file can't be used. It is displayed as the rest of a sentence that begins with the file's name.
#[derive(Debug)]
pub enum Unusable {
    /// It was not read.
    Refused(Refused),
    /// It is not TOML, or not of the expected shape: where, why, and a part of the line.
    Invalid(String),
}

impl Unusable {
    /// Whether there is no such file.
    pub fn is_missing(&self) -> bool {
        matches!(self, Unusable::Refused(refused) if refused.is_missing())
    }

    /// The reason alone, to follow "FILE can't be used: ".
    pub fn reason(&self) -> String {
        match self {
            Unusable::Refused(Refused::Unreadable(error)) => error.to_string(),
            Unusable::Refused(refused) => format!("it {refused}."),
            Unusable::Invalid(why) => why.clone(),
        }
    }
}

impl fmt::Display for Unusable {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Unusable::Refused(refused) => write!(out, "{refused}."),
            Unusable::Invalid(why) => write!(out, "can't be used: {why}"),
        }
    }
}

impl std::error::Error for Unusable {}

/// Reads a file in UTF-8.
///
/// # Errors
/// If it can't be read, is larger than the limit, or is no `T`.
pub fn read<T: DeserializeOwned>(path: &Path, limit: Limit) -> Result<Settings<T>, Unusable> {
    of_text(&intake::read(path, limit).map_err(Unusable::Refused)?)
}

/// The second half of [`read`]. TOML has no place for the no-break spaces of pasted text, so a text that can't be read
/// as it is gets ordinary ones.
///
/// # Errors
/// If the text is no `T`.
pub fn of_text<T: DeserializeOwned>(text: &str) -> Result<Settings<T>, Unusable> {
    let read = |text: String| Ok(Settings { value: parse(&text)?, text });
    let text = with_toml_line_ends(text);
    read(text.clone()).or_else(|_: Unusable| read(plain_spaces(&text)))
}

/// The text with LF for each CR that ends a line by itself. TOML has no place for such a CR, so no valid file changes.
pub fn with_toml_line_ends(text: &str) -> String {
    Vec::from_iter(text.split("\r\n").map(|part| part.replace('\r', "\n"))).join("\r\n")
}

/// Reads a text exactly as it is.
///
/// # Errors
/// If the text is no `T`.
pub fn parse<T: DeserializeOwned>(text: &str) -> Result<T, Unusable> {
    toml::from_str(text).map_err(|error| Unusable::Invalid(sanitize(&describe_error(&error, text)).to_string()))
}

/// The number of the line that has this byte, from 1.
pub fn line_of(text: &str, byte: usize) -> usize {
    text.bytes().take(byte).filter(|byte| *byte == b'\n').count() + 1
}

fn describe_error(error: &toml::de::Error, text: &str) -> String {
    // The first half may quote a key or a value. The second half says what to write, so it must not be cut off.
    let why = match error.message().rsplit_once(", expected ") {
        Some((found, expected)) => format!("{}, expected {}", excerpt(found), excerpt(expected)),
        None if error.message().contains("recurs") => "it is nested more than 80 levels deep".to_owned(),
        None => excerpt(error.message()).into_owned(),
    };
    let Some(span) = error.span() else { return why };
    let number = line_of(text, span.start);
    match text.lines().nth(number - 1).map(str::trim).filter(|line| !line.is_empty()) {
        Some(line) => format!("line {number}: {why}\n\n  {}{}", excerpt(line), look_alikes(line)),
        None => format!("line {number}: {why}"),
    }
}

/// A line that was pasted from a page or a word processor can look right and be wrong.
fn look_alikes(line: &str) -> &'static str {
    if line.contains(['“', '”', '„', '‘', '’']) {
        "\n\nThis line has curly quotes. TOML needs straight quotes around a string."
    } else {
        ""
    }
}

#[cfg(test)]
mod tests {
    use serde::Deserialize;
    use testkit::Scratch;

    use super::*;

    const NOTE: Limit = Limit { what: "a note", size_mib: 1 };

    #[derive(Debug, Deserialize)]
    #[serde(deny_unknown_fields)]
    struct Note {
        title: String,
    }

    fn title(bytes: &[u8]) -> Result<String, String> {
        let scratch = Scratch::new("settings");
        scratch.write("note.toml", "");
        let path = scratch.0.join("note.toml");
        std::fs::write(&path, bytes).unwrap();
        read::<Note>(&path, NOTE).map(|note| note.value.title).map_err(|error| error.to_string())
    }

    #[test]
    fn a_file_is_utf_8_with_or_without_a_mark() {
        assert_eq!(title("\u{feff}title = 'Übung'".as_bytes()).as_deref(), Ok("Übung"));
        assert!(title(b"title = '\xdcbung'\r\n").unwrap_err().contains("Save it as UTF-8"));
    }

    #[test]
    fn a_file_is_read_with_any_line_ends_and_they_all_count_as_lines() {
        for end in ["\n", "\r\n", "\r"] {
            assert_eq!(title(format!("# A note.{end}title = 'x'{end}").as_bytes()).as_deref(), Ok("x"));
            let told = title(format!("# A note.{end}\r\ntilte = 'x'{end}").as_bytes()).unwrap_err();
            assert!(told.contains("line 3: ") && told.ends_with("\n  tilte = 'x'"), "{told}");
        }
    }

    #[test]
    fn a_mistake_is_told_with_its_line() {
        let told = title(b"# A note.\r\ntilte = 'x'\r\n").unwrap_err();
        assert_eq!(told, "can't be used: line 2: unknown field `tilte`, expected `title`\n\n  tilte = 'x'");
    }

    #[test]
    fn a_character_that_only_looks_right_is_named() {
        assert!(title("title = “x”".as_bytes()).unwrap_err().contains("curly quotes"));
    }

    #[test]
    fn pasted_spaces_are_read_as_ordinary_ones_and_a_valid_file_keeps_its_own() {
        assert_eq!(title("\u{3000}title\u{a0}=\u{202f}'x'\u{200b}".as_bytes()).as_deref(), Ok("x"));
        assert_eq!(title("title = 'a\u{a0}b'".as_bytes()).as_deref(), Ok("a\u{a0}b"));
    }

    #[test]
    fn a_refusal_is_short_however_long_or_deep_the_file_is() {
        let long = "x".repeat(20_000);
        for (text, why) in [
            (format!("{long} = 1"), "…, expected `title`"),
            (format!("title = {long}"), "must be quoted"),
            (format!("title = {}", "[".repeat(20_000)), "more than 80 levels"),
            (format!("title = {}", "{a=".repeat(20_000)), "more than 80 levels"),
            (format!("{}a = 1", "a.".repeat(20_000)), "more than 80 levels"),
            (long.repeat(60), "is too large: a note has at most 1 MiB."),
        ] {
            let told = title(text.as_bytes()).unwrap_err();
            assert!(told.contains(why) && told.len() < 600, "{}", excerpt(&told));
        }
    }
}
