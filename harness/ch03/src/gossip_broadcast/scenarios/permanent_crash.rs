//! Scenarios in which one node crashes and stays down. They find designs that depend on a hub, or on any single node.
//!
//! `Ask::Next` and `Ask::Plus` hand in a new value. Every node must have every value `REPAIR_MS` after the last fault,
//! which a final read checks.
//!
//! The term *hand in* is defined in `gossip_broadcast/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Who;
use harness::simulation::n;
use rand::seq::SliceRandom;
use sim::Pick;

use super::super::contract::{MAX_NODES, REPAIR_MS};
use super::super::world::Ask;
use super::parts::{QUIET_MS, RESTART_MS, Restarts, Schedule, Timeline, aim, end_with_reads};

// Times for the crash of `down_at_ms`. They are a spread over the longest run.
pub const EARLY_MS: u64 = 4_500;
pub const MIDWAY_MS: u64 = 14_000;
/// A late crash that leaves time for the repair and for an idle period.
pub const BEFORE_IDLE_MS: u64 = 15_500;
/// A crash that leaves time only for the repair.
pub const LAST_MS: u64 = 25_900;

/// Each of eight nodes in turn is down, and each other one is handed a value. Finds repairs that depend on one
/// particular node.
pub fn each_of_eight(draw: &mut Draw) -> Schedule {
    let nodes = 8;
    let dead_index = draw.case(&Vec::from_iter(0..nodes));
    one_is_down(draw, Cluster { nodes, dead_index, values: nodes - 1 })
}

/// The first node is down. All sizes from three nodes up take turns. Finds designs in which n1 is the only hub at some
/// size.
pub fn first_node(draw: &mut Draw) -> Schedule {
    let nodes = draw.case(&Vec::from_iter(3..=MAX_NODES));
    one_is_down(draw, Cluster { nodes, dead_index: 0, values: 2 })
}

/// Another likely hub is down. Every second size from the largest down to three nodes takes its turn. Finds designs
/// with two hubs that are the same node at some size.
pub fn other_hubs(draw: &mut Draw) -> Schedule {
    let nodes = draw.case(&Vec::from_iter((3..=MAX_NODES).rev().step_by(2)));
    let dead_index = draw.case(&[nodes / 2, 2, 1, nodes - 1]);
    one_is_down(draw, Cluster { nodes, dead_index, values: 2 })
}

struct Cluster {
    nodes: usize,
    dead_index: usize,
    /// How many of the other nodes are handed a value.
    values: usize,
}

/// One node crashes permanently. One of the others hears nothing until the first attempt must be over, so the repair is
/// needed too.
fn one_is_down(draw: &mut Draw, Cluster { nodes, dead_index, values }: Cluster) -> Schedule {
    let others: Vec<NodeId> = (1..nodes).map(|nth| NodeId::new((dead_index + nth) % nodes)).collect();
    let mut timeline = Timeline::new(nodes, aim(draw));
    for (value, &origin) in (0..).zip(&others[..values]) {
        timeline.at_ms(20 + value).ask(origin, Ask::Broadcast(value));
    }
    timeline.at_ms(10).crash(NodeId::new(dead_index));
    let unreachable = draw.random.pick(&others);
    let senders: Vec<NodeId> = (0..nodes).map(NodeId::new).filter(|node| *node != unreachable).collect();
    // All values are handed in by 30 ms, and without faults they are due `reach_ms` later.
    let faults_end_ms = 30 + aim(draw).reach_ms();
    timeline.at_ms(0).block_for(&senders, &[unreachable], faults_end_ms);
    end_with_reads(timeline, faults_end_ms, REPAIR_MS)
}

/// One of four nodes is down from the start. In four runs, values keep coming and there is no other fault.
///
/// In the next four, each other node is handed a value after a long time, while all messages are lost. The loss ends a
/// little later from run to run, because a slow repair misses its deadline only if a round has just passed. Finds nodes
/// that repair less often when a peer has long been silent.
pub fn long_gone(draw: &mut Draw) -> Schedule {
    let mut cases = draw.cases();
    let (dead, loss_end_ms) = cases.next(&[(n(1), 23_500), (n(2), 24_300), (n(1), 25_100), (n(4), 25_900)]);
    let values_keep_coming = cases.next(&[true, false]);

    let nodes = 4;
    let mut timeline = Timeline::new(nodes, aim(draw));
    timeline.at_ms(10).crash(dead);
    let others = (1..=nodes).map(n).filter(|node| *node != dead);
    let faults_end_ms = if values_keep_coming {
        // The last value comes at 25,430 ms, so the stream fills nearly all the time that leaves room for a repair.
        let values = 0..34;
        let every_ms = 770;
        for (node, value) in others.cycle().zip(values) {
            timeline.at_ms(20 + every_ms * value).ask(node, Ask::Broadcast(value));
        }
        25_500
    } else {
        let loss_from_ms = 21_000;
        for node in others {
            timeline.at_ms(loss_from_ms + 20).ask(node, Ask::Broadcast(node.index() as u64));
        }
        timeline.at_ms(loss_from_ms).lose_messages_for(100, loss_end_ms - loss_from_ms);
        loss_end_ms
    };
    end_with_reads(timeline, faults_end_ms, REPAIR_MS)
}

/// One node goes down permanently at `crash_ms`, when all nodes have long had each other's values.
///
/// Either there was no fault before, or the node's last values reach only some nodes: one value, or two values that
/// reach different nodes. The others may be handed values just before and after the crash, and one of them may restart.
/// Finds nodes that come to rely on a peer that has long been up, and values that only their origin resends.
pub fn down_at_ms(draw: &mut Draw, crash_ms: u64, restarts: Restarts, quiet_period_ms: u64) -> Schedule {
    let mut cases = draw.cases();
    // A run that tests the repair always has these values. Of those that count idle messages, every second one does.
    let has_values_around_crash = cases.next(&[true, false]) || quiet_period_ms == REPAIR_MS;
    // Only `LAST_MS` is this late. Its runs have no fault before the crash.
    let is_near_the_end = crash_ms > 20_000;
    let last_values = if is_near_the_end { 0 } else { cases.next(&[1, 2]) };
    // Just past a value's deadline without faults, so its origin must have sent it within one step.
    let step_ms = aim(draw).reach_ms() + 50;
    let nodes = draw.random.weighted(&[(2, 3), (1, 4)]);
    // The first node is the most likely hub, so it is the one that crashes in three of five runs.
    let dead = draw.case(&[n(1), n(1), n(2), n(nodes), n(1)]);
    let mut others: Vec<NodeId> = (0..nodes).map(NodeId::new).filter(|node| *node != dead).collect();
    others.shuffle(&mut draw.random);
    let mut timeline = Timeline::new(nodes, aim(draw));
    for &node in others.iter().chain([&dead]) {
        timeline.at_ms(1).ask(Who::Node(node), Ask::Next);
    }
    // Going back from the crash, each of these values is blocked from another part of the cluster.
    for (nth, blocked) in (1..).zip([&others[..1], &others[1..]]).take(last_values) {
        let from_ms = crash_ms - nth * step_ms;
        timeline.at_ms(from_ms + 1).ask(Who::Node(dead), Ask::Next);
        timeline.at_ms(from_ms).block_for(&[dead], blocked, step_ms);
    }
    timeline.at_ms(crash_ms).crash(dead);
    let faults_end_ms = crash_ms + 30;
    if has_values_around_crash {
        for &node in &others {
            timeline.at_ms(crash_ms - 1).ask(Who::Node(node), Ask::Next);
            timeline.at_ms(faults_end_ms).ask(Who::Node(node), Ask::Next);
        }
    }
    let node = draw.random.pick(&others);
    if restarts == Restarts::OneNode {
        timeline.at_ms(crash_ms + 20).crash_for(node, RESTART_MS);
    }
    end_with_reads(timeline, faults_end_ms, quiet_period_ms)
}

/// [`down_at_ms`] with an early crash, after which the nodes are idle for long. In some runs, another node restarts.
/// Finds nodes that keep sending until the dead node answers.
pub fn idle_after_an_early_crash(draw: &mut Draw) -> Schedule {
    use Restarts::{Nobody, OneNode};
    let restarts = draw.case(&[Nobody, Nobody, Nobody, OneNode, OneNode]);
    down_at_ms(draw, EARLY_MS, restarts, QUIET_MS)
}
