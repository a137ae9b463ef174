//! One exercise, graded in processes of its own that are watched from outside.
//!
//! Whatever a learner's code does to its process, every other check still gets its verdict: a process that hangs, dies
//! or floods its output fails only its current check, and a new process goes on with the checks that are left. Standard
//! output and standard error share one pipe, because only the order within a pipe says which check a print belongs to.
//!
//! No verdict depends on the wall clock. A hang is detected by the [own time](crate::own_time) that is used up. A
//! failure that the machine may have caused (a program that can't be started, or that somebody else has killed) is
//! retried, and if it persists there is no verdict.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read};
use std::path::PathBuf;
use std::process::{Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, sync_channel};
use std::thread;
use std::time::{Duration, Instant};

use report::frame::{Decoder, Frame, Line, NONCE_ENV};
use report::play::Answer;
use report::probe::Probe;
use report::{CheckResult, CheckStatus};

use crate::cause::{self, End};
use crate::course::Budget;
use crate::interrupt::Guarded;
use crate::own_time::{LOOK_EVERY, OwnTime};
use crate::printed::Printed;

/// How much of its own time a program may take until its first check begins, in milliseconds, on top of a schedule's:
/// loading a fresh executable is slow where a virus scanner reads it first.
const START_MS: u64 = 10_000;

/// How much of its own time a program may take to draw a story, in milliseconds, on top of a schedule's. The longest take a second or two, and on
/// a slow machine that must not turn a broken promise into a hang.
const DRAWING_MS: u64 = 20_000;

/// A check that gives no sign of life and has printed more than this share (one in …) of its budget counts as printing
/// endlessly.
const FLOOD_SHARE: u64 = 64;

/// How long a program that has said everything may take to exit, in milliseconds. No verdict depends on it.
const LEAVE_MS: u64 = 1_000;

/// How much of its own time a program may take to end once it has closed its output, in milliseconds.
const END_MS: u64 = 1_000;

/// A very slow check counts as this many checks that hang.
const HANGS_OF_A_CRAWL: u64 = 3;

/// A run in which the code keeps giving control back may take as long as this many runs that hang.
pub const HANGS_OF_A_SLOW_RUN: u32 = 10;

/// A program that gets no processor is given up after it was watched for this long without a sign of life.
const STARVED: Duration = Duration::from_secs(600);

/// How often something is tried if it fails because of the machine.
const TRIES: u32 = 3;

/// How long the machine has to recover before the second try; before the third it has twice as long.
const RECOVERY: Duration = Duration::from_millis(100);

/// What to run.
#[derive(Clone, Debug)]
pub struct Job {
    /// The grading program.
    pub program: PathBuf,
    /// The exercise, or the name of a guest.
    pub exercise: String,
    /// The checks wanted, in the order of the results. Never empty.
    pub checks: Vec<String>,
    /// Whether to run all checks the program knows, to find those that `checks` does not list.
    pub unlisted: bool,
    /// Further options for the program: `--seed N`, `--deep`.
    pub options: Vec<String>,
    /// What the job may use up.
    pub budget: Budget,
    /// How much own time all checks together may take, where somebody else is waiting.
    pub time: Option<Duration>,
    /// Whether the learner's code is in other processes, so that how this program ends is not the learner's doing.
    pub apart: bool,
}

/// The result of a job.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Outcome {
    /// One result for each check of the job, in its order.
    pub checks: Vec<CheckResult>,
    /// Names of checks that the program ran although they are not listed.
    pub unlisted: BTreeSet<String>,
    /// Things worth saying that change no verdict.
    pub notes: BTreeSet<String>,
    /// What the program said if it was not built correctly.
    pub misbuilt: Option<String>,
    /// What prevented a verdict, if it was not the learner's code. Such a check is undecided.
    pub fault: Option<String>,
    /// The result of a play, or why it was refused, if the job was a play.
    pub played: Option<Result<Answer, String>>,
    /// What each scenario has found by itself, if the job asked for that.
    pub probes: Vec<Probe>,
    /// What is left of [`Job::time`]. If that is zero, checks may be undecided for this reason alone.
    pub time_left: Option<Duration>,
}

/// Runs `job`; `tell` is called with every check that begins, and with the schedules and situations so far.
pub fn run(job: &Job, tell: &dyn Fn(&str, u64, u64)) -> Outcome {
    let mut state = State::new(job);
    while let Some(left) = state.left() {
        match Run::start(job, &left, state.outcome.time_left) {
            Ok(mut run) => {
                let end = run.watch(&mut state, tell);
                state.outcome.time_left = run.time_left();
                run.settle_prints(&mut state);
                state.ended(job, &left, end, run);
            }
            Err(error) => state.not_started(&left, &error),
        }
    }
    state.outcome(job)
}

/// What is known so far.
struct State {
    wanted: Vec<String>,
    results: BTreeMap<String, CheckResult>,
    /// The outcome so far, except the checks.
    outcome: Outcome,
    /// How often in a row the machine has kept the next check from its verdict.
    faults: u32,
    hangs: u64,
    hangs_allowed: u64,
}

impl State {
    fn new(job: &Job) -> Self {
        // Counted in hangs, not on the clock: which checks are still run must not depend on how busy a machine is. The
        // last one that would fill the budget completely is left out, as starting programs takes time as well.
        let fit = job.budget.exercise_ms.div_ceil(job.budget.schedule_ms.max(1)).saturating_sub(1);
        State {
            wanted: job.checks.clone(),
            results: BTreeMap::new(),
            outcome: Outcome { time_left: job.time, ..Outcome::default() },
            faults: 0,
            hangs: 0,
            hangs_allowed: fit.max(1),
        }
    }

    /// The checks still to run, if there are any and not too many have hung.
    fn left(&mut self) -> Option<Vec<String>> {
        let open = self.wanted.iter().filter(|name| !self.results.contains_key(*name));
        let left: Vec<String> = open.cloned().collect();
        if self.hangs >= self.hangs_allowed {
            for name in &left {
                self.record(CheckResult::new(name, CheckStatus::TimedOut, cause::NOT_RUN));
            }
            return None;
        }
        (!left.is_empty()).then_some(left)
    }

    /// Keeps the first result of a check that was asked for.
    fn record(&mut self, result: CheckResult) {
        if self.wanted.contains(&result.name) {
            self.results.entry(result.name.clone()).or_insert(result);
        } else {
            self.outcome.unlisted.insert(result.name);
        }
    }

    fn ended(&mut self, job: &Job, left: &[String], end: End, run: Run) {
        if matches!(end, End::Done | End::OutOfTime) {
            let why = if end == End::Done { cause::UNKNOWN_CHECK } else { cause::OUT_OF_TIME };
            // Every process settles at least one check, or else the loop over processes would never end.
            for name in left {
                self.record(CheckResult::new(name, CheckStatus::Undecided, why));
            }
            return;
        }
        let current = run.current.as_ref().map(|current| current.name.clone());
        let running = current.filter(|name| left.contains(name) && !self.results.contains_key(name));
        let between = running.is_none();
        let next = left.iter().find(|name| !self.results.contains_key(*name)).cloned();
        let Some(name) = running.or(next) else { return };
        if let Some(why) = cause::fault(&end, &run.last_words, run.fault.as_deref(), job.apart) {
            if end == End::Starved {
                self.faults = TRIES;
            }
            // Where the whole exercise has to be judged again, its other checks need not be judged now.
            return self.at_fault(if job.apart { left } else { std::slice::from_ref(&name) }, &why);
        }
        self.faults = 0;
        self.hangs += match end {
            End::Hang => 1,
            End::Slow => HANGS_OF_A_CRAWL,
            _ => 0,
        };
        let (status, message) = cause::explain(&end, &run.last_words, &job.budget, between);
        let mut result = CheckResult::new(name, status, message);
        if let Some(current) = run.current.filter(|current| !current.finished) {
            result.millis = millis(current.began);
            result.printed = current.printed.finish();
        }
        self.record(result);
    }

    fn not_started(&mut self, left: &[String], error: &io::Error) {
        // The results may not be wanted any more.
        if error.kind() == io::ErrorKind::Interrupted {
            self.faults = TRIES;
        }
        let why =
            format!("the grading program could not be started ({error}); a full disk or a virus scanner may be why");
        self.at_fault(left, &why);
    }

    /// Something other than the learner's code has kept these checks from a verdict. They are retried; after the last
    /// try they have no verdict.
    fn at_fault(&mut self, checks: &[String], why: &str) {
        self.faults += 1;
        if self.faults < TRIES {
            return thread::sleep(RECOVERY * self.faults);
        }
        self.faults = 0;
        let message = format!("No verdict, and your code is not the cause: {why}. Run the check again.");
        for name in checks {
            self.record(CheckResult::new(name, CheckStatus::Undecided, &message));
        }
        self.outcome.fault.get_or_insert_with(|| why.to_owned());
    }

    fn outcome(mut self, job: &Job) -> Outcome {
        let take = |name: &String| self.results.remove(name).expect("every check has a result when none is left");
        let checks = job.checks.iter().map(take).collect();
        Outcome { checks, ..self.outcome }
    }
}

/// The check that a process is running.
struct Current {
    name: String,
    began: Instant,
    printed: Printed,
    /// Finished checks stay current until the next begins, so that what they print late is not taken for another's.
    finished: bool,
}

/// One process.
struct Run {
    child: Guarded,
    /// The child exits when this closes.
    _stdin: Option<std::process::ChildStdin>,
    chunks: Receiver<Vec<u8>>,
    decoder: Decoder,
    prefix: Vec<u8>,
    /// The beginning of a line whose end has not come.
    partial: Vec<u8>,
    /// Bytes in whole lines printed during the current check.
    printed_bytes: u64,
    output_bytes: u64,
    schedule: Duration,
    /// The process's own time since the last frame other than a heartbeat, and the limit until the next.
    own_time: OwnTime,
    allowed: Duration,
    /// The own time spent at the last heartbeat. After a heartbeat the limit starts again, up to
    /// [`HANGS_OF_A_SLOW_RUN`].
    heartbeat_at: Duration,
    /// The process's own time since it was started, and the limit for it, if there is one.
    in_all: Option<(OwnTime, Duration)>,
    current: Option<Current>,
    done: bool,
    /// What prevented a verdict, according to the program itself.
    fault: Option<String>,
    /// The last lines printed, for the cause of death.
    last_words: String,
}

impl Run {
    fn start(job: &Job, left: &[String], time: Option<Duration>) -> io::Result<Run> {
        let nonce = nonce();
        let (reader, writer) = io::pipe()?;
        let mut command = Command::new(&job.program);
        command.args(["--exercise", &job.exercise]);
        if !job.unlisted || left.len() < job.checks.len() {
            command.args(left.iter().flat_map(|name| ["--check", name]));
        }
        command.args(&job.options).args(["--memory-mib", &job.budget.memory_mib.to_string()]);
        command.env(NONCE_ENV, &nonce).env("RUST_BACKTRACE", "0");
        // How deep a learner's own thread may recurse, and what an error costs, are the same for everybody.
        command.env_remove("RUST_MIN_STACK").env_remove("RUST_LIB_BACKTRACE");
        command.stdin(Stdio::piped()).stdout(writer.try_clone()?).stderr(writer);
        let child = Guarded::spawn_grader(&mut command)?;
        // Its copies of the pipe's writing end would keep the pipe open forever.
        drop(command);
        let (sender, chunks) = sync_channel(16);
        thread::Builder::new().spawn(move || {
            let mut reader = reader;
            let mut buffer = [0; 16 * 1024];
            while let Ok(read @ 1..) = reader.read(&mut buffer) {
                if sender.send(buffer[..read].to_vec()).is_err() {
                    return;
                }
            }
        })?;
        let schedule = Duration::from_millis(job.budget.schedule_ms);
        let own_time = OwnTime::of(child.id());
        Ok(Run {
            in_all: time.map(|time| (OwnTime::in_all(child.id()), time)),
            _stdin: child.stdin(),
            child,
            chunks,
            decoder: Decoder::new(&nonce),
            prefix: format!("\u{1e}{nonce} ").into_bytes(),
            partial: Vec::new(),
            printed_bytes: 0,
            output_bytes: job.budget.output_kib * 1024,
            schedule,
            own_time,
            allowed: schedule + Duration::from_millis(START_MS),
            heartbeat_at: Duration::ZERO,
            current: None,
            done: false,
            fault: None,
            last_words: String::new(),
        })
    }

    /// Reads until the process is finished, dead, or to be killed.
    fn watch(&mut self, state: &mut State, tell: &dyn Fn(&str, u64, u64)) -> End {
        loop {
            if self.done {
                self.leave(state, tell);
                return End::Done;
            }
            if let Some(end) = self.overdue() {
                return self.end_by_force(end);
            }
            match self.chunks.recv_timeout(self.own_time.next_look().saturating_duration_since(Instant::now())) {
                Ok(chunk) => self.take_in(&chunk, state, tell),
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return self.dead(state, tell),
            }
            if self.printed() > self.output_bytes {
                return self.end_by_force(End::Flood);
            }
        }
    }

    /// How to end the process, if it has used up its time.
    fn overdue(&mut self) -> Option<End> {
        if self.in_all.as_mut().is_some_and(|(own_time, time)| own_time.look() >= *time) {
            return Some(End::OutOfTime);
        }
        let spent = self.own_time.look();
        if spent - self.heartbeat_at >= self.allowed {
            // A flood may be too slow to fill its budget before the time is up; which of the two comes first must not
            // depend on how busy the machine is.
            return Some(if self.printed() > self.output_bytes / FLOOD_SHARE { End::Flood } else { End::Hang });
        }
        if self.heartbeat_at >= self.schedule * HANGS_OF_A_SLOW_RUN {
            return Some(End::Slow);
        }
        (self.own_time.watched() >= STARVED).then_some(End::Starved)
    }

    fn time_left(&self) -> Option<Duration> {
        self.in_all.as_ref().map(|(own_time, time)| time.saturating_sub(own_time.spent()))
    }

    fn end_by_force(&mut self, end: End) -> End {
        self.child.kill();
        end
    }

    /// After the last frame: the program exits by itself, or is killed.
    fn leave(&mut self, state: &mut State, tell: &dyn Fn(&str, u64, u64)) {
        let patience = Instant::now() + Duration::from_millis(LEAVE_MS);
        while let Ok(chunk) = self.chunks.recv_timeout(patience.saturating_duration_since(Instant::now())) {
            self.take_in(&chunk, state, tell);
        }
        self.child.kill();
    }

    /// Handles a closed output, which usually means that the process has ended.
    fn dead(&mut self, state: &mut State, tell: &dyn Fn(&str, u64, u64)) -> End {
        let rest = std::mem::take(&mut self.partial);
        self.line(&rest, state, tell);
        if self.done {
            return End::Done;
        }
        self.own_time.restart();
        while self.own_time.look() < Duration::from_millis(END_MS) && self.own_time.watched() < STARVED {
            if let Ok(Some(status)) = self.child.wait(LOOK_EVERY) {
                return End::Died(status);
            }
        }
        // The process closed its output and goes on: nothing can be heard from it any more.
        self.end_by_force(End::Mute)
    }

    fn take_in(&mut self, chunk: &[u8], state: &mut State, tell: &dyn Fn(&str, u64, u64)) {
        for piece in chunk.split_inclusive(|byte| *byte == b'\n') {
            self.partial.extend_from_slice(piece);
            if piece.ends_with(b"\n") {
                let mut line = std::mem::take(&mut self.partial);
                line.pop();
                self.line(&line, state, tell);
            }
        }
    }

    /// Bytes printed during the current check. An unfinished line counts, unless it is the beginning of a frame.
    fn printed(&self) -> u64 {
        let partial = if self.partial.starts_with(&self.prefix) { 0 } else { self.partial.len() as u64 };
        self.printed_bytes + partial
    }

    fn line(&mut self, line: &[u8], state: &mut State, tell: &dyn Fn(&str, u64, u64)) {
        let text = String::from_utf8_lossy(line);
        for line in self.decoder.line(text.strip_suffix('\r').unwrap_or(&text)) {
            match line {
                Line::Frame(frame) => self.frame(frame, state, tell),
                Line::Printed(text) => self.print(&text),
            }
        }
    }

    fn print(&mut self, text: &str) {
        self.printed_bytes += text.len() as u64 + 1;
        cause::remember(&mut self.last_words, text);
        if let Some(current) = &mut self.current {
            current.printed.line(text);
        }
    }

    fn frame(&mut self, frame: Frame, state: &mut State, tell: &dyn Fn(&str, u64, u64)) {
        if frame != Frame::Heartbeat {
            self.own_time.restart();
            self.allowed = self.schedule;
        }
        self.heartbeat_at = self.own_time.spent();
        match frame {
            Frame::Heartbeat => {}
            Frame::Hello { misbuilt } => {
                state.outcome.misbuilt = misbuilt.or(state.outcome.misbuilt.take());
                self.allowed += Duration::from_millis(START_MS);
            }
            Frame::Started { check, .. } => {
                tell(&check, 0, 0);
                self.settle_prints(state);
                self.printed_bytes = 0;
                self.last_words.clear();
                let began = Instant::now();
                self.current = Some(Current { name: check, began, printed: Printed::default(), finished: false });
            }
            Frame::Progress { schedules, situations } => {
                let name = self.current.as_ref().map_or("", |current| &current.name);
                tell(name, schedules, situations);
            }
            Frame::Story => {
                if let Some(current) = &mut self.current {
                    current.printed = Printed::default();
                }
            }
            Frame::Drawing => self.allowed += Duration::from_millis(DRAWING_MS),
            Frame::Note(note) => drop(state.outcome.notes.insert(note)),
            Frame::Played(answer) => state.outcome.played = Some(answer.map(|answer| *answer)),
            Frame::Probed(probe) => state.outcome.probes.push(probe),
            Frame::Fault(why) => self.fault = Some(why),
            Frame::Finished(result) => {
                if let Some(current) = self.current.as_mut().filter(|current| current.name == result.name) {
                    current.finished = true;
                }
                state.faults = 0;
                state.record(*result);
            }
            Frame::Done => {
                self.settle_prints(state);
                self.done = true;
            }
        }
    }

    /// Hands what a finished check printed to its result.
    fn settle_prints(&mut self, state: &mut State) {
        if let Some(current) = self.current.as_ref().filter(|current| current.finished)
            && let Some(result) = state.results.get_mut(&current.name)
            && result.printed.is_empty()
        {
            result.printed = current.printed.finish();
        }
    }
}

fn millis(since: Instant) -> u64 {
    u64::try_from(since.elapsed().as_millis()).unwrap_or(u64::MAX)
}

/// Not a secret: it only has to differ from what a learner prints by accident, or by looking at an older run.
fn nonce() -> String {
    use std::hash::{BuildHasher, RandomState};
    format!("{:016x}", RandomState::new().hash_one(std::process::id()))
}
