use rand::{RngExt, SeedableRng};
use testkit::Scratch;

use crate::submissions::{Listing, entries};
use crate::tests::course;
use crate::times;

const HEADINGS: &str = "username,email,datetime,submission_tag,late\n";

fn listing(folder: &str, clones: &[&str], scores: Option<&[u8]>) -> Result<Listing, String> {
    let scratch = Scratch::new("clones");
    clones.iter().for_each(|clone| scratch.write(format!("{folder}/{clone}/.git/HEAD"), ""));
    scores.iter().for_each(|bytes| scratch.write(format!("{folder}/scores.csv"), bytes));
    entries(&scratch.0.join(folder), &course()).map_err(|failure| failure.to_string())
}

fn of_ann(scores: impl AsRef<[u8]>) -> Result<Listing, String> {
    listing("class", &["hw-ann"], Some(scores.as_ref()))
}

/// When Ann handed in, by a column of these cells of which hers is the first; and the doubts about that.
fn handed_in(cells: &[&str]) -> Result<(String, String), String> {
    let rows: String =
        cells.iter().zip(["ann", "ben", "cid"]).map(|(cell, user)| format!("{user},,\"{cell}\",,\n")).collect();
    let listing = of_ann(format!("{HEADINGS}{rows}"))?;
    Ok((
        listing.entries[0].origin.clone().unwrap().handed_in.unwrap(),
        listing.entries[0].doubts.iter().map(|it| it.why.clone()).collect(),
    ))
}

#[test]
fn scores_that_a_spreadsheet_has_saved_say_the_same() {
    let clean =
        format!("{HEADINGS}Ann,zoë@example.org,2026-11-22T10:11:12Z,submit/2026-11-22T10-11-40Z-1f2e3d4,true\n");
    let origin = |bytes: &[u8]| of_ann(bytes).unwrap().entries[0].origin.clone().unwrap();
    let expected = origin(clean.as_bytes());
    assert_eq!((expected.late, expected.students[0].email.as_deref()), (Some(true), Some("zoë@example.org")));
    assert_eq!(expected.tagged.as_deref(), Some("2026-11-22T10:11:40Z"));
    let german = clean.replace(',', ";").replace("true", "WAHR").replace('\n', "\r\n;;;;\r\n");
    let unicode = format!("\u{feff}{}", clean.replace(',', "\t").replace("true", "TRUE"));
    for saved in [
        german.clone().into_bytes(),
        unicode.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        clean.replace("Ann,", "Ann\0,").into_bytes(),
        format!("\u{feff}sep=;\n{german}").into_bytes(),
        format!("Homework 3,,,,\n{}ben\n", clean.replace("username", "Username")).into_bytes(),
    ] {
        assert_eq!(origin(&saved), expected, "{}", String::from_utf8_lossy(&saved));
    }
}

#[test]
fn a_rewritten_time_is_read_and_a_missing_zone_is_a_doubt() {
    let evening = "2026-11-22T22:11:00Z";
    for cell in ["2026-11-22 22:11:00 UTC", "2026-11-22T22:11Z", "22.11.2026 22:11 +0000"] {
        assert_eq!(handed_in(&[cell]).unwrap(), (evening.to_owned(), String::new()));
    }
    assert_eq!(handed_in(&["2026-11-22 22:11 -08:00"]).unwrap().0, "2026-11-22T22:11:00-08:00");
    for cell in ["2026-11-22 22:11:00", "22.11.2026 22:11", "22/11/2026 22:11", "11/22/2026, 10:11:00 PM"] {
        let (time, note) = handed_in(&[cell]).unwrap();
        assert_eq!(time, evening);
        assert!(note.contains("has no zone"), "{note}");
    }
}

#[test]
fn day_and_month_are_told_apart_by_the_other_rows_or_not_at_all() {
    let unclear = "03/04/2026 10:00";
    assert_eq!(handed_in(&[unclear, "30/03/2026 10:00"]).unwrap().0, "2026-04-03T10:00:00Z");
    assert_eq!(handed_in(&[unclear, "2/28/2026 10:00"]).unwrap().0, "2026-03-04T10:00:00Z");
    assert_eq!(handed_in(&["04/04/2026 10:00"]).unwrap().0, "2026-04-04T10:00:00Z");
    for column in [&[unclear][..], &[unclear, "30/03/2026 10:00", "2/28/2026 10:00"]] {
        let message = handed_in(column).unwrap_err();
        let expected = "in line 2, `03/04/2026 10:00` may begin with the day or with the month. Write it like 2026-";
        assert!(message.contains(expected), "{message}");
    }
}

#[test]
fn what_is_no_whole_time_is_refused_with_its_line_and_a_short_quote() {
    let long = "9".repeat(100_000);
    for cell in ["2026-11-22", "46348.42", "22/11/26 10:00", "2026-11-22 10:00 CET", "2026-11-22 13:00 PM", &long] {
        let message = handed_in(&["2026-11-22T10:11:12Z", cell]).unwrap_err();
        assert!(
            message.contains("in line 3, `") && message.contains("is not a time") && message.len() < 500,
            "{message}"
        );
    }
}

#[test]
fn rows_that_have_slipped_are_refused() {
    let message = of_ann(format!("{HEADINGS}ann,,,,,true\n")).unwrap_err();
    assert!(message.contains("line 2 has 6 cells, and there are 5 headings"), "{message}");
    let message = of_ann(format!("{HEADINGS}ann,,,,\nann.,,2026-11-22T10:11:12Z,,\n")).unwrap_err();
    assert!(message.contains("in line 3, `ann.` is no user name of GitHub"), "{message}");
}

#[test]
fn scores_that_cannot_be_read_are_not_passed_over() {
    let scratch = Scratch::new("huge-scores");
    std::fs::File::create(scratch.0.join("scores.csv")).unwrap().set_len((64 << 20) + 1).unwrap();
    let message = entries(&scratch.0, &course()).unwrap_err().to_string();
    assert!(message.starts_with("scores.csv is too large"), "{message}");
    assert!(of_ann(b"PK\x03\x04").unwrap_err().starts_with("scores.csv is a workbook"));
}

#[test]
fn the_latest_tag_is_kept_even_if_its_commit_is_the_oldest() {
    let rows = "ann,,2026-11-01T00:00:00Z,submit/20261125T100000Z,false\n\
                ann,,2026-11-19T10:00:00Z,submit/2026-11-19T10-00-20Z-1f2e3d4,false\n\
                ann,,2026-11-02T00:00:00Z,submit/final,false\n";
    let ann = &of_ann(format!("{HEADINGS}{rows}")).unwrap().entries[0];
    let origin = ann.origin.as_ref().unwrap();
    assert_eq!(origin.handed_in.as_deref(), Some("2026-11-19T10:00:00Z"));
    assert_eq!(origin.tagged.as_deref(), Some("2026-11-25T10:00:00Z"));
    assert!(ann.doubts[0].why.starts_with("The tag `submit/final` has no time in it"), "{:?}", ann.doubts);
}

#[test]
fn two_repositories_of_one_student_are_in_doubt_unless_the_roster_has_both() {
    let clones = ["hw-ann", "hw-ann-1", "hw-ann-lee", "hw-team-1", "hw-team-2"];
    let noted = |listing: Listing| {
        let entries = listing.entries.into_iter();
        entries
            .flat_map(|entry| entry.doubts.into_iter().map(move |doubt| format!("{}: {}", entry.name, doubt.why)))
            .collect::<Vec<_>>()
    };
    let note = "These repositories may be one student's: hw-ann, hw-ann-1.";
    let both = [format!("ann: {note}"), format!("ann-1: {note}")];
    assert_eq!(noted(listing("hw-submissions", &clones, None).unwrap()), both);
    let with_roster =
        |rows: &str| noted(listing("class", &clones, Some(format!("{HEADINGS}{rows}").as_bytes())).unwrap());
    assert_eq!(with_roster("ann,,,,\n"), both);
    assert_eq!(with_roster("ann,,,,\nann-1,,,,\n"), [""; 0]);
}

#[test]
fn any_time_is_read_back_from_its_tag_and_from_its_cell() {
    let mut random = rand_pcg::Pcg64::seed_from_u64(1);
    for _ in 0..2000 {
        let time = chrono::DateTime::from_timestamp(random.random_range(0..4_000_000_000), 0).unwrap().fixed_offset();
        assert_eq!(times::of_tag(&time.format("submit/%Y-%m-%dT%H-%M-%SZ-1f2e3d4").to_string()), Some(time));
        for (format, order) in [
            ("%Y-%m-%d %H:%M:%S", None),
            ("%d.%m.%Y %H:%M:%S", Some(times::Order::Month)),
            ("%d/%m/%Y %H:%M:%S", Some(times::Order::Day)),
            ("%-m/%-d/%Y %-I:%M:%S %p", Some(times::Order::Month)),
        ] {
            let cell = time.format(format).to_string();
            assert_eq!(times::of_cell(&cell, order).unwrap().time, time, "{cell}");
        }
    }
}
