//! What a player may do, and what is checked during a play.

use harness::processes::{Menu, Playground};

use super::contract::Request;
use super::ledger::Ledger;
use super::workload::{Ask, Input, Part, Service, gate, machine};
use super::{rules, schedules};

/// The gate, the machine, and two clients.
pub fn playground() -> Playground<Service> {
    Playground {
        start: || schedules::empty(Part::Gate, Part::Client, &[5, 5]),
        menu,
        allows: |_, _| &[],
        limits: "No message gets lost, and no node crashes. The trouble here is load, and a slow machine.",
        promises: vec![("every_request_gets_one_true_answer", |seen, _| rules::true_answers(&Ledger::of(seen)))],
    }
}

fn menu(menu: &Menu<'_, Service>) -> Vec<(&'static str, Ask)> {
    let id = 100 * u64::from(menu.fresh());
    let request = |important| Ask::Once(Input::Request(Request { id, important }));
    let slow = |percent| Ask::Once(Input::Slow { percent, for_ms: 300 });
    match menu.node {
        node if node == gate() => Vec::new(),
        node if node == machine() => vec![("stall for 300 ms", slow(0)), ("half speed for 300 ms", slow(50))],
        _ => vec![
            ("a request", request(false)),
            ("an important request", request(true)),
            ("16 requests at once", Ask::Burst(id..id + 16)),
        ],
    }
}
