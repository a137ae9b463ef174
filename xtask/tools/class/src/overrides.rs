//! `overrides.toml`: an instructor's decisions about individual students.
//!
//! The file is in the folder of results, and no run changes or moves it. It is read each time reports are made and is
//! not part of any verdict, so a change needs no grading. The file decides grades. So an entry that matches no student
//! is an error; otherwise it would silently do nothing. [`crate::adjust`] applies it.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use intake::Limit;
use system::Failure;
use system::settings::{Settings, Unusable};
use toml::Spanned;

use self::written::{Reader, Written, WrittenDecision};
use crate::assignment::Plan;
use crate::assignment::file::{self, TomlFile};
use crate::model::{ExtraCredit, Override};
use crate::plain;
use crate::roster::{Member, Named, Roster};
use crate::store;

mod written;

pub use written::{ClassDecisions, Timing};

/// The name of the file in a folder of results.
pub const FILE: &str = store::OVERRIDES;

const LIMIT: Limit = Limit { what: "a file of overrides", size_mib: 2 };

/// The instructor's decisions, by the names that the reports have.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Overrides {
    /// Points that replace those of the checks, by submission and exercise.
    pub marks: BTreeMap<(String, String), Override>,
    /// Points that are added, by submission and exercise.
    pub extra_credit: BTreeMap<(String, String), ExtraCredit>,
    /// The submissions that have another deadline, or are late by a stated number of days; each with the reason.
    pub timing: BTreeMap<String, (Timing, String)>,
    /// Whether a submission counts, where the instructor has decided that.
    pub counts: BTreeMap<String, bool>,
    /// Whether its score replaces a grade that was given in Moodle.
    pub replace_grade: BTreeMap<String, bool>,
    /// What holds for everybody who has no entry of their own.
    pub class: ClassDecisions,
    /// Which of those names are not submissions, but members of a group.
    pub members: BTreeMap<String, Member>,
    /// Names that match nobody, but may be members of a group in another share.
    pub unmatched: BTreeSet<String>,
}

impl Overrides {
    /// Reads the override files of these results: one in each folder, or beside each `results.json`. All of them are
    /// optional.
    ///
    /// # Errors
    /// If a file can't be read, names a student who is not in `class` or an exercise that is not in `plan`, or
    /// contradicts itself or another file. The error has the line and what to write instead.
    pub fn load(results: &[PathBuf], class: &[String], plan: &Plan) -> Result<Overrides, Failure> {
        Overrides::load_for(results, &Roster::of_names(class), plan)
    }

    /// Like [`Overrides::load`], for a class whose students are known too.
    pub(crate) fn load_for(results: &[PathBuf], class: &Roster, plan: &Plan) -> Result<Overrides, Failure> {
        let mut overrides = Overrides::default();
        for path in results.iter().map(|results| path_for(results)) {
            let name = path.display().to_string();
            match file::read(&path, LIMIT) {
                Ok(Settings { value, text }) => {
                    overrides.add(&value, TomlFile { name: &name, text: &text }, class, plan)?
                }
                // A dangling link is an error: somebody meant that file to count.
                Err(error) if error.is_missing() && !path.is_symlink() => {}
                Err(error) => return Err(unusable(&name, &error)),
            }
        }
        Ok(overrides)
    }

    /// Whether some exercise of that submission has an override.
    pub fn has_mark(&self, submission: &str) -> bool {
        let mut from_its_first = self.marks.range((submission.to_owned(), String::new())..);
        from_its_first.next().is_some_and(|((student, _), _)| student == submission)
    }

    /// Whether some exercise of that submission has an override or extra credit, for all its students or for one.
    pub fn changes_points(&self, submission: &str) -> bool {
        self.marks.keys().chain(self.extra_credit.keys()).any(|(name, _)| self.is_of(name, submission))
    }

    /// The overrides of that submission and of its students, each with its exercise.
    pub(crate) fn marks_of(&self, submission: &str) -> Vec<(&String, &Override)> {
        let theirs = self.marks.iter().filter(|((name, _), _)| self.is_of(name, submission));
        theirs.map(|((_, exercise), given)| (exercise, given)).collect()
    }

    fn is_of(&self, name: &str, submission: &str) -> bool {
        name == submission || self.members.get(name).is_some_and(|one| one.group == submission)
    }

    /// What was decided about how late a submission is.
    pub(crate) fn timing_of(&self, name: &str) -> Option<Timing> {
        self.own_or_of_the_group(&self.timing, name).map(|(timing, _)| *timing)
    }

    /// Whether a submission counts, if that was decided.
    pub(crate) fn counts(&self, name: &str) -> Option<bool> {
        self.own_or_of_the_group(&self.counts, name).copied()
    }

    /// Whether its score may replace another grade in Moodle.
    pub(crate) fn replaces_grade(&self, name: &str) -> bool {
        self.own_or_of_the_group(&self.replace_grade, name).copied().or(self.class.replace_grades).unwrap_or(false)
    }

    fn own_or_of_the_group<'e, T>(&self, entries: &'e BTreeMap<String, T>, name: &str) -> Option<&'e T> {
        entries.get(name).or_else(|| entries.get(&self.members.get(name)?.group))
    }

    /// Adds what a text says.
    #[cfg(test)]
    pub(crate) fn read(&mut self, file: TomlFile<'_>, class: &[String], plan: &Plan) -> Result<(), Failure> {
        let Settings { value, text } =
            system::settings::of_text(file.text).map_err(|error| unusable(file.name, &error))?;
        self.add(&value, TomlFile { text: &text, ..file }, &Roster::of_names(class), plan)
    }

    /// Adds what a file says.
    fn add(&mut self, written: &Written, file: TomlFile<'_>, class: &Roster, plan: &Plan) -> Result<(), Failure> {
        let reader = Reader { file, class, plan };
        for entry in &written.overrides {
            let key = (self.student(&reader, &entry.student)?, reader.exercise(&entry.exercise)?.id.clone());
            let (given, extra) = reader.decisions(entry)?;
            if !(given.is_none_or(|given| agrees(self.marks.entry(key.clone()), given))
                && extra.is_none_or(|extra| agrees(self.extra_credit.entry(key), extra)))
            {
                let what = "this student has another override for the same exercise.\n\nLeave one of the two out.";
                return Err(file.error_at(entry.student.span(), what));
            }
        }
        let extensions = written.extensions.iter().map(|one| (&one.student, reader.extension(&one.until), &one.reason));
        let late = written.late.iter().map(|one| (&one.student, Ok(Timing::DaysLate(one.days.0)), &one.reason));
        for (student, timing, reason) in extensions.chain(late) {
            let name = self.student(&reader, student)?;
            if !agrees(self.timing.entry(name), (timing?, reader.reason(reason)?)) {
                let what = "this student has another [[extension]] or [[late]].\n\nLeave one of the two out.";
                return Err(file.error_at(student.span(), what));
            }
        }
        for WrittenDecision { student, counts, replace_grade } in &written.decisions {
            let name = self.student(&reader, student)?;
            let what = if counts.or(*replace_grade).is_none() {
                "this decision changes nothing.\n\nGive it `counts` or `replace_grade`."
            } else if counts.is_none_or(|counts| agrees(self.counts.entry(name.clone()), counts))
                && replace_grade.is_none_or(|replaces| agrees(self.replace_grade.entry(name), replaces))
            {
                continue;
            } else {
                "another [[decision]] about this student says the opposite.\n\nLeave one of the two out."
            };
            return Err(file.error_at(student.span(), what));
        }
        let Some(class) = &written.class else { return Ok(()) };
        if ![ClassDecisions::default(), *class.as_ref()].contains(&self.class) {
            let what = "another share has a different table [class].\n\nMake them equal, or leave one out.";
            return Err(file.error_at(class.span(), what));
        }
        self.class = *class.as_ref();
        Ok(())
    }

    /// The name under which the decisions about this student are filed.
    fn student(&mut self, reader: &Reader<'_>, written: &Spanned<String>) -> Result<String, Failure> {
        let Some(Named { name, member }) = reader.student(written)? else {
            self.unmatched.insert(written.as_ref().clone());
            return Ok(written.as_ref().clone());
        };
        self.members.extend(member.map(|member| (name.clone(), member)));
        Ok(name)
    }
}

fn unusable(file: &str, error: &Unusable) -> Failure {
    let advice = match error {
        Unusable::Refused(_) => "It changes marks, so no report is made without it.",
        Unusable::Invalid(_) => EXAMPLE,
    };
    Failure::new(format!("{file} {error}\n\n{advice}"))
}

/// Where the overrides of a folder of results, or of a `results.json`, are.
pub fn path_for(results: &Path) -> PathBuf {
    if results.is_file() { results.with_file_name(FILE) } else { results.join(FILE) }
}

/// Adds a value, unless a different one is there. The same value twice is fine: each share of a class may have a copy
/// of the file.
fn agrees<K: Ord, V: PartialEq>(entry: Entry<'_, K, V>, value: V) -> bool {
    match entry {
        Entry::Occupied(there) => *there.get() == value,
        Entry::Vacant(free) => {
            free.insert(value);
            true
        }
    }
}

/// A text as a string of TOML.
pub(crate) fn quoted(text: &str) -> String {
    // JSON's escapes are valid in TOML, which has one more character to escape.
    serde_json::Value::from(text).to_string().replace('\u{7f}', "\\u007f")
}

/// An entry for an instructor to copy and fill in.
pub fn template(student: &str, exercise: &str, points: f64) -> String {
    let student = quoted(student);
    let exercise = quoted(exercise);
    let points = plain::points(points);
    format!("[[override]]\nstudent = {student}\nexercise = {exercise}\npoints = {points}\nreason = \"\"")
}

const EXAMPLE: &str = "Its entries look like these:\n\n\
    \x20 [[override]]\n\
    \x20 student = \"ada\"\n\
    \x20 exercise = \"raft\"\n\
    \x20 points = 32\n\
    \x20 reason = \"One wrong index; the rest is right.\"\n\n\
    \x20 [[extension]]\n\
    \x20 student = \"ada\"\n\
    \x20 until = 2026-11-23T23:59:59+01:00\n\
    \x20 reason = \"Agreed on 18 November.\"\n\n\
    \x20 [[late]]\n\
    \x20 student = \"bob\"\n\
    \x20 days = 2\n\
    \x20 reason = \"Sent by email on Sunday.\"";

#[cfg(test)]
mod tests;
