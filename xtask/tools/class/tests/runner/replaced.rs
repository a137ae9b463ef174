//! No graded submission is replaced without a note, and without a way back.

use std::fs;

use libtest_mimic::Trial;

use crate::command::Classroom;
use crate::doubts::{attempt, scores};
use crate::platforms::{ALL_EXTENSIONS_LISTED, RIGHT, WRONG, classroom, says};
use crate::trial;

pub fn trials() -> Vec<Trial> {
    vec![
        trial("an_upload_that_lacks_an_earlier_exercise_has_no_score_until_that_is_decided", late_upload),
        trial("an_override_for_earlier_code_is_in_doubt_until_it_is_kept_or_changed", outdated_override),
        trial("the_same_code_at_a_later_time_is_a_replacement", same_code),
        trial("a_student_who_hands_in_again_with_a_partner_is_named", partner),
        trial("a_replacement_is_named_without_resume_and_without_a_header", other_paths),
        trial("a_replacement_is_named_until_it_has_its_points", unfinished),
        trial("an_upload_without_any_exercise_gets_the_advice_too", empty),
        trial("a_replacement_is_named_when_it_moves_to_another_share", moved),
    ]
}

const HOMEWORK: &str = "[[exercise]]\nid = 'lamport_clock'\npoints = 10\n[[exercise]]\nid = 'vector_clock'\npoints = 20\n\
    [late]\ndue = 2026-11-20T23:59:59Z\npercent_per_day = 10\n";

/// Grades an export in which these students hand in one right exercise on this day. Returns the score and the notes.
fn hand_in(classroom: &Classroom, students: &[&str], exercise: &str, day: u32) -> (Option<f64>, String) {
    let export = format!("export{day}");
    classroom.write("hw.toml", HOMEWORK);
    if !classroom.path("results/overrides.toml").exists() {
        decide(classroom, "");
    }
    classroom.write(format!("{export}/submission_1/{exercise}.rs"), "fn right() {}");
    let submitter = |name: &&str| format!("  - :name: {name}\n    :sid: id{name}\n");
    let submitters: String = students.iter().map(submitter).collect();
    let metadata = format!("submission_1:\n  :submitters:\n{submitters}  :created_at: 2026-11-{day} 10:00:00.0 Z\n");
    classroom.write(format!("{export}/submission_metadata.yml"), &metadata);
    let ran = attempt(classroom, &format!("{export} --assignment hw.toml --resume --json --out results"));
    let report: serde_json::Value = serde_json::from_str(&ran.stdout).unwrap();
    let score = report["submissions"][0]["score"].as_f64();
    assert_eq!(ran.status, Some(i32::from(score.is_none())), "{}", ran.stderr);
    (score, ran.stderr)
}

fn decide(classroom: &Classroom, entries: &str) {
    classroom.write("results/overrides.toml", format!("{entries}{ALL_EXTENSIONS_LISTED}"));
}

fn late_upload() {
    let classroom = Classroom::new(0);
    assert_eq!(hand_in(&classroom, &["Eli"], "lamport_clock", 20).0, Some(10.0));
    hand_in(&classroom, &["Eli"], "vector_clock", 22);
    let (score, said) = hand_in(&classroom, &["Eli"], "vector_clock", 22);
    assert_eq!(score, None, "the doubt outlives the run that has raised it");
    says(&said, &["of Eli is replaced: 10 of 30 points before, no score yet.", "It lacks lamport_clock", "points = 0"]);
    let given =
        |points| format!("[[override]]\nstudent = \"Eli\"\nexercise = \"lamport_clock\"\npoints = {points}\nreason = ");
    says(&said, &[&given(10), &given(0)]);
    decide(&classroom, "[[decision]]\nstudent = 'Eli'\ncounts = true");
    assert_eq!(hand_in(&classroom, &["Eli"], "vector_clock", 22).0, None, "that decides nothing about points");
    decide(&classroom, &(given(10) + "'It was on time.'"));
    let (score, said) = hand_in(&classroom, &["Eli"], "vector_clock", 22);
    assert!(score == Some(24.0) && said.contains("10 of 30 points before, 24 of 30 points now"), "{score:?}: {said}");
    decide(&classroom, &(given(0) + "'It was withdrawn.'"));
    let (score, said) = hand_in(&classroom, &["Eli"], "vector_clock", 22);
    assert!(score == Some(16.0) && !said.contains("replaced"), "{score:?}: {said}");
    assert_eq!(fs::read_dir(classroom.path("results/earlier")).unwrap().count(), 1);
    assert_eq!(hand_in(&classroom, &["Eli"], "lamport_clock", 20).0, None, "the 0 was given for missing code");
}

fn outdated_override() {
    let given =
        |points| format!("[[override]]\nstudent = 'ada'\nexercise = 'raft'\npoints = {points}\nreason = 'Close.'\n");
    for option in ["", "--resume"] {
        let classroom = classroom(&[("class/ada/raft.rs", WRONG), ("class/ben/raft.rs", RIGHT)]);
        let grade = format!("class --assignment homework-3.toml --out results {option}");
        scores(&classroom, &grade, 0);
        classroom.write("results/overrides.toml", given(32));
        assert_eq!(scores(&classroom, &grade, 0).0, ["ada 32", "ben 40"]);
        classroom.write("class/ada/raft.rs", RIGHT);
        scores(&classroom, &grade, 1);
        let (all, said) = scores(&classroom, &grade, 1);
        assert_eq!(all, ["ben 40"], "the doubt outlives the run that has raised it");
        says(&said, &["Its code for raft has changed since that exercise got an override", "or its reason"]);
        let confirmed = given(32).replace("Close.", "Still close.");
        for (decided, score) in [(given(35), "ada 35"), (String::new(), "ada 40"), (confirmed, "ada 32")] {
            classroom.write("results/overrides.toml", decided);
            assert_eq!(scores(&classroom, "merge results", 0).0, [score, "ben 40"]);
        }
        classroom.write("class/ada/raft.rs", [RIGHT, b"\n"].concat());
        assert_eq!(scores(&classroom, &grade, 1).0, ["ben 40"], "it was confirmed only for the code before");
    }
}

fn same_code() {
    let classroom = Classroom::new(0);
    hand_in(&classroom, &["Eli"], "lamport_clock", 20);
    let (_, said) = hand_in(&classroom, &["Eli"], "lamport_clock", 23);
    says(&said, &["of Eli is replaced: 10 of 30 points before, 7 of 30 points now.", "`days = 0`"]);
}

fn partner() {
    let classroom = Classroom::new(0);
    hand_in(&classroom, &["Eli"], "lamport_clock", 19);
    let (_, said) = hand_in(&classroom, &["Eli", "Jo"], "vector_clock", 20);
    says(
        &said,
        &["of Eli is replaced by that of Eli & Jo: 10 of 30 points before, no score yet.", "It lacks lamport_clock"],
    );
}

/// A class that was graded with these options, after which bob has handed in another exercise in place of his first.
fn handed_in_again(options: &str, second: &str) -> Classroom {
    let classroom = Classroom::new(0);
    ["ada", "bob"].iter().for_each(|who| classroom.write(format!("class/{who}/first.rs"), "trouble"));
    classroom.run(&format!("class --out out {options}")).exits(0);
    fs::remove_file(classroom.path("class/bob/first.rs")).unwrap();
    classroom.write("class/bob/second.rs", second);
    classroom
}

fn other_paths() {
    for (option, lost) in [("", &[][..]), ("--resume", &["run.json"]), ("--resume", &["run.json", "results.json"])] {
        let classroom = handed_in_again("", "trouble");
        lost.iter().for_each(|file| fs::remove_file(classroom.path(format!("out/{file}"))).unwrap());
        let said = classroom.run(&format!("class --out out {option}")).exits(0).stderr;
        says(&said, &["of bob is replaced: 10 of 30 points before", "first goes from 10 to 0."]);
        assert!(!said.contains("of ada"), "{said}");
        let earlier = fs::read_dir(classroom.path("out/earlier")).unwrap().next().unwrap().unwrap().file_name();
        let kept = classroom.run(&format!("merge out/earlier/{} --similar", earlier.display())).exits(0).stdout;
        says(&kept, &["bob first Text"]);
    }
}

fn unfinished() {
    let classroom = handed_in_again("", "trouble while broken");
    classroom.write("broken", "");
    says(&classroom.run("class --out out --resume").exits(1).stderr, &["10 of 30 points before, no score yet."]);
    fs::remove_file(classroom.path("broken")).unwrap();
    says(&classroom.run("class --out out --resume").exits(0).stderr, &["first goes from 10 to 0."]);
}

fn empty() {
    let classroom = handed_in_again("", "");
    fs::remove_file(classroom.path("class/bob/second.rs")).unwrap();
    let said = classroom.run("class --out out --resume").exits(0).stderr;
    says(&said, &["before, no score yet.", "student = \"bob\"\nexercise = \"first\"\npoints = 10\n"]);
}

fn moved() {
    let classroom = handed_in_again("--partition 2/2", "trouble");
    classroom.write("class/ann/first.rs", "trouble");
    let said = classroom.run("class --out out --partition 2/2 --resume").exits(0).stderr;
    says(&said, &["of bob is replaced: 10 of 30 points before, now graded in another share."]);
}
