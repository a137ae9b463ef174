//! Makes sure that the build matches the text on disk.
//!
//! Cargo recompiles a file if its date is later than the last build. A restored backup, an archive that is unpacked
//! over the checkout and a clock that was set back all produce files with an earlier date. Cargo would then grade code
//! that is no longer there. So
//!
//! - cargo knows the graded code by its text: [`TEXT_ENV`] carries a fingerprint, and the crates that compile this code
//!   name that variable, so a new value recompiles them;
//! - the grading code, which is far larger and seldom changes, gets a new date if it came with an old one:
//!   [`touch_changed_files`].

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::fs::{self, File, Metadata};
use std::io;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use course::{Context, checkout, progress};
use system::{editors, files};

/// The environment variable with the fingerprint of the graded code.
pub const TEXT_ENV: &str = "FAULTLINES_TEXT";

/// The folders of the grading code, and of the command and its tools.
const COURSE: [&str; 2] = ["harness", "xtask"];

/// Folders of this name hold graded code, which is tracked by its text.
const GRADED: [&str; 1] = ["specimens"];

/// The sources of the learner's command, with the libraries that it links.
const COMMAND: [&str; 12] = [
    "xtask/src/",
    "xtask/libraries/build/src/",
    "xtask/libraries/command_line/src/",
    "xtask/libraries/course/src/",
    "xtask/libraries/show/src/",
    "xtask/libraries/supervise/src/",
    "xtask/libraries/system/src/",
    "xtask/libraries/toolchain/src/",
    "xtask/launcher/src/old_rust.rs",
    "harness/engine/report/src/",
    "harness/support/intake/src/",
    "harness/support/scan/src/",
];

/// A file that arrived more than this long after it was written was not written here. Editors write, and then set
/// permissions.
const MAX_ARRIVAL_DELAY_NS: u64 = 1_000_000_000;

/// How long after a scan a build may still have been running.
const MAX_BUILD_TIME: Duration = Duration::from_secs(3600);

/// A fingerprint of all files in these folders or of these names, and of `more`.
pub fn fingerprint(places: impl IntoIterator<Item = PathBuf>, more: &str) -> String {
    let mut found = Vec::new();
    for place in places {
        if place.is_dir() { collect(&place, &[], &mut found) } else { found.push(place) }
    }
    progress::digest(Path::new(""), &found, more)
}

/// The files in a folder, except those that an editor or a build keeps there, and those in folders that are left out.
fn collect(folder: &Path, left_out: &[&str], found: &mut Vec<PathBuf>) {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    let is_left_out =
        |name: &OsStr| name == "target" || left_out.iter().any(|it| name == *it) || editors::is_their_file(name);
    let mut entries: Vec<_> = entries.filter(|entry| !is_left_out(&entry.file_name())).collect();
    entries.sort_by_cached_key(fs::DirEntry::file_name);
    for entry in entries {
        // Links to folders are not followed: they may lead back up.
        if entry.file_type().is_ok_and(|kind| kind.is_dir()) {
            collect(&entry.path(), left_out, found);
        } else {
            found.push(entry.path());
        }
    }
}

/// Sets the date to now for files of the course that have arrived since the last command, with a changed text and an
/// earlier date. Returns whether any of them is a source of this program, so that it has to be rebuilt.
///
/// Where dates can't be set or recorded, cargo decides alone.
pub fn touch_changed_files(context: &Context) -> bool {
    touch_changed_files_in(&context.root, &context.scratch().join("dates")) && checkout::is_where_built(&context.root)
}

/// Returns whether a source of the command got a new date. `record` is the file that is kept from one scan to the
/// next.
fn touch_changed_files_in(root: &Path, record: &Path) -> bool {
    let before = Dates::load(record);
    let now = SystemTime::now();
    // Later than whatever was built, even if the clock has been set back since.
    let (scanned_at, date) = match &before {
        Some(before) if before.scanned_at > now => (before.scanned_at, before.scanned_at + MAX_BUILD_TIME),
        _ => (now, now),
    };
    let mut found = Vec::new();
    COURSE.iter().for_each(|folder| collect(&root.join(folder), &GRADED, &mut found));
    let mut dates = Dates { scanned_at, files: BTreeMap::new() };
    let mut own = false;
    for path in found {
        let name = checkout::relative(root, &path);
        let Ok(stamp) = path.metadata().and_then(|metadata| Stamp::of(&metadata)) else { continue };
        let known = before.as_ref().and_then(|before| before.files.get(&name));
        let mut seen = match known.filter(|known| known.stamp == stamp) {
            Some(known) => known.clone(),
            None => Seen { stamp, text: progress::digest(root, std::slice::from_ref(&path), "") },
        };
        // Without a record the command has built nothing yet. The bootstrap looks after the command's own sources.
        let scanned_at = before.as_ref().map(|before| before.scanned_at);
        if known.map(|known| &known.text) != Some(&seen.text)
            && scanned_at.is_some_and(|scanned_at| stamp.is_missed(scanned_at))
        {
            seen.stamp = set_date(&path, date).unwrap_or(stamp);
            own |= COMMAND.iter().any(|folder| name.starts_with(folder));
        }
        dates.files.insert(name, seen);
    }
    let kept = files::write_atomically(record, dates.to_text().as_bytes()).is_ok();
    // Without a record the next program would find the same again, and so on forever.
    own && kept
}

fn set_date(path: &Path, date: SystemTime) -> io::Result<Stamp> {
    let file = File::options().write(true).open(path)?;
    file.set_modified(date)?;
    Stamp::of(&file.metadata()?)
}

/// When a file was written and when it arrived at its path, in nanoseconds since 1970. A changed stamp is a reason to
/// read the file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Stamp {
    written: u64,
    /// When the file arrived at its path; the same as `written` where the system doesn't tell.
    arrived: u64,
    bytes: u64,
}

impl Stamp {
    fn of(metadata: &Metadata) -> io::Result<Stamp> {
        let written = nanos(metadata.modified()?);
        Ok(Stamp { written, arrived: arrived(metadata).unwrap_or(written), bytes: metadata.len() })
    }

    /// Whether cargo may mistake a file that is new since `scanned_at` for one that it knows.
    fn is_missed(self, scanned_at: SystemTime) -> bool {
        self.written <= nanos(scanned_at) || self.written + MAX_ARRIVAL_DELAY_NS < self.arrived
    }
}

#[cfg(unix)]
fn arrived(metadata: &Metadata) -> Option<u64> {
    use std::os::unix::fs::MetadataExt;
    u64::try_from(metadata.ctime() * 1_000_000_000 + metadata.ctime_nsec()).ok()
}

#[cfg(not(unix))]
fn arrived(_metadata: &Metadata) -> Option<u64> {
    None
}

/// All dates before 1970 count as the same.
fn nanos(time: SystemTime) -> u64 {
    let since = time.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since.as_nanos()).unwrap_or(u64::MAX)
}

/// The files as they were at the last scan.
struct Dates {
    scanned_at: SystemTime,
    files: BTreeMap<String, Seen>,
}

#[derive(Clone)]
struct Seen {
    stamp: Stamp,
    text: String,
}

impl Dates {
    /// A line with the time of the scan, then one line per file.
    fn to_text(&self) -> String {
        let line = |(name, Seen { stamp, text }): (&String, &Seen)| {
            format!("{} {} {} {text} {name}\n", stamp.written, stamp.arrived, stamp.bytes)
        };
        format!("{}\n{}", nanos(self.scanned_at), self.files.iter().map(line).collect::<String>())
    }

    fn load(path: &Path) -> Option<Dates> {
        let text = fs::read_to_string(path).ok()?;
        let mut lines = text.lines();
        let scanned_at = SystemTime::UNIX_EPOCH + Duration::from_nanos(lines.next()?.parse().ok()?);
        let file = |line: &str| {
            let [written, arrived, bytes, text, name] = line.splitn(5, ' ').collect::<Vec<_>>()[..] else {
                return None;
            };
            let stamp =
                Stamp { written: written.parse().ok()?, arrived: arrived.parse().ok()?, bytes: bytes.parse().ok()? };
            Some((name.to_owned(), Seen { stamp, text: text.to_owned() }))
        };
        Some(Dates { scanned_at, files: lines.map(file).collect::<Option<_>>()? })
    }
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    const LONG_AGO: SystemTime = SystemTime::UNIX_EPOCH;

    fn date(path: &Path) -> SystemTime {
        path.metadata().and_then(|metadata| metadata.modified()).unwrap()
    }

    #[test]
    fn what_came_with_an_earlier_date_gets_a_new_one_and_nothing_else_does() {
        let scratch = Scratch::new("renew");
        let touch = || touch_changed_files_in(&scratch.0, &scratch.0.join("dates"));
        let names = ["harness/old.rs", "harness/deep/replaced.rs", "xtask/edited.rs"];
        let paths = names.map(|name| scratch.0.join(name));
        for (name, path) in names.iter().zip(&paths) {
            scratch.write(name, "one");
            set_date(path, LONG_AGO).unwrap();
        }
        assert!(!touch());
        assert_eq!(date(&paths[1]), LONG_AGO, "nothing was built before the first look");
        let built = SystemTime::now();
        scratch.write(names[1], "two");
        set_date(&paths[1], LONG_AGO + Duration::from_secs(7)).unwrap();
        scratch.write(names[2], "two");
        // The clock of the file system may be a few milliseconds behind that of the scan.
        set_date(&paths[2], SystemTime::now()).unwrap();
        let edited = date(&paths[2]);
        assert!(!touch(), "the command was edited, which cargo has seen");
        assert_eq!((date(&paths[0]), date(&paths[2])), (LONG_AGO, edited));
        let renewed = date(&paths[1]);
        assert!(renewed >= built);
        set_date(&paths[0], LONG_AGO + Duration::from_secs(7)).unwrap();
        touch();
        assert_eq!(date(&paths[1]), renewed, "once is enough");
        assert!(date(&paths[0]) < built, "another date alone is no other text");
    }

    #[test]
    fn a_clock_that_was_set_back_hides_no_edit() {
        let scratch = Scratch::new("clock-set-back");
        let record = scratch.0.join("dates");
        scratch.write("harness/edited.rs", "one");
        touch_changed_files_in(&scratch.0, &record);
        let mut dates = Dates::load(&record).unwrap();
        dates.scanned_at += Duration::from_secs(86_400);
        fs::write(&record, dates.to_text()).unwrap();
        scratch.write("harness/edited.rs", "two");
        touch_changed_files_in(&scratch.0, &record);
        assert!(date(&scratch.0.join("harness/edited.rs")) > dates.scanned_at);
    }

    #[test]
    fn the_fingerprint_is_of_names_and_texts_and_not_of_dates() {
        let scratch = Scratch::new("text");
        let now = || fingerprint([scratch.0.join("src"), scratch.0.join("missing")], "");
        scratch.write("src/a.rs", "one");
        let one = now();
        scratch.write("src/a.rs", "two");
        assert_ne!(now(), one);
        scratch.write("src/a.rs", "one");
        set_date(&scratch.0.join("src/a.rs"), LONG_AGO).unwrap();
        scratch.write("src/.a.rs.swp", "an editor's");
        scratch.write("src/#a.rs#", "another editor's");
        assert_eq!(now(), one);
        scratch.write("src/deep/b.rs", "");
        assert_ne!(now(), one);
    }
}
