//! A project that a release has made, and that a learner has edited.

use std::collections::BTreeMap;
use std::fs;
use std::path::PathBuf;

use course::Course;
use serde::Deserialize;
use testkit::{Ran, recorded};

use super::corrections::corrected_text;
use super::tokens::events;
use crate::checkout::Checkout;

#[derive(Deserialize)]
struct Projects {
    project: Vec<Project>,
}

/// A project, and what the release has made of it.
#[derive(Deserialize)]
struct Project {
    name: String,
    /// The tests that pass.
    passing: Vec<String>,
    /// The tests that fail, each with a text of its failure.
    failing: BTreeMap<String, String>,
    replay: Vec<Replay>,
    /// A token for `play`, and the promise that its run breaks.
    play: Play,
}

/// A failure that a test has printed.
#[derive(Deserialize)]
struct Replay {
    test: String,
    /// The command after `again:`.
    again: String,
    /// The [`events`] of its run.
    events: String,
}

#[derive(Deserialize)]
struct Play {
    token: String,
    broken: String,
}

/// Puts the projects of all releases into the checkout.
fn add_projects(checkout: &Checkout) -> Vec<Project> {
    let mut all = Vec::new();
    for list in recorded::all("projects", "projects.toml") {
        let projects: Projects = toml::from_str(&corrected_text(&list)).expect("it is well-formed");
        for project in projects.project {
            let folder = checkout.root.join("projects").join(&project.name);
            recorded::copy(&list.with_file_name(&project.name), &folder);
            // Under its own name, the recorded manifest would be taken for that of a crate of the course.
            fs::rename(folder.join("Cargo.toml.txt"), folder.join("Cargo.toml")).expect("the copy is ours");
            all.push(project);
        }
    }
    all
}

/// Runs a command that begins with `cargo`.
fn cargo(checkout: &Checkout, line: &str) -> Ran {
    Ran::of(&mut checkout.program(env!("CARGO"), &Vec::from_iter(line.split(' ').skip(1))))
}

#[test]
#[ignore = "push tier: copies the course"]
fn a_released_project_is_a_member_of_the_workspace_and_the_commands_know_it() {
    let checkout = Checkout::fresh();
    for Project { name, .. } in add_projects(&checkout) {
        let tree = cargo(&checkout, &format!("cargo tree --offline --package {name} --all-features --depth=1"));
        tree.exits(0).says(" simulation v").says(" real v");
        checkout.run(&["check", &name]).exits(2).warns(&format!("cargo test -p {name}"));
    }
}

#[test]
#[ignore = "full tier: compiles a project"]
fn a_released_project_has_the_same_verdicts_and_its_tokens_show_the_same_runs() {
    let checkout = Checkout::fresh();
    for project in add_projects(&checkout) {
        assert_verdicts_stay(&checkout, &project);
        project.replay.iter().for_each(|replay| assert_run_stays(&checkout, &project, replay));
        assert_play_stays(&checkout, &project);
        // The load is undecided, because real processes show no state, or else it finds the project's bug.
        let load = checkout.run(&["run", &project.name, "--load", "--seconds", "1", "--kills", "0"]);
        load.exits(1).says("nodes get requests");
    }
}

fn assert_verdicts_stay(checkout: &Checkout, project: &Project) {
    let Ran { stdout, stderr, .. } = cargo(checkout, &format!("cargo test -p {} --lib", project.name));
    let today = stdout.lines().filter_map(|line| line.strip_prefix("test ")?.split_once(" ... "));
    let passing = project.passing.iter().map(|test| (test.as_str(), "ok"));
    let failing = project.failing.keys().map(|test| (test.as_str(), "FAILED"));
    assert_eq!(BTreeMap::from_iter(today), passing.chain(failing).collect(), "{stdout}{stderr}");
    for (test, reason) in &project.failing {
        let failure = stdout.split("\n---- ").find(|part| part.starts_with(&format!("{test} stdout")));
        assert!(failure.is_some_and(|it| it.contains(reason)), "`{test}` failed with `{reason}`:\n{stdout}");
    }
}

fn assert_run_stays(checkout: &Checkout, project: &Project, replay: &Replay) {
    let Replay { test, again, events: released } = replay;
    let ran = cargo(checkout, again).exits(101);
    ran.says(&project.failing[test]);
    let page = ran.stdout.lines().find_map(|line| line.strip_prefix("page:")).expect("a failure has a page");
    let lines = recorded::text(&PathBuf::from(page.trim()).with_extension("jsonl"));
    assert_eq!(events(&lines), Vec::from_iter(released.lines()), "{again}\n{}", ran.stdout);
}

/// Asks the project's own program, as the server of `play` does.
fn assert_play_stays(checkout: &Checkout, project: &Project) {
    let Project { name, play: Play { token, broken }, .. } = project;
    let built = cargo(checkout, &format!("cargo build -p {name} --features play --message-format=json")).exits(0);
    let mut messages = built.stdout.lines().map(recorded::parse);
    let program = messages.find_map(|it| it["executable"].as_str().map(PathBuf::from)).expect("it has a program");
    let request = report::play::Request { token: Some(token.clone()), moves: Vec::new(), until_ms: 0 };
    let budget = Course::load(&checkout.root).expect("our own course is well-formed").budget;
    let answer = supervise::play::with(&program, name, budget, &request).expect("the token can be played");
    let today = Vec::from_iter(answer.promises.into_iter().filter_map(|promise| Some(promise.broken?.happened)));
    assert!(today.iter().any(|happened| happened.contains(broken)), "{token} broke `{broken}`, and breaks {today:?}");
}
