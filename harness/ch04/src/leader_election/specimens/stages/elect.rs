//! Who is in charge?
//!
//! Contract: `harness/ch04/src/leader_election/contract.rs`. Lesson: `cargo xtask lesson leader_election`.
//!
//! Up to stage 1: every node sends heartbeats, and the lowest node that is up leads. A node that has been silent for
//! too long never counts as up again.

use std::collections::BTreeMap;
use std::convert::Infallible;

use ch04::leader_election::LeaderElection;
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Heartbeat {
    // A heartbeat needs no field until stage 3.
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// It is time for the next heartbeat.
    Beat,
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    /// When each node that counts as up was last heard from. The map is sorted, so its first node is the leader.
    heard_ms: BTreeMap<NodeId, u64>,
}

const BEAT_MS: u64 = 200;
/// This is well above `BEAT_MS`, so that a late heartbeat does not replace a live leader.
const TIMEOUT_MS: u64 = 700;

impl Process for Node {
    type Message = Heartbeat;
    type Timer = Timer;
    type Config = ();
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer(Timer::Beat, 0);
        // All nodes count as up at first.
        Node { heard_ms: context.nodes().map(|node| (node, 0)).collect() }
    }

    fn on_message(&mut self, from: NodeId, _heartbeat: Heartbeat, context: &mut Context<'_, Self>) {
        // Stage 2: what if the sender no longer counts as up?
        self.heard_ms.entry(from).and_modify(|heard_ms| *heard_ms = context.elapsed_ms());
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let Timer::Beat = timer;
        // This is the monotonic clock, because the wall clock may jump.
        let now_ms = context.elapsed_ms();
        self.heard_ms.insert(context.me(), now_ms);
        self.heard_ms.retain(|_, heard_ms| now_ms - *heard_ms <= TIMEOUT_MS);
        context.broadcast(Heartbeat {});
        context.set_timer(Timer::Beat, BEAT_MS);
    }

    fn on_input(&mut self, input: Infallible, _context: &mut Context<'_, Self>) {
        match input {}
    }
}

impl LeaderElection for Node {
    fn leader(&self) -> Option<NodeId> {
        self.heard_ms.keys().next().copied()
    }
}
