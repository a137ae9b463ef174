//! Makes mdBook's search find phrases, and the places that define the terms of the glossary.
//!
//! `search.js` does that. It is appended to the file with the index, so it is loaded exactly when the index is.

use std::path::Path;
use std::{fs, io};

use pulldown_cmark::{Event, Parser, Tag, TagEnd};
use serde::Serialize;

use crate::markdown;

/// An entry of the glossary, as `search.js` reads it.
#[derive(Debug, Default, Serialize)]
struct Term {
    name: String,
    /// The words between the name and the first link.
    meaning: String,
    /// The words of that link, and its address in the built book.
    place: String,
    url: String,
}

/// The part of an entry that is being read.
enum Reading {
    Name,
    Meaning,
    Place,
    Rest,
}

/// Extends the index of the book in `folder`, if it has one. `glossary` is Markdown.
pub(super) fn extend(folder: &Path, glossary: &str) -> io::Result<()> {
    let terms = serde_json::to_string(&terms_of(glossary)).expect("a term has only strings");
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        // mdBook puts a hash into the name.
        if entry.file_name().to_string_lossy().starts_with("searchindex") {
            let index = fs::read_to_string(entry.path())?;
            fs::write(entry.path(), format!("{index}\nwindow.search.terms = {terms};\n{}", include_str!("search.js")))?;
        }
    }
    Ok(())
}

fn terms_of(glossary: &str) -> Vec<Term> {
    let mut terms = Vec::new();
    let mut term = Term::default();
    let mut reading = Reading::Rest;
    for event in Parser::new_ext(glossary, markdown::options()) {
        match (event, &reading) {
            (Event::Start(Tag::Item), _) => (term, reading) = (Term::default(), Reading::Name),
            (Event::End(TagEnd::Strong), Reading::Name) => reading = Reading::Meaning,
            (Event::Start(Tag::Link { dest_url, .. }), Reading::Meaning) => {
                term.url = dest_url.replacen(".md", ".html", 1);
                reading = Reading::Place;
            }
            (Event::End(TagEnd::Link), Reading::Place) => {
                terms.push(std::mem::take(&mut term));
                reading = Reading::Rest;
            }
            (Event::Text(text) | Event::Code(text), Reading::Name) => term.name += &text,
            (Event::Text(text) | Event::Code(text), Reading::Meaning) => term.meaning += &text,
            (Event::Text(text) | Event::Code(text), Reading::Place) => term.place += &text,
            _ => {}
        }
    }
    terms
}
