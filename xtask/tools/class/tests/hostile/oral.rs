//! The sheets of an oral check, made by the real command.

use std::fs;
use std::path::Path;
use std::process::{Command, Stdio};

use tempfile::TempDir;

const ROOT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../..");

/// The exit status of an oral check of `desk/class` into `desk/sheets`, and all that it prints.
fn oral(desk: &TempDir, exercise: &str) -> (Option<i32>, String) {
    oral_with(desk, &["--exercise", exercise])
}

fn oral_with(desk: &TempDir, options: &[&str]) -> (Option<i32>, String) {
    let mut command = Command::new(env!("CARGO_BIN_EXE_class"));
    command.current_dir(ROOT).stdin(Stdio::null()).arg(desk.path().join("class"));
    command.args(options).arg("--oral").arg(desk.path().join("sheets"));
    let output = command.output().expect("it was built for this test");
    (output.status.code(), String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned())
}

fn class(students: &[(&str, String)]) -> TempDir {
    let desk = tempfile::tempdir().expect("a temporary folder");
    for (name, code) in students {
        let folder = desk.path().join("class").join(name);
        fs::create_dir_all(&folder).expect("the folder is ours");
        fs::write(folder.join("lamport_clock.rs"), code).expect("the folder is ours");
    }
    desk
}

fn clock(of: &str) -> String {
    let chapters = fs::read_dir(Path::new(ROOT).join(of)).expect("it is there").flatten();
    let mut files = chapters.map(|chapter| chapter.path().join("src/lamport_clock.rs"));
    files.find_map(|file| fs::read_to_string(file).ok()).expect("a chapter has it")
}

fn edited(code: &str, old: &str, new: &str) -> String {
    assert!(code.contains(old), "the solution has no `{old}`");
    code.replace(old, new)
}

/// The number after the first `time: ` of the markup that follows `heading`.
fn time_after(page: &str, heading: &str) -> u64 {
    let rest = page.split_once(heading).and_then(|(_, rest)| rest.split_once("time: ")).expect(heading).1;
    rest.split(|c: char| !c.is_ascii_digit()).next().and_then(|digits| digits.parse().ok()).expect("a number")
}

#[test]
#[ignore = "push tier: builds the judge and uses the jail"]
fn each_student_is_asked_about_their_own_code_and_broken_code_stops_nobody() {
    let right = clock("solutions");
    // Bo counts in thousands. His state is read in the second program, where it tries to leave a file and prints.
    let outside = tempfile::tempdir().expect("a temporary folder");
    let trace = outside.path().join("trace");
    let bo = edited(&edited(&right, "max(seen) + 1;", "max(seen) + 1000;"), "Clone, Debug, Hash", "Clone, Hash")
        + &format!(
            "impl std::fmt::Debug for Node {{
                fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {{
                    println!(\"noise\");
                    write!(out, \"<b>time: {{}}, wrote: {{}}\", self.time, std::fs::write({trace:?}, \"\").is_ok())
                }}
            }}"
        );
    let panics = edited(&right, "context.disk().read(\"time\").unwrap_or(0)", "context.disk().read(\"time\").unwrap()");
    let desk = class(&[("ada", right), ("bo", bo), ("cy", "fn".to_owned()), ("di", panics)]);
    let (status, told) = oral(&desk, "lamport_clock");
    assert_eq!(status, Some(0), "{told}");
    for line in [
        "cy: no question on lamport_clock: it does not compile: error",
        "di: no question on lamport_clock: it panics",
        "There are questions for 2 of 4 submissions.",
    ] {
        assert!(told.contains(line), "{line}\n{told}");
    }
    let read = |path: &str| fs::read_to_string(desk.path().join("sheets").join(path)).expect(path);
    let answers = read("answers.html");
    let seed =
        |answers: &str| answers.split_once("--seed ").and_then(|(_, rest)| rest.split('<').next()?.parse::<u64>().ok());
    let at_home = class(&[("ada", clock("solutions"))]);
    oral(&at_home, "lamport_clock");
    let at_home = fs::read_to_string(at_home.path().join("sheets/answers.html")).expect("it has answers");
    assert_ne!(seed(&answers).expect("a seed was drawn"), seed(&at_home).expect("a seed was drawn"));
    let mut tokens = Vec::new();
    for (number, name, tick) in [(1, "ada", 1), (2, "bo", 1000)] {
        let sheet = read(&format!("students/{name}.html"));
        let (_, answer) = answers.split_once(&format!("id=\"student-{number}-lamport_clock\"")).expect(name);
        let held = time_after(&sheet, "holds now");
        let seen = time_after(&sheet, "What happens next?");
        assert_eq!(time_after(answer, "</td><td class=\"half\">"), held.max(seen) + tick, "{name}");
        assert!(!sheet.contains("lamport_clock/"), "a token tells the answer");
        tokens.push(answer.split_once("cargo xtask play ").and_then(|(_, rest)| rest.split('<').next()).expect(name));
    }
    assert_ne!(tokens[0], tokens[1]);
    let sheet = read("students/bo.html");
    assert!(sheet.contains("&lt;b&gt;time") && sheet.contains("wrote: false") && !trace.exists(), "{sheet}");
}

#[test]
#[ignore = "push tier: builds the judge and uses the jail"]
fn every_question_about_a_lamport_clock_has_a_message_that_is_ahead_of_the_node() {
    let names: Vec<String> = (1..=6).map(|number| format!("s{number}")).collect();
    let desk = class(&Vec::from_iter(names.iter().map(|name| (name.as_str(), clock("solutions")))));
    let (status, told) = oral_with(&desk, &["--exercise", "lamport_clock", "--seed", "7"]);
    assert_eq!(status, Some(0), "{told}");
    for name in names {
        let sheet = fs::read_to_string(desk.path().join(format!("sheets/students/{name}.html"))).expect("a sheet");
        assert!(time_after(&sheet, "What happens next?") > time_after(&sheet, "holds now"), "{name}");
    }
}

#[test]
#[ignore = "push tier: builds the judge and uses the jail"]
fn what_can_not_be_asked_is_refused_and_no_file_is_replaced() {
    let desk = class(&[("ada", String::new())]);
    let refused = |exercise: &str, words: &str| {
        let (status, told) = oral(&desk, exercise);
        assert!(status == Some(2) && told.contains(words), "{told}");
    };
    refused("flaky_rpc", "`flaky_rpc` is not an exercise with nodes");
    refused("rafd", "raft");
    let notes = desk.path().join("sheets/answers.html");
    fs::create_dir(desk.path().join("sheets")).and_then(|()| fs::write(&notes, "mine")).expect("the folder is ours");
    refused("lamport_clock", "is not empty");
    assert_eq!(fs::read_to_string(notes).expect("it stays"), "mine");
}
