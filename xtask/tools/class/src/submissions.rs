//! The submissions of a class: folders and archives that anybody may have filled with anything.
//!
//! The only part of a submission that is used is the text of the assigned source files and their modules. They are
//! found by their names and read into memory. Nothing is unpacked, nothing is written, and no link is followed. Any
//! problem with a submission becomes a [`Refusal`] in its own result, so one student's archive never stops the grading
//! of another's.
//!
//! [`entries`] lists the submissions without reading them, so that a share of a class reads only its share. [`find`]
//! reads all of them.

use std::collections::BTreeMap;
use std::path::Path;

use course::Course;
use course::submission::MaxSize;
use system::Failure;

use crate::assignment::Assignment;
use crate::doubt::Doubt;
use crate::model::Origin;
use crate::work::Code;

use walk::Location;
use wanted::Wanted;

mod archive;
mod attach;
pub(crate) mod autograded;
mod choose;
mod dated;
mod exports;
mod found;
pub(crate) mod gather;
pub(crate) mod handed_in;
mod layers;
mod list;
mod names;
mod read;
mod tree;
mod walk;
pub(crate) mod wanted;

pub use crate::refusal::Refusal;
pub(crate) use crate::refusal::shown;
pub use list::{Listing, entries, one};

/// How much of a submission is looked at.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// The size of a source file, with its modules.
    pub source_bytes: u64,
    /// The number of files that are modules of one source.
    pub modules: usize,
    /// The size of an archive.
    pub archive_bytes: u64,
    /// The bytes that are unpacked from an archive, and the total size of the files of a submission that have a wanted
    /// name.
    pub unpacked_bytes: u64,
    /// The number of files, folders and other entries.
    pub entries: usize,
    /// The number of entries of an archive that are skipped, such as those in `target`.
    pub passed_over: usize,
    /// How deep folders are nested.
    pub depth: usize,
}

impl Default for Limits {
    fn default() -> Self {
        Limits {
            source_bytes: MaxSize::GRADED.bytes,
            modules: MaxSize::GRADED.modules,
            archive_bytes: 16 << 20,
            unpacked_bytes: 64 << 20,
            entries: 4000,
            passed_over: 50_000,
            depth: 16,
        }
    }
}

/// A submission that has been read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Submission {
    /// The name of the submission. It is unique even if case is ignored, and has nothing that could move a cursor or
    /// hide other letters. It is not a file name.
    pub name: String,
    /// By exercise, the source or why it was refused. Exercises that are missing in the submission are missing here.
    pub sources: BTreeMap<String, Result<Source, Refusal>>,
    /// What was noticed, for the instructor.
    pub notes: Vec<String>,
}

/// The source of an exercise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Source {
    /// The path in the submission, safe to show. Don't open it.
    pub path: String,
    /// The text of the file and of its modules.
    pub code: Code,
}

/// Where a submission is.
#[derive(Clone, Debug)]
pub struct Entry {
    /// See [`Submission::name`].
    pub name: String,
    /// What the platform says about the submission, if it comes from a platform's export.
    pub origin: Option<Origin>,
    /// What its name, or the platform, leaves open.
    pub doubts: Vec<Doubt>,
    location: Location,
    notes: Vec<String>,
}

impl Entry {
    /// Reads the sources of the assigned exercises. Never fails: anything that can't be read is refused.
    pub fn read(&self, course: &Course, assignment: &Assignment, limits: &Limits) -> Submission {
        let (mut sources, mut notes) = read::read(&self.location, course, &Wanted::set(course, assignment), limits);
        let assigned = assignment.exercises.iter().filter_map(|set| course.exercise(&set.id));
        for (_, exercise) in assigned.filter(|(_, exercise)| !exercise.has_a_file()) {
            notes.extend(layers::missing_note(course, exercise, &sources));
            sources.extend(layers::source(course, exercise, &sources).map(|source| (exercise.id.clone(), source)));
        }
        Submission { name: self.name.clone(), sources, notes: [self.notes.clone(), notes].concat() }
    }
}

/// Reads every submission in `path`, in the order of their names. See [`entries`] for what counts as a submission.
///
/// # Errors
///
/// In the same cases as [`entries`].
pub fn find(
    path: &Path,
    course: &Course,
    assignment: &Assignment,
    limits: &Limits,
) -> Result<Vec<Submission>, Failure> {
    let listing = entries(path, course)?;
    Ok(listing.entries.iter().map(|entry| entry.read(course, assignment, limits)).collect())
}

/// The first few of some names, and how many more there are.
pub(crate) fn short_list(names: impl IntoIterator<Item = String>) -> String {
    const MAX_LISTED: usize = 6;
    let mut names = names.into_iter();
    let mut shown_names: Vec<String> = names.by_ref().take(MAX_LISTED).collect();
    if let more @ 1.. = names.count() {
        shown_names.push(format!("{more} more"));
    }
    shown_names.join(", ")
}

#[cfg(test)]
pub(crate) mod tests;
