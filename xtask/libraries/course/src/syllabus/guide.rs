//! The texts that the commands print between exercises. Each syllabus can have its own, and so does the whole course.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Deserialize;
use system::{Failure, settings};

use super::weeks;
use crate::progress::Progress;
use crate::{Chapter, Context, Exercise, LESSONS, LIMIT, SYLLABUSES, chapter_page};

/// The name of a guide's file. The guide of the whole course is next to the folders of the syllabuses.
const FILE: &str = "guide.toml";

/// What a learner is told between the exercises. All of it is optional.
#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Guide {
    /// The text for a learner who has not begun yet.
    pub opening: String,
    /// By exercise id: how that exercise leads to the next one. By chapter id: what a learner is able to do after
    /// passing the chapter. In the guide of the whole course, also by stage (`raft/elect`): what to say when it passes.
    pub after: BTreeMap<String, String>,
    /// By exercise id: the pages to read before its lesson, such as `processes`. A syllabus with this table
    /// does not need the introduction and the chapters' pages.
    pub reading: Option<BTreeMap<String, Vec<String>>>,
    /// By exercise id: what the learner builds in it, for the list at the end of the course.
    pub built: BTreeMap<String, String>,
    /// The text for a learner who has passed everything.
    pub end: String,
    /// The text for a learner who has passed the last exercise, but has skipped earlier ones.
    pub early_end: String,
}

/// Something to read before the lesson of an exercise.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reading {
    /// The [opening](chapter_page::opening) of the exercise's chapter.
    Opening(String),
    /// A page that the guide names.
    Page(String),
}

impl Reading {
    /// Its name, as `lesson` takes it.
    pub fn target(&self) -> &str {
        let (Reading::Opening(target) | Reading::Page(target)) = self;
        target
    }
}

impl Guide {
    /// The guide of the whole course; an empty one if it has none, or [one that can't be used](Guide::complaint).
    pub fn of_course(context: &Context) -> Guide {
        Guide::read(&context.root.join(SYLLABUSES).join(FILE)).unwrap_or_default()
    }

    /// Why the guide of the whole course can't be used. Unknown ids are fine: an instructor may leave out chapters.
    pub(super) fn complaint(context: &Context) -> Option<String> {
        let why = Guide::read(&context.root.join(SYLLABUSES).join(FILE)).err()?;
        Some(format!("{SYLLABUSES}/{FILE} can't be used, so its texts are left out: {why}"))
    }

    pub(super) fn of_syllabus(context: &Context, folder: &Path) -> Result<Guide, Failure> {
        let path = folder.join(FILE);
        let refuse = |why: String| weeks::unusable(context, &path, &why);
        let guide = Guide::read(&path).map_err(refuse)?;
        let reading = || guide.reading.iter().flatten();
        let after = guide.after.keys().filter(|id| context.course.chapter(id).is_none());
        for id in after.chain(reading().map(|(id, _)| id)) {
            context.course.exercise_or_advice(&intake::excerpt(id)).map_err(|error| refuse(error.to_string()))?;
        }
        let lessons = context.root.join(LESSONS);
        let is_missing = |page: &&String| lessons.exists() && !lessons.join(format!("{page}.md")).is_file();
        if let Some(page) = reading().flat_map(|(_, pages)| pages).find(is_missing) {
            return Err(refuse(format!("{LESSONS} has no page `{}`.", intake::excerpt(page))));
        }
        Ok(guide)
    }

    fn read(path: &Path) -> Result<Guide, String> {
        match settings::read(path, LIMIT) {
            Ok(file) => Ok(file.value),
            Err(error) if error.is_missing() => Ok(Guide::default()),
            Err(error) => Err(error.reason()),
        }
    }

    /// Whether it sends its reader to the chapters' pages.
    pub fn has_chapters(&self) -> bool {
        self.reading.is_none()
    }

    /// The pages that it names for an exercise.
    pub fn pages_before(&self, id: &str) -> &[String] {
        self.reading.as_ref().and_then(|reading| reading.get(id)).map_or(&[], Vec::as_slice)
    }

    /// What a learner with this progress reads before the lesson of an exercise: the opening of a chapter in which they
    /// have begun nothing, or before the first stage the pages that the guide names.
    pub fn before(&self, root: &Path, chapter: &Chapter, exercise: &Exercise, progress: &Progress) -> Vec<Reading> {
        if self.has_chapters() {
            let enters = !chapter.exercises.iter().any(|it| progress.is_begun(&it.id));
            return chapter_page::opening(root, chapter).filter(|_| enters).map(Reading::Opening).into_iter().collect();
        }
        let is_due = !progress.passed(&exercise.id) && progress.current_stage(exercise).is_none_or(|it| it.number == 1);
        self.pages_before(&exercise.id).iter().filter(|_| is_due).cloned().map(Reading::Page).collect()
    }
}
