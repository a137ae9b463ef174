//! The test that the folders show what may depend on what. Cargo sees to it that there is no circle among crates.

use std::path::{Path, PathBuf};
use std::process::Command;

use serde::Deserialize;
use testkit::Ran;

/// Each folder, with the folders whose crates its own may use. A crate counts for the first folder that it is in.
const LAYERS: [(&str, &[&str]); 9] = [
    ("harness/support/seeded_std", &["harness/engine/sim"]),
    ("harness/support/prints", &["harness/engine/sim"]),
    ("harness/support", &["harness/support"]),
    ("harness/engine", &["harness/support", "harness/engine"]),
    ("harness", &["harness"]),
    ("xtask/bootstrap", &["xtask/libraries/toolchain"]),
    ("xtask/libraries/problems", &["harness/engine/check", "harness/engine/sim"]),
    ("xtask/tools", &["harness/support", "harness/engine", "harness/sandbox/jail", "xtask/libraries", "xtask/tools"]),
    // The command links no check, so code under test can't crash it.
    ("xtask", &["harness/support", "harness/engine/report", "xtask/libraries"]),
];

#[derive(Deserialize)]
struct Workspace {
    workspace_root: PathBuf,
    packages: Vec<Package>,
}

#[derive(Deserialize)]
struct Package {
    manifest_path: PathBuf,
    dependencies: Vec<Dependency>,
}

#[derive(Deserialize)]
struct Dependency {
    /// `None` for an ordinary one, as opposed to one of tests or of a build script.
    kind: Option<String>,
    /// `None` for a crate from elsewhere.
    path: Option<PathBuf>,
}

#[test]
fn a_crate_uses_only_the_folders_that_its_own_may_use() {
    let mut cargo = Command::new(env!("CARGO"));
    let workspace: Workspace = Ran::of(cargo.args(["metadata", "--no-deps", "--format-version=1"])).exits(0).json();
    let is_in = |path: &Path, folder: &str| path.starts_with(workspace.workspace_root.join(folder));
    let mut checked = 0;
    for Package { manifest_path, dependencies } in &workspace.packages {
        let Some((_, allowed)) = LAYERS.iter().find(|(folder, _)| is_in(manifest_path, folder)) else { continue };
        for used in dependencies.iter().filter(|it| it.kind.is_none()).filter_map(|it| it.path.as_ref()) {
            let is_allowed = allowed.iter().any(|folder| is_in(used, folder));
            assert!(is_allowed, "{} must not use {}", manifest_path.display(), used.display());
            checked += 1;
        }
    }
    assert!(checked > 100, "the crates are not found");
}
