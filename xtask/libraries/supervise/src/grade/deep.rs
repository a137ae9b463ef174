//! The runs of `--deep` for code that has passed, while nobody waits for them.
//!
//! A bug that it finds is a failure like any other. Finding none is no verdict, because how far it gets depends on the
//! machine. To spare that machine, it runs one process at a time at low priority, leaves the processor to a compiler, and
//! ends when its time is up.
//!
//! It can only take a pass away, so it may be bounded by real time. It reuses the program that has just passed. When a
//! compiler needs the core, it ends its process and later begins that check again, because not every system can suspend
//! a process.

use std::cell::Cell;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use build::programs::{BuildLock, Programs};
use course::found_runs::FoundRuns;
use course::{Context, stories};
use report::{CheckResult, Summary};
use system::priority::Priority;

use super::found::{self, LateFailure};
use super::read::Entry;
use super::request::Request;
use super::run;
use crate::{Job, Outcome, Waiter};

/// For how many minutes a deep check runs at most, by the wall clock. Pauses for a compiler don't count.
pub const MAX_MINUTES: u64 = 2;

/// How often it looks whether a command is compiling.
const POLL_EVERY: Duration = Duration::from_millis(100);

/// The grading program of one exercise, kept after its check.
#[derive(Debug)]
pub struct DeepCheck {
    job: Job,
    /// The result of that check, and the text of the file.
    passed: Summary,
    text: String,
    /// The program is removed with this.
    _programs: Programs,
}

/// How far a deep check has got.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Coverage {
    /// How many checks have begun.
    pub begun: usize,
    /// How many of them have run to their end.
    pub finished: usize,
    /// How many checks the exercise has.
    pub checks: usize,
    /// The schedules of all checks so far.
    pub schedules: u64,
    /// Whether it is waiting for a compiler.
    pub is_paused: bool,
}

/// A promise that does not hold in a deep check.
#[derive(Clone, Debug)]
struct Bug {
    /// The check that found it.
    check: CheckResult,
    /// What the grading program has said besides.
    notes: Vec<report::Note>,
}

/// The result of an exercise in which a deep check has found a bug.
#[derive(Clone, Debug)]
pub struct Refuted {
    /// The name of the check that found it.
    pub check: String,
    /// What an ordinary check reports from now on.
    pub summary: Summary,
}

/// How a deep check has ended.
#[derive(Clone, Debug)]
pub enum Ending<F = Refuted> {
    /// It has found a bug.
    Found(Box<F>),
    /// It has found none, as far as it got.
    Nothing(Coverage),
    /// Something other than the learner's code has prevented it.
    Fault(String),
}

/// What a deep check shares with the thread that shows it.
#[derive(Debug, Default)]
pub struct Control {
    is_cancelled: AtomicBool,
    coverage: Mutex<Coverage>,
}

impl Control {
    /// Makes the deep check end, and start no further process.
    pub fn cancel(&self) {
        self.is_cancelled.store(true, Ordering::SeqCst);
    }

    /// How far it has got.
    pub fn coverage(&self) -> Coverage {
        *self.lock()
    }

    fn is_cancelled(&self) -> bool {
        self.is_cancelled.load(Ordering::SeqCst)
    }

    fn lock(&self) -> MutexGuard<'_, Coverage> {
        self.coverage.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl DeepCheck {
    pub(super) fn new(
        context: &Context,
        request: &Request<'_>,
        entry: &Entry<'_>,
        passed: &Summary,
        programs: Programs,
    ) -> Option<Self> {
        let mut job = run::job(context, request, entry)?;
        job.options.push("--deep".to_owned());
        Some(DeepCheck { job, passed: passed.clone(), text: entry.text().to_owned(), _programs: programs })
    }

    /// Runs the checks until one finds a bug, and remembers that for the source with this fingerprint. The `suspect`
    /// has found one before, so it comes first.
    pub fn run(self, context: &Context, source: &str, suspect: Option<&str>, control: &Control) -> Ending {
        let runner = Runner { control, is_compiling: &|| BuildLock::is_taken(context), run: &crate::run_for };
        match runner.all(&self.job, suspect, Duration::from_secs(60 * MAX_MINUTES)) {
            // A process that we have killed can look like one that has aborted.
            Ending::Found(bug) if control.is_cancelled() && bug.check.replay.is_none() => {
                Ending::Nothing(control.coverage())
            }
            Ending::Found(bug) => Ending::Found(Box::new(self.remember(context, source, *bug))),
            Ending::Nothing(coverage) => Ending::Nothing(coverage),
            Ending::Fault(why) => Ending::Fault(why),
        }
    }

    fn remember(&self, context: &Context, source: &str, Bug { mut check, mut notes }: Bug) -> Refuted {
        let id = &self.job.exercise;
        let found = FoundRuns::of_source(&context.root, id, source.to_owned());
        notes.extend(found::record(&found, &[(check.name.clone(), found::rerun_of(&check, None, true))], &[]));
        stories::name_page(context, &mut check);
        let mut refuted = Refuted { check: check.name.clone(), summary: self.passed.clone() };
        LateFailure { id, text: &self.text, check, notes }.refute(context, &mut refuted.summary, true);
        refuted
    }
}

/// [`crate::run_for`], or what a test has in its place.
type RunJob<'a> = &'a dyn Fn(&dyn Waiter, &Job, &dyn Fn(&str, u64, u64)) -> Outcome;

struct Runner<'a> {
    control: &'a Control,
    is_compiling: &'a dyn Fn() -> bool,
    run: RunJob<'a>,
}

impl Runner<'_> {
    /// Each check gets an equal share of the time that is left, so that a long one can't keep the others from running. A
    /// suspect gets half of it.
    fn all(&self, job: &Job, suspect: Option<&str>, mut left: Duration) -> Ending<Bug> {
        let is_suspect = |check: &String| suspect == Some(check.as_str());
        let mut checks = job.checks.clone();
        checks.sort_by_key(|check| !is_suspect(check));
        self.control.lock().checks = checks.len();
        for (index, check) in checks.iter().enumerate() {
            self.control.lock().begun = index + 1;
            let open = checks.len() - index;
            let share = left / if is_suspect(check) { open.min(2) } else { open } as u32;
            let (mut outcome, took) = self.one(&Job { checks: vec![check.clone()], ..job.clone() }, share);
            left = left.saturating_sub(took);
            if let Some(why) = outcome.fault {
                return Ending::Fault(why);
            }
            match outcome.checks.pop() {
                Some(check) if check.holds() => self.control.lock().finished += 1,
                Some(check) if check.shows_a_bug() => {
                    return Ending::Found(Box::new(Bug { check, notes: outcome.notes.into_iter().collect() }));
                }
                _ => {}
            }
        }
        Ending::Nothing(self.control.coverage())
    }

    /// Runs one check for at most this long, and returns how long it ran. After a pause it begins again, because not every
    /// system can suspend a process.
    fn one(&self, job: &Job, share: Duration) -> (Outcome, Duration) {
        let before = self.control.coverage().schedules;
        let count = |_: &str, schedules: u64, _: u64| {
            let mut coverage = self.control.lock();
            coverage.schedules = coverage.schedules.max(before + schedules);
        };
        let mut took = Duration::ZERO;
        loop {
            self.wait_for_compilers();
            let began = Instant::now();
            let until = began + share.saturating_sub(took);
            let attempt = Attempt { runner: self, until, polled: Cell::new(None), has_yielded: Cell::new(false) };
            let outcome = (self.run)(&attempt, job, &count);
            took += began.elapsed();
            outcome.checks.iter().for_each(|check| count(&check.name, check.schedules, 0));
            if !attempt.has_yielded.get() || !outcome.checks.is_empty() {
                return (outcome, took);
            }
        }
    }

    fn wait_for_compilers(&self) {
        while !self.control.is_cancelled() && (self.is_compiling)() {
            self.control.lock().is_paused = true;
            thread::sleep(POLL_EVERY);
        }
        self.control.lock().is_paused = false;
    }
}

/// Wants a check until it is cancelled, its time is up, or a command begins to compile.
struct Attempt<'a> {
    runner: &'a Runner<'a>,
    until: Instant,
    polled: Cell<Option<Instant>>,
    has_yielded: Cell<bool>,
}

impl Waiter for Attempt<'_> {
    fn wants(&self, _check: &str) -> bool {
        let now = Instant::now();
        if self.runner.control.is_cancelled() || now >= self.until || self.has_yielded.get() {
            return false;
        }
        if self.polled.get().is_none_or(|polled| now >= polled + POLL_EVERY) {
            self.polled.set(Some(now));
            self.has_yielded.set((self.runner.is_compiling)());
        }
        !self.has_yielded.get()
    }

    fn priority(&self) -> Priority {
        Priority::Low
    }
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use course::Budget;
    use report::{CheckStatus, Counterexample};

    use super::*;

    const AMPLE: Duration = Duration::from_secs(3600);

    /// A deep check of checks that do what their names say. Returns its ending and the checks that were started.
    fn deep(checks: &[&str], suspect: Option<&str>, time: Duration) -> (Ending<Bug>, Vec<String>) {
        let started = RefCell::new(Vec::new());
        let run = |waiter: &dyn Waiter, job: &Job, _: &dyn Fn(&str, u64, u64)| {
            let name = job.checks[0].as_str();
            started.borrow_mut().push(name.to_owned());
            let result = |status| CheckResult { schedules: 10, ..CheckResult::new(name, status, "") };
            while name == "endless" && waiter.wants(name) {
                thread::yield_now();
            }
            let check = match name {
                "holds" => Some(result(CheckStatus::Holds)),
                "breaks" => Some(result(CheckStatus::Violated)),
                "hangs" => Some(result(CheckStatus::TimedOut)),
                "untested" | "killed" => Some(result(CheckStatus::Undecided)),
                "varies" => Some(CheckResult {
                    counterexample: Some(Counterexample::default()),
                    ..result(CheckStatus::Undecided)
                }),
                _ => None,
            };
            let fault = (name == "killed").then(|| "signal 9".to_owned());
            Outcome { checks: check.into_iter().collect(), fault, ..Outcome::default() }
        };
        let job = Job {
            program: "grade".into(),
            exercise: "toy".to_owned(),
            checks: checks.iter().map(ToString::to_string).collect(),
            unlisted: false,
            options: Vec::new(),
            budget: Budget { schedule_ms: 1, exercise_ms: 1, memory_mib: 1, output_kib: 1, grade_s: 1 },
            time: None,
            apart: false,
        };
        let ending =
            Runner { control: &Control::default(), is_compiling: &|| false, run: &run }.all(&job, suspect, time);
        (ending, started.take())
    }

    #[test]
    fn it_ends_with_the_first_bug() {
        for bug in ["breaks", "hangs", "varies"] {
            let (ending, started) = deep(&["holds", bug, "endless"], None, AMPLE);
            assert!(matches!(ending, Ending::Found(found) if found.check.name == bug), "{bug}");
            assert_eq!(started, ["holds", bug]);
        }
    }

    #[test]
    fn a_check_that_runs_out_of_time_or_of_evidence_is_no_bug_and_is_not_finished() {
        let (ending, _) = deep(&["endless", "untested", "holds"], None, Duration::from_millis(30));
        let expected = Coverage { begun: 3, finished: 1, checks: 3, schedules: 20, is_paused: false };
        assert!(matches!(ending, Ending::Nothing(coverage) if coverage == expected), "{ending:?}");
    }

    #[test]
    fn a_fault_of_the_machine_is_no_bug() {
        assert!(matches!(deep(&["killed", "breaks"], None, AMPLE).0, Ending::Fault(_)));
    }

    #[test]
    fn the_check_that_has_found_a_bug_before_comes_first() {
        assert_eq!(deep(&["holds", "untested", "breaks"], Some("breaks"), AMPLE).1, ["breaks"]);
    }
}
