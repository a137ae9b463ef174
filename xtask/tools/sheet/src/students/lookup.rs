//! Finds the student of a class whom a row of another table names, as students type their own names and ids.

use spreadsheet::headings::folded;

use super::{Student, comparable};

/// Whom a row names. The numbers are positions in the list of students.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Found {
    One(usize),
    /// The name is this student's, but the id is nobody's.
    OnlyByName(usize),
    /// Several students have the name, or the name does not fit the id.
    Unclear(Vec<usize>),
    Nobody,
}

/// The students of a class, in the forms in which they are compared.
pub struct Lookup(Vec<Keys>);

struct Keys {
    /// The words of the name, sorted, in lower case and without accents.
    words: Vec<String>,
    /// The printed id comes first.
    ids: Vec<String>,
}

impl Keys {
    fn of(student: &Student) -> Keys {
        let words = student.name.split([' ', ',', '-']).map(folded);
        let mut words: Vec<String> = words.filter(|word| !word.is_empty()).collect();
        words.sort();
        Keys {
            words,
            ids: student.id.iter().chain(&student.other_ids).map(|id| comparable(&unformatted(id))).collect(),
        }
    }

    fn may_have_name_of(&self, other: &Keys) -> bool {
        self.words.is_empty() || other.words.is_empty() || self.words.iter().any(|word| other.words.contains(word))
    }
}

/// A spreadsheet may write the id 1001 as `1.001`, `1 001` or `1001.0`.
pub(super) fn unformatted(id: &str) -> String {
    let groups: Vec<&str> = without_zero_decimals(id).split(['.', ',', ' ', '\'', '’']).collect();
    let is_number = groups[1..].iter().all(|group| group.len() == 3) && groups.concat().parse::<u128>().is_ok();
    if is_number { groups.concat() } else { id.to_owned() }
}

pub(super) fn without_zero_decimals(id: &str) -> &str {
    [".0", ",0", ".00", ",00"].iter().find_map(|zeros| id.strip_suffix(zeros)).unwrap_or(id)
}

/// Whether a spreadsheet has rounded a long id, as in `2.02401E+11`.
pub(super) fn is_rounded(id: &str) -> bool {
    id.to_lowercase().contains("e+") && id.replace(',', ".").parse::<f64>().is_ok()
}

impl Lookup {
    pub fn new(students: &[Student]) -> Lookup {
        Lookup(students.iter().map(Keys::of).collect())
    }

    /// A slip in an id often gives the id of another student, so the name must not contradict it.
    pub fn find(&self, written: &Student) -> Found {
        let row = Keys::of(written);
        let by_name = self.positions(|keys| !row.words.is_empty() && keys.words == row.words);
        let by_id = self.with_ids(&row.ids);
        let by_both: Vec<usize> = by_id.iter().copied().filter(|at| by_name.contains(at)).collect();
        match (&by_both[..], &by_id[..], &by_name[..]) {
            (&[one], ..) => Found::One(one),
            (_, &[one], []) if self.0[one].may_have_name_of(&row) => Found::One(one),
            (_, [], &[one]) if row.ids.is_empty() || self.0[one].ids.is_empty() => Found::One(one),
            (_, [], &[one]) => Found::OnlyByName(one),
            // A column such as `Student` may hold ids, and so may a list without headings.
            (_, [], []) => match self.with_name_and_id_swapped(written)[..] {
                [one] => Found::One(one),
                _ => Found::Nobody,
            },
            _ => Found::Unclear((0..self.0.len()).filter(|at| by_id.contains(at) || by_name.contains(at)).collect()),
        }
    }

    /// Whether an id that was written differs from one of this student's by a single wrong, missing or swapped character.
    pub fn is_slip(&self, written: &Student, at: usize) -> bool {
        let is_close = |id: &String| self.0[at].ids.iter().any(|own| strsim::damerau_levenshtein(id, own) == 1);
        Keys::of(written).ids.iter().any(is_close)
    }

    /// A platform's own number for one student may equal the printed id of another. Then the printed id counts.
    fn with_ids(&self, ids: &[String]) -> Vec<usize> {
        let printed: Vec<&String> =
            ids.iter().filter(|id| self.0.iter().any(|keys| keys.ids.first() == Some(id))).collect();
        self.positions(|keys| {
            keys.ids.iter().enumerate().any(|(rank, id)| ids.contains(id) && (rank == 0 || !printed.contains(&id)))
        })
    }

    fn with_name_and_id_swapped(&self, written: &Student) -> Vec<usize> {
        let row = Keys::of(&Student::new(written.id.clone().unwrap_or_default(), [written.name.clone()]));
        self.positions(|keys| keys.ids.contains(&row.ids[0]) || (!row.words.is_empty() && keys.words == row.words))
    }

    fn positions(&self, fits: impl Fn(&Keys) -> bool) -> Vec<usize> {
        (0..self.0.len()).filter(|at| fits(&self.0[*at])).collect()
    }
}
