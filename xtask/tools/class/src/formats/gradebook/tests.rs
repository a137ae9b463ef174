use std::time::Duration;

use super::*;
use crate::formats::fixture;
use crate::model::Origin;

/// A class in which everybody, by name and id, has so many of 40 points.
fn class(platform: Platform, students: &[(&str, &str, f64)]) -> ClassReport {
    let graded = |(name, id, score): &(&str, &str, f64)| {
        let id = Some((*id).to_owned()).filter(|id| !id.is_empty());
        let students = vec![Student { name: (*name).to_owned(), id, email: None }];
        let origin = Some(Origin {
            platform,
            students,
            late: None,
            handed_in: None,
            tagged: None,
            due: None,
            extended_to: None,
        });
        Graded {
            name: (*name).to_owned(),
            origin,
            score: *score,
            max_score: 40.0,
            ..fixture::submission(fixture::UNLUCKY)
        }
    };
    ClassReport::new(None, students.iter().map(graded).collect())
}

/// When the worksheet was saved.
const SAVED: &str = "2026-11-20T21:11:00Z";

fn filled(sheet: impl Into<Vec<u8>>, students: &[(&str, &str, f64)]) -> (Vec<String>, String) {
    let mut worksheet = Worksheet::parse(&spreadsheet::text::decode(&sheet.into()).unwrap()).unwrap();
    let saved = Duration::from_secs(1_795_209_060);
    worksheet.saved = Some(SystemTime::UNIX_EPOCH + saved);
    let now = SystemTime::UNIX_EPOCH + saved + Duration::from_secs(24 * 3600);
    let book = write_at(&class(Platform::Moodle, students), Some(&worksheet), now);
    (book.text.lines().skip(1).map(str::to_owned).collect(), book.notes.join("\n"))
}

#[test]
fn canvas_gets_no_row_whose_owner_is_unsure_and_no_formula() {
    let book = write_at(
        &class(Platform::Canvas, &[("=a", "1", 1.5), ("b", "2", 2.0), ("c", "2", 3.0), ("d", "", 4.0)]),
        None,
        SystemTime::now(),
    );
    assert_eq!(book.text, "\u{feff}Student,ID,SIS User ID,SIS Login ID,Section,Faultlines\r\n'=a,1,,,,1.5\r\n");
    assert_eq!(book.notes.iter().filter(|note| note.contains("has no score in the grade book")).count(), 3);
}

#[test]
fn a_worksheet_in_another_language_is_filled_in_with_its_decimal_mark_and_its_maximum() {
    let sheet = "ID;Vollständiger Name;Status;Bewertung;Bestwertung;Bewertung kann geändert werden;Zuletzt geändert\n\
                 Teilnehmer/in7;Zoe\u{308} O'Neil;Abgegeben;;100,00;Ja;-\n\n\
                 Teilnehmer/in17;Ben;Keine Abgabe;3,00;100,00;Ja;-\n";
    let (rows, notes) = filled(sheet, &[("Zo\u{eb} ONeil", "7", 31.5)]);
    assert_eq!(rows[0], format!("Teilnehmer/in7,Zoe\u{308} O'Neil,Abgegeben,\"78,75\",\"100,00\",Ja,{SAVED}"));
    assert_eq!(rows[1], "Teilnehmer/in17,Ben,Keine Abgabe,\"3,00\",\"100,00\",Ja,-");
    assert!(notes.contains("40 points are 100"), "{notes}");
}

const GROUPS: &str = "Identifier,Full name,Group,Grade,Maximum grade,Grade can be changed\n\
                      Participant 1,Ann,Team 2,,40.00,Yes\nParticipant 2,Ben,Team 1,,40.00,Yes\nParticipant 3,Cid,Team 2,,40.00,Yes\n";

fn grades(rows: &[String]) -> Vec<&str> {
    rows.iter().map(|row| row.split(',').nth(3).unwrap()).collect()
}

#[test]
fn a_group_fills_the_rows_of_its_members_and_not_that_of_the_participant_with_its_id() {
    assert_eq!(grades(&filled(GROUPS, &[("Team 2", "2", 30.0)]).0), ["30", "", "30"]);
    let sheet = GROUPS.replace("Team 2", "Not Ben");
    assert_eq!(grades(&filled(sheet, &[("Not Ben", "2", 30.0), ("Team 1", "9", 1.0)]).0), ["30", "1", "30"]);
}

#[test]
fn the_worksheet_of_another_assignment_stays_empty_and_so_does_a_row_that_two_claim() {
    let (rows, notes) = filled(GROUPS, &[("Ann", "11", 30.0)]);
    assert!(grades(&rows) == ["", "", ""] && notes.contains("no row of the worksheet has its id and name"), "{notes}");
    let (rows, notes) = filled(GROUPS, &[("Ben", "2", 30.0), ("Team 1", "9", 1.0)]);
    assert!(grades(&rows) == ["", "", ""] && notes.contains("another submission has its row"), "{notes}");
}

#[test]
fn extra_credit_above_moodles_maximum_is_cut_off_with_a_note() {
    let (rows, notes) = filled(GROUPS, &[("Ben", "2", 45.0)]);
    assert!(grades(&rows) == ["", "40", ""] && notes.contains("Ben gets the maximum grade"), "{rows:?} {notes}");
}

#[test]
fn the_columns_of_a_worksheet_are_found_whatever_their_headings_are() {
    let sheets = [
        "Identifiant;Nom complet;Note;Note maximale;La note peut être modifiée\nParticipant 7;Zoë Roy;;40;Oui",
        "Identificador,Nombre completo,Calificación,Calificación máxima,Modificable\nParticipante7,Zoë Roy,,40,Sí",
        "ID;Name;Vorname;Bewertung;Bestwertung;Änderbar\nTeilnehmer/in7;Roy;Zoë;;40;Ja",
        "ID,氏名,評点,最大評点,変更可能\n参加者7,Zoë Roy,,40,はい",
    ];
    for sheet in sheets {
        let (rows, notes) = filled(sheet, &[("Zoë Roy", "7", 31.0)]);
        assert!(rows[0].contains(",31,40,"), "{rows:?} {notes}");
    }
}

#[test]
fn anonymous_participants_are_found_by_their_ids() {
    let sheet = "Identifier,Status,Grade,Maximum grade,Grade can be changed\nParticipant 1,Submitted,,40.00,Yes\n";
    assert_eq!(filled(sheet, &[("Participant", "1", 2.0)]).0, ["Participant 1,Submitted,2,40.00,Yes"]);
}

#[test]
fn what_is_no_worksheet_is_refused_with_the_reason() {
    for (bytes, why) in [
        (&b""[..], "is empty"),
        (b"\x89PNG\0\xff", "is not UTF-8"),
        (b"Id,Grade,Max,Change\nP 1,07. Mai,9,Yes\nP 2,,9,Yes\n", "has `07. Mai | 9 | Yes` in line 2, where"),
        (b"PK\x03\x04", "is a workbook"),
        (&b"a,".repeat(201), "has more than 200 columns"),
        (b"First name,Last name\nAnn,Lee\n", "has no participant in line 2, which begins with `Ann`"),
        (b"Identifier,Name,Grade\nParticipant 1,Ann\n", "has 2 cells in line 2"),
        (b"Identifier,Name,Grade,Scale,Change\nParticipant 1,Ann,,Good,Yes\n", "has no columns for the grade"),
    ] {
        let text = spreadsheet::text::decode(bytes).map_err(|refused| refused.to_string());
        let message = text.and_then(|text| Worksheet::parse(&text)).unwrap_err();
        assert!(message.starts_with(why), "{message}");
    }
}

#[test]
fn a_worksheet_that_is_too_large_is_refused_and_a_long_line_is_not_quoted_whole() {
    let scratch = testkit::Scratch::new("large-worksheet");
    scratch.write("ws.csv", format!("Identifier,Grade\n{}", "x".repeat(10_000)));
    let path = scratch.0.join("ws.csv");
    assert!(Worksheet::load(&path).unwrap_err().to_string().len() < 1000);
    std::fs::File::create(&path).unwrap().set_len((32 << 20) + 1).unwrap();
    assert!(Worksheet::load(&path).unwrap_err().to_string().contains("a worksheet has at most 32 MiB"));
}

/// A worksheet with a row for each of these numbers of a student and names of a group.
fn groups(rows: &[(&str, &str)]) -> String {
    let row = |(id, (number, group)): (usize, &(&str, &str))| format!("Participant {id},{number},{group},,40.00,Yes\n");
    let rows: String = rows.iter().enumerate().map(row).collect();
    format!("Identifier,Full name,ID number,Group,Grade,Maximum grade,Grade can be changed\n{rows}")
}

fn group_grades(rows: &[(&str, &str)], group: &str) -> (String, String) {
    let (rows, notes) = filled(groups(rows), &[(group, "1", 7.0)]);
    (rows.iter().map(|row| row.split(',').nth(4).unwrap()).collect::<Vec<_>>().join("|"), notes)
}

#[test]
fn a_group_is_found_whatever_its_name_is_made_of() {
    for (cell, folder) in [("07", "07"), ("🦀", "🦀"), ("R&D_1", "Ramp;D 1"), ("Team 1.1", "Team 1.1")] {
        let rows = [("Ann,1", cell), (&*format!("Ben,{cell}"), "Team 11"), ("Cid,3", cell), ("Dee,4", "7")];
        assert_eq!(group_grades(&rows, folder).0, "7||7|", "{cell}");
    }
}

#[test]
fn a_group_whose_name_is_only_alike_is_told_and_two_such_groups_get_nothing() {
    let (grades, notes) = group_grades(&[("Ann,1", "7"), ("Ben,2", "8")], "07");
    assert!(grades == "7|" && notes.contains("07 is taken for the group `7` of the worksheet."), "{notes}");
    let (grades, notes) = group_grades(&[("Ann,1", "A/B"), ("Ben,2", "AB")], "AB");
    assert!(grades == "|" && notes.contains("several groups of the worksheet have its name"), "{notes}");
}

#[test]
fn a_worksheet_is_written_back_as_moodle_reads_it_however_a_spreadsheet_saved_it() {
    let sheet = "Identifier;Full name;Grade;Maximum grade;Grade can be changed;Last modified (grade);Feedback comments;\r\n\
                 Participant 1;Zoë Dvo?ák;;40,00;Yes;-\r\n;;;;;;;\r\nParticipant 2;Ben;3,5;40,00;Yes;-; Good. ;\r\n";
    let whole = sheet.replace('?', "ř");
    let utf16 = format!("\u{feff}{}", whole.replace(';', "\t")).encode_utf16().flat_map(u16::to_le_bytes).collect();
    for bytes in [format!("sep=;\n{whole}").into_bytes(), utf16, sheet.into()] {
        let rows = filled(bytes, &[("Zoë Dvořák", "1", 7.5)]).0;
        assert_eq!(rows[0].replace('?', "ř"), format!("Participant 1,Zoë Dvořák,7.5,\"40,00\",Yes,{SAVED},"));
        assert_eq!(rows[1], "Participant 2,Ben,3.5,\"40,00\",Yes,-, Good. ");
    }
}

#[test]
fn a_score_gets_the_time_of_the_worksheet_so_that_its_import_erases_nothing_newer() {
    let sheet = |heading: &str, cell: &str| {
        format!(
            "ID;Name;Bewertung;Bestwertung;Änderbar;Geändert (Abgabe);Text;Geändert (Bewertung){heading}\n\
             Teilnehmer/in1;Ann;3;40;Ja;-;;Freitag, 20. November 2026, 09:00{cell}\n\
             Teilnehmer/in2;Ben;;40;Ja;Freitag, 20. November 2026, 08:00;Hallo;-{cell}\n"
        )
    };
    let (rows, notes) = filled(sheet("", ""), &[("Ann", "1", 7.5)]);
    assert_eq!(rows[0], format!("Teilnehmer/in1,Ann,7.5,40,Ja,-,,{SAVED}"));
    assert!(rows[1].ends_with("Hallo,-") && notes.contains("protects newer grades"), "{notes}");
    let (rows, notes) = filled(sheet(";Feedback", ";-"), &[("Ann", "1", 7.5)]);
    assert_eq!(rows[0], format!("Teilnehmer/in1,Ann,7.5,40,Ja,-,,{SAVED},-"));
    assert!(notes.contains(SAVED) && notes.contains("download the worksheet again"), "{notes}");
}

#[test]
fn what_moodle_will_not_take_is_told() {
    let notes = filled(GROUPS, &[("Ann", "1", 41.0)]).1;
    assert!(notes.contains("Ann has more than full points") && notes.contains("no column \"Last modified"), "{notes}");
}

fn write_at(report: &ClassReport, worksheet: Option<&Worksheet>, now: SystemTime) -> GradeBook {
    write(report, report.submissions.iter().find_map(|graded| Some(graded.origin.as_ref()?.platform)), worksheet, now)
}
