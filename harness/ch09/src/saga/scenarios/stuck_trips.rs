//! Scenarios in which a fault holds up some trips. Other trips, which meet no fault, must not suffer from that.
//!
//! The terms *leg*, *guard* and *pivot* are defined in `saga/mod.rs`.

use harness::exercise::Draw;
use rand::RngExt;
use sim::Pick;

use super::builder::{AgencyBuilder, START_MS, Schedule};
use crate::saga::calls::Action;
use crate::saga::contract::{ANSWER_MS, FAULTS_END_MS, LEGS, MESSAGE_LIFE_MS, TRIPS};
use crate::saga::world::journal::{IN_STOCK, SOLD_OUT};
use crate::saga::world::route::{Route, leg};

/// Some trips are stuck. Other trips come meanwhile ([`jam`]), or just after the fault ([`aftermath`]).
pub fn stuck(draw: &mut Draw) -> Schedule {
    if draw.random.random_bool(0.5) { jam(draw) } else { aftermath(draw) }
}

/// Trips pile up at a guard, so one of them is always close to its timeout or its retry. A new trip needs that guard
/// just after the fault. Finds a coordinator that lets the timeout of one trip cancel others.
pub fn backlog(draw: &mut Draw) -> Schedule {
    const OLD_TRIPS: u64 = TRIPS as u64 - 1;
    const GAP_MS: u64 = ANSWER_MS / OLD_TRIPS;
    let mut builder = AgencyBuilder::new(draw);
    builder.use_slowest_network();
    // Any guard would do. The builder has drawn this one at random.
    let guard = builder.focus_guard;
    let heal_ms = START_MS + ANSWER_MS - builder.random.random_range(0..GAP_MS);
    for nth in 0..OLD_TRIPS {
        // Most trips are stuck before their pivot, where they time out.
        let pivot = builder.random.weighted(&[(1, 0), (4, 1)]);
        builder.request_trip(START_MS + nth * GAP_MS, &Route { legs: vec![leg(guard, IN_STOCK); 2], pivot });
    }
    builder.block_calls(guard, Action::Book, heal_ms);
    builder.request_trip(heal_ms + 1, &Route { legs: vec![leg(guard, IN_STOCK); LEGS], pivot: LEGS - 1 });
    builder.build()
}

/// A long trip begins or times out just before a fault ends. Then new trips keep coming, at any pace. Finds retries
/// that are too slow or that each new trip postpones, and a guard that stays suspected after the fault.
fn aftermath(draw: &mut Draw) -> Schedule {
    const OLDER_TRIP_PROBABILITY: f64 = 0.6;
    let mut builder = AgencyBuilder::new(draw);
    if builder.random.random_bool(0.5) {
        builder.use_slowest_network();
    }
    // The fault outlasts the time for an answer, or the lifetime of a message, or is as long as it may be.
    let heal_ms = builder.random.pick(&[ANSWER_MS + 100, MESSAGE_LIFE_MS + 500, FAULTS_END_MS]);
    let stuck_at_its_pivot = Route { pivot: 0, ..builder.longest_route(IN_STOCK) };
    builder.request_trip(heal_ms - 1, &stuck_at_its_pivot);
    if builder.random.random_bool(OLDER_TRIP_PROBABILITY) {
        let any_age_ms = builder.random.random_range(1..heal_ms);
        let last_item = builder.random.pick(&[IN_STOCK, SOLD_OUT]);
        // When the fault ends, this trip is new, about halfway to its answer's deadline, just past it, or of any age.
        let age_at_healing_ms = builder.random.pick(&[1, 550, ANSWER_MS + 10, any_age_ms, heal_ms - 1]);
        builder.request_longest_trip(heal_ms - age_at_healing_ms, last_item);
    }
    builder.block_calls(stuck_at_its_pivot.legs[0].guard, Action::Book, heal_ms);
    // The stuck trip has 2,000 ms to end, and up to 11 trips remain. So from a gap of about 185 ms on, they keep coming
    // for about that long.
    let gap_ms = builder.random.weighted(&[(1, 185), (2, 195), (1, 260), (1, 450)]);
    let new_trips = builder.random.weighted(&[(1, 1), (2, TRIPS)]);
    for nth in 0..new_trips as u64 {
        builder.request_longest_trip(heal_ms + 1 + nth * gap_ms, IN_STOCK);
    }
    builder.build()
}

/// A few trips, or all but one, are stuck at the last guard. Other trips need only calls that work. Finds head-of-line
/// blocking: a booking that acts as a lock, or a limit on open trips.
pub fn jam(draw: &mut Draw) -> Schedule {
    const OTHER_TRIPS: usize = 3;
    const RESTART_PROBABILITY: f64 = 0.3;
    let mut builder = AgencyBuilder::with_min_guards(draw, 2);
    let count = builder.random.pick(&[1, 2, 4, TRIPS - 1]);
    let blocked_call = builder.request_stuck_trips(count);
    let from_ms = builder.busy_time_ms();
    builder.request_random_trips(from_ms, OTHER_TRIPS);
    if builder.random.random_bool(RESTART_PROBABILITY) {
        builder.restarts();
    }
    builder.keep_trips_stuck(blocked_call);
    builder.build_with_final_trips()
}
