//! Keeps a table of marks that a new one is about to replace, if the new one lacks some of its marks.
//!
//! The results of another folder, a share or a single submission know nothing of the class whose table is in the file.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::{fs, io};

use csv::StringRecord;
use system::files::{self, ResolvedPath};

use crate::submissions::handed_in::SCORES;

/// A copy of a table.
pub(super) struct KeptTable {
    pub path: PathBuf,
    /// The first cells of the rows whose marks the new table lacks.
    pub names: Vec<String>,
}

/// Copies the file at `path` to a dated name beside it, if `table` lacks some of its marks.
pub(super) fn keep_if_marks_are_lost(path: &Path, table: &str) -> io::Result<Option<KeptTable>> {
    let ResolvedPath { end, is_stream: false, .. } = ResolvedPath::to_file(path)? else { return Ok(None) };
    let Ok(bytes) = intake::read_bytes(&end, SCORES) else { return Ok(None) };
    let names = lost_rows(
        &spreadsheet::text::decode(&bytes).unwrap_or_else(|_| String::from_utf8_lossy(&bytes).into_owned()),
        table,
    );
    if names.is_empty() {
        return Ok(None);
    }
    let stem = end.file_stem().unwrap_or_default().to_string_lossy();
    let copy = files::keep(&end.with_file_name(""), &stem, "csv", &bytes, files::now_s())?;
    fs::set_permissions(&copy, end.metadata()?.permissions())?;
    Ok(Some(KeptTable { path: copy, names }))
}

/// The first cells of the old rows that the new table does not have, or has with an empty cell in place of a number.
/// The latter is how Moodle's worksheet, which has a row for everybody, lacks a mark.
fn lost_rows(old: &str, new: &str) -> Vec<String> {
    let mut rows: BTreeMap<String, Vec<StringRecord>> = BTreeMap::new();
    spreadsheet::rows(new).skip(1).for_each(|row| rows.entry(row.cells[0].to_owned()).or_default().push(row.cells));
    let is_number = |cell: &str| cell.replace(',', ".").parse::<f64>().is_ok();
    let is_lost = |old: &StringRecord| {
        let new = rows.get_mut(&old[0]).filter(|namesakes| !namesakes.is_empty()).map(|namesakes| namesakes.remove(0));
        new.is_none_or(|new| {
            new.len() == old.len() && old.iter().zip(&new).any(|(old, new)| is_number(old) && new.is_empty())
        })
    };
    spreadsheet::rows(old).skip(1).map(|row| row.cells).filter(is_lost).map(|cells| cells[0].to_owned()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mark_is_lost_with_its_row_or_its_cell_but_not_by_changing() {
        let old = "name;score\nann;7,5\nben;3\nben;4\ncy;\n";
        assert_eq!(lost_rows(old, "name,score\nann,1\nben,3\nben,4\ncy,\neve,2\n"), [""; 0]);
        assert_eq!(lost_rows(old, "name,score\nann,\nben,3\ncy,\n"), ["ann", "ben"]);
    }
}
