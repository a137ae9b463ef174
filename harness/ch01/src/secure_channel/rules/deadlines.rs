//! Checks that `open` and `receive` return soon after the bytes that they need have arrived. The functions read the
//! history of one TLS session.
//!
//! The term *end* is defined in `secure_channel/mod.rs`.

use explore::{Verdict, Violation};
use render::explain::plural;
use sim::EventId;

use super::super::contract::ChannelError;
use super::super::world::history::History;
use super::super::world::schedule::{Entry, MAX_ACCEPT_MS, Side};
use super::always::deliverable;
use super::titles;
use super::words::{outcome, with_events};

/// How long `receive` may take to return a message that has fully arrived.
pub const AT_ONCE_MS: u64 = 10;

/// `open` does not keep waiting once everything it needs has arrived.
pub fn open_returns_at_once(history: &History, side: Side) -> Verdict {
    let local = history.at(side);
    // A timeout is not a reaction to bytes that have arrived. `attacks::in_time` checks when it comes.
    if local.opened == Some(Err(ChannelError::TimedOut)) {
        return Ok(());
    }
    // Time to send its own part of the handshake and an alert.
    let busy_ms = 2 * MAX_ACCEPT_MS;
    let called_ms = local.open_ms - local.open_took_ms;
    let returned = Returned { name: "open", result: &local.opened, at_ms: local.open_ms, event: local.open_event };
    returns_at_once(history, side, returned, called_ms, busy_ms)
}

/// `receive` does not keep waiting when nothing more will come.
pub fn ends_at_once(history: &History, side: Side) -> Verdict {
    let local = history.at(side);
    if local.refused() && local.end_event.is_none() {
        // The channel was dropped before any `receive`.
        return open_returns_at_once(history, side);
    }
    // A caller that cancels its receives may pause this long before the next call, which is not the channel's delay.
    let rests_ms = history.entries.iter().find_map(|entry| match entry {
        Entry::Impatient { who, rests_ms, .. } if *who == side => Some(*rests_ms),
        _ => None,
    });
    // An alert may have to wait behind the messages that the end was given to send. A clean end has no alert.
    let ahead = if local.end == Some(Ok(())) { 0 } else { local.sent.len() as u64 };
    let busy_ms = MAX_ACCEPT_MS * (1 + ahead) + rests_ms.unwrap_or(0);
    let called_ms = local.received_at.last().map_or(0, |(received_ms, _)| *received_ms).max(local.receiving_from_ms);
    let returned = Returned { name: "receive", result: &local.end, at_ms: local.end_ms, event: local.last_event() };
    returns_at_once(history, side, returned, called_ms, busy_ms)
}

/// When [`AT_ONCE_MS`] have passed since that time. The time in which a slow network accepts the end's own bytes does
/// not count, because the task that reads may be the one that writes.
pub fn due_ms(history: &History, side: Side, since_ms: u64) -> u64 {
    let mut free_ms = since_ms;
    let mut due_ms = since_ms + AT_ONCE_MS;
    if !history.entries.contains(&Entry::Slow { from: side }) {
        return due_ms;
    }
    for &handed_ms in &history.at(side).handed_ms {
        let accepted_ms = handed_ms + MAX_ACCEPT_MS;
        if handed_ms <= due_ms && accepted_ms > free_ms {
            due_ms += accepted_ms - free_ms.max(handed_ms);
            free_ms = accepted_ms;
        }
    }
    due_ms
}

/// How far an end has come with the messages of the other.
pub fn describe_progress(history: &History, side: Side) -> String {
    let all = plural(deliverable(history, side.other()).len() as u64, "message");
    format!("the {side} had received {} of {all}", history.at(side).received.len())
}

/// The return of a call. `result` is `None` if the call was still waiting at `at_ms`.
struct Returned<'a> {
    name: &'a str,
    result: &'a Option<Result<(), ChannelError>>,
    at_ms: u64,
    event: Option<EventId>,
}

/// A call must return soon after something has arrived, because it can't need anything that arrives after it returns.
/// `busy_ms` is the time that the call may additionally spend waiting for the network or for its caller.
fn returns_at_once(history: &History, side: Side, returned: Returned<'_>, called_ms: u64, busy_ms: u64) -> Verdict {
    let Returned { name, result, at_ms, event } = returned;
    let arrivals_ms = &history.at(side.other()).arrivals_ms;
    let arrived_ms = arrivals_ms.iter().copied().rfind(|arrival_ms| *arrival_ms <= at_ms);
    let since_ms = arrived_ms.unwrap_or(0).max(called_ms);
    let latest_ms = (since_ms + AT_ONCE_MS + busy_ms).max(due_ms(history, side, since_ms));
    if result.is_some() && at_ms <= latest_ms {
        return Ok(());
    }
    let happened = if arrived_ms == Some(since_ms) {
        format!("the last data for the {side} arrived at {since_ms} ms, but its `{name}` kept waiting")
    } else {
        format!("the {side}'s `{name}` kept waiting from {since_ms} ms on, although no more data arrived")
    };
    let violation = Violation::of(
        titles::AT_ONCE,
        happened,
        format!("it returns by {latest_ms} ms"),
        match result {
            Some(_) => format!("it returned at {at_ms} ms: {}", outcome(result, "no error")),
            None => format!("it was still waiting at {at_ms} ms; {}", describe_progress(history, side)),
        },
    );
    // A call that never returns is wrong however its time is counted.
    let violation = if result.is_some() { violation.by_fine_print("At once") } else { violation };
    Err(with_events(violation, [event]))
}
