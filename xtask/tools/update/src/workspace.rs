//! Whether cargo can read the workspace. Manifests that merge line by line may still not fit together.

use std::collections::BTreeMap;
use std::env;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use serde::Deserialize;

use super::MANIFEST;

#[derive(Deserialize)]
struct Metadata {
    packages: Vec<Package>,
}

#[derive(Deserialize)]
struct Package {
    name: String,
    features: BTreeMap<String, Vec<String>>,
    dependencies: Vec<Dependency>,
}

#[derive(Deserialize)]
struct Dependency {
    name: String,
    rename: Option<String>,
    path: Option<PathBuf>,
    features: Vec<String>,
}

/// Why cargo can't read the workspace in `root`; `None` if it can, or if there is no cargo to ask.
///
/// This needs no network, and writes no lock file. Cargo then resolves nothing, so the features that the packages ask
/// of each other are compared here.
pub(super) fn problem(root: &Path) -> Option<String> {
    if !root.join(MANIFEST).exists() {
        return None;
    }
    let mut cargo = Command::new(env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    cargo.args(["metadata", "--no-deps", "--offline", "--format-version=1", "--color=never"]);
    let said = cargo.current_dir(root).stdin(Stdio::null()).output().ok()?;
    if !said.status.success() {
        return Some(String::from_utf8_lossy(&said.stderr).trim().to_owned());
    }
    let Metadata { packages } = serde_json::from_slice(&said.stdout).ok()?;
    packages.iter().find_map(|package| missing_feature(package, &packages))
}

fn missing_feature(package: &Package, all: &[Package]) -> Option<String> {
    package.dependencies.iter().filter(|dependency| dependency.path.is_some()).find_map(|dependency| {
        let used = all.iter().find(|other| other.name == dependency.name)?;
        let name = dependency.rename.as_ref().unwrap_or(&dependency.name);
        let passed_on = package.features.values().flatten().filter_map(|entry| entry.split_once('/'));
        let passed_on = passed_on.filter(|(to, _)| to.trim_end_matches('?') == name).map(|(_, feature)| feature);
        let mut asked = dependency.features.iter().map(String::as_str).chain(passed_on);
        let missing = asked.find(|feature| *feature != "default" && !used.features.contains_key(*feature))?;
        Some(format!("`{}` needs the feature `{missing}` of `{}`, which does not have it.", package.name, used.name))
    })
}
