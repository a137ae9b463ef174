//! `course.toml`: which chapters and exercises there are, in which order, and what a check may use up. What there is to say of an
//! exercise stands in its folder, in `harness/chNN/src/ID/exercise.toml`.
//!
//! These are the only places for titles, hints and points, so a mistake in them is told with the line it is on and never guessed
//! around.

use std::collections::BTreeSet;
use std::fmt;
use std::fs;
use std::path::{Path, PathBuf};

use serde::Deserialize;
use serde::de::DeserializeOwned;

/// The whole course.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Course {
    /// Its name.
    pub title: String,
    /// See [`Budget`].
    pub budget: Budget,
    /// In the order in which they are taught.
    #[serde(rename = "chapter")]
    pub chapters: Vec<Chapter>,
}

/// What a check may use up before it is ended from outside. None of it decides between right and wrong.
#[derive(Clone, Copy, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Budget {
    /// Real time that code may take without giving control back, in milliseconds. A whole schedule may take ten times as long.
    pub schedule_ms: u64,
    /// Real time that an exercise may take once something in it hangs, in milliseconds.
    pub exercise_ms: u64,
    /// Memory a check may allocate, in MiB.
    pub memory_mib: u64,
    /// What a check may print, in KiB.
    pub output_kib: u64,
    /// Time for an exercise of a submission in `grade`, with one seed, in seconds. An [exercise](Exercise::grade_s) may have more.
    pub grade_s: u64,
}

/// A chapter; without exercises as long as they are not written.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Chapter {
    /// `ch01`.
    pub id: String,
    /// Its title.
    pub title: String,
    /// Its folder in `exercises/` and in `solutions/`.
    pub dir: String,
    /// In the order in which they are best solved.
    #[serde(default, rename = "exercise")]
    pub exercises: Vec<Exercise>,
}

/// An exercise. `course.toml` has its id, and its folder the rest.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Exercise {
    /// `flaky_rpc`: its module, its file, its feature.
    #[serde(default)]
    pub id: String,
    /// Its title.
    #[serde(default)]
    pub title: String,
    /// The types that the learner's module has to offer, in the order in which the harness takes them.
    #[serde(default)]
    pub types: Vec<String>,
    /// Whether its chapter passes without it.
    #[serde(default)]
    pub further: bool,
    /// What it needs of its chapter that not every exercise does: optional dependencies, and exercises from whose contract it goes on.
    #[serde(default)]
    pub needs: Vec<String>,
    /// From a nudge to nearly the answer.
    #[serde(default)]
    pub hints: Vec<String>,
    /// What is said to whoever has solved it, if it is more than a step on the way.
    #[serde(default)]
    pub solved: String,
    /// The promise that is judged on a log which nodes keep themselves, if it stands on one. That may be the learner's.
    #[serde(default)]
    pub on_logs: Option<String>,
    /// In the place of [`Budget::grade_s`], if its solution takes more than a sixth of that.
    #[serde(default)]
    pub grade_s: Option<u64>,
    /// Its promises, in the order in which they are shown.
    #[serde(default)]
    pub checks: Vec<Check>,
}

/// What a promise is worth.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Check {
    /// The promise, as an identifier.
    pub name: String,
    /// What it is worth.
    pub points: u32,
}

/// Why `course.toml`, or the entry of an exercise, can't be used.
#[derive(Debug)]
pub struct CourseError {
    root: PathBuf,
    /// The file, seen from there.
    name: PathBuf,
    reason: String,
}

impl fmt::Display for CourseError {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = self.name.display();
        write!(out, "{} can't be used: {}\n\n", self.root.join(&self.name).display(), self.reason.trim_end())?;
        write!(out, "It is part of the course, not of your work: `git checkout {name}` brings it back.")
    }
}

impl std::error::Error for CourseError {}

impl Course {
    /// Reads `course.toml` in the folder `root`, and what the folders of the exercises say.
    pub fn load(root: &Path) -> Result<Course, CourseError> {
        let mut course: Course = read(root, Path::new("course.toml"))?;
        for chapter in &mut course.chapters {
            for exercise in chapter.exercises.iter_mut().filter(|exercise| exercise.title.is_empty()) {
                let told = read(root, &room(&chapter.id, &exercise.id).join("exercise.toml"))?;
                *exercise = Exercise { id: std::mem::take(&mut exercise.id), ..told };
            }
        }
        let fail = |reason| CourseError { root: root.to_owned(), name: "course.toml".into(), reason };
        course.consistent().map_err(fail)?;
        Ok(course)
    }

    /// The exercise of that id, and its chapter.
    pub fn exercise(&self, id: &str) -> Option<(&Chapter, &Exercise)> {
        let mut pairs = self.chapters.iter().flat_map(|chapter| chapter.exercises.iter().map(move |e| (chapter, e)));
        pairs.find(|(_, exercise)| exercise.id == id)
    }

    /// The chapter of that id.
    pub fn chapter(&self, id: &str) -> Option<&Chapter> {
        self.chapters.iter().find(|chapter| chapter.id == id)
    }

    fn consistent(&self) -> Result<(), String> {
        let mut ids = BTreeSet::new();
        for chapter in &self.chapters {
            for id in std::iter::once(&chapter.id).chain(chapter.exercises.iter().map(|exercise| &exercise.id)) {
                if !ids.insert(id) {
                    return Err(format!("the id `{id}` is used twice; ids are unique in the whole course"));
                }
            }
            for exercise in &chapter.exercises {
                exercise.consistent()?;
            }
        }
        Ok(())
    }
}

/// The folder of an exercise in the harness, seen from the root: all that judges it.
pub fn room(chapter: &str, exercise: &str) -> PathBuf {
    ["harness", chapter, "src", exercise].iter().collect()
}

fn read<T: DeserializeOwned>(root: &Path, name: &Path) -> Result<T, CourseError> {
    let fail = |reason| CourseError { root: root.to_owned(), name: name.to_owned(), reason };
    let text = fs::read_to_string(root.join(name)).map_err(|error| fail(error.to_string()))?;
    toml::from_str(&text).map_err(|error| fail(error.to_string()))
}

impl Chapter {
    /// Whether it passes if these exercises do, by their ids: all but those that go [further](Exercise::further).
    pub fn passes(&self, passed: impl Fn(&str) -> bool) -> bool {
        let mut needed = self.exercises.iter().filter(|exercise| !exercise.further).peekable();
        needed.peek().is_some() && needed.all(|exercise| passed(&exercise.id))
    }
}

impl Exercise {
    /// The points of all its checks.
    pub fn points(&self) -> u32 {
        self.checks.iter().map(|check| check.points).sum()
    }

    fn consistent(&self) -> Result<(), String> {
        if self.hints.len() != 3 {
            return Err(format!("`{}` has {} hints instead of three", self.id, self.hints.len()));
        }
        if self.checks.is_empty() {
            return Err(format!("`{}` has no checks", self.id));
        }
        let mut names = BTreeSet::new();
        match self.checks.iter().find(|check| !names.insert(&check.name)) {
            Some(twice) => Err(format!("`{}` lists the check `{}` twice", self.id, twice.name)),
            None => Ok(()),
        }
    }
}
