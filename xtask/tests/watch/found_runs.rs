//! A bug that only a deep check or another seed has found stays a failure.

use std::fs;

use course::progress::Progress;
use report::{CheckStatus, Summary};

use crate::course_with_stages;
use crate::session::Session;

const RARE_BUG: &str = "// passes, with a rare bug\n";

const NOTE: &str = "A run beyond the usual ones has failed";

/// A checkout with this text in its exercises, in which no command is running.
fn checkout(name: &str, text: &str, files: &[(&str, &str)]) -> Session {
    let mut session = Session::with_files(name, &["--help"], text, files);
    session.ends();
    session
}

/// Whether each found run of `first` is fixed.
fn fixed(session: &Session) -> Vec<bool> {
    let text = fs::read_to_string(session.root.join(".faultlines/found/first.jsonl")).unwrap_or_default();
    report::found::parse(&text).map(|run| run.expect("the line is intact").is_fixed).collect()
}

#[test]
fn a_bug_that_watch_finds_in_the_background_is_recorded_at_once_and_fails_the_next_check() {
    let mut session = Session::of("rare", &["watch", "first"], RARE_BUG);
    for text in ["a deep check found a bug", NOTE, "write is lost", "replay first/it_works@1.9"] {
        session.sees(text);
    }
    session.press('q');
    assert!(session.ends().success());
    let (progress, _) = Progress::load(&session.root);
    let entry = progress.entry("first");
    assert!(!progress.passed("first") && entry.last.is_some_and(|last| last.points.earned == 0));
    assert_eq!(entry.promises["it_works"].status, CheckStatus::Violated);
    session.run(&["check", "first"]).exits(1).says(NOTE);
}

#[test]
fn a_failure_of_a_deep_check_or_of_another_seed_stays_until_it_is_fixed() {
    for (name, flags) in [("found-deep", &["--deep"][..]), ("found-seed", &["--seed", "7"])] {
        let session = checkout(name, RARE_BUG, &[]);
        session.run(&["check", "first"]).exits(0);
        session.run(&[&["check", "first"], flags].concat()).exits(1).says(NOTE);
        let summary = session.run(&["check", "first", "--json"]).exits(1).json::<Summary>();
        assert_eq!(summary.exercises().flat_map(|it| &it.notes).count(), 1);
        fs::write(session.file(), "// passes\n").expect("the file is ours");
        assert!(!session.run(&["check", "first"]).exits(0).stdout.contains(NOTE));
        assert_eq!(fixed(&session), [true]);
    }
}

#[test]
fn a_found_run_outlasts_a_reset() {
    let session = checkout("found-reset", RARE_BUG, &[]);
    session.run(&["check", "first", "--deep"]).exits(1);
    session.run(&["reset", "first"]).exits(0);
    session.run(&["check", "first"]).exits(1);
    assert_eq!(fixed(&session), [false]);
}

#[test]
fn a_found_run_is_not_dropped_while_another_check_fails() {
    let session = checkout("found-stages", RARE_BUG, &[("course.toml", &course_with_stages())]);
    session.run(&["check", "first", "--deep"]).exits(1);
    fs::write(session.file(), "// passes half\n").expect("the file is ours");
    session.run(&["check", "first"]).exits(1);
    assert_eq!(fixed(&session), [false]);
}

#[test]
fn a_failure_that_the_ordinary_check_finds_too_is_not_remembered() {
    let session = checkout("found-usual", "// passes half\n", &[("course.toml", &course_with_stages())]);
    assert!(!session.run(&["check", "first", "--deep"]).exits(1).stdout.contains(NOTE));
    assert_eq!(fixed(&session), [false; 0]);
}
