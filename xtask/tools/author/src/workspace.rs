//! The packages of the course, and those whose tests a changed file can reach.
//!
//! A changed file adds these tests to `cargo xtask test`:
//!
//! - A file in a crate: that crate, the crates that depend on it, and those whose code names its folder.
//! - A file outside the crates: the crates whose code names its top folder, such as `lessons/`.
//! - A file of the harness, the command, a solution or a lesson, or the README: also all solutions and stories, and the
//!   crates that read the course.
//! - A file in `docs/`, or any Markdown or JavaScript: also those crates, except the command.
//! - `Cargo.toml`, `Cargo.lock`, `.cargo/` or `course.toml` at the root, or a record of a release: the whole tier.
//! - A learner's exercise or project, or a `Cargo.lock` that has only gained or only lost packages: nothing.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use build::compile;
use course::checkout::relative;
use course::{Context, version};
use serde::Deserialize;
use system::Failure;
use system::meter::Meter;

/// The package of the command, whose tests check all solutions.
pub(super) const COMMAND: &str = "xtask";

/// The library through which the command and its tools read the course.
const READER: &str = "course";

/// The beginnings of the paths on which any test may depend.
const SHARED: [&str; 5] = ["Cargo.", ".cargo/", "rust-toolchain", "course.toml", "xtask/tests/released/"];

/// The beginnings of the paths that a check reads or compiles, or that show its stories.
const OF_CHECKS: [&str; 7] =
    ["harness/", "solutions/", "exercises/", "lessons/src/", "lessons/plays/", "lessons/questions/", "README.md"];

/// The folders of the packages that a learner writes.
const OF_LEARNERS: [&str; 2] = ["exercises", "projects"];

/// The folder of the package that each project is a copy of.
const TEMPLATE: &str = "lessons/project";

/// What `cargo metadata` says.
#[derive(Deserialize)]
pub(super) struct Workspace {
    workspace_root: PathBuf,
    packages: Vec<Package>,
}

#[derive(Deserialize)]
struct Package {
    name: String,
    manifest_path: PathBuf,
    dependencies: Vec<Dependency>,
}

#[derive(Deserialize)]
struct Dependency {
    name: String,
    /// `None` for an ordinary one, as opposed to one of tests or of a build script.
    #[serde(default)]
    kind: Option<String>,
}

impl Workspace {
    /// The packages, without those that a learner writes.
    pub fn load(context: &Context) -> Result<Workspace, Failure> {
        let mut workspace = Workspace::load_all(context)?;
        let of_learner = OF_LEARNERS.map(|folder| workspace.workspace_root.join(folder));
        workspace.packages.retain(|it| !of_learner.iter().any(|folder| it.manifest_path.starts_with(folder)));
        Ok(workspace)
    }

    /// The packages, with those that a learner writes.
    pub fn load_all(context: &Context) -> Result<Workspace, Failure> {
        let failed = |why: String| Failure::new(format!("cargo can't list the packages of the course:\n\n{why}"));
        let mut cargo = compile::command(context, &Meter::silent());
        cargo.args(["metadata", "--no-deps", "--format-version", "1"]);
        let output = cargo.output().map_err(|error| failed(error.to_string()))?;
        serde_json::from_slice(&output.stdout).map_err(|_| failed(String::from_utf8_lossy(&output.stderr).into_owned()))
    }

    /// The folders of the packages that neither an exercise nor a project depends on.
    pub fn unneeded_by_learners(&self) -> BTreeSet<String> {
        let folder = |package: &Package| relative(&self.workspace_root, &package.manifest_path.with_file_name(""));
        let is_below = |package: &Package, top: &str| package.manifest_path.starts_with(self.workspace_root.join(top));
        let is_start = |package: &&Package| OF_LEARNERS.iter().chain(&[TEMPLATE]).any(|top| is_below(package, top));
        let mut to_visit = Vec::from_iter(self.packages.iter().filter(is_start));
        let mut needed = BTreeSet::new();
        while let Some(package) = to_visit.pop() {
            if needed.insert(&package.name) {
                let ordinary = package.dependencies.iter().filter(|it| it.kind.is_none());
                to_visit.extend(ordinary.filter_map(|wanted| self.packages.iter().find(|it| it.name == wanted.name)));
            }
        }
        let unneeded = self.packages.iter().filter(|package| !needed.contains(&package.name));
        unneeded.map(|package| folder(package).trim_end_matches('/').to_owned()).collect()
    }

    pub fn names(&self) -> BTreeSet<&str> {
        self.packages.iter().map(|package| package.name.as_str()).collect()
    }

    /// The packages whose tests may have other results after a change of these files. If in doubt, a package is among them.
    pub fn reached_by(&self, paths: &[String]) -> BTreeSet<&str> {
        let mut reached = BTreeSet::new();
        let mut places = BTreeSet::new();
        let readers_of_course = self.with_dependents(READER);
        for path in paths.iter().filter(|path| !is_of_a_learner(path)) {
            let is_in = |beginnings: &[&str]| beginnings.iter().any(|it| path.starts_with(it));
            if is_in(&SHARED) {
                return self.names();
            }
            let owner = self.owner(path);
            reached.extend(owner.into_iter().flat_map(|package| self.with_dependents(&package.name)));
            if is_in(&OF_CHECKS) {
                reached.extend(&readers_of_course);
            } else if is_in(&["docs/"]) || path.ends_with(".md") || path.ends_with(".js") {
                // The tests of tools follow links, read syllabuses and lint scripts, wherever those are.
                reached.extend(readers_of_course.iter().filter(|name| **name != COMMAND));
            }
            places.insert(match owner {
                Some(package) => relative(&self.workspace_root, package.folder()) + "/",
                None => path.split_inclusive('/').take(1).collect(),
            });
        }
        reached.extend(self.readers(&places));
        reached
    }

    /// The innermost package around a file.
    fn owner(&self, path: &str) -> Option<&Package> {
        let path = self.workspace_root.join(path);
        path.ancestors().find_map(|folder| self.packages.iter().find(|package| package.folder() == folder))
    }

    fn with_dependents<'a>(&'a self, name: &'a str) -> BTreeSet<&'a str> {
        let mut found = BTreeSet::new();
        let mut open = vec![name];
        while let Some(used) = open.pop() {
            if found.insert(used) {
                let users = self.packages.iter().filter(|it| it.dependencies.iter().any(|its| its.name == used));
                open.extend(users.map(|package| package.name.as_str()));
            }
        }
        found
    }

    /// The packages whose code names one of these folders or files. The command names all, so [`OF_CHECKS`] decides for it.
    fn readers(&self, places: &BTreeSet<String>) -> Vec<&str> {
        if places.is_empty() {
            return Vec::new();
        }
        let names_one = |text: &str| places.iter().any(|place| text.contains(place));
        let reads = |file: &version::File| {
            let text = file.text();
            names_one(&text) && text.lines().any(|line| !line.trim_start().starts_with("//") && names_one(line))
        };
        let is_code = |path: &str| path.ends_with(".rs") || !path.contains('.') && !path.ends_with("specimens");
        let has_reader = |folder: &Path| {
            folder.is_dir() && version::of_folder(folder, is_code).ok().is_none_or(|it| it.values().any(reads))
        };
        let is_reader = |package: &&Package| ["src", "tests"].iter().any(|it| has_reader(&package.folder().join(it)));
        self.packages.iter().filter(|it| it.name != COMMAND).filter(is_reader).map(|it| it.name.as_str()).collect()
    }
}

impl Package {
    fn folder(&self) -> &Path {
        self.manifest_path.parent().expect("a manifest is in a folder")
    }
}

/// Whether a file is a learner's work, which the course's tests are not about.
fn is_of_a_learner(path: &str) -> bool {
    match path.split('/').collect::<Vec<_>>()[..] {
        ["exercises", _, "src" | "tests", file, ..] => !["lib.rs", "grade.rs"].contains(&file),
        ["projects", ..] => true,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_reaches_its_package_and_those_that_use_or_read_it() {
        let workspace = Workspace::load(&Context::load().unwrap()).unwrap();
        let reached = |path: &str| workspace.reached_by(&[path.to_owned()]);
        for (path, inside, outside) in [
            ("xtask/libraries/spreadsheet/src/lib.rs", "spreadsheet sheet class", "xtask ch01 jail"),
            ("harness/ch09/src/saga/mod.rs", "ch09 ch09-solutions judge xtask book", "ch08 problems"),
            ("solutions/ch07-consensus/src/raft.rs", "ch07-solutions real xtask", "ch07"),
            ("lessons/src/ch07/raft.md", "ch07-solutions book xtask", "jail"),
            ("docs/sheets.md", "sheet book", "xtask ch08"),
        ] {
            let reached = reached(path);
            assert!(inside.split(' ').all(|name| reached.contains(name)), "{path}: {reached:?}");
            assert!(!outside.split(' ').any(|name| reached.contains(name)), "{path}: {reached:?}");
        }
        assert_eq!(reached("Cargo.lock"), workspace.names());
        // A crate whose code had the last name in one piece would count as its reader.
        for path in ["exercises/ch07-consensus/src/raft.rs", "projects/mine/Cargo.toml", concat!("my-output", ".log")] {
            assert_eq!(reached(path), BTreeSet::new(), "{path}");
        }
    }
}
