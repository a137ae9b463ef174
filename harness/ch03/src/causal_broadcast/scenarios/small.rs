//! The small clusters whose runs a search explores exhaustively, as a model checker does. A run has a bounded number of
//! disruptions, which include duplicated packets.
//!
//! No node crashes here, because a search restarts every node that crashes. The scenario `halfway` goes through the
//! moments of a crash instead.

use search::{About, At, Bounds, SmallCluster};

use crate::causal_broadcast::contract::{Broadcast, MAX_DELAY_MS};
use crate::causal_broadcast::world::Broadcasting;

/// Three nodes, with one request at each of `origins`, for the values 1, 2 and so on.
fn small(origins: &[At], bounds: Bounds) -> SmallCluster<Broadcasting> {
    let requests = origins.iter().zip(1..).map(|(at, value)| (*at, Broadcast(value)));
    SmallCluster::new(vec![(); 3], requests.collect(), bounds.with_max_delay_ms(MAX_DELAY_MS))
}

/// Two requests follow each other, with no timer between them.
pub fn requests() -> SmallCluster<Broadcasting> {
    let max_disruptions = 0;
    let max_states = 500;
    small(&[At::Any; 2], Bounds::of(About::Partitions, max_disruptions, max_states))
}

/// n1 broadcasts, then n2, then n1 again. Any packet may be lost, and one is delayed or duplicated.
pub fn late() -> SmallCluster<Broadcasting> {
    // `crashing_nodes` is the set of nodes that may crash, with a bit for each.
    const NO_NODES: u8 = 0;
    let max_disruptions = 1;
    let max_states = 15_000;
    small(
        &[At::Node(0), At::Node(1), At::Node(0)],
        Bounds::of(About::Anything, max_disruptions, max_states).with_crashing_nodes(NO_NODES),
    )
}
