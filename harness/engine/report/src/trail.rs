//! The steps of a failure for a terminal, and what the probes of `cargo xtask debug` have recorded in them.
//!
//! A *probe* is a call that the debugger has inserted. It has a number, and only the debugger knows its line. A *stretch*
//! is code that ran without a break: a handler, a call of a plain function, or async code from one `await` to the next.

use serde::{Deserialize, Serialize};

use crate::Place;

/// The extension of the file with the [`Recording`]. A grading program writes it beside the page. The steps have hits
/// of probes only if the program is given `--trail`.
pub const ENDING: &str = "steps.json";

/// The extension of the script beside a page, from which the page learns that it is out of date.
pub const STAMP_ENDING: &str = "stamp.js";

/// What stands in a page in place of the learner's code.
pub const CODE_SLOT: &str = r#"<script type="application/json" id="code">null</script>"#;

/// The steps of a failure's page, with the code that ran in each.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Recording {
    /// It is the same for two runs with the same events and states, wherever their code is.
    pub digest: u64,
    /// Whether the run has no events, so that each step is a call of a plain function.
    pub is_of_calls: bool,
    /// The number of the step at which the page opens.
    pub opening: usize,
    /// The number of the step at which the promise breaks. Among calls, it is the one that the verdict names, if any.
    pub focus: Option<usize>,
    /// The steps, in their order.
    pub steps: Vec<RecordedStep>,
}

impl Recording {
    /// The text of its file.
    pub fn to_json(&self) -> String {
        serde_json::to_string(self).expect("it has only string keys")
    }
}

/// One step of a [`Recording`].
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct RecordedStep {
    /// Its number on the page, from 1.
    pub number: usize,
    /// What the first column of a report has for it: its number in a short run, or else its time in milliseconds.
    pub label: Option<u64>,
    /// What happens: "n1 gets Vote from n2".
    pub title: String,
    /// Its virtual time. A call of a plain function has none.
    pub at_ms: Option<u64>,
    /// The number of the step that has sent the message which arrives in this one.
    pub sender: Option<usize>,
    /// What it has changed and done. What a crash has prevented is not among these.
    pub outcomes: Vec<Outcome>,
    /// Its messages to other nodes: "Vote to n2".
    pub sends: Vec<String>,
    /// The code that ran.
    pub stretches: Vec<Stretch>,
}

/// One thing that a step has changed or done, in words.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", content = "text", rename_all = "snake_case")]
pub enum Outcome {
    /// A field has a new value: "term: 1 → 2".
    Change(String),
    /// A message, a timer, an output, a write, or the result of a call: "sends Vote to n2", "returns 3".
    Effect(String),
    /// A message is lost, or a crash or a panic ends the handler.
    Fault(String),
    /// A line that the learner's code has printed.
    Print(String),
}

/// Code that ran without a break. If a crash has interrupted it, its hits and effects are those before the crash.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Stretch {
    /// For a plain function: its call.
    pub call: Option<Call>,
    /// For async code: the virtual time.
    pub at_ms: Option<u64>,
    /// The probes that were reached, in the order of their first hits.
    pub hits: Vec<Hit>,
    /// The calls of a node's context that have an effect, in their order.
    pub effects: Vec<CallSite>,
    /// The lines that async code or a plain function has printed. Those of a node are among its changes.
    pub prints: Vec<String>,
    /// Why it did not reach its end.
    pub stop: Option<Stop>,
}

/// A call of a plain function.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Call {
    /// Its number in its test case, from 1.
    pub number: usize,
    /// The call as source code: `replicas("a", 5)`.
    pub text: String,
    /// The `Debug` text of its result; `None` if that is `()`, or if the call has panicked.
    pub returned: Option<String>,
    /// Whether it is the call that the verdict names.
    pub is_named: bool,
}

/// What ends a stretch before its time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum Stop {
    /// The node crashes.
    Crash {
        /// The effect next to the crash; `None` if it comes after all effects that are recorded.
        at: Option<(Side, CallSite)>,
        /// The probe that was reached last before the crash.
        last_probe: Option<u32>,
        /// The hits that the whole stretch would have had without the crash.
        hits_without_it: Vec<Hit>,
        /// The effects that did not take place.
        prevented: Vec<CallSite>,
    },
    /// The code panics. The effects that a handler has asked for until then never take place.
    Panic {
        /// Where, as the compiler has named it.
        place: Option<Place>,
        /// The probe that was reached last before the panic.
        last_probe: Option<u32>,
    },
}

/// On which side of an effect a crash comes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Side {
    /// The effect does not take place.
    Before,
    /// It is the last that takes place.
    After,
}

/// All hits of one probe in a stretch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Hit {
    /// The number of the probe.
    pub probe: u32,
    /// How often it was reached.
    pub count: u32,
    /// The `Debug` texts that it has reported. Of many, these are the first and the last few, with `…` between them.
    pub values: Vec<String>,
    /// For a condition: how often in a row it has had each of `values`, which then alternate.
    pub repeats: Vec<u32>,
}

/// Where a node's code has asked for an effect.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct CallSite {
    /// The effect.
    pub kind: EffectKind,
    /// The file, as the compiler has named it.
    pub file: String,
    /// The line, from 1.
    pub line: u32,
}

impl CallSite {
    /// The place of an effect.
    pub fn new(kind: EffectKind, file: &str, line: u32) -> Self {
        CallSite { kind, file: file.to_owned(), line }
    }
}

/// What a node can ask of its context.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum EffectKind {
    /// A message to another node.
    Send,
    /// A message to the node itself.
    SendToSelf,
    /// A timer is set.
    SetTimer,
    /// A running timer is stopped.
    CancelTimer,
    /// An output.
    Output,
    /// A write to the disk.
    Write,
    /// A sync of the disk.
    Sync,
}
