//! The events that show the faults of a run. A diagram has a row for each, however little room there is.
//!
//! `focus` is the event of the violation. A *hit* is a message that a fault has lost, delayed or duplicated.

use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;

use sim::fault_log::FaultEffect;
use sim::trace::Event;
use sim::{EventId, Fault, Kind, Life, Tone, Trace};

/// With more faults than this, only their beginnings are shown.
const FEW_FAULTS: usize = 4;

/// With more faults than this, a story counts those of one kind. Then the first and the last of each kind are shown.
const MANY_FAULTS: usize = 12;

/// The events before `focus` that show the faults, with the first message that each has hit.
pub fn before(focus: EventId, trace: &Trace) -> BTreeSet<EventId> {
    events(focus, trace, Hits::OfEveryFault)
}

/// As [`before`], for a diagram of steps. There a hit takes several lines, and is most often just a heartbeat.
pub fn beginnings_and_ends(focus: EventId, trace: &Trace) -> BTreeSet<EventId> {
    events(focus, trace, Hits::OfFaultsWithoutAnEvent)
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Hits {
    OfEveryFault,
    OfFaultsWithoutAnEvent,
}

fn events(focus: EventId, trace: &Trace, hits: Hits) -> BTreeSet<EventId> {
    let mut effects = trace.fault_effects().to_vec();
    let mut events = if effects.is_empty() { without_a_log(focus, trace) } else { BTreeSet::new() };
    effects.retain(|effect| effect.first_event().is_some_and(|first| first < focus));
    if effects.len() > MANY_FAULTS {
        effects.sort_by_key(FaultEffect::first_event);
        effects = first_and_last_of_each_kind(&effects);
    }
    for effect in &effects {
        let hit = effect.first_hit.map(|hit| hit.shown.filter(|shown| *shown <= focus).unwrap_or(hit.sent));
        events.extend(effect.beginnings.first().copied().or(hit));
        if effects.len() <= FEW_FAULTS {
            // Of the many messages that a fault delays, the first is seldom the one that matters.
            let delays_many =
                matches!(effect.planned, Fault::Jittery { .. } | Fault::SlowLink { .. } | Fault::Narrow { .. });
            events.extend(hit.filter(|_| !delays_many && hits == Hits::OfEveryFault).into_iter().chain(effect.end));
            let is_late = matches!(effect.planned, Fault::Duplicate { .. } | Fault::Delay { .. });
            events.extend(hit.filter(|_| is_late).into_iter().flat_map(|arrival| reactions(arrival, trace)));
        }
    }
    events.extend(stale_copies(trace));
    events.extend(super::late_copies::shown(trace));
    events.retain(|event| *event < focus);
    events
}

/// The effects of a late message: the arrival of its reply, and the first thing that the reply causes. A late message
/// does harm only through those.
fn reactions(arrival: EventId, trace: &Trace) -> Vec<EventId> {
    let first_effect = |arrival: usize| {
        let Event { at_us, lane, kind: Kind::Receive { .. } } = &trace.events[arrival] else { return None };
        let next = trace.events.get(arrival + 1).filter(|next| (next.at_us, next.lane) == (*at_us, *lane))?;
        let is_an_effect = matches!(next.kind, Kind::Send { .. } | Kind::Note { .. });
        (is_an_effect && !trace.timer_events.contains(&EventId(arrival as u32 + 1))).then_some(arrival + 1)
    };
    let end_of = |effect: usize| {
        let Kind::Send { message: sent, .. } = trace.events[effect].kind else { return None };
        let ends_it =
            |it: &Event| matches!(it.kind, Kind::Receive { message } | Kind::Lost { message, .. } if message == sent);
        Some(effect + trace.events[effect..].iter().position(ends_it)?)
    };
    let step = |arrival: &usize| first_effect(*arrival).map(|effect| end_of(effect).unwrap_or(effect));
    std::iter::successors(Some(arrival.0 as usize), step).skip(1).take(2).map(|index| EventId(index as u32)).collect()
}

fn first_and_last_of_each_kind(effects: &[FaultEffect]) -> Vec<FaultEffect> {
    let is_alike =
        |index: usize, other: &FaultEffect| discriminant(&effects[index].planned) == discriminant(&other.planned);
    let is_outer = |index: &usize| {
        let sides = [&effects[..*index], &effects[index + 1..]];
        sides.iter().any(|side| !side.iter().any(|other| is_alike(*index, other)))
    };
    (0..effects.len()).filter(is_outer).map(|index| effects[index].clone()).collect()
}

/// For the first few triggers that have delivered old messages, the second arrival of the first of those.
fn stale_copies(trace: &Trace) -> Vec<EventId> {
    let copies = trace.fired.iter().filter_map(|fired| fired.copies.first()).take(MANY_FAULTS);
    trace.second_arrivals(copies.map(|copy| (copy.from, copy.to, copy.nth)))
}

/// A search and an async world record only events. These are the first crashes, losses and other faults of each kind.
fn without_a_log(focus: EventId, trace: &Trace) -> BTreeSet<EventId> {
    let mut first_of_a_kind: BTreeMap<String, EventId> = BTreeMap::new();
    for (id, event) in (0..focus.0).map(EventId).zip(&trace.events) {
        let kind = match &event.kind {
            Kind::Life { state: Life::Down | Life::Paused, .. } if event.at_us > 0 => format!("{:?}", event.lane),
            Kind::Lost { why: text, .. }
            | Kind::Note { tone: Tone::Fault, text }
            | Kind::World { tone: Tone::Fault, text } => text.replace(|letter: char| letter.is_ascii_digit(), ""),
            _ => continue,
        };
        if first_of_a_kind.len() < 2 * FEW_FAULTS {
            first_of_a_kind.entry(kind).or_insert(id);
        }
    }
    first_of_a_kind.into_values().collect()
}
