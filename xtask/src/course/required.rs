//! The exercises that a chapter needs in order to pass.
//!
//! Each `exercise.toml` says whether it is required. A chapter may also have a shorter [route](Chapter::route), and then
//! passes in either way. A class has no such route: its students must never see a pass that `grade` does not give.
//!
//! An instructor can choose other exercises. That choice is a file of its own, which the course does not have. So no new version of the course replaces it. It is
//! in `harness/` because every release hands out, updates and publishes all of that folder.

use std::ops::Range;
use std::path::Path;

use serde::Deserialize;
use toml::Spanned;

use super::{Chapter, Course, Exercise, LIMIT, checkout};
use crate::system::settings::{self, Settings};

/// The file with the choice, seen from the root. Without it, each `exercise.toml` decides.
pub const FILE: &str = "harness/required.toml";

/// What is said after every mistake in the file.
pub(super) const ADVICE: &str = "This file is the instructor's choice of what is required. It looks like this:\n\n\
    \x20 required = [\"thin_pipe\"]\n\
    \x20 optional = [\"moving_targets\"]";

/// The file as it is written.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Choice {
    #[serde(default)]
    required: Vec<Spanned<String>>,
    #[serde(default)]
    optional: Vec<Spanned<String>>,
}

impl Chapter {
    /// Whether the chapter passes, given which exercises pass, by their ids.
    pub fn passes(&self, passed: impl Fn(&str) -> bool) -> bool {
        let needed = self.needed(&passed);
        !needed.is_empty() && needed.iter().all(|exercise| passed(&exercise.id))
    }

    /// The exercises that it requires of somebody who has passed none.
    pub fn required(&self) -> impl Iterator<Item = &Exercise> {
        self.exercises.iter().filter(|exercise| !exercise.further)
    }

    fn required_in_a_class(&self) -> impl Iterator<Item = &Exercise> {
        self.exercises.iter().filter(|exercise| exercise.is_required_in_a_class())
    }

    /// Whether this copy accepts a route that a class does not.
    fn has_two_ways(&self) -> bool {
        self.exercises.iter().any(|exercise| exercise.is_moved_by_route)
    }

    /// What passes the chapter in this copy, in words. Only a chapter with a route needs them, because its list of
    /// exercises can show just one way.
    pub(crate) fn rule(&self) -> Option<String> {
        let required = in_words(self.required());
        if self.has_two_ways() {
            return Some(format!(
                "**If you learn alone, the chapter passes with {required},** as this list shows. It also passes with \
                 {}, and a class needs those unless its instructor has chosen others.",
                in_words(self.required_in_a_class())
            ));
        }
        (!self.route.is_empty()).then(|| format!("**The chapter passes with {required}.**"))
    }

    /// The exercises that it needs, given which pass. If it passes in two ways, these are of the way that lacks fewer.
    pub fn needed(&self, passed: impl Fn(&str) -> bool) -> Vec<&Exercise> {
        let in_a_class = Vec::from_iter(self.required_in_a_class());
        let lacking = |way: &[&Exercise]| way.iter().filter(|exercise| !passed(&exercise.id)).count();
        let route = Vec::from_iter(self.required());
        if !in_a_class.is_empty() && lacking(&in_a_class) < lacking(&route) { in_a_class } else { route }
    }
}

impl Course {
    /// The course without the chapters' [routes](Chapter::route).
    #[must_use]
    pub fn for_a_class(mut self) -> Course {
        for exercise in self.chapters.iter_mut().flat_map(|chapter| &mut chapter.exercises) {
            exercise.further = !exercise.is_required_in_a_class();
            exercise.is_moved_by_route = false;
        }
        self
    }
}

/// The ids of exercises, as a sentence lists them.
pub(crate) fn in_words<'c>(exercises: impl IntoIterator<Item = &'c Exercise>) -> String {
    let ids: Vec<String> = exercises.into_iter().map(|exercise| format!("`{}`", exercise.id)).collect();
    match ids.split_last() {
        Some((last, others)) if !others.is_empty() => format!("{} and {last}", others.join(", ")),
        _ => ids.concat(),
    }
}

/// What an instructor is told if their own copy, and so its book, has another rule than their class.
pub fn note_on_routes(course: &Course) -> Option<String> {
    let chapter = course.chapters.iter().find(|chapter| chapter.has_two_ways())?;
    Some(format!(
        "A book that is built here is for learning alone: it says that {} passes with {}. A handout and `grade` need {}. \
         For a class, commit the file {FILE}, even an empty one, and then build the book.",
        chapter.id,
        in_words(chapter.required()),
        in_words(chapter.required_in_a_class())
    ))
}

/// Whether the course in `root` is a handout, or has an instructor's choice.
pub(crate) fn is_of_a_class(root: &Path) -> bool {
    [checkout::HANDOUT_LISTING, FILE].iter().any(|file| root.join(file).exists())
}

/// Makes the exercises of the chapter's route the required ones. An instructor may have removed one, and with it the route.
pub(crate) fn take_route(chapter: &mut Chapter) {
    let Chapter { route, exercises, .. } = chapter;
    if route.is_empty() || !route.iter().all(|id| exercises.iter().any(|exercise| exercise.id == *id)) {
        return;
    }
    for exercise in exercises {
        let further = !route.contains(&exercise.id);
        exercise.is_moved_by_route = exercise.further != further;
        exercise.further = further;
    }
}

/// Changes which exercises go [further](super::Exercise::further), if there is a choice at `path`.
pub(crate) fn apply(path: &Path, course: &mut Course) -> Result<(), String> {
    match settings::read(path, LIMIT) {
        Ok(file) => choose(file, course),
        Err(error) if error.is_missing() => Ok(()),
        Err(error) => Err(error.reason()),
    }
}

fn choose(file: Settings<Choice>, course: &mut Course) -> Result<(), String> {
    let Settings { value: Choice { required, optional }, text } = file;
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
pub(crate) mod tests {
    use testkit::Scratch;

    use super::*;

    /// A course of one chapter, which needs `first` and not `second`.
    pub const COURSE: &str = r#"
        title = "A small course"
        budget = { schedule_ms = 1, exercise_ms = 1, memory_mib = 1, output_kib = 1, grade_s = 1 }
        [[chapter]]
        id = "ch01"
        title = "One"
        dir = "ch01-one"
        exercise = [
          { id = "first", title = "1", hints = ["a", "b", "c"], checks = [{ name = "a", points = 1 }] },
          { id = "second", title = "2", hints = ["a", "b", "c"], checks = [{ name = "a", points = 1 }], further = true },
        ]
    "#;

    /// The choice that turns [`COURSE`] round.
    pub const SWAPPED: &str = "required = [\"second\"]\noptional = [\"first\"]\n";

    /// Whether the chapter passes with `first` alone, and with `second` alone.
    pub fn passes(course: &Course) -> [bool; 2] {
        ["first", "second"].map(|solved| course.chapters[0].passes(|id| id == solved))
    }

    fn chosen(choice: Option<&str>) -> Result<[bool; 2], String> {
        let scratch = Scratch::new("required");
        scratch.write("course.toml", COURSE);
        if let Some(text) = choice {
            scratch.write(FILE, text);
        }
        assert_eq!(passes(&Course::without_choice(&scratch.0).unwrap()), [true, false]);
        Course::load(&scratch.0).map(|course| passes(&course)).map_err(|error| error.to_string())
    }

    #[test]
    fn a_route_is_a_second_way_to_pass_except_in_a_class() {
        let scratch = Scratch::new("route");
        scratch.write("course.toml", COURSE.replace("dir = ", "route = ['second']\ndir = "));
        let load = || Course::load(&scratch.0).unwrap();
        assert_eq!(passes(&load()), [true, true]);
        assert_eq!(load().chapters[0].needed(|_| false)[0].id, "second");
        assert_eq!(passes(&load().for_a_class()), [true, false]);
        scratch.write(checkout::HANDOUT_LISTING, "{}");
        assert_eq!(passes(&load()), [true, false]);
        scratch.write(FILE, SWAPPED);
        assert_eq!(passes(&load()), [false, true]);
        std::fs::remove_file(scratch.0.join(checkout::HANDOUT_LISTING)).unwrap();
        scratch.write(FILE, "");
        assert_eq!(passes(&load()), [true, false]);
    }

    #[test]
    fn the_page_of_a_chapter_with_a_route_gives_the_rule_of_its_copy() {
        let scratch = Scratch::new("route-page");
        scratch.write("course.toml", COURSE.replace("dir = ", "route = ['second']\ndir = "));
        let load = || Course::load(&scratch.0).unwrap();
        let markers = "<!-- exercises: begin -->\n<!-- exercises: end -->\n";
        let page = || crate::course::lists::with_links(&load(), "ch01.md", markers).unwrap();
        assert!(
            page().contains("alone, the chapter passes with `second`,") && page().contains("also passes with `first`,")
        );
        assert!(note_on_routes(&load()).unwrap().contains("`grade` need `first`."));
        for (choice, required) in [("", "`first`"), ("required = ['second']", "`first` and `second`")] {
            scratch.write(FILE, choice);
            assert!(page().contains(&format!("The chapter passes with {required}.")) && !page().contains("alone"));
            assert_eq!(note_on_routes(&load()), None);
        }
    }

    #[test]
    fn the_route_of_chapter_1_changes_no_exit_status() {
        let course = Course::without_choice(&crate::Context::load().unwrap().root).unwrap();
        let passes = |ids: &[&str]| course.chapters[0].passes(|id| ids.contains(&id));
        assert!(passes(&["fallacies", "flaky_rpc"]) && passes(&["flaky_rpc", "chatty_reads", "moving_targets"]));
        assert!(!passes(&["fallacies", "chatty_reads", "moving_targets"]));
        let counts = |id| !course.exercise(id).unwrap().1.counts_only_if_named();
        assert_eq!(["fallacies", "chatty_reads"].map(counts), [false, true]);
    }

    #[test]
    fn the_page_of_a_chapter_lists_its_exercises_as_they_were_chosen() {
        let mut course: Course = toml::from_str(COURSE).unwrap();
        choose(Settings { value: settings::parse(SWAPPED).unwrap(), text: SWAPPED.to_owned() }, &mut course).unwrap();
        let page = "<!-- exercises: begin -->\nas the authors had it\n<!-- exercises: end -->\n";
        let shown = crate::show::typeset::expand::Lessons::for_terminal(Path::new(""), &course).expand("ch01.md", page);
        assert!(shown.contains("first.md): 1 (optional)\n") && shown.contains("second.md): 2\n"), "{shown}");
    }

    #[test]
    fn a_choice_changes_what_a_chapter_needs_and_a_wrong_one_is_told_with_its_line() {
        assert_eq!([chosen(None), chosen(Some(""))], [Ok([true, false]), Ok([true, false])]);
        assert_eq!(chosen(Some(SWAPPED)), Ok([false, true]));
        assert_eq!(chosen(Some("required = [\"second\"]")), Ok([false, false]));
        for (choice, expected) in [
            ("\nrequired = [\"secnod\"]", "line 2: There is no exercise `secnod`.\n\nDid you mean second?"),
            ("optional = [\"ch01\"]", "line 1: There is no exercise `ch01`."),
            ("required = [\"first\"]\noptional = [\"first\"]", "line 2: `first` is both required and optional."),
            ("optional = [\"first\"]", "line 1: nothing of ch01 is required, so it could never pass."),
            (&"#".repeat(2 << 20), "it is too large: a TOML file of the course has at most 1 MiB."),
            ("require = [\"first\"]", "unknown field `require`"),
        ] {
            let told = chosen(Some(choice)).unwrap_err();
            assert!(told.contains("required.toml can't be used") && told.contains(expected), "{told}");
            assert!(told.ends_with(ADVICE), "{told}");
        }
    }
}
