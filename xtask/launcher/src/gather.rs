//! Packs a checkout of the course into one file. The build script and the example `package` do that.
//!
//! A pack is one file after the other, sorted by path: a line `MODE SIZE PATH`, and then that many bytes. `MODE` is `x`
//! for a program and `-` for any other file. One file, because cargo leaves out of a package every folder that has a
//! `Cargo.toml`. The first file is not one of the course, and has an empty path: it lists the commit that was packed
//! and then those before it, a line each. It is empty if git does not know them.

use std::collections::BTreeMap;
use std::fs;
use std::io;
use std::path::Path;
use std::process::{Command, Stdio};

/// The name of the pack, in a package and in the build folder.
pub const PACK: &str = "course.pack";

/// What a learner gets. A list of what is given: a checkout may also hold an instructor's submissions.
///
/// `.ci` and `.github` are not in it. They would test the whole course whenever a learner pushes an exercise.
const CARRIED: [&str; 28] = [
    ".cargo",
    ".config",
    ".devcontainer",
    ".gitattributes",
    ".gitignore",
    ".vscode",
    "ARCHITECTURE.md",
    "CHANGELOG.md",
    "CONTRIBUTING.md",
    "Cargo.lock",
    "Cargo.toml",
    "LICENSE-APACHE",
    "LICENSE-MIT",
    "README.md",
    "benches",
    "clippy.toml",
    "course.toml",
    "docs",
    "exercises",
    "handout.json",
    "harness",
    "lessons",
    "published",
    "rust-analyzer.toml",
    "rust-toolchain.toml",
    "rustfmt.toml",
    "solutions",
    "xtask",
];

/// The files and folders at the top of `root` that are packed.
pub fn tops(root: &Path) -> impl Iterator<Item = &'static str> {
    CARRIED.into_iter().filter(move |top| root.join(top).exists())
}

/// The course in `root`, with a stub in the place of each exercise.
///
/// # Errors
/// If a file can't be read; the text names it.
pub fn pack(root: &Path) -> Result<Vec<u8>, String> {
    let mut found = Vec::new();
    for top in tops(root) {
        walk(root, top.to_owned(), &mut found)?;
    }
    found.retain(|path| !path.starts_with("exercises/") || is_of_a_package(path));
    // Each path in the pack, and the file that it is read from.
    let mut sources: BTreeMap<String, &String> = found.iter().map(|path| (path.clone(), path)).collect();
    sources.extend(found.iter().filter_map(|stub| Some((exercise_of(stub, &found)?, stub))));
    let history = history(root);
    let mut pack = format!("- {} \n{history}", history.len()).into_bytes();
    for (path, source) in sources {
        let source = root.join(source);
        let mode = if is_program(&source) { 'x' } else { '-' };
        let bytes = read(&source)?;
        pack.extend(format!("{mode} {} {path}\n", bytes.len()).bytes());
        pack.extend(bytes);
    }
    Ok(pack)
}

/// The ids of the last commit and of all before it.
fn history(root: &Path) -> String {
    let mut git = Command::new("git");
    // A repository further up is somebody else's.
    git.arg("--git-dir").arg(root.join(".git")).args(["rev-list", "--topo-order", "HEAD", "--"]);
    let output = git.stdin(Stdio::null()).output().ok().filter(|output| output.status.success());
    output.and_then(|output| String::from_utf8(output.stdout).ok()).unwrap_or_default()
}

/// The bytes of a file.
///
/// # Errors
/// If it can't be read; the text names it.
pub fn read(path: &Path) -> Result<Vec<u8>, String> {
    fs::read(path).map_err(|error| format!("{} can't be read: {error}.", path.display()))
}

/// Adds the files at or below `path`. Links are left out, as in an update.
fn walk(root: &Path, path: String, found: &mut Vec<String>) -> Result<(), String> {
    let place = root.join(&path);
    let unread = |error: io::Error| format!("{} can't be read: {error}.", place.display());
    let kind = place.symlink_metadata().map_err(unread)?.file_type();
    if kind.is_file() {
        found.push(path);
    } else if kind.is_dir() && path != "lessons/book" {
        for entry in fs::read_dir(&place).map_err(unread)? {
            let name = entry.map_err(unread)?.file_name();
            if let Some(name) = name.to_str().filter(|name| is_of_the_course(name)) {
                walk(root, format!("{path}/{name}"), found)?;
            }
        }
    }
    Ok(())
}

/// Whether a name is not git's, Finder's, cargo's or the learner's own, and can be written on every system.
fn is_of_the_course(name: &str) -> bool {
    ![".git", ".DS_Store", "target", ".faultlines"].contains(&name) && !name.contains(['\n', '\\', ':'])
}

/// Whether a file is one of those that make a chapter of `exercises/` a package. All others there are somebody's work.
fn is_of_a_package(path: &str) -> bool {
    path.splitn(3, '/').nth(2).is_some_and(|rest| ["Cargo.toml", "src/lib.rs", "tests/grade.rs"].contains(&rest))
}

/// The file that a learner writes, if `stub` is the stub of an exercise.
fn exercise_of(stub: &str, found: &[String]) -> Option<String> {
    let ["harness", chapter, "src", id, "stub.rs"] = stub.split('/').collect::<Vec<_>>()[..] else { return None };
    let prefix = format!("exercises/{chapter}-");
    let mut packages = found.iter().filter_map(|path| path.strip_suffix("/Cargo.toml"));
    Some(format!("{}/src/{id}.rs", packages.find(|package| package.starts_with(&prefix))?))
}

#[cfg(unix)]
fn is_program(path: &Path) -> bool {
    use std::os::unix::fs::PermissionsExt;
    path.metadata().is_ok_and(|file| file.permissions().mode() & 0o100 != 0)
}

#[cfg(not(unix))]
fn is_program(_: &Path) -> bool {
    false
}
