//! Queries on a recorded run that several rules share.
//!
//! A rule reads the history of a run, in which `Fact::Request` is a request and `Fact::Output` is an output. `Evidence`
//! counts the situations that a check has reached.
//!
//! The term *hand in* is defined in `gossip_broadcast/mod.rs`.

use explore::Evidence;
use harness::processes::TimedFact;
use sim::{Fault, When};

use super::super::contract::{Answer, REPAIR_MS, Request};
use super::super::world::Gossiping;

pub const REACHED: &str = "a node delivers a value that another node was handed";

pub type History = harness::processes::History<Gossiping>;

/// Counts the evidence in a run.
pub fn count_evidence(history: &History, evidence: &mut Evidence) {
    let reached = history.requests().any(|(_, requested, request)| {
        let Request::Broadcast(value) = request else { return false };
        history.answers().any(|(output, answer)| output.node != requested.node && *answer == Answer::Delivered(*value))
    });
    evidence.count_many(REACHED, reached.into());
}

/// Each value that was handed in, with the index of the request among the facts, and that fact.
pub fn handed_in(history: &History) -> impl Iterator<Item = (usize, &TimedFact<Gossiping>, u64)> {
    history.requests().filter_map(|(index, requested, request)| match request {
        Request::Broadcast(value) => Some((index, requested, *value)),
        Request::Read => None,
    })
}

/// When the last fault was over, in milliseconds. A wrong wall clock is no fault, but clocks can jump only until
/// the schedule's end of faults, `heal_ms`. So that time may be too late, and a fault's own end is used if it is known.
pub fn last_fault_ms(history: &History) -> u64 {
    let end_ms = |fault: &Fault| match fault {
        Fault::Jump { .. } | Fault::Offset { .. } => 0,
        Fault::Crash { when: When::At(at_ms), back_after_ms, .. } => at_ms + back_after_ms.unwrap_or(0),
        Fault::Lossy { span, .. } => span.until_ms,
        _ => history.run.heal_ms,
    };
    history.faults.iter().map(end_ms).max().unwrap_or(0).min(history.run.heal_ms)
}

/// When all values must be everywhere, and the nodes must be quiet, in milliseconds.
pub fn settled_ms(history: &History) -> u64 {
    handed_in(history).last().map_or(0, |(_, requested, _)| requested.at_ms()).max(last_fault_ms(history)) + REPAIR_MS
}
