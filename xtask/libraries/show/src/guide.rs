//! Formats the texts of a [`Guide`]: what to read before an exercise, and what the learner has achieved after it.

use course::lookup::Pair;
use course::progress::Progress;
use course::route::Route;
use course::syllabus::{Guide, Reading};
use course::{Chapter, Context, Exercise, Staged, chapter_page};
use system::{Paint, wrap};

use super::layout::{prose, wrapped};

/// The key that opens the lesson in `watch`.
pub const LESSON_KEY: &str = "e";

/// How the learner is told to open a lesson.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pointer {
    /// With `cargo xtask lesson`.
    Command,
    /// With [`LESSON_KEY`].
    Key,
}

/// The words `press e`, with the key highlighted.
pub fn press(context: &Context) -> String {
    format!("press {}", context.paint.strong(LESSON_KEY))
}

/// The command that opens this reading.
pub(super) fn command(reading: &Reading) -> String {
    format!("cargo xtask lesson {}", reading.target())
}

/// The command that opens the lesson of an exercise, or of one of its stages.
pub(super) fn lesson(chapter: &Chapter, exercise: &Exercise, stage: Option<Staged<'_>>) -> String {
    format!("cargo xtask lesson {}", stage.map_or_else(|| format!("{}#{}", chapter.id, exercise.id), Staged::target))
}

/// One `first:` line for each reading. They are printed below `next:`.
pub(super) fn read_first(paint: Paint, before: &[Reading]) -> String {
    let line = |reading: &Reading| {
        let why = if matches!(reading, Reading::Opening(_)) { " (it opens the chapter)" } else { "" };
        format!("{}  {}{why}\n", paint.dim("first:"), command(reading))
    };
    before.iter().map(line).collect()
}

/// The same readings as an aside, for the end of the line that names a lesson.
pub(super) fn comes_first(before: &[Reading]) -> String {
    before.iter().map(|reading| format!(" ({} comes first)", reading.target())).collect()
}

/// What to tell a learner who has solved an exercise that is a milestone, and an empty line; or else nothing.
pub(super) fn milestone(context: &Context, exercise: &Exercise) -> String {
    if exercise.solved.is_empty() { String::new() } else { wrapped(context.paint, &exercise.solved, "") + "\n" }
}

/// The text for an exercise that has just passed, followed by a blank line. It is empty if there is no such text.
pub fn after_exercise(context: &Context, guide: &Guide, exercise: &Exercise) -> String {
    guide.after.get(&exercise.id).map_or_else(|| milestone(context, exercise), |text| paragraph(context, text))
}

/// Whether passing this exercise completes its chapter, so that [`after_chapter`] should be shown.
pub fn completes_chapter(guide: &Guide, (chapter, exercise): Pair<'_>, route: &Route<'_>) -> bool {
    guide.has_chapters() && route.is_required((chapter, exercise)) && route.chapter_passes(chapter)
}

/// The text for a chapter that has just passed: what the learner is able to do, how to open the chapter's text and its
/// practice, and which optional exercises are left.
pub fn after_chapter(
    context: &Context,
    guide: &Guide,
    chapter: &Chapter,
    progress: &Progress,
    pointer: Pointer,
) -> String {
    let paint = context.paint;
    let passed = paint.good(&format!("✓ You have passed {}: {}", chapter.id, chapter.title));
    let can_do = guide.after.get(&chapter.id).cloned().or_else(|| Guide::of_course(context).after.remove(&chapter.id));
    let pages = [
        ("  its practice:  ", chapter_page::practice(&context.root, chapter)),
        ("  its text:      ", chapter_page::text(&context.root, chapter)),
    ];
    let pages = pages.into_iter().filter_map(|(label, target)| Some((label, target?)));
    // The practice is shorter than a screen, so the key's second press turns the page instead of scrolling it.
    let pages = pages.zip(["", " twice"]).map(|((label, target), times)| match pointer {
        Pointer::Command => format!("{label}cargo xtask lesson {target}\n"),
        Pointer::Key => format!("{label}{}{times}\n", press(context)),
    });
    let open = chapter.exercises.iter().filter(|it| !it.warm_up && !progress.passed(&it.id));
    let ids = open.map(|exercise| exercise.id.as_str()).collect::<Vec<_>>().join(", ");
    // In `watch` they are in the list, from which one can choose them.
    let further = (!ids.is_empty() && matches!(pointer, Pointer::Command))
        .then(|| wrap::hanging(&ids, "  to go further: ", &" ".repeat(17), paint.columns().or(Some(80))));
    let places: String = pages.chain(further).collect();
    let gap = if places.is_empty() { "" } else { "\n" };
    format!("{passed}\n\n{}{places}{gap}", paragraph(context, &can_do.unwrap_or_default()))
}

/// The wrapped text, followed by a blank line. A blank text gives an empty string.
pub(super) fn paragraph(context: &Context, text: &str) -> String {
    if text.trim().is_empty() { String::new() } else { wrapped(context.paint, text.trim(), "") + "\n" }
}

/// The guide's [`end`](Guide::end), followed by a blank line. It is empty if the guide has none.
pub(super) fn ending(context: &Context, guide: &Guide) -> String {
    if guide.end.trim().is_empty() { String::new() } else { prose(context.paint, &guide.end) + "\n" }
}

#[cfg(test)]
mod tests;
