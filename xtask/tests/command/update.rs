//! The real `new` and the real `update`, in copies of the whole course. Nothing is compiled.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use course::version::Listing;
use system::git::Git;
use testkit::{Ran, Scratch};

use crate::checkout::mirror;

const OWN_WORK: &str = "exercises/ch02-time-and-clocks/src/my_sync.rs";

pub fn xtask(folder: &Path, args: &[&str]) -> Ran {
    Ran::of(Command::new(env!("CARGO_BIN_EXE_xtask")).args(args).current_dir(folder))
}

fn git(folder: &Path, args: &[&str]) -> String {
    Git::at(folder).text(args).unwrap_or_else(|why| panic!("git {args:?}: {why}"))
}

/// Commits all that is in a folder, which becomes a repository if it is none.
pub fn commit(folder: &Path) {
    git(folder, &["init", "--quiet"]);
    for [name, value] in [["user.name", "Ann"], ["user.email", "ann@example.org"], ["commit.gpgsign", "false"]] {
        git(folder, &["config", name, value]);
    }
    git(folder, &["add", "--all"]);
    git(folder, &["commit", "--quiet", "--message=more"]);
}

fn add_exercise(root: &Path, id: &str) {
    xtask(root, &["new", id, "--chapter", "ch02"]).exits(0);
    commit(root);
}

/// The course's repository, and a clone of it.
pub fn cloned(scratch: &Scratch) -> [PathBuf; 2] {
    mirror(testkit::root(), &scratch.path("theirs"));
    commit(&scratch.path("theirs"));
    git(&scratch.0, &["clone", "--quiet", "theirs", "mine"]);
    ["theirs", "mine"].map(|name| scratch.path(name))
}

/// Cargo resolves the features of both exercises, and the command knows them.
#[track_caller]
fn assert_has_both(root: &Path) {
    let tree = ["tree", "--offline", "--depth=0", "--package=ch02-exercises", "--features=my_sync,their_sync"];
    Ran::of(Command::new(env!("CARGO")).args(tree).current_dir(root)).exits(0);
    xtask(root, &["list", "--all"]).exits(0).says("my_sync").says("their_sync");
    let library = fs::read_to_string(root.join("harness/ch02/src/lib.rs")).unwrap();
    assert!(library.contains("pub mod my_sync;") && library.contains("pub mod their_sync;"), "{library}");
    assert!(root.join(OWN_WORK).exists());
}

#[test]
#[ignore = "push tier: copies the course"]
fn an_instructor_and_a_student_keep_an_own_exercise_when_the_course_adds_one_to_the_same_chapter() {
    let scratch = Scratch::new("update-own");
    let [theirs, mine] = cloned(&scratch);
    add_exercise(&mine, "my_sync");
    xtask(&mine, &["handout", "../student"]).exits(0);
    add_exercise(&theirs, "their_sync");

    xtask(&mine, &["update"]).exits(0).says("Merged with your changes: course.toml");
    assert_eq!(git(&mine, &["status", "--porcelain"]), "");
    assert_has_both(&mine);

    let student = scratch.path("student");
    fs::write(student.join(OWN_WORK), "// Solved.\n").unwrap();
    xtask(&student, &["update", "../theirs"]).exits(2).warns("my_sync\n  The new version does not have");
    xtask(&mine, &["handout", "../class"]).exits(0);
    xtask(&student, &["update", "../class"]).exits(0).says("Your work stays: my_sync");
    assert_has_both(&student);
}

/// As in a course from `faultlines init`, whose listing lacks the texts of the files that `new` changes.
#[test]
#[ignore = "push tier: copies the course"]
fn a_listed_course_keeps_an_own_exercise_and_no_command_writes_over_it() {
    let scratch = Scratch::new("update-listed");
    let [theirs, mine] = cloned(&scratch);
    let files = course::version::of_folder(&mine, |_| true).unwrap();
    Listing::of(&files).to_file().write(&mine.join(".faultlines/version.json")).unwrap();
    add_exercise(&mine, "my_sync");
    add_exercise(&theirs, "their_sync");
    fs::remove_dir_all(theirs.join(".git")).unwrap();
    xtask(&mine, &["update", "../theirs"]).exits(0);
    assert_has_both(&mine);

    fs::write(mine.join(OWN_WORK), b"not \xff text").unwrap();
    fs::write(mine.join("harness/ch02/src/my_sync/stub.rs"), "outdated").unwrap();
    xtask(&mine, &["stubs"]).exits(0).says("my_sync.rs is not the stub, and stays");
    assert_eq!(fs::read(mine.join(OWN_WORK)).unwrap(), b"not \xff text");

    fs::copy(theirs.join("course.toml"), mine.join("course.toml")).unwrap();
    xtask(&mine, &["new", "my_sync", "--chapter", "ch02"]).exits(2).warns("my_sync is there already");
}
