//! Marks that are changed after grading: overrides and late penalties.

use libtest_mimic::Trial;

use crate::command::Classroom;
use crate::trial;

pub fn trials() -> Vec<Trial> {
    vec![
        trial("an_override_needs_no_grading_and_survives_it", survives),
        trial("an_override_in_one_share_counts_when_shares_are_merged", shares),
        trial("a_mistyped_override_is_refused_before_anything_is_graded", mistyped),
        trial("a_late_penalty_changes_without_grading", late),
        trial("who_has_used_up_the_time_has_no_score_until_there_is_more_time_or_an_override", slow),
    ]
}

/// Ada and Bob earn 10 points each, for `first`.
fn classroom() -> Classroom {
    let classroom = Classroom::new(0);
    classroom.write("class/ada/first.rs", "trouble");
    classroom.write("class/bob/first.rs", "trouble");
    classroom
}

fn entry(student: &str, points: u32) -> String {
    format!("[[override]]\nstudent = \"{student}\"\nexercise = \"second\"\npoints = {points}\nreason = \"By mail.\"\n")
}

fn survives() {
    let classroom = classroom();
    assert_eq!(classroom.run("class --out out").exits(0).stdout, "ada,10\nbob,10\n");
    classroom.graded();
    classroom.write("out/overrides.toml", entry("bob", 7));
    classroom.write("out/.overrides.toml.swp", "an editor has it open");
    for line in ["merge out", "merge out/results.json", "class --out out --resume"] {
        assert_eq!(classroom.run(line).exits(0).stdout, "ada,10\nbob,17\n", "{line}");
    }
    assert_eq!(classroom.graded(), [""; 0]);
    assert_eq!(classroom.run("class --out out").exits(0).stdout, "ada,10\nbob,17\n");
    assert_eq!(classroom.graded().len(), 6);
    std::fs::remove_file(classroom.path("out/overrides.toml")).expect("it is still there");
    assert_eq!(classroom.run("merge out").exits(0).stdout, "ada,10\nbob,10\n", "the results are not changed by it");
}

fn shares() {
    let classroom = classroom();
    classroom.write("one/overrides.toml", entry("bob", 7));
    assert_eq!(classroom.run("class --out one --partition 1/2").exits(0).stdout, "ada,10\n");
    classroom.run("class --out two --partition 2/2").exits(0);
    assert_eq!(classroom.run("merge two one").exits(0).stdout, "ada,10\nbob,17\n");
}

fn mistyped() {
    let classroom = classroom();
    classroom.run("class --out out").exits(0);
    classroom.graded();
    classroom.write("out/overrides.toml", entry("bbo", 7));
    for line in ["class --out out", "merge out"] {
        let ran = classroom.run(line);
        assert_eq!((ran.status, ran.stdout.as_str()), (Some(2), ""), "{line}");
        assert!(
            ran.stderr.ends_with("line 2: no submission is called `bbo`.\n\nDid you mean `bob`?\n"),
            "{}",
            ran.stderr
        );
    }
    assert_eq!(classroom.graded(), [""; 0]);
}

fn late() {
    let classroom = classroom();
    classroom.write("hw", "late 10");
    classroom.write("out/overrides.toml", "[[late]]\nstudent = \"bob\"\ndays = 2\nreason = \"By mail.\"\n[[late]]\nstudent = 'ada'\ndays = 0\nreason = 'In class.'\n");
    assert_eq!(classroom.run("class --out out --assignment hw").exits(0).stdout, "ada,10\nbob,8\n");
    classroom.graded();
    classroom.write("hw", "late 25");
    assert_eq!(classroom.run("merge out").exits(0).stdout, "ada,10\nbob,8\n");
    for line in ["merge out --assignment hw", "class --out out --assignment hw --resume", "merge out"] {
        assert_eq!(classroom.run(line).exits(0).stdout, "ada,10\nbob,5\n", "{line}");
    }
    assert_eq!(classroom.graded(), [""; 0]);
    classroom.write("hw", "other seeds");
    assert!(classroom.run("merge out --assignment hw").stderr.starts_with("out was graded with other hidden seeds"));
}

fn slow() {
    let classroom = classroom();
    classroom.write("busy", "");
    classroom.write("class/bob/second.rs", format!("trouble slow while {}", classroom.path("busy").display()));
    let ran = classroom.run("class --out out");
    assert_eq!((ran.status, ran.stdout.as_str()), (Some(1), "ada,10\n"));
    assert!(ran.stderr.contains("--time-factor"), "{}", ran.stderr);
    classroom.write("alone/bob/second.rs", format!("trouble slow while {}", classroom.path("busy").display()));
    let ran = classroom.run("alone --out one --gradescope results.json");
    assert_eq!((ran.status, ran.stdout.as_str()), (Some(1), ""), "an autograder gets no score either");
    classroom.write("out/overrides.toml", entry("bob", 7));
    assert_eq!(classroom.run("merge out").exits(0).stdout, "ada,10\nbob,17\n");
    classroom.graded();
    for file in ["out/overrides.toml", "busy"] {
        std::fs::remove_file(classroom.path(file)).expect("it was written above");
    }
    assert_eq!(classroom.run("class --out out --resume").exits(0).stdout, "ada,10\nbob,20\n");
    assert_eq!(classroom.graded(), ["bob second"]);
}
