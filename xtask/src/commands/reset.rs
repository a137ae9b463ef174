//! `reset`: the stub back in place of the learner's file, which is kept.
//!
//! Starting over is a normal step of learning, so it must never cost anything: whatever was in the file, even bytes
//! that are not text, is kept beside the progress before the stub is written.

use std::path::Path;

use course::checkout::{relative, shell_path};
use course::progress::{self, Progress};
use course::replace::{Replaced, part_of_the_course, replace};
use course::{Chapter, Context, Exercise, lookup, stub};
use system::{Exit, Failure};

use crate::cli::ResetArgs;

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
