//! A syllabus: a part of the course in an order of its own, as a folder of assignment files.
//!
//! - `weeks`: which stages are new in each assignment file.
//! - [`choice`]: which syllabus a learner has chosen, or an instructor has preset.
//! - [`Followed`]: where the learner is in that one.
//! - [`Guide`]: what the commands say between the exercises. The whole course has one too.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use system::Failure;
use system::printed::sanitize;

use crate::checkout::relative;
use crate::{Chapter, Context, Course, Exercise, LIMIT, SYLLABUSES, required};

pub mod choice;
mod followed;
mod guide;
mod weeks;

pub use followed::{Followed, Position};
pub use guide::{Guide, Reading};
pub use weeks::{Task, Unit, Week};

/// The name of the syllabus that the first `check` offers to a newcomer.
pub const SHORT: &str = "short";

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
        let guide = Guide::of_syllabus(context, &folder)?;
        Ok(Syllabus { name: name.to_owned(), title, weeks, guide })
    }

    /// What its assignments are called.
    pub fn unit(&self) -> Unit {
        self.weeks[0].unit
    }

    /// The number of different exercises in it.
    pub fn exercise_count(&self) -> usize {
        self.tasks().map(|task| &task.exercise.id).collect::<BTreeSet<_>>().len()
    }

    /// The tasks of all weeks, in order.
    pub fn tasks(&self) -> impl Iterator<Item = &Task<'c>> {
        self.weeks.iter().flat_map(|week| &week.tasks)
    }

    /// Whether it has an exercise up to its last stage.
    pub fn completes(&self, id: &str) -> bool {
        self.tasks().any(|task| task.exercise.id == id && task.last_stage().is_none_or(|last| last.next().is_none()))
    }

    /// How many chapters of `course` pass for somebody who does all weeks.
    pub fn chapters_passed(&self, course: &Course) -> usize {
        course.chapters.iter().filter(|chapter| chapter.passes(|id| self.completes(id))).count()
    }

    /// The warning for an instructor if it takes up a chapter, but leaves out an exercise that the chapter needs in
    /// `course`. `choice` is the file in which they can change that.
    pub fn warning(&self, course: &Course, choice: &str) -> Option<String> {
        let is_taken_up = |chapter: &&Chapter| self.tasks().any(|task| task.chapter.id == chapter.id);
        let has = |id: &str| self.tasks().any(|task| task.exercise.id == id);
        let chapters: Vec<&Chapter> = course.chapters.iter().filter(is_taken_up).filter(|it| !it.passes(has)).collect();
        let needed = chapters.iter().flat_map(|chapter| chapter.required());
        let dropped: Vec<&Exercise> = needed.filter(|exercise| !has(&exercise.id)).collect();
        let (is, it) = match dropped.len() {
            0 => return None,
            1 => ("is", "it"),
            _ => ("are", "them"),
        };
        let chapters = Vec::from_iter(chapters.iter().map(|chapter| chapter.id.as_str())).join(" or ");
        Some(format!(
            "warning: {} {is} required, but the syllabus `{}` leaves {it} out. Students who follow the syllabus can't \
             pass {chapters}. Add {it} to a {}, or make {it} optional in {choice}.",
            required::in_words(dropped),
            self.name,
            self.unit()
        ))
    }
}
