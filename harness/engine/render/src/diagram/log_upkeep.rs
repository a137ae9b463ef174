//! Finds the messages with which the course's own replicated log keeps itself going. They are not the learner's, so a
//! story leaves them out unless they matter.
//!
//! The log [marks](sim::upkeep) what it sends.

use std::collections::{BTreeMap, BTreeSet};

use sim::upkeep::{LogMarks, LogMessage};
use sim::{EventId, Kind, Lane, MessageId, Trace};

use super::idle::handlers;
use super::selection::message_of;

/// The events of the log's upkeep: its timers and messages, unless a message is lost, or one of them makes a node do
/// something other than send messages of the log. It is empty for a run without that log.
pub fn events(trace: &Trace) -> BTreeSet<EventId> {
    let LogMarks { messages: marked, timers, .. } = &trace.log_marks;
    if marked.is_empty() {
        return BTreeSet::new();
    }
    let upkeep = marked.iter().filter(|(_, purpose)| **purpose != LogMessage::Entries);
    let mut messages: BTreeSet<MessageId> = upkeep.map(|(message, _)| *message).collect();
    let is_of_the_log = |index: &usize| matches!(&trace.events[*index].kind, Kind::Send { message, .. } if marked.contains_key(message));
    let mut events = BTreeSet::new();
    for handler in handlers(trace, trace.events.len()) {
        let matters = !handler[1..].iter().all(is_of_the_log);
        let first = EventId(handler[0] as u32);
        match &trace.events[handler[0]].kind {
            Kind::Receive { message } if matters => _ = messages.remove(message),
            _ if !matters && timers.contains(&first) => _ = events.insert(first),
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
    let is_a_confirmation = |message| trace.log_marks.messages.get(message) == Some(&LogMessage::Confirmation);
    let mut last_confirmations: BTreeMap<Lane, MessageId> = BTreeMap::new();
    for event in &trace.events[..=last.0 as usize] {
        if let Kind::Receive { message } = &event.kind
            && is_a_confirmation(message)
        {
            last_confirmations.insert(event.lane, *message);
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
