//! Scenarios in which one value has to reach all nodes of the largest cluster by repairs alone, and the choice of partners
//! decides whether it does so in time.

use harness::NodeId;
use harness::exercise::Draw;
use rand::RngExt;
use sim::wait::Wait;

use super::super::contract::{FAULTS_MS, MAX_NODES, REPAIR_MS};
use super::super::world::Ask;
use super::parts::{RESTART_MS, Schedule, Timeline, aim, end_with_reads};

/// A node is asked to broadcast a value, and all that is sent until `faults_end_ms` is lost.
fn lost_value(draw: &mut Draw, faults_end_ms: u64) -> Timeline {
    let origin = NodeId::new(draw.random.random_range(0..MAX_NODES));
    let mut timeline = Timeline::new(MAX_NODES, aim(draw));
    timeline.at_ms(1).ask(origin, Ask::Broadcast(1));
    timeline.at_ms(0).lose_messages_for(100, faults_end_ms);
    timeline
}

/// The loss lasts until a batch with the value must have left, and ends just after a round of any usual length.
///
/// It looks for random partners in rounds that are so long that a value is late now and then.
pub fn race(draw: &mut Draw) -> Schedule {
    const FAULTS_END_MS: u64 = 2_001;
    end_with_reads(lost_value(draw, FAULTS_END_MS), FAULTS_END_MS, REPAIR_MS)
}

/// One node is partitioned from the others while a value spreads, until just after a round. Each node has its turn.
///
/// It looks for an order of partners in which some node's turn comes too seldom, and for a value that travels round a
/// circle too slowly.
pub fn one_left_out(draw: &mut Draw, waits_in: &dyn Fn(&Schedule) -> Vec<Wait>) -> Schedule {
    const BY_MS: u64 = 2_000;
    let left_out = NodeId::new(draw.case(&Vec::from_iter(0..MAX_NODES)));
    let partitioned_until = |until_ms| {
        let mut timeline = Timeline::new(MAX_NODES, aim(draw));
        timeline.at_ms(1).ask(NodeId::new((left_out.index() + 1) % MAX_NODES), Ask::Broadcast(1));
        timeline.at_ms(0).isolate_for(left_out, until_ms);
        timeline
    };
    let last_round_ms = waits_in(&partitioned_until(BY_MS).end_at_ms(BY_MS)).iter().map(|wait| wait.from_ms).max();
    let faults_end_ms = last_round_ms.unwrap_or(BY_MS) + 1;
    end_with_reads(partitioned_until(faults_end_ms), faults_end_ms, REPAIR_MS)
}

/// While all messages are lost, the nodes restart one after another, two rounds apart.
///
/// It looks for nodes that take their partners in turn, and too slowly to meet them all in time. The restarts line their
/// turns up, so that the value reaches only a few more nodes in each round.
pub fn turns_line_up(draw: &mut Draw, waits_in: &dyn Fn(&Schedule) -> Vec<Wait>) -> Schedule {
    const MAX_APART_MS: u64 = (FAULTS_MS - 2 * RESTART_MS) / MAX_NODES as u64;
    let goes_up = draw.case(&[true, true, false, false]);
    let idle = Timeline::new(MAX_NODES, aim(draw)).end_at_ms(1);
    let two_rounds_ms = waits_in(&idle).into_iter().map(|wait| 2 * wait.for_ms);
    let apart_ms = two_rounds_ms.filter(|ms| (RESTART_MS..=MAX_APART_MS).contains(ms)).max().unwrap_or(RESTART_MS);
    let faults_end_ms = MAX_NODES as u64 * apart_ms + RESTART_MS + 1;
    let mut timeline = lost_value(draw, faults_end_ms);
    for place in 0..MAX_NODES {
        let node = NodeId::new(if goes_up { place } else { MAX_NODES - 1 - place });
        timeline.at_ms((place as u64 + 1) * apart_ms).crash_for(node, RESTART_MS);
    }
    end_with_reads(timeline, faults_end_ms, REPAIR_MS)
}
