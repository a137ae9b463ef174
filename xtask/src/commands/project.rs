//! `project`: a new crate for a system of the learner's own.

use std::fs;
use std::path::Path;

use course::project::{FOLDER, LESSON_COMMAND, Project, TEMPLATE, lock};
use course::{Context, checkout, lookup};
use system::{Exit, Failure, files, stdout};

use crate::cli::ProjectArgs;

/// The folder of the template, from the root.
const TEMPLATE_FOLDER: &str = "lessons/project";

/// The files that are copied. Cargo sees the project once it has the third, so an interrupted copy stops no command.
const FILES: [&str; 4] = ["Cargo.toml", "src/lib.rs", "play-and-run/play.rs", "play-and-run/run.rs"];

/// The name becomes a part of long paths in the build folder.
const MAX_NAME_LETTERS: usize = 40;

/// Rust's keywords, and the crates that come with it.
const RUST_NAMES: &str = "abstract alloc as async await become box break const continue core crate do dyn else enum \
    extern false final fn for gen if impl in let loop macro match mod move mut override priv proc_macro pub ref return \
    self static std struct super test trait true try type typeof unsafe unsized use virtual where while yield";

/// The `project` command.
///
/// # Errors
/// If the name is invalid or taken, the template can't be read, or a write fails.
pub fn run(context: &Context, args: &ProjectArgs) -> Result<Exit, Failure> {
    let project = make(context, &args.name)?;
    stdout::print(&format!(
        "{} has a small system that works, and its tests.\nChange it, or replace it with your own.\n\n  \
         read first:         {LESSON_COMMAND}\n{}\n",
        checkout::relative(&context.root, &project.folder.join("src/lib.rs")),
        project.commands()
    ));
    Ok(Exit::Ok)
}

fn make(context: &Context, name: &str) -> Result<Project, Failure> {
    if let Some(reason) = objection(context, name) {
        return Err(Failure::new(format!(
            "No project was made: `{}` {reason}.\n\nChoose another name, in the style of `my_system`.",
            intake::excerpt(name)
        )));
    }
    let texts = FILES.iter().map(|file| from_template(&context.root, file, name)).collect::<Result<Vec<_>, _>>()?;
    let above = context.root.join(FOLDER);
    fs::create_dir_all(&above).map_err(|error| files::cannot_write(&above, &error))?;
    let folder = above.join(name);
    // This fails if another command has just taken the name.
    fs::create_dir(&folder).map_err(|error| files::cannot_write(&folder, &error))?;
    for (file, text) in FILES.iter().zip(texts) {
        files::write_text(&folder.join(file), &text)?;
    }
    Ok(Project { name: name.to_owned(), folder })
}

/// What is wrong with a name, as the rest of a sentence about it.
fn objection(context: &Context, name: &str) -> Option<String> {
    let root = &context.root;
    let taken = Project::all(root).into_iter().find(|project| project.name == name).map(|project| project.folder);
    let folder = taken.unwrap_or_else(|| root.join(FOLDER).join(name));
    Some(if !lookup::is_name(name) {
        "must begin with a letter, and have only a to z, digits and `_`".to_owned()
    } else if name.len() > MAX_NAME_LETTERS {
        format!("has more than {MAX_NAME_LETTERS} characters")
    } else if RUST_NAMES.split(' ').any(|reserved| reserved == name) {
        "is a keyword or a built-in crate of Rust".to_owned()
    } else if is_windows_device(name) {
        "can't be the name of a folder on Windows".to_owned()
    } else if context.course.exercise(name).is_some() || context.course.chapter(name).is_some() {
        "is an exercise or a chapter of the course".to_owned()
    } else if folder.symlink_metadata().is_ok() {
        format!("is taken by {}, which was not changed", checkout::relative(root, &folder))
    } else if lock::has_crate(&fs::read_to_string(root.join("Cargo.lock")).unwrap_or_default(), name) {
        "is a crate that the course uses".to_owned()
    } else {
        return None;
    })
}

fn is_windows_device(name: &str) -> bool {
    let stem = name.strip_suffix(|last: char| last.is_ascii_digit());
    ["aux", "con", "nul", "prn"].contains(&name) || matches!(stem, Some("com" | "lpt"))
}

/// A file of the template, with the project's name, and without the marks by which the lesson includes its parts.
fn from_template(root: &Path, file: &str, name: &str) -> Result<String, Failure> {
    let path = root.join(TEMPLATE_FOLDER).join(file);
    let text = fs::read_to_string(&path).map_err(|error| {
        let advice = checkout::restore_advice(&path);
        Failure::new(format!("No project was made: {TEMPLATE_FOLDER}/{file} can't be read: {error}.\n\n{advice}"))
    })?;
    let lines = text.split_inclusive('\n').filter(|line| !line.starts_with("// ANCHOR"));
    Ok(String::from_iter(lines).replace(TEMPLATE, name))
}

#[cfg(test)]
mod tests;
