//! The nodes that run in the pages of the book: all that is in its folder `nodes/`.
//!
//! | file | what it is |
//! |---|---|
//! | `ID.wasm` | the solution of an exercise and the mutants of its [plays](xtask::course::lesson_plays), from [`modules`] |
//! | `ID.json` | its title and its plays; for an exercise without nodes, also their [runs](recorded_runs) |
//! | `index.html`, scripts, styles | the page of `play` in a small form; `page/small.js` has an overview |
//! | `paper.js` | draws the examples for printing |
//!
//! `lessons/nodes.js` puts that page into a lesson if there is an `ID.json`. So the book reads the same without them.

use std::fs;
use std::path::{Path, PathBuf};

use xtask::course::lesson_plays::LessonPlays;
use xtask::course::{playable, recorded_runs};
use xtask::system::files;
use xtask::system::meter::Meter;
use xtask::{Context, Failure};

mod lesson;
pub mod modules;
mod page;

pub use lesson::Lesson;
pub use modules::Optimised;

/// The folder in the built book.
pub const FOLDER: &str = "nodes";

/// The lessons of all exercises with nodes. One that has layers is among them only if it has an example.
///
/// # Errors
/// If a file of plays can't be used.
pub fn lessons(context: &Context) -> Result<Vec<Lesson>, Failure> {
    let load = |id| Ok(lesson(context, id, LessonPlays::load(&context.root, id).map_err(Failure::new)?));
    let all: Vec<Lesson> = playable::with_nodes(context).into_iter().map(load).collect::<Result<_, Failure>>()?;
    Ok(all.into_iter().filter(|it| context.course.has_a_file(&it.id) || !it.plays.examples.is_empty()).collect())
}

/// The lessons of all exercises without nodes that have examples. Their runs are recorded.
///
/// # Errors
/// If a file of plays or a run can't be used.
pub fn recorded_lessons(context: &Context) -> Result<Vec<Lesson>, Failure> {
    let mut lessons = Vec::new();
    for id in playable::without_nodes(context) {
        let plays = recorded_runs::load(&context.root, id).map_err(Failure::new)?;
        if !plays.examples.is_empty() {
            lessons.push(lesson(context, id, plays));
        }
    }
    Ok(lessons)
}

fn lesson(context: &Context, id: &str, plays: LessonPlays) -> Lesson {
    let (chapter, exercise) = context.course.exercise(id).expect("it was found in the course");
    Lesson { id: id.to_owned(), chapter: chapter.id.clone(), title: exercise.title.clone(), plays }
}

/// Why the nodes can't be compiled here, and what to do; `None` if they can.
pub fn missing_prerequisite(context: &Context) -> Option<String> {
    let why = if !context.root.join("solutions").is_dir() {
        "They are made from the reference solutions, and this copy of the course has none.\n\
         Your instructor can publish the book with them."
            .to_owned()
    } else if !modules::has_target(context) {
        format!(
            "They need Rust's WebAssembly target. Install it, and build the book again:\n  rustup target add {}",
            modules::TARGET
        )
    } else {
        return None;
    };
    Some(format!("The book has all its text, but no nodes run in its pages.\n{why}"))
}

/// Compiles the nodes where nothing is [`missing_prerequisite`], and adds them to the book in `book`.
///
/// # Errors
/// If some lesson has not got its nodes. The others may have theirs.
pub fn compile_into(context: &Context, book: &Path, optimised: Optimised, meter: &Meter) -> Result<(), Failure> {
    let lessons = lessons(context)?;
    let errors = modules::build(context, &lessons, optimised, meter)?;
    add(book, &lessons, |lesson| modules::built(context, lesson))?;
    let Some(errors) = errors else { return Ok(()) };
    let lacking = lessons.iter().filter(|it| modules::built(context, it).is_none()).map(|it| it.id.as_str());
    Err(Failure::new(format!(
        "These lessons have no nodes, because their code does not compile for {}: {}.\n\n{errors}",
        modules::TARGET,
        lacking.collect::<Vec<_>>().join(", ")
    )))
}

/// Adds the nodes that were compiled before, and are up to date, to the book in `book`.
///
/// # Errors
/// If a write fails, or a file of plays can't be used.
pub fn add_compiled(context: &Context, book: &Path) -> Result<(), Failure> {
    add(book, &lessons(context)?, |lesson| modules::up_to_date(context, lesson))
}

/// Adds the nodes of all lessons to the book in `book`. They are compiled only if some are missing or out of date.
///
/// # Errors
/// If some lesson has not got its nodes. The others may have theirs.
pub fn add_or_compile(context: &Context, book: &Path, meter: &Meter) -> Result<(), Failure> {
    if lessons(context)?.iter().all(|lesson| modules::up_to_date(context, lesson).is_some()) {
        return add_compiled(context, book);
    }
    match missing_prerequisite(context) {
        Some(missing) => Err(Failure::new(missing)),
        None => compile_into(context, book, Optimised::Engine, meter),
    }
}

/// Adds the [`recorded_lessons`] to the book in `book`. They need neither a compiler nor the solutions.
///
/// # Errors
/// If a write fails, or a file of plays or a run can't be used.
pub fn add_recorded(context: &Context, book: &Path) -> Result<(), Failure> {
    write_lessons(&book.join(FOLDER), &Vec::from_iter(&recorded_lessons(context)?))
}

fn add(book: &Path, lessons: &[Lesson], module: impl Fn(&Lesson) -> Option<PathBuf>) -> Result<(), Failure> {
    let folder = book.join(FOLDER);
    let (built, modules): (Vec<_>, Vec<_>) = lessons.iter().filter_map(|it| Some((it, module(it)?))).unzip();
    write_lessons(&folder, &built)?;
    for (lesson, module) in built.iter().zip(modules) {
        let copy = folder.join(format!("{}.wasm", lesson.id));
        fs::copy(module, &copy).map_err(|error| files::cannot_write(&copy, &error))?;
    }
    Ok(())
}

/// Writes the `ID.json` of each lesson and, if there is any, the page that shows them.
fn write_lessons(folder: &Path, lessons: &[&Lesson]) -> Result<(), Failure> {
    for (name, text) in page::files().filter(|_| !lessons.is_empty()) {
        files::write_text(&folder.join(name), &text)?;
    }
    for lesson in lessons {
        let json = serde_json::to_string(lesson).expect("a lesson has only string keys");
        files::write_text(&folder.join(format!("{}.json", lesson.id)), &json)?;
    }
    Ok(())
}
