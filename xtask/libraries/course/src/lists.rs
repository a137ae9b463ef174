//! Lists that follow from the entries of the exercises: features, modules, tables.
//!
//! An exercise is entered in one place, `course.toml`, and described in its folder. Every other list that names it is
//! between two markers, and `cargo xtask stubs` writes it:
//!
//! | file | lines |
//! |---|---|
//! | `harness/chNN/Cargo.toml` | a feature for each exercise, so that asking for one compiles only its world |
//! | `harness/chNN/src/lib.rs` | its module, its line in the chapter's table, and the stages of its checks if its short runs ask for them |
//! | `Cargo.toml` in `exercises/` and `solutions/` | a feature for each, so that one that does not compile leaves the others graded |
//! | `src/lib.rs` beside it | its module |
//! | `lessons/src/SUMMARY.md` | its page, below that of its chapter |
//! | `lessons/src/chNN.md` | a link to its page, and whether it is required |

use std::fmt::Write as _;
use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};

use system::{Failure, files};

use crate::checkout::relative;
use crate::{Chapter, Check, Context, Course, Exercise, LESSONS};

const BEGIN: &str = "exercises: begin";
const END: &str = "exercises: end";

/// A file with a list, as it is and as it should be.
pub struct Listed {
    /// The file's path.
    pub path: PathBuf,
    text: String,
    wanted: String,
}

impl Listed {
    /// Whether the list says what it should.
    pub fn is_up_to_date(&self) -> bool {
        self.text == self.wanted
    }

    /// Brings the list up to date.
    ///
    /// # Errors
    /// If the file can't be written.
    pub fn write(&self) -> Result<(), Failure> {
        files::write_text(&self.path, &self.wanted)
    }
}

/// Every file that has a list. A chapter without exercises has none.
///
/// # Errors
/// If one is missing or has lost its markers.
pub fn all(context: &Context) -> Result<Vec<Listed>, Failure> {
    let mut all = Vec::new();
    for chapter in context.course.chapters.iter().filter(|chapter| !chapter.exercises.is_empty()) {
        let harness = context.root.join("harness").join(&chapter.id);
        all.push(listed(context, harness.join("Cargo.toml"), |manifest| features(chapter, manifest, false))?);
        let library =
            modules(chapter, false) + "\n" + &table(chapter) + &stages(&context.root, chapter) + &titles(chapter);
        all.push(listed(context, harness.join("src/lib.rs"), |_| library.clone())?);
        for folder in ["exercises", "solutions"] {
            let package = context.root.join(folder).join(&chapter.dir);
            // A learner's copy may be without solutions.
            if package.exists() {
                all.push(listed(context, package.join("Cargo.toml"), |manifest| features(chapter, manifest, true))?);
                all.push(listed(context, package.join("src/lib.rs"), |_| modules(chapter, true))?);
            }
        }
    }
    all.extend(of_lessons(context)?);
    Ok(all)
}

/// A copy that only grades has no lessons.
fn of_lessons(context: &Context) -> Result<Vec<Listed>, Failure> {
    let folder = context.root.join(LESSONS);
    if !folder.exists() {
        return Ok(Vec::new());
    }
    let mut all = vec![listed(context, folder.join("SUMMARY.md"), |_| contents(&context.course))?];
    // An instructor's choice is not written into pages that an update replaces: see `with_links`.
    let course = Course::without_choice(&context.root)?;
    for chapter in course.chapters.iter().filter(|chapter| !chapter.exercises.is_empty()) {
        all.push(listed(context, folder.join(crate::page(chapter, None)), |_| links(chapter))?);
    }
    Ok(all)
}

/// The text of a chapter's page, with a list that says which exercises are optional in `course`. `None` for other pages.
pub fn with_links(course: &Course, page: &str, markdown: &str) -> Option<String> {
    replaced(markdown, &links(course.chapters.iter().find(|chapter| crate::page(chapter, None) == page)?))
}

/// The book's table of contents. A chapter without exercises is one of mdBook's drafts.
fn contents(course: &Course) -> String {
    let mut list = "\n".to_owned();
    for chapter in &course.chapters {
        let page = if chapter.exercises.is_empty() { String::new() } else { crate::page(chapter, None) };
        let _ = writeln!(list, "- [{}]({page})", chapter.title);
        for exercise in &chapter.exercises {
            let _ = writeln!(list, "  - [{}]({})", label(exercise), crate::page(chapter, Some(exercise)));
        }
    }
    list + "\n"
}

/// An exercise as the heading of its page names it: its title, and the id that commands take.
fn label(Exercise { id, title, .. }: &Exercise) -> String {
    if title.ends_with('?') { format!("{title} {id}") } else { format!("{title}: {id}") }
}

fn links(chapter: &Chapter) -> String {
    let line = |(number, exercise): (usize, &Exercise)| {
        let role = match (chapter.requires(exercise), exercise.warm_up) {
            (false, true) => " (a warm-up)",
            (false, false) => " (optional)",
            (true, _) => "",
        };
        format!("{number}. [`{}`]({}): {}{role}\n", exercise.id, crate::page(chapter, Some(exercise)), exercise.title)
    };
    let rule = chapter.rule().map(|rule| rule + "\n\n").unwrap_or_default();
    format!("\n{}\n{rule}", (1..).zip(&chapter.exercises).map(line).collect::<String>())
}

/// The file at `path`, which should have the `list` that is made from its text.
pub fn listed(context: &Context, path: PathBuf, list: impl Fn(&str) -> String) -> Result<Listed, Failure> {
    let name = relative(&context.root, &path);
    let text = fs::read_to_string(&path).map_err(|error| Failure::new(format!("{name} can't be read: {error}.")))?;
    // Git or an editor on Windows may have changed the line ends.
    let text = text.replace("\r\n", "\n");
    let wanted = replaced(&text, &list(&text)).ok_or_else(|| {
        Failure::new(format!("{name} has no lines with `{BEGIN}` and `{END}`, between which the exercises are listed."))
    })?;
    Ok(Listed { path, text, wanted })
}

/// Whether a text has the markers of a list.
pub fn is_in(text: &str) -> bool {
    text.contains(BEGIN) && text.contains(END)
}

/// The bytes of the lines between the markers.
pub fn range_in(text: &str) -> Option<Range<usize>> {
    let begin = text.find(BEGIN)?;
    let from = begin + text[begin..].find('\n')? + 1;
    let until = from + text[from..].find(END)?;
    Some(from..text[..until].rfind('\n')? + 1)
}

/// The text with this list between its markers.
fn replaced(text: &str, list: &str) -> Option<String> {
    let range = range_in(text)?;
    Some(format!("{}{list}{}", &text[..range.start], &text[range.end..]))
}

fn features(chapter: &Chapter, manifest: &str, of_code: bool) -> String {
    let mut list = "default = [\n".to_owned();
    if of_code {
        // The chapter, under the name by which other commands have compiled it.
        let _ = writeln!(list, "  \"{}/default\",", chapter.id);
    }
    listed_exercises(chapter, of_code).for_each(|exercise| {
        let _ = writeln!(list, "  \"{}\",", exercise.id);
    });
    list += "]\n";
    for Exercise { id, needs, .. } in &chapter.exercises {
        let contract = of_code.then(|| format!("\"{}/{id}\"", chapter.id));
        let is_exercise = |name: &str| chapter.exercises.iter().any(|exercise| exercise.id == name);
        // An exercise whose contract builds on another one needs that contract, but not the learner's code for it.
        let needed = needs.iter().filter_map(|name| match is_exercise(name) {
            true => (!of_code).then(|| format!("\"{name}\"")),
            false => manifest.contains(&format!("\n{name} = ")).then(|| format!("\"dep:{name}\"")),
        });
        let all: Vec<String> = contract.into_iter().chain(needed).collect();
        let _ = writeln!(list, "{id} = [{}]", all.join(", "));
    }
    list
}

/// A package of code has no module for an exercise with layers. It only declares the feature, which the harness asks about.
fn listed_exercises(chapter: &Chapter, of_code: bool) -> impl Iterator<Item = &Exercise> {
    chapter.exercises.iter().filter(move |exercise| !of_code || exercise.has_a_file())
}

fn modules(chapter: &Chapter, of_code: bool) -> String {
    let mut ids: Vec<&str> = listed_exercises(chapter, of_code).map(|exercise| exercise.id.as_str()).collect();
    ids.sort_unstable();
    ids.iter().map(|id| format!("#[cfg(feature = \"{id}\")]\npub mod {id};\n")).collect()
}

fn table(chapter: &Chapter) -> String {
    let line = |Exercise { id, types, .. }: &Exercise| format!("    \"{id}\": {id}::<{}>;\n", types.join(", "));
    let lines: String = chapter.exercises.iter().map(line).collect();
    format!("harness::chapter! {{ $crate;\n{lines}}}\n")
}

/// The keys of the checks that a story needs. An exercise without any adds nothing.
fn titles(chapter: &Chapter) -> String {
    let mut titles = String::new();
    let mut about_crashes = String::new();
    for Exercise { id, checks, .. } in &chapter.exercises {
        for Check { name, title, about_crashes: is_about_crashes, .. } in checks {
            titles.extend(title.iter().map(|title| format!("        ({id:?}, {name:?}, {title:?}),\n")));
            about_crashes.extend(is_about_crashes.then(|| format!("        ({id:?}, {name:?}),\n")));
        }
    }
    format!(
        "\n/// From each `exercise.toml`.\n#[rustfmt::skip]\n\
         pub const TITLES: harness::exercise::ChapterTitles = harness::exercise::ChapterTitles {{\n    \
         titles: &[\n{titles}    ],\n    about_crashes: &[\n{about_crashes}    ],\n}};\n"
    )
}

/// The module `stages_of`, with a function for each exercise whose code calls one. Other exercises add nothing, so an
/// update leaves the list of a chapter with an instructor's exercise up to date.
fn stages(root: &Path, chapter: &Chapter) -> String {
    let asks = |Exercise { id, .. }: &Exercise| {
        is_in_code(&root.join(crate::exercise_dir(&chapter.id, id)), &format!("stages_of::{id}"))
    };
    let mut exercises: Vec<&Exercise> = chapter.exercises.iter().filter(|exercise| asks(exercise)).collect();
    if exercises.is_empty() {
        return String::new();
    }
    exercises.sort_unstable_by_key(|exercise| &exercise.id);
    let functions: String = exercises.into_iter().map(stages_function).collect();
    format!("\n/// The stage of each check, from `exercise.toml`.\n#[rustfmt::skip]\nmod stages_of {{\n{functions}}}\n")
}

/// The function has the exercise's id as its name, so that `new` renames its call in a copy.
fn stages_function(exercise: &Exercise) -> String {
    let id = &exercise.id;
    let mut text = format!("    #[cfg(feature = \"{id}\")]\n");
    let _ = writeln!(text, "    pub const fn {id}() -> harness::processes::Stages {{");
    text += "        harness::processes::Stages::new(&[\n";
    for stage in exercise.staged() {
        for check in stage.checks() {
            let _ = writeln!(text, "            ({:?}, {}),", check.name, stage.number);
        }
    }
    text + "        ])\n    }\n"
}

/// Whether a Rust file at or below `path` has this text.
fn is_in_code(path: &Path, text: &str) -> bool {
    match fs::read_dir(path) {
        Ok(entries) => entries.flatten().any(|entry| is_in_code(&entry.path(), text)),
        Err(_) => {
            path.extension().is_some_and(|it| it == "rs") && fs::read_to_string(path).is_ok_and(|it| it.contains(text))
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_exercise_that_asks_for_its_stages_gets_them() {
        let scratch = testkit::Scratch::new("lists-stages");
        let exercises = vec![crate::samples::staged()];
        let chapter =
            Chapter { id: "ch01".into(), title: String::new(), dir: String::new(), route: Vec::new(), exercises };
        let world = "harness/ch01/src/first/world/mod.rs";
        scratch.write(world, "None");
        assert_eq!(stages(&scratch.0, &chapter), "");
        scratch.write(world, "Some(crate::stages_of::first())");
        let text = stages(&scratch.0, &chapter);
        let checks: String = text.lines().map(str::trim).filter(|line| line.starts_with('(')).collect();
        assert_eq!(checks, r#"("it_is_sent", 1),("it_is_retried", 2),("it_is_paid_once", 2),("it_ends", 3),"#);
    }

    #[test]
    fn what_stands_between_the_markers_is_replaced() {
        let text = "a\n// exercises: begin (why)\nold\nolder\n// exercises: end\nb\n";
        let new = "a\n// exercises: begin (why)\nnew\n// exercises: end\nb\n";
        assert_eq!(replaced(text, "new\n").as_deref(), Some(new));
        assert_eq!(replaced(new, "new\n").as_deref(), Some(new));
        assert_eq!(replaced("no markers", ""), None);
    }

    #[test]
    fn a_list_with_the_line_ends_of_windows_is_up_to_date() {
        let scratch = testkit::Scratch::new("lists-crlf");
        scratch.write("lib.rs", "// exercises: begin\r\none\r\n// exercises: end\r\n");
        let context = Context::load().unwrap();
        let says =
            |list: &str| listed(&context, scratch.0.join("lib.rs"), |_| list.to_owned()).unwrap().is_up_to_date();
        assert!(says("one\n") && !says("other\n"));
    }

    #[test]
    fn the_book_has_a_page_for_each_exercise_and_a_draft_for_a_chapter_without_any() {
        let mut course = crate::samples::course();
        course.chapters[0].exercises[1].further = true;
        let pages = "  - [First: first](ch01/first.md)\n  - [Second: second](ch01/second.md)\n";
        assert_eq!(contents(&course), format!("\n- [One](ch01.md)\n{pages}- [Two]()\n\n"));
        let listed = "\n1. [`first`](ch01/first.md): First\n2. [`second`](ch01/second.md): Second (optional)\n\n";
        assert_eq!(links(&course.chapters[0]), listed);
    }

    #[test]
    fn a_warm_up_is_not_said_to_go_further() {
        let mut chapter = crate::samples::course().chapters.remove(0);
        (chapter.exercises[0].warm_up, chapter.exercises[0].further) = (true, true);
        let listed = "\n1. [`first`](ch01/first.md): First (a warm-up)\n2. [`second`](ch01/second.md): Second\n\n";
        assert_eq!(links(&chapter), listed);
    }

    #[test]
    fn an_optional_dependency_is_named_where_there_is_one() {
        let exercise = Exercise {
            stages: Vec::new(),
            warm_up: false,
            id: "a".to_owned(),
            title: String::new(),
            kind: None,
            types: vec!["One".to_owned(), "Other".to_owned()],
            further: false,
            needs: vec!["rustls".to_owned(), "prost".to_owned()],
            hints: Vec::new(),
            solved: String::new(),
            on_logs: None,
            layers: None,
            added_later: false,
            grade_s: None,
            heavy: false,
            story_rules: false,
            optimised: false,
            checks: Vec::new(),
        };
        let chapter = Chapter {
            id: "ch01".into(),
            title: String::new(),
            dir: String::new(),
            route: Vec::new(),
            exercises: vec![exercise],
        };
        let manifest = "\nrustls = { workspace = true, optional = true }\n";
        let of = |features: &str| format!("default = [\n  \"a\",\n]\na = [{features}]\n");
        let of_code = |features: &str| of(features).replace("[\n", "[\n  \"ch01/default\",\n");
        assert_eq!(features(&chapter, manifest, true), of_code("\"ch01/a\", \"dep:rustls\""));
        assert_eq!(features(&chapter, "", false), of(""));
        let chapter = Chapter {
            exercises: vec![Exercise { needs: vec!["a".to_owned()], ..chapter.exercises[0].clone() }],
            ..chapter
        };
        assert_eq!(features(&chapter, manifest, false), of("\"a\""), "an exercise is a feature");
        assert_eq!(features(&chapter, manifest, true), of_code("\"ch01/a\""));
        assert_eq!(table(&chapter), "harness::chapter! { $crate;\n    \"a\": a::<One, Other>;\n}\n");
    }
}
