//! Scenarios that end with a long idle period, whose messages are counted. They differ in what could keep nodes
//! sending.
//!
//! `Ask::Next` and `Ask::Plus` hand in a new value. Every node must have every value `REPAIR_MS` after the last fault,
//! which a final read checks.
//!
//! The term *hand in* is defined in `gossip_broadcast/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Who;
use harness::simulation::n;
use rand::RngExt;
use sim::{Random, Span, When};

use super::super::contract::{
    IDLE_MS, LATE_MS, MAX_CRASHES, MAX_DELIVERIES, MAX_NODES, MAX_RUN_MS, MAX_VALUES, REPAIR_MS,
};
use super::super::world::Ask;
use super::parts::{RESTART_MS, Schedule, Timeline, aim, end_with_reads, jump_clock_back_and_forth};
use super::separation::{GroupRestart, separated};

/// The largest cluster gets one value, and is then idle for the rest of the longest run. Finds rare rounds to all
/// peers, of which only some windows of [`IDLE_MS`] have too many.
pub fn long_idle(draw: &mut Draw) -> Schedule {
    let mut timeline = Timeline::new(MAX_NODES, aim(draw));
    timeline.at_ms(1).ask(n(1), Ask::Broadcast(1));
    end_with_reads(timeline, 1, MAX_RUN_MS - 2)
}

/// No value, one, or the maximum. One node of a small cluster may go down permanently. The others restart. Idle nodes
/// with few values are often asked what they have, and the wall clocks of the idle nodes jump. Finds nodes that keep
/// greeting a dead peer, or that send when they are read or when their clock jumps.
pub fn deserted(draw: &mut Draw) -> Schedule {
    #[derive(Clone, Copy)]
    struct Case {
        nodes: usize,
        values: u64,
        dead: Option<NodeId>,
    }
    let Case { nodes, values, dead } = draw.case(&[
        Case { nodes: 2, values: 1, dead: Some(n(1)) },
        Case { nodes: 3, values: 1, dead: Some(n(3)) },
        Case { nodes: 3, values: 0, dead: Some(n(1)) },
        Case { nodes: 8, values: 0, dead: None },
        Case { nodes: 2, values: MAX_VALUES, dead: Some(n(1)) },
    ]);
    let mut timeline = Timeline::new(nodes, aim(draw));
    for value in 0..values {
        timeline.at_ms(if value == 0 { 1 } else { 150 }).ask(n(2), Ask::Broadcast(value));
    }
    for node in (0..nodes).map(NodeId::new) {
        if Some(node) == dead {
            timeline.at_ms(100).crash(node);
        } else {
            timeline.at_ms(200).crash_for(node, RESTART_MS);
        }
    }
    if nodes <= 3 && values <= 1 {
        // The reads go on for 9,500 ms, which is nearly all of the idle period.
        let every_ms = 50;
        timeline.at_ms(REPAIR_MS + 500).ask_repeatedly(Who::Everybody, Ask::Read, 9_500 / every_ms, every_ms);
    }
    let jump_every_ms = 1_500;
    for node in (0..nodes).map(NodeId::new) {
        jump_clock_back_and_forth(&mut timeline, node, REPAIR_MS + 1_000, jump_every_ms);
    }
    // Clocks can jump only before `faults_end_ms`, so that includes the idle period. The restarts are over by 300 ms.
    let faults_end_ms = 300 + REPAIR_MS + IDLE_MS;
    end_with_reads(timeline, faults_end_ms, 0)
}

/// A node goes down permanently and leaves work that can never be finished.
///
/// Its first value reaches nobody and its second gets out, but it hears no request to fill the gap. Each other node has
/// a value that it never acknowledges. In a large cluster, even rare retries to all nodes are too many. Finds nodes
/// that keep asking for a value that died with its origin, or keep retrying to a dead peer.
pub fn unfinished(draw: &mut Draw, nodes: usize) -> Schedule {
    let dead = NodeId::new(draw.random.random_range(0..nodes));
    // Just past a value's deadline without faults, so its origin must have sent it within one step.
    let step_ms = aim(draw).reach_ms() + 50;
    let others: Vec<NodeId> = (0..nodes).map(NodeId::new).filter(|node| *node != dead).collect();
    let mut timeline = Timeline::new(nodes, aim(draw));
    for &node in &others {
        timeline.at_ms(1).ask(Who::Node(node), Ask::Next);
    }
    timeline.at_ms(1).ask_repeatedly(dead, Ask::Next, 2, step_ms);
    timeline.at_ms(0).block_for(&[dead], &others, step_ms);
    timeline.at_ms(0).block_for(&others, &[dead], 2 * step_ms);
    timeline.at_ms(2 * step_ms - 1).crash(dead);
    end_with_reads(timeline, 2 * step_ms, REPAIR_MS + IDLE_MS)
}

/// A fault that lasts for many seconds.
#[derive(Clone, Copy)]
enum LongFault {
    /// All nodes but one are paused.
    OthersPaused,
    /// All nodes are down.
    AllDown,
    /// One node restarts a hundred times.
    CrashLoop,
    /// One node is partitioned from the others.
    Partition,
    /// The messages of one node are lost.
    OneWay,
    /// Many messages arrive twice.
    Duplicates,
    /// All messages are lost.
    AllLost,
    /// Messages are up to as late as they may be.
    Jitter,
    /// All nodes are paused.
    AllPaused,
}

/// The largest cluster in which the contract allows the maximum number of values.
const NODES_WITH_MAX_VALUES: usize = (MAX_DELIVERIES / MAX_VALUES) as usize;

/// The number of nodes in a run.
#[derive(Clone, Copy, PartialEq)]
enum Size {
    Small,
    Exactly(usize),
}

impl Size {
    fn draw(self, random: &mut Random) -> usize {
        match self {
            Size::Small => random.random_range(2..=4),
            Size::Exactly(nodes) => nodes,
        }
    }
}

/// Each kind of long fault in a small cluster, and then two of them in larger ones. In a small cluster, every second
/// fault is shorter, and one more value comes when the nodes have agreed. Finds nodes that make up for missed rounds
/// long after the fault.
pub fn long_fault(draw: &mut Draw) -> Schedule {
    use LongFault::*;
    let kinds = [OthersPaused, AllDown, CrashLoop, Partition, OneWay, Duplicates, AllLost, Jitter, AllPaused];
    let mut cases = kinds.map(|kind| (Size::Small, kind)).to_vec();
    cases.extend([(Size::Exactly(MAX_NODES), OthersPaused), (Size::Exactly(NODES_WITH_MAX_VALUES), AllDown)]);
    let (size, kind) = draw.case(&cases);
    let has_last_value = size == Size::Small && draw.case(&[true, false]);
    let nodes = size.draw(&mut draw.random);
    // Either end leaves just enough of `MAX_RUN_MS` for the repair and the idle period. A last value needs another
    // `REPAIR_MS`.
    let span = Span::new(500, if has_last_value { 10_500 } else { 15_500 });
    let last_value = has_last_value.then_some(u64::MAX);
    idle_after_fault(draw, nodes, kind, span, last_value)
}

/// A fault that is so long that only a few idle seconds remain. Finds nodes that gossip faster after a very long pause
/// or silence.
pub fn longest_fault(draw: &mut Draw) -> Schedule {
    let (size, kind) = draw.case(&[
        (Size::Exactly(MAX_NODES), LongFault::AllPaused),
        (Size::Small, LongFault::AllLost),
        (Size::Small, LongFault::Jitter),
    ]);
    let nodes = size.draw(&mut draw.random);
    let last_value = None;
    idle_after_fault(draw, nodes, kind, Span::new(100, 22_000), last_value)
}

/// One long fault, after which the nodes are idle. Retries that began during the fault must stop, and nodes must not
/// keep sending to make up for the rounds that they missed.
///
/// In a cluster of eight, one node has all the values of a run. Other clusters have a value from each node. The
/// `last_value` comes when the nodes have agreed.
fn idle_after_fault(draw: &mut Draw, nodes: usize, kind: LongFault, span: Span, last_value: Option<u64>) -> Schedule {
    let Span { from_ms, until_ms: faults_end_ms } = span;
    let for_ms = faults_end_ms - from_ms;
    let node = NodeId::new(draw.random.random_range(0..nodes));
    let all: Vec<NodeId> = (0..nodes).map(NodeId::new).collect();
    let others: Vec<NodeId> = all.iter().copied().filter(|other| *other != node).collect();
    let mut timeline = Timeline::new(nodes, aim(draw));
    match kind {
        LongFault::OthersPaused => others.iter().for_each(|&node| timeline.at_ms(from_ms).pause_for(node, for_ms)),
        LongFault::AllDown => all.iter().for_each(|&node| timeline.at_ms(from_ms).crash_for(node, for_ms)),
        LongFault::CrashLoop => {
            timeline.at_ms(0).crash_when(node, When::Every(for_ms / MAX_CRASHES, span), Some(RESTART_MS));
        }
        LongFault::Partition => timeline.at_ms(from_ms).isolate_for(node, for_ms),
        LongFault::OneWay => timeline.at_ms(from_ms).block_for(&[node], &others, for_ms),
        LongFault::Duplicates => timeline.at_ms(from_ms).duplicate_messages_for(30, for_ms),
        LongFault::AllLost => timeline.at_ms(from_ms).lose_messages_for(100, for_ms),
        LongFault::Jitter => timeline.at_ms(from_ms).reorder_messages_for(LATE_MS, for_ms),
        LongFault::AllPaused => all.iter().for_each(|&node| timeline.at_ms(from_ms).pause_for(node, for_ms)),
    }
    if nodes == NODES_WITH_MAX_VALUES {
        timeline.at_ms(1).ask_repeatedly(node, Ask::Plus(u64::MAX), MAX_VALUES, 1);
    } else {
        for origin in all {
            timeline.at_ms(from_ms - 1).ask(origin, Ask::Broadcast(origin.index() as u64));
        }
    }
    let mut quiet_period_ms = REPAIR_MS + IDLE_MS;
    if let Some(value) = last_value {
        timeline.at_ms(faults_end_ms + REPAIR_MS).ask(node, Ask::Broadcast(value));
        quiet_period_ms += REPAIR_MS;
    }
    end_with_reads(timeline, faults_end_ms, quiet_period_ms.min(MAX_RUN_MS - faults_end_ms - 1))
}

/// One node restarts as a long fault comes between it and the others. Then all are idle. Finds announcements of a
/// restart that never stop.
pub fn after_a_separation(draw: &mut Draw) -> Schedule {
    // This leaves just enough of `MAX_RUN_MS` for the repair and the idle period.
    let faults_end_ms = 15_500;
    idle_after(separated(draw, GroupRestart::OneNode, faults_end_ms))
}

/// The given schedule, made longer so that the messages of its idle nodes can be counted.
pub fn idle_after(mut schedule: Schedule) -> Schedule {
    schedule.setup.end_ms = MAX_RUN_MS.min(schedule.setup.end_ms + IDLE_MS);
    schedule
}
