use report::{CheckResult, CheckStatus, Points};

use super::*;
use crate::tests::course;
use crate::work::{Verdict, VerdictRecord};

const HOMEWORK: &str =
    "title = \"Homework\"\n[[exercise]]\nid = \"second\"\npoints = 8\n[hidden]\nseeds = [710, 1234]\n";

fn homework() -> Assignment {
    Assignment::parse("hw.toml", HOMEWORK, &course()).expect("it is well-formed")
}

/// Everything holds, or nothing does.
fn result(holds: bool) -> ExerciseResult {
    let status = if holds { CheckStatus::Holds } else { CheckStatus::Violated };
    let set = homework().exercises.remove(0);
    let checks: Vec<CheckResult> = set.checks.iter().map(|check| CheckResult::new(&check.name, status, "")).collect();
    ExerciseResult {
        id: set.id,
        title: String::new(),
        status: ExerciseStatus::of(&checks),
        points: Points::default(),
        checks,
        stages: Vec::new(),
        compiler: String::new(),
        is_unreadable: false,
        notes: Vec::new(),
    }
}

fn whole(results: [bool; 3]) -> CompleteSubmission {
    let verdict = Verdict::new(Trust::Isolated, results.map(result).to_vec());
    let part =
        VerdictRecord { submission: "ada".to_owned(), exercise: "second".to_owned(), source: Source::Missing, verdict };
    CompleteSubmission {
        name: "ada".to_owned(),
        origin: None,
        notes: vec![Note::Other("a note".to_owned())],
        parts: vec![part],
    }
}

#[test]
fn a_hidden_seed_that_breaks_everything_takes_the_points_and_leaves_the_usual_results() {
    let score = |results| graded(&whole(results), &course(), &homework()).score;
    assert_eq!(score([true, true, true]), 8.0);
    assert_eq!(score([true, true, false]), 0.0);
    assert_eq!(score([false, true, true]), 0.0);
    let graded = graded(&whole([true, true, false]), &course(), &homework());
    assert_eq!(graded.hidden.iter().map(|hidden| hidden.number).collect::<Vec<_>>(), [1, 2]);
    assert_eq!(graded.chapters[0].exercises, [result(true)]);
    assert_eq!(graded.hidden[1].chapters[0].exercises, [result(false)]);
    assert_eq!((graded.max_score, graded.notes), (8.0, vec!["a note".to_owned()]));
}

#[test]
fn a_chapter_of_which_only_a_part_was_set_is_not_passed() {
    let chapters = chapters(&whole([true, true, true]), &course(), &homework(), 0);
    assert_eq!(chapters.len(), 1, "chapters of which nothing was set are left out");
    assert!(!chapters[0].passed);
}

#[test]
fn what_every_compiler_may_read_is_no_place_for_a_course() {
    let usr = PathBuf::from("/usr/src/course");
    let home = PathBuf::from("/home/ada/course");
    let message = check_not_exposed([Some(&home), Some(&usr), None]).expect_err("it is exposed").to_string();
    assert!(message.starts_with("/usr/src/course is in") && message.contains("Move the course"), "{message}");
    assert!(check_not_exposed([Some(&home), Some(&home), None]).is_ok());
}

#[test]
fn results_are_called_after_the_file_or_the_folder() {
    let here = Path::new(env!("CARGO_MANIFEST_DIR"));
    assert_eq!(name_of(&here.join("Cargo.toml")), "Cargo");
    assert_eq!(name_of(&here.join("src").join("..")), here.file_name().expect("it has a name").to_string_lossy());
}

#[test]
fn the_fingerprint_of_the_course_is_that_of_what_judges() {
    let mut files = Vec::new();
    let root = course::checkout::root().expect("tests run in a checkout");
    collect(&root.join("harness"), &mut files);
    let has = |path: &str| files.contains(&root.join(path));
    assert!(has("harness/engine/report/src/verdict.rs") && has("harness/Cargo.toml"));
    assert!(!files.iter().any(|path| path.components().any(|part| part.as_os_str() == "target")));
}

#[test]
fn the_fingerprint_covers_every_file_of_the_harness_but_docs_and_the_assets_of_pages() {
    let harness = testkit::root().join("harness");
    let mut covered = Vec::new();
    collect(&harness, &mut covered);
    let covered = std::collections::BTreeSet::from_iter(covered);
    let is_only_shown = |path: &str| [".md", ".css", ".js", ".html", ".snap"].iter().any(|end| path.ends_with(end));
    let decides = |path: &str| !is_only_shown(path) && !path.ends_with("/tests") && !path.contains("/.");
    let files = course::version::of_folder(&harness, decides).expect("the harness can be read");
    assert!(files.keys().any(|path| path.ends_with("released_runs.txt")));
    let missing = Vec::from_iter(files.keys().filter(|path| !covered.contains(&harness.join(path))));
    assert!(missing.is_empty(), "if these decide verdicts, add to SOURCE_EXTENSIONS: {missing:?}");
}

#[test]
fn a_run_is_not_resumed_after_the_points_of_a_check_have_changed() {
    let scratch = testkit::Scratch::new("fingerprint");
    let context = Context { root: scratch.0.clone(), course: course(), paint: system::Paint::plain() };
    let after = |path: &str, text: &str| {
        scratch.write(path, text);
        fingerprint(&context).expect("the folder can be read")
    };
    let before = after("harness/ch01/src/first/exercise.toml", "points = 1");
    assert_eq!(after(required::FILE, "optional = [\"first\"]"), before, "no verdict depends on what is required");
    assert_ne!(after("harness/ch01/src/first/exercise.toml", "points = 2"), before);
}
