//! Adds to a violation the earlier events that caused it, so that the counterexample shows them: the answer to its
//! trip, and the calls that booked or cancelled the legs of that trip.
//!
//! The facts of a history are a client's request (`Request`), an answer (`Output`), a crash, or a service's journal of
//! bookings and cancellations as its guard shows it (`Shows`).

use std::collections::BTreeMap;

use explore::Violation;
use harness::Either;
use harness::processes::{Fact, Seen};
use sim::EventId;

use super::titles::{ANSWERS, ONCE};
use crate::saga::contract::{Leg, Service, Trip};
use crate::saga::world::Agency;

/// The calls for the legs of a trip, each with the event that showed it first.
fn calls(trip: u64, history: &[Seen<'_, Agency>]) -> Vec<(EventId, Leg)> {
    let mut journal_lengths = BTreeMap::new();
    let mut calls = Vec::new();
    for observed in history {
        let Fact::Shows(Some(Service(journal))) = observed.fact else { continue };
        let shown_before = journal_lengths.insert(observed.node, journal.calls().len()).unwrap_or(0);
        let new = journal.calls().iter().skip(shown_before);
        calls.extend(new.filter(|(_, leg)| leg.trip == trip).map(|(_, leg)| (observed.event, *leg)));
    }
    calls
}

/// The first answer to a trip.
pub fn answer<'a>(trip: u64, history: &'a [Seen<'a, Agency>]) -> Option<&'a Seen<'a, Agency>> {
    history.iter().find(|observed| matches!(observed.fact, Fact::Output(Either::First(answer)) if answer.trip == trip))
}

/// Adds the trip's answer, and the call that the violation contradicts or else the last call for each leg.
pub fn with_causes(violation: Violation, trip: &Trip, history: &[Seen<'_, Agency>]) -> Violation {
    let calls = calls(trip.id, history);
    let now = history.last().map(|observed| observed.event);
    let first_of = |index: usize| calls.iter().find(|(_, leg)| leg.index == index);
    let contradicted = match violation.promise {
        Some(ONCE) => calls.last().and_then(|(_, leg)| first_of(leg.index)),
        Some(ANSWERS) => first_of(trip.pivot),
        _ => None,
    };
    let last_of = |index: usize| calls.iter().rfind(|(event, leg)| leg.index == index && Some(*event) != now);
    let needed: Vec<_> = match contradicted {
        Some(call) => vec![call],
        None => (0..trip.legs.len()).filter_map(last_of).collect(),
    };
    let events = needed.into_iter().map(|(event, _)| *event);
    events.chain(answer(trip.id, history).map(|observed| observed.event)).fold(violation, Violation::because)
}

/// The trip that a violation is about, as its client asked for it.
pub fn trip_of<'a>(violation: &Violation, history: &[Seen<'a, Agency>]) -> Option<&'a Trip> {
    history.iter().find_map(|observed| match observed.fact {
        Fact::Request(Either::First(trip)) if violation.is_about(trip.id) => Some(trip),
        _ => None,
    })
}
