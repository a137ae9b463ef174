//! Results and lessons, as a person reads them.
//!
//! A run answers two questions: where do I stand, and what do I do next. So it tells one story, the shortest.
//! A learner who names an exercise without stages also gets a sentence about each other broken promise.
//!
//! - `stage`: the stage at hand; `story`: the report of one failure, which ends with its `verdict`; `next`: the way on.
//! - [`viewport`]: which rows of a result a screen shows; `size`: whether a story fits one; [`bar`]: the progress bar.
//! - [`deep`]: the deep check after a pass; [`syllabus`]: the way on for a learner who follows one.
//! - [`guide`]: what to read before an exercise, and what is said after a chapter; [`ending`]: after the last one.
//! - `no_verdict`: code that was not judged; `undecided`: what that verdict means;
//!   [`ungraded`]: what a pass shows for no points.
//! - [`typeset`]: the pages of the lessons; `help`: those of the commands that are programs of their own.

use std::fmt::Write as _;

use report::text::sentence;
use report::{ChapterResult, CheckResult, CheckStatus, ExerciseResult, ExerciseStatus, StageResult, Style, Summary};

use crate::course::Exercise;
pub use crate::course::progress::Standing;
use crate::course::stage::Subject;
use crate::supervise::grade::notes::NoteKind;
use crate::supervise::grade::{PIPE_COLUMNS, Request};
use crate::system::wrap;
use crate::{Context, Paint};

pub mod bar;
pub mod deep;
pub mod ending;
pub mod guide;
pub(crate) mod help;
mod next;
pub(crate) mod no_verdict;
mod size;
mod stage;
mod story;
pub mod syllabus;
pub mod typeset;
mod undecided;
pub mod ungraded;
mod verdict;
pub mod viewport;

pub(crate) use next::edit;
pub use size::{MAX_STEPS, Measured};
pub use stage::StageView;
use story::Story;
use typeset::render;
use verdict::Verdict;
pub use viewport::Body;

#[doc(hidden)]
pub use crate::compat::in_show::*;

/// How many lines a story should have at most. What else `check` says about a stage comes on top of that.
pub const MAX_LINES: usize = 50;

/// How many lines of rustc's messages are shown in a run that did not ask for the exercise.
const COMPILER_LINES: usize = 60;

/// The state of an exercise that is partly written, while every check still reaches a `todo!()`.
pub const UNFINISHED: &str = "begun, but not finished";

/// The whole of what `check` prints; the last line is the score.
pub fn summary(context: &Context, request: &Request<'_>, summary: &Summary, standing: Option<&Standing>) -> String {
    let focus = next::focus(context, request, summary, standing);
    let foot = next::lines(context, request, summary, focus, standing) + &score(context, summary, standing);
    results(context, request, summary, standing, focus, &|_| false, &foot) + &foot
}

/// What stands above the `foot`. A result that `ends_here` is shown without the stage after it.
fn results(
    context: &Context,
    request: &Request<'_>,
    summary: &Summary,
    standing: Option<&Standing>,
    focus: Option<&ExerciseResult>,
    ends_here: &dyn Fn(&ExerciseResult) -> bool,
    foot: &str,
) -> String {
    let view = |exercise| {
        let has_view = request.stops && is_of_stages(request, exercise) && !ends_here(exercise);
        StageView::of(context, exercise, standing).filter(|_| has_view)
    };
    let is_alone = summary.exercises().count() == 1;
    let mut out = match standing {
        _ if is_alone && (focus.and_then(view).is_some() || summary.exercises().all(ends_here)) => String::new(),
        Some(_) if request.stops && !request.selection.explicit => others(context, summary, focus),
        _ => summary.chapters.iter().map(|chapter| chapter_lines(context, chapter)).collect::<String>() + "\n",
    };
    let is_begun = |exercise: &&ExerciseResult| exercise.status != ExerciseStatus::NotStarted;
    let told: Vec<&ExerciseResult> = if request.selection.explicit {
        summary.exercises().filter(|it| is_alone || is_begun(it)).collect()
    } else {
        focus.filter(is_begun).into_iter().collect()
    };
    let room = MAX_LINES
        .saturating_sub(foot.lines().count() + 3 + if request.selection.explicit { 0 } else { out.lines().count() });
    for exercise in told {
        // The foot has the lesson and the stage of the exercise that the learner is to work on.
        let is_advised = standing.is_some() && focus.is_some_and(|focus| focus.id == exercise.id);
        let lesson =
            || check_to_explain(exercise).filter(|_| !is_advised).map(|it| lesson_line(context, &exercise.id, it));
        out += &match view(exercise) {
            Some(view) if is_advised => view.body(room).to_string(),
            Some(view) => format!("{}\n{}{}\n", view.body(room), next::lessons(context, &view), view.status()),
            None if request.stops && passes_in_stages(exercise) => {
                let has_costs = standing.is_some_and(|it| ungraded::has_costs(&it.ungraded, &exercise.id));
                stages_passed(context.paint, exercise, !has_costs)
            }
            None if request.selection.explicit => all_verdicts(context, exercise) + &lesson().unwrap_or_default(),
            None => first_story(context, exercise) + &lesson().unwrap_or_default(),
        };
        out.push('\n');
    }
    out
}

/// Whether whole stages of this exercise were asked for, and not just some promises.
fn is_of_stages(request: &Request<'_>, result: &ExerciseResult) -> bool {
    let wanted =
        request.selection.chapters.iter().flat_map(|part| &part.exercises).find(|it| it.exercise.id == result.id);
    let asked: usize = result.stages.iter().map(|stage| stage.checks.len()).sum();
    wanted.is_some_and(|wanted| wanted.checks.len() == asked)
}

fn passes_in_stages(exercise: &ExerciseResult) -> bool {
    exercise.stages.len() > 1 && exercise.stages.iter().all(|stage| stage.passed)
}

/// The heading of an exercise that passes, and if there is room for that, a line for each stage.
fn stages_passed(paint: Paint, exercise: &ExerciseResult, lists_stages: bool) -> String {
    let line = |stage: &StageResult| format!("  {} {}\n", paint.good("✓"), stage.title);
    let stages: String = exercise.stages.iter().filter(|_| lists_stages).map(line).collect();
    let heading = format!(
        "{} {}",
        paint.strong(&format!("{}:", exercise.id)),
        paint.good(&format!("{} stages pass", exercise.stages.len()))
    );
    format!("{}{heading}\n{stages}{}", causes(paint, exercise), asides(paint, exercise))
}

/// A line for each exercise of the course that needs a look, besides the one that is told.
fn others(context: &Context, summary: &Summary, told: Option<&ExerciseResult>) -> String {
    let is_open = |it: &&ExerciseResult| match it.status {
        ExerciseStatus::NotStarted => false,
        ExerciseStatus::Passed => !it.notes.is_empty(),
        _ => told.is_none_or(|told| told.id != it.id),
    };
    let paint = context.paint;
    let line = |it: &ExerciseResult| format!("{} {}: {}\n", mark(paint, it), it.id, state(paint, it));
    let lines: String = summary.exercises().filter(is_open).map(line).collect();
    if lines.is_empty() { lines } else { lines + "\n" }
}

/// The last line, `3 of 10 chapters passed`, after what it leaves out. Only the learner's own work has stored results:
/// for any other code, it counts the chapters of this run.
fn score(context: &Context, summary: &Summary, standing: Option<&Standing>) -> String {
    let passed = standing.map_or(summary.chapters_passed, |standing| standing.score.chapters_passed);
    let changed = standing.map(|standing| standing.score.changed.join(", ")).filter(|ids| !ids.is_empty());
    let left_out = changed.map(|ids| {
        wrapped(context.paint, &format!("edited since the last check, so not counted until rechecked: {ids}"), "")
    });
    format!("{}{passed} of {} chapters passed\n", left_out.unwrap_or_default(), summary.chapters_total)
}

fn chapter_lines(context: &Context, chapter: &ChapterResult) -> String {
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

/// What there is to tell about a promise that is not kept, with nothing shortened.
pub fn story(context: &Context, exercise: &ExerciseResult, check: &CheckResult) -> String {
    let id = &exercise.id;
    let story = Story { is_whole: true, ..story_of(context, id, check, []) };
    format!("{}{}", story.body().below(&failed_check(context.paint, id, check)), lesson_line(context, id, check))
}

/// The story of a check of the exercise `id`, for a reader whose stage is not known.
fn story_of<'a, 'n>(
    context: &'a Context,
    id: &'a str,
    check: &'a CheckResult,
    notes: impl IntoIterator<Item = &'n str>,
) -> Story<'a> {
    let exercise = context.course.exercise(id).map(|(_, exercise)| exercise);
    let mut verdict = Verdict::of_failure(context.paint, exercise, check, None);
    notes.into_iter().for_each(|note| verdict.add_note(context.paint, note));
    Story { context, id, check, verdict, is_whole: false }
}

/// The line above a story that has no list of checks, and an empty line.
fn failed_check(paint: Paint, id: &str, check: &CheckResult) -> String {
    let line = format!("{id}: the check “{}” does not pass", sentence(&check.name));
    labelled(paint, "", 2, &line).replacen(&format!("{id}:"), &paint.strong(&format!("{id}:")), 1) + "\n"
}

/// An empty line, and the lesson of a failure: that of its promise's stage, or the whole one if any stage may be the cause.
fn lesson_line(context: &Context, id: &str, check: &CheckResult) -> String {
    let Some((chapter, exercise)) = context.course.exercise(id) else { return String::new() };
    let stage = match exercise.subject_of(check) {
        Some(Subject::Own(stage) | Subject::Earlier(stage)) => Some(stage),
        Some(Subject::AnyUpTo(_)) | None => None,
    };
    format!("\n{} {}\n", context.paint.dim("lesson:"), next::lesson(chapter, exercise, stage))
}

/// Each promise of an exercise with its verdict, a sentence about each failure, and the shortest story with its lesson.
/// Promises often break for the same reason, and nobody reads a dozen stories at once.
pub fn details(context: &Context, exercise: &ExerciseResult) -> String {
    let lesson = check_to_explain(exercise).map(|check| lesson_line(context, &exercise.id, check));
    all_verdicts(context, exercise) + &lesson.unwrap_or_default()
}

/// The [`details`] without the lesson.
fn all_verdicts(context: &Context, exercise: &ExerciseResult) -> String {
    let paint = context.paint;
    let mut out = opening(paint, exercise);
    let first = check_to_explain(exercise);
    let other = |check: &&CheckResult| needs_story(check) && first.is_none_or(|first| first.name != check.name);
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
                let _ = writeln!(out, "  {}{}", sentence(&check.name), check_state(paint, check));
            }
            out.push_str(&wrapped(paint, &undecided::explained(check).message, "    "));
        }
        let _ = writeln!(out, "\n  the whole story of one: cargo xtask check {}/{}", exercise.id, one.name);
        if let Some((folder, _)) = others.iter().find_map(|check| check.page.as_ref()?.rsplit_once('/')) {
            let _ = writeln!(out, "  a page for each story:  {folder}");
        }
    }
    with_story(context, exercise, out).to_string()
}

/// This text about an exercise, its notes, and the story that is worth telling, if there is one.
fn with_story(context: &Context, exercise: &ExerciseResult, text: String) -> Body {
    let text = text + &asides(context.paint, exercise);
    match check_to_explain(exercise) {
        Some(check) => story_of(context, &exercise.id, check, cause_notes(exercise)).body().below(&(text + "\n")),
        None => Body::from(causes(context.paint, exercise) + &text),
    }
}

/// The promise whose story is worth telling. Of the promises that were seen to break, it is the one with the
/// shortest story, because often they all break for the same reason. Otherwise it is the first that isn't kept. A
/// promise without a verdict is often only a side effect of another broken one. Only the first stage that fails counts.
fn check_to_explain(exercise: &ExerciseResult) -> Option<&CheckResult> {
    // A panic is often caused by the bug that another promise is about.
    let length = |check: &&CheckResult| {
        let example = check.counterexample.as_ref();
        (example.map_or(u64::MAX, story::length), check.status == CheckStatus::Panicked)
    };
    let stage = exercise.stages.iter().find(|stage| !stage.passed);
    let is_at_hand = |check: &&CheckResult| stage.is_none_or(|stage| stage.checks.contains(&check.name));
    let open = || exercise.checks.iter().filter(is_at_hand).filter(|check| needs_story(check));
    open().filter(|check| check.status != CheckStatus::Undecided).min_by_key(length).or_else(|| open().next())
}

/// What to tell a learner who has solved an exercise that is a milestone, and an empty line; or else nothing.
pub fn milestone(context: &Context, exercise: &Exercise) -> String {
    if exercise.solved.is_empty() { String::new() } else { wrapped(context.paint, &exercise.solved, "") + "\n" }
}

/// What one can take in between two saves: each promise with its verdict, and one story.
pub fn story_and_verdicts(context: &Context, exercise: &ExerciseResult) -> Body {
    with_story(context, exercise, opening(context.paint, exercise))
}

/// Each promise with its verdict, or what rustc says.
fn opening(paint: Paint, exercise: &ExerciseResult) -> String {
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
        return format!(
            "  {} {}{}\n",
            paint.fault("!"),
            sentence(&check.name),
            paint.fault("  broken in another check")
        );
    }
    format!("  {} {}{}\n", check_mark(paint, check), sentence(&check.name), check_state(paint, check))
}

/// Whether some check that does not hold has seen the promise of this one break.
fn is_broken_elsewhere(exercise: &ExerciseResult, check: &CheckResult) -> bool {
    exercise.checks.iter().any(|other| !other.holds() && other.promise() == check.name)
}

/// The one story that is told where nobody asked for the exercise.
fn first_story(context: &Context, exercise: &ExerciseResult) -> String {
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
    with_story(context, exercise, out).to_string()
}

fn heading(paint: Paint, exercise: &ExerciseResult, what: &str) -> String {
    format!("{} {}", paint.strong(&format!("{}:", exercise.id)), paint.bad(what))
}

fn check_mark(paint: Paint, check: &CheckResult) -> String {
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

/// A `todo!()` needs no story.
fn needs_story(check: &CheckResult) -> bool {
    !check.holds() && check.status != CheckStatus::NotImplemented
}

/// A remark that changes no verdict.
pub fn note(paint: Paint, note: &str) -> String {
    wrapped(paint, &format!("{} {note}", paint.fault("note:")), "  ")
}

/// Whether a note only lists what any half-written code has. All others may name the cause of a failure.
fn is_aside(note: &str) -> bool {
    matches!(NoteKind::of(note), NoteKind::Unwritten | NoteKind::Warnings)
}

/// The notes that may name the cause of a failure. They belong to its verdict.
fn cause_notes(exercise: &ExerciseResult) -> impl Iterator<Item = &str> {
    exercise.notes.iter().map(String::as_str).filter(|note| !is_aside(note))
}

/// The [`cause_notes`] of a result without a story.
fn causes(paint: Paint, exercise: &ExerciseResult) -> String {
    cause_notes(exercise).map(|it| note(paint, it) + "\n").collect()
}

/// The other notes.
fn asides(paint: Paint, exercise: &ExerciseResult) -> String {
    exercise.notes.iter().filter(|it| is_aside(it)).map(|it| format!("\n{}", note(paint, it))).collect()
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

/// Each line in that style, after its indentation.
fn styled(paint: Paint, style: Style, lines: &str) -> String {
    let line = |line: &str| {
        let (indent, text) = line.split_at(line.len() - line.trim_start().len());
        format!("{indent}{}\n", paint.style(style, text))
    };
    lines.lines().map(line).collect()
}

/// A value after its label. Its further lines begin below its first, and one that is wrapped `hanging` columns further right.
fn labelled(paint: Paint, label: &str, hanging: usize, value: &str) -> String {
    let indent = " ".repeat(wrap::columns(label));
    let further = " ".repeat(indent.len() + hanging);
    let width = paint.columns().or(Some(PIPE_COLUMNS));
    let lines: String = value.lines().map(|line| wrap::hanging(line, &indent, &further, width)).collect();
    let rest = lines.strip_prefix(&indent).unwrap_or("\n");
    if label.trim().is_empty() { format!("{label}{rest}") } else { paint.dim(label) + rest }
}

/// Markdown at the width of the terminal, indented.
fn prose(paint: Paint, markdown: &str) -> String {
    let page = render::render(markdown, paint.columns().map_or(80, |columns| columns.min(100)) - 2);
    let text = render::ansi(&page.lines, paint.is_colour());
    text.trim_end().lines().map(|line| format!("  {line}").trim_end().to_owned() + "\n").collect()
}

/// Prose at the width of the terminal, after `indent`.
fn wrapped(paint: Paint, text: &str, indent: &str) -> String {
    wrap::paragraphs(text, indent, paint.columns().map_or(80, |columns| columns.min(100)))
}

#[cfg(test)]
mod tests;
