//! Writes files atomically, even across a power failure, and makes names for them.

use std::io::{self, Write};
use std::path::Path;

use system::files;

use crate::digest::Digest;

/// The extension of a file until it is complete. A leftover file with this extension is useless.
pub const UNFINISHED: &str = "new";

/// Writes `bytes` to `path` and makes the folders that are missing. When this returns, the file is on the disk, not
/// only in the system's cache. After a crash there is either the old file or the new one.
pub fn write(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let folder = path.parent().expect("a file of the results is in their folder");
    make_folder(folder)?;
    // Only its owner can read a temporary file.
    let mut draft = tempfile::Builder::new().prefix(".").suffix(&format!(".{UNFINISHED}")).tempfile_in(folder)?;
    draft.as_file_mut().write_all(bytes)?;
    draft.as_file().sync_all()?;
    draft.persist(path)?;
    fsync::folder(folder)
}

/// Makes a folder and its parents, which only their owner can open. A folder's entry is stored in its parent, so the parent
/// is synced as well.
pub fn make_folder(folder: &Path) -> io::Result<()> {
    if folder.is_dir() {
        return Ok(());
    }
    let above = folder.parent().filter(|above| !above.as_os_str().is_empty()).unwrap_or(Path::new("."));
    make_folder(above)?;
    files::create_private_folder(folder).and_then(|()| fsync::folder(above))
}

/// How many characters of a name are kept in the name of its file. Even at four bytes each, the whole file name fits
/// every file system.
const KEPT_CHARS: usize = 48;

/// A file name for any text. It is never a path and never too long. No two texts share one, even if the file system
/// treats `Ada` and `ada` as the same.
pub fn file_name(text: &str) -> String {
    let plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '_' || c == '-';
    if !text.is_empty() && text.len() <= KEPT_CHARS && text.chars().all(plain) {
        return text.to_owned();
    }
    let readable = text.chars().take(KEPT_CHARS).map(|c| if c.is_alphanumeric() || plain(c) { c } else { '_' });
    let mut digest = Digest::new("faultlines file name 1");
    digest.add(text.as_bytes());
    // No plain name has a plus, so a student can't choose a name that collides with somebody else's fingerprint.
    format!("{}+{}", readable.collect::<String>(), digest.finish())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use testkit::Scratch;

    use super::*;

    #[test]
    fn a_write_replaces_the_file_with_a_private_one() {
        let scratch = Scratch::new("store-write");
        scratch.write("ada.json", "old");
        write(&scratch.path("ada.json"), b"new").unwrap();
        assert_eq!(scratch.read("ada.json"), "new");
        assert_eq!(scratch.names(""), ["ada.json"]);
        #[cfg(unix)]
        assert_eq!(std::os::unix::fs::MetadataExt::mode(&scratch.path("ada.json").metadata().unwrap()) & 0o077, 0);
    }

    #[test]
    fn a_write_that_fails_leaves_nothing_behind() {
        let scratch = Scratch::new("store-write-fails");
        scratch.write("taken/inside", "");
        assert!(write(&scratch.path("taken"), b"new").is_err());
        assert_eq!(scratch.names(""), ["taken"]);
    }

    #[test]
    fn a_plain_name_names_its_file() {
        assert_eq!(file_name("ada-lovelace_2"), "ada-lovelace_2");
    }

    #[test]
    fn no_name_leads_out_of_its_folder() {
        for name in ["..", ".", "", "../ada", "/etc/passwd", "a\\b", "C:ada", "ada\0", "ada\n", "-"] {
            let file = file_name(name);
            let parts = Path::new(&file).components().count();
            assert!(parts == 1 && file != ".." && file != ".", "{name:?} becomes {file:?}");
            assert!(!file.contains(['/', '\\', ':', '\0', '\n']), "{name:?} becomes {file:?}");
        }
    }

    #[test]
    fn no_two_names_share_a_file_also_where_case_does_not_count() {
        let long = "a".repeat(300);
        let longer = "a".repeat(301);
        let hashed = file_name("Ada");
        let names =
            ["ada", "Ada", "ADA", "a da", "a_da", "a/da", "ada.", "é", "e\u{301}", "", "_", &long, &longer, &hashed];
        let files: BTreeSet<String> = names.iter().map(|name| file_name(name).to_lowercase()).collect();
        assert_eq!(files.len(), names.len(), "{files:?}");
    }

    #[test]
    fn the_longest_name_fits_a_file_system() {
        assert!(file_name(&"\u{1F980}é漢".repeat(200)).len() + ".json".len() <= 255);
    }

    #[test]
    fn a_name_with_accents_can_still_be_read() {
        assert!(file_name("Zoë Müller").starts_with("Zoë_Müller+"));
    }
}
