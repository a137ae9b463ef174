//! Scenarios with random trips, and with each kind of fault drawn independently of the others.
//!
//! The terms *leg* and *guard* are defined in `saga/mod.rs`.

use harness::exercise::Draw;
use harness::simulation::{Timeline, n};
use rand::RngExt;
use rand::seq::SliceRandom;
use sim::{Pick, Span};

use super::builder::{AgencyBuilder, START_MS, Schedule};
use crate::saga::calls::Action;
use crate::saga::contract::{ANSWER_MS, FAULTS_END_MS, LEGS, LONG_RUN_TRIPS, SETTLE_MS, TRIPS};
use crate::saga::world::journal::{IN_STOCK, SOLD_OUT};
use crate::saga::world::route::{Route, leg};
use crate::saga::world::{Agency, Ask, coordinator};

/// A kind of fault, and the probability that a run has it.
type FaultKind = (fn(&mut AgencyBuilder), f64);

/// The kinds of faults that may come in any order. A kind that is listed twice may come twice.
const FAULT_KINDS: [FaultKind; 12] = [
    (AgencyBuilder::unreachable_node, 0.4),
    (AgencyBuilder::unreachable_node, 0.2),
    (AgencyBuilder::outage, 0.3),
    (AgencyBuilder::outage, 0.1),
    (AgencyBuilder::delay_links_of_a_node, 0.35),
    (AgencyBuilder::slow_coordinator, 0.1),
    (AgencyBuilder::torn_writes, 0.15),
    (AgencyBuilder::crashes_before_syncs, 0.25),
    (AgencyBuilder::restarts, 0.45),
    (AgencyBuilder::restarts, 0.2),
    (AgencyBuilder::crashes_in_handlers, 0.45),
    (AgencyBuilder::crashes_in_handlers, 0.15),
];

/// The probability that a run with faults begins with a trip that stays stuck throughout.
const STUCK_TRIP_PROBABILITY: f64 = 0.3;

/// A long trip and some random ones, of which some are refused. Only wall clocks may be wrong. Finds nodes that mix up
/// concurrent trips, or cancel in the wrong order.
pub fn fault_free(draw: &mut Draw) -> Schedule {
    beside_a_long_trip(draw, |builder, count| builder.request_random_trips(START_MS, count))
}

/// A long trip, and two trips that want the last seat. Only wall clocks may be wrong. Finds a guard that caches a
/// refusal, although the seat may come back on sale.
pub fn last_seat(draw: &mut Draw) -> Schedule {
    beside_a_long_trip(draw, |builder, _| builder.compete_for_last_seat(START_MS))
}

/// A long trip, and the trips that `add_others` adds. It is told how many it may add.
fn beside_a_long_trip(draw: &mut Draw, add_others: fn(&mut AgencyBuilder, usize)) -> Schedule {
    let mut builder = AgencyBuilder::new(draw);
    let count = builder.random.pick(&[2, 4, TRIPS]);
    builder.request_longest_trip(START_MS, IN_STOCK);
    add_others(&mut builder, count);
    builder.build_with_final_trips()
}

/// A client waits for its answer behind slow links. Finds a timeout that begins anew with each leg.
pub fn slow_links(draw: &mut Draw) -> Schedule {
    let mut builder = AgencyBuilder::new(draw);
    builder.request_random_trip(START_MS);
    builder.slow_coordinator();
    builder.build_with_final_trips()
}

/// Messages arrive twice. Little else goes wrong, so nodes forget a trip as early as they ever do. Finds a guard that
/// books again for a late duplicate.
pub fn duplicates(draw: &mut Draw) -> Schedule {
    let trips = 4;
    let mut builder = AgencyBuilder::new(draw);
    builder.request_random_trips(START_MS, trips);
    builder.late_duplicates();
    builder.build_with_final_trips()
}

/// The fault that all trips of a [`crowd`] meet.
#[derive(Clone, Copy)]
enum CrowdFault {
    /// The first guard does its part, and then hears nothing for as long as a fault can last.
    LongSilence,
    CrashesDuringSyncs,
    Restarts,
}

/// As many trips as a run can have, all alike, meet the same faults. Finds a node that leaves a few bytes on its disk
/// for each trip, or that has room for too few trips.
pub fn crowd(draw: &mut Draw) -> Schedule {
    const SINGLE_GUARD_PROBABILITY: f64 = 0.2;
    const LATE_START_PROBABILITY: f64 = 0.3;
    let mut builder = AgencyBuilder::new(draw);
    builder.use_long_ids();
    let blocked_call = builder.random.random_bool(STUCK_TRIP_PROBABILITY).then(|| builder.request_stuck_trips(1));
    let mut route = builder.random_route();
    let gap_ms = builder.random.weighted(&[(3, 0), (1, 1), (1, 30)]);
    if builder.random.random_bool(SINGLE_GUARD_PROBABILITY) {
        route.legs = vec![leg(builder.focus_guard, IN_STOCK); LEGS];
    }
    let from_ms = start_ms(&mut builder, LATE_START_PROBABILITY);
    builder.fill_with_trips(from_ms, gap_ms, &route);
    let faults = [(1, CrowdFault::LongSilence), (1, CrowdFault::CrashesDuringSyncs), (2, CrowdFault::Restarts)];
    match builder.random.weighted(&faults) {
        CrowdFault::LongSilence => {
            let silent_from_ms = builder.last_request_ms + builder.random.weighted(&[(2, 1), (1, 30)]);
            builder.drop_messages_to(route.legs[0].guard, Span::new(silent_from_ms, FAULTS_END_MS));
            return builder.build_with_final_trips();
        }
        CrowdFault::CrashesDuringSyncs => builder.crashes_during_syncs(),
        CrowdFault::Restarts => builder.restarts(),
    }
    with_random_faults(builder, blocked_call)
}

/// As many trips as the contract allows come one after another, with long ids and many legs at one guard. Most are
/// refused at their last leg, so every kind of message is sent often. The run has time for faults, and none yet.
pub fn one_after_another(draw: &mut Draw) -> Schedule {
    let mut builder = AgencyBuilder::new(draw);
    builder.use_long_ids();
    builder.usable_guards = builder.random.weighted(&[(3, 1), (1, builder.usable_guards)]);
    let gap_ms = builder.random.random_range(50..=400);
    for nth in 0..TRIPS as u64 {
        let last_item = builder.random.weighted(&[(2, SOLD_OUT), (1, IN_STOCK)]);
        builder.request_longest_trip(START_MS + nth * gap_ms, last_item);
    }
    builder.extend_faults_until(builder.last_request_ms + gap_ms);
    builder.build()
}

/// A long run without faults, in which a random half of the trips is refused. Finds a node that never deletes finished
/// trips: even one bit for each is more than a small disk may hold.
pub fn long_run(draw: &mut Draw) -> Schedule {
    const GAP_MS: u64 = ANSWER_MS / TRIPS as u64 + 1;
    let guard = n(2);
    let last_ms = START_MS + (LONG_RUN_TRIPS as u64 - 1) * GAP_MS;
    let mut timeline = Timeline::<Agency>::new(2, Vec::new());
    timeline.at_ms(0).end_faults();
    for (id, at_ms) in (1..).zip((START_MS..=last_ms).step_by(GAP_MS as usize)) {
        let route = Route { legs: vec![leg(guard, draw.random.pick(&[IN_STOCK, SOLD_OUT]))], pivot: 0 };
        timeline.at_ms(at_ms).ask(coordinator(), Ask::Trip(route.with_id(id)));
    }
    timeline.end_at_ms(last_ms + SETTLE_MS)
}

/// Random trips meet random faults. Finds mistakes in retries and recovery that take several faults to show.
pub fn anything(draw: &mut Draw) -> Schedule {
    const LATE_START_PROBABILITY: f64 = 0.1;
    const COMPETITION_PROBABILITY: f64 = 0.2;
    let mut builder = AgencyBuilder::new(draw);
    let blocked_call = builder.random.random_bool(STUCK_TRIP_PROBABILITY).then(|| builder.request_stuck_trips(1));
    let from_ms = start_ms(&mut builder, LATE_START_PROBABILITY);
    let count = builder.random.pick(&[1, 2, 3, 4, 6]);
    if builder.random.random_bool(COMPETITION_PROBABILITY) {
        builder.compete_for_last_seat(from_ms);
    } else {
        builder.request_random_trips(from_ms, count);
    }
    with_random_faults(builder, blocked_call)
}

/// When the first trips come: at the start, or with this probability after the nodes have been up for long.
fn start_ms(builder: &mut AgencyBuilder, late_probability: f64) -> u64 {
    // The margin leaves some time in which faults can still hit the late trips.
    let late_ms = builder.random.random_range(FAULTS_END_MS / 2..FAULTS_END_MS - 400);
    if builder.random.random_bool(late_probability) { late_ms } else { START_MS }
}

/// Adds faults of many kinds, or of a few. If trips are to be stuck, `blocked_call` is the call that they wait for.
fn with_random_faults(mut builder: AgencyBuilder, blocked_call: Option<Action>) -> Schedule {
    const FIRST: [FaultKind; 1] = [(AgencyBuilder::bad_links, 0.12)];
    const LAST: [FaultKind; 2] = [(AgencyBuilder::crashes_during_syncs, 0.4), (AgencyBuilder::late_duplicates, 0.6)];
    let intensity = builder.random.weighted(&[(1, 0.4), (2, 1.0), (1, 1.5)]);
    let mut kinds = FAULT_KINDS;
    kinds.shuffle(&mut builder.random);
    for (add_faults, probability) in FIRST.into_iter().chain(kinds).chain(LAST) {
        if builder.random.random_bool(probability * intensity) {
            add_faults(&mut builder);
        }
    }
    if let Some(call) = blocked_call {
        builder.keep_trips_stuck(call);
    }
    builder.build_with_final_trips()
}
