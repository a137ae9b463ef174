//! Adapts two scenarios that all exercises [share](harness::processes::ordinary) to broadcasts. The shared code chooses
//! the nodes and the times, and the functions here turn that choice into a schedule.

use harness::exercise::Draw;
use harness::processes::ordinary::{Crashes, Load, Requests, Survival, Turn, Waves};

use super::super::contract::REPAIR_MS;
use super::super::world::Broadcasting;
use super::builder::{BroadcastBuilder, Schedule};

/// A steady stream of broadcasts. Finds nodes that put off sending or resending while requests keep coming.
pub const REQUESTS: Requests<Broadcasting> = Requests {
    load: Load { nodes: &[3], from_ms: 1, until_ms: 4_000, max_requests: 100, deadline_ms: REPAIR_MS },
    schedule: broadcasts,
};

/// All nodes but one crash, at once or one after another. Finds nodes that depend on a peer.
pub const CRASHES: Crashes<Broadcasting> = Crashes {
    waves: Waves { nodes: 8, from_ms: 50, sizes: &[7, 1], apart_ms: 100 },
    schedule: broadcasts_before_crashes,
};

fn broadcasts(draw: &mut Draw, nodes: usize, turns: &[Turn]) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, nodes..=nodes);
    for turn in turns {
        builder.now_ms = turn.at_ms;
        builder.broadcast(turn.node);
    }
    builder.finish()
}

/// Each node broadcasts just before it crashes, and the survivor does when it is alone.
fn broadcasts_before_crashes(draw: &mut Draw, survival: &Survival) -> Schedule {
    let mut builder = BroadcastBuilder::with_nodes(draw, survival.nodes()..=survival.nodes());
    for &(node, at_ms) in &survival.crashes {
        builder.now_ms = at_ms - builder.random_in(1..=30);
        builder.broadcast(node);
    }
    survival.faults().for_each(|fault| builder.fault(fault));
    builder.now_ms = survival.alone_ms() + 1;
    builder.broadcast(survival.survivor);
    builder.finish()
}
