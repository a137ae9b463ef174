//! What is stored of an assignment beside its results.
//!
//! A later version of the course may add checks to an exercise and share out its points anew. Stored verdicts know
//! nothing of those checks. So a plan has the checks that were run and their points, and marks are computed from these.

use std::collections::BTreeMap;

use course::{Course, Exercise, lookup};
use serde::{Deserialize, Serialize};
use system::Failure;

use super::late::{IfUnclear, LateRule};
use super::{AssignedCheck, AssignedExercise, Assignment, Hidden, UpTo, Visibility};

/// The parts of an assignment that are needed to make a report from verdicts.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Plan {
    /// See [`Assignment::title`].
    pub title: Option<String>,
    /// See [`Assignment::exercises`].
    pub exercises: Vec<PlannedExercise>,
    /// How many hidden seeds there are. Only the assignment has their values.
    pub hidden: usize,
    /// See [`Visibility`].
    pub visibility: Visibility,
    /// See [`Assignment::late`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub late: Option<LateRule>,
}

/// An assigned exercise, and what it is worth.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PlannedExercise {
    /// Its id in the course.
    pub id: String,
    /// What it is worth here.
    pub points: f64,
    /// See [`AssignedExercise::up_to`].
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub up_to: Option<UpTo>,
    /// See [`AssignedExercise::checks`]. The results of the releases up to 0.2.0 don't have them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub checks: Option<Vec<AssignedCheck>>,
}

impl Plan {
    /// The plan of this assignment.
    pub fn of(assignment: &Assignment) -> Plan {
        let worth = |set: &AssignedExercise| {
            let AssignedExercise { id, points, up_to, checks } = set.clone();
            PlannedExercise { id, points, up_to, checks: Some(checks) }
        };
        Plan {
            title: assignment.title.clone(),
            exercises: assignment.exercises.iter().map(worth).collect(),
            hidden: assignment.hidden.seeds.len(),
            visibility: assignment.hidden.visibility,
            late: assignment.late.clone(),
        }
    }

    /// The assignment, with placeholders for its hidden seeds. Computing points needs only their number.
    ///
    /// # Errors
    /// If the course has no such exercise.
    pub fn assignment(&self, course: &Course) -> Result<Assignment, Failure> {
        let set = |worth: &PlannedExercise| {
            let PlannedExercise { id, points, up_to, checks } = worth.clone();
            let (_, exercise) = lookup::exercise(course, &id)?;
            Ok(AssignedExercise { id, points, up_to, checks: checks.unwrap_or_else(|| released_checks(exercise)) })
        };
        let exercises = self.exercises.iter().map(set).collect::<Result<_, Failure>>()?;
        let hidden = Hidden { seeds: (0..self.hidden as u64).collect(), visibility: self.visibility };
        Ok(Assignment { title: self.title.clone(), exercises, hidden, late: self.late.clone() })
    }

    /// Whether both ask for the same stages of the exercises that they have in common.
    pub fn has_the_stages_of(&self, other: &Plan) -> bool {
        let stage = |worth: &PlannedExercise| worth.up_to.as_ref().map(|up_to| up_to.name.clone());
        self.exercises.iter().all(|mine| other.worth(&mine.id).is_none_or(|theirs| stage(mine) == stage(theirs)))
    }

    /// This plan for verdicts that were made under the plan `graded`: with the checks that were run then.
    pub fn for_verdicts_of(&self, graded: &Plan) -> Plan {
        let worth = |mine: &PlannedExercise| PlannedExercise {
            points: mine.points,
            ..graded.worth(&mine.id).unwrap_or(mine).clone()
        };
        let mut late = self.late.clone();
        if graded.late.as_ref().is_some_and(|rule| rule.if_unclear == IfUnclear::AsReleased) {
            late.iter_mut().for_each(|rule| rule.if_unclear = IfUnclear::AsReleased);
        }
        Plan { exercises: self.exercises.iter().map(worth).collect(), late, ..self.clone() }
    }

    fn worth(&self, exercise: &str) -> Option<&PlannedExercise> {
        self.exercises.iter().find(|worth| worth.id == exercise)
    }
}

/// The checks that an exercise had in the releases whose results don't list them.
fn released_checks(exercise: &Exercise) -> Vec<AssignedCheck> {
    let mut changed: BTreeMap<String, Vec<AssignedCheck>> =
        toml::from_str(include_str!("released.toml")).expect("released.toml lists checks by exercise");
    changed.remove(&exercise.id).unwrap_or_else(|| exercise.checks.iter().map(AssignedCheck::of).collect())
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use super::*;

    #[test]
    fn results_that_list_no_checks_get_those_of_their_release() {
        let root = Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../../.."));
        let course = Course::load(root).expect("the course can be read");
        let listed = std::fs::read_to_string(root.join("xtask/tests/released/names/6fc8994c/exercises.txt")).unwrap();
        for line in listed.lines() {
            let words: Vec<&str> = line.split(' ').collect();
            let [id, _, _, _, points, ref names @ ..] = words[..] else { panic!("too short: {line}") };
            let exercises = vec![PlannedExercise { id: id.to_owned(), ..PlannedExercise::default() }];
            let set = Plan { exercises, ..Plan::default() }.assignment(&course).unwrap().exercises.remove(0);
            let checks: Vec<&str> = set.checks.iter().map(|check| check.name.as_str()).collect();
            assert_eq!(checks, names, "`{id}` has changed: add its released checks and points to released.toml");
            assert_eq!(set.possible().to_string(), points, "{id}");
        }
    }
}
