//! Moodle's grading worksheet, to be filled in.
//!
//! Its headings are in the language of the user who downloaded it, and the import needs them unchanged. So columns are
//! found by their contents. The first has "Participant 123". The grade comes before the maximum grade, which is the
//! same number in every row and is followed by "Yes" or "No". Then come the time of the submission, the time of the
//! grade, and feedback. See `mod/assign/gradingtable.php` and `mod/assign/feedback/offline` in Moodle.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::SystemTime;

use chrono::{DateTime, SecondsFormat, Utc};
use intake::Limit;
use spreadsheet::Row;
use system::Failure;

use crate::entry::{Entry, left_out};
use crate::plain::{self, hundredths};
use crate::roster::{self, Rows, id_in};

mod hand_grades;
mod participants;

pub use hand_grades::{Exported, HandGrade};
pub use participants::Participant;

/// A row has a few hundred bytes, unless it holds text that a student typed into Moodle.
const LIMIT: Limit = Limit { what: "a worksheet", size_mib: 32 };

/// Moodle writes some twenty. Short rows are filled up, so the width needs a limit of its own.
const MAX_COLUMNS: usize = 200;

/// The identifier, the status, the grade, its maximum, and whether it can be changed.
const MIN_COLUMNS: usize = 5;

/// A parsed worksheet.
#[derive(Clone, Debug, PartialEq)]
pub struct Worksheet {
    header: Vec<String>,
    rows: Vec<Vec<String>>,
    /// The column of the grade.
    grade: usize,
    /// The maximum grade.
    most: f64,
    /// When the file was written, if that is known.
    pub saved: Option<SystemTime>,
}

impl Worksheet {
    /// Reads the file that Moodle gives under "Download grading worksheet". A spreadsheet may have saved it since.
    ///
    /// # Errors
    /// If it can't be read, or is something else.
    pub fn load(path: &Path) -> Result<Worksheet, Failure> {
        let text = spreadsheet::text::read(path, LIMIT).map_err(|refused| refused.to_string());
        let worksheet = text.and_then(|text| Worksheet::parse(&text)).map_err(|why| {
            Failure::new(format!(
                "{} {why}.\n\n--worksheet needs the file from Moodle's \"Download grading worksheet\", for an assignment \
                 that is graded with points.",
                path.display()
            ))
        })?;
        Ok(Worksheet { saved: path.metadata().and_then(|data| data.modified()).ok(), ..worksheet })
    }

    /// Parses a worksheet. An error is the rest of a sentence that begins with the name of the file.
    pub fn parse(text: &str) -> Result<Worksheet, String> {
        let mut rows = spreadsheet::untrimmed_rows(text);
        let mut header: Vec<String> =
            rows.next().ok_or("is empty")?.cells.iter().map(|it| it.trim().to_owned()).collect();
        if id_in(&header[0]).is_some() {
            return Err("has no headings in its first line".to_owned());
        }
        while header.last().is_some_and(String::is_empty) {
            header.pop();
        }
        if header.len() > MAX_COLUMNS {
            return Err(format!("has more than {MAX_COLUMNS} columns"));
        }
        let numbered = rows.map(|row| participant(&row, header.len()).map(|cells| (row.line, cells)));
        let (lines, rows): (Vec<usize>, Vec<Vec<String>>) = numbered.collect::<Result<_, _>>()?;
        let (grade, most) = grade_column(&rows, &lines)?;
        Ok(Worksheet { header, rows, grade, most, saved: None })
    }

    /// All rows of the worksheet, with the scores of these students and a time that lets Moodle take them.
    pub fn filled(&self, students: &[Entry<'_>], now: SystemTime, notes: &mut Vec<String>) -> Vec<Vec<String>> {
        let mut rows = self.rows.clone();
        let stamp = self.stamp(now, notes);
        let mut zeros = BTreeSet::new();
        for (index, claims) in self.claims(students, notes) {
            let [entry] = claims[..] else {
                notes.extend(claims.iter().map(|one| left_out(one.submission, "another submission has its row")));
                continue;
            };
            if entry.score > entry.max_score {
                let name = plain::line(entry.submission);
                notes.push(format!(
                    "{name} gets the maximum grade: Moodle takes no more. Enter the extra credit elsewhere."
                ));
            }
            rows[index][self.grade] = plain::points(self.scaled(entry));
            zeros.extend((hundredths(self.scaled(entry)) == 0).then(|| plain::line(entry.submission)));
            if let Some((column, time)) = &stamp {
                rows[index][*column].clone_from(time);
            }
        }
        if !zeros.is_empty() {
            let names = Vec::from_iter(zeros).join(", ");
            notes.push(format!("Some versions of Moodle skip a grade of 0. After the import, check that of {names}."));
        }
        let mark = self.decimal_mark();
        rows.iter_mut().for_each(|row| row[self.grade] = row[self.grade].trim().replace(['.', ','], mark));
        if let Some(entry) = students.iter().find(|one| hundredths(one.max_score) != hundredths(self.most)) {
            let ours = plain::points(entry.max_score);
            let theirs = plain::points(self.most);
            notes
                .push(format!("Moodle's maximum grade is {theirs}, so scores are scaled: {ours} points are {theirs}."));
        }
        std::iter::once(self.header.clone()).chain(rows).collect()
    }

    /// A score as a grade of this worksheet.
    fn scaled(&self, entry: &Entry<'_>) -> f64 {
        if entry.max_score > 0.0 { (entry.score / entry.max_score).min(1.0) * self.most } else { 0.0 }
    }

    /// Where each of these students or groups is. With anonymous grading, the export and the worksheet have two words for
    /// a participant, which a language may translate differently. Then only the ids count.
    fn rows_of(&self, students: &[Entry<'_>]) -> Vec<Rows> {
        let found = roster::rows_of(students, &self.rows, self.grade);
        let is_anonymous = found.iter().all(|rows| *rows == Rows::Missing)
            && students.windows(2).all(|pair| pair[0].name == pair[1].name)
            && (students.len() > 1 || self.status_column() == Some(1));
        if is_anonymous { roster::rows_by_id(students, &self.rows) } else { found }
    }

    /// The submissions that each row may belong to.
    fn claims<'g>(&self, students: &'g [Entry<'g>], notes: &mut Vec<String>) -> BTreeMap<usize, Vec<&'g Entry<'g>>> {
        let mut claims: BTreeMap<usize, Vec<&Entry<'_>>> = BTreeMap::new();
        for (entry, rows) in students.iter().zip(self.rows_of(students)) {
            let (places, note) = match rows {
                Rows::Found(places) => (places, None),
                Rows::Alike(places, name) => {
                    let ours = plain::line(entry.submission);
                    let theirs = quoted(&name);
                    (places, Some(format!("{ours} is taken for the group {theirs} of the worksheet.")))
                }
                Rows::Unclear => {
                    (Vec::new(), Some(left_out(entry.submission, "several groups of the worksheet have its name")))
                }
                Rows::Missing => {
                    (Vec::new(), Some(left_out(entry.submission, "no row of the worksheet has its id and name")))
                }
            };
            notes.extend(note);
            places.into_iter().for_each(|index| claims.entry(index).or_default().push(entry));
        }
        claims
    }

    /// The column "Last modified (grade)", and what a row with a score gets there.
    ///
    /// Moodle skips a row that has changed since that time. So the time of the file protects the grades and comments that
    /// were typed into Moodle after the download. Moodle reads the cell with PHP's `strtotime`. That takes `-` and most
    /// languages for 1970, and RFC 3339 alike in every time zone. If the file has no time, the cell stays as Moodle wrote it.
    fn stamp(&self, now: SystemTime, notes: &mut Vec<String>) -> Option<(usize, String)> {
        let Some(column) = self.modified_column() else {
            notes
                .push("The worksheet has no column \"Last modified (grade)\", which Moodle's import needs.".to_owned());
            return None;
        };
        let saved = DateTime::<Utc>::from(self.saved?.min(now)).to_rfc3339_opts(SecondsFormat::Secs, true);
        notes.push(format!(
            "Moodle skips a row that was changed after {saved}, when the worksheet was saved. That protects newer grades \
             and feedback. If you have imported grades since then, download the worksheet again."
        ));
        Some((column, saved))
    }

    fn modified_column(&self) -> Option<usize> {
        let after = self.grade + 3..self.header.len();
        if self.is_english() {
            return after
                .into_iter()
                .find(|column| intake::plain_spaces(&self.header[*column]) == "Last modified (grade)");
        }
        after.filter(|column| self.rows.iter().all(|row| is_time(&row[*column]))).take(2).last()
    }

    fn is_english(&self) -> bool {
        self.header[0] == "Identifier"
    }

    /// Moodle reads a point in every language, but `7,5` as 7 in a language that has no decimal comma. So a comma is used
    /// only if Moodle wrote it, as in `100,00`. A spreadsheet writes its own mark, and drops those zeros.
    fn decimal_mark(&self) -> &'static str {
        let most = self.rows[0][self.grade + 1].trim();
        if most.contains(',') && most.ends_with('0') && !self.is_english() { "," } else { "." }
    }
}

/// Whether that looks like a time, or like the `-` that stands for none.
fn is_time(cell: &str) -> bool {
    let digits = cell.chars().filter(|c| c.is_numeric()).count();
    cell.trim().trim_start_matches('\'') == "-" || (digits >= 5 && cell.chars().count() <= 80)
}

/// The cells of a participant's row, one for each heading. Spreadsheets add and drop empty cells at the end.
fn participant(Row { line, cells }: &Row, headings: usize) -> Result<Vec<String>, String> {
    if id_in(&cells[0]).is_none() {
        return Err(format!("has no participant in line {line}, which begins with {}", quoted(&cells[0])));
    }
    if cells.len() < headings.min(MIN_COLUMNS) || cells.iter().skip(headings).any(|cell| !cell.trim().is_empty()) {
        return Err(format!("has {} cells in line {line}, and {headings} headings", cells.len()));
    }
    let rest = cells.iter().skip(1).chain(std::iter::repeat(""));
    Ok(std::iter::once(cells[0].trim()).chain(rest).take(headings).map(str::to_owned).collect())
}

/// The column of the grade, and the maximum grade. `lines` has the line of each row.
fn grade_column(rows: &[Vec<String>], lines: &[usize]) -> Result<(usize, f64), String> {
    let max_in = |row: &Vec<String>, grade: usize| {
        let [grade, most, can_change] = [0, 1, 2].map(|at| row[grade + at].trim());
        let is_word = !can_change.is_empty() && number(can_change).is_none();
        number(most).filter(|most| *most > 0.0 && is_word && (grade.is_empty() || number(grade).is_some()))
    };
    let candidate = |grade: usize| {
        let most = rows.iter().find_map(|row| max_in(row, grade))?;
        Some((rows.iter().filter(|row| max_in(row, grade) == Some(most)).count(), grade, most))
    };
    let columns = rows.first().ok_or("has no participants")?.len();
    let best = (1..columns.saturating_sub(2)).filter_map(candidate).max_by_key(|(fitting, ..)| *fitting);
    let (_, grade, most) = best.ok_or("has no columns for the grade and the maximum grade, with numbers in them")?;
    // A spreadsheet may have made a date of a grade.
    match rows.iter().zip(lines).find(|(row, _)| max_in(row, grade) != Some(most)) {
        None => Ok((grade, most)),
        Some((row, line)) => Err(format!(
            "has {} in line {line}, where other rows have a number or nothing, the maximum grade {}, and a word",
            quoted(&row[grade..grade + 3].join(" | ")),
            plain::points(most)
        )),
    }
}

fn quoted(cell: &str) -> String {
    format!("`{}`", plain::line(&intake::excerpt(cell)))
}

fn number(cell: &str) -> Option<f64> {
    intake::plain_spaces(cell).trim().replace(',', ".").parse().ok().filter(|number: &f64| number.is_finite())
}
