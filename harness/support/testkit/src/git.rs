//! Repositories for tests.

use std::path::Path;
use std::process::Command;

use crate::Ran;

/// Runs git, which has to succeed, and returns what it prints. The arguments are separated by spaces.
#[track_caller]
pub fn git(folder: &Path, args: &str) -> String {
    let mut git = Command::new("git");
    // In a hook, these would lead to the repository of the course.
    for name in ["GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"] {
        git.env_remove(name);
    }
    Ran::of(git.current_dir(folder).args(args.split(' '))).exits(0).stdout.trim_end().to_owned()
}

/// Commits all that is in a folder, which becomes a repository if it is none.
#[track_caller]
pub fn commit(folder: &Path) {
    git(folder, "init --quiet --initial-branch=main");
    for setting in ["user.name Ann", "user.email ann@example.org", "commit.gpgsign false"] {
        git(folder, &format!("config {setting}"));
    }
    git(folder, "add --all");
    git(folder, "commit --quiet --message=more");
}
