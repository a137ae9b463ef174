//! Questions that are wrong, and how that is told.

use libtest_mimic::Trial;
use testkit::Ran;

use crate::command::Classroom;
use crate::trial;

pub fn trials() -> Vec<Trial> {
    vec![
        trial("a_folder_that_is_not_there_is_answered_with_what_was_meant", not_there),
        trial("a_stopped_run_is_not_overwritten_by_accident", stopped),
        trial("a_folder_called_merge_is_graded_by_its_path", called_merge),
        trial("a_share_that_there_is_not_is_refused_before_anything_is_graded", no_such_share),
        trial("a_report_on_one_submission_is_refused_for_a_class_before_it_is_graded", of_one),
        trial("all_that_classroom_50_lacks_is_told_before_anything_is_graded", classroom50),
        trial("help_names_all_there_is_to_do", help),
        trial("more_jobs_than_cores_are_a_note", jobs),
    ]
}

fn refused(classroom: &Classroom, line: &str) -> String {
    let ran = classroom.run(line);
    assert_eq!((ran.status, ran.stdout.as_str()), (Some(2), ""), "{}", ran.stderr);
    ran.stderr
}

fn not_there() {
    let classroom = Classroom::new(1);
    assert_eq!(refused(&classroom, "clas"), "There is no folder clas.\n\nDid you mean `class`?\n");
    assert_eq!(refused(&classroom, "merg"), "There is no folder merg.\n\nDid you mean the command `merge`?\n");
    assert!(refused(&classroom, "hw3").contains("SUBMISSIONS is the folder in which"));
    let far = classroom.path("clas").display().to_string();
    assert!(refused(&classroom, &far).ends_with(&format!("Did you mean `{}`?\n", classroom.path("class").display())));
    assert!(!refused(&classroom, &classroom.path("nowhere").display().to_string()).contains("Did you mean"));
    assert!(refused(&classroom, "merge class").starts_with("There are no results in class"));
    assert!(refused(&classroom, "merge nowhere").contains("nowhere can't be read"));
}

fn stopped() {
    let classroom = Classroom::new(2);
    classroom.write("out/parts/ada/first.json", "{}");
    assert!(refused(&classroom, "class --out out").contains("Add --resume to continue it"));
    classroom.write("out/thesis.tex", "years of work");
    assert!(refused(&classroom, "class --out out --resume").contains("something other than results: `thesis.tex`"));
}

fn called_merge() {
    let classroom = Classroom::new(0);
    classroom.write("merge/ada/first.rs", "fn first() {}");
    assert!(classroom.run("./merge --out out").exits(0).stdout.starts_with("ada,"));
}

fn no_such_share() {
    let classroom = Classroom::new(1);
    assert!(refused(&classroom, "class --partition 2/1").contains("there is no share 2 of 1"));
    assert_eq!(classroom.graded(), [""; 0]);
}

fn of_one() {
    let classroom = Classroom::new(2);
    let told = refused(&classroom, "class --out out --gradescope results.json");
    assert!(refused(&classroom, "class --out out --html pages --handout pages").contains("the same folder"));
    assert!(told.starts_with("--gradescope reports on a single submission, but there are 2."), "{told}");
    assert_eq!(classroom.graded(), [""; 0]);
    classroom.run("class --out out").exits(0);
    assert!(refused(&classroom, "merge out --github").contains("--github reports on a single submission"));
}

fn classroom50() {
    let classroom = Classroom::new(1);
    let mut command = classroom.command("class --out out --classroom50 result.json");
    command.env("CLASSROOM", "systems").env_remove("ASSIGNMENT").env_remove("RELEASE_URL");
    let ran = Ran::from(command.output().expect("the test can start itself"));
    assert_eq!((ran.status, classroom.graded().len()), (Some(2), 0));
    assert!(ran.stderr.contains("ASSIGNMENT") && ran.stderr.contains("RELEASE_URL"), "{}", ran.stderr);
    assert!(!ran.stderr.contains("CLASSROOM"), "{}", ran.stderr);
}

fn help() {
    let help = Classroom::new(0).run("--help").exits(0).stdout;
    for word in ["merge", "autograder", "--partition <I/N>", "--resume", "Exit status:", "Reports:"] {
        assert!(help.contains(word), "{word} is missing in\n{help}");
    }
}

fn jobs() {
    let classroom = Classroom::new(1);
    let ran = classroom.run("class --out out --jobs 4000");
    assert!(ran.stderr.contains("note: 4000 jobs on"), "{}", ran.stderr);
    assert_eq!(ran.status, Some(0));
}
