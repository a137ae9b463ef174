//! One student's score.

use crate::plain;

/// A row of a grade book.
#[derive(Clone, Copy, Debug)]
pub struct Entry<'a> {
    /// What a note calls the work, which may be that of a group.
    pub submission: &'a str,
    /// The student's name.
    pub name: &'a str,
    /// The id by which the platform knows the student.
    pub id: Option<&'a str>,
    /// The student's email address.
    pub email: Option<&'a str>,
    /// The points that were earned.
    pub score: f64,
    /// Full points.
    pub max_score: f64,
}

impl<'a> Entry<'a> {
    /// The score of a student who worked alone.
    pub fn new(name: &'a str, id: Option<&'a str>, score: f64, max_score: f64) -> Self {
        Entry { submission: name, name, id, email: None, score, max_score }
    }
}

/// The note about somebody who has no entry.
pub fn left_out(name: &str, why: &str) -> String {
    format!("{} has no score in the grade book, because {why}.", plain::line(name))
}
