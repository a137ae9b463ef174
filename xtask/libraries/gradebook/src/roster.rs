//! Which rows of Moodle's worksheet belong to a submission.
//!
//! A participant has one row, with the id that the export has too. A group has the rows of its members, which have the
//! group's name but not its id. A group and a participant may have the same id, so the name has to match too.

use std::collections::BTreeMap;

use unicode_normalization::UnicodeNormalization;

use crate::entry::Entry;

/// Where a student or a group is in the worksheet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Rows {
    Found(Vec<usize>),
    /// Those of a group whose name is written differently, as it is here.
    Alike(Vec<usize>, String),
    /// Several groups may be meant.
    Unclear,
    Missing,
}

/// The rows of each student. Only the first so many `columns` say who somebody is.
pub(super) fn rows_of(students: &[Entry<'_>], rows: &[Vec<String>], columns: usize) -> Vec<Rows> {
    let by_id: BTreeMap<Option<&str>, Vec<usize>> = indexed(rows.iter().map(|row| id_in(&row[0])));
    let own = |student: &Entry<'_>| {
        let places = by_id.get(&student.id).into_iter().flatten().copied();
        let places: Vec<usize> = places.filter(|index| has_name(&rows[*index], student.name)).collect();
        if places.is_empty() { Rows::Missing } else { Rows::Found(places) }
    };
    let own: Vec<Rows> = students.iter().map(own).collect();
    let with_groups_in = |column: usize| -> Vec<Rows> {
        let groups = Groups::new(rows.iter().map(|row| row[column].trim()));
        let found: Vec<Rows> = students.iter().map(|student| groups.find(student.name)).collect();
        // If one submission can only be a group's, groups have handed in, and a participant with a group's id is chance.
        let has_groups = own.iter().zip(&found).any(|pair| matches!(pair, (Rows::Missing, Rows::Found(_))));
        let choose = |(own, group): (&Rows, Rows)| match (own, &group) {
            (Rows::Missing, _) => group,
            (_, Rows::Found(_)) if has_groups => group,
            _ => own.clone(),
        };
        own.iter().zip(found).map(choose).collect()
    };
    // One column has the groups. Before it may be numbers of students or of courses, which a group's name may equal.
    let found = |all: &Vec<Rows>| all.iter().filter(|rows| **rows != Rows::Missing).count();
    (2..columns).map(with_groups_in).max_by_key(found).unwrap_or(own)
}

/// The rows of each student, whatever their names are.
pub(super) fn rows_by_id(students: &[Entry<'_>], rows: &[Vec<String>]) -> Vec<Rows> {
    let by_id = indexed(rows.iter().map(|row| id_in(&row[0])));
    students.iter().map(|student| by_id.get(&student.id).cloned().map_or(Rows::Missing, Rows::Found)).collect()
}

fn has_name(row: &[String], name: &str) -> bool {
    // A spreadsheet saves `?` for each letter that its code page lacks.
    let has_lost_letters = row.get(1).is_some_and(|cell| cell.contains('?'));
    let is_kept = |c: &char| !c.is_ascii_digit() && (c.is_ascii() || !has_lost_letters);
    let letters = |text: &str| alphanumeric(text).chars().filter(is_kept).collect::<String>();
    let name = letters(name);
    // With anonymous grading, everybody has the name in the first column: "Participant".
    name == letters(&row[0]) || row.get(1).is_some_and(|cell| name.contains(&letters(cell)))
}

/// The names in a column.
struct Groups<'w> {
    rows: BTreeMap<&'w str, Vec<usize>>,
    /// The names by each of [`SPELLINGS`].
    spelled: [BTreeMap<String, Vec<&'w str>>; 3],
}

/// How names are compared, the strictest way first.
const SPELLINGS: [fn(&str) -> String; 3] = [as_folder, alphanumeric, as_number];

impl<'w> Groups<'w> {
    fn new(cells: impl Iterator<Item = &'w str>) -> Groups<'w> {
        let rows = indexed(cells);
        let spelled = SPELLINGS.map(|spell| {
            let mut names = BTreeMap::<String, Vec<&str>>::new();
            rows.keys().for_each(|name| names.entry(spell(name)).or_default().push(name));
            names.remove("");
            names
        });
        Groups { rows, spelled }
    }

    fn find(&self, name: &str) -> Rows {
        let mut matches = SPELLINGS.iter().zip(&self.spelled).map(|(spell, names)| names.get(&spell(name))).enumerate();
        match matches.find_map(|(way, names)| Some((way, names?.as_slice()))) {
            Some((0, [name])) => Rows::Found(self.rows[name].clone()),
            Some((_, [name])) => Rows::Alike(self.rows[name].clone(), (*name).to_owned()),
            Some(_) => Rows::Unclear,
            None => Rows::Missing,
        }
    }
}

/// The places at which each key is.
fn indexed<K: Ord>(keys: impl Iterator<Item = K>) -> BTreeMap<K, Vec<usize>> {
    let mut places = BTreeMap::<K, Vec<usize>>::new();
    keys.enumerate().for_each(|(index, key)| places.entry(key).or_default().push(index));
    places
}

/// A group's name as Moodle writes it into the name of a folder. It escapes `&` for HTML first, which leaves `amp;`.
fn as_folder(name: &str) -> String {
    let kept: String =
        intake::plain_spaces(name).nfc().filter(|c| !c.is_control() && !"&<>\"`|':\\/".contains(*c)).collect();
    kept.replace("amp;", "").replace('_', " ").trim().to_owned()
}

fn alphanumeric(name: &str) -> String {
    name.nfc().filter(|c| c.is_alphanumeric()).flat_map(char::to_lowercase).collect()
}

/// A spreadsheet saves the group `07` as `7`. Empty if the name is no number.
fn as_number(name: &str) -> String {
    name.parse::<u64>().map(|number| number.to_string()).unwrap_or_default()
}

/// The number in `Participant 123` or `Teilnehmer/in123`.
pub fn id_in(cell: &str) -> Option<&str> {
    let cell = cell.trim();
    let word = cell.trim_end_matches(|c: char| c.is_ascii_digit());
    Some(&cell[word.len()..]).filter(|id| !id.is_empty() && !word.is_empty())
}
