//! A folder on the disk or in the zip of a class, behind the same four operations.
//!
//! A platform's export is read in place, as it was downloaded. The zip is the instructor's, so its size has no limit.
//! Its contents are the students', and are read within the limits of one submission at a time.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::fs::File;
use std::io::{self, BufReader};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::Path;
use std::rc::Rc;

use zip::ZipArchive;

use crate::disk::{Folder, Kind};
use crate::submissions::archive::{self, zipped};

/// An open folder.
#[derive(Clone)]
pub(crate) enum Tree {
    Disk(Rc<Folder>),
    /// A folder in a zip, with its path there.
    Zip(Rc<Zip>, Vec<String>),
}

/// A zip whose directory was read.
pub(crate) struct Zip {
    archive: RefCell<ZipArchive<BufReader<File>>>,
    /// The index of every file in the directory. Folders are the prefixes of these paths.
    files: BTreeMap<Vec<String>, usize>,
}

impl std::fmt::Debug for Tree {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        out.write_str("Tree")
    }
}

impl Tree {
    /// Opens the folder that the user named.
    pub(crate) fn disk(path: &Path) -> io::Result<Tree> {
        Ok(Tree::Disk(Rc::new(Folder::open(path)?)))
    }

    /// Opens the zip that the user named. Also returns the paths that lead out of it, which are left out. None if it is
    /// not a zip, or if programs would disagree about its contents.
    pub(crate) fn zip(path: &Path) -> Option<(Tree, Vec<String>)> {
        let file = path.is_file().then(|| File::open(path).ok())??;
        let archive = catch_unwind(|| ZipArchive::new(BufReader::new(file))).ok()?.ok()?;
        if archive.has_duplicate_names() {
            return None;
        }
        let mut files = BTreeMap::new();
        let mut left_out = Vec::new();
        for index in 0..archive.len() {
            // Older versions of Windows write backslashes when a folder is packed again.
            let name = archive.by_index_data(index).ok()?.name().ok()?.replace('\\', "/");
            match archive::parts(&name) {
                Ok(parts) if parts.is_empty() || name.ends_with('/') => {}
                Ok(parts) if !files.contains_key(&parts) => drop(files.insert(parts, index)),
                _ => left_out.push(name),
            }
        }
        Some((Tree::Zip(Rc::new(Zip { archive: RefCell::new(archive), files }), Vec::new()), left_out))
    }

    /// Opens a folder in this one; a link to one is an error.
    pub(crate) fn folder(&self, name: &OsStr) -> io::Result<Tree> {
        match self {
            Tree::Disk(folder) => Ok(Tree::Disk(Rc::new(folder.folder(name)?))),
            Tree::Zip(zip, path) if self.kind(name)? == Kind::Folder => Ok(Tree::Zip(Rc::clone(zip), join(path, name))),
            Tree::Zip(..) => Err(io::ErrorKind::NotADirectory.into()),
        }
    }

    /// The names in it, in the order of their bytes; none if there are more than `most`.
    pub(crate) fn names(&self, most: usize) -> io::Result<Option<Vec<OsString>>> {
        match self {
            Tree::Disk(folder) => folder.names(most),
            Tree::Zip(zip, path) => {
                let mut names: Vec<&String> = zip.below(path).filter_map(|inner| inner.get(path.len())).collect();
                names.dedup();
                Ok((names.len() <= most).then(|| names.into_iter().map(OsString::from).collect()))
            }
        }
    }

    /// What that name stands for.
    pub(crate) fn kind(&self, name: &OsStr) -> io::Result<Kind> {
        match self {
            Tree::Disk(folder) => folder.kind(name),
            Tree::Zip(zip, path) => {
                let path = join(path, name);
                match zip.below(&path).next() {
                    // If it is not a regular file, reading it will show that.
                    Some(first) if *first == path => Ok(Kind::File),
                    Some(_) => Ok(Kind::Folder),
                    None => Err(io::ErrorKind::NotFound.into()),
                }
            }
        }
    }

    /// Whether there is something of that name and kind.
    pub(crate) fn has(&self, name: impl AsRef<OsStr>, kind: Kind) -> bool {
        self.kind(name.as_ref()).is_ok_and(|found| found == kind)
    }

    /// The content of that file, or why it is not read, as the rest of a sentence that begins with its name.
    pub(crate) fn read(&self, name: &OsStr, most: u64) -> Result<Vec<u8>, String> {
        match self {
            Tree::Disk(folder) => folder.read(name, most),
            Tree::Zip(zip, path) => {
                let index = *zip.files.get(&join(path, name)).ok_or("is not a file.")?;
                let read = AssertUnwindSafe(|| zipped::read(&mut zip.archive.borrow_mut(), index, most).1);
                catch_unwind(read).unwrap_or_else(|_| Err("can't be unpacked.".to_owned()))
            }
        }
    }
}

impl Zip {
    /// The paths of files that begin with `path`, in order.
    fn below<'z>(&'z self, path: &'z [String]) -> impl Iterator<Item = &'z Vec<String>> {
        self.files.range(path.to_vec()..).map(|(inner, _)| inner).take_while(move |inner| inner.starts_with(path))
    }
}

fn join(path: &[String], name: &OsStr) -> Vec<String> {
    path.iter().cloned().chain([name.to_string_lossy().into_owned()]).collect()
}
