//! Which failure of an exercise is reported, and its [`Story`] with the lines around it.

use course::Context;
use course::progress::ShownFailure;
use course::stage::Subject;
use report::{CheckResult, CheckStatus, ExerciseResult, Summary};
use system::Paint;

use super::layout::labelled;
use super::notes::{asides, cause_notes, causes};
use super::story::{self, Story};
use super::{Body, guide};

/// What there is to tell about a promise that is not kept, with nothing shortened.
pub fn story(context: &Context, exercise: &ExerciseResult, check: &CheckResult) -> String {
    let id = &exercise.id;
    let check = &with_title(context, id, check);
    let story = Story { is_whole: true, ..Story::of(context, id, check, []) };
    format!("{}{}", story.body().below(&failed_check(context.paint, id, check)), lesson_line(context, id, check))
}

/// A result that comes straight from the harness, with the title that the course gives its check.
pub(super) fn with_title(context: &Context, id: &str, check: &CheckResult) -> CheckResult {
    let mut check = check.clone();
    if let Some((_, exercise)) = context.course.exercise(id) {
        exercise.add_titles(std::slice::from_mut(&mut check));
    }
    check
}

/// The line above a story that has no list of checks, and an empty line.
pub(super) fn failed_check(paint: Paint, id: &str, check: &CheckResult) -> String {
    let line = format!("{id}: the check “{}” does not pass", check.title());
    labelled(paint, "", 2, &line).replacen(&format!("{id}:"), &paint.strong(&format!("{id}:")), 1) + "\n"
}

/// An empty line, and the lesson of a failure: that of its promise's stage, or the whole one if any stage may be the cause.
pub(super) fn lesson_line(context: &Context, id: &str, check: &CheckResult) -> String {
    let Some((chapter, exercise)) = context.course.exercise(id) else { return String::new() };
    let stage = match exercise.subject_of(check) {
        Some(Subject::Own(stage) | Subject::Earlier(stage)) => Some(stage),
        Some(Subject::AnyUpTo(_)) | None => None,
    };
    format!("\n{} {}\n", context.paint.dim("lesson:"), guide::lesson(chapter, exercise, stage))
}

/// This text about an exercise, its notes, and the story that is worth telling, if there is one.
pub(super) fn with_failure(context: &Context, exercise: &ExerciseResult, text: String) -> Body {
    let text = text + &asides(context.paint, exercise);
    match check_to_explain(exercise) {
        Some(check) => Story::of(context, &exercise.id, check, cause_notes(exercise)).body().below(&(text + "\n")),
        None => Body::from(causes(context.paint, exercise) + &text),
    }
}

/// The promise whose story is worth telling. Of the promises that were seen to break, it is the one with the
/// shortest story, because often they all break for the same reason. Otherwise it is the first that isn't kept. A
/// promise without a verdict is often only a side effect of another broken one. Only the first stage that fails counts.
pub fn check_to_explain(exercise: &ExerciseResult) -> Option<&CheckResult> {
    // A panic is often caused by the bug that another promise is about.
    let length = |check: &&CheckResult| {
        let example = check.counterexample.as_ref();
        (example.map_or(u64::MAX, story::length), check.status == CheckStatus::Panicked)
    };
    let stage = exercise.stages.iter().find(|stage| !stage.passed);
    let is_at_hand = |check: &&CheckResult| stage.is_none_or(|stage| stage.checks.contains(&check.name));
    let open = || exercise.checks.iter().filter(is_at_hand).filter(|check| has_failed(check));
    let shortest = open().filter(|check| check.status != CheckStatus::Undecided).min_by_key(length);
    // If that story is about a promise whose own check has failed for the same reason, the one name fits both.
    let is_its_own =
        |check: &&CheckResult| shortest.is_some_and(|it| [&check.name, check.promise()] == [it.promise(); 2]);
    open().filter(|check| check.status == CheckStatus::Violated).find(is_its_own).or(shortest).or_else(|| open().next())
}

/// For each exercise, [the failure that is explained](check_to_explain), if it can be replayed.
pub fn failures_to_explain(summary: &Summary) -> Vec<ShownFailure<'_>> {
    let tokens = summary.exercises().filter_map(|it| Some((&it.id, check_to_explain(it)?.replay.as_ref()?)));
    tokens.map(|(exercise, token)| ShownFailure { exercise, token }).collect()
}

/// A `todo!()` is no failure.
pub(super) fn has_failed(check: &CheckResult) -> bool {
    !check.holds() && check.status != CheckStatus::NotImplemented
}
