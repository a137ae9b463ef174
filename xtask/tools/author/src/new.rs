//! `new`: starts an exercise as a copy of a small template, or of another exercise.
//!
//! Either original is proved, so the copy compiles and passes from the first minute, and each step from there can be
//! checked.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use course::checkout::{need_solutions, relative};
use course::lookup::{self, is_name};
use course::source::Source;
use course::{Chapter, Context, Exercise, LESSONS, contract, exercise_dir, playable};
use system::{Exit, Failure, files};

use crate::cli::{NewArgs, StubsArgs};
use crate::stubs;

/// The folder of the template. It solves the exercises that are made from it, so it is in a folder `specimens`, which
/// a handout leaves out.
const TEMPLATE: &str = "xtask/specimens/template";

/// What a new exercise is copied from.
struct Original<'a> {
    /// The ids of the exercise and its chapter, as its files spell them.
    id: &'a str,
    chapter_id: &'a str,
    folder: PathBuf,
    solution: PathBuf,
    /// Its place in the course; `None` for the template.
    listed: Option<(&'a Chapter, &'a Exercise)>,
}

impl<'a> Original<'a> {
    fn template(context: &Context) -> Original<'a> {
        let template = context.root.join(TEMPLATE);
        Original {
            id: "my_exercise",
            chapter_id: "ch00",
            folder: template.join("exercise"),
            solution: template.join("solution.rs"),
            listed: None,
        }
    }

    fn exercise(context: &'a Context, id: &str) -> Result<Original<'a>, Failure> {
        let (chapter, exercise) = lookup::exercise(&context.course, id)?;
        exercise.need_a_file("--like")?;
        Ok(Original {
            id: &exercise.id,
            chapter_id: &chapter.id,
            folder: context.root.join(exercise_dir(&chapter.id, &exercise.id)),
            solution: solution(context, chapter, &exercise.id),
            listed: Some((chapter, exercise)),
        })
    }
}

/// The `new` command.
///
/// # Errors
/// If the name is taken or invalid, there is no such chapter or exercise, or a write fails.
pub fn run(context: &Context, args: &NewArgs) -> Result<Exit, Failure> {
    need_solutions(&context.root)?;
    let original = match &args.like {
        Some(id) => Original::exercise(context, id)?,
        None => Original::template(context),
    };
    let chapter = context.course.chapter(&args.chapter).ok_or_else(|| {
        let ids: Vec<&str> = context.course.chapters.iter().map(|chapter| chapter.id.as_str()).collect();
        Failure::new(format!("There is no chapter `{}`. There are {}.", args.chapter, ids.join(", ")))
    })?;
    let id = args.id.as_str();
    if !is_name(id) {
        return Err(Failure::new(format!(
            "`{id}` can't be the name of an exercise: it becomes a module, a feature and a file, so it is written in snake_case."
        )));
    }
    if context.course.exercise(id).is_some() || context.course.chapter(id).is_some() {
        return Err(Failure::new(format!("There is an exercise or a chapter `{id}` already.")));
    }
    copy_files(context, &original, chapter, id)?;
    change(&context.root.join("course.toml"), |course| add_to_course(course, &chapter.id, id))?;
    stubs::run(&Context::load()?, &StubsArgs { check: false })?;
    print!("{}", next_steps(context, &original, chapter, id));
    Ok(Exit::Ok)
}

/// Writes the exercise's folder, its solution and its lesson.
fn copy_files(context: &Context, original: &Original, chapter: &Chapter, id: &str) -> Result<(), Failure> {
    let names = BTreeMap::from([(original.id, id), (original.chapter_id, chapter.id.as_str())]);
    let folder = context.root.join(exercise_dir(&chapter.id, id));
    are_free(context, &[folder.clone(), solution(context, chapter, id), lesson(context, chapter, id)])?;
    copy(&original.folder, &folder, &names)?;
    copy(&original.solution, &solution(context, chapter, id), &names)?;
    write_lesson_outline(context, chapter, id, original)?;
    let Some((old_chapter, _)) = original.listed else { return Ok(()) };
    copy_dependencies(context, old_chapter, chapter)?;
    let library = context.root.join("harness").join(&chapter.id).join("src/lib.rs");
    change(&library, |source| with_shared_modules(source, original.id, id))?;
    // The key `warm_up` was renamed with the exercise of that name. Its copy is an exercise like any other.
    change(&folder.join("exercise.toml"), |entry| entry.replace(&format!("\n{id} = true"), ""))?;
    Ok(())
}

fn next_steps(context: &Context, original: &Original, chapter: &Chapter, id: &str) -> String {
    let mut text = String::new();
    if original.listed.is_some() && original.chapter_id != chapter.id {
        let old = original.chapter_id;
        text += &format!("\n{} has the dependencies of {old} too. Remove those that you don't use.\n", chapter.id);
    }
    let place = relative(&context.root, &context.root.join(exercise_dir(&chapter.id, id)));
    let steps = [
        ("what to implement, and what is promised", format!("{place}/contract.rs")),
        ("title, stages, hints and points", format!("{place}/exercise.toml")),
        ("the solution", relative(&context.root, &solution(context, chapter, id))),
        ("what happens, and what is judged", format!("{place}/mod.rs")),
        ("code that is known to be right or wrong", format!("{place}/specimens")),
        ("the lesson", format!("{}/{}/{id}.md", LESSONS, chapter.id)),
    ];
    let steps: String = (1..).zip(steps).map(|(nth, (what, file))| format!("  {nth}. {what:42}{file}\n")).collect();
    let source = match original.listed {
        Some(_) => format!("`{}`", original.id),
        None => "the template, a replicated counter".to_owned(),
    };
    text + &format!(
        "\nCreated `{id}` as a copy of {source}.\nIt comes last in its chapter in course.toml, and its lesson is an \
         outline. Edit these next:\n\n{steps}\nAfter each step, `cargo xtask prove {id}` says whether the checks can be \
         trusted.\nCONTRIBUTING.md has a tutorial, and docs/writing-exercises.md is the reference.\n"
    )
}

fn solution(context: &Context, chapter: &Chapter, id: &str) -> PathBuf {
    Source::Solutions.unit(&context.root, chapter, id).file
}

/// Refuses to write where something is already, even if that is a link which leads nowhere.
fn are_free(context: &Context, paths: &[PathBuf]) -> Result<(), Failure> {
    let Some(taken) = paths.iter().find(|path| path.symlink_metadata().is_ok()) else { return Ok(()) };
    Err(Failure::new(format!(
        "No exercise was made: {} is there already, and would be overwritten.\n\nMove it elsewhere, or choose another name.",
        relative(&context.root, taken)
    )))
}

fn lesson(context: &Context, chapter: &Chapter, id: &str) -> PathBuf {
    context.root.join(LESSONS).join(&chapter.id).join(format!("{id}.md"))
}

/// A chapter's `lib.rs` in which each module that `old` shares with other exercises is compiled for `new` too.
fn with_shared_modules(source: &str, old: &str, new: &str) -> String {
    let feature = format!("feature = \"{old}\"");
    let widen = |line: &str| match line.starts_with("#[cfg(any(") {
        true => line.replace(&feature, &format!("{feature}, feature = \"{new}\"")),
        false => line.to_owned(),
    };
    source.split_inclusive('\n').map(widen).collect()
}

/// Copies a file or a folder, with other names in the text.
fn copy(from: &Path, to: &Path, names: &BTreeMap<&str, &str>) -> Result<(), Failure> {
    if !from.is_dir() {
        let text = fs::read_to_string(from).map_err(|error| refused(from, &error))?;
        return files::write_text(to, &renamed(&text, names));
    }
    for entry in fs::read_dir(from).map_err(|error| refused(from, &error))? {
        let entry = entry.map_err(|error| refused(from, &error))?;
        // Such as the `.DS_Store` of macOS, which is not text.
        if !entry.file_name().to_string_lossy().starts_with('.') {
            copy(&entry.path(), &to.join(entry.file_name()), names)?;
        }
    }
    Ok(())
}

fn refused(path: &Path, error: &std::io::Error) -> Failure {
    Failure::new(format!("{}: {error}.", path.display()))
}

/// The text with each of these words replaced where it is a whole word.
fn renamed(text: &str, names: &BTreeMap<&str, &str>) -> String {
    let is_inside = |letter: char| letter.is_alphanumeric() || letter == '_';
    let mut out = String::with_capacity(text.len());
    let mut rest = text;
    while !rest.is_empty() {
        let end = rest.find(|letter| !is_inside(letter)).unwrap_or(rest.len());
        let (word, others) = rest.split_at(end);
        // The crate `check` has a module `linearizability`, which is not the exercise of that name.
        let names_a_checker = out.ends_with("check::");
        out += names.get(word).filter(|_| !names_a_checker).unwrap_or(&word);
        let end = others.find(is_inside).unwrap_or(others.len());
        out += &others[..end];
        rest = &others[end..];
    }
    out
}

fn change(path: &Path, edit: impl FnOnce(&str) -> String) -> Result<(), Failure> {
    let text = fs::read_to_string(path).map_err(|error| refused(path, &error))?;
    files::write_text(path, &edit(&text))
}

/// Gives the chapter the dependencies of the chapter that is copied from.
fn copy_dependencies(context: &Context, old: &Chapter, new: &Chapter) -> Result<(), Failure> {
    let packages = |chapter: &Chapter| -> [PathBuf; 3] {
        let of = |folder: &str| context.root.join(folder).join(&chapter.dir);
        [context.root.join("harness").join(&chapter.id), of("exercises"), of("solutions")]
    };
    for (old_package, new_package) in packages(old).iter().zip(packages(new)) {
        let from = fs::read_to_string(old_package.join("Cargo.toml")).map_err(|error| refused(old_package, &error))?;
        let own = format!("{}.workspace", old.id);
        change(&new_package.join("Cargo.toml"), |manifest| {
            let missing = |line: &&str| !line.starts_with(&own) && !manifest.contains(&format!("\n{line}\n"));
            let lines: String = dependencies(&from).filter(missing).map(|line| format!("{line}\n")).collect();
            manifest.replacen("[dependencies]\n", &format!("[dependencies]\n{lines}"), 1)
        })?;
    }
    Ok(())
}

fn dependencies(manifest: &str) -> impl Iterator<Item = &str> {
    let from = manifest.lines().skip_while(|line| *line != "[dependencies]").skip(1);
    from.take_while(|line| !line.starts_with('[')).filter(|line| line.contains('='))
}

/// The exercise's page of the lessons, to be written. What links to it is one of the [lists](course::lists).
fn write_lesson_outline(context: &Context, chapter: &Chapter, id: &str, original: &Original) -> Result<(), Failure> {
    let mut page = format!(
        "# {id} {{#{id}}}\n\nWhat goes wrong without it?\n\n\
         > **Intuition: the idea**\n>\n> What is the idea, and whose is it?\n\n\
         > **Pitfall: the usual mistake**\n>\n> What do people get wrong?\n"
    );
    let old = original.listed.map(|(_, exercise)| exercise);
    for stage in old.into_iter().flat_map(Exercise::staged) {
        let heading = contract::heading(stage);
        let name = &stage.stage.name;
        page += &format!("\n## {heading} {{#{name}}}\n\nWhat does this stage need?\n\n{{{{#stage {id}/{name}}}}}\n");
    }
    let has_stages = old.is_some_and(|old| !old.stages.is_empty());
    if !has_stages {
        let contract = format!("../../../harness/{}/src/{id}/contract.rs:{id}", chapter.id);
        page += &format!("\n## The contract {{#contract}}\n\n```rust,ignore\n{{{{#include {contract}}}}}\n```\n");
    }
    if old.is_none_or(|old| playable::has_nodes(context, &old.id)) {
        page += &format!("\n## Break it {{#break_it}}\n\n{{{{#puzzles {id}}}}}\n");
    }
    if has_stages {
        page += &format!("\n{{{{#fine_print {id}}}}}\n");
    }
    files::write_text(&lesson(context, chapter, id), &page)
}

/// `course.toml` with one more exercise at the end of a chapter.
fn add_to_course(course: &str, chapter: &str, id: &str) -> String {
    let entry = format!("  {{ id = \"{id}\" }},\n");
    let from = course.find(&format!("id = \"{chapter}\"\n")).unwrap_or(course.len());
    let until = course[from..].find("\n[[chapter]]").map_or(course.len(), |end| from + end);
    match course[from..until]
        .find("exercise = [\n")
        .and_then(|list| Some(from + list + course[from + list..].find("\n]")? + 1))
    {
        Some(end) => format!("{}{entry}{}", &course[..end], &course[end..]),
        None => format!("{}\nexercise = [\n{entry}]\n{}", course[..until].trim_end(), &course[until..]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_gets_the_modules_that_its_original_shares() {
        let source = "#[cfg(any(feature = \"a\", feature = \"b\"))]\nmod small;\n#[cfg(feature = \"a\")]\npub mod a;\n";
        assert_eq!(with_shared_modules(source, "a", "c"), source.replacen("\"a\"", "\"a\", feature = \"c\"", 1));
    }

    #[test]
    fn a_word_is_replaced_where_it_stands_by_itself() {
        let names = BTreeMap::from([("raft", "boat"), ("ch07", "ch08")]);
        let text = "use ch07::raft::Raft; // raft, raft_log, `raft`";
        assert_eq!(renamed(text, &names), "use ch08::boat::Raft; // boat, raft_log, `boat`");
        assert_eq!(renamed("use check::raft::Limits;", &names), "use check::raft::Limits;");
    }

    #[test]
    fn hidden_files_are_not_copied() {
        let scratch = testkit::Scratch::new("new-hidden");
        scratch.write("from/mod.rs", "");
        fs::write(scratch.0.join("from/.DS_Store"), [0, 0xff]).unwrap();
        copy(&scratch.0.join("from"), &scratch.0.join("to"), &BTreeMap::new()).unwrap();
        assert!(scratch.0.join("to/mod.rs").exists() && !scratch.0.join("to/.DS_Store").exists());
    }

    #[test]
    fn an_exercise_is_entered_at_the_end_of_its_chapter() {
        let course = "[[chapter]]\nid = \"a\"\nexercise = [\n  { id = \"x\" },\n]\n\n[[chapter]]\nid = \"b\"\n";
        let both = add_to_course(&add_to_course(course, "a", "y"), "b", "z");
        let wanted = "[[chapter]]\nid = \"a\"\nexercise = [\n  { id = \"x\" },\n  { id = \"y\" },\n]\n\n[[chapter]]\nid = \"b\"\nexercise = [\n  \
                      { id = \"z\" },\n]\n";
        assert_eq!(both, wanted);
    }
}
