//! Reads the file of the progress. One that can't be used is moved aside, and is never overwritten.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use intake::{Limit, Refused};
use serde::Deserialize;
use system::files;

use super::{Progress, SCHEMA};

/// The whole course, finished, takes some 100 kB.
pub(super) const LIMIT: Limit = Limit { what: "a record of progress", size_mib: 16 };

/// The result of reading the file.
pub(super) struct Stored {
    /// Empty if there is no file, or if it can't be used.
    pub progress: Progress,
    /// What to tell the learner if it can't be used.
    pub note: Option<String>,
    /// False if a file that can't be used is still in its place.
    pub may_be_replaced: bool,
}

impl Stored {
    pub fn read(path: &Path) -> Stored {
        let reason = match progress_in(path) {
            Ok(progress) => return Stored { progress, note: None, may_be_replaced: true },
            Err(reason) => reason,
        };
        let aside = put_aside(path);
        let consequence = match &aside {
            Ok(aside) => format!("It is now {}; `cargo xtask check` writes a new one.", aside.display()),
            Err(error) => {
                format!("It can't be moved aside either ({error}), so no progress is saved until you move it.")
            }
        };
        let note = format!("{} {reason}. {consequence}", path.display());
        Stored { progress: Progress::default(), note: Some(note), may_be_replaced: aside.is_ok() }
    }
}

/// The progress in a file, or the rest of a sentence about why the file can't be used.
fn progress_in(path: &Path) -> Result<Progress, String> {
    // The file is missing too if there is a file where its folder should be.
    if fs::symlink_metadata(path).is_err_and(|error| error.kind() == io::ErrorKind::NotADirectory) {
        return Ok(Progress::default());
    }
    // A file that a virus scanner holds for a moment must not be moved aside.
    let _ = fsync::retry_while_in_use(|| File::open(path));
    match intake::read(path, LIMIT) {
        Ok(text) => parse(&text).map_err(str::to_owned),
        Err(refused) if refused.is_missing() => Ok(Progress::default()),
        Err(refused @ Refused::Unreadable(_)) => Err(refused.to_string()),
        Err(Refused::TooLarge(_)) => Err("is too large to be a record of progress".to_owned()),
        Err(Refused::Zipped | Refused::NotUtf8 { .. } | Refused::UnknownEncoding) => Err("is damaged".to_owned()),
    }
}

pub(super) fn parse(text: &str) -> Result<Progress, &'static str> {
    #[derive(Deserialize)]
    struct Header {
        schema: String,
    }
    let header: Header = serde_json::from_str(text).map_err(|_| "is damaged")?;
    if header.schema != SCHEMA {
        return Err("was written by another version of the course");
    }
    serde_json::from_str(text).map_err(|_| "is damaged")
}

fn put_aside(path: &Path) -> io::Result<PathBuf> {
    let folder = path.parent().expect("the file is in a folder");
    // The file is moved onto a name that is ours alone, and not copied: it may be huge.
    let aside = files::keep(folder, "progress-aside", "json", &[], files::now_s())?;
    fsync::rename(path, &aside).inspect_err(|_| drop(fs::remove_file(&aside)))?;
    Ok(aside)
}
