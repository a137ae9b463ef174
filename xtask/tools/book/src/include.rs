//! A page with everything that it [includes](show::typeset::include), and the problems of those includes.
//!
//! mdBook puts an empty text where an anchor is missing and leaves the directive in place where a file is missing;
//! neither stops a build. Here both are problems. Line ranges (`file.rs:3:9`) are refused: they go on compiling when
//! somebody adds a line above, and show the wrong code from then on. An anchor moves with what it names.

use std::fs;
use std::path::Path;

use show::typeset::expand::Piece;
pub use show::typeset::include::Line;
use show::typeset::include::{self, Flaw, MAX_DEPTH, Target};

use crate::{Location, Problem};

/// Reads `file` and replaces each include in it by what it names, as mdBook does.
pub fn expand(file: &Path, problems: &mut Vec<Problem>) -> Vec<Line> {
    match fs::read_to_string(file) {
        Ok(text) => expand_lines(include::located(text.lines(), file), problems),
        Err(error) => {
            problems.push(Problem::new(Location::file(file), format!("cannot be read: {error}")));
            Vec::new()
        }
    }
}

/// Replaces the includes in a page that the course has expanded. Each line has the place of what it came from.
pub fn expand_pieces(file: &Path, pieces: Vec<Piece>, problems: &mut Vec<Problem>) -> Vec<Line> {
    let mut lines = Vec::new();
    for Piece { line, markdown, .. } in pieces {
        let location = Location { file: file.to_path_buf(), line };
        match markdown {
            Ok(text) => {
                lines.extend(text.lines().map(|text| Line { text: text.to_owned(), location: location.clone() }))
            }
            Err(why) => problems.push(Problem::new(location, why)),
        }
    }
    expand_lines(lines, problems)
}

pub(crate) fn expand_lines(lines: Vec<Line>, problems: &mut Vec<Problem>) -> Vec<Line> {
    include::expand(lines, &mut |location, target, flaw| {
        problems.push(Problem::new(location.clone(), describe(target, flaw)));
        String::new()
    })
}

fn describe(Target { path, part, .. }: Target<'_>, flaw: Flaw) -> String {
    let part = part.unwrap_or_default();
    match flaw {
        Flaw::TooDeep => format!("includes nest deeper than {MAX_DEPTH}; does a file include itself?"),
        Flaw::Unreadable(reason) => format!("includes `{path}`, which cannot be read: {reason}"),
        Flaw::NoAnchor => format!("includes `{path}:{part}`, but `{path}` has no `ANCHOR: {part}`"),
        Flaw::Unclosed => format!("includes `{path}:{part}`, but `{path}` has no `ANCHOR_END: {part}` after its start"),
        Flaw::Empty => format!("includes `{path}:{part}`, but there is nothing between these anchors"),
        Flaw::ByNumbers | Flaw::NoLines => format!(
            "includes `{path}` by line numbers, which point elsewhere after the next edit; put `// ANCHOR: name` and \
             `// ANCHOR_END: name` around the lines and include `{path}:name`"
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn expanded(files: &[(&str, &str)]) -> (Vec<String>, Vec<Problem>) {
        let folder = tempfile::tempdir().expect("a temporary folder");
        for (name, text) in files {
            fs::write(folder.path().join(name), text).expect("a file in it");
        }
        let mut problems = Vec::new();
        let lines = expand(&folder.path().join(files[0].0), &mut problems);
        (lines.into_iter().map(|line| line.text).collect(), problems)
    }

    #[test]
    fn an_include_is_replaced_by_the_file_it_names() {
        let (lines, problems) = expanded(&[("p.md", "a\n{{#include q.md}}\nd"), ("q.md", "b\nc\n")]);
        assert_eq!(lines, ["a", "b", "c", "d"]);
        assert_eq!(problems, []);
    }

    #[test]
    fn an_anchor_takes_only_what_stands_inside_it() {
        let code = "x\n// ANCHOR: f\nfn f() {}\n// ANCHOR: g\n// ANCHOR_END: g\n// ANCHOR_END: f\ny\n";
        let (lines, problems) = expanded(&[("p.md", "{{#include c.rs:f}}"), ("c.rs", code)]);
        assert_eq!(lines, ["fn f() {}"]);
        assert_eq!(problems, []);
    }

    #[test]
    fn a_missing_file_is_a_problem_where_it_is_asked_for() {
        let (_, problems) = expanded(&[("p.md", "a\n{{#include gone.md}}")]);
        assert_eq!(problems.len(), 1);
        assert_eq!(problems[0].location.line, 2);
        assert!(problems[0].message.contains("gone.md"), "{}", problems[0]);
    }

    #[test]
    fn a_missing_anchor_an_unclosed_one_and_an_empty_one_are_problems() {
        for (code, expected) in [
            ("fn f() {}", "has no `ANCHOR: f`"),
            ("// ANCHOR: f2\n// ANCHOR_END: f2", "has no `ANCHOR: f`"),
            ("// ANCHOR: f\nfn f() {}", "has no `ANCHOR_END: f`"),
            ("// ANCHOR: f\n\n// ANCHOR_END: f", "nothing between"),
        ] {
            let (_, problems) = expanded(&[("p.md", "{{#include c.rs:f}}"), ("c.rs", code)]);
            assert_eq!(problems.len(), 1, "{code}");
            assert!(problems[0].message.contains(expected), "{}", problems[0]);
        }
    }

    #[test]
    fn line_numbers_are_refused() {
        for part in ["3", "3:9", ":9"] {
            let page = format!("{{{{#include c.rs:{part}}}}}");
            let (_, problems) = expanded(&[("p.md", &page), ("c.rs", "fn f() {}")]);
            assert!(problems[0].message.contains("by line numbers"), "{}", problems[0]);
        }
    }

    #[test]
    fn a_file_that_includes_itself_is_a_problem_and_no_endless_loop() {
        let (_, problems) = expanded(&[("p.md", "{{#include p.md}}")]);
        assert!(problems[0].message.contains("include itself"), "{}", problems[0]);
    }

    #[test]
    fn an_escaped_directive_is_text() {
        let (lines, problems) = expanded(&[("p.md", "\\{{#include gone.md}}")]);
        assert_eq!(lines, ["{{#include gone.md}}"]);
        assert_eq!(problems, []);
    }

    #[test]
    fn two_includes_on_one_line_are_both_replaced() {
        let (lines, problems) = expanded(&[("p.md", "<{{#include a}}|{{#include b}}>"), ("a", "1"), ("b", "2")]);
        assert_eq!(lines, ["<1|2>"]);
        assert_eq!(problems, []);
    }
}
