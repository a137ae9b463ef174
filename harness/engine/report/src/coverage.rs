//! What a search that has found no failure has left out.
//!
//! A search explores the runs of a small cluster. A *situation* is the released name of a global state.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

/// A reason why a search has not covered every run of its cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[non_exhaustive]
pub enum Gap {
    /// The search tries only some runs by design, as an adversary and random walks do.
    Sample,
    /// It has stopped at its limit on global states.
    #[serde(rename = "situations")]
    States,
    /// It has stopped at its limit on calls of the code under test.
    HandlerCalls,
    /// An exchange had too many rounds.
    Rounds,
    /// An exchange had too many deliveries.
    Deliveries,
    /// A timer was not reached, because the earlier timers of its node had too many effects.
    BusyTimers,
    /// A step had more timers, messages or crash points to choose from than a token can name.
    Choices,
    /// Global states that differ in the age of a late message were merged, and some late message has expired.
    LateMessageAge,
    /// A run broke the promise before the fault that the search is about. It was neither reported nor continued.
    EarlyViolations,
    /// The recovery without faults was not run from every global state.
    RecoverySample,
    /// A recovery was ended before its deadline, because it had many events.
    RecoveryEvents,
    /// A run seemed to break the promise, and kept it in its exact replay. It was not continued.
    FalseAlarms,
    /// After many false alarms, a run that seemed to break the promise was not replayed.
    Unreplayed,
    /// A deep search has stopped at its limit on the total amount of work.
    Work,
    /// The code implements `Hash` by hand, so states that differ may have been merged.
    HandWrittenHash,
}

/// The flag that tells a grading program of a [hand-written `Hash`](Gap::HandWrittenHash).
pub const HAND_WRITTEN_HASH: &str = "--hand-written-hash";

impl Gap {
    /// The gap's name, as in the JSON.
    pub fn as_str(self) -> &'static str {
        match self {
            Gap::Sample => "sample",
            Gap::States => "situations",
            Gap::HandlerCalls => "handler_calls",
            Gap::Rounds => "rounds",
            Gap::Deliveries => "deliveries",
            Gap::BusyTimers => "busy_timers",
            Gap::Choices => "choices",
            Gap::LateMessageAge => "late_message_age",
            Gap::EarlyViolations => "early_violations",
            Gap::RecoverySample => "recovery_sample",
            Gap::RecoveryEvents => "recovery_events",
            Gap::FalseAlarms => "false_alarms",
            Gap::Unreplayed => "unreplayed",
            Gap::Work => "work",
            Gap::HandWrittenHash => "hand_written_hash",
        }
    }
}

/// All gaps of one search. There are none if it has covered every run.
pub type Gaps = BTreeSet<Gap>;

/// A search of a check that has found no failure.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Searched {
    /// The check that the search counts for.
    pub check: String,
    /// The name of the search, as in a [`Probe`](crate::probe::Probe).
    pub search: String,
    /// What it has left out.
    pub gaps: Gaps,
}

impl Searched {
    /// The search of this name in this check.
    pub fn new(check: impl Into<String>, search: impl Into<String>, gaps: Gaps) -> Self {
        Searched { check: check.into(), search: search.into(), gaps }
    }
}
