//! A monitor that follows the history of a run, counts the bookings and cancellations of each leg, and checks the
//! properties of a saga that need no clock.
//!
//! The facts of a history are a client's request (`Request`), an answer (`Output`), a crash, or a service's journal of
//! bookings and cancellations as its guard shows it (`Shows`).
//!
//! The terms *leg*, *guard* and *pivot* are defined in `saga/mod.rs`.

use std::collections::{BTreeMap, BTreeSet};

use explore::{Verdict, Violation};
use harness::processes::{Fact, Monitor, Seen};
use harness::{Either, NodeId};
use render::explain::{plural, thousands};

use super::causes::{trip_of, with_causes};
use super::titles::{ANSWERS, ENDS, KEEPS_CALLS, ONCE, ORDER, OWN_SERVICE, PIVOT};
use crate::saga::calls::Action;
use crate::saga::contract::{Answer, END_MS, Journal, Leg, Outcome, Service, Trip};
use crate::saga::world::{Agency, coordinator};

/// A part of the contract that needs no clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Property {
    /// A leg is booked at most once, then cancelled at most once, and its service never loses a call.
    Once,
    /// Legs are booked in order, and cancelled in reverse order.
    Order,
    /// No leg is cancelled if the pivot is booked.
    Pivot,
    /// An answer matches what happens to the pivot.
    Truth,
    /// Every trip ends.
    End,
}

/// All properties.
pub const ALL: &[Property] = &[Property::Once, Property::Pivot, Property::Order, Property::Truth, Property::End];

/// How often a service has booked and cancelled a leg.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct Counts {
    /// How often the leg was booked.
    pub booked: u32,
    /// How often the leg was cancelled.
    pub cancelled: u32,
}

/// Whether a leg is booked and not cancelled.
fn is_held(leg: Counts) -> bool {
    leg.booked > leg.cancelled
}

/// The observed state of a trip.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct TripState {
    /// The trip as it was asked for.
    pub trip: Trip,
    /// The calls for each leg.
    pub counts: Vec<Counts>,
    /// The last answer.
    pub answer: Option<Outcome>,
    /// Whether the coordinator has crashed between the request and the first answer.
    pub has_coordinator_crashed: bool,
}

impl TripState {
    /// The legs whose counts pass a test, in order.
    pub fn legs(&self, test: fn(Counts) -> bool) -> impl DoubleEndedIterator<Item = &Leg> {
        self.trip.legs.iter().filter(move |leg| test(self.counts[leg.index]))
    }

    /// If the trip has not ended: the node that has to act next, and a clause that says what is missing.
    pub fn unfinished(&self) -> Option<(NodeId, String)> {
        let held = self.legs(is_held).next_back();
        let missing = self.legs(|leg| !is_held(leg)).next();
        let goes_forward = is_held(self.counts[self.trip.pivot]) && self.answer != Some(Outcome::Cancelled);
        match (held, missing) {
            (Some(_), Some(leg)) if goes_forward => {
                Some((leg.guard, format!("{} has not booked leg {}", leg.guard, leg.index)))
            }
            (Some(leg), Some(other)) => Some((
                leg.guard,
                format!("leg {} is still booked at {}, but leg {} is not booked", leg.index, leg.guard, other.index),
            )),
            _ if self.answer.is_some() => None,
            // The exception in *Trips still end*: the crash may have come before the request was stored.
            _ if self.has_coordinator_crashed && self.counts.iter().all(|leg| leg.booked == 0) => None,
            _ => Some((coordinator(), format!("{} has not responded to the client", coordinator()))),
        }
    }

    /// A violation about this trip, with all that is known of it.
    pub fn violation(&self, title: &'static str, happened: String, expected: impl Into<String>) -> Violation {
        let words = |leg: &Leg| {
            let pivot = if leg.index == self.trip.pivot { " (pivot)" } else { "" };
            let state = match self.counts[leg.index] {
                Counts { booked: 0, cancelled: 0 } => "not booked".to_owned(),
                Counts { booked: 1, cancelled: 0 } => "booked".to_owned(),
                Counts { booked: 1, cancelled: 1 } => "cancelled".to_owned(),
                Counts { booked, cancelled } => format!("booked {booked}×, cancelled {cancelled}×"),
            };
            format!("leg {}{pivot} at {}: {state}", leg.index, leg.guard)
        };
        let legs: Vec<String> = self.trip.legs.iter().map(words).collect();
        let answer = self.answer.map_or("none".to_owned(), |outcome| format!("{outcome:?}"));
        Violation::of(title, happened, expected, format!("{}; response: {answer}", legs.join("; ")))
    }
}

/// The observed state of all trips and services, and the properties that are checked on it.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Ledger {
    properties: &'static [Property],
    /// The trips, by their ids.
    pub trips: BTreeMap<u64, TripState>,
    /// The latest journal of each service.
    pub journals: BTreeMap<NodeId, Journal>,
    /// The nodes that crashed in the middle of a handler, and are not back yet. Their disks may hold calls that were
    /// never shown, and others may have heard of these calls.
    interrupted_guards: BTreeSet<NodeId>,
}

/// Attaches the id of a trip to a violation.
fn about(trip: u64) -> impl FnOnce(Violation) -> Violation {
    move |violation| violation.with_subject(trip)
}

impl Monitor<Agency> for Ledger {
    fn see(&mut self, node: NodeId, fact: &Fact<Agency>) -> Verdict {
        match fact {
            Fact::Request(Either::First(trip)) => {
                let counts = vec![Counts::default(); trip.legs.len()];
                self.trips.insert(
                    trip.id,
                    TripState { trip: trip.clone(), counts, answer: None, has_coordinator_crashed: false },
                );
            }
            Fact::Output(Either::First(answer)) => self.record_answer(answer).map_err(about(answer.trip))?,
            Fact::Shows(Some(Service(journal))) => self.record_journal(node, journal)?,
            Fact::Crashed if node == coordinator() => {
                self.trips.values_mut().for_each(|state| state.has_coordinator_crashed |= state.answer.is_none());
            }
            Fact::Interrupted if node != coordinator() => self.interrupted_guards.extend([node]),
            _ => {}
        }
        Ok(())
    }

    fn settled(&self) -> Verdict {
        if !self.checks(Property::End) {
            return Ok(());
        }
        let mut trips = self.trips.values();
        let Some((state, (node, why))) = trips.find_map(|state| Some((state, state.unfinished()?))) else {
            return Ok(());
        };
        let id = state.trip.id;
        let end_ms = thousands(END_MS);
        let violation =
            state.violation(ENDS, format!("trip {id} has not ended after {end_ms} ms without a fault: {why}"), ENDED);
        Err(violation.about([node]).with_subject(id))
    }

    fn explain(violation: Violation, history: &[Seen<'_, Agency>]) -> Violation {
        let Some(trip) = trip_of(&violation, history) else { return violation };
        with_causes(violation, trip, history)
    }

    fn blamed(&self) -> Option<NodeId> {
        self.trips.values().find_map(TripState::unfinished).map(|(node, _)| node)
    }
}

/// The description of a trip that has ended, for a violation's expectation.
pub const ENDED: &str = "the client has a response, and either all legs are booked or all booked legs are cancelled";

impl Ledger {
    /// An agency in which nothing has happened yet, to be judged by these properties.
    pub fn new(properties: &'static [Property]) -> Self {
        Ledger { properties, trips: BTreeMap::new(), journals: BTreeMap::new(), interrupted_guards: BTreeSet::new() }
    }

    /// Whether the service of a leg has shown all the calls that it has carried out. If not, a booking or cancellation
    /// that seems to be missing may be on the guard's disk, and is no violation yet.
    pub fn is_up_to_date(&self, leg: &Leg) -> bool {
        !self.interrupted_guards.contains(&leg.guard)
    }

    fn checks(&self, property: Property) -> bool {
        self.properties.contains(&property)
    }

    /// Records an answer.
    fn record_answer(&mut self, Answer { trip, outcome }: &Answer) -> Verdict {
        let is_checked = self.checks(Property::Truth);
        let Some(state) = self.trips.get_mut(trip) else {
            let happened = format!("the coordinator sent a response for trip {trip}, which no client had requested");
            let violation = Violation::of(
                ANSWERS,
                happened,
                "responses only for trips that were requested",
                format!("{outcome:?}"),
            );
            return if is_checked { Err(violation) } else { Ok(()) };
        };
        match state.answer.replace(*outcome) {
            Some(before) if is_checked && before != *outcome => {
                let happened = format!("trip {trip} got the response `{before:?}`, and later `{outcome:?}`");
                Err(state.violation(ANSWERS, happened, "the same response every time"))
            }
            _ => self.check_trip(&self.trips[trip]),
        }
    }

    /// Records the journal that a guard shows: first the calls that it has lost, and then the new ones.
    fn record_journal(&mut self, guard: NodeId, now: &Journal) -> Verdict {
        let before = self.journals.insert(guard, now.clone()).unwrap_or_default();
        let kept = before.calls().iter().zip(now.calls()).take_while(|(old, new)| old == new).count();
        for (action, leg) in &before.calls()[kept..] {
            if self.checks(Property::Once) {
                let happened =
                    format!("{guard} had {} {leg}, but its service no longer shows that call", action.done());
                let actual = format!(
                    "it still shows the first {kept} of the {} that it showed before",
                    plural(before.calls().len() as u64, "call")
                );
                let violation =
                    Violation::of(KEEPS_CALLS, happened, "a service keeps every call that it has shown", actual)
                        .about([guard]);
                return Err(violation.by_fine_print("Shown calls").with_subject(leg.trip));
            }
            if let Some(count) = self.counter_mut(guard, *action, leg) {
                *count -= 1;
            }
        }
        for (action, leg) in &now.calls()[kept..] {
            self.record_call(guard, *action, leg).map_err(about(leg.trip))?;
        }
        // While this guard was down, its legs could not be judged.
        if !self.interrupted_guards.remove(&guard) {
            return Ok(());
        }
        self.trips.values().try_for_each(|state| self.check_trip(state).map_err(about(state.trip.id)))
    }

    /// The count that a call changes; `None` if no trip has such a leg at this guard.
    fn counter_mut(&mut self, guard: NodeId, action: Action, leg: &Leg) -> Option<&mut u32> {
        let state = self.trips.get_mut(&leg.trip)?;
        state.trip.legs.get(leg.index).filter(|asked| *asked == leg && leg.guard == guard)?;
        let counts = &mut state.counts[leg.index];
        Some(if action == Action::Book { &mut counts.booked } else { &mut counts.cancelled })
    }

    /// Records a call that a service has carried out.
    fn record_call(&mut self, guard: NodeId, action: Action, leg: &Leg) -> Verdict {
        let is_checked = self.checks(Property::Once);
        let done = action.done();
        let Some(count) = self.counter_mut(guard, action, leg) else {
            let happened = format!("{guard} {done} {leg}, but no client had requested that leg at {guard}");
            let violation = Violation::of(
                OWN_SERVICE,
                happened,
                "each leg goes to its own service, exactly as the client requested it",
                format!("{leg:?}"),
            );
            return if is_checked { Err(violation.about([guard])) } else { Ok(()) };
        };
        *count += 1;
        let state = &self.trips[&leg.trip];
        let why = match (action, state.counts[leg.index]) {
            _ if !is_checked => return self.check_trip(state),
            (Action::Book, Counts { cancelled: 1.., .. }) => " again, after it had cancelled it",
            (Action::Book, Counts { booked: 2.., .. }) | (_, Counts { cancelled: 2.., .. }) => " a second time",
            (Action::Cancel, Counts { booked: 0, .. }) => ", which it had never booked",
            _ => return self.check_trip(state),
        };
        let expected = "at most one booking, then at most one cancellation";
        Err(state.violation(ONCE, format!("{guard} {done} {leg}{why}"), expected).about([guard]))
    }

    /// Whether the state of a trip is one that the contract allows.
    fn check_trip(&self, state: &TripState) -> Verdict {
        let violation_of = |property: &Property| match property {
            Property::Order => self.wrong_order(state),
            Property::Pivot => cancelled_despite_pivot(state),
            Property::Truth => self.false_answer(state),
            Property::Once | Property::End => None,
        };
        self.properties.iter().find_map(violation_of).map_or(Ok(()), Err)
    }

    /// The violation if a leg was booked or cancelled out of turn.
    fn wrong_order(&self, state: &TripState) -> Option<Violation> {
        let last = state.legs(|leg| leg.booked > 0).next_back()?;
        if let Some(gap) =
            state.legs(|leg| leg.booked == 0).find(|leg| leg.index < last.index && self.is_up_to_date(leg))
        {
            let happened =
                format!("{} has booked {last}, but {} has not booked leg {}", last.guard, gap.guard, gap.index);
            let expected = "a leg is booked only after all earlier legs";
            return Some(state.violation(ORDER, happened, expected).about([last.guard, gap.guard]));
        }
        let first = state.legs(|leg| leg.cancelled > 0).next()?;
        let held = state.legs(is_held).find(|leg| leg.index > first.index && self.is_up_to_date(leg))?;
        let happened = format!(
            "{} has cancelled {first}, but the later leg {} is booked at {}",
            first.guard, held.index, held.guard
        );
        let expected = "a leg is cancelled only while no later leg is booked, and no later leg is booked after that";
        Some(state.violation(ORDER, happened, expected).about([first.guard, held.guard]))
    }

    /// The violation if the answer does not match the pivot.
    fn false_answer(&self, state: &TripState) -> Option<Violation> {
        let pivot = &state.trip.legs[state.trip.pivot];
        let answer = state.answer?;
        let (verb, expected) = match (answer, state.counts[pivot.index].booked) {
            (Outcome::Booked, 0) if self.is_up_to_date(pivot) => {
                ("has not booked", "the response is `Booked` only once the pivot is booked")
            }
            (Outcome::Cancelled, 1..) => {
                ("has booked", "the response is `Cancelled` only if the pivot is never booked")
            }
            _ => return None,
        };
        let Leg { trip, guard, .. } = pivot;
        let happened =
            format!("{} responded `{answer:?}` for trip {trip}, but {guard} {verb} its pivot", coordinator());
        Some(state.violation(ANSWERS, happened, expected).about([coordinator(), *guard]))
    }
}

/// The violation if a leg is cancelled although the pivot was booked.
fn cancelled_despite_pivot(state: &TripState) -> Option<Violation> {
    let pivot = state.legs(|leg| leg.booked > 0).find(|leg| leg.index == state.trip.pivot)?;
    let leg = state.legs(|leg| leg.cancelled > 0).next()?;
    let happened = format!("{leg} was cancelled at {}, although {} has booked the pivot", leg.guard, pivot.guard);
    let expected = "if a trip's pivot is booked, none of its legs is ever cancelled";
    Some(state.violation(PIVOT, happened, expected).about([leg.guard, pivot.guard]))
}

#[cfg(test)]
mod tests {
    use sim::EventId;

    use super::*;
    use crate::saga::world::journal::IN_STOCK;
    use crate::saga::world::route::{Route, leg};

    #[test]
    fn a_violation_is_explained_by_the_trip_that_breaks_its_property() {
        let guard = NodeId::new(1);
        let [one, two] = [1, 2].map(|id| Route { legs: vec![leg(guard, IN_STOCK); 2], pivot: 1 }.with_id(id));
        // The last fact shows a leg of trip 1 that is booked out of order, and a leg of trip 2 that is booked twice.
        let calls = [one.legs[1], two.legs[0], two.legs[0]].map(|leg| (Action::Book, leg));
        let facts: [(NodeId, Fact<Agency>); 3] = [
            (coordinator(), Fact::Request(Either::First(one))),
            (coordinator(), Fact::Request(Either::First(two))),
            (guard, Fact::Shows(Some(Service(Journal(calls.to_vec()))))),
        ];
        let history: Vec<_> = (0..)
            .zip(&facts)
            .map(|(event, (node, fact))| Seen { at_us: 0, node: *node, event: EventId(event), fact })
            .collect();
        let blamed = |properties| {
            let mut ledger = Ledger::new(properties);
            let verdict = history.iter().try_for_each(|observed| ledger.see(observed.node, observed.fact));
            trip_of(&verdict.and_then(|()| ledger.settled()).unwrap_err(), &history).map(|trip| trip.id)
        };
        assert_eq!(blamed(ALL), Some(1));
        assert_eq!(blamed(&[Property::Once]), Some(2));
        assert_eq!(blamed(&[Property::End]), Some(1));
        assert_eq!(
            trip_of(&Violation::of("Another sentence", "trip 1 is in the words", "", "").at(EventId(9)), &history),
            None
        );
    }
}
