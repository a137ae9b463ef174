//! The playground: what a player may do, and which promises are judged.

use harness::processes::{Allow, Menu, Playground, Run, Schedule, as_in_check};

use super::contract::{MESSAGE_LIFE_MS, Trip};
use super::journal::{IN_STOCK, SOLD_OUT};
use super::workload::{Agency, Ask, coordinator};
use super::{promises, small};

/// The coordinator and three guards, whose services never fail.
pub fn playground() -> Playground<Agency> {
    Playground {
        start: || Schedule::<Agency> { setup: Run::of(4, 0, 0), entries: Vec::new() },
        menu,
        allows: |_, _| &[Allow::Loss, Allow::DelayUpTo { most_ms: MESSAGE_LIFE_MS }, Allow::Duplication, Allow::Crash],
        limits: "Timers are correct, and no message is in flight for longer than 2,000 ms. So no node is paused, and \
                 no timer fires early. The end of a trip is judged after 2,000 ms with no fault and no move of yours. \
                 Correct code may assume at most 12 trips, 12 crashes of each node, and 10 seconds of faults.",
        promises: as_in_check(&promises::all(), &small::PARTS.map(|(check, _)| check)[..5]),
    }
}

/// Trips of three legs, at different guards if there are that many.
fn menu(menu: &Menu<'_, Agency>) -> Vec<(&'static str, Ask)> {
    let guard = |leg: usize| 1 + leg % (menu.start.setup.nodes - 1);
    let trip = |last, pivot| {
        let legs = [(guard(0), IN_STOCK), (guard(1), IN_STOCK), (guard(2), last)];
        Ask::Trip(Trip::over(menu.fresh().into(), &legs, pivot))
    };
    let items = [("a trip", trip(IN_STOCK, 1)), ("a trip whose last leg is sold out", trip(SOLD_OUT, 2))];
    items.into_iter().filter(|_| menu.node == coordinator()).collect()
}
