//! The way of `docs/grading/platforms.md`, from the export of each platform to its grade book. Everything is the real
//! command, except for what compiles and judges.

use std::fs;
use std::io::{Cursor, Write};
use std::path::Path;

use class::assignment::Plan;
use class::backend::{Backend, Class, PreparedGrader, ReportData};
use class::cli::{AutograderArgs, GradeArgs, Outputs};
use class::course_backend::ThisCourse;
use class::model::{ClassReport, NOT_GRADED, Trust};
use class::work::{CompleteSubmission, Grader, GradingError, Source, Verdict};
use course::{Context, Course};
use libtest_mimic::Trial;
use report::{CheckResult, CheckStatus, ExerciseResult, ExerciseStatus, Points};
use system::{Failure, Paint};
use testkit::Ran;

use crate::command::Classroom;
use crate::{AS_COMMAND, trial};

/// What [`AS_COMMAND`] says to get this backend.
pub const NO_COMPILER: &str = "no compiler";

const GUIDE: &str = include_str!("../../../../../docs/grading/platforms.md");
const HOMEWORK: &str = "title = \"Homework 3\"\n[[exercise]]\nid = \"raft\"\npoints = 40\n";

/// Code that keeps every promise, and code that keeps none.
pub const RIGHT: &[u8] = b"fn right() {}";
pub const WRONG: &[u8] = b"fn wrong() {}";

pub fn trials() -> Vec<Trial> {
    vec![
        trial("canvas_from_its_zip_to_its_import", canvas),
        trial("late_penalties_and_overrides_reach_the_grade_book", adjusted),
        trial("moodle_from_its_zip_to_its_worksheet", moodle),
        trial("gradescope_from_its_zip_to_a_row_for_each_member_of_a_group", gradescope),
        trial("github_classroom_from_its_clones_to_user_names", github_classroom),
        trial("classroom_50_from_its_clones_to_user_names", classroom50),
        trial("packaging_is_told_on_the_terminal_in_the_csv_and_on_the_pages", packaging),
        trial("a_missing_layer_is_named_on_the_terminal_in_the_csv_and_on_the_pages", missing_layer),
        trial("code_that_is_moved_to_a_module_is_compared_and_graded_again_when_it_changes", modules),
    ]
}

pub fn zip(files: &[(&str, &[u8])]) -> Vec<u8> {
    let mut writer = zip::ZipWriter::new(Cursor::new(Vec::new()));
    for (name, bytes) in files {
        writer.start_file(*name, zip::write::SimpleFileOptions::default()).unwrap();
        writer.write_all(bytes).unwrap();
    }
    writer.finish().unwrap().into_inner()
}

fn tar_gz(name: &str, bytes: &[u8]) -> Vec<u8> {
    let mut builder = tar::Builder::new(flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast()));
    let mut header = tar::Header::new_gnu();
    header.set_size(bytes.len() as u64);
    builder.append_data(&mut header, name, bytes).unwrap();
    builder.into_inner().unwrap().finish().unwrap()
}

pub fn classroom(files: &[(&str, &[u8])]) -> Classroom {
    let classroom = Classroom::new(0);
    classroom.write("homework-3.toml", HOMEWORK);
    for (path, bytes) in files {
        classroom.write(path, "");
        fs::write(classroom.path(path), bytes).unwrap();
    }
    classroom
}

/// What an instructor writes into `overrides.toml` so that late work from Gradescope gets its penalty.
pub const ALL_EXTENSIONS_LISTED: &str = "\n[class]\nextensions_are_listed = true\n";

pub fn run(classroom: &Classroom, line: &str) -> Ran {
    let ran =
        Ran::from(classroom.command(&format!("{line} --out results")).env(AS_COMMAND, NO_COMPILER).output().unwrap());
    assert_eq!(ran.status, Some(0), "{}", ran.stderr);
    ran
}

/// Types the first command of a platform's section. Gives what is said, and the lines of the grade book.
fn follow(classroom: &Classroom, platform: &str) -> (String, Vec<String>) {
    let text = GUIDE.split("\n## ").find(|section| section.lines().next() == Some(platform)).expect("the guide has it");
    let line = text.lines().find_map(|line| line.strip_prefix("cargo xtask grade ")).expect("it has a command");
    let said = run(classroom, line).stderr;
    let book = read(classroom, "grades.csv");
    (said, book.strip_prefix('\u{feff}').expect("it has a byte order mark").lines().map(str::to_owned).collect())
}

pub fn read(classroom: &Classroom, path: &str) -> String {
    fs::read_to_string(classroom.path(path)).unwrap()
}

#[track_caller]
pub fn says(text: &str, all: &[&str]) {
    all.iter().for_each(|words| assert!(text.contains(words), "`{words}` is not in:\n{text}"));
}

fn canvas() {
    let export = zip(&[
        ("leeann_123_455_raft.rs", WRONG),
        ("leeann_LATE_123_456_raft-1.rs", RIGHT),
        ("müllerzoë_124_460_ann.tar-1.gz", &tar_gz("src/raft.rs", RIGHT)),
        ("ngben_125_461_raft.rs", WRONG),
        ("ngben_125_462_report.pdf", b"%PDF"),
        ("oyelaradayo_126_link.html", b"<a>"),
    ]);
    let (said, book) = follow(&classroom(&[("submissions.zip", &export)]), "Canvas");
    let header = "Student,ID,SIS User ID,SIS Login ID,Section,Homework 3";
    assert_eq!(book, [header, "leeann,123,,,,40", "müllerzoë,124,,,,40", "ngben,125,,,,0"]);
    // The guide shows what is said.
    let shown = GUIDE.split("```text\n").nth(1).and_then(|rest| rest.split("```").next()).expect("it has an example");
    says(&said, &[shown, "oyelaradayo has no score in the grade book"]);
}

fn adjusted() {
    let export = zip(&[("leeann_LATE_123_456_raft.rs", RIGHT), ("oyelaradayo_126_link.html", b"<a>")]);
    let classroom = classroom(&[("submissions.zip", &export)]);
    classroom.write("homework-3.toml", format!("{HOMEWORK}[late]\npercent_per_day = 10\nmax_percent = 10\n"));
    let entry = "[[override]]\nstudent = \"oyelaradayo\"\nexercise = \"raft\"\npoints = 30\nreason = \"Read online.\"";
    classroom.write("results/overrides.toml", entry);
    let (said, book) = follow(&classroom, "Canvas");
    assert_eq!(book[1..], ["leeann,123,,,,36", "oyelaradayo,126,,,,30"], "{said}");
}

fn moodle() {
    let export = zip(&[
        ("Cid Lee_1234567_assignsubmission_file/raft.rs", RIGHT),
        ("Zoe\u{308} Ng_1234568_assignsubmission_file/work.zip", &zip(&[("raft.rs", WRONG)])),
        ("Zoe\u{308} Ng_1234568_assignsubmission_onlinetext/onlinetext.html", b"<p>"),
    ]);
    let rows = |cid: &str, zoe: &str| {
        [
            "Identifier,Full name,Email address,Status,Grade,Maximum grade,Grade can be changed,Last modified (grade)"
                .into(),
            format!("Participant 1234567,Cid Lee,cid@example.org,Submitted for grading,{cid},40.00,Yes,-"),
            format!("Participant 1234568,Zo\u{eb} Ng,zoe@example.org,Submitted for grading,{zoe},40.00,Yes,-"),
            "Participant 1234569,Dee Park,dee@example.org,No submission,,40.00,Yes,-".to_owned(),
        ]
    };
    let worksheet = format!("\u{feff}{}\n", rows("", "").join("\n"));
    let classroom = classroom(&[("submissions.zip", &export), ("worksheet.csv", worksheet.as_bytes())]);
    let (said, book) = follow(&classroom, "Moodle");
    let undated = |row: &String| row.rsplit_once(',').expect("it has cells").0.to_owned();
    assert_eq!(book.iter().map(undated).collect::<Vec<_>>(), rows("40", "0").each_ref().map(undated));
    says(&said, &["an export of Moodle", "Zo\u{eb} Ng, id 1234568: work.zip/raft.rs"]);
    run(&classroom, "submissions.zip --assignment homework-3.toml --resume --gradebook own.csv");
    says(
        &read(&classroom, "own.csv"),
        &["Identifier,Full name,Grade,Last modified (grade)\r\nParticipant 1234567,Cid Lee,40,-\r\n"],
    );
}

fn gradescope() {
    let metadata = "---
submission_301:
  :submitters:
  - :name: Ann Lee
    :sid: '0042'
    :email: ann@example.org
  - :name: Ben Ng
    :sid:
    :email: ben@example.org
  :created_at: 2026-11-22 10:11:12.345678000 Z
  :score: 0.0
  :results:
    output: |
      :submitters: none
  :history:
  - :submitters:
    - :name: Ann Lee
    :created_at: 2026-11-21 09:00:00.000000000 Z
";
    let export = zip(&[
        ("assignment_77_export/submission_metadata.yml", metadata.as_bytes()),
        ("assignment_77_export/submission_301/raft.rs", RIGHT),
    ]);
    let (said, book) = follow(&classroom(&[("submissions.zip", &export)]), "Gradescope");
    let header = "Name,SID,Email,Total Score,Max Points";
    assert_eq!(book, [header, "Ann Lee,0042,ann@example.org,40,40", "Ben Ng,,ben@example.org,40,40"]);
    says(&said, &["Ann Lee & Ben Ng, id 0042, 2026-11-22T10:11:12Z: raft.rs", "imports no scores"]);
}

/// A classroom with clones of the course, each with its own `raft.rs` and the course's.
fn clones(prefix: &str, users: &[(&str, &[u8])]) -> Classroom {
    let classroom = classroom(&[]);
    for (user, code) in users {
        classroom.write(format!("{prefix}{user}/.git/HEAD"), "");
        classroom
            .write(format!("{prefix}{user}/exercises/ch07-consensus/src/raft.rs"), std::str::from_utf8(code).unwrap());
        classroom.write(format!("{prefix}{user}/solutions/ch07-consensus/src/raft.rs"), "fn right() {}");
    }
    classroom
}

fn github_classroom() {
    let classroom = clones("homework-3-submissions/homework-3-", &[("ann-lee", RIGHT), ("ann-ng", WRONG)]);
    let (said, book) = follow(&classroom, "GitHub");
    assert_eq!(book, ["github_username,points_awarded,points_available", "ann-lee,40,40", "ann-ng,0,40"]);
    says(&said, &["an export of GitHub Classroom", "ann-lee: exercises/ch07-consensus/src/raft.rs\n  ann-ng"]);
}

fn classroom50() {
    let classroom = clones("submissions/cs244-homework-3-", &[("ann-lee", RIGHT), ("lee", WRONG)]);
    classroom.write(
        "submissions/scores.csv",
        "username,first_name,last_name,email,section,score,max_score,datetime,submission_tag,submitted_by,review_url,late,override\n\
         Ann-Lee,Ann,Lee,ann@example.org,A,0,0,2026-11-23T08:00:00Z,submit/2,Ann-Lee,,true,\n\
         Ann-Lee,Ann,Lee,ann@example.org,A,0,0,2026-11-21T08:00:00Z,submit/1,Ann-Lee,,false,\n\
         lee,Cid,Lee,cid@example.org,A,,,,,,,,\n",
    );
    let (said, book) = follow(&classroom, "Classroom 50");
    assert_eq!(book, ["username,email,score,max_score", "ann-lee,ann@example.org,40,40", "lee,cid@example.org,0,40"]);
    says(&said, &["an export of Classroom 50", "ann-lee, 2026-11-23T08:00:00Z, late: exercises/"]);
}

fn packaging() {
    let classroom = classroom(&[
        ("class/ann/raft_final.rs", RIGHT),
        ("class/ben.zip", b"PK\x03\x04"),
        ("class/cid/raft.rs", RIGHT),
        ("class/cid/paxos.rs", b"\xff\0"),
        ("class/raft.rs", RIGHT),
    ]);
    classroom.write("homework-3.toml", format!("{HOMEWORK}[[exercise]]\nid = \"paxos\"\npoints = 10\n"));
    classroom.write(
        "results/overrides.toml",
        "[[override]]\nstudent = 'cid'\nexercise = 'paxos'\npoints = 0\nreason = 'Never sent again.'",
    );
    let ran = run(&classroom, "class --assignment homework-3.toml --csv scores.csv --html pages");
    let taken = "raft_final.rs is graded as raft.rs.";
    let torn = "be read, and seems to be damaged";
    let no_text = "paxos.rs is not UTF-8";
    says(&ran.stderr, &[taken, torn, no_text]);
    says(&ran.stdout, &["ben is not graded: The archive"]);
    let rows =
        [&format!("ann,40,50,isolated,0,40,{taken}"), "ben,,,not_graded,,,", "cid,40,50,isolated,0,40,", torn, no_text];
    says(&read(&classroom, "scores.csv"), &rows);
    says(&read(&classroom, "pages/index.html"), &[torn]);
    says(&read(&classroom, "pages/students/ann.html"), &[taken]);
    says(&read(&classroom, "pages/students/cid.html"), &[no_text]);
    // On Gradescope the student reads the reason, and hands in again.
    classroom.write("results/overrides.toml", "");
    run(&classroom, "--one class/ben.zip --assignment homework-3.toml --gradescope results.json");
    says(&read(&classroom, "results.json"), &[torn]);
}

fn missing_layer() {
    let classroom = classroom(&[("class/ann/coherent_store.rs", RIGHT), ("class/ben/raft_snapshot.rs", RIGHT)]);
    classroom.write("hw.toml", "[[exercise]]\nid = 'own_kv'\n[[exercise]]\nid = 'own_store'\n");
    let said = run(&classroom, "class --assignment hw.toml --csv marks.csv --html pages").stderr;
    for text in [said, read(&classroom, "marks.csv"), read(&classroom, "pages/index.html")] {
        let own_store = "own_store needs raft_snapshot.rs, which is missing";
        says(&text, &[own_store, "own_kv needs replicated_kv.rs, which is missing"]);
    }
}

fn modules() {
    let code = include_bytes!("../../../../../harness/ch02/src/lamport_clock/specimens/variants/foreign.rs");
    let classroom =
        classroom(&[("class/ann/raft.rs", code), ("class/ben/raft.rs", b"mod all;"), ("class/ben/raft/all.rs", code)]);
    says(&run(&classroom, "class --assignment homework-3.toml --similar").stdout, &["ann and ben: raft"]);
    classroom.write("class/ben/raft/all.rs", "fn other() {}");
    says(
        &run(&classroom, "class --assignment homework-3.toml --resume").stderr,
        &["1 more were for files that have changed"],
    );
}

/// The course's own backend, with a grader that only reads.
pub struct NoCompiler(ThisCourse);

impl NoCompiler {
    pub fn new() -> NoCompiler {
        let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../..");
        let course = Course::load(&root).expect("the course can be read");
        NoCompiler(ThisCourse(Context { root, course, paint: Paint::plain() }))
    }
}

impl Backend for NoCompiler {
    fn list(&self, args: &GradeArgs) -> Result<Class, Failure> {
        self.0.list(args)
    }

    fn prepare(&self, _: &GradeArgs, _: &Class) -> Result<PreparedGrader, Failure> {
        Ok(PreparedGrader { grader: Box::new(Reader(self.0.0.course.clone())), course: String::new(), jailed: true })
    }

    fn self_test(&self, _: &class::cli::PrepareArgs) -> Result<(), Failure> {
        Ok(())
    }

    fn plan(&self, assignment: &Path) -> Result<(Plan, String), Failure> {
        self.0.plan(assignment)
    }

    fn report(&self, plan: &Plan, class: &[CompleteSubmission]) -> Result<ClassReport, Failure> {
        self.0.report(plan, class)
    }

    fn publish(&self, published: ReportData<'_>, outputs: &Outputs) -> Result<(), Failure> {
        self.0.publish(published, outputs)
    }

    fn oral(&self, _: &GradeArgs, _: &[class::work::Submission], _: &Path) -> Result<class::exit::Exit, Failure> {
        Err(Failure::new("An oral check needs a compiler."))
    }

    fn autograder(&self, args: &AutograderArgs) -> Result<(), Failure> {
        self.0.autograder(args)
    }
}

struct Reader(Course);

impl Grader for Reader {
    fn grade(&self, _: &str, id: &str, source: &Source) -> Result<Verdict, GradingError> {
        let (_, exercise) = self.0.exercise(id).expect("it was set");
        let (status, check, notes) = match source {
            Source::Text(code) if code.text.as_bytes() == RIGHT => (ExerciseStatus::Passed, CheckStatus::Holds, None),
            Source::Text(_) => (ExerciseStatus::Failed, CheckStatus::Violated, None),
            Source::Missing => (ExerciseStatus::NotStarted, CheckStatus::NotImplemented, None),
            Source::Refused(why) => {
                (ExerciseStatus::NotStarted, CheckStatus::NotImplemented, Some(format!("{NOT_GRADED}{why}")))
            }
        };
        let result = ExerciseResult {
            id: id.to_owned(),
            title: exercise.title.clone(),
            status,
            points: Points::default(),
            checks: exercise.checks.iter().map(|one| CheckResult::new(&one.name, check, "")).collect(),
            stages: Vec::new(),
            compiler: String::new(),
            is_unreadable: false,
            notes: Vec::from_iter(notes.map(Into::into)),
        };
        Ok(Verdict::new(Trust::Isolated, vec![result]))
    }
}
