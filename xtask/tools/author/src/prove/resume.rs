//! A proof that goes on where an interrupted `ci` has stopped.

use std::env;

use course::{Chapter, Exercise};

use super::specimen::Collection;
use super::{Effort, Proven};
use crate::journal::{JOURNAL_ENV, Journal, Passed};

/// The exercises that `ci` has proven. If `prove` runs by itself, there are none.
pub(super) struct Progress(Journal);

impl Progress {
    pub fn load() -> Progress {
        Progress(env::var_os(JOURNAL_ENV).map(|path| Journal::open(path.into())).unwrap_or_default())
    }

    /// Those of the exercises that are still to be proven.
    pub fn remaining<'c>(&self, exercises: &[(&'c Chapter, &'c Exercise)]) -> Vec<(&'c Chapter, &'c Exercise)> {
        let is_proven = |it: &Exercise| self.0.earlier.contains(&Passed::Proof { exercise: it.id.clone() });
        exercises.iter().copied().filter(|(_, exercise)| !is_proven(exercise)).collect()
    }

    /// The exercises that are run and recorded together. Each batch links a program for its printed tests, so only a long
    /// proof that can be resumed is divided into chapters.
    pub fn batches<'a, 'c>(&self, all: &'a [Collection<'c>], effort: Effort) -> Vec<&'a [Collection<'c>]> {
        let is_undivided = self.0.path().is_none() || effort.samples_mutants;
        all.chunk_by(|one, next| is_undivided || one.chapter.id == next.chapter.id).collect()
    }

    /// Records the exercises that have no problem.
    pub fn record(&self, results: &[Proven]) {
        for proven in results.iter().filter(|proven| proven.problems.is_empty()) {
            self.0.record(&Passed::Proof { exercise: proven.id.clone() });
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_exercise_remains_if_it_had_a_problem_or_was_not_reached() {
        let scratch = testkit::Scratch::new("proven");
        let load = || Progress(Journal::open(scratch.0.join("journal")));
        let proven = |id: &str, problems| Proven {
            id: id.to_owned(),
            checks: 1,
            variants: 1,
            median_entries: None,
            mutants: Vec::new(),
            problems,
        };
        load().record(&[proven("paxos", Vec::new()), proven("raft", vec!["a mutant survives".to_owned()])]);
        let course = course::Context::load().unwrap().course;
        let remaining = load().remaining(&["paxos", "raft", "saga"].map(|id| course.exercise(id).unwrap()));
        assert_eq!(Vec::from_iter(remaining.iter().map(|(_, it)| &it.id)), ["raft", "saga"]);
    }
}
