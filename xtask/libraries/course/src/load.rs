//! Reads the files that describe the course, and says which of them is wrong.
//!
//! A message names the file, says what is wrong with it, and then what to do. An author may have uncommitted work in
//! any of these files, so the advice is to correct them. It is to restore one only where that sets no such work aside.

use std::collections::BTreeSet;
use std::fmt;
use std::path::{Path, PathBuf};

use system::Failure;
use system::git::Git;
use system::settings::{self, Unusable};

use super::{Chapter, Course, Exercise, LIMIT, checkout, exercise_dir, required};

const COURSE_FILE: &str = "course.toml";

/// Why `course.toml`, an `exercise.toml` or the choice of what is [`required`] can't be used.
#[derive(Debug)]
pub struct CourseError {
    path: PathBuf,
    mistake: Mistake,
    /// How git can help with this file, if it can.
    git_advice: Option<String>,
}

/// What is wrong in a file.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Mistake {
    /// The text that follows "FILE can't be used: ".
    pub what: String,
    /// Why that is wrong, and what to do.
    pub advice: String,
}

impl Mistake {
    pub fn new(what: impl Into<String>, advice: impl Into<String>) -> Mistake {
        Mistake { what: what.into(), advice: advice.into() }
    }

    fn of_unusable(error: &Unusable) -> Mistake {
        Mistake::new(error.reason(), "Correct the file, and run the command again.")
    }
}

impl CourseError {
    /// `file` is relative to the root.
    fn new(root: &Path, file: impl AsRef<Path>, mistake: Mistake) -> CourseError {
        let file = file.as_ref();
        CourseError { path: root.join(file), mistake, git_advice: git_advice(root, file) }
    }
}

impl fmt::Display for CourseError {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Mistake { what, advice } = &self.mistake;
        write!(out, "{} can't be used: {}\n\n{advice}", self.path.display(), what.trim_end())?;
        self.git_advice.iter().try_for_each(|advice| write!(out, "\n{advice}"))
    }
}

impl std::error::Error for CourseError {}

impl From<CourseError> for Failure {
    fn from(error: CourseError) -> Self {
        Failure::new(error.to_string())
    }
}

/// Whether the last commit has this file, and it was changed or removed since.
fn differs_from_its_commit(root: &Path, file: &Path) -> bool {
    let file = checkout::relative(root, file);
    let changes = |git: Git<'_>| git.text(&["diff", "--name-only", "--diff-filter=MD", "HEAD", "--", &file]).ok();
    Git::repository(root).and_then(changes).is_some_and(|names| !names.is_empty())
}

fn git_advice(root: &Path, file: &Path) -> Option<String> {
    let path = root.join(file);
    // Nobody writes exercises in a handout.
    let holds_no_work = !path.exists() || root.join(checkout::HANDOUT_LISTING).exists();
    differs_from_its_commit(root, file).then(|| {
        if holds_no_work {
            format!("The last commit has the course's version: {}", checkout::restore_advice(&path))
        } else {
            format!("`git diff HEAD -- {}` shows what has changed since the last commit.", checkout::shell_path(&path))
        }
    })
}

impl Course {
    /// Reads `course.toml` in the folder `root`, what the folders of the exercises say, and the instructor's choice of
    /// what is [`required`].
    pub fn load(root: &Path) -> Result<Course, CourseError> {
        let mut course = Course::without_choice(root)?;
        if required::is_of_a_class(root) {
            course = course.for_a_class();
        }
        required::apply(&root.join(required::FILE), &mut course)
            .map_err(|what| CourseError::new(root, required::FILE, Mistake::new(what, required::ADVICE)))?;
        Ok(course)
    }

    /// The course as its authors wrote it, whatever an instructor has chosen to be [`required`].
    pub fn without_choice(root: &Path) -> Result<Course, CourseError> {
        let in_list = |mistake| CourseError::new(root, COURSE_FILE, mistake);
        let list = settings::read::<Course>(&root.join(COURSE_FILE), LIMIT);
        let list = list.map_err(|error| in_list(Mistake::of_unusable(&error)))?.value;
        list.ids_are_consistent().map_err(in_list)?;
        let mut course = list.clone();
        for chapter in &mut course.chapters {
            for entry in chapter.exercises.iter_mut().filter(|entry| !is_described_in_place(entry)) {
                *entry = read_exercise(root, &chapter.id, entry)?;
            }
        }
        for (listed, chapter) in list.chapters.iter().zip(&course.chapters) {
            for (entry, exercise) in listed.exercises.iter().zip(&chapter.exercises) {
                let file =
                    if is_described_in_place(entry) { COURSE_FILE.into() } else { file_of(&chapter.id, &entry.id) };
                course.layers_are_listed(root, exercise).map_err(in_list)?;
                let consistent = exercise.consistent().and_then(|()| course.layers_are_consistent(exercise));
                consistent.map_err(|mistake| CourseError::new(root, file, mistake))?;
            }
        }
        course.chapters.iter_mut().for_each(required::drop_broken_route);
        Ok(course)
    }

    fn ids_are_consistent(&self) -> Result<(), Mistake> {
        let mut ids = BTreeSet::new();
        for chapter in &self.chapters {
            if chapter.exercises.iter().any(|entry| entry.id.is_empty() && !is_described_in_place(entry)) {
                return Err(Mistake::new(
                    format!("an exercise of {} has no id.", chapter.id),
                    "The id is the name of the exercise's folder. Write the entry as `{ id = \"NAME\" }`.",
                ));
            }
            for id in std::iter::once(&chapter.id).chain(chapter.exercises.iter().map(|exercise| &exercise.id)) {
                if !ids.insert(id) {
                    return Err(Mistake::new(
                        format!("the id `{id}` is used twice."),
                        "Commands find chapters and exercises by their ids. List each once, with an id of its own.",
                    ));
                }
            }
        }
        Ok(())
    }

    /// If a layer has its folder and is not in the course, the mistake is in the list and not in `exercise`.
    fn layers_are_listed(&self, root: &Path, exercise: &Exercise) -> Result<(), Mistake> {
        let layers = exercise.layers.iter().flat_map(|layers| [&layers.log, &layers.store]);
        for layer in layers.filter(|id| self.exercise(id).is_none()) {
            let has_it = |chapter: &&Chapter| root.join(file_of(&chapter.id, layer)).exists();
            let Some(chapter) = self.chapters.iter().find(has_it) else { continue };
            let id = &exercise.id;
            return Err(Mistake::new(
                format!("it lists `{id}`, but not its layer `{layer}`."),
                format!("`{id}` runs the code of `{layer}`. List `{layer}` in {}, or leave out both.", chapter.id),
            ));
        }
        Ok(())
    }
}

/// Whether an entry of `course.toml` has the exercise's details itself, in place of an `exercise.toml`.
fn is_described_in_place(entry: &Exercise) -> bool {
    !entry.title.is_empty()
}

/// The `exercise.toml` of an exercise, relative to the root.
fn file_of(chapter: &str, exercise: &str) -> PathBuf {
    exercise_dir(chapter, exercise).join("exercise.toml")
}

/// The exercise that an entry of `course.toml` names.
fn read_exercise(root: &Path, chapter: &str, entry: &Exercise) -> Result<Exercise, CourseError> {
    let id = &entry.id;
    let file = file_of(chapter, id);
    let folder = exercise_dir(chapter, id);
    match settings::read(&root.join(&file), LIMIT) {
        Ok(read) => Ok(Exercise { id: id.clone(), added_later: entry.added_later, ..read.value }),
        Err(error) if !error.is_missing() => Err(CourseError::new(root, file, Mistake::of_unusable(&error))),
        Err(_) if root.join(&folder).is_dir() || differs_from_its_commit(root, &file) => {
            let advice = format!("It has the title, the hints and the checks of `{id}`. Put it back, or write it.");
            Err(CourseError::new(root, file, Mistake::new("it is missing.", advice)))
        }
        Err(_) => {
            let folder = checkout::relative(root, &folder);
            let mistake = Mistake::new(
                format!("it lists `{id}` in {chapter}, but there is no folder {folder}."),
                "Correct the id, or move the entry to the exercise's chapter. To add an exercise, take the entry out, \
                 and run `cargo xtask new`.",
            );
            Err(CourseError::new(root, COURSE_FILE, mistake))
        }
    }
}

impl Exercise {
    fn consistent(&self) -> Result<(), Mistake> {
        let id = &self.id;
        if self.checks.is_empty() {
            return Err(Mistake::new(
                format!("`{id}` has no checks."),
                "Only checks earn points. List those of its table in `checks`, each with a `name` and `points`.",
            ));
        }
        let mut names = BTreeSet::new();
        if let Some(twice) = self.checks.iter().find(|check| !names.insert(&check.name)) {
            return Err(Mistake::new(
                format!("`{id}` lists the check `{}` twice.", twice.name),
                "Results are stored under the name of their check. List each check once.",
            ));
        }
        self.stages_are_consistent()
    }
}

#[cfg(test)]
mod tests;
