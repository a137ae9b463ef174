//! Breaking a coloured line into rows. Escapes take no room, and a colour goes on in the next row.
//!
//! `textwrap` can't do this: it carries no colour over a break, and it moves a word that is longer than a row to a new
//! row, where a terminal fills the present one.

use super::printed::without_ansi;
use super::wrap::columns;

/// A row has room for this many columns of text, however narrow the terminal is.
const MIN_COLUMNS: usize = 10;

/// A line in pieces that fit `width` columns. A word is broken only if no line has room for it: it may be a name to type.
pub fn between_words(line: &str, width: usize) -> Vec<String> {
    hanging(line, width, 0)
}

/// The same, with an indent before all pieces but the first.
pub fn hanging(line: &str, width: usize, indent: usize) -> Vec<String> {
    break_up(line, width, indent, true)
}

/// A line in the pieces that a terminal of `width` columns makes of it.
pub fn at_the_edge(line: &str, width: usize) -> Vec<String> {
    break_up(line, width, 0, false)
}

/// A command in pieces that a terminal shows as rows, and copies as one line. Spaces fill each row, so that the terminal
/// breaks no word. They can't be added between quotes, and don't help a word that is longer than a row.
pub fn for_copying(line: &str, width: usize) -> Vec<String> {
    let plain = without_ansi(line);
    if columns(&plain) <= width || plain.contains(['"', '\'']) || plain.split(' ').any(|word| columns(word) >= width) {
        return at_the_edge(line, width);
    }
    // At least one space must be left between two rows.
    let mut rows = between_words(line, width - 1);
    for row in rows.iter_mut().rev().skip(1) {
        *row += &" ".repeat(width.saturating_sub(columns(&without_ansi(row))));
    }
    rows
}

/// Breaks a line into pieces of at most `width` columns: between words, or else exactly at the edge.
fn break_up(line: &str, width: usize, indent: usize, keeps_words: bool) -> Vec<String> {
    let width = width.max(MIN_COLUMNS);
    let indent = indent.min(width - MIN_COLUMNS);
    let mut pieces = vec![String::new()];
    let mut colours = String::new();
    let mut used = 0;
    let mut rest = line;
    let mut is_after_space = false;
    while let Some(first) = rest.chars().next() {
        if let Some(length) = escape_length(rest) {
            let (escape, after) = rest.split_at(length);
            if matches!(escape, "\u{1b}[0m" | "\u{1b}[m") {
                colours.clear()
            } else {
                colours.push_str(escape)
            }
            last(&mut pieces).push_str(escape);
            rest = after;
            continue;
        }
        rest = &rest[first.len_utf8()..];
        let text = match first {
            '\t' => "    ".to_owned(),
            // Anything else that moves the cursor would tear the page.
            c if c.is_control() => continue,
            c => c.to_string(),
        };
        let word = if keeps_words && is_after_space { word_columns(first, rest) } else { 0 };
        is_after_space = first == ' ';
        if used + columns(&text) > width || (used + word > width && indent + word <= width) {
            if !colours.is_empty() {
                last(&mut pieces).push_str("\u{1b}[0m");
            }
            pieces.push(" ".repeat(indent) + &colours);
            used = indent;
            if keeps_words && first == ' ' {
                continue;
            }
        }
        used += columns(&text);
        last(&mut pieces).push_str(&text);
    }
    pieces
}

/// The columns of the word that begins with `first` and goes on in `rest`.
fn word_columns(first: char, rest: &str) -> usize {
    if first == ' ' {
        return 0;
    }
    let word = format!("{first}{}", rest.split(' ').next().unwrap_or_default());
    let escapes: usize = word.match_indices('\u{1b}').filter_map(|(at, _)| escape_length(&word[at..])).sum();
    word.chars().count() - escapes
}

fn last(pieces: &mut [String]) -> &mut String {
    pieces.last_mut().expect("there is a piece from the start")
}

/// The length of the colour escape at the start of `text`, if there is one.
fn escape_length(text: &str) -> Option<usize> {
    let codes = text.strip_prefix("\u{1b}[")?;
    let end = codes.find(|c: char| !c.is_ascii_digit() && c != ';')?;
    codes[end..].starts_with('m').then_some(2 + end + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_gets_a_row_of_its_own_and_the_command_stays_one_line() {
        let token = "raft/a_term@=B-15-1-2";
        let rows = for_copying(&format!("again: cargo xtask replay {token}"), 30);
        assert_eq!(rows, ["again: cargo xtask replay     ", token]);
        assert_eq!(for_copying(&format!("replay {token}"), 20).concat(), format!("replay {token}"));
        assert_eq!(
            for_copying("cp 'my old folder/raft.rs' raft.rs", 20).concat(),
            "cp 'my old folder/raft.rs' raft.rs"
        );
    }

    #[test]
    fn a_long_line_is_folded_and_keeps_its_colour() {
        assert_eq!(between_words("abcdefghijklm", 10), ["abcdefghij", "klm"]);
        assert_eq!(between_words("", 10), [""]);
        let folded = between_words("ab\u{1b}[1;31mcdefghijklm\u{1b}[0mn", 10);
        assert_eq!(folded, ["ab\u{1b}[1;31mcdefghij\u{1b}[0m", "\u{1b}[1;31mklm\u{1b}[0mn"]);
    }

    #[test]
    fn a_name_that_fits_in_a_line_is_not_broken() {
        assert_eq!(between_words("type cargo hint flaky_rpc", 20), ["type cargo hint ", "flaky_rpc"]);
        assert_eq!(between_words("type \u{1b}[1mabcde\u{1b}[0m", 10), ["type \u{1b}[1mabcde\u{1b}[0m"]);
    }

    #[test]
    fn only_the_rows_after_the_first_lose_room_to_an_indent() {
        let rows = hanging("38 │ tags.insert(key, number, and_so_on);", 22, 8);
        assert_eq!(rows, ["38 │ tags.insert(key, ", "        number, ", "        and_so_on);"]);
    }

    #[test]
    fn what_would_move_the_cursor_is_left_out() {
        assert_eq!(between_words("a\u{1b}[2Jb\rc\u{7}\td", 80), ["a[2Jbc    d"]);
    }
}
