//! What `check`, `watch` and `syllabus` say to a learner who follows a syllabus.

use course::Context;
use course::progress::{Progress, Sources};
use course::route::{Next, Reason, Route};
use course::syllabus::{Followed, Position, Reading, Task};
use report::{ExerciseResult, Summary};
use supervise::grade::Request;

use super::guide::{self, Pointer, milestone, paragraph};
use super::plan::{Learner, Run, is_begun};
use super::{deep, ending, next, question, ungraded};

/// What stands between the results and the score.
pub(super) fn next_lines<'a>(
    run: &Run<'a>,
    learner: &Learner<'a>,
    followed: &Followed<'_>,
    focus: Option<&'a ExerciseResult>,
) -> String {
    let Run { context, request, summary, .. } = *run;
    let progress = learner.now.progress();
    let next = learner.now.next();
    let is_next = |result: &ExerciseResult| next.is_some_and(|next| next.exercise.id == result.id);
    let step = match focus.filter(|result| is_begun(result) || !is_next(result)) {
        Some(result) => advice(run, learner, followed, result),
        None if is_new(followed, progress) => beginning(context, followed, progress),
        // Whoever checks an earlier exercise again has seen the ending.
        None if next.is_none() && request.selection.explicit && !is_ending(followed, summary, learner) => String::new(),
        None => {
            deep_check_suggestion(request, followed, learner)
                + &last_success(context, followed, &learner.now)
                + &next_step(context, followed, &learner.now)
        }
    };
    let is_news = |task: &Task<'_>| {
        let is_checked = summary.exercises().any(|result| result.id == task.exercise.id);
        is_checked && (request.selection.explicit || !task.is_done(learner.before.progress()))
    };
    let ungraded = ungraded::text(context.paint, &learner.standing.ungraded);
    let asked = next::exercise_for_a_question(run, learner);
    let question = asked.map(|id| question::after_a_pass(context, id)).unwrap_or_default();
    let early_end = early_end(context, followed, progress, is_news);
    let gap = if focus.is_some_and(is_begun) { "" } else { "\n" };
    format!("{ungraded}{question}{early_end}{step}{gap}{}\n", how_far(followed, progress))
}

/// What to do about a result that is open. If the check has entered a chapter, its opening comes first.
fn advice<'a>(run: &Run<'a>, learner: &Learner<'_>, followed: &Followed<'_>, result: &'a ExerciseResult) -> String {
    let context = run.context;
    let guide = &followed.syllabus.guide;
    let before = match context.course.exercise(&result.id) {
        Some((chapter, exercise)) if guide.has_chapters() => {
            guide.before(&context.root, chapter, exercise, learner.before.progress())
        }
        _ => Vec::new(),
    };
    next::advice(context, result, run.stage_view(result), &before)
}

/// Whether a check has finished the syllabus, or is about its last exercise.
fn is_ending(followed: &Followed<'_>, summary: &Summary, learner: &Learner<'_>) -> bool {
    let last = followed.previous(learner.now.progress()).map(|position| &position.task.exercise.id);
    learner.before.next().is_some() || summary.exercises().any(|result| Some(&result.id) == last)
}

/// What a learner who has just chosen a syllabus, or asks for it, is to do.
pub fn way_on(context: &Context, followed: &Followed<'_>, progress: &Progress) -> String {
    let route = Route::new(&context.course, Some(followed), progress, &Sources::now(&context.root, &context.course));
    let progress = route.progress();
    let step = match is_new(followed, progress) {
        true => beginning(context, followed, progress),
        false => last_success(context, followed, &route) + &next_step(context, followed, &route),
    };
    format!("{step}\n{}\n", how_far(followed, progress))
}

/// The status line and the text of `watch` for a result that [completes a task](Followed::completes_a_task).
pub fn in_watch(
    context: &Context,
    followed: &Followed<'_>,
    progress: &Progress,
    result: &ExerciseResult,
) -> (String, String) {
    let paint = context.paint;
    let route = Route::new(&context.course, Some(followed), progress, &Sources::now(&context.root, &context.course));
    let progress = route.progress();
    let tasks = followed.tasks_of(&result.id);
    let done = tasks.into_iter().rfind(|task| task.is_done(progress));
    let status = paint.good(&format!("{} Well done!", done.map(success).unwrap_or_default()));
    // The key shows the chapter of the exercise on the screen, which need not be the one that was finished last.
    let is_on_screen = just_finished(followed, progress).is_some_and(|task| task.exercise.id == result.id);
    let pointer = if is_on_screen { Pointer::Key } else { Pointer::Command };
    let text = match route.next() {
        Some(Next { reason: Reason::Task(next), .. }) => format!(
            "{}{}{}   {}: {}{}\n",
            early_end(context, followed, progress, |task| task.exercise.id == result.id),
            bridge(context, followed, &route, pointer),
            paint.dim("next:"),
            next.week.label(),
            next.task.exercise.id,
            next.task.part(),
        ),
        Some(Next { exercise, .. }) => {
            format!("{}   {}, to check your edit\n", paint.dim("next:"), exercise.id)
        }
        None => end(context, followed, &route),
    };
    (status, text + &super::notes_of_a_pass(paint, result))
}

/// `The short way: step 2 of 6; 3 of 21 stages passed`.
pub fn how_far(followed: &Followed<'_>, progress: &Progress) -> String {
    let (passed, all) = followed.stage_counts(progress);
    let week = week_of(followed, progress).map(|week| format!("{week}; ")).unwrap_or_default();
    format!("{}: {week}{passed} of {all} stages passed", followed.syllabus.title)
}

/// `step 2 of 6`; none once all is done.
pub(super) fn week_of(followed: &Followed<'_>, progress: &Progress) -> Option<String> {
    let last = followed.syllabus.weeks.last()?;
    Some(format!("{} of {}", followed.next(progress)?.week.label(), last.number))
}

fn is_new(followed: &Followed<'_>, progress: &Progress) -> bool {
    let is_untouched = |position: &Position<'_, '_>| !position.task.is_begun(progress);
    followed.next(progress).is_some() && followed.positions().iter().all(is_untouched)
}

fn beginning(context: &Context, followed: &Followed<'_>, progress: &Progress) -> String {
    let Some(first) = followed.next(progress) else { return String::new() };
    let opening = paragraph(context, &followed.syllabus.guide.opening);
    let before = before(context, followed, first, progress);
    let steps = next::first_steps(context, first.task.exercise, &before, lesson(followed, first, progress));
    format!("{opening}Begin with {}{}:\n\n{steps}", first.task.exercise.id, first.task.part())
}

/// `✓ raft passes.`, or `✓ raft passes up to stage 2, which is all the syllabus needs for now.`
fn success(task: &Task<'_>) -> String {
    let id = &task.exercise.id;
    match task.last_stage().filter(|last| last.next().is_some()) {
        Some(last) => format!("✓ {id} passes up to stage {}, which is all the syllabus needs for now.", last.number),
        None => format!("✓ {id} passes."),
    }
}

/// The task that has been finished, as long as the next one is not begun.
fn just_finished<'s, 'c>(followed: &'s Followed<'c>, progress: &Progress) -> Option<&'s Task<'c>> {
    let is_between = followed.next(progress).is_none_or(|next| !next.task.is_begun(progress));
    followed.previous(progress).filter(|_| is_between).map(|position| position.task)
}

fn last_success(context: &Context, followed: &Followed<'_>, route: &Route<'_>) -> String {
    let line = |task| format!("{}\n\n", context.paint.good(&success(task)));
    just_finished(followed, route.progress()).map(line).unwrap_or_default()
        + &bridge(context, followed, route, Pointer::Command)
}

/// Why the next exercise follows from the one that has been finished, and what has been achieved if that ends a chapter.
fn bridge(context: &Context, followed: &Followed<'_>, route: &Route<'_>, pointer: Pointer) -> String {
    let progress = route.progress();
    let Some(Task { chapter, exercise, .. }) = just_finished(followed, progress) else { return String::new() };
    let guide = &followed.syllabus.guide;
    let mut told = match guide.after.get(&exercise.id) {
        Some(sentence) => paragraph(context, sentence),
        None if progress.passed(&exercise.id) && followed.next(progress).is_some() => milestone(context, exercise),
        None => String::new(),
    };
    if guide::completes_chapter(guide, (chapter, exercise), route) {
        told += &guide::after_chapter(context, guide, chapter, progress, pointer);
    }
    told
}

fn deep_check_suggestion(request: &Request<'_>, followed: &Followed<'_>, learner: &Learner<'_>) -> String {
    match just_finished(followed, learner.now.progress()) {
        Some(task) if !task.is_done(learner.before.progress()) && !request.deep => {
            deep::suggestion(&task.exercise.id) + "\n"
        }
        _ => String::new(),
    }
}

fn next_step(context: &Context, followed: &Followed<'_>, route: &Route<'_>) -> String {
    let Some(next) = route.next() else { return end(context, followed, route) };
    let before = followed.syllabus.guide.before(&context.root, next.chapter, next.exercise, route.progress());
    next::step_to(context, route, next, &before)
}

/// What to read before the lesson of a task.
fn before(context: &Context, followed: &Followed<'_>, position: Position<'_, '_>, progress: &Progress) -> Vec<Reading> {
    followed.syllabus.guide.before(&context.root, position.task.chapter, position.task.exercise, progress)
}

/// The command that shows the lesson of a task's next stage.
fn lesson(followed: &Followed<'_>, position: Position<'_, '_>, progress: &Progress) -> String {
    let Task { chapter, exercise, .. } = position.task;
    guide::lesson(chapter, exercise, followed.current_stage(exercise, progress))
}

fn end(context: &Context, followed: &Followed<'_>, route: &Route<'_>) -> String {
    let done = context.paint.good(&format!("You have finished the syllabus “{}”.", followed.syllabus.title));
    let own = guide::ending(context, &followed.syllabus.guide);
    let way_on = if route.is_complete() { ending::way_on(context, route) } else { ending::own_system(context) };
    format!("{own}{done}\n{way_on}To go on with the whole course: cargo xtask syllabus --drop\n")
}

/// What follows the last task of the syllabus, if earlier ones are still open and `is_news` holds for it.
fn early_end(
    context: &Context,
    followed: &Followed<'_>,
    progress: &Progress,
    is_news: impl FnOnce(&Task<'_>) -> bool,
) -> String {
    let last = followed.syllabus.weeks.last().and_then(|week| week.tasks.last());
    let is_due = followed.next(progress).is_some() && last.is_some_and(|task| task.is_done(progress) && is_news(task));
    if is_due { paragraph(context, &followed.syllabus.guide.early_end) } else { String::new() }
}
