//! The result of one check.
//!
//! A verdict has seven possible values, and only one of them earns points. `Undecided` is for a check that never saw
//! the interesting thing happen: both "holds" and "violated" would be false then.

use serde::{Deserialize, Serialize};

use crate::panic::Panic;
use crate::text::{Text, sentence};

/// The explanation of [`CheckStatus::Undecided`] for learners. The message of the check says why it could not tell.
pub const UNDECIDED: &str =
    "Undecided means that the check could not tell whether the promise is kept. It earns no points.";

/// The verdict on one promise. Only [`CheckStatus::Holds`] earns credit.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum CheckStatus {
    /// Every schedule kept the promise, and the faults that test it did happen.
    Holds,
    /// At least one schedule breaks the promise, twice in the same way.
    Violated,
    /// No verdict: the evidence is missing, or the code behaves differently each time it is run.
    Undecided,
    /// The learner's code panicked.
    Panicked,
    /// A single schedule used up its time budget.
    TimedOut,
    /// The process ended in the middle of the check.
    Aborted,
    /// The code under test is still a `todo!()`.
    NotImplemented,
}

impl CheckStatus {
    /// The name used in JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            CheckStatus::Holds => "holds",
            CheckStatus::Violated => "violated",
            CheckStatus::Undecided => "undecided",
            CheckStatus::Panicked => "panicked",
            CheckStatus::TimedOut => "timed_out",
            CheckStatus::Aborted => "aborted",
            CheckStatus::NotImplemented => "not_implemented",
        }
    }
}

/// Why a check has its status, where a command acts on that.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Reason {
    /// The check was not run to its end, so its result says nothing about the code.
    NotJudged,
    /// The token to replay was refused, for this reason. That says nothing about the code either.
    TokenRefused(String),
    /// Two runs of one schedule differed.
    NotDeterministic,
    /// The code has panicked, or has reached a `todo!()`.
    Panic(Panic),
    /// A rule of an exercise with layers has failed, and its message says which layer may be the cause.
    InALayer,
}

/// The message for [`Reason::NotDeterministic`]. `suspects` are the lines that are the likely cause, if any are known.
pub fn not_deterministic(suspects: Option<&str>) -> String {
    let suspects = suspects.map_or_else(String::new, |lines| format!("Look first at {lines}. "));
    format!(
        "Your code behaved differently when the same schedule was run a second time, so no verdict could be trusted. \
         {suspects}Usual causes: std::time::Instant or SystemTime (use tokio::time::Instant, or in a process the clocks of its \
         context), rand::rng() or another unseeded source (use the generator that was handed to you), threads and \
         spawn_blocking, the hash tables of another crate, a static that changes (only `cargo xtask` gives each node its own)."
    )
}

/// The result of one check.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckResult {
    /// The promise, as an identifier: `a_lost_request_is_retried`.
    pub name: String,
    /// The title in `exercise.toml`, if the check has one there. A command that has the course at hand fills it in.
    #[serde(skip)]
    pub title: Option<String>,
    /// The verdict.
    pub status: CheckStatus,
    /// Why it has that status, where a command acts on that.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<Reason>,
    /// How many schedules were run, not counting the runs for shrinking and confirming.
    pub schedules: u64,
    /// Real time spent, in milliseconds. The only field that differs between two runs of the same code.
    pub millis: u64,
    /// The message for the learner, in a paragraph; empty when the promise holds.
    pub message: String,
    /// A token for `cargo xtask replay`, where there is a schedule to run again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replay: Option<String>,
    /// How the promise broke, if it did.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub counterexample: Option<Counterexample>,
    /// The file that shows the failure as a page, if one was written.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub page: Option<String>,
    /// The text that the learner's code printed during this check, truncated to a few kilobytes.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub printed: String,
}

impl CheckResult {
    /// A result without a counterexample, for a check that ended in `status`.
    pub fn new(name: impl Into<String>, status: CheckStatus, message: impl Into<String>) -> Self {
        CheckResult {
            name: name.into(),
            title: None,
            status,
            reason: None,
            schedules: 0,
            millis: 0,
            message: message.into(),
            replay: None,
            counterexample: None,
            page: None,
            printed: String::new(),
        }
    }

    /// The same result, with this reason.
    pub fn because(self, reason: Reason) -> Self {
        CheckResult { reason: Some(reason), ..self }
    }

    /// What people call the check.
    pub fn title(&self) -> String {
        self.title.clone().unwrap_or_else(|| sentence(&self.name))
    }

    /// The panic or the `todo!()` that has ended the check.
    pub fn panic(&self) -> Option<&Panic> {
        if let Some(Reason::Panic(panic)) = &self.reason { Some(panic) } else { None }
    }

    /// Whether the check was run to its end.
    pub fn is_judged(&self) -> bool {
        self.reason != Some(Reason::NotJudged)
    }

    /// The name of the promise whose sentence is broken. A check may count the runs of other promises, and a rule may test
    /// several. A panic breaks none in particular, so then it is the name of the check.
    pub fn promise(&self) -> &str {
        let named = self.counterexample.as_ref().and_then(|example| example.screen.promise.as_deref());
        let judged = || Some(crate::token::parse(self.replay.as_deref()?)?.check);
        named.or_else(judged).filter(|_| self.status == CheckStatus::Violated).unwrap_or(&self.name)
    }

    /// Whether this check earns its points.
    pub fn holds(&self) -> bool {
        self.status == CheckStatus::Holds
    }

    /// Whether a run has gone wrong. Code that is not deterministic is undecided, but it has a story.
    pub fn shows_a_bug(&self) -> bool {
        !self.holds() && (self.status != CheckStatus::Undecided || self.counterexample.is_some())
    }
}

/// The shortest story of how a promise breaks.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Counterexample {
    /// A description of the violation, in one sentence with values.
    pub happened: String,
    /// The required behaviour, in full.
    pub expected: String,
    /// The title of the item of the contract's fine print that the failure depends on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub fine_print: Option<String>,
    /// The observed behaviour, in full.
    pub actual: String,
    /// The faults and workload steps that are needed for the failure, described for the learner. None of them can be
    /// left out.
    pub schedule: Vec<String>,
    /// How many entries the schedule had before it was shrunk to `schedule`.
    pub entries_before: usize,
    /// A diagram of the events that led to the failure.
    pub diagram: Text,
    /// A drawing that belongs to the verdict: the clients' operations as time intervals, if the failure is about them.
    /// On a screen, a panic has its place and its source line here.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub intervals: Option<Text>,
    /// Where the lesson explains it: `ch01#flaky_rpc`.
    pub lesson: String,
    /// The details that are added if a person is to read the story on a screen. The JSON of `check` and `grade` never
    /// has it.
    #[serde(default, skip_serializing_if = "Screen::is_empty")]
    pub screen: Screen,
}

/// The [promise](Screen::promise) of a story that has no crash, although its promise is about crashes. The bug is
/// then in the code for any stage.
pub const WITHOUT_A_CRASH: &str = "The promises hold even without a crash";

/// The parts of a story that only a screen needs.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Screen {
    /// The name of the promise whose sentence is broken, if one is.
    pub promise: Option<String>,
    /// How many events the run has up to the failure.
    pub events: u32,
    /// The diagram in ever fewer lines.
    pub shorter_diagrams: Vec<Text>,
    /// The states of the nodes that the verdict names, and then the note on another promise that is broken. Each begins
    /// at the margin, and its further lines are indented.
    pub held: Text,
}

impl Screen {
    fn is_empty(&self) -> bool {
        *self == Screen::default()
    }
}
