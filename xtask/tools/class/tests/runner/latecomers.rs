//! Grading some students never costs the others their marks.

use std::fs;

use libtest_mimic::Trial;
use testkit::Ran;

use crate::command::Classroom;
use crate::platforms::{self, NO_COMPILER, RIGHT, read, says};
use crate::{AS_COMMAND, trial};

pub fn trials() -> Vec<Trial> {
    vec![
        trial("the_class_keeps_its_results_and_overrides_and_gains_a_late_student", gains),
        trial("a_run_without_resume_has_only_its_own_class_and_names_those_whom_it_puts_aside", another_class),
        trial("the_class_is_kept_from_whichever_of_its_files_can_be_read", damaged),
        trial("results_that_cannot_be_kept_are_not_resumed_and_are_named_when_put_aside", displaced),
        trial("shares_are_resumed_when_a_late_student_changes_the_deal", dealt_anew),
        trial("reports_on_a_single_submission_have_nobody_else", single),
        trial("a_late_namesake_replaces_nobody_and_a_renamed_student_is_there_once", namesakes),
        trial("tables_and_pages_of_the_class_survive_reports_from_another_folder", reports),
        trial("the_advice_for_a_stopped_run_keeps_its_results", advice),
    ]
}

const CLASS: &str = "ada,10\nbob,10\n";
const ALL: &str = "ada,10\nann,10\nbob,10\n";

/// A class that is graded, and a late student who is not.
fn classroom() -> Classroom {
    let classroom = Classroom::new(0);
    ["class/ada", "class/bob", "late/ann"].iter().for_each(|who| classroom.write(format!("{who}/first.rs"), "trouble"));
    assert_eq!(classroom.run("class --out out").exits(0).stdout, CLASS);
    classroom.graded();
    classroom
}

fn real(classroom: &Classroom, line: &str) -> Ran {
    Ran::from(classroom.command(line).env(AS_COMMAND, NO_COMPILER).output().unwrap())
}

fn gains() {
    let classroom = classroom();
    classroom
        .write("out/overrides.toml", "[[override]]\nstudent = 'bob'\nexercise = 'second'\npoints = 7\nreason = 'x'");
    let ran = classroom.run("late --out out --resume");
    says(&ran.stderr, &["out keeps the results of 2 submissions (ada, bob)", "The class gains 1 submission (ann)."]);
    for table in [
        ran.exits(0).stdout,
        classroom.run("merge out").exits(0).stdout,
        classroom.run("merge out/results.json").exits(0).stdout,
    ] {
        assert_eq!(table, "ada,10\nann,10\nbob,17\n");
    }
    assert_eq!(classroom.graded().len(), 3);
}

fn another_class() {
    let classroom = classroom();
    let ran = classroom.run("late --out out");
    says(&ran.stderr, &["the marks of 2 submissions (ada, bob), because only a run with --resume keeps them"]);
    assert_eq!(ran.exits(0).stdout, "ann,10\n");
    let earlier = fs::read_dir(classroom.path("out/earlier")).unwrap().next().unwrap().unwrap().file_name();
    assert_eq!(classroom.run(&format!("merge out/earlier/{}", earlier.display())).exits(0).stdout, CLASS);
}

fn damaged() {
    for file in ["run.json", "results.json", "parts/bob/first.json"] {
        let classroom = classroom();
        classroom.write(format!("out/{file}"), "{");
        assert_eq!(classroom.run("late --out out --resume").exits(0).stdout, ALL, "{file}");
    }
    let classroom = classroom();
    classroom.write("copy/results.json", read(&classroom, "out/results.json"));
    assert_eq!(classroom.run("late --out copy --resume").exits(0).stdout, ALL);
    ["out/run.json", "out/results.json"].iter().for_each(|file| classroom.write(file, "{"));
    says(&classroom.run("late --out out --resume").stderr, &["parts/ada that this run can't keep"]);
    assert_eq!(classroom.run("class --out out --resume").exits(0).stdout, CLASS);
}

fn displaced() {
    for option in ["--partition 1/2", "--seed 7"] {
        let classroom = classroom();
        assert_eq!(classroom.run(&format!("class {option} --out out --resume")).status, Some(2), "{option}");
        assert_eq!(classroom.run("merge out").exits(0).stdout, CLASS);
        says(
            &classroom.run(&format!("late {option} --out out")).stderr,
            &["the marks of 2 submissions (ada, bob), because"],
        );
        let earlier = fs::read_dir(classroom.path("out/earlier")).unwrap().next().unwrap().unwrap().file_name();
        assert_eq!(classroom.run(&format!("merge out/earlier/{}", earlier.display())).exits(0).stdout, CLASS);
    }
    let classroom = platforms::classroom(&[("class/ada/raft.rs", RIGHT), ("late/ann/raft.rs", RIGHT)]);
    platforms::run(&classroom, "class --assignment homework-3.toml");
    says(&real(&classroom, "late --out results --resume").stderr, &["their assignment has other exercises"]);
}

fn dealt_anew() {
    let classroom = classroom();
    let grade =
        |share| drop(classroom.run(&format!("class --partition {share}/2 --out {share} --resume")).exits(0).stdout);
    (1..=2).for_each(grade);
    classroom.write("class/ann/first.rs", "trouble");
    (1..=2).for_each(grade);
    assert_eq!(classroom.run("merge 1 2").exits(0).stdout, ALL);
}

fn single() {
    let classroom = platforms::classroom(&[("class/ada/raft.rs", RIGHT), ("ann/raft.rs", RIGHT)]);
    platforms::run(&classroom, "class --assignment homework-3.toml");
    let table = platforms::run(&classroom, "--one ann --assignment homework-3.toml --resume").stdout;
    assert!(table.contains("ann") && !table.contains("ada"), "{table}");
    says(&real(&classroom, "merge results").exits(0).stdout, &["ada", "ann"]);
}

fn namesakes() {
    let classroom = platforms::classroom(&[
        ("first/kim_1_11_raft.rs", RIGHT),
        ("late/kim_2_12_raft.rs", RIGHT),
        ("all/kim_1_11_raft.rs", RIGHT),
        ("all/kim_2_12_raft.rs", RIGHT),
    ]);
    platforms::run(&classroom, "first --assignment homework-3.toml");
    let refused = real(&classroom, "late --assignment homework-3.toml --out results --resume");
    says(&refused.stderr, &["another student is also called `kim`"]);
    platforms::run(&classroom, "all --assignment homework-3.toml --resume --gradebook book.csv");
    assert_eq!(Vec::from_iter(read(&classroom, "book.csv").lines().skip(1)), ["kim,1,,,,40", "kim,2,,,,40"]);
}

fn reports() {
    let classroom = platforms::classroom(&[("class/ada/raft.rs", RIGHT), ("late/ann/raft.rs", RIGHT)]);
    let options = "--assignment homework-3.toml --csv to/marks.csv --gradebook to/book.csv --handout pages";
    let tables =
        || fs::read_dir(classroom.path("to")).unwrap().map(|file| fs::read_to_string(file.unwrap().path()).unwrap());
    for _ in 0..2 {
        real(&classroom, &format!("class --out class-results {options}")).exits(0);
    }
    assert_eq!(tables().count(), 2, "the same marks need no copy");
    let said = real(&classroom, &format!("late --out late-results {options}")).stderr;
    says(&said, &["to/marks.csv: it had marks that this report lacks (ada)", "may be old: students/ada.html."]);
    assert_eq!(tables().filter(|table| table.contains("ada,40")).count(), 2);
    assert!(classroom.path("pages/students/ada.html").exists());
}

fn advice() {
    let classroom = classroom();
    fs::remove_file(classroom.path("out/results.json")).unwrap();
    let said = classroom.run("class --out out").stderr;
    assert!(said.contains("--resume") && !said.contains("remove"), "{said}");
}
