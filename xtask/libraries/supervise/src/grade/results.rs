//! The last step: statuses, points and notes.

use std::fs::File;
use std::io::ErrorKind::NotFound;

use build::advice;
use course::progress::files_of;
use course::source::Unit;
use course::target::{Part, Wanted};
use course::{Check, Context, Staged, unwritten};
use report::{
    ChapterResult, CheckResult, CheckStatus, ExerciseResult, ExerciseStatus, Note, Points, StageResult, Summary,
};

use super::read::{Chapters, Entry};
use super::{blame, notes};
use crate::Outcome;

/// The results of these chapters, given an outcome for each of their entries that had a program.
pub(super) fn summary(context: &Context, chapters: &Chapters<'_>, outcomes: Vec<Option<Outcome>>) -> Summary {
    let mut outcomes = outcomes.into_iter();
    let mut results = Vec::new();
    for (part, entries) in chapters {
        let exercises = entries.iter().zip(outcomes.by_ref()).map(|(entry, outcome)| {
            let mut result = result(entry, outcome);
            result.notes.extend((entry.is_isolated && entry.program.is_some()).then(|| ISOLATED.into()));
            result.notes.extend(entry.warnings.clone());
            result
        });
        results.push(chapter_result(part, exercises.collect()));
    }
    Summary::new(results, context.course.chapters.len())
}

fn result(entry: &Entry<'_>, outcome: Option<Outcome>) -> ExerciseResult {
    let wanted = entry.wanted;
    let text = entry.text();
    match outcome {
        Some(outcome) => result_with_checks(wanted, text, entry.begun, outcome),
        None if entry.untouched => {
            let check = |name: &&str| CheckResult::new(*name, CheckStatus::NotImplemented, UNTOUCHED);
            let mut checks: Vec<CheckResult> = wanted.checks.iter().map(check).collect();
            wanted.exercise.add_titles(&mut checks);
            let layers = entry.unwritten_layers.join("` and `");
            let note = format!("This exercise begins when you have written `{layers}`, with no todo!() left.");
            let notes = Vec::from_iter((!layers.is_empty()).then_some(note.into()));
            ExerciseResult {
                status: ExerciseStatus::NotStarted,
                checks,
                notes,
                ..result_without_checks(wanted, "", "")
            }
        }
        None => ExerciseResult {
            is_unreadable: !entry.compiler.is_empty() && has_unreadable_file(entry),
            ..result_without_checks(wanted, text, &entry.compiler)
        },
    }
}

/// A file that is missing, or has the wrong encoding, is for the learner to mend, so it does not count.
fn has_unreadable_file(entry: &Entry<'_>) -> bool {
    let files = |unit: &Unit| {
        let modules = unit.folder.parent().map(|above| files_of(above, &unit.name)).unwrap_or_default();
        [unit.file.clone()].into_iter().chain(modules)
    };
    entry.units.iter().flat_map(files).any(|file| File::open(file).is_err_and(|error| error.kind() != NotFound))
}

/// The result of an exercise that does not compile, with rustc's messages.
pub fn result_without_checks(wanted: &Wanted<'_>, text: &str, compiler: &str) -> ExerciseResult {
    let missing_type = advice::missing_type_note(compiler, text, &wanted.exercise.types);
    ExerciseResult {
        id: wanted.exercise.id.clone(),
        title: wanted.exercise.title.clone(),
        status: ExerciseStatus::DoesNotCompile,
        points: Points { earned: 0, possible: wanted.checks.iter().map(|name| worth(wanted, name)).sum() },
        checks: Vec::new(),
        stages: stages(wanted, &[]),
        compiler: compiler.to_owned(),
        is_unreadable: false,
        notes: missing_type.into_iter().chain(advice::notes(compiler, text)).map(Note::from).collect(),
    }
}

/// The result of an exercise whose checks have run. `begun` says whether `text` is more than the stub.
pub fn result_with_checks(wanted: &Wanted<'_>, text: &str, begun: bool, mut outcome: Outcome) -> ExerciseResult {
    if let Some(layers) = &wanted.exercise.layers {
        // If the machine has failed, an undecided check says nothing about the learner's code.
        let is_about_the_code =
            |check: &&mut CheckResult| outcome.fault.is_none() || check.status != CheckStatus::Undecided;
        outcome.checks.iter_mut().filter(is_about_the_code).for_each(|check| blame::name_both_layers(layers, check));
    }
    wanted.exercise.add_titles(&mut outcome.checks);
    notes::name_causes_of_nondeterminism(text, &mut outcome.checks);
    let mut result = result_without_checks(wanted, text, "");
    result.status = if begun { ExerciseStatus::of(&outcome.checks) } else { ExerciseStatus::NotStarted };
    if result.status == ExerciseStatus::Failed {
        result.notes.extend(unwritten::note(text, &outcome.checks));
    }
    // A call that has done no harm in any run is not worth a note, unless it makes every check wait.
    if result.status == ExerciseStatus::Failed || scan::blocks(text) {
        result.notes.extend(scan::notes(text).into_iter().map(Note::from));
    }
    result.points.earned =
        outcome.checks.iter().filter(|check| check.holds()).map(|check| worth(wanted, &check.name)).sum();
    result.stages = stages(wanted, &outcome.checks);
    result.checks = outcome.checks;
    result.notes.extend(outcome.notes);
    result.notes.extend(outcome.slow_run.map(|run| run.note().into()));
    result
}

/// The stages of which a check is wanted, given the results so far.
pub fn stages(wanted: &Wanted<'_>, results: &[CheckResult]) -> Vec<StageResult> {
    let holds = |check: &&Check| results.iter().any(|result| result.name == check.name && result.holds());
    let result = |stage: Staged<'_>| StageResult {
        name: stage.stage.name.clone(),
        title: stage.stage.title.clone(),
        passed: stage.checks().all(|check| holds(&check)),
        points: Points {
            earned: stage.checks().filter(holds).map(|check| check.points).sum(),
            possible: stage.points(),
        },
        checks: stage.checks().map(|check| check.name.clone()).collect(),
    };
    let is_wanted = |stage: &Staged<'_>| stage.checks().any(|check| wanted.checks.contains(&check.name.as_str()));
    wanted.exercise.staged().filter(is_wanted).map(result).collect()
}

fn worth(wanted: &Wanted<'_>, name: &str) -> u32 {
    wanted.exercise.check(name).map_or(0, |check| check.points)
}

const ISOLATED: &str = "your code has a `static` that changes, so each node or object runs in a process of its own, as \
                        in a real system. That is much slower, and a failure can't show states or lines of code. A \
                        field of your own type avoids that.";

const UNTOUCHED: &str = "not begun: the file is still unchanged";

fn chapter_result(part: &Part<'_>, exercises: Vec<ExerciseResult>) -> ChapterResult {
    let is_whole = |id: &str| part.exercises.iter().any(|wanted| wanted.exercise.id == id && wanted.is_whole());
    let has_passed = |id: &str| exercises.iter().any(|one| one.id == id && one.status == ExerciseStatus::Passed);
    ChapterResult {
        id: part.chapter.id.clone(),
        title: part.chapter.title.clone(),
        passed: part.chapter.passes(|id| is_whole(id) && has_passed(id)),
        exercises,
    }
}

#[cfg(test)]
mod tests {
    use course::samples::staged;

    use super::*;

    #[test]
    fn a_call_that_leaves_the_simulation_gets_a_note_only_if_it_may_explain_something() {
        let exercise = staged();
        let wanted =
            Wanted { exercise: &exercise, checks: exercise.checks.iter().map(|it| it.name.as_str()).collect() };
        let notes = |text, status| {
            let checks = wanted.checks.iter().map(|name| CheckResult::new(*name, status, "")).collect();
            result_with_checks(&wanted, text, true, Outcome { checks, ..Outcome::default() }).notes.len()
        };
        let statuses = [CheckStatus::Holds, CheckStatus::Violated, CheckStatus::Undecided];
        assert_eq!(statuses.map(|status| notes("fn f() { std::time::Instant::now(); }", status)), [0, 1, 1]);
        assert_eq!(statuses.map(|status| notes("fn f() { std::thread::sleep(d); }", status)), [1, 1, 1]);
        assert_eq!(statuses.map(|status| notes("fn f(map: HashMap<u8, u8>) { map.keys(); }", status)), [0, 0, 0]);
    }
}
