//! Writes files, and replaces none: a file may have been edited, or hold the only record of an exam's seed.

use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

use system::Failure;

/// A file that is to be written.
pub struct File {
    /// Its path within the folder.
    name: PathBuf,
    pub contents: Vec<u8>,
    purpose: Purpose,
}

#[derive(PartialEq, Eq)]
enum Purpose {
    Public,
    Private,
    ToFillIn,
}

impl File {
    pub fn public(name: impl Into<PathBuf>, contents: impl Into<Vec<u8>>) -> File {
        File { name: name.into(), contents: contents.into(), purpose: Purpose::Public }
    }

    /// A file that only its owner can read. Students may have accounts on the same machine.
    pub fn private(name: impl Into<PathBuf>, contents: impl Into<Vec<u8>>) -> File {
        File { name: name.into(), contents: contents.into(), purpose: Purpose::Private }
    }

    /// A private file that is meant to be edited, so that other contents are no sign of another sheet.
    pub fn to_fill_in(name: impl Into<PathBuf>, contents: impl Into<Vec<u8>>) -> File {
        File { name: name.into(), contents: contents.into(), purpose: Purpose::ToFillIn }
    }

    fn is_in(&self, folder: &Path) -> bool {
        let path = folder.join(&self.name);
        // Reading a pipe would wait forever.
        let may_be_equal = path.metadata().is_ok_and(|it| it.is_file() && it.len() == self.contents.len() as u64);
        may_be_equal && fs::read(path).is_ok_and(|bytes| bytes == self.contents)
    }

    fn create(&self, path: &Path) -> io::Result<()> {
        path.parent().map_or(Ok(()), fs::create_dir_all)?;
        let mut options = OpenOptions::new();
        #[cfg(unix)]
        if self.purpose != Purpose::Public {
            std::os::unix::fs::OpenOptionsExt::mode(&mut options, 0o600);
        }
        let written = options.write(true).create_new(true).open(path)?.write_all(&self.contents);
        if written.is_err() {
            // The next run would take half a page for an edited one.
            let _ = fs::remove_file(path);
        }
        written
    }
}

/// Writes the files that are missing, in their order. Nothing is written if a name is taken by something else.
pub fn write(folder: &Path, files: &[File]) -> Result<(), Failure> {
    let (present, missing): (Vec<_>, Vec<_>) = files.iter().partition(|file| is_taken(&folder.join(&file.name)));
    if let Some(other) = present.iter().find(|file| file.purpose != Purpose::ToFillIn && !file.is_in(folder)) {
        return Err(Failure::new(format!(
            "Nothing was written, because {} already exists with other contents.\n\n\
             It may have been edited, or belong to another sheet or version. Name another folder with --out.",
            folder.join(&other.name).display()
        )));
    }
    create_all(folder, missing, "Name a writable folder with --out.")
}

/// Writes a folder anew, so that nothing stale is left in it. If it had other contents, it is first moved into
/// `earlier`, and its new path is returned.
pub fn renew(folder: &Path, earlier: &Path, files: &[File]) -> Result<Option<PathBuf>, Failure> {
    const ADVICE: &str = "The sheet's folder must be writable. Close the files that are open in other programs.";
    if files.iter().all(|file| file.is_in(folder)) {
        return Ok(None);
    }
    let mut places = (1..=u32::MAX).map(|number| earlier.join(number.to_string()));
    let kept = places.find(|path| !is_taken(path)).filter(|_| is_taken(folder));
    if let Some(kept) = &kept {
        fs::create_dir_all(earlier).and_then(|()| fs::rename(folder, kept)).map_err(|error| {
            Failure::new(format!("{} can't be moved to {}: {error}.\n\n{ADVICE}", folder.display(), kept.display()))
        })?;
    }
    create_all(folder, files, ADVICE).map(|()| kept)
}

/// A line with a word and a path for each of these names in the folder.
pub fn listing(folder: &Path, names: &[(&str, &str)]) -> String {
    names.iter().map(|(word, name)| format!("{word:<9} {}\n", folder.join(name).display())).collect()
}

fn is_taken(path: &Path) -> bool {
    path.symlink_metadata().is_ok()
}

fn create_all<'a>(folder: &Path, files: impl IntoIterator<Item = &'a File>, advice: &str) -> Result<(), Failure> {
    files.into_iter().try_for_each(|file| {
        let path = folder.join(&file.name);
        file.create(&path)
            .map_err(|error| Failure::new(format!("{} can't be written: {error}.\n\n{advice}", path.display())))
    })
}
