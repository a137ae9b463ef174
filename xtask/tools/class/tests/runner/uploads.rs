//! Exports of Canvas and Moodle with odd names, and files that Windows has saved, on their way to the grade book.

use std::time::{Duration, SystemTime};

use chrono::DateTime;
use libtest_mimic::Trial;

use crate::command::Classroom;
use crate::platforms::{RIGHT, WRONG, classroom, read, run, says, zip};
use crate::trial;

pub fn trials() -> Vec<Trial> {
    vec![
        trial("canvas_teams_whose_names_end_in_numbers_keep_their_ids", numbered_teams),
        trial("numbered_archives_are_all_read_and_the_later_one_goes_first", numbered_archives),
        trial("a_zip_with_backslashes_and_a_source_in_utf_16_are_graded", from_windows),
        trial("a_moodle_group_that_is_called_by_digits_gets_its_grade", digit_group),
        trial("a_worksheet_in_windows_1252_is_filled_in_with_the_time_of_its_file", windows_worksheet),
    ]
}

/// What is said, and the rows of the grade book.
fn book(classroom: &Classroom, options: &str) -> (String, Vec<String>) {
    let said = run(classroom, &format!("class --assignment homework-3.toml --gradebook grades.csv {options}")).stderr;
    (said, read(classroom, "grades.csv").lines().skip(1).map(str::to_owned).collect())
}

fn numbered_teams() {
    let mut files = vec![("class/team_1_123_456_raft.rs", RIGHT), ("class/team_2_124_457_raft.rs", WRONG)];
    let unclear =
        crate::doubts::attempt(&classroom(&files), "class --assignment homework-3.toml --out results").exits(1);
    says(&unclear.stderr, &["It is read as team_1 with id 123", "withheld for 2 submissions"]);
    files.push(("class/team_3_LATE_125_458_raft.rs", RIGHT));
    let (said, rows) = book(&classroom(&files), "");
    assert_eq!(rows, ["team_1,123,,,,40", "team_2,124,,,,0", "team_3,125,,,,40"]);
    assert!(said.contains("team_3, id 125, late: raft.rs") && !said.contains("It is read as"), "{said}");
}

fn numbered_archives() {
    let classroom = classroom(&[
        ("class/ann_1_10_part-1.zip", &zip(&[("raft.rs", RIGHT)])),
        ("class/ann_1_11_part-2.zip", &zip(&[("paxos.rs", RIGHT)])),
        ("class/ben_2_12_work.zip", &zip(&[("src/raft.rs", WRONG), ("paxos.rs", RIGHT)])),
        ("class/ben_2_13_work-1.zip", &zip(&[("raft_final.rs", RIGHT), ("paxos.rs", WRONG)])),
    ]);
    classroom.write(
        "homework-3.toml",
        "[[exercise]]\nid = \"raft\"\npoints = 40\n[[exercise]]\nid = \"paxos\"\npoints = 10\n",
    );
    let (said, rows) = book(&classroom, "");
    assert_eq!(rows, ["ann,1,,,,50", "ben,2,,,,40"]);
    says(&said, &["part-1.zip/raft.rs", "part-2.zip/paxos.rs", "ann_1_10_part-1.zip counts only for exercises that"]);
}

fn from_windows() {
    let utf16: Vec<u8> = [0xff, 0xfe].into_iter().chain(RIGHT.iter().flat_map(|byte| [*byte, 0])).collect();
    let classroom = classroom(&[("class/ann/raft.rs", &utf16), ("class/ben.zip", &zip(&[("src\\raft.rs", RIGHT)]))]);
    let rows = ["ann,40,40,isolated,40,\"raft.rs is not UTF-8, so it was converted.\"", "ben,40,40,isolated,40,"];
    assert_eq!(book(&classroom, "").1, rows);
}

fn digit_group() {
    let sheet = "Identifier,Full name,Group,Grade,Maximum grade,Grade can be changed,Last modified (grade)\n\
                 Participant 11,Ann Lee,07,,7.00,Yes,-\nParticipant 12,Ben Ng,07,,7.00,Yes,-\nParticipant 13,Cid Oh,08,,7.00,Yes,-\n";
    let classroom = classroom(&[("class/07_31_assignsubmission_file/raft.rs", RIGHT), ("ws.csv", sheet.as_bytes())]);
    let rows = book(&classroom, "--worksheet ws.csv").1;
    let column = |at: usize| rows.iter().map(|row| row.split(',').nth(at).unwrap()).collect::<Vec<_>>();
    assert_eq!(column(3), ["7", "7", ""]);
    assert!(DateTime::parse_from_rfc3339(column(6)[0]).is_ok());
    assert_eq!(column(6)[2], "-", "Moodle keeps protecting a row without a score");
}

fn windows_worksheet() {
    let sheet =
        b"Identifier,Full name,Grade,Maximum grade,Grade can be changed,Last modified (grade),Feedback comments\r\n\
                  Participant 12,Zo\xeb M\xfcller,,100.00,Yes,-,\r\n";
    let classroom = classroom(&[("class/Zoë Müller_12_assignsubmission_file/raft.rs", RIGHT), ("ws.csv", sheet)]);
    let file = std::fs::File::options().write(true).open(classroom.path("ws.csv")).unwrap();
    file.set_modified(SystemTime::UNIX_EPOCH + Duration::from_secs(1_700_000_000)).unwrap();
    assert_eq!(
        book(&classroom, "--worksheet ws.csv --encoding windows-1252").1,
        ["Participant 12,Zoë Müller,100,100.00,Yes,2023-11-14T22:13:20Z,"]
    );
}
