//! A trace with its references resolved: which message an event is about, and what happens in words.

use std::ops::Range;

use sim::inspect::{Change, Changed, Memory};
use sim::trace::Event;
use sim::{EventId, Kind, Lane, MessageId, Trace};

/// No drawing shows more of one text than this many bytes. The simulator cuts the labels of nodes long before.
pub(crate) const MAX_TEXT_BYTES: usize = 2_000;

/// No drawing reads more of the nodes' states than this many bytes. It takes up to a second for each million.
const MAX_STATE_BYTES: usize = 4_000_000;

/// Whether the states that were recorded at these events are too large for one drawing.
pub fn has_large_states(trace: &Trace, events: Range<u32>) -> bool {
    let bytes = |change: &Change| match &change.what {
        Changed::Memory(Memory::Whole(text) | Memory::Cut(text)) => text.len(),
        _ => 0,
    };
    let is_within = |change: &&Change| change.after.is_some_and(|after| events.contains(&after.0));
    trace.inspection.changes.iter().filter(is_within).map(bytes).sum::<usize>() > MAX_STATE_BYTES
}

/// The sending of a message.
#[derive(Clone, Copy)]
pub(crate) struct Sending<'a> {
    pub id: EventId,
    pub from: Lane,
    pub to: Lane,
    pub label: &'a str,
}

/// A trace and where its messages come from.
pub(crate) struct IndexedTrace<'a> {
    pub trace: &'a Trace,
    sendings: ByMessage<Sending<'a>>,
}

impl<'a> IndexedTrace<'a> {
    pub fn of(trace: &'a Trace) -> Self {
        let mut sendings = ByMessage::default();
        for (id, event) in numbered(trace) {
            if let Kind::Send { message, to, label } = &event.kind {
                sendings.insert(*message, Sending { id, from: event.lane, to: *to, label });
            }
        }
        IndexedTrace { trace, sendings }
    }

    /// How a message was sent; `None` if the trace has no sending.
    pub fn sending(&self, message: MessageId) -> Option<&Sending<'a>> {
        self.sendings.get(message)
    }

    /// The name of a lane.
    ///
    /// # Panics
    ///
    /// If the trace has no such lane.
    pub fn name(&self, lane: Lane) -> &'a str {
        self.trace.lanes.get(usize::from(lane.0)).expect("an event happens on a lane of its trace")
    }

    /// Describes an event, in words that follow the name of the lane: "sends vote 1 to n3".
    pub fn describe(&self, event: &Event) -> String {
        let sent = |message: &MessageId| self.sending(*message);
        match &event.kind {
            Kind::Send { to, label, .. } => format!("sends {label} to {}", self.name(*to)),
            Kind::Receive { message } => match sent(message) {
                Some(sending) => format!("receives {} from {}", sending.label, self.name(sending.from)),
                None => "receives a message that nobody sent".to_owned(),
            },
            Kind::Lost { message, why } => match sent(message) {
                Some(sending) => format!("{} to {} never arrives: {why}", sending.label, self.name(sending.to)),
                None => format!("a message never arrives: {why}"),
            },
            Kind::Note { text, .. } | Kind::Life { text, .. } | Kind::World { text, .. } => text.clone(),
        }
    }
}

/// The events of a trace with their ids.
pub(crate) fn numbered(trace: &Trace) -> impl Iterator<Item = (EventId, &Event)> {
    (0..).map(EventId).zip(&trace.events)
}

/// The label or the words of an event. An arrival has none of its own.
pub(crate) fn text_of(kind: &Kind) -> &str {
    match kind {
        Kind::Send { label: text, .. }
        | Kind::Lost { why: text, .. }
        | Kind::Note { text, .. }
        | Kind::Life { text, .. }
        | Kind::World { text, .. } => text,
        Kind::Receive { .. } => "",
    }
}

/// A value for some of the messages of a run. Their ids count from zero, so a list is much quicker than a map.
#[derive(Clone)]
pub(crate) struct ByMessage<T>(Vec<Option<T>>);

impl<T> Default for ByMessage<T> {
    fn default() -> Self {
        ByMessage(Vec::new())
    }
}

impl<T> ByMessage<T> {
    /// Returns the value that the message had before.
    pub fn insert(&mut self, message: MessageId, value: T) -> Option<T> {
        let index = message.0 as usize;
        while self.0.len() <= index {
            self.0.push(None);
        }
        self.0[index].replace(value)
    }

    pub fn get(&self, message: MessageId) -> Option<&T> {
        let index = message.0 as usize;
        if index < self.0.len() { self.0[index].as_ref() } else { None }
    }

    pub fn contains(&self, message: MessageId) -> bool {
        self.get(message).is_some()
    }
}
