//! Where a new version comes from: a commit, an archive, or a folder. And what git is told afterwards.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use course::lineage::Lineage;
use course::repository;
use course::version::{self, File, Listing, Version};
use system::Failure;
use system::git::Git;

use super::merge::{self, Texts};
use super::{LISTING, WORK, archive};

/// The branch that `git pull` would take.
pub(super) const UPSTREAM: &str = "@{upstream}";

/// Where a copy may have its listing. The first one counts.
const LISTINGS: [&str; 2] = [handout::LISTING, LISTING];

/// How to name a new version.
fn how(root: &Path) -> String {
    let remote = repository::address(root);
    let remote = remote.map(|url| {
        format!("To follow its repository:\n  git remote add course {url}\n  cargo xtask update course/main\n\n")
    });
    format!(
        "Name the new version of the course. It may be an archive, or the folder it unpacks to:\n  \
         cargo xtask update ../course.tar.gz\n\
         Or it may be a branch, tag or commit of git:\n  \
         cargo xtask update upstream/main\n\n{}\
         In a course from `faultlines init`, install the new `faultlines` and run `faultlines update`.",
        remote.unwrap_or_default()
    )
}

/// Where a new version is.
pub(super) enum Origin {
    /// An archive or a folder, by its absolute path.
    Path(PathBuf),
    /// The course that a launcher carries, in the folder into which it has written it.
    Launcher(PathBuf),
    /// A commit of the learner's repository, by its id.
    Commit(String),
}

/// Files that were merged, each with the text that both sides began with, if that is known.
pub(super) type Bases = BTreeMap<String, Option<String>>;

/// A version as it came.
pub(super) struct Source {
    pub files: Version,
    pub lineage: Option<Lineage>,
}

impl Origin {
    /// What the command line means; without a name, the branch that `git pull` would take.
    pub(super) fn find(root: &Path, from: Option<&Path>) -> Result<Origin, Failure> {
        if let Some(path) = from.filter(|path| path.exists()).and_then(|path| std::path::absolute(path).ok()) {
            let inside = path.canonicalize().ok().zip(root.join(WORK).canonicalize().ok());
            let is_offered = inside.is_some_and(|(path, work)| path.starts_with(work));
            return Ok(if is_offered { Origin::Launcher(path) } else { Origin::Path(path) });
        }
        let name = from.map_or(UPSTREAM.into(), Path::to_string_lossy);
        let commit = match Git::repository(root) {
            Some(git) => fetch(git, &name).map_err(|reason| Failure::new(format!("{reason}\n\n{}", how(root))))?,
            None => None,
        };
        let why = match from {
            Some(_) => format!("`{name}` is not a file or folder, and git does not know it."),
            None => "This copy tracks no git branch, so there is nothing to fetch.".to_owned(),
        };
        commit.map(Origin::Commit).ok_or_else(|| Failure::new(format!("{why}\n\n{}", how(root))))
    }

    /// The name that finds it again, from any folder.
    pub(super) fn name(&self) -> PathBuf {
        match self {
            Origin::Path(path) | Origin::Launcher(path) => path.clone(),
            Origin::Commit(id) => id.into(),
        }
    }

    /// Whether it is a commit in the learner's history.
    pub(super) fn is_merged(&self, root: &Path) -> bool {
        matches!(self, Origin::Commit(id) if Git::at(root).is_ancestor(id, "HEAD"))
    }

    /// The files of the version, and its lineage if it has one.
    pub(super) fn read(&self, root: &Path) -> Result<Source, Failure> {
        let read = match self {
            Origin::Commit(id) => course_at(Git::at(root), id),
            Origin::Launcher(folder) => course_in(folder, false),
            Origin::Path(folder) if folder.is_dir() => course_in(folder, true),
            Origin::Path(archive) => unpacked(archive, &root.join(WORK).join("unpacked")),
        };
        let is_course =
            |new: &Source| new.files.contains_key("course.toml") && !version::exercises(&new.files).is_empty();
        let read = read.and_then(|new| is_course(&new).then_some(new).ok_or_else(|| NO_COURSE.to_owned()));
        read.map_err(|reason| {
            Failure::new(format!(
                "{} can't be used: {reason}\nNothing was changed.\n\n{}",
                self.name().display(),
                how(root)
            ))
        })
    }

    /// The listing in the commit, if that is one of a learner's own course from `faultlines init`.
    pub(super) fn tracked_listing(&self, root: &Path) -> Option<File> {
        let Origin::Commit(id) = self else { return None };
        file_at(Git::at(root), id, LISTING)
    }

    /// Tells git that the commit is merged, as `git pull` would: `git status` then shows only the learner's own work.
    /// Touches no file. `merged` has the files with changes of both sides. Returns whether there was a commit to merge.
    ///
    /// # Errors
    /// Why git was not told. The update is complete without it.
    pub(super) fn merge(&self, root: &Path, new: &Version, merged: &Bases, is_whole: bool) -> Result<bool, String> {
        let Origin::Commit(id) = self else { return Ok(false) };
        let git = Git::at(root);
        if !is_whole {
            return Err("that commit has solved exercises or solutions, which were not taken.".to_owned());
        }
        let head = git.commit("HEAD").ok_or("your repository has no commit yet.")?;
        if git.is_ancestor(id, &head) {
            return Ok(true);
        }
        let commit =
            if git.is_ancestor(&head, id) { id.clone() } else { merge_commit(root, [&head, id], new, merged)? };
        // This refuses to overwrite anything that is staged.
        git.text(&["read-tree", "-m", "-i", &head, &commit])?;
        git.text(&["update-ref", "-m", "cargo xtask update", "HEAD", &commit, &head])?;
        Ok(true)
    }
}

const NO_COURSE: &str = "there is no course in it.";

/// The commit of that name, after asking the remote that may have it.
fn fetch(git: Git<'_>, name: &str) -> Result<Option<String>, String> {
    let remotes = git.text(&["remote"])?;
    let remote = remotes.lines().find(|remote| name.strip_prefix(remote).is_some_and(|rest| rest.starts_with('/')));
    let known = git.commit(name);
    let fetched = match (remote, &known) {
        (Some(remote), _) => git.text(&["fetch", "--", remote]),
        (None, Some(_)) if name == UPSTREAM => git.text(&["fetch"]),
        (None, None) if name != UPSTREAM => git.text(&["fetch", "--all", "--tags"]),
        (None, _) => return Ok(known),
    };
    if let Err(reason) = fetched {
        eprintln!("git could not fetch, so only previously fetched commits are available:\n{reason}\n");
    }
    Ok(git.commit(name))
}

/// A commit with both parents. Its tree is the learner's last commit, plus the files that on disk now equal the new
/// version or were merged with it. What the learner has not committed stays uncommitted.
fn merge_commit(root: &Path, [head, id]: [&str; 2], new: &Version, merged: &Bases) -> Result<String, String> {
    let index = root.join(WORK).join("index");
    let git = Git::at(root).with_index(&index);
    git.text(&["read-tree", head])?;
    let different = git.text(&["diff", "--name-only", "--no-renames", "-z", head, id])?;
    let is_taken = |path: &&str| match (fs::read(root.join(path)), new.get(*path)) {
        (Ok(bytes), Some(file)) => File::new(bytes).is(file) || merged.contains_key(*path),
        (Err(_), None) => true,
        _ => false,
    };
    let taken: String = different.split('\0').filter(is_taken).flat_map(|path| [path, "\0"]).collect();
    git.bytes(&["update-index", "--add", "--remove", "--replace", "-z", "--stdin"], taken.as_bytes())?;
    for (path, base) in merged {
        // The file on disk may also have changes that are not committed.
        let Some((base, committed)) = base.as_ref().zip(file_at(git, head, path)) else { continue };
        let texts = Texts { base, mine: &committed.text(), new: &new[path].text() };
        let Some(text) = merge::cleanly(path, texts) else { continue };
        let blob = git.bytes(&["hash-object", "-w", "--stdin"], text.as_bytes())?;
        let mode = if new[path].executable { "100755" } else { "100644" };
        git.text(&["update-index", "--add", "--cacheinfo", mode, String::from_utf8_lossy(&blob).trim(), path])?;
    }
    // A course from `faultlines init` tracks its listing. If the course's own history is merged, git knows the version instead.
    let action = if file_at(git, id, LISTING).is_some() { "--add" } else { "--force-remove" };
    git.text(&["update-index", action, "--", LISTING])?;
    let tree = git.text(&["write-tree"])?;
    git.text(&["commit-tree", "-p", head, "-p", id, "-m", "Update the course", &tree])
}

/// The course in a folder, or in the one folder in it that has a course, as archives often have.
fn course_in(folder: &Path, follows_links: bool) -> Result<Source, String> {
    let is_course = |folder: &Path| folder.join("course.toml").is_file();
    let inside = fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path());
    let courses: Vec<PathBuf> = inside.filter(|folder| is_course(folder)).collect();
    let top = match &courses[..] {
        _ if is_course(folder) => folder,
        [only] => only,
        _ => return Err(NO_COURSE.to_owned()),
    };
    Ok(Source { files: version::of_folder_with_links(top, |_| true, |_| follows_links)?, lineage: lineage_in(top) })
}

/// The course in a commit. If the commit has a listing, its history is a learner's, and not that of the course.
fn course_at(git: Git<'_>, id: &str) -> Result<Source, String> {
    let listed = listing_at(git, id).map(|listing| listing.lineage_or_fingerprint());
    Ok(Source { files: version::of_commit(git, id)?, lineage: listed.or_else(|| Lineage::of_commit(git, id)) })
}

pub(super) fn file_at(git: Git<'_>, id: &str, path: &str) -> Option<File> {
    git.bytes(&["cat-file", "blob", &format!("{id}:{path}")], &[]).ok().map(File::new)
}

/// The listing of the course in a folder.
pub(super) fn listing_in(top: &Path) -> Option<Listing> {
    LISTINGS.into_iter().find_map(|path| Listing::load(&top.join(path)))
}

/// The listing in a commit.
pub(super) fn listing_at(git: Git<'_>, id: &str) -> Option<Listing> {
    LISTINGS.into_iter().find_map(|path| Listing::parse(&file_at(git, id, path)?.text()))
}

/// The lineage of the course in a folder: from its listing, or else from its git history.
pub(super) fn lineage_in(top: &Path) -> Option<Lineage> {
    let listed = listing_in(top).map(|listing| listing.lineage_or_fingerprint());
    listed.or_else(|| Lineage::of_commit(Git::repository(top)?, "HEAD"))
}

fn unpacked(archive: &Path, folder: &Path) -> Result<Source, String> {
    let _ = fs::remove_dir_all(folder);
    fs::create_dir_all(folder).map_err(|error| format!("{} can't be made: {error}.", folder.display()))?;
    let done = archive::unpack(archive, folder).map_err(|reason| {
        format!("it can't be unpacked.\n{reason:#}\nYou can unpack it yourself, and name the folder.")
    });
    let read = done.and_then(|()| course_in(folder, false));
    let _ = fs::remove_dir_all(folder);
    read
}
