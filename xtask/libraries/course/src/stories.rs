//! Pages of failures: where they are kept, and that none outlives its failure.
//!
//! The grading program writes the pages, because only it has seen the run. This side says where, tells the learner, and
//! removes old ones. By default only a learner's own work leaves pages: those of our solutions or of somebody else's
//! folder would be mistaken for the learner's.
//!
//! A story is true of one version of the code, so its stamp ends with the [`fingerprint`] of that version. Before a command
//! compiles an exercise, it [removes the stories of all other versions](remove_outdated). So it doesn't matter how far the
//! command gets, or which checks it runs.

use std::path::{Path, PathBuf};
use std::{fs, io};

use report::Summary;
use report::trail::{self, STAMP_ENDING};
use system::files;

use crate::progress::{self, FOLDER};
use crate::source::{Source, Unit};
use crate::{Context, checkout};

/// The extensions of a story's files, in the order in which they are written.
const ENDINGS: [&str; 6] = [STAMP_ENDING, trail::ENDING, "jsonl", "shiviz.log", "trace.json", "html"];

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

/// The [fingerprint](progress::fingerprint) of an exercise whose code is in these units.
pub fn fingerprint(units: &[Unit]) -> String {
    units.iter().filter_map(|unit| Some(progress::fingerprint(unit.file.parent()?, &unit.name))).collect()
}

/// Removes the stories of an exercise that are not of the code with this fingerprint.
pub fn remove_outdated(context: &Context, folder: &Path, id: &str, fingerprint: &str) {
    let is_ours = folder.starts_with(context.root.join(FOLDER));
    let folder = folder.join(id);
    let mut names = stamped_in(&folder);
    // Earlier releases wrote no stamps.
    if is_ours && let Some((_, exercise)) = context.course.exercise(id) {
        let checks = exercise.checks.iter().map(|check| check.name.clone());
        names.extend(checks.filter(|name| folder.join(format!("{name}.html")).exists()));
    }
    for name in names {
        if !fs::read_to_string(folder.join(format!("{name}.{STAMP_ENDING}")))
            .is_ok_and(|stamp| stamp.ends_with(fingerprint))
        {
            remove(&folder, &name);
        }
    }
}

/// Removes the stories of failures that this run did not find again. That can happen to the same code after an update of
/// the course, or when a kept play is deleted.
pub fn remove_old(folder: &Path, summary: &Summary) {
    for exercise in summary.exercises() {
        let folder = folder.join(&exercise.id);
        let is_gone = |name: &String| exercise.checks.iter().any(|check| check.name == *name && check.page.is_none());
        stamped_in(&folder).into_iter().filter(is_gone).for_each(|name| remove(&folder, &name));
        // Only if nothing is left in it.
        let _ = fs::remove_dir(folder);
    }
}

/// Copies the story with this page into `folder`, in place of the one of that name. Returns the path of the new page.
///
/// # Errors
/// Any error of the file system. The folder then has no story of that name.
pub fn copy(page: &Path, folder: &Path, id: &str) -> io::Result<PathBuf> {
    let folder = folder.join(id);
    let name = page.file_stem().unwrap_or_default().to_string_lossy();
    let new_page = folder.join(format!("{name}.html"));
    let copied = ENDINGS.iter().try_for_each(|ending| match fs::read(page.with_extension(ending)) {
        Ok(bytes) => files::write_atomically(&new_page.with_extension(ending), &bytes),
        Err(error) if error.kind() == io::ErrorKind::NotFound => {
            let _ = fs::remove_file(new_page.with_extension(ending));
            Ok(())
        }
        Err(error) => Err(error),
    });
    copied.inspect_err(|_| remove(&folder, &name)).map(|()| new_page)
}

/// The names of the files in a folder.
fn names_in(folder: &Path) -> impl Iterator<Item = String> {
    fs::read_dir(folder).into_iter().flatten().flatten().filter_map(|entry| entry.file_name().into_string().ok())
}

/// The names of the stories in a folder. Only a stamp marks one, because a user may keep any other file there.
fn stamped_in(folder: &Path) -> Vec<String> {
    names_in(folder).filter_map(|file| Some(file.strip_suffix(STAMP_ENDING)?.strip_suffix('.')?.to_owned())).collect()
}

fn remove(folder: &Path, name: &str) {
    // A grading program that was ended may have been writing `.NAME.ENDING.PID.new`.
    let drafts = names_in(folder).filter(|file| file.starts_with(&format!(".{name}.")) && file.ends_with(".new"));
    // The stamp goes last, so that the next command finds what an interrupted one has left.
    for file in drafts.chain(ENDINGS.iter().rev().map(|ending| format!("{name}.{ending}"))) {
        let _ = fs::remove_file(folder.join(file));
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
        for name in ["mended", "broken", "not_asked_for"] {
            write_story(&scratch, &format!("first/{name}"), "v1");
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
        scratch.write("first/p.stamp.js", "v1");
        scratch.write("first/.p.html.4711.new", "half");
        remove_old(&scratch.0, &summary(vec![CheckResult::new("p", CheckStatus::Holds, "")]));
        assert!(!scratch.0.join("first").exists());
    }

    #[test]
    fn the_stories_of_other_code_go_and_the_files_of_a_user_stay() {
        let context = Context::load().unwrap();
        let scratch = Scratch::new("stories-outdated");
        write_story(&scratch, "first/old", "v1");
        write_story(&scratch, "first/new", "v2");
        write_story(&scratch, "second/old", "v1");
        let own = ["notes.html", "old.txt"];
        own.iter().for_each(|name| scratch.write(format!("first/{name}"), "mine"));
        remove_outdated(&context, &scratch.0, "first", "v2");
        let (new, others): (Vec<_>, Vec<_>) = files(&scratch).into_iter().partition(|name| name.starts_with("new."));
        assert_eq!(new.len(), ENDINGS.len());
        assert_eq!(others, own);
        assert_eq!(scratch.names("second").len(), ENDINGS.len());
    }

    #[test]
    fn the_page_of_an_earlier_release_goes_and_a_copy_of_it_stays() {
        let scratch = Scratch::new("stories-released");
        let context = Context { root: scratch.0.clone(), ..Context::load().unwrap() };
        let check = &context.course.exercise("raft").unwrap().1.checks[0].name;
        for name in [check, "for_my_tutor"] {
            scratch.write(format!(".faultlines/stories/raft/{name}.html"), "a page without a stamp");
        }
        remove_outdated(&context, &folder(&context, &Source::Exercises, None).unwrap(), "raft", "v1");
        assert_eq!(scratch.names(".faultlines/stories/raft"), ["for_my_tutor.html"]);
    }

    #[test]
    fn a_copy_replaces_all_files_of_a_story() {
        let scratch = Scratch::new("stories-copy");
        write_story(&scratch, "first/p", "v1");
        let copied = ["p.html", "p.stamp.js", "p.steps.json"];
        copied.iter().for_each(|name| scratch.write(format!("elsewhere/{name}"), "v2"));
        assert_eq!(copy(&scratch.path("elsewhere/p.html"), &scratch.0, "first").unwrap(), scratch.path("first/p.html"));
        assert_eq!(files(&scratch), copied);
        assert!(copied.iter().all(|name| scratch.read(format!("first/{name}")) == "v2"));
    }

    fn write_story(scratch: &Scratch, stem: &str, fingerprint: &str) {
        ENDINGS.iter().for_each(|ending| scratch.write(format!("{stem}.{ending}"), fingerprint));
    }
}
