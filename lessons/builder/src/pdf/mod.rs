//! The whole book as a PDF.
//!
//! A `browser` prints the page with the whole book, which it gets from a `server`. It does so twice, because Chromium
//! can't put the page number of a link's target into the text. The `destinations` in the first PDF give the contents
//! of the second their numbers.

use std::fmt::Write as _;
use std::path::Path;
use std::sync::Arc;

use xtask::Failure;
use xtask::system::meter::Meter;

use crate::frame::whole_book;
use crate::nodes::NodeServer;
use crate::serve::Files;
use browser::Pass;
pub use browser::{BROWSER_ENV, Browser};
use destinations::Destinations;
use server::Server;

mod browser;
mod destinations;
mod server;

/// A printed book.
#[derive(Debug)]
pub struct Printed {
    /// The PDF.
    pub bytes: Vec<u8>,
    /// What it lacks, as sentences for the user.
    pub warnings: Vec<String>,
}

/// Prints a built book. The browser keeps its temporary files below `scratch`.
///
/// # Errors
/// If the book has no print page, or the browser does not print it.
pub fn print(
    browser: &Browser,
    book: Files,
    nodes: &Arc<NodeServer>,
    scratch: &Path,
    meter: &Meter,
) -> Result<Printed, Failure> {
    if book.get(whole_book::PAGE).is_none() {
        return Err(Failure::new("The book has no print page.\n\nTurn on `output.html.print` in lessons/book.toml."));
    }
    let book = Arc::new(book);
    nodes.build_all(|_| true, meter);
    meter.begin_step("laying out the pages, which may take a few minutes");
    let draft = browser.print(Server::start(Arc::clone(&book), nodes, styles(&[]))?.address(), Pass::Draft, scratch)?;
    let destinations = Destinations::read(&draft);
    let first_pages: Vec<usize> = (0..).map_while(|index| destinations.page_of(&whole_book::anchor(index))).collect();

    meter.begin_step("printing the pages, which takes as long again");
    let server = Server::start(book, nodes, styles(&first_pages))?;
    let bytes = browser.print(server.address(), Pass::Final, scratch)?;
    let Some(undrawn) = server.lessons_without_diagrams() else {
        return Err(browser.failure("printed before the book was loaded"));
    };
    let mut warnings = Vec::new();
    if !undrawn.is_empty() {
        warnings.push(format!(
            "The examples of these lessons are printed as sentences without a diagram, because their nodes did not run: {}.",
            undrawn.join(", ")
        ));
    }
    if first_pages.is_empty() {
        warnings
            .push("The contents have no page numbers, because this browser writes its PDF in an unknown form.".into());
    }
    Ok(Printed { bytes, warnings })
}

/// The size of the paper, and the page number of each entry of the contents.
fn styles(first_pages: &[usize]) -> String {
    let mut styles = "@page { size: A4; }\n".to_owned();
    for (index, page) in first_pages.iter().enumerate() {
        let _ = writeln!(styles, ".contents [href='#{}'] {{ --page: '{page}'; }}", whole_book::anchor(index));
    }
    styles
}
