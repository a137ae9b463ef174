//! The types of a schedule for a load balancer: its settings, and its entries, which are calls, updates and faults.
//!
//! Every instance answers after the same time, however many calls it has. So the load that a balancer sees comes only
//! from its own choices. Attempts are numbered per instance, from 1, and faults refer to them by that number.

use std::fmt;

use crate::moving_targets::contract::*;
use crate::story;

/// How long a request takes to reach an instance.
pub const TRAVEL_MS: u64 = 1;

/// The fixed settings of a schedule.
#[derive(Clone, Debug)]
pub struct Setup {
    /// The balancer's policy.
    pub policy: Policy,
    /// How many instances are announced at 0 ms, with version 1.
    pub instances: u32,
    /// The distance between instance numbers: at 1 they are `i1`, `i2`, …
    pub apart: u32,
    /// How long an instance takes to answer, unless it is slow.
    pub answers_after_ms: u64,
}

impl Setup {
    /// The instance that would have this number if the numbers had no gaps.
    pub fn instance(&self, number: u32) -> InstanceId {
        InstanceId(1 + (number - 1) * self.apart)
    }
}

/// A step of the workload or a fault.
#[derive(Clone, Debug, PartialEq)]
pub enum Entry {
    /// Calls. Their callers may give up after some time, or with 0 before any other task has run.
    Calls { from_ms: u64, count: u64, every_ms: u64, give_up_after_ms: Option<u64> },
    /// The registry announces something.
    News { at_ms: u64, event: Event },
    /// The instance answers no attempt that begins in this interval.
    Fails { instance: InstanceId, from_ms: u64, to_ms: u64, how: NetworkError },
    /// The instance refuses the attempts with these numbers.
    FailsAttempts { instance: InstanceId, first: u64, last: u64 },
    /// An instance takes longer for attempts that begin in this interval.
    Slow { instance: InstanceId, from_ms: u64, to_ms: u64, answers_after_ms: u64 },
    /// The registry cannot be reached.
    RegistryDown { from_ms: u64, to_ms: u64 },
}

/// Failure reports use the alternate form, `{:#}`. The plain form must not change: replay tokens hold a digest of it.
impl fmt::Display for Entry {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Entry::Calls { from_ms, count: 1, give_up_after_ms, .. } if out.alternate() => {
                write!(out, "a call at {from_ms} ms")?;
                give_up_after_ms.map_or(Ok(()), |after_ms| write!(out, ", whose caller gives up after {after_ms} ms"))
            }
            Entry::Calls { from_ms, count, every_ms, give_up_after_ms } => {
                match every_ms {
                    0 if out.alternate() => write!(out, "{count} calls together at {from_ms} ms")?,
                    _ => write!(out, "{count} calls from {from_ms} ms on, one every {every_ms} ms")?,
                }
                match give_up_after_ms {
                    Some(after_ms) => write!(out, ", whose callers give up after {after_ms} ms"),
                    None => Ok(()),
                }
            }
            Entry::News { at_ms, event } if out.alternate() => {
                write!(out, "the registry announces at {at_ms} ms that {}", describe_update(event))
            }
            Entry::News { at_ms, event } => {
                write!(out, "news at {at_ms} ms: {}", describe_status(event, &event.version.to_string()))
            }
            Entry::Fails { instance, from_ms, to_ms, how: NetworkError::Refused } => {
                write!(out, "{instance} refuses every attempt {}", span(*from_ms, *to_ms))
            }
            Entry::Fails { instance, from_ms, to_ms, how: NetworkError::TimedOut } => {
                write!(out, "{instance} answers nothing {}", span(*from_ms, *to_ms))
            }
            Entry::FailsAttempts { instance, first, last } if first == last => {
                write!(out, "attempt {first} at {instance} is refused")
            }
            Entry::FailsAttempts { instance, first, last } => {
                write!(out, "attempts {first} to {last} at {instance} are refused")
            }
            Entry::Slow { instance, from_ms, to_ms, answers_after_ms } => {
                write!(out, "{instance} takes {answers_after_ms} ms to answer {}", span(*from_ms, *to_ms))
            }
            Entry::RegistryDown { from_ms, to_ms } => {
                write!(out, "the registry is down from {from_ms} ms to {to_ms} ms")
            }
        }
    }
}

/// The end time of a fault that never ends.
pub const FOR_EVER_MS: u64 = u64::MAX;

fn span(from_ms: u64, to_ms: u64) -> String {
    if to_ms == FOR_EVER_MS { format!("from {from_ms} ms on") } else { format!("from {from_ms} ms to {to_ms} ms") }
}

/// An update from the registry, in a few words.
pub fn describe_update(event: &Event) -> String {
    describe_status(event, &story::number(event.version))
}

fn describe_status(event: &Event, version: &str) -> String {
    let what = match event.status {
        Status::Up => "is up",
        Status::Draining => "is draining",
        Status::Departed => "has departed",
    };
    format!("{} {what} (version {version})", event.instance)
}
