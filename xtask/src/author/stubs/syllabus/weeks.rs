//! The weeks of a syllabus, from its assignment files: which stages are new in each.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use intake::excerpt;
use serde::Deserialize;
use toml::Value;

use crate::course::checkout::relative;
use crate::course::{Chapter, Course, Exercise, LIMIT, Staged};
use crate::system::settings;
use crate::{Context, Failure};

/// One assignment file.
pub(super) struct Week<'c> {
    pub path: PathBuf,
    pub title: String,
    pub tasks: Vec<Task<'c>>,
}

/// What is new of an exercise in a week.
pub(super) struct Task<'c> {
    pub chapter: &'c Chapter,
    pub exercise: &'c Exercise,
    /// The first and the last new stage; none if the exercise is one piece.
    pub stages: Option<(Staged<'c>, Staged<'c>)>,
}

impl Task<'_> {
    /// ` (stages 3–5)`; nothing for a whole exercise.
    pub fn part(&self) -> String {
        match self.stages.filter(|(first, last)| first.number > 1 || last.next().is_some()) {
            None => String::new(),
            Some((first, last)) if first.number == last.number => format!(" (stage {})", first.number),
            Some((first, last)) => format!(" (stages {}–{})", first.number, last.number),
        }
    }

    /// How many lines our solution gains. A stage may also make it shorter.
    pub fn lines(&self) -> usize {
        let Some((first, last)) = self.stages else { return 0 };
        let before = self.exercise.stages[..first.number - 1].last().and_then(|stage| stage.lines);
        last.stage.lines.unwrap_or(0).saturating_sub(before.unwrap_or(0))
    }
}

/// What a syllabus needs of an assignment file. `grade` reads the rest, and is strict about it.
#[derive(Deserialize)]
struct Written {
    title: Option<String>,
    exercise: Vec<WrittenExercise>,
}

#[derive(Deserialize)]
struct WrittenExercise {
    id: String,
    up_to: Option<Value>,
}

/// The numbers and names of the files `week-NN.toml` in a folder. A folder without any is no syllabus.
pub(super) fn files(folder: &Path) -> BTreeSet<(u32, String)> {
    let names = fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| relative(folder, &entry.path()));
    let number = |name: &str| name.strip_prefix("week-")?.strip_suffix(".toml")?.parse().ok();
    names.filter_map(|name| Some((number(&name)?, name))).collect()
}

/// The weeks in a folder, in the order of their numbers.
pub(super) fn read<'c>(context: &'c Context, folder: &Path) -> Result<Vec<Week<'c>>, Failure> {
    let mut done = BTreeMap::new();
    let week = |(number, name): (u32, String)| {
        let path = folder.join(name);
        let unusable = |why: String| {
            Failure::new(format!(
                "{} can't be used: {why}\n\nCorrect it, or move that syllabus's folder and page elsewhere.",
                relative(&context.root, &path)
            ))
        };
        let written: Written = settings::read(&path, LIMIT).map_err(|error| unusable(error.reason()))?.value;
        let tasks = written.exercise.iter().map(|entry| task(&context.course, entry, &mut done));
        let tasks = tasks.filter_map(Result::transpose).collect::<Result<_, _>>().map_err(unusable)?;
        Ok(Week { title: written.title.unwrap_or_else(|| number.to_string()), tasks, path })
    };
    files(folder).into_iter().map(week).collect()
}

/// `done` says how many stages of each exercise the earlier weeks had. What is only graded again is no task.
fn task<'c>(
    course: &'c Course,
    entry: &WrittenExercise,
    done: &mut BTreeMap<&'c str, usize>,
) -> Result<Option<Task<'c>>, String> {
    let (chapter, exercise) = course.exercise_or_advice(&excerpt(&entry.id)).map_err(|error| error.to_string())?;
    let last = match &entry.up_to {
        Some(stage) => Some(stage_of(exercise, stage)?),
        None => exercise.staged().last(),
    };
    let (before, reached) = (done.entry(&exercise.id).or_insert(0), last.map_or(1, |last| last.number));
    if reached <= *before {
        return Ok(None);
    }
    let first = exercise.staged().nth(std::mem::replace(before, reached));
    Ok(Some(Task { chapter, exercise, stages: first.zip(last) }))
}

fn stage_of<'c>(exercise: &'c Exercise, written: &Value) -> Result<Staged<'c>, String> {
    let name = written.as_str().map(str::to_owned).or_else(|| written.as_integer().map(|number| number.to_string()));
    name.and_then(|name| exercise.stage(&name)).ok_or_else(|| {
        let names: Vec<&str> = exercise.stages.iter().map(|stage| stage.name.as_str()).collect();
        let known = if names.is_empty() { "none".to_owned() } else { names.join(", ") };
        format!("`up_to` names no stage of {}. It has {known}.", exercise.id)
    })
}
