//! Which tests of the first tier run. The quick tests show that the course works on this machine.

use std::collections::BTreeSet;

use course::Course;
use report::text::join_words;

use crate::workspace::{COMMAND, Workspace};

/// The packages whose own tests are among the quick tests: reports, the simulator and shrinking. They are small, and
/// their tests need nothing installed. Each is in a folder of its name. `unify` keeps the features of their dependencies
/// the same in every build.
pub(super) const QUICK_PACKAGES: [&str; 4] = ["report", "sim", "explore", "unify"];

/// The exercises that the quick tests run.
pub(super) struct QuickExercises<'a> {
    /// Their solutions are checked.
    pub checked: Vec<&'a str>,
    /// Its mutants are run too.
    pub proved: &'a str,
}

impl<'a> QuickExercises<'a> {
    /// `fallacies` and `flaky_rpc` have async code and pass chapter 1, and `lamport_clock` has nodes. If an instructor
    /// has removed one of them, the first exercise of the course takes its place.
    pub fn of(course: &'a Course) -> QuickExercises<'a> {
        let first = course.chapters.iter().flat_map(|chapter| &chapter.exercises).next();
        let or_first = |id: &'a str| match (course.exercise(id), first) {
            (None, Some(first)) => first.id.as_str(),
            _ => id,
        };
        let mut checked = Vec::from(["fallacies", "flaky_rpc"].map(or_first));
        checked.dedup();
        QuickExercises { checked, proved: or_first("lamport_clock") }
    }

    /// All of them, each named once.
    fn ids(&self) -> Vec<&'a str> {
        let mut ids = self.checked.clone();
        if !ids.contains(&self.proved) {
            ids.push(self.proved);
        }
        ids
    }
}

/// A part of the first tier. The default is all of it.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Selection {
    /// The packages whose tests are neither built nor run.
    pub left_out: BTreeSet<String>,
}

impl Selection {
    /// The quick tests, and all tests of the `reached` packages.
    pub fn quick_and(workspace: &Workspace, reached: &BTreeSet<&str>) -> Selection {
        let others = workspace.names().into_iter().filter(|it| !QUICK_PACKAGES.contains(it) && !reached.contains(it));
        Selection { left_out: others.map(str::to_owned).collect() }
    }

    pub fn has(&self, package: &str) -> bool {
        !self.left_out.contains(package)
    }

    /// Whether the solutions of all exercises are checked. Whatever can change a verdict reaches the command.
    pub fn has_all_solutions(&self) -> bool {
        self.has(COMMAND)
    }

    pub fn is_whole(&self) -> bool {
        *self == Selection::default()
    }

    /// Whether the chapters are optimised as a learner's are. The whole tier shares that build with the later tiers. A
    /// part of it runs too few checks to gain from it.
    pub fn optimises_chapters(&self) -> bool {
        self.is_whole()
    }

    /// The lines that say what is left out, and how to run it.
    pub fn omissions(&self, course: &Course) -> String {
        let mut text = "Left out:\n".to_owned();
        if !self.has_all_solutions() {
            text += &format!("  all exercises but {}\n", join_words(&QuickExercises::of(course).ids(), "and"));
        }
        if !self.left_out.is_empty() {
            let names = format!("the tests of {}", Vec::from_iter(self.left_out.clone()).join(", "));
            text += &format!("{}\n", system::wrap::paragraphs(&names, "  ", 100).trim_end());
        }
        text + "`cargo xtask test --all` runs those too. `cargo xtask ci` adds the slow tests.\n"
    }
}

#[cfg(test)]
mod tests {
    use course::Context;

    use super::*;

    #[test]
    fn what_is_neither_quick_nor_reached_is_left_out_and_named() {
        let context = Context::load().unwrap();
        let workspace = Workspace::load(&context).unwrap();
        let selection = Selection::quick_and(&workspace, &["sheet"].into());
        assert_eq!(workspace.names().len() - selection.left_out.len(), QUICK_PACKAGES.len() + 1);
        let text = selection.omissions(&context.course);
        assert!(["book", "all exercises but", "test --all"].iter().all(|it| text.contains(it)), "{text}");
        assert!(text.contains("but fallacies, flaky_rpc and lamport_clock\n"), "{text}");
        assert!(Selection::quick_and(&workspace, &workspace.names()).is_whole());
    }

    #[test]
    fn the_first_exercise_stands_in_for_a_quick_one_that_was_removed() {
        let mut course = Context::load().unwrap().course;
        let quick = QuickExercises::of(&course);
        assert_eq!(quick.ids(), ["fallacies", "flaky_rpc", "lamport_clock"]);
        assert_eq!((quick.checked, quick.proved), (vec!["fallacies", "flaky_rpc"], "lamport_clock"));
        for chapter in &mut course.chapters {
            chapter.exercises.retain(|it| it.id != "fallacies" && it.id != "lamport_clock");
        }
        let quick = QuickExercises::of(&course);
        assert_eq!(quick.ids(), ["warm_up", "flaky_rpc"]);
        assert_eq!((quick.checked, quick.proved), (vec!["warm_up", "flaky_rpc"], "warm_up"));
    }

    #[test]
    fn all_solutions_are_checked_once_a_solution_or_a_check_has_changed() {
        let workspace = Workspace::load(&Context::load().unwrap()).unwrap();
        let after = |path: &str| Selection::quick_and(&workspace, &workspace.reached_by(&[path.to_owned()]));
        assert!(!after("docs/sheets.md").has_all_solutions());
        for path in ["solutions/ch06-convergence/src/or_set.rs", "harness/engine/grade/src/lib.rs", "xtask/src/cli.rs"]
        {
            assert!(after(path).has_all_solutions(), "{path}");
        }
        let after_the_engine = after("harness/engine/sim/src/lib.rs");
        assert!(["render", "search", "harness", COMMAND].iter().all(|name| after_the_engine.has(name)));
    }
}
