//! The `main` of every chapter's test target.
//!
//! Started by `cargo test`, it shows the checks as ordinary tests. Started by `cargo xtask`, which sets a nonce in the
//! environment, it reports frames instead. The watcher then holds its standard input open. When that is closed, the
//! process ends, whatever the learner's code is doing. Started with `--figure ID`, it draws what that exercise measures
//! (`cargo test -q -p ch01-exercises --test grade -- --figure scale_out`).
//!
//! A *frame* is a message to the watcher on the standard output.
//!
//! The *watcher* is the `cargo xtask` process that starts and supervises a grading program.
//!
//! - `audit`: the rules that a story has to keep.
//! - [`isolation`]: a grading program that starts its own workers, for code with a `static`.
//! - `source`: the learner's files, as a test finds them.
//! - `figure`: the figures that it draws on request; `built`: whether it was built with the right settings.

mod as_tests;
mod audit;
mod built;
mod count;
mod figure;
pub mod isolation;
mod request;
mod source;
mod stall;
mod witnesses;

use std::io::{Read, Write};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::process::ExitCode;
use std::str::FromStr;
use std::sync::Barrier;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use explore::{RunProgress, Token};
use report::frame::{Advance, Frame, NONCE_ENV, OptionalFrame};
use report::play::{PLAY, RANDOM_PLAYS};
use report::probe::FIRST_DIFFERENCE;
use report::ungraded::UNGRADED;
use report::{CheckResult, CheckStatus};

#[doc(hidden)]
pub use self::as_tests::in_test;
use self::count::RunningTotal;
use self::request::{Request, is_among};
pub use exercise::Named;
use exercise::first_difference::{self, ShownStory};
use exercise::{BoundPromise, CheckTask, Exercise, play};
use runtime::panics::{self, WorkerGone};
use runtime::{memory, remote};
use tell::short_run::ShortRun;
use tell::{CheckReport, Interim, Medium};

/// How often a check that takes long says that it is alive.
const ALIVE_EVERY: Duration = Duration::from_millis(50);

/// A run that has sent no frame for this long sends a heartbeat. Most runs are over long before.
const HEARTBEAT_EVERY: Duration = Duration::from_millis(200);

/// Whether a frame was sent since [`send_heartbeats`] last checked.
static HAS_REPORTED: AtomicBool = AtomicBool::new(false);

/// Grades what the command line asks for.
pub fn main(exercises: Vec<Named>) -> ExitCode {
    main_with_isolation(exercises, &[])
}

/// Like [`main`]. A test of code with a `static` that changes takes its exercise from the [`isolated`](isolation) ones.
pub fn main_with_isolation(exercises: Vec<Named>, isolated: &[Named]) -> ExitCode {
    if std::env::var_os(NONCE_ENV).is_some() {
        return supervised(exercises);
    }
    if let Some(status) = isolation::work_if_asked(isolated) {
        return status;
    }
    panics::watch_all_threads();
    match figure_asked_for() {
        Some(name) => figure::print(&exercises, &name),
        None => as_tests::run(exercises, isolated),
    }
}

/// The `main` of a program that only `cargo xtask` starts. The test runner of [`main`] would be a quarter of what is
/// linked after each save.
pub fn supervised(exercises: Vec<Named>) -> ExitCode {
    if let Some(status) = isolation::work_if_asked(&exercises) {
        return status;
    }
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

/// Sends frames to the watcher. The nonce in each tells it apart from what the learner's code prints.
struct Reporter {
    nonce: String,
}

impl Reporter {
    fn send(&self, frame: &Frame) {
        HAS_REPORTED.store(true, Ordering::Relaxed);
        write_frame(frame.encode(&self.nonce).as_bytes());
    }

    fn send_optional(&self, frame: &OptionalFrame) {
        write_frame(frame.encode(&self.nonce).as_bytes());
    }

    /// Passes on what a worker has printed. A worker can't know the nonce, so its output is never mistaken for a frame.
    fn forward_prints(&self, printed: &[u8]) {
        let _ = std::io::stdout().lock().write_all(printed);
    }
}

fn write_frame(encoded: &[u8]) {
    let mut out = std::io::stdout().lock();
    // `end_with_watcher` notices if the watcher has gone away.
    let _ = out.write_all(encoded).and_then(|()| out.flush());
}

/// Grades what these arguments ask for and reports frames with this nonce.
pub fn with_frames(exercises: Vec<Named>, nonce: String, args: impl Iterator<Item = String>) -> ExitCode {
    panics::watch_all_threads();
    end_with_watcher();
    let request = Request::from_args(args);
    let narrated = if sim::narration::is_enabled() { request.exercises.first().cloned() } else { None };
    send_heartbeats(nonce.clone(), request.reports_verdict_first, narrated);
    let reporter = Reporter { nonce };
    let grade = move || {
        sim::digest::set_hash_is_hand_written(request.has_hand_written_hash);
        // The watcher doesn't blame the code under test for anything that happens before this frame.
        reporter.send(&Frame::Hello { misbuilt: built::problem().map(str::to_owned) });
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
                let (result, short) = grade_check(&reporter, name, &exercise, check, &request);
                // This frame restarts the watcher's timeout, so each witness gets the full time for its run.
                let restart = || reporter.send(&Frame::Progress { schedules: 0, situations: 0 });
                let failure = (&result, short.as_ref());
                if let Some(note) = witnesses::false_story_note(&exercises, &request, failure, &restart) {
                    reporter.send(&Frame::Note(note.into()));
                }
            }
            run_plays(&reporter, name, &exercise, &request);
            run_ungraded(&reporter, name, &exercise, &request);
            compare_with_origin(&reporter, name, &exercise, &exercises, &request);
        }
        reporter.send(&Frame::Done);
    };
    let thread = std::thread::Builder::new().name("checks".to_owned()).stack_size(memory::STACK_BYTES).spawn(grade);
    match thread.expect("a process can start one thread").join() {
        Ok(()) => ExitCode::SUCCESS,
        Err(_) => ExitCode::FAILURE,
    }
}

/// Grades a check and reports it. Returns its result, and the short run that tells its failure.
#[expect(clippy::disallowed_methods, reason = "how long a check takes is real time, and no verdict depends on it")]
fn grade_check(
    reporter: &Reporter,
    name: &str,
    exercise: &Exercise,
    check: &BoundPromise,
    request: &Request,
) -> (CheckResult, Option<ShortRun>) {
    reporter.send(&Frame::Started { exercise: name.to_owned(), check: check.name.to_owned() });
    let began = Instant::now();
    let mut last = began;
    let mut schedules = RunningTotal::default();
    let mut states = RunningTotal::default();
    let mut on_progress = |step| {
        match step {
            RunProgress::Story => {
                remote::keep_prints(true);
                return reporter.send(&Frame::Story);
            }
            RunProgress::Drawing => return reporter.send(&Frame::Drawing),
            RunProgress::Schedule(so_many) => schedules.update(so_many),
            RunProgress::States(so_many) => states.update(so_many),
            RunProgress::Aside => {}
        }
        if last.elapsed() > ALIVE_EVERY {
            last = Instant::now();
            reporter.send(&Frame::Progress { schedules: schedules.total(), situations: states.total() });
        }
    };
    let medium = Medium { stories: request.stories.as_ref(), width: request.width };
    let reported = catch_worker_gone(check, || {
        if request.probes {
            check
                .probe(exercise, request.options.seed, &mut on_progress)
                .into_iter()
                .for_each(|it| reporter.send(&Frame::Probed(it)));
            return CheckReport { result: CheckResult::new(check.name, CheckStatus::Holds, ""), note: None };
        }
        let mut on_interim = |interim| report_interim(reporter, request, interim);
        // Like a short run, a run with plain values is only for a screen, and not for `replay --whole`.
        let wants_plain_values = request.wants_short_runs && request.width.is_some();
        let mut run = |task: &CheckTask| {
            check.run_with_interims(exercise, task, medium, wants_plain_values, &mut on_progress, &mut on_interim)
        };
        let reported = run(&request.task());
        let reported = request.found.after(reported, exercise, &mut run);
        request.kept.after(reported, exercise, &mut run, &mut |note| reporter.send(&Frame::Note(note.into())))
    });
    let reported = reported.unwrap_or_else(|why| {
        reporter.send(&Frame::Fault(why));
        std::process::exit(1)
    });
    let failure = reported.result.replay.as_ref().map(|token| Token::from_str(token).expect("the token was made here"));
    let failure = failure.map(|token| exercise.resolve(token));
    let may_be_short = request.wants_short_runs && exercise.has_short_runs(reported.result.status);
    let short = failure.as_ref().filter(|_| may_be_short).and_then(|token| {
        // The code under test may hang in a run that the check has not made.
        reporter.send_optional(&OptionalFrame::Failed(Box::new(reported.result.clone())));
        memory::with_room_to_draw(|| exercise.short_run(token, &mut on_progress))
    });
    let reported = match &short {
        Some(short) => {
            let told = tell::with_short_story(reported.result, &exercise.story_context(medium), short);
            CheckReport { note: reported.note.or(told.note), ..told }
        }
        None => reported,
    };
    if let Some(token) = &request.replay.clone().map(|token| exercise.resolve(token)) {
        if let Some(types) = &request.as_test {
            let play = short.as_ref().and_then(|short| quietly(|| play::token_of_short_run(exercise, token, short)));
            reporter.send(&Frame::Test(steering::export::as_test(exercise, token, play.as_ref(), types)));
        }
        if request.draws && reported.result.holds() {
            draw_passing_run(reporter, exercise, token, request.width.unwrap_or(report::DRAWING_WIDTH));
        }
    }
    if let Some(token) = failure.filter(|_| request.audits) {
        reporter.send(&Frame::Drawing);
        let width = request.width.unwrap_or(report::DRAWING_WIDTH);
        let of_short_run =
            short.iter().flat_map(|short| audit::flaws_of_short_run(exercise, check.name, &token, short));
        let flaws = || audit::flaws(exercise, check.name, &token, width).into_iter().chain(of_short_run);
        memory::with_room_to_draw(flaws).for_each(|flaw| reporter.send(&Frame::Flawed(flaw)));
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
    (result, short)
}

/// Reports what is known before a check has its result, if the watcher has asked for it.
fn report_interim(reporter: &Reporter, request: &Request, interim: Interim) {
    match interim {
        Interim::Searched(searched) if request.reports_coverage => {
            reporter.send_optional(&OptionalFrame::Searched(searched));
        }
        Interim::Undrawn(result) if request.reports_verdict_first => {
            reporter.forward_prints(&remote::take_prints());
            reporter.send_optional(&OptionalFrame::Undrawn(result));
        }
        _ => {}
    }
}

/// Runs `work` without the prints of the code under test.
fn quietly<T>(work: impl FnOnce() -> T) -> T {
    sim::inspect::redirected(|_| {}, work)
}

/// Reports the diagram of a token's run, if it has events.
fn draw_passing_run(reporter: &Reporter, exercise: &Exercise, token: &Token, width: usize) {
    reporter.send(&Frame::Drawing);
    let draw = || {
        let trace = quietly(|| sim::inspect::during(|| exercise.trace_of(token)))?;
        Some(tell::drawings::passing_run(&trace, width))
    };
    if let Some(diagram) = memory::with_room_to_draw(draw).filter(|diagram| !diagram.is_empty()) {
        reporter.send_optional(&OptionalFrame::Drawn(diagram));
    }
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
        let failure = moves.token.as_ref().filter(|_| request.wants_short_runs && moves.moves.is_empty());
        let failure = failure.and_then(|token| Token::from_str(token).ok()).filter(|it| it.exercise == exercise.id);
        let short = failure.map(|token| exercise.shortest_play(&exercise.resolve(token), &mut |_| {}).to_string());
        let moves = report::play::Request { token: short.or(moves.token.clone()), ..moves.clone() };
        let answer = play::answer(exercise, &moves, &mut || on_progress(RunProgress::Drawing));
        reporter.send(&Frame::Played(answer.map(Box::new)));
        reporter.send(&Frame::Finished(Box::new(CheckResult::new(PLAY, CheckStatus::Holds, ""))));
    }
    if request.random_plays > 0 && is_among(&request.checks, RANDOM_PLAYS) {
        start(RANDOM_PLAYS);
        let result = play::random_plays(exercise, request.options.seed, request.random_plays, &mut on_progress);
        reporter.send(&Frame::Finished(Box::new(result)));
    }
}

/// Serves the request that earns no points, if there is one. The watcher treats that as a check, so it notices a hang.
fn run_ungraded(reporter: &Reporter, name: &str, exercise: &Exercise, request: &Request) {
    let Some(ungraded) = &request.ungraded else { return };
    reporter.send(&Frame::Started { exercise: name.to_owned(), check: UNGRADED.to_owned() });
    if let (Some(Some(response)), _) = panics::watch(|| quietly(|| exercise.ungraded(ungraded))) {
        reporter.send_optional(&OptionalFrame::Ungraded(response));
    }
    reporter.send(&Frame::Finished(Box::new(CheckResult::new(UNGRADED, CheckStatus::Holds, ""))));
}

/// Reports whether a story shows the first event at which its run differs from that of correct code, if that is asked.
fn compare_with_origin(reporter: &Reporter, name: &str, mutant: &Exercise, exercises: &[Named], request: &Request) {
    let Some(token) = &request.compare.clone().map(|token| mutant.resolve(token)) else { return };
    let (_, origin) = exercises.iter().find(|(name, _)| *name == request.origin).expect("the origin is compiled too");
    reporter.send(&Frame::Started { exercise: name.to_owned(), check: FIRST_DIFFERENCE.to_owned() });
    let width = request.width.unwrap_or(report::DRAWING_WIDTH);
    let story = ShownStory { token, width, diagram_lines: request.diagram_lines };
    reporter.send(&Frame::Finished(Box::new(first_difference::as_check(mutant, &origin(), &story))));
}

/// The result of a check, even if the process that ran its code is gone. An error describes a failure of the system or
/// of the simulator instead.
fn catch_worker_gone(check: &BoundPromise, run: impl FnOnce() -> CheckReport) -> Result<CheckReport, String> {
    match catch_unwind(AssertUnwindSafe(run)) {
        Ok(reported) => Ok(reported),
        Err(payload) => match payload.downcast::<WorkerGone>().map(|gone| *gone) {
            Ok(WorkerGone::Ended { status, message }) => {
                Ok(CheckReport { result: CheckResult::new(check.name, status, message), note: None })
            }
            Ok(WorkerGone::Fault(why)) => Err(why),
            Err(payload) => match payload.downcast::<sim::invariant::BrokenInvariant>() {
                Ok(broken) => Err(broken.0),
                Err(payload) => resume_unwind(payload),
            },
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

/// Starts a thread that sends heartbeats during a long run, as long as the code under test keeps returning control.
/// Without heartbeats, slow code would be reported as hanging on a slow machine, and get its verdict on a fast one.
#[expect(clippy::disallowed_methods, reason = "it waits for real time, in which no check takes part")]
fn send_heartbeats(nonce: String, reports_advances: bool, narrated_exercise: Option<String>) {
    let heartbeat = Frame::Heartbeat.encode(&nonce);
    // JSON takes up to six bytes for one.
    let mut encoded = Vec::with_capacity(nonce.len() + 6 * stall::MAX_BYTES);
    let mut stalled = OptionalFrame::Stalled(String::with_capacity(stall::MAX_BYTES));
    let mut silent_beats = 0;
    in_the_background(move || {
        loop {
            std::thread::sleep(HEARTBEAT_EVERY);
            let has_reported = HAS_REPORTED.swap(false, Ordering::Relaxed);
            let position = sim::heartbeat::take_advance().filter(|_| reports_advances);
            let has_beaten = sim::heartbeat::take();
            silent_beats = if has_beaten || has_reported { 0 } else { silent_beats + 1 };
            if let Some(exercise) = &narrated_exercise
                && silent_beats == 1
            {
                write_frame(OptionalFrame::Stuck(stall::narrate(exercise)).encode(&nonce).as_bytes());
            } else if let OptionalFrame::Stalled(place) = &mut stalled
                && silent_beats == 1
                && reports_advances
            {
                stall::describe(place);
                stalled.encode_into(&nonce, &mut encoded);
                write_frame(&encoded);
            }
            if !has_beaten || has_reported {
                continue;
            }
            write_frame(heartbeat.as_bytes());
            if let Some(position) = position {
                let mut advance = Advance::new(position.now_ms, position.wake_ups);
                advance.timers = position.timers;
                advance.goal_ms = position.goal_ms;
                OptionalFrame::Advanced(advance).encode_into(&nonce, &mut encoded);
                write_frame(&encoded);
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
