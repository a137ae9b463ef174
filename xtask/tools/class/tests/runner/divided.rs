//! A class that is graded by many, at once or on many machines, gets the report of one.

use std::fs;

use libtest_mimic::Trial;
use serde_json::{Value, json};
use testkit::Ran;

use crate::backend::{COURSE, SLOW_MS};
use crate::command::Classroom;
use crate::trial;

pub fn trials() -> Vec<Trial> {
    vec![
        trial("eight_jobs_print_what_one_job_prints", eight_jobs),
        trial("json_is_one_object_and_all_that_is_printed", json),
        trial("shares_merged_are_byte_for_byte_the_whole", shares),
        trial("a_missing_share_is_named_and_is_no_success", missing_share),
        trial("shares_of_two_versions_of_the_course_are_refused", versions),
        trial("what_is_graded_already_is_not_graded_again", resumed),
        trial("what_could_not_be_graded_is_no_failure_and_is_resumed", trouble),
        trial("a_log_hears_of_every_twentieth_of_the_class", log),
    ]
}

fn eight_jobs() {
    let classroom = Classroom::new(40);
    let run = |jobs: u32| {
        let mut command = classroom.command(&format!("class --json --similar --jobs {jobs} --out out-{jobs}"));
        let output = command.env(SLOW_MS, "5").output().expect("the test can start itself");
        Ran::from(output).exits(0).stdout
    };
    assert_eq!(run(1), run(8));
}

fn json() {
    let classroom = Classroom::new(3);
    let printed = classroom.run("class --json --out out --csv table.csv").exits(0).stdout;
    let report: class::model::ClassReport = serde_json::from_str(&printed).expect("it is one JSON object");
    let names: Vec<&str> = report.submissions.iter().map(|one| one.name.as_str()).collect();
    assert_eq!(names, ["Ada Müller 1", "bob Müller 2", "zoe Müller 0"]);
    assert_eq!(report.submissions[0].notes, ["read from a folder called Ada Müller 1"]);
    assert!(fs::read_to_string(classroom.path("table.csv")).expect("it was asked for").starts_with("Ada Müller 1,"));
}

fn shares() {
    let classroom = Classroom::new(23);
    let whole = classroom.run("class --json --similar --out whole").exits(0).stdout;
    assert_eq!(classroom.graded().len(), 23 * 3);
    for of in [1, 2, 3, 7] {
        for share in 1..=of {
            classroom.run(&format!("class --partition {share}/{of} --out {of}/{share}")).exits(0);
        }
        assert_eq!(classroom.graded().len(), 23 * 3, "every exercise is graded in one share");
        let folders: Vec<String> = (1..=of).rev().map(|share| format!("{of}/{share}")).collect();
        assert_eq!(classroom.run(&format!("merge --json --similar {}", folders.join(" "))).exits(0).stdout, whole);
        let files: Vec<String> = folders.iter().map(|folder| format!("{folder}/results.json")).collect();
        assert_eq!(classroom.run(&format!("merge --json --similar {}", files.join(" "))).exits(0).stdout, whole);
    }
}

fn missing_share() {
    let classroom = Classroom::new(9);
    classroom.run("class --partition 1/3 --out 1").exits(0);
    classroom.run("class --partition 3/3 --out 3").exits(0);
    let merged = classroom.run("merge 1 3");
    assert_eq!(merged.status, Some(1));
    assert!(merged.stderr.contains("This is not the whole class: share 2/3 was not given."), "{}", merged.stderr);
    assert_eq!(merged.stdout.lines().count(), 6);
}

fn versions() {
    let classroom = Classroom::new(4);
    classroom.run("class --partition 1/2 --out 1").exits(0);
    let newer = classroom.command("class --partition 2/2 --out 2").env(COURSE, "newer").output();
    Ran::from(newer.expect("the test can start itself")).exits(0);
    let merged = classroom.run("merge 1 2 --json");
    assert_eq!((merged.status, merged.stdout.as_str()), (Some(2), ""));
    assert!(merged.stderr.contains("2 was graded with another version of the course than 1."), "{}", merged.stderr);
}

fn resumed() {
    let classroom = Classroom::new(5);
    let before = classroom.run("class --json --out out").exits(0).stdout;
    assert_eq!(classroom.graded().len(), 15);
    let again = classroom.run("class --json --out out --resume");
    assert!(again.stderr.contains("15 of 15 results are there already."), "{}", again.stderr);
    assert_eq!(again.exits(0).stdout, before);
    assert_eq!(classroom.graded(), [""; 0]);
    classroom.write("class/bob Müller 2/second.rs", "something new");
    let changed = classroom.run("class --json --out out --resume");
    assert!(changed.stderr.contains("14 of 15 results are there already; 1 more"), "{}", changed.stderr);
    assert_eq!(classroom.graded(), ["bob Müller 2 second"]);
    assert_eq!(changed.exits(0).stdout, classroom.run("class --json --out fresh").exits(0).stdout);
}

fn trouble() {
    let classroom = Classroom::new(4);
    classroom.write("reason", "");
    let text = format!("trouble while {}", classroom.path("reason").display());
    classroom.write("class/bob Müller 2/second.rs", &text);
    let first = classroom.run("class --out out");
    assert_eq!(first.status, Some(1));
    assert!(
        first.stderr.contains("`second` of bob Müller 2 could not be graded, not even alone: the judge is not at home")
    );
    assert!(first.stderr.contains("1 submission not graded to the end, and without a score: bob Müller 2"));
    assert!(first.stderr.contains("cargo xtask grade --resume class --out out"), "{}", first.stderr);
    assert_eq!(first.stdout.lines().count(), 3, "{}", first.stdout);
    let tries = classroom.graded().iter().filter(|line| *line == "bob Müller 2 second").count();
    assert_eq!(tries, 2, "it is graded again when the others are done");
    let merged: Value = serde_json::from_str(&classroom.run("merge out --json").stdout).expect("it is JSON");
    let told = json!([{ "name": "bob Müller 2", "reasons": ["second: the judge is not at home"] }]);
    assert_eq!(merged["not_graded"], told);
    fs::remove_file(classroom.path("reason")).expect("it is ours");
    let resumed = classroom.run("class --out out --resume").exits(0).stdout;
    assert_eq!(classroom.graded(), ["bob Müller 2 second"]);
    assert_eq!(resumed.lines().count(), 4);
}

fn log() {
    let classroom = Classroom::new(40);
    let stderr = classroom.run("class --out out --jobs 1").stderr;
    let lines: Vec<&str> = stderr.lines().filter(|line| line.contains(" graded")).collect();
    assert_eq!(lines.len(), 20, "{stderr}");
    assert_eq!((lines[0], lines[19]), ("2 of 40 submissions graded", "40 of 40 submissions graded"));
}
