//! Every link, anchor, include and picture of the book leads somewhere.
//!
//! Pages elsewhere are not fetched: a verdict that depends on somebody else's server would differ from day to day.

use std::fs;
use std::path::{Component, Path, PathBuf};

use course::Course;
use show::typeset::expand::Lessons;
use show::typeset::stages;

pub use crate::page::Pages;
use crate::page::{self, Page, Reference};
use crate::{Location, Problem, agreement, include, summary};

/// Checks the book whose `book.toml` is in `root`; `course.toml`, if there is one, is looked for beside that folder.
///
/// The problems are sorted by place. If there are none, a reader can follow every link in the book.
pub fn check(root: &Path) -> Vec<Problem> {
    let mut problems = Vec::new();
    if let Err(problem) = check_into(root, &mut problems) {
        problems.push(problem);
    }
    problems.sort();
    problems.dedup();
    problems
}

fn check_into(root: &Path, problems: &mut Vec<Problem>) -> Result<(), Problem> {
    let source = root.join("src");
    let entries = summary::read(&source)?;
    let mut pages = Pages::new();
    let checkout = checkout_of(root);
    // The command refuses a course that can't be loaded, and says why.
    let whole_course = Course::load(&checkout).ok();
    let paths = || entries.iter().filter_map(|entry| entry.path.as_deref());
    let lessons = Lessons::for_book(&checkout, whole_course.as_ref(), paths());
    for path in paths() {
        let file = source.join(path);
        // The includes of contracts are held to the same rules as all others.
        include::expand(&file, problems);
        let markdown = fs::read_to_string(&file).unwrap_or_default();
        let lacks = whole_course.iter().flat_map(|course| lacks(course, path, &markdown));
        problems.extend(lacks.map(|message| Problem::new(Location::file(&file), message)));
        let mut lines = include::expand_pieces(&file, lessons.pieces(path, &markdown), problems);
        lines.iter_mut().for_each(|line| line.text = page::link_citations(path, &line.text));
        let mut page = page::read(&lines);
        problems.append(&mut page.problems);
        pages.insert(path.to_owned(), page);
    }
    for (path, page) in &pages {
        for reference in &page.references {
            if let Err(message) = resolve(reference, path, &source, &pages) {
                problems.push(Problem::new(reference.location.clone(), message));
            }
        }
    }
    if let Some(course) = agreement::read(&checkout.join("course.toml"))? {
        let summary = source.join("SUMMARY.md");
        problems.append(&mut agreement::compare_titles(&course, &entries, &summary));
        problems.append(&mut agreement::compare_exercises(&course, &pages, &summary));
    }
    if pages.is_empty() {
        let summary = Location::file(&source.join("SUMMARY.md"));
        problems.push(Problem::new(summary, "names no page"));
    }
    Ok(())
}

/// What the page at `path` lacks, if it is that of an exercise with stages.
fn lacks(course: &Course, path: &str, markdown: &str) -> Vec<String> {
    let id = path.split_once('/').and_then(|(_, file)| file.strip_suffix(".md"));
    id.and_then(|id| course.exercise(id)).map(|(_, exercise)| stages::lacks(exercise, markdown)).unwrap_or_default()
}

/// The checkout that has the book in `root`.
pub(crate) fn checkout_of(root: &Path) -> PathBuf {
    root.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new(".")).to_path_buf()
}

/// Finds what `reference`, on the page at `path`, leads to.
fn resolve(reference: &Reference, path: &str, source: &Path, pages: &Pages) -> Result<(), String> {
    let target = reference.target.as_str();
    if target.is_empty() {
        return Err("leads nowhere: the link is empty".into());
    }
    if is_external(target) {
        return if reference.is_image {
            Err(format!("shows `{target}` from another site; keep a copy in the book, which is also read offline"))
        } else {
            Ok(())
        };
    }
    let (file, anchor) = match target.split_once('#') {
        Some((file, anchor)) => (file, Some(anchor)),
        None => (target, None),
    };
    let file = if file.is_empty() {
        path.to_owned()
    } else {
        normalised(path, file).ok_or_else(|| format!("`{target}` leads out of the book"))?
    };
    match pages.get(&file) {
        Some(page) => anchor.map_or(Ok(()), |anchor| find_anchor(anchor, page, &file)),
        None => find_file(&file, target, source),
    }
}

fn is_external(target: &str) -> bool {
    ["https://", "http://", "mailto:"].iter().any(|scheme| target.starts_with(scheme))
}

fn find_anchor(anchor: &str, page: &Page, file: &str) -> Result<(), String> {
    if page.anchors.contains(anchor) || page.boxes.contains(anchor) {
        return Ok(());
    }
    let near = page.anchors.iter().find(|id| id.starts_with(anchor) || anchor.starts_with(id.as_str()));
    let hint = near.map_or(String::new(), |id| format!("; there is `#{id}`"));
    Err(format!("`{file}` has no heading or element with the id `{anchor}`{hint}"))
}

fn find_file(file: &str, target: &str, source: &Path) -> Result<(), String> {
    if file.ends_with(".html") {
        return Err(format!("`{target}` names the built page; link to its `.md`"));
    }
    if !source.join(file).is_file() {
        return Err(format!("`{target}` does not exist: no file `{file}` in the book's source"));
    }
    if file.ends_with(".md") {
        return Err(format!("`{target}` is not a page of its own; SUMMARY.md does not list it"));
    }
    Ok(())
}

/// `target`, relative to the page at `path`, as a path from the source folder; `None` if it leads out of it.
pub(crate) fn normalised(path: &str, target: &str) -> Option<String> {
    let folder = Path::new(path).parent().unwrap_or(Path::new(""));
    let mut parts: Vec<String> = Vec::new();
    for component in folder.join(target).components() {
        match component {
            Component::Normal(part) => parts.push(part.to_str()?.to_owned()),
            Component::CurDir => {}
            Component::ParentDir => drop(parts.pop()?),
            Component::RootDir | Component::Prefix(_) => return None,
        }
    }
    Some(parts.join("/"))
}
