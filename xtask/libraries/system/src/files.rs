//! Writing files so that a learner loses nothing.
//!
//! A plain file is written under a temporary name, and then renamed over the target: a full disk or a Ctrl-C leaves
//! either the old file or the new one, never half of one.
//!
//! [`write_through`] is for a path that a user names or looks after. [`write_atomically`] is for a path that must become
//! a plain file whatever is there, such as a file of an update.

use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use crate::Failure;

mod resolved;

pub use resolved::{ResolvedPath, is_standard_output};

/// Seconds since 1970. The only wall clock here; it names files and tells how long ago, and decides no verdict.
pub fn now_s() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or(Duration::ZERO).as_secs()
}

/// Writes `bytes` to `path`, atomically, and makes the folders that are missing. A file that is there keeps its mode. A
/// link that is there is replaced, not followed.
///
/// # Errors
///
/// Any error of the file system; `path` is then unchanged.
pub fn write_atomically(path: &Path, bytes: &[u8]) -> io::Result<()> {
    replace(path, bytes, Readers::Usual)
}

/// Who may read a new file.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Readers {
    Usual,
    Owner,
}

/// This does without `tempfile`, which keeps neither mode nor owner. With the features that `book` gives it, it would add
/// a second to the first build, and on Windows its `persist` can't replace a file that another command is reading.
fn replace(path: &Path, bytes: &[u8], readers: Readers) -> io::Result<()> {
    let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    if readers == Readers::Owner { create_private_folder(folder) } else { fs::create_dir_all(folder) }?;
    let name = path.file_name().ok_or_else(|| io::Error::other("the path names no file"))?.to_string_lossy();
    let beside = folder.join(format!(".{name}.{}.new", std::process::id()));
    let written = write_successor(&beside, path, bytes, readers).and_then(|()| fs::rename(&beside, path));
    if written.is_err() {
        let _ = fs::remove_file(&beside);
    }
    written
}

/// Writes the file that will replace `old`, with the mode and the owner of `old`.
#[cfg(unix)]
fn write_successor(new: &Path, old: &Path, bytes: &[u8], readers: Readers) -> io::Result<()> {
    use std::os::unix::fs::{MetadataExt, OpenOptionsExt, PermissionsExt, fchown};
    let old = fs::symlink_metadata(old).ok().filter(fs::Metadata::is_file);
    // A killed process with the same id may have left one.
    let _ = fs::remove_file(new);
    // What replaces a private file is private from its first byte.
    let mode = if old.is_some() || readers == Readers::Owner { 0o600 } else { 0o666 };
    let mut file = OpenOptions::new().write(true).create_new(true).mode(mode).open(new)?;
    if let Some(old) = old {
        // Only root may give a file away, and some file systems have neither owners nor modes.
        let _ = fchown(&file, Some(old.uid()), Some(old.gid())).or_else(|_| fchown(&file, None, Some(old.gid())));
        let _ = file.set_permissions(fs::Permissions::from_mode(old.mode() & 0o777));
    }
    file.write_all(bytes)
}

#[cfg(not(unix))]
fn write_successor(new: &Path, _old: &Path, bytes: &[u8], _: Readers) -> io::Result<()> {
    fs::write(new, bytes)
}

/// Writes `bytes` to where `path` leads: through links, even to a file that is not there yet, and into a pipe or a
/// device. A plain file is written as [`write_atomically`] does it.
///
/// # Errors
///
/// Any error of the file system; a plain file is then unchanged.
pub fn write_through(path: &Path, bytes: &[u8]) -> io::Result<()> {
    match ResolvedPath::to_file(path)? {
        route if route.is_stream => resolved::write_to_stream(path, bytes),
        route => write_atomically(&route.end, bytes),
    }
}

/// Like [`write_through`], for marks, answers and secret seeds: only their owner can read the files and folders that this
/// makes. A file that is there keeps its mode.
///
/// # Errors
///
/// Any error of the file system; a plain file is then unchanged.
pub fn write_privately(path: &Path, bytes: &[u8]) -> io::Result<()> {
    match ResolvedPath::to_file(path)? {
        route if route.is_stream => resolved::write_to_stream(path, bytes),
        route => replace(&route.end, bytes, Readers::Owner),
    }
}

/// Makes a folder that only its owner can open, unless it is there. Missing folders above it get the usual mode.
///
/// # Errors
///
/// Any error of the file system.
pub fn create_private_folder(folder: &Path) -> io::Result<()> {
    folder.parent().map_or(Ok(()), fs::create_dir_all)?;
    let mut builder = fs::DirBuilder::new();
    #[cfg(unix)]
    std::os::unix::fs::DirBuilderExt::mode(&mut builder, 0o700);
    builder.recursive(true).create(folder)
}

/// Writes a file of the course that a command keeps up to date.
///
/// # Errors
///
/// A message, if the file can't be written.
pub fn write_text(path: &Path, text: &str) -> Result<(), Failure> {
    write_through(path, text.as_bytes())
        .map_err(|error| Failure::new(format!("{} can't be written: {error}.", path.display())))
}

/// Keeps `bytes` in `folder` as `NAME-2026-11-22T10-11-12Z.EXTENSION`, with `-2` and so on after the date when that
/// second has such a file already. Returns the path.
///
/// # Errors
///
/// Any error of the file system, or if a thousand names of one second are taken.
pub fn keep(folder: &Path, name: &str, extension: &str, bytes: &[u8], time_s: u64) -> io::Result<PathBuf> {
    fs::create_dir_all(folder)?;
    let date = utc_stamp(time_s);
    for attempt in 1..=1000 {
        let again = if attempt == 1 { String::new() } else { format!("-{attempt}") };
        let path = folder.join(format!("{name}-{date}{again}.{extension}"));
        // `create_new` decides between two processes that do this at the same moment.
        match OpenOptions::new().write(true).create_new(true).open(&path) {
            Ok(mut file) => {
                // On a full disk, an empty file would look like the newest copy.
                let written = file.write_all(bytes).and_then(|()| file.sync_all());
                return written.inspect_err(|_| drop(fs::remove_file(&path))).map(|()| path);
            }
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
            Err(error) => return Err(error),
        }
    }
    Err(io::Error::other(format!("{} holds too many files of this second", folder.display())))
}

/// A time as `2026-11-22T10-11-12Z`: sorts by date, and has no colon, which Windows refuses in names.
pub fn utc_stamp(time_s: u64) -> String {
    let days = time_s / 86_400;
    let second = time_s % 86_400;
    let (year, month, day) = civil(days);
    let hour = second / 3600;
    let minute = second / 60 % 60;
    let second = second % 60;
    format!("{year:04}-{month:02}-{day:02}T{hour:02}-{minute:02}-{second:02}Z")
}

/// Days since 1970 as year, month, day: Howard Hinnant, "chrono-Compatible Low-Level Date Algorithms", civil_from_days.
/// Years begin in March there, so that the leap day is the last of its year.
fn civil(days: u64) -> (u64, u64, u64) {
    let days = days + 719_468;
    let era = days / 146_097;
    let of_era = days % 146_097;
    let year_of_era = (of_era - of_era / 1460 + of_era / 36_524 - of_era / 146_096) / 365;
    let day_of_year = of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
    let march_month = (5 * day_of_year + 2) / 153;
    let day = day_of_year - (153 * march_month + 2) / 5 + 1;
    let month = if march_month < 10 { march_month + 3 } else { march_month - 9 };
    (era * 400 + year_of_era + u64::from(month <= 2), month, day)
}

/// How long ago, in the largest unit that fits: `3 minutes ago`.
pub fn ago(time_s: u64, now_s: u64) -> String {
    let passed_s = now_s.saturating_sub(time_s);
    let (count, unit) = match passed_s {
        0..60 => return "just now".to_owned(),
        60..3600 => (passed_s / 60, "minute"),
        3600..86_400 => (passed_s / 3600, "hour"),
        _ => (passed_s / 86_400, "day"),
    };
    format!("{count} {unit}{} ago", if count == 1 { "" } else { "s" })
}

/// Writes a file, unless it already has this text: cargo goes by the date.
///
/// # Errors
/// If the file or its folder can't be written.
pub fn write_if_changed(path: &Path, text: &str) -> io::Result<()> {
    if fs::read_to_string(path).is_ok_and(|old| old == text) {
        return Ok(());
    }
    write_atomically(path, text.as_bytes())
}

/// The failure for a file in the target folder that can't be written.
pub fn cannot_write(path: &Path, error: &io::Error) -> Failure {
    Failure::new(format!(
        "{} can't be written: {error}.\n\nCheck that the build folder is writable and the disk isn't full, or set \
         CARGO_TARGET_DIR to use another folder.",
        path.display()
    ))
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    #[test]
    fn dates_are_those_of_the_calendar() {
        assert_eq!(utc_stamp(0), "1970-01-01T00-00-00Z");
        assert_eq!(utc_stamp(951_782_399), "2000-02-28T23-59-59Z");
        assert_eq!(utc_stamp(951_782_400), "2000-02-29T00-00-00Z");
        assert_eq!(utc_stamp(951_868_800), "2000-03-01T00-00-00Z");
        assert_eq!(utc_stamp(1_795_342_272), "2026-11-22T10-11-12Z");
    }

    #[test]
    fn two_files_kept_in_one_second_have_two_names() {
        let scratch = Scratch::new("keep-twice");
        let names: Vec<PathBuf> =
            [b"a", b"b", b"c"].iter().map(|text| keep(&scratch.0, "x", "rs", *text, 0).unwrap()).collect();
        let expected = ["x-1970-01-01T00-00-00Z.rs", "x-1970-01-01T00-00-00Z-2.rs", "x-1970-01-01T00-00-00Z-3.rs"];
        assert_eq!(names, expected.map(|name| scratch.0.join(name)));
        assert_eq!(fs::read(&names[1]).unwrap(), b"b");
    }

    #[test]
    fn a_write_replaces_the_file_and_leaves_no_neighbour() {
        let scratch = Scratch::new("write");
        let path = scratch.0.join("deep/er/file.txt");
        write_atomically(&path, b"one").unwrap();
        write_atomically(&path, b"two").unwrap();
        assert_eq!(fs::read(&path).unwrap(), b"two");
        assert_eq!(fs::read_dir(path.parent().unwrap()).unwrap().count(), 1);
    }

    #[test]
    fn a_write_that_fails_leaves_no_neighbour() {
        let scratch = Scratch::new("write-fails");
        fs::create_dir_all(scratch.0.join("taken/inside")).unwrap();
        assert!(write_atomically(&scratch.0.join("taken"), b"x").is_err());
        assert_eq!(fs::read_dir(&scratch.0).unwrap().count(), 1);
    }

    #[test]
    fn how_long_ago_is_told_in_the_largest_unit() {
        let told = [0, 59, 60, 7199, 86_400, 200_000].map(|passed| ago(1000, 1000 + passed));
        assert_eq!(told, ["just now", "just now", "1 minute ago", "1 hour ago", "1 day ago", "2 days ago"]);
        assert_eq!(ago(5, 1), "just now");
    }
}
