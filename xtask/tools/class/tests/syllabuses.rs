//! The syllabuses: our solutions earn full marks with every assignment file, and the chapters pass as the page says.
//!
//! The tests `graded::…` run the real command, and are slow, so they are ignored and belong to the full tier.
//! `-- --ignored six-weeks/week-01` runs one of them.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};
use std::sync::{Arc, Mutex, PoisonError};

use class::assignment::Assignment;
use class::model::{ClassReport, Trust};
use course::checkout::relative;
use course::{Course, SYLLABUSES, exercise_dir, required};
use libtest_mimic::{Arguments, Trial};

const RELEASED: &str = include_str!("../../../tests/released/names/6fc8994c/exercises.txt");

/// An instructor's own syllabus may set what it likes, and its page may say what it likes.
const OURS: [&str; 3] = ["alone", "six-weeks", "thirteen-weeks"];

fn main() -> ExitCode {
    // One run at a time: each uses all cores, and they share folders of results.
    let results = Arc::new(Mutex::new(tempfile::tempdir().expect("a temporary folder")));
    let mut trials = Vec::new();
    let syllabuses: Vec<PathBuf> = inside(&root().join(SYLLABUSES)).filter(|path| path.is_dir()).collect();
    let name = |path: &Path| relative(&root().join(SYLLABUSES), &path.with_extension(""));
    for syllabus in syllabuses {
        for week in weeks(&syllabus) {
            let results = Arc::clone(&results);
            let title = format!("graded::{}_has_full_marks", name(&week));
            let test = move || earns_full_marks(&week, results.lock().unwrap_or_else(PoisonError::into_inner).path());
            trials.push(trial(title, test).with_ignored_flag(true));
        }
        trials.push(trial(format!("{}_hides_nothing", name(&syllabus)), move || hides_nothing(&syllabus)));
    }
    for name in OURS {
        let test = move || sets_what_it_requires(&root().join(SYLLABUSES).join(name));
        trials.push(trial(format!("{name}_sets_what_it_requires"), test));
    }
    libtest_mimic::run(&Arguments::from_args(), trials).exit_code()
}

/// A test that panics when it fails.
fn trial(name: String, test: impl FnOnce() + Send + 'static) -> Trial {
    Trial::test(name, move || {
        test();
        Ok(())
    })
}

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(3).expect("this crate is in the course")
}

fn inside(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    let entries = fs::read_dir(folder).expect("a folder of the course").flatten();
    entries.map(|entry| entry.path()).collect::<BTreeSet<_>>().into_iter()
}

/// The assignment files of a syllabus.
fn weeks(syllabus: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    inside(syllabus).filter(|path| !path.ends_with("required.toml") && !path.ends_with("guide.toml"))
}

fn assignment(week: &Path, course: &Course) -> Assignment {
    Assignment::load(week, course).unwrap_or_else(|failure| panic!("{failure}"))
}

/// Assignments with the same fingerprint resume each other's results. So an exercise is graded once for all syllabuses,
/// and again only where it stands beside a part of another.
fn earns_full_marks(week: &Path, results: &Path) {
    if !cfg!(target_os = "linux") {
        testkit::skip("the jail", "use Linux");
    }
    let assignment = assignment(week, &Course::load(root()).expect("the course can be read"));
    let mut grade = Command::new(env!("CARGO_BIN_EXE_class"));
    grade.current_dir(root()).stdin(Stdio::null()).args(["--one", "solutions", "--json", "--resume"]);
    grade.arg("--assignment").arg(week).arg("--out").arg(results.join(assignment.fingerprint()));
    let output = grade.output().expect("it was built for this test");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let report: ClassReport = serde_json::from_slice(&output.stdout).expect("it is faultlines/grade/v1");
    let [ours] = &report.submissions[..] else { panic!("not graded: {:?}", report.not_graded) };
    let earned: Vec<_> = ours.marks.iter().map(|mark| (&mark.exercise, mark.score)).collect();
    let possible: Vec<_> = assignment.exercises.iter().map(|set| (&set.id, set.points)).collect();
    assert_eq!((earned, ours.trust), (possible, Trust::Isolated));
}

/// The course as it is with the choice of this syllabus, if it has one.
fn chosen(syllabus: &Path) -> Course {
    let course = Course::without_choice(root()).expect("it can be read").for_a_class();
    let copy = tempfile::tempdir().expect("a folder");
    let Ok(choice) = fs::read(syllabus.join("required.toml")) else { return course };
    let rooms =
        course.chapters.iter().flat_map(|chapter| chapter.exercises.iter().map(|it| exercise_dir(&chapter.id, &it.id)));
    for path in rooms.map(|room| room.join("exercise.toml")).chain(["course.toml".into()]) {
        let to = copy.path().join(&path);
        fs::create_dir_all(to.with_file_name("")).and_then(|()| fs::copy(root().join(path), to)).expect("it is ours");
    }
    fs::write(copy.path().join(required::FILE), choice).expect("it is ours");
    Course::load(copy.path()).unwrap_or_else(|error| panic!("{error}"))
}

fn hides_nothing(syllabus: &Path) {
    let course = chosen(syllabus);
    for week in weeks(syllabus) {
        assert!(assignment(&week, &course).hidden.seeds.is_empty(), "students get {}", week.display());
    }
}

fn sets_what_it_requires(syllabus: &Path) {
    let mut course = chosen(syllabus);
    // For each exercise that is set: whether it is whole in the end.
    let mut is_whole = BTreeMap::new();
    for week in weeks(syllabus).filter(|week| !relative(syllabus, week).starts_with("optional-")) {
        let exercises = assignment(&week, &course).exercises;
        is_whole.extend(exercises.into_iter().map(|set| (set.id, set.up_to.is_none())));
    }
    // Our syllabuses know nothing of an instructor's own exercises.
    let is_known = |id: &String| is_whole.contains_key(id) || RELEASED.lines().any(|line| line.starts_with(id));
    course.chapters.iter_mut().for_each(|chapter| chapter.exercises.retain(|exercise| is_known(&exercise.id)));
    course.chapters.retain(|chapter| !chapter.exercises.is_empty());
    for chapter in course.chapters.iter().filter(|it| it.exercises.iter().any(|it| is_whole.contains_key(&it.id))) {
        for exercise in chapter.exercises.iter().filter(|exercise| !exercise.warm_up) {
            assert_eq!(
                is_whole.contains_key(&exercise.id),
                chapter.requires(exercise),
                "set, and required: {}",
                exercise.id
            );
        }
    }
    let passed = course.chapters.iter().filter(|chapter| chapter.passes(|id| is_whole.get(id) == Some(&true))).count();
    let last_line = format!("`{passed} of {} chapters passed`", course.chapters.len());
    let page = fs::read_to_string(syllabus.with_extension("md")).expect("a syllabus has a page");
    assert!(page.contains(&last_line), "the page does not say {last_line}");
}
