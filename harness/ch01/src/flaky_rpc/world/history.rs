//! The history of a run, which the rules read: every call, every attempt, and every charge that the bank applied.

use std::fmt;

use sim::EventId;

use super::super::contract::*;
use super::schedule::{Fate, Setup};
use crate::story;

/// Everything that was observed in a run.
pub struct History {
    pub setup: Setup,
    /// The start and the end of each outage of the bank, in milliseconds.
    pub outages: Vec<(u64, u64)>,
    pub calls: Vec<CallRecord>,
    pub attempts: Vec<AttemptRecord>,
    /// Every charge the bank has applied, with its receipt.
    pub applied: Vec<Applied>,
}

/// A charge that the bank has applied.
pub struct Applied {
    pub key: IdempotencyKey,
    pub charge: Charge,
    pub receipt: Receipt,
    pub at_ms: u64,
    /// The event at which its attempt reached the bank.
    pub event: EventId,
}

/// One call, as its caller saw it.
#[derive(Clone, Debug)]
pub struct CallRecord {
    pub client: u32,
    pub charge: Charge,
    pub began_ms: u64,
    pub ended_ms: u64,
    /// The event at which the call ended.
    pub ended: EventId,
    /// The first event after the call's deadline, if the call was still in progress then.
    pub overdue: Option<EventId>,
    pub outcome: CallOutcome,
}

/// How a call ended.
#[derive(Clone, Debug, PartialEq)]
pub enum CallOutcome {
    Returned(Result<Receipt, CallError>),
    /// Its caller went away.
    Dropped,
    /// The call had still not returned a long time after its deadline.
    Never,
}

impl fmt::Display for CallOutcome {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            CallOutcome::Returned(Ok(receipt)) => write!(out, "receipt {}", receipt.number),
            CallOutcome::Returned(Err(error)) => write!(out, "the error {}", story::debug(error)),
            CallOutcome::Dropped => out.write_str("no result, because its caller went away"),
            CallOutcome::Never => out.write_str("still no result"),
        }
    }
}

/// One attempt, as the link saw it.
#[derive(Clone, Debug)]
pub struct AttemptRecord {
    pub client: u32,
    pub nth: u32,
    pub attempt: Attempt,
    pub at_ms: u64,
    /// When and how the attempt ended; `None` while it is in progress.
    pub ended: Option<(u64, AttemptEnd)>,
    /// The event that shows how the attempt ended.
    pub event: Option<EventId>,
    /// When and at which event the request reached the bank, or was lost.
    pub reached: Option<(u64, EventId)>,
    /// The fault that the attempt has met.
    pub fate: Option<Fate>,
}

impl AttemptRecord {
    /// The error that the attempt ended with, if any.
    pub fn error(&self) -> Option<&TransportError> {
        if let Some((_, AttemptEnd::Failed(error))) = &self.ended { Some(error) } else { None }
    }

    /// Whether the attempt ended with neither a refusal nor the receipt of its own call.
    pub fn needs_retry(&self) -> bool {
        match &self.ended {
            Some((_, AttemptEnd::Answered(_))) => self.got_late_reply(),
            Some((_, AttemptEnd::Failed(TransportError::Rejected { .. }))) | None => false,
            Some(_) => true,
        }
    }

    /// Whether it got the reply to another call.
    pub fn got_late_reply(&self) -> bool {
        matches!(&self.ended, Some((_, AttemptEnd::Answered(reply))) if reply.answers != self.attempt.key)
    }

    /// How long the server asked the client to wait after this attempt; 0 if it did not ask.
    pub fn retry_after_ms(&self) -> u64 {
        if let Some(TransportError::Overloaded { retry_after_ms }) = self.error() { *retry_after_ms } else { 0 }
    }
}

/// How an attempt ended.
#[derive(Clone, Debug, PartialEq)]
pub enum AttemptEnd {
    Answered(Reply),
    Failed(TransportError),
    GivenUp,
}

/// How long after its deadline the world still waits for a call to return. The call has broken the contract by then;
/// the wait only lets a report tell a late result from none.
pub const OVERTIME_MS: u64 = 5_000;

/// Events that are counted in each run. A check passes only if the events that it names have occurred.
pub mod evidence {
    pub const REQUEST_LOST: &str = "a request is lost";
    pub const REPLY_LOST: &str = "a reply is lost";
    pub const LATE_REPLY: &str = "a late reply comes to an attempt of another call";
    pub const UNREACHABLE: &str = "an attempt finds nobody listening";
    pub const OVERLOADED: &str = "the server asks a client to retry later";
    pub const REJECTED: &str = "the bank refuses a charge";
    pub const DROPPED: &str = "a caller goes away while its call is in progress";
    pub const ANSWERED: &str = "the bank answers";
    pub const RETRIED: &str = "a call is retried after an attempt has failed";
    pub const WAITED: &str = "many calls all wait before their third retry";
    pub const CAME_BACK: &str = "most of the clients that failed together retry";
    pub const BUDGET_USED: &str = "the retry budget is used up";
    pub const HELD_BACK: &str = "the budget holds a retry back";
    pub const RETRIED_LATER: &str = "a client retries when it was told to";
    pub const AFTER_OUTAGE: &str = "a call begins after an outage";
    pub const DEADLINE_MET: &str = "a call is ended by its deadline";
    pub const ERROR_TO_REPORT: &str = "a failed call has an error to report";
}
