//! The result of one exercise, without regard to the learner's stage: all its verdicts, or the gist.

use std::fmt::Write as _;

use course::Context;
use report::{CheckResult, CheckStatus, ExerciseResult, ExerciseStatus, StageResult, Style};
use system::{Paint, wrap};

use super::failure::{check_to_explain, failed_check, has_failed, lesson_line, with_failure};
use super::layout::{styled, wrapped};
use super::notes::{asides, causes};
use super::{Body, UNFINISHED, undecided};

/// How many lines of rustc's messages are shown in a run that did not ask for the exercise.
const COMPILER_LINES: usize = 60;

/// The heading of an exercise that passes, and if there is room for that, a line for each stage.
pub(super) fn stages_passed(paint: Paint, exercise: &ExerciseResult, lists_stages: bool) -> String {
    let line = |stage: &StageResult| format!("  {} {}\n", paint.good("✓"), stage.title);
    let stages: String = exercise.stages.iter().filter(|_| lists_stages).map(line).collect();
    let heading = format!(
        "{} {}",
        paint.strong(&format!("{}:", exercise.id)),
        paint.good(&format!("{} stages pass", exercise.stages.len()))
    );
    format!("{}{heading}\n{stages}{}", causes(paint, exercise), asides(paint, exercise))
}

/// Each promise of an exercise with its verdict, a sentence about each failure, and the shortest story with its lesson.
/// Promises often break for the same reason, and nobody reads a dozen stories at once.
pub fn details(context: &Context, exercise: &ExerciseResult) -> String {
    let lesson = check_to_explain(exercise).map(|check| lesson_line(context, &exercise.id, check));
    all_verdicts(context, exercise) + &lesson.unwrap_or_default()
}

/// The [`details`] without the lesson.
pub(super) fn all_verdicts(context: &Context, exercise: &ExerciseResult) -> String {
    let paint = context.paint;
    let mut out = verdict_list(paint, exercise);
    let first = check_to_explain(exercise);
    let other = |check: &&CheckResult| has_failed(check) && first.is_none_or(|first| first.name != check.name);
    let others: Vec<&CheckResult> = exercise.checks.iter().filter(other).collect();
    if let Some(one) = others.last() {
        let _ = writeln!(out, "\n{}", paint.strong("Besides the failure that is shown below:"));
        for (nth, check) in others.iter().enumerate() {
            let alike = |other: &&&CheckResult| other.message == check.message;
            if others[..nth].iter().any(|other| alike(&other)) {
                continue;
            }
            out.push('\n');
            for check in others[nth..].iter().filter(alike) {
                let _ = writeln!(out, "  {}{}", check.title(), check_state(paint, check));
            }
            out.push_str(&wrapped(paint, &undecided::explained(check).message, "    "));
        }
        let _ = writeln!(out, "\n  the whole story of one: cargo xtask check {}/{}", exercise.id, one.name);
        if let Some((folder, _)) = others.iter().find_map(|check| check.page.as_ref()?.rsplit_once('/')) {
            let _ = writeln!(out, "  a page for each story:  {folder}");
        }
    }
    with_failure(context, exercise, out).to_string()
}

/// What one can take in between two saves: each promise with its verdict, and one story.
pub fn at_a_glance(context: &Context, exercise: &ExerciseResult) -> Body {
    with_failure(context, exercise, verdict_list(context.paint, exercise))
}

/// Each promise with its verdict, or what rustc says.
fn verdict_list(paint: Paint, exercise: &ExerciseResult) -> String {
    if exercise.status == ExerciseStatus::DoesNotCompile {
        return format!("{}\n\n{}\n", heading(paint, exercise, "does not compile"), exercise.compiler.trim_end());
    }
    let mut out = format!("{}\n", paint.strong(&exercise.id));
    let lines = |check: &CheckResult| {
        let searched = check.holds() && !check.message.is_empty();
        let searched = searched.then(|| wrap::hanging(&check.message, "      ", "      ", paint.columns()));
        promise_line(paint, exercise, check) + &styled(paint, Style::Dim, &searched.unwrap_or_default())
    };
    out.extend(exercise.checks.iter().filter(|_| exercise.stages.is_empty()).map(lines));
    for stage in &exercise.stages {
        let checks: String =
            exercise.checks.iter().filter(|check| stage.checks.contains(&check.name)).map(lines).collect();
        if !checks.is_empty() {
            let _ =
                write!(out, " {}\n{checks}", paint.dim(&format!("{} ({}/{})", stage.title, exercise.id, stage.name)));
        }
    }
    out + &undecided::legend(paint, exercise.checks.iter(), check_to_explain(exercise))
}

/// A promise with its verdict. It gets no tick if its own check holds, but another check has seen it break.
fn promise_line(paint: Paint, exercise: &ExerciseResult, check: &CheckResult) -> String {
    if check.holds() && is_broken_elsewhere(exercise, check) {
        return format!("  {} {}{}\n", paint.fault("!"), check.title(), paint.fault("  broken in another check"));
    }
    format!("  {} {}{}\n", check_mark(paint, check), check.title(), check_state(paint, check))
}

/// Whether some check that does not hold has seen the promise of this one break.
fn is_broken_elsewhere(exercise: &ExerciseResult, check: &CheckResult) -> bool {
    exercise.checks.iter().any(|other| !other.holds() && other.promise() == check.name)
}

/// One failure and no list, for an exercise that nobody has asked for by name.
pub(super) fn in_brief(context: &Context, exercise: &ExerciseResult) -> String {
    let paint = context.paint;
    let mut out = String::new();
    if exercise.status == ExerciseStatus::DoesNotCompile {
        let _ = writeln!(out, "{}\n", heading(paint, exercise, "does not compile"));
        let lines: Vec<&str> = exercise.compiler.lines().collect();
        lines.iter().take(COMPILER_LINES).for_each(|line| out.extend([line, "\n"]));
        if lines.len() > COMPILER_LINES {
            let _ = writeln!(out, "… `cargo xtask check {}` shows the rest", exercise.id);
        }
    } else if let Some(check) = check_to_explain(exercise) {
        let _ = writeln!(out, "{}", failed_check(paint, &exercise.id, check).trim_end());
    } else {
        let _ = writeln!(out, "{} {UNFINISHED}", paint.strong(&format!("{}:", exercise.id)));
    }
    with_failure(context, exercise, out).to_string()
}

fn heading(paint: Paint, exercise: &ExerciseResult, what: &str) -> String {
    format!("{} {}", paint.strong(&format!("{}:", exercise.id)), paint.bad(what))
}

pub(super) fn check_mark(paint: Paint, check: &CheckResult) -> String {
    match check.status {
        CheckStatus::Holds => paint.good("✓"),
        CheckStatus::NotImplemented => paint.dim("·"),
        CheckStatus::Undecided => paint.fault("?"),
        _ => paint.bad("✗"),
    }
}

fn check_state(paint: Paint, check: &CheckResult) -> String {
    match check.status {
        CheckStatus::Holds => String::new(),
        CheckStatus::Violated => paint.bad("  broken"),
        CheckStatus::Undecided => paint.fault("  undecided"),
        CheckStatus::Panicked => paint.bad("  panicked"),
        CheckStatus::TimedOut => paint.bad("  timed out"),
        CheckStatus::Aborted => paint.bad("  aborted"),
        CheckStatus::NotImplemented => paint.dim("  not implemented"),
    }
}
