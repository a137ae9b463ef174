//! One grading process: what it says, and when it has to be ended.

use std::io::{self, Read};
use std::path::Path;
use std::process::Stdio;
use std::sync::mpsc::{Receiver, RecvTimeoutError, sync_channel};
use std::thread;
use std::time::{Duration, Instant};

use build::sandbox::{self, Needs};
use report::CheckResult;
use report::frame::{Decoder, Frame, Line, NONCE_ENV, OptionalFrame};
use system::interrupt::Guarded;
use system::printed::Printed;

use super::slow::{Pace, SlowRun};
use super::{Job, SLOW_RUN_FACTOR, State, Waiter};
use crate::cause::{self, End};
use crate::own_time::{OwnTime, SAMPLE_EVERY};

/// How much of its own time a program may take until its first check begins, in milliseconds, on top of a schedule's:
/// loading a fresh executable is slow where a virus scanner reads it first.
const START_MS: u64 = 10_000;

/// How much of its own time a program may take to draw a story, in milliseconds, on top of a schedule's. The longest
/// take a few seconds. A story that takes longer is told without its drawings.
const DRAWING_MS: u64 = 20_000;

/// A check that gives no sign of life and has printed more than this share (one in …) of its budget counts as printing
/// endlessly.
const FLOOD_SHARE: u64 = 64;

/// How long a program that has said everything may take to exit, in milliseconds. No verdict depends on it.
const LEAVE_MS: u64 = 1_000;

/// How much of its own time a program may take to end once it has closed its output, in milliseconds.
const END_MS: u64 = 1_000;

/// A program that gets no processor is given up after it was watched for this long without a sign of life.
const STARVED: Duration = Duration::from_secs(600);

/// A slow run is measured for this many times a schedule's budget before its pace counts.
const PACE_SCHEDULES: u32 = 3;

/// The check that a process is running.
pub(super) struct Current {
    pub name: String,
    pub began: Instant,
    pub printed: Printed,
    /// Finished checks stay current until the next begins, so that what they print late is not taken for another's.
    pub finished: bool,
    /// Its failure without drawings, from the moment that it is known until the check has finished.
    pub undrawn: Option<CheckResult>,
}

/// One process.
pub(super) struct Run {
    child: Guarded,
    /// The child exits when this closes.
    _stdin: Option<std::process::ChildStdin>,
    chunks: Receiver<Vec<u8>>,
    decoder: Decoder,
    prefix: Vec<u8>,
    /// The beginning of a line whose end has not come.
    partial: Vec<u8>,
    /// Where the code under test was when it last fell silent, unless it has gone on since.
    pub stalled: String,
    /// The same from a narrated run.
    pub stuck: Option<report::frame::Stuck>,
    /// Bytes in whole lines printed during the current check.
    printed_bytes: u64,
    output_bytes: u64,
    schedule: Duration,
    /// The process's own time since the last frame other than a heartbeat, and the limit until the next.
    own_time: OwnTime,
    allowed: Duration,
    /// The own time spent at the last heartbeat. After a heartbeat the limit starts again, up to [`SLOW_RUN_FACTOR`]
    /// times since the run has last advanced.
    heartbeat_at: Duration,
    advanced_at: Duration,
    /// Whether a run that does not advance is given up. A judge has a limit on its whole time instead.
    gives_up_standstills: bool,
    /// The process's own time since it was started, and the limit for it, if there is one.
    in_all: Option<(OwnTime, Duration)>,
    /// The same for the time in which it sleeps.
    sleep: Option<(OwnTime, Duration)>,
    pace: Option<Pace>,
    /// The message for the checks without a verdict, if the current run would take longer than anybody waits.
    pub given_up: Option<String>,
    pub current: Option<Current>,
    /// Whether any frame has come. None of the learner's code runs before the first one.
    pub has_reported: bool,
    done: bool,
    /// What prevented a verdict, according to the program itself.
    pub fault: Option<String>,
    /// The last lines printed, for the cause of death.
    pub last_output: String,
}

impl Run {
    pub(super) fn start(job: &Job, left: &[String], time: Option<Duration>, waiter: &dyn Waiter) -> io::Result<Run> {
        let nonce = nonce();
        let (reader, writer) = io::pipe()?;
        let stories = job.options.iter().skip_while(|option| *option != "--stories").nth(1);
        let stories = stories.map(|folder| Path::new(folder).join(&job.exercise));
        let mut command = sandbox::command(&job.program, Needs::Check(stories.as_deref()))?;
        command.args(["--exercise", &job.exercise]);
        if !job.unlisted || left.len() < job.checks.len() {
            command.args(left.iter().flat_map(|name| ["--check", name]));
        }
        command.args(&job.options).args(["--memory-mib", &job.budget.memory_mib.to_string()]);
        command.arg("--verdict-first");
        command.env(NONCE_ENV, &nonce).env("RUST_BACKTRACE", "0");
        // How deep a learner's own thread may recurse, and what an error costs, are the same for everybody.
        command.env_remove("RUST_MIN_STACK").env_remove("RUST_LIB_BACKTRACE");
        command.stdin(Stdio::piped()).stdout(writer.try_clone()?).stderr(writer);
        waiter.priority().before_start(&mut command);
        let child = Guarded::spawn_grader(&mut command)?;
        waiter.priority().after_start(child.id());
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
            sleep: waiter.most_sleep().map(|most| (OwnTime::of(child.id()), most)),
            _stdin: child.stdin(),
            stalled: String::new(),
            stuck: None,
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
            advanced_at: Duration::ZERO,
            gives_up_standstills: !job.apart,
            pace: None,
            given_up: None,
            current: None,
            has_reported: false,
            done: false,
            fault: None,
            last_output: String::new(),
        })
    }

    /// Reads until the process is finished, dead, or to be killed.
    pub(super) fn watch(&mut self, state: &mut State<'_>, on_progress: &dyn Fn(&str, u64, u64)) -> End {
        loop {
            if self.done {
                self.leave(state, on_progress);
                return End::Done;
            }
            if self.current.as_ref().is_some_and(|current| !state.waiter.wants(&current.name))
                && state.open().next().is_none()
            {
                return self.end_by_force(End::Done);
            }
            if let Some(end) = self.overdue() {
                return self.end_by_force(end);
            }
            match self.chunks.recv_timeout(self.own_time.next_sample_at().saturating_duration_since(Instant::now())) {
                Ok(chunk) => self.take_in(&chunk, state, on_progress),
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return self.dead(state, on_progress),
            }
            if self.printed() > self.output_bytes {
                return self.end_by_force(End::Flood);
            }
        }
    }

    /// How to end the process, if it has used up its time.
    fn overdue(&mut self) -> Option<End> {
        if self.given_up.is_some() {
            return Some(End::OutOfTime);
        }
        if let Some((own_time, time)) = &mut self.in_all {
            let before = own_time.spent();
            let spent = own_time.sample_if_due();
            // The time for drawing a story is not taken from the checks that follow.
            if self.current.as_ref().is_some_and(|current| current.undrawn.is_some()) {
                *time += spent.saturating_sub(before);
            } else if spent >= *time {
                return Some(End::OutOfTime);
            }
        }
        if let Some((own_time, most)) = &mut self.sleep {
            own_time.sample_if_due();
            if own_time.slept() >= *most {
                return Some(End::OutOfTime);
            }
        }
        let spent = self.own_time.sample_if_due();
        if spent - self.heartbeat_at >= self.allowed {
            // A flood may be too slow to fill its budget before the time is up; which of the two comes first must not
            // depend on how busy the machine is.
            return Some(if self.printed() > self.output_bytes / FLOOD_SHARE { End::Flood } else { End::Hang });
        }
        if self.gives_up_standstills && self.heartbeat_at >= self.advanced_at + self.schedule * SLOW_RUN_FACTOR {
            return Some(End::Slow);
        }
        (self.own_time.watched() >= STARVED).then_some(End::Starved)
    }

    pub(super) fn time_left(&self) -> Option<Duration> {
        self.in_all.as_ref().map(|(own_time, time)| time.saturating_sub(own_time.spent()))
    }

    fn end_by_force(&mut self, end: End) -> End {
        self.child.kill();
        end
    }

    /// After the last frame: the program exits by itself, or is killed.
    fn leave(&mut self, state: &mut State<'_>, on_progress: &dyn Fn(&str, u64, u64)) {
        let patience = Instant::now() + Duration::from_millis(LEAVE_MS);
        while let Ok(chunk) = self.chunks.recv_timeout(patience.saturating_duration_since(Instant::now())) {
            self.take_in(&chunk, state, on_progress);
        }
        self.child.kill();
    }

    /// Handles a closed output, which usually means that the process has ended.
    fn dead(&mut self, state: &mut State<'_>, on_progress: &dyn Fn(&str, u64, u64)) -> End {
        let rest = std::mem::take(&mut self.partial);
        self.line(&rest, state, on_progress);
        if self.done {
            return End::Done;
        }
        self.own_time.restart();
        while self.own_time.sample_if_due() < Duration::from_millis(END_MS) && self.own_time.watched() < STARVED {
            if let Ok(Some(status)) = self.child.wait(SAMPLE_EVERY) {
                return End::Died(status);
            }
        }
        // The process closed its output and goes on: nothing can be heard from it any more.
        self.end_by_force(End::Mute)
    }

    fn take_in(&mut self, chunk: &[u8], state: &mut State<'_>, on_progress: &dyn Fn(&str, u64, u64)) {
        for piece in chunk.split_inclusive(|byte| *byte == b'\n') {
            self.partial.extend_from_slice(piece);
            if piece.ends_with(b"\n") {
                let mut line = std::mem::take(&mut self.partial);
                line.pop();
                self.line(&line, state, on_progress);
            }
        }
    }

    /// Bytes printed during the current check. An unfinished line counts, unless it is the beginning of a frame.
    fn printed(&self) -> u64 {
        let partial = if self.partial.starts_with(&self.prefix) { 0 } else { self.partial.len() as u64 };
        self.printed_bytes + partial
    }

    fn line(&mut self, line: &[u8], state: &mut State<'_>, on_progress: &dyn Fn(&str, u64, u64)) {
        let text = String::from_utf8_lossy(line);
        let text = text.strip_suffix('\r').unwrap_or(&text);
        if let Some(frame) = self.decoder.optional_frame(text) {
            return self.optional_frame(frame, state);
        }
        for line in self.decoder.line(text) {
            match line {
                Line::Frame(frame) => self.frame(frame, state, on_progress),
                Line::Printed(text) => self.print(&text),
            }
        }
    }

    fn optional_frame(&mut self, frame: OptionalFrame, state: &mut State<'_>) {
        match frame {
            OptionalFrame::Searched(searched) => state.outcome.searches.push(searched),
            OptionalFrame::Drawn(diagram) => state.outcome.passing_run = Some(diagram),
            OptionalFrame::Ungraded(response) => state.outcome.ungraded = Some(response),
            OptionalFrame::Failed(result) => {
                let printed = self.current.as_ref().map(|current| current.printed.finish()).unwrap_or_default();
                state.outcome.whole_failures.push(CheckResult { printed, ..*result });
            }
            OptionalFrame::Undrawn(result) => {
                if let Some(current) = self.current.as_mut().filter(|it| it.name == result.name && !it.finished) {
                    state.waiter.sees_undrawn(&result);
                    let printed = current.printed.finish();
                    current.undrawn = Some(CheckResult { printed, millis: millis(current.began), ..*result });
                }
            }
            OptionalFrame::Stalled(place) => self.stalled = place,
            OptionalFrame::Stuck(stuck) => self.stuck = Some(stuck),
            OptionalFrame::Advanced(advance) => self.advanced(SlowRun(advance), state),
            _ => {}
        }
    }

    fn advanced(&mut self, run: SlowRun, state: &mut State<'_>) {
        // Somebody waits for each move of a play, and it has no verdict that could depend on the machine.
        let Some(current) = self.current.as_ref().filter(|current| current.name != report::play::PLAY) else { return };
        self.advanced_at = self.own_time.spent();
        // A process also waits for its pipes, and on a busy machine for long. So only CPU time makes code slow.
        if self.own_time.computed() >= self.schedule {
            state.outcome.slow_run = Some(run);
            state.waiter.sees_slow_run(&current.name, run);
        }
        let pace = *self.pace.insert(Pace::after(self.pace, run.0, self.advanced_at));
        let is_too_long = |left: &Duration| state.waiter.max_run_time().is_some_and(|max| *left > max);
        let time_left = pace.time_left(self.schedule * PACE_SCHEDULES);
        self.given_up = time_left.filter(is_too_long).map(|left| run.given_up(left));
    }

    fn print(&mut self, text: &str) {
        self.printed_bytes += text.len() as u64 + 1;
        cause::append_output(&mut self.last_output, text);
        if let Some(current) = &mut self.current {
            current.printed.line(text);
        }
    }

    fn frame(&mut self, frame: Frame, state: &mut State<'_>, on_progress: &dyn Fn(&str, u64, u64)) {
        self.has_reported = true;
        if frame != Frame::Heartbeat {
            self.own_time.restart();
            self.allowed = self.schedule;
            self.advanced_at = Duration::ZERO;
            self.pace = None;
        }
        self.heartbeat_at = self.own_time.spent();
        self.stalled.clear();
        self.stuck = None;
        match frame {
            Frame::Heartbeat => {}
            Frame::Hello { misbuilt } => {
                state.outcome.misbuilt = misbuilt.or(state.outcome.misbuilt.take());
                self.allowed += Duration::from_millis(START_MS);
            }
            Frame::Started { check, .. } => {
                on_progress(&check, 0, 0);
                self.settle_prints(state);
                self.printed_bytes = 0;
                self.last_output.clear();
                let began = Instant::now();
                let printed = Printed::default();
                self.current = Some(Current { name: check, began, printed, finished: false, undrawn: None });
            }
            Frame::Progress { schedules, situations } => {
                let name = self.current.as_ref().map_or("", |current| &current.name);
                on_progress(name, schedules, situations);
            }
            Frame::Story => {
                if let Some(current) = &mut self.current {
                    current.printed = Printed::default();
                }
            }
            Frame::Drawing => self.allowed += Duration::from_millis(DRAWING_MS),
            Frame::Note(note) => drop(state.outcome.notes.insert(note)),
            Frame::Played(answer) => state.outcome.played = Some(answer.map(|answer| *answer)),
            Frame::Test(source) => state.outcome.test = Some(source),
            Frame::Flawed(flaw) => state.outcome.flaws.push(flaw),
            Frame::Probed(probe) => state.outcome.probes.push(probe),
            Frame::Fault(why) => self.fault = Some(why),
            Frame::Finished(result) => {
                if let Some(current) = self.current.as_mut().filter(|current| current.name == result.name) {
                    current.finished = true;
                    current.undrawn = None;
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
    pub(super) fn settle_prints(&mut self, state: &mut State<'_>) {
        if let Some(current) = self.current.as_ref().filter(|current| current.finished)
            && let Some(result) = state.results.get_mut(&current.name)
            && result.printed.is_empty()
        {
            result.printed = current.printed.finish();
        }
    }
}

pub(super) fn millis(since: Instant) -> u64 {
    u64::try_from(since.elapsed().as_millis()).unwrap_or(u64::MAX)
}

/// Not a secret: it only has to differ from what a learner prints by accident, or by looking at an older run.
fn nonce() -> String {
    use std::hash::{BuildHasher, RandomState};
    format!("{:016x}", RandomState::new().hash_one(std::process::id()))
}
