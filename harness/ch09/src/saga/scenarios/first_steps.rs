//! The scenarios of the early stages: single trips, and runs in which some nodes never crash.
//!
//! The terms *leg*, *guard* and *pivot* are defined in `saga/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Entry;
use harness::simulation::n;
use sim::disk::Keep;
use sim::{Fault, Span, When};

use super::builder::{AgencyBuilder, START_MS, Schedule};
use crate::saga::calls::Action;
use crate::saga::contract::{ANSWER_MS, GUARDS};
use crate::saga::world::coordinator;
use crate::saga::world::journal::{IN_STOCK, SOLD_OUT};
use crate::saga::world::route::{Route, leg};

/// A fault that hits the first steps of a trip.
const SHORT_FAULT: Span = Span { from_ms: 1, until_ms: 100 };

/// A fault that outlasts the deadline for an answer.
const LONG_FAULT: Span = Span { from_ms: 1, until_ms: 3 * ANSWER_MS / 2 };

/// Which of three legs is the pivot.
#[derive(Clone, Copy)]
enum Pivot {
    First,
    Middle,
    Last,
}

/// An agency that is asked for one trip, with a leg at each guard in turn: `n2`, `n3` and `n4`.
fn three_legs(draw: &mut Draw, pivot: Pivot) -> AgencyBuilder {
    let mut builder = AgencyBuilder::with_min_guards(draw, GUARDS);
    let legs = vec![leg(n(2), IN_STOCK), leg(n(3), IN_STOCK), leg(n(4), IN_STOCK)];
    builder.request_trip(START_MS, &Route { legs, pivot: pivot as usize });
    builder
}

/// One trip with a leg at each guard. Each leg is the pivot in one run. Finds legs that are booked out of order, and an
/// answer that comes too early.
pub fn one_trip(draw: &mut Draw) -> Schedule {
    let pivot = draw.case(&[Pivot::Middle, Pivot::Last, Pivot::First]);
    three_legs(draw, pivot).build()
}

/// One trip with as many legs as it can have, so some of them share a guard. Finds a guard that can't tell two legs of
/// one trip apart.
pub fn one_long_trip(draw: &mut Draw) -> Schedule {
    longest_trip_ending_with(draw, IN_STOCK).build()
}

/// One trip whose last leg is sold out. Finds cancellations that are missing or in the wrong order.
pub fn one_refusal(draw: &mut Draw) -> Schedule {
    longest_trip_ending_with(draw, SOLD_OUT).build()
}

fn longest_trip_ending_with(draw: &mut Draw, item: u32) -> AgencyBuilder {
    let mut builder = AgencyBuilder::with_min_guards(draw, 2);
    builder.request_longest_trip(START_MS, item);
    builder
}

/// The second of three guards hears its requests, and its replies are lost. Its leg comes before the pivot, is the
/// pivot, or comes after it. Finds a retry that books again, and a coordinator that gives up on the pivot.
pub fn lost_replies(draw: &mut Draw) -> Schedule {
    let pivot = draw.case(&[Pivot::Last, Pivot::Middle, Pivot::First]);
    without_replies(draw, pivot).build()
}

fn without_replies(draw: &mut Draw, pivot: Pivot) -> AgencyBuilder {
    let mut builder = three_legs(draw, pivot);
    builder.fault(Fault::OneWay { from: vec![n(3)], to: vec![coordinator()], span: LONG_FAULT });
    builder.extend_faults_until(LONG_FAULT.until_ms);
    builder
}

/// As [`lost_replies`], but the service of that guard fails. Finds nodes that take a failure for a refusal, or never
/// give up.
pub fn failing_service(draw: &mut Draw) -> Schedule {
    let pivot = draw.case(&[Pivot::Last, Pivot::Middle, Pivot::First]);
    let mut builder = three_legs(draw, pivot);
    builder.fail_calls(n(3), Action::Book, LONG_FAULT);
    builder.extend_faults_until(LONG_FAULT.until_ms);
    builder.build()
}

/// The last leg is sold out, and for a while no service can cancel. Finds a guard that reports a failed cancellation as
/// done.
pub fn failing_cancellation(draw: &mut Draw) -> Schedule {
    let mut builder = longest_trip_ending_with(draw, SOLD_OUT);
    (1..builder.run.nodes).for_each(|guard| builder.fail_calls(NodeId::new(guard), Action::Cancel, LONG_FAULT));
    builder.extend_faults_until(LONG_FAULT.until_ms);
    builder.build()
}

/// The leg before the pivot is sold out, and the leg before that one can't be cancelled for as long as the client
/// waits. Finds a coordinator that answers only after the last cancellation.
pub fn slow_turn_back(draw: &mut Draw) -> Schedule {
    let mut builder = AgencyBuilder::with_min_guards(draw, GUARDS);
    builder.request_trip(
        START_MS,
        &Route { legs: vec![leg(n(2), IN_STOCK), leg(n(3), SOLD_OUT), leg(n(4), IN_STOCK)], pivot: 2 },
    );
    builder.fail_calls(n(2), Action::Cancel, LONG_FAULT);
    builder.extend_faults_until(LONG_FAULT.until_ms);
    builder.build()
}

/// The requests for the first leg, which is the pivot, are lost for a moment. Finds a coordinator that does not retry.
pub fn lost_request(draw: &mut Draw) -> Schedule {
    let mut builder = three_legs(draw, Pivot::First);
    builder.drop_messages_to(n(2), SHORT_FAULT);
    builder.build()
}

/// The first request for a leg before the pivot is as slow as it can be, and its retries are lost for as long as the
/// client waits. So the cancellation comes first. Finds a guard that does not remember the cancellation of a leg that
/// it has not booked yet.
pub fn late_request(draw: &mut Draw) -> Schedule {
    let mut builder = three_legs(draw, Pivot::Last);
    let guard = n(3);
    builder.fault(Fault::SlowLink { from: coordinator(), to: guard, by_ms: builder.max_delay_ms, span: SHORT_FAULT });
    builder.drop_messages_to(guard, Span::new(SHORT_FAULT.until_ms, START_MS + ANSWER_MS));
    builder.extend_faults_until(SHORT_FAULT.until_ms + builder.max_delay_ms);
    builder.build()
}

/// The replies for a leg before the pivot are lost. The coordinator crashes before one of its first syncs, and is down
/// until replies get through again. Finds a step that is sent, or an answer that is given, before it is durable.
pub fn crash_before_a_sync(draw: &mut Draw) -> Schedule {
    let nth_sync = draw.case(&[1, 2, 3, 4, 5]);
    let mut builder = without_replies(draw, Pivot::Last);
    builder.restart_if_allowed(coordinator(), When::BeforeSync(nth_sync), LONG_FAULT.until_ms, Keep::Nothing);
    // The time of the sync is unknown. This leaves room for the whole downtime even if it comes after the lost replies.
    builder.extend_faults_until(3 * LONG_FAULT.until_ms);
    builder.build()
}

/// The runs of a scenario, with no crashes.
pub fn without_crashes(scenario: fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| without_crashes_of(scenario(draw), |_| true)
}

/// The runs of a scenario, with no crashes of the coordinator.
pub fn with_crashes_of_guards(scenario: fn(&mut Draw) -> Schedule) -> impl Fn(&mut Draw) -> Schedule {
    move |draw| without_crashes_of(scenario(draw), |node| node == coordinator())
}

fn without_crashes_of(mut schedule: Schedule, is_spared: fn(NodeId) -> bool) -> Schedule {
    schedule.entries.retain(|entry| !matches!(entry, Entry::Fault(Fault::Crash { node, .. }) if is_spared(*node)));
    schedule
}
