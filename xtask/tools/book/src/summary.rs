//! Which pages the book has, and which are announced but not written.

use std::fs;
use std::path::Path;

use pulldown_cmark::{Event, Parser, Tag, TagEnd};

use crate::{Location, Problem};

/// An entry of `SUMMARY.md`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The title, as the reader sees it in the table of contents.
    pub title: String,
    /// The path, relative to the source folder; `None` for a draft chapter.
    pub path: Option<String>,
    /// 1 for a chapter, 2 for a page below one, 0 for a page before or after the chapters.
    pub depth: usize,
}

/// Reads `SUMMARY.md`.
pub fn read(source: &Path) -> Result<Vec<Entry>, Problem> {
    let file = source.join("SUMMARY.md");
    let text = fs::read_to_string(&file)
        .map_err(|error| Problem::new(Location::file(&file), format!("cannot be read: {error}")))?;
    Ok(entries(&text))
}

fn entries(text: &str) -> Vec<Entry> {
    let mut entries = Vec::new();
    let mut open: Option<Entry> = None;
    let mut depth = 0;
    for event in Parser::new(text) {
        match event {
            Event::Start(Tag::List(_)) => depth += 1,
            Event::End(TagEnd::List(_)) => depth -= 1,
            Event::Start(Tag::Link { dest_url, .. }) => {
                open = Some(Entry {
                    title: String::new(),
                    path: Some(dest_url.into_string()).filter(|path| !path.is_empty()),
                    depth,
                });
            }
            Event::Text(text) | Event::Code(text) => {
                if let Some(entry) = &mut open {
                    entry.title.push_str(&text);
                }
            }
            Event::End(TagEnd::Link) => entries.extend(open.take()),
            _ => {}
        }
    }
    entries
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chapters_and_draft_chapters_are_told_apart() {
        let entry = |title: &str, path: Option<&str>, depth| Entry {
            title: title.into(),
            path: path.map(str::to_owned),
            depth,
        };
        let text = "# Summary\n\n[Introduction](i.md)\n\n- [One, two](a.md)\n  - [b](a/b.md)\n- [Three]()\n";
        let expected = [
            entry("Introduction", Some("i.md"), 0),
            entry("One, two", Some("a.md"), 1),
            entry("b", Some("a/b.md"), 2),
            entry("Three", None, 1),
        ];
        assert_eq!(entries(text), expected);
    }
}
