//! A crate outside the course, with the manifest that `docs/own-system.md` gives.

use std::fs;
use std::process::Command;

use author::prove::released;
use course::{Context, version};
use testkit::{Ran, Scratch, recorded};

const PAGE: &str = "docs/own-system.md";
const TEMPLATE: &str = "lessons/project/src/lib.rs";

/// What is added to the template of a project.
const ADDITION: &str = r#"
/// The crate `simulation` must leave this choice to its user.
#[global_allocator]
static ALLOCATOR: std::alloc::System = std::alloc::System;

#[test]
fn a_false_promise() {
    simulation().always("No ticket is sold", |state| sales(state) == 0).check();
}
"#;

fn todays(path: &str) -> String {
    recorded::text(&testkit::root().join(path)).replace("\r\n", "\n")
}

fn documented_manifest(page: &str) -> String {
    let (_, section) = page.split_once("## From a crate outside the course").expect("the page has this section");
    let (_, block) = section.split_once("```toml\n").expect("the section has a manifest");
    block.split_once("```").expect("the manifest ends").0.to_owned()
}

/// The documented manifest with paths in place of the git repository, which lacks what is not committed.
fn manifest(context: &Context, page: &str) -> String {
    let mut manifest = documented_manifest(page);
    for (entry, folder) in [
        ("simulation = {", "harness/kits/simulation"),
        ("prints = {", "harness/support/prints"),
        ("package = \"seeded_std\",", "harness/support/seeded_std"),
    ] {
        let by_path = format!("{entry} path = {:?}", context.root.join(folder));
        manifest = manifest.replace(&format!("{entry} git = \"URL\""), &by_path);
    }
    format!("[package]\nname = \"tickets\"\nedition = \"2024\"\n\n[workspace]\n\n{manifest}")
}

#[test]
fn the_documented_profile_names_only_packages_that_simulation_uses() {
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["tree", "--offline", "-p", "simulation", "--edges", "normal", "--prefix", "none"]);
    let tree = Ran::of(cargo.current_dir(testkit::root())).exits(0).stdout;
    let manifest: toml::Table = documented_manifest(&todays(PAGE)).parse().unwrap();
    let packages = manifest["profile"]["dev"]["package"].as_table().expect("it is a table");
    assert!(packages.contains_key("simulation"));
    for name in packages.keys().filter(|name| *name != "*") {
        assert!(tree.lines().any(|line| line.starts_with(&format!("{name} v"))), "`{name}` is not in\n{tree}");
    }
}

#[test]
#[ignore = "full tier: compiles the engine in another workspace"]
fn a_crate_outside_the_course_passes_and_fails_with_its_own_allocator_and_without_flags() {
    assert_passes_and_fails(&todays(PAGE), &todays(TEMPLATE));
}

#[test]
#[ignore = "full tier: compiles the engine in another workspace"]
fn the_last_releases_crate_outside_the_course_is_as_todays_or_passes_and_fails_too() {
    let commit = released::COMMITS.last().expect("there is a release");
    let Ok(git) = released::find(testkit::root(), commit) else { testkit::skip_for_lack_of_history() };
    let release = version::of_commit(git, commit).expect("git can read it");
    let [page, template] = [PAGE, TEMPLATE].map(|path| release[path].text());
    let manifest = documented_manifest(&page);
    assert!(manifest.contains("simulation = "), "{manifest}");
    if manifest != documented_manifest(&todays(PAGE)) || template != todays(TEMPLATE) {
        assert_passes_and_fails(&page, &template);
    }
}

/// Tests a crate with the manifest in this page, and with this template of a project as its code.
fn assert_passes_and_fails(page: &str, template: &str) {
    let context = Context::load().unwrap();
    let folder = Scratch::new("outside");
    folder.write("Cargo.toml", manifest(&context, page));
    fs::copy(context.root.join("Cargo.lock"), folder.path("Cargo.lock")).unwrap();
    folder.write("src/lib.rs", format!("{template}{ADDITION}"));
    let mut cargo = Command::new(env!("CARGO"));
    cargo.args(["test", "--lib", "--offline", "--target-dir"]).arg(context.scratch().join("outside"));
    cargo.current_dir(&folder.0).env_remove("RUSTFLAGS").env_remove("CARGO_ENCODED_RUSTFLAGS");
    // Cargo would not compile the packages of a git repository incrementally either.
    let ran = Ran::of(cargo.env("CARGO_INCREMENTAL", "0").env("RUST_BACKTRACE", "0")).exits(101);
    ran.says("test the_promises_hold ... ok").says("2 passed; 1 failed");
    // Only a violation has a command that replays it.
    ran.says("No ticket is sold").says("--exact a_false_promise ");
}
