//! Crates in `projects/` that stop cargo, and so every command. The manual must have each message, and a cure that works.

use std::fs;
use std::process::Command;

use testkit::{Ran, Scratch};

const PROJECT: &str = "course/projects/mine";
const MANIFEST: &str = "course/projects/mine/Cargo.toml";

fn manifest(name: &str, dependencies: &str) -> String {
    format!(
        "[package]\nname = '{name}'\nedition = '2024'\n[lib]\npath = 'src/lib.rs'\n[dependencies]\n{dependencies}\n"
    )
}

/// A workspace with the course's pattern for projects, their template, and one project.
fn course() -> Scratch {
    let ours = fs::read_to_string(testkit::root().join("Cargo.toml")).unwrap();
    let pattern = ours.lines().find(|line| line.contains("/play-and-run/")).unwrap();
    let scratch = Scratch::new("project-broken");
    scratch.write("course/Cargo.toml", format!("[workspace]\nresolver = '3'\nmembers = [\n{pattern}\n]\n"));
    for (folder, name) in [("course/lessons/project", "template"), (PROJECT, "mine")] {
        scratch.write(format!("{folder}/Cargo.toml"), manifest(name, ""));
        scratch.write(format!("{folder}/src/lib.rs"), "");
        scratch.write(format!("{folder}/play-and-run/play.rs"), "");
    }
    scratch
}

fn cargo(scratch: &Scratch, line: &str) -> Ran {
    let mut cargo = Command::new(env!("CARGO"));
    Ran::of(cargo.args(line.split(' ')).args(["--offline", "--color=never"]).current_dir(scratch.path("course")))
}

/// Resolves the workspace, as the `cargo run` of `cargo xtask` does.
fn resolve(scratch: &Scratch) -> Ran {
    cargo(scratch, "tree --package template")
}

#[track_caller]
fn assert_is_explained(scratch: &Scratch, message: &str) {
    resolve(scratch).exits(101).warns(message).warns("projects");
    let page = fs::read_to_string(testkit::root().join("docs/troubleshooting.md")).unwrap();
    let (_, section) = page.split_once("## A project stops every command").unwrap();
    assert!(section.split("\n## ").next().unwrap().contains(message), "{message}");
}

#[test]
fn the_manual_has_the_message_of_each_wrong_manifest_and_moving_the_project_away_helps() {
    let member = "failed to load manifest for workspace member";
    let misspelt = "template = { path = '../../lessons/project', features = ['misspelt'] }";
    for (text, message) in [
        (Some("[package".to_owned()), member),
        (None, member),
        (Some(manifest("mine", "unknown.workspace = true")), member),
        (Some(manifest("mine", "unknown.path = 'nowhere'")), member),
        (Some(manifest("mine", "not_in_any_registry = '1'")), "no matching package named"),
        (Some(manifest("mine", misspelt)), "failed to select a version"),
        (Some(manifest("mine", "mine.path = '.'")), "cyclic package dependency"),
        (Some(manifest("template", "")), "two packages named"),
        (Some(manifest("mine", "[workspace]")), "multiple workspace roots"),
    ] {
        let scratch = course();
        match text {
            Some(text) => scratch.write(MANIFEST, text),
            None => fs::remove_file(scratch.path(MANIFEST)).unwrap(),
        }
        assert_is_explained(&scratch, message);
        fs::rename(scratch.path(PROJECT), scratch.path("away")).unwrap();
        resolve(&scratch).exits(0);
    }
}

#[test]
fn a_deleted_crate_from_cargo_new_is_explained_and_taking_it_out_of_the_members_helps() {
    for (deleted, message) in [("", "failed to read"), ("/src", "no targets specified")] {
        let scratch = course();
        cargo(&scratch, "new --vcs=none projects/scratch").exits(0);
        fs::remove_dir_all(scratch.path(format!("course/projects/scratch{deleted}"))).unwrap();
        assert_is_explained(&scratch, message);
        scratch.write("course/Cargo.toml", scratch.read("course/Cargo.toml").replace("\"projects/scratch\",", ""));
        resolve(&scratch).exits(0);
    }
}
