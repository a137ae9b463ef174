//! The checks as ordinary tests, for `cargo test`.
//!
//! A check runs the learner's code thousands of times, and the test runner captures nothing. So the prints of those
//! runs are dropped. A run that fails is played once more, and its prints are shown below its story.
//!
//! A check that meets a `todo!()` is ignored. But a runner such as nextest starts a process for each test, and takes
//! exit status 0 for a pass. So the list of tests marks those of an untouched stub as ignored, and a test that is run
//! alone fails at a `todo!()`.

use std::cell::RefCell;
use std::collections::VecDeque;
use std::hint::black_box;
use std::io::{self, Write};
use std::process::ExitCode;
use std::str::FromStr;
use std::sync::Arc;

use exercise::{BoundPromise, CheckTask, Exercise, Named};
use explore::{Options, RunProgress, Token};
use libtest_mimic::{Arguments, Completion, Failed, Trial};
use report::{CheckResult, CheckStatus};
use runtime::remote;
use sim::inspect;
use tell::stories::Stories;
use tell::{CheckReport, Medium};

use crate::{built, catch_worker_gone, source};

/// How many lines are shown of the beginning of a run's prints, and as many of the end.
const SHOWN_LINES: usize = 20;

/// How much of a line is shown, in bytes.
const LINE_BYTES: usize = 200;

thread_local! {
    /// The prints of the reported run so far.
    static PRINTED: RefCell<Printed> = RefCell::default();
}

/// How the tests were asked for.
#[derive(Clone, Copy)]
struct Mode {
    prints_all: bool,
    /// Whether a test is named exactly, so that the exit status may be taken for its result.
    runs_alone: bool,
}

/// Runs the tests that the command line asks for.
pub(super) fn run(exercises: Vec<Named>, isolated: &[Named]) -> ExitCode {
    let mut arguments = Arguments::from_args();
    // Checks watch the whole process (panics, memory), so they run one at a time.
    arguments.test_threads = Some(1);
    if let Some(flaw) = built::problem() {
        eprintln!("note: verdicts may differ from those of `cargo xtask check`: {flaw}.");
    }
    let mode = Mode { prints_all: arguments.nocapture, runs_alone: arguments.exact };
    let mut trials = Vec::new();
    // Once a process has started workers, it runs all code in them. So the tests that need workers come last.
    let mut last_trials = Vec::new();
    for (name, make) in exercises {
        let exercise = Arc::new(make());
        // With `--ignored`, a test without the mark would be filtered out, and an empty run exits with 0.
        let is_ignored = (arguments.list || arguments.ignored) && source::is_untouched(&exercise);
        let code = source::code(&exercise);
        let has_hand_written_hash = scan::has_hand_written_hash(&code);
        let isolate = isolated.iter().find(|it| it.0 == name && scan::has_changing_static(&code)).map(|it| it.1);
        for (index, check) in exercise.checks.iter().enumerate() {
            let exercise = exercise.clone();
            let trial = Trial::ignorable_test(format!("{name}::{}", check.name), move || {
                sim::digest::set_hash_is_hand_written(has_hand_written_hash);
                let exercise = isolate.map_or(exercise, |make| Arc::new(make()));
                test(&exercise, &exercise.checks[index], mode)
            });
            if isolate.is_some() { &mut last_trials } else { &mut trials }.push(trial.with_ignored_flag(is_ignored));
        }
    }
    trials.extend(last_trials);
    libtest_mimic::run(&arguments, trials).exit_code()
}

fn test(exercise: &Exercise, check: &BoundPromise, mode: Mode) -> Result<Completion, Failed> {
    remote::keep_prints(mode.prints_all);
    let mut pass_prints_on = |_| drop(io::stdout().write_all(&remote::take_prints()));
    let task = CheckTask::Examine(Options::default());
    let run = || CheckReport { result: check.run(exercise, &task, &mut pass_prints_on), note: None };
    let examine = || catch_worker_gone(check, run);
    let result = if mode.prints_all { examine() } else { inspect::redirected(|_| {}, examine) }?.result;
    match result.status {
        CheckStatus::Holds => Ok(Completion::Completed),
        CheckStatus::NotImplemented if mode.runs_alone => Err(format!("not written yet: {}", result.message).into()),
        CheckStatus::NotImplemented => Ok(Completion::ignored_with("not written yet")),
        _ => {
            let (result, printed) = shortest_story(exercise, result, Medium::default());
            Err(tell::as_plain_text(&result, &printed).into())
        }
    }
}

/// Carries out a task in a plain `#[test]`, and keeps the page of a failure.
///
/// # Errors
///
/// The story, unless the check holds.
#[doc(hidden)]
pub fn in_test(
    exercise: &Exercise,
    check: &BoundPromise,
    task: &CheckTask,
    stories: &Stories,
) -> Result<CheckResult, String> {
    let medium = Medium { stories: Some(stories), width: Some(report::DRAWING_WIDTH) };
    let CheckReport { result, note } =
        inspect::redirected(|_| {}, || check.run_and_report(exercise, task, medium, &mut |_| {}));
    if result.holds() {
        return Ok(result);
    }
    let (result, printed) = shortest_story(exercise, result, medium);
    let story = tell::with_replay_command(&result, &printed, &stories.replay_command, exercise.is_project());
    let note = note.map_or_else(String::new, |note| format!("note: {note}\n"));
    let promise = match result.status {
        CheckStatus::Panicked => tell::RUNS_TO_THE_END,
        CheckStatus::Undecided if exercise.is_project() && result.counterexample.is_some() => {
            tell::nondeterminism::TITLE
        }
        _ => result.promise(),
    };
    Err(format!("{}\n{story}{note}", exercise.titles.of(promise)))
}

/// A failure with the story of its short run if it has one, and the prints of the run that is told.
fn shortest_story(exercise: &Exercise, result: CheckResult, medium: Medium) -> (CheckResult, String) {
    match with_prints(|on_progress| exercise.with_short_story(&result, medium, on_progress)) {
        (Some(short), printed) => (short, printed),
        (None, _) => {
            let printed = printed_in(exercise, &result).unwrap_or_default();
            (result, printed)
        }
    }
}

/// Plays the run of a failure once more, and returns its prints. `None` if there is no such run, or if it ends in
/// another way this time.
fn printed_in(exercise: &Exercise, result: &CheckResult) -> Option<String> {
    let token = Token::from_str(result.replay.as_ref()?).expect("the token was made here");
    // The run may have been drawn for another promise than the one that it counts for.
    let check = exercise.check(&token.check).expect("a token names a check of its exercise");
    // In an inspected run, each line of a node begins with the node and the time.
    let (again, printed) =
        with_prints(|on_progress| inspect::during(|| check.run(exercise, &CheckTask::Replay(token), on_progress)));
    (again.status == result.status).then_some(printed)
}

/// The result of `work`, and the prints of the run that it reports.
fn with_prints<T>(work: impl FnOnce(&mut dyn FnMut(RunProgress)) -> T) -> (T, String) {
    let mut on_progress = |step| {
        if step == RunProgress::Story {
            remote::keep_prints(true);
            drop(remote::take_prints());
            reported_run_begins();
        }
    };
    let keep = |piece: &str| PRINTED.with_borrow_mut(|printed| printed.add(piece));
    let result = inspect::redirected(keep, || work(&mut on_progress));
    keep(&String::from_utf8_lossy(&remote::take_prints()));
    (result, PRINTED.take().finish())
}

/// A debugger stops here to skip all other runs, so `docs/troubleshooting.md` names this function.
#[inline(never)]
fn reported_run_begins() {
    drop(black_box(PRINTED.take()));
}

/// The first and the last lines of what a run prints.
#[derive(Default)]
struct Printed {
    first: Vec<String>,
    left_out: u64,
    last: VecDeque<String>,
    /// The line that has not ended yet.
    line: String,
}

impl Printed {
    fn add(&mut self, piece: &str) {
        for character in piece.chars() {
            match character {
                '\n' => self.end_line(),
                _ if self.line.len() < LINE_BYTES => self.line.push(character),
                _ if !self.line.ends_with('…') => self.line.push('…'),
                _ => {}
            }
        }
    }

    fn end_line(&mut self) {
        let line = std::mem::take(&mut self.line);
        if self.first.len() < SHOWN_LINES {
            return self.first.push(line);
        }
        self.last.push_back(line);
        if self.last.len() > SHOWN_LINES {
            self.last.pop_front();
            self.left_out += 1;
        }
    }

    /// The lines, indented.
    fn finish(mut self) -> String {
        if !self.line.is_empty() {
            self.end_line();
        }
        let gap =
            (self.left_out > 0).then(|| format!("… {} more; `-- --nocapture` shows all runs whole", self.left_out));
        self.first.into_iter().chain(gap).chain(self.last).map(|line| format!("  {line}\n")).collect()
    }
}
