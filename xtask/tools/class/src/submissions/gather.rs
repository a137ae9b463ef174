//! What is looked for in a submission, and what was found: the same rules for a folder and for an archive.

use std::collections::BTreeMap;

use super::wanted::{ARCHIVES, OTHER_ARCHIVES, Wanted, ending, is_passed_over};
use super::{Limits, Refusal, shown};

/// The most notes that a submission gets, so that a thousand links in it don't fill the report.
const NOTES: usize = 12;

/// Why a file is read.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Role {
    /// It has the name of this exercise's file.
    Source(String),
    /// The id of this exercise is in its name.
    Near(String),
    /// It is Rust, and its name says nothing.
    Unnamed,
    /// It is Rust, and is in a location where a module may be.
    Module,
}

/// A file that was read.
#[derive(Clone, Debug)]
pub(crate) struct Candidate {
    /// The path relative to the submission's root. Never empty.
    pub path: Vec<String>,
    /// The content, or why it was not read, as the rest of a sentence that begins with the path.
    pub content: Result<Vec<u8>, String>,
}

/// Goes through a submission and keeps what matters.
pub(crate) struct Gatherer<'a> {
    pub wanted: &'a Wanted,
    pub limits: &'a Limits,
    /// If this is not empty, only modules are looked for, below these folders. A checkout has many
    /// Rust files elsewhere, so modules are read in a separate pass.
    pub modules_in: Vec<Vec<String>>,
    /// The path of the archive that is being read, if it is a file of the submission.
    pub inside: Vec<String>,
    /// Whether there is an `exercises` folder with a chapter in it, which is then the only place to look.
    pub has_home: bool,
    /// The paths of all files that are not skipped.
    pub files: Vec<Vec<String>>,
    candidates: BTreeMap<Role, Vec<Candidate>>,
    entries: usize,
    passed_over: usize,
    bytes: u64,
    notes: Vec<String>,
}

impl<'a> Gatherer<'a> {
    pub(crate) fn new(wanted: &'a Wanted, limits: &'a Limits) -> Self {
        Gatherer {
            wanted,
            limits,
            modules_in: Vec::new(),
            inside: Vec::new(),
            has_home: false,
            files: Vec::new(),
            candidates: BTreeMap::new(),
            entries: 0,
            passed_over: 0,
            bytes: 0,
            notes: Vec::new(),
        }
    }

    /// Counts one more file, folder or other entry.
    pub(crate) fn count(&mut self) -> Result<(), Refusal> {
        self.entries += 1;
        if self.entries > self.limits.entries { Err(too_many_entries(self.limits.entries)) } else { Ok(()) }
    }

    /// Counts a skipped entry of an archive. In a folder such entries cost nothing, so they have a limit of their own.
    pub(crate) fn count_skipped(&mut self) -> Result<(), Refusal> {
        self.passed_over += 1;
        if self.passed_over > self.limits.passed_over { Err(too_many_entries(self.limits.passed_over)) } else { Ok(()) }
    }

    /// How many entries there may still be.
    pub(crate) fn entries_left(&self) -> usize {
        self.limits.entries.saturating_sub(self.entries)
    }

    /// How many bytes may still be read or unpacked.
    pub(crate) fn bytes_left(&self) -> u64 {
        self.limits.unpacked_bytes.saturating_sub(self.bytes)
    }

    /// Examines the path of a folder. Returns whether to look into it.
    pub(crate) fn folder(&mut self, path: &[String]) -> bool {
        if is_passed_over(path) {
            return false;
        }
        self.has_home |= self.wanted.is_in_chapter(path, "exercises");
        if path.len() >= self.limits.depth {
            let depth = self.limits.depth;
            self.note(format!("Folders nested more than {depth} deep are not looked into."));
            return false;
        }
        true
    }

    /// Examines the path of a file. Returns why it is to be read, if it is.
    pub(crate) fn file(&mut self, path: &[String]) -> Option<Role> {
        let (name, folders) = path.split_last()?;
        if !self.folder(folders) || is_passed_over(path) {
            return None;
        }
        let is_rust = ending(name, &[".rs"]).is_some();
        if !self.modules_in.is_empty() {
            return (is_rust && self.modules_in.iter().any(|folder| path.starts_with(folder))).then_some(Role::Module);
        }
        self.files.push(path.to_vec());
        if let Some(exercise) = self.wanted.exercise(name) {
            return Some(Role::Source(exercise.to_owned()));
        }
        let is_text = is_rust || ending(name, &[".txt"]).is_some() || !name.contains('.');
        match self.wanted.named_in(name) {
            Some(exercise) => (is_text && self.wanted.set.contains(exercise)).then(|| Role::Near(exercise.to_owned())),
            // Such a file is of use only if it is the only one.
            None => (self.wanted.is_unnamed(name) && self.kept(&Role::Unnamed).is_empty()).then_some(Role::Unnamed),
        }
    }

    /// Counts what was read or unpacked, kept or not.
    pub(crate) fn charge(&mut self, bytes: u64) -> Result<(), Refusal> {
        self.bytes += bytes;
        if self.bytes > self.limits.unpacked_bytes { Err(too_many_bytes(self.limits)) } else { Ok(()) }
    }

    /// Keeps a file that was read.
    pub(crate) fn keep(&mut self, role: Role, path: &[String], content: Result<Vec<u8>, String>) {
        self.candidates.entry(role).or_default().push(Candidate { path: path.to_vec(), content });
    }

    /// The files that were read for that reason.
    pub(crate) fn kept(&self, role: &Role) -> &[Candidate] {
        self.candidates.get(role).map_or(&[], Vec::as_slice)
    }

    /// Adds a note.
    pub(crate) fn note(&mut self, note: String) {
        self.notes.push(note);
    }

    /// Whether files are looked for at that location.
    pub(crate) fn is_in_place(&self, path: &[String]) -> bool {
        !self.has_home || self.wanted.is_in_chapter(path, "exercises")
    }

    /// The paths of the archives that were seen, of any kind.
    pub(crate) fn archives(&self) -> impl Iterator<Item = &Vec<String>> {
        let is_archive = |name: &String| ending(name, &ARCHIVES).or(ending(name, &OTHER_ARCHIVES)).is_some();
        self.files.iter().filter(move |path| path.last().is_some_and(is_archive))
    }

    /// What was noticed on the way.
    pub(crate) fn notes(mut self) -> Vec<String> {
        if self.entries + self.passed_over > self.limits.entries {
            let count = self.passed_over;
            self.note(format!("{count} files and folders in target, .git and similar folders are skipped."));
        }
        self.notes
    }
}

/// The first notes, each once.
pub(crate) fn first_notes(mut notes: Vec<String>) -> Vec<String> {
    let mut seen = std::collections::BTreeSet::new();
    notes.retain(|note| seen.insert(note.clone()));
    if let more @ 1.. = notes.len().saturating_sub(NOTES) {
        notes.truncate(NOTES);
        notes.push(format!("… and {more} more of this kind."));
    }
    notes
}

/// A path, safe to show.
pub(crate) fn display_path(path: &[String]) -> String {
    shown(&path.join("/"))
}

/// The refusal for too many entries.
pub(crate) fn too_many_entries(most: usize) -> Refusal {
    Refusal::new(format!(
        "It holds more than {most} files and folders. Hand in only the exercises, without what was built from them."
    ))
}

/// The refusal for too many bytes.
pub(crate) fn too_many_bytes(limits: &Limits) -> Refusal {
    Refusal::new(format!(
        "It unpacks to more than {} bytes. Hand in only the exercises, without what was built from them.",
        limits.unpacked_bytes
    ))
}
