//! Adapts the [scenarios of everyday load](harness::processes::ordinary), which all exercises share, to a travel
//! agency.
//!
//! Those scenarios decide when each request is made and which of two keys it uses. This file turns the requests into
//! trips.

use harness::exercise::Draw;
use harness::processes::ordinary::{Load, Requests, Turn};
use harness::simulation::{Timeline, n};

use super::builder::{AgencyBuilder, START_MS, Schedule};
use crate::saga::contract::{ANSWER_MS, END_MS, GUARDS, REQUESTS_END_MS, SETTLE_MS, TRIPS};
use crate::saga::world::journal::{IN_STOCK, SOLD_OUT};
use crate::saga::world::route::{Route, leg};
use crate::saga::world::{Agency, Ask, coordinator};

/// The load on the largest agency. `nodes` counts the guards, which are the nodes in front of the services.
pub const REQUESTS: Requests<Agency> = Requests {
    load: Load {
        nodes: &[GUARDS],
        from_ms: START_MS,
        until_ms: REQUESTS_END_MS,
        max_requests: TRIPS as u64,
        deadline_ms: ANSWER_MS,
    },
    schedule: long_trips,
};

/// A trip with the first key is booked, and one with the second is refused at its last leg.
fn long_trips(draw: &mut Draw, guards: usize, requests: &[Turn]) -> Schedule {
    let mut builder = AgencyBuilder::with_min_guards(draw, guards);
    for request in requests {
        builder.request_longest_trip(request.at_ms, [IN_STOCK, SOLD_OUT][request.key]);
    }
    builder.build()
}

/// Trips that follow one whose messages are lost. That one still has to end in time.
pub const AFTER_A_LOSS: Requests<Agency> =
    Requests { load: Load { nodes: &[1, GUARDS], deadline_ms: END_MS, ..REQUESTS.load }, schedule: forward_only_trips };

/// The first leg of each trip is its pivot. So giving up does not end a trip, and its messages have to be retried.
fn forward_only_trips(_: &mut Draw, guards: usize, requests: &[Turn]) -> Schedule {
    let mut timeline = Timeline::<Agency>::new(guards + 1, Vec::new());
    timeline.at_ms(0).end_faults();
    for request in requests {
        let guard = n(2 + request.node.index());
        let route = Route { legs: vec![leg(guard, IN_STOCK); 2], pivot: 0 };
        timeline.at_ms(request.at_ms).ask(coordinator(), Ask::Trip(route.with_id(1 + request.nth)));
    }
    timeline.end_at_ms(requests[requests.len() - 1].at_ms + SETTLE_MS)
}
