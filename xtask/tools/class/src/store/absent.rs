//! What becomes of the submissions that a folder has results of, and that a run is not given.
//!
//! Somebody who grades one late student with `--resume` does not mean to take the class out of the results. So the absent
//! keep theirs. A run without it may be of another class, so it puts their results aside, and names them.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::{Entry, Header, Results};
use crate::model::Student;
use crate::progress::submissions;
use crate::submissions::short_list;

/// The submissions of earlier results that a run does not grade.
#[derive(Debug, Default)]
pub(super) struct Absent {
    /// Those that stay in the results.
    pub kept: Vec<Entry>,
    /// Those that can't stay, and why.
    pub displaced: Option<Displaced>,
    /// Those that are graded under another name, or in another share.
    pub moved: Vec<String>,
    /// Those that have no verdict to keep.
    pub ungraded: Vec<String>,
}

/// Submissions whose verdicts can't stand beside those of a run.
#[derive(Debug)]
pub(super) struct Displaced {
    pub names: Vec<String>,
    /// A clause that follows "because".
    pub why: String,
}

impl Absent {
    /// Those of the `earlier` results that the run with this `header` does not grade.
    pub fn of(earlier: &Results, header: &Header, resume: bool) -> Absent {
        let given: BTreeMap<&String, &Entry> = header.submissions.iter().map(|entry| (&entry.name, entry)).collect();
        let graded: BTreeSet<&String> = earlier.parts.iter().map(|part| &part.submission).collect();
        let is_same_share = header.partition.is_some() && header.partition == earlier.header.partition;
        let mut absent = Absent::default();
        for entry in &earlier.header.submissions {
            let namesake = given.get(&entry.name);
            if namesake.is_some_and(|new| !are_other_people(entry, new)) {
                continue;
            }
            let is_dealt_anew = is_same_share && namesake.is_none() && header.class.contains(&entry.name);
            if is_dealt_anew || has_handed_in_again(entry, header) {
                absent.moved.push(entry.name.clone());
            } else if graded.contains(&entry.name) {
                absent.kept.push(entry.clone());
            } else {
                absent.ungraded.push(entry.name.clone());
            }
        }
        let is_new_run = !resume && !absent.kept.is_empty();
        let why = obstacle(&earlier.header, header, &absent.kept);
        if let Some(why) = why.or_else(|| is_new_run.then(|| "only a run with --resume keeps them".to_owned())) {
            absent.displaced = Some(Displaced { names: absent.kept.drain(..).map(|entry| entry.name).collect(), why });
        }
        absent
    }

    /// The header of a run, with the submissions that are kept.
    pub fn joined_with(&self, mut header: Header) -> Header {
        if !self.kept.is_empty() {
            header.submissions.extend(self.kept.iter().cloned());
            header.submissions.sort_by(|one, other| one.name.cmp(&other.name));
            header.class = header.submissions.iter().map(|entry| entry.name.clone()).collect();
        }
        header
    }

    /// What the instructor is told about the run with this `header` in this `folder`.
    pub fn notes(&self, folder: &Path, earlier: &Header, header: &Header) -> Vec<String> {
        let folder = folder.display();
        let mut notes = Vec::new();
        if !self.kept.is_empty() {
            let kept: Vec<String> = self.kept.iter().map(|entry| entry.name.clone()).collect();
            notes.push(format!(
                "{folder} keeps the results of {}, which this run was not given. For results \
                without them, give the run a folder of its own with --out DIR.",
                counted(&kept)
            ));
            let new: Vec<String> = header.class.iter().filter(|name| !earlier.class.contains(name)).cloned().collect();
            notes.extend((!new.is_empty()).then(|| format!("The class gains {}.", counted(&new))));
            if earlier.plan != header.plan {
                notes.push("The assignment has changed. Its points and late penalty apply to all of them.".to_owned());
            }
        }
        for entry in &self.kept {
            notes.extend(students(entry).iter().filter(|student| is_given(student, header)).map(|student| {
                format!(
                    "{} has handed in again, and also keeps the mark of {}. Which counts?",
                    student.name, entry.name
                )
            }));
        }
        if let Some(Displaced { names, why }) = &self.displaced {
            notes.push(format!("Only the earlier results have the marks of {}, because {why}.", counted(names)));
        }
        for (names, what) in [
            (&self.moved, "Graded under another name or in another share from here on"),
            (&self.ungraded, "Left out, because they were never graded and this run was not given them"),
        ] {
            notes.extend((!names.is_empty()).then(|| format!("{what}: {}.", counted(names))));
        }
        notes
    }
}

/// `2 submissions (ann, ben)`.
pub(super) fn counted(names: &[String]) -> String {
    format!("{} ({})", submissions(names.len()), short_list(names.iter().cloned()))
}

/// Why the `absent` can't be in one report with the submissions of this run.
fn obstacle(earlier: &Header, header: &Header, absent: &[Entry]) -> Option<String> {
    let differences = header.identity.differences(&earlier.identity);
    if absent.is_empty() {
        None
    } else if !differences.is_empty() {
        Some(format!("they were graded with {}", differences.join(" and ")))
    } else if earlier.exercises != header.exercises {
        Some("their assignment has other exercises".to_owned())
    } else if earlier.partition.or(header.partition).is_some() {
        // All shares must be dealt from one list of names.
        Some("a share (--partition) can't be joined with other submissions".to_owned())
    } else {
        let namesake = absent.iter().find(|entry| header.class.contains(&entry.name))?;
        Some(format!("another student is also called `{}`", namesake.name))
    }
}

fn students(entry: &Entry) -> &[Student] {
    entry.origin.as_ref().map_or(&[], |origin| &origin.students)
}

/// Whether the platform takes the two for one person. None if it does not say.
fn is_same_person(one: &Student, other: &Student) -> Option<bool> {
    let known = [(&one.id, &other.id), (&one.email, &other.email)].into_iter();
    known.filter_map(|(one, other)| Some(one.as_ref()? == other.as_ref()?)).max()
}

pub(super) fn are_other_people(old: &Entry, new: &Entry) -> bool {
    let pairs = students(old).iter().flat_map(|one| students(new).iter().map(move |other| (one, other)));
    pairs.filter_map(|(one, other)| is_same_person(one, other)).max() == Some(false)
}

/// Whether all its students are in submissions of this run. A name changes when a namesake or a partner joins.
fn has_handed_in_again(old: &Entry, header: &Header) -> bool {
    !students(old).is_empty() && students(old).iter().all(|student| is_given(student, header))
}

fn is_given(student: &Student, header: &Header) -> bool {
    header.submissions.iter().any(|entry| is_among(student, entry))
}

pub(super) fn have_a_student_in_common(old: &Entry, new: &Entry) -> bool {
    students(old).iter().any(|student| is_among(student, new))
}

fn is_among(student: &Student, entry: &Entry) -> bool {
    // On Canvas, a student can write somebody else's id into their own name.
    students(entry).iter().any(|other| student.name == other.name && is_same_person(student, other) == Some(true))
}
