//! Builds the lessons with mdBook, checks what mdBook leaves unchecked, and serves them with the learner's progress.
//!
//! Start at [`check::check`] or at [`serve`]; the rest in the order in which a page passes through it:
//!
//! - [`summary`]: which pages the book has, and which are announced but not written (mdBook's draft chapters)
//! - [`show::typeset::expand`]: contracts as prose, stages and fine print, as the terminal has them too
//! - [`include`]: a page with everything that it includes, each line with the file it comes from
//! - [`page`]: the anchors that a page offers, and the links and pictures that it asks for
//! - [`boxes`]: its definitions, intuitions and pitfalls
//! - [`agreement`]: `course.toml` and the book name the same chapters and exercises
//! - [`check`]: all of it together
//! - [`mdbook`]: mdBook itself, with its warnings caught
//! - `practice`: the problems under "Practice" in each chapter
//! - `frame`: what is put around each built page, the page with the whole book, and the page for a wrong address
//! - `lectures`: slides, made from a plan and the elements of the pages
//! - [`nodes`]: the nodes that run in the pages, as WebAssembly or in the server
//! - [`serve`]: the built pages, with the learner's progress inserted
//! - [`pdf`]: the whole book, printed by a browser
//!
//! The check reads the source and not the HTML. A message can then name the file and the line somebody has to edit,
//! even where a page is put together from ten files, and the unit tests need no theme and no renderer, and are fast.

pub mod agreement;
pub mod boxes;
pub mod check;
mod frame;
pub mod include;
mod lectures;
mod markdown;
pub mod mdbook;
pub mod nodes;
pub mod page;
mod paths;
pub mod pdf;
mod practice;
pub mod serve;
pub mod summary;

use std::fmt;

pub use show::typeset::include::Location;

/// Something that a reader of the book would stumble over.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Problem {
    /// Where to fix the problem.
    pub location: Location,
    /// What is wrong, and what to do about it.
    pub message: String,
}

impl Problem {
    /// A problem at `location`.
    pub fn new(location: Location, message: impl Into<String>) -> Self {
        Self { location, message: message.into() }
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let file = self.location.file.display();
        match self.location.line {
            0 => write!(f, "{file}: {}", self.message),
            line => write!(f, "{file}:{line}: {}", self.message),
        }
    }
}
