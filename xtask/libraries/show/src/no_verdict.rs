//! What is said about exercises that were not judged. It takes the place of their results, which would read as failures.

use course::Context;
use course::route::Route;
use report::{ExerciseResult, ExerciseStatus, Summary};
use system::Paint;

use super::Standing;
use super::layout::wrapped;
use super::notes::causes;
use super::page::score;

/// The exercises of a run that have no verdict, and why; none if there are no such exercises.
pub fn notice(paint: Paint, summary: &Summary) -> Option<String> {
    let open = Vec::from_iter(summary.exercises().filter(|result| result.why_not_judged().is_some()));
    let paragraphs = open.chunk_by(|one, next| one.why_not_judged() == next.why_not_judged()).map(|alike| {
        let ids = Vec::from_iter(alike.iter().map(|it| it.id.as_str())).join(", ");
        let heading =
            wrapped(paint, &format!("{} {}", paint.strong(&format!("{ids}:")), paint.fault("not judged")), "");
        let notes = alike.iter().flat_map(|it| it.notes.clone()).collect();
        let mut together = ExerciseResult { notes, ..alike[0].clone() };
        together.drop_repeated_notes();
        let notes = causes(paint, &together);
        format!("{heading}{}\n{notes}", wrapped(paint, together.why_not_judged().unwrap_or_default(), "  "))
    });
    paragraphs.reduce(|text, next| text + &next)
}

/// What `check` prints: the results that have a verdict, as `show` formats them, and the [`notice`] above the last line.
pub fn with_results(
    context: &Context,
    summary: &Summary,
    standing: Option<&Standing>,
    show: impl FnOnce(&Summary) -> String,
) -> String {
    let Some(notice) = notice(context.paint, summary) else { return show(summary) };
    let mut judged = summary.clone();
    for chapter in &mut judged.chapters {
        chapter.exercises.retain(|result| result.why_not_judged().is_none());
    }
    judged.chapters.retain(|chapter| !chapter.exercises.is_empty());
    let kept = if standing.is_some() { PROGRESS_IS_KEPT } else { "" };
    if judged.exercises().all(|result| result.status == ExerciseStatus::NotStarted) {
        let route = standing.map(|standing| Route::new(&context.course, None, &standing.now, &standing.sources));
        return format!("{notice}{kept}{}", score(context, summary, route.as_ref()));
    }
    let results = show(&judged);
    let (above, last_line) = results.trim_end().rsplit_once('\n').unwrap_or(("", results.trim_end()));
    format!("{}\n\n{notice}{kept}{last_line}\n", above.trim_end())
}

/// Follows the [`notice`] for a learner's own work.
pub const PROGRESS_IS_KEPT: &str = "This is not a failure, and you keep the progress that you had.\n";
