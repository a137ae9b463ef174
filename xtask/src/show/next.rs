//! The way on: the one next thing to do, and how far the chapter is.

use report::{ExerciseResult, ExerciseStatus, Summary};

use super::guide::{self, Pointer};
use super::{StageView, deep, ending, ungraded};
use crate::Context;
use crate::course::progress::{Progress, Standing};
use crate::course::project::LESSON_COMMAND;
use crate::course::source::Source;
use crate::course::syllabus::{self, Guide, Reading};
use crate::course::{Chapter, Exercise, Staged};
use crate::supervise::grade::Request;

/// The exercise of a run that a person should look at: the first that is begun and doesn't pass, or else the one to
/// begin. The learner's chapter at hand comes before the others. A warm-up that was left for other work is not it.
pub(super) fn focus<'s>(
    context: &Context,
    request: &Request<'_>,
    summary: &'s Summary,
    standing: Option<&Standing>,
) -> Option<&'s ExerciseResult> {
    if summary.exercises().count() == 1 {
        return summary.exercises().next();
    }
    let course = &context.course;
    let all = || summary.exercises().filter_map(|result| Some((result, course.exercise(&result.id)?)));
    let current = standing.and_then(|standing| standing.now.current_exercise(course)).map(|(_, it)| &it.id);
    let at_hand = standing.and_then(|standing| standing.now.chapter_at_hand(course)).map(|chapter| &chapter.id);
    let are_warm_ups_due = all().all(|(result, (_, it))| {
        it.is_optional_warm_up() || (standing.is_none() && result.status == ExerciseStatus::NotStarted)
    });
    let is_due = |it: &Exercise| !it.is_optional_warm_up() || are_warm_ups_due || current == Some(&it.id);
    let open = all().filter(|(result, (_, it))| result.status != ExerciseStatus::Passed && is_due(it));
    let (first, _) = open.min_by_key(|(result, (chapter, it))| {
        let is_current_warm_up = it.warm_up && current == Some(&it.id);
        let is_stub = result.status == ExerciseStatus::NotStarted;
        let is_needed = standing.map_or(!it.further, |standing| standing.now.needs(chapter, it));
        (!is_current_warm_up, at_hand != Some(&chapter.id), is_stub, !is_needed && !it.is_optional_warm_up())
    })?;
    (first.status != ExerciseStatus::NotStarted || standing.is_some() || request.selection.explicit).then_some(first)
}

/// What stands above the score.
pub(super) fn lines(
    context: &Context,
    request: &Request<'_>,
    summary: &Summary,
    focus: Option<&ExerciseResult>,
    standing: Option<&Standing>,
) -> String {
    let Some(standing) = standing else { return String::new() };
    let guide = Guide::of_course(context);
    let view = focus.and_then(|result| StageView::of(context, result, Some(standing)));
    let open = focus.filter(|result| result.status != ExerciseStatus::Passed || view.is_some());
    let passed = passed_chapter(context, request, summary, open, standing).filter(|_| guide.has_chapters());
    let mut told = ungraded::text(context.paint, &standing.ungraded);
    told += &solved(context, &guide, summary, |id| open.is_none() || !standing.earlier.passed(id));
    told.extend(passed.map(|it| guide::after_chapter(context, &guide, it, &standing.now, Pointer::Command)));
    let open = open.and_then(|result| Some((result, context.course.exercise(&result.id)?)));
    // An optional exercise that is not begun is the next one only if it was asked for. Otherwise the route goes on.
    let open = open.filter(|(result, (chapter, it))| {
        let is_wanted = passed.is_none() && (request.selection.explicit || it.is_optional_warm_up());
        is_wanted || standing.now.needs(chapter, it) || result.status != ExerciseStatus::NotStarted
    });
    let course = &context.course;
    let is_whole_course = open.is_none() && !request.selection.explicit;
    let is_the_end = standing.now.has_completed(course) && (is_whole_course || !standing.earlier.has_completed(course));
    if is_the_end {
        told += &ending::completed(context, &guide, &standing.now);
    }
    // The line of the stage takes the place of that of the chapter.
    let has_status = view.is_some() && open.is_some_and(|(result, _)| result.status != ExerciseStatus::NotStarted);
    let is_new = summary.exercises().all(|it| it.status == ExerciseStatus::NotStarted) && !request.selection.explicit;
    let step = match open {
        Some((_, (chapter, exercise))) if is_new => welcome(context, &guide, chapter, exercise),
        // The learner may have entered the chapter with this very check.
        Some((result, (chapter, it))) => {
            told + &advice(context, result, view, &guide.before(&context.root, chapter, it, &standing.earlier))
        }
        None => way_on(context, &guide, standing, told),
    };
    let at_hand = standing.now.current_exercise(&context.course);
    let chapter = focus.and_then(|it| context.course.exercise(&it.id)).or(at_hand).map(|(chapter, _)| chapter);
    let chapter = if let [only] = &summary.chapters[..] { context.course.chapter(&only.id) } else { chapter };
    let how_far =
        chapter.filter(|_| !is_the_end).map(|chapter| chapter_progress(context, chapter, standing)).unwrap_or_default();
    let how_far = if has_status { String::new() } else { format!("\n{how_far}") };
    format!("{}{step}{how_far}", deep_check_suggestion(request, summary, standing))
}

/// The last chapter that passes with this check; or else the one that was asked for, if it passes and nothing fails.
fn passed_chapter<'c>(
    context: &'c Context,
    request: &Request<'_>,
    summary: &Summary,
    open: Option<&ExerciseResult>,
    standing: &Standing,
) -> Option<&'c Chapter> {
    let is_asked_for = |chapter: &Chapter| {
        let is_whole =
            matches!(&request.selection.chapters[..], [only] if only.exercises.len() == chapter.exercises.len());
        is_whole && open.is_none_or(|result| result.status == ExerciseStatus::NotStarted)
    };
    let is_news = |chapter: &Chapter| !chapter.passes(|id| standing.earlier.passed(id));
    let mut checked = summary.chapters.iter().filter_map(|result| context.course.chapter(&result.id));
    checked.rfind(|chapter| standing.score.chapter_passes(chapter) && (is_news(chapter) || is_asked_for(chapter)))
}

/// What was `told` of the passes, and then the current exercise of the course.
fn way_on(context: &Context, guide: &Guide, standing: &Standing, mut told: String) -> String {
    let current = standing.now.current_exercise(&context.course);
    let is_at_the_end = current.is_none_or(|(chapter, it)| !standing.now.needs(chapter, it) && !it.warm_up);
    if is_at_the_end {
        told += &ending::finale(context, &standing.now);
    }
    if let Some((chapter, exercise)) = current {
        let before = guide.before(&context.root, chapter, exercise, &standing.earlier);
        told += &lesson_advice(context, chapter, exercise, standing.now.stage_to_work_on(exercise), &before, "");
    }
    // What is said of a solved exercise may have named the lesson.
    if is_at_the_end && !told.contains(LESSON_COMMAND) { told + &last_lesson() } else { told }
}

/// The line for somebody who has finished the course or a syllabus.
pub(super) fn last_lesson() -> String {
    format!("To test a system of your own:   {LESSON_COMMAND}\n")
}

/// Names the deep check of the last exercise that passes for the first time; or of the last one, if all pass.
fn deep_check_suggestion(request: &Request<'_>, summary: &Summary, standing: &Standing) -> String {
    let passes = |result: &ExerciseResult| result.status == ExerciseStatus::Passed;
    let wanted = request.selection.chapters.iter().flat_map(|part| &part.exercises);
    let passed = wanted.zip(summary.exercises()).filter(|(wanted, result)| wanted.is_whole() && passes(result));
    let ids: Vec<&str> = passed.map(|(_, result)| result.id.as_str()).collect();
    let new = ids.iter().rfind(|id| !standing.earlier.passed(id));
    let id = new.or(ids.last().filter(|_| summary.exercises().all(passes)));
    id.filter(|_| !request.deep).map(|id| deep::suggestion(id) + "\n").unwrap_or_default()
}

/// `ch02: 1 of 3 required exercises passed; to do: vector_clock, hybrid_clock`.
fn chapter_progress(context: &Context, chapter: &Chapter, standing: &Standing) -> String {
    let required: Vec<&str> = chapter.needed(|id| standing.now.passed(id)).iter().map(|it| it.id.as_str()).collect();
    let open: Vec<&str> = required.iter().copied().filter(|id| !standing.score.exercise_passes(id)).collect();
    let passed = required.len() - open.len();
    let all = required.len();
    let line = format!("{}: {passed} of {all} required exercise{} passed", chapter.id, if all == 1 { "" } else { "s" });
    let to_do = format!("{line}; to do: {}", open.join(", "));
    match open[..] {
        _ if all == 0 => String::new(),
        [] => format!("{}\n", context.paint.good(&line)),
        _ if to_do.len() <= 80 => to_do + "\n",
        _ => line + "\n",
    }
}

/// What there is to say about those exercises of a run that pass, and for whose id `is_told` holds.
pub(super) fn solved(context: &Context, guide: &Guide, summary: &Summary, is_told: impl Fn(&str) -> bool) -> String {
    let passed = summary.exercises().filter(|result| result.status == ExerciseStatus::Passed && is_told(&result.id));
    let exercises = passed.filter_map(|result| context.course.exercise(&result.id));
    exercises.map(|(_, exercise)| guide::after_exercise(context, guide, exercise)).collect()
}

/// The file to edit. An exercise with layers has two, on a line each.
pub(super) fn file(context: &Context, exercise: &Exercise) -> String {
    Source::Exercises.file_names(context, &exercise.id).join("\n             ")
}

pub(super) fn lesson(chapter: &Chapter, exercise: &Exercise, stage: Option<Staged<'_>>) -> String {
    format!("cargo xtask lesson {}", stage.map_or_else(|| format!("{}#{}", chapter.id, exercise.id), Staged::target))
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
    let next = format!("{}{}", edit(context, exercise, ""), guide::read_first(paint, before));
    let hint = format!("{}   cargo xtask hint {}\n", paint.dim("hint:"), exercise.id);
    match view {
        Some(view) if view.is_task() => format!("{next}{}{}\n", lessons(context, &view), view.status()),
        Some(view) => format!("{next}{}{hint}{}\n", lessons(context, &view), view.status()),
        None => format!("{next}{} {}\n{hint}", paint.dim("lesson:"), lesson(chapter, exercise, None)),
    }
}

/// The lesson of the stage at hand, and then that of an earlier stage whose promise is broken.
pub(super) fn lessons(context: &Context, view: &StageView<'_>) -> String {
    let command = |stage: Staged<'_>| format!("cargo xtask lesson {}", stage.target());
    let earlier = view.earlier_stage().map(|stage| format!("        stage {}: {}\n", stage.number, command(stage)));
    format!("{} {}\n{}", context.paint.dim("lesson:"), command(view.stage()), earlier.unwrap_or_default())
}

/// The line that says which file to edit. `part` says how much of the exercise is asked for.
pub(crate) fn edit(context: &Context, exercise: &Exercise, part: &str) -> String {
    format!("{}   edit {}{part}\n", context.paint.dim("next:"), file(context, exercise))
}

/// The file of an exercise that is not begun, and what to read for it.
pub(super) fn lesson_advice(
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
        lesson(chapter, exercise, stage)
    )
}

fn welcome(context: &Context, guide: &Guide, chapter: &Chapter, exercise: &Exercise) -> String {
    let before = guide.before(&context.root, chapter, exercise, &Progress::default());
    let steps = first_steps(context, exercise, &before, lesson(chapter, exercise, exercise.staged().next()));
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
