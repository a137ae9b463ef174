//! From a score that is withheld to one that is decided, for each kind of doubt.

use std::fs;

use libtest_mimic::Trial;
use serde_json::Value;
use testkit::Ran;

use crate::command::Classroom;
use crate::platforms::{NO_COMPILER, RIGHT, WRONG, classroom, read, says, zip};
use crate::{AS_COMMAND, trial};

pub fn trials() -> Vec<Trial> {
    vec![
        trial("work_that_is_only_called_late_has_no_score_until_its_days_are_given", only_late),
        trial("a_class_without_times_is_refused_before_it_is_graded", no_times),
        trial("results_of_an_earlier_release_keep_their_assumed_days", earlier_results),
        trial("a_draft_counts_if_the_instructor_says_so", drafts),
        trial("a_grade_by_hand_stays_and_an_exported_one_is_replaced", hand_grades),
        trial("namesakes_and_unclear_ids_have_no_score", owners),
        trial("a_refused_file_is_not_exported_as_a_zero", refused_file),
        trial("the_latest_of_dated_uploads_counts_if_they_have_an_id", uploads),
        trial("a_flat_download_of_an_unknown_platform_is_refused", flat),
        trial("classroom_50_has_teams_and_doubts_an_old_clone", classroom_50),
        trial("a_worksheet_in_a_code_page_is_refused_until_that_is_named", code_page),
        #[cfg(unix)]
        trial("only_their_owner_can_read_results_and_reports", private),
    ]
}

const GRADE: &str = "class --assignment homework-3.toml --out results";
const LATE: &str = "[late]\ndue = 2027-02-05T23:59:59\ntime_zone = \"Europe/Berlin\"\npercent_per_day = 10\n";
const HEADINGS: &str = "Identifier,Full name,Status,Grade,Maximum grade,Grade can be changed,\
                        Last modified (submission),Last modified (grade),Feedback comments\n";

pub fn attempt(classroom: &Classroom, line: &str) -> Ran {
    Ran::from(classroom.command(line).env(AS_COMMAND, NO_COMPILER).output().unwrap())
}

/// `NAME SCORE` of each submission that has a score, and what the command has said.
#[track_caller]
pub fn scores(classroom: &Classroom, line: &str, status: i32) -> (Vec<String>, String) {
    let ran = attempt(classroom, &format!("{line} --json")).exits(status);
    let report: Value = serde_json::from_str(&ran.stdout).unwrap();
    let score = |one: &Value| format!("{} {}", one["name"].as_str().unwrap(), one["score"].as_f64().unwrap());
    (report["submissions"].as_array().unwrap().iter().map(score).collect(), ran.stderr.clone() + &ran.stdout)
}

/// The entries of `overrides.toml` that a command has printed, each with a reason.
pub fn printed_entries(said: &str) -> String {
    let entries = said.split("\n\n").filter(|part| part.contains("]]\nstudent = "));
    entries.map(|entry| entry.replace("reason = \"\"", "reason = \"Checked.\"") + "\n").collect()
}

fn add_to_homework(classroom: &Classroom, text: &str) {
    classroom.write("homework-3.toml", read(classroom, "homework-3.toml") + text);
}

fn late_on_canvas() -> Classroom {
    let classroom = classroom(&[
        ("class/ann_LATE_1_451_raft.rs", RIGHT),
        ("class/ben_2_452_raft.rs", RIGHT),
        ("class/cid_LATE_3_453_raft.rs", WRONG),
    ]);
    add_to_homework(&classroom, LATE);
    classroom
}

fn only_late() {
    let classroom = late_on_canvas();
    // No penalty changes a score of 0.
    let (all, said) = scores(&classroom, &format!("{GRADE} --gradebook grades.csv --handout pages"), 1);
    assert_eq!(all, ["ben 40", "cid 0"]);
    says(
        &said,
        &["Canvas says that it is late, but not by how much", "ann has 0 to 36 points", "if_unclear = \"assume\""],
    );
    assert!(!read(&classroom, "grades.csv").contains("ann") && !classroom.path("pages/students/ann.html").exists());
    classroom.write("results/overrides.toml", printed_entries(&said).replace("days = 1", "days = 3"));
    assert_eq!(scores(&classroom, "merge results", 0).0, ["ann 28", "ben 40", "cid 0"]);
    classroom.write("results/overrides.toml", "");
    for setting in ["max_percent = 10\n", "if_unclear = \"assume\"\n"] {
        classroom.write("changed.toml", read(&classroom, "homework-3.toml") + setting);
        assert_eq!(scores(&classroom, "merge results --assignment changed.toml", 0).0[0], "ann 36");
    }
}

fn no_times() {
    let classroom = classroom(&[("class/ann/raft.rs", RIGHT), ("class/ben/raft.rs", RIGHT)]);
    add_to_homework(&classroom, LATE);
    let said = attempt(&classroom, GRADE).exits(2).stderr.clone();
    says(&said, &["no submission could get a score", "The time of handing in is not known", "if_unclear"]);
    assert_eq!(classroom.verdicts("results"), 0);
    let entry = printed_entries(&said);
    classroom.write("results/overrides.toml", entry.clone() + &entry.replace("ann", "ben").replace("= 0", "= 2"));
    assert_eq!(scores(&classroom, GRADE, 0).0, ["ann 40", "ben 32"]);
}

fn earlier_results() {
    let classroom = late_on_canvas();
    scores(&classroom, GRADE, 1);
    let stored = read(&classroom, "results/results.json");
    classroom.write("earlier/results.json", stored.replace(r#","if_unclear":"withhold""#, ""));
    for options in ["", " --assignment homework-3.toml"] {
        assert_eq!(scores(&classroom, &format!("merge earlier/results.json{options}"), 0).0[0], "ann 36");
    }
}

/// A class from Moodle in which Ann has this status and grade.
fn on_moodle(status: &str, grade: &str) -> Classroom {
    let row =
        |who, status, grade| format!("Participant {who},{status},{grade},40.00,Yes,2027-02-01 10:00,-,Świetnie\n");
    let worksheet = HEADINGS.to_owned() + &row("1,Ann", status, grade) + &row("2,Ben", "Submitted for grading", "");
    classroom(&[
        ("class/Ann_1_assignsubmission_file/raft.rs", RIGHT),
        ("class/Ben_2_assignsubmission_file/raft.rs", RIGHT),
        ("ws.csv", worksheet.as_bytes()),
    ])
}

fn drafts() {
    for status in ["Draft (not submitted)", "草稿（尚未繳交）", "Reopened"] {
        let classroom = on_moodle(status, "");
        let (all, said) = scores(&classroom, &format!("{GRADE} --worksheet ws.csv"), 1);
        assert!(all == ["Ben 40"] && said.contains("so it is a draft"), "{said}");
        for (decision, count) in [
            (printed_entries(&said), 2),
            ("[class]\ndrafts_count = true".into(), 2),
            ("[class]\ndrafts_count = false".into(), 1),
        ] {
            classroom.write("results/overrides.toml", decision);
            assert_eq!(scores(&classroom, "merge results", 0).0.len(), count);
        }
    }
    let classroom = on_moodle("Draft (not submitted)", "");
    scores(&classroom, GRADE, 0);
    assert_eq!(scores(&classroom, "merge results --worksheet ws.csv", 1).0, ["Ben 40"]);
}

fn hand_grades() {
    const BOOK: &str = "--worksheet ws.csv --gradebook grades.csv";
    let classroom = on_moodle("Submitted for grading", "25.00");
    let said = scores(&classroom, &format!("{GRADE} {BOOK}"), 1).1;
    says(&said, &["Moodle already has the grade 25", "would be 40"]);
    says(&read(&classroom, "grades.csv"), &["Ann,Submitted for grading,25.00,40.00,Yes,2027-02-01 10:00,-,"]);
    classroom.write("results/overrides.toml", printed_entries(&said));
    assert_eq!(scores(&classroom, &format!("merge results {BOOK}"), 0).0, ["Ann 40", "Ben 40"]);
    // After the import, the worksheet has our own grades.
    classroom.write("ws.csv", read(&classroom, "grades.csv"));
    classroom
        .write("results/overrides.toml", "[[override]]\nstudent = 'Ben'\nexercise = 'raft'\npoints = 30\nreason = 'X'");
    assert_eq!(scores(&classroom, &format!("{GRADE} --resume {BOOK}"), 0).0, ["Ann 40", "Ben 30"]);
}

fn owners() {
    let twice = classroom(&[
        ("class/ann/raft.rs", WRONG),
        ("class/ann.zip", &zip(&[("raft.rs", RIGHT)])),
        ("class/ben/raft.rs", RIGHT),
    ]);
    let (all, said) = scores(&twice, GRADE, 1);
    assert_eq!(all, ["ben 40"]);
    twice.write("results/overrides.toml", printed_entries(&said).replacen("true", "false", 1));
    assert_eq!(scores(&twice, "merge results", 0).0, ["ann.zip 40", "ben 40"]);

    let by_email = classroom(&[
        ("class/ann_1_451_raft.rs", WRONG),
        ("class/ben_2_452_raft.rs", RIGHT),
        ("class/ann/raft.rs", RIGHT),
    ]);
    assert_eq!(scores(&by_email, GRADE, 1).0, ["ben 40"]);

    let unclear = classroom(&[("class/team_1_123_456_raft.rs", RIGHT)]);
    let said = scores(&unclear, &format!("{GRADE} --gradebook grades.csv"), 1).1;
    assert!(said.contains("where the student's name ends") && !read(&unclear, "grades.csv").contains("team"), "{said}");
}

fn refused_file() {
    let classroom = classroom(&[
        ("class/ann/raft.rs", RIGHT),
        ("class/ann/paxos_1.rs", RIGHT),
        ("class/ann/paxos_2.rs", WRONG),
        ("class/ben/raft.rs", RIGHT),
    ]);
    add_to_homework(&classroom, "[[exercise]]\nid = \"paxos\"\npoints = 10\n");
    let (all, said) = scores(&classroom, GRADE, 1);
    assert_eq!(all, ["ben 40"]);
    classroom.write("results/overrides.toml", printed_entries(&said).replace("points = 0", "points = 7"));
    assert_eq!(scores(&classroom, "merge results", 0).0, ["ann 47", "ben 40"]);
}

fn uploads() {
    let graded = |names: [&str; 3], status| {
        let paths = names.map(|name| format!("class/{name}/raft.rs"));
        scores(&classroom(&[(&paths[0], WRONG), (&paths[1], RIGHT), (&paths[2], RIGHT)]), GRADE, status).0
    };
    let omar = "50102-7700 - Omar - Feb 5, 2027 800 AM";
    for times in [["Feb 9, 2027 1226 AM", "Feb 9, 2027 926 AM"], ["31 January 2027 2359", "2027-02-01-08-00-03"]] {
        let [first, second] = times.map(|time| format!("50101-7700 - Ida - {time}"));
        assert_eq!(graded([&first, &second, omar], 0), ["50101-7700 - Ida 40", "50102-7700 - Omar 40"]);
    }
    let french = ["50101-7700 - Ida - 4 févr. 2027 2126", "50101-7700 - Ida - 5 févr. 2027 1102", omar];
    assert_eq!(graded(french, 1).len(), 1);
    assert_eq!(graded(["Wei_2027-02-04", "Wei_2027-02-05", "Omar_2027-02-05"], 1), ["Omar_2027-02-05 40"]);
    assert_eq!(graded(["hw_2027-02-05_ann", "hw_2027-02-05_ben", "hw_2027-02-06_cid"], 0).len(), 3);
}

fn flat() {
    for (title, users) in [("Homework 2", ["ibrook", "ovale"]), ("Lab_2", ["20451", "20452"])] {
        for files in [["raft.rs"; 2], ["main.rs", "mine.rs"], ["raft.rs", "work.zip"]] {
            let [one, other] =
                [0, 1].map(|at| format!("{title}_{}_attempt_2027-02-05-20-14-0{at}_{}", users[at], files[at]));
            let classroom = classroom(&[("all.zip", &zip(&[(&one, RIGHT), (&other, WRONG)]))]);
            let ran = attempt(&classroom, "all.zip --assignment homework-3.toml --out results").exits(2);
            says(&ran.stderr, &["one folder for each student"]);
        }
    }
}

fn classroom_50() {
    let row = |user: &str, day: u32, team: u32| {
        let commit = day.to_string().repeat(7);
        format!(
            "{user},2027-02-0{day}T09:00:00Z,submit/2027-02-0{day}T09-00-20Z-{commit},https://example.org/o/hw-group-{team}/commit/{commit}\n"
        )
    };
    let rows = [row("ida", 8, 1), row("omar", 8, 1), row("una", 3, 2), row("una", 4, 2)].concat();
    let classroom = classroom(&[("class/hw-group-1/raft.rs", RIGHT), ("class/hw-group-2/raft.rs", RIGHT)]);
    classroom.write("class/scores.csv", format!("username,datetime,submission_tag,review_url\n{rows}"));
    add_to_homework(&classroom, LATE);
    classroom.write("class/hw-group-2/.git/HEAD", "ref: refs/heads/main\n");
    for (head, status, words) in [("3", 1, "Download into a new folder"), ("5", 1, "have no time"), ("4", 0, "")] {
        classroom.write("class/hw-group-2/.git/packed-refs", format!("{} refs/heads/main\n", head.repeat(40)));
        says(&scores(&classroom, &format!("{GRADE} --gradebook grades.csv"), status).1, &[words]);
    }
    says(&read(&classroom, "grades.csv"), &["ida,,28,", "omar,,28,", "una,,40,"]);
}

fn code_page() {
    let classroom = on_moodle("Submitted for grading", "");
    let text = read(&classroom, "ws.csv");
    fs::write(classroom.path("ws.csv"), Vec::from_iter(text.chars().map(|c| u8::try_from(c).unwrap_or(0x8c)))).unwrap();
    let line = format!("{GRADE} --worksheet ws.csv --gradebook grades.csv");
    says(&attempt(&classroom, &line).exits(2).stderr, &["CSV UTF-8", "--encoding"]);
    for line in [&line, "merge results --worksheet ws.csv --gradebook grades.csv"] {
        scores(&classroom, &format!("{line} --encoding windows-1250"), 0);
        says(&read(&classroom, "grades.csv"), &["Świetnie"]);
    }
}

#[cfg(unix)]
fn private() {
    use std::os::unix::fs::PermissionsExt;
    fn assert_private(path: &std::path::Path) {
        if path.file_name().is_some_and(|name| name != "lock") {
            assert_eq!(path.metadata().unwrap().permissions().mode() & 0o077, 0, "{}", path.display());
        }
        fs::read_dir(path).into_iter().flatten().for_each(|entry| assert_private(&entry.unwrap().path()));
    }
    let classroom = on_moodle("Submitted for grading", "");
    let reports =
        "--worksheet ws.csv --gradebook book.csv --csv marks.csv --junit junit.xml --html html --handout pages";
    scores(&classroom, &format!("{GRADE} {reports}"), 0);
    for name in [
        "results",
        "book.csv",
        "marks.csv",
        "junit.xml",
        "html/index.html",
        "html/students",
        "pages/students",
        "pages/pages.csv",
    ] {
        assert_private(&classroom.path(name));
    }
}
