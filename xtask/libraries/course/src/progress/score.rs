//! The learner's score: how many chapters pass with the code as it is on the disk.
//!
//! It is the same whatever the last command has checked. Screens get it from a [`Route`](crate::route::Route).

use std::collections::BTreeSet;

use report::{CheckStatus, ExerciseStatus};
use serde::Serialize;

use super::{Progress, Sources};
use crate::{Chapter, Course};

/// The stored results, as far as they are results of the current sources.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Score {
    /// The number of chapters in which every required exercise passes.
    pub chapters_passed: usize,
    /// The required exercises that have passed, and were edited since. They count again once they are checked.
    pub changed: Vec<String>,
    #[serde(skip)]
    passed: BTreeSet<String>,
}

impl Progress {
    /// Whether a run of only some checks, with another seed for example, has found a failure in code that had passed.
    fn is_refuted(&self, id: &str, sources: &Sources) -> bool {
        let Some(entry) = self.exercises.get(id).filter(|_| self.passed(id)) else { return false };
        entry.promises.values().any(|it| it.status != CheckStatus::Holds && sources.get(id) == Some(&it.source))
    }

    /// The same results, but an exercise whose pass is [refuted](Progress::is_refuted) has failed.
    pub(crate) fn without_refuted_passes(&self, course: &Course, sources: &Sources) -> Progress {
        let mut progress = self.clone();
        let exercises = course.chapters.iter().flat_map(|chapter| &chapter.exercises);
        for exercise in exercises.filter(|exercise| self.is_refuted(&exercise.id, sources)) {
            let held = exercise.checks.iter().filter(|check| self.holds(&exercise.id, &check.name));
            if let Some(last) = progress.exercises.get_mut(&exercise.id).and_then(|entry| entry.last.as_mut()) {
                last.status = ExerciseStatus::Failed;
                last.points.earned = held.map(|check| check.points).sum();
            }
        }
        progress
    }
}

impl Score {
    /// The score of these sources.
    pub fn of(course: &Course, progress: &Progress, sources: &Sources) -> Score {
        let mut score = Score::default();
        let exercises =
            course.chapters.iter().flat_map(|chapter| chapter.exercises.iter().map(move |it| (chapter, it)));
        for (chapter, exercise) in exercises.filter(|(_, exercise)| progress.passed(&exercise.id)) {
            if progress.is_refuted(&exercise.id, sources) {
                continue;
            }
            let last = progress.entry(&exercise.id).last;
            if last.is_some_and(|last| sources.get(&exercise.id).is_none_or(|now| now == last.source)) {
                score.passed.insert(exercise.id.clone());
            } else if progress.needs(chapter, exercise) {
                score.changed.push(exercise.id.clone());
            }
        }
        score.chapters_passed = course.chapters.iter().filter(|chapter| score.chapter_passes(chapter)).count();
        score
    }

    /// Whether the exercise passes with its current source.
    pub fn exercise_passes(&self, id: &str) -> bool {
        self.passed.contains(id)
    }

    /// Whether the chapter [passes](Chapter::passes) with its current sources.
    pub fn chapter_passes(&self, chapter: &Chapter) -> bool {
        chapter.passes(|id| self.exercise_passes(id))
    }
}

#[cfg(test)]
mod tests {
    use testkit::Scratch;

    use super::*;
    use crate::progress::record;
    use crate::samples::{BOTH, course, summary};

    fn after_check(scratch: &Scratch, id: &str, checks: &[(&str, CheckStatus)]) -> Score {
        record(&scratch.0, &course(), &Sources::now(&scratch.0, &course()), &summary(id, checks), &[]).0.score
    }

    /// A chapter of two exercises, each of which has passed in a run of its own.
    fn solved(name: &str) -> Scratch {
        let scratch = Scratch::new(name);
        scratch.write("exercises/ch01-one/src/first.rs", "right");
        assert_eq!(after_check(&scratch, "first", &BOTH).chapters_passed, 0);
        assert_eq!(after_check(&scratch, "second", &[("r", CheckStatus::Holds)]).chapters_passed, 1);
        scratch
    }

    #[test]
    fn a_stored_pass_counts_as_long_as_its_source_is_the_same() {
        let scratch = solved("score-changed");
        scratch.write("exercises/ch01-one/src/first.rs", "edited");
        for (id, checks) in [("second", &[("r", CheckStatus::Holds)][..]), ("first", &BOTH[..1])] {
            let score = after_check(&scratch, id, checks);
            assert_eq!((score.chapters_passed, score.changed), (0, vec!["first".to_owned()]), "after {id}");
        }
        let score = after_check(&scratch, "first", &BOTH);
        assert_eq!((score.chapters_passed, score.changed), (1, Vec::new()));
    }

    #[test]
    fn one_promise_that_breaks_takes_a_pass_away_until_it_holds_again() {
        let scratch = solved("score-broken");
        let score = after_check(&scratch, "first", &[("p", CheckStatus::Violated)]);
        assert_eq!((score.chapters_passed, score.changed), (0, Vec::new()));
        assert_eq!(after_check(&scratch, "first", &BOTH[..1]).chapters_passed, 1);
    }

    #[test]
    fn an_editors_files_are_no_edit() {
        let scratch = solved("score-editor");
        for name in [".part.rs.swp", "part.rs~", "deep/#part.rs#", "4913", "Thumbs.db", ".idea/workspace.xml"] {
            scratch.write(format!("exercises/ch01-one/src/first/{name}"), "an editor's");
            assert_eq!(after_check(&scratch, "second", &[("r", CheckStatus::Holds)]).chapters_passed, 1, "{name}");
        }
    }
}
