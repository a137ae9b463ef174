//! The grade book. Only a student whose parts all have their marks gets a score in it.

use std::path::Path;
use std::time::SystemTime;

use gradebook::table::for_spreadsheets;
use gradebook::{
    Entry, Exported, HandGrade, Platform, Worksheet, import_instructions, left_out, participant_id, plain,
};
use spreadsheet::headings::NamedColumns;
use system::Failure;

use super::columns::read_table;
use super::rows::Marking;
use crate::cli::MarkArgs;
use crate::students::Student;
use crate::students::lookup::Found;

pub const FILE: &str = "gradebook.csv";

pub struct Book {
    pub text: String,
    /// What to do with the file, and whom the platform does not know.
    pub notes: Vec<String>,
    pub has_every_total: bool,
}

/// A student with a total.
struct Scored<'a> {
    /// The position in the class.
    at: usize,
    student: &'a Student,
    entry: Entry<'a>,
}

pub fn write(title: &str, marking: &Marking, args: &MarkArgs) -> Result<Book, Failure> {
    let scored: Vec<Scored<'_>> = (0..marking.papers.len()).filter_map(|at| scored(marking, at)).collect();
    if let Some(path) = &args.worksheet {
        return for_moodle(path, marking, &scored, args);
    }
    if scored.iter().any(|it| it.student.canvas_id.is_some()) {
        let (entries, mut notes) = known(&scored, "the list has no id of Canvas for them", |it| {
            Some((it.entry.name, it.student.canvas_id.as_deref()?))
        });
        notes.push(import_instructions(Platform::Canvas, false).to_owned());
        let text = for_spreadsheets(gradebook::rows(Platform::Canvas, title, &entries));
        return Ok(Book { text, notes, has_every_total: entries.len() == scored.len() });
    }
    // Gradescope's columns need no id of a platform, so they suit any list.
    let entries: Vec<Entry<'_>> = scored.iter().map(|it| it.entry).collect();
    let text = for_spreadsheets(gradebook::rows(Platform::Gradescope, title, &entries));
    let note = "The grade book has names, ids and totals. For Canvas or Moodle, see docs/marking.md.";
    Ok(Book { text, notes: vec![note.to_owned()], has_every_total: true })
}

fn scored(marking: &Marking, at: usize) -> Option<Scored<'_>> {
    let paper = &marking.papers[at];
    let student = paper.student.as_ref()?;
    let total = marking.attempts[at].total()?;
    let mut entry = Entry::new(&student.name, student.id.as_deref(), total.points(), paper.full_marks().points());
    entry.email = student.email();
    Some(Scored { at, student, entry })
}

/// The entries with the name and the id that `on_platform` finds, and a note for each of the others.
fn known<'a>(
    scored: &[Scored<'a>],
    why_not: &str,
    on_platform: impl Fn(&Scored<'a>) -> Option<(&'a str, &'a str)>,
) -> (Vec<Entry<'a>>, Vec<String>) {
    let mut entries = Vec::new();
    let mut notes = Vec::new();
    for one in scored {
        match on_platform(one) {
            Some((name, id)) => entries.push(Entry::new(name, Some(id), one.entry.score, one.entry.max_score)),
            None => notes.push(left_out(&one.student.to_string(), why_not)),
        }
    }
    (entries, notes)
}

/// Moodle's ids belong to one assignment, so each student is looked up in the worksheet.
fn for_moodle(path: &Path, marking: &Marking, scored: &[Scored<'_>], args: &MarkArgs) -> Result<Book, Failure> {
    let worksheet = Worksheet::load(path)?;
    let refuse = |why| Failure::new(format!("{} {why}.\n\nDownload the worksheet again.", path.display()));
    let table = read_table(path, &NamedColumns::default()).map_err(refuse)?;
    let lookup = marking.lookup();
    let found = table.rows.iter().map(|row| Ok(lookup.find(&table.student(row)?)));
    let found: Vec<Found> = found.collect::<Result<_, String>>().map_err(refuse)?;
    let rows_with = |wanted: Found| Vec::from_iter(table.rows.iter().zip(&found).filter(|(_, it)| **it == wanted));
    let (entries, mut notes) = known(scored, "no single row of the worksheet is theirs", |it| {
        match (&rows_with(Found::One(it.at))[..], &rows_with(Found::OnlyByName(it.at))[..]) {
            (&[(row, _)], _) | ([], &[(row, _)]) => Some((row.cells.get(1)?, participant_id(&row.cells[0])?)),
            _ => None,
        }
    });
    let record = args.folder.join(Exported::FILE);
    let exported = Exported::load(&record);
    let by_hand = worksheet.hand_grades(&entries, &exported).into_iter().map(|it| it.filter(|_| !args.replace_grades));
    let without_hand_grade =
        |(entry, grade): (_, Option<HandGrade>)| {
            let Entry { name, .. } = entry;
            notes.extend(grade.map(|grade| {
                format!("{}: {grade} The old one stays; --replace-grades replaces it.", plain::line(name))
            }));
            grade.is_none().then_some(entry)
        };
    let entries = Vec::from_iter(entries.into_iter().zip(by_hand).filter_map(without_hand_grade));
    notes.extend(exported.with(&worksheet, &entries).save(&record).err());
    let text = for_spreadsheets(worksheet.filled(&entries, SystemTime::now(), &mut notes));
    notes.push(import_instructions(Platform::Moodle, true).to_owned());
    Ok(Book { text, notes, has_every_total: entries.len() == scored.len() })
}
