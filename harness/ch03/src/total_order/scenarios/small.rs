//! Small clusters whose runs are all explored.
//!
//! No timer fires while messages are missing, so no time passes. A message that never arrives in such a run is still in
//! flight at its end, and the contract allows that.

use harness::NodeId;
use search::{About, At, Bounds, Calm, SmallCluster};

use crate::total_order::contract::{DELIVERY_MS, LATE_MS, Multicast};
use crate::total_order::world::Multicasting;

/// One message is delayed or duplicated. That leaves no room for a timer.
const ONE_LATE: Bounds = Bounds::of(About::Late, 1, 30_000);

/// Three nodes, with these senders and addressees (zero-based) one after another.
fn small(multicasts: &[(At, &[usize])], bounds: Bounds) -> SmallCluster<Multicasting> {
    let requests = multicasts.iter().zip([7, 5, 9]);
    let requests =
        requests.map(|((at, to), value)| (*at, Multicast { value, to: to.iter().copied().map(NodeId::new).collect() }));
    SmallCluster::new(vec![(); 3], requests.collect(), bounds)
}

/// Each two nodes share one multicast, so only all three together can disagree.
pub fn ring() -> SmallCluster<Multicasting> {
    small(&[(At::Node(0), &[0, 1]), (At::Node(1), &[1, 2]), (At::Node(2), &[2, 0])], ONE_LATE)
}

/// Two nodes share two multicasts. The third node gets only one of them.
pub fn shared() -> SmallCluster<Multicasting> {
    small(&[(At::Any, &[0, 1, 2]), (At::Any, &[0, 1])], ONE_LATE)
}

/// One sender has three multicasts with different addressees.
pub fn one_sender() -> SmallCluster<Multicasting> {
    small(&[(At::Node(0), &[2]), (At::Node(0), &[1, 2]), (At::Node(0), &[1])], ONE_LATE)
}

/// Every message arrives, and one of them arrives again at any later time.
pub fn duplicate() -> SmallCluster<Multicasting> {
    small(&[(At::Any, &[0, 1]), (At::Any, &[1, 2]), (At::Any, &[0, 1, 2])], Bounds { reliable: true, ..ONE_LATE })
}

/// After a duplicate, everything is delivered in the end.
pub fn recovery() -> SmallCluster<Multicasting> {
    let small = small(&[(At::Any, &[0, 1]), (At::Node(2), &[0, 1, 2])], Bounds { reliable: true, ..ONE_LATE });
    SmallCluster { calm: Some(Calm { within_ms: LATE_MS + DELIVERY_MS, request: None }), ..small }
}
