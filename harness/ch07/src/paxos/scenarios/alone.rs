//! One node gets one request, so it has no rival.

use harness::NodeId;
use harness::exercise::Draw;
use rand::seq::SliceRandom;
use sim::Pick;

use super::super::contract::{DECISION_MS, MESSAGE_MS};
use super::{FAULTY_MS, Schedule, partition, propose, schedule, some_nodes, with_most_latency};

/// There are no faults. The clusters have 3, 4 and 5 nodes in turn.
pub fn no_faults(draw: &mut Draw) -> Schedule {
    let nodes = shuffled(3 + draw.index as usize % 3, draw);
    schedule(nodes.len(), 0, vec![propose(nodes[0], draw.random.pick(&[7, 8, 42]), 10)])
}

/// The node is in a group that is cut off from the beginning. The group has each size below a majority in turn.
pub fn in_a_minority(draw: &mut Draw) -> Schedule {
    let (few, all) = [(1, 3), (2, 4), (2, 5), (1, 4), (1, 5)][draw.index as usize % 5];
    let nodes = shuffled(all, draw);
    schedule(all, DECISION_MS, vec![propose(nodes[0], 7, 10), partition(&nodes[..few], 0, DECISION_MS)])
}

/// The node is cut off just after its first, second or third round of messages, so the others are left waiting.
pub fn proposer_cut_off(draw: &mut Draw) -> Schedule {
    let nodes = some_nodes(draw);
    let cut_ms = 11 + draw.index % 3 * 2 * MESSAGE_MS;
    with_most_latency(schedule(
        nodes.len(),
        FAULTY_MS,
        vec![propose(nodes[0], 7, 10), partition(&nodes[..1], cut_ms, FAULTY_MS)],
    ))
}

/// This many nodes, in random order.
fn shuffled(count: usize, draw: &mut Draw) -> Vec<NodeId> {
    let mut nodes: Vec<NodeId> = (0..count).map(NodeId::new).collect();
    nodes.shuffle(&mut draw.random);
    nodes
}
