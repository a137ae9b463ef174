//! The parts of a problem as HTML, for a sheet and for the book.

use maud::{Markup, html};

use crate::problem::{Answer, Block, Problem};

/// A statement or a working.
pub fn blocks(blocks: &[Block]) -> Markup {
    html! {
        @for block in blocks {
            @match block {
                Block::Text(text) => p { (text) },
                Block::Steps(steps) => ol type="1" { @for step in steps { li { (step) } } },
                Block::Table { headings, rows } => table {
                    thead { tr { @for heading in headings { th { (heading) } } } }
                    tbody { @for row in rows { tr { @for cell in row { td { (cell) } } } } }
                },
                Block::Figure(drawing) => figure { (drawing.svg()) },
            }
        }
    }
}

/// The problem as a student gets it on paper, with a blank or with boxes for each answer.
pub fn unsolved(problem: &Problem) -> Markup {
    html! {
        (blocks(&problem.statement))
        ol.questions type="a" {
            @for question in &problem.questions { li { p { (question.text) } p.blank { (blank(&question.answer)) } } }
        }
    }
}

/// The problem with its answers, and the steps that lead to them.
pub fn solved(problem: &Problem) -> Markup {
    html! {
        (blocks(&problem.statement))
        @if !problem.working.is_empty() { div.working { (blocks(&problem.working)) } }
        ol.questions type="a" {
            @for question in &problem.questions {
                li {
                    p { (question.text) }
                    div.working { (blocks(&question.working)) p.answer { strong { "Answer: " (question.answer) } } }
                }
            }
        }
    }
}

/// The place for an answer. It shows the form of the answer, and nothing of its value.
pub fn blank(answer: &Answer) -> Markup {
    const LINE: &str = "____________________";
    html! {
        @match answer {
            Answer::YesNo(_) => { span.option { "○ yes" } " " span.option { "○ no" } },
            Answer::Number { unit, .. } => { "Answer: " (LINE) " " (unit) },
            Answer::Numbers(_) => { "Answer: " (LINE) (LINE) },
            Answer::OneOf { options, .. } => { "Mark one: " @for option in options { span.option { "○ " (option) } " " } },
            Answer::SomeOf(options) => {
                "Mark all that apply: "
                span.options {
                    @for (option, _) in options { span.option { "□ " (option) } " " }
                    span.option { "□ none of them" }
                }
            },
        }
    }
}
