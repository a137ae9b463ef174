//! What the worksheet says about each participant, apart from the grade.

use spreadsheet::Row;
use spreadsheet::headings::{Field, folded};

use super::{Worksheet, is_time};
use crate::entry::Entry;
use crate::roster::Rows;

/// The heading of the status in common languages. Its cells can't tell it from a department or a group.
const STATUS: [&str; 17] = [
    "Status",
    "Statut",
    "Estado",
    "Estatus",
    "Stato",
    "Estat",
    "Egoera",
    "Durum",
    "Būsena",
    "Статус",
    "Состояние",
    "Κατάσταση",
    "الحالة",
    "状态",
    "狀態",
    "ステータス",
    "상태",
];

const COLONS: [char; 2] = [':', '：'];

/// The cells of one row, as they are written. A cell is `None` if the worksheet has no such column.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Participant<'w> {
    /// The email address. Anonymous grading leaves it out.
    pub email: Option<&'w str>,
    /// `Submitted for grading - 2 days 3 hours late - Extension granted until: …`.
    pub status: Option<&'w str>,
    /// The participant's own due date. Moodle adds this column if the assignment has user or group overrides.
    pub due: Option<&'w str>,
    /// "Last modified (submission)".
    pub submitted: Option<&'w str>,
}

impl Worksheet {
    /// The rows of each of these students or groups. A submission gets none if another may own one of its rows.
    pub fn participants(&self, students: &[Entry<'_>]) -> Vec<Vec<Participant<'_>>> {
        let everybody = self.everybody();
        self.places(students).iter().map(|places| places.iter().map(|index| everybody[*index]).collect()).collect()
    }

    /// All rows.
    pub fn everybody(&self) -> Vec<Participant<'_>> {
        let columns = [self.email_column(), self.status_column(), self.due_column(), self.submitted_column()];
        Vec::from_iter(self.rows.iter().map(|row| {
            let [email, status, due, submitted] = columns.map(|column| Some(row[column?].trim()));
            Participant { email, status, due, submitted }
        }))
    }

    /// The indices of the [`participants`](Worksheet::participants).
    pub(super) fn places(&self, students: &[Entry<'_>]) -> Vec<Vec<usize>> {
        let places = self.rows_of(students).into_iter().map(|rows| match rows {
            Rows::Found(places) | Rows::Alike(places, _) => places,
            Rows::Unclear | Rows::Missing => Vec::new(),
        });
        let mut places: Vec<Vec<usize>> = places.collect();
        let mut owners = vec![0; self.rows.len()];
        places.iter().flatten().for_each(|index| owners[*index] += 1);
        places.iter_mut().filter(|places| places.iter().any(|index| owners[*index] > 1)).for_each(Vec::clear);
        places
    }

    fn cells(&self, column: usize) -> impl Iterator<Item = &str> {
        self.rows.iter().map(move |row| row[column].trim())
    }

    /// User names may look like addresses too, so a known heading comes first.
    fn email_column(&self) -> Option<usize> {
        let headings = Row { line: 1, cells: self.header[..self.grade].iter().collect() };
        let has_addresses = |column: &usize| {
            self.cells(*column).any(|cell| !cell.is_empty())
                && self.cells(*column).all(|cell| cell.is_empty() || cell.contains('@'))
        };
        Field::Email.columns(&headings).into_iter().next().or_else(|| (1..self.grade).find(has_addresses))
    }

    /// A field of the users' profiles may have the same heading, and comes earlier.
    pub(super) fn status_column(&self) -> Option<usize> {
        (1..self.grade).rfind(|column| STATUS.map(folded).contains(&folded(&self.header[*column])))
    }

    /// It is the second of three columns of dates that follow the status.
    fn due_column(&self) -> Option<usize> {
        let status = self.status_column().filter(|status| status + 3 < self.grade)?;
        let has_dates = |column: usize| self.cells(column).all(|cell| cell.is_empty() || has_date(cell));
        (status + 1..=status + 3).all(has_dates).then_some(status + 2)
    }

    /// A time is of no use without the deadline. So there is none if the rows have dates that may be extensions, in
    /// columns that are not recognised.
    fn submitted_column(&self) -> Option<usize> {
        let known = [self.status_column(), self.due_column()];
        let is_group = |column: usize| self.is_english() && self.header[column] == "Group";
        let has_dates =
            |column: usize| Some(column) != known[0] && !is_group(column) && self.cells(column).any(has_date);
        if (1..self.grade).any(has_dates) && known[1].is_none() {
            return None;
        }
        let mut after = self.grade + 3..self.header.len();
        if self.is_english() {
            return after.find(|column| intake::plain_spaces(&self.header[*column]) == "Last modified (submission)");
        }
        let modified = self.modified_column()?;
        (after.start..modified).find(|column| self.cells(*column).any(is_time))
    }
}

/// Whether there is a time of day in it, such as `9:30`, and a day and a year. A group may be called `Lab Tue 14:00`.
fn has_date(cell: &str) -> bool {
    let is_clock = |(at, colon): (usize, &str)| {
        cell[..at].ends_with(char::is_numeric) && cell[at + colon.len()..].starts_with(char::is_numeric)
    };
    let without_clocks =
        cell.split(|c: char| !c.is_numeric() && !COLONS.contains(&c)).filter(|it| !it.contains(COLONS));
    cell.match_indices(COLONS).any(is_clock) && without_clocks.filter(|number| !number.is_empty()).count() >= 2
}
