//! The stages of an exercise: the steps in which it is solved, and paid.

use std::path::PathBuf;

use report::verdict::WITHOUT_A_CRASH;
use report::{CheckResult, CheckStatus};
use serde::Deserialize;
use system::words::counted;

use super::load::Mistake;
use super::{Check, Exercise, exercise_dir};

/// How many stages an exercise has, if it has any.
const STAGES: std::ops::RangeInclusive<usize> = 2..=8;

/// How many hints a stage has.
const HINTS: std::ops::RangeInclusive<usize> = 1..=3;

/// How many hints an exercise without stages has.
const HINTS_WITHOUT_STAGES: usize = 3;

/// One step of an exercise. Its sentences are in the [contract](crate::contract), and each [`Check`] names its stage.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Stage {
    /// The stage's name, such as `ask_again`: the end of `check flaky_rpc/ask_again`.
    pub name: String,
    /// The stage's title, such as "Ask again".
    pub title: String,
    /// How many lines of code our solution has after this stage, besides those of the stub. `cargo xtask stubs` writes it.
    #[serde(default)]
    pub lines: Option<usize>,
    /// The hints, from a nudge to nearly the answer.
    pub hints: Vec<String>,
}

/// A stage in its exercise.
#[derive(Clone, Copy, Debug)]
pub struct Staged<'c> {
    /// The exercise.
    pub exercise: &'c Exercise,
    /// The stage.
    pub stage: &'c Stage,
    /// The stage's number, from 1.
    pub number: usize,
}

/// What is known about the stage that a failure is about.
#[derive(Clone, Copy, Debug)]
pub enum Subject<'c> {
    /// The stage of the check.
    Own(Staged<'c>),
    /// An earlier stage, whose promise is broken. The bug may be in the code for a later one.
    Earlier(Staged<'c>),
    /// Any stage up to this one, which has the check.
    AnyUpTo(Staged<'c>),
}

impl<'c> Staged<'c> {
    /// The checks of this stage, in the order of the exercise.
    pub fn checks(self) -> impl Iterator<Item = &'c Check> {
        self.exercise.checks.iter().filter(move |check| check.stage.as_ref() == Some(&self.stage.name))
    }

    /// The checks of this stage and of those before it, in the order of the exercise.
    pub fn checks_up_to(self) -> impl Iterator<Item = &'c Check> {
        let is_reached =
            move |check: &&Check| self.exercise.stage_of(&check.name).is_some_and(|it| it.number <= self.number);
        self.exercise.checks.iter().filter(is_reached)
    }

    /// The points of this stage's checks.
    pub fn points(self) -> u32 {
        self.checks().map(|check| check.points).sum()
    }

    /// The stage after this one.
    pub fn next(self) -> Option<Staged<'c>> {
        self.exercise.staged().nth(self.number)
    }

    /// `stage 2 of 6: Ask again`.
    pub fn heading(self) -> String {
        format!("stage {} of {}: {}", self.number, self.exercise.stages.len(), self.stage.title)
    }

    /// The file with our code up to this stage, relative to the root. The last stage has none, because its code is the solution.
    pub fn code_file(self, chapter: &str) -> Option<PathBuf> {
        let folder = exercise_dir(chapter, &self.exercise.id);
        self.next().map(|_| folder.join(format!("specimens/stages/{}.rs", self.stage.name)))
    }

    /// `flaky_rpc/ask_again`, as commands take it.
    pub fn target(self) -> String {
        format!("{}/{}", self.exercise.id, self.stage.name)
    }
}

impl Exercise {
    /// The stages in their order; none if the exercise is one piece.
    pub fn staged(&self) -> impl Iterator<Item = Staged<'_>> {
        (1..).zip(&self.stages).map(move |(number, stage)| Staged { exercise: self, stage, number })
    }

    /// The stage of this name, or with this number.
    pub fn stage(&self, name: &str) -> Option<Staged<'_>> {
        self.staged().find(|it| it.stage.name == name || name.parse() == Ok(it.number))
    }

    /// The stage that this check belongs to.
    pub fn stage_of(&self, check: &str) -> Option<Staged<'_>> {
        self.stage(self.check(check)?.stage.as_ref()?)
    }

    /// The stage that teaches a promise which this check has found broken: that of the promise, unless it comes later. A
    /// promise that sums up the exercise has none, and neither has one about crashes that is broken without a crash.
    pub fn stage_that_teaches(&self, check: &str, promise: &str) -> Option<Staged<'_>> {
        let found = self.stage_of(check).filter(|_| promise != WITHOUT_A_CRASH)?;
        let promised = self.stage_of(promise).filter(|promised| promised.number <= found.number);
        let (name, stage) = promised.map_or((check, found), |promised| (promise, promised));
        (!self.check(name)?.sums_up).then_some(stage)
    }

    /// What the failure of a check is about; none if the check has no stage.
    pub fn subject_of(&self, check: &CheckResult) -> Option<Subject<'_>> {
        let found = self.stage_of(&check.name)?;
        let teaches = match check.status {
            _ if found.number == 1 => Some(found),
            CheckStatus::Violated => self.stage_that_teaches(&check.name, check.promise()),
            // These break no promise in particular, and any code that the check runs may be the cause.
            CheckStatus::Panicked | CheckStatus::TimedOut | CheckStatus::Aborted => None,
            CheckStatus::Holds | CheckStatus::Undecided | CheckStatus::NotImplemented => Some(found),
        };
        Some(match teaches {
            Some(stage) if stage.number < found.number => Subject::Earlier(stage),
            Some(stage) => Subject::Own(stage),
            None => Subject::AnyUpTo(found),
        })
    }

    /// The first stage with a check that does not hold, given which do, by their names.
    pub fn current_stage(&self, holds: impl Fn(&str) -> bool) -> Option<Staged<'_>> {
        self.staged().find(|stage| !stage.checks().all(|check| holds(&check.name)))
    }

    /// What is wrong with the stages, or with the hints of an exercise that has none.
    pub(super) fn stages_are_consistent(&self) -> Result<(), Mistake> {
        let id = &self.id;
        match (self.stages.len(), self.hints.len()) {
            (0, HINTS_WITHOUT_STAGES) => Ok(()),
            (0, hints) => Err(Mistake::new(
                format!("`{id}` has {}.", counted(hints, "hint")),
                "An exercise without stages needs exactly three `hints`, from a nudge to nearly the answer.",
            )),
            (stages, _) if !STAGES.contains(&stages) => Err(Mistake::new(
                format!("`{id}` has {}.", counted(stages, "stage")),
                "An exercise has two to eight stages, or none. Split or merge its stages.",
            )),
            (_, 1..) => Err(Mistake::new(
                format!("`{id}` has both stages and `hints` of its own."),
                "A learner gets the hints of one stage at a time. Move each hint into its [[stage]].",
            )),
            _ => Ok(()),
        }?;
        self.checks.iter().try_for_each(|check| self.has_the_stage_of(check))?;
        self.staged().try_for_each(Staged::is_consistent)
    }

    fn has_the_stage_of(&self, check: &Check) -> Result<(), Mistake> {
        let names = Vec::from_iter(self.stages.iter().map(|stage| stage.name.as_str()));
        let what = match &check.stage {
            Some(name) if !names.contains(&name.as_str()) => {
                format!("names the stage `{name}`, which has no [[stage]]")
            }
            None if !names.is_empty() => "names no stage".to_owned(),
            _ => return Ok(()),
        };
        let advice = if names.is_empty() {
            "Add that [[stage]], or take `stage` out of the check.".to_owned()
        } else {
            format!("Each check belongs to a stage. Set its `stage` to one of: {}.", names.join(", "))
        };
        Err(Mistake::new(format!("the check `{}` of `{}` {what}.", check.name, self.id), advice))
    }
}

impl Staged<'_> {
    fn is_consistent(self) -> Result<(), Mistake> {
        let Stage { name, hints, .. } = self.stage;
        let exercise = self.exercise;
        let wrong = |what: &str, advice: &str| {
            Err(Mistake::new(format!("the stage `{name}` of `{}` has {what}.", exercise.id), advice))
        };
        let is_taken = exercise.stages[..self.number - 1].iter().any(|other| other.name == *name)
            || exercise.checks.iter().any(|check| check.name == *name);
        let rename =
            "Commands take the name after a slash, as in `check ID/NAME`. Rename the stage, in its checks too.";
        if !name.starts_with(|first: char| first.is_ascii_lowercase()) {
            wrong("a name that does not begin with a lowercase letter", rename)
        } else if is_taken {
            wrong("the name of another stage or of a check", rename)
        } else if self.checks().next().is_none() {
            wrong("no checks", &format!("Only checks earn points. Give at least one of them `stage = \"{name}\"`."))
        } else if !HINTS.contains(&hints.len()) {
            wrong(
                &counted(hints.len(), "hint"),
                "A stage needs one to three `hints`, from a nudge to nearly the answer.",
            )
        } else {
            Ok(())
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::samples::{STAGED, staged};

    #[test]
    fn a_stage_is_found_by_its_name_its_number_or_its_check() {
        let exercise = staged();
        for stage in [exercise.stage("again"), exercise.stage("2"), exercise.stage_of("it_is_paid_once")] {
            assert_eq!(stage.unwrap().heading(), "stage 2 of 3: Ask again");
        }
        let again = exercise.stage("again").unwrap();
        let names: Vec<_> = again.checks_up_to().map(|check| check.name.as_str()).collect();
        assert_eq!((names, again.points()), (vec!["it_is_retried", "it_is_sent", "it_is_paid_once"], 3));
        assert_eq!(again.next().unwrap().target(), "first/stop");
        assert!(exercise.stage("0").is_none() && exercise.stage("3").unwrap().next().is_none());
    }

    #[test]
    fn a_broken_promise_is_taught_by_its_own_stage_if_that_is_an_earlier_one() {
        let exercise = staged();
        let number = |promise| exercise.stage_that_teaches("it_is_retried", promise).unwrap().number;
        assert_eq!(["it_is_sent", "it_is_retried", "it_ends", "A sentence"].map(number), [1, 2, 2, 2]);
        assert!(exercise.stage_that_teaches("it_is_retried", WITHOUT_A_CRASH).is_none());
    }

    #[test]
    fn a_check_sums_up_because_it_says_so_and_not_because_of_its_name() {
        let edited = |from, to| toml::from_str::<Exercise>(&STAGED.replace(from, to)).unwrap();
        assert!(edited("points = 3", "points = 3, sums_up = true").stage_that_teaches("it_ends", "it_ends").is_none());
        assert!(edited("it_ends", "every_promise").stage_that_teaches("every_promise", "every_promise").is_some());
    }

    #[test]
    fn the_stage_at_hand_is_the_first_that_is_not_whole() {
        let exercise = staged();
        assert_eq!(exercise.current_stage(|check| check != "it_is_paid_once").unwrap().number, 2);
        assert!(exercise.current_stage(|_| true).is_none());
    }

    #[test]
    fn stages_that_do_not_fit_together_are_refused() {
        let refused = |from, to| {
            toml::from_str::<Exercise>(&STAGED.replace(from, to)).unwrap().stages_are_consistent().unwrap_err().what
        };
        assert_eq!(staged().stages_are_consistent(), Ok(()));
        assert!(refused(r#"stage = "once""#, r#"stage = "onse""#).contains("`onse`, which has no [[stage]]"));
        assert!(refused(r#", stage = "once""#, "").contains("names no stage"));
        assert!(refused(r#"stage = "once""#, r#"stage = "stop""#).contains("`once` of `first` has no checks"));
        assert!(refused("it_ends", "stop").contains("the name of another stage or of a check"));
        assert!(refused(r#"["send it"]"#, "[]").contains("has no hints"));
        assert!(refused("checks = ", "hints = ['a']\nchecks = ").contains("both stages and `hints`"));
    }
}
