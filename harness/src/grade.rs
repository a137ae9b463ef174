//! The `main` of every chapter's test target.
//!
//! Started by `cargo test`, it shows the checks as ordinary tests. Started by `cargo xtask`, which sets a nonce in the
//! environment, it reports frames instead. The watcher then holds its standard input open. When that is closed, the
//! process ends, whatever the learner's code is doing. Started with `--figure ID`, it draws what that exercise measures
//! (`cargo test -q -p ch01-exercises --test grade -- --figure scale_out`).
//!
//! The *watcher* is the `cargo xtask` process that supervises this one, and a *frame* is a message to it on the
//! standard output.
//!
//! A *check* is a named group of runs that earns points. A *token* is a short text that names a run, so that it can be
//! replayed. A *story* is the report of a failure, with its faults and a space-time diagram. A *play* is a run that a
//! person steers with *moves*, such as crashing a node. A *worker* is a sandboxed process that runs a submission.

mod as_tests;

use std::io::{Read, Write};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::process::ExitCode;
use std::str::FromStr;
use std::sync::Barrier;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use explore::{Options, RunProgress, Token};
use report::frame::{Frame, NONCE_ENV, OptionalFrame};
use report::play::{PLAY, RANDOM_PLAYS};
use report::probe::FIRST_DIFFERENCE;
use report::{CheckResult, CheckStatus};

pub use crate::exercise::Named;
use crate::exercise::first_difference::{self, ShownStory};
use crate::exercise::{BoundPromise, CheckTask, Exercise};
use crate::panics::{self, WorkerGone};
use crate::play::KeptPlays;
use crate::remote;
use crate::stories::Stories;
use crate::tell::{CheckReport, Medium};
use crate::{audit, built, figure, memory, play, simulation};

/// The stack size of the thread that runs the checks. It is fixed so that an endless recursion ends at the same depth
/// everywhere.
pub const STACK_BYTES: usize = 8 * 1024 * 1024;

/// How often a check that takes long says that it is alive.
const ALIVE_EVERY: Duration = Duration::from_millis(50);

/// A run that has sent no frame for this long sends a heartbeat. Most runs are over long before.
const HEARTBEAT_EVERY: Duration = Duration::from_millis(200);

/// Whether a frame was sent since [`send_heartbeats`] last checked.
static HAS_REPORTED: AtomicBool = AtomicBool::new(false);

/// Grades what the command line asks for.
pub fn main(exercises: Vec<Named>) -> ExitCode {
    if std::env::var_os(NONCE_ENV).is_some() {
        return supervised(exercises);
    }
    panics::watch_all_threads();
    match figure_asked_for() {
        Some(name) => figure::print(&exercises, &name),
        None => as_tests::run(exercises),
    }
}

/// The `main` of a program that only `cargo xtask` starts. The test runner of [`main`] would be a quarter of what is
/// linked after each save.
pub fn supervised(exercises: Vec<Named>) -> ExitCode {
    let Ok(nonce) = std::env::var(NONCE_ENV) else {
        eprintln!("This program was built by `cargo xtask` for its own use. `cargo test` builds one that runs alone.");
        return ExitCode::from(2);
    };
    with_frames(exercises, nonce, std::env::args().skip(1))
}

/// The argument after `--figure`, if that flag is given.
fn figure_asked_for() -> Option<String> {
    let mut args = std::env::args().skip_while(|arg| arg != "--figure");
    args.next().map(|_| args.next().unwrap_or_default())
}

/// The parsed command line from the watcher.
#[derive(Default)]
struct Request {
    exercises: Vec<String>,
    checks: Vec<String>,
    options: Options,
    replay: Option<Token>,
    stories: Option<Stories>,
    /// How many columns a terminal has for drawings.
    width: Option<usize>,
    /// Correct solutions of the exercise. They must not fail in a schedule in which other code fails.
    witnesses: Vec<String>,
    /// The name under which the figure of the exercise is requested, as if it were a check.
    figure: Option<String>,
    /// The learner's types, if the run that is replayed is also wanted as the source of a test.
    as_test: Option<String>,
    /// Moves to play, in addition to the checks.
    play: Option<report::play::Request>,
    /// How many plays of random moves to make, in addition to the checks.
    random_plays: u64,
    /// Whether to report what each scenario finds by itself, instead of a verdict.
    probes: bool,
    /// Whether to check each story for flaws, such as a fault that is listed but not drawn.
    audits: bool,
    /// Whether to report what each search has left out.
    reports_coverage: bool,
    /// The token of a failure whose run is to be compared with that of `origin`, instead of a check.
    compare: Option<Token>,
    /// The name of the correct solution from which the code under test, a mutant, was made by adding a bug.
    origin: String,
    /// How many lines of that failure's diagram were shown.
    diagram_lines: usize,
    /// The plays that the learner has saved as regression tests.
    kept: KeptPlays,
}

impl Request {
    /// Only `cargo xtask` writes these arguments, so a mistake here is a bug of ours.
    fn from_args(mut args: impl Iterator<Item = String>) -> Self {
        let mut request = Request::default();
        while let Some(flag) = args.next() {
            match flag.as_str() {
                "--deep" => request.options.deep = true,
                "--probe" => request.probes = true,
                "--audit" => request.audits = true,
                "--coverage" => request.reports_coverage = true,
                "--drawn" => request.options.drawn = true,
                _ => request.set_flag(&flag, args.next().unwrap_or_else(|| panic!("{flag} has a value"))),
            }
        }
        request
    }

    fn set_flag(&mut self, flag: &str, value: String) {
        match flag {
            "--exercise" => self.exercises.push(value),
            "--check" => self.checks.push(value),
            "--seed" => self.options.seed = value.parse().expect("--seed is a number"),
            "--memory-mib" => memory::limit_mib(value.parse().expect("--memory-mib is a number")),
            "--stories" => self.stories = Some(Stories::new(value)),
            "--width" => self.width = Some(value.parse().expect("--width is a number")),
            "--figure-as" => self.figure = Some(value),
            "--as-test" => self.as_test = Some(value),
            "--witness" => self.witnesses.push(value),
            "--play" => self.play = Some(report::play::Request::from_json(&value)),
            "--random-plays" => self.random_plays = value.parse().expect("--random-plays is a number"),
            "--compare" => self.compare = Some(Token::from_str(&value).expect("a grading program made the token")),
            "--origin" => self.origin = value,
            "--diagram-lines" => self.diagram_lines = value.parse().expect("--diagram-lines is a number"),
            "--kept" => self.kept = KeptPlays::read(value),
            "--replay" => self.replay = Some(Token::from_str(&value).expect("xtask looked at the token")),
            _ => panic!("{flag} is not a flag of the grader"),
        }
    }

    fn wants(&self, name: &str) -> bool {
        self.replay.as_ref().map_or(is_among(&self.exercises, name), |token| token.exercise == name)
    }

    fn wants_check(&self, check: &BoundPromise) -> bool {
        self.replay.as_ref().map_or(is_among(&self.checks, check.name), |token| token.check == check.name)
    }

    fn is_witness(&self, name: &str) -> bool {
        self.witnesses.iter().any(|witness| witness == name)
    }

    fn task(&self) -> CheckTask {
        self.replay.clone().map_or(CheckTask::Examine(self.options), CheckTask::Replay)
    }
}

/// An empty list asks for all names.
fn is_among(asked: &[String], name: &str) -> bool {
    asked.is_empty() || asked.iter().any(|asked| asked == name)
}

/// Sends frames to the watcher. The nonce in each tells it apart from what the learner's code prints.
struct Reporter {
    nonce: String,
}

impl Reporter {
    fn send(&self, frame: &Frame) {
        HAS_REPORTED.store(true, Ordering::Relaxed);
        write_frame(&frame.encode(&self.nonce));
    }

    fn send_optional(&self, frame: &OptionalFrame) {
        write_frame(&frame.encode(&self.nonce));
    }

    /// Passes on what a worker has printed. A worker can't know the nonce, so its output is never mistaken for a frame.
    fn forward_prints(&self, printed: &[u8]) {
        let _ = std::io::stdout().lock().write_all(printed);
    }
}

fn write_frame(encoded: &str) {
    let mut out = std::io::stdout().lock();
    // `end_with_watcher` notices if the watcher has gone away.
    let _ = out.write_all(encoded.as_bytes()).and_then(|()| out.flush());
}

/// Grades what these arguments ask for and reports frames with this nonce.
pub fn with_frames(exercises: Vec<Named>, nonce: String, args: impl Iterator<Item = String>) -> ExitCode {
    panics::watch_all_threads();
    end_with_watcher();
    send_heartbeats(Frame::Heartbeat.encode(&nonce));
    let request = Request::from_args(args);
    let reporter = Reporter { nonce };
    reporter.send(&Frame::Hello { misbuilt: built::problem().map(str::to_owned) });
    let grade = move || {
        for (name, make) in exercises.iter().filter(|(name, _)| request.wants(name)) {
            let exercise = make();
            if let Some(check) = &request.figure {
                reporter.send(&Frame::Started { exercise: (*name).to_owned(), check: check.clone() });
                reporter.send(&Frame::Finished(Box::new(figure::as_check(&exercise, check))));
            }
            let mut checks: Vec<&BoundPromise> =
                exercise.checks.iter().filter(|check| request.wants_check(check)).collect();
            // Keep the order of the command line, which has the earlier stages of the exercise first.
            checks.sort_by_key(|check| request.checks.iter().position(|name| name == check.name));
            for check in checks {
                let result = grade_check(&reporter, name, &exercise, check, &request);
                let mut witnesses = exercises.iter().filter(|(name, _)| request.is_witness(name));
                if let Some(note) = witnesses.find_map(|witness| false_story_note(&reporter, witness, &result)) {
                    reporter.send(&Frame::Note(note));
                }
            }
            run_plays(&reporter, name, &exercise, &request);
            compare_with_origin(&reporter, name, &exercise, &exercises, &request);
        }
        reporter.send(&Frame::Done);
    };
    let thread = std::thread::Builder::new().name("checks".to_owned()).stack_size(STACK_BYTES).spawn(grade);
    match thread.expect("a process can start one thread").join() {
        Ok(()) => ExitCode::SUCCESS,
        Err(_) => ExitCode::FAILURE,
    }
}

/// Grades a check and reports it.
#[expect(clippy::disallowed_methods, reason = "how long a check takes is real time, and no verdict depends on it")]
fn grade_check(
    reporter: &Reporter,
    name: &str,
    exercise: &Exercise,
    check: &BoundPromise,
    request: &Request,
) -> CheckResult {
    reporter.send(&Frame::Started { exercise: name.to_owned(), check: check.name.to_owned() });
    let began = Instant::now();
    let mut last = began;
    let mut schedules = 0;
    let mut situations = 0;
    let mut on_progress = |step| {
        match step {
            RunProgress::Story => {
                remote::keep_prints(true);
                return reporter.send(&Frame::Story);
            }
            RunProgress::Drawing => return reporter.send(&Frame::Drawing),
            RunProgress::Schedule(so_many) => schedules = so_many,
            RunProgress::Situations(so_many) => situations = so_many,
            RunProgress::Aside => {}
        }
        if last.elapsed() > ALIVE_EVERY {
            last = Instant::now();
            reporter.send(&Frame::Progress { schedules, situations });
        }
    };
    let reported = catch_worker_gone(check, || {
        if request.probes {
            check
                .probe(exercise, request.options.seed, &mut on_progress)
                .into_iter()
                .for_each(|it| reporter.send(&Frame::Probed(it)));
            return CheckReport { result: CheckResult::new(check.name, CheckStatus::Holds, ""), note: None };
        }
        let medium = Medium { stories: request.stories.as_ref(), width: request.width };
        let mut on_searched = |searched| {
            if request.reports_coverage {
                reporter.send_optional(&OptionalFrame::Searched(searched));
            }
        };
        let mut run =
            |task: &CheckTask| check.run_with_coverage(exercise, task, medium, &mut on_progress, &mut on_searched);
        let reported = run(&request.task());
        request.kept.after(reported, exercise, &mut run, &mut |note| reporter.send(&Frame::Note(note)))
    });
    let reported = reported.unwrap_or_else(|why| {
        reporter.send(&Frame::Fault(why));
        std::process::exit(1)
    });
    if let (Some(types), Some(token)) = (&request.as_test, &request.replay) {
        reporter.send(&Frame::Test(simulation::export::as_test(exercise, token, types)));
    }
    if let Some(token) = reported.result.replay.as_ref().filter(|_| request.audits) {
        let token = Token::from_str(token).expect("the token was made here");
        reporter.send(&Frame::Drawing);
        let flaws = || audit::flaws(exercise, check.name, &token, request.width.unwrap_or(report::DRAWING_WIDTH));
        memory::with_room_to_draw(flaws).into_iter().for_each(|flaw| reporter.send(&Frame::Flawed(flaw)));
    }
    remote::keep_prints(false);
    reporter.forward_prints(&remote::take_prints());
    if let Some(note) = reported.note {
        reporter.send(&Frame::Note(note));
    }
    let result = reported.result;
    debug_assert!(result.status == CheckStatus::Holds || !result.message.is_empty(), "a failure always says why");
    let millis = u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
    reporter.send(&Frame::Finished(Box::new(CheckResult { millis, ..result.clone() })));
    result
}

/// Plays the requested moves. The watcher treats that as a check, so it notices a hang.
fn run_plays(reporter: &Reporter, name: &str, exercise: &Exercise, request: &Request) {
    let start = |check: &str| reporter.send(&Frame::Started { exercise: name.to_owned(), check: check.to_owned() });
    let mut on_progress = |step| match step {
        RunProgress::Schedule(schedules) => reporter.send(&Frame::Progress { schedules, situations: 0 }),
        _ => reporter.send(&Frame::Drawing),
    };
    if let Some(moves) = request.play.as_ref().filter(|_| is_among(&request.checks, PLAY)) {
        start(PLAY);
        let answer = play::answer(exercise, moves, &mut || on_progress(RunProgress::Drawing));
        reporter.send(&Frame::Played(answer.map(Box::new)));
        reporter.send(&Frame::Finished(Box::new(CheckResult::new(PLAY, CheckStatus::Holds, ""))));
    }
    if request.random_plays > 0 && is_among(&request.checks, RANDOM_PLAYS) {
        start(RANDOM_PLAYS);
        let result = play::random_plays(exercise, request.options.seed, request.random_plays, &mut on_progress);
        reporter.send(&Frame::Finished(Box::new(result)));
    }
}

/// Reports whether a story shows the first event at which its run differs from that of correct code, if that is asked.
fn compare_with_origin(reporter: &Reporter, name: &str, mutant: &Exercise, exercises: &[Named], request: &Request) {
    let Some(token) = &request.compare else { return };
    let (_, origin) = exercises.iter().find(|(name, _)| *name == request.origin).expect("the origin is compiled too");
    reporter.send(&Frame::Started { exercise: name.to_owned(), check: FIRST_DIFFERENCE.to_owned() });
    let width = request.width.unwrap_or(report::DRAWING_WIDTH);
    let story = ShownStory { token, width, diagram_lines: request.diagram_lines };
    reporter.send(&Frame::Finished(Box::new(first_difference::as_check(mutant, &origin(), &story))));
}

/// The message to report if correct code breaks the same promise in the same schedule as `result`. Then the reported
/// failure is false: shrinking has left a schedule to which the rule does not apply.
fn false_story_note(reporter: &Reporter, (name, make): &Named, result: &CheckResult) -> Option<String> {
    let replay = result.replay.as_ref().filter(|_| result.status != CheckStatus::Undecided)?;
    let token = Token::from_str(replay).expect("the token was made here");
    let witness = make();
    let check = witness.check(&token.check).expect("a witness solves the same exercise");
    // This frame restarts the watcher's timeout, so each correct solution gets the full time for its run.
    reporter.send(&Frame::Progress { schedules: 0, situations: 0 });
    let again = check.run(&witness, &CheckTask::Witness(token), &mut |_| {});
    let why = || format!("reported a false story, because {name} fails in {replay} too: {}", again.message);
    (!again.holds()).then(why)
}

/// The result of a check, even if the process that ran its code is gone. An error describes a failure of the system
/// instead.
fn catch_worker_gone(check: &BoundPromise, run: impl FnOnce() -> CheckReport) -> Result<CheckReport, String> {
    match catch_unwind(AssertUnwindSafe(run)) {
        Ok(reported) => Ok(reported),
        Err(payload) => match payload.downcast::<WorkerGone>().map(|gone| *gone) {
            Ok(WorkerGone::Ended { status, message }) => {
                Ok(CheckReport { result: CheckResult::new(check.name, status, message), note: None })
            }
            Ok(WorkerGone::Fault(why)) => Err(why),
            Err(payload) => resume_unwind(payload),
        },
    }
}

/// Starts a thread that exits the process when the standard input is closed, which means that the watcher is gone.
fn end_with_watcher() {
    // Allocate its buffer now, for the reason given at `in_the_background`.
    let stdin = std::io::stdin();
    in_the_background(move || {
        while matches!(stdin.lock().read(&mut [0]), Ok(1..)) {}
        std::process::exit(0);
    });
}

/// Starts a thread that sends this frame during a long run, as long as the code under test keeps returning control.
/// Without heartbeats, slow code would be reported as hanging on a slow machine, and get its verdict on a fast one.
#[expect(clippy::disallowed_methods, reason = "it waits for real time, in which no check takes part")]
fn send_heartbeats(frame: String) {
    in_the_background(move || {
        loop {
            std::thread::sleep(HEARTBEAT_EVERY);
            let has_reported = HAS_REPORTED.swap(false, Ordering::Relaxed);
            if sim::heartbeat::take() && !has_reported {
                write_frame(&frame);
            }
        }
    });
}

/// Starts a thread and waits until it runs. `work` must not allocate, because that would sometimes be counted as memory
/// of a check.
#[expect(clippy::disallowed_methods, reason = "the thread takes no part in a check")]
fn in_the_background(work: impl FnOnce() + Send + 'static) {
    static BEGUN: Barrier = Barrier::new(2);
    std::thread::spawn(|| {
        BEGUN.wait();
        work();
    });
    BEGUN.wait();
}
