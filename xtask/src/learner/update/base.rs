//! The version that a copy began with: the base of every merge.
//!
//! Its listing has the fingerprints of all files, and the texts of a few. Other texts are looked up in git.

use std::path::Path;

use super::MANIFEST;
use super::news::{self, CHANGELOG};
use super::origin::{self, Origin};
use crate::course::lineage::{Lineage, Number};
use crate::course::version::{self, File, Listing, Version};
use crate::system::git::Git;

/// The version that a copy began with.
pub(super) struct Base<'a> {
    pub listing: Listing,
    /// Whether it may already have some of the user's changes, and not only the course's files.
    pub is_guessed: bool,
    root: &'a Path,
    origin: &'a Origin,
}

impl<'a> Base<'a> {
    /// The base that the copy's own listing names.
    pub(super) fn listed(root: &'a Path, origin: &'a Origin) -> Option<Self> {
        Some(Base { listing: origin::listing_in(root)?, is_guessed: false, root, origin })
    }

    /// The last commit in the copy's history that is known to be the course's. Without one, a commit is guessed: where
    /// the copy left the branch that it follows, or else its first.
    pub(super) fn in_history(root: &'a Path, origin: &'a Origin, new: &Version, lineage: &Lineage) -> Option<Self> {
        let git = Git::repository(root)?;
        let history = git.text(&["rev-list", "--topo-order", "HEAD", "--"]).ok()?;
        let number = |manifest: Option<File>| Number::in_manifest(&manifest?.text());
        let is_my_version =
            |id: &str| number(origin::file_at(git, id, MANIFEST)) == number(File::read(&root.join(MANIFEST)).ok());
        // An archive of the repository has no lineage, but its changelog names the commits of the releases.
        let releases = news::released_commits(&new.get(CHANGELOG).map(File::text).unwrap_or_default());
        let is_my_release = |id: &str| releases.iter().any(|release| id.starts_with(release)) && is_my_version(id);
        let known = match origin {
            Origin::Commit(id) => git.text(&["merge-base", "HEAD", id]).ok(),
            _ => history.lines().find(|id| lineage.has_commit(id) || is_my_release(id)).map(str::to_owned),
        };
        let is_guessed = known.is_none();
        let commit = known.or_else(|| {
            let followed = git.text(&["merge-base", "HEAD", origin::UPSTREAM]).ok();
            let is_a_course = |id: &str| origin::file_at(git, id, "course.toml").is_some() && is_my_version(id);
            followed.into_iter().chain(history.lines().last().map(str::to_owned)).find(|id| is_a_course(id))
        })?;
        Some(Base { listing: Listing::of(&version::of_commit(git, &commit).ok()?), is_guessed, root, origin })
    }

    /// Whether a file came from the source of the new version, although the listing does not say so. An instructor may
    /// commit to a class's repository without making the listing again.
    pub(super) fn came_from_source(&self, path: &str, mine: &File) -> bool {
        let (git, tip) = match self.origin {
            Origin::Commit(id) => (Git::repository(self.root), id.as_str()),
            Origin::Path(folder) | Origin::Launcher(folder) => (Git::repository(folder), "HEAD"),
        };
        let Some(git) = git else { return false };
        let commits = match self.origin {
            _ if !self.listing.files.contains_key(path) => git.text(&["rev-list", "--full-history", tip, "--", path]),
            // To go back to an earlier text of a listed file is a change, so only the last common commit counts.
            Origin::Commit(_) => git.text(&["merge-base", "HEAD", tip]),
            Origin::Path(_) | Origin::Launcher(_) => return false,
        };
        let is_mine = |id| origin::file_at(git, id, path).is_some_and(|file| file.is(mine));
        commits.unwrap_or_default().lines().any(is_mine)
    }

    /// The text that a file had, if the listing has it, or the git history of this copy or of the new version.
    pub(super) fn text(&self, path: &str) -> Option<String> {
        if let Some(text) = self.listing.texts.get(path) {
            return Some(text.clone());
        }
        self.listing.files.get(path)?;
        let (tip, source) = match self.origin {
            Origin::Commit(id) => (id.as_str(), None),
            Origin::Path(folder) | Origin::Launcher(folder) => ("--all", Git::repository(folder)),
        };
        let in_history = |git: Git<'_>| {
            let commits = git.text(&["rev-list", "--full-history", "--all", tip, "--", path]).ok()?;
            commits.lines().filter_map(|id| origin::file_at(git, id, path)).find(|file| self.listing.has(path, file))
        };
        Git::repository(self.root).into_iter().chain(source).find_map(in_history).map(|file| file.text())
    }
}
