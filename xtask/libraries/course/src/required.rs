//! The exercises that a chapter needs in order to pass. Every command gets them from [`Chapter::required`].
//!
//! That list is the chapter's `route` in `course.toml`, or else all its exercises without `further = true`. A class's copy
//! is loaded without routes. Whatever passes a chapter for a class also passes it in a copy with a route.
//!
//! An instructor can choose other exercises. That choice is a file of its own, which the course does not have, so no new
//! version replaces it. It is in `harness/` because every release hands out, updates and publishes all of that folder.

use std::ops::Range;
use std::path::Path;

use serde::Deserialize;
use system::settings::{self, Settings};
use toml::Spanned;

use super::{Chapter, Course, Exercise, LIMIT, checkout};

/// The file with the choice, seen from the root. Without it, the course decides.
pub const FILE: &str = "harness/required.toml";

/// What is said after every mistake in the file.
pub(super) const ADVICE: &str = "This file is the instructor's choice of what is required. It looks like this:\n\n\
    \x20 required = [\"thin_pipe\"]\n\
    \x20 optional = [\"moving_targets\"]";

/// The file as it is written.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RequiredFile {
    #[serde(default)]
    required: Vec<Spanned<String>>,
    #[serde(default)]
    optional: Vec<Spanned<String>>,
}

impl Chapter {
    /// The exercises that the chapter requires in this copy of the course.
    pub fn required(&self) -> impl Iterator<Item = &Exercise> {
        self.exercises.iter().filter(|exercise| self.requires(exercise))
    }

    /// Whether one of its exercises is [required](Chapter::required).
    pub fn requires(&self, exercise: &Exercise) -> bool {
        if self.route.is_empty() { !exercise.further } else { self.route.contains(&exercise.id) }
    }

    /// Whether one of its exercises is a warm-up that is not required.
    pub fn is_optional_warm_up(&self, exercise: &Exercise) -> bool {
        exercise.warm_up && !self.requires(exercise)
    }

    /// Whether the chapter passes, given which exercises pass, by their ids.
    pub fn passes(&self, passed: impl Fn(&str) -> bool) -> bool {
        all_pass(&self.needed(&passed), &passed)
    }

    /// The required exercises, or the others with which the chapter has passed.
    pub(super) fn needed(&self, passed: impl Fn(&str) -> bool) -> Vec<&Exercise> {
        let required = Vec::from_iter(self.required());
        let others = Vec::from_iter(self.required_without_route());
        if all_pass(&others, &passed) && !all_pass(&required, &passed) { others } else { required }
    }

    fn required_without_route(&self) -> impl Iterator<Item = &Exercise> {
        self.exercises.iter().filter(|exercise| !exercise.further)
    }

    /// If the chapter has a route, says what its list of exercises can't show.
    pub(crate) fn rule(&self) -> Option<String> {
        let others = in_words(self.required_without_route());
        (!self.route.is_empty())
            .then(|| format!("The chapter also passes with {others}, which a class needs by default."))
    }
}

fn all_pass(exercises: &[&Exercise], passed: impl Fn(&str) -> bool) -> bool {
    !exercises.is_empty() && exercises.iter().all(|exercise| passed(&exercise.id))
}

impl Course {
    /// The course without the chapters' routes.
    #[must_use]
    pub fn for_a_class(mut self) -> Course {
        self.chapters.iter_mut().for_each(|chapter| chapter.route.clear());
        self
    }
}

/// The ids of exercises, as a sentence lists them.
pub(crate) fn in_words<'c>(exercises: impl IntoIterator<Item = &'c Exercise>) -> String {
    let ids: Vec<String> = exercises.into_iter().map(|exercise| format!("`{}`", exercise.id)).collect();
    report::text::join_words(&ids, "and")
}

/// What an instructor is told if their own copy requires other exercises than a handout.
pub fn note_on_routes(course: &Course) -> Option<String> {
    let chapter = course.chapters.iter().find(|chapter| !chapter.route.is_empty())?;
    Some(format!(
        "This copy is set up for learning alone: in its book, {} passes with {}. A handout and `grade` need {}. \
         For a class, list those as `required` in {FILE}, commit it, and then build the book.",
        chapter.id,
        in_words(chapter.required()),
        in_words(chapter.required_without_route())
    ))
}

/// Whether the course in `root` is a handout, or has an instructor's choice.
pub fn is_of_a_class(root: &Path) -> bool {
    [checkout::HANDOUT_LISTING, FILE].iter().any(|file| root.join(file).exists())
}

/// An instructor who removes an exercise of the chapter's route removes the route with it.
pub(super) fn drop_broken_route(chapter: &mut Chapter) {
    if !chapter.route.iter().all(|id| chapter.exercises.iter().any(|exercise| exercise.id == *id)) {
        chapter.route.clear();
    }
}

/// Changes what is required in a course [for a class](Course::for_a_class), if there is a choice at `path`.
pub fn apply(path: &Path, course: &mut Course) -> Result<(), String> {
    match settings::read(path, LIMIT) {
        Ok(file) => choose(file, course),
        Err(error) if error.is_missing() => Ok(()),
        Err(error) => Err(error.reason()),
    }
}

fn choose(file: Settings<RequiredFile>, course: &mut Course) -> Result<(), String> {
    let Settings { value: RequiredFile { required, optional }, text } = file;
    let wrong = |at: Range<usize>, what: String| format!("line {}: {what}", settings::line_of(&text, at.start));
    for id in required.iter().chain(&optional) {
        course
            .exercise_or_advice(&intake::excerpt(id.as_ref()))
            .map_err(|error| wrong(id.span(), error.to_string()))?;
    }
    if let Some(both) = optional.iter().find(|id| required.contains(id)) {
        return Err(wrong(both.span(), format!("`{both}` is both required and optional. Leave one of the two out.")));
    }
    let named = |list: &[Spanned<String>], id: &str| list.iter().find(|it| it.as_ref() == id).map(Spanned::span);
    for chapter in &mut course.chapters {
        let mut last_optional = None;
        for exercise in &mut chapter.exercises {
            if named(&required, &exercise.id).is_some() {
                exercise.further = false;
            } else if let Some(at) = named(&optional, &exercise.id) {
                (exercise.further, last_optional) = (true, Some(at));
            }
        }
        if let Some(at) = last_optional.filter(|_| !chapter.passes(|_| true)) {
            let ids: Vec<&str> = chapter.exercises.iter().map(|exercise| exercise.id.as_str()).collect();
            let id = &chapter.id;
            let ids = ids.join(", ");
            return Err(wrong(
                at,
                format!("nothing of {id} is required, so it could never pass.\n\nRequire one of: {ids}."),
            ));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;
    use crate::samples::{COURSE, SWAPPED, passes};

    fn chosen(choice: &str) -> Result<[bool; 2], String> {
        let scratch = Scratch::new("required");
        scratch.write("course.toml", COURSE);
        scratch.write(FILE, choice);
        assert_eq!(passes(&Course::without_choice(&scratch.0).unwrap()), [true, false]);
        Course::load(&scratch.0).map(|course| passes(&course)).map_err(|error| error.to_string())
    }

    #[test]
    fn each_kind_of_copy_requires_what_it_did_in_0_9_0() {
        let on_a_route = COURSE.replace("dir = ", "route = ['second']\ndir = ");
        let with_a_removed_exercise = on_a_route.replace("['second']", "['second', 'removed']");
        let handout = (checkout::HANDOUT_LISTING, "{}");
        for (files, required, passing) in [
            (&[][..], "`second`", [true, true]),
            (&[("course.toml", with_a_removed_exercise.as_str())], "`first`", [true, false]),
            (&[("course.toml", COURSE)], "`first`", [true, false]),
            (&[handout], "`first`", [true, false]),
            (&[handout, (FILE, SWAPPED)], "`second`", [false, true]),
            (&[(FILE, "")], "`first`", [true, false]),
            (&[(FILE, "required = ['first']")], "`first`", [true, false]),
            (&[(FILE, "required = ['second']")], "`first` and `second`", [false, false]),
        ] {
            let scratch = Scratch::new("route");
            scratch.write("course.toml", &on_a_route);
            for (path, text) in files {
                scratch.write(path, text);
            }
            let course = Course::load(&scratch.0).unwrap();
            assert_eq!(in_words(course.chapters[0].required()), required, "{files:?}");
            assert_eq!(passes(&course), passing, "{files:?}");
        }
    }

    #[test]
    fn the_page_of_a_chapter_with_a_route_gives_the_rule_of_its_copy() {
        let scratch = Scratch::new("route-page");
        scratch.write("course.toml", COURSE.replace("dir = ", "route = ['second']\ndir = "));
        let load = || Course::load(&scratch.0).unwrap();
        let markers = "<!-- exercises: begin -->\n<!-- exercises: end -->\n";
        let page = || crate::lists::with_links(&load(), "ch01.md", markers).unwrap();
        let optional = || ["1 (optional)", "2 (optional)"].map(|entry| page().contains(entry));
        assert!(optional() == [true, false] && page().contains("also passes with `first`,"));
        assert!(note_on_routes(&load()).unwrap().contains("A handout and `grade` need `first`."));
        for (choice, expected) in [("", [false, true]), ("required = ['second']", [false, false])] {
            scratch.write(FILE, choice);
            assert!(optional() == expected && !page().contains("also passes"));
            assert_eq!(note_on_routes(&load()), None);
        }
    }

    #[test]
    fn the_route_of_chapter_1_changes_no_exit_status() {
        let course = Course::without_choice(&crate::Context::load().unwrap().root).unwrap();
        let passes = |ids: &[&str]| course.chapters[0].passes(|id| ids.contains(&id));
        assert!(passes(&["fallacies", "flaky_rpc"]) && passes(&["flaky_rpc", "chatty_reads", "moving_targets"]));
        assert!(!passes(&["fallacies", "chatty_reads", "moving_targets"]));
        let needed = course.chapters[0].needed(|id| id != "fallacies");
        assert_eq!(in_words(needed), "`flaky_rpc`, `chatty_reads` and `moving_targets`");
        let counts = |id| !course.exercise(id).unwrap().1.counts_only_if_named();
        assert_eq!(["fallacies", "chatty_reads"].map(counts), [false, true]);
    }

    #[test]
    fn a_choice_changes_what_a_chapter_needs_and_a_wrong_one_is_told_with_its_line() {
        assert_eq!(chosen(SWAPPED), Ok([false, true]));
        for (choice, expected) in [
            ("\nrequired = [\"secnod\"]", "line 2: There is no exercise `secnod`.\n\nDid you mean second?"),
            ("optional = [\"ch01\"]", "line 1: There is no exercise `ch01`."),
            ("required = [\"first\"]\noptional = [\"first\"]", "line 2: `first` is both required and optional."),
            ("optional = [\"first\"]", "line 1: nothing of ch01 is required, so it could never pass."),
            (&"#".repeat(2 << 20), "it is too large: a TOML file of the course has at most 1 MiB."),
            ("require = [\"first\"]", "unknown field `require`"),
        ] {
            let told = chosen(choice).unwrap_err();
            assert!(told.contains("required.toml can't be used") && told.contains(expected), "{told}");
            assert!(told.ends_with(ADVICE), "{told}");
        }
    }
}
