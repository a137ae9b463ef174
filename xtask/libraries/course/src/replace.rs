//! Puts code of ours in the place of a learner's file, and keeps what was there.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use system::{Failure, files};

use crate::checkout::{relative, restore_advice};
use crate::source::Source;
use crate::{Chapter, Exercise, progress, stub};

/// The reference solution of an exercise, markers included, and its path for messages.
///
/// # Errors
///
/// When it can't be read.
pub fn solution_of(root: &Path, chapter: &Chapter, exercise: &Exercise) -> Result<(String, String), Failure> {
    part_of_the_course(root, &Source::Solutions.unit(root, chapter, &exercise.id).file, "reference solution")
}

/// A file that no learner writes, and its path for messages.
pub fn part_of_the_course(root: &Path, path: &Path, what: &str) -> Result<(String, String), Failure> {
    let name = relative(root, path);
    match fs::read_to_string(path) {
        Ok(text) => Ok((text, name)),
        Err(error) => Err(Failure::new(format!(
            "The {what} {name} can't be read: {error}.\n\n\
             It is part of the course, not of your work: {}",
            restore_advice(path)
        ))),
    }
}

/// What became of the file that the stub replaces.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Replaced {
    /// It was the stub; nothing was done.
    Same,
    /// There was no file.
    Missing,
    /// It is kept here.
    Kept(PathBuf),
}

/// Writes the stub or other code of ours to `path`, after keeping what is there.
///
/// # Errors
///
/// When a write fails; the file is then unchanged.
pub fn replace(root: &Path, path: &Path, exercise: &str, stub: &str) -> Result<Replaced, Failure> {
    let refused = |what: &str, error: io::Error| {
        let name = relative(root, path);
        Failure::new(format!(
            "{name} is unchanged: {what} ({error}).\n\nCheck that the folder is writable and the disk isn't full."
        ))
    };
    let before = match fs::read(path) {
        Ok(bytes) => Some(bytes),
        Err(error) if error.kind() == io::ErrorKind::NotFound => None,
        Err(error) => return Err(refused("it can't be read, so it can't be backed up", error)),
    };
    let is_stub = |bytes: &[u8]| std::str::from_utf8(bytes).is_ok_and(|text| stub::same_text(text, stub));
    if before.as_deref().is_some_and(is_stub) {
        return Ok(Replaced::Same);
    }
    let folder = root.join(progress::FOLDER).join("kept");
    let kept = before
        .map(|bytes| files::keep(&folder, exercise, "rs", &bytes, files::now_s()))
        .transpose()
        .map_err(|error| refused("it can't be backed up", error))?;
    files::write_through(path, stub.as_bytes()).map_err(|error| refused("it can't be written", error))?;
    Ok(kept.map_or(Replaced::Missing, Replaced::Kept))
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;

    const STUB: &str = "fn f() {\n    todo!()\n}\n";

    fn reset(scratch: &Scratch) -> Replaced {
        replace(&scratch.0, &scratch.0.join("src/first.rs"), "first", STUB).expect("the folder can be written")
    }

    #[test]
    fn what_the_learner_had_is_kept_byte_by_byte() {
        let scratch = Scratch::new("reset-keeps");
        fs::create_dir_all(scratch.0.join("src")).unwrap();
        fs::write(scratch.0.join("src/first.rs"), b"not \xff text").unwrap();
        let Replaced::Kept(kept) = reset(&scratch) else { panic!("a file that is no stub is kept") };
        assert_eq!(fs::read(&kept).unwrap(), b"not \xff text");
        assert!(kept.starts_with(scratch.0.join(".faultlines/kept")));
        assert!(kept.file_name().unwrap().to_string_lossy().starts_with("first-20"));
        assert_eq!(fs::read_to_string(scratch.0.join("src/first.rs")).unwrap(), STUB);
    }

    #[test]
    fn the_stub_itself_is_not_kept() {
        let scratch = Scratch::new("reset-same");
        scratch.write("src/first.rs", STUB.replace('\n', "\r\n"));
        assert_eq!(reset(&scratch), Replaced::Same);
        assert!(!scratch.0.join(progress::FOLDER).exists());
    }

    #[test]
    fn a_missing_file_is_written_anew() {
        let scratch = Scratch::new("reset-missing");
        assert_eq!(reset(&scratch), Replaced::Missing);
        assert_eq!(fs::read_to_string(scratch.0.join("src/first.rs")).unwrap(), STUB);
    }

    #[test]
    fn nothing_is_overwritten_when_no_copy_can_be_kept() {
        let scratch = Scratch::new("reset-refused");
        scratch.write("src/first.rs", "mine");
        scratch.write(".faultlines/kept", "a file where the folder should be");
        let told = replace(&scratch.0, &scratch.0.join("src/first.rs"), "first", STUB).unwrap_err().to_string();
        assert!(told.starts_with("src/first.rs is unchanged: it can't be backed up"), "{told}");
        assert_eq!(fs::read_to_string(scratch.0.join("src/first.rs")).unwrap(), "mine");
    }

    #[cfg(unix)]
    #[test]
    fn a_reset_goes_through_a_link_and_keeps_what_was_there() {
        let scratch = Scratch::new("through-reset");
        let link = scratch.0.join("raft.rs");
        scratch.write("synced/raft.rs", "my work");
        std::os::unix::fs::symlink("synced/raft.rs", &link).unwrap();
        let replaced = replace(&scratch.0, &link, "raft", "stub").unwrap();
        assert!(matches!(replaced, Replaced::Kept(kept) if fs::read(&kept).unwrap() == b"my work"));
        assert!(link.is_symlink() && fs::read(scratch.0.join("synced/raft.rs")).unwrap() == b"stub");
    }
}
