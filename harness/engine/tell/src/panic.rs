//! Shows a panic as a compiler shows an error: its message, its place, and the learner's line with a caret.

use std::ops::Range;
use std::path::Path;

use explore::Violation;
use report::terminal::sanitize;
use report::{Panic, Place, Style, Text};
use runtime::remote;
use sim::Trace;

/// The folders of the standard library: where it was compiled, and where `rust-src` installs it.
const LIBRARY_FOLDERS: [&str; 2] = ["rustc", "rustlib"];

/// The folders of other code that is not the learner's: other crates, and the course.
const FOREIGN_FOLDERS: [&str; 3] = ["registry", "checkouts", "harness"];

/// How many lines of a chain of method calls are quoted at most.
const MAX_LINES: usize = 4;

/// A tab counts as this many columns in the location of a panic.
const TAB: &str = "    ";

/// `violation` in the form for a screen or a page.
pub(super) fn as_error(violation: &Violation, panic: &Panic, trace: &Trace) -> Violation {
    let culprit = trace.inspection.panicked.map_or_else(|| "your code".to_owned(), |handler| handler.to_string());
    let happened = format!("Panic in {culprit}: {}", sanitize(&panic.message));
    let panic = panic.clone();
    Violation { happened, expected: String::new(), actual: String::new(), ..violation.clone() }
        .with_intervals(move |width| excerpt(&panic, width))
}

fn is_in(place: &Place, folders: &[&str]) -> bool {
    Path::new(&place.file).iter().any(|part| folders.iter().any(|folder| part == *folder))
}

/// The text of the file, if it is the learner's. The path may begin in the folder of a workspace, while a test runs in
/// that of its package.
fn read(place: &Place) -> Option<String> {
    // Code in another process could name any file.
    let is_foreign = remote::is_remote() || is_in(place, &LIBRARY_FOLDERS) || is_in(place, &FOREIGN_FOLDERS);
    let here = std::env::current_dir().ok().filter(|_| !is_foreign)?;
    here.ancestors().find_map(|folder| std::fs::read_to_string(folder.join(&place.file)).ok())
}

/// The location `file:line:column`, followed by the line there if it is the learner's.
fn excerpt(panic: &Panic, width: usize) -> Text {
    let place = panic.place.as_ref();
    let digits = place.map_or(1, |place| place.line.to_string().len());
    let mut text = Text::default();
    let arrow = text.line().push(Style::Dim, format!("{:digits$}--> ", ""));
    match place {
        Some(place) if is_in(place, &LIBRARY_FOLDERS) => {
            let file = sanitize(&place.file).replace('\\', "/");
            let file = file.rsplit("/library/").next().unwrap_or_default();
            arrow.push(Style::Plain, format!("a call into the standard library ({file})"))
        }
        _ => arrow.push(Style::Plain, panic.location()),
    };
    if let Some((place, source)) = place.and_then(|place| Some((place, read(place)?))) {
        text.lines.extend(quoted(&source, place, width).lines);
    }
    text
}

/// The line at this place, with a caret under the column. If it continues a chain of calls, the lines before it are
/// quoted too.
fn quoted(source: &str, &Place { line: number, column, .. }: &Place, width: usize) -> Text {
    let mut text = Text::default();
    let lines = Vec::from_iter(source.lines().take(number).map(|line| sanitize(&line.replace('\t', TAB))));
    if number == 0 || lines.len() < number {
        return text;
    }
    let continued =
        lines.iter().rev().take(MAX_LINES - 1).take_while(|line| line.trim_start().starts_with('.')).count();
    let first = number.saturating_sub(continued + 1);
    let indent = lines[first..].iter().map(|line| line.chars().take_while(|it| *it == ' ').count()).min().unwrap_or(0);
    let digits = number.to_string().len();
    let room = width.saturating_sub(digits + " │ ".chars().count()).max(1);
    let blank_margin = format!("{:digits$} │ ", "");
    for (nth, line) in (1..).zip(&lines).skip(first) {
        let letters = Vec::from_iter(line.trim_end().chars().skip(indent));
        let caret = (nth == number).then(|| column.saturating_sub(1 + indent));
        let pieces = pieces(&letters, room);
        let marked = caret.map(|caret| pieces.iter().rposition(|piece| piece.start <= caret).unwrap_or(0));
        // Of a very long line, the pieces up to the caret are shown.
        let skipped = marked.map_or(0, |marked| (marked + 1).saturating_sub(MAX_LINES));
        for (index, range) in pieces.into_iter().enumerate().skip(skipped).take(MAX_LINES) {
            let margin = if index == skipped { format!("{nth:>digits$} │ ") } else { blank_margin.clone() };
            let piece = &letters[range.clone()];
            text.line().push(Style::Dim, margin).push(Style::Plain, String::from_iter(piece).trim_end());
            if let Some(caret) = caret
                && marked == Some(index)
            {
                let offset = (caret - range.start).min(piece.len());
                let is_of_a_name = |letter: &&char| letter.is_alphanumeric() || matches!(letter, '_' | '!');
                let length = piece.iter().skip(offset).take_while(is_of_a_name).count().max(1);
                text.line()
                    .push(Style::Dim, format!("{blank_margin}{:offset$}", ""))
                    .push(Style::Bad, "^".repeat(length));
            }
        }
    }
    text
}

/// Splits a line into pieces of at most `room` letters, after a space if there is one, and else outside a name.
fn pieces(letters: &[char], room: usize) -> Vec<Range<usize>> {
    let mut pieces = Vec::new();
    let mut start = 0;
    while start < letters.len() {
        let longest = &letters[start..letters.len().min(start + room)];
        let after_last = |is_break: fn(&char) -> bool| longest.iter().rposition(is_break).map(|at| at + 1);
        let length = if start + room >= letters.len() {
            longest.len()
        } else {
            after_last(|it| *it == ' ').or_else(|| after_last(|it| !it.is_alphanumeric() && *it != '_')).unwrap_or(room)
        };
        pieces.push(start..start + length);
        start += length;
    }
    pieces
}

#[cfg(test)]
mod tests {
    use super::*;

    fn panic_at(file: &str) -> Panic {
        Panic { message: String::new(), place: Some(Place { file: file.to_owned(), line: 1, column: 1 }) }
    }

    fn quote(source: &str, (line, column): (usize, usize), width: usize) -> String {
        quoted(source, &Place { file: String::new(), line, column }, width).to_plain().trim_end().to_owned()
    }

    #[test]
    fn a_long_line_is_not_broken_inside_a_name() {
        let expected = "1 │ if ahead_ms >\n  │ max_ahead_ms {\n  │ ^^^^^^^^^^^^";
        assert_eq!(quote("if ahead_ms > max_ahead_ms {", (1, 15), 24), expected);
    }

    #[test]
    fn the_end_of_a_chain_of_calls_is_quoted_with_its_beginning_and_a_caret() {
        let source = "fn f() {\r\n    let next = self.next\r\n        .get(&peer)\r\n\t\t.unwrap();\r\n}\r\n";
        let expected = "2 │ let next = self.next\n3 │     .get(&peer)\n4 │     .unwrap();\n  │      ^^^^^^";
        assert_eq!(quote(source, (4, 10), 78), expected);
        assert!(!quote(source, (2, 5), 78).contains("fn f") && quote(source, (9, 1), 78).is_empty());
    }

    #[test]
    fn the_caret_stays_under_its_column_in_a_line_that_is_wrapped() {
        let expected = "1 │ let x =\n  │ first(a).\n  │ expect(b);\n  │ ^^^^^^";
        assert_eq!(quote("let x = first(a).expect(b);", (1, 18), 17), expected);
    }

    #[test]
    fn only_a_file_of_the_learner_is_quoted() {
        let lines = |panic| excerpt(&panic, 200).lines.len();
        assert_eq!(
            [panic_at("src/lib.rs"), panic_at("harness/src/lib.rs"), Panic::of_payload(&"")].map(lines),
            [3, 1, 1]
        );
    }

    #[test]
    fn the_installed_source_of_the_standard_library_is_not_the_learners() {
        let folder = std::env::temp_dir().join(format!("faultlines-rust-src-{}", std::process::id()));
        let file = folder.join("lib/rustlib/src/rust/library/core/src/time.rs");
        std::fs::create_dir_all(file.parent().unwrap()).unwrap();
        std::fs::write(&file, "self.checked_sub(rhs).expect(\"overflow\")\n").unwrap();
        let shown = excerpt(&panic_at(&file.display().to_string()), 200).to_plain();
        std::fs::remove_dir_all(folder).unwrap();
        assert_eq!(shown.trim(), "--> a call into the standard library (core/src/time.rs)");
    }
}
