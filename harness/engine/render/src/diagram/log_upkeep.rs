//! Finds the messages with which the course's own replicated log keeps itself going. They are not the learner's, so a
//! story leaves them out unless they matter.
//!
//! A trace has only the label of a message. So the log writes its labels with the constants of this module.

use std::collections::{BTreeMap, BTreeSet};

use sim::{EventId, Kind, Lane, MessageId, Trace};

use super::causes::handlers;
use super::selection::message_of;

/// The label of the message with which a member reports its boot.
pub const HELLO: &str = "hello";
/// The label of a leader's question whether it still leads, and the name of the timer that repeats it.
pub const HEARTBEAT: &str = "heartbeat";
/// How the label of a leader's message without entries begins.
pub const NOTHING_NEW: &str = "heartbeat; nothing after";
/// How the label of the answer to a [`HEARTBEAT`] begins.
pub const CONFIRMED: &str = "confirmed; committed up to";
/// How the label of an acknowledgement begins.
pub const ACKNOWLEDGED: &str = "acknowledged up to";
/// How the label of a message with the leader and the committed entries begins. Such a message is no upkeep.
pub const ENTRIES: &str = "log:";

fn is_upkeep(label: &str) -> bool {
    [HELLO, HEARTBEAT].contains(&label) || [NOTHING_NEW, CONFIRMED, ACKNOWLEDGED].iter().any(|it| label.starts_with(it))
}

fn label(kind: &Kind) -> Option<&str> {
    if let Kind::Send { label, .. } = kind { Some(label) } else { None }
}

/// The events of the log's upkeep: its timers and messages, unless a message is lost, or one of them makes a node do
/// something other than send messages of the log. It is empty for a run without that log.
pub fn events(trace: &Trace) -> BTreeSet<EventId> {
    let labels = || trace.events.iter().filter_map(|event| label(&event.kind));
    // A learner may have a "hello" or a "heartbeat" too.
    if trace.inspection.nodes == 0 || !labels().any(|label| label.starts_with(ACKNOWLEDGED)) {
        return BTreeSet::new();
    }
    let sends = trace.events.iter().filter(|event| label(&event.kind).is_some_and(is_upkeep));
    let mut messages: BTreeSet<MessageId> = sends.filter_map(|event| message_of(&event.kind)).collect();
    let is_of_the_log =
        |index: &usize| label(&trace.events[*index].kind).is_some_and(|it| is_upkeep(it) || it.starts_with(ENTRIES));
    let timer = format!("timer {HEARTBEAT}");
    let mut events = BTreeSet::new();
    for handler in handlers(trace, trace.events.len()) {
        let matters = !handler[1..].iter().all(is_of_the_log);
        match &trace.events[handler[0]].kind {
            Kind::Receive { message } if matters => _ = messages.remove(message),
            Kind::Note { text, .. } if !matters && *text == timer => _ = events.insert(EventId(handler[0] as u32)),
            _ => {}
        }
    }
    for event in &trace.events {
        if let Kind::Lost { message, .. } = &event.kind {
            messages.remove(message);
        }
    }
    events.extend(events_of(trace, &messages));
    events
}

/// The [upkeep](events) that a story up to `last` leaves out. It keeps the `needed` events with the other ends of their
/// messages, and the last confirmation that each leader gets, because its lease rests on that.
pub(super) fn left_out(trace: &Trace, last: EventId, needed: &BTreeSet<EventId>) -> BTreeSet<EventId> {
    let mut upkeep = events(trace);
    if upkeep.is_empty() {
        return upkeep;
    }
    let mut confirmations = BTreeSet::new();
    let mut last_confirmations: BTreeMap<Lane, MessageId> = BTreeMap::new();
    for event in &trace.events[..=last.0 as usize] {
        match &event.kind {
            Kind::Send { message, label, .. } if label.starts_with(CONFIRMED) => _ = confirmations.insert(*message),
            Kind::Receive { message } if confirmations.contains(message) => {
                last_confirmations.insert(event.lane, *message);
            }
            _ => {}
        }
    }
    let needed_messages = needed.iter().filter_map(|id| message_of(&trace.events.get(id.0 as usize)?.kind));
    let kept = needed_messages.chain(last_confirmations.into_values()).collect();
    events_of(trace, &kept).chain(needed.iter().copied()).for_each(|id| _ = upkeep.remove(&id));
    upkeep
}

fn events_of(trace: &Trace, messages: &BTreeSet<MessageId>) -> impl Iterator<Item = EventId> {
    let numbered = (0..).map(EventId).zip(&trace.events);
    numbered.filter(|(_, event)| message_of(&event.kind).is_some_and(|it| messages.contains(&it))).map(|(id, _)| id)
}
