//! The problems under "Practice" in each chapter.
//!
//! They are drawn when the book is built, into a plain script for each chapter. So they need neither a server nor
//! WebAssembly. `lessons/web/practice.js` shows them. The page itself has one problem, for a reader without scripts.

use std::path::Path;
use std::{fs, io};

use maud::{Markup, html};
use problems::html::{blocks, solved, unsolved};
use problems::{Answer, Edition, KINDS, Kind, Notation, Problem, Question};
use serde::Serialize;
use show::typeset::practice::slot;
use sim::Seed;

const PROBLEMS_PER_KIND: u64 = 30;

/// The folder of the scripts in the built book.
const FOLDER: &str = "practice";

/// A kind, as `lessons/web/practice.js` reads it.
#[derive(Serialize)]
struct ShownKind {
    title: String,
    /// The address of the section that teaches it, from the root of the book.
    section: String,
    problems: Vec<ShownProblem>,
}

#[derive(Serialize)]
struct ShownProblem {
    statement_html: String,
    working_html: String,
    questions: Vec<ShownQuestion>,
}

#[derive(Serialize)]
struct ShownQuestion {
    text: String,
    answer_text: String,
    answer: Answer,
    notation: Notation,
    working_html: String,
}

impl From<&Kind> for ShownKind {
    fn from(kind: &Kind) -> Self {
        ShownKind {
            title: format!("{}{}", kind.title, if kind.is_optional() { " (optional)" } else { "" }),
            section: format!("{}.html#{}", chapter_id(kind), kind.section),
            problems: (0..PROBLEMS_PER_KIND).map(|index| draw(kind, index).into()).collect(),
        }
    }
}

impl From<(Problem, Vec<Notation>)> for ShownProblem {
    fn from((Problem { statement, questions, working }, notations): (Problem, Vec<Notation>)) -> Self {
        let questions = questions.into_iter().zip(notations).map(ShownQuestion::from).collect();
        ShownProblem { statement_html: blocks(&statement).0, working_html: blocks(&working).0, questions }
    }
}

impl From<(Question, Notation)> for ShownQuestion {
    fn from((Question { text, answer, working }, notation): (Question, Notation)) -> Self {
        ShownQuestion { text, answer_text: answer.to_string(), answer, notation, working_html: blocks(&working).0 }
    }
}

/// Each problem draws its own case, so that a reader meets all of them.
fn draw(kind: &Kind, index: u64) -> (Problem, Vec<Notation>) {
    let seed = Seed::new(0).part("practice", index);
    kind.problem_in(Edition::LATEST, seed, seed)
}

fn chapter_id(kind: &Kind) -> String {
    format!("ch{:02}", kind.chapter)
}

/// The chapters that have a slot in this page, each with its kinds.
fn chapters_in(page: &str) -> impl Iterator<Item = (String, &'static [Kind])> {
    let chapters = KINDS.chunk_by(|one, next| one.chapter == next.chapter).map(|kinds| (chapter_id(&kinds[0]), kinds));
    chapters.filter(|(chapter, _)| page.contains(&slot(chapter)))
}

fn insert(page: &str, chapter: &str, content: &Markup) -> String {
    page.replace(&slot(chapter), &(slot(chapter) + &content.0))
}

/// The page with one problem in each of its slots.
fn add_for_paper(page: &str) -> String {
    chapters_in(page).fold(page.to_owned(), |page, (chapter, kinds)| {
        insert(&page, &chapter, &html! { p { strong { (kinds[0].title) } } (unsolved(&draw(&kinds[0], 0).0)) })
    })
}

/// The same, and each problem has its folded answer, which `lessons/web/paper.js` moves to the end of the book.
pub(crate) fn add_with_answers(page: &str) -> String {
    let with_answers = chapters_in(page).fold(page.to_owned(), |page, (chapter, kinds)| {
        let problem = Problem { statement: Vec::new(), ..draw(&kinds[0], 0).0 };
        insert(&page, &chapter, &html! { details { summary { "Answer" } (solved(&problem)) } })
    });
    add_for_paper(&with_answers)
}

/// As [`add_for_paper`], and each slot loads the script of its chapter, which is written into the book in `book`.
pub(crate) fn add_with_scripts(page: &str, path_to_root: &str, book: &Path) -> io::Result<String> {
    chapters_in(page).try_fold(add_for_paper(page), |page, (chapter, kinds)| {
        let json = serde_json::to_string(&kinds.iter().map(ShownKind::from).collect::<Vec<_>>())?;
        let script = format!("{FOLDER}/{chapter}.js");
        fs::create_dir_all(book.join(FOLDER))?;
        fs::write(book.join(&script), format!("Practice.mount(document.currentScript.parentElement, {json});\n"))?;
        Ok(insert(&page, &chapter, &html! { script defer src={ (path_to_root) (script) } {} }))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{include, page};

    #[test]
    fn the_chapter_of_each_kind_has_its_section_and_sets_its_problems() {
        for kind in KINDS {
            let chapter = chapter_id(kind);
            let lines = include::expand(&testkit::root().join(format!("lessons/src/{chapter}.md")), &mut Vec::new());
            let page = page::read(&lines);
            assert!((&page.anchors | &page.boxes).contains(kind.section), "{chapter} has no #{}", kind.section);
            assert!(lines.iter().any(|line| line.text == format!("{{{{#practice {chapter}}}}}")), "{chapter}");
        }
    }

    #[test]
    fn only_a_page_with_a_slot_gets_a_problem_and_a_script() {
        let book = tempfile::tempdir().unwrap();
        assert_eq!(add_with_scripts("<p>", "", book.path()).unwrap(), "<p>");
        let page = add_with_scripts(&slot("ch01"), "../", book.path()).unwrap();
        assert!(page.contains("src=\"../practice/ch01.js\"") && page.contains("class=\"blank\""), "{page}");
        assert_eq!(fs::read_dir(book.path().join(FOLDER)).unwrap().count(), 1);
    }
}
