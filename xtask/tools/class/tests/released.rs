//! What an instructor has stored with a release gives the same marks today. See `xtask/tests/released/README.md`.

use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::Value;
use tempfile::TempDir;
use testkit::recorded;

/// A folder with a copy of these results, and of their assignment.
fn desk(results: &Path) -> TempDir {
    let desk = tempfile::tempdir().expect("a temporary folder");
    for name in ["results", "assignment.toml"] {
        recorded::copy(&results.with_file_name(name), &desk.path().join(name));
    }
    desk
}

/// What `cargo xtask grade` prints. It has to end with this status.
#[track_caller]
fn grade(desk: &TempDir, line: &str, status: i32) -> String {
    let output = Command::new(env!("CARGO_BIN_EXE_class")).args(line.split(' ')).current_dir(desk).output();
    let output = output.expect("the command is there");
    assert_eq!(output.status.code(), Some(status), "{line}: {}", String::from_utf8_lossy(&output.stderr));
    String::from_utf8(output.stdout).expect("it is text")
}

fn scores(report: &Value) -> Vec<[&Value; 3]> {
    let submissions = report["submissions"].as_array().expect("a list").iter();
    submissions.map(|one| ["name", "score", "max_score"].map(|field| one.get(field).expect(field))).collect()
}

/// What each exercise and each check earned, and was worth.
fn marks(report: &Value) -> Vec<&Value> {
    report["submissions"].as_array().expect("a list").iter().map(|one| one.get("marks").expect("marks")).collect()
}

/// The times, extensions and addresses that an export or a worksheet has given, and that the results keep without it.
fn origins(report: &Value) -> Vec<[Option<&Value>; 5]> {
    let submissions = report["submissions"].as_array().expect("a list").iter();
    let fields = ["/handed_in", "/due", "/extended_to", "/late", "/students/0/email"];
    submissions.map(|one| fields.map(|field| one["origin"].pointer(field))).collect()
}

#[test]
fn the_stored_help_is_what_grade_prints() {
    testkit::help::assert_is_stored("grade", env!("CARGO_BIN_EXE_class"));
}

#[test]
fn results_and_overrides_give_the_same_scores_and_origins_and_the_json_keeps_its_fields() {
    for results in recorded::all("results", "results") {
        let desk = desk(&results);
        let released = recorded::json(&results.with_file_name("grade.json"));
        for source in ["results", "results/results.json"] {
            let today = recorded::parse(&grade(&desk, &format!("merge {source} --json"), 0));
            assert_eq!(scores(&today), scores(&released), "{source} of {}", results.display());
            assert_eq!(marks(&today), marks(&released), "{source} of {}", results.display());
            assert_eq!(origins(&today), origins(&released), "{source} of {}", results.display());
            recorded::assert_fields_stay(&released, &today);
        }
    }
}

#[test]
fn an_assignment_still_belongs_to_its_results() {
    for results in recorded::all("results", "results") {
        let today = recorded::parse(&grade(&desk(&results), "merge results --assignment assignment.toml --json", 0));
        let released = recorded::json(&results.with_file_name("grade.json"));
        assert_eq!(scores(&today), scores(&released), "{}", results.display());
        assert_eq!(marks(&today), marks(&released), "{}", results.display());
    }
}

#[test]
fn a_missing_verdict_and_a_wrong_question_keep_their_exit_statuses() {
    let desk = desk(&recorded::path("results/6fc8994c/results"));
    fs::remove_file(desk.path().join("results/parts/bob/lamport_clock.json")).expect("it is recorded");
    let today = recorded::parse(&grade(&desk, "merge results --json", 1));
    recorded::assert_fields_stay(&recorded::json(&recorded::path("results/6fc8994c/grade-incomplete.json")), &today);
    grade(&desk, "merge nothing", 2);
    grade(&desk, "--no-such-flag", 2);
}
