//! The weeks of a syllabus, from its assignment files: which stages are new in each.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::{fmt, fs};

use intake::{excerpt, plain_spaces};
use report::{ExerciseStatus, Points};
use serde::Deserialize;
use system::{Failure, settings};
use toml::Value;

use crate::checkout::relative;
use crate::progress::Progress;
use crate::{Chapter, Check, Context, Course, Exercise, LIMIT, Staged};

/// What an assignment of a syllabus is called. The name of its file begins with that word.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Unit {
    /// `week-01.toml`.
    Week,
    /// `step-01.toml`, in a syllabus that has no calendar.
    Step,
}

impl fmt::Display for Unit {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            Unit::Week => "week",
            Unit::Step => "step",
        })
    }
}

/// One assignment file.
pub struct Week<'c> {
    /// The file.
    pub path: PathBuf,
    /// The word in the file's name.
    pub unit: Unit,
    /// The number in the file's name.
    pub number: u32,
    /// The assignment's title, or else its number.
    pub title: String,
    /// What is new in it, in the order of the file.
    pub tasks: Vec<Task<'c>>,
}

impl Week<'_> {
    /// `week 3`.
    pub fn label(&self) -> String {
        format!("{} {}", self.unit, self.number)
    }

    /// The title without a label such as `Week 3:`.
    pub fn subject(&self) -> &str {
        match self.title.split_once(':') {
            Some((label, subject)) if label.eq_ignore_ascii_case(&self.label()) => subject.trim(),
            _ if self.title == self.number.to_string() => "",
            _ => &self.title,
        }
    }

    /// Whether none of its tasks is [open](Task::is_open).
    pub fn is_done(&self, progress: &Progress) -> bool {
        !self.tasks.iter().any(|task| task.is_open(progress))
    }
}

/// What is new of an exercise in a week.
pub struct Task<'c> {
    /// The exercise's chapter.
    pub chapter: &'c Chapter,
    /// The exercise.
    pub exercise: &'c Exercise,
    /// The first and the last new stage; none if the exercise is one piece.
    pub stages: Option<(Staged<'c>, Staged<'c>)>,
}

impl<'c> Task<'c> {
    /// The last new stage.
    pub fn last_stage(&self) -> Option<Staged<'c>> {
        self.stages.map(|(_, last)| last)
    }

    /// The new stages.
    pub fn staged(&self) -> impl Iterator<Item = Staged<'c>> + use<'c> {
        let numbers = self.stages.map(|(first, last)| first.number..=last.number);
        self.exercise.staged().filter(move |stage| numbers.as_ref().is_some_and(|it| it.contains(&stage.number)))
    }

    fn checks(&self) -> Vec<&'c Check> {
        match self.stages {
            Some(_) => self.staged().flat_map(Staged::checks).collect(),
            None => self.exercise.checks.iter().collect(),
        }
    }

    /// Whether one of its promises has had a verdict.
    pub fn is_begun(&self, progress: &Progress) -> bool {
        let promises = progress.entry(&self.exercise.id).promises;
        progress.passed(&self.exercise.id) || self.checks().iter().any(|check| promises.contains_key(&check.name))
    }

    /// Whether its stages, and all before them, passed when they were last checked.
    pub fn is_done(&self, progress: &Progress) -> bool {
        let (passed, all) = self.stage_counts(progress);
        passed == all && progress.status(&self.exercise.id) != ExerciseStatus::DoesNotCompile
    }

    /// Whether the learner is still led to it.
    pub fn is_open(&self, progress: &Progress) -> bool {
        !self.is_done(progress) && !self.is_waived(progress)
    }

    /// Whether it is required, but the learner has passed its chapter with other exercises.
    pub(super) fn is_waived(&self, progress: &Progress) -> bool {
        self.chapter.requires(self.exercise) && !progress.needs(self.chapter, self.exercise) && !self.is_done(progress)
    }

    /// How many of its stages have passed, and how many it has. An exercise without stages counts as one.
    pub fn stage_counts(&self, progress: &Progress) -> (usize, usize) {
        if self.stages.is_none() {
            return (usize::from(progress.passed(&self.exercise.id)), 1);
        }
        let open = progress.current_stage(self.exercise).map_or(usize::MAX, |stage| stage.number);
        (self.staged().filter(|stage| stage.number < open).count(), self.staged().count())
    }

    /// The points of its checks.
    pub fn points(&self, progress: &Progress) -> Points {
        let holds = |check: &&Check| progress.holds(&self.exercise.id, &check.name);
        let earned = self.checks().into_iter().filter(holds).map(|check| check.points).sum();
        Points { earned, possible: self.checks().iter().map(|check| check.points).sum() }
    }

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

/// The name of an assignment file, and what it says.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct WeekFile {
    number: u32,
    unit: Unit,
    pub name: String,
}

/// The files `week-NN.toml` or `step-NN.toml` in a folder. A folder without any is no syllabus.
pub(super) fn files(folder: &Path) -> BTreeSet<WeekFile> {
    let names = fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| relative(folder, &entry.path()));
    let file = |name: String| {
        let (word, number) = name.strip_suffix(".toml")?.split_once('-')?;
        let unit = [Unit::Week, Unit::Step].into_iter().find(|unit| unit.to_string() == word)?;
        Some(WeekFile { number: number.parse().ok()?, unit, name })
    };
    names.filter_map(file).collect()
}

/// The weeks in a folder, in the order of their numbers.
pub(super) fn read<'c>(context: &'c Context, folder: &Path) -> Result<Vec<Week<'c>>, Failure> {
    let mut done = BTreeMap::new();
    let week = |WeekFile { number, unit, name }| {
        let path = folder.join(name);
        let refuse = |why: String| unusable(context, &path, &why);
        let written: Written = settings::read(&path, LIMIT).map_err(|error| refuse(error.reason()))?.value;
        let tasks = written.exercise.iter().map(|entry| task(&context.course, entry, &mut done));
        let tasks = tasks.filter_map(Result::transpose).collect::<Result<_, _>>().map_err(refuse)?;
        Ok(Week { title: written.title.unwrap_or_else(|| number.to_string()), unit, number, tasks, path })
    };
    files(folder).into_iter().map(week).collect()
}

/// The error for a file of a syllabus.
pub(super) fn unusable(context: &Context, path: &Path, why: &str) -> Failure {
    Failure::new(format!(
        "{} can't be used: {why}\n\nCorrect it, or move that syllabus's folder and page elsewhere.",
        relative(&context.root, path)
    ))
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
    let before = done.entry(&exercise.id).or_insert(0);
    let reached = last.map_or(1, |last| last.number);
    if reached <= *before {
        return Ok(None);
    }
    let first = exercise.staged().nth(std::mem::replace(before, reached));
    Ok(Some(Task { chapter, exercise, stages: first.zip(last) }))
}

fn stage_of<'c>(exercise: &'c Exercise, written: &Value) -> Result<Staged<'c>, String> {
    // As `grade` reads it.
    let name = written
        .as_str()
        .map(|name| plain_spaces(name).trim().to_owned())
        .or_else(|| written.as_integer().map(|number| number.to_string()));
    name.and_then(|name| exercise.stage(&name)).ok_or_else(|| {
        let names: Vec<&str> = exercise.stages.iter().map(|stage| stage.name.as_str()).collect();
        let known = if names.is_empty() { "none".to_owned() } else { names.join(", ") };
        format!("`up_to` names no stage of {}. It has {known}.", exercise.id)
    })
}
