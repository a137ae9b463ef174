//! `--csv`: one row per submission.
//!
//! Columns: `name`, `score`, `max_score`, `trust`, then what each exercise earned, by its id, in the order of the
//! course, then `notes`. A class from a platform has `id`, `late` and `handed_in` before the notes. If only a part of
//! an exercise was set, the last column before the notes is `up_to`, and names the parts. A submission that
//! could not be graded has `not_graded` as its trust, and no points, which is not the same as 0. A refused exercise has
//! no points either. The file is UTF-8 after a byte order mark, with commas, and with the line ends of RFC 4180.
//!
//! A spreadsheet reads a cell that begins with `=`, `+`, `-` or `@` as a formula, quoted or not, and a formula can run
//! programs. Students choose the names. So a cell that could be a formula gets a `'` in front, and spreadsheets show it
//! as text. A cell that already begins with `'` gets another. So different names stay different, and removing a leading
//! `'` restores every name.

use crate::model::{ClassReport, Graded, NOT_GRADED, Origin};
use crate::plain;

pub(crate) use gradebook::table::{escape_formula, text};

/// The report as CSV.
pub fn write(report: &ClassReport) -> String {
    let exercises = exercises(report);
    let has_platform = report.submissions.iter().any(|graded| graded.origin.is_some());
    let of_platform = ["id", "late", "handed_in"].into_iter().filter(|_| has_platform);
    let header = ["name", "score", "max_score", "trust"].into_iter().chain(exercises.iter().copied());
    let parts = report.submissions.first().and_then(Graded::parts);
    let header = header.chain(of_platform).chain(parts.as_ref().map(|_| "up_to"));
    let header: Vec<String> = header.chain(["notes"]).map(escape_formula).collect();
    let row = |mut cells: Vec<String>, notes: &str| {
        let last: Vec<String> = parts.iter().chain([&plain::line(notes)]).map(|cell| escape_formula(cell)).collect();
        cells.resize(header.len() - last.len(), String::new());
        cells.extend(last);
        cells
    };
    let mut rows = vec![header.clone()];
    for graded in &report.submissions {
        let mut cells =
            vec![escape_formula(&graded.name), plain::points(graded.score), plain::points(graded.max_score)];
        cells.push(graded.trust.as_str().to_owned());
        // An exercise that this submission was not graded for gets an empty cell, not 0.
        let mark = |id: &str| {
            graded
                .mark(id)
                .filter(|mark| mark.overridden.is_some() || mark.extra_credit.is_some() || !graded.is_ungraded(id))
        };
        cells.extend(exercises.iter().map(|id| mark(id).map(|mark| plain::points(mark.score)).unwrap_or_default()));
        cells.extend(graded.origin.iter().flat_map(origin));
        rows.push(row(cells, &graded.notes.join(" ")));
    }
    for one in &report.not_graded {
        // Leave the score empty: a grade book would read a zero as a real score.
        let cells = vec![escape_formula(&one.name), String::new(), String::new(), "not_graded".to_owned()];
        rows.push(row(cells, &format!("{NOT_GRADED}{}", one.describe())));
    }
    text(rows)
}

fn origin(origin: &Origin) -> [String; 3] {
    let late = origin.late.map(|late| late.to_string()).unwrap_or_default();
    [escape_formula(&origin.ids()), late, escape_formula(origin.handed_in.as_deref().unwrap_or_default())]
}

/// The exercises of all submissions, each once, in the order in which they come.
pub(crate) fn exercises(report: &ClassReport) -> Vec<&str> {
    let mut ids: Vec<&str> = Vec::new();
    for mark in report.submissions.iter().flat_map(|graded| &graded.marks) {
        if !ids.contains(&mark.exercise.as_str()) {
            ids.push(&mark.exercise);
        }
    }
    ids
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::formats::fixture;

    fn read(text: &str) -> Vec<Vec<String>> {
        let mut reader = ::csv::ReaderBuilder::new().has_headers(false).from_reader(text.as_bytes());
        reader.records().map(|row| row.expect("rows are even").iter().map(str::to_owned).collect()).collect()
    }

    #[test]
    fn a_reader_of_csv_finds_every_name_and_every_point() {
        let report = fixture::class();
        let rows = read(&write(&report));
        assert_eq!(rows[0], ["name", "score", "max_score", "trust", "flaky_rpc", "raft", "notes"]);
        assert_eq!(rows.len(), 1 + report.submissions.len());
        for (row, graded) in rows[1..].iter().zip(&report.submissions) {
            assert_eq!(row[0].strip_prefix('\'').unwrap_or(&row[0]), graded.name);
            let points: Vec<f64> = [1, 2, 4, 5].map(|at| row[at].parse().expect("a number")).into();
            let marks: Vec<f64> = graded.marks.iter().map(|mark| mark.score).collect();
            assert_eq!(points, [&[graded.score, graded.max_score][..], &marks].concat());
            assert_eq!(row[3], graded.trust.as_str());
        }
    }

    #[test]
    fn no_cell_begins_as_a_formula_does() {
        let mut report = fixture::class();
        let names = ["=1+1", "+1", "-1", "@SUM(A1)", "\t=1", "\r=1", "\n=1", "＝1", "'=1", "a=1"];
        report.submissions.truncate(1);
        report.submissions = names
            .map(|name| {
                let mut it = report.submissions[0].clone();
                it.name = name.to_owned();
                it
            })
            .into();
        let rows = read(&write(&report));
        let written: Vec<&str> = rows[1..].iter().map(|row| row[0].as_str()).collect();
        assert_eq!(written, ["'=1+1", "'+1", "'-1", "'@SUM(A1)", "'\t=1", "'\r=1", "'\n=1", "'＝1", "''=1", "a=1"]);
        let begins = |cell: &String| cell.starts_with(['=', '+', '-', '@', '\t', '\r', '\n', '＝', '＋', '－', '＠']);
        assert!(!rows.iter().flatten().any(begins));
    }

    #[test]
    fn an_exercise_that_was_not_graded_has_an_empty_cell() {
        let mut report = fixture::class();
        report.submissions[1].marks.remove(0);
        let rows = read(&write(&report));
        assert_eq!(rows[2][4..].len(), 3);
        assert_eq!(rows[2][..6].iter().filter(|cell| cell.is_empty()).count(), 1);
    }

    #[test]
    fn a_class_looks_like_this() {
        insta::assert_snapshot!(write(&fixture::class()));
    }
}
