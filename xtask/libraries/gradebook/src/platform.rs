//! The columns of each platform.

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
pub fn rows(platform: Platform, title: &str, entries: &[Entry<'_>]) -> Vec<Vec<String>> {
    std::iter::once(header(platform, title)).chain(entries.iter().map(|entry| row(platform, entry))).collect()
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

fn row(platform: Platform, entry: &Entry<'_>) -> Vec<String> {
    let [id, email] = [entry.id, entry.email].map(|cell| escape_formula(cell.unwrap_or_default()));
    let name = escape_formula(entry.name);
    let score = plain::points(entry.score);
    let most = plain::points(entry.max_score);
    match platform {
        Platform::Canvas => vec![name, id, String::new(), String::new(), String::new(), score],
        // Without a time, Moodle keeps a grade that it already has, which may have been given by hand.
        Platform::Moodle => vec![format!("Participant {id}"), name, score, "-".to_owned()],
        Platform::Gradescope => vec![name, id, email, score, most],
        Platform::GithubClassroom => vec![id, score, most],
        Platform::Classroom50 => vec![id, email, score, most],
    }
}

/// What to do with the file.
pub fn import_instructions(platform: Platform, has_worksheet: bool) -> &'static str {
    match platform {
        Platform::Canvas => "Give the grade book to Canvas under Grades, Import.",
        Platform::Moodle if has_worksheet => "Give the grade book to Moodle under \"Upload grading worksheet\".",
        Platform::Moodle => {
            "Give the grade book to Moodle under \"Upload grading worksheet\". If your Moodle is not in English, or groups \
             handed in, download its own worksheet and name it after --worksheet. Do that to import grades a second \
             time, too: with this file, Moodle skips every student whom you have already graded there."
        }
        Platform::Gradescope | Platform::GithubClassroom | Platform::Classroom50 => {
            "This platform imports no scores from a file. Use this file for your school's grade book."
        }
    }
}
