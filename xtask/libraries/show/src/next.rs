//! The next step after a run, for a learner who follows no syllabus, and the lines that name a step.

use course::lookup::Pair;
use course::progress::Progress;
use course::route::{Next, Reason, Route};
use course::source::Source;
use course::syllabus::{self, Guide, Reading};
use course::{Chapter, Context, Exercise, Staged};
use report::{ExerciseResult, ExerciseStatus};

use super::failure::check_to_explain;
use super::guide::{self, Pointer};
use super::plan::{Learner, Run, is_begun};
use super::story::opens_in_debug;
use super::{StageView, deep, ending, question, ungraded};

/// What stands between the results and the score.
pub(super) struct Outlook<'a> {
    guide: Guide,
    /// The exercise whose deep check is suggested.
    deep_check: Option<&'a str>,
    /// The exercises whose pass is worth a word.
    solved: Vec<&'a Exercise>,
    /// The exercise whose question is asked.
    asked: Option<&'a str>,
    /// The chapter that has just passed.
    passed_chapter: Option<&'a Chapter>,
    ending: Ending,
    step: Option<Step<'a>>,
    /// The chapter whose required exercises are counted.
    counted_chapter: Option<&'a Chapter>,
}

/// How much of the course's ending is shown.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Ending {
    Nothing,
    /// Only where the course leads from there.
    WayOn,
    Whole,
}

enum Step<'a> {
    /// The learner has not begun anything.
    Welcome(Pair<'a>),
    /// They go on with an exercise of this run.
    GoOn(Pair<'a>, &'a ExerciseResult, Option<StageView<'a>>),
    /// They go to the next exercise of their route.
    Follow(Next<'a>),
}

impl<'a> Outlook<'a> {
    pub fn of(run: &Run<'a>, learner: &Learner<'a>, focus: Option<&'a ExerciseResult>) -> Self {
        let Run { context, request, summary, .. } = *run;
        let Learner { before, now, .. } = learner;
        let course = &context.course;
        let guide = Guide::of_course(context);
        let view = focus.and_then(|result| run.stage_view(result));
        let open = focus.filter(|result| result.status != ExerciseStatus::Passed || view.is_some());
        let passed_chapter = if guide.has_chapters() { passed_chapter(run, learner, open) } else { None };
        let is_news = |result: &&ExerciseResult| open.is_none() || !before.progress().passed(&result.id);
        let solved = summary.exercises().filter(|result| result.status == ExerciseStatus::Passed).filter(is_news);
        let solved = solved.filter_map(|result| Some(course.exercise(&result.id)?.1)).collect();
        let is_explicit = request.selection.explicit;
        let step = match open.and_then(|result| Some((course.exercise(&result.id)?, result))) {
            Some((pair, _)) if !is_explicit && !summary.exercises().any(is_begun) => Some(Step::Welcome(pair)),
            Some((pair, result)) if is_begun(result) => Some(Step::GoOn(pair, result, view)),
            // A stub that is not on the route is the next step only if it was asked for.
            Some((pair, result)) if is_explicit && (passed_chapter.is_none() || now.is_required(pair)) => {
                Some(Step::GoOn(pair, result, view))
            }
            _ => now.next().map(Step::Follow),
        };
        let is_at_work = matches!(step, Some(Step::GoOn(..)));
        let ending = match (now.is_complete(), before.is_complete()) {
            (false, _) => Ending::Nothing,
            (true, false) => Ending::Whole,
            (true, true) if is_at_work && is_explicit => Ending::Nothing,
            (true, true) if is_at_work || is_explicit => Ending::WayOn,
            (true, true) => Ending::Whole,
        };
        let counted_chapter = match &summary.chapters[..] {
            _ if ending == Ending::Whole => None,
            [only] => course.chapter(&only.id),
            _ => focus.and_then(|it| Some(course.exercise(&it.id)?.0)).or(now.next().map(|next| next.chapter)),
        };
        let asked = exercise_for_a_question(run, learner);
        let deep_check = exercise_for_a_deep_check(run, before);
        Outlook { guide, deep_check, solved, asked, passed_chapter, ending, step, counted_chapter }
    }

    pub fn text(self, context: &Context, learner: &Learner<'a>) -> String {
        let Outlook { guide, deep_check, solved, asked, passed_chapter, ending, step, counted_chapter } = self;
        let route = &learner.now;
        let mut text = deep_check.map(|id| deep::suggestion(id) + "\n").unwrap_or_default();
        text += &ungraded::text(context.paint, &learner.standing.ungraded);
        text.extend(asked.map(|id| question::after_a_pass(context, id)));
        text.extend(solved.iter().map(|exercise| guide::after_exercise(context, &guide, exercise)));
        text.extend(
            passed_chapter.map(|it| guide::after_chapter(context, &guide, it, route.progress(), Pointer::Command)),
        );
        if ending == Ending::Whole {
            text += &ending::completed(context, &guide, route.progress());
        }
        if ending != Ending::Nothing {
            text += &ending::way_on(context, route);
        }
        // The learner may have entered the chapter with this very check.
        let reading = |chapter, exercise| guide.before(&context.root, chapter, exercise, learner.before.progress());
        match step {
            Some(Step::Welcome((chapter, exercise))) => text += &welcome(context, &guide, chapter, exercise),
            Some(Step::GoOn((chapter, exercise), result, view)) => {
                let ends_with_its_stage = view.is_some() && is_begun(result);
                text += &advice(context, result, view, &reading(chapter, exercise));
                if ends_with_its_stage {
                    return text;
                }
            }
            Some(Step::Follow(next)) => text += &step_to(context, route, next, &reading(next.chapter, next.exercise)),
            None => text.truncate(text.trim_end().len() + usize::from(text.ends_with('\n'))),
        }
        text + "\n" + &counted_chapter.map(|chapter| chapter_progress(context, chapter, route)).unwrap_or_default()
    }
}

/// The last chapter that passes with this check; or else the one that was asked for, if it passes and nothing fails.
fn passed_chapter<'a>(run: &Run<'a>, learner: &Learner<'_>, open: Option<&ExerciseResult>) -> Option<&'a Chapter> {
    let is_asked_for = |chapter: &Chapter| {
        let is_whole =
            matches!(&run.request.selection.chapters[..], [only] if only.exercises.len() == chapter.exercises.len());
        is_whole && open.is_none_or(|result| !is_begun(result))
    };
    // A chapter that passes again after an edit is no news.
    let is_news = |chapter: &Chapter| !chapter.passes(|id| learner.before.progress().passed(id));
    let mut checked = run.summary.chapters.iter().filter_map(|result| run.context.course.chapter(&result.id));
    checked.rfind(|chapter| learner.now.chapter_passes(chapter) && (is_news(chapter) || is_asked_for(chapter)))
}

/// The last exercise that has a question and passes for the first time.
pub(super) fn exercise_for_a_question<'a>(run: &Run<'a>, learner: &Learner<'_>) -> Option<&'a str> {
    let is_news = |id: &&str| learner.now.progress().passed(id) && !learner.before.progress().passed(id);
    let passed = run.summary.exercises().map(|result| result.id.as_str()).filter(is_news);
    passed.filter(|id| course::question::exists(&run.context.root, id)).last()
}

/// The last exercise that passes for the first time; or the last one, if all pass.
fn exercise_for_a_deep_check<'a>(run: &Run<'a>, before: &Route<'_>) -> Option<&'a str> {
    if run.request.deep {
        return None;
    }
    let passes = |result: &ExerciseResult| result.status == ExerciseStatus::Passed;
    let wanted = || run.request.selection.chapters.iter().flat_map(|part| &part.exercises);
    let is_whole = |result: &ExerciseResult| wanted().any(|it| it.exercise.id == result.id && it.is_whole());
    let ids = Vec::from_iter(run.summary.exercises().filter(|it| passes(it) && is_whole(it)).map(|it| it.id.as_str()));
    match ids.iter().rfind(|id| !before.progress().passed(id)) {
        Some(new) => Some(new),
        None if run.summary.exercises().all(passes) => ids.last().copied(),
        None => None,
    }
}

/// `ch02: 1 of 3 required exercises passed; to do: vector_clock, hybrid_clock`.
fn chapter_progress(context: &Context, chapter: &Chapter, route: &Route<'_>) -> String {
    let all = route.required(chapter).len();
    let open = Vec::from_iter(route.to_do(chapter).into_iter().map(|exercise| exercise.id.as_str()));
    let passed = all - open.len();
    let line = format!("{}: {passed} of {all} required exercise{} passed", chapter.id, if all == 1 { "" } else { "s" });
    let to_do = format!("{line}; to do: {}", open.join(", "));
    match open[..] {
        _ if all == 0 => String::new(),
        [] => format!("{}\n", context.paint.good(&line)),
        _ if to_do.len() <= 80 => to_do + "\n",
        _ => line + "\n",
    }
}

/// The lines that lead to the next exercise of a route. The learner reads `before` first.
pub(super) fn step_to<'a>(context: &Context, route: &Route<'a>, next: Next<'a>, before: &[Reading]) -> String {
    let Next { chapter, exercise, reason } = next;
    let part = match reason {
        Reason::Edited => {
            return format!("{}   check your edit: cargo xtask check {}\n", context.paint.dim("next:"), exercise.id);
        }
        Reason::Task(position) => position.task.part(),
        Reason::Open => String::new(),
    };
    lesson_advice(context, chapter, exercise, route.stage(exercise), before, &part)
}

/// The file to edit. An exercise with layers has two, on a line each.
pub(super) fn file(context: &Context, exercise: &Exercise) -> String {
    Source::Exercises.file_names(context, &exercise.id).join("\n             ")
}

/// What to do about a result that does not pass, or has a stage after it. The learner reads `before` first.
pub(super) fn advice(
    context: &Context,
    result: &ExerciseResult,
    view: Option<StageView<'_>>,
    before: &[Reading],
) -> String {
    let Some((chapter, exercise)) = context.course.exercise(&result.id) else { return String::new() };
    let paint = context.paint;
    if result.status == ExerciseStatus::NotStarted {
        return lesson_advice(context, chapter, exercise, view.map(|view| view.stage()), before, "");
    }
    let failure = check_to_explain(result);
    // A failure has a line for its replay too, so what to read first has to share the line of the lesson.
    let (first, aside) = match failure {
        Some(_) => (String::new(), guide::comes_first(before)),
        None => (guide::read_first(paint, before), String::new()),
    };
    let lesson = match &view {
        Some(view) => lesson(context, view),
        None => format!("{} {}\n", paint.dim("lesson:"), guide::lesson(chapter, exercise, None)),
    };
    let next = format!("{}{first}{}{aside}\n", edit(context, exercise, ""), lesson.trim_end());
    let debug =
        failure.filter(|check| opens_in_debug(check)).map(|_| format!("`cargo xtask debug {}` or ", exercise.id));
    let help = format!("{}   {}`cargo xtask hint {}`\n", paint.dim("help:"), debug.unwrap_or_default(), exercise.id);
    match view {
        Some(view) if view.has_a_task() && failure.is_none() => format!("{next}{}\n", view.status()),
        Some(view) => format!("{next}{help}{}\n", view.status()),
        None => next + &help,
    }
}

/// The lesson of the stage at hand. Once that is under way, an earlier stage whose promise is broken takes its place.
pub(super) fn lesson(context: &Context, view: &StageView<'_>) -> String {
    let stage = if view.has_a_task() { view.stage() } else { view.earlier_stage().unwrap_or(view.stage()) };
    format!("{} cargo xtask lesson {}\n", context.paint.dim("lesson:"), stage.target())
}

/// The line that says which file to edit. `part` says how much of the exercise is asked for.
pub fn edit(context: &Context, exercise: &Exercise, part: &str) -> String {
    format!("{}   edit {}{part}\n", context.paint.dim("next:"), file(context, exercise))
}

/// The file of an exercise that is not begun, and what to read for it.
fn lesson_advice(
    context: &Context,
    chapter: &Chapter,
    exercise: &Exercise,
    stage: Option<Staged<'_>>,
    before: &[Reading],
    part: &str,
) -> String {
    let first = guide::read_first(context.paint, before);
    format!(
        "{}{first}{} {}\n",
        edit(context, exercise, part),
        context.paint.dim("lesson:"),
        guide::lesson(chapter, exercise, stage)
    )
}

fn welcome(context: &Context, guide: &Guide, chapter: &Chapter, exercise: &Exercise) -> String {
    let before = guide.before(&context.root, chapter, exercise, &Progress::default());
    let steps = first_steps(context, exercise, &before, guide::lesson(chapter, exercise, exercise.staged().next()));
    let opening = guide::paragraph(context, &guide.opening);
    let list = context.paint.strong("cargo xtask list");
    let ways = match syllabus::names(&context.root).contains(syllabus::SHORT) {
        true => {
            let short = context.paint.strong(&format!("cargo xtask syllabus {}", syllabus::SHORT));
            format!(
                "That starts the full course. To list its exercises: {list}\n\
                 Or take the short way to Raft (6 exercises): {short}"
            )
        }
        false => format!("All exercises: {list}"),
    };
    format!("{opening}Nothing is solved yet, so begin here:\n\n{steps}\n{ways}\n")
}

/// The three steps of a newcomer. `lesson` is the command that shows the exercise's own lesson.
pub(super) fn first_steps(context: &Context, exercise: &Exercise, before: &[Reading], lesson: String) -> String {
    let paint = context.paint;
    let lessons: Vec<String> = before.iter().map(guide::command).chain([lesson]).map(|it| paint.strong(&it)).collect();
    let lessons = lessons.join("\n            ");
    let file = paint.strong(&file(context, exercise));
    format!("  1. read   {lessons}\n  2. edit   {file}\n  3. check  {}\n", paint.strong("cargo xtask watch"))
}
