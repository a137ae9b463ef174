//! The small clusters whose runs a search explores exhaustively, as a model checker does.
//!
//! A search bounds the disruptions of a run, which include duplicated messages. By default, only one disruption is not
//! a timer (`Bounds::max_faults`). `At::Node` counts nodes from zero.

use harness::NodeId;
use search::{About, At, Bounds, Poll, Recovery, SmallCluster};

use super::super::contract::{Aim, Config, REPAIR_MS, Request};
use super::super::world::Gossiping;

/// A search gives up after this many states.
const MAX_STATES: usize = 10_000;

const USUAL_DISRUPTIONS: u8 = 2;

/// A cluster of these nodes, with one value handed in at each of `origins`.
fn small(configs: Vec<Config>, origins: &[At], bounds: Bounds) -> SmallCluster<Gossiping> {
    let requests = origins.iter().zip(1..).map(|(at, value)| (*at, Request::Broadcast(value)));
    SmallCluster::new(configs, requests.collect(), bounds)
}

/// All nodes that are up have all values `within_ms` after the last fault, whenever that is. They are also read
/// earlier, because most solutions are done long before the deadline.
fn with_deadline(within_ms: u64, small: SmallCluster<Gossiping>) -> SmallCluster<Gossiping> {
    let up = (0..small.configs.len()).filter(|node| Some(*node) != small.down);
    let times = [0, within_ms / 5, within_ms / 2, within_ms + 1];
    let reads = times.iter().flat_map(|after_ms| up.clone().map(move |node| (*after_ms, node)));
    let polls = reads.map(|(after_ms, node)| Poll { after_ms, node, request: Request::Read }).collect();
    // `Recovery` appends a period without faults to each run.
    SmallCluster { polls, ..small }.with_recovery(Recovery { within_ms: within_ms + 1, request: None })
}

/// Nothing is lost.
pub fn fault_free() -> SmallCluster<Gossiping> {
    let disruptions = 0;
    let bounds = Bounds::of(About::Partitions, disruptions, MAX_STATES).with_reliable_links(true);
    with_deadline(Aim::Fast.reach_ms(), small(vec![Config { aim: Aim::Fast }; 5], &[At::Any], bounds))
}

/// A node is handed a value. Before and after that, some node is asked what it has.
pub fn read(about: About) -> SmallCluster<Gossiping> {
    let mut small = small(
        vec![Config { aim: Aim::Fast }; 3],
        &[At::Node(0)],
        Bounds::of(about, USUAL_DISRUPTIONS + 1, MAX_STATES).with_max_faults(2),
    );
    small.requests.insert(0, (At::Node(1), Request::Read));
    small.requests.push((At::Any, Request::Read));
    small
}

/// Two nodes with a partition that later heals. Each is handed two of four values, and both halves have the same sum.
pub fn halves() -> SmallCluster<Gossiping> {
    let requests = [0, 1, 1, 0].into_iter().zip(0..).map(|(node, value)| (At::Node(node), Request::Broadcast(value)));
    let bounds = Bounds::of(About::Partitions, USUAL_DISRUPTIONS, MAX_STATES);
    with_deadline(REPAIR_MS, SmallCluster::new(vec![Config { aim: Aim::Fast }; 2], requests.collect(), bounds))
}

/// Some nodes can't reach others.
pub fn partitions() -> SmallCluster<Gossiping> {
    let bounds = Bounds::of(About::Partitions, USUAL_DISRUPTIONS, MAX_STATES);
    with_deadline(REPAIR_MS, small(vec![Config { aim: Aim::Frugal }; 3], &[At::Node(0), At::Any], bounds))
}

/// One node is down permanently, and some of the others can't reach each other.
pub fn without(dead: NodeId) -> SmallCluster<Gossiping> {
    let small = small(
        vec![Config { aim: Aim::Fast }; 3],
        &[At::Any],
        Bounds::of(About::Partitions, USUAL_DISRUPTIONS, MAX_STATES),
    );
    with_deadline(REPAIR_MS, SmallCluster { down: Some(dead.index()), ..small })
}

/// Nodes crash between any two effects, also right after a restart.
pub fn crashes() -> SmallCluster<Gossiping> {
    let bounds = Bounds::of(About::Crashes, USUAL_DISRUPTIONS, MAX_STATES).with_max_faults(2);
    with_deadline(REPAIR_MS, small(vec![Config { aim: Aim::Fast }; 2], &[At::Node(0), At::Any], bounds))
}
