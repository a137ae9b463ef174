//! `course.toml` and the book name the same chapters and exercises.
//!
//! `course.toml` is the only place for titles and ids; the book repeats them, and so it is checked against it.

use std::path::Path;
use std::{fs, io};

use serde::Deserialize;

use crate::page::Pages;
use crate::summary::Entry;
use crate::{Location, Problem};

/// What the book needs of `course.toml`; the command reads all of it and is strict about the rest.
#[derive(Clone, Debug, Deserialize)]
pub struct Course {
    /// The chapters, in the order in which they are taught.
    #[serde(rename = "chapter")]
    pub chapters: Vec<Chapter>,
}

/// A chapter.
#[derive(Clone, Debug, Deserialize)]
pub struct Chapter {
    /// The chapter's id, such as `ch01`; its page is then `ch01.md`.
    pub id: String,
    /// The title, as in the table of contents.
    pub title: String,
    /// The chapter's exercises; empty as long as they are not written.
    #[serde(rename = "exercise", default)]
    pub exercises: Vec<Exercise>,
}

/// An exercise, whose page is `chNN/ID.md`.
#[derive(Clone, Debug, Deserialize)]
pub struct Exercise {
    /// The exercise's id, such as `flaky_rpc`.
    pub id: String,
}

/// Reads `course.toml`; `None` where there is none.
pub fn read(file: &Path) -> Result<Option<Course>, Problem> {
    let text = match fs::read_to_string(file) {
        Ok(text) => text,
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
        Err(error) => return Err(Problem::new(Location::file(file), format!("cannot be read: {error}"))),
    };
    toml::from_str(&system::settings::with_toml_line_ends(&text))
        .map(Some)
        .map_err(|error| Problem::new(Location::file(file), format!("is not a course: {error}")))
}

/// Every chapter of the course is in the table of contents, in order, with its title.
pub fn compare_titles(course: &Course, entries: &[Entry], summary: &Path) -> Vec<Problem> {
    let in_course: Vec<&str> = course.chapters.iter().map(|chapter| chapter.title.as_str()).collect();
    let in_book: Vec<&str> =
        entries.iter().filter(|entry| entry.depth == 1).map(|entry| entry.title.as_str()).collect();
    if in_course == in_book {
        return Vec::new();
    }
    let message = format!("lists the chapters {in_book:?}, but course.toml has {in_course:?}");
    vec![Problem::new(Location::file(summary), message)]
}

/// Every exercise has its page, whose heading has its id: old addresses are recognised by it.
pub fn compare_exercises(course: &Course, pages: &Pages, summary: &Path) -> Vec<Problem> {
    let mut problems = Vec::new();
    for chapter in &course.chapters {
        for Exercise { id } in &chapter.exercises {
            let path = format!("{}/{id}.md", chapter.id);
            match pages.get(&path) {
                Some(page) if page.anchors.contains(id) => {}
                Some(_) => {
                    let message = format!("has no heading with `{{#{id}}}`");
                    problems.push(Problem::new(Location::file(&summary.with_file_name(&path)), message));
                }
                None => {
                    let message = format!("has no page `{path}` for the exercise `{id}`; `cargo xtask stubs` lists it");
                    problems.push(Problem::new(Location::file(summary), message));
                }
            }
        }
    }
    problems
}

#[cfg(test)]
mod tests {
    use super::*;

    fn course() -> Course {
        let text = "title = \"T\"\n[[chapter]]\nid = \"ch01\"\ntitle = \"One\"\n[[chapter.exercise]]\nid = \"a\"\n";
        toml::from_str(text).expect("a course")
    }

    fn entry(title: &str, depth: usize) -> Entry {
        Entry { title: title.into(), path: None, depth }
    }

    #[test]
    fn a_title_that_differs_is_a_problem() {
        let file = Path::new("SUMMARY.md");
        assert_eq!(compare_titles(&course(), &[entry("Introduction", 0), entry("One", 1), entry("a", 2)], file), []);
        assert_eq!(compare_titles(&course(), &[entry("Won", 1)], file).len(), 1);
    }

    #[test]
    fn an_exercise_without_a_page_or_whose_page_lacks_its_id_is_a_problem() {
        let problems = |pages: &Pages| compare_exercises(&course(), pages, Path::new("SUMMARY.md"));
        let mut pages = Pages::new();
        assert!(problems(&pages)[0].message.contains("no page `ch01/a.md`"));
        pages.entry("ch01/a.md".into()).or_default();
        assert!(problems(&pages)[0].message.contains("{#a}"));
        pages.entry("ch01/a.md".into()).or_default().anchors.insert("a".into());
        assert_eq!(problems(&pages), []);
    }
}
