//! Exports whose lists of students mislead, and results that went through other programs.

use std::fs;

use libtest_mimic::Trial;
use testkit::Ran;

use crate::command::Classroom;
use crate::platforms::NO_COMPILER;
use crate::{AS_COMMAND, trial};

pub fn trials() -> Vec<Trial> {
    vec![
        trial("a_commit_that_is_dated_before_its_late_tag_has_no_score_until_the_instructor_decides", backdated),
        trial("without_a_deadline_a_tag_long_after_its_commit_is_a_doubt", backdated_without_deadline),
        trial("a_heading_that_is_typed_as_words_is_read", retyped_headings),
        trial("results_that_powershell_has_written_again_are_merged_and_resumed", results_in_utf_16),
    ]
}

const GRADE: &str = "c50 --assignment hw.toml --out results --gradebook grades.csv --csv all.csv";
const DUE: &str = "due = 2026-11-20T00:00:00Z";

/// Ann's tag is days after the deadline, Ben's seconds after his commit, and Cid is late by both.
fn classroom(due: &str) -> Classroom {
    let classroom = Classroom::new(0);
    classroom
        .write("hw.toml", format!("[[exercise]]\nid = \"raft\"\npoints = 10\n[late]\n{due}\npercent_per_day = 10\n"));
    ["ann", "ben", "cid"].iter().for_each(|user| classroom.write(format!("c50/c-hw-{user}/raft.rs"), "fn right() {}"));
    classroom.write(
        "c50/scores.csv",
        "username,email,datetime,submission_tag,late\n\
         ann,,2026-11-19T10:00:00Z,submit/2026-11-24T10-00-00Z-a1b2c3d,false\n\
         ben,,2026-11-19T10:00:00Z,submit/2026-11-19T10-00-20Z-b1b2c3d,false\n\
         cid,,2026-11-20T01:00:00Z,submit/2026-11-20T09-00-00Z-c1b2c3d,true\n",
    );
    classroom
}

/// What is said, and the rows of the grade book.
fn run(classroom: &Classroom, line: &str) -> (String, Vec<String>) {
    let ran = Ran::from(classroom.command(line).env(AS_COMMAND, NO_COMPILER).output().unwrap());
    assert_eq!(ran.status, Some(i32::from(ran.stderr.contains(DOUBT))), "{}", ran.stderr);
    (ran.stderr, read(classroom, "grades.csv").lines().skip(1).map(str::to_owned).collect())
}

fn read(classroom: &Classroom, path: &str) -> String {
    fs::read_to_string(classroom.path(path)).unwrap()
}

const DOUBT: &str = "student = \"ann\"\ndays =";

fn backdated() {
    let classroom = classroom(DUE);
    let (said, book) = run(&classroom, GRADE);
    assert_eq!(book, ["ben,,10,10", "cid,,9,10"]);
    assert!(said.contains("ann has 5 to 10 points"), "{said}");
    let all = read(&classroom, "all.csv");
    assert!(all.contains("but its tag 2026-11-24T10:00:00Z"), "{all}");
    assert_eq!(all.matches("its tag").count(), 1, "{all}");
    for (decision, is_told, row) in [
        ("[[extension]]\nuntil = 2026-11-22T00:00:00Z", true, "ben,,10,10"),
        ("[[extension]]\nuntil = 2026-11-25T00:00:00Z", false, "ann,,10,10"),
        ("[[late]]\ndays = 5", false, "ann,,5,10"),
    ] {
        classroom.write("results/overrides.toml", format!("{decision}\nstudent = \"ann\"\nreason = \"We spoke.\"\n"));
        let (said, book) = run(&classroom, "merge results --gradebook grades.csv");
        assert_eq!((said.contains(DOUBT), book[0].as_str()), (is_told, row), "{decision}: {said}");
    }
}

fn backdated_without_deadline() {
    let classroom = classroom("");
    let (said, _) = run(&classroom, GRADE);
    assert!(said.contains(DOUBT), "{said}");
    assert!(read(&classroom, "all.csv").contains("but its tag 2026-11-24T10:00:00Z"));
}

fn retyped_headings() {
    let classroom = classroom(DUE);
    let (_, book) = run(&classroom, GRADE);
    let scores = read(&classroom, "c50/scores.csv");
    classroom.write("c50/scores.csv", scores.replace("submission_tag", "Submission\u{a0}Tag"));
    assert_eq!(run(&classroom, GRADE).1, book);
}

fn results_in_utf_16() {
    let classroom = classroom(DUE);
    let (_, book) = run(&classroom, GRADE);
    for file in ["run.json", "results.json", "parts/ann/raft.json"].map(|file| format!("results/{file}")) {
        let text = format!("\u{feff}{}", read(&classroom, &file).replace('\n', "\r\n"));
        fs::write(classroom.path(&file), text.encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<_>>()).unwrap();
    }
    for results in ["results", "results/results.json"] {
        assert_eq!(run(&classroom, &format!("merge {results} --gradebook grades.csv")).1, book);
    }
    let (said, _) = run(&classroom, &format!("{GRADE} --resume"));
    assert!(said.contains("3 of 3 results are there already") && !said.contains("damaged"), "{said}");
}
