//! The rule that each request is handled at once, and each value is delivered once.
//!
//! A rule reads the history of a run, in which `Fact::Request` is a request and `Fact::Output` is an output. `Evidence`
//! counts the situations that a check has reached.
//!
//! The term *hand in* is defined in `gossip_broadcast/mod.rs`.

use explore::{Evidence, Verdict, Violation};
use harness::processes::Fact;
use sim::Fault;

use super::super::ONCE;
use super::super::contract::{Answer, Request};
use super::deliveries::Once;
use super::history::{History, count_evidence};

/// Whether each value is delivered once, and each request is handled at once.
pub fn once(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    history.check_message_limit()?;
    is_safe(history)
}

/// The invariants, which hold under any faults: each request is handled at once, and each value is delivered once.
pub fn is_safe(history: &History) -> Verdict {
    history.settles(Once::default())?;
    // A paused node handles a request only when it resumes, so the time of its answer proves nothing.
    let is_paused = |at| history.faults.iter().any(|fault| matches!(fault, Fault::Pause { node, .. } if *node == at));
    for (index, requested, request) in history.requests().filter(|(_, requested, _)| !is_paused(requested.node)) {
        let end = history.end_of(index, |answer| match request {
            Request::Broadcast(value) => *answer == Answer::Delivered(*value),
            Request::Read => matches!(answer, Answer::Values(_)),
        });
        if end.is_some_and(|end| end.at_us == requested.at_us) {
            continue;
        }
        let (was, done) = match request {
            Request::Broadcast(value) => (format!("asked to broadcast value {value}"), "a delivery"),
            Request::Read => ("asked which values it has".to_owned(), "a response"),
        };
        let late = end.filter(|end| matches!(end.fact, Fact::Output(_)));
        let violation = Violation::of(
            ONCE,
            format!("{} was {was} at {} ms, but the handler ended without {done}", requested.node, requested.at_ms()),
            format!("{done} before the handler ends"),
            late.map_or("none".to_owned(), |late| format!("{done} {} ms later", late.at_ms() - requested.at_ms())),
        )
        .about([requested.node]);
        return Err(match late {
            Some(late) => violation.at(late.event).because(requested.event),
            None => violation.at(requested.event),
        });
    }
    Ok(())
}
