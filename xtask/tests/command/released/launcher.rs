//! `faultlines`: today's with a course that a release's has made, and a release's with today's course.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::{self, Command, Stdio};
use std::{env, fs};

use course::version::File;
use report::Summary;
use system::git::Git;
use testkit::{Ran, git};

use super::handouts::{Release, assert_lineage_goes_on, commits, next_version, read, releases, succeed};
use crate::checkout::{Checkout, mirror, temporary};

const MANIFEST: &str = "xtask/launcher/Cargo.toml";
const OWN_EXERCISE: &str = "exercises/ch02-time-and-clocks/src/from_template.rs";
const OWN_SOLUTION: &str = "solutions/ch02-time-and-clocks/src/from_template.rs";
const TODAYS_XTASK: &str = env!("CARGO_BIN_EXE_xtask");

/// Builds the launcher that carries the course in `root`.
fn build(root: &Path, name: &str) -> PathBuf {
    let target = temporary(&format!("{name}-launcher"));
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["build", "--release", "--manifest-path", MANIFEST]).current_dir(root);
    // Only a release build carries the course, and it need not be fast.
    cargo.env("CARGO_PROFILE_RELEASE_OPT_LEVEL", "0");
    cargo.env("CARGO_TARGET_DIR", &target).env("CARGO_BUILD_BUILD_DIR", &target);
    Ran::from(cargo.output().expect("cargo is there")).exits(0);
    target.join("release/faultlines")
}

/// The launcher of a release, if it had one.
fn launcher_of(release: &Release) -> Option<PathBuf> {
    // It carries the course as it was released, without the changes that the build of its command needed.
    Git::at(&release.root).text(&["checkout", "--force", "HEAD"]).expect("the clone is ours");
    release.root.join(MANIFEST).exists().then(|| build(&release.root, release.name))
}

/// Today's launcher, with the version of the checkout, which is higher than that of any release.
fn todays_launcher(checkout: &Checkout) -> PathBuf {
    let line = |manifest: &str| {
        let text = checkout.read(manifest);
        text.lines().find(|line| line.starts_with("version = ")).expect("it has a version").to_owned()
    };
    checkout.write(MANIFEST, checkout.read(MANIFEST).replacen(&line(MANIFEST), &line("Cargo.toml"), 1));
    build(&checkout.root, "today")
}

/// A folder outside of any course, where `init` works. It is removed at the end.
struct Desk(PathBuf);

impl Desk {
    fn new(name: &str) -> Desk {
        let desk = Desk(env::temp_dir().join(format!("faultlines-released-{}-{name}", process::id())));
        fs::create_dir_all(&desk.0).expect("the temporary folder is writable");
        desk
    }

    /// Runs a launcher in a folder of the desk. In the place of cargo, a script names an `xtask` that is built already.
    fn run(&self, launcher: &Path, xtask: impl AsRef<Path>, folder: &str, args: &[&str]) -> Ran {
        let script = format!("#!/bin/sh\necho '{}'\n", serde_json::json!({ "executable": xtask.as_ref() }));
        let script = File { bytes: script.into(), executable: true };
        script.write(&self.0.join("bin/cargo")).expect("the temporary folder is writable");
        let mut path = OsString::from(self.0.join("bin:"));
        path.push(env::var_os("PATH").expect("it is set"));
        let mut command = Command::new(launcher);
        command.args(args).current_dir(self.0.join(folder)).stdin(Stdio::null()).env("PATH", path);
        // The settings of whoever runs the tests may sign commits, or start hooks.
        command.env("GIT_CONFIG_GLOBAL", self.0.join("gitconfig")).env("GIT_CONFIG_NOSYSTEM", "1");
        Ran::from(command.output().expect("the launcher is there"))
    }
}

impl Drop for Desk {
    fn drop(&mut self) {
        fs::remove_dir_all(&self.0).ok();
    }
}

#[test]
#[ignore = "full tier: builds earlier releases"]
fn todays_launcher_updates_a_course_from_a_released_one_which_still_runs_its_commands() {
    let checkout = next_version();
    let today = todays_launcher(&checkout);
    let desk = Desk::new("update");
    desk.run(&today, TODAYS_XTASK, ".", &["init", "new"]).exits(0);
    let new = read(&desk.0.join("new"));
    assert!(new["Cargo.toml"].is(&File::new(checkout.read("Cargo.toml"))), "it carries today's course");
    for release in releases(&checkout) {
        let Some(released) = launcher_of(&release) else { continue };
        let folder = release.name;
        let learner = desk.0.join(folder);
        desk.run(&released, &release.program, ".", &["init", folder]).exits(0);
        release.do_work(&learner);

        // A course before 0.6.0 is updated by the command that the launcher carries, and a later one by its own.
        let is_early = ["4fc2b0c8", "6746643e", "9f367629"].contains(&release.name);
        let xtask = if is_early { Path::new(TODAYS_XTASK) } else { &release.program };
        let update = || drop(desk.run(&today, xtask, folder, &["update"]).exits(0));
        assert_lineage_goes_on(&learner.join(".faultlines/version.json"), update);
        release.assert_updated(&learner, &new);
        let passed = desk.run(&today, TODAYS_XTASK, folder, &["list", "--state", "passed"]).exits(0).stdout;
        assert!(passed.contains("lamport_clock") && !passed.contains("changed"), "{passed}");

        // Today's programs know the version by what the release has stored, and the older launcher does not go back.
        desk.run(&today, TODAYS_XTASK, folder, &["update"]).exits(0);
        desk.run(&released, TODAYS_XTASK, folder, &["update"]).exits(2);
        release.assert_updated(&learner, &new);

        // In the place of the checkout, the harness is compiled already. Here the launcher gets the real cargo.
        mirror(&learner, &checkout.root);
        let mut check = checkout.program(&released.to_string_lossy(), &["check", "lamport_clock", "--json"]);
        let summary = Ran::from(check.output().expect("the launcher is there")).exits(0).json::<Summary>();
        assert_eq!(summary.exercises().next().expect("one was asked for").notes, [], "no kept play is skipped");
    }
}

#[test]
#[ignore = "full tier: builds earlier releases"]
fn the_last_release_updates_each_kind_of_copy_with_an_instructors_exercise_and_lecture() {
    const LECTURE: &str = "lessons/src/lectures/own.md";
    const PLAN: &str = "# My own lecture\n\n## A slide\n\nIts text.\n";
    let checkout = Checkout::apart();
    let release = Release::build(commits().last().expect("there is a release"), &checkout);
    let released = launcher_of(&release).expect("it has a launcher");
    let desk = Desk::new("instructor");
    desk.run(&released, &release.program, ".", &["init", "launched"]).exits(0);
    let clone = &release.root;
    let launched = &desk.0.join("launched");
    let handout = &desk.0.join("handout");
    for course in [clone, launched] {
        succeed(&release.program, course, &["new", "from_template", "--chapter", "ch02"]);
        fs::write(course.join(LECTURE), PLAN).expect("the course is ours");
        git::commit(course);
    }
    succeed(&release.program, clone, &["handout", &handout.to_string_lossy()]);

    succeed(&release.program, clone, &["update", &checkout.root.to_string_lossy()]);
    desk.run(&todays_launcher(&checkout), &release.program, "launched", &["update"]).exits(0);
    // The release cuts the instructor's new course by its own lists of folders.
    succeed(&release.program, handout, &["update", &clone.to_string_lossy()]);

    let today = read(&checkout.root);
    for course in [handout, launched, clone] {
        let there = read(course);
        assert_eq!(there[LECTURE].text(), PLAN);
        let is_stale = |path: &&String| path.ends_with(".rs") && !today.contains_key(*path);
        let stale = Vec::from_iter(there.keys().filter(is_stale).filter(|path| !path.contains("from_template")));
        assert!(stale.is_empty(), "{}: {stale:?}", course.display());
    }
    for course in [handout, launched, clone] {
        // In the place of the checkout, the harness is compiled already.
        mirror(course, &checkout.root);
        checkout.write(OWN_EXERCISE, course::stub::without_markers(&read(clone)[OWN_SOLUTION].text()));
        Ran::of(&mut checkout.program(env!("CARGO"), &["xtask", "check", "from_template"])).exits(0);
    }
}
