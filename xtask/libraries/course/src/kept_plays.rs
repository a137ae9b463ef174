//! The plays that a learner keeps as tests: `plays/ID.txt`, beside the exercises.

use std::path::{Path, PathBuf};

use report::play::Answer;
use system::{Failure, files};

use crate::playable::{PlayTarget, parse_target};
use crate::source::Source;
use crate::{Chapter, Context, checkout};

/// The file of kept plays, whether it exists or not. Another folder has its own. A play with our solutions is kept as a
/// test for the learner's work.
fn file(root: &Path, source: &Source, chapter: &Chapter, id: &str) -> PathBuf {
    let folder = match source {
        Source::Folder(folder) => folder.clone(),
        Source::Exercises | Source::Solutions => root.join("exercises").join(&chapter.dir),
    };
    folder.join("plays").join(format!("{id}.txt"))
}

const HEAD: &str = "\
# Plays that you have kept. `cargo xtask check` runs each of them, and a promise that one of them breaks does not pass.
# A play is its line without a #: `cargo xtask play` opens it, and to drop it you delete it.
";

/// Makes a play a test that `check` and `watch` run on the learner's code from now on. Returns the file, relative to
/// the checkout. A play that is there already is not kept twice.
///
/// # Errors
/// If the file can't be read or written; it is then unchanged.
pub fn keep(context: &Context, source: &Source, answer: &Answer) -> Result<String, Failure> {
    let PlayTarget { exercise, .. } = parse_target(context, &answer.token)?;
    let (chapter, _) = context.course.exercise(&exercise).ok_or_else(|| {
        Failure::new(format!("`{exercise}` is a project, which keeps no plays. Write the moves as a scripted test."))
    })?;
    let path = file(&context.root, source, chapter, &exercise);
    let before = read(&path)?.unwrap_or_else(|| HEAD.to_owned());
    if report::play::kept_tokens(&before).all(|token| token != answer.token) {
        files::write_text(&path, &format!("{}\n\n{}", before.trim_end(), paragraph(answer)))?;
    }
    Ok(checkout::relative(&context.root, &path))
}

/// A play in words, and its token.
fn paragraph(answer: &Answer) -> String {
    let start = answer.start.iter().map(|token| format!("begins as {token}"));
    let moves = answer.moves.iter().map(|made| made.words.clone());
    let broken = answer.promises.iter().filter(|promise| promise.broken.is_some());
    let broken = broken.map(|promise| format!("broken when it was kept: {}", promise.words));
    let words: String =
        start.chain(moves).chain(broken).map(|line| format!("# {}\n", line.replace('\n', " "))).collect();
    format!("{words}{}\n", answer.token)
}

fn read(path: &Path) -> Result<Option<String>, Failure> {
    match intake::read(path, intake::PLAYS) {
        Ok(text) => Ok(Some(text)),
        Err(refused) if refused.is_missing() => Ok(None),
        Err(refused) => {
            Err(Failure::new(format!("{} {refused}. Fix it, or rename it to begin a new one.", path.display())))
        }
    }
}

/// The options with which a grading program runs the kept plays of an exercise too.
pub fn options(context: &Context, source: &Source, id: &str) -> Vec<String> {
    let path = context.course.exercise(id).map(|(chapter, _)| file(&context.root, source, chapter, id));
    let path = path.filter(|path| path.exists());
    path.into_iter().flat_map(|path| ["--kept".to_owned(), path.display().to_string()]).collect()
}
