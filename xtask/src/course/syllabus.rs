//! A syllabus: a part of the course in an order of its own, as a folder of assignment files.
//!
//! - `weeks`: which stages are new in each assignment file.
//! - [`choice`]: which syllabus a learner has chosen, or an instructor has preset.
//! - [`Followed`]: where the learner is in that one.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use serde::Deserialize;

use crate::course::checkout::relative;
use crate::course::{LESSONS, LIMIT, SYLLABUSES};
use crate::system::printed::sanitize;
use crate::system::settings;
use crate::{Context, Failure};

pub mod choice;
mod followed;
mod weeks;

pub use followed::{Followed, Position};
pub use weeks::{Task, Unit, Week};

/// The name of the syllabus that the first `check` offers to a newcomer.
pub const SHORT: &str = "short";

/// The file in a syllabus's folder that has its [`Guide`].
const GUIDE: &str = "guide.toml";

/// A syllabus, as it is in `docs/syllabuses`.
pub struct Syllabus<'c> {
    /// The name of its folder.
    pub name: String,
    /// The heading of its page, or else its name.
    pub title: String,
    /// Its weeks, in the order of their numbers.
    pub weeks: Vec<Week<'c>>,
    /// What it says besides its assignments.
    pub guide: Guide,
}

/// What a syllabus tells a learner between the exercises. All of it is optional.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Guide {
    /// What a learner reads who has not begun.
    pub opening: String,
    /// For the id of an exercise: why the next exercise follows from it.
    pub after: BTreeMap<String, String>,
    /// For the id of an exercise: the pages to read before its lesson, such as `processes`. A syllabus with this table
    /// does not need the introduction and the chapters' pages.
    pub reading: Option<BTreeMap<String, Vec<String>>>,
    /// What a learner reads who has passed everything.
    pub end: String,
    /// What a learner reads who has passed the last exercise, and has left earlier ones for later.
    pub early_end: String,
}

/// The names of the syllabuses in a checkout.
pub fn names(root: &Path) -> BTreeSet<String> {
    let all = root.join(SYLLABUSES);
    let folders = fs::read_dir(&all).into_iter().flatten().flatten().map(|entry| entry.path());
    folders.filter(|folder| !weeks::files(folder).is_empty()).map(|folder| relative(&all, &folder)).collect()
}

/// The assignment files in the folder of a syllabus, in the order of their numbers.
pub fn assignment_files(folder: &Path) -> Vec<PathBuf> {
    weeks::files(folder).into_iter().map(|file| folder.join(file.name)).collect()
}

impl<'c> Syllabus<'c> {
    /// Reads the syllabus of that name.
    ///
    /// # Errors
    /// If there is none, or one of its files can't be used.
    pub fn load(context: &'c Context, name: &str) -> Result<Syllabus<'c>, Failure> {
        let known = names(&context.root);
        if !known.contains(name) {
            let advice = match known.is_empty() {
                true => format!("This copy of the course has none in {SYLLABUSES}."),
                false => format!("There are: {}.", Vec::from_iter(known).join(", ")),
            };
            let name = sanitize(&intake::excerpt(name)).to_string();
            return Err(Failure::new(format!("There is no syllabus `{name}`.\n\n{advice}")));
        }
        let folder = context.root.join(SYLLABUSES).join(name);
        let page = intake::read(&context.root.join(SYLLABUSES).join(format!("{name}.md")), LIMIT).unwrap_or_default();
        let title = page.lines().find_map(|line| line.strip_prefix("# ")).unwrap_or(name).trim().to_owned();
        let weeks = weeks::read(context, &folder)?;
        let guide = Guide::read(context, &folder.join(GUIDE))?;
        Ok(Syllabus { name: name.to_owned(), title, weeks, guide })
    }

    /// What its assignments are called.
    pub fn unit(&self) -> Unit {
        self.weeks[0].unit
    }

    /// The number of different exercises in it.
    pub fn exercise_count(&self) -> usize {
        let tasks = self.weeks.iter().flat_map(|week| &week.tasks);
        tasks.map(|task| &task.exercise.id).collect::<BTreeSet<_>>().len()
    }
}

impl Guide {
    fn read(context: &Context, path: &Path) -> Result<Guide, Failure> {
        let guide: Guide = match settings::read(path, LIMIT) {
            Ok(file) => file.value,
            Err(error) if error.is_missing() => return Ok(Guide::default()),
            Err(error) => return Err(weeks::unusable(context, path, &error.reason())),
        };
        let reading = || guide.reading.iter().flatten();
        for id in guide.after.keys().chain(reading().map(|(id, _)| id)) {
            let exercise = context.course.exercise_or_advice(&intake::excerpt(id));
            exercise.map_err(|error| weeks::unusable(context, path, &error.to_string()))?;
        }
        let lessons = context.root.join(LESSONS);
        let is_missing = |page: &&String| lessons.exists() && !lessons.join(format!("{page}.md")).is_file();
        if let Some(page) = reading().flat_map(|(_, pages)| pages).find(is_missing) {
            let why = format!("{LESSONS} has no page `{}`.", intake::excerpt(page));
            return Err(weeks::unusable(context, path, &why));
        }
        Ok(guide)
    }

    /// The pages to read before the lesson of an exercise.
    pub fn pages_before(&self, id: &str) -> &[String] {
        self.reading.as_ref().and_then(|reading| reading.get(id)).map_or(&[], Vec::as_slice)
    }
}

#[cfg(test)]
mod tests;
