//! Deadlines, from the files that instructors and platforms write to the mark.

use std::fs;

use libtest_mimic::Trial;
use serde_json::{Value, json};
use testkit::Ran;

use crate::command::Classroom;
use crate::platforms::{ALL_EXTENSIONS_LISTED, NO_COMPILER, says};
use crate::{AS_COMMAND, trial};

pub fn trials() -> Vec<Trial> {
    vec![
        trial("a_deadline_without_seconds_is_at_second_0", without_seconds),
        trial("late_work_in_gradescopes_export_has_no_score_until_the_extensions_are_listed", unknown_extensions),
        trial("a_day_of_25_hours_is_one_day_in_a_time_zone_and_in_doubt_without_one", change_of_clocks),
        trial("assignments_and_overrides_are_read_as_windows_saves_them", encodings),
        trial("an_assignment_beyond_its_limit_gets_a_short_refusal", too_large),
        trial("the_autograder_takes_the_penalty_by_gradescopes_times", autograder),
        trial("an_extension_on_gradescope_counts_and_its_late_due_date_does_not", extensions),
        trial("the_autograder_never_leaves_a_penalty_out_in_silence", no_time),
        trial("no_report_is_written_over_gradescopes_metadata", metadata_is_kept),
    ]
}

const RIGHT: &str = "fn right() {}";
const CLASS: &str = "export --assignment hw.toml --out results --json";
const ONE: &str = "--one submission --assignment hw.toml --out results --json --gradescope results.json";

/// An assignment of 7 points, of which each day costs a tenth.
fn homework(late: &str) -> String {
    format!("[[exercise]]\nid = \"lamport_clock\"\npoints = 7\n[late]\n{late}\npercent_per_day = 10\n")
}

/// Gradescope's export of one right answer.
fn export(late: &str, created_at: &str) -> Classroom {
    let classroom = Classroom::new(0);
    classroom.write("hw.toml", homework(late));
    classroom.write("export/submission_1/lamport_clock.rs", RIGHT);
    let metadata = format!("submission_1:\n  :submitters:\n  - :name: Zoë\n  :created_at: {created_at}\n");
    classroom.write("export/submission_metadata.yml", &metadata);
    classroom.write("results/overrides.toml", ALL_EXTENSIONS_LISTED);
    classroom
}

/// The folder of Gradescope's autograder, with one right answer.
fn autograder_folder(late: &str, metadata: &Value) -> Classroom {
    let classroom = Classroom::new(0);
    classroom.write("hw.toml", homework(late));
    classroom.write("submission/lamport_clock.rs", RIGHT);
    classroom.write("submission_metadata.json", metadata.to_string());
    classroom
}

fn run(classroom: &Classroom, line: &str) -> Ran {
    Ran::from(classroom.command(line).env(AS_COMMAND, NO_COMPILER).output().unwrap())
}

/// The score of the first submission, its notes, and what the command has said.
fn graded(classroom: &Classroom, line: &str) -> (f64, String, String) {
    let ran = run(classroom, line);
    let said = ran.stderr.clone();
    let report: Value = serde_json::from_str(&ran.exits(0).stdout).unwrap();
    jsonschema::validate(&serde_json::from_str(class::formats::json::SCHEMA).unwrap(), &report).unwrap();
    let first = &report["submissions"][0];
    (first["score"].as_f64().unwrap(), first["notes"].to_string(), said)
}

/// The score that Gradescope adds up, and the text that it shows.
fn on_gradescope(classroom: &Classroom) -> (f64, String) {
    let results: Value = serde_json::from_slice(&fs::read(classroom.path("results.json")).unwrap()).unwrap();
    let scores = results["tests"].as_array().unwrap().iter().map(|test| test["score"].as_f64().unwrap());
    (class::model::sum(scores), results["output"].to_string())
}

fn without_seconds() {
    for (created_at, score) in [("2026-11-20 22:59:00 Z", 7.0), ("2026-11-20 22:59:01 Z", 6.3)] {
        assert_eq!(graded(&export("due = 2026-11-20T23:59+01:00", created_at), CLASS).0, score);
    }
}

fn unknown_extensions() {
    let due = "due = 2026-11-20T23:59:59Z";
    let on_time = export(due, "2026-11-20 10:00:00 Z");
    on_time.write("results/overrides.toml", "");
    assert_eq!(graded(&on_time, CLASS).0, 7.0);
    let late = export(due, "2026-11-22 10:00:00 Z");
    late.write("results/overrides.toml", "");
    says(&run(&late, CLASS).exits(1).stderr, &["5.6 to 7 points", "extensions_are_listed = true"]);
    let extension = "[[extension]]\nstudent = 'Zoë'\nuntil = 2026-11-21T23:59:59Z\nreason = 'Ill.'\n";
    for (decision, score) in [(ALL_EXTENSIONS_LISTED, 5.6), (extension, 6.3)] {
        late.write("results/overrides.toml", decision);
        assert_eq!(graded(&late, "merge results --json").0, score);
    }
}

fn change_of_clocks() {
    let due = "due = 2026-10-31T20:00:00-04:00";
    let classroom = export(due, "2026-11-01 19:30:00.000000000 -05:00");
    let ran = run(&classroom, CLASS).exits(1);
    says(&ran.stderr, &["5.6 to 6.3 points", "time_zone ="]);
    classroom.write("hw.toml", homework(&format!("{due}\ntime_zone = \"America/New_York\"")));
    for line in ["merge results --assignment hw.toml --json", &format!("{CLASS} --resume"), "merge results --json"] {
        let (score, notes, said) = graded(&classroom, line);
        assert!(score == 6.3 && !said.contains("time_zone"), "{line}: {score} {said}");
        assert!(
            notes.contains("at 20:00:00 (UTC-04:00), handed in 1 November 2026 at 19:30:00 (UTC-05:00)"),
            "{notes}"
        );
    }
}

fn encodings() {
    let utf16 = |text: &str| format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect::<Vec<u8>>();
    let windows_1252 = |text: &str| text.chars().map(|c| u8::try_from(c).unwrap()).collect::<Vec<u8>>();
    for (encode, option) in [(utf16 as fn(&str) -> Vec<u8>, ""), (windows_1252, "--encoding latin1")] {
        let classroom = export("", "2026-11-21 12:00:00 Z");
        let save = |path, text: &str| fs::write(classroom.path(path), encode(&text.replace('\n', "\r\n"))).unwrap();
        save("hw.toml", &format!("title = \"Übung 3\"\n{}", homework("due = 2026-11-20T23:59:59+01:00")));
        assert!(run(&classroom, &format!("{CLASS} {option}")).exits(0).stdout.contains("Übung 3"));
        let extra = "[[override]]\nstudent = 'Zoë'\nexercise = 'lamport_clock'\nextra_credit = 3\nreason = 'Schön.'\n";
        save("results/overrides.toml", &format!("{extra}{ALL_EXTENSIONS_LISTED}"));
        let (score, notes, _) = graded(&classroom, &format!("merge results --json {option}"));
        assert!(score == 9.0 && notes.contains("Schön."), "{score} {notes}");
    }
}

fn too_large() {
    let classroom = export("", "2026-11-21 12:00:00 Z");
    fs::File::create(classroom.path("hw.toml")).unwrap().set_len(51 << 20).unwrap();
    let ran = run(&classroom, CLASS);
    assert_eq!(ran.status, Some(2));
    assert!(ran.stderr.starts_with("The assignment hw.toml is too large: an assignment has at most 1 MiB."), "{ran:?}");
}

fn five_days_late() -> Value {
    json!({
        "created_at": "2026-11-25T10:00:00.000000-08:00",
        "assignment": { "due_date": "2026-11-20T15:59:59.000000-08:00", "late_due_date": "2026-11-27T15:59:59-08:00" },
    })
}

fn autograder() {
    for (due, score) in [("due = 2026-11-20T23:59:59Z", 3.5), ("", 3.5), ("due = 2026-11-24T23:59:59Z", 6.3)] {
        let classroom = autograder_folder(due, &five_days_late());
        let (_, _, said) = graded(&classroom, ONE);
        let (shown, output) = on_gradescope(&classroom);
        assert!(shown == score && output.contains("handed in 25 November 2026"), "{due}: {shown} {output}");
        assert_eq!(said.contains("but `due` counts"), score != 3.5, "{said}");
        assert_eq!(graded(&classroom, "merge results --json").0, score);
    }
}

fn metadata_is_kept() {
    let classroom = autograder_folder("", &five_days_late());
    let ran = run(&classroom, &format!("{ONE} --csv submission_metadata.json"));
    assert!(ran.status == Some(2) && ran.stderr.contains("written over Gradescope's metadata"), "{ran:?}");
}

fn extensions() {
    let mut metadata = five_days_late();
    let user = |day: u32| {
        let dates = json!({ "due_date": format!("2026-11-{day}T15:59:59.000000-08:00"), "late_due_date": null });
        json!({ "id": day, "name": "Ann Lee", "email": "ann@example.edu", "assignment": dates })
    };
    for (days, score) in [(&[20][..], 3.5), (&[24], 6.3), (&[26, 20], 7.0)] {
        metadata["users"] = days.iter().copied().map(user).collect();
        for due in ["due = 2026-11-20T23:59:59Z", ""] {
            let (earned, notes, _) = graded(&autograder_folder(due, &metadata), ONE);
            assert_eq!((earned, notes.contains("extended to")), (score, score > 3.5), "{days:?} {due}: {notes}");
            assert!(!notes.contains("last date"), "{notes}");
        }
    }
}

fn no_time() {
    let classroom = autograder_folder("", &json!({ "created_at": "2026-11-25T10:00:00Z" }));
    let withheld = |why: &str| {
        let said = run(&classroom, ONE).exits(1).stderr.clone();
        let results = fs::read_to_string(classroom.path("results.json")).unwrap();
        assert!(results.contains(why) && !results.contains("\"score\""), "{results}");
        said
    };
    says(&withheld("The deadline is not known"), &["Give the assignment's table [late] a `due`."]);
    let mut by_staff = five_days_late();
    by_staff["assignment"]["late_due_date"] = Value::Null;
    classroom.write("submission_metadata.json", by_staff.to_string());
    withheld("after Gradescope's last date");
    classroom.write("submission_metadata.json", r#"{"created_at": "yesterday"}"#);
    let ran = run(&classroom, ONE);
    assert!(ran.status == Some(2) && ran.stderr.contains("`yesterday` is not a time"), "{ran:?}");
    // A student's own copy of the file is not believed.
    fs::remove_file(classroom.path("submission_metadata.json")).unwrap();
    classroom.write("submission/submission_metadata.json", five_days_late().to_string());
    withheld("The time of handing in is not known");
}
