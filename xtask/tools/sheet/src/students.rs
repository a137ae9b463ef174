//! The list of a class: a name on each line, or a table with headings.
//!
//! - [`table`]: where the headings are, and whom a row names.
//! - [`lookup`]: which student of the class a row of another table means.
//! - [`first_edition`]: the columns on which the problems of edition 1 depend.

mod first_edition;
pub mod lookup;
pub mod table;

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::fmt;
use std::path::Path;

use intake::{Limit, excerpt};
use problems::Edition;
use serde::{Deserialize, Serialize};
use spreadsheet::Row;
use spreadsheet::headings::NamedColumns;
use system::Failure;
use unicode_normalization::UnicodeNormalization;

use table::Table;

/// As much as a worksheet of Moodle may have.
const LIMIT: Limit = Limit { what: "a list of students", size_mib: 32 };

const MAX_STUDENTS: usize = 5000;
const MAX_NAME_CHARS: usize = 200;

/// Canvas puts a row with this name below the headings.
const NOT_A_STUDENT: &str = "Points Possible";

/// Canvas ends its list with the account of its student view, and people end theirs with a count.
const LAST_ROWS: [&str; 7] = ["student, test", "test student", "total", "gesamt", "insgesamt", "summe", "anzahl"];

/// One student. The name is empty if the list has only ids.
///
/// The record of a sheet stores these fields under their names.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Student {
    pub name: String,
    pub id: Option<String>,
    /// Further ids, such as an email address. They are not printed.
    other_ids: Vec<String>,
    identity: String,
    /// The number that the import of Canvas needs, if the list is a grade book of Canvas.
    pub canvas_id: Option<String>,
}

impl Student {
    /// The first id is the one that is printed.
    pub fn new(name: String, ids: impl IntoIterator<Item = String>) -> Student {
        let mut ids = ids.into_iter();
        let id = ids.next();
        Student {
            identity: comparable(id.as_ref().unwrap_or(&name)),
            name,
            id,
            other_ids: ids.collect(),
            canvas_id: None,
        }
    }

    pub fn email(&self) -> Option<&str> {
        self.id.iter().chain(&self.other_ids).map(String::as_str).find(|id| id.contains('@'))
    }

    /// What the student's problems depend on. In edition 1 it may be neither the id nor the whole name.
    pub fn identity(&self) -> String {
        self.identity.clone()
    }
}

impl fmt::Display for Student {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.id {
            Some(id) if self.name.is_empty() => out.write_str(id),
            Some(id) => write!(out, "{} ({id})", self.name),
            None => out.write_str(&self.name),
        }
    }
}

/// The students in the order of the file.
#[derive(Debug, Default)]
pub struct Class {
    pub students: Vec<Student>,
    /// The line and the name with which each identity first appeared.
    first_seen: BTreeMap<String, (usize, String)>,
    /// How the file was read, and which lines were left out.
    notes: Vec<String>,
}

impl Class {
    pub fn load(path: &Path, named: &NamedColumns, edition: Edition) -> Result<Class, Failure> {
        let text = spreadsheet::text::read(path, LIMIT).map_err(|refused| refused.to_string());
        text.and_then(|text| Class::parse(&text, named, edition)).map_err(|why| {
            Failure::new(format!(
                "{} {why}.\n\n--students needs a text file with one name on each line, or a CSV file with headings \
                 such as `Name` and `ID`.\nIf it has other headings, name them: --columns \"first=HEADING,last=HEADING,id=HEADING\"",
                path.display()
            ))
        })
    }

    /// A paragraph from which an instructor can tell whether the file was understood.
    pub fn summary(&self) -> String {
        const MAX_NOTES: usize = 10;
        let mut lines = vec![match &self.students[..] {
            [] => unreachable!("a list without students is refused"),
            [only] => format!("There is 1 student, {only}."),
            [first, .., last] => format!("There are {} students, from {first} to {last}.", self.students.len()),
        }];
        lines.extend(self.rounded_ids().map(|why| format!("Warning: {why}")).or_else(|| self.formatted_id_warning()));
        lines.extend(self.notes.iter().take(MAX_NOTES).cloned());
        if self.notes.len() > MAX_NOTES {
            lines.push(format!("Further notes like these: {}.", self.notes.len() - MAX_NOTES));
        }
        lines.join("\n") + "\n\n"
    }

    /// Why the ids can't be the students' own, if a spreadsheet has rounded them.
    fn rounded_ids(&self) -> Option<String> {
        let id = self.students.iter().filter_map(|student| student.id.as_ref()).find(|id| lookup::is_rounded(id))?;
        Some(format!("a spreadsheet has rounded the ids, so `{id}` has lost its last digits."))
    }

    /// Why no new sheet may depend on these ids: a clean copy of the list would give other problems.
    pub fn damaged_ids(&self) -> Option<String> {
        let mut ids = self.students.iter().map(|student| &student.identity);
        let with_decimals =
            ids.find(|id| lookup::without_zero_decimals(id).parse::<u128>().is_ok() && id.contains(['.', ',']));
        let with_decimals = with_decimals.map(|id| format!("a program has added decimals to the ids, as in `{id}`."));
        self.rounded_ids().or(with_decimals)
    }

    /// Such an id can't be read as the plain number, because sheets that were handed out must keep their problems.
    fn formatted_id_warning(&self) -> Option<String> {
        let mut ids = self.students.iter().map(|student| &student.identity);
        let id = ids.find(|id| lookup::unformatted(id) != **id)?;
        Some(format!(
            "Warning: a spreadsheet may have formatted the ids. `{id}` gets other problems than `{}`.\n\
             To get the same problems again, write each id as it was written the first time.",
            lookup::unformatted(id)
        ))
    }

    /// An error is the rest of a sentence that begins with the name of the file.
    fn parse(text: &str, named: &NamedColumns, edition: Edition) -> Result<Class, String> {
        let text = normalized(text);
        let class = Class::read(&text, Table::find(&text, named)?.as_ref());
        if edition != Edition::First || !named.is_empty() {
            return class;
        }
        let table = first_edition::table(&text);
        match class {
            Ok(class) => class.with_identities_of(&entries(&text, table.as_ref()).unwrap_or_default()),
            // The fault may be in a column that edition 1 ignores, and then its sheets may have been handed out.
            Err(why) => {
                let Ok(mut class) = Class::read(&text, table.as_ref()) else { return Err(why) };
                class.notes.insert(0, format!("Only English headings are read. With all headings, the list {why}."));
                Ok(class)
            }
        }
    }

    fn read(text: &str, table: Option<&Table>) -> Result<Class, String> {
        let mut class = Class::default();
        class.notes.push(match table {
            Some(table) => table.description(),
            None => "The list has no known headings, so each line is taken for a student. \
                     If it has headings, name them with --columns."
                .to_owned(),
        });
        let mut entries = entries(text, table)?;
        for row in table.iter().flat_map(|table| table.rows.iter().filter(|row| table.repeats_headings(row))) {
            entries.remove(&row.line);
            class.notes.push(format!("Line {} repeats the headings, and is left out.", row.line));
        }
        let has_several = entries.len() > 1;
        if let Some(last) = entries.last_entry().filter(|last| has_several && ends_a_list(last.get())) {
            let (line, student) = last.remove_entry();
            class.notes.push(format!("Line {line}, `{}`, names no student, and is left out.", excerpt(&student.name)));
        }
        entries.into_iter().try_for_each(|(line, student)| class.add(line, student))?;
        if class.students.is_empty() { Err("names no student".to_owned()) } else { Ok(class) }
    }

    /// Gives each student the identity that edition 1 reads in the same line. Of two students with one such identity
    /// the first keeps it, so that a latecomer at the end of the list changes nobody's problems.
    fn with_identities_of(mut self, first_edition: &BTreeMap<usize, Student>) -> Result<Class, String> {
        let mut taken = BTreeMap::new();
        for student in &mut self.students {
            let (line, _) = self.first_seen[&student.identity];
            if let Some(earlier) = first_edition.get(&line).filter(|earlier| !earlier.identity.is_empty()) {
                match taken.get(&earlier.identity) {
                    None => student.identity = earlier.identity(),
                    Some(first) => self.notes.push(format!(
                        "Keep lines {first} and {line} in this order: in edition 1, their problems depend on it."
                    )),
                }
            }
            if let Some(first) = taken.insert(student.identity(), line) {
                return Err(format!("would give lines {first} and {line} the same problems. Choose edition 2"));
            }
        }
        Ok(self)
    }

    fn add(&mut self, line: usize, student: Student) -> Result<(), String> {
        let label = student.to_string();
        if label == NOT_A_STUDENT || !label.contains(char::is_alphanumeric) {
            self.notes.push(format!("Line {line} names no student, and is left out."));
            return Ok(());
        }
        if label.chars().count() > MAX_NAME_CHARS || label.contains(char::is_control) {
            return Err(format!("has something other than a name in line {line}: {:?}", excerpt(&label)));
        }
        match self.first_seen.get(&student.identity()) {
            Some((first, name)) if student.id.is_some() && *name == student.name => {
                self.notes.push(format!("Line {line} repeats the student of line {first}, and is left out."));
            }
            Some((first, _)) => {
                return Err(format!(
                    "has `{}` in lines {first} and {line}. If these are two students, give each a different id, or \
                     they would get the same problems",
                    student.id.unwrap_or(student.name)
                ));
            }
            None if self.students.len() == MAX_STUDENTS => {
                return Err(format!("has more than {MAX_STUDENTS} students"));
            }
            None => {
                self.first_seen.insert(student.identity(), (line, student.name.clone()));
                self.students.push(student);
            }
        }
        Ok(())
    }
}

/// Whom each line names.
fn entries(text: &str, table: Option<&Table>) -> Result<BTreeMap<usize, Student>, String> {
    if let Some(table) = table {
        return table.rows.iter().map(|row| Ok((row.line, table.student(row)?))).collect();
    }
    // Two cells may be a last name and a first name.
    let wide_rows = spreadsheet::rows(text).filter(|row| filled_cells(row).len() > 2).count();
    if wide_rows * 2 > spreadsheet::rows(text).count() {
        return Err("is a table, but none of its columns has a known heading for a name or an id".to_owned());
    }
    let entry = |(index, line): (usize, &str)| {
        let row = spreadsheet::rows(line).next()?;
        Some((index + 1, Student::new(single_spaced(&filled_cells(&row).join(", ")), None)))
    };
    Ok(text.lines().enumerate().filter_map(entry).collect())
}

fn ends_a_list(student: &Student) -> bool {
    LAST_ROWS.contains(&student.name.to_lowercase().trim_matches(|c: char| !c.is_alphabetic()))
}

fn normalized(text: &str) -> String {
    intake::plain_spaces(text).replace("\r\n", "\n").replace('\r', "\n").nfc().collect()
}

/// Spreadsheets drop the leading zeros of a number, so they don't count.
fn comparable(id: &str) -> String {
    id.parse::<u128>().map_or_else(|_| id.to_lowercase(), |number| number.to_string())
}

fn filled_cells(row: &Row) -> Vec<&str> {
    row.cells.iter().filter(|cell| !cell.is_empty()).collect()
}

fn single_spaced(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}
