//! Small clusters whose runs are all explored.

use harness::NodeId;
use search::{About, At, Bounds, Calm, SmallCluster};

use super::super::contract::Request::{self, Enter, Leave};
use super::super::contract::{LATEST_MS, RIVALS_MS};
use super::super::world::Locking;

/// The requests, each with its node (zero-based). Every node has to wait for another, and asks again after its stay.
const REQUESTS: [(usize, Request); 12] = [
    (0, Enter),
    (2, Enter),
    (0, Leave),
    (0, Enter),
    (1, Enter),
    (2, Leave),
    (2, Enter),
    (0, Leave),
    (1, Leave),
    (1, Enter),
    (2, Leave),
    (1, Leave),
];

/// The request at this index, and its node.
pub fn request(index: usize) -> Option<(NodeId, Request)> {
    REQUESTS.get(index).map(|(node, request)| (NodeId::new(*node), *request))
}

/// Three nodes take turns, and any two messages arrive again later. The search can delay a message only by losing
/// others, which this contract forbids. So delays are left to the schedules.
pub fn duplicates() -> SmallCluster<Locking> {
    let bounds = Bounds { times: 2, reliable: true, life_ms: LATEST_MS, ..Bounds::of(About::Late, 2, 20_000) };
    SmallCluster::new(vec![(); 3], REQUESTS.map(|(node, request)| (At::Node(node), request)).to_vec(), bounds)
}

/// Three nodes take turns, and from any moment on there are no more duplicates.
pub fn recovery() -> SmallCluster<Locking> {
    SmallCluster { calm: Some(Calm { within_ms: LATEST_MS + RIVALS_MS, request: None }), ..duplicates() }
}
