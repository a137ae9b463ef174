//! Waits for a file that another program has open.
//!
//! On Windows, a file can't be renamed or replaced while a virus scanner, the search indexer or OneDrive is reading it,
//! which they do right after it was written. The bootstrap has this file as a module too, so it uses only std.

use std::io::{self, ErrorKind};
use std::path::Path;
use std::time::Duration;
use std::{fs, thread};

/// The pauses between the attempts, about a second in all.
const PAUSES_MS: [u64; 7] = [10, 20, 40, 80, 160, 320, 400];

/// `ERROR_SHARING_VIOLATION` and `ERROR_LOCK_VIOLATION` of Windows, which have no [`ErrorKind`].
const WINDOWS_IN_USE: [i32; 2] = [32, 33];

/// As [`fs::rename`], but a refusal is retried for about a second.
///
/// # Errors
/// The error of the last attempt.
pub fn rename(from: impl AsRef<Path>, to: impl AsRef<Path>) -> io::Result<()> {
    retry_while_in_use(|| fs::rename(&from, &to))
}

/// Repeats an operation on a file for about a second, as long as its error may mean that the file is in use. That
/// applies on every system, because Linux passes such errors on from a Windows drive.
///
/// # Errors
/// The error of the last attempt.
#[allow(clippy::disallowed_methods, reason = "it waits for a real file, and no check takes part")]
pub fn retry_while_in_use<T>(mut attempt: impl FnMut() -> io::Result<T>) -> io::Result<T> {
    for pause_ms in PAUSES_MS {
        match attempt() {
            Err(error) if may_be_in_use(&error) => thread::sleep(Duration::from_millis(pause_ms)),
            result => return result,
        }
    }
    attempt()
}

fn may_be_in_use(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::PermissionDenied | ErrorKind::ResourceBusy)
        || cfg!(windows) && error.raw_os_error().is_some_and(|code| WINDOWS_IN_USE.contains(&code))
}
