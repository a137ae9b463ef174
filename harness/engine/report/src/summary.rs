//! The results of one `cargo xtask check`, by chapter and exercise, as `--json` prints them.

use serde::{Deserialize, Serialize};

use crate::note::{Note, NoteKind};
use crate::verdict::{CheckResult, CheckStatus};

/// The schema name in the JSON.
pub const SCHEMA: &str = "faultlines/check/v1";

/// One run of `check`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Summary {
    /// Always [`SCHEMA`].
    pub schema: String,
    /// The number of chapters in which every required exercise passes.
    pub chapters_passed: usize,
    /// The number of chapters in the course, even if fewer were asked for.
    pub chapters_total: usize,
    /// The chapters that were asked for, in the order of the course.
    pub chapters: Vec<ChapterResult>,
}

impl Summary {
    /// Counts the chapters that passed.
    pub fn new(chapters: Vec<ChapterResult>, chapters_total: usize) -> Self {
        Summary {
            schema: SCHEMA.to_owned(),
            chapters_passed: chapters.iter().filter(|chapter| chapter.passed).count(),
            chapters_total,
            chapters,
        }
    }

    /// Every exercise of the run.
    pub fn exercises(&self) -> impl Iterator<Item = &ExerciseResult> {
        self.chapters.iter().flat_map(|chapter| &chapter.exercises)
    }

    /// Every exercise of the run, to be changed.
    pub fn exercises_mut(&mut self) -> impl Iterator<Item = &mut ExerciseResult> {
        self.chapters.iter_mut().flat_map(|chapter| &mut chapter.exercises)
    }

    /// The summary as if only its judged checks had been asked for. A learner's progress gets this, so that an exercise
    /// keeps its status and its points when the machine fails.
    pub fn only_judged(mut self) -> Summary {
        for chapter in &mut self.chapters {
            chapter.exercises.retain_mut(|result| {
                if result.checks.iter().all(CheckResult::is_judged) {
                    return !result.is_unreadable;
                }
                result.checks.retain(CheckResult::is_judged);
                result.points = Points::default();
                !result.checks.is_empty()
            });
        }
        self
    }
}

/// A chapter, with those of its exercises that were asked for.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ChapterResult {
    /// `ch01`.
    pub id: String,
    /// The title in `course.toml`.
    pub title: String,
    /// Whether every required exercise passes. A chapter does not pass if it has no exercises, or if some required
    /// exercises were not asked for.
    pub passed: bool,
    /// The exercises, in the order of the course.
    pub exercises: Vec<ExerciseResult>,
}

/// The result of an exercise.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ExerciseStatus {
    /// Every promise holds.
    Passed,
    /// At least one promise does not hold.
    Failed,
    /// The file is still the stub, or there is no file. The code that reads the file decides this, because checks can't
    /// tell a stub from an exercise that lacks its last function.
    NotStarted,
    /// rustc rejects the file, or the file can't be read.
    DoesNotCompile,
}

impl ExerciseStatus {
    /// The status of a started exercise with these check results. No result at all is a failure, never a pass.
    pub fn of(checks: &[CheckResult]) -> Self {
        let passed = !checks.is_empty() && checks.iter().all(CheckResult::holds);
        if passed { ExerciseStatus::Passed } else { ExerciseStatus::Failed }
    }

    /// The name used in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            ExerciseStatus::Passed => "passed",
            ExerciseStatus::Failed => "failed",
            ExerciseStatus::NotStarted => "not_started",
            ExerciseStatus::DoesNotCompile => "does_not_compile",
        }
    }
}

/// One exercise.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ExerciseResult {
    /// `flaky_rpc`.
    pub id: String,
    /// The title in `course.toml`.
    pub title: String,
    /// See [`ExerciseStatus`].
    pub status: ExerciseStatus,
    /// The points of the checks that hold, and of all checks.
    pub points: Points,
    /// The checks, in the order of `course.toml`; empty when the exercise does not compile.
    pub checks: Vec<CheckResult>,
    /// The stages of which a check was asked for, in their order; empty if the exercise has none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stages: Vec<StageResult>,
    /// rustc's messages, or why the file can't be read; empty when it compiles.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub compiler: String,
    /// Whether the system does not give out a file of the exercise, so that nothing was judged.
    #[serde(skip)]
    pub is_unreadable: bool,
    /// Remarks that change no verdict, for example about a call that blocks the simulated world.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<Note>,
}

impl ExerciseResult {
    /// What has prevented a verdict, if the exercise is not known to pass although none of its checks has failed.
    pub fn why_not_judged(&self) -> Option<&str> {
        if self.is_unreadable {
            return Some(&self.compiler);
        }
        let has_failed = |it: &CheckResult| it.is_judged() && !it.holds() && it.status != CheckStatus::NotImplemented;
        if self.status == ExerciseStatus::NotStarted || self.checks.iter().any(has_failed) {
            return None;
        }
        Some(&self.checks.iter().find(|check| !check.is_judged())?.message)
    }

    /// The first note of this kind.
    pub fn note(&self, kind: NoteKind) -> Option<&Note> {
        self.notes.iter().find(|note| note.kind == Some(kind))
    }

    /// Drops the fields that only our own programs read. The texts say the same, and are what the JSON is known to have.
    pub fn keep_documented_fields(&mut self) {
        self.notes.iter_mut().for_each(|note| note.kind = None);
        for check in &mut self.checks {
            check.reason = None;
            check.counterexample.iter_mut().for_each(|example| example.fine_print = None);
        }
    }

    /// Keeps only the first of equal notes. Several checks, or several steps of grading, may have the same to say.
    pub fn drop_repeated_notes(&mut self) {
        let mut seen = std::collections::BTreeSet::new();
        self.notes.retain(|note| seen.insert(note.clone()));
    }

    /// Whether some code is written, but too little for any check: every check reaches a `todo!()`.
    pub fn is_unfinished(&self) -> bool {
        let todo = |check: &CheckResult| check.status == CheckStatus::NotImplemented;
        self.status == ExerciseStatus::Failed && !self.checks.is_empty() && self.checks.iter().all(todo)
    }
}

/// One stage of an exercise.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct StageResult {
    /// `ask_again`.
    pub name: String,
    /// The title in `exercise.toml`.
    pub title: String,
    /// Whether every check of the stage was run, and holds.
    pub passed: bool,
    /// The points of the stage's checks that hold, and of all its checks.
    pub points: Points,
    /// The names of the stage's checks.
    pub checks: Vec<String>,
}

/// Points of an exercise, or of a stage.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Points {
    /// The points of the checks that hold.
    pub earned: u32,
    /// The points of all checks.
    pub possible: u32,
}

#[cfg(test)]
mod tests {
    use super::*;

    fn result(status: CheckStatus) -> CheckResult {
        CheckResult::new("a_promise", status, "")
    }

    #[test]
    fn an_exercise_without_results_has_not_passed() {
        assert_eq!(ExerciseStatus::of(&[]), ExerciseStatus::Failed);
    }

    #[test]
    fn only_holding_checks_make_a_pass() {
        for status in [
            CheckStatus::Violated,
            CheckStatus::Undecided,
            CheckStatus::Panicked,
            CheckStatus::TimedOut,
            CheckStatus::Aborted,
            CheckStatus::NotImplemented,
        ] {
            let checks = [result(CheckStatus::Holds), result(status)];
            assert_eq!(ExerciseStatus::of(&checks), ExerciseStatus::Failed, "{status:?}");
        }
        assert_eq!(ExerciseStatus::of(&[result(CheckStatus::Holds)]), ExerciseStatus::Passed);
    }

    #[test]
    fn an_exercise_is_unfinished_while_every_check_meets_a_todo() {
        let of = |statuses: &[CheckStatus], status| ExerciseResult {
            id: String::new(),
            title: String::new(),
            status,
            points: Points::default(),
            checks: statuses.iter().copied().map(result).collect(),
            stages: Vec::new(),
            compiler: String::new(),
            is_unreadable: false,
            notes: Vec::new(),
        };
        use CheckStatus::{NotImplemented, Violated};
        assert!(of(&[NotImplemented, NotImplemented], ExerciseStatus::Failed).is_unfinished());
        assert!(!of(&[NotImplemented, Violated], ExerciseStatus::Failed).is_unfinished());
        assert!(!of(&[NotImplemented, NotImplemented], ExerciseStatus::NotStarted).is_unfinished());
    }
}
