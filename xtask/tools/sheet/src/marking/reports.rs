//! The marks as a table, as a page for each student, and as text for the terminal.

use gradebook::plain;
use intake::excerpt;
use maud::html;

use super::answer::{Outcome, WRONG};
use super::rows::{Answered, Attempt, Marking, Remark};
use crate::folder::File;
use crate::marks::Marks;
use crate::paper::Paper;
use crate::sheet::Sheet;
use crate::{pages, tables};

pub const MARKS: &str = "marks.csv";
pub const REVIEW: &str = "review.csv";

/// How many entries of a list the terminal shows.
const MAX_SHOWN: usize = 15;

pub fn files(sheet: &Sheet, marking: &Marking) -> Vec<File> {
    let mut files = vec![File::private(MARKS, marks(marking)), File::private(REVIEW, review(marking))];
    for ((paper, attempt), name) in marking.papers.iter().zip(&marking.attempts).zip(pages::own_files(&marking.papers))
    {
        if let Attempt::Answered(parts) = attempt {
            files.push(File::private(name, page(sheet, paper, parts, attempt.total())));
        }
    }
    files
}

fn page(sheet: &Sheet, paper: &Paper, parts: &[Answered], total: Option<Marks>) -> String {
    let total = match total {
        Some(total) => format!("You have {total} of {}.", paper.full_marks().with_unit()),
        None => "There is no total yet, because a part is not marked.".to_owned(),
    };
    pages::marked(sheet, paper, &total, |label| {
        let part = parts.iter().find(|part| part.label == label).expect("each part has an outcome");
        html! {
            @if !part.typed.is_empty() { "Your answer: " bdi { code { (plain::lines(&part.typed)) } } br; }
            @match &part.outcome {
                Outcome::Marked(marks, why) | Outcome::Noted(marks, why) => { strong { (marks.with_unit()) ". " } (why) },
                Outcome::Open(_) => strong { "This part is not marked yet." },
            }
        }
    })
}

fn marks(marking: &Marking) -> String {
    let labels = Vec::from_iter(marking.papers.iter().take(1).flat_map(Paper::parts).map(|(label, _)| label));
    let headings = ["Status", "Total", "Out of"].map(str::to_owned).into_iter();
    let headings = headings.chain(labels.iter().map(|label| label.marks_heading())).chain(["File".to_owned()]);
    let cell = |marks: Option<Marks>| marks.map(|marks| marks.to_string()).unwrap_or_default();
    let row = |((paper, attempt), file): ((&Paper, &Attempt), String)| {
        let status = match attempt {
            Attempt::Absent => "absent",
            _ if attempt.total().is_some() => "marked",
            _ => "to review",
        };
        let parts = match attempt {
            Attempt::Answered(parts) => parts.iter().map(|part| cell(part.outcome.marks())).chain([file]).collect(),
            _ => vec![String::new(); labels.len() + 1],
        };
        [vec![status.to_owned(), cell(attempt.total()), paper.full_marks().to_string()], parts].concat()
    };
    let rows = marking.papers.iter().zip(&marking.attempts).zip(pages::own_files(&marking.papers)).map(row);
    tables::by_student(&marking.papers, headings, rows)
}

fn review(marking: &Marking) -> String {
    let mut rows = vec![["Status", "Line", "Student", "Part", "Cell", "Reason"].map(str::to_owned).to_vec()];
    for (status, remarks) in [("to review", &marking.to_review), ("note", &marking.notes)] {
        for Remark { line, student, cell, text } in remarks {
            let (part, typed) = cell.clone().map(|(label, typed)| (label.to_string(), typed)).unwrap_or_default();
            rows.push(vec![status.to_owned(), line.to_string(), student.clone(), part, typed, text.clone()]);
        }
    }
    tables::text(&rows)
}

/// The notes, the absent students, and what is to review.
pub fn lists(marking: &Marking) -> String {
    list("Notes", &Vec::from_iter(marking.notes.iter().map(line)), REVIEW)
        + &list("Absent, or without any answer", &absent(marking), MARKS)
        + &list("To review", &Vec::from_iter(marking.to_review.iter().map(line)), REVIEW)
}

fn absent(marking: &Marking) -> Vec<String> {
    let all = marking.papers.iter().zip(&marking.attempts);
    all.filter(|(_, attempt)| matches!(attempt, Attempt::Absent)).map(|(paper, _)| paper.owner()).collect()
}

fn line(remark: &Remark) -> String {
    let mut place = vec![format!("line {}", remark.line), excerpt(&remark.student).into_owned()];
    if let Some((label, typed)) = &remark.cell {
        place.push(format!("part {label}"));
        place.extend((!typed.is_empty()).then(|| format!("`{}`", excerpt(typed))));
    }
    place.retain(|text| !text.is_empty());
    format!("{}: {}", place.join(", "), remark.text)
}

fn list(heading: &str, entries: &[String], file: &str) -> String {
    if entries.is_empty() {
        return String::new();
    }
    let mut text = format!("{heading}:\n");
    text.extend(entries.iter().take(MAX_SHOWN).map(|entry| format!("  {}\n", plain::line(entry))));
    if entries.len() > MAX_SHOWN {
        text += &format!("  and {} more, in {file}\n", entries.len() - MAX_SHOWN);
    }
    text + "\n"
}

pub fn conclusion(marking: &Marking) -> String {
    let marked = marking.attempts.iter().filter_map(Attempt::total).count();
    let absent = absent(marking).len();
    let open = marking.attempts.len() - marked - absent;
    let counts = format!("Students: {marked} marked, {open} to review, {absent} absent.\n");
    if marking.to_review.is_empty() {
        return counts;
    }
    format!(
        "{counts}\nThe grade book is incomplete: whoever has something to review has no score in it.\n\
         Correct the table, and run this command again. Type `{WRONG}` in place of an answer that earns nothing.\n"
    )
}
