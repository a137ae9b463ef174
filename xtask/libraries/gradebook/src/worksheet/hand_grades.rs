//! Tells the grades that somebody has typed into Moodle from those that an earlier import has put there.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::Path;

use intake::Limit;
use serde::{Deserialize, Serialize};
use system::files;

use super::{Worksheet, number};
use crate::entry::Entry;
use crate::plain::{self, hundredths};
use crate::roster::id_in;

const LIMIT: Limit = Limit { what: "a record of exported grades", size_mib: 32 };

/// All grades that were ever written into a worksheet, in hundredths, by the participant's id.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub struct Exported(BTreeMap<String, BTreeSet<u64>>);

impl Exported {
    /// The name of its file.
    pub const FILE: &str = "exported.json";

    /// Reads the record. Without one, every other grade in a worksheet counts as given by hand, so none is lost.
    pub fn load(path: &Path) -> Exported {
        intake::read(path, LIMIT).ok().and_then(|text| serde_json::from_str(&text).ok()).unwrap_or_default()
    }

    /// The record, with the grades of these students added.
    #[must_use]
    pub fn with(mut self, worksheet: &Worksheet, students: &[Entry<'_>]) -> Exported {
        for (entry, places) in students.iter().zip(worksheet.places(students)) {
            for id in places.into_iter().filter_map(|index| id_in(&worksheet.rows[index][0])) {
                self.0.entry(id.to_owned()).or_default().insert(hundredths(worksheet.scaled(entry)));
            }
        }
        self
    }

    /// Writes the record.
    ///
    /// # Errors
    /// A note, if it can't be written.
    pub fn save(&self, path: &Path) -> Result<(), String> {
        files::write_privately(path, &serde_json::to_vec(self).expect("its keys are strings")).map_err(|error| {
            format!(
                "{} can't be written: {error}. So these grades will later look like ones given by hand.",
                path.display()
            )
        })
    }
}

/// A grade in the worksheet that an import would replace with another one.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct HandGrade {
    theirs: f64,
    ours: f64,
}

impl fmt::Display for HandGrade {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [theirs, ours] = [self.theirs, self.ours].map(plain::points);
        write!(
            out,
            "Moodle already has the grade {theirs}, which may have been given by hand. The new grade would be {ours}."
        )
    }
}

impl Worksheet {
    /// For each of these students or groups, a grade that is neither their score nor was ever `exported` for them.
    pub fn hand_grades(&self, students: &[Entry<'_>], exported: &Exported) -> Vec<Option<HandGrade>> {
        let of_row = |row: &[String], ours: f64| {
            let theirs = number(&row[self.grade]).filter(|theirs| hundredths(*theirs) != hundredths(ours))?;
            let is_ours = exported.0.get(id_in(&row[0])?).is_some_and(|grades| grades.contains(&hundredths(theirs)));
            (!is_ours).then_some(HandGrade { theirs, ours })
        };
        let of_one = |(entry, places): (&Entry<'_>, Vec<usize>)| {
            places.into_iter().find_map(|index| of_row(&self.rows[index], self.scaled(entry)))
        };
        students.iter().zip(self.places(students)).map(of_one).collect()
    }
}
