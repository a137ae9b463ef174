//! The small clusters whose runs a search explores exhaustively, as a model checker does.
//!
//! A scenario says when each fault happens. A search gets only the nodes, the requests in their order, and a bound on
//! the disruptions of a run, which include duplicated messages. It tries the disruptions at every point, and a monitor
//! from `rules` watches each run. Wall clocks stand still unless a timer fires.

use harness::simulation::n;
use search::{About, At, Bounds, SmallCluster};

use super::super::contract::Generate;
use super::super::world::Generating;

/// The search gives up after this many states.
const MAX_STATES: usize = 5_000;

/// Three requests go to any of five nodes, with one disruption of any kind. Finds ids that collide only for certain
/// pairs of nodes, or after one of them has restarted.
pub fn five_nodes() -> SmallCluster<Generating> {
    const MAX_DISRUPTIONS: u8 = 1;
    let node_configs = vec![(); 5];
    let requests = [2, 1, 1].map(|count| (At::Any, Generate { count }));
    SmallCluster::new(node_configs, requests.into(), Bounds::of(About::Anything, MAX_DISRUPTIONS, MAX_STATES))
}

/// One of two nodes gets four requests, and crashes up to three times, between any two effects. Finds a wrong order of
/// write, sync and answer, also during the recovery from an earlier crash.
pub fn three_crashes() -> SmallCluster<Generating> {
    const MAX_DISRUPTIONS: u8 = 3;
    let node_configs = vec![(); 2];
    let target = n(2).index();
    let requests = [1, 2, 1, 1].map(|count| (At::Node(target), Generate { count }));
    let bounds = Bounds::of(About::Crashes, MAX_DISRUPTIONS, MAX_STATES)
        // All disruptions may be crashes. By default one may, and the others are timers.
        .with_max_faults(MAX_DISRUPTIONS)
        // The nodes that may crash, a bit for each.
        .with_crashing_nodes(1 << target);
    SmallCluster::new(node_configs, requests.into(), bounds)
}
