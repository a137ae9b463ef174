//! Where reports are written: through links, never over an input, and without the pages of earlier reports.

use std::fs::{self, File};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::process::Command;

use libtest_mimic::Trial;
use testkit::Ran;

use crate::command::Classroom;
use crate::platforms::NO_COMPILER;
use crate::{AS_COMMAND, trial};

pub fn trials() -> Vec<Trial> {
    vec![
        trial("reports_go_through_links_and_keep_the_mode_of_their_files", links),
        #[cfg(target_os = "linux")]
        trial("a_report_to_standard_output_comes_before_the_table", standard_output),
        trial("a_report_over_an_input_is_refused_before_anything_is_graded", inputs),
        trial("a_report_over_what_merge_reads_is_refused", merged),
        trial("two_reports_in_one_file_are_refused_before_anything_is_graded", shared),
        trial("a_report_among_the_submissions_is_written_again_by_each_run", among),
        trial("a_link_that_a_student_handed_in_gets_no_report", handed_in),
        trial("who_is_not_graded_has_no_page_and_who_is_absent_keeps_theirs", stale),
        trial("shares_and_single_submissions_leave_each_others_pages_alone", apart),
    ]
}

const GRADE: &str = "class --assignment hw.toml --out out";
const CSV: &str = "\u{feff}name,score,max_score,";

/// An export of Classroom 50 with three students.
fn classroom() -> Classroom {
    let classroom = Classroom::new(0);
    classroom.write("hw.toml", "[[exercise]]\nid = \"raft\"\npoints = 40\n");
    let mut scores = "username,datetime,submission_tag\n".to_owned();
    for user in ["ada", "bob", "cid"] {
        classroom.write(format!("class/hw-{user}/raft.rs"), "fn right() {}");
        scores += &format!("{user},2026-11-22T10:11:12Z,submit/2026-11-22T10-11-12Z\n");
    }
    classroom.write("class/scores.csv", &scores);
    classroom
}

fn command(classroom: &Classroom, line: &str) -> Command {
    let mut command = classroom.command(line);
    command.env(AS_COMMAND, NO_COMPILER);
    command
}

fn run(classroom: &Classroom, line: &str) -> Ran {
    Ran::from(command(classroom, line).output().unwrap())
}

#[track_caller]
fn refused(classroom: &Classroom, line: &str, why: &str) {
    let ran = run(classroom, line);
    assert!(ran.status == Some(2) && ran.stdout.is_empty() && ran.stderr.contains(why), "{line}: {ran:?}");
}

fn read(classroom: &Classroom, path: &str) -> String {
    fs::read_to_string(classroom.path(path)).unwrap()
}

fn pages(classroom: &Classroom, folder: &str) -> Vec<String> {
    let entries = fs::read_dir(classroom.path(folder).join("students")).unwrap();
    let mut names: Vec<String> = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    names
}

fn links() {
    let classroom = classroom();
    classroom.write("private/marks.csv", "old");
    fs::set_permissions(classroom.path("private/marks.csv"), fs::Permissions::from_mode(0o600)).unwrap();
    let links = [("marks", "private/marks.csv"), ("junit", "new/junit.xml"), ("pages", "new/pages")];
    links.iter().for_each(|(link, to)| symlink(to, classroom.path(link)).unwrap());
    run(&classroom, &format!("{GRADE} --csv marks --junit junit --html pages")).exits(0);
    assert!(links.iter().all(|(link, _)| classroom.path(link).is_symlink()));
    assert!(
        read(&classroom, "private/marks.csv").starts_with(CSV)
            && read(&classroom, "new/junit.xml").starts_with("<?xml")
    );
    assert_eq!(pages(&classroom, "new/pages").len(), 3);
    assert_eq!(fs::metadata(classroom.path("marks")).unwrap().permissions().mode() & 0o777, 0o600);
}

#[cfg(target_os = "linux")]
fn standard_output() {
    let classroom = classroom();
    symlink("/proc/self/fd/1", classroom.path("stdout")).unwrap();
    let line = format!("{GRADE} --csv stdout --junit stdout");
    let piped = run(&classroom, &line).exits(0).stdout;
    assert!(piped.starts_with(CSV) && piped.contains("</testsuites>") && piped.contains("median"), "{piped}");
    let file = File::create(classroom.path("printed")).unwrap();
    Ran::from(command(&classroom, &line).stdout(file).output().unwrap()).exits(0);
    assert_eq!(read(&classroom, "printed"), piped);
}

fn inputs() {
    let classroom = classroom();
    classroom.write("class/hw-ada/notes.md", "How it works");
    classroom.write("class/hw-ada/index.html", "<p>My page");
    classroom.write(
        "ws.csv",
        "Identifier,Full name,Grade,Maximum grade,Grade can be changed\nParticipant 1,Ada,,40.00,Yes\n",
    );
    symlink("class/scores.csv", classroom.path("link")).unwrap();
    fs::hard_link(classroom.path("hw.toml"), classroom.path("twin")).unwrap();
    fs::create_dir_all(classroom.path("linked/students")).unwrap();
    symlink("../../hw.toml", classroom.path("linked/students/ada.html")).unwrap();
    let before = read(&classroom, "class/scores.csv");
    for (report, why) in [
        ("--csv class/scores.csv", "class/scores.csv (--csv) would be written over a file of the submissions."),
        ("--gradebook link", "over a file of the submissions"),
        ("--junit class/hw-bob/../hw-ada/raft.rs", "over a file of the submissions"),
        ("--csv class/hw-ada/notes.md", "over a file of the submissions"),
        ("--html class/hw-ada", "over a file of the submissions"),
        ("--csv missing/../hw.toml", "over the assignment"),
        ("--csv twin", "over the assignment"),
        ("--handout linked", "over the assignment"),
        ("--worksheet ws.csv --gradebook ./ws.csv", "over the worksheet"),
        ("--csv out/overrides.toml", "over the overrides"),
        ("--csv out/results.json", "over the results"),
        ("--csv out/parts/ada/raft.json", "over the results"),
        ("--csv class", "it names a folder"),
        ("--csv hw.toml/marks.csv", "can't be written"),
    ] {
        refused(&classroom, &format!("{GRADE} {report}"), why);
    }
    assert!(!classroom.path("out").exists() && read(&classroom, "class/scores.csv") == before);
    classroom.write("class/scores.csv", before.replace("submission_tag", "Submission Tag"));
    refused(&classroom, &format!("{GRADE} --csv class/scores.csv"), "over a file of the submissions");
    fs::copy(classroom.path("hw.toml"), classroom.path("hw.zip")).unwrap();
    refused(&classroom, "autograder hw --assignment hw.zip", "over the assignment");
}

fn merged() {
    let classroom = classroom();
    run(&classroom, GRADE).exits(0);
    fs::copy(classroom.path("out/results.json"), classroom.path("share.json")).unwrap();
    refused(&classroom, "merge out --csv out/run.json", "over the results");
    refused(&classroom, "merge share.json --junit ./share.json", "over the results");
    refused(&classroom, "merge share.json --csv overrides.toml", "over the overrides");
    refused(&classroom, "merge out --assignment hw.toml --csv hw.toml", "over the assignment");
    run(&classroom, "merge out --csv out/marks.csv").exits(0);
}

fn shared() {
    let classroom = classroom();
    symlink("marks.csv", classroom.path("link")).unwrap();
    classroom.write("mine/index.html", "");
    for (reports, why) in [
        ("--csv marks.csv --gradebook ./marks.csv", "./marks.csv (--gradebook) is also written by --csv."),
        ("--csv marks.csv --junit link", "also written by --csv"),
        ("--handout h --csv h/pages.csv", "also written by --handout"),
        ("--html p --junit p/students/ada.html", "also written by --html"),
        ("--html h/students --handout h", "also written by --handout"),
        ("--html p --handout p/../p", "the same folder"),
        ("--handout mine", "not for students"),
    ] {
        refused(&classroom, &format!("{GRADE} {reports}"), why);
    }
    let file = File::create(classroom.path("all")).unwrap();
    let ran = Ran::from(command(&classroom, &format!("{GRADE} --json --csv all")).stdout(file).output().unwrap());
    assert!(ran.stderr.contains("also written by --json") && !classroom.path("out").exists(), "{ran:?}");
}

fn among() {
    let classroom = classroom();
    classroom.write("class/hw-ada/results.json", "a student's guess");
    let one = "--one class/hw-ada --assignment hw.toml --out one";
    for _ in 0..2 {
        run(&classroom, &format!("{GRADE} --csv class/marks --gradebook class/book.txt --junit class/junit")).exits(0);
        run(&classroom, &format!("{one} --gradescope class/hw-ada/results.json --csv class/hw-ada/scores.csv"))
            .exits(0);
        run(&classroom, &format!("{one} --gradescope class/hw-ada/report --html class/hw-ada/pages")).exits(0);
        run(&classroom, &format!("{one} --gradescope one/results.json")).exits(0);
    }
    assert!(
        read(&classroom, "class/marks").starts_with(CSV)
            && read(&classroom, "class/hw-ada/results.json").starts_with('{')
    );
}

fn handed_in() {
    let classroom = classroom();
    classroom.write("thesis.tex", "years of work");
    symlink("../../thesis.tex", classroom.path("class/hw-ada/results.json")).unwrap();
    let line = "--one class/hw-ada --assignment hw.toml --out out --gradescope class/hw-ada/results.json";
    refused(&classroom, line, "No link among the submissions is followed");
    assert_eq!(read(&classroom, "thesis.tex"), "years of work");
}

fn stale() {
    let classroom = classroom();
    let line = format!("{GRADE} --resume --html p --handout h");
    run(&classroom, &format!("{line} --similar")).exits(0);
    for folder in ["p", "h"] {
        classroom.write(format!("{folder}/students/mine.html"), "<p>Office hours");
        classroom
            .write(format!("{folder}/students/kept.html"), read(&classroom, &format!("{folder}/students/bob.html")));
    }
    fs::rename(classroom.path("class/hw-bob/raft.rs"), classroom.path("class/hw-bob/work.rar")).unwrap();
    fs::remove_dir_all(classroom.path("class/hw-cid")).unwrap();
    let said = run(&classroom, &line).stderr;
    assert!(said.contains("h: removed, because this report has no such page: students/bob.html."), "{said}");
    for folder in ["p", "h"] {
        assert_eq!(pages(&classroom, folder), ["ada.html", "cid.html", "kept.html", "mine.html"]);
    }
    assert!(!classroom.path("p/similar/index.html").exists() && !read(&classroom, "h/pages.csv").contains("bob"));
}

fn apart() {
    let classroom = classroom();
    for share in 1..=2 {
        run(&classroom, &format!("class --assignment hw.toml --out {share} --partition {share}/2 --handout h"))
            .exits(0);
    }
    assert_eq!(run(&classroom, "merge 1 --handout h").status, Some(1));
    run(&classroom, "--one class/hw-ada --assignment hw.toml --out one --handout h").exits(0);
    run(&classroom, "class/hw-bob --assignment hw.toml --out one --handout h").exits(0);
    assert_eq!(pages(&classroom, "h"), ["ada.html", "bob.html", "cid.html", "hw-ada.html", "hw-bob.html"]);
}
