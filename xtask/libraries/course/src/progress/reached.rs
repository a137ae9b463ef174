//! The highest stage that a learner has reached. New code may break an old promise, and the learner is still at the new
//! stage then: its lesson and its hints are about the code that they have just written.

use report::ExerciseStatus;
use serde::{Deserialize, Serialize};

use super::Progress;
use crate::{Exercise, Staged};

/// The highest stage that a check has found open.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Reached {
    /// The name of the stage.
    stage: String,
    /// The [fingerprint](super::fingerprint) of the source that has opened it, until another source is checked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    opened_by: Option<String>,
}

impl Progress {
    /// The highest stage that was reached, which is the last one after a pass; none if the exercise has no stages.
    pub fn reached_stage<'c>(&self, exercise: &'c Exercise) -> Option<Staged<'c>> {
        let stored = self.exercises.get(&exercise.id).and_then(|entry| exercise.stage(&entry.reached.as_ref()?.stage));
        stored.or_else(|| self.first_open_or_last(exercise))
    }

    /// The stage to work on; none if the exercise has passed, or has no stages.
    pub fn stage_to_work_on<'c>(&self, exercise: &'c Exercise) -> Option<Staged<'c>> {
        [Some(self.current_stage(exercise)?), self.reached_stage(exercise)]
            .into_iter()
            .flatten()
            .max_by_key(|it| it.number)
    }

    /// Whether this stage has opened, and no edit was checked since.
    pub fn has_just_reached(&self, stage: Staged<'_>) -> bool {
        let reached = self.exercises.get(&stage.exercise.id).and_then(|entry| entry.reached.as_ref());
        reached.is_some_and(|reached| reached.stage == stage.stage.name && reached.opened_by.is_some())
    }

    /// Goes back to the first stage, because the learner's code was replaced.
    pub fn start_over(&mut self, exercise: &Exercise) {
        let first = exercise.stages.first().map(|stage| Reached { stage: stage.name.clone(), opened_by: None });
        self.exercises.entry(exercise.id.clone()).or_default().reached = first;
    }

    /// Updates the highest stage after the verdicts of a check of `source` were recorded.
    pub(super) fn advance(
        &mut self,
        exercise: &Exercise,
        before: Option<Staged<'_>>,
        status: ExerciseStatus,
        source: &str,
    ) {
        let (Some(before), Some(open)) = (before, self.first_open_or_last(exercise)) else { return };
        let entry = self.exercises.entry(exercise.id.clone()).or_default();
        let opened_by = entry.reached.take().and_then(|reached| reached.opened_by).filter(|opener| opener == source);
        entry.reached = match status {
            ExerciseStatus::NotStarted => None,
            ExerciseStatus::Passed | ExerciseStatus::Failed if open.number > before.number => {
                Some(Reached { stage: open.stage.name.clone(), opened_by: Some(source.to_owned()) })
            }
            _ => Some(Reached { stage: before.stage.name.clone(), opened_by }),
        };
    }

    fn first_open_or_last<'c>(&self, exercise: &'c Exercise) -> Option<Staged<'c>> {
        self.current_stage(exercise).or_else(|| exercise.staged().last())
    }
}
