//! The versions that a copy has had, and the files that have gone back to one of them.
//!
//! Git can take back an update, or a part of it, and leave the listing as it is. Measured from that listing, each old
//! file would be a change of the user's, and would stay. So the listing is [checked](check) against the files, and a file
//! that is of another version gets that version as its base.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::path::Path;

use course::lineage::Lineage;
use course::version::{self, File, Listing, Version};
use system::git::Git;

use super::base::{Base, Earlier};
use super::merge;
use super::origin::{self, Origin};

/// The [`Earlier`] versions that updates have recorded, the latest first.
pub(super) const RECORD: &str = ".faultlines/earlier-versions.json";

/// Each takes a few hundred kilobytes. Git knows the version that a copy began with for longer.
const MAX_RECORDED: usize = 8;

/// The recorded versions. Without them an update still works, so a damaged record counts as none.
fn recorded(root: &Path) -> Vec<Earlier> {
    fs::read(root.join(RECORD)).ok().and_then(|json| serde_json::from_slice(&json).ok()).unwrap_or_default()
}

/// Records the version that the copy's listing names, and those that it has had before.
pub(super) fn record(root: &Path, known: &[Earlier]) -> io::Result<()> {
    let mut all = Vec::from_iter(origin::listing_in(root).map(|listing| Earlier { listing, is_guessed: false }));
    for earlier in known {
        if all.len() < MAX_RECORDED && all.iter().all(|other| other.listing.files != earlier.listing.files) {
            all.push(earlier.clone());
        }
    }
    File::new(serde_json::to_vec(&all)?).write(&root.join(RECORD))
}

/// The base that the copy's listing names, checked against the files. `was_taken_back` says that a stopped run has
/// found files of another version, which it may have replaced since.
pub(super) fn checked_base<'a>(
    root: &'a Path,
    origin: &'a Origin,
    new: &Version,
    lineage: &Lineage,
    was_taken_back: bool,
) -> Option<Base<'a>> {
    let mut base = Base::listed(root, origin)?;
    let committed = Git::repository(root).and_then(|git| origin::listing_at(git, "HEAD")).or_else(|| {
        let is_whole_course = !root.join(handout::LISTING).exists();
        let in_history = is_whole_course.then(|| Base::in_history(root, origin, new, lineage))??;
        (!in_history.is_guessed).then_some(in_history.listing)
    });
    // Whoever asks for the same version again has most likely taken it back.
    let is_repeated = new.iter().all(|(path, file)| path == handout::LISTING || base.listing.has(path, file));
    let at_least = if is_repeated || was_taken_back { Extent::Some } else { Extent::Unknown };
    let mut others = Vec::from_iter(committed.map(|listing| Earlier { listing, is_guessed: false }));
    others.extend(recorded(root));
    others.retain(|earlier| earlier.listing.files != base.listing.files);
    for earlier in others {
        check(root, &mut base, earlier, new, at_least);
    }
    Some(base)
}

/// Corrects the base where the disk has the earlier version.
fn check(root: &Path, base: &mut Base<'_>, earlier: Earlier, new: &Version, at_least: Extent) {
    let differences = differences(root, &base.listing, &earlier.listing, new);
    let has = |state: State| differences.iter().any(|it| it.state == state);
    let extent = if has(State::Earlier) && !has(State::Listed) { Extent::Whole } else { at_least };
    // A guess may have changes of the user's. Those that they put back must not be replaced by one update after another.
    let is_an_old_guess = earlier.is_guessed && base.known.len() > 1;
    if extent == Extent::Whole || !is_an_old_guess {
        for path in (Comparison { root, base, earlier: &earlier, new, extent }).taken_back(differences) {
            base.take_from(&earlier, path);
        }
    }
    if extent == Extent::Whole {
        base.lineage = earlier.listing.lineage_or_fingerprint();
        base.known.insert(0, earlier);
    } else {
        base.known.push(earlier);
    }
}

/// How much of an update is known to have been taken back.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Extent {
    Whole,
    Some,
    /// Perhaps nothing.
    Unknown,
}

/// A path at which the listing and an earlier version differ.
struct Difference {
    path: String,
    state: State,
}

/// What the disk has at such a path.
#[derive(PartialEq, Eq)]
enum State {
    /// Both versions have a file, and this is the listed one.
    Listed,
    /// Both have a file, and this is the earlier one.
    Earlier,
    /// Both have a file, and this is neither.
    Edited(File),
    /// Only the earlier version has a file, and one is there.
    Unlisted(File),
    /// Only the listing has a file, and none is there.
    Missing,
}

/// Exercises are left out, because the stubs beside their contracts say whether they are untouched.
fn differences(root: &Path, listed: &Listing, earlier: &Listing, new: &Version) -> Vec<Difference> {
    let work: BTreeSet<String> = version::exercises(new).into_values().map(|places| places.work).collect();
    let paths: BTreeSet<&String> = listed.files.keys().chain(earlier.files.keys()).collect();
    let differs = |path: &&String| listed.files.get(*path) != earlier.files.get(*path) && !work.contains(*path);
    let difference = |path: &String| {
        let [is_listed, was_there] = [listed, earlier].map(|listing| listing.files.contains_key(path));
        let state = match File::read(&root.join(path)).ok() {
            None if was_there => return None,
            None => State::Missing,
            // Git leaves a file that it does not track, whatever else it takes back.
            Some(_) if !was_there => return None,
            Some(file) if !is_listed => State::Unlisted(file),
            Some(file) if listed.has(path, &file) => State::Listed,
            Some(file) if earlier.has(path, &file) => State::Earlier,
            Some(file) => State::Edited(file),
        };
        Some(Difference { path: path.clone(), state })
    };
    paths.into_iter().filter(differs).filter_map(difference).collect()
}

struct Comparison<'a> {
    root: &'a Path,
    base: &'a Base<'a>,
    earlier: &'a Earlier,
    new: &'a Version,
    extent: Extent,
}

impl Comparison<'_> {
    /// The paths that are as in the earlier version, except for changes of the user's.
    ///
    /// A user may also edit, add or delete a file by themselves. So those count only beside a surer sign.
    fn taken_back(&self, differences: Vec<Difference>) -> Vec<String> {
        let is_old = |it: &Difference| {
            it.state == State::Earlier && (self.extent != Extent::Unknown || !self.is_undone_by_a_commit(&it.path))
        };
        let (old, others): (Vec<_>, Vec<_>) = differences.into_iter().partition(is_old);
        let has_sign = !old.is_empty() || self.extent != Extent::Unknown;
        let may_be_removed = !self.earlier.is_guessed || self.extent != Extent::Unknown;
        let goes_with_them = |Difference { path, state }: &Difference| match state {
            State::Listed | State::Earlier => false,
            State::Edited(file) => has_sign && self.is_closer_to_earlier(path, file),
            State::Unlisted(file) if self.new.contains_key(path) && self.earlier.listing.has(path, file) => true,
            State::Unlisted(_) => has_sign && may_be_removed,
            State::Missing => has_sign && (self.extent == Extent::Whole || !self.is_undone_by_a_commit(path)),
        };
        old.into_iter().chain(others.into_iter().filter(goes_with_them)).map(|it| it.path).collect()
    }

    /// Whether the last commit that has touched a file has replaced or deleted the listed one. That was meant.
    fn is_undone_by_a_commit(&self, path: &str) -> bool {
        let before = |git: Git<'_>| {
            let commit = git.text(&["rev-list", "-1", "HEAD", "--", path]).ok().filter(|id| !id.is_empty())?;
            origin::file_at(git, &format!("{commit}^"), path)
        };
        Git::repository(self.root).and_then(before).is_some_and(|file| self.base.listing.has(path, &file))
    }

    fn is_closer_to_earlier(&self, path: &str, file: &File) -> bool {
        let distance = |listing: &Listing| {
            let in_new = self.new.get(path).filter(|new| listing.has(path, new)).map(File::text);
            Some(merge::distance(&in_new.or_else(|| self.base.text_in(listing, path))?, &file.text()))
        };
        distance(&self.earlier.listing)
            .zip(distance(&self.base.listing))
            .is_some_and(|(earlier, listed)| earlier < listed)
    }
}
