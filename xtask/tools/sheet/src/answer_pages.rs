//! The page on which a student hands in all final answers, so that nobody has to look for them among the problems.

use maud::{Markup, html};
use problems::Answer;
use problems::reading::labelled;

use crate::pages;
use crate::paper::{Label, Paper, Part};
use crate::sheet::Sheet;

pub const FILE: &str = "answer-pages.html";

/// With more, a box would be too small for a handwritten list. Letter, the shorter paper, has room for 22 rows of three.
const MAX_BOXES_PER_SIDE: usize = 66;
const MAX_BOXES_IN_TWO_COLUMNS: usize = 32;

/// The students are in the order of the problems, and their boxes in the order of the columns of `responses.csv`.
pub fn html(sheet: &Sheet, papers: &[Paper]) -> String {
    let title = format!("{}: answer page", sheet.title);
    let body = html! {
        @for paper in papers {
            @let parts = Vec::from_iter(paper.parts());
            @for (boxes, number) in parts.chunks(MAX_BOXES_PER_SIDE).zip(1..) {
                article {
                    (pages::header(&title, &paper.code))
                    (pages::name(paper))
                    p.rules {
                        @if sides(paper) > 1 { strong { "Side " (number) " of " (sides(paper)) ". " } }
                        "Write each final answer into its box, row by row. Check that your problems have the same code."
                        @if boxes.iter().any(|(_, part)| part.answer.is_none()) {
                            " Where a box is for the marker, answer on the lines below the question."
                        }
                    }
                    div.boxes.narrow[parts.len() > MAX_BOXES_IN_TWO_COLUMNS] {
                        @for (label, part) in boxes { (answer_box(*label, part)) }
                    }
                }
            }
        }
    };
    pages::styled("answer-pages", &title, include_str!("answer_pages.css"), &body)
}

/// A line for the terminal if one side is not enough, or nothing.
pub fn note(paper: &Paper) -> String {
    match sides(paper) {
        ..=1 => String::new(),
        sides => format!(
            "Each student's answer page has {sides} sides, because the sheet has {} parts, and {MAX_BOXES_PER_SIDE} fit on \
             one.\n",
            paper.parts().count()
        ),
    }
}

fn sides(paper: &Paper) -> usize {
    paper.parts().count().div_ceil(MAX_BOXES_PER_SIDE)
}

/// The box of a written answer is for its marks, as its column is.
fn answer_box(label: Label, part: &Part) -> Markup {
    html! {
        div.box.for-marker[part.answer.is_none()] {
            b { (label) }
            @if let Some(answer) = &part.answer { small { (prompt(answer)) } }
            @else { small { "for the marker (up to " (part.marks.with_unit()) ")" } }
        }
    }
}

/// What to write. It tells nothing of the value, not even the length of a list.
fn prompt(answer: &Answer) -> String {
    let noun = if labelled(answer) == *answer { "option" } else { "letter" };
    match answer {
        Answer::YesNo(_) => "yes or no".to_owned(),
        Answer::Number { unit: "", .. } => "a number".to_owned(),
        Answer::Number { unit, .. } => format!("a number ({unit})"),
        Answer::Numbers(_) => "numbers, with commas".to_owned(),
        Answer::OneOf { .. } => format!("one {noun}"),
        Answer::SomeOf(_) => format!("all {noun}s that apply, or “none”"),
    }
}
