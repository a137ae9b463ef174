//! What mdBook does to a page before it is Markdown: `{{#include …}}`. The terminal and the book's check share this.
//!
//! A lesson shows code that is compiled and tested, so it names the file and the place in it and never holds a copy.
//! The forms are mdBook's: `path`, `path:anchor`, `path:3`, `path:3:10`, `path:3:`, `path::10`; lines count from one
//! and both ends are included.

use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};

/// mdBook stops here too. A file that includes itself ends at this depth.
pub const MAX_DEPTH: usize = 10;

const DIRECTIVES: [&str; 3] = ["include", "rustdoc_include", "playground"];

/// Where a line of a page was written.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Location {
    /// The file, as the book's source was named on the command line.
    pub file: PathBuf,
    /// The line, counted from 1; 0 when the whole file is meant.
    pub line: usize,
}

impl Location {
    /// A file as a whole.
    pub fn file(file: &Path) -> Self {
        Self { file: file.to_path_buf(), line: 0 }
    }
}

/// A line of a page and where it was written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    /// The text, without its line break.
    pub text: String,
    /// Where the line is written. For included text, that is not the page's own file.
    pub location: Location,
}

/// What an include names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Target<'a> {
    /// The file, relative to the one with the include.
    pub path: &'a str,
    /// What follows the first colon: an anchor, or numbers of lines.
    pub part: Option<&'a str>,
}

impl<'a> Target<'a> {
    /// Reads what follows the word `include`.
    pub(super) fn of(text: &'a str) -> Self {
        let (path, part) = text.split_once(':').map_or((text, None), |(path, part)| (path, Some(part)));
        Target { path, part }
    }
}

/// What is wrong with an include. With the last three, it still shows what mdBook would show.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Flaw {
    /// Includes are nested deeper than [`MAX_DEPTH`].
    TooDeep,
    /// The file can't be read, for this reason.
    Unreadable(String),
    /// The file has no such anchor.
    NoAnchor,
    /// The file has no lines with these numbers.
    NoLines,
    /// It names lines by their numbers, which point elsewhere after the next edit.
    ByNumbers,
    /// The anchor has no end.
    Unclosed,
    /// There is nothing between the two comments of the anchor.
    Empty,
}

/// Is told of each flaw. It returns the text that stands for the include if that has nothing to show.
pub type OnFlaw<'a> = dyn FnMut(&Location, Target<'_>, Flaw) -> String + 'a;

/// `markdown` with everything that it includes, relative to `folder`.
///
/// A piece that can't be read becomes a line that says so: a reader loses one example, not the page.
pub fn resolved(markdown: &str, folder: &Path) -> String {
    let mut say_so = |_: &Location, Target { path, part }: Target<'_>, flaw: Flaw| {
        let reason = match &flaw {
            Flaw::TooDeep => "it includes itself",
            Flaw::Unreadable(reason) => reason,
            _ => "there is no such place in the file",
        };
        format!("[{path}{} can't be shown: {reason}]", part.map(|part| format!(":{part}")).unwrap_or_default())
    };
    let lines = expand(located(markdown.split('\n'), &folder.join("page.md")), &mut say_so);
    Vec::from_iter(lines.into_iter().map(|line| line.text)).join("\n")
}

/// The lines of a file, each with its place.
pub fn located<'t>(lines: impl Iterator<Item = &'t str>, file: &Path) -> Vec<Line> {
    let line =
        |(line, text): (usize, &str)| Line { text: text.to_owned(), location: Location { file: file.into(), line } };
    (1..).zip(lines).map(line).collect()
}

/// The lines with each include replaced by what it names. An include is relative to the file of its line.
pub fn expand(lines: Vec<Line>, on_flaw: &mut OnFlaw<'_>) -> Vec<Line> {
    lines.iter().flat_map(|line| expand_line(line, 0, on_flaw)).collect()
}

/// The text around an include is joined to its first and last line.
fn expand_line(line: &Line, depth: usize, on_flaw: &mut OnFlaw<'_>) -> Vec<Line> {
    let mut done = Vec::new();
    let mut open = Line { text: String::new(), location: line.location.clone() };
    let mut rest = line.text.as_str();
    while let Some((before, directive, after)) = split_at_directive(rest) {
        rest = after;
        if let Some(before) = before.strip_suffix('\\') {
            open.text.extend([before, directive]);
            continue;
        }
        open.text += before;
        // Words after the target are options of mdBook's playground.
        let mut words = directive.trim_start_matches('{').trim_end_matches('}').split_whitespace();
        match (words.next().and_then(|word| word.strip_prefix('#')), words.next()) {
            (Some(name), Some(target)) if DIRECTIVES.contains(&name) => {
                let mut included = include(target, &line.location, depth, on_flaw).into_iter();
                if let Some(first) = included.next() {
                    open = Line { text: open.text + &first.text, ..first };
                }
                done.extend(included.map(|next| std::mem::replace(&mut open, next)));
            }
            // It sets the title of the browser's window.
            (Some("title"), _) => {}
            _ => open.text += directive,
        }
    }
    open.text += rest;
    done.push(open);
    done
}

/// The text before the first `{{#…}}`, that directive with its braces, and the text after it.
fn split_at_directive(text: &str) -> Option<(&str, &str, &str)> {
    let mut starts = (0..text.len()).filter(|at| text.as_bytes()[*at..].starts_with(b"{{"));
    let start = starts.find(|start| text[start + 2..].trim_start().starts_with('#'))?;
    let end = start + text[start..].find("}}")? + 2;
    Some((&text[..start], &text[start..end], &text[end..]))
}

fn include(target: &str, at: &Location, depth: usize, on_flaw: &mut OnFlaw<'_>) -> Vec<Line> {
    let target @ Target { path, part } = Target::of(target);
    let file = at.file.parent().unwrap_or(Path::new(".")).join(path);
    let text = match depth {
        MAX_DEPTH.. => Err(Flaw::TooDeep),
        _ => fs::read_to_string(&file).map_err(|error| Flaw::Unreadable(error.to_string())),
    };
    match text.and_then(|text| Part::of(located(text.lines(), &file), part)) {
        Err(flaw) => vec![Line { text: on_flaw(at, target, flaw), location: at.clone() }],
        Ok(Part { lines, flaw }) => {
            if let Some(flaw) = flaw {
                on_flaw(at, target, flaw);
            }
            lines.iter().flat_map(|line| expand_line(line, depth + 1, on_flaw)).collect()
        }
    }
}

/// The part of a file's text that an include names after its first colon, without the comments of anchors.
pub fn part_of(text: &str, part: Option<&str>) -> Option<String> {
    let part = Part::of(located(text.lines(), Path::new("")), part).ok()?;
    Some(Vec::from_iter(part.lines.into_iter().map(|line| line.text)).join("\n"))
}

/// The lines that an include shows, without the comments of anchors.
struct Part {
    lines: Vec<Line>,
    flaw: Option<Flaw>,
}

impl Part {
    fn of(all: Vec<Line>, part: Option<&str>) -> Result<Part, Flaw> {
        let is_numbers = |part: &str| part.contains(':') || part.parse::<usize>().is_ok();
        let (range, flaw) = match part {
            None => (0..all.len(), None),
            Some(part) if is_numbers(part) => (numbered(part, all.len()).ok_or(Flaw::NoLines)?, Some(Flaw::ByNumbers)),
            Some(name) => between_anchors(&all, name)?,
        };
        let lines = all.get(range).ok_or(Flaw::NoLines)?.iter().filter(|line| anchor(&line.text).is_none());
        Ok(Part { lines: lines.cloned().collect(), flaw })
    }
}

/// The indices of the lines that `3`, `3:10`, `3:` or `:10` means, in a file of `length` lines.
fn numbered(part: &str, length: usize) -> Option<Range<usize>> {
    let number = |text: &str, default: usize| if text.is_empty() { Some(default) } else { text.parse().ok() };
    match part.split_once(':') {
        Some((first, last)) => Some(number(first, 1)?.checked_sub(1)?..number(last, length)?.min(length)),
        None => number(part, 1).and_then(|line| Some(line.checked_sub(1)?..line)),
    }
}

fn between_anchors(lines: &[Line], name: &str) -> Result<(Range<usize>, Option<Flaw>), Flaw> {
    let find =
        |from: usize, wanted: Anchor<'_>| (from..lines.len()).find(|at| anchor(&lines[*at].text) == Some(wanted));
    let first = find(0, Anchor::Begin(name)).ok_or(Flaw::NoAnchor)? + 1;
    let Some(end) = find(first, Anchor::End(name)) else { return Ok((first..lines.len(), Some(Flaw::Unclosed))) };
    let is_empty = lines[first..end].iter().all(|line| line.text.trim().is_empty());
    Ok((first..end, is_empty.then_some(Flaw::Empty)))
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Anchor<'a> {
    Begin(&'a str),
    End(&'a str),
}

/// A comment may go on after the name of its anchor.
fn anchor(line: &str) -> Option<Anchor<'_>> {
    let name = |after: &'static str| {
        let (_, rest) = line.split_once(after)?;
        rest.trim_start().split(|c: char| !(c.is_alphanumeric() || c == '_' || c == '-')).next()
    };
    name("ANCHOR_END:").map(Anchor::End).or_else(|| name("ANCHOR:").map(Anchor::Begin))
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    const CODE: &str =
        "one\n// ANCHOR: part\ntwo\n  // ANCHOR: inner\nthree\n  // ANCHOR_END: inner\n// ANCHOR_END: part\nfour\n";

    fn page(path: &Path) -> std::io::Result<String> {
        Ok(resolved(&fs::read_to_string(path)?, path.parent().unwrap()))
    }

    fn shown(name: &str, text: &str) -> String {
        let scratch = Scratch::new(&format!("include-{name}"));
        scratch.write("code/a.rs", CODE);
        scratch.write("book/ch.md", text);
        page(&scratch.0.join("book/ch.md")).expect("the page was just written")
    }

    #[test]
    fn a_whole_file_comes_without_its_anchors() {
        assert_eq!(shown("whole", "x\n{{#include ../code/a.rs}}\ny\n"), "x\none\ntwo\nthree\nfour\ny\n");
    }

    #[test]
    fn an_anchor_is_the_lines_between_its_comments() {
        assert_eq!(shown("anchor", "{{#include ../code/a.rs:part}}"), "two\nthree");
        assert_eq!(shown("inner", "{{ #no }} {{#rustdoc_include ../code/a.rs:inner}}"), "{{ #no }} three");
    }

    #[test]
    fn lines_are_counted_in_the_file_and_both_ends_are_in() {
        assert_eq!(shown("range", "{{#include ../code/a.rs:3:5}}"), "two\nthree");
        assert_eq!(shown("one", "{{#include ../code/a.rs:8}}"), "four");
        assert_eq!(shown("from", "{{#include ../code/a.rs:5:}}"), "three\nfour");
        assert_eq!(shown("to", "{{#include ../code/a.rs::1}}"), "one");
    }

    #[test]
    fn what_is_included_includes_relative_to_itself() {
        let scratch = Scratch::new("include-nested");
        scratch.write("a/page.md", "[{{#include ../b/part.md}}]");
        scratch.write("b/part.md", "({{#include c/leaf.txt}})\n");
        scratch.write("b/c/leaf.txt", "leaf\n");
        assert_eq!(page(&scratch.0.join("a/page.md")).unwrap(), "[(leaf)]");
    }

    #[test]
    fn a_file_that_includes_itself_ends() {
        let scratch = Scratch::new("include-itself");
        scratch.write("a.md", "x {{#include a.md}}");
        assert!(page(&scratch.0.join("a.md")).unwrap().ends_with("[a.md can't be shown: it includes itself]"));
    }

    #[test]
    fn what_is_missing_is_said_in_its_place() {
        let gone = shown("gone", "a {{#include nothing.rs}} b");
        assert!(gone.starts_with("a [nothing.rs can't be shown: ") && gone.ends_with("] b"), "{gone}");
        for part in ["nowhere", "0", "0:2", "90:99", "9", "3:x"] {
            let text = shown("place", &format!("{{{{#include ../code/a.rs:{part}}}}}"));
            assert!(text.contains("there is no such place"), "{part}: {text}");
        }
    }

    #[test]
    fn a_backslash_shows_the_directive_itself() {
        assert_eq!(shown("escaped", "\\{{#include a.rs}} {{#other}}"), "{{#include a.rs}} {{#other}}");
    }
}
