//! Overrides for one member of a group.

use libtest_mimic::Trial;
use testkit::Ran;

use crate::command::Classroom;
use crate::platforms::{self, NO_COMPILER, RIGHT, read, says};
use crate::{AS_COMMAND, trial};

pub fn trials() -> Vec<Trial> {
    vec![
        trial("one_member_has_an_extension_by_name_id_or_email_and_the_others_do_not_read_why", extension),
        trial("a_members_override_counts_before_that_of_the_group", points),
        trial("a_name_that_several_members_have_or_none_is_refused", unclear),
        trial("a_member_who_hands_in_again_alone_leaves_the_group_its_mark_and_is_named", alone),
        trial("a_member_of_another_share_is_no_error", shares),
    ]
}

/// Two groups, each two days late with all of 40 points.
fn classroom(overrides: &str) -> Classroom {
    let classroom =
        platforms::classroom(&[("export/submission_1/raft.rs", RIGHT), ("export/submission_2/raft.rs", RIGHT)]);
    let member = |name, id| format!("  - :name: {name}\n    :sid: '{id}'\n    :email: s{id}@example.org\n");
    let group = |number, members: [String; 2]| {
        format!("submission_{number}:\n  :submitters:\n{}  :created_at: 2026-11-22 10:00:00 Z\n", members.concat())
    };
    let groups = [group(1, [member("Ira", 1), member("Jo Marsh", 2)]), group(2, [member("Kim", 3), member("Ira", 4)])];
    classroom.write("export/submission_metadata.yml", groups.concat());
    let late = "[late]\ndue = 2026-11-20T23:59:59Z\npercent_per_day = 10\n";
    classroom.write("homework-3.toml", &(read(&classroom, "homework-3.toml") + late));
    classroom.write("results/overrides.toml", overrides.to_owned() + platforms::ALL_EXTENSIONS_LISTED);
    classroom
}

fn grade(classroom: &Classroom, options: &str) -> Ran {
    let line = format!("export --assignment homework-3.toml --out results --gradebook book.csv {options}");
    Ran::from(classroom.command(&line).env(AS_COMMAND, NO_COMPILER).output().unwrap())
}

/// The scores in the grade book, in the order of the students' ids.
fn scores(classroom: &Classroom) -> Vec<f64> {
    let book = read(classroom, "book.csv");
    let mut rows: Vec<Vec<&str>> = book.lines().skip(1).map(|row| row.split(',').collect()).collect();
    rows.sort_by_key(|cells| cells[1]);
    rows.iter().map(|cells| cells[3].parse().unwrap()).collect()
}

fn extension_of(student: &str) -> String {
    format!("[[extension]]\nstudent = '{student}'\nuntil = 2026-11-23T23:59:59Z\nreason = 'Had measles.'\n")
}

fn extension() {
    for student in ["Jo Marsh", "Jo\u{a0}Marsh ", "2", "s2@example.org", "Jo Marsh (in Ira & Jo Marsh)"] {
        let classroom = classroom(&extension_of(student));
        grade(&classroom, "--handout h").exits(0);
        assert_eq!(scores(&classroom), [32.0, 40.0, 32.0, 32.0], "{student}");
        for row in read(&classroom, "h/pages.csv").lines().skip(1) {
            let page = read(&classroom, &format!("h/{}", row.rsplit(',').next().unwrap()));
            assert!(page.contains("fn right") && page.contains("measles") == row.contains("s2@"), "{row}");
        }
    }
}

fn points() {
    let entry =
        |student, line| format!("[[override]]\nstudent = '{student}'\nexercise = 'raft'\n{line}\nreason = 'x'\n");
    let group = entry("Kim & Ira", "points = 20") + &extension_of("Kim & Ira");
    let classroom = classroom(&(group + &entry("Kim", "points = 30") + &entry("4", "extra_credit = 1")));
    grade(&classroom, "").exits(0);
    assert_eq!(scores(&classroom), [32.0, 32.0, 30.0, 21.0]);
}

fn unclear() {
    says(&grade(&classroom(&extension_of("Ira")), "").stderr, &["can be several students", "`Ira (in Kim & Ira)`"]);
    says(&grade(&classroom(&extension_of("Jo Mrash")), "").stderr, &["Did you mean `Jo Marsh`?"]);
}

fn alone() {
    let classroom = classroom("");
    grade(&classroom, "").exits(0);
    classroom.write("late/submission_3/raft.rs", "fn right() {}");
    classroom.write(
        "late/submission_metadata.yml",
        "submission_3:\n  :submitters:\n  - :name: Kim\n    :sid: '3'\n  :created_at: 2026-11-01 10:00:00 Z\n",
    );
    let ran = platforms::run(&classroom, "late --assignment homework-3.toml --resume");
    says(&ran.stderr, &["Kim has handed in again, and also keeps the mark of Kim & Ira."]);
    says(&ran.stdout, &["3 submissions"]);
}

fn shares() {
    let ran = grade(&classroom(&extension_of("Kim")), "--partition 1/2");
    says(&ran.stderr, &["Kim: named in overrides.toml, but not found in this share"]);
    assert_eq!(ran.status, Some(0));
}
