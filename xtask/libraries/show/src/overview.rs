//! A line for each exercise of a run.

use std::fmt::Write as _;

use course::{Context, Exercise};
use report::{ChapterResult, ExerciseResult, ExerciseStatus};
use system::{Paint, wrap};

use super::UNFINISHED;

/// A line for each of these exercises, and an empty line; or else nothing.
pub(super) fn exercise_lines(paint: Paint, exercises: &[&ExerciseResult]) -> String {
    let line = |it: &&ExerciseResult| format!("{} {}: {}\n", mark(paint, it), it.id, state(paint, it));
    let lines: String = exercises.iter().map(line).collect();
    if lines.is_empty() { lines } else { lines + "\n" }
}

/// The title of a chapter, and a table of its exercises.
pub(super) fn chapter_lines(context: &Context, chapter: &ChapterResult) -> String {
    let paint = context.paint;
    let title = format!("{} {}", chapter.id, chapter.title);
    if chapter.exercises.is_empty() {
        return format!("{}\n", paint.dim(&format!("{title}: not written yet")));
    }
    let mut out = format!("{}\n", paint.strong(&title));
    let wide = |text: fn(&ExerciseResult) -> &str| {
        chapter.exercises.iter().map(|exercise| text(exercise).chars().count()).max().unwrap_or(0)
    };
    let id_wide = wide(|exercise| &exercise.id);
    let title_wide = wide(|exercise| &exercise.title);
    let line = |exercise: &ExerciseResult, paint: Paint, with_title: bool| {
        let points = format!("{:>2}/{}", exercise.points.earned, exercise.points.possible);
        let title = if with_title { format!("{:title_wide$}  ", exercise.title) } else { String::new() };
        format!("  {} {:id_wide$}  {title}{points:>5}  {}", mark(paint, exercise), exercise.id, state(paint, exercise))
    };
    let fits =
        |exercise| paint.columns().is_none_or(|most| wrap::columns(&line(exercise, Paint::plain(), true)) <= most);
    let with_titles = chapter.exercises.iter().all(fits);
    for exercise in &chapter.exercises {
        let _ = writeln!(out, "{}", line(exercise, paint, with_titles));
    }
    out
}

fn mark(paint: Paint, exercise: &ExerciseResult) -> String {
    match exercise.status {
        _ if exercise.is_unfinished() => paint.fault("·"),
        ExerciseStatus::Passed => paint.good("✓"),
        ExerciseStatus::Failed => paint.bad("✗"),
        ExerciseStatus::NotStarted => paint.dim("·"),
        ExerciseStatus::DoesNotCompile => paint.bad("!"),
    }
}

/// The state in words, for readers without colours.
fn state(paint: Paint, exercise: &ExerciseResult) -> String {
    let kept = exercise.checks.iter().filter(|check| check.holds()).count();
    match exercise.status {
        ExerciseStatus::Passed if exercise.notes.is_empty() => paint.good("passed"),
        ExerciseStatus::Passed => {
            format!("{}, with a note: cargo xtask check {}", paint.good("passed"), exercise.id)
        }
        ExerciseStatus::Failed if exercise.stages.len() > 1 => {
            let passed = exercise.stages.iter().filter(|stage| stage.passed).count();
            paint.fault(&format!("{passed} of {} stages passed", exercise.stages.len()))
        }
        _ if exercise.is_unfinished() => paint.fault(UNFINISHED),
        ExerciseStatus::Failed => paint.bad(&format!("{kept} of {} promises kept", exercise.checks.len())),
        ExerciseStatus::NotStarted => paint.dim("not started"),
        ExerciseStatus::DoesNotCompile => paint.bad("does not compile"),
    }
}

/// How it went, in a line of `watch`.
pub fn status(paint: Paint, exercise: &Exercise, result: &ExerciseResult, took: &str) -> String {
    let total = exercise.checks.len();
    let kept = result.checks.iter().filter(|check| check.holds()).count();
    let took = paint.dim(&format!("({took})"));
    match result.status {
        _ if result.is_unfinished() => format!("{} {took}", paint.fault(UNFINISHED)),
        ExerciseStatus::Passed => {
            let promises = if total == 1 { "its promise holds" } else { "all its promises hold" };
            format!("{} {took}", paint.good(&format!("✓ {} passes: {promises}. Well done!", exercise.id)))
        }
        ExerciseStatus::Failed => format!("{} {took}", paint.bad(&format!("{kept} of {total} promises kept"))),
        ExerciseStatus::NotStarted => format!("not started yet {took}"),
        ExerciseStatus::DoesNotCompile => format!("{} {took}", paint.bad("does not compile")),
    }
}
