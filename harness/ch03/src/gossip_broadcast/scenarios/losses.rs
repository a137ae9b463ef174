//! Scenarios in which messages are lost or late, in ways that random faults rarely produce.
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
use rand::seq::SliceRandom;
use sim::{Pick, Span, When};

use super::super::contract::{LATE_MS, MAX_CRASHES, MAX_NODES, MAX_VALUES, REPAIR_MS};
use super::super::world::Ask;
use super::parts::{
    LATEST_HEAL_MS, RESTART_MS, Restarts, SCATTERING_STEP, Schedule, Timeline, aim, end_with_reads,
    jump_clock_back_and_forth, read_everywhere,
};

/// Two of three nodes are handed a value, and every message arrives twice. Finds nodes that deliver a value each time
/// that they hear of it.
pub fn all_twice(draw: &mut Draw) -> Schedule {
    let faults_end_ms = REPAIR_MS;
    let mut timeline = Timeline::new(3, aim(draw));
    timeline.at_ms(10).ask(n(1), Ask::Broadcast(1));
    timeline.at_ms(20).ask(n(2), Ask::Broadcast(2));
    timeline.at_ms(0).duplicate_messages_for(100, faults_end_ms);
    end_with_reads(timeline, faults_end_ms, REPAIR_MS)
}

/// A long partition, in a small cluster or in the largest one. Finds repairs that give up or back off too far. A
/// backoff may miss the deadline only after some lengths of a partition, so the two differ in length.
pub fn long_partition(draw: &mut Draw) -> Schedule {
    // `released_runs.txt` gives this scenario the indices 0 and 2, so there is one run of each kind.
    let is_small = draw.case(&[true, true, false, false]);
    let nodes = if is_small { draw.random.random_range(2..=4) } else { MAX_NODES };
    let heal_ms = if is_small { 12_000 } else { 10_000 };
    partition_until_ms(draw, nodes, heal_ms)
}

/// A partition in a small cluster that is as long as a run allows. Finds nodes that give up.
pub fn longest_partition(draw: &mut Draw) -> Schedule {
    let nodes = draw.random.random_range(2..=4);
    let heal_ms = 25_000;
    partition_until_ms(draw, nodes, heal_ms)
}

/// A partition so long that a node with a retry limit has given up. Both sides are handed values in the first second,
/// and are asked later what they have. Wall clocks jump. After that there are no new values.
fn partition_until_ms(draw: &mut Draw, nodes: usize, faults_end_ms: u64) -> Schedule {
    let mut order: Vec<NodeId> = (0..nodes).map(NodeId::new).collect();
    order.shuffle(&mut draw.random);
    // In a large cluster only one node is partitioned, so its value has the longest way to go.
    let (side, others) = order.split_at(if nodes == MAX_NODES { 1 } else { draw.random.random_range(1..=nodes / 2) });
    let from_ms = 100;
    let mut timeline = Timeline::new(nodes, aim(draw));
    for (value, group) in four_shuffled_values(draw).into_iter().zip([side, others].into_iter().cycle()) {
        let node = group[draw.random.random_range(0..group.len())];
        timeline.at_ms(draw.random.random_range(from_ms..1_000)).ask(node, Ask::Broadcast(value));
    }
    read_everywhere(&mut timeline, draw.random.random_range(from_ms..faults_end_ms));
    timeline.at_ms(from_ms).partition_for(side, faults_end_ms - from_ms);
    if nodes < MAX_NODES {
        let by_ms = if draw.random.random_bool(0.7) { -60_000 } else { 60_000 };
        for node in (0..nodes).map(NodeId::new) {
            timeline.at_ms(faults_end_ms - 1).jump_clock(node, by_ms);
        }
    }
    end_with_reads(timeline, faults_end_ms, REPAIR_MS)
}

/// Four values, in random order.
///
/// They are the smallest numbers, because different sets of those often look alike, for example in their sum. Or some
/// are so large that a node that truncates them confuses them with others.
fn four_shuffled_values(draw: &mut Draw) -> Vec<u64> {
    let mut values: Vec<u64> = (0..4).collect();
    if draw.random.random_bool(0.25) {
        values.splice(2..4, [1 << 32, u64::MAX]);
    }
    values.shuffle(&mut draw.random);
    values
}

/// The fault that stops the nodes in an [`outage`].
#[derive(Clone, Copy)]
pub enum Outage {
    /// They are paused.
    Pause,
    /// They are down, or crash 100 times.
    Crash,
}

/// Both of two nodes stop for a long time. All messages are lost until that ends, or longer.
///
/// Before that, the nodes get sets that a weak checksum confuses: they have the same size, sum, XOR, minimum and
/// maximum. The values are small, or equal as floats, or differ only in their highest bits. Finds such checksums, and
/// repair timers that do not survive a long pause or many restarts.
pub fn outage(draw: &mut Draw, kind: Outage) -> Schedule {
    let extra_loss_ms = draw.case(&[0, 2_000]);
    let value = draw.case::<fn(u64) -> u64>(&[|small| small, |small| !small, |small| small << 61]);
    // Four consecutive runs combine both kinds of crashes with both lengths of the loss.
    let is_crash_loop = draw.case(&[false, false, true, true]);

    let span = Span::new(3_000, 23_000);
    let faults_end_ms = span.until_ms + extra_loss_ms;
    // Both nodes get 0 and 7. The loss begins after 2,000 ms, the longest time that these may take. Then n1 gets 1 and
    // 6, and n2 gets 2 and 5.
    let loss_from_ms = 2_100;
    let mut timeline = Timeline::new(2, aim(draw));
    timeline.at_ms(1).ask(n(1), Ask::Broadcast(value(0)));
    timeline.at_ms(1).ask(n(2), Ask::Broadcast(value(7)));
    for (node, number) in [(n(1), 1), (n(1), 6), (n(2), 2), (n(2), 5)] {
        timeline.at_ms(loss_from_ms + 100).ask(node, Ask::Broadcast(value(number)));
    }
    timeline.at_ms(loss_from_ms).lose_messages_for(100, faults_end_ms - loss_from_ms);
    let for_ms = span.until_ms - span.from_ms;
    let repeatedly = When::Every(for_ms / MAX_CRASHES, span);
    for node in [n(1), n(2)] {
        match kind {
            Outage::Pause => timeline.at_ms(span.from_ms).pause_for(node, for_ms),
            Outage::Crash if is_crash_loop => timeline.at_ms(0).crash_when(node, repeatedly, Some(RESTART_MS)),
            Outage::Crash => timeline.at_ms(span.from_ms).crash_for(node, for_ms),
        }
    }
    end_with_reads(timeline, faults_end_ms, REPAIR_MS)
}

/// The answers to a node's first values arrive late, when it has newer values whose messages are all lost. The newer
/// values are larger or smaller, and may come after a restart. Read requests may go on during the repair. In half of
/// the runs the early messages arrive twice. Finds nodes that count a late or duplicated acknowledgement for newer
/// values.
pub fn late_answers(draw: &mut Draw, restarts: Restarts) -> Schedule {
    let (values_rise, has_duplicates) = draw.case(&[(true, true), (true, false), (false, false), (false, true)]);
    let has_reads = draw.case(&[true, false, false]);

    let [origin, other] = draw.random.pick(&[[n(1), n(2)], [n(2), n(1)]]);
    let next = Ask::Plus(if values_rise { 1 } else { u64::MAX });
    let loss_from_ms = REPAIR_MS;
    let faults_end_ms = 2 * REPAIR_MS + LATE_MS;
    let every_ms = 20;
    let mut timeline = Timeline::new(2, aim(draw));
    timeline.at_ms(200).ask_repeatedly(origin, next, 3, every_ms);
    timeline.at_ms(loss_from_ms + 20).ask_repeatedly(origin, next, 3, every_ms);
    timeline.at_ms(0).delay_link_for(other, origin, REPAIR_MS, loss_from_ms);
    timeline.at_ms(loss_from_ms).block_for(&[origin], &[other], faults_end_ms - loss_from_ms);
    if has_duplicates {
        timeline.at_ms(0).duplicate_messages_for(100, loss_from_ms);
    }
    if restarts == Restarts::OneNode {
        timeline.at_ms(loss_from_ms).crash_for(origin, RESTART_MS);
    }
    if has_reads {
        let reads = 25;
        timeline.at_ms(faults_end_ms).ask_repeatedly(Who::Everybody, Ask::Read, reads, REPAIR_MS / reads);
    }
    end_with_reads(timeline, faults_end_ms, REPAIR_MS)
}

/// The crashes just before the partition of a [`backlog`] ends.
#[derive(Clone, Copy)]
pub enum Crashes {
    None,
    Permanent(NodeId),
    AllRestart,
}

/// One of four nodes is handed the maximum number of values while it is partitioned, so only it can bring them out.
/// Finds repairs that carry too few values in each round.
pub fn backlog(draw: &mut Draw, origin: NodeId, crashes: Crashes) -> Schedule {
    let nodes = 4;
    let faults_end_ms: u64 = draw.random.random_range(2_500..5_000);
    let next = draw.random.pick(&[Ask::Next, Ask::Plus(u64::MAX), Ask::Plus(SCATTERING_STEP)]);
    let every_ms = draw.random.pick(&[0, 1]);
    let mut timeline = Timeline::new(nodes, aim(draw));
    timeline.at_ms(1).ask_repeatedly(origin, next, MAX_VALUES, every_ms);
    timeline.at_ms(0).isolate_for(origin, faults_end_ms);
    let crash_ms = faults_end_ms - 10;
    match crashes {
        Crashes::None => {}
        Crashes::Permanent(node) => timeline.at_ms(crash_ms).crash(node),
        Crashes::AllRestart => {
            for node in (0..nodes).map(NodeId::new) {
                timeline.at_ms(crash_ms).crash_for(node, RESTART_MS);
            }
        }
    }
    end_with_reads(timeline, faults_end_ms, REPAIR_MS)
}

/// A [`backlog`] without crashes, at the second node and at the first in turn. Finds repairs that carry too few values
/// to or from a likely hub.
pub fn backlog_at_the_first_two(draw: &mut Draw) -> Schedule {
    let origin = draw.case(&[n(2), n(1)]);
    backlog(draw, origin, Crashes::None)
}

/// All nodes are paused, so that their timers fire late. Then one node is handed the maximum number of values. Another
/// node gets the first part of them, and is then partitioned while the network loses messages. Finds timers that are
/// not set again after a pause, and counts of values that wrap around.
pub fn interrupted(draw: &mut Draw) -> Schedule {
    let [origin, partitioned] = draw.case(&[[n(1), n(3)], [n(3), n(1)]]);
    // A little more than seven or eight bits can count.
    let first_values = draw.case(&[130, 270]);
    let every_ms = 10;
    let paused_ms = 100;
    let resumed_ms = 4_000;
    let partitioned_ms = resumed_ms + every_ms * first_values;
    let faults_end_ms = 9_000;
    let mut timeline = Timeline::new(3, aim(draw));
    for node in [n(1), n(2), n(3)] {
        timeline.at_ms(paused_ms).pause_for(node, resumed_ms - paused_ms);
    }
    timeline.at_ms(resumed_ms + 1).ask_repeatedly(origin, Ask::Next, MAX_VALUES, every_ms);
    timeline.at_ms(partitioned_ms).isolate_for(partitioned, faults_end_ms - partitioned_ms);
    timeline.at_ms(partitioned_ms).lose_messages_for(30, faults_end_ms - partitioned_ms);
    end_with_reads(timeline, faults_end_ms, REPAIR_MS)
}

/// Two nodes are handed values while all messages are lost. Their wall clocks jump during the repair. Finds retries
/// that are timed by the wall clock.
pub fn clocks_jump(draw: &mut Draw) -> Schedule {
    let loss_ms = 3_000;
    let jump_every_ms = 1_200;
    let mut timeline = Timeline::new(2, aim(draw));
    timeline.at_ms(1).ask(n(1), Ask::Broadcast(0));
    timeline.at_ms(1).ask(n(2), Ask::Broadcast(1));
    timeline.at_ms(0).lose_messages_for(100, loss_ms);
    for node in [n(1), n(2)] {
        jump_clock_back_and_forth(&mut timeline, node, loss_ms + 1, jump_every_ms);
    }
    // Clocks can jump only before `faults_end_ms`. The rule still counts from the end of the loss.
    let faults_end_ms = loss_ms + REPAIR_MS;
    end_with_reads(timeline, faults_end_ms, 0)
}

/// The settings of [`nothing_arrives`].
pub struct Blackout {
    pub nodes: usize,
    pub crashes: u64,
}

/// Each node is handed a value, and messages are lost for as long as a run allows. With `crashes`, the loss begins when
/// the nodes agree, and one node restarts that often. After 64 restarts, the low bits of its boot number repeat. Finds
/// nodes that stop repairing, or stop announcing a restart, when nobody answers.
pub fn nothing_arrives(draw: &mut Draw, Blackout { nodes, crashes }: Blackout) -> Schedule {
    // The runs with crashes have the indices 9 and 11, or 96 and 98, in `released_runs.txt`. So each node gets a turn.
    let restarting = draw.case(&[n(1), n(1), n(2), n(2)]);
    let loss_from_ms = if crashes == 0 { 0 } else { REPAIR_MS };
    let mut timeline = Timeline::new(nodes, aim(draw));
    for node in (0..nodes).map(NodeId::new) {
        timeline.at_ms(1).ask(node, Ask::Broadcast(node.index() as u64));
    }
    timeline.at_ms(loss_from_ms).lose_messages_for(100, LATEST_HEAL_MS - loss_from_ms);
    for nth in 0..crashes {
        timeline.at_ms(loss_from_ms + 10 * nth).crash_for(restarting, RESTART_MS);
    }
    end_with_reads(timeline, LATEST_HEAL_MS, REPAIR_MS)
}

/// A value is lost in a partition. Afterwards new values keep coming, for longer than its repair may take. Finds nodes
/// that put off the repair whenever they have news.
pub fn values_during_the_repair(draw: &mut Draw) -> Schedule {
    let every_ms = draw.case(&[100, 200]);
    let nodes = draw.random.random_range(2..=5);
    let origin = NodeId::new(draw.random.random_range(0..nodes));
    let busy = NodeId::new(draw.random.random_range(0..nodes));
    let faults_end_ms = draw.random.random_range(2_000..3_000);
    let values = REPAIR_MS / every_ms + 1;
    let mut timeline = Timeline::new(nodes, aim(draw));
    timeline.at_ms(1).ask(Who::Node(origin), Ask::Next);
    timeline.at_ms(0).isolate_for(origin, faults_end_ms);
    timeline.at_ms(faults_end_ms).ask_repeatedly(busy, Ask::Next, values, every_ms);
    end_with_reads(timeline, faults_end_ms, values * every_ms + REPAIR_MS)
}
