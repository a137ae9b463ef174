//! One version of the course: all its files in memory, from a commit or a folder.
//!
//! Only paths are understood here, and no `course.toml`: an old program has to read a version that is newer than itself.

use std::collections::BTreeMap;
use std::fs;
use std::hash::Hasher;
use std::io;
use std::path::Path;

use serde::{Deserialize, Serialize};
use system::git::Git;
use system::{files, settings};

use crate::checkout::relative;
use crate::lineage::{Lineage, VersionId};
use crate::progress;

/// A file of the course.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct File {
    /// The file's contents.
    pub bytes: Vec<u8>,
    /// Whether the file is executable.
    pub executable: bool,
}

impl File {
    /// A file that is not executable.
    pub fn new(bytes: impl Into<Vec<u8>>) -> File {
        File { bytes: bytes.into(), executable: false }
    }

    /// The contents, as text with LF line ends.
    pub fn text(&self) -> String {
        String::from_utf8_lossy(&self.bytes).replace("\r\n", "\n")
    }

    /// The contents as TOML, read in the same way as a file on the disk; none if they are not TOML.
    pub fn table(&self) -> Option<toml::Table> {
        Some(settings::of_text(intake::text(&self.bytes).ok()?).ok()?.value)
    }

    /// A number that changes with the contents, but not with the line ends that Windows gives it.
    pub fn fingerprint(&self) -> String {
        let is_kept = |(at, byte): &(usize, &u8)| **byte != b'\r' || self.bytes.get(at + 1) != Some(&b'\n');
        // FNV-1a. Versions of the course compare these with each other, so it must never change.
        let mut hash = fnv::FnvHasher::default();
        self.bytes.iter().enumerate().filter(is_kept).for_each(|(_, byte)| hash.write_u8(*byte));
        format!("{:016x}", hash.finish())
    }

    /// Whether both are the same except for their line ends.
    pub fn is(&self, other: &File) -> bool {
        self.bytes == other.bytes || self.fingerprint() == other.fingerprint()
    }

    /// Writes the file atomically.
    ///
    /// # Errors
    /// Any error of the file system.
    pub fn write(&self, path: &Path) -> io::Result<()> {
        files::write_atomically(path, &self.bytes)?;
        #[cfg(unix)]
        {
            use std::os::unix::fs::PermissionsExt;
            // The file has kept its mode, but the version decides whether it is executable.
            let kept = path.metadata()?.permissions().mode() & 0o777;
            let mode = if self.executable { 0o755 } else { kept & !0o111 };
            if mode != kept {
                // On a file system without modes, every file looks executable and stays so.
                let set = fs::set_permissions(path, fs::Permissions::from_mode(mode));
                set.or_else(|error| if self.executable { Err(error) } else { Ok(()) })?;
            }
        }
        Ok(())
    }

    /// Reads a file, also through a link.
    ///
    /// # Errors
    /// Any error of the file system.
    pub fn read(path: &Path) -> io::Result<File> {
        #[cfg(unix)]
        let executable = std::os::unix::fs::PermissionsExt::mode(&path.metadata()?.permissions()) & 0o100 != 0;
        #[cfg(not(unix))]
        let executable = false;
        Ok(File { bytes: fs::read(path)?, executable })
    }
}

/// The files of a course by their paths, which have `/` between their parts.
pub type Version = BTreeMap<String, File>;

/// Whether a path is one that no version has: it leads outside, or it is git's, Finder's, cargo's, or the learner's own.
fn is_foreign(path: &str) -> bool {
    let is_foreign = |part: &str| {
        let part = part.to_ascii_lowercase();
        ["", ".", "..", ".git", ".ds_store", "target", progress::FOLDER].contains(&part.as_str())
            || part.contains(['\\', ':'])
    };
    path.split('/').any(is_foreign) || path == "lessons/book"
}

/// The files of a commit, without links.
///
/// # Errors
/// Git's error message.
pub fn of_commit(git: Git<'_>, commit: &str) -> Result<Version, String> {
    let listing = git.text(&["ls-tree", "-r", "-z", commit])?;
    // Each is `MODE TYPE ID<tab>PATH`.
    let entries = listing.split('\0').filter_map(|entry| entry.split_once('\t'));
    let entries: Vec<_> = entries.filter(|(about, path)| about.starts_with("100") && !is_foreign(path)).collect();
    let ids: String =
        entries.iter().filter_map(|(about, _)| about.rsplit(' ').next()).flat_map(|id| [id, "\n"]).collect();
    let contents = git.bytes(&["cat-file", "--batch"], ids.as_bytes())?;
    let mut rest = contents.as_slice();
    let mut version = Version::new();
    for (about, path) in entries {
        let bytes = next_object(&mut rest).ok_or_else(|| format!("git does not have the text of {path}"))?;
        version.insert(path.to_owned(), File { bytes: bytes.to_vec(), executable: about.starts_with("100755") });
    }
    Ok(version)
}

/// Takes `ID TYPE SIZE<newline>BYTES<newline>` from the front of what `git cat-file --batch` has printed.
fn next_object<'a>(rest: &mut &'a [u8]) -> Option<&'a [u8]> {
    let (head, body) = rest.split_at(rest.iter().position(|byte| *byte == b'\n')? + 1);
    let size: usize = std::str::from_utf8(head).ok()?.trim_end().rsplit(' ').next()?.parse().ok()?;
    *rest = body.get(size + 1..)?;
    Some(&body[..size])
}

/// The files below `root` that are wanted, without links. `is_wanted` is asked for folders, too.
///
/// # Errors
/// If one can't be read; the text names it.
pub fn of_folder(root: &Path, is_wanted: impl Fn(&str) -> bool) -> Result<Version, String> {
    of_folder_with_links(root, is_wanted, |_| false)
}

/// As [`of_folder`], with what is behind the links that are followed. A link that leads nowhere, or back to a folder
/// above it, is left out.
///
/// # Errors
/// If a file can't be read; the text names it.
pub fn of_folder_with_links(
    root: &Path,
    is_wanted: impl Fn(&str) -> bool,
    is_followed: impl Fn(&str) -> bool,
) -> Result<Version, String> {
    let mut version = Version::new();
    let mut folders = vec![root.to_owned()];
    while let Some(folder) = folders.pop() {
        let unread = |path: &Path, error: io::Error| format!("{} can't be read: {error}", path.display());
        for entry in fs::read_dir(&folder).map_err(|error| unread(&folder, error))? {
            let entry = entry.map_err(|error| unread(&folder, error))?;
            let path = entry.path();
            let name = relative(root, &entry.path());
            let mut kind = entry.file_type().map_err(|error| unread(&path, error))?;
            if kind.is_symlink() && is_followed(&name) && !leads_back(&path) {
                kind = path.metadata().map_or(kind, |behind| behind.file_type());
            }
            match kind {
                _ if is_foreign(&name) || !is_wanted(&name) => {}
                kind if kind.is_dir() => folders.push(path),
                kind if kind.is_file() => {
                    version.insert(name, File::read(&path).map_err(|error| unread(&path, error))?);
                }
                _ => {}
            }
        }
    }
    Ok(version)
}

/// Whether a link leads to one of the folders through which it was reached.
fn leads_back(link: &Path) -> bool {
    let Ok(end) = link.canonicalize() else { return false };
    link.ancestors().skip(1).any(|folder| folder.canonicalize().is_ok_and(|folder| folder == end))
}

/// Removes a file, and the folders that are empty without it: cargo takes an empty chapter for a broken package.
///
/// # Errors
/// Any error of the file system.
pub fn remove(root: &Path, path: &str) -> io::Result<()> {
    fs::remove_file(root.join(path))?;
    for folder in Path::new(path).ancestors().skip(1).filter(|folder| !folder.as_os_str().is_empty()) {
        if fs::remove_dir(root.join(folder)).is_err() {
            break;
        }
    }
    Ok(())
}

/// Where the files of an exercise are.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExercisePaths {
    /// The file that the learner writes.
    pub work: String,
    /// The original version of that file.
    pub stub: String,
    /// The contract that it has to implement.
    pub contract: String,
}

/// The exercises of a version by their ids: those that have a stub, and a chapter in `exercises/`.
pub fn exercises(version: &Version) -> BTreeMap<String, ExercisePaths> {
    let places = |stub: &String| {
        let ["harness", chapter, "src", id, "stub.rs"] = stub.split('/').collect::<Vec<_>>()[..] else { return None };
        let prefix = format!("exercises/{chapter}-");
        let packages = version.keys().filter_map(|path| path.strip_suffix("/Cargo.toml"));
        // A copy of the chapter's folder, such as `ch02-clocks 2`, has a longer name.
        let package = packages
            .filter(|package| package.starts_with(&prefix))
            .reduce(|first, other| if first.starts_with(other) { other } else { first })?;
        let work = format!("{package}/src/{id}.rs");
        let contract = format!("harness/{chapter}/src/{id}/contract.rs");
        Some((id.to_owned(), ExercisePaths { work, stub: stub.clone(), contract }))
    };
    version.keys().filter_map(places).collect()
}

/// Replaces all exercises with their stubs. Returns whether they were stubs already.
pub fn put_stubs(version: &mut Version) -> bool {
    let mut were_there = true;
    for places in exercises(version).into_values() {
        let stub = version[&places.stub].clone();
        were_there &= version.insert(places.work, stub.clone()).is_some_and(|before| before.is(&stub));
    }
    were_there
}

/// Whether a file is one of those that make a chapter of `exercises/` a package.
pub fn is_of_a_package(path: &str) -> bool {
    let in_chapter = path.strip_prefix("exercises/").and_then(|path| path.split_once('/'));
    in_chapter.is_some_and(|(_, path)| ["Cargo.toml", "src/lib.rs", "tests/grade.rs"].contains(&path))
}

/// What is remembered of a version, to tell later what the learner has changed.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listing {
    /// The [fingerprint](File::fingerprint) of each file.
    pub files: BTreeMap<String, String>,
    /// The whole text of the files that both the learner and the course have reasons to change, so that they can be merged.
    pub texts: BTreeMap<String, String>,
    /// Which version it is. Versions before 0.4.0 don't say. It comes last, because their launchers read only up to here.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lineage: Option<Lineage>,
}

/// A listing names every file of the course, and takes well under a megabyte.
const LISTING: intake::Limit = intake::Limit { what: "a listing of the course", size_mib: 64 };

impl Listing {
    /// The listing of a version.
    pub fn of(version: &Version) -> Listing {
        let shared = version.iter().filter(|(path, _)| is_of_a_package(path) || *path == ".gitignore");
        Listing {
            files: version.iter().map(|(path, file)| (path.clone(), file.fingerprint())).collect(),
            texts: shared.map(|(path, file)| (path.clone(), file.text())).collect(),
            lineage: None,
        }
    }

    /// The listing in that file, if there is one that can be read.
    pub fn load(path: &Path) -> Option<Listing> {
        Listing::parse(&intake::read(path, LISTING).ok()?)
    }

    /// The listing in that text, if it is one.
    pub fn parse(text: &str) -> Option<Listing> {
        let mut listing: Listing = serde_json::from_str(text).ok()?;
        listing.files.retain(|path, _| !is_foreign(path));
        Some(listing)
    }

    /// Its lineage. If it has none, the files identify the version.
    pub fn lineage_or_fingerprint(&self) -> Lineage {
        self.lineage.clone().unwrap_or_else(|| Lineage::new(VersionId::new(&self.to_file().fingerprint())))
    }

    /// The listing as a file.
    pub fn to_file(&self) -> File {
        File::new(serde_json::to_string_pretty(self).expect("a listing has only string keys") + "\n")
    }

    /// Whether it lists this very file at this path.
    pub fn has(&self, path: &str, file: &File) -> bool {
        self.files.get(path).is_some_and(|known| *known == file.fingerprint())
    }
}

#[cfg(test)]
mod fingerprint_tests {
    use super::File;

    #[test]
    fn a_fingerprint_is_the_one_that_earlier_versions_stored() {
        assert_eq!(File::new("a\r\nb\r").fingerprint(), "78ed6a81f136a667");
    }
}

#[cfg(all(test, unix))]
mod tests {
    use std::os::unix::fs::{PermissionsExt, symlink};

    use testkit::Scratch;

    use super::*;

    #[test]
    fn a_file_of_a_version_replaces_a_link_and_is_executable_only_if_the_version_says_so() {
        let mode = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
        let scratch = Scratch::new("through-version");
        let path = scratch.0.join("script");
        scratch.write("outside", "mine");
        symlink("outside", &path).unwrap();
        File { executable: true, ..File::new("one") }.write(&path).unwrap();
        assert_eq!((mode(&path), fs::read(scratch.0.join("outside")).unwrap()), (0o755, b"mine".to_vec()));
        File::new("two").write(&path).unwrap();
        assert_eq!(mode(&path), 0o644);
    }
}
