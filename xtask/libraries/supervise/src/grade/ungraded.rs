//! The step after a pass: runs that earn no points. If one shows a breach of a contract, that is a
//! failure of its exercise. Whatever else goes wrong in them, they are just left out.

use std::path::{Path, PathBuf};

use course::found_runs::FoundRuns;
use course::progress::{self, Progress, Score, Sources};
use course::ungraded::{CHECKER, CostTable, REGISTER, STALE_READ, Tally, Ungraded, recorded_histories};
use course::{Budget, Context};
use report::found::{Rerun, breach};
use report::ungraded::{RegisterHistory, Request, Response, UNGRADED};
use report::{CheckResult, CheckStatus, ExerciseStatus, Summary};

use super::found::{self, LateFailure};
use super::read::Entry;
use crate::Job;

/// The check that fails if a history of the learner's register is not linearizable.
const REGISTER_CHECK: &str = "every_history_is_linearizable";

/// The check that fails if the learner's checker is wrong about a history.
const CHECKER_CHECK: &str = "small_histories_are_judged_as_trying_every_order_would";

/// A response that breaks the contract of an exercise.
struct Breach {
    exercise: &'static str,
    check: &'static str,
    request: Request,
    message: String,
}

impl Breach {
    fn of((exercise, check): (&'static str, &'static str), request: Request, response: &Response) -> Option<Breach> {
        Some(Breach { exercise, check, message: breach(&request, response)?, request })
    }
}

/// Asks a grading program about one of its exercises.
pub fn ask(program: &Path, exercise: &str, budget: Budget, request: &Request) -> Option<Response> {
    let job = Job {
        program: program.to_owned(),
        exercise: exercise.to_owned(),
        checks: vec![UNGRADED.to_owned()],
        unlisted: false,
        options: vec!["--ungraded".to_owned(), request.to_json()],
        budget,
        time: None,
        apart: false,
    };
    crate::run(&job, &|_, _, _| {}).ungraded
}

/// A check of the learner's own work.
pub(super) struct Check<'a> {
    pub context: &'a Context,
    /// The progress before the check.
    pub earlier: &'a Progress,
    /// The exercises that were checked.
    pub entries: &'a [&'a Entry<'a>],
    /// Those that were checked in full, and pass.
    pub passed: &'a [&'a Entry<'a>],
}

impl Check<'_> {
    /// The results for the exercises that were checked alone, or pass for the first time. `compile` makes the program of
    /// an exercise that was not checked. A breach changes the `summary`, as a check that `stops` would report it.
    pub fn ungraded(
        &self,
        compile: impl Fn(&str) -> Option<PathBuf>,
        summary: &mut Summary,
        stops: bool,
    ) -> Vec<Ungraded> {
        let is_alone = self.entries.len() == 1;
        let is_new = |id: &str| !self.earlier.passed(id);
        let passed = || self.passed.iter().map(|entry| (entry, entry.wanted.exercise.id.as_str()));
        // This compiles a second program, which must not slow down each save of a register that is being tuned.
        let is_due =
            passed().any(|(_, id)| (id == CHECKER && (is_alone || is_new(id))) || (id == REGISTER && is_new(id)));
        let verdicts = is_due.then(|| self.verdicts(compile)).flatten();
        let verdicts = verdicts.and_then(|it| it.map_or_else(|breach| self.fail(breach, summary, stops), Some));
        let still_passes =
            |id: &str| summary.exercises().any(|result| result.id == id && result.status == ExerciseStatus::Passed);
        let measured = passed().filter(|(_, id)| (is_alone || is_new(id)) && still_passes(id));
        measured.filter_map(|(entry, _)| self.costs(entry)).chain(verdicts).collect()
    }

    /// Makes a breach a failure of its exercise. Returns what to show if the summary does not have that exercise.
    fn fail(&self, breach: Breach, summary: &mut Summary, stops: bool) -> Option<Ungraded> {
        let Breach { exercise: id, check, request, message } = breach;
        let found = FoundRuns::of(self.context, id);
        let notes = Vec::from_iter(found::record(&found, &[(check.to_owned(), Rerun::Ungraded(request))], &[]));
        let check = CheckResult::new(check, CheckStatus::Violated, message);
        let Some(entry) = self.entries.iter().find(|entry| entry.wanted.exercise.id == id) else {
            progress::update(&self.context.root, |progress| progress.refute(id, &check, found.source()));
            return Some(Ungraded::Failed { exercise: id });
        };
        LateFailure { id, text: entry.text(), check, notes }.refute(self.context, summary, stops);
        None
    }

    fn costs(&self, entry: &Entry<'_>) -> Option<Ungraded> {
        let Context { root, course, .. } = self.context;
        let (chapter, exercise) = course.exercise(&entry.wanted.exercise.id)?;
        let table = CostTable::load(root, &chapter.id, &exercise.id).ok()??;
        let response = ask(entry.program.as_ref()?, &exercise.id, course.budget, &Request::Costs)?;
        let Response::Costs(own) = response else { return None };
        Some(Ungraded::Costs { exercise: exercise.id.clone(), table, own })
    }

    fn verdicts(&self, compile: impl Fn(&str) -> Option<PathBuf>) -> Option<Result<Ungraded, Breach>> {
        let Context { root, course, .. } = self.context;
        let score = Score::of(course, self.earlier, &Sources::now(root, course));
        let program = |id: &str| {
            let is_it = |entry: &&&Entry<'_>| entry.wanted.exercise.id == id;
            match self.entries.iter().find(is_it) {
                Some(_) => self.passed.iter().find(is_it)?.program.clone(),
                None => score.exercise_passes(id).then(|| compile(id))?,
            }
        };
        let checker = program(CHECKER)?;
        let response = ask(&program(REGISTER)?, REGISTER, course.budget, &Request::Histories)?;
        if let Some(breach) = Breach::of((REGISTER, REGISTER_CHECK), Request::Histories, &response) {
            return Some(Err(breach));
        }
        let Response::Histories(own) = response else { return None };
        let recorded = recorded_histories(root, course)?;
        let drawn = RegisterHistory { operations: STALE_READ.to_vec(), is_linearizable: false };
        // The shortest comes first, because a failure shows the first history with a wrong verdict.
        let request = Request::Verdicts([&[drawn], &own[..], &recorded].concat());
        let response = ask(&checker, CHECKER, course.budget, &request)?;
        let right = Ungraded::Verdicts { own: own.len(), recorded: Tally::of(&recorded) };
        Some(Breach::of((CHECKER, CHECKER_CHECK), request, &response).map_or(Ok(right), Err))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_breach_fails_a_check_that_its_exercise_has() {
        let course = Context::load().unwrap().course;
        for (id, name) in [(REGISTER, REGISTER_CHECK), (CHECKER, CHECKER_CHECK)] {
            assert!(course.exercise(id).unwrap().1.checks.iter().any(|check| check.name == name), "{name}");
        }
    }
}
