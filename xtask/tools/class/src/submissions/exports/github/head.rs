//! The commit that a clone has checked out. Git is not run, because a clone's configuration can make it run programs.

use std::ffi::OsStr;

use crate::submissions::tree::Tree;

const MAX_BYTES: u64 = 1 << 20;

/// The id of the commit, if this folder of the class is a clone.
pub(super) fn commit(class: &Tree, folder: &str) -> Option<String> {
    let git = class.folder(OsStr::new(folder)).ok()?.folder(OsStr::new(".git")).ok()?;
    let head = text(&git, "HEAD")?;
    let Some(branch) = head.trim().strip_prefix("ref: ") else { return Some(head) };
    text(&git, branch).or_else(|| {
        let packed = text(&git, "packed-refs")?;
        packed
            .lines()
            .filter_map(|line| line.split_once(' '))
            .find(|(_, name)| *name == branch)
            .map(|(id, _)| id.to_owned())
    })
}

fn text(folder: &Tree, path: &str) -> Option<String> {
    match path.split_once('/') {
        Some(("" | "..", _)) => None,
        Some((inner, rest)) => text(&folder.folder(OsStr::new(inner)).ok()?, rest),
        None => String::from_utf8(folder.read(OsStr::new(path), MAX_BYTES).ok()?).ok(),
    }
}
