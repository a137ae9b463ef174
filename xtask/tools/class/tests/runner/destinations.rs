//! Where reports are written: through links, never over an input, and without the pages of earlier reports.

use std::fs::{self, File};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::process::Command;

use libtest_mimic::Trial;

use crate::command::{Desk, Ran};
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
const CSV: &str = "name,score,max_score,";

/// An export of Classroom 50 with three students.
fn desk() -> Desk {
    let desk = Desk::new(0);
    desk.write("hw.toml", "[[exercise]]\nid = \"raft\"\npoints = 40\n");
    let mut scores = "username,datetime,submission_tag\n".to_owned();
    for user in ["ada", "bob", "cid"] {
        desk.write(&format!("class/hw-{user}/raft.rs"), "fn right() {}");
        scores += &format!("{user},2026-11-22T10:11:12Z,submit/2026-11-22T10-11-12Z\n");
    }
    desk.write("class/scores.csv", &scores);
    desk
}

fn command(desk: &Desk, line: &str) -> Command {
    let mut command = desk.command(line);
    command.env(AS_COMMAND, NO_COMPILER);
    command
}

fn run(desk: &Desk, line: &str) -> Ran {
    Ran::new(command(desk, line).output().unwrap())
}

#[track_caller]
fn refused(desk: &Desk, line: &str, why: &str) {
    let ran = run(desk, line);
    assert!(ran.status == Some(2) && ran.stdout.is_empty() && ran.stderr.contains(why), "{line}: {ran:?}");
}

fn read(desk: &Desk, path: &str) -> String {
    fs::read_to_string(desk.path(path)).unwrap()
}

fn pages(desk: &Desk, folder: &str) -> Vec<String> {
    let entries = fs::read_dir(desk.path(folder).join("students")).unwrap();
    let mut names: Vec<String> = entries.map(|entry| entry.unwrap().file_name().into_string().unwrap()).collect();
    names.sort();
    names
}

fn links() {
    let desk = desk();
    desk.write("private/marks.csv", "old");
    fs::set_permissions(desk.path("private/marks.csv"), fs::Permissions::from_mode(0o600)).unwrap();
    let links = [("marks", "private/marks.csv"), ("junit", "new/junit.xml"), ("pages", "new/pages")];
    links.iter().for_each(|(link, to)| symlink(to, desk.path(link)).unwrap());
    run(&desk, &format!("{GRADE} --csv marks --junit junit --html pages")).whole();
    assert!(links.iter().all(|(link, _)| desk.path(link).is_symlink()));
    assert!(read(&desk, "private/marks.csv").starts_with(CSV) && read(&desk, "new/junit.xml").starts_with("<?xml"));
    assert_eq!(pages(&desk, "new/pages").len(), 3);
    assert_eq!(fs::metadata(desk.path("marks")).unwrap().permissions().mode() & 0o777, 0o600);
}

#[cfg(target_os = "linux")]
fn standard_output() {
    let desk = desk();
    symlink("/proc/self/fd/1", desk.path("stdout")).unwrap();
    let line = format!("{GRADE} --csv stdout --junit stdout");
    let piped = run(&desk, &line).whole();
    assert!(piped.starts_with(CSV) && piped.contains("</testsuites>") && piped.contains("median"), "{piped}");
    let file = File::create(desk.path("printed")).unwrap();
    Ran::new(command(&desk, &line).stdout(file).output().unwrap()).whole();
    assert_eq!(read(&desk, "printed"), piped);
}

fn inputs() {
    let desk = desk();
    desk.write("class/hw-ada/notes.md", "How it works");
    desk.write("class/hw-ada/index.html", "<p>My page");
    desk.write(
        "ws.csv",
        "Identifier,Full name,Grade,Maximum grade,Grade can be changed\nParticipant 1,Ada,,40.00,Yes\n",
    );
    symlink("class/scores.csv", desk.path("link")).unwrap();
    fs::hard_link(desk.path("hw.toml"), desk.path("twin")).unwrap();
    fs::create_dir_all(desk.path("linked/students")).unwrap();
    symlink("../../hw.toml", desk.path("linked/students/ada.html")).unwrap();
    let before = read(&desk, "class/scores.csv");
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
        refused(&desk, &format!("{GRADE} {report}"), why);
    }
    assert!(!desk.path("out").exists() && read(&desk, "class/scores.csv") == before);
    desk.write("class/scores.csv", &before.replace("submission_tag", "Submission Tag"));
    refused(&desk, &format!("{GRADE} --csv class/scores.csv"), "over a file of the submissions");
    fs::copy(desk.path("hw.toml"), desk.path("hw.zip")).unwrap();
    refused(&desk, "autograder hw --assignment hw.zip", "over the assignment");
}

fn merged() {
    let desk = desk();
    run(&desk, GRADE).whole();
    fs::copy(desk.path("out/results.json"), desk.path("share.json")).unwrap();
    refused(&desk, "merge out --csv out/run.json", "over the results");
    refused(&desk, "merge share.json --junit ./share.json", "over the results");
    refused(&desk, "merge share.json --csv overrides.toml", "over the overrides");
    refused(&desk, "merge out --assignment hw.toml --csv hw.toml", "over the assignment");
    run(&desk, "merge out --csv out/marks.csv").whole();
}

fn shared() {
    let desk = desk();
    symlink("marks.csv", desk.path("link")).unwrap();
    desk.write("mine/index.html", "");
    for (reports, why) in [
        ("--csv marks.csv --gradebook ./marks.csv", "./marks.csv (--gradebook) is also written by --csv."),
        ("--csv marks.csv --junit link", "also written by --csv"),
        ("--handout h --csv h/pages.csv", "also written by --handout"),
        ("--html p --junit p/students/ada.html", "also written by --html"),
        ("--html h/students --handout h", "also written by --handout"),
        ("--html p --handout p/../p", "the same folder"),
        ("--handout mine", "not for students"),
    ] {
        refused(&desk, &format!("{GRADE} {reports}"), why);
    }
    let file = File::create(desk.path("all")).unwrap();
    let ran = Ran::new(command(&desk, &format!("{GRADE} --json --csv all")).stdout(file).output().unwrap());
    assert!(ran.stderr.contains("also written by --json") && !desk.path("out").exists(), "{ran:?}");
}

fn among() {
    let desk = desk();
    desk.write("class/hw-ada/results.json", "a student's guess");
    let one = "--one class/hw-ada --assignment hw.toml --out one";
    for _ in 0..2 {
        run(&desk, &format!("{GRADE} --csv class/marks --gradebook class/book.txt --junit class/junit")).whole();
        run(&desk, &format!("{one} --gradescope class/hw-ada/results.json --csv class/hw-ada/scores.csv")).whole();
        run(&desk, &format!("{one} --gradescope class/hw-ada/report --html class/hw-ada/pages")).whole();
        run(&desk, &format!("{one} --gradescope one/results.json")).whole();
    }
    assert!(read(&desk, "class/marks").starts_with(CSV) && read(&desk, "class/hw-ada/results.json").starts_with('{'));
}

fn handed_in() {
    let desk = desk();
    desk.write("thesis.tex", "years of work");
    symlink("../../thesis.tex", desk.path("class/hw-ada/results.json")).unwrap();
    let line = "--one class/hw-ada --assignment hw.toml --out out --gradescope class/hw-ada/results.json";
    refused(&desk, line, "No link among the submissions is followed");
    assert_eq!(read(&desk, "thesis.tex"), "years of work");
}

fn stale() {
    let desk = desk();
    let line = format!("{GRADE} --resume --html p --handout h");
    run(&desk, &format!("{line} --similar")).whole();
    for folder in ["p", "h"] {
        desk.write(&format!("{folder}/students/mine.html"), "<p>Office hours");
        desk.write(&format!("{folder}/students/kept.html"), &read(&desk, &format!("{folder}/students/bob.html")));
    }
    fs::rename(desk.path("class/hw-bob/raft.rs"), desk.path("class/hw-bob/work.rar")).unwrap();
    fs::remove_dir_all(desk.path("class/hw-cid")).unwrap();
    let said = run(&desk, &line).stderr;
    assert!(said.contains("h: removed, because this report has no such page: students/bob.html."), "{said}");
    for folder in ["p", "h"] {
        assert_eq!(pages(&desk, folder), ["ada.html", "cid.html", "kept.html", "mine.html"]);
    }
    assert!(!desk.path("p/similar/index.html").exists() && !read(&desk, "h/pages.csv").contains("bob"));
}

fn apart() {
    let desk = desk();
    for share in 1..=2 {
        run(&desk, &format!("class --assignment hw.toml --out {share} --partition {share}/2 --handout h")).whole();
    }
    assert_eq!(run(&desk, "merge 1 --handout h").status, Some(1));
    run(&desk, "--one class/hw-ada --assignment hw.toml --out one --handout h").whole();
    run(&desk, "class/hw-bob --assignment hw.toml --out one --handout h").whole();
    assert_eq!(pages(&desk, "h"), ["ada.html", "bob.html", "cid.html", "hw-ada.html", "hw-bob.html"]);
}
