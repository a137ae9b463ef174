//! The pages for students as one zip, for Moodle's "Upload multiple feedback files in a zip".
//!
//! Moodle splits a file's name at its first four underscores. It ignores the first part, takes the second for the id in
//! its own download, and needs the third and fourth to name a plugin. The student sees the rest as the file's name. See
//! `mod/assign/feedback/file/importziplib.php` in <https://github.com/moodle/moodle>.

use std::collections::BTreeMap;

use gradebook::names::Names;

use crate::formats::autograder::{self, File};
use crate::formats::plain;
use crate::model::{ClassReport, Graded, Platform};

/// The name of the zip, beside the folder of pages that are handed out.
pub const FILE: &str = "feedback-for-moodle.zip";

/// A zip of feedback files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Feedback {
    /// The contents of the file.
    pub zip: Vec<u8>,
    /// Notes for the instructor: who is not in it, and what to do with it.
    pub notes: Vec<String>,
}

/// The zip with the `page` of each submission, if the class comes from Moodle.
pub fn write(report: &ClassReport, page: impl Fn(&Graded) -> String) -> Option<Feedback> {
    let mut by_id: BTreeMap<Option<&str>, Vec<&Graded>> = BTreeMap::new();
    let mut is_from_moodle = false;
    for graded in &report.submissions {
        let origin = graded.origin.as_ref().filter(|origin| origin.platform == Platform::Moodle);
        is_from_moodle |= origin.is_some();
        by_id.entry(origin.and_then(|origin| origin.students.first()?.id.as_deref())).or_default().push(graded);
    }
    if !is_from_moodle {
        return None;
    }
    let mut files = Vec::new();
    let mut notes = Vec::new();
    for (id, owners) in by_id {
        if let (Some(id), [graded]) = (id, &owners[..]) {
            let name = Names::default().give(&graded.name).replace('_', "-");
            let path = format!("{name}_{id}_assignsubmission_file_feedback.html");
            files.push(File { path, contents: page(graded).into_bytes(), executable: false });
            continue;
        }
        let why = if id.is_some() { "another submission has its id" } else { "it has no id of Moodle" };
        notes.extend(
            owners.iter().map(|one| format!("{} has no page in the zip, because {why}.", plain::line(&one.name))),
        );
    }
    notes.push(
        "Upload the grades first. Then give this zip to Moodle under \"Upload multiple feedback files in a zip\"."
            .to_owned(),
    );
    Some(Feedback { zip: autograder::zip(&files), notes })
}
