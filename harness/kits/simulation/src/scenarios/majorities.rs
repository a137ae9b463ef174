//! Runs in which each request can reach only a bare majority, and each time another one.
//!
//! So what one node has lost or left half done matters at once. In a whole cluster, the other nodes would hide it.

use harness::simulation::{Keep, When};
use rand::RngExt;
use sim::{NodeId, Pick};

use super::Draft;
use super::rounds::{IN_PROGRESS_MS, crash_in_handlers};

/// The time for one request: two round trips, and a little more.
pub(super) const TURN_MS: u64 = 50;

/// The turns of a usual run, and of one that lets logs grow until they are compacted.
const TURNS: u64 = 20;
const MANY_TURNS: u64 = 700;

/// A few turns. In some runs many requests are interrupted, and in some a node crashes in its handlers.
pub(crate) fn few(draft: &mut Draft) {
    let busiest = draft.cluster.any_node();
    if draft.random().random_bool(0.5) {
        crash_in_handlers(draft, busiest, TURNS / 2);
    }
    let interruption_probability = draft.random().pick(&[0.0, 0.3, 0.6]);
    let rival_probability = draft.random().pick(&[0.0, 0.5]);
    for from_ms in (1..=TURNS).map(|turn| turn * TURN_MS) {
        let any = draft.cluster.any_node();
        let node = draft.random().weighted(&[(1, busiest), (2, any)]);
        let majority = turn(draft, node, from_ms);
        let mut last = node;
        if draft.random().random_bool(rival_probability) {
            last = draft.random().pick(&majority);
            let at_ms = from_ms + draft.random().random_range(0..IN_PROGRESS_MS / 2);
            draft.request(last, at_ms);
        }
        if draft.random().random_bool(interruption_probability) {
            interrupt(draft, last, from_ms);
        }
    }
}

/// A few turns. Each request is interrupted, or its node restarts when it is over. This finds a node that counts itself
/// into a majority with something that it has not synced.
pub(crate) fn with_restarts(draft: &mut Draft) {
    const INTERRUPTION_PROBABILITY: f64 = 0.4;
    for from_ms in (1..=TURNS).map(|turn| turn * TURN_MS) {
        let node = draft.cluster.any_node();
        turn(draft, node, from_ms);
        if draft.random().random_bool(INTERRUPTION_PROBABILITY) {
            interrupt(draft, node, from_ms);
        } else if draft.system.may_restart(node) {
            restart_before(draft, node, from_ms + TURN_MS);
        }
    }
}

/// Hundreds of turns. A node crashes when it syncs several writes at once, as it would in a compaction. It stays down for a
/// turn, so that no retry repairs it.
pub(crate) fn many(draft: &mut Draft) {
    const TURNS_PER_CRASH: u64 = 25;
    for number in 1..=MANY_TURNS {
        let node = draft.cluster.any_node();
        turn(draft, node, number * TURN_MS);
    }
    let system = draft.system.clone();
    for node in system.nodes().filter(|node| system.may_restart(*node)) {
        for at_ms in draft.times_ms(MANY_TURNS / TURNS_PER_CRASH, 0..MANY_TURNS * TURN_MS) {
            draft.at_ms(0).keeping(Keep::First(1)).crash_when(node, When::Halfway(at_ms), Some(TURN_MS));
        }
    }
}

/// A request at this node. Returns the majority that it can reach.
fn turn(draft: &mut Draft, node: NodeId, from_ms: u64) -> Vec<NodeId> {
    let (majority, mut minority) = draft.cluster.majority_with(node);
    minority.sort();
    draft.at_ms(from_ms).partition_for(&minority, TURN_MS);
    draft.request(node, from_ms);
    draft.lasts_until_ms(from_ms + 2 * TURN_MS);
    majority
}

/// The node is cut off while its request is in progress, and may forget that request in a crash.
fn interrupt(draft: &mut Draft, node: NodeId, from_ms: u64) {
    let at_ms = from_ms + draft.random().random_range(1..IN_PROGRESS_MS);
    let until_ms = from_ms + TURN_MS;
    draft.at_ms(at_ms).isolate_for(node, until_ms - at_ms);
    if draft.system.may_restart(node) && draft.random().random_bool(0.7) {
        restart_before(draft, node, until_ms);
    }
}

/// The node crashes, and is up again just before this time.
fn restart_before(draft: &mut Draft, node: NodeId, until_ms: u64) {
    draft.at_ms(until_ms - 2).crash_for(node, 1);
}
