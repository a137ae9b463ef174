//! The table of a syllabus: for each week what to read, to write and to discuss, and how much that is.
//!
//! The assignment files say which stages a week has. All else follows from the course, so no figure can go stale.

use std::collections::BTreeSet;

use course::checkout::relative;
use course::lists::{self, Listed};
use course::syllabus::{self, Syllabus, Task, Week};
use course::{Chapter, Context, Course, LESSONS, SYLLABUSES, playable, required};
use system::Failure;

use super::words::Page;

/// Words are rounded to this, so that a small edit of a lesson seldom changes a syllabus.
const WORDS_STEP: usize = 500;

/// The section of a chapter's page that has its questions.
const QUESTIONS: &str = "self-test";

/// The section of an exercise's page that has its puzzles.
const PUZZLES: &str = "break_it";

/// A page of the lessons that belongs to no chapter.
struct Guide {
    page: &'static str,
    label: &'static str,
}

const OPENING: [Guide; 2] =
    [Guide { page: "introduction.md", label: "introduction" }, Guide { page: "async.md", label: "async Rust" }];

/// These are read with the first exercise that has nodes.
const WITH_NODES: [Guide; 2] =
    [Guide { page: "processes.md", label: "processes" }, Guide { page: "play.md", label: "playing" }];

/// The page of every syllabus. A copy without syllabuses or without lessons has none.
///
/// # Errors
/// If an assignment file can't be used, or a page is missing or has lost its markers.
pub(super) fn all(context: &Context) -> Result<Vec<Listed>, Failure> {
    let names = syllabus::names(&context.root);
    if names.is_empty() || !context.root.join(LESSONS).exists() {
        return Ok(Vec::new());
    }
    // Read again, for the `lines` that were just written. An instructor's choice must not change a count.
    let context = Context { course: Course::without_choice(&context.root)?, ..context.clone() };
    let listed = |name: &String| {
        let table = table(&context, &Syllabus::load(&context, name)?)?;
        lists::listed(&context, context.root.join(SYLLABUSES).join(format!("{name}.md")), |_| table.clone())
    };
    names.iter().map(listed).collect()
}

/// The warnings about syllabuses that lack an exercise which their own `required.toml` leaves required.
///
/// # Errors
/// If a file of the course or of a syllabus can't be used.
pub(super) fn warnings(context: &Context) -> Result<Vec<String>, Failure> {
    let mut warnings = Vec::new();
    for name in syllabus::names(&context.root) {
        let choice = format!("{SYLLABUSES}/{name}/required.toml");
        let path = context.root.join(&choice);
        if !path.exists() {
            continue;
        }
        let mut course = Course::without_choice(&context.root)?.for_a_class();
        match required::apply(&path, &mut course) {
            Ok(()) => warnings.extend(Syllabus::load(context, &name)?.warning(&course, &choice)),
            Err(why) => warnings.push(format!("warning: {choice} can't be used: {why}")),
        }
    }
    Ok(warnings)
}

fn table(context: &Context, syllabus: &Syllabus<'_>) -> Result<String, Failure> {
    let unit = syllabus.unit();
    let mut table =
        format!("\n| {unit} | read | write | discuss | assignment | lines | words |\n|---|---|---|---|---|--:|--:|\n");
    let mut read = BTreeSet::new();
    let mut lines = 0;
    let mut words = 0;
    for week in &syllabus.weeks {
        let row = Row::of(context, syllabus, week, &mut read)?;
        let file = relative(&context.root.join(SYLLABUSES).join(&syllabus.name), &week.path);
        let assignment = format!("[{file}]({})", relative(&context.root.join(SYLLABUSES), &week.path));
        let title = ["Week ", "Step "].iter().find_map(|word| week.title.strip_prefix(word)).unwrap_or(&week.title);
        let title = title.replace('|', "\\|");
        let pages = row.pages.join(", ");
        let tasks = row.tasks.join(", ");
        let discussed = row.discussed();
        let sizes = format!("{} | {}", figure(row.lines), figure(rounded(row.words)));
        table += &format!("| {title} | {pages} | {tasks} | {discussed} | {assignment} | {sizes} |\n");
        (lines, words) = (lines + row.lines, words + rounded(row.words));
    }
    Ok(format!("{table}| in all | | | | | {} | {} |\n\n", figure(lines), figure(words)))
}

/// What a week asks for, as Markdown, and its size.
#[derive(Default)]
struct Row {
    pages: Vec<String>,
    tasks: Vec<String>,
    questions: Vec<String>,
    puzzles: Vec<String>,
    lines: usize,
    words: usize,
}

impl Row {
    /// `read` has the pages of the earlier weeks, and gets those of this one.
    fn of(
        context: &Context,
        syllabus: &Syllabus<'_>,
        week: &Week<'_>,
        read: &mut BTreeSet<String>,
    ) -> Result<Row, Failure> {
        let mut row = Row::default();
        let has_own_reading = syllabus.guide.reading.is_some();
        for task in &week.tasks {
            let has_nodes = playable::has_nodes(context, &task.exercise.id);
            let usual = OPENING.iter().chain(WITH_NODES.iter().filter(|_| has_nodes)).filter(|_| !has_own_reading);
            let usual = usual.map(|guide| (guide.label, guide.page.to_owned()));
            let own = syllabus.guide.pages_before(&task.exercise.id).iter();
            for (label, page) in usual.chain(own.map(|name| (name.as_str(), format!("{name}.md")))) {
                if read.insert(page.clone()) {
                    row.pages.push(link(label, &page));
                    row.words += Page::read(context, &page)?.words();
                }
            }
            if !has_own_reading && read.insert(course::page(task.chapter, None)) {
                row.add_chapter(context, task.chapter)?;
            }
            row.add_task(context, task)?;
            row.puzzles.extend((has_nodes && task.exercise.has_a_file()).then(|| puzzles(task)));
        }
        Ok(row)
    }

    fn add_chapter(&mut self, context: &Context, chapter: &Chapter) -> Result<(), Failure> {
        let name = course::page(chapter, None);
        let page = Page::of_chapter(context, chapter)?;
        self.pages.push(link(&chapter.id, &name));
        self.questions.extend(page.has(QUESTIONS).then(|| link(&chapter.id, &format!("{name}#{QUESTIONS}"))));
        self.words += page.words();
        Ok(())
    }

    fn add_task(&mut self, context: &Context, task: &Task<'_>) -> Result<(), Failure> {
        let name = course::page(task.chapter, Some(task.exercise));
        let page = Page::read(context, &name)?;
        self.tasks.push(link(&format!("`{}`", task.exercise.id), &name) + &task.part());
        self.words += task.stages.map_or_else(|| page.words(), |(first, last)| page.words_of_stages(first, last));
        self.lines += task.lines();
        Ok(())
    }

    fn discussed(&self) -> String {
        let kinds = [("questions", &self.questions), ("puzzles", &self.puzzles)];
        let kinds = kinds.into_iter().filter(|(_, items)| !items.is_empty());
        kinds.map(|(kind, items)| format!("{kind}: {}", items.join(", "))).collect::<Vec<_>>().join("; ")
    }
}

fn puzzles(task: &Task<'_>) -> String {
    link(&task.exercise.id, &format!("{}#{PUZZLES}", course::page(task.chapter, Some(task.exercise))))
}

/// A link from a syllabus to a page of the lessons.
fn link(label: &str, page: &str) -> String {
    format!("[{label}](../../{LESSONS}/{page})")
}

fn rounded(words: usize) -> usize {
    (words + WORDS_STEP / 2) / WORDS_STEP * WORDS_STEP
}

fn figure(number: usize) -> String {
    report::text::thousands(number as u64)
}

#[cfg(test)]
mod tests;
