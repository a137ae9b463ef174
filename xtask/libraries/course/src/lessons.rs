//! The lessons that have examples or puzzles, and where the code of their nodes comes from.

use std::path::Path;

use serde::Serialize;
use system::Failure;

use crate::lesson_plays::LessonPlays;
use crate::recordings::Recordings;
use crate::{Context, playable, recorded_runs, repository};

/// The folder in which a handout carries compiled nodes.
const CARRIED: &str = "lessons/nodes";

/// The lesson of an exercise, as the page of its nodes reads it.
#[derive(Debug, Serialize)]
pub struct Lesson {
    /// The exercise's id, such as `raft`.
    pub id: String,
    /// Its chapter's id, such as `ch07`.
    pub chapter: String,
    /// The exercise's title.
    pub title: String,
    /// Its examples and puzzles.
    #[serde(flatten)]
    pub plays: LessonPlays,
}

/// What a copy of the course has to run the nodes of its lessons.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeCode {
    /// The solutions and their mutants, as source.
    Solutions,
    /// The [modules](carried_module) from `handout --nodes`.
    Carried,
    /// Neither.
    Missing,
}

impl NodeCode {
    /// That of the course in `root`.
    pub fn of(root: &Path) -> NodeCode {
        if root.join("solutions").is_dir() {
            NodeCode::Solutions
        } else if root.join(CARRIED).is_dir() {
            NodeCode::Carried
        } else {
            NodeCode::Missing
        }
    }
}

/// Whether a reader of the course in `root` can play its puzzles, in their own book or on a published site.
pub fn has_puzzles(root: &Path) -> bool {
    NodeCode::of(root) != NodeCode::Missing || repository::site(root).is_some()
}

/// The file in which a handout carries the nodes of an exercise, from the root.
pub fn carried_module(id: &str) -> String {
    format!("{CARRIED}/{id}.wasm")
}

/// Whether a path from the root is that of a [`carried_module`].
pub fn is_carried_module(path: &str) -> bool {
    Path::new(path).starts_with(CARRIED)
}

/// The lessons of all exercises with nodes. One that has layers is among them only if it has an example. Each example
/// has its [recording](Recordings), if there is a current one.
///
/// # Errors
/// If a file of plays or of recordings can't be used.
pub fn with_nodes(context: &Context) -> Result<Vec<Lesson>, Failure> {
    let mut lessons = Vec::new();
    for id in playable::with_nodes(context) {
        let mut plays = LessonPlays::load(&context.root, id).map_err(Failure::new)?;
        let recordings = Recordings::load(&context.root, id).map_err(Failure::new)?;
        plays.examples.iter_mut().for_each(|example| example.recording = recordings.answer_to(example).cloned());
        if context.course.has_a_file(id) || !plays.examples.is_empty() {
            lessons.push(lesson(context, id, plays));
        }
    }
    Ok(lessons)
}

/// The lessons of all exercises without nodes that have examples. Their runs are recorded.
///
/// # Errors
/// If a file of plays or a run can't be used.
pub fn recorded(context: &Context) -> Result<Vec<Lesson>, Failure> {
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
