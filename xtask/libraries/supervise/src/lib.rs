//! Grading programs, watched from outside, up to a summary of their results.
//!
//! [`grade`] has a whole run. This file grades one exercise, in processes of its own.
//!
//! Whatever a learner's code does to its process, every other check still gets its verdict: a process that hangs, dies
//! or floods its output fails only its current check, and a new process goes on with the checks that are left. Standard
//! output and standard error share one pipe, because only the order within a pipe says which check a print belongs to.
//!
//! No verdict depends on the wall clock. A hang is detected by the [own time](crate::own_time) that is used up,
//! and a run that advances is never stopped, however [`slow`] it is. A hang is the only
//! limit on time that fails a check: any other leaves it without a verdict.
//! A failure that the machine may have caused (a program that can't be started, or that somebody else has killed) is
//! retried, and if it persists there is no verdict.
//!
//! Nor does a verdict depend on its story. A program reports a failure before it draws it, and that report stands
//! however the program ends.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::PathBuf;
use std::thread;
use std::time::Duration;

use course::Budget;
use report::coverage::Searched;
use report::play::Answer;
use report::probe::{Flaw, Probe, StoryRule};
use report::{CheckResult, CheckStatus, Style, Text};
use system::priority::Priority;

pub mod cause;
pub mod grade;
mod hang;
pub mod own_time;
pub mod play;
pub mod prepare;
mod process;
pub mod slow;

use cause::End;
use process::{Current, Run, millis};
use slow::SlowRun;

/// A very slow check counts as this many checks that hang.
const HANGS_PER_SLOW_CHECK: u64 = 3;

/// A run that gives signs of life, but does not advance, is given up after as long as this many runs that hang.
pub const SLOW_RUN_FACTOR: u32 = 10;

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
    /// Whether the learner's code is in other processes, so that how this program ends is not the learner's doing. Such a
    /// job is a judge's. It gives up nothing until its [`time`](Job::time) is over, and the wait for a hang is not part of that.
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
    pub notes: BTreeSet<report::Note>,
    /// The last position of a run that was slow. Unlike all else, it depends on the speed of the machine.
    pub slow_run: Option<SlowRun>,
    /// What the program said if it was not built correctly.
    pub misbuilt: Option<String>,
    /// What prevented a verdict, if it was not the learner's code. Such a check is undecided.
    pub fault: Option<String>,
    /// The result of a play, or why it was refused, if the job was a play.
    pub played: Option<Result<Answer, String>>,
    /// What each scenario has found by itself, if the job asked for that.
    pub probes: Vec<Probe>,
    /// What each search has left out, if the job asked for that.
    pub searches: Vec<Searched>,
    /// The rules that the stories break, if that was asked. A story that could not be drawn is always among them.
    pub flaws: Vec<Flaw>,
    /// The source of a test that makes the same run, if the job replayed a token and asked for that.
    pub test: Option<String>,
    /// The failures for which a short run was looked for, each with the story of its whole run.
    pub whole_failures: Vec<CheckResult>,
    /// The diagram of a replayed run that passes, if the job asked for that.
    pub passing_run: Option<Text>,
    /// The result of a run that earns no points, if the job was one.
    pub ungraded: Option<report::ungraded::Response>,
    /// What is left of [`Job::time`]. If that is zero, checks may be undecided for this reason alone.
    pub time_left: Option<Duration>,
}

impl Outcome {
    /// The result of a check with the story of its whole run, if it is told by a short one.
    pub fn whole_failure(&self, told: &CheckResult) -> Option<&CheckResult> {
        self.whole_failures.iter().find(|whole| whole.name == told.name && whole.counterexample != told.counterexample)
    }
}

/// Somebody who waits for a job, and may lose interest in some of its checks.
pub trait Waiter {
    /// Takes note of a verdict as soon as it is known.
    fn sees(&self, _result: &CheckResult) {}

    /// Takes note of a failure whose story is still being drawn.
    fn sees_undrawn(&self, _failure: &CheckResult) {}

    /// Takes note of how far a slow run of this check has come, several times a second.
    fn sees_slow_run(&self, _check: &str, _run: SlowRun) {}

    /// Whether the verdict of this check is still wanted. Once it is not, nor are those that follow it in the job.
    fn wants(&self, _check: &str) -> bool {
        true
    }

    /// How long a program may sleep in all. After that, it is out of time.
    fn most_sleep(&self) -> Option<Duration> {
        None
    }

    /// How much longer a slow run may need to reach its end. If it needs more, the job is out of time.
    fn max_run_time(&self) -> Option<Duration> {
        None
    }

    /// The message for the checks that have no verdict when the job is out of time.
    fn out_of_time_message(&self) -> &'static str {
        cause::OUT_OF_TIME
    }

    /// Whether a check that hangs is run once more, to find the call and its input.
    fn wants_hangs_located(&self) -> bool {
        false
    }

    /// The priority of the job's processes.
    fn priority(&self) -> Priority {
        Priority::Normal
    }
}

/// Wants every verdict.
struct WantsAll;

impl Waiter for WantsAll {}

/// Runs `job`; `on_progress` is called with every check that begins, and with the schedules and situations so far.
pub fn run(job: &Job, on_progress: &dyn Fn(&str, u64, u64)) -> Outcome {
    run_for(&WantsAll, job, on_progress)
}

/// As [`run`], but the outcome may lack the checks that `waiter` does not want.
pub fn run_for(waiter: &dyn Waiter, job: &Job, on_progress: &dyn Fn(&str, u64, u64)) -> Outcome {
    let mut state = State::new(job, waiter);
    while let Some(left) = state.left() {
        match Run::start(job, &left, state.outcome.time_left, waiter) {
            Ok(mut run) => {
                let end = run.watch(&mut state, on_progress);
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
struct State<'w> {
    waiter: &'w dyn Waiter,
    wanted: Vec<String>,
    results: BTreeMap<String, CheckResult>,
    /// The outcome so far, except the checks.
    outcome: Outcome,
    /// How often in a row the machine has kept the next check from its verdict.
    faults: u32,
    hangs: u64,
    hangs_allowed: u64,
}

impl<'w> State<'w> {
    fn new(job: &Job, waiter: &'w dyn Waiter) -> Self {
        // Counted in hangs, not on the clock: which checks are still run must not depend on how busy a machine is. The
        // last one that would fill the budget completely is left out, as starting programs takes time as well.
        let fit = job.budget.exercise_ms.div_ceil(job.budget.schedule_ms.max(1)).saturating_sub(1);
        State {
            waiter,
            wanted: job.checks.clone(),
            results: BTreeMap::new(),
            outcome: Outcome { time_left: job.time, ..Outcome::default() },
            faults: 0,
            hangs: 0,
            hangs_allowed: if job.apart { u64::MAX } else { fit.max(1) },
        }
    }

    /// The checks that are wanted and have no result.
    fn open(&self) -> impl Iterator<Item = &String> {
        self.wanted.iter().filter(|name| !self.results.contains_key(*name) && self.waiter.wants(name))
    }

    /// The checks still to run, if there are any and not too many have hung.
    fn left(&mut self) -> Option<Vec<String>> {
        let left: Vec<String> = self.open().cloned().collect();
        if self.hangs >= self.hangs_allowed {
            for name in &left {
                self.give_up(name, cause::NOT_RUN);
            }
            return None;
        }
        (!left.is_empty()).then_some(left)
    }

    /// Keeps the first result of a check that was asked for.
    fn record(&mut self, result: CheckResult) {
        if self.wanted.contains(&result.name) {
            self.waiter.sees(self.results.entry(result.name.clone()).or_insert(result));
        } else {
            self.outcome.unlisted.insert(result.name);
        }
    }

    /// Ends a check without a verdict, unless it has one.
    fn give_up(&mut self, check: &str, message: &str) {
        if !self.results.contains_key(check) {
            self.record(CheckResult::new(check, CheckStatus::Undecided, message).because(report::Reason::NotJudged));
        }
    }

    fn ended(&mut self, job: &Job, left: &[String], end: End, mut run: Run) {
        if let Some(failure) = run.current.as_mut().and_then(|current| self.known_failure(current)) {
            self.faults = 0;
            self.record(failure);
            if end != End::OutOfTime {
                return;
            }
        }
        if matches!(end, End::Done | End::OutOfTime) {
            let out_of_time = run.given_up.as_deref().unwrap_or(self.waiter.out_of_time_message());
            let why = if end == End::Done { cause::UNKNOWN_CHECK } else { out_of_time };
            // Every process settles at least one check, or else the loop over processes would never end.
            for name in left.iter().filter(|name| self.waiter.wants(name)) {
                self.give_up(name, why);
            }
            return;
        }
        if !run.has_reported {
            return self.retry_or_give_up(left, &cause::silent_start(&end, &run.last_output));
        }
        let current = run.current.as_ref().map(|current| current.name.clone());
        let running = current.filter(|name| left.contains(name) && !self.results.contains_key(name));
        let between = running.is_none();
        let next = left.iter().find(|name| !self.results.contains_key(*name)).cloned();
        let Some(name) = running.or(next) else { return };
        if let Some(why) = cause::machine_failure(&end, &run.last_output, run.fault.as_deref(), job.apart) {
            if end == End::Starved {
                self.faults = TRIES;
            }
            // Where the whole exercise has to be judged again, its other checks need not be judged now.
            return self.retry_or_give_up(if job.apart { left } else { std::slice::from_ref(&name) }, &why);
        }
        self.faults = 0;
        if end == End::Slow {
            self.hangs += HANGS_PER_SLOW_CHECK;
            return self.give_up(&name, &cause::standstill(&job.budget));
        }
        if end == End::Hang {
            self.hangs += 1;
            // Otherwise an endless loop in every check would use up the time, and get no score in place of a failure.
            if job.apart
                && let Some(left) = &mut self.outcome.time_left
            {
                *left += Duration::from_millis(job.budget.schedule_ms);
            }
        }
        let (status, message) = cause::explain(&end, &run.last_output, &job.budget, between);
        let place = report::terminal::sanitize(&run.stalled);
        let message = if end == End::Hang && !place.is_empty() { format!("{message}\n\n{place}") } else { message };
        let mut result = CheckResult::new(name, status, message);
        if end == End::Hang
            && !between
            && self.waiter.wants_hangs_located()
            && let Some(stuck) = hang::locate(job, &result.name)
        {
            result.message = hang::describe(&stuck, &job.budget);
            result.replay = stuck.token;
        }
        if let Some(current) = run.current.filter(|current| !current.finished) {
            result.millis = millis(current.began);
            result.printed = current.printed.finish();
        }
        self.record(result);
    }

    /// The failure of a check that was ended while its story was being drawn, or while a short run was looked for.
    /// Nothing that happens then changes a verdict.
    fn known_failure(&mut self, current: &mut Current) -> Option<CheckResult> {
        if !self.open().any(|name| *name == current.name) {
            return None;
        }
        if let Some(failure) = self.outcome.whole_failures.iter().find(|failure| failure.name == current.name) {
            return Some(failure.clone());
        }
        let mut failure = current.undrawn.take()?;
        if let Some(example) = &mut failure.counterexample {
            example.diagram.line().push(Style::Dim, cause::NOT_DRAWN);
        }
        let detail = "it could not be drawn".to_owned();
        self.outcome.flaws.push(Flaw { check: failure.name.clone(), rule: StoryRule::Rows, detail });
        Some(failure)
    }

    fn not_started(&mut self, left: &[String], error: &io::Error) {
        // The results may not be wanted any more.
        if error.kind() == io::ErrorKind::Interrupted {
            self.faults = TRIES;
        }
        let why =
            format!("the grading program could not be started ({error}); a full disk or a virus scanner may be why");
        self.retry_or_give_up(left, &why);
    }

    /// Something other than the learner's code has kept these checks from a verdict. They are retried; after the last
    /// try they have no verdict.
    fn retry_or_give_up(&mut self, checks: &[String], why: &str) {
        self.faults += 1;
        if self.faults < TRIES {
            return thread::sleep(RECOVERY * self.faults);
        }
        self.faults = 0;
        let message = format!("No verdict, and your code is not the cause: {why}. Run the check again.");
        for name in checks {
            self.give_up(name, &message);
        }
        self.outcome.fault.get_or_insert_with(|| why.to_owned());
    }

    fn outcome(mut self, job: &Job) -> Outcome {
        let checks = job.checks.iter().filter_map(|name| self.results.remove(name)).collect();
        Outcome { checks, ..self.outcome }
    }
}
