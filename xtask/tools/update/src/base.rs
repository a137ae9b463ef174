//! The version that a copy began with: the base of every merge.
//!
//! Its listing has the fingerprints of all files, and the texts of a few. Other texts are looked up in git.

use std::collections::BTreeSet;
use std::path::Path;

use course::lineage::{Lineage, Number};
use course::version::{self, File, Listing, Version};
use serde::{Deserialize, Serialize};
use system::git::Git;

use super::MANIFEST;
use super::news::{self, CHANGELOG};
use super::origin::{self, Origin};

/// A version that a copy has had.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Earlier {
    pub listing: Listing,
    /// See [`Base::is_guessed`].
    pub is_guessed: bool,
}

/// The version that a copy began with.
pub(super) struct Base<'a> {
    pub listing: Listing,
    /// Whether it may already have some of the user's changes, and not only the course's files.
    pub is_guessed: bool,
    /// The lineage of the version that the files are.
    pub lineage: Lineage,
    /// The paths at which `listing` was corrected, because the disk has another version there.
    pub taken_back: BTreeSet<String>,
    /// The versions that the copy has had, the latest first.
    pub known: Vec<Earlier>,
    root: &'a Path,
    origin: &'a Origin,
}

impl<'a> Base<'a> {
    fn new(root: &'a Path, origin: &'a Origin, listing: Listing, is_guessed: bool) -> Self {
        let lineage = listing.lineage_or_fingerprint();
        let known = vec![Earlier { listing: listing.clone(), is_guessed }];
        Base { listing, is_guessed, lineage, taken_back: BTreeSet::new(), known, root, origin }
    }

    /// The base that the copy's own listing names.
    pub(super) fn listed(root: &'a Path, origin: &'a Origin) -> Option<Self> {
        Some(Base::new(root, origin, origin::listing_in(root)?, false))
    }

    /// Takes the base of one file from another version.
    pub(super) fn take_from(&mut self, earlier: &Earlier, path: String) {
        // The guess may have taken a file of the user's for the course's.
        self.is_guessed |= earlier.is_guessed && !self.listing.files.contains_key(&path);
        let Listing { files, texts, .. } = &mut self.listing;
        for (mine, theirs) in [(files, &earlier.listing.files), (texts, &earlier.listing.texts)] {
            mine.remove(&path);
            mine.extend(theirs.get(&path).map(|entry| (path.clone(), entry.clone())));
        }
        self.taken_back.insert(path);
    }

    /// Whether a file is what one of the copy's versions has at this path.
    pub(super) fn has_had(&self, path: &str, file: &File) -> bool {
        self.known.iter().any(|earlier| earlier.listing.has(path, file))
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
        let listing = Listing::of(&version::of_commit(git, &commit).ok()?);
        Some(Base::new(root, origin, Listing { lineage: Lineage::of_commit(git, "HEAD"), ..listing }, is_guessed))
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
        self.text_in(&self.listing, path)
    }

    /// The same for any version.
    pub(super) fn text_in(&self, listing: &Listing, path: &str) -> Option<String> {
        if let Some(text) = listing.texts.get(path) {
            return Some(text.clone());
        }
        listing.files.get(path)?;
        let (tip, source) = match self.origin {
            Origin::Commit(id) => (id.as_str(), None),
            Origin::Path(folder) | Origin::Launcher(folder) => ("--all", Git::repository(folder)),
        };
        let in_history = |git: Git<'_>| {
            let commits = git.text(&["rev-list", "--full-history", "--all", tip, "--", path]).ok()?;
            commits.lines().filter_map(|id| origin::file_at(git, id, path)).find(|file| listing.has(path, file))
        };
        Git::repository(self.root).into_iter().chain(source).find_map(in_history).map(|file| file.text())
    }
}
