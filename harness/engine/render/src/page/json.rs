//! Serialises a run for the scripts of `play` and the book: its events, its messages, and the states of its nodes. `inspector.js`
//! documents how it uses the data. The commands `prove` and `grade --oral` read parts of it, too.
//!
//! A *step* is one call of a node's handler.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;
use sim::inspect::Changed;
use sim::{EventId, Kind, Lane, Life, MessageId, Tone, Trace};

use super::held::{NodeTracks, StateForm, Window};
use crate::canvas::clipped;
use crate::diagram::selection::{down_at_first, message_of};
use crate::run::{ByMessage, MAX_TEXT_BYTES, numbered};

#[derive(Serialize)]
struct Json<'a> {
    lanes: &'a [String],
    /// Whether states, timers and prints were recorded.
    inspected: bool,
    /// The number of the first of `events` in the run.
    first: u32,
    events: Vec<Event<'a>>,
    messages: Vec<Message<'a>>,
    nodes: Vec<NodeTracks>,
    prints: Vec<Print<'a>>,
}

#[derive(Serialize)]
struct Event<'a> {
    at_us: u64,
    /// The event's lane; `None` for the world.
    lane: Option<u16>,
    kind: &'static str,
    /// The event's text. For a lost message, the reason; `None` for the other events of a message.
    #[serde(skip_serializing_if = "Option::is_none")]
    text: Option<Cow<'a, str>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    message: Option<MessageId>,
    #[serde(skip_serializing_if = "Option::is_none")]
    tone: Option<Tone>,
    #[serde(skip_serializing_if = "Option::is_none")]
    state: Option<Life>,
    /// The event that began the step that this event is part of.
    #[serde(skip_serializing_if = "Option::is_none")]
    step: Option<EventId>,
    /// The [figures](sim::inspect::Figure) of a note.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    figures: BTreeMap<&'static str, Option<i128>>,
}

#[derive(Serialize)]
struct Message<'a> {
    id: MessageId,
    from: Lane,
    to: Lane,
    /// The message's number on its link, from 1. A fault names it by this number.
    nth: u32,
    label: Cow<'a, str>,
    sent: EventId,
    sent_us: u64,
    /// Each time that the message arrived or was lost: the event, its time, and whether it arrived.
    ends: Vec<(EventId, u64, bool)>,
    /// When the message is still due to arrive, beyond the end of the run.
    due_us: Vec<u64>,
}

#[derive(Serialize)]
struct Print<'a> {
    event: i64,
    node: usize,
    at_us: u64,
    text: &'a str,
}

/// A whole run for `Inspector.load` of `inspector.js`. It has no `<`, so it can be embedded in a
/// `<script>`.
///
/// States, timers and prints are in it if it was played [`during`](sim::inspect::during) an inspection.
pub fn run_json(trace: &Trace) -> String {
    let window = Window { first: 0, until: trace.events.len() as i64 };
    let down = down_at_first(trace);
    let tracks = |lane| NodeTracks::of(trace, lane, down.contains(&lane), window, StateForm::Text);
    let mut events: Vec<_> = trace.events.iter().zip(steps(trace)).map(event).collect();
    for (id, figure) in &trace.inspection.figures {
        events[id.0 as usize].figures.insert(figure.name, figure.value);
    }
    let json = Json {
        lanes: &trace.lanes,
        inspected: trace.is_inspected(),
        first: 0,
        events,
        messages: messages(trace),
        nodes: (0..trace.inspection.nodes).map(|node| tracks(Lane(node as u16))).collect(),
        prints: prints(trace, window),
    };
    serde_json::to_string(&json).expect("it has only string keys").replace('<', "\\u003c")
}

fn event((event, step): (&sim::trace::Event, Option<EventId>)) -> Event<'_> {
    let (kind, text, tone, state) = match &event.kind {
        Kind::Send { .. } => ("send", None, None, None),
        Kind::Receive { .. } => ("receive", None, None, None),
        Kind::Lost { why, .. } => ("lost", Some(why), None, None),
        Kind::Note { text, tone } => ("note", Some(text), Some(*tone), None),
        Kind::Life { state, text } => ("life", Some(text), None, Some(*state)),
        Kind::World { text, tone } => ("world", Some(text), Some(*tone), None),
    };
    let lane = (event.lane != Lane::WORLD).then_some(event.lane.0);
    let message = message_of(&event.kind);
    let text = text.map(|text| clipped(text, MAX_TEXT_BYTES));
    Event { at_us: event.at_us, lane, kind, text, message, tone, state, step, figures: BTreeMap::new() }
}

/// For each event, the one that began its step: what a handler sends, answers and shows belongs to what called it.
fn steps(trace: &Trace) -> Vec<Option<EventId>> {
    let stepped = trace.inspection.changes.iter().filter(|change| matches!(change.what, Changed::Stepped));
    let beginnings: BTreeSet<EventId> = stepped.filter_map(|it| it.after).collect();
    let mut last: BTreeMap<Lane, (EventId, u64)> = BTreeMap::new();
    let mut steps: Vec<Option<EventId>> = Vec::new();
    for (id, event) in numbered(trace) {
        if beginnings.contains(&id) {
            last.insert(event.lane, (id, event.at_us));
        } else if matches!(event.kind, Kind::Life { .. }) {
            last.remove(&event.lane);
        }
        let own = last.get(&event.lane).filter(|(_, at_us)| *at_us == event.at_us).map(|(step, _)| *step);
        steps.push(match &event.kind {
            // A client gets its answer at once, and a message may be lost at once too.
            Kind::Receive { message } | Kind::Lost { message, .. } if own != Some(id) => {
                let before = trace.events[..id.0 as usize].last().filter(|before| before.at_us == event.at_us);
                let is_at_once =
                    before.is_some_and(|it| matches!(it.kind, Kind::Send { message: sent, .. } if sent == *message));
                steps.last().copied().flatten().filter(|_| is_at_once)
            }
            _ => own,
        });
    }
    steps
}

/// The messages, in the order in which they were sent.
fn messages(trace: &Trace) -> Vec<Message<'_>> {
    let mut messages = Vec::new();
    let mut places = ByMessage::default();
    let mut links: BTreeMap<(Lane, Lane), u32> = BTreeMap::new();
    for (id, event) in numbered(trace) {
        let from = event.lane;
        let at_us = event.at_us;
        match &event.kind {
            Kind::Send { message, to, label } => {
                let nth = *links.entry((from, *to)).and_modify(|nth| *nth += 1).or_insert(1);
                let label = clipped(label, MAX_TEXT_BYTES);
                let (ends, due_us) = Default::default();
                places.insert(*message, messages.len());
                messages.push(Message {
                    id: *message,
                    from,
                    to: *to,
                    nth,
                    label,
                    sent: id,
                    sent_us: at_us,
                    ends,
                    due_us,
                });
            }
            Kind::Receive { message } | Kind::Lost { message, .. } => {
                let Some(place) = places.get(*message) else { continue };
                messages[*place].ends.push((id, at_us, matches!(event.kind, Kind::Receive { .. })));
            }
            _ => {}
        }
    }
    add_due_times(trace, &places, &mut messages);
    messages
}

/// `places` says where each message is among `messages`.
fn add_due_times(trace: &Trace, places: &ByMessage<usize>, messages: &mut [Message]) {
    for change in &trace.inspection.changes {
        let (Changed::Due { message, .. } | Changed::Held(message)) = change.what else { continue };
        let Some(place) = places.get(message) else { continue };
        match change.what {
            Changed::Due { at_us, .. } => messages[*place].due_us.push(at_us),
            _ => _ = messages[*place].due_us.pop(),
        }
    }
    for Message { ends, due_us, .. } in messages {
        due_us.drain(..ends.len().min(due_us.len()));
    }
}

fn prints(trace: &Trace, window: Window) -> Vec<Print<'_>> {
    let mut prints = Vec::new();
    for change in &trace.inspection.changes {
        if let Changed::Printed { at_us, text } = &change.what {
            prints.push(Print { event: window.event_of(change), node: change.node.index(), at_us: *at_us, text });
        }
    }
    prints
}
