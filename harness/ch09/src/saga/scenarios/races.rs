//! Scenarios that bring together faults which would seldom meet at random, such as an old message and a restart.
//!
//! The terms *leg*, *guard* and *pivot* are defined in `saga/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use rand::RngExt;
use sim::disk::Keep;
use sim::{Fault, Pick, Span, When};

use super::builder::{AgencyBuilder, MAX_LATENCY_MS, START_MS, Schedule};
use crate::saga::calls::Action;
use crate::saga::contract::{ANSWER_MS, CRASHES, FAULTS_END_MS, MESSAGE_LIFE_MS, SETTLE_MS, TRIPS};
use crate::saga::world::coordinator;
use crate::saga::world::journal::{IN_STOCK, LAST_SEAT, SOLD_OUT};
use crate::saga::world::route::{Route, leg};

/// A node crashes at the same point again and again, while trips come one by one. Finds a node on whose disk the torn
/// records of these crashes pile up.
pub fn crash_loop(draw: &mut Draw) -> Schedule {
    const COORDINATOR_PROBABILITY: f64 = 0.6;
    let mut builder = AgencyBuilder::new(draw);
    builder.use_long_ids();
    let node = builder.random_node(COORDINATOR_PROBABILITY);
    let route = builder.random_route();
    let gap_ms = builder.random.pick(&[30, 200]);
    let at_sync = builder.random.weighted::<fn(u32) -> When>(&[(3, When::BeforeSync), (1, When::AfterSync)]);
    let syncs_per_crash = builder.random.weighted(&[(3, 1), (1, 2), (1, 3)]);
    let intact_writes = builder.random.weighted(&[(3, 0), (1, 1)]);
    let first_sync = builder.random.random_range(1..=syncs_per_crash);
    builder.fill_with_trips(START_MS, gap_ms, &route);
    for nth in 0..CRASHES as u32 {
        builder.quick_restart_if_allowed(
            node,
            at_sync(first_sync + nth * syncs_per_crash),
            Keep::FirstThenTorn(intact_writes),
        );
    }
    builder.extend_faults_until(builder.last_request_ms + gap_ms);
    builder.build()
}

/// Requests to book are in flight for as long as they can be. Meanwhile the coordinator gives up or restarts, and the
/// guard crashes. An older trip stays open all the time. Finds a guard that forgets a cancellation before the request
/// to book arrives.
pub fn straggler(draw: &mut Draw) -> Schedule {
    /// Late enough for the older trip to be stuck already.
    const REQUEST_MS: u64 = 200;
    let mut builder = AgencyBuilder::with_min_guards(draw, 2);
    let blocked_call = builder.request_stuck_trips(1);
    let pivot = builder.random.weighted(&[(2, 0), (1, 1)]);
    builder.request_trip(REQUEST_MS, &Route { legs: vec![leg(builder.focus_guard, IN_STOCK); 2], pivot });
    let span = Span::new(REQUEST_MS, REQUEST_MS + ANSWER_MS);
    builder.fault(Fault::SlowLink { from: coordinator(), to: builder.focus_guard, by_ms: builder.max_delay_ms, span });
    builder.extend_faults_until(span.until_ms + builder.max_delay_ms);
    builder.crashes_before_syncs();
    if builder.random.random_bool(0.5) {
        builder.restarts();
    }
    builder.keep_trips_stuck(blocked_call);
    builder.build_with_final_trips()
}

/// A service fails or refuses a leg, and later it would book that leg. Replies are slow, so the coordinator may hear
/// the old no after a retry has met the new state. The guard often restarts in between.
///
/// Finds a guard that does not store its refusal durably, and so books a leg that the coordinator takes for refused.
pub fn stale_refusal(draw: &mut Draw) -> Schedule {
    const SOLD_OUT_PROBABILITY: f64 = 0.6;
    let mut builder = AgencyBuilder::with_min_guards(draw, 2);
    // The builder's focus guard is a random one, which sells the only item that can sell out and come back.
    let guard = builder.focus_guard;
    let next_guard = NodeId::new(guard.index() % builder.usable_guards + 1);
    let is_sold_out = builder.random.random_bool(SOLD_OUT_PROBABILITY);
    let request_ms = builder.random.random_range(100..300);
    let any_delay_ms = builder.random.random_range(50..=builder.max_delay_ms);
    let delay_ms = builder.random.weighted(&[(1, any_delay_ms), (2, builder.max_delay_ms)]);
    // A failure may last long enough to use up a limit on retries.
    let max_wait_ms = if is_sold_out { delay_ms } else { builder.random.pick(&[1, 2, 3]) * delay_ms };
    // Within 40 ms, two round trips, the first request for the seat has reached its guard.
    let bookable_ms = request_ms + builder.random.random_range(40..max_wait_ms);
    if is_sold_out {
        // An earlier trip takes the seat and is refused, but can't give the seat back yet.
        builder
            .request_trip(START_MS, &Route { legs: vec![leg(guard, LAST_SEAT), leg(next_guard, SOLD_OUT)], pivot: 1 });
        builder.fail_calls(guard, Action::Cancel, Span::new(1, bookable_ms));
    } else {
        builder.fail_calls(guard, Action::Book, Span::new(1, bookable_ms));
    }

    let mut legs = vec![leg(next_guard, IN_STOCK); 3];
    let seat_index = builder.random.random_range(0..2);
    legs[seat_index] = leg(guard, LAST_SEAT);
    let pivot = builder.random.weighted(&[(3, seat_index), (1, legs.len() - 1)]);
    builder.request_trip(request_ms, &Route { legs, pivot });
    // Later replies are slow too, or they would overtake the old no.
    let span = Span::new(request_ms, (bookable_ms + delay_ms).min(FAULTS_END_MS - delay_ms));
    builder.fault(Fault::SlowLink { from: guard, to: coordinator(), by_ms: delay_ms, span });
    builder.extend_faults_until(span.until_ms + delay_ms);
    let restart_probability = if is_sold_out { 0.8 } else { 0.3 };
    if builder.random.random_bool(restart_probability) {
        builder.quick_restart_if_allowed(guard, When::At(bookable_ms), Keep::Nothing);
    }
    builder.build_with_final_trips()
}

/// A guard books the last trips of a run, and then hears nothing. Meanwhile duplicates of its old replies arrive, also
/// from an earlier trip. Finds a coordinator that takes them for replies to the lost messages, so that the guard's disk
/// stays full.
pub fn stale_acknowledgement(draw: &mut Draw) -> Schedule {
    let mut builder = AgencyBuilder::new(draw);
    builder.use_long_ids();
    let route = Route { legs: vec![leg(builder.focus_guard, IN_STOCK)], pivot: 0 };
    let burst_ms = builder.random.random_range(200..ANSWER_MS);
    builder.request_trip(START_MS, &route);
    (1..TRIPS).for_each(|_| builder.request_trip(burst_ms, &route));
    // The first requests of the burst are sent before the loss begins.
    builder.drop_messages_to(builder.focus_guard, Span::new(burst_ms + 1, burst_ms + MESSAGE_LIFE_MS));
    builder.late_duplicates();
    builder.build()
}

/// The cause of the silence in [`lockstep`].
#[derive(Clone, Copy)]
enum Silence {
    UnreachableGuard,
    CoordinatorDown,
    LostReplies,
}

/// All trips take the same steps together, and a long silence begins at one of those steps. So the two sides disagree
/// about that step for seconds. Finds a step, also of cleaning up, that is not retried for long enough or not
/// acknowledged again.
pub fn lockstep(draw: &mut Draw) -> Schedule {
    let mut builder = AgencyBuilder::new(draw);
    builder.use_long_ids();
    builder.use_slowest_network();
    let route = builder.random_route();
    let gap_ms = builder.random.weighted(&[(2, 0), (1, MAX_LATENCY_MS / 2)]);
    builder.fill_with_trips(START_MS, gap_ms, &route);
    // A leg needs a round trip to be booked, one to be forgotten, and perhaps one to be cancelled.
    let may_be_refused = route.legs.iter().any(|leg| [SOLD_OUT, LAST_SEAT].contains(&leg.item));
    let round_trips = route.legs.len() as u64 * if may_be_refused { 3 } else { 2 };
    let step = builder.random.random_range(0..2 * round_trips);
    // Each step is one message, which here takes exactly `MAX_LATENCY_MS`. The silence begins just after it is sent.
    let from_ms = builder.last_request_ms + step * MAX_LATENCY_MS + 1;
    let length_ms = builder.random.pick(&[MESSAGE_LIFE_MS + 500, SETTLE_MS, FAULTS_END_MS]);
    let span = Span::new(from_ms, (from_ms + length_ms).min(FAULTS_END_MS));
    let guard = builder.random.pick(&route.legs).guard;
    let causes = [(1, Silence::UnreachableGuard), (1, Silence::CoordinatorDown), (2, Silence::LostReplies)];
    match builder.random.weighted(&causes) {
        Silence::UnreachableGuard => builder.make_unreachable(guard, span),
        Silence::CoordinatorDown => {
            builder.restart_if_allowed(coordinator(), When::At(from_ms), span.until_ms - from_ms, Keep::Nothing)
        }
        Silence::LostReplies => builder.drop_messages_to(coordinator(), span),
    }
    builder.extend_faults_until(span.until_ms);
    builder.build()
}
