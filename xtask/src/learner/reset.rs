//! `reset`: the stub back in place of the learner's file, which is kept.
//!
//! Starting over is a normal step of learning, so it must never cost anything: whatever was in the file, even bytes
//! that are not text, is kept beside the progress before the stub is written.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use crate::cli::ResetArgs;
use crate::course::checkout::{relative, shell_path};
use crate::course::progress::{self, Progress};
use crate::course::source::Source;
use crate::course::{Chapter, Exercise, lookup, stub};
use crate::system::files;
use crate::{Context, Exit, Failure};

/// The `reset` command.
///
/// # Errors
///
/// When there is no such exercise, its stub can't be made, or a write fails.
pub fn run(context: &Context, args: &ResetArgs) -> Result<Exit, Failure> {
    let (chapter, exercise) = lookup::exercise(&context.course, &args.exercise)?;
    for line in restore_stub(context, chapter, exercise)? {
        println!("{line}");
    }
    Ok(Exit::Ok)
}

/// Puts the stub back. Returns the lines to show to the learner.
///
/// # Errors
///
/// When the stub can't be made, or a write fails; the learner's file is then unchanged.
pub fn restore_stub(context: &Context, chapter: &Chapter, exercise: &Exercise) -> Result<Vec<String>, Failure> {
    exercise.need_a_file("cargo xtask reset")?;
    let stub = stub_of(&context.root, chapter, exercise)?;
    let folder = progress::source_folder(&context.root, chapter);
    let path = folder.join(format!("{}.rs", exercise.id));
    let name = relative(&context.root, &path);
    let mut told = match replace(&context.root, &path, &exercise.id, &stub)? {
        Replaced::Same => vec![format!("{name} is already the original stub.")],
        Replaced::Missing => vec![format!("{name} was missing. The stub has been restored.")],
        Replaced::Kept(kept) => [format!("{name} has been reset to the stub.")]
            .into_iter()
            .chain(how_to_get_back(&context.root, &kept, &path))
            .collect(),
    };
    if Progress::load(&context.root).0.entry(&exercise.id) != progress::Entry::default() {
        told.extend(progress::update(&context.root, |progress| progress.reset(exercise)).1);
    }
    let extra: Vec<String> = progress::files_of(&folder, &exercise.id)
        .iter()
        .filter(|file| **file != path)
        .map(|file| relative(&context.root, file))
        .collect();
    if !extra.is_empty() {
        told.push(format!("Your other files for this exercise were not changed: {}", extra.join(", ")));
    }
    Ok(told)
}

/// The lines that say where the former text of the file at `path` is kept.
pub(super) fn how_to_get_back(root: &Path, kept: &Path, path: &Path) -> [String; 3] {
    // Of the shells on Windows, cmd.exe has no `cp`, and Git Bash, which sets this variable, has no `copy`.
    let copy = if cfg!(windows) && std::env::var_os("MSYSTEM").is_none() { "copy" } else { "cp" };
    [
        format!("What you had is kept in {}.", relative(root, kept)),
        "To get it back:".to_owned(),
        format!("  {copy} {} {}", shell_path(kept), shell_path(path)),
    ]
}

/// The stub of an exercise.
fn stub_of(root: &Path, chapter: &Chapter, exercise: &Exercise) -> Result<String, Failure> {
    part_of_the_course(root, &stub::path(root, &chapter.id, &exercise.id), "stub").map(|(stub, _)| stub)
}

/// The reference solution of an exercise, markers included, and its path for messages.
///
/// # Errors
///
/// When it can't be read.
pub fn solution_of(root: &Path, chapter: &Chapter, exercise: &Exercise) -> Result<(String, String), Failure> {
    part_of_the_course(root, &Source::Solutions.unit(root, chapter, &exercise.id).file, "reference solution")
}

/// A file that no learner writes, and its path for messages.
pub(super) fn part_of_the_course(root: &Path, path: &Path, what: &str) -> Result<(String, String), Failure> {
    let name = relative(root, path);
    match fs::read_to_string(path) {
        Ok(text) => Ok((text, name)),
        Err(error) => Err(Failure::new(format!(
            "The {what} {name} can't be read: {error}.\n\n\
             It is part of the course, not of your work: {}",
            crate::course::checkout::restore_advice(path)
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
