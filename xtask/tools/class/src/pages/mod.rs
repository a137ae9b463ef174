//! The report as pages for a browser: one for the class, one for each submission, and pages for similar submissions.
//!
//! Start at [`Site`]. Every page is complete in itself: no script, no font, nothing from the network. The folder can be
//! opened from a disk, mailed, or put on a server, and a page of a student can be handed out alone.
//!
//! The pages are written by templates that escape their input (maud). Text from submissions also passes through one
//! function that makes invisible characters visible. The alternative is a page that loads the JSON and draws itself. It
//! would need a script, could not be printed or mailed as it is, and would contain everybody's results.

mod class;
mod code;
mod folder;
mod frame;
mod histogram;
pub(crate) mod oral;
mod similar;
mod story;
mod student;
mod text;
mod words;

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

pub(crate) use self::folder::pages_in;
pub use self::folder::{OtherStudents, StalePages};
use gradebook::names::Names;

use crate::assignment::Visibility;
use crate::formats::csv::escape_formula;
use crate::model::{ClassReport, Graded};
use crate::roster::member_name;
use crate::work::CompleteSubmission;
use similarity::Similarities;

/// The name of [`Site::list`], beside the folder of pages that are handed out.
pub const HANDOUT_LIST: &str = "pages.csv";

/// Who reads the pages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Audience {
    /// Sees everything: everybody's results and the similar submissions.
    Instructor,
    /// Sees the page of one submission, with its final mark and no link to any other page. See [`Graded::for_handout`].
    Learner,
}

/// A page, not yet written anywhere.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Page {
    /// The path of the page in the folder of the report: `students/ada.html`. Only `a` to `z`, digits, `-`, `_`, `/`,
    /// `.`.
    pub path: String,
    /// The whole page.
    pub html: String,
}

/// The similarities in the class, and how to get the sources.
#[derive(Clone, Copy)]
pub struct SimilarSources<'a> {
    /// The similarities that were found.
    pub found: &'a Similarities,
    /// The source of a submission (its name) for an exercise (its id), if it is still available.
    pub source: &'a dyn Fn(&str, &str) -> Option<String>,
}

/// All pages of a report.
pub struct Site<'a> {
    report: &'a ClassReport,
    audience: Audience,
    /// Whether learners see the stories of hidden seeds.
    hidden: Visibility,
    similar_sources: Option<SimilarSources<'a>>,
    /// What was graded, for the code on the pages.
    class: BTreeMap<String, &'a CompleteSubmission>,
    /// The names of the files of the submissions, in their order, without folder and extension.
    files: Vec<String>,
}

impl<'a> Site<'a> {
    /// The pages of a report, without the pages about similar submissions.
    pub fn new(report: &'a ClassReport, audience: Audience) -> Self {
        let mut names = Names::default();
        let files = report.submissions.iter().map(|submission| names.give(&submission.name)).collect();
        Site { report, audience, hidden: Visibility::Hidden, similar_sources: None, class: BTreeMap::new(), files }
    }

    /// Shows on the page of each submission the code that was graded.
    pub fn with_code(self, class: &'a [CompleteSubmission]) -> Self {
        let members =
            class.iter().filter_map(|whole| Some((whole, whole.origin.as_ref()?))).flat_map(|(whole, origin)| {
                origin.students.iter().map(move |student| (member_name(&whole.name, origin, student), whole))
            });
        Site { class: members.chain(class.iter().map(|whole| (whole.name.clone(), whole))).collect(), ..self }
    }

    /// Lets learners see the stories of hidden seeds, unless `hidden` says that they never do.
    pub fn with_visibility(self, hidden: Visibility) -> Self {
        Site { hidden, ..self }
    }

    /// Adds the pages about similar submissions. A learner sees none of them.
    pub fn with_similar(self, similar_sources: SimilarSources<'a>) -> Self {
        let similar_sources = (self.audience == Audience::Instructor).then_some(similar_sources);
        Site { similar_sources, ..self }
    }

    /// The path of a submission's page in the folder of the report.
    pub fn path_of(&self, submission: &str) -> Option<String> {
        let index = self.report.index_of(submission)?;
        Some(format!("students/{}.html", self.files[index]))
    }

    /// The pages, each made on demand, so that those of a large class need not be in memory together.
    pub fn pages(&self) -> impl Iterator<Item = Page> {
        let is_instructor = self.audience == Audience::Instructor;
        let class = is_instructor.then(|| Page { path: "index.html".to_owned(), html: class::page(self) });
        let students = self
            .report
            .submissions
            .iter()
            .zip(&self.files)
            .map(|(graded, file)| Page { path: format!("students/{file}.html"), html: self.student(graded) });
        let similar =
            self.similar_sources.into_iter().flat_map(|similar_sources| similar::pages(self, similar_sources));
        class.into_iter().chain(students).chain(similar)
    }

    /// The page of one submission.
    pub fn student(&self, graded: &Graded) -> String {
        let parts = self.class.get(graded.name.as_str()).map_or(&[][..], |whole| &whole.parts);
        match self.audience {
            Audience::Instructor => student::page(graded, parts, self.title(), self.audience),
            Audience::Learner => student::page(&graded.for_handout(self.hidden), parts, self.title(), self.audience),
        }
    }

    /// Who gets which page, as CSV: a row for each student, so several for a group. The byte order mark tells spreadsheets
    /// that it is UTF-8.
    pub fn list(&self) -> String {
        let mut writer = csv::WriterBuilder::new().terminator(csv::Terminator::CRLF).from_writer(Vec::from("\u{feff}"));
        let mut row =
            |cells: [&str; 5]| writer.write_record(cells.map(escape_formula)).expect("memory takes everything");
        row(["submission", "student", "id", "email", "page"]);
        for (graded, file) in self.report.submissions.iter().zip(&self.files) {
            let page = format!("students/{file}.html");
            let Some(origin) = &graded.origin else {
                row([&graded.name, &graded.name, "", "", &page]);
                continue;
            };
            for student in &origin.students {
                let [id, email] = [&student.id, &student.email].map(|known| known.as_deref().unwrap_or_default());
                row([&graded.name, &student.name, id, email, &page]);
            }
        }
        String::from_utf8(writer.into_inner().expect("memory takes everything")).expect("every cell is UTF-8")
    }

    /// Writes all pages into a folder, which is made if it is missing, and returns how many there are. Other files in
    /// the folder stay.
    ///
    /// # Errors
    ///
    /// If the file system reports an error. Each page is then either complete or unchanged.
    pub fn write(&self, folder: &Path) -> io::Result<usize> {
        folder::write(self, folder).map(|written| written.len())
    }

    /// Writes all pages as [`Site::write`] does, and removes the pages of earlier reports that they don't replace. The
    /// pages of students who are not in the report stay, and so does every file that somebody else has written or changed.
    ///
    /// # Errors
    ///
    /// If the file system reports an error.
    pub fn replace_pages(&self, folder: &Path, others: &OtherStudents) -> io::Result<StalePages> {
        let written = folder::write(self, folder)?;
        folder::remove_stale_pages(self, folder, &written, others)
    }

    fn title(&self) -> &str {
        self.report.assignment.as_deref().unwrap_or("Faultlines")
    }
}
