//! Tells what was handed in from a report that an earlier run wrote beside it.
//!
//! A report may lie among the submissions: Classroom 50 wants its `result.json` in the student's repository. So not every
//! file there can be protected from being written over.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use intake::Limit;

use super::wanted::{ARCHIVES, OTHER_ARCHIVES, ending};
use crate::page_head::is_page;

/// A table that is larger than this is no report of ours.
pub(crate) const SCORES: Limit = Limit { what: "a table of scores", size_mib: 64 };

/// The usual extensions of reports. No source is looked for in such a file.
const REPORTS: [&str; 3] = [".csv", ".json", ".xml"];

/// Whether a file among the submissions is a student's or the platform's, and so must not be replaced by a report.
pub(crate) fn is_handed_in(file: &Path) -> bool {
    let name = file.file_name().unwrap_or_default().to_string_lossy().to_lowercase();
    let ends = |endings: &[&str]| ending(&name, endings).is_some();
    if ends(&[".rs"]) || ends(&ARCHIVES) || ends(&OTHER_ARCHIVES) || name.starts_with("submission_metadata.") {
        return true;
    }
    if name == "scores.csv" {
        // It is Classroom 50's only with this column. Instructors give the same name to their reports.
        let has_tags =
            |text: String| intake::plain_spaces(&text).to_lowercase().replace(' ', "_").contains("submission_tag");
        return spreadsheet::text::read(file, SCORES).ok().is_none_or(has_tags);
    }
    !ends(&REPORTS) && !begins_as_a_report(file)
}

/// Whether a file is empty, or begins as one of the formats does.
fn begins_as_a_report(file: &Path) -> bool {
    let mut start = Vec::new();
    if File::open(file).and_then(|file| file.take(512).read_to_end(&mut start)).is_err() {
        return false;
    }
    let start = String::from_utf8_lossy(&start);
    let is_grade_book =
        start.starts_with('\u{feff}') && start.lines().next().is_some_and(|head| head.contains([',', ';', '\t']));
    let is_known = ["name,score,max_score,", "<?xml ", "{"].iter().any(|known| start.starts_with(known));
    start.is_empty() || is_grade_book || is_known || is_page(&start)
}
