//! The book as a PDF: the whole of it, or its chapters alone.
//!
//! A `browser` prints the page with the whole book, which it gets from a `server`. It does so twice, because Chromium
//! can't put the page number of a link's target into the text. The `destinations` in the first PDF give the contents
//! and the references of the second their numbers. `lessons/web/paper.js` arranges the page for the [`Edition`].
//!
//! | on the screen | on paper |
//! |---|---|
//! | an example | its last step, which is the complete picture, with all captions; the answer stands at the end |
//! | an example on several pages | printed in each chapter that has it; the chapter's exercises refer to it |
//! | an example in an element of the class `on-screen` | nothing, because a figure beside it takes its place |
//! | an example without a recording | its numbered sentences; the command names these lessons |
//! | fine print | unfolded |
//! | a figure with sliders | the figure as it stands, with the values of its controls |
//! | practice | one problem in each chapter, with its worked answer at the end |
//! | a link to a page that the edition leaves out | plain text |

use std::fmt::Write as _;
use std::path::Path;
use std::sync::Arc;

use system::Failure;
use system::meter::Meter;

use crate::frame::whole_book;
use crate::serve::Files;

use browser::Pass;
pub use browser::{BROWSER_ENV, Browser};
use destinations::Destinations;
use server::Server;

mod browser;
mod destinations;
mod server;

/// The styles of both passes.
const A4: &str = "@page { size: A4; }\n";

/// In the draft this stands for every page number. `lessons/web/paper.css` gives all numbers the same room.
const ANY_PAGE: &str = ":root { --page: '0'; }\n";

/// What is printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Edition {
    /// Every page of the site.
    WholeBook,
    /// The chapters and the glossary, without the pages of the exercises.
    Chapters,
}

impl Edition {
    /// The address at which the server has this edition.
    fn address(self, server: &Server) -> String {
        let query = match self {
            Edition::WholeBook => "",
            Edition::Chapters => "?chapters",
        };
        format!("{}{query}", server.address())
    }
}

/// A printed book.
#[derive(Debug)]
pub struct Printed {
    /// The PDF.
    pub bytes: Vec<u8>,
    /// What it lacks, as sentences for the user.
    pub warnings: Vec<String>,
}

/// Prints an edition of a built book. The browser keeps its temporary files below `scratch`.
///
/// # Errors
/// If the book lacks what this edition is made from, or the browser does not print it.
pub fn print(
    browser: &Browser,
    book: Files,
    edition: Edition,
    scratch: &Path,
    meter: &Meter,
) -> Result<Printed, Failure> {
    check_printable(&book, edition)?;
    let book = Arc::new(book);
    meter.begin_step("laying out the pages, which may take a few minutes");
    let server = Server::start(Arc::clone(&book), format!("{A4}{ANY_PAGE}"))?;
    let pages = destinations::read(&browser.print(&edition.address(&server), Pass::Draft, scratch)?);

    meter.begin_step("printing the pages, which takes as long again");
    let server = Server::start(book, styles(&pages))?;
    let bytes = browser.print(&edition.address(&server), Pass::Final, scratch)?;
    let Some(undrawn) = server.lessons_without_diagrams() else {
        return Err(browser.failure("printed before the book was loaded"));
    };
    let mut warnings = Vec::new();
    if !undrawn.is_empty() {
        warnings.push(format!(
            "Examples of these lessons are printed without their pictures, because they have no recording: {}.\n\
             lessons/README.md says how to record them.",
            undrawn.join(", ")
        ));
    }
    if pages.is_empty() {
        warnings
            .push("The contents have no page numbers, because this browser writes its PDF in an unknown form.".into());
    } else if destinations::read(&bytes) != pages {
        warnings.push(
            "Some page numbers in the contents and references are wrong, because the text moved between the two \
             passes. Print the book again."
                .into(),
        );
    }
    Ok(Printed { bytes, warnings })
}

fn check_printable(book: &Files, edition: Edition) -> Result<(), Failure> {
    let Some(page) = book.get(whole_book::PAGE) else {
        return Err(Failure::new("The book has no print page.\n\nTurn on `output.html.print` in lessons/book.toml."));
    };
    // mdBook puts a hash into the script's name. A course with a book.toml of its own may have the script at the top.
    let page = String::from_utf8_lossy(page);
    let has_script = ["web/paper", "paper"].iter().any(|path| page.contains(&format!("<script src=\"{path}")));
    if edition == Edition::Chapters && !has_script {
        return Err(Failure::new(
            "The chapters can't be printed alone, because the book lacks the script that selects them.\n\n\
             Add \"web/paper.js\" to `output.html.additional-js` in lessons/book.toml, or leave out --chapters.",
        ));
    }
    Ok(())
}

/// The size of the paper, and for each link the number of the page that it leads to.
fn styles(pages: &Destinations) -> String {
    let mut styles = A4.to_owned();
    for (fragment, page) in pages {
        // An address has no quotation marks or angle brackets in its fragment, but it may have backslashes.
        let _ = writeln!(styles, "[href=\"#{}\"] {{ --page: '{page}'; }}", fragment.replace('\\', "\\\\"));
    }
    styles
}
