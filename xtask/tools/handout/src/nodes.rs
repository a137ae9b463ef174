//! The nodes of the book in a copy for students, which has no solutions to compile them from.

use std::path::Path;

use course::version::{File, Version};
use course::{lessons, repository};
use system::Failure;
use system::git::Git;
use system::web_address::SiteAddress;

/// What the compiled nodes are made from.
const SOURCES: [&str; 4] = ["course.toml", "harness", "lessons/plays", "solutions"];

/// Marks a line of the README that is true only of a copy whose puzzles can be played.
const NEEDS_PUZZLES: &str = "<!-- with puzzles -->";

/// Takes the lines that promise puzzles out of the README of a copy that has neither nodes nor a site.
pub(super) fn promise_no_missing_puzzles(copy: &mut Version) {
    if repository::has_site(copy) || copy.keys().any(|path| lessons::is_carried_module(path)) {
        return;
    }
    if let Some(readme) = copy.get_mut(repository::README).filter(|it| it.text().contains(NEEDS_PUZZLES)) {
        let kept: String = readme.text().split_inclusive('\n').filter(|line| !line.contains(NEEDS_PUZZLES)).collect();
        *readme = File::new(kept);
    }
}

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
        (0, Some(site)) => format!("The examples of its book are recordings, and its puzzles link to {site}.\n"),
        (0, None) => "The examples of its book are recordings, and its puzzles do not run. `--nodes` carries\n\
                      compiled nodes for them, and `--site URL` links them to your published book.\n"
            .to_owned(),
        (count, _) => format!(
            "\nIt carries the compiled nodes of {count} lessons ({} MB). They give away how our solutions\n\
             behave, the names of their fields and messages, and their compiled code, but no source.\n\
             With them, an archive of the whole course is too large for `grade`: ask for `exercises/` alone.\n",
            sizes.iter().sum::<usize>().div_ceil(1_000_000)
        ),
    }
}
