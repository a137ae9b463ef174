//! `stubs`: writes what follows from the solutions and the entries of the exercises.

use std::fs;

use course::checkout::relative;
use course::replace;
use course::source::Source;
use course::stub::{self, same_text};
use course::{Chapter, Context, Exercise, lists, repository};
use system::{Exit, Failure, files, wrap};

use crate::cli::StubsArgs;

mod editor;
mod sizes;
mod syllabus;
mod words;

/// The `stubs` command: writes every stub, the sizes of stages, the [lists] that name the exercises, the folders that
/// an editor leaves out, and the tables of the syllabuses; or with `--check` says what is not up to date. The old text of
/// an overwritten exercise is kept, as `reset` does.
///
/// # Errors
///
/// When a solution is missing or its markers are wrong, a list has lost its markers, a syllabus sets what the course
/// does not have, or a write fails.
pub fn run(context: &Context, args: &StubsArgs) -> Result<Exit, Failure> {
    let mut stale = Vec::new();
    for listed in lists::all(context)?.iter().filter(|listed| !listed.is_up_to_date()) {
        stale.push(format!("{} does not list the exercises as they are", relative(&context.root, &listed.path)));
        if !args.check {
            listed.write()?;
        }
    }
    if let Some(text) = outdated_readme(context) {
        stale.push(format!("{} does not link to the `site` that course.toml has", repository::README));
        if !args.check {
            files::write_text(&context.root.join(repository::README), &text)?;
        }
    }
    if let Some((path, text)) = editor::outdated(context)? {
        stale.push(format!("{} does not list the folders that the editor leaves out", relative(&context.root, &path)));
        if !args.check {
            files::write_text(&path, &text)?;
        }
    }
    for chapter in &context.course.chapters {
        for exercise in chapter.exercises.iter().filter(|exercise| exercise.has_a_file()) {
            let (solution, name) = replace::solution_of(&context.root, chapter, exercise)?;
            let stub = stub::cut(&solution)
                .map_err(|error| Failure::new(format!("No stub can be cut from {name}: {error}.")))?;
            if let Some((path, text)) = sizes::outdated(&context.root, chapter, exercise, &stub, &solution) {
                stale.push(format!("{} does not have the `lines` of its stages", relative(&context.root, &path)));
                if !args.check {
                    files::write_text(&path, &text)?;
                }
            }
            let kept = stub::path(&context.root, &chapter.id, &exercise.id);
            let before = fs::read_to_string(&kept).unwrap_or_default();
            let there = Source::Exercises.unit(&context.root, chapter, &exercise.id).file.exists();
            if same_text(&before, &stub) && (there || args.check) {
                continue;
            }
            if !same_text(&before, &stub) {
                stale.push(format!("{} is not the stub that is cut from {name}", relative(&context.root, &kept)));
            }
            if !args.check {
                files::write_text(&kept, &stub)?;
                renew(context, chapter, exercise, &before, &stub)?;
            }
        }
    }
    // Last, because they count what was written above.
    for table in syllabus::all(context)?.iter().filter(|table| !table.is_up_to_date()) {
        stale.push(format!("{} does not have the weeks and sizes as they are", relative(&context.root, &table.path)));
        if !args.check {
            table.write()?;
        }
    }
    for what in &stale {
        println!("{what}{}", if args.check { "" } else { ": fixed" });
    }
    for warning in syllabus::warnings(context)? {
        eprint!("\n{}", wrap::paragraphs(&warning, "", wrap::terminal_columns(80)));
    }
    match (stale.is_empty(), args.check) {
        (false, true) => {
            println!("\n`cargo xtask stubs` fixes that.");
            Ok(Exit::NotPassed)
        }
        _ => Ok(Exit::Ok),
    }
}

/// The text that the README should have, if its link to the site is not as in `course.toml`.
fn outdated_readme(context: &Context) -> Option<String> {
    let text = fs::read_to_string(context.root.join(repository::README)).ok()?;
    Some(repository::with_site_link(&text, context.course.site.as_ref())).filter(|wanted| *wanted != text)
}

/// An exercise that was not begun gets the new stub; what somebody has written stays.
fn renew(context: &Context, chapter: &Chapter, exercise: &Exercise, old: &str, new: &str) -> Result<(), Failure> {
    let path = Source::Exercises.unit(&context.root, chapter, &exercise.id).file;
    let is_stub = |text: String| same_text(&text, old) || same_text(&text, new);
    // Work may also be in another encoding, or behind a link to a disk that is not mounted.
    if path.symlink_metadata().is_ok() && !fs::read_to_string(&path).is_ok_and(is_stub) {
        println!("{} is not the stub, and stays as it is", relative(&context.root, &path));
        return Ok(());
    }
    replace::replace(&context.root, &path, &exercise.id, new).map(drop)
}
