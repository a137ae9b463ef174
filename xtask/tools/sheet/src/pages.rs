//! The problems, the answers and the key as HTML. A page needs no other file and no network.

use std::collections::BTreeSet;

use gradebook::names::Names;
use maud::{DOCTYPE, Markup, PreEscaped, html};
use problems::html::{blank, blocks};
use problems::reading::labelled;
use spreadsheet::headings::folded;

use crate::marks::rule_for;
use crate::paper::{Label, Paper, Part, Section};
use crate::sheet::Sheet;

pub const PROBLEMS: &str = "problems.html";
pub const ANSWERS: &str = "answers.html";
pub const KEY: &str = "key.html";
/// The folder with a page for each student.
pub const STUDENTS: &str = "students";

/// The path of each student's own page. It is empty for a paper without a student.
pub fn own_files(papers: &[Paper]) -> Vec<String> {
    let mut names = Names::default();
    let mut path = |paper: &Paper| {
        let words = paper.owner().split([' ', '-', '@', '.']).map(folded).collect::<Vec<_>>();
        format!("{STUDENTS}/{}.html", names.give(&words.join("-")))
    };
    papers.iter().map(|paper| if paper.student.is_some() { path(paper) } else { String::new() }).collect()
}

pub fn problems(sheet: &Sheet, papers: &[Paper]) -> String {
    let body = html! {
        @for paper in papers {
            article {
                (header(&sheet.title, &paper.code))
                (name(paper))
                div.instructions { (blocks(&sheet.scheme.instructions)) (rules(paper)) }
                (sections(paper, |_| html! {}, |_, part| space_for(part)))
            }
        }
    };
    page("problems", &sheet.title, papers, &body)
}

pub fn answers(sheet: &Sheet, papers: &[Paper]) -> String {
    let title = format!("{}: worked answers", sheet.title);
    let body = html! {
        // The seed is on a cover page, so that one student's pages give away nothing about the others.
        @if papers[0].student.is_some() { article { (header(&title, &sheet.code())) (seed_note(sheet, true)) } }
        @for paper in papers {
            article {
                (header(&title, &paper.code))
                @if paper.student.is_some() { (name(paper)) } @else { (seed_note(sheet, false)) }
                (sections(paper, shared_working, |_, part| working(part)))
            }
        }
    };
    page("answers", &title, papers, &body)
}

/// One student's worked answers, with the `total` above them and a `remark` after each part.
pub fn marked(sheet: &Sheet, paper: &Paper, total: &str, remark: impl Fn(Label) -> Markup) -> String {
    let title = format!("{}: marks", sheet.title);
    let body = html! {
        article {
            (header(&title, &paper.code))
            (name(paper))
            div.instructions { p { strong { (total) } } (rules(paper)) }
            (sections(paper, shared_working, |label, part| html! { (working(part)) p.remark { (remark(label)) } }))
        }
    };
    page("marked", &title, std::slice::from_ref(paper), &body)
}

pub fn key(sheet: &Sheet, papers: &[Paper]) -> String {
    let title = format!("{}: key", sheet.title);
    let marks = Vec::from_iter(papers[0].parts().map(|(label, part)| format!("{label}:\u{a0}{}", part.marks)));
    let body = html! {
        (header(&title, &sheet.code()))
        (seed_note(sheet, true))
        div.instructions { (rules(&papers[0])) p { "The marks of the parts are " (marks.join(", ")) "." } }
        div.columns {
            @for paper in papers {
                section {
                    h2 { bdi { (paper.owner()) } " " small { (paper.code) } }
                    ol { @for (section, number) in paper.sections.iter().zip(1..) { li { (short_answers(section, number)) } } }
                }
            }
        }
    };
    page("key", &title, &[], &body)
}

fn short_answers(section: &Section, number: usize) -> Markup {
    html! {
        @for (label, part) in section.labelled_parts(number) {
            span.option {
                @if let Some(letter) = label.letter { "(" (letter) ") " }
                @if let Some(answer) = &part.answer { strong { (labelled(answer)) } } @else { "marked by hand" }
            } " "
        }
    }
}

/// Each heading repeats the student's name, because printed pages get separated.
fn sections(paper: &Paper, above_parts: fn(&Section) -> Markup, below: impl Fn(Label, &Part) -> Markup) -> Markup {
    html! {
        @for (section, number) in paper.sections.iter().zip(1..) {
            section {
                h2 { span { (number) ". " (section.title) } " " small { bdi { (paper.owner()) } } }
                (blocks(&section.statement))
                (above_parts(section))
                ol class=(if section.parts.len() > 1 { "questions" } else { "single" }) type="a" {
                    @for (label, part) in section.labelled_parts(number) {
                        li { p { span.marks { "[" (part.marks.with_unit()) "] " } (part.text) } (below(label, part)) }
                    }
                }
            }
        }
    }
}

/// A written answer gets two lines for each mark, up to most of a page.
fn space_for(part: &Part) -> Markup {
    html! {
        @if let Some(answer) = &part.answer { p.blank { (blank(&labelled(answer))) } }
        @else { @for _ in 0..((2.0 * part.marks.points()) as usize).clamp(2, 24) { div.ruled {} } }
    }
}

fn shared_working(section: &Section) -> Markup {
    html! { @if !section.working.is_empty() { div.working { (blocks(&section.working)) } } }
}

fn working(part: &Part) -> Markup {
    html! {
        div.working {
            (blocks(&part.working))
            @if let Some(answer) = &part.answer { p.answer { strong { "Answer: " (labelled(answer)) } } }
        }
    }
}

fn rules(paper: &Paper) -> Markup {
    let rules: BTreeSet<&str> = paper.parts().filter_map(|(_, part)| rule_for(part.answer.as_ref()?)).collect();
    html! {
        p.rules {
            "This sheet has " (paper.full_marks().with_unit()) ". "
            "A single number or choice is right or wrong, and a blank earns nothing."
            @for rule in rules { " " (rule) }
        }
    }
}

pub fn header(title: &str, code: &str) -> Markup {
    html! { header { h1 { (title) } small { "Sheet " (code) } } }
}

pub fn name(paper: &Paper) -> Markup {
    html! { p.student { "Name: " @if let Some(student) = &paper.student { bdi { (student) } } @else { span.line {} } } }
}

fn seed_note(sheet: &Sheet, is_for_a_class: bool) -> Markup {
    html! {
        p.seed {
            "The seed is " code { (sheet.seed) } ". Whoever knows it can compute all answers. "
            "This command draws the same problems again:" br;
            code {
                "cargo xtask sheet " (sheet.arguments())
                @if is_for_a_class { " --students FILE" }
                @if !sheet.scheme.text.is_empty() { " --scheme FILE" }
            }
            @if is_for_a_class { br; "Each student's code has a second half. Compare that too, if their sheet shows one." }
        }
    }
}

/// An element can't reset the counter of pages, so each paper gets named pages with a counter of their own. The papers
/// are counted from the end, because a cover page may come first.
fn page_numbers(papers: &[Paper]) -> String {
    let rule = |(Paper { code, .. }, place): (&Paper, usize)| {
        format!(
            "article:nth-last-of-type({place}) {{ page: p{place}; }}\n@page p{place} {{ counter-increment: p{place}; \
             @bottom-right {{ content: \"Sheet {code}, page \" counter(p{place}); }} }}\n"
        )
    };
    papers.iter().rev().zip(1..).map(rule).collect()
}

fn page(class: &str, title: &str, papers: &[Paper], body: &Markup) -> String {
    styled(class, title, &page_numbers(papers), body)
}

/// A page with the common style, and these further rules of CSS.
pub fn styled(class: &str, title: &str, rules: &str, body: &Markup) -> String {
    let document = html! {
        (DOCTYPE)
        html lang="en" {
            head {
                meta charset="utf-8";
                meta name="viewport" content="width=device-width, initial-scale=1";
                title { (title) }
                style { (PreEscaped(include_str!("pages.css"))) (PreEscaped(rules)) }
            }
            body class=(class) { (body) }
        }
    };
    document.into_string()
}
