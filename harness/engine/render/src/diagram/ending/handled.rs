//! An inspected run as a list of the handlers that have run, each with its cause, its changes and its messages.

use std::collections::BTreeMap;

use sim::inspect::{Changed, Memory};
use sim::{EventId, Kind, Lane, MessageId, Trace};

use crate::diagram::changes::{changes, is_cut, with_short_numbers};
use crate::diagram::lane_names::short_name;
use crate::diagram::values::without_inner_names;

/// What has called a handler.
#[derive(Clone, Copy)]
pub(super) enum Trigger<'a> {
    Message {
        from: Lane,
        label: &'a str,
    },
    /// A timer, a request or a restart, as its event has it.
    Own(&'a str),
}

/// A message that a handler has sent.
pub(super) struct Sent<'a> {
    pub to: Lane,
    pub label: &'a str,
    pub why_lost: Option<&'a str>,
    /// The index of the handler that it has called first.
    pub handled_by: Option<usize>,
}

/// The index of a handler, and that of a message among those that it has sent.
type Place = (usize, usize);

/// A handler that has run.
pub(super) struct Handled<'a> {
    pub node: Lane,
    pub event: EventId,
    pub at_us: u64,
    pub trigger: Trigger<'a>,
    /// The `Debug` texts of the state before and after, if they are recorded and differ.
    pub change: Option<(&'a str, &'a str)>,
    /// The event that called it, its sends and its notes, and the losses of its messages.
    pub events: Vec<EventId>,
    /// When its message was sent, or else when it ran.
    pub sent_us: u64,
    /// Whether a client has called it.
    pub is_request: bool,
    /// Whether its node's whole state is recorded, so that a step without a change has changed nothing.
    pub has_state: bool,
    /// Its messages to nodes.
    pub sent: Vec<Sent<'a>>,
    /// What it has output, or sent to clients.
    pub outputs: Vec<&'a str>,
}

impl Handled<'_> {
    /// Each change of the state, such as `term: 1 → 2`.
    pub fn changes(&self) -> Vec<String> {
        self.change.map_or_else(Vec::new, |(before, after)| changes("", before, after))
    }
}

/// The name of a lane in a sentence.
pub(super) fn name(trace: &Trace, lane: Lane) -> &str {
    short_name(&trace.lanes[usize::from(lane.0)])
}

/// A message or a timer in a sentence.
pub(super) fn label(text: &str) -> String {
    with_short_numbers(&without_inner_names(text))
}

/// The handlers before `end`, in their order. First boots are not among them.
pub(super) fn before(trace: &Trace, end: EventId) -> Vec<Handled<'_>> {
    let states_by_cause = causes(trace);
    let is_node = |lane: Lane| usize::from(lane.0) < trace.inspection.nodes;
    let mut all: Vec<Handled> = Vec::new();
    let mut running: BTreeMap<Lane, usize> = BTreeMap::new();
    // For each message: its sender, its label, and its place among the messages of a handler.
    let mut messages: BTreeMap<MessageId, (Lane, &str, Option<Place>)> = BTreeMap::new();
    for (id, event) in (0..end.0).map(EventId).zip(&trace.events) {
        let current = running.get(&event.lane).copied().filter(|index| all[*index].at_us == event.at_us);
        let states = states_by_cause.get(&id).copied();
        if let Some(index) =
            current.filter(|_| states.is_none() && matches!(event.kind, Kind::Send { .. } | Kind::Note { .. }))
        {
            all[index].events.push(id);
        }
        let mut sent_us = event.at_us;
        let mut is_request = false;
        let trigger = match (&event.kind, states) {
            (Kind::Send { to, label, .. }, _) if !is_node(*to) => {
                current.into_iter().for_each(|index| all[index].outputs.push(label));
                continue;
            }
            (Kind::Send { message, to, label }, _) => {
                let place = current.map(|index| (index, all[index].sent.len()));
                messages.insert(*message, (event.lane, label, place));
                if let Some(index) = current {
                    all[index].sent.push(Sent { to: *to, label, why_lost: None, handled_by: None });
                }
                continue;
            }
            (Kind::Lost { message, why }, _) => {
                if let Some((_, _, Some((index, nth)))) = messages.get(message) {
                    all[*index].sent[*nth].why_lost = Some(why);
                    all[*index].events.push(id);
                }
                continue;
            }
            (Kind::Receive { message }, Some(_)) => {
                let Some((from, label, place)) = messages.get(message).copied() else { continue };
                if let Some((index, nth)) = place {
                    let next = all.len();
                    sent_us = all[index].at_us;
                    all[index].sent[nth].handled_by.get_or_insert(next);
                }
                is_request = !is_node(from);
                if is_node(from) { Trigger::Message { from, label } } else { Trigger::Own(label) }
            }
            (Kind::Note { text, .. }, Some(_)) => {
                is_request = !trace.timer_events.contains(&id);
                Trigger::Own(text)
            }
            (Kind::Life { text, .. }, Some(_)) => Trigger::Own(text),
            (Kind::Note { text, .. }, None) if !trace.timer_events.contains(&id) => {
                current.into_iter().for_each(|index| all[index].outputs.push(text));
                continue;
            }
            _ => continue,
        };
        running.insert(event.lane, all.len());
        let states = states.flatten();
        all.push(Handled {
            node: event.lane,
            event: id,
            at_us: event.at_us,
            trigger,
            change: states.filter(|(before, after)| before != after),
            events: vec![id],
            sent_us,
            is_request,
            has_state: states.is_some_and(|(before, after)| !is_cut(before) && !is_cut(after)),
            sent: Vec::new(),
            outputs: Vec::new(),
        });
    }
    all
}

/// The events that have called a handler, each with the states before and after it, if both are recorded.
fn causes(trace: &Trace) -> BTreeMap<EventId, Option<(&str, &str)>> {
    let mut causes = BTreeMap::new();
    let mut states: Vec<Option<&str>> = vec![None; trace.inspection.nodes];
    for change in &trace.inspection.changes {
        match &change.what {
            Changed::Stepped => {
                let state = states[change.node.index()];
                causes.extend(change.after.map(|event| (event, state.zip(state))));
            }
            Changed::Memory(memory) => {
                let now = if let Memory::Whole(text) | Memory::Cut(text) = memory { Some(&**text) } else { None };
                let before = std::mem::replace(&mut states[change.node.index()], now);
                causes.extend(change.after.map(|event| (event, before.zip(now))));
            }
            _ => {}
        }
    }
    causes
}
