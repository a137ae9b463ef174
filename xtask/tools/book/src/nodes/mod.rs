//! The nodes that run in the pages of the book: all that is in its folder `nodes/`.
//!
//! | file | what it is |
//! |---|---|
//! | `ID.json` | the title and the [plays](course::lesson_plays) of an exercise, and where its nodes run |
//! | `ID.wasm` | its solution and the mutants of its plays as a [module](modules), if they run in the browser |
//! | `index.html`, scripts, styles | the page of `play` in a small form; `page/small.js` has an overview |
//! | `insets.js` | draws the states of nodes into the pictures of examples |
//!
//! A static site and a handout have modules. The server of a course with solutions needs none: it compiles a `program`
//! for each lesson when the `queue` comes to it, and answers on the `routes` in place of a module.
//!
//! `lessons/web/nodes.js` puts the page into a lesson if there is an `ID.json`. So the book reads the same without them.

use std::fs;
use std::path::{Path, PathBuf};

use build::modules::{self, Optimised};
use course::Context;
use course::lessons::{self, Lesson, NodeCode};
use serde::Serialize;
use system::meter::Meter;
use system::{Failure, files};

mod page;
mod program;
mod queue;
mod routes;
mod server;

pub use server::NodeServer;

/// The folder in the built book.
pub const FOLDER: &str = "nodes";

/// What a copy without nodes is told.
pub const NO_SOLUTIONS: &str = "The nodes are made from the reference solutions, and this copy of the course has none.\n\
                                Your instructor can publish the book with them, or hand them out with `handout --nodes`.";

/// Where the runs of a lesson come from.
#[derive(Clone, Copy, Serialize)]
#[serde(rename_all = "snake_case")]
enum Runner {
    /// Its `ID.wasm`.
    Module,
    /// The server of the book.
    Server,
    /// Its `ID.json` has them.
    Recording,
}

/// The contents of an `ID.json`.
#[derive(Serialize)]
struct Described<'a> {
    #[serde(flatten)]
    lesson: &'a Lesson,
    runner: Runner,
}

/// Gives the book in `book` the nodes that `server` runs, or the modules that a handout carries. It compiles nothing.
///
/// # Errors
/// If a write fails, or a file of plays can't be used.
pub fn add_for_serving(context: &Context, book: &Path, server: &NodeServer) -> Result<(), Failure> {
    write_lessons(book, server.lessons(), Runner::Server)?;
    if NodeCode::of(&context.root) == NodeCode::Carried { add_carried(context, book) } else { Ok(()) }
}

/// Gives the book in `book` its nodes as modules, and compiles them if there are solutions.
///
/// # Errors
/// If some lesson has not got its nodes. The others may have theirs.
pub fn add_modules(context: &Context, book: &Path, optimised: Optimised) -> Result<(), Failure> {
    let without = |why: &dyn std::fmt::Display| {
        Failure::new(format!("The book has all its text and recorded examples, but no nodes run in its pages.\n{why}"))
    };
    match NodeCode::of(&context.root) {
        NodeCode::Missing => Err(without(&NO_SOLUTIONS)),
        NodeCode::Carried => add_carried(context, book),
        NodeCode::Solutions => {
            modules::need_target(context).map_err(|why| without(&why))?;
            let lessons = lessons::with_nodes(context)?;
            let compiled = modules::compile(context, &lessons, optimised, &Meter::new());
            copy_modules(book, &lessons, |lesson| modules::built(context, lesson)).and(compiled)
        }
    }
}

/// Adds the recorded examples to the book in `book`. They need neither a compiler nor the solutions. Nodes that are added
/// later replace the recordings of their lessons.
///
/// # Errors
/// If a write fails, or a file of plays or a run can't be used.
pub fn add_recorded(context: &Context, book: &Path) -> Result<(), Failure> {
    write_lessons(book, &lessons::recorded(context)?, Runner::Recording)?;
    let mut lessons = lessons::with_nodes(context)?;
    lessons.retain(|lesson| lesson.plays.examples.iter().any(|example| example.recording.is_some()));
    write_lessons(book, &lessons, Runner::Recording)
}

/// The exercise of the first single puzzle in the page of this name.
pub fn first_puzzle_of(lessons: &Path, page: &str) -> Option<String> {
    let markdown = fs::read_to_string(lessons.join("src").join(page).with_extension("md")).ok()?;
    markdown.lines().find_map(|line| Some(line.strip_prefix("{{#puzzle ")?.split_once('/')?.0.to_owned()))
}

fn add_carried(context: &Context, book: &Path) -> Result<(), Failure> {
    let carried = |lesson: &Lesson| Some(context.root.join(lessons::carried_module(&lesson.id)));
    copy_modules(book, &lessons::with_nodes(context)?, |lesson| carried(lesson).filter(|file| file.is_file()))
}

fn copy_modules(book: &Path, lessons: &[Lesson], module: impl Fn(&Lesson) -> Option<PathBuf>) -> Result<(), Failure> {
    for (lesson, module) in lessons.iter().filter_map(|lesson| Some((lesson, module(lesson)?))) {
        write_lessons(book, std::slice::from_ref(lesson), Runner::Module)?;
        let copy = book.join(FOLDER).join(format!("{}.wasm", lesson.id));
        fs::copy(module, &copy).map_err(|error| files::cannot_write(&copy, &error))?;
    }
    Ok(())
}

/// Writes the `ID.json` of each lesson and, if there is any, the page that shows them.
fn write_lessons(book: &Path, lessons: &[Lesson], runner: Runner) -> Result<(), Failure> {
    let described = lessons.iter().map(|lesson| {
        let json = serde_json::to_string(&Described { lesson, runner }).expect("a lesson has only string keys");
        (format!("{}.json", lesson.id), json)
    });
    let page = page::files().filter(|_| !lessons.is_empty()).map(|(name, text)| (name.to_owned(), text));
    page.chain(described).try_for_each(|(name, text)| {
        let path = book.join(FOLDER).join(name);
        files::write_if_changed(&path, &text).map_err(|error| files::cannot_write(&path, &error))
    })
}
