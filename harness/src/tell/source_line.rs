//! Quotes the line of the learner's source that has panicked.

use std::path::Path;

use report::terminal::sanitize;
use report::verdict::TITLE_OF_PANIC;
use report::{Style, Text};

use crate::panics::Panic;
use crate::remote;

/// The folders of code that is not the learner's: the standard library, other crates, and the course.
const FOREIGN_FOLDERS: [&str; 4] = ["rustc", "registry", "checkouts", "harness"];

/// How many lines of a chain of method calls are quoted at most.
const MAX_LINES: usize = 4;

/// The line of the panic with this [description](Panic::describe), after a blank line and a title. The text is empty if
/// the file is not the learner's, or can't be read.
pub(super) fn of(panic: &str, width: usize) -> Text {
    // Code in another process could name any file.
    let source = (!remote::is_remote()).then(|| read(Panic::place_in(panic))).flatten();
    source.map_or_else(Text::default, |(source, line)| quoted(&source, line, width))
}

/// The file of `file:line:column`, and the number of the line. The path may begin in the folder of a workspace, while a
/// test runs in that of its package.
fn read(place: &str) -> Option<(String, usize)> {
    let (rest, _column) = place.rsplit_once(':')?;
    let (file, line) = rest.rsplit_once(':')?;
    let is_foreign = Path::new(file).iter().any(|part| FOREIGN_FOLDERS.iter().any(|folder| part == *folder));
    let here = std::env::current_dir().ok().filter(|_| !is_foreign)?;
    let source = here.ancestors().find_map(|folder| std::fs::read_to_string(folder.join(file)).ok())?;
    Some((source, line.parse().ok()?))
}

/// The line with this number, from 1. If it goes on with a chain of calls, the lines before it are quoted too.
fn quoted(source: &str, number: usize, width: usize) -> Text {
    let mut text = Text::default();
    let lines: Vec<&str> = source.lines().take(number).map(str::trim).collect();
    if number == 0 || lines.len() < number {
        return text;
    }
    let continued = lines.iter().rev().take(MAX_LINES - 1).take_while(|line| line.starts_with('.')).count();
    text.line();
    text.line().push(Style::Dim, TITLE_OF_PANIC);
    for (nth, line) in (1..).zip(&lines).skip(number.saturating_sub(continued + 1)) {
        let letters: Vec<char> = sanitize(line).chars().collect();
        let margin = format!("  {nth:>0$} │ ", number.to_string().len());
        let room = width.saturating_sub(margin.chars().count()).max(1);
        for (piece, part) in letters.chunks(room).take(MAX_LINES).enumerate() {
            let margin = if piece == 0 { margin.clone() } else { margin.replace(|it: char| it.is_ascii_digit(), " ") };
            text.line().push(Style::Dim, margin).push(Style::Plain, String::from_iter(part));
        }
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_end_of_a_chain_of_calls_is_quoted_with_its_beginning() {
        let source = "fn f() {\r\n    let next = self.next\r\n        .get(&peer)\r\n        .unwrap();\r\n}\r\n";
        let quote = |line| quoted(source, line, 78).to_plain();
        let expected = "the line that panics\n  2 │ let next = self.next\n  3 │ .get(&peer)\n  4 │ .unwrap();";
        assert_eq!(quote(4).trim(), expected);
        assert!(!quote(2).contains("fn f") && quote(9).trim().is_empty());
    }

    #[test]
    fn only_a_file_of_the_learner_is_read() {
        assert_eq!(read("src/lib.rs:3:1").map(|(_, line)| line), Some(3));
        assert!(read("harness/src/lib.rs:3:1").is_none() && read("an unknown place").is_none());
    }
}
