//! One section of a chapter's page, such as `ch02/in_brief`.

use course::route::Route;
use course::{Chapter, Context, Exercise, Staged};
use show::typeset::render::{self, Page, Section};
use system::Failure;
use system::printed::sanitize;

/// The title of the page, and its section `id`.
pub(super) fn with_title(context: &Context, chapter: &Chapter, page: &Page, id: &str) -> Result<String, Failure> {
    let is_meant = |section: &Section| section.id == id || section.names.iter().any(|name| name == id);
    let index = page.sections.iter().position(is_meant).ok_or_else(|| unknown(chapter, page, id))?;
    let text = |lines| render::ansi(lines, context.paint.is_colour());
    let section = text(&page.lines[page.range_at(index)]);
    let Some(title) = page.sections[..index].iter().find(|section| section.level == 1) else { return Ok(section) };
    let from_title = &page.lines[title.line..];
    let height = from_title.iter().take_while(|line| line.iter().any(|span| !span.text.trim().is_empty())).count();
    Ok(format!("{}\n{section}", text(&from_title[..height])))
}

fn unknown(chapter: &Chapter, page: &Page, id: &str) -> Failure {
    let line = |section: &Section| format!("\n  {}/{}", chapter.id, section.id);
    let known: String = page.sections.iter().filter(|section| section.level == 2).map(line).collect();
    let advice = match known.is_empty() {
        true => format!("It has no sections. Read it with: cargo xtask lesson {}", chapter.id),
        false => format!("Ask for one of these, or for the whole of {}:{known}", chapter.id),
    };
    Failure::new(format!("`{}` has no section `{}`.\n\n{advice}", chapter.id, sanitize(&intake::excerpt(id))))
}

/// The exercise with which a reader of this chapter goes on, if it has one for them.
pub(super) fn next_in<'a>(route: &Route<'a>, chapter: &'a Chapter) -> Option<&'a Exercise> {
    let next = route.next().filter(|next| next.chapter.id == chapter.id).map(|next| next.exercise);
    if route.followed().is_some() { next } else { next.or_else(|| route.to_do(chapter).first().copied()) }
}

/// The lines below a section.
pub(super) fn way_on<'a>(
    context: &Context,
    chapter: &Chapter,
    next: Option<&'a Exercise>,
    route: &Route<'a>,
) -> String {
    let lesson = |it: &'a Exercise| route.stage(it).map_or_else(|| it.id.clone(), Staged::target);
    let next = next.map_or_else(|| "check".to_owned(), |exercise| format!("lesson {}", lesson(exercise)));
    let whole = context.paint.dim(&format!("The whole chapter: cargo xtask lesson {}", chapter.id));
    format!("{whole}\nNext:              cargo xtask {next}")
}
