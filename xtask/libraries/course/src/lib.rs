//! What is in a checkout: the course, a learner's work, and what is kept about it.
//!
//! This file has the types of `course.toml`: which chapters and exercises there are, in which order, and what a check
//! may use up. The details of an exercise are in its folder, in `harness/chNN/src/ID/exercise.toml`. `load` reads both.
//!
//! These are the only places for titles, hints and points, so a mistake in them is reported with its file, and never
//! worked around.

use std::path::PathBuf;

use intake::Limit;
use serde::Deserialize;
use system::Failure;
use system::web_address::{SiteAddress, WebAddress};

pub mod cargo_lock;
pub mod chapter_page;
pub mod checkout;
pub(crate) mod context;
pub mod contract;
pub mod found_runs;
pub mod kept_plays;
pub mod layers;
pub mod lesson_picture;
pub mod lesson_plays;
pub mod lesson_view;
pub mod lessons;
pub mod library;
pub mod lineage;
pub mod lists;
mod load;
pub mod lookup;
pub mod markdown;
pub mod paths;
pub mod playable;
pub mod progress;
pub mod project;
pub mod question;
pub mod recorded_runs;
pub mod recordings;
pub mod replace;
pub mod repository;
pub mod required;
pub mod route;
#[doc(hidden)]
pub mod samples;
pub mod saves;
pub mod solved_puzzles;
pub mod source;
pub mod specimen;
pub mod stage;
pub mod stories;
pub mod stub;
pub mod submission;
pub mod syllabus;
pub mod target;
pub mod timeline;
pub mod ungraded;
pub mod unwritten;
pub mod version;

pub use context::Context;
pub use load::CourseError;
pub use stage::{Stage, Staged};

/// For `course.toml`, each `exercise.toml`, the choice of what is [`required`], and the weeks of a syllabus.
pub(crate) const LIMIT: Limit = Limit { what: "a TOML file of the course", size_mib: 1 };

/// The whole course.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Course {
    /// The course's name.
    pub title: String,
    /// Where readers are sent to get the course.
    #[serde(default)]
    pub repository: Option<WebAddress>,
    /// Where the book is published.
    #[serde(default)]
    pub site: Option<SiteAddress>,
    /// The ids of the optional exercises to which a learner is led once all chapters pass.
    #[serde(default)]
    pub finale: Vec<String>,
    /// See [`Budget`].
    pub budget: Budget,
    /// The chapters, in the order in which they are taught.
    #[serde(rename = "chapter")]
    pub chapters: Vec<Chapter>,
}

/// What a check may use up before it is ended from outside. None of it decides between right and wrong.
#[derive(Clone, Copy, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Budget {
    /// Real time that code may take without giving control back, in milliseconds. It is the same in `check` and in `grade`.
    pub schedule_ms: u64,
    /// Real time that `check` spends on the hangs of an exercise, in milliseconds.
    pub exercise_ms: u64,
    /// Memory a check may allocate, in MiB.
    pub memory_mib: u64,
    /// What a check may print, in KiB.
    pub output_kib: u64,
    /// Time for an exercise of a submission in `grade`, with one seed, in seconds. An [exercise](Exercise::grade_s) may have more.
    pub grade_s: u64,
}

/// A chapter. It has no exercises as long as they are not written.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Chapter {
    /// The chapter's id, such as `ch01`.
    pub id: String,
    /// The chapter's title.
    pub title: String,
    /// The chapter's folder in `exercises/` and in `solutions/`.
    pub dir: String,
    /// The ids of the exercises that are required outside a class, if they differ. Read [`Chapter::required`] instead.
    #[serde(default)]
    pub route: Vec<String>,
    /// The exercises, in the order in which they are best solved.
    #[serde(default, rename = "exercise")]
    pub exercises: Vec<Exercise>,
}

/// An exercise. `course.toml` has its id, and its folder the rest.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Exercise {
    /// The exercise's id, such as `flaky_rpc`. It names its module, its file and its feature.
    #[serde(default)]
    pub id: String,
    /// The exercise's title.
    #[serde(default)]
    pub title: String,
    /// What the learner writes. An exercise that `new` has made up to version 0.3.0 does not say.
    #[serde(default)]
    pub kind: Option<ExerciseKind>,
    /// The types that the learner's module has to offer, in the order in which the harness takes them.
    #[serde(default)]
    pub types: Vec<String>,
    /// Whether the exercise is optional in a chapter without a route. Read [`Chapter::requires`] instead.
    #[serde(default)]
    pub further: bool,
    /// Whether the exercise only eases the way into the course. Warm-ups come first for somebody who has begun nothing
    /// else, and count nowhere unless they are named. It also has `further = true`.
    #[serde(default)]
    pub warm_up: bool,
    /// Whether it was added to a released course. `course.toml` says so. See [`Exercise::counts_only_if_named`].
    #[serde(default)]
    pub added_later: bool,
    /// What the exercise needs from its chapter beyond the usual: optional dependencies, and exercises whose contracts
    /// it builds on.
    #[serde(default)]
    pub needs: Vec<String>,
    /// The hints of an exercise without stages, from a nudge to nearly the answer.
    #[serde(default)]
    pub hints: Vec<String>,
    /// The steps in which the exercise is solved; none if it is one piece.
    #[serde(default, rename = "stage")]
    pub stages: Vec<Stage>,
    /// The message for a learner who has solved the exercise, if it is a milestone.
    #[serde(default)]
    pub solved: String,
    /// If the exercise builds on a log: the promise that is checked on a log that the nodes keep themselves. That log
    /// may be the learner's.
    #[serde(default)]
    pub on_logs: Option<String>,
    /// The exercises whose code it runs, if it has no file of its own.
    #[serde(default)]
    pub layers: Option<Layers>,
    /// Replaces [`Budget::grade_s`], if the exercise's solution takes more than a sixth of that, or a variant more than a
    /// third.
    #[serde(default)]
    pub grade_s: Option<u64>,
    /// Whether its specimens run so much longer than they compile that `prove` gains by optimising them.
    #[serde(default)]
    pub heavy: bool,
    /// Whether `prove` fails if the story of a mutant breaks one of the rules for stories. Otherwise it only counts those.
    #[serde(default)]
    pub story_rules: bool,
    /// Whether a check of this exercise alone gains by optimising the learner's code. That also lets a recursion go deeper
    /// than in the jail, so it is only for exercises in which nobody needs one.
    #[serde(default)]
    pub optimised: bool,
    /// The exercise's promises, in the order in which they are shown.
    #[serde(default)]
    pub checks: Vec<Check>,
}

/// The exercises whose code an exercise runs.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Layers {
    /// The id of the lower layer.
    pub log: String,
    /// The id of the upper layer.
    pub store: String,
}

/// What the learner writes in an exercise.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ExerciseKind {
    /// Nodes in a simulated world. They can be played, and run as real processes.
    Nodes,
    /// Async code that calls mocks.
    Async,
    /// Plain functions.
    Functions,
}

/// What a promise is worth.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Check {
    /// The promise, as an identifier.
    pub name: String,
    /// The points that the promise is worth.
    pub points: u32,
    /// The name of the [`Stage`] that it belongs to, if its exercise has stages.
    #[serde(default)]
    pub stage: Option<String>,
    /// The title, if the name does not say plainly what is tested. A name can't change, because tokens have it.
    #[serde(default)]
    pub title: Option<String>,
    /// Whether the promise sums up the exercise. A bug of any stage can break it, so its own stage says nothing about a failure.
    #[serde(default)]
    pub sums_up: bool,
    /// Whether the promise says something only about runs with a crash. A story without one then gets another title.
    #[serde(default)]
    pub about_crashes: bool,
}

impl Check {
    /// What people call the check.
    pub fn title(&self) -> String {
        self.title.clone().unwrap_or_else(|| report::text::sentence(&self.name))
    }
}

impl Exercise {
    /// The check of this name.
    pub fn check(&self, name: &str) -> Option<&Check> {
        self.checks.iter().find(|check| check.name == name)
    }

    /// The title of a check, or of a sentence that a violation names.
    pub fn title_of(&self, name: &str) -> String {
        self.check(name).map_or_else(|| report::text::sentence(name), Check::title)
    }

    /// Gives these results the titles of their checks.
    pub fn add_titles(&self, results: &mut [report::CheckResult]) {
        for result in results {
            result.title = self.check(&result.name).and_then(|check| check.title.clone());
        }
    }
}

impl Course {
    /// The exercise of that id, and its chapter.
    pub fn exercise(&self, id: &str) -> Option<(&Chapter, &Exercise)> {
        let mut pairs = self.chapters.iter().flat_map(|chapter| chapter.exercises.iter().map(move |e| (chapter, e)));
        pairs.find(|(_, exercise)| exercise.id == id)
    }

    /// The chapter of that id.
    pub fn chapter(&self, id: &str) -> Option<&Chapter> {
        self.chapters.iter().find(|chapter| chapter.id == id)
    }

    /// The exercise of that id, or a message that names the nearest id.
    pub(crate) fn exercise_or_advice(&self, id: &str) -> Result<(&Chapter, &Exercise), Failure> {
        if let Some(pair) = self.exercise(id) {
            return Ok(pair);
        }
        let ids = || self.chapters.iter().flat_map(|chapter| &chapter.exercises).map(|exercise| exercise.id.as_str());
        let distance = |known: &str| strsim::damerau_levenshtein(known, id);
        let nearest = ids().min_by_key(|known| distance(known)).filter(|known| distance(known) <= known.len() / 3);
        let advice = match (self.chapter(id), nearest) {
            (Some(chapter), _) if chapter.exercises.is_empty() => {
                format!("{id} is a chapter whose exercises are not written yet.")
            }
            (Some(chapter), _) => format!("{id} is a chapter. Its first exercise is {}.", chapter.exercises[0].id),
            (None, Some(known)) => format!("Did you mean {known}?"),
            (None, None) => "`cargo xtask list` shows all exercises.".to_owned(),
        };
        Err(Failure::new(format!("There is no exercise `{id}`.\n\n{advice}")))
    }
}

/// The folder of an exercise in the harness, relative to the root. It holds everything that grades the exercise.
pub fn exercise_dir(chapter: &str, exercise: &str) -> PathBuf {
    ["harness", chapter, "src", exercise].iter().collect()
}

impl Exercise {
    /// Whether the exit status of `check`, and `grade` without an assignment, leave it out unless it is named. That keeps
    /// the results of work that was complete before the exercise existed.
    pub fn counts_only_if_named(&self) -> bool {
        self.further && (self.warm_up || self.added_later)
    }

    /// The points of all its checks.
    pub fn points(&self) -> u32 {
        self.checks.iter().map(|check| check.points).sum()
    }
}

/// Where the lessons are, seen from the root.
pub const LESSONS: &str = "lessons/src";

/// Where the syllabuses are, seen from the root. Each is a page, and a folder of its name with the assignment files.
pub const SYLLABUSES: &str = "docs/syllabuses";

/// The page of an exercise, or else of its chapter, seen from [`LESSONS`].
pub fn page(chapter: &Chapter, exercise: Option<&Exercise>) -> String {
    match exercise {
        Some(exercise) => format!("{}/{}.md", chapter.id, exercise.id),
        None => format!("{}.md", chapter.id),
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn an_exercise_that_was_added_later_counts_only_if_it_is_named_or_required() {
        let course = Course::without_choice(&crate::Context::load().unwrap().root).unwrap();
        let exercise = |id| course.exercise(id).unwrap().1.clone();
        assert!(exercise("clock_sync").counts_only_if_named() && !exercise("snapshot").counts_only_if_named());
        assert!(!Exercise { further: false, ..exercise("clock_sync") }.counts_only_if_named());
    }

    #[test]
    fn no_exercise_has_a_title_twice() {
        let course = crate::Context::load().unwrap().course;
        for exercise in course.chapters.iter().flat_map(|chapter| &chapter.exercises) {
            let titles: BTreeSet<String> = exercise.checks.iter().map(Check::title).collect();
            assert_eq!(titles.len(), exercise.checks.len(), "{}", exercise.id);
        }
    }
}
