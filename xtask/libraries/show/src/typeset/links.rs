//! The links of doc comments. Rustdoc reads them as paths of Rust; in a lesson they lead to where the book shows the item.

use std::fs;
use std::path::Path;

use course::{contract, library};
use pulldown_cmark::{BrokenLink, Event, Options, Parser, Tag};

use super::rust::{self, Item};

/// A Rust file of the course.
#[derive(Clone, Debug)]
pub struct File {
    /// Its path from the root, with `/` between the parts.
    pub path: String,
    /// What is in it; nothing if it can't be read.
    pub source: String,
    /// All its items.
    pub items: Vec<Item>,
}

impl File {
    /// The file at `path` below `root`.
    pub fn read(root: &Path, path: String) -> File {
        let source = fs::read_to_string(root.join(&path)).unwrap_or_default();
        File { items: rust::items(&source), path, source }
    }

    /// The modules by which this file reaches `name`: `["crate", "raft"]` after `use crate::raft::Entry`.
    fn modules_of(&self, name: &str) -> Vec<String> {
        let import = self.items.iter().find(|item| item.keyword == "use" && item.mentions(name));
        let text = import.map(|item| item.code.concat()).unwrap_or_default();
        let path = rust::words(text.split('{').next().unwrap_or_default());
        path.filter(|word| !["pub", "use"].contains(word)).take_while(|word| *word != name).map(str::to_owned).collect()
    }

    /// Whether `modules`, written in this file, may mean the file at `other`. Crates export from their root what
    /// their modules declare, so only a module that is named has to fit.
    fn may_mean(&self, modules: &[String], other: &str) -> bool {
        let Some((first, rest)) = modules.split_first() else { return other == self.path };
        let folders = match first.as_str() {
            "crate" => vec![format!("{}/src/", self.path.split("/src/").next().unwrap_or_default())],
            "super" => vec![format!("{}/", self.path.rsplit_once('/').unwrap_or_default().0)],
            // It only exports what the engine declares.
            "harness" => vec!["harness/engine/".to_owned()],
            name => vec![library::folder(name)],
        };
        folders.iter().any(|folder| other.starts_with(folder))
            && rest.iter().all(|module| rust::words(other).any(|word| word == module))
    }
}

/// An item that a page shows.
#[derive(Clone, Debug)]
pub struct Shown {
    /// The page, seen from [`LESSONS`](course::LESSONS).
    pub page: String,
    /// The [path](File::path) of the item's file.
    pub file: String,
    /// The item's name, and then that of a member if one is meant.
    pub path: Vec<String>,
}

/// The id of the element that shows an item or a member: `item-Policy-deadline_ms`.
pub fn anchor(path: &[String]) -> String {
    format!("item-{}", path.join("-"))
}

/// Where a doc comment was written, and where it is shown.
#[derive(Clone, Copy, Debug)]
pub struct Scope<'a> {
    /// What links can lead to; nothing in a terminal.
    pub shown: &'a [Shown],
    /// The page that shows the comment.
    pub page: &'a str,
    /// The file that has the comment.
    pub file: &'a File,
    /// The name that `Self` stands for.
    pub owner: &'a str,
}

impl Scope<'_> {
    /// `doc` with numbers for constants, with links that a browser can follow, and with plain text for all others.
    pub fn linked(self, doc: &str) -> String {
        self.linked_by_name(&contract::with_numbers(doc, &self.file.source))
    }

    /// The same, but constants keep their names.
    pub fn linked_by_name(self, doc: &str) -> String {
        let lines = doc.lines().filter(|line| contract::link_definition(line).is_none());
        let doc = lines.collect::<Vec<_>>().join("\n");
        let target = |link: BrokenLink<'_>| Some((self.target_of(&link.reference)?.into(), "".into()));
        let parser = Parser::new_with_broken_link_callback(&doc, Options::ENABLE_TABLES, Some(target));
        let mut out = String::new();
        let mut done = 0;
        for (event, range) in parser.into_offset_iter() {
            let Event::Start(Tag::Link { dest_url, .. }) = event else { continue };
            let Some(link) = doc[range.clone()].strip_prefix('[') else { continue };
            let end = ["](", "][", "]"].iter().find_map(|end| link.rfind(end)).unwrap_or(link.len());
            out.push_str(&doc[done..range.start]);
            match if dest_url.contains("://") { Some(dest_url.to_string()) } else { self.address(&dest_url) } {
                Some(address) => out.push_str(&format!("[{}]({address})", &link[..end])),
                None => out.push_str(&link[..end]),
            }
            done = range.end;
        }
        out + &doc[done..]
    }

    /// What `[label]` means: an address that the file defines, or the path between its backticks.
    fn target_of(self, label: &str) -> Option<String> {
        let comments = self.file.source.lines().filter_map(|line| line.trim_start().strip_prefix("/// "));
        let defined = comments.filter_map(contract::link_definition).find(|(known, _)| *known == label);
        defined.map(|(_, target)| target).or_else(|| label.strip_prefix('`')?.strip_suffix('`')).map(str::to_owned)
    }

    /// The address at which the book shows the item at this path of Rust, best on this page.
    fn address(self, target: &str) -> Option<String> {
        let named = |word| if word == "Self" { self.owner } else { word }.to_owned();
        let words: Vec<String> = rust::words(target).map(named).collect();
        let first = words.iter().position(|word| word.starts_with(char::is_uppercase));
        let (modules, path) = words.split_at(first.unwrap_or(words.len().checked_sub(1)?));
        let modules = if modules.is_empty() { self.file.modules_of(&path[0]) } else { modules.to_vec() };
        let fits = |it: &&Shown| path.starts_with(&it.path) && self.file.may_mean(&modules, &it.file);
        let best =
            self.shown.iter().filter(fits).min_by_key(|it| (it.page != self.page, path.len() - it.path.len()))?;
        let up = "../".repeat(self.page.matches('/').count());
        let page = if best.page == self.page { String::new() } else { up + &best.page };
        Some(format!("{page}#{}", anchor(&best.path)))
    }
}
