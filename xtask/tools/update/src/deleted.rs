//! Files of the course that the user has deleted.

use std::collections::BTreeSet;

use course::version::Version;

/// Without these files, and those in these folders, a command does not compile or does not start.
const NEEDED: [&str; 8] =
    [".cargo/", "Cargo.lock", "Cargo.toml", "course.toml", "exercises/", "harness/", "lessons/project/", "xtask/"];

/// Whether the course needs a file to build. The solutions of a chapter may be missing, but only all together.
pub(super) fn is_needed(path: &str, disk: &Version) -> bool {
    match path.strip_prefix("solutions/ch").and_then(|rest| rest.split_once('/')) {
        Some((chapter, _)) => has_any(disk, &format!("solutions/ch{chapter}/"), |_| true),
        None => NEEDED.iter().any(|needed| path.starts_with(needed)) && !handout::is_for_authors(path),
    }
}

/// Short names for some files of a version. A folder stands for its files if there are several, and all are among them.
pub(super) fn by_folder(paths: &BTreeSet<String>, version: &Version) -> Vec<String> {
    let name = |path: &String| {
        let stands_for_it = |folder: &&str| {
            has_any(version, folder, |other| other != path) && !has_any(version, folder, |other| !paths.contains(other))
        };
        path.match_indices('/').map(|(at, _)| &path[..=at]).find(stands_for_it).unwrap_or(path).to_owned()
    };
    let mut names: Vec<String> = paths.iter().map(name).collect();
    names.dedup();
    names
}

fn has_any(version: &Version, folder: &str, is_meant: impl Fn(&String) -> bool) -> bool {
    let paths = version.range(folder.to_owned()..).map(|(path, _)| path);
    paths.take_while(|path| path.starts_with(folder)).any(is_meant)
}
