//! Moodle's worksheet on its way to the late penalties, and the pages on their way back.

use std::fs::File;
use std::io::Read;

use libtest_mimic::Trial;
use serde_json::Value;
use testkit::Ran;

use crate::command::Classroom;
use crate::platforms::{NO_COMPILER, RIGHT, classroom, read, run, says};
use crate::{AS_COMMAND, trial};

pub fn trials() -> Vec<Trial> {
    vec![
        trial("moodles_times_cost_their_days_in_every_later_report", times),
        trial("moodles_extensions_count_and_so_do_ours_by_email_or_id", extensions),
        trial("moodles_due_date_of_one_student_counts_in_any_language", user_overrides),
        trial("moodles_ambiguous_times_are_not_guessed", ambiguous),
        trial("moodles_times_in_another_zone_give_no_score_until_it_is_named", other_zone),
        trial("moodles_status_says_who_is_late_if_we_have_no_deadline", no_deadline),
        trial("moodles_groups_and_anonymous_participants_have_times", groups_and_anonymous),
        trial("moodles_times_are_read_by_grade_and_not_by_merge", stored),
        trial("moodles_importer_finds_each_page_in_the_zip", feedback),
    ]
}

const BERLIN: &str = "due = 2027-01-15T23:59:59\ntime_zone = \"Europe/Berlin\"";
const GRADE: &str = "class --assignment homework-3.toml --worksheet ws.csv";
const HEADINGS: &str = "Identifier,Full name,Email address,Status,Grade,Maximum grade,Grade can be changed,\
                        Last modified (submission),Last modified (grade)";
const ON_TIME: (&str, &str) = ("", "Friday, 15 January 2027, 11:59 PM");
const LATE: (&str, &str) = (" - 2 days 3 hours late", "Monday, 18 January 2027, 3:05 AM");

/// Right answers of 40 points in these folders, of which each day late costs 4.
fn export(late: &str, folders: &[&str], worksheet: &str) -> Classroom {
    let classroom = classroom(&[("ws.csv", worksheet.as_bytes())]);
    let homework = format!("[[exercise]]\nid = \"raft\"\npoints = 40\n[late]\npercent_per_day = 10\n{late}\n");
    classroom.write("homework-3.toml", homework);
    for folder in folders {
        classroom.write(format!("class/{folder}_assignsubmission_file/raft.rs"), str::from_utf8(RIGHT).unwrap());
    }
    classroom
}

/// A student for each of these ends of a status and times.
fn class(late: &str, rows: &[(&str, &str)]) -> Classroom {
    let mut worksheet = HEADINGS.to_owned();
    for (at, (status, time)) in rows.iter().enumerate() {
        let name = ["Ann", "Ben", "Cid", "Dee"][at];
        let who = format!("Participant 1{at},{name},{name}@example.org");
        worksheet += &format!("\n{who},\"Submitted for grading{status}\",,40.00,Yes,\"{time}\",-");
    }
    export(late, &["Ann_10", "Ben_11", "Cid_12", "Dee_13"][..rows.len()], &worksheet)
}

fn attempt(classroom: &Classroom, line: &str) -> Ran {
    Ran::from(classroom.command(line).env(AS_COMMAND, NO_COMPILER).output().unwrap())
}

/// The scores in the order of the names, and what the command has said.
fn scores(classroom: &Classroom, line: &str) -> (Vec<f64>, String) {
    let out = if line.starts_with("merge") { "" } else { " --out results" };
    let ran = attempt(classroom, &format!("{line}{out} --json"));
    let report: Value = serde_json::from_str(&ran.stdout).expect(&ran.stderr);
    assert_eq!(ran.status, Some(i32::from(report.get("not_graded").is_some())), "{}", ran.stderr);
    jsonschema::validate(&serde_json::from_str(class::formats::json::SCHEMA).unwrap(), &report).unwrap();
    let scores = report["submissions"].as_array().unwrap().iter().map(|one| one["score"].as_f64().unwrap());
    (scores.collect(), ran.stderr.clone())
}

fn times() {
    let classroom = class(BERLIN, &[ON_TIME, LATE, (" - 1 min 30 secs late", "Saturday, 16 January 2027, 12:00 AM")]);
    assert_eq!(scores(&classroom, &format!("{GRADE} --gradebook grades.csv")).0, [40.0, 28.0, 36.0]);
    says(&read(&classroom, "grades.csv"), &["hours late,28,"]);
    assert_eq!(scores(&classroom, "merge results --handout pages").0, [40.0, 28.0, 36.0]);
    says(&read(&classroom, "pages/pages.csv"), &["Ben,11,Ben@example.org"]);
    let forgetful = attempt(&classroom, "class --assignment homework-3.toml --resume --out results").exits(2);
    says(&forgetful.stderr, &["Add --worksheet FILE"]);
    let (again, said) = scores(&classroom, &format!("{GRADE} --resume"));
    assert!(again == [40.0, 28.0, 36.0] && !said.contains("is replaced"), "{said}");
}

fn extensions() {
    let granted = " - 3 hours 6 mins late - Extension granted until: Sunday, 17 January 2027, 11:59 PM -  - ";
    let classroom = class(BERLIN, &[LATE, LATE, (granted, LATE.1), LATE]);
    let entry = |who: &str, day: u32| {
        format!("[[extension]]\nstudent = \"{who}\"\nuntil = 2027-01-{day}T23:59:59\nreason = \"Ill.\"\n")
    };
    classroom.write("results/overrides.toml", entry("ann@example.org", 18) + &entry("11", 16));
    assert_eq!(scores(&classroom, GRADE).0, [40.0, 32.0, 36.0, 28.0]);
    assert_eq!(scores(&classroom, "merge results").0, [40.0, 32.0, 36.0, 28.0]);
}

fn user_overrides() {
    let worksheet = "ID;Name;E-Mail-Adresse;Status;Beginn;Fällig;Letzte;Bewertung;Bestwertung;Änderbar;Abgabe;Bewertet\n\
        Teilnehmer/in10;Ann;a@x.de;Abgegeben;;Montag, 18. Januar 2027, 12:00;;;40,00;Ja;Montag, 18. Januar 2027, 03:05;-\n\
        Teilnehmer/in11;Ben;b@x.de;Abgegeben - 2 Tage 3 Stunden später;;Freitag, 15. Januar 2027, 23:59;;;40,00;Ja;\
        Montag, 18. Januar 2027, 03:05;-\n";
    assert_eq!(scores(&export(BERLIN, &["Ann_10", "Ben_11"], worksheet), GRADE).0, [40.0, 28.0]);
    // Without the status, it is not known which column has the deadlines.
    let (all, said) = scores(&export(BERLIN, &["Ann_10", "Ben_11"], &worksheet.replace("Status", "Tila")), GRADE);
    assert!(all.is_empty() && said.contains("were not recognised"), "{said}");
}

fn ambiguous() {
    let late = " - 9 days 2 hours late";
    let rows = [(late, "Sunday, 31 October 2027, 2:30 AM"), (late, "02/03/2027 10:00"), (late, "-"), (late, "#####")];
    let (all, said) = scores(&class(BERLIN, &rows), GRADE);
    // The first two are far too late in either reading.
    assert_eq!(all, [0.0, 0.0]);
    says(&said, &["comes twice in Europe/Berlin", "with the day or with the month", "has no time", "`#####` is not"]);
    // Another row shows which comes first.
    let rows = [(" - 17 days late", "2/1/2027 23:59"), (LATE.0, "1/18/2027 3:05")];
    assert_eq!(scores(&class(&format!("{BERLIN}\nmax_percent = 90"), &rows), GRADE).0, [4.0, 28.0]);
    let unreadable = [(" - Extension granted until: 18 stycznia 2027, 23:59", LATE.1)];
    assert_eq!(scores(&class(BERLIN, &unreadable), GRADE).0, [0.0; 0]);
    let no_zone =
        attempt(&class("due = 2027-01-15T23:59:59+01:00", &[LATE]), &format!("{GRADE} --out results")).exits(2);
    says(&no_zone.stderr, &["their time zone is not known"]);
}

fn other_zone() {
    let new_york = BERLIN.replace("Europe/Berlin", "America/New_York");
    let rows =
        [("", "Saturday, 16 January 2027, 5:00 AM"), (" - 20 hours 1 min late", "Sunday, 17 January 2027, 2:00 AM")];
    let classroom = class(&new_york, &rows);
    let (all, said) = scores(&classroom, GRADE);
    assert!(all.is_empty() && said.contains("does not fit Moodle's status"), "{said}");
    assert_eq!(scores(&classroom, &format!("{GRADE} --worksheet-zone Europe/Berlin")).0, [40.0, 36.0]);
    says(&attempt(&classroom, &format!("{GRADE} --worksheet-zone Berlin")).exits(2).stderr, &["`Europe/Berlin`?"]);
    // No zone explains two days, so Moodle has another deadline or none.
    assert_eq!(scores(&class(BERLIN, &[("", LATE.1)]), GRADE).0, [28.0]);
}

fn no_deadline() {
    assert_eq!(scores(&class("", &[ON_TIME, LATE]), GRADE).0, [40.0]);
    assert_eq!(scores(&class("max_percent = 10", &[ON_TIME, LATE]), GRADE).0, [40.0, 36.0]);
}

fn groups_and_anonymous() {
    let row = |who: &str, status: &str, group: &str| {
        format!("\nParticipant {who},\"Submitted{status}\",{group},40.00,Yes,\"{}\",-", LATE.1)
    };
    let granted = " - Extension granted until: Monday, 18 January 2027, 9:00 AM";
    let worksheet = HEADINGS.replace("Status", "Status,Group")
        + &row("1,Ann,a@x.org", LATE.0, "Team 1,")
        + &row("2,Ben,b@x.org", granted, "Team 1,")
        + &row("3,Cid,c@x.org", LATE.0, "Team 2,");
    assert_eq!(scores(&export(BERLIN, &["Team 1_3", "Team 2_1"], &worksheet), GRADE).0, [40.0, 28.0]);
    let worksheet = HEADINGS.replace("Full name,Email address,", "") + &row("1", granted, "") + &row("2", LATE.0, "");
    assert_eq!(scores(&export(BERLIN, &["Participant_1", "Participant_2"], &worksheet), GRADE).0, [40.0, 28.0]);
}

fn stored() {
    let classroom = class(BERLIN, &[LATE]);
    says(&scores(&classroom, "class --assignment homework-3.toml").1, &["--resume --worksheet FILE"]);
    let (all, said) = scores(&classroom, "merge results --worksheet ws.csv --gradebook grades.csv --handout pages");
    assert!(all.is_empty() && said.contains("--resume --worksheet FILE"), "{said}");
    classroom.write("results/overrides.toml", "[[late]]\nstudent = 'ann@example.org'\ndays = 0\nreason = 'Ill.'");
    assert_eq!(scores(&classroom, "merge results --worksheet ws.csv --handout pages").0, [40.0]);
    says(&read(&classroom, "pages/pages.csv"), &["Ann@example.org"]);
    classroom.write("results/overrides.toml", "");
    assert_eq!(scores(&classroom, &format!("{GRADE} --resume")).0, [28.0]);
}

fn feedback() {
    let classroom =
        export("if_unclear = 'assume'", &["Zoë O'Neil_10", ".NET 7_11", "Default group", "Ann_12", "Ben_12"], "");
    let said = run(&classroom, "class --assignment homework-3.toml --handout pages").stderr;
    says(&said, &["Default group has no page in the zip", "Ben has no page in the zip", "Upload multiple feedback"]);
    let mut zip = zip::ZipArchive::new(File::open(classroom.path("pages/feedback-for-moodle.zip")).unwrap()).unwrap();
    assert_eq!(zip.len(), 2);
    for (at, (id, student)) in [("10", "Zoë O'Neil"), ("11", ".NET 7")].into_iter().enumerate() {
        let mut file = zip.by_index(at).unwrap();
        let name = String::from_utf8(file.name_raw().to_vec()).unwrap();
        assert!(name.is_ascii() && !name.starts_with(['.', '~']) && !name.contains('/'), "{name}");
        assert!(name.splitn(5, '_').skip(1).eq([id, "assignsubmission", "file", "feedback.html"]), "{name}");
        let mut page = String::new();
        file.read_to_string(&mut page).unwrap();
        says(&page, &[&format!("<h1><bdi>{student}</bdi>")]);
    }
}
