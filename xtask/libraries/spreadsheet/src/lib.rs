//! The rows of a CSV file that a spreadsheet may have saved.
//!
//! Spreadsheets separate cells by commas, semicolons or tabs, depending on the language of the system. They also leave
//! rows of empty cells behind, and Excel reads the separator from a first line such as `sep=;`.
//!
//! [`headings`] says which columns hold the name and the id of a student, and [`text`] turns a file into text.

pub mod headings;
pub mod text;

use csv::StringRecord;

/// Of two that fit equally well, the later one is taken.
const SEPARATORS: [u8; 3] = *b"\t;,";

/// A row that has something in it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The line of the file in which it begins, counted from 1.
    pub line: usize,
    /// At least one cell. Rows may differ in length. [`StringRecord::deserialize`] reads them by their headings.
    pub cells: StringRecord,
}

/// The rows of a text, the headings first, without the white space around each cell.
pub fn rows(text: &str) -> impl Iterator<Item = Row> {
    untrimmed_rows(text).map(trimmed)
}

/// The [`rows`], and then the rows with each other separator, for a caller that can tell which headings make sense.
pub fn readings(text: &str) -> impl Iterator<Item = impl Iterator<Item = Row>> {
    let (likeliest, start) = layout(text);
    let others = SEPARATORS.into_iter().filter(move |other| *other != likeliest);
    std::iter::once(likeliest).chain(others).map(move |separator| split(text, separator, start).map(trimmed))
}

/// The [`rows`] with their white space, for a file that is written back.
pub fn untrimmed_rows(text: &str) -> impl Iterator<Item = Row> {
    let (separator, start) = layout(text);
    split(text, separator, start)
}

fn trimmed(mut row: Row) -> Row {
    row.cells.trim();
    row
}

/// The separator, and where the rows begin.
fn layout(text: &str) -> (u8, usize) {
    declared(text).unwrap_or_else(|| (separator(text), 0))
}

fn split(text: &str, separator: u8, start: usize) -> impl Iterator<Item = Row> {
    let mut line = 1;
    let mut counted = 0;
    records(&text[start..], separator).map(move |cells| {
        // The position of a record is before the line ends that precede it.
        let after = start + cells.position().map_or(0, |position| position.byte() as usize);
        let begins = after + text.as_bytes()[after..].iter().take_while(|byte| b"\r\n".contains(byte)).count();
        line += (counted..begins).filter(|at| ends_line(&text.as_bytes()[*at..])).count();
        counted = begins;
        Row { line, cells }
    })
}

fn ends_line(rest: &[u8]) -> bool {
    matches!(rest, [b'\n', ..] | [b'\r', ..]) && !rest.starts_with(b"\r\n")
}

/// The separator that a first line `sep=;` names, and where that line ends.
fn declared(text: &str) -> Option<(u8, usize)> {
    let first = text.split(['\r', '\n']).next()?;
    let (word, rest) = first.trim_start_matches('"').split_at_checked("sep=".len())?;
    let separator = rest.bytes().next().filter(|byte| byte.is_ascii_punctuation() || *byte == b'\t')?;
    word.eq_ignore_ascii_case("sep=").then_some((separator, first.len()))
}

/// The separator that makes the most headings. The other rows say less: they may have decimal commas.
fn separator(text: &str) -> u8 {
    let first = text.find(|c| !is_filler(c)).unwrap_or(0);
    let headings = &text[text[..first].rfind(['\r', '\n']).unwrap_or(0)..];
    let width = |separator: &u8| records(headings, *separator).next().map_or(0, |cells| cells.len());
    SEPARATORS.into_iter().max_by_key(width).unwrap_or(b',')
}

fn records(text: &str, separator: u8) -> impl Iterator<Item = StringRecord> {
    let mut reader = csv::ReaderBuilder::new();
    reader.has_headers(false).flexible(true).delimiter(separator);
    // Nothing can fail: the text is in memory, it is UTF-8, and rows may have any length.
    let records = reader.from_reader(text.as_bytes()).into_records().map_while(Result::ok);
    records.filter(|cells| !cells.as_slice().chars().all(is_filler))
}

/// Whether a blank row may have that character.
fn is_filler(c: char) -> bool {
    c.is_whitespace() || ",;\"".contains(c)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str) -> Vec<String> {
        rows(text).map(|row| format!("{}:{}", row.line, row.cells.iter().collect::<Vec<_>>().join("|"))).collect()
    }

    #[test]
    fn the_headings_say_what_separates_cells() {
        for text in ["a,b\n\"1,5\",x\n", "a;b\r\n1,5;x\r\n", "a\tb\r1,5\tx", "\"a\";\"b\"\n 1,5 ; x \n"] {
            assert_eq!(read(text), ["1:a|b", "2:1,5|x"], "{text:?}");
        }
        assert_eq!(read("\"a,b,c\";d\n"), ["1:a,b,c|d"], "a comma in quotes separates nothing");
    }

    #[test]
    fn excels_first_line_names_the_separator_and_is_no_row() {
        assert_eq!(read("sep=;\r\na,b,c;d\r\n"), ["2:a,b,c|d"]);
        assert_eq!(read("\"SEP=|\"\na|b\n"), ["2:a|b"]);
    }

    #[test]
    fn blank_rows_are_left_out_and_their_lines_are_counted() {
        assert_eq!(read("\r\n;;\r\na;b\r\n\r\n ; \r\n\"1\r\n2\";3\r\n4\r\n;\r\n"), ["3:a|b", "6:1\r\n2|3", "8:4"]);
        assert!(read("").is_empty() && read("sep=;").is_empty() && read(",,\n").is_empty());
    }
}
