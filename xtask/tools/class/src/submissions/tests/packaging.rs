//! Work that is there, but not where or how it was asked for.

use super::*;
use crate::submissions::archive::tests::{gzip, plain_zip, tar};

const CODE: &str = "fn f() {}";

fn ann(files: &[(&str, &str)]) -> Submission {
    let scratch = Scratch::new("packaging");
    files.iter().for_each(|(path, text)| scratch.write(format!("ann/{path}"), text));
    only(&scratch)
}

fn modules(submission: &Submission) -> Vec<String> {
    let source = submission.sources["first"].as_ref().expect("it is read");
    source.code.modules.iter().map(|(path, text)| format!("{path}: {text}")).collect()
}

#[test]
fn the_only_file_that_can_be_meant_is_taken_with_a_note() {
    for name in ["first_final.rs", "First.RS", "first.txt", "first.rs.txt", "first (1).rs", "src/lee_first.rs", "first"]
    {
        let ann = ann(&[(name, CODE), ("second.rs", CODE), ("third.rs", CODE)]);
        assert_eq!(outcome_of(&ann, "first"), format!("{name}: {CODE}"));
        assert_eq!(ann.notes, [format!("{name} is graded as first.rs.")]);
    }
}

#[test]
fn two_files_that_can_be_meant_are_not_chosen_between() {
    let ann = ann(&[("first_final.rs", "one"), ("first_old.rs", "other")]);
    assert!(outcome_of(&ann, "first").contains("they differ: first_final.rs, first_old.rs."));
}

#[test]
fn a_file_that_loses_to_the_right_name_or_the_better_place_is_named() {
    let ann =
        ann(&[("src/first.rs", "stub"), ("first.rs", "work"), ("first_final.rs", "work"), ("a/first.rs", "stub")]);
    assert_eq!(
        ann.notes,
        ["src/first.rs is graded, and not first.rs.", "src/first.rs is graded, and not first_final.rs."]
    );
}

#[test]
fn what_is_no_rust_is_not_taken_and_is_named_where_an_exercise_is_missing() {
    let ann = ann(&[("first.txt", "My report."), ("first.pdf", CODE), ("second.rs", CODE), ("mine.rs", CODE)]);
    assert_eq!(outcome_of(&ann, "first"), "missing");
    assert_eq!(ann.notes, ["Not taken for any exercise, though one is missing: first.pdf, first.txt, mine.rs."]);
}

#[test]
fn one_file_for_one_exercise_may_have_any_name_but_that_of_another_exercise() {
    let course = course();
    let assignment = Assignment::parse("hw.toml", "[[exercise]]\nid = \"first\"\n", &course).unwrap();
    let scratch = Scratch::new("any-name");
    ["ann/main.rs", "ben/a.rs", "ben/b.rs", "cid/second.rs"].iter().for_each(|path| scratch.write(path, CODE));
    let found = find(&scratch.0, &course, &assignment, &Limits::default()).unwrap();
    assert_eq!(found[0].notes, ["main.rs is graded as first.rs."]);
    assert_eq!(found[1].notes, ["None of the assigned files is in it (first.rs). It holds a.rs, b.rs."]);
    assert_eq!(outcome_of(&found[2], "first"), "missing");
}

#[test]
fn archives_among_the_files_are_opened_for_what_is_missing() {
    let scratch = Scratch::new("among");
    scratch.write("ann/report.pdf", "");
    scratch.write("ann/first.rs", "loose");
    scratch.write("ann/in/work.tar", tar(&[("first.rs", "packed"), ("second.rs", "mod a;"), ("second/a.rs", "")]));
    let ann = only(&scratch);
    assert_eq!(
        [outcome_of(&ann, "first"), outcome_of(&ann, "second")],
        ["first.rs: loose", "in/work.tar/second.rs: mod a;"]
    );
    assert_eq!(ann.sources["second"].as_ref().unwrap().code.modules.len(), 1);
    scratch.write("ann/torn.zip", "PK\x03\x04");
    assert!(outcome_of(&only(&scratch), "second").starts_with("torn.zip: The archive can't be read"));
}

#[test]
fn an_archive_of_another_kind_is_told_with_the_kinds_that_are_read() {
    assert!(ann(&[("work.rar", "Rar!")]).notes[1].ends_with("work.rar. Only .zip, .tar, .tar.gz, .tgz are read."));
}

#[test]
fn the_archives_of_a_submission_share_one_limit() {
    let scratch = Scratch::new("shared-limit");
    let archive = gzip(&tar(&[("first.rs", CODE), ("filler", &"x".repeat(60_000))]));
    let limits = Limits { unpacked_bytes: 100_000, ..Limits::default() };
    scratch.write("ann/a.tgz", &archive);
    assert!(with_limits(&scratch, &limits).sources["first"].is_ok());
    scratch.write("ann/b.tgz", &archive);
    assert!(outcome_of(&with_limits(&scratch, &limits), "first").starts_with("b.tgz: It unpacks to more than 100000"));
}

#[test]
fn a_stray_file_does_not_make_a_class_one_student() {
    let scratch = Scratch::new("stray");
    scratch.write("first.rs", CODE);
    scratch.write("ann/first.rs", CODE);
    assert_eq!(class(&scratch).len(), 1, "one folder may be a learner's backup");
    scratch.write("ben.zip", plain_zip(&[("first.rs", b"")]));
    assert_eq!(names(&class(&scratch)), ["ann", "ben"]);
    assert!(listing_notes(&scratch)[0].ends_with(": first.rs."));
}

#[test]
fn a_name_is_the_same_however_its_letters_are_composed() {
    let scratch = Scratch::new("nfc");
    scratch.write("Mu\u{308}ller/first.rs", CODE);
    scratch.write("M\u{fc}ller.zip", plain_zip(&[("first.rs", b"")]));
    let all = class(&scratch);
    assert_eq!(names(&all), ["M\u{fc}ller", "M\u{fc}ller.zip"]);
    let listed = crate::submissions::entries(&scratch.0, &crate::tests::course()).unwrap();
    assert!(listed.entries[0].doubts[0].why.starts_with("Several submissions have this name"));
}

#[test]
fn modules_are_taken_where_rustc_would_read_them_and_no_other_file() {
    let ann = ann(&[
        ("src/first.rs", "mod a; mod b; #[cfg(test)] mod gone; use crate::shared::X;"),
        ("src/first/a.rs", "mod deep;"),
        ("src/first/a/deep.rs", "1"),
        ("src/first/b/mod.rs", "2"),
        ("src/first/unused.rs", "3"),
        ("src/shared.rs", "4"),
        ("src/a.rs", "5"),
    ]);
    assert_eq!(modules(&ann), ["first/a.rs: mod deep;", "first/a/deep.rs: 1", "first/b/mod.rs: 2", "shared.rs: 4"]);
}

#[test]
fn a_module_that_lost_its_folder_on_the_way_is_put_back() {
    let ann = ann(&[("first.rs", "mod first_log;"), ("first_log.rs", CODE)]);
    assert_eq!(modules(&ann), [format!("first/first_log.rs: {CODE}")]);
    assert_eq!(ann.notes, ["first_log.rs is graded as first/first_log.rs."]);
}

#[test]
fn the_items_of_lib_rs_are_a_module_of_the_exercises_that_need_them() {
    let root = "pub mod first;\nmacro_rules! twice { () => {} }\n";
    let with = |first| modules(&ann(&[("src/first.rs", first), ("src/lib.rs", root)]));
    assert_eq!(with("twice!();"), ["lib.rs: \nmacro_rules! twice { () => {} }\n"]);
    assert_eq!(with(CODE), [""; 0]);
}

#[test]
fn no_module_comes_from_outside_or_takes_the_place_of_a_file_of_ours() {
    let paths = ["../up.rs", "../../ben/first.rs", "lib.rs", "main.rs", "first.rs"];
    let text: String = paths.iter().map(|path| format!("#[path = \"{path}\"] mod m;")).collect();
    let ann = ann(&[("src/first.rs", &text), ("up.rs", ""), ("src/lib.rs", ""), ("src/main.rs", "")]);
    assert_eq!(modules(&ann), [""; 0]);
}

#[test]
fn modules_that_name_each_other_end_and_too_many_or_too_large_ones_are_refused() {
    let circle = "#[path = \"a.rs\"] mod a;";
    assert_eq!(modules(&ann(&[("first.rs", circle), ("a.rs", circle)])).len(), 1);
    let scratch = Scratch::new("module-limits");
    ["a", "b"].iter().for_each(|name| scratch.write(format!("ann/first/{name}.rs"), "0123456789"));
    scratch.write("ann/first.rs", "mod a; mod b;");
    let read = |modules, source_bytes| with_limits(&scratch, &Limits { modules, source_bytes, ..Limits::default() });
    assert!(read(2, 33).sources["first"].is_ok());
    for refused in [read(1, 33), read(2, 32)] {
        assert!(outcome_of(&refused, "first").starts_with("first.rs is too large with its modules"));
    }
}

#[cfg(unix)]
#[test]
fn a_link_is_no_module() {
    let scratch = Scratch::new("module-link");
    scratch.write("ann/first.rs", "mod a;");
    std::os::unix::fs::symlink("/etc/passwd", scratch.0.join("ann/a.rs")).unwrap();
    assert!(outcome_of(&only(&scratch), "first").starts_with("a.rs is a link"));
}
