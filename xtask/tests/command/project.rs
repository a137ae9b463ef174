//! A system of one's own: `project`, and what the other commands do with one.

use std::fs;
use std::path::Path;
use std::process::Command;

use testkit::{Ran, Scratch};

use crate::checkout::Checkout;
use crate::update::{cloned, commit, xtask};

const CODE: &str = "projects/test_shops/src/lib.rs";

/// Lets cargo resolve the workspace, and list what a package depends on.
fn tree(root: &Path, options: &str) -> Ran {
    let args = ["tree", "--offline", "--prefix=none", "--format={p} {f}"];
    Ran::of(Command::new(env!("CARGO")).args(args).args(options.split(' ')).current_dir(root)).exits(0)
}

#[test]
#[ignore = "push tier: copies the course"]
fn a_project_stays_out_of_a_handout_and_survives_an_update() {
    let scratch = Scratch::new("project-update");
    let [theirs, mine] = cloned(&scratch);
    xtask(&theirs, &["project", "secret"]).exits(0);
    tree(&theirs, "-p secret");
    commit(&theirs);
    xtask(&theirs, &["handout", "../student"]).exits(0).says("projects/");
    let student = scratch.path("student");
    assert!(!student.join("projects").exists());
    tree(&student, "--locked -p xtask");

    // The new version has another Cargo.toml and another Cargo.lock.
    fs::remove_dir_all(theirs.join("projects/secret")).unwrap();
    scratch.write(
        "theirs/Cargo.toml",
        scratch.read("theirs/Cargo.toml").replacen("\nversion = \"0", "\nversion = \"7", 1),
    );
    tree(&theirs, "-p xtask");
    commit(&theirs);
    for (root, update) in [(student, &["update", "../theirs"][..]), (mine, &["update"])] {
        xtask(&root, &["project", "test_shops"]).exits(0).says("cargo test -p test_shops");
        tree(&root, "-p test_shops");
        fs::write(root.join(CODE), "// Mine.").unwrap();
        xtask(&root, update).exits(0);
        tree(&root, "-p test_shops").says("simulation v7.");
        assert_eq!(fs::read_to_string(root.join(CODE)).unwrap(), "// Mine.");
    }
}

#[test]
#[ignore = "push tier: copies the course"]
fn bad_names_and_options_are_refused_and_leftovers_do_not_stop_cargo() {
    let scratch = Scratch::new("project-names");
    let root = &scratch.0;
    crate::checkout::mirror(testkit::root(), root);
    xtask(root, &["project", "test_shops"]).exits(0);
    scratch.write("projects/stray/src/lib.rs", "mine");
    scratch.write("projects/notes.txt", "mine");
    let refusals = [
        ("project my-shop", "only a to z"),
        ("project ../up", "only a to z"),
        ("project match", "keyword"),
        ("project com1", "Windows"),
        ("project raft", "an exercise"),
        ("project async_trait", "a crate that the course uses"),
        ("project test_shops", "taken by projects/test_shops"),
        ("project stray", "taken by projects/stray"),
        ("check test_shops", "cargo test -p test_shops"),
        ("check projects/test_shops/src/lib.rs", "cargo test -p test_shops"),
        ("replay test_shops/safety@1.2.0-4.5f6a7b8c", "cargo xtask play test_shops/safety@"),
        ("run test_shops --solutions", "--solutions is for exercises"),
    ];
    for (line, reason) in refusals {
        xtask(root, &Vec::from_iter(line.split(' '))).exits(2).warns(reason);
    }
    assert_eq!(scratch.read("projects/stray/src/lib.rs"), "mine");
    fs::remove_dir_all(root.join("projects/test_shops/src")).unwrap();
    tree(root, "-p xtask");
    fs::remove_dir_all(root.join("projects")).unwrap();
    tree(root, "-p xtask");
}

/// With one other feature in any crate below it, the harness would be compiled again.
#[test]
fn a_project_has_the_crates_of_an_exercise_with_the_same_features() {
    let of_exercise = tree(testkit::root(), "-p ch05-exercises").stdout;
    let of_project = tree(testkit::root(), "-p project_template").stdout;
    let new = of_project.lines().filter(|line| !of_exercise.lines().any(|it| it == line.trim_end_matches(" (*)")));
    let names = Vec::from_iter(new.filter_map(|line| line.split(' ').next()));
    assert_eq!(names, ["project_template", "simulation", "send_wrapper"]);
}

/// The code with each `diff` of the lesson, and the promise that the lesson quotes after it.
fn planted_bugs(code: &str) -> Vec<(String, String)> {
    let lesson = fs::read_to_string(testkit::root().join("lessons/src/own-system.md")).unwrap();
    let plant = |rest: &str| {
        let (diff, after) = rest.split_once("```").unwrap();
        let side = |sign| String::from_iter(diff.lines().filter_map(|line| line.strip_prefix([' ', sign])));
        assert_eq!(code.matches(&side('-')).count(), 1, "{diff}");
        (code.replace(&side('-'), &side('+')), after.split('"').nth(1).unwrap().to_owned())
    };
    lesson.split("```diff").skip(1).map(plant).collect()
}

#[test]
fn the_bugs_of_the_lesson_fit_the_template() {
    let code = fs::read_to_string(testkit::root().join("lessons/project/src/lib.rs")).unwrap();
    let bugs = planted_bugs(&code);
    assert!(bugs.len() == 3 && bugs.iter().all(|(wrong, promise)| *wrong != code && code.contains(promise)));
}

/// The promises that are broken in the run of a token, as the page of `play` gets them.
fn broken_in_a_play(checkout: &Checkout, token: &str) -> Vec<String> {
    let build = ["build", "-p", "test_shops", "--features", "play"];
    Ran::of(&mut checkout.program(env!("CARGO"), &build)).exits(0);
    let program = crate::checkout::temporary("target").join("debug/test_shops-play");
    let request = report::play::Request { token: Some(token.to_owned()), moves: Vec::new(), until_ms: 0 };
    let budget = course::Course::load(&checkout.root).unwrap().budget;
    let answer = supervise::play::with(&program, "test_shops", budget, &request).unwrap();
    answer.promises.into_iter().filter_map(|promise| Some(promise.broken?.happened)).collect()
}

#[test]
#[ignore = "full tier: compiles a copy of the course"]
fn a_new_project_passes_and_its_bugs_are_found_by_tests_plays_and_real_processes() {
    let checkout = Checkout::fresh();
    let cargo = |line: &str| Ran::of(&mut checkout.program(env!("CARGO"), &Vec::from_iter(line.split(' '))));
    checkout.run(&["project", "test_shops"]).exits(0);
    cargo("test -p test_shops").exits(0).says("2 passed");
    let code = checkout.read(CODE);
    for (wrong, promise) in planted_bugs(&code) {
        checkout.write(CODE, wrong);
        let failed = cargo("test -p test_shops the_promises_hold").exits(101);
        let again = failed.says(&promise).stdout.lines().find_map(|line| line.strip_prefix("again:")).unwrap();
        cargo(again.trim().trim_start_matches("cargo ")).exits(101).says(&promise);
        let broken = broken_in_a_play(&checkout, again.rsplit(' ').next().unwrap());
        assert!(broken.iter().any(|happened| happened.contains(&promise)), "{broken:?}");
        let page = checkout.run(&["debug", again.rsplit(' ').next().unwrap(), "--no-open"]).exits(0).stdout;
        let page = checkout.read(page.trim());
        assert!(page.contains("\"name\":\"projects/test_shops/src/lib.rs\"") && page.contains("\"kind\":\"value\""));
        // The build with probes has not replaced the project's own.
        assert_eq!(broken_in_a_play(&checkout, again.rsplit(' ').next().unwrap()), broken);
    }
    let load = |code: &str| {
        checkout.write(CODE, code);
        checkout.run(&["run", "test_shops", "--load", "--seconds", "3", "--kills", "3"]).exits(1)
    };
    load(&code).says("Judged, and not broken:\n  No ticket is sold twice").says("undecided");
    load(&code.replace("context.disk().sync();", "")).says("\"No ticket is sold twice\" is false");
    load("half written").says("`test_shops` does not compile");
    checkout.run(&["check", "flaky_rpc", "--solutions"]).exits(0);
}
