//! Places the arrow and the label of each message in the SVG diagram of a failure.
//!
//! The term *decisive* is defined in `page/mod.rs`.

use std::collections::{BTreeMap, BTreeSet};

use sim::{EventId, Kind, MessageId};

use super::labels::{Label, OccupiedAreas};
use super::layout::{Layout, ShownEvent};
use super::route::{End, Route};
use crate::canvas::clipped;
use crate::diagram::selection::{handled_arrival, message_of};
use crate::export::one_line;
use crate::run::{ByMessage, IndexedTrace, MAX_TEXT_BYTES, numbered};

/// The most messages that count as decisive. Finding one may take a search through the whole run.
const MAX_DECISIVE: usize = 50;

/// A message from its sending to one of its ends.
pub(super) struct Arrow {
    pub route: Route,
    /// The label; `None` where there is no room for one.
    pub label: Option<Label>,
    pub is_decisive: bool,
    text: String,
    is_in_past: bool,
}

/// The arrows that begin at each event. `key_events` are the violation and the events that explain it. All lines are
/// placed first. Labels follow by importance: decisive messages, the causal past of the violation, and then the rest.
pub(super) fn arrows(
    run: &IndexedTrace,
    layout: &Layout,
    shown: &[ShownEvent],
    key_events: &[EventId],
    occupied: &mut OccupiedAreas,
) -> BTreeMap<EventId, Vec<Arrow>> {
    let ends = ends(run, shown);
    let decisive: BTreeSet<MessageId> =
        key_events.iter().take(MAX_DECISIVE).filter_map(|event| decisive(run, *event)).collect();
    let mut arrows: BTreeMap<EventId, Vec<Arrow>> = BTreeMap::new();
    for one in shown {
        let Kind::Send { message, to, label } = &one.event.kind else { continue };
        let label = clipped(label, MAX_TEXT_BYTES);
        for (nth, end) in ends
            .get(*message)
            .filter(|ends| !ends.is_empty())
            .map_or(&[End::Never][..], Vec::as_slice)
            .iter()
            .enumerate()
        {
            let ending = end.event().map(|id| &run.trace.events[id.0 as usize]);
            let again = if nth == 0 { "" } else { " again" };
            // A message does not always arrive at the lane that it was sent to.
            let (to, text) = match ending.map(|event| (event.lane, &event.kind)) {
                Some((_, Kind::Lost { why, .. })) => (*to, format!("{label}{again} ✕ {why}")),
                arrival => (arrival.map_or(*to, |(lane, _)| lane), format!("{label}{again}")),
            };
            let route = Route::of((layout.x(one.event.lane), layout.y[&one.id]), to, *end, layout);
            occupied.mark(route.strip());
            route.cross().into_iter().for_each(|cross| occupied.mark(cross));
            let is_decisive = decisive.contains(message);
            let is_in_past = one.in_past;
            arrows.entry(one.id).or_default().push(Arrow { route, label: None, is_decisive, text, is_in_past });
        }
    }
    let mut by_importance: Vec<&mut Arrow> = arrows.values_mut().flatten().rev().collect();
    by_importance.sort_by_key(|arrow| (!arrow.is_decisive, !arrow.is_in_past));
    for arrow in by_importance {
        arrow.label = occupied.label(&arrow.route, &one_line(&arrow.text), arrow.is_decisive, layout);
    }
    arrows
}

/// The message that an event is about, or that its lane was handling; else the last that was lost on its way there.
fn decisive(run: &IndexedTrace, id: EventId) -> Option<MessageId> {
    let (event, before) = run.trace.events[..=id.0 as usize].split_last()?;
    let lost = before.iter().rev().filter(|other| matches!(other.kind, Kind::Lost { .. }));
    let is_addressed_to_lane =
        |message: &MessageId| run.sending(*message).is_some_and(|sending| sending.to == event.lane);
    let missed = || lost.filter_map(|other| message_of(&other.kind)).find(is_addressed_to_lane);
    message_of(&event.kind)
        .or_else(|| message_of(&run.trace.events[handled_arrival(run.trace, id)?.0 as usize].kind))
        .or_else(missed)
}

/// How each message ended whose sending is shown; one that arrived more than once has as many ends.
fn ends(run: &IndexedTrace, shown: &[ShownEvent]) -> ByMessage<Vec<End>> {
    let mut ends = ByMessage::default();
    for one in shown {
        if let Kind::Send { message, .. } = one.event.kind {
            ends.insert(message, Vec::new());
        }
    }
    for (id, event) in numbered(run.trace) {
        let (message, end) = match event.kind {
            Kind::Receive { message } => (message, End::Arrived(id)),
            Kind::Lost { message, .. } => (message, End::Lost(id)),
            _ => continue,
        };
        if let Some(ends) = ends.get_mut(message) {
            ends.push(end);
        }
    }
    ends
}
