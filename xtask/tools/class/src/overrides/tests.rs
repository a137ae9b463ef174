use testkit::Scratch;

use super::*;
use crate::assignment::PlannedExercise;
use crate::assignment::late::LateRule;
use crate::model::sum;

const ODD_NAME: &str = "a\"b\\c\n\u{7f}\u{1b}";

fn class() -> Vec<String> {
    ["ada", "bob", "Zo\u{eb}", "Grace Hopper_1234", ODD_NAME].map(str::to_owned).into()
}

fn plan() -> Plan {
    let due = Some("2026-11-20T23:59:59+01:00".to_owned());
    let late = Some(LateRule { due, percent_per_day: 10.0, max_percent: 100.0, ..LateRule::default() });
    Plan {
        exercises: vec![PlannedExercise { id: "raft".to_owned(), points: 40.0, ..PlannedExercise::default() }],
        late,
        ..Plan::default()
    }
}

fn read_for(plan: &Plan, text: &str) -> Result<Overrides, String> {
    let mut overrides = Overrides::default();
    overrides.read(TomlFile { name: FILE, text }, &class(), plan).map_err(|error| error.to_string())?;
    Ok(overrides)
}

fn read(text: &str) -> Result<Overrides, String> {
    read_for(&plan(), text)
}

fn refused(text: &str) -> String {
    read(text).expect_err("it can't be meant")
}

fn entry(student: &str, exercise: &str, points: &str) -> String {
    format!("[[override]]\nstudent = \"{student}\"\nexercise = \"{exercise}\"\npoints = {points}\nreason = \"Why.\"\n")
}

#[test]
fn the_example_in_the_messages_is_one() {
    let overrides = read(EXAMPLE.split_once('\n').expect("it has a heading").1).unwrap();
    assert_eq!(overrides.marks[&("ada".to_owned(), "raft".to_owned())].points, 32.0);
    assert_eq!(overrides.timing["ada"].0, Timing::Extension("2026-11-23T22:59:59Z".parse().unwrap()));
    assert_eq!(overrides.timing["bob"], (Timing::DaysLate(2), "Sent by email on Sunday.".to_owned()));
}

#[test]
fn a_mistyped_student_or_exercise_is_told_with_its_line_and_what_may_be_meant() {
    let message = refused(&entry("aad", "raft", "1"));
    assert_eq!(message, "overrides.toml, line 2: no submission is called `aad`.\n\nDid you mean `ada`?");
    assert!(refused(&entry("hopper", "raft", "1")).ends_with("Did you mean `Grace Hopper_1234`?"));
    assert!(refused(&entry("zed", "raft", "1")).contains("Write the name as the reports have it."));
    let message = refused(&entry("ada", "rfat", "1"));
    assert_eq!(message, "overrides.toml, line 3: the assignment has no exercise `rfat`.\n\nDid you mean `raft`?");
    assert!(refused(&entry("ada", "paxos", "1")).ends_with("Its exercises are: raft."));
    assert!(refused("[[late]]\nstudent = \"bbo\"\ndays = 1\nreason = \"x\"").ends_with("Did you mean `bob`?"));
}

#[test]
fn a_name_is_found_however_its_accents_are_typed() {
    let marks = read(&entry("Zoe\u{308}", "raft", "1")).unwrap().marks;
    assert!(marks.contains_key(&("Zo\u{eb}".to_owned(), "raft".to_owned())));
}

#[test]
fn points_lie_between_none_and_what_the_exercise_is_worth() {
    for points in ["-1", "40.01", "nan", "inf"] {
        let message = refused(&entry("ada", "raft", points));
        assert!(
            message.starts_with("overrides.toml, line 4: raft can't earn ")
                && message.contains("0 to 40. To give more"),
            "{message}"
        );
    }
    for (points, meant) in [("0", 0.0), ("40", 40.0), ("33.333", 33.33)] {
        let marks = read(&entry("ada", "raft", points)).unwrap().marks;
        assert_eq!(marks.values().map(|one| one.points).collect::<Vec<_>>(), [meant]);
    }
}

#[test]
fn extra_credit_has_a_line_of_its_own_and_a_limit() {
    let with = |lines: &str| read(&entry("ada", "raft", "0").replace("points = 0", lines));
    let counts =
        |lines| with(lines).map(|it| (it.marks.len(), sum(it.extra_credit.values().map(|extra| extra.points))));
    assert_eq!(counts("extra_credit = 2.5"), Ok((0, 2.5)));
    assert_eq!(counts("points = 40\nextra_credit = 5"), Ok((1, 5.0)));
    assert!(with("points = 400\nextra_credit = 5").unwrap_err().contains("can't earn 400 points"));
    for points in ["0", "-1", "nan", "inf", "40.01"] {
        let message = with(&format!("extra_credit = {points}")).unwrap_err();
        assert!(message.starts_with("overrides.toml, line 4: extra credit can't be "), "{message}");
    }
    assert!(with("").unwrap_err().contains("changes nothing"));
}

#[test]
fn an_extension_is_spelled_like_a_deadline_in_the_zone_of_the_assignment() {
    let mut plan = plan();
    plan.late.as_mut().unwrap().time_zone = Some("Europe/Berlin".to_owned());
    let read = read_for(&plan, "[[extension]]\nstudent = 'ada'\nuntil = 'Nov 23, 2026 5 pm'\nreason = 'x'").unwrap();
    assert_eq!(read.timing["ada"].0, Timing::Extension("2026-11-23T16:00:00Z".parse().unwrap()));
}

#[test]
fn a_long_name_is_quoted_in_part() {
    let long = "x".repeat(5000);
    assert!([entry(&long, "raft", "1"), entry("ada", &long, "1")].iter().all(|text| refused(text).len() < 500));
}

#[test]
fn an_entry_needs_a_reason_and_no_other_fields() {
    let right = entry("ada", "raft", "1");
    assert!(refused(&right.replace("Why.", " ")).starts_with("overrides.toml, line 5: the reason is empty."));
    for wrong in [right.replace("reason", "#"), right.replace("[override]", "[overrides]"), right + "bonus = 1"] {
        let message = refused(&wrong);
        assert!(
            message.starts_with("overrides.toml can't be used: ") && message.contains("look like these"),
            "{message}"
        );
    }
}

#[test]
fn an_extension_has_a_time_zone_and_ends_after_the_deadline() {
    let until = |time: &str| read(&format!("[[extension]]\nstudent = \"ada\"\nuntil = {time}\nreason = \"x\""));
    assert!(until("\"2026-11-22T00:00:00Z\"").is_ok());
    for time in ["2026-11-22", "2026-11-22T00:00:00", "3"] {
        assert!(until(time).unwrap_err().starts_with(&format!("overrides.toml, line 3: `{time}` ")), "{time}");
    }
    assert!(until("2025-11-22T00:00:00Z").unwrap_err().contains("ends before the deadline"));
    let both =
        format!("{}\n[[late]]\nstudent = \"ada\"\ndays = 1\nreason = \"x\"", EXAMPLE.split_once('\n').unwrap().1);
    assert!(refused(&both).contains("has another [[extension]] or [[late]]"));
}

#[test]
fn the_files_of_several_results_count_together_and_must_agree() {
    let scratch = Scratch::new("overrides");
    let results = ["one", "two/results.json", "none"].map(|path| scratch.0.join(path));
    scratch.write("one/overrides.toml", entry("ada", "raft", "1"));
    scratch.write("two/results.json", "");
    scratch.write("two/overrides.toml", entry("ada", "raft", "1") + &entry("bob", "raft", "2"));
    assert_eq!(Overrides::load(&results, &class(), &plan()).unwrap().marks.len(), 2);
    scratch.write("two/overrides.toml", entry("ada", "raft", "2"));
    let message = Overrides::load(&results, &class(), &plan()).unwrap_err().to_string();
    assert!(message.contains("line 2: this student has another override"), "{message}");
    scratch.write("two/overrides.toml", "#".repeat(3 << 20));
    assert!(Overrides::load(&results, &class(), &plan()).unwrap_err().to_string().contains("has at most 2 MiB"));
}

#[test]
fn a_template_with_a_reason_is_an_entry_whatever_the_name() {
    let filled = template(ODD_NAME, "raft", 2.5).replace("reason = \"\"", "reason = \"x\"");
    assert_eq!(read(&filled).unwrap().marks[&(ODD_NAME.to_owned(), "raft".to_owned())].points, 2.5);
}

#[test]
fn quoted_numbers_and_pasted_spaces_read_like_a_clean_file() {
    let late = |days| format!("[[late]]\nstudent = 'bob'\ndays = {days}\nreason = 'x'");
    let clean = read(&(entry("Grace Hopper_1234", "raft", "7.5") + "extra_credit = 1\n" + &late("2"))).unwrap();
    let pasted = entry("Grace\u{a0}Hopper_1234", "raft\u{a0}", "'7.5'") + "extra_credit = '1'\n" + &late("'2'");
    assert_eq!(read(&pasted).unwrap(), clean);
    assert_eq!(read(&pasted.replace(' ', "\u{a0}")).unwrap(), clean);
}
