//! `lesson`: a page of the lessons in the terminal.
//!
//! The page is the source of the book, not a second copy: what the book includes is included here, and what only a
//! browser can show is described in words. A chapter has a page, and so does each of its exercises.

use std::fs;

use course::route::Route;
use course::source::Source;
use course::syllabus::Followed;
use course::{Chapter, Context, Course, Exercise, LESSONS, Staged, checkout, lookup, page, paths, ungraded};
use show::typeset::{expand, include, render, stages};
use supervise::prepare::Preparer;
use system::{Exit, Failure, pager, wrap};

use crate::cli::LessonArgs;

mod section;

/// Long lines of prose are hard to follow however wide the terminal is.
const MAX_COLUMNS: usize = 100;

/// The pages that belong to no chapter.
const GUIDES: [&str; 17] = [
    "index",
    "tour",
    "short-way",
    "get-the-course",
    "introduction",
    "failures",
    "async",
    "processes",
    "play",
    "testing",
    "own-system",
    "mapreduce",
    "gfs",
    "zookeeper",
    "dynamo",
    "spanner",
    "glossary",
];

/// The `lesson` command.
///
/// # Errors
///
/// When there is no such chapter, section, exercise or stage, or its page can't be read.
pub fn run(context: &Context, args: &LessonArgs) -> Result<Exit, Failure> {
    if GUIDES.contains(&args.chapter.as_str()) {
        return guide(context, &args.chapter);
    }
    let target = paths::name(context, &args.chapter)?;
    let wanted = wanted(&context.course, &target)?;
    let Wanted { chapter, exercise, part } = wanted;
    let name = page(chapter, exercise);
    if chapter.exercises.is_empty() && !context.root.join(LESSONS).join(&name).exists() {
        println!("{}, {}, has no lesson yet.", chapter.id, chapter.title);
        return Ok(Exit::Ok);
    }
    let followed = Followed::load(context).ok().flatten();
    let Excerpt { text, missing } = excerpt(context, followed.as_ref(), wanted)?;
    if let Some(section) = missing {
        eprintln!("{LESSONS}/{name} has no section on {section}; this is the whole page.");
    }
    let (route, _) = Route::load(context, followed.as_ref());
    let next = section::next_in(&route, chapter);
    let further = match part {
        Part::OfChapter(_) => section::way_on(context, chapter, next, &route),
        _ if missing.is_some() && exercise.is_none() => way_on(context, None, Wanted { part: Part::Whole, ..wanted }),
        _ => way_on(context, followed.as_ref(), wanted),
    };
    let mut preparer = Preparer::default();
    if let Some(next) = exercise.or(next).or_else(|| chapter.exercises.iter().find(|it| !route.passes(&it.id))) {
        preparer.start(context, &next.id);
    }
    pager::show(&format!("{}\n\n{further}\n", text.trim_end()));
    Ok(Exit::Ok)
}

/// The text that the command shows for `asked`, without the commands that it names at its end. For `watch`.
///
/// # Errors
///
/// As [`run`], and for any page that a guide names and that can't be read.
pub fn text(context: &Context, followed: Option<&Followed<'_>>, asked: &str) -> Result<String, Failure> {
    match wanted(&context.course, asked) {
        Ok(wanted) if !GUIDES.contains(&asked) => Ok(excerpt(context, followed, wanted)?.text),
        _ => Ok(render::ansi(&rendered(context, &format!("{asked}.md"))?.lines, context.paint.is_colour())),
    }
}

/// What is shown of a page.
struct Excerpt<'a> {
    text: String,
    /// The section that was asked for, if the page lacks it and is shown whole.
    missing: Option<&'a str>,
}

fn excerpt<'a>(context: &Context, followed: Option<&Followed<'_>>, wanted: Wanted<'a>) -> Result<Excerpt<'a>, Failure> {
    let Wanted { chapter, exercise, part } = wanted;
    let page = rendered(context, &page(chapter, exercise))?;
    if let Part::OfChapter(id) = part {
        return Ok(Excerpt { text: section::with_title(context, chapter, &page, id)?, missing: None });
    }
    let range = part.section().and_then(|section| page.range(section));
    let missing = part.section().filter(|_| range.is_none());
    let lines = match (range, part) {
        // The opening of the page belongs to its first stage.
        (Some(range), Part::Stage(Staged { number: 1, .. })) => &page.lines[..range.end],
        (Some(range), _) => &page.lines[range],
        (None, _) => &page.lines[..],
    };
    let text = render::ansi(lines, context.paint.is_colour());
    let stop = followed.zip(exercise).and_then(|(followed, it)| followed.stop(&it.id));
    let text = match stop.filter(|_| matches!(part, Part::Whole | Part::Stage(Staged { number: 1, .. }))) {
        Some(last) => format!(
            "Your syllabus covers this exercise up to stage {}. Leave later stages as they are.\n\n{text}",
            last.number
        ),
        None => text,
    };
    Ok(Excerpt { text, missing })
}

/// What to do after reading.
fn way_on(context: &Context, followed: Option<&Followed<'_>>, wanted: Wanted<'_>) -> String {
    let Wanted { chapter, exercise, part } = wanted;
    let tasks = followed.zip(exercise).map(|(followed, it)| followed.tasks_of(&it.id)).unwrap_or_default();
    let mut last_stages = tasks.iter().filter_map(|task| task.last_stage());
    match (part, chapter.exercises.first().filter(|_| exercise.is_none())) {
        (Part::Stage(stage), _) => after_stage(context, stage, last_stages.any(|last| last.number == stage.number)),
        _ if !tasks.is_empty() => context.paint.dim("`cargo xtask check` names the next step of your syllabus."),
        (Part::Whole, Some(first)) => {
            context.paint.dim(&format!("Each exercise has a page of its own: cargo xtask lesson {}", first.id))
        }
        _ => context.paint.dim(&format!("The chapter, with the sources: cargo xtask lesson {}", chapter.id)),
    }
}

/// What to do after reading a stage. If it `ends_a_task` of the syllabus, `check` knows what follows.
fn after_stage(context: &Context, stage: Staged<'_>, ends_a_task: bool) -> String {
    let id = &stage.exercise.id;
    let file = Source::Exercises.file_names(context, id).join(&format!("\n{:22}", ""));
    let next = match stage.next().filter(|_| !ends_a_task) {
        Some(next) => format!("lesson {}", next.target()),
        None => format!("check {id}"),
    };
    let fine_print =
        context.paint.dim(&format!("Fine print and types: cargo xtask lesson {id}/{}", stages::FINE_PRINT));
    format!("{fine_print}\nWrite your code in:   {file}\nWhen it passes:       cargo xtask {next}")
}

/// Shows a page that belongs to no chapter.
fn guide(context: &Context, id: &str) -> Result<Exit, Failure> {
    let page = rendered(context, &format!("{id}.md"))?;
    let mut preparer = Preparer::default();
    preparer.start_current(context);
    pager::show(&render::ansi(&page.lines, context.paint.is_colour()));
    Ok(Exit::Ok)
}

/// The page at this path, seen from [`LESSONS`], laid out for the terminal.
fn rendered(context: &Context, name: &str) -> Result<render::Page, Failure> {
    let path = context.root.join(LESSONS).join(name);
    let source = fs::read_to_string(&path).map_err(|error| {
        Failure::new(format!(
            "The lesson {LESSONS}/{name} can't be read: {error}.\n\n{}",
            checkout::restore_advice(&path)
        ))
    })?;
    let expanded = expand::Lessons::for_terminal(&context.root, &context.course).expand(name, &source);
    let markdown = include::resolved(&expanded, path.parent().unwrap_or(&context.root));
    Ok(render::render(&markdown, wrap::terminal_columns(MAX_COLUMNS)))
}

/// A page, or a section of it.
#[derive(Clone, Copy)]
struct Wanted<'a> {
    chapter: &'a Chapter,
    exercise: Option<&'a Exercise>,
    part: Part<'a>,
}

/// How much of a page is wanted.
#[derive(Clone, Copy)]
enum Part<'a> {
    Whole,
    Section(&'a str),
    /// A section of a chapter's page, which must exist, below the chapter's title.
    OfChapter(&'a str),
    Stage(Staged<'a>),
}

impl<'a> Part<'a> {
    /// The name of its section.
    fn section(self) -> Option<&'a str> {
        match self {
            Part::Whole => None,
            Part::Section(name) | Part::OfChapter(name) => Some(name),
            Part::Stage(stage) => Some(&stage.stage.name),
        }
    }
}

/// What is meant by `ch01`, `ch01/in_brief`, `ch01#simulated-world`, `flaky_rpc`, `flaky_rpc/2` or, as reports write it,
/// `ch01#flaky_rpc`.
fn wanted<'a>(course: &'a Course, asked: &'a str) -> Result<Wanted<'a>, Failure> {
    if let Some((page, name)) = asked.split_once('/') {
        if let Some(chapter) = course.chapter(page) {
            return Ok(Wanted { chapter, exercise: None, part: Part::OfChapter(name) });
        }
        let (chapter, exercise) = lookup::exercise(course, page.split_once('#').map_or(page, |(_, id)| id))?;
        return Ok(Wanted { chapter, exercise: Some(exercise), part: stage(exercise, name)? });
    }
    let (id, section) = asked.split_once('#').map_or((asked, None), |(id, section)| (id, Some(section)));
    let part = section.map_or(Part::Whole, Part::Section);
    if let Some(chapter) = course.chapter(id) {
        let exercise = chapter.exercises.iter().find(|exercise| Some(exercise.id.as_str()) == section);
        return Ok(Wanted { chapter, exercise, part: if exercise.is_some() { Part::Whole } else { part } });
    }
    lookup::exercise(course, id).map(|(chapter, exercise)| Wanted { chapter, exercise: Some(exercise), part })
}

/// The stage of this name or number, or the fine print.
fn stage<'a>(exercise: &'a Exercise, name: &'a str) -> Result<Part<'a>, Failure> {
    let id = &exercise.id;
    if exercise.stages.is_empty() {
        return Err(Failure::new(format!("`{id}` has no stages.\n\nIts lesson is one page: cargo xtask lesson {id}")));
    }
    if name == stages::FINE_PRINT || name == ungraded::COSTS_SECTION {
        return Ok(Part::Section(name));
    }
    exercise.stage(name).map(Part::Stage).ok_or_else(|| {
        let line = |it: Staged<'_>| format!("\n  {}  {}: {}", it.number, it.target(), it.stage.title);
        let known: String = exercise.staged().map(line).collect();
        Failure::new(format!(
            "`{id}` has no stage `{name}`.\n\nAsk for one of these, by name or number, or for {id}/{}:{known}",
            stages::FINE_PRINT
        ))
    })
}

#[cfg(test)]
mod tests {
    use course::samples::course;

    use super::*;

    #[test]
    fn the_help_lists_every_guide_but_the_front_page() {
        let help =
            <LessonArgs as clap::Args>::augment_args(clap::Command::new("lesson")).render_long_help().to_string();
        let words = Vec::from_iter(help.split([' ', '\n', ',', '.']));
        assert_eq!(Vec::from_iter(GUIDES.into_iter().filter(|guide| !words.contains(guide))), ["index"]);
    }

    #[test]
    fn a_chapter_an_exercise_or_a_place_in_a_chapter_can_be_asked_for() {
        let course = course();
        let asked = |text| wanted(&course, text).map(|it| (page(it.chapter, it.exercise), it.part.section())).unwrap();
        assert_eq!(asked("ch02"), ("ch02.md".to_owned(), None));
        assert_eq!(asked("second"), ("ch01/second.md".to_owned(), None));
        assert_eq!(asked("ch01#second"), ("ch01/second.md".to_owned(), None));
        assert_eq!(asked("ch01#sources"), ("ch01.md".to_owned(), Some("sources")));
        assert!(wanted(&course, "ch11").is_err());
    }

    #[test]
    fn a_stage_is_asked_for_by_name_or_number_and_an_unknown_one_is_refused() {
        let mut course = course();
        course.chapters[0].exercises[0] = course::samples::staged();
        let asked = |text| wanted(&course, text).map(|it| it.part.section()).map_err(|failure| failure.to_string());
        for text in ["first/again", "first/2", "ch01#first/again", "first#again"] {
            assert_eq!(asked(text), Ok(Some("again")), "{text}");
        }
        assert_eq!(asked("first/fine_print"), Ok(Some("fine_print")));
        let refusal = asked("first/4").unwrap_err();
        assert!(refusal.contains("no stage `4`") && refusal.contains("3  first/stop: Stop"), "{refusal}");
        assert!(asked("second/1").unwrap_err().contains("`second` has no stages"));
    }
}
