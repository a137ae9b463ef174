//! Fakes: a submission is a folder of files, and what is in a file says what becomes of grading it.

use std::env;
use std::fs::{self, File};
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::thread;
use std::time::Duration;

use class::assignment::late::LateRule;
use class::assignment::{Plan, PlannedExercise};
use class::backend::{Backend, Class, ListedSubmission, PreparedGrader, ReportData};
use class::cli::{AutograderArgs, GradeArgs, Outputs, PrepareArgs};
use class::digest::Digest;
use class::model::{ClassReport, Graded, Mark, Trust, WeightedCheck};
use class::work::{Answer, Code, CompleteSubmission, Grader, GradingError, Note, Source, Submission, Verdict};
use report::{ChapterResult, CheckResult, CheckStatus, ExerciseResult, ExerciseStatus, Points};
use system::Failure;
use system::interrupt::Guarded;

/// The exercises that count.
pub const EXERCISES: [&str; 3] = ["first", "second", "third"];

/// Names the course's version.
pub const COURSE: &str = "FAULTLINES_TEST_COURSE";

/// Names a file to which a line is written for whatever is graded.
pub const LOG: &str = "FAULTLINES_TEST_LOG";

/// How long grading takes at most, in milliseconds.
pub const SLOW_MS: &str = "FAULTLINES_TEST_SLOW_MS";

/// Everything that the command needs, without a compiler.
pub struct Fakes;

impl Backend for Fakes {
    fn list(&self, args: &GradeArgs) -> Result<Class, Failure> {
        let folders = fs::read_dir(&args.submissions).expect("the tests' folder can be read").flatten();
        let submissions = folders.map(|entry| listed(entry.path())).collect();
        let (plan, assignment) =
            args.assignment.as_ref().map_or(Ok((plan(None), String::new())), |file| self.plan(file))?;
        Ok(Class {
            name: "homework".to_owned(),
            submissions,
            exercises: EXERCISES.map(str::to_owned).to_vec(),
            plan,
            assignment,
            notes: Vec::new(),
        })
    }

    fn prepare(&self, args: &GradeArgs, _class: &Class) -> Result<PreparedGrader, Failure> {
        let course = env::var(COURSE).unwrap_or_default();
        Ok(PreparedGrader { grader: Box::new(Fake), course, jailed: !args.allow_unsandboxed })
    }

    fn self_test(&self, args: &PrepareArgs) -> Result<(), Failure> {
        println!("tried out, {}", args.allow_unsandboxed);
        Ok(())
    }

    /// `late 10` is a penalty of 10 % a day; any other text stands for hidden seeds.
    fn plan(&self, assignment: &Path) -> Result<(Plan, String), Failure> {
        let text = fs::read_to_string(assignment).expect("the tests' file can be read");
        Ok(match text.strip_prefix("late ") {
            Some(percent) => (plan(percent.parse().ok()), String::new()),
            None => (plan(None), text),
        })
    }

    fn report(&self, plan: &Plan, class: &[CompleteSubmission]) -> Result<ClassReport, Failure> {
        Ok(ClassReport::new(plan.title.clone(), class.iter().map(graded).collect()))
    }

    fn publish(&self, published: ReportData<'_>, outputs: &Outputs) -> Result<(), Failure> {
        let names = published.report.submissions.iter().map(|one| format!("{},{}\n", one.name, one.score));
        let table: String = names.collect();
        if outputs.json {
            println!("{}", serde_json::to_string(published.report).expect("a report has only string keys"));
        } else {
            print!("{table}");
        }
        if let Some(file) = &outputs.csv {
            fs::write(file, table).expect("the tests' folder is writable");
        }
        if outputs.similar {
            let parts = published.class.iter().flat_map(|whole| &whole.parts);
            parts.for_each(|part| println!("{} {} {:?}", part.submission, part.exercise, part.source));
        }
        Ok(())
    }

    fn oral(&self, _: &GradeArgs, _: &[Submission], _: &Path) -> Result<class::exit::Exit, Failure> {
        Err(Failure::new("An oral check needs a compiler."))
    }

    fn autograder(&self, args: &AutograderArgs) -> Result<(), Failure> {
        println!("autograder in {}", args.folder.display());
        Ok(())
    }
}

fn plan(percent_per_day: Option<f64>) -> Plan {
    Plan {
        title: Some("Homework".to_owned()),
        exercises: EXERCISES
            .map(|id| PlannedExercise { id: id.to_owned(), points: 10.0, ..PlannedExercise::default() })
            .into(),
        late: percent_per_day.map(|percent_per_day| LateRule {
            due: None,
            percent_per_day,
            max_percent: 100.0,
            ..LateRule::default()
        }),
        ..Plan::default()
    }
}

fn mark(result: &ExerciseResult) -> Mark {
    let check = |points, holds| WeightedCheck { name: "a_promise", points, holds };
    Mark::new(&result.id, 10.0, &[check(result.points.earned, true), check(10 - result.points.earned, false)])
}

fn listed(folder: PathBuf) -> ListedSubmission {
    let name = folder.file_name().expect("it is in a folder").to_string_lossy().into_owned();
    ListedSubmission { name: name.clone(), read: Box::new(move || read(&folder, &name)) }
}

fn read(folder: &Path, name: &str) -> Submission {
    let answer = |exercise: &&str| {
        let text = fs::read_to_string(folder.join(format!("{exercise}.rs")));
        let source = text.map_or(Source::Missing, Source::text);
        Answer { exercise: (*exercise).to_owned(), path: None, source }
    };
    let notes = vec![Note::Other(format!("read from a folder called {name}"))];
    Submission { name: name.to_owned(), origin: None, answers: EXERCISES.iter().map(answer).collect(), notes }
}

fn graded(whole: &CompleteSubmission) -> Graded {
    let results = whole.parts.iter().flat_map(|part| part.verdict.results.clone());
    let chapter =
        ChapterResult { id: "ch01".to_owned(), title: "One".to_owned(), passed: false, exercises: results.collect() };
    let earned: u32 = chapter.exercises.iter().map(|exercise| exercise.points.earned).sum();
    Graded {
        name: whole.name.clone(),
        origin: whole.origin.clone(),
        score: f64::from(earned),
        max_score: 30.0,
        trust: whole.parts.iter().map(|part| part.verdict.trust).max().unwrap_or(Trust::Isolated),
        marks: chapter.exercises.iter().map(mark).collect(),
        chapters: vec![chapter],
        hidden: Vec::new(),
        notes: whole.notes.iter().map(Note::to_string).collect(),
        ungraded_exercises: Vec::new(),
        doubts: Vec::new(),
    }
}

struct Fake;

impl Grader for Fake {
    fn grade(&self, submission: &str, exercise: &str, source: &Source) -> Result<Verdict, GradingError> {
        log(&format!("{submission} {exercise}"));
        let Source::Text(Code { text, .. }) = source else { return Ok(verdict(exercise, 0)) };
        let chance = number(&format!("{submission} {exercise} {text}"));
        let slow_ms: u64 = env::var(SLOW_MS).map_or(0, |text| text.parse().expect("tests give a number"));
        thread::sleep(Duration::from_micros(chance % (slow_ms * 1000 + 1)));
        match text.split_whitespace().collect::<Vec<_>>()[..] {
            ["trouble", "while", file] if fs::exists(file).expect("the tests' folder can be read") => {
                Err(GradingError::Local("the judge is not at home".to_owned()))
            }
            ["trouble", "slow", "while", file] if fs::exists(file).expect("the tests' folder can be read") => {
                Ok(Verdict { out_of_time: true, ..verdict(exercise, 0) })
            }
            ["trouble", ..] => Ok(verdict(exercise, 10)),
            ["hang", "without", pids] if !Path::new(pids).exists() => Ok(hang(exercise, pids)),
            // Most are right; those that are not are kept a moment later than they come.
            _ if !chance.is_multiple_of(4) => Ok(verdict(exercise, 10)),
            _ => Ok(verdict(exercise, u32::try_from(chance % 11).expect("it is small"))),
        }
    }
}

/// Starts a program with a descendant, and takes the program's end for a failure, as a real grader does.
fn hang(exercise: &str, pids: &str) -> Verdict {
    let script = format!("sleep 100 & echo $$ $! > {pids}.new; mv {pids}.new {pids}; wait");
    let mut command = Command::new("/bin/sh");
    command.args(["-c", &script]).stdin(Stdio::null());
    let child = Guarded::spawn_grader(&mut command).expect("there is a shell");
    child.wait(Duration::from_secs(100)).expect("it is our child");
    // Dropping it would wait for the thread that is ending all children; not every grader is held back in that way.
    std::mem::forget(child);
    verdict(exercise, 0)
}

fn verdict(exercise: &str, earned: u32) -> Verdict {
    let passed = earned == 10;
    let check = if passed { CheckStatus::Holds } else { CheckStatus::Violated };
    let result = ExerciseResult {
        id: exercise.to_owned(),
        title: exercise.to_uppercase(),
        status: if passed { ExerciseStatus::Passed } else { ExerciseStatus::Failed },
        points: Points { earned, possible: 10 },
        checks: vec![CheckResult::new("a_promise", check, format!("{earned} of 10"))],
        stages: Vec::new(),
        compiler: String::new(),
        is_unreadable: false,
        notes: Vec::new(),
    };
    Verdict::new(Trust::Isolated, vec![result])
}

/// A number for a text, on every machine that one.
fn number(text: &str) -> u64 {
    let mut digest = Digest::new("test");
    digest.add(text.as_bytes());
    u64::from_str_radix(&digest.finish()[..12], 16).expect("a fingerprint is hexadecimal")
}

fn log(line: &str) {
    if let Some(path) = env::var_os(LOG) {
        let mut file = File::options().append(true).create(true).open(path).expect("the tests' folder is writable");
        file.write_all(format!("{line}\n").as_bytes()).expect("the tests' folder is writable");
    }
}
