//! Reads the file of the progress. One that can't be used is moved aside, and is never overwritten.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::thread;
use std::time::Duration;

use intake::{Limit, Refused};
use serde::Deserialize;
use system::files;

use super::{Progress, SCHEMA};

/// The whole course, finished, takes some 100 kB.
pub(super) const LIMIT: Limit = Limit { what: "a record of progress", size_mib: 16 };

/// The pauses between the attempts to open a file that is in use, about a second in all.
const PAUSES_MS: [u64; 7] = [10, 20, 40, 80, 160, 320, 400];

/// `ERROR_SHARING_VIOLATION` and `ERROR_LOCK_VIOLATION` of Windows, which have no [`ErrorKind`].
const WINDOWS_IN_USE: [i32; 2] = [32, 33];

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
    if fs::symlink_metadata(path).is_err_and(|error| error.kind() == ErrorKind::NotADirectory) {
        return Ok(Progress::default());
    }
    wait_while_in_use(|| File::open(path).map(drop));
    match intake::read(path, LIMIT) {
        Ok(text) => parse(&text).map_err(str::to_owned),
        Err(refused) if refused.is_missing() => Ok(Progress::default()),
        Err(refused @ Refused::Unreadable(_)) => Err(refused.to_string()),
        Err(Refused::TooLarge(_)) => Err("is too large to be a record of progress".to_owned()),
        Err(Refused::Zipped | Refused::NotUtf8 { .. } | Refused::UnknownEncoding) => Err("is damaged".to_owned()),
    }
}

/// Waits for a file that a virus scanner or OneDrive holds for a moment. Otherwise it would be moved aside as unreadable,
/// and the learner's progress would start from nothing. Linux passes such errors on from a Windows drive.
fn wait_while_in_use(mut open: impl FnMut() -> io::Result<()>) {
    let may_be_in_use = |error: io::Error| {
        matches!(error.kind(), ErrorKind::PermissionDenied | ErrorKind::ResourceBusy)
            || cfg!(windows) && error.raw_os_error().is_some_and(|code| WINDOWS_IN_USE.contains(&code))
    };
    for pause_ms in PAUSES_MS {
        if !open().is_err_and(may_be_in_use) {
            return;
        }
        thread::sleep(Duration::from_millis(pause_ms));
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
    fs::rename(path, &aside).inspect_err(|_| drop(fs::remove_file(&aside)))?;
    Ok(aside)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_in_use_is_waited_for_but_not_for_ever_and_other_errors_are_not_retried() {
        let attempts = |kind: ErrorKind, refusals: usize| {
            let mut attempts = 0;
            wait_while_in_use(|| {
                attempts += 1;
                if attempts <= refusals { Err(kind.into()) } else { Ok(()) }
            });
            attempts
        };
        assert_eq!(attempts(ErrorKind::PermissionDenied, 3), 4);
        assert_eq!(attempts(ErrorKind::ResourceBusy, usize::MAX), PAUSES_MS.len());
        assert_eq!(attempts(ErrorKind::NotFound, 1), 1);
    }
}
