//! The columns of each platform.

use std::time::SystemTime;

use chrono::{DateTime, SecondsFormat, Utc};
use serde::{Deserialize, Serialize};

use crate::entry::Entry;
use crate::plain;
use crate::table::escape_formula;

/// The platform on which a class handed in its work.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Platform {
    /// Instructure's Canvas.
    Canvas,
    /// Moodle.
    Moodle,
    /// Gradescope.
    Gradescope,
    /// GitHub Classroom.
    GithubClassroom,
    /// Classroom 50.
    Classroom50,
}

impl Platform {
    /// The platform's name, for people.
    pub fn name(self) -> &'static str {
        match self {
            Platform::Canvas => "Canvas",
            Platform::Moodle => "Moodle",
            Platform::Gradescope => "Gradescope",
            Platform::GithubClassroom => "GitHub Classroom",
            Platform::Classroom50 => "Classroom 50",
        }
    }
}

/// The headings, and a row for each entry. `title` names the assignment.
pub fn rows(platform: Platform, title: &str, entries: &[Entry<'_>], now: SystemTime) -> Vec<Vec<String>> {
    std::iter::once(header(platform, title)).chain(entries.iter().map(|entry| row(platform, entry, now))).collect()
}

/// Canvas: `lib/gradebook_importer.rb`. Moodle: `mod/assign/feedback/offline/importgradeslib.php`.
fn header(platform: Platform, title: &str) -> Vec<String> {
    let title = escape_formula(title);
    let columns: &[&str] = match platform {
        Platform::Canvas => &["Student", "ID", "SIS User ID", "SIS Login ID", "Section", &title],
        Platform::Moodle => &["Identifier", "Full name", "Grade", "Last modified (grade)"],
        Platform::Gradescope => &["Name", "SID", "Email", "Total Score", "Max Points"],
        Platform::GithubClassroom => &["github_username", "points_awarded", "points_available"],
        Platform::Classroom50 => &["username", "email", "score", "max_score"],
    };
    columns.iter().map(|column| (*column).to_owned()).collect()
}

fn row(platform: Platform, entry: &Entry<'_>, now: SystemTime) -> Vec<String> {
    let [id, email] = [entry.id, entry.email].map(|cell| escape_formula(cell.unwrap_or_default()));
    let name = escape_formula(entry.name);
    let score = plain::points(entry.score);
    let most = plain::points(entry.max_score);
    match platform {
        Platform::Canvas => vec![name, id, String::new(), String::new(), String::new(), score],
        Platform::Moodle => vec![format!("Participant {id}"), name, score, last_modified(now)],
        Platform::Gradescope => vec![name, id, email, score, most],
        Platform::GithubClassroom => vec![id, score, most],
        Platform::Classroom50 => vec![id, email, score, most],
    }
}

/// A time for Moodle's column "Last modified (grade)". Its import skips a row whose grade has changed since then, and reads
/// the cell with PHP's `strtotime`. That takes `-` and most languages for 1970, and this form alike in every time zone.
pub(crate) fn last_modified(time: SystemTime) -> String {
    DateTime::<Utc>::from(time).to_rfc3339_opts(SecondsFormat::Secs, true)
}

/// What to do with the file.
pub fn import_instructions(platform: Platform, has_worksheet: bool) -> &'static str {
    match platform {
        Platform::Canvas => "Give the grade book to Canvas under Grades, Import.",
        Platform::Moodle if has_worksheet => "Give the grade book to Moodle under \"Upload grading worksheet\".",
        Platform::Moodle => {
            "Give the grade book to Moodle under \"Upload grading worksheet\". If your Moodle is not in English, or groups \
             handed in, download its own worksheet and name it after --worksheet. The import replaces grades that you \
             have changed by hand."
        }
        Platform::Gradescope | Platform::GithubClassroom | Platform::Classroom50 => {
            "This platform imports no scores from a file. Use this file for your school's grade book."
        }
    }
}
