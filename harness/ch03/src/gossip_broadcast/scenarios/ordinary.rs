//! Adapts the scenarios that all exercises [share](harness::processes::ordinary) to gossip. The shared code chooses the
//! faults or the times of requests, and the functions here supply the values to broadcast.

use harness::NodeId;
use harness::exercise::Draw;
use harness::processes::extremes::Allowed;
use harness::processes::ordinary::{Load, Requests, Turn};
use rand::RngExt;

use super::super::contract::{Aim, MAX_NODES, MAX_RUN_MS, MAX_VALUES, REPAIR_MS};
use super::super::world::{Ask, Gossiping};
use super::parts::{Schedule, Timeline, aim, end_with_reads};

/// The faults for the early checks: no crashes, and runs that are much shorter than the contract allows.
pub fn before_crashes() -> Allowed<Gossiping> {
    Allowed { until_ms: 15_000, crashes: 0, ..Allowed::within(MAX_RUN_MS) }
}

/// One node of the largest cluster is handed a value.
pub fn one_value(draw: &mut Draw) -> Schedule {
    let origin = NodeId::new(draw.random.random_range(0..MAX_NODES));
    // The aim (speed or few messages) is random. The shared scenario picks its case by the run's index, so an aim that
    // alternated too would meet only half of the cases.
    let aim = if draw.random.random_bool(0.5) { Aim::Fast } else { Aim::Frugal };
    let faults_end_ms = 100;
    let mut timeline = Timeline::new(MAX_NODES, aim);
    timeline.at_ms(1).ask(origin, Ask::Broadcast(1));
    end_with_reads(timeline, faults_end_ms, REPAIR_MS)
}

/// A steady stream of values, which come faster than a round trip and for longer than any deadline. Finds batches that
/// are sent only when the values stop coming.
pub const REQUESTS: Requests<Gossiping> = Requests {
    load: Load { nodes: &[3], from_ms: 1, until_ms: 2_401, max_requests: MAX_VALUES, deadline_ms: 2_000 },
    schedule: |draw, nodes, turns| values(draw, nodes, turns, aim(draw).reach_ms()),
};

/// Values that keep coming for longer than a repair may take.
pub const DURING_A_REPAIR: Requests<Gossiping> = Requests {
    load: Load { nodes: &[2, 3], from_ms: 1, until_ms: 7_000, max_requests: 100, deadline_ms: REPAIR_MS },
    schedule: |draw, nodes, turns| values(draw, nodes, turns, REPAIR_MS),
};

/// Broadcasts a new value in each turn, which is a node and a time. The nodes are read this long after the last one.
fn values(draw: &mut Draw, nodes: usize, turns: &[Turn], quiet_period_ms: u64) -> Schedule {
    let mut timeline = Timeline::new(nodes, aim(draw));
    for turn in turns {
        timeline.at_ms(turn.at_ms).ask(turn.node, Ask::Broadcast(turn.nth));
    }
    end_with_reads(timeline, turns[turns.len() - 1].at_ms, quiet_period_ms)
}
