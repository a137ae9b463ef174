//! The progress bar of `watch`. It has a place for each stage of the work at hand, so it moves with every stage.

use course::lookup::Pair;
use course::progress::Progress;
use course::route::Route;
use course::syllabus::Followed;
use course::{Course, Exercise, Staged};

use super::syllabus::week_of;

/// The bar of the learner's syllabus, or else `ch01 [#####---------] 0 of 10 chapters`. An exercise that its chapter does
/// not need has a bar of its own stages.
pub fn of_route(course: &Course, route: &Route<'_>, (chapter, exercise): Pair<'_>) -> String {
    if let Some(followed) = route.followed() {
        return of_syllabus(followed, route.progress());
    }
    let required = route.is_required((chapter, exercise)).then(|| route.required(chapter));
    of_chapter((chapter, exercise), required, route.progress(), [route.chapters_passed(), course.chapters.len()])
}

/// `required` is none for an optional exercise.
pub(crate) fn of_chapter(
    (chapter, exercise): Pair<'_>,
    required: Option<Vec<&Exercise>>,
    progress: &Progress,
    [passed, chapters]: [usize; 2],
) -> String {
    let label = if required.is_some() { format!("{} ", chapter.id) } else { String::new() };
    let exercises = required.unwrap_or_else(|| vec![exercise]);
    let places: String = exercises.iter().map(|it| places(it, it.staged(), progress)).collect();
    format!("{label}[{places}] {passed} of {chapters} chapters")
}

/// `[##--] step 2 of 6`, with the stages of the current week, or of the last one if all are done.
pub fn of_syllabus(followed: &Followed<'_>, progress: &Progress) -> String {
    let week = followed.next(progress).map(|position| position.week).or(followed.syllabus.weeks.last());
    let tasks = week.iter().flat_map(|week| &week.tasks);
    let places: String = tasks.map(|task| places(task.exercise, task.staged(), progress)).collect();
    let finished = || format!("all {}s done", followed.syllabus.unit());
    format!("[{places}] {}", week_of(followed, progress).unwrap_or_else(finished))
}

/// A character for each of these stages, or one for an exercise without stages.
fn places<'c>(exercise: &Exercise, stages: impl Iterator<Item = Staged<'c>>, progress: &Progress) -> String {
    let whole = exercise.stages.is_empty().then(|| progress.passed(&exercise.id));
    stages.map(|stage| progress.passed_up_to(stage)).chain(whole).map(|passed| if passed { '#' } else { '-' }).collect()
}

#[cfg(test)]
mod tests {
    use course::Context;
    use course::progress::{SCHEMA, Sources};
    use serde_json::{Map, json};

    use super::*;

    #[test]
    fn the_bar_of_a_chapter_moves_with_every_stage() {
        let course = Context::load().unwrap().course;
        let pair @ (_, exercise) = course.exercise("lamport_clock").unwrap();
        for (count, stage) in (1..).zip(exercise.staged()) {
            let holds = stage.checks_up_to().map(|it| (it.name.clone(), json!({ "status": "holds", "source": "" })));
            let kept =
                json!({ "schema": SCHEMA, "exercises": { "lamport_clock": { "promises": Map::from_iter(holds) } } });
            let route = Route::new(&course, None, &serde_json::from_value(kept).unwrap(), &Sources::default());
            let bar = of_route(&course, &route, pair);
            assert!(bar.starts_with(&format!("ch02 [{}-", "#".repeat(count))), "{bar}");
            assert!(bar.ends_with("-] 0 of 10 chapters"), "{bar}");
        }
    }
}
