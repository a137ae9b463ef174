//! mdBook itself, with its warnings caught.
//!
//! mdBook builds a book with a broken include and only logs that it did. So we read the log: every warning or error in
//! it is a problem.

use std::collections::BTreeMap;
use std::fmt::{self, Write as _};
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex};

use course::Course;
use mdbook_driver::MDBook;
use mdbook_driver::book::{Book, BookItem, Chapter};
use mdbook_driver::errors::Error;
use show::typeset::expand::{Expanded, Lessons};
use tracing::field::{Field, Visit};
use tracing::span::{Attributes, Id, Record};
use tracing::{Event, Level, Metadata, Subscriber};

use crate::paths::{built, path_of};
use crate::{Location, Problem, boxes, check, frame, include, lectures, page};

const INTRODUCTION: &str = "introduction.md";
const FAILURES: &str = "failures.md";

/// Builds the book in `root` into the folder that its `book.toml` names (`book`, unless it says otherwise) or into
/// `into`. The problems are everything that mdBook warned of, its error if it gave up, and the mistakes in lecture plans.
pub fn build(root: &Path, into: Option<PathBuf>) -> Vec<Problem> {
    let log = Log::default();
    let checkout = check::checkout_of(root);
    let result = tracing::subscriber::with_default(log.clone(), || {
        let mut book = MDBook::load(root)?;
        if let Some(folder) = into {
            book.config.build.build_dir = folder;
        }
        book.config.set("output.html.redirect", redirects(&book.book, &book.source_dir()))?;
        if let Some(address) = course::repository::address(&checkout) {
            book.config.set("output.html.git-repository-url", address.to_string())?;
            book.config.set("output.html.git-repository-icon", "fab-git-alt")?;
        }
        let course = Course::load(&checkout).ok();
        let pages = expand_extensions(&mut book.book, &checkout, course.as_ref());
        book.build()?;
        frame::add(&book, &checkout, course.as_ref())?;
        Ok::<_, Error>(lectures::add(&book.source_dir(), &pages, &book.build_dir_for("html"))?)
    });
    let mut messages = log.take_messages();
    let of_lectures = result.unwrap_or_else(|error| {
        messages.push(format!("{error:#}"));
        Vec::new()
    });
    let place = Location::file(&root.join("book.toml"));
    let problem = |message| Problem::new(place.clone(), format!("mdBook: {message}"));
    messages.into_iter().map(problem).chain(of_lectures).collect()
}

/// Converts the lessons' extensions into mdBook's plain Markdown. Returns the parts of each page, by its path.
fn expand_extensions(book: &mut Book, checkout: &Path, course: Option<&Course>) -> BTreeMap<String, Vec<Expanded>> {
    let whole = |chapter: &Chapter| Some((chapter.name.clone(), path_of(chapter)?, chapter.content.clone()));
    let list = boxes::list(&book.chapters().filter_map(whole).collect::<Vec<_>>());
    let paths: Vec<String> = book.chapters().filter_map(path_of).collect();
    let lessons = Lessons::for_book(checkout, course, paths.iter().map(String::as_str));
    let mut pages = BTreeMap::new();
    book.for_each_chapter_mut(|chapter| {
        let path = path_of(chapter).unwrap_or_default();
        let mut parts = lessons.expand_in_parts(&path, &chapter.content);
        for Expanded { markdown, .. } in &mut parts {
            let cited = page::link_citations(&path, markdown);
            // mdBook's highlighter does not know Protocol Buffers, and would log a warning in the reader's browser.
            *markdown = cited.replace("```proto\n", "```text\n").replace(boxes::LIST_HERE, &list);
        }
        let whole: String = parts.iter().map(|part| part.markdown.as_str()).collect();
        chapter.content = boxes::wrap_in_divs(&page::fold_summary(&whole));
        pages.insert(path, parts);
    });
    pages
}

/// Redirects from the old addresses, when exercises were on their chapter's page, to the current ones. Reports still
/// name a lesson that way, `ch01#flaky_rpc`, and so do people's bookmarks.
fn redirects(book: &Book, source: &Path) -> BTreeMap<String, String> {
    // The check and mdBook both report files that can't be read.
    let anchors = |path: &str| page::read(&include::expand(&source.join(path), &mut Vec::new())).anchors;
    let mut addresses = redirects_of_introduction(source);
    for chapter in book.chapters() {
        let Some(above) = path_of(chapter) else { continue };
        let mut taken = anchors(&above);
        let below = chapter.sub_items.iter().filter_map(|item| match item {
            BookItem::Chapter(chapter) => path_of(chapter),
            _ => None,
        });
        for path in below {
            for anchor in anchors(&path) {
                let old = page::unique_id(&anchor, &taken);
                // The page of an exercise begins above its heading.
                let place = if path.ends_with(&format!("/{anchor}.md")) { String::new() } else { format!("#{anchor}") };
                addresses.insert(format!("/{}#{old}", built(&above)), built(&path) + &place);
                taken.insert(old);
            }
        }
    }
    addresses
}

/// Redirects for links into the introduction of a released site, where `index.html` was a copy of it, and where it
/// included the guide to failures.
fn redirects_of_introduction(source: &Path) -> BTreeMap<String, String> {
    let ids = |path: &str| {
        let page = page::read(&include::expand(&source.join(path), &mut Vec::new()));
        &page.anchors | &page.boxes
    };
    let moves = [(frame::FIRST_PAGE, INTRODUCTION), (frame::FIRST_PAGE, FAILURES), (INTRODUCTION, FAILURES)];
    let mut addresses = BTreeMap::new();
    for (from, to) in moves.into_iter().filter(|(from, to)| source.join(from).is_file() && source.join(to).is_file()) {
        for id in &ids(to) - &ids(from) {
            addresses.insert(format!("/{}#{id}", built(from)), format!("{}#{id}", built(to)));
        }
    }
    addresses
}

/// A subscriber that keeps warnings and errors, and nothing else.
#[derive(Clone, Default)]
struct Log(Arc<Mutex<Vec<String>>>);

impl Log {
    fn take_messages(&self) -> Vec<String> {
        let mut messages = self.0.lock().expect("nobody panics while holding the log");
        std::mem::take(&mut messages)
    }
}

impl Subscriber for Log {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        *metadata.level() <= Level::WARN
    }

    fn event(&self, event: &Event<'_>) {
        let mut text = Text(String::new());
        event.record(&mut text);
        self.0.lock().expect("nobody panics while holding the log").push(text.0);
    }

    // Spans say where a message comes from; the messages of mdBook say so themselves.
    fn new_span(&self, _: &Attributes<'_>) -> Id {
        Id::from_u64(1)
    }
    fn record(&self, _: &Id, _: &Record<'_>) {}
    fn record_follows_from(&self, _: &Id, _: &Id) {}
    fn enter(&self, _: &Id) {}
    fn exit(&self, _: &Id) {}
}

/// The message of an event, without its other fields.
struct Text(String);

impl Visit for Text {
    fn record_debug(&mut self, field: &Field, value: &dyn fmt::Debug) {
        if field.name() == "message" {
            write!(self.0, "{value:?}").expect("a string takes whatever is written to it");
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn warnings_and_errors_are_kept_and_the_rest_is_not() {
        let log = Log::default();
        tracing::subscriber::with_default(log.clone(), || {
            tracing::info!("all is well");
            tracing::warn!("the page {} is odd", "x.md");
            tracing::error!("it fails");
        });
        assert_eq!(log.take_messages(), ["the page x.md is odd", "it fails"]);
    }

    #[test]
    fn a_folder_without_a_book_is_a_problem() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        assert!(!build(folder.path(), None).is_empty());
    }

    #[test]
    fn pages_link_to_the_repository_if_the_course_has_one() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let write = |path: &str, text: &str| std::fs::write(folder.path().join(path), text).expect("a file");
        std::fs::create_dir_all(folder.path().join("lessons/src")).expect("a folder");
        write("lessons/book.toml", "[book]\ntitle = \"T\"\n");
        write("lessons/src/SUMMARY.md", "- [A](a.md)\n");
        write("lessons/src/a.md", "# A\n");
        let page = || {
            assert_eq!(build(&folder.path().join("lessons"), None), []);
            std::fs::read_to_string(folder.path().join("lessons/book/a.html")).expect("it was built")
        };
        assert!(!page().contains("Git repository"));
        write("course.toml", "repository = 'git@example.org:class/course.git'\n");
        // The page of a puzzle finds the link by this title.
        assert!(page().contains(r#"<a href="https://example.org/class/course" title="Git repository""#));
    }

    #[test]
    fn what_mdbook_only_warns_of_is_a_problem() {
        let folder = tempfile::tempdir().expect("a temporary folder");
        let write = |path: &str, text: &str| std::fs::write(folder.path().join(path), text).expect("a file");
        std::fs::create_dir(folder.path().join("src")).expect("a folder");
        write("book.toml", "[book]\ntitle = \"T\"\n");
        write("src/SUMMARY.md", "- [A](a.md)\n");
        write("src/a.md", "# A\n");
        assert_eq!(build(folder.path(), None), []);
        write("src/a.md", "# A\n\n{{#include gone.md}}\n");
        let problems = build(folder.path(), None);
        assert!(problems.iter().any(|problem| problem.message.contains("gone.md")), "{problems:?}");
    }
}
