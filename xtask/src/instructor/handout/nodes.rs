//! The nodes of the book in a copy for students, which has no solutions to compile them from.

use std::path::Path;

use crate::Failure;
use crate::course::lessons;
use crate::course::version::Version;
use crate::system::git::Git;
use crate::system::web_address::SiteAddress;

/// What the compiled nodes are made from.
const SOURCES: [&str; 4] = ["course.toml", "harness", "lessons/plays", "solutions"];

/// The nodes are compiled from the files on the disk, and the rest of a handout comes from the last commit.
pub(super) fn code_is_committed(root: &Path) -> Result<(), Failure> {
    let status = [&["status", "--short", "--untracked-files=no", "--"], &SOURCES[..]].concat();
    let changes = Git::at(root).text(&status).unwrap_or_default();
    if changes.is_empty() {
        return Ok(());
    }
    let files: String = changes.lines().map(|line| format!("  {}\n", line.trim())).collect();
    Err(Failure::new(format!(
        "No handout was made: these files are not as in your last commit.\n{files}\n\
         The nodes would be compiled from them, and might not fit the lessons that students get.\n\
         Commit the changes, or put them aside with `git stash`, and run this again."
    )))
}

/// What the instructor is told about the examples and puzzles of this copy.
pub(super) fn describe(copy: &Version, site: Option<&SiteAddress>) -> String {
    let sizes: Vec<usize> =
        copy.iter().filter(|(path, _)| lessons::is_carried_module(path)).map(|(_, file)| file.bytes.len()).collect();
    match (sizes.len(), site) {
        (0, Some(site)) => format!("The examples and puzzles of its book link to {site}.\n"),
        (0, None) => "The examples and puzzles of its book do not run. `--nodes` carries compiled nodes for them,\n\
                      and `--site URL` links them to your published book.\n"
            .to_owned(),
        (count, _) => format!(
            "\nIt carries the compiled nodes of {count} lessons ({} MB). They give away how our solutions\n\
             behave, the names of their fields and messages, and their compiled code, but no source.\n\
             With them, an archive of the whole course is too large for `grade`: ask for `exercises/` alone.\n",
            sizes.iter().sum::<usize>().div_ceil(1_000_000)
        ),
    }
}
