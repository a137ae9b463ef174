//! Definitions, intuitions and pitfalls, as the book shows them. [`show::typeset::boxes`] says what a box is.

use std::fmt::Write as _;
use std::ops::Range;

use pulldown_cmark::{Event, Parser, Tag};
use show::typeset::boxes::{self, Kind};

use crate::markdown;

/// A page that has this line gets the [`list`] of all boxes in its place.
pub const LIST_HERE: &str = "<!-- boxes -->";

/// A box of a page.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Callout {
    /// The kind of box.
    pub kind: Kind,
    /// The title, as Markdown.
    pub title: String,
    /// The box's byte range in the page.
    pub range: Range<usize>,
}

impl Callout {
    /// The box's anchor for links: `definition-lease`.
    pub fn id(&self) -> String {
        markdown::slug(&format!("{} {}", self.kind.name(), self.title))
    }

    fn class(&self) -> String {
        self.kind.name().to_lowercase()
    }
}

/// The boxes of a page; and the bytes of each quotation that begins in bold like a box but is not one.
pub fn find(markdown: &str) -> (Vec<Callout>, Vec<Range<usize>>) {
    let mut found = Vec::new();
    let mut misshapen = Vec::new();
    for (event, range) in Parser::new_ext(markdown, markdown::options()).into_offset_iter() {
        if !matches!(event, Event::Start(Tag::BlockQuote(_))) {
            continue;
        }
        let quotation = &markdown[range.clone()];
        let is_at_margin = range.start == 0 || markdown[..range.start].ends_with('\n');
        match boxes::head(quotation).filter(|_| is_at_margin) {
            Some((kind, title)) => found.push(Callout { kind, title: title.to_owned(), range }),
            None if quotation.starts_with("> **") => misshapen.push(range),
            None => {}
        }
    }
    (found, misshapen)
}

/// The page with an element around each box, for the style sheet and for links.
pub fn wrap_in_divs(markdown: &str) -> String {
    let mut page = markdown.to_owned();
    for boxed in find(markdown).0.iter().rev() {
        page.insert_str(boxed.range.end, "\n\n</div>\n\n");
        let opening = format!("\n<div class=\"box {}\" id=\"{}\" role=\"note\">\n\n", boxed.class(), boxed.id());
        page.insert_str(boxed.range.start, &opening);
    }
    page
}

/// Links to all boxes, by kind and then by page. Each of `pages` is a title, a path and the Markdown there.
pub fn list(pages: &[(String, String, String)]) -> String {
    let found: Vec<_> = pages.iter().map(|(title, path, markdown)| (title, path, find(markdown).0)).collect();
    let mut list = String::new();
    for kind in Kind::ALL {
        let name = kind.name();
        let class = kind.name().to_lowercase();
        let _ = write!(list, "\n## <span class=\"sign {class}\"></span>{name}s {{#{class}s}}\n\n");
        for (title, path, boxes) in &found {
            let link = |boxed: &Callout| format!("[{}]({path}#{})", boxed.title, boxed.id());
            let links: Vec<String> = boxes.iter().filter(|boxed| boxed.kind == kind).map(link).collect();
            if !links.is_empty() {
                let _ = writeln!(list, "- {} ({title})", links.join(" · "));
            }
        }
    }
    list
}
