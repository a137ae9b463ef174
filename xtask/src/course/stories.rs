//! Pages of failures: where they are kept, and that none outlives its failure.
//!
//! The grading program writes the pages, because only it has seen the run. This side says where, tells the learner, and
//! removes the pages of failures that no longer happen. By default only a learner's own work leaves pages: those of our
//! solutions or of somebody else's folder would be mistaken for the learner's.

use std::fs;
use std::path::{Path, PathBuf};

use report::Summary;

use crate::Context;
use crate::course::checkout;
use crate::course::progress::FOLDER;
use crate::course::source::Source;

/// The extensions of a story's files; the page comes first.
const ENDINGS: [&str; 5] = ["html", report::trail::ENDING, "jsonl", "shiviz.log", "trace.json"];

/// Where the stories of `source` are kept, if anywhere: in the folder that was asked for, or else with the learner's things.
pub fn folder(context: &Context, source: &Source, asked: Option<&Path>) -> Option<PathBuf> {
    match asked {
        // The grading program may be started elsewhere.
        Some(folder) => Some(std::path::absolute(folder).unwrap_or_else(|_| folder.to_owned())),
        None => (*source == Source::Exercises).then(|| context.root.join(FOLDER).join("stories")),
    }
}

/// Makes the paths of pages relative to the checkout.
pub fn name_pages(context: &Context, summary: &mut Summary) {
    checks(summary).for_each(|check| name_page(context, check));
}

/// Makes the path of one page relative to the checkout.
pub fn name_page(context: &Context, check: &mut report::CheckResult) {
    check.page = check.page.as_ref().map(|page| checkout::relative(&context.root, Path::new(page)));
}

/// Removes the stories of failures that this run did not find again.
pub fn remove_old(folder: &Path, summary: &Summary) {
    for exercise in summary.exercises() {
        for check in exercise.checks.iter().filter(|check| check.page.is_none()) {
            for ending in ENDINGS {
                let _ = fs::remove_file(folder.join(&exercise.id).join(format!("{}.{ending}", check.name)));
            }
            remove_drafts(&folder.join(&exercise.id), &check.name);
        }
        // Only if nothing is left in it.
        let _ = fs::remove_dir(folder.join(&exercise.id));
    }
}

/// A grading program that is ended after an earlier stage has failed may be writing `.CHECK.ENDING.PID.new`.
fn remove_drafts(folder: &Path, check: &str) {
    let prefix = format!(".{check}.");
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        if entry.file_name().to_str().is_some_and(|name| name.starts_with(&prefix) && name.ends_with(".new")) {
            let _ = fs::remove_file(entry.path());
        }
    }
}

fn checks(summary: &mut Summary) -> impl Iterator<Item = &mut report::CheckResult> {
    let exercises = summary.chapters.iter_mut().flat_map(|chapter| &mut chapter.exercises);
    exercises.flat_map(|exercise| &mut exercise.checks)
}

#[cfg(test)]
mod tests {
    use report::{ChapterResult, CheckResult, CheckStatus, ExerciseResult, ExerciseStatus, Points};
    use testkit::Scratch;

    use super::*;

    fn summary(checks: Vec<CheckResult>) -> Summary {
        let exercise = ExerciseResult {
            id: "first".to_owned(),
            title: String::new(),
            status: ExerciseStatus::of(&checks),
            points: Points::default(),
            checks,
            stages: Vec::new(),
            compiler: String::new(),
            is_unreadable: false,
            notes: Vec::new(),
        };
        let id = "ch01".to_owned();
        let title = String::new();
        Summary::new(vec![ChapterResult { id, title, passed: false, exercises: vec![exercise] }], 1)
    }

    fn files(scratch: &Scratch) -> Vec<String> {
        let entries = fs::read_dir(scratch.0.join("first")).map(|entries| entries.flatten().collect::<Vec<_>>());
        let mut names: Vec<String> =
            entries.unwrap_or_default().iter().map(|entry| entry.file_name().to_string_lossy().into_owned()).collect();
        names.sort();
        names
    }

    #[test]
    fn a_page_goes_when_its_failure_does_and_others_stay() {
        let scratch = Scratch::new("stories");
        for ending in ENDINGS {
            scratch.write(format!("first/mended.{ending}"), "old");
            scratch.write(format!("first/broken.{ending}"), "new");
            scratch.write(format!("first/not_asked_for.{ending}"), "old");
        }
        let broken = CheckResult { page: Some("x".into()), ..CheckResult::new("broken", CheckStatus::Violated, "") };
        let mended = CheckResult::new("mended", CheckStatus::Holds, "");
        remove_old(&scratch.0, &summary(vec![broken, mended.clone()]));
        let left = files(&scratch);
        assert_eq!(left.len(), 2 * ENDINGS.len(), "{left:?}");
        assert!(left.iter().all(|name| !name.starts_with("mended")), "{left:?}");
        let passes = ["broken", "not_asked_for"].map(|name| CheckResult { name: name.into(), ..mended.clone() });
        remove_old(&scratch.0, &summary(passes.to_vec()));
        assert!(!scratch.0.join("first").exists(), "an empty folder goes as well");
    }

    #[test]
    fn a_file_that_was_half_written_goes_with_its_story() {
        let scratch = Scratch::new("stories-draft");
        scratch.write("first/.p.html.4711.new", "half");
        remove_old(&scratch.0, &summary(vec![CheckResult::new("p", CheckStatus::Holds, "")]));
        assert!(!scratch.0.join("first").exists());
    }
}
