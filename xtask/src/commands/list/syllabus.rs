//! The rows of the list for a learner who follows a syllabus: its weeks, and their tasks.

use course::Context;
use course::progress::Progress;
use course::route::Route;
use course::syllabus::{Followed, Task, Week};
use report::ExerciseStatus;
use system::files;

use super::{Look, Row, State, row, stage_row};

/// A row for each week and task, and for each stage of the next task.
pub(super) fn rows<'a>(context: &Context, followed: &'a Followed<'a>, route: &Route<'a>) -> Vec<Row> {
    let progress = route.progress();
    let next = followed.next(progress);
    let mut rows = Vec::new();
    for week in &followed.syllabus.weeks {
        rows.push(heading(week, progress, next.is_some_and(|next| next.week.number == week.number)));
        for task in &week.tasks {
            rows.push(task_row(context, task, route));
            if next.is_some_and(|next| std::ptr::eq(next.task, task)) {
                rows.extend(task.staged().map(|stage| stage_row(stage, route)));
            }
        }
    }
    rows
}

fn heading(week: &Week<'_>, progress: &Progress, is_next: bool) -> Row {
    let state = match is_next {
        true => "you are here",
        false if week.is_done(progress) => "passed",
        false => "",
    };
    Row::heading(week.label(), week.subject().to_owned(), state.to_owned(), Look::Heading)
}

/// The row of the exercise, with the state and the points of the task's stages.
fn task_row<'a>(context: &Context, task: &Task<'a>, route: &Route<'a>) -> Row {
    let progress = route.progress();
    let state = match State::of(&context.root, task.chapter, task.exercise, progress) {
        _ if task.is_done(progress) => State::Of(ExerciseStatus::Passed),
        // The check has stopped before these stages, so nothing says whether they are written.
        State::Of(ExerciseStatus::Failed) if !task.is_begun(progress) => State::NotChecked,
        State::NotChecked if task.is_begun(progress) => State::Of(ExerciseStatus::Failed),
        state => state,
    };
    let whole = row(&context.root, (task.chapter, task.exercise), state, route, files::now_s());
    let points = task.points(progress);
    let points = format!("{}/{}", points.earned, points.possible);
    Row { id: whole.id + &task.part(), remark: "", points, ..whole }
}
