//! The parts of a chapter's page to which the commands lead, each as `lesson` takes it.
//!
//! An instructor's own chapter may lack any of them, and no command may name what `lesson` can't show.

use std::fs;
use std::path::Path;

use super::{Chapter, LESSONS, page};

/// The id of the section that has the chapter in brief.
pub const IN_BRIEF: &str = "in_brief";

/// The id of the section with its problems for pen and paper.
const PRACTICE: &str = "practice";

/// The whole page, such as `ch02`.
pub fn text(root: &Path, chapter: &Chapter) -> Option<String> {
    root.join(LESSONS).join(page(chapter, None)).is_file().then(|| chapter.id.clone())
}

/// What to read before the first exercise: `ch02/in_brief`, or else the whole page.
pub fn opening(root: &Path, chapter: &Chapter) -> Option<String> {
    section(root, chapter, IN_BRIEF).or_else(|| text(root, chapter))
}

/// `ch02/practice`.
pub fn practice(root: &Path, chapter: &Chapter) -> Option<String> {
    section(root, chapter, PRACTICE)
}

fn section(root: &Path, chapter: &Chapter, id: &str) -> Option<String> {
    let source = fs::read_to_string(root.join(LESSONS).join(page(chapter, None))).ok()?;
    let attribute = format!("{{#{id}}}");
    let is_its_heading = |line: &str| line.starts_with('#') && line.trim_end().ends_with(&attribute);
    source.lines().any(is_its_heading).then(|| format!("{}/{id}", chapter.id))
}
