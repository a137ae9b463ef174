//! Connects the contract of `saga` to the simulator: how the nodes of a travel agency are configured, what a schedule
//! can request, and how that is printed. The playground is the agency that a learner steers by hand.
//!
//! The terms *leg*, *guard* and *pivot* are defined in `saga/mod.rs`.

pub mod journal;
pub mod route;

use std::borrow::Cow;
use std::convert::Infallible;
use std::fmt;

use harness::processes::{Allow, Entry, History, Menu, Playground, Run, Schedule, Shrinking, Stages, Step, Workload};
use harness::{Either, NodeId};
use journal::{IN_STOCK, LAST_SEAT, SOLD_OUT};
use route::{Route, leg};
use serde::Serialize;
use sim::picture::{Cell, Part};
use sim::{Fault, Protocol, Tone};

use super::calls::{Action, Outage};
use super::contract::{Answer, FAULTS_END_MS, GuardConfig, Leg, MESSAGE_LIFE_MS, Service, Trip};

/// Names the types of this contract for the simulator. In each `Either`, `First` is the coordinator's and `Second` a
/// guard's.
pub struct Agency;

impl Protocol for Agency {
    type Config = Either<(), GuardConfig>;
    type Input = Either<Trip, Infallible>;
    type Output = Either<Answer, Infallible>;
    type View = Option<Service>;
    type Wire = ();

    /// The notes for a diagram when the view of a guard changes: the new calls of its service, or after a boot the last
    /// one.
    fn news(before: Option<&Self::View>, now: &Self::View) -> Vec<(Tone, String)> {
        let Some(Service(now)) = now else { return Vec::new() };
        let Some(Some(Service(before))) = before else {
            let last = now.calls().last().map(|(action, leg)| format!("its service last {} {leg}", action.done()));
            return last.map(|words| (Tone::Plain, words)).into_iter().collect();
        };
        let calls = now.calls().iter().skip(before.calls().len());
        calls.map(|(action, leg)| (Tone::Plain, format!("{}: {leg}", action.done()))).collect()
    }

    fn picture(view: &Self::View) -> Vec<Part> {
        let Some(Service(journal)) = view else { return Vec::new() };
        vec![Part::cells("calls", 0, journal.calls(), |(action, leg)| Cell {
            text: format!("{} {leg}", action.done()),
            term: None,
        })]
    }
}

sim::codec!(GuardConfig, Trip, Answer, Service);

/// The node of the coordinator. All others are guards.
pub fn coordinator() -> NodeId {
    NodeId::new(0)
}

/// The boot configurations of all nodes. Each guard gets the outages of its own service.
pub fn configs(nodes: usize, outages: &[Outage]) -> Vec<Either<(), GuardConfig>> {
    let guard = |index| {
        let outages = outages.iter().filter(|outage| outage.guard.index() == index).copied().collect();
        Either::Second(GuardConfig { coordinator: coordinator(), outages })
    };
    std::iter::once(Either::First(())).chain((1..nodes).map(guard)).collect()
}

/// An entry of a schedule that is not a fault of a node or of the network.
#[derive(Clone, Debug, Serialize)]
pub enum Ask {
    /// A client asks for a trip.
    Trip(Trip),
    /// A service begins to fail. The guard is not told.
    Outage(Outage),
}

impl Workload for Agency {
    type Ask = Ask;
    type Extra = Vec<Outage>;

    harness::workload_defaults!(ASK_DATA, SOURCE);

    const SHRINKING: Shrinking = Shrinking::BASIC.fewer_repetitions();

    const SHORT_RUNS: Option<Stages> = Some(crate::stages_of::saga());

    /// Stages 1 and 2 have no faults, and no stage has any after [`FAULTS_END_MS`].
    fn allows_short_run(history: &History<Self>, stage: usize) -> bool {
        stage >= 3 && history.run.end_ms <= FAULTS_END_MS
    }

    fn configs(schedule: &Schedule<Agency>) -> Vec<Self::Config> {
        configs(schedule.setup.nodes, &Self::with_implied_entries(schedule).setup.extra)
    }

    /// The schedule as it is run. Outages are entries, so that they can be removed when a failing schedule is
    /// minimised. This copies the remaining ones into the setup, where the rules read them.
    ///
    /// A wrong wall clock would move its guard's outages, even past the end of all faults, so those are left out.
    fn with_implied_entries(schedule: &Schedule<Agency>) -> Cow<'_, Schedule<Agency>> {
        let mut played = schedule.clone();
        let outage = |entry: &Entry<_>| match entry {
            Entry::Ask { ask: Ask::Outage(outage), .. } if !has_wrong_clock(schedule, outage.guard) => Some(*outage),
            _ => None,
        };
        played.setup.extra = schedule.entries.iter().filter_map(outage).collect();
        Cow::Owned(played)
    }

    fn step(ask: &Ask, _: NodeId, _: &History<Agency>) -> Step<Agency> {
        match ask {
            Ask::Trip(trip) => Step::Ask(Either::First(trip.clone())),
            Ask::Outage(_) => Step::Skip,
        }
    }

    /// The numbers of a request that may be replaced by simpler ones: every occurrence of the trip's id.
    fn values(ask: &mut Ask) -> Vec<&mut u64> {
        let Ask::Trip(Trip { id, legs, .. }) = ask else { return Vec::new() };
        legs.iter_mut().map(|leg| &mut leg.trip).chain([id]).collect()
    }

    fn role(_: &Schedule<Agency>, node: NodeId) -> &'static str {
        if node == coordinator() { "coord." } else { "" }
    }
}

/// Whether the wall clock of this node is wrong at any time.
fn has_wrong_clock(schedule: &Schedule<Agency>, guard: NodeId) -> bool {
    use Fault::{Drift, Freeze, Jump, Offset};
    schedule.entries.iter().any(|entry| match entry {
        Entry::Fault(Offset { node, .. } | Jump { node, .. } | Freeze { node, .. } | Drift { node, .. }) => {
            *node == guard
        }
        _ => false,
    })
}

/// The coordinator and three guards, whose services never fail.
pub fn playground() -> Playground<Agency> {
    let start = || Schedule::<Agency> { setup: Run::of(4, 0, 0), entries: Vec::new() };
    Playground {
        menu,
        allows: |_, _| &[Allow::Loss, Allow::DelayUpTo { max_ms: MESSAGE_LIFE_MS }, Allow::Duplication, Allow::Crash],
        limits: "Timers are correct, and no message is in flight for longer than 2,000 ms. So no node is paused, and \
                 no timer fires early. The end of a trip is judged after 2,000 ms with no fault and no move of yours. \
                 Correct code may assume at most 12 trips, 12 crashes of each node, and 10 seconds of faults.",
        ..Playground::new(start)
    }
}

/// The requests that the playground offers: trips of three legs, at different guards if there are that many.
fn menu(menu: &Menu<'_, Agency>) -> Vec<(&'static str, Ask)> {
    let guard = |index: usize| NodeId::new(1 + index % (menu.start.setup.nodes - 1));
    let trip = |last_item, pivot| {
        let legs = vec![leg(guard(0), IN_STOCK), leg(guard(1), IN_STOCK), leg(guard(2), last_item)];
        Ask::Trip(Route { legs, pivot }.with_id(menu.fresh().into()))
    };
    let items = [("a trip", trip(IN_STOCK, 1)), ("a trip whose last leg is sold out", trip(SOLD_OUT, 2))];
    items.into_iter().filter(|_| menu.node == coordinator()).collect()
}

impl fmt::Display for Ask {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ask::Trip(trip) => write!(out, "is asked for {trip}"),
            Ask::Outage(Outage { action, until_ms, .. }) => {
                let call = if *action == Action::Book { "book" } else { "cancel" };
                write!(out, "has a service that fails to {call} until {until_ms} ms, starting")
            }
        }
    }
}

impl fmt::Display for Trip {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let words = |leg: &Leg| {
            let pivot = if leg.index == self.pivot { " pivot" } else { "" };
            let stocks = [(SOLD_OUT, " sold out"), (LAST_SEAT, " last seat")];
            let stock = stocks.iter().find(|(item, _)| *item == leg.item).map_or("", |(_, words)| words);
            format!("{}{pivot}{stock}", leg.guard)
        };
        write!(out, "trip {} ({})", self.id, self.legs.iter().map(words).collect::<Vec<_>>().join(", "))
    }
}

impl fmt::Display for Leg {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "leg {} of trip {}", self.index, self.trip)
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "answer to trip {}: {:?}", self.trip, self.outcome)
    }
}

#[cfg(test)]
mod tests {
    use harness::simulation::{Timeline, n};

    use super::*;

    #[test]
    fn a_clock_that_jumps_back_does_not_make_a_service_fail_after_its_outage() {
        let [at_n2, at_n3] =
            [n(2), n(3)].map(|guard| Outage { guard, action: Action::Cancel, from_ms: 1_660, until_ms: 7_578 });
        let mut timeline = Timeline::<Agency>::new(3, vec![at_n2, at_n3]);
        for outage in [at_n2, at_n3] {
            timeline.at_ms(outage.from_ms).ask(outage.guard, Ask::Outage(outage));
        }
        timeline.at_ms(1_683).jump_clock(n(2), -1_684);
        let schedule = timeline.end_at_ms(9_000);
        assert_eq!(Agency::configs(&schedule), configs(3, &[at_n3]));
        assert_eq!(Agency::with_implied_entries(&schedule).setup.extra, [at_n3]);
    }
}
