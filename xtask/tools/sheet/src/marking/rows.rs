//! Which row of a table belongs to which student, and what it earns.

use std::collections::BTreeSet;

use problems::Edition;
use spreadsheet::Row;

use super::answer::{self, Outcome};
use super::columns::{Cells, Responses};
use crate::cli::Repeated;
use crate::marks::Marks;
use crate::paper::{Label, Paper};
use crate::sheet::Sheet;
use crate::students::Student;
use crate::students::lookup::{Found, Lookup};

/// The marks of a class.
pub struct Marking {
    /// Each has a student.
    pub papers: Vec<Paper>,
    /// One for each paper.
    pub attempts: Vec<Attempt>,
    /// What a person has to decide, in the order of the table.
    pub to_review: Vec<Remark>,
    /// What was decided without a person, who may want to know.
    pub notes: Vec<Remark>,
}

pub enum Attempt {
    Absent,
    /// It is not clear which row counts.
    Unclear,
    Answered(Vec<Answered>),
}

pub struct Answered {
    pub label: Label,
    pub typed: String,
    pub outcome: Outcome,
}

/// Something about a row, or about one of its cells.
pub struct Remark {
    pub line: usize,
    pub student: String,
    /// The part, and the text in its cell.
    pub cell: Option<(Label, String)>,
    pub text: String,
}

impl Remark {
    fn on(row: &Row, student: String, text: impl Into<String>) -> Remark {
        Remark { line: row.line, student, cell: None, text: text.into() }
    }
}

impl Attempt {
    /// There is a total only if every part has its marks.
    pub fn total(&self) -> Option<Marks> {
        let Attempt::Answered(parts) = self else { return None };
        parts.iter().map(|part| part.outcome.marks()).sum()
    }
}

pub fn mark(sheet: &Sheet, mut papers: Vec<Paper>, responses: &Responses, repeated: Option<Repeated>) -> Marking {
    let (named, to_review) = named_rows(responses, &papers);
    if papers[0].student.is_none() {
        papers = copies(&papers[0], &named);
    }
    let mut marking = Marking { papers, attempts: Vec::new(), to_review, notes: Vec::new() };
    for (at, claims) in marking.claims(sheet, responses, &named).into_iter().enumerate() {
        let attempt = match marking.choose(at, &claims.rows, responses, repeated) {
            Some(row) if !claims.is_in_doubt => marking.mark_row(at, row, responses, sheet.seed.edition()),
            None if claims.rows.is_empty() && !claims.is_in_doubt => Attempt::Absent,
            _ => Attempt::Unclear,
        };
        marking.attempts.push(attempt);
    }
    marking.to_review.sort_by_key(|remark| remark.line);
    marking.notes.sort_by_key(|remark| remark.line);
    marking
}

/// The rows with answers and whom they name, and remarks on those that name nobody.
fn named_rows<'a>(responses: &'a Responses, papers: &[Paper]) -> (Vec<(&'a Row, Student)>, Vec<Remark>) {
    let table = &responses.table;
    let lookup = lookup(papers);
    let has_answers = |row: &Row, student: &Student| {
        let cells = responses.cells(row);
        let has_dash_in_doubt = |paper: &Paper| {
            paper.parts().zip(&cells).any(|((_, part), cells)| answer::is_dash_in_doubt(part, cells.answer))
        };
        !cells.iter().all(Cells::is_blank)
            || match lookup.find(student) {
                Found::One(at) | Found::OnlyByName(at) => has_dash_in_doubt(&papers[at]),
                _ => papers[0].student.is_none() && has_dash_in_doubt(&papers[0]),
            }
    };
    let mut named = Vec::new();
    let mut faulty = Vec::new();
    for row in table.rows.iter().filter(|row| !table.repeats_headings(row)) {
        let mut refuse = |why: &str| faulty.push(Remark::on(row, String::new(), why));
        match table.student(row) {
            Err(_) => refuse("The cells don't fit the headings, or the name spans lines. A quote may be missing."),
            Ok(student) if !has_answers(row, &student) => {}
            Ok(student) if student.to_string().is_empty() => refuse("The row has answers, but no name and no id."),
            Ok(student) => named.push((row, student)),
        }
    }
    (named, faulty)
}

fn lookup(papers: &[Paper]) -> Lookup {
    Lookup::new(&Vec::from_iter(papers.iter().filter_map(|paper| paper.student.clone())))
}

/// Without a list of students, everybody in the table has had the same paper.
fn copies(paper: &Paper, named: &[(&Row, Student)]) -> Vec<Paper> {
    let mut seen = BTreeSet::new();
    let students = named.iter().map(|(_, student)| student).filter(|student| seen.insert(student.identity()));
    students.map(|student| Paper { student: Some(student.clone()), ..paper.clone() }).collect()
}

/// The rows of one student.
#[derive(Clone, Default)]
struct Claims<'a> {
    rows: Vec<&'a Row>,
    /// Whether a further row may be theirs.
    is_in_doubt: bool,
}

impl Marking {
    /// Whether the table had no answers at all.
    pub fn is_empty(&self) -> bool {
        self.to_review.is_empty() && self.attempts.iter().all(|attempt| matches!(attempt, Attempt::Absent))
    }

    /// Finds the positions of papers by their students.
    pub fn lookup(&self) -> Lookup {
        lookup(&self.papers)
    }

    fn claims<'a>(&mut self, sheet: &Sheet, responses: &Responses, named: &[(&'a Row, Student)]) -> Vec<Claims<'a>> {
        let lookup = self.lookup();
        let mut claims = vec![Claims::default(); self.papers.len()];
        for (row, written) in named {
            let remark = |text: String| Remark::on(row, written.to_string(), text);
            let mut found = lookup.find(written);
            if let Found::OnlyByName(at) = found {
                // A namesake who is not on the list may have taken a spare sheet. Without a list of their own, all have one code.
                let is_own = |code: &str| self.papers.iter().filter(|paper| sheet.is_code_of(paper, code)).count() == 1;
                if lookup.is_slip(written, at) || responses.code(row).is_some_and(is_own) {
                    self.notes
                        .push(remark(format!("The id is unknown. By the name, it is {}.", self.papers[at].owner())));
                } else {
                    found = Found::Unclear(vec![at]);
                }
            }
            match found {
                Found::One(at) | Found::OnlyByName(at) => match responses.code(row) {
                    Some(code) if !sheet.is_code_of(&self.papers[at], code) => {
                        claims[at].is_in_doubt = true;
                        let ours = &self.papers[at].code;
                        let text = format!("The row is for another sheet than {ours}. Check the folder and the code.");
                        self.to_review.push(remark(text));
                    }
                    _ => claims[at].rows.push(row),
                },
                Found::Unclear(candidates) => {
                    candidates.iter().for_each(|at| claims[*at].is_in_doubt = true);
                    let names = Vec::from_iter(candidates.iter().map(|at| self.papers[*at].owner())).join(" or ");
                    self.to_review.push(remark(format!("This may be {names}. Correct the name or the id.")));
                }
                Found::Nobody => {
                    let text = "The list has no such student. Correct the name or the id, or remove the row.";
                    self.to_review.push(remark(text.to_owned()));
                }
            }
        }
        claims
    }

    /// The row that counts. Whether a second submission is allowed is for the lecturer to say.
    fn choose<'a>(
        &mut self,
        at: usize,
        rows: &[&'a Row],
        responses: &Responses,
        rule: Option<Repeated>,
    ) -> Option<&'a Row> {
        let [first, .., last] = *rows else { return rows.first().copied() };
        let lines = Vec::from_iter(rows.iter().map(|row| row.line.to_string())).join(", ");
        let remark =
            |row, text| Remark::on(row, self.papers[at].owner(), format!("The student has the lines {lines}. {text}"));
        let chosen = match rule {
            Some(Repeated::First) => first,
            Some(Repeated::Last) => last,
            None if rows.iter().all(|row| responses.cells(row) == responses.cells(first)) => first,
            None => {
                self.to_review.push(remark(first, "Keep one, or add `--repeated first` or `--repeated last`."));
                return None;
            }
        };
        self.notes.push(remark(chosen, "This one counts."));
        Some(chosen)
    }

    fn mark_row(&mut self, at: usize, row: &Row, responses: &Responses, edition: Edition) -> Attempt {
        let paper = &self.papers[at];
        let mut parts = Vec::new();
        for (place, ((label, part), cells)) in paper.parts().zip(responses.cells(row)).enumerate() {
            let outcome = answer::mark(label, part, cells, responses.has_answers_to(place), edition);
            let text = if cells.marks.is_empty() { cells.answer } else { cells.marks };
            let remark = |why| Remark { cell: Some((label, text.to_owned())), ..Remark::on(row, paper.owner(), why) };
            match &outcome {
                Outcome::Open(why) => self.to_review.push(remark(why)),
                Outcome::Noted(_, why) => self.notes.push(remark(why)),
                Outcome::Marked(..) => {}
            }
            parts.push(Answered { label, typed: cells.answer.to_owned(), outcome });
        }
        Attempt::Answered(parts)
    }
}
