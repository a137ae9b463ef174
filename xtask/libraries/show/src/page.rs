//! Formats what `check` prints: the [plan](super::plan) of the results, the next step, and the score.

use course::Context;
use course::route::Route;
use course::syllabus::Followed;
use report::Summary;
use supervise::grade::Request;

use super::exercise::{all_verdicts, in_brief, stages_passed};
use super::failure::{check_to_explain, lesson_line};
use super::layout::wrapped;
use super::overview::{chapter_lines, exercise_lines};
use super::plan::{Detail, Form, Learner, Overview, Plan, Run};
use super::{MAX_LINES, Standing, deep, next, syllabus};

/// The lines that a stage's heading and the gaps around it take from the compiler's messages.
const FRAME_LINES: usize = 3;

/// The whole of what `check` prints; the last line is the score.
pub fn summary(context: &Context, request: &Request<'_>, summary: &Summary, standing: Option<&Standing>) -> String {
    let learner = standing.map(|standing| Learner::new(context, standing, None));
    of_run(&Run { context, request, summary, learner })
}

/// The [`summary`] for a learner who follows a syllabus.
pub fn summary_on_a_syllabus(
    context: &Context,
    request: &Request<'_>,
    summary: &Summary,
    standing: &Standing,
    followed: &Followed<'_>,
) -> String {
    of_run(&Run { context, request, summary, learner: Some(Learner::new(context, standing, Some(followed))) })
}

fn of_run(run: &Run<'_>) -> String {
    let Run { context, summary, .. } = *run;
    let focus = run.focus();
    let next_step = match &run.learner {
        None => String::new(),
        Some(learner) => match learner.now.followed() {
            Some(followed) => syllabus::next_lines(run, learner, followed, focus),
            None => next::Outlook::of(run, learner, focus).text(context, learner),
        },
    };
    let depth = if run.request.deep { deep::extent(summary) } else { String::new() };
    let foot = depth + &next_step + &score(context, summary, run.learner.as_ref().map(|learner| &learner.now));
    let Plan { overview, details } = run.plan(focus);
    let mut text = match overview {
        Overview::Exercises(results) => exercise_lines(context.paint, &results),
        Overview::Chapters => summary.chapters.iter().map(|it| chapter_lines(context, it)).collect::<String>() + "\n",
    };
    let above = if run.request.selection.explicit { 0 } else { text.lines().count() };
    let room = MAX_LINES.saturating_sub(above + FRAME_LINES + foot.lines().count());
    text.extend(details.iter().map(|detail| detail_text(context, detail, room) + "\n"));
    text + &foot
}

/// `room` is the number of lines for the compiler's messages.
fn detail_text(context: &Context, detail: &Detail<'_>, room: usize) -> String {
    let Detail { result, form, names_its_lesson } = detail;
    let lesson = match check_to_explain(result) {
        Some(check) if *names_its_lesson => lesson_line(context, &result.id, check),
        _ => String::new(),
    };
    match form {
        Form::Stage(view) if *names_its_lesson => {
            format!("{}\n{}{}\n", view.body(room), next::lesson(context, view), view.status())
        }
        Form::Stage(view) => view.body(room).to_string(),
        Form::StagesPassed { lists_stages } => stages_passed(context.paint, result, *lists_stages),
        Form::AllVerdicts => all_verdicts(context, result) + &lesson,
        Form::OneFailure => in_brief(context, result) + &lesson,
    }
}

/// The last line, `3 of 10 chapters passed`, after what it leaves out. Only the learner's own work has a route: for any
/// other code, it counts the chapters of this run.
pub(super) fn score(context: &Context, summary: &Summary, route: Option<&Route<'_>>) -> String {
    let passed = route.map_or(summary.chapters_passed, Route::chapters_passed);
    let line = format!("{passed} of {} chapters passed\n", summary.chapters_total);
    let edited = Vec::from_iter(route.into_iter().flat_map(Route::to_check_again).map(|(_, it)| it.id.as_str()));
    if edited.is_empty() {
        return line;
    }
    let left_out = format!("edited since the last check, so not counted until rechecked: {}", edited.join(", "));
    wrapped(context.paint, &left_out, "") + &line
}
