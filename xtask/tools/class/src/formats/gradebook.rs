//! `--gradebook`: the scores with the columns and ids of the platform that the class came from, a row for each student.
//!
//! Canvas and Moodle import this file. The other platforms can't import scores, so their file uses the column names of
//! their own score exports. The file begins with a byte order mark, without which spreadsheets misread names; both
//! imports accept one.
//!
//! A student without a score has no row, or their cell is left unchanged. An import would read an empty cell as "remove
//! the grade".

use std::collections::BTreeMap;
use std::path::Path;
use std::time::SystemTime;

use gradebook::table::{BYTE_ORDER_MARK, for_spreadsheets};
use gradebook::{Entry, Exported, HandGrade, import_instructions, left_out};

use crate::formats::{csv, plain};
use crate::model::{ClassReport, Graded, Platform, Student};
use crate::submissions::short_list;

pub use gradebook::Worksheet;

/// A file for a grade book.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GradeBook {
    /// The contents of the file.
    pub text: String,
    /// Notes for the instructor: what to do with the file, and who is not in it.
    pub notes: Vec<String>,
}

/// The scores of a class, for the `platform` that it came from. With Moodle's `worksheet`, the
/// result is that worksheet, filled in. A class without a platform gets the columns of `--csv`.
pub fn write(
    report: &ClassReport,
    platform: Option<Platform>,
    worksheet: Option<&Worksheet>,
    now: SystemTime,
) -> GradeBook {
    let Some(platform) = worksheet.map(|_| Platform::Moodle).or(platform) else {
        let note = "These submissions are not an export of a platform, so the grade book has the columns of --csv.";
        return GradeBook { text: format!("{BYTE_ORDER_MARK}{}", csv::write(report)), notes: vec![note.to_owned()] };
    };
    let (students, mut notes) = students(report, platform);
    let entries: Vec<Entry<'_>> = students.iter().map(|(student, graded)| entry(student, graded)).collect();
    let rows = match worksheet {
        Some(worksheet) => worksheet.filled(&entries, now, &mut notes),
        None => gradebook::rows(platform, report.assignment.as_deref().unwrap_or("Faultlines"), &entries),
    };
    notes.extend(report.not_graded.iter().map(|one| left_out(&one.name, "it is not graded")));
    if platform == Platform::Moodle {
        let above = students.iter().filter(|(_, graded)| graded.score > graded.max_score);
        let skipped = |name| format!("{name} has more than full points. Moodle skips a grade above its maximum.");
        notes.extend(above.map(|(_, graded)| skipped(plain::line(&graded.name))));
    }
    notes.extend(about_penalties(&students, platform));
    // The columns are the platform's, so the file has no place for this.
    notes.extend(report.describe_parts());
    notes.push(import_instructions(platform, worksheet.is_some()).to_owned());
    GradeBook { text: for_spreadsheets(rows), notes }
}

/// Canvas and Moodle can take a penalty of their own, and no export shows whether they do.
fn about_penalties(students: &[(&Student, &Graded)], platform: Platform) -> Option<String> {
    let late = students.iter().filter(|(_, graded)| graded.marks.iter().any(|mark| mark.late.is_some()));
    let names = short_list(late.map(|(student, _)| plain::line(&student.name)));
    (matches!(platform, Platform::Canvas | Platform::Moodle) && !names.is_empty()).then(|| {
        format!(
            "A late penalty is included for {names}. Turn off the platform's own penalty, or they lose points twice."
        )
    })
}

/// The submissions for which the `worksheet` has another grade that did not come from these results. `record` is the
/// file of the grades that did.
pub(crate) fn hand_grades(
    report: &ClassReport,
    worksheet: Option<&Worksheet>,
    record: &Path,
) -> Vec<(String, HandGrade)> {
    let Some(worksheet) = worksheet else { return Vec::new() };
    let entries = moodle_entries(report);
    let grades = entries.iter().zip(worksheet.hand_grades(&entries, &Exported::load(record)));
    grades.filter_map(|(entry, grade)| Some((entry.submission.to_owned(), grade?))).collect()
}

/// Adds the grades of this report to that `record`. Returns a note if it can't be written.
pub(crate) fn record_export(report: &ClassReport, worksheet: &Worksheet, record: &Path) -> Option<String> {
    Exported::load(record).with(worksheet, &moodle_entries(report)).save(record).err()
}

fn moodle_entries(report: &ClassReport) -> Vec<Entry<'_>> {
    students(report, Platform::Moodle).0.into_iter().map(|(student, graded)| entry(student, graded)).collect()
}

/// The students that the platform can identify, and notes about the others.
fn students(report: &ClassReport, platform: Platform) -> (Vec<(&Student, &Graded)>, Vec<String>) {
    let mut students = Vec::new();
    let mut notes = Vec::new();
    // Gradescope knows students by their email addresses, and its ids are whatever the roster says.
    let needs_id = platform != Platform::Gradescope;
    for graded in &report.submissions {
        let origin = graded.origin.iter().filter(|origin| origin.platform == platform);
        let known = origin.flat_map(|origin| &origin.students).filter(|student| student.id.is_some() || !needs_id);
        let before = students.len();
        students.extend(known.map(|student| (student, graded)));
        if students.len() == before {
            notes.push(left_out(&graded.name, &format!("it has no id of {}", platform.name())));
        }
    }
    if platform == Platform::Canvas {
        // A student can write somebody else's id into their own name, and the later row would win.
        let mut rows: BTreeMap<Option<&String>, usize> = BTreeMap::new();
        students.iter().for_each(|(student, _)| *rows.entry(student.id.as_ref()).or_default() += 1);
        let (single, shared): (Vec<_>, Vec<_>) =
            students.into_iter().partition(|(student, _)| rows[&student.id.as_ref()] == 1);
        students = single;
        notes.extend(shared.iter().map(|(_, graded)| left_out(&graded.name, "another submission has its id")));
    }
    (students, notes)
}

fn entry<'a>(student: &'a Student, graded: &'a Graded) -> Entry<'a> {
    let mut entry = Entry::new(&student.name, student.id.as_deref(), graded.score, graded.max_score);
    entry.submission = &graded.name;
    entry.email = student.email.as_deref();
    entry
}

#[cfg(test)]
mod tests;
