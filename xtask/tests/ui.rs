//! The commands round the check, on the built binary and a small course of their own.

use std::fs;
use std::ops::Deref;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use testkit::{Ran, Scratch};

/// The small course, and a chapter that is not written yet.
const COURSE: &str = concat!(
    include_str!("small_course.toml"),
    r#"
[[chapter]]
id = "ch02"
title = "Two"
dir = "ch02-two"
"#
);

const SOLUTION: &str = "\
pub fn answer() -> u32 {
    // learner: begin
    6 * 7
    // learner: | todo!()
    // learner: end
}
";
const STUB: &str = "pub fn answer() -> u32 {\n    todo!()\n}\n";
const MINE: &str = "pub fn answer() -> u32 {\n    42\n}\n";

/// A checkout of the small course, removed at the end.
struct SmallCourse(Scratch);

impl Deref for SmallCourse {
    type Target = Scratch;

    fn deref(&self) -> &Scratch {
        &self.0
    }
}

impl SmallCourse {
    fn new() -> Self {
        let checkout = SmallCourse(Scratch::new("ui"));
        checkout.write("course.toml", COURSE);
        for id in ["first", "second"] {
            checkout.write(format!("solutions/ch01-one/src/{id}.rs"), SOLUTION);
            checkout.write(format!("harness/ch01/src/{id}/stub.rs"), STUB);
            checkout.write(format!("exercises/ch01-one/src/{id}.rs"), STUB);
        }
        for package in ["harness/ch01", "solutions/ch01-one", "exercises/ch01-one"] {
            for file in ["Cargo.toml", "src/lib.rs"] {
                checkout.write(format!("{package}/{file}"), "# exercises: begin\n# exercises: end\n");
            }
        }
        checkout
    }

    fn first(&self) -> PathBuf {
        self.path("exercises/ch01-one/src/first.rs")
    }

    /// As if `check` had found that `first` passes.
    fn passed(&self) {
        let source = course::progress::fingerprint(&self.path("exercises/ch01-one/src"), "first");
        let last = format!(
            r#"{{"status":"passed","points":{{"earned":3,"possible":3}},"checked_at_s":1,"source":"{source}"}}"#
        );
        let exercises = format!(r#"{{"first":{{"last":{last},"hints":0}}}}"#);
        let json = format!(r#"{{"schema":"{}","exercises":{exercises}}}"#, course::progress::SCHEMA);
        self.write(".faultlines/progress.json", json);
    }

    fn run(&self, args: &[&str]) -> Ran {
        let mut command = Command::new(env!("CARGO_BIN_EXE_xtask"));
        command
            .args(args)
            .current_dir(self.path(""))
            .stdin(Stdio::null())
            .env_remove("NO_COLOR")
            .env_remove("CLICOLOR_FORCE");
        Ran::of(&mut command)
    }

    fn kept(&self) -> Vec<PathBuf> {
        let Ok(entries) = fs::read_dir(self.path(".faultlines/kept")) else { return Vec::new() };
        entries.map(|entry| entry.expect("the folder can be read").path()).collect()
    }
}

fn read(path: &Path) -> String {
    fs::read_to_string(path).expect("the file is there")
}

#[test]
fn list_shows_states_points_and_the_bar_without_colour_in_a_pipe() {
    let checkout = SmallCourse::new();
    checkout.passed();
    let ran = checkout.run(&["list"]).exits(0);
    ran.says("passed").says("3/3").says("not started").says("not written").says("[--] 0 of 2 chapters");
    assert!(!ran.stdout.contains('\u{1b}'), "{:?}", ran.stdout);
    assert!(ran.stdout.lines().all(|line| line.chars().count() <= 80), "{}", ran.stdout);
}

/// With a syllabus `term` that has `second` before `first`.
fn with_a_syllabus() -> SmallCourse {
    let checkout = SmallCourse::new();
    checkout.write("docs/syllabuses/term.md", "# A term\n");
    checkout.write("docs/syllabuses/term/week-1.toml", "title = 'Week 1: Early'\nexercise = [{ id = 'second' }]");
    checkout.write("docs/syllabuses/term/week-2.toml", "exercise = [{ id = 'first' }]");
    checkout
}

#[test]
fn a_syllabus_is_chosen_shown_and_dropped_and_the_commands_follow_it() {
    let checkout = with_a_syllabus();
    let outputs = || {
        [&["check"][..], &["list", "--state", "not_started"], &["check", "--json"]]
            .map(|args| checkout.run(args).stdout)
    };
    let before = outputs();
    checkout.run(&["syllabus"]).exits(0).says("No syllabus is chosen").says("term  A term: 2 exercises in 2 weeks");
    checkout.run(&["syllabus", "term"]).exits(0).says("Begin with second");
    checkout.run(&["syllabus"]).exits(0).says("You follow the syllabus `term`.").says("* term");
    let [check, by_state, json] = outputs();
    assert!(check.ends_with("A term: week 1 of 2; 0 of 2 stages passed\n0 of 2 chapters passed\n"), "{check}");
    assert!(check.contains("src/second.rs") && !check.contains("first"), "{check}");
    assert_eq!([by_state, json], before[1..], "scripts get what they always did");
    checkout.run(&["hint"]).exits(0).says("second: hint 1");
    checkout.run(&["list"]).exits(0).says("week 1").says("Early").says("you are here");
    checkout.run(&["list", "--all"]).exits(0).says("ch01");

    checkout.run(&["syllabus", "tern"]).exits(2).warns("There are: term.");
    checkout.run(&["syllabus", "term", "--week", "3"]).exits(2).warns("`term` has no week 3");
    checkout.run(&["hint"]).exits(0).says("second: hint 2");
    checkout.run(&["syllabus", "term", "--week", "2"]).exits(0).says("Begin with first");
    checkout.run(&["syllabus", "--drop"]).exits(0);
    assert_eq!(outputs(), before);
    checkout.run(&["hint", "second"]).exits(0).says("second: hint 3");
}

#[test]
fn a_syllabus_that_has_gone_stops_no_command() {
    let checkout = with_a_syllabus();
    checkout.run(&["syllabus", "term"]).exits(0);
    fs::remove_dir_all(checkout.path("docs")).unwrap();
    checkout.run(&["check"]).exits(1).warns("can't be followed").says("src/first.rs");
    checkout.run(&["hint"]).exits(0).warns("can't be followed").says("first: hint 1");
    assert_eq!(checkout.run(&["syllabus", "--drop"]).exits(0).stderr, "");
}

#[test]
fn list_marks_what_was_edited_since_its_check() {
    let checkout = SmallCourse::new();
    checkout.passed();
    checkout.write("exercises/ch01-one/src/first.rs", MINE);
    checkout.run(&["list"]).exits(0).says("changed since");
}

#[test]
fn list_filters_by_state_and_knows_no_others() {
    let checkout = SmallCourse::new();
    checkout.passed();
    let ran = checkout.run(&["list", "--state", "not_started"]).exits(0);
    ran.says("second");
    assert!(!ran.stdout.contains("first"), "{}", ran.stdout);
    checkout.run(&["list", "--state", "failed"]).exits(0).says("Nothing is failed.");
    checkout.run(&["list", "--state", "done"]).exits(2).warns("not_written");
}

#[test]
fn a_hint_is_one_more_each_time_across_runs() {
    let checkout = SmallCourse::new();
    checkout.run(&["hint", "first"]).exits(0).says("hint 1 of 3").says("a nudge");
    checkout.run(&["hint", "first"]).exits(0).says("hint 2 of 3").says("a push");
    checkout.run(&["hint", "second"]).exits(0).says("hint 1 of 3");
    checkout.run(&["hint", "first"]).exits(0).says("hint 3 of 3");
    checkout.run(&["hint", "first"]).exits(0).says("a nudge").says("nearly the answer").says("solution first");
}

#[test]
fn a_hint_without_a_name_is_for_the_first_that_does_not_pass() {
    let checkout = SmallCourse::new();
    checkout.run(&["hint"]).exits(0).says("first: hint 1 of 3");
    checkout.passed();
    checkout.run(&["hint"]).exits(0).says("second: hint 1 of 3");
    checkout.run(&["hint", "frist"]).exits(2).warns("Did you mean first?");
}

#[test]
fn reset_keeps_the_file_and_says_how_to_get_it_back() {
    let checkout = SmallCourse::new();
    checkout.write("exercises/ch01-one/src/first.rs", MINE);
    checkout.write("exercises/ch01-one/src/first/part.rs", "// mine too");
    let ran = checkout.run(&["reset", "first"]).exits(0);
    ran.says("What you had is kept in .faultlines/kept/first-20").says("exercises/ch01-one/src/first/part.rs");
    assert_eq!(read(&checkout.first()), STUB);
    let [kept] = &checkout.kept()[..] else { panic!("one file is kept: {:?}", checkout.kept()) };
    assert_eq!(read(kept), MINE);
    assert!(checkout.path("exercises/ch01-one/src/first/part.rs").exists());
}

#[test]
fn two_resets_in_one_second_keep_two_files() {
    let checkout = SmallCourse::new();
    for text in ["one", "two", "three"] {
        checkout.write("exercises/ch01-one/src/first.rs", text);
        checkout.run(&["reset", "first"]).exits(0);
    }
    let mut texts: Vec<String> = checkout.kept().iter().map(|path| read(path)).collect();
    texts.sort();
    assert_eq!(texts, ["one", "three", "two"]);
}

#[test]
fn reset_of_a_stub_or_of_nothing_keeps_nothing() {
    let checkout = SmallCourse::new();
    checkout.run(&["reset", "first"]).exits(0).says("is already the original stub");
    fs::remove_file(checkout.first()).expect("it was written");
    checkout.run(&["reset", "first"]).exits(0).says("was missing");
    assert_eq!(read(&checkout.first()), STUB);
    assert!(checkout.kept().is_empty());
}

#[test]
fn reset_keeps_even_what_is_not_text() {
    let checkout = SmallCourse::new();
    checkout.write("exercises/ch01-one/src/first.rs", b"\xff\xfe");
    checkout.run(&["reset", "first"]).exits(0);
    assert_eq!(fs::read(&checkout.kept()[0]).expect("it is kept"), b"\xff\xfe");
}

#[test]
fn the_solution_waits_for_a_pass_or_to_be_asked_twice() {
    let checkout = SmallCourse::new();
    checkout.write("exercises/ch01-one/src/first.rs", MINE);
    checkout.run(&["solution", "first"]).exits(1).says("does not pass yet");
    checkout.run(&["solution", "first", "--anyway"]).exits(0).says("+     6 * 7").says("-     42");
    checkout.passed();
    let ran = checkout.run(&["solution", "first"]).exits(0);
    ran.says("+     6 * 7");
    assert!(!ran.stdout.contains("learner:"), "{}", ran.stdout);
    checkout.write("exercises/ch01-one/src/first.rs", STUB);
    checkout.run(&["solution", "first"]).exits(1).says("you have changed it since");
}

const FIRST_STAGE: &str = "pub fn answer() -> u32 {\n    6\n}\n";

/// With two stages in `first`, of which the learner's code has passed none.
fn with_stages() -> SmallCourse {
    let checkout = with_a_syllabus();
    let whole =
        "hints = [\"a nudge\", \"a push\", \"nearly the answer\"]\nchecks = [{ name = \"it_works\", points = 3 }]";
    let staged = "checks = [{ name = 'it_is_six', points = 1, stage = 'six' }, { name = 'it_works', points = 2, stage = 'seven' }]\n\
        stage = [{ name = 'six', title = 'Six', hints = ['take six'] }, { name = 'seven', title = 'Seven', hints = ['multiply'] }]";
    checkout.write("course.toml", COURSE.replace(whole, staged));
    checkout.write("harness/ch01/src/first/specimens/stages/six.rs", FIRST_STAGE);
    checkout.write("exercises/ch01-one/src/first.rs", MINE);
    checkout
}

#[test]
fn the_solution_of_a_stage_goes_no_further_and_can_be_taken() {
    let checkout = with_stages();
    checkout.run(&["solution", "first"]).exits(1).says("cargo xtask solution first/six --anyway");
    checkout.run(&["solution", "first/six", "--take"]).exits(1).says("cargo xtask solution first/six --anyway --take");
    let shown = checkout.run(&["solution", "first/six", "--anyway"]).exits(0).stdout;
    assert!(shown.contains("+     6\n") && shown.contains("-     42") && !shown.contains("* 7"), "{shown}");
    checkout.run(&["solution", "first/seven", "--anyway"]).exits(0).says("+     6 * 7");
    assert_eq!(read(&checkout.first()), MINE);

    checkout.run(&["solution", "first/six", "--anyway", "--take"]).exits(0).says("is kept in .faultlines");
    assert_eq!([read(&checkout.first()), read(&checkout.kept()[0])], [FIRST_STAGE, MINE]);
    checkout.run(&["list"]).exits(0).says("Stages taken from our solution: first/six\n");
    checkout.run(&["reset", "first"]).exits(0);
    assert!(!checkout.run(&["list"]).stdout.contains("taken"));
}

#[test]
fn the_last_hint_offers_a_way_on_unless_there_are_no_solutions() {
    let checkout = with_stages();
    checkout.run(&["hint", "first"]).exits(0).says("solution first/six --anyway --take").says("press n");
    checkout.run(&["syllabus", "term"]).exits(0);
    assert!(!checkout.run(&["hint", "second"]).stdout.contains("solution"));
    checkout.run(&["hint", "second"]).exits(0);
    checkout.run(&["hint", "second"]).says("solution second --anyway").says("cargo xtask syllabus term --week 2");
    fs::create_dir_all(checkout.path("docs/syllabuses/one")).unwrap();
    fs::write(checkout.path("docs/syllabuses/one/step-1.toml"), "exercise = [{ id = 'first' }]").unwrap();
    checkout.run(&["syllabus", "one"]).exits(0);
    let said = checkout.run(&["hint"]).exits(0).stdout;
    assert!(said.contains("--take") && !said.contains("for later"), "there is no other exercise: {said}");
    checkout.run(&["syllabus", "term"]).exits(0);
    fs::remove_dir_all(checkout.path("solutions")).unwrap();
    let said = checkout.run(&["hint", "first"]).exits(0).stdout;
    assert!(said.contains("take six") && !said.contains("solution") && !said.contains("for later"), "{said}");
    checkout.run(&["solution", "first/six", "--anyway", "--take"]).exits(2);
    assert_eq!(read(&checkout.first()), MINE);
}

#[test]
fn the_hints_of_a_stage_whose_promise_is_broken_follow_those_of_the_stage_at_hand() {
    let checkout = with_stages();
    let verdicts = r#"{"it_is_six":{"status":"holds","source":""},"it_works":{"status":"violated","promise":"it_is_six","source":""}}"#;
    let schema = course::progress::SCHEMA;
    checkout.write(
        ".faultlines/progress.json",
        format!(r#"{{"schema":"{schema}","exercises":{{"first":{{"promises":{verdicts}}}}}}}"#),
    );
    checkout.run(&["hint", "first"]).exits(0).says("multiply").says("the hints of stage 1");
    checkout.run(&["hint", "first"]).exits(0).says("take six").says("solution first/seven");
    checkout.run(&["hint", "first"]).exits(0).says("multiply").says("take six").says("no more hints");
    let named = checkout.run(&["hint", "first/seven"]).exits(0).stdout;
    assert!(named.contains("multiply") && !named.contains("take six"), "{named}");
}

#[test]
fn a_chapter_and_each_exercise_have_a_lesson_of_their_own() {
    let checkout = SmallCourse::new();
    let code = "```rust\n{{#include ../../../solutions/ch01-one/src/first.rs:1}}\n```";
    checkout.write("lessons/src/ch01.md", "# One\n\nIntro.\n\n## Later {#later}\n\nRest.\n");
    checkout.write("lessons/src/ch01/first.md", format!("# The first {{#first}}\n\n{code}\n"));
    checkout.run(&["lesson", "ch01"]).exits(0).says("Intro.").says("Rest.").says("cargo xtask lesson first");
    assert!(!checkout.run(&["lesson", "ch01#later"]).exits(0).says("Rest.").stdout.contains("Intro."));
    for name in ["first", "ch01#first"] {
        let ran = checkout.run(&["lesson", name]).exits(0);
        ran.says("pub fn answer()").says("cargo xtask lesson ch01");
        assert!(!ran.stdout.contains("Rest.") && !ran.stdout.contains('\u{1b}'), "{}", ran.stdout);
    }
    checkout.run(&["lesson", "ch02"]).exits(0).says("no lesson yet");
    checkout.run(&["lesson", "ch09"]).exits(2);
}

#[test]
fn a_section_of_a_chapter_is_shown_below_its_title_and_before_the_next_step() {
    let checkout = SmallCourse::new();
    let page = "# One\n\nIntro.\n\n## In brief {#in_brief}\n\nShort.\n\n## What's next?\n\nRest.\n";
    checkout.write("lessons/src/ch01.md", page);
    let expected = "One\n═══\n\nIn brief\n────────\n\nShort.\n\n\
                    The whole chapter: cargo xtask lesson ch01\nNext:              cargo xtask lesson first\n";
    assert_eq!(checkout.run(&["lesson", "ch01/in_brief"]).exits(0).stdout, expected);
    checkout.passed();
    checkout.run(&["lesson", "ch01/whats-next"]).exits(0).says("Rest.").says("cargo xtask lesson second");
    let refused = checkout.run(&["lesson", "ch01/brief"]).exits(2);
    refused.warns("`ch01` has no section `brief`").warns("\n  ch01/in_brief\n  ch01/whats-next");
}

#[test]
fn what_follows_from_solutions_and_entries_is_written_and_what_a_learner_wrote_stays() {
    let checkout = SmallCourse::new();
    checkout
        .run(&["stubs", "--check"])
        .exits(1)
        .says("harness/ch01/src/lib.rs does not list the exercises as they are");
    checkout.run(&["stubs"]).exits(0);
    let listed = fs::read_to_string(checkout.path("exercises/ch01-one/src/lib.rs")).expect("it is there");
    assert!(listed.contains("pub mod first;") && listed.contains("pub mod second;"), "{listed}");
    checkout.run(&["stubs", "--check"]).exits(0);
    for id in ["first", "second"] {
        checkout
            .write(format!("solutions/ch01-one/src/{id}.rs"), SOLUTION.replace("todo!()", "todo!(\"six by seven\")"));
    }
    fs::write(checkout.first(), MINE).expect("it can be written");
    checkout.run(&["stubs", "--check"]).exits(1).says("harness/ch01/src/second/stub.rs is not the stub that is cut");
    checkout.run(&["stubs"]).exits(0).says("exercises/ch01-one/src/first.rs is not the stub, and stays as it is");
    assert_eq!(fs::read_to_string(checkout.first()).expect("it is there"), MINE);
    let second = fs::read_to_string(checkout.path("exercises/ch01-one/src/second.rs")).expect("it is there");
    assert!(second.contains("six by seven"), "{second}");
    checkout.write("solutions/ch01-one/src/first.rs", "// learner: begin\n");
    checkout.run(&["stubs", "--check"]).exits(2).warns("solutions/ch01-one/src/first.rs: line 1");
}

#[test]
fn a_damaged_progress_file_is_put_aside_and_nothing_stops() {
    let checkout = SmallCourse::new();
    checkout.write(".faultlines/progress.json", "{");
    checkout.run(&["list"]).exits(0).says("not started").warns("is damaged");
    let again = checkout.run(&["list"]).exits(0);
    assert!(again.stderr.is_empty(), "{}", again.stderr);
}

#[test]
fn a_folder_that_cannot_be_written_costs_the_memory_and_not_the_hint() {
    let checkout = SmallCourse::new();
    checkout.write(".faultlines", "a file where the folder should be");
    checkout.run(&["hint", "first"]).exits(0).says("a nudge").warns("progress is not kept");
}

#[test]
fn watch_without_a_terminal_points_to_check() {
    let checkout = SmallCourse::new();
    checkout.run(&["watch"]).exits(2).warns("needs a terminal").warns("cargo xtask check");
}

#[cfg(unix)]
#[test]
fn a_run_that_is_not_wanted_any_more_loses_its_grading_programs_and_keeps_cargo() {
    use std::time::Duration;

    use system::interrupt::{self, Guarded};

    let mut sleep = Command::new("sleep");
    sleep.arg("60");
    let grader = Guarded::spawn_grader(&mut sleep).expect("sleep is everywhere");
    let cargo = Guarded::spawn(&mut sleep).expect("sleep is everywhere");
    interrupt::stop_graders();
    let ended = grader.wait(Duration::from_secs(30)).expect("it is our child");
    assert!(ended.is_some_and(|status| !status.success()), "it was killed");
    assert!(cargo.ended().expect("it is our child").is_none());
    Guarded::spawn_grader(&mut sleep).expect_err("none may start");
    interrupt::let_graders_start();
    Guarded::spawn_grader(&mut sleep).expect("now it may");
}

#[test]
fn a_reader_that_has_gone_away_is_no_panic() {
    let checkout = SmallCourse::new();
    for args in [&["list"][..], &["hint", "first"], &["reset", "first"]] {
        let (reader, writer) = std::io::pipe().expect("the system has pipes");
        drop(reader);
        let mut command = Command::new(env!("CARGO_BIN_EXE_xtask"));
        let output = command.args(args).current_dir(checkout.path("")).stdout(writer).output().expect("it was built");
        assert!(output.status.success(), "{args:?}: {}", String::from_utf8_lossy(&output.stderr));
    }
}

#[cfg(unix)]
#[test]
fn the_way_back_from_a_reset_works_in_the_folder_where_it_is_printed() {
    let checkout = SmallCourse::new();
    checkout.write("exercises/ch01-one/src/first.rs", MINE);
    let here = checkout.path("exercises/ch01-one");
    let reset = Command::new(env!("CARGO_BIN_EXE_xtask")).args(["reset", "first"]).current_dir(&here).output();
    let told = String::from_utf8(reset.expect("it was built").stdout).expect("the command writes UTF-8");
    let back = told.lines().find(|line| line.starts_with("  cp ")).expect("there is a way back");
    assert!(Command::new("sh").args(["-c", back]).current_dir(&here).status().expect("there is a shell").success());
    assert_eq!(fs::read_to_string(checkout.first()).expect("it is there"), MINE);
}

#[test]
fn check_says_what_is_wrong_with_a_path() {
    let checkout = SmallCourse::new();
    checkout.run(&["check", "course.toml"]).exits(2).warns("is not an exercise file");
    let both = ["check", "exercises/ch01-one/src/first.rs", "solutions/ch01-one/src/second.rs"];
    checkout.run(&both).exits(2).warns("is not in the same folder");
}
