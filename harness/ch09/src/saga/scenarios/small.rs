//! Small agencies for the model checker, which explores all their runs: a coordinator, up to three guards, and one
//! trip.
//!
//! The terms *leg*, *guard* and *pivot* are defined in `saga/mod.rs`.

use harness::Either;
use harness::simulation::n;
use search::{About, At, Bounds, Recovery, SmallCluster};

use crate::saga::contract::{END_MS, MESSAGE_LIFE_MS};
use crate::saga::world::journal::{IN_STOCK, SOLD_OUT};
use crate::saga::world::route::{Route, leg};
use crate::saga::world::{Agency, configs};

/// How many timeouts, crashes and late messages a run may have together.
const MAX_DISRUPTIONS: u8 = 3;
/// How many of those may be crashes or late messages.
const MAX_FAULTS: u8 = 2;
const MAX_STATES: usize = 20_000;

/// The last of three legs is refused. Finds a cancellation that is lost, repeated or out of order.
pub fn refused() -> SmallCluster<Agency> {
    agency(&Route { legs: vec![leg(n(2), IN_STOCK), leg(n(3), IN_STOCK), leg(n(4), SOLD_OUT)], pivot: 2 })
}

/// All three legs are in stock, and one comes after the pivot. Finds a trip that turns back or stops after its pivot.
pub fn in_stock() -> SmallCluster<Agency> {
    agency(&Route { legs: vec![leg(n(2), IN_STOCK), leg(n(3), IN_STOCK), leg(n(2), IN_STOCK)], pivot: 1 })
}

/// An agency that is asked for this trip. From every state it also runs on without faults (`Recovery`), and the trip
/// must then end in time.
fn agency(route: &Route) -> SmallCluster<Agency> {
    let nodes = 1 + route.legs.iter().map(|leg| leg.guard.index()).max().unwrap_or_default();
    // A search knows the age of a message only roughly, so half of the lifetime keeps it within the contract. The
    // schedules test the exact bound.
    let bounds = Bounds::of(About::Anything, MAX_DISRUPTIONS, MAX_STATES)
        .with_max_faults(MAX_FAULTS)
        .with_max_delay_ms(MESSAGE_LIFE_MS / 2);
    let request = (At::Node(0), Either::First(route.with_id(1)));
    let recovery = Recovery { within_ms: END_MS, request: None };
    SmallCluster { roles: &["coord."], ..SmallCluster::new(configs(nodes, &[]), vec![request], bounds) }
        .with_recovery(recovery)
}
