//! The parts from which this exercise's schedules are built.
//!
//! The term *hand in* is defined in `gossip_broadcast/mod.rs`.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::Who;
use harness::processes::variety::FORWARD_MS;

use super::super::contract::{Aim, IDLE_MS, MAX_DELIVERIES, MAX_RUN_MS, MAX_VALUES, REPAIR_MS};
use super::super::world::{Ask, Gossiping};

/// A schedule of this exercise.
pub type Schedule = harness::processes::Schedule<Gossiping>;

/// A schedule that is being written. It begins with the number of nodes and their [`aim`].
pub type Timeline = harness::simulation::Timeline<Gossiping>;

/// The interval of requests that all come at the same instant.
pub const ALL_AT_ONCE: u64 = 0;

/// In short schedules, the values and the faults are over by this time.
pub const BUSY_MS: u64 = 2_000;

/// A run goes on for this long after the last value and the last fault, if it counts the messages of idle nodes.
pub const QUIET_MS: u64 = REPAIR_MS + IDLE_MS;

/// Steps from one value to the next that reach the edges of 32 and 64 bits, with and without a sign.
pub const EDGE_STEPS: [u64; 5] = [u64::MAX, 1 << 32, u32::MAX as u64, u64::MAX / 2, (1 << 63) + 1];

/// A step that scatters values over all of `u64`: 2^64 divided by the golden ratio.
pub const SCATTERING_STEP: u64 = 0x9e37_79b9_7f4a_7c15;

/// Whether a node restarts at the critical moment of a scenario.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Restarts {
    /// No node restarts.
    Nobody,
    /// One node crashes, and is back a few milliseconds later.
    OneNode,
}

/// What the nodes are told to optimise for: speed and few messages alternate from run to run.
pub fn aim(draw: &Draw) -> Aim {
    draw.case(&[Aim::Fast, Aim::Frugal])
}

/// Ends a schedule. All faults are over by `faults_end_ms`, and after the quiet period every node is asked what it has.
pub fn end_with_reads(mut timeline: Timeline, faults_end_ms: u64, quiet_period_ms: u64) -> Schedule {
    timeline.at_ms(faults_end_ms).end_faults();
    // The read comes one millisecond after the deadline, so that a delivery at the deadline still counts.
    let end_ms = faults_end_ms + quiet_period_ms + 1;
    read_everywhere(&mut timeline, end_ms);
    timeline.end_at_ms(end_ms)
}

/// Asks every node once which values it has.
pub fn read_everywhere(timeline: &mut Timeline, at_ms: u64) {
    // A single request needs no interval, but the digest in a token includes this one.
    let every_ms = 20;
    timeline.at_ms(at_ms).ask_repeatedly(Who::Everybody, Ask::Read, 1, every_ms);
}

/// The maximum number of values in a cluster of this size.
pub fn max_values(nodes: usize) -> u64 {
    MAX_VALUES.min(MAX_DELIVERIES / nodes as u64)
}

/// In the longest schedules, the faults are over by this time.
pub const LATEST_HEAL_MS: u64 = MAX_RUN_MS - REPAIR_MS - 1;

/// How long a node is down in a quick restart.
pub const RESTART_MS: u64 = 5;

/// A wall clock jumps by years four times: forward and back in turn.
pub fn jump_clock_back_and_forth(timeline: &mut Timeline, node: NodeId, from_ms: u64, every_ms: u64) {
    for (nth, by_ms) in (0..).zip([FORWARD_MS, -FORWARD_MS, FORWARD_MS, -FORWARD_MS]) {
        timeline.at_ms(from_ms + nth * every_ms).jump_clock(node, by_ms);
    }
}
