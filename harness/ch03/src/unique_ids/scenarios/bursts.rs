//! Scenarios in which a node gets the largest load that the contract allows, all at one instant.
//!
//! Every run ends by asking each node for one more id. The `- 1` in a load leaves room for that request.

use harness::exercise::Draw;

use super::super::contract::{MAX_IDS, MAX_NODES, MAX_REQUESTS};
use super::script::{ONE_ID, Schedule, ScheduleBuilder, ScriptExt};

const TWO_NODES: usize = 2;

/// A node gets as many requests as it may. Finds sequence numbers that wrap around within a millisecond.
pub fn max_requests(draw: &mut Draw) -> Schedule {
    let mut script = ScheduleBuilder::new(&mut draw.random, TWO_NODES);
    let every_ms = 0;
    script.ask_repeatedly(ONE_ID, MAX_REQUESTS - 1, every_ms);
    finish_with_peers(script)
}

/// Two nodes are asked for as many ids as they may. Finds ranges of ids that are too small, and overlap.
pub fn max_ids(draw: &mut Draw) -> Schedule {
    let mut script = ScheduleBuilder::new(&mut draw.random, TWO_NODES);
    script.request_ids_from_each(&script.nodes(), MAX_IDS);
    finish_with_peers(script)
}

/// One node of the largest cluster is asked for as many ids as it may. Finds counters that overflow into a peer's ids.
pub fn max_nodes(draw: &mut Draw) -> Schedule {
    let mut script = ScheduleBuilder::new(&mut draw.random, MAX_NODES);
    script.request_ids(script.node, MAX_IDS - 1);
    finish_with_peers(script)
}

/// Asks the other nodes too, so that there are ids with which the burst can collide.
fn finish_with_peers(mut script: ScheduleBuilder<'_>) -> Schedule {
    script.request_ids_from_each(&script.others(), 2);
    script.finish(ONE_ID)
}
