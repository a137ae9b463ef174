//! `lesson`: a page of the lessons in the terminal.
//!
//! The page is the source of the book, not a second copy: what the book includes is included here, and what only a
//! browser can show is described in words. A chapter has a page, and so does each of its exercises.

use crate::cli::LessonArgs;
use crate::course::{Chapter, Course, Exercise};
use crate::prepare::Preparer;
use crate::progress::Progress;
use crate::{Context, Exit, Failure};
use crate::{checkout, lookup, pager, wrap};

pub mod boxes;
pub mod include;
pub mod inline;
pub mod render;
pub mod table;

/// Long lines of prose are hard to follow however wide the terminal is.
const MOST_COLUMNS: usize = 100;

/// The pages that belong to no chapter.
const GUIDES: [&str; 2] = ["introduction", "play"];

/// Where the lessons are, seen from the root.
pub const FOLDER: &str = "lessons/src";

/// The page of an exercise, or else of its chapter, seen from [`FOLDER`].
pub fn page(chapter: &Chapter, exercise: Option<&Exercise>) -> String {
    match exercise {
        Some(exercise) => format!("{}/{}.md", chapter.id, exercise.id),
        None => format!("{}.md", chapter.id),
    }
}

/// The `lesson` command.
///
/// # Errors
///
/// When there is no such chapter or exercise, or its page can't be read.
pub fn run(context: &Context, args: &LessonArgs) -> Result<Exit, Failure> {
    if GUIDES.contains(&args.chapter.as_str()) {
        return guide(context, &args.chapter);
    }
    let Wanted { chapter, exercise, section } = wanted(&context.course, &args.chapter)?;
    let name = format!("{FOLDER}/{}", page(chapter, exercise));
    if chapter.exercises.is_empty() && !context.root.join(&name).exists() {
        println!("{}, {}, has no lesson yet.", chapter.id, chapter.title);
        return Ok(Exit::Ok);
    }
    let page = rendered(context, &name)?;
    let part = section.and_then(|section| page.section(section));
    if let (Some(section), None) = (section, part) {
        eprintln!("{name} has no section on {section}; this is the whole page.");
    }
    let further = match chapter.exercises.first().filter(|_| exercise.is_none() && part.is_none()) {
        Some(first) => format!("Each exercise has a page of its own: cargo xtask lesson {}", first.id),
        None => format!("The chapter, with the sources: cargo xtask lesson {}", chapter.id),
    };
    let text = render::ansi(part.unwrap_or(&page.lines), context.paint.is_colour());
    let (progress, mut preparer) = (Progress::load(&context.root).0, Preparer::default());
    if let Some(next) = exercise.or_else(|| chapter.exercises.iter().find(|exercise| !progress.passed(&exercise.id))) {
        preparer.start(context, &next.id);
    }
    pager::show(&format!("{}\n\n{}\n", text.trim_end(), context.paint.dim(&further)));
    Ok(Exit::Ok)
}

/// Shows a page that belongs to no chapter.
fn guide(context: &Context, id: &str) -> Result<Exit, Failure> {
    let page = rendered(context, &format!("{FOLDER}/{id}.md"))?;
    let mut preparer = Preparer::default();
    preparer.start_current(context);
    pager::show(&render::ansi(&page.lines, context.paint.is_colour()));
    Ok(Exit::Ok)
}

/// The page at this path, seen from the root, laid out for the terminal.
fn rendered(context: &Context, name: &str) -> Result<render::Page, Failure> {
    let path = context.root.join(name);
    let markdown = include::page(&path).map_err(|error| {
        Failure::new(format!("The lesson {name} can't be read: {error}.\n\n{}", checkout::way_back(&path)))
    })?;
    Ok(render::render(&markdown, wrap::terminal_columns(MOST_COLUMNS)))
}

/// A page, or a section of it.
struct Wanted<'a> {
    chapter: &'a Chapter,
    exercise: Option<&'a Exercise>,
    section: Option<&'a str>,
}

/// What is meant by `ch01`, `ch01#simulated-world`, `flaky_rpc` or, as reports write it, `ch01#flaky_rpc`.
fn wanted<'a>(course: &'a Course, asked: &'a str) -> Result<Wanted<'a>, Failure> {
    let (id, section) = asked.split_once('#').map_or((asked, None), |(id, section)| (id, Some(section)));
    if let Some(chapter) = course.chapter(id) {
        let exercise = chapter.exercises.iter().find(|exercise| Some(exercise.id.as_str()) == section);
        return Ok(Wanted { chapter, exercise, section: section.filter(|_| exercise.is_none()) });
    }
    lookup::exercise(course, id).map(|(chapter, exercise)| Wanted { chapter, exercise: Some(exercise), section })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::progress::tests::course;

    #[test]
    fn a_chapter_an_exercise_or_a_place_in_a_chapter_can_be_asked_for() {
        let course = course();
        let asked = |text| wanted(&course, text).map(|it| (page(it.chapter, it.exercise), it.section)).unwrap();
        assert_eq!(asked("ch02"), ("ch02.md".to_owned(), None));
        assert_eq!(asked("second"), ("ch01/second.md".to_owned(), None));
        assert_eq!(asked("ch01#second"), ("ch01/second.md".to_owned(), None));
        assert_eq!(asked("ch01#sources"), ("ch01.md".to_owned(), Some("sources")));
        assert!(wanted(&course, "ch11").is_err());
    }
}
