//! Which column of a table of answers belongs to which part.

use std::path::Path;

use gradebook::plain;
use gradebook::table::unescape_formula;
use intake::{Limit, excerpt};
use spreadsheet::Row;
use spreadsheet::headings::{NamedColumns, folded};
use system::Failure;

use super::doubt::is_dash;
use crate::paper::{Label, Paper};
use crate::students::table::Table;
use crate::tables;

const LIMIT: Limit = Limit { what: "a table of answers", size_mib: 32 };

/// Words that may stand before a label.
const PREFIXES: [&str; 12] =
    ["", "q", "question", "p", "problem", "part", "answer", "aufgabe", "frage", "exercice", "pregunta", "problema"];

/// Moodle's report of responses numbers its columns through: `Response 1`, `Response 2`.
const RESPONSE: [&str; 4] = ["response", "antwort", "reponse", "respuesta"];

/// The second column of Microsoft Forms. Its first is called `ID`, but only counts the rows.
const START_TIME: [&str; 4] = ["starttime", "startzeit", "heurededebut", "horadeinicio"];

/// A quiz of Google Forms repeats each heading with these endings.
const QUIZ_ENDINGS: [&str; 2] = ["[score]", "[feedback]"];

/// A table of answers.
pub struct Responses {
    pub table: Table,
    /// In the order of the paper's parts.
    parts: Vec<Columns>,
    code: Option<usize>,
}

struct Columns {
    answer: Option<usize>,
    marks: Option<usize>,
}

/// What a row has for one part. Either text may be empty.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Cells<'a> {
    pub answer: &'a str,
    /// The marks that a person has given.
    pub marks: &'a str,
}

impl Cells<'_> {
    /// Moodle writes a dash where there is no response.
    pub fn is_blank(&self) -> bool {
        (self.answer.is_empty() || is_dash(self.answer)) && self.marks.is_empty()
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Heading {
    Answer(Label),
    Marks(Label),
}

impl Responses {
    pub fn load(path: &Path, named: &NamedColumns, paper: &Paper) -> Result<Responses, Failure> {
        read_table(path, named).and_then(|table| Responses::of(table, paper)).map_err(|why| {
            Failure::new(format!(
                "{} {}.\n\nA table of answers is a CSV file with a column for the name or the id, and one for each part, \
                 whose heading\nbegins with a label such as `1a`. The sheet's folder has an example: {}.",
                path.display(),
                plain::line(&why),
                tables::KEY
            ))
        })
    }

    fn of(table: Table, paper: &Paper) -> Result<Responses, String> {
        let headings = meanings(&table.headings, paper)?;
        let column = |wanted: Heading, label: Label| {
            let mut places = (0..headings.len()).filter(|at| headings[*at] == Some(wanted));
            match (places.next(), places.next()) {
                (Some(one), Some(other)) => {
                    Err(format!("has two columns for {label}: {}. Rename one", quoted(&table, [one, other])))
                }
                (one, _) => Ok(one),
            }
        };
        let mut parts = Vec::new();
        let mut missing = Vec::new();
        for (label, part) in paper.parts() {
            let answer = column(Heading::Answer(label), label)?;
            let marks = column(Heading::Marks(label), label)?;
            missing.extend((part.answer.is_some() && answer.or(marks).is_none()).then(|| label.to_string()));
            parts.push(Columns { answer, marks });
        }
        if !missing.is_empty() {
            return Err(format!("has no column for {} in line {}", missing.join(", "), table.headings.line));
        }
        let code = table.headings.cells.iter().position(|cell| cell.eq_ignore_ascii_case(tables::CODE));
        Ok(Responses { table, parts, code })
    }

    /// The cells of each part. A dash in place of marks is an empty cell.
    pub fn cells<'a>(&self, row: &'a Row) -> Vec<Cells<'a>> {
        let cell = |at: Option<usize>| row.cells.get(at?);
        let of_part = |part: &Columns| Cells {
            answer: cell(part.answer).unwrap_or_default(),
            marks: cell(part.marks).filter(|text| !is_dash(text)).unwrap_or_default(),
        };
        self.parts.iter().map(of_part).collect()
    }

    /// Whether the table has the answers to the part in this place, and not only its marks.
    pub fn has_answers_to(&self, part: usize) -> bool {
        self.parts[part].answer.is_some()
    }

    pub fn code<'a>(&self, row: &'a Row) -> Option<&'a str> {
        row.cells.get(self.code?).filter(|code| !code.is_empty())
    }

    /// Lines from which a lecturer can tell whether the table was understood.
    pub fn description(&self) -> String {
        let Responses { table, parts, code } = self;
        let used: Vec<usize> = parts.iter().flat_map(|it| [it.answer, it.marks]).chain([*code]).flatten().collect();
        let is_used = |at: &usize| used.contains(at) || table.student_columns().any(|it| it == *at);
        let headings = &table.headings.cells;
        let ignored = quoted(table, (0..headings.len()).filter(|at| !is_used(at) && !headings[*at].is_empty()));
        let found = format!("Students are found by {}.", quoted(table, table.student_columns()));
        if ignored.is_empty() { found } else { format!("{found}\nThese columns are ignored: {}.", excerpt(&ignored)) }
    }
}

/// A table with a row for each student. An error is the rest of a sentence that begins with the name of the file.
pub fn read_table(path: &Path, named: &NamedColumns) -> Result<Table, String> {
    let text = spreadsheet::text::read(path, LIMIT).map_err(|refused| refused.to_string())?;
    let mut table = Table::find(&text, named)?
        .ok_or("has no known heading for a name or an id. Name it with --columns name=HEADING or id=HEADING")?;
    let begins: Vec<String> = table.headings.cells.iter().take(2).map(folded).collect();
    if matches!(&begins[..], [first, second] if first == "id" && START_TIME.contains(&second.as_str())) {
        table.ignore_id(0);
    }
    for row in &mut table.rows {
        row.cells = row.cells.iter().map(unescape_formula).collect();
    }
    Ok(table)
}

fn quoted(table: &Table, columns: impl IntoIterator<Item = usize>) -> String {
    plain::line(&table.quoted_headings(columns.into_iter()))
}

/// What each heading stands for, if anything.
fn meanings(headings: &Row, paper: &Paper) -> Result<Vec<Option<Heading>>, String> {
    let mut labels: Vec<Label> = paper.parts().map(|(label, _)| label).collect();
    let labelled: Vec<Option<Heading>> = headings.cells.iter().map(|cell| meaning(cell, &labels)).collect();
    let numbers: Vec<Option<usize>> = headings.cells.iter().map(response_number).collect();
    let count = numbers.iter().flatten().count();
    if count == 0 {
        return Ok(labelled);
    }
    let parts = labels.len();
    if count < parts {
        labels = paper.parts().filter(|(_, part)| part.answer.is_some()).map(|(label, _)| label).collect();
    }
    if count != labels.len() {
        return Err(format!("has {count} numbered responses, but the sheet has {parts} parts. Rename the headings"));
    }
    // Beside these, `Question 6` holds the text of a question.
    let heading = |(number, labelled): (Option<usize>, Option<Heading>)| match number {
        Some(number) => labels.get(number.checked_sub(1)?).copied().map(Heading::Answer),
        None => labelled.filter(|heading| matches!(heading, Heading::Marks(_))),
    };
    Ok(numbers.into_iter().zip(labelled).map(heading).collect())
}

fn response_number(heading: &str) -> Option<usize> {
    RESPONSE.iter().find_map(|word| folded(heading).strip_prefix(word)?.parse().ok())
}

fn meaning(heading: &str, labels: &[Label]) -> Option<Heading> {
    let heading = heading.to_lowercase();
    let (prefix, rest) = heading.split_at(heading.find(|c: char| c.is_ascii_digit())?);
    if !PREFIXES.contains(&folded(prefix).as_str()) || QUIZ_ENDINGS.iter().any(|end| heading.ends_with(end)) {
        return None;
    }
    let (digits, rest) = rest.split_at(rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len()));
    let words: Vec<&str> = rest.split(|c: char| !c.is_alphanumeric()).filter(|word| !word.is_empty()).collect();
    let has_letter = |label: &&Label| match label.letter {
        Some(letter) => words.first().is_some_and(|word| word.chars().eq([letter])),
        None => !rest.starts_with(char::is_alphabetic),
    };
    let label = *labels.iter().filter(|label| digits.parse() == Ok(label.number)).find(has_letter)?;
    Some(match words[usize::from(label.letter.is_some())..] {
        ["marks" | "mark" | "points"] => Heading::Marks(label),
        _ => Heading::Answer(label),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_heading_begins_with_the_label_of_its_part() {
        let labels = [Label { number: 1, letter: Some('a') }, Label { number: 2, letter: None }];
        let headings: [(&[&str], _); 4] = [
            (
                &["1a", "Q1A", "1.a", "Problem 1 (a): Which of 3 nodes?", "1a (2 marks)"],
                Some(Heading::Answer(labels[0])),
            ),
            (&["2", "2. A client waits"], Some(Heading::Answer(labels[1]))),
            (&["1a marks", "1 (a) [Points]"], Some(Heading::Marks(labels[0]))),
            (&["11a", "1", "1b", "1 answer", "2nd name", "Points - 1a", "1a Why? [Score]", "Grade/2.00"], None),
        ];
        for (texts, expected) in headings {
            texts.iter().for_each(|text| assert_eq!(meaning(text, &labels), expected, "{text}"));
        }
    }
}
