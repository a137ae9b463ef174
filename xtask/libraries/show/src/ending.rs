//! The ending of the whole course: what the learner has built, and the way on through the finale.

use course::progress::Progress;
use course::project::LESSON_COMMAND;
use course::route::Route;
use course::syllabus::Guide;
use course::{Context, Exercise};
use report::text::join_words;
use system::wrap;

use super::guide;
use super::layout::wrapped;

/// The text for a learner whose chapters all pass, and an empty line.
pub fn completed(context: &Context, guide: &Guide, progress: &Progress) -> String {
    let paint = context.paint;
    let mut text = format!("{}\n\n", paint.good("★ You have completed the course."));
    let mut built = String::new();
    for chapter in &context.course.chapters {
        let passed = chapter.exercises.iter().filter(|exercise| progress.passed(&exercise.id));
        let parts = Vec::from_iter(passed.filter_map(|exercise| guide.built.get(&exercise.id).map(String::as_str)));
        if !parts.is_empty() {
            built += &wrap::hanging(&parts.join(", "), "  - ", "    ", paint.columns().or(Some(80)));
        }
    }
    if !built.is_empty() {
        text += &format!("You have built:\n{built}\n");
    }
    text + &guide::ending(context, guide)
}

/// Where a learner whose chapters all pass can go from there, and an empty line.
pub fn way_on(context: &Context, route: &Route<'_>) -> String {
    finale(context, route.progress()) + &own_system(context) + "\n"
}

/// The lines that end the course and every syllabus.
pub(super) fn own_system(context: &Context) -> String {
    let [lesson, project] = [LESSON_COMMAND, "cargo xtask project my_protocol"].map(|it| context.paint.strong(it));
    format!("To test a system of your own, read:  {lesson}\nand start it with:                   {project}\n")
}

/// What is left of the finale and its size, and an empty line; nothing once it is done.
pub fn finale(context: &Context, progress: &Progress) -> String {
    let rest = Vec::from_iter(progress.rest_of_the_finale(&context.course).map(|(_, exercise)| exercise));
    let Some((last, before)) = rest.split_last() else { return String::new() };
    let lines = |exercise: &Exercise| exercise.stages.last().and_then(|stage| stage.lines).unwrap_or(0);
    let way = match &Vec::from_iter(before.iter().map(|exercise| format!("`{}`", exercise.id)))[..] {
        [] => String::new(),
        ids => format!(" It builds on {}.", join_words(ids, "and")),
    };
    let size = match rest.iter().copied().map(lines).sum::<usize>() {
        0 => " It needs no new code.".to_owned(),
        lines => format!(" Our solutions take {lines} lines in all."),
    };
    let text = format!("The last exercise is optional: `{}` ({}).{way}{size}", last.id, last.title);
    wrapped(context.paint, &text, "") + "\n"
}
