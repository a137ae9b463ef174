//! Small agencies, of which all runs are explored: a coordinator, up to three guards, and one trip.

use harness::Either;
use search::{About, At, Bounds, Calm, SmallCluster};

use super::super::contract::{END_MS, MESSAGE_LIFE_MS, Trip};
use super::super::world::journal::{IN_STOCK, SOLD_OUT};
use super::super::world::{Agency, configs};

/// The last of three legs is refused.
pub fn refused() -> SmallCluster<Agency> {
    agency(&[(1, IN_STOCK), (2, IN_STOCK), (3, SOLD_OUT)], 2)
}

/// All three legs are in stock, and one comes after the pivot.
pub fn in_stock() -> SmallCluster<Agency> {
    agency(&[(1, IN_STOCK), (2, IN_STOCK), (1, IN_STOCK)], 1)
}

/// One trip with these guards and items. Up to two crashes or late messages are among the disruptions.
fn agency(legs: &[(usize, u32)], pivot: usize) -> SmallCluster<Agency> {
    let nodes = 1 + legs.iter().map(|(guard, _)| *guard).max().unwrap_or_default();
    // A search knows the age of a message only roughly. The schedules test the exact bound.
    let bounds = Bounds { times: 2, life_ms: MESSAGE_LIFE_MS / 2, ..Bounds::of(About::Anything, 3, 20_000) };
    let request = (At::Node(0), Either::First(Trip::over(1, legs, pivot)));
    let calm = Some(Calm { within_ms: END_MS, request: None });
    SmallCluster { calm, roles: &["coord."], ..SmallCluster::new(configs(nodes, &[]), vec![request], bounds) }
}
