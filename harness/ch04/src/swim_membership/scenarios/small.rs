//! A small cluster whose runs are all explored. Its runs are too short for a timeout, so it is about joining.

use harness::NodeId;
use search::{About, Bounds, Calm, SmallCluster};

use super::super::contract::{Contact, LATE_MS, SETTLE_MS};
use super::super::world::Listing;

/// How many nodes the cluster has.
pub const NODES: usize = 3;

/// Three nodes join through each other. Any messages are lost, and one is late or a node restarts.
pub fn three() -> SmallCluster<Listing> {
    let contacts = [1, 0, 1].map(|node| Contact(NodeId::new(node)));
    let bounds = Bounds { life_ms: LATE_MS, ..Bounds::of(About::Anything, 2, 2_000) };
    let calm = Calm { within_ms: SETTLE_MS, request: None };
    SmallCluster { calm: Some(calm), ..SmallCluster::new(contacts.to_vec(), Vec::new(), bounds) }
}
