//! The exports of platforms, recognised by their shape. Each module says where its shape is defined.
//!
//! Students choose the names of their files, and on some platforms their own names. So a name is parsed from its
//! beginning, which the platform writes, and all of it goes through [`shown`].

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::{OsStr, OsString};
use std::io;

use system::Failure;

use super::found::Found;
use super::shown;
use super::walk::Location;
use crate::disk::Kind;
use crate::doubt::Doubt;
use crate::model::{Origin, Platform, Student};
use crate::submissions::tree::Tree;

mod canvas;
mod github;
mod gradescope;
mod moodle;

/// A folder that may hold a class.
#[derive(Clone)]
pub(crate) struct ClassFolder {
    pub tree: Tree,
    /// The name of the folder.
    pub name: String,
    /// The names in it, in order, without those that systems hide.
    pub names: Vec<OsString>,
}

/// What a platform has put into a folder.
pub(crate) struct Export {
    pub platform: Platform,
    pub found: Vec<Found>,
    /// The names in the folder that are part of the export.
    pub taken: BTreeSet<OsString>,
    /// What was noticed about the export as a whole, for the instructor.
    pub notes: Vec<String>,
}

/// Reads a folder as a platform's export, if it is one.
///
/// # Errors
/// If it is an export, and the file that identifies the students can't be read.
pub(crate) fn recognise(class_folder: &ClassFolder) -> Result<Option<Export>, Failure> {
    if let Some(export) = gradescope::recognise(class_folder)? {
        return Ok(Some(export));
    }
    // Canvas before Moodle: a Canvas student could give a file a name like Moodle's, but not the other way round.
    let export = github::classroom50(class_folder)?
        .or_else(|| canvas::recognise(class_folder))
        .or_else(|| moodle::recognise(class_folder));
    Ok(export.or_else(|| github::classroom(class_folder)))
}

impl ClassFolder {
    pub(crate) fn open(tree: Tree, name: String) -> io::Result<ClassFolder> {
        let mut names = tree.names(usize::MAX)?.unwrap_or_default();
        names.retain(|name| !is_hidden(&name.to_string_lossy()));
        Ok(ClassFolder { tree, name, names })
    }

    /// The names in it that are text.
    pub(crate) fn texts(&self) -> impl Iterator<Item = &str> {
        self.names.iter().filter_map(|name| name.to_str())
    }

    /// The text of a file in it, or why it is not read, as the rest of a sentence that begins with its name.
    fn text(&self, name: &str, limit: intake::Limit) -> Result<String, String> {
        let bytes = self.tree.read(OsStr::new(name), limit.bytes())?;
        spreadsheet::text::decode(&bytes).map_err(|refused| format!("{refused}."))
    }

    /// The names of the folders in it.
    fn folders(&self) -> impl Iterator<Item = &str> {
        self.texts().filter(|name| self.tree.has(name, Kind::Folder))
    }

    /// The only entry of the folder, if that is a folder.
    pub(crate) fn only_folder(&self) -> Option<ClassFolder> {
        let [name] = &self.names[..] else { return None };
        ClassFolder::open(self.tree.folder(name).ok()?, name.to_string_lossy().into_owned()).ok()
    }
}

impl Export {
    fn new(platform: Platform) -> Export {
        Export { platform, found: Vec::new(), taken: BTreeSet::new(), notes: Vec::new() }
    }

    /// Adds the submission of these students (at least one). Returns it, so that the caller can add details.
    fn add(
        &mut self,
        students: Vec<Student>,
        location: Location,
        late: Option<bool>,
        handed_in: Option<String>,
    ) -> &mut Found {
        if let Location::Items(_, items) = &location {
            self.taken.extend(items.iter().map(|item| item.name.clone()));
        }
        let name = students.iter().map(|student| student.name.as_str()).collect::<Vec<_>>().join(" & ");
        let known_as = students.iter().find_map(|student| student.id.as_ref().or(student.email.as_ref()));
        let full_name = known_as.map_or_else(|| name.clone(), |id| format!("{name} ({id})"));
        let origin = Some(Origin {
            platform: self.platform,
            students,
            late,
            handed_in,
            tagged: None,
            due: None,
            extended_to: None,
        });
        self.found.push(Found { name, full_name, origin, location, notes: Vec::new(), doubts: Vec::new() });
        self.found.last_mut().expect("one was just added")
    }

    /// Doubts the submissions that share a student's id. In a grade book, the later row would win.
    fn doubt_shared_ids(&mut self) {
        let ids = |found: &Found| {
            Vec::from_iter(found.origin.iter().flat_map(|it| &it.students).filter_map(|it| it.id.clone()))
        };
        let mut counts = BTreeMap::<String, usize>::new();
        self.found.iter().flat_map(ids).for_each(|id| *counts.entry(id.to_lowercase()).or_default() += 1);
        for found in &mut self.found {
            let shared = ids(found).into_iter().find(|id| counts[&id.to_lowercase()] > 1);
            found.doubts.extend(shared.map(|id| Doubt::owner(format!("Another submission has the id {id} too."))));
        }
    }
}

/// A student. An empty argument means that the value is not known.
fn student(name: &str, id: &str, email: &str) -> Student {
    let known = |text: &str| Some(shown(text.trim())).filter(|text| !text.is_empty());
    Student { name: shown(name.trim()), id: known(id), email: known(email) }
}

/// Whether systems hide that name. A group in Moodle may be called `.NET`.
fn is_hidden(name: &str) -> bool {
    name == "__MACOSX" || name.starts_with("._") || (name.starts_with('.') && !name.contains(moodle::SEPARATOR))
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

#[cfg(test)]
mod random_names;
#[cfg(test)]
mod tests;
