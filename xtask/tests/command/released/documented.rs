//! The programs that the user docs of the last release show, read from git.
//!
//! Other tests compile today's text of each, so a released program is compiled only if its text differs. Solutions and
//! variants are left to `prove --released`, and a crate outside the course to `own_register/outside.rs`.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use author::prove::released;
use course::version::{self, File, Version};
use testkit::{Ran, recorded};

use crate::checkout::Checkout;
use crate::template::{follow_tutorial, hunks};

const LESSONS: &str = "lessons/src/";
const PROJECT_TEMPLATE: &str = "lessons/project/";
const EXERCISE_TEMPLATE: &str = "xtask/specimens/template/";
const OWN_CRATE: &str = "docs/your-own-crate.md";
const TUTORIAL: &str = "CONTRIBUTING.md";

/// A program of a release, ready for a copy of today's course.
struct Program {
    /// What a failure calls it.
    name: String,
    /// Whether today's course has the same text, which its own tests compile.
    is_unchanged: bool,
    /// What to write into the copy.
    files: Version,
    steps: Vec<Step>,
}

enum Step {
    /// `cargo build` with these arguments.
    Build(String),
    /// `cargo test` with these arguments, which has to run a test.
    Test(String),
    /// `cargo xtask check` of this exercise.
    Check(&'static str),
}

impl Program {
    /// An error is what the first step that failed has printed.
    fn run(&self, checkout: &Checkout) -> Result<(), String> {
        for (path, file) in &self.files {
            file.write(&checkout.root.join(path)).expect("the copy is writable");
        }
        self.steps.iter().try_for_each(|step| step.run(checkout)).map_err(|output| format!("{}:\n{output}", self.name))
    }
}

impl Step {
    fn run(&self, checkout: &Checkout) -> Result<(), String> {
        let cargo = |verb, args: &str| Ran::of(checkout.program(env!("CARGO"), &[verb]).args(args.split(' ')));
        let Ran { status, stdout, stderr, .. } = match self {
            Step::Build(args) => cargo("build", args),
            Step::Test(args) => cargo("test", args),
            Step::Check(id) => checkout.run(&["check", id]),
        };
        let has_run_no_test = matches!(self, Step::Test(_)) && !stdout.contains(" ... ok");
        if status != Some(0) || has_run_no_test { Err(stdout + &stderr) } else { Ok(()) }
    }
}

/// The files of the last release. The test is skipped unless git has it.
fn last_release() -> Version {
    let commit = released::COMMITS.last().expect("there is a release");
    let Ok(git) = released::find(testkit::root(), commit) else { testkit::skip_for_lack_of_history() };
    version::of_commit(git, commit).expect("git can read it")
}

fn is_as_today(release: &Version, path: &str) -> bool {
    File::read(&testkit::root().join(path)).is_ok_and(|today| today.is(&release[path]))
}

fn todays_page(path: &str) -> String {
    recorded::text(&testkit::root().join(path)).replace("\r\n", "\n")
}

fn paths_below<'a>(release: &'a Version, folder: &'a str) -> impl Iterator<Item = &'a String> {
    release.keys().filter(move |path| path.starts_with(folder))
}

/// The folder of a chapter's crate and the chapter's id, from a path such as `solutions/ch02-clocks/tests/a.rs`.
fn chapter_of(path: &str) -> (&str, &str) {
    let dir = path.split('/').nth(1).expect("it is in the folder of a chapter");
    (dir, dir.split_once('-').expect("the folder begins with the chapter's id").0)
}

/// The stubs, as a program for each chapter.
fn stubs(release: &Version) -> Vec<Program> {
    let mut chapters = BTreeMap::new();
    for places in version::exercises(release).values() {
        let (_, chapter) = chapter_of(&places.work);
        let program = chapters.entry(chapter.to_owned()).or_insert_with(|| Program {
            name: format!("the stubs of {chapter}"),
            is_unchanged: true,
            files: Version::new(),
            steps: vec![Step::Build(format!("-p {chapter}-exercises --lib"))],
        });
        program.is_unchanged &= is_as_today(release, &places.stub);
        program.files.insert(places.work.clone(), release[&places.stub].clone());
    }
    chapters.into_values().collect()
}

/// The code of the lessons that this test includes.
fn lesson_code_in<'a>(release: &'a Version, test: &str) -> Vec<&'a String> {
    let text = release[test].text();
    let is_included = |path: &&String| text.contains(&format!("/src/{}\"", &path[LESSONS.len()..]));
    paths_below(release, LESSONS).filter(|path| path.ends_with(".rs")).filter(is_included).collect()
}

/// The code of the lessons, as a program for each test of the solutions that includes some.
fn lessons(release: &Version) -> Vec<Program> {
    let mut programs = Vec::new();
    for test in paths_below(release, "solutions/ch") {
        let Some(name) = test.split_once("/tests/").and_then(|(_, file)| file.strip_suffix(".rs")) else { continue };
        let mut paths = lesson_code_in(release, test);
        if paths.is_empty() {
            continue;
        }
        paths.push(test);
        let is_unchanged = paths.iter().all(|path| is_as_today(release, path));
        // A lesson's test may name the messages of the solution that it was written for.
        let (dir, chapter) = chapter_of(test);
        let sources = format!("solutions/{dir}/src/");
        let text = release[test].text();
        let is_used = |path: &&String| {
            let id = path.strip_prefix(&sources).and_then(|file| file.strip_suffix(".rs"));
            id.is_some_and(|id| text.contains(&format!("_solutions::{id}::")))
        };
        paths.extend(release.keys().filter(is_used));
        programs.push(Program {
            name: test.clone(),
            is_unchanged,
            files: paths.into_iter().map(|path| (path.clone(), release[path].clone())).collect(),
            steps: vec![Step::Test(format!("-p {chapter}-solutions --test {name}"))],
        });
    }
    programs
}

/// What `project` has made from its template, and the further systems of the lesson as its tests.
fn project(release: &Version) -> Program {
    const NAME: &str = "released_project";
    let mut is_unchanged = true;
    let mut files = Version::new();
    for path in paths_below(release, PROJECT_TEMPLATE) {
        // A project's tests are further from the lessons than those of the template.
        let text = release[path].text().replace("\"../../src/", "\"../../../lessons/src/");
        let place = path.replacen(PROJECT_TEMPLATE, &format!("projects/{NAME}/"), 1);
        files.insert(place, File::new(text.replace("project_template", NAME)));
        is_unchanged &= is_as_today(release, path);
        for code in lesson_code_in(release, path) {
            files.insert(code.clone(), release[code].clone());
            is_unchanged &= is_as_today(release, code);
        }
    }
    // The features are those of `play` and `run`.
    let steps = vec![Step::Test(format!("-p {NAME}")), Step::Build(format!("-p {NAME} --all-features"))];
    Program { name: "a project".to_owned(), is_unchanged, files, steps }
}

/// The manual's solution of `lamport_clock` with the clock of another crate.
fn own_crate(release: &Version) -> Program {
    const ID: &str = "lamport_clock";
    let page = release[OWN_CRATE].text();
    let (_, rest) = page.split_once("```rust\n").expect("the page has a program");
    let (code, _) = rest.split_once("```").expect("the program ends");
    Program {
        name: OWN_CRATE.to_owned(),
        is_unchanged: todays_page(OWN_CRATE).contains(&format!("```rust\n{code}```")),
        files: Version::from([(version::exercises(release)[ID].work.clone(), File::new(code))]),
        steps: vec![Step::Check(ID)],
    }
}

fn programs(release: &Version) -> Vec<Program> {
    stubs(release).into_iter().chain(lessons(release)).chain([project(release), own_crate(release)]).collect()
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn the_programs_in_the_last_releases_docs_compile_and_pass() {
    let release = last_release();
    let programs = programs(&release);
    let covered = BTreeSet::from_iter(programs.iter().flat_map(|program| program.files.keys()));
    let code = paths_below(&release, LESSONS).chain(paths_below(&release, "exercises/"));
    let is_shown = |path: &&String| path.ends_with(".rs") && !path.ends_with("/lib.rs") && !path.contains("/tests/");
    let left_out = Vec::from_iter(code.filter(is_shown).filter(|path| !covered.contains(path)));
    assert!(left_out.is_empty(), "no program has {left_out:?}");

    let checkout = Checkout::fresh();
    let changed = programs.iter().filter(|program| !program.is_unchanged);
    let failures = Vec::from_iter(changed.filter_map(|program| program.run(&checkout).err()));
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
#[ignore = "push tier: compiles a copy of the course"]
fn a_released_program_whose_text_differs_from_todays_is_compiled() {
    const ERROR: &str = "this is the released text";
    let release = last_release();
    // Each is a program, one of its files, and the text before which a line is added.
    let edits = [
        ("the stubs of ch02", "harness/ch02/src/lamport_clock/stub.rs", "\nuse "),
        ("solutions/ch02-time-and-clocks/tests/lesson.rs", "lessons/src/testing/lamport_clock.rs", "#[test]"),
        ("a project", "lessons/project/play-and-run/run.rs", "\nfn main"),
        (OWN_CRATE, OWN_CRATE, "\nuse "),
    ];
    let checkout = Checkout::fresh();
    for (name, path, place) in edits {
        let run_with = |line: &str| {
            let mut edited = release.clone();
            let text = release[path].text().replacen(place, &format!("\n{line}\n{place}"), 1);
            edited.insert(path.to_owned(), File::new(text));
            let program = programs(&edited).into_iter().find(|it| it.name == name).expect("it is a program");
            assert!(!program.is_unchanged, "{name}");
            program.run(&checkout)
        };
        let failure = run_with(&format!("compile_error!(\"{ERROR}\");")).expect_err(name);
        assert!(failure.contains(ERROR), "{failure}");
        run_with("// A comment.").unwrap_or_else(|failure| panic!("{failure}"));
    }
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn the_last_releases_template_is_as_todays_or_is_proved_after_its_tutorial() {
    let release = last_release();
    let tutorial = hunks(&release[TUTORIAL].text());
    let template = Vec::from_iter(paths_below(&release, EXERCISE_TEMPLATE));
    assert!(!tutorial.is_empty() && !template.is_empty(), "the release has a tutorial and a template");
    let is_unchanged =
        tutorial == hunks(&todays_page(TUTORIAL)) && template.iter().all(|path| is_as_today(&release, path));
    if !is_unchanged {
        let checkout = Checkout::apart();
        fs::remove_dir_all(checkout.root.join(EXERCISE_TEMPLATE)).expect("the copy is ours");
        for path in template {
            release[path].write(&checkout.root.join(path)).expect("the copy is writable");
        }
        checkout.run(&["new", "my_counter", "--chapter", "ch03"]).exits(0);
        follow_tutorial(&checkout, tutorial);
    }
}
