//! Who is in charge?
//!
//! Contract: `harness/ch04/src/leader_election/contract.rs`. Lesson: `cargo xtask lesson leader_election`.
//!
//! Up to stage 3: of the nodes that are up, the one with the fewest boots leads. Every node still sends heartbeats to
//! all others.

use std::collections::BTreeMap;
use std::convert::Infallible;

use ch04::leader_election::LeaderElection;
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Heartbeat {
    /// How often the sender has booted.
    boots: u64,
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
    heard_ms: BTreeMap<Rank, u64>,
    boots: u64,
}

/// A node's number of boots, and its id to break a tie. The node with the least rank leads.
type Rank = (u64, NodeId);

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
        // The count is synced before the first heartbeat, so that a crash cannot take it back.
        let boots = context.disk().read::<u64>("boots").unwrap_or(0) + 1;
        context.disk().write("boots", &boots);
        context.disk().sync();
        context.set_timer(Timer::Beat, 0);
        // The rank of another node is not known before its first heartbeat.
        Node { heard_ms: BTreeMap::new(), boots }
    }

    fn on_message(&mut self, from: NodeId, heartbeat: Heartbeat, context: &mut Context<'_, Self>) {
        // A node that was silent may only have been cut off or paused, so it counts as up again.
        self.heard_ms.insert((heartbeat.boots, from), context.elapsed_ms());
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let Timer::Beat = timer;
        // This is the monotonic clock, because the wall clock may jump.
        let now_ms = context.elapsed_ms();
        self.heard_ms.insert((self.boots, context.me()), now_ms);
        self.heard_ms.retain(|_, heard_ms| now_ms - *heard_ms <= TIMEOUT_MS);
        context.broadcast(Heartbeat { boots: self.boots });
        context.set_timer(Timer::Beat, BEAT_MS);
    }

    fn on_input(&mut self, input: Infallible, _context: &mut Context<'_, Self>) {
        match input {}
    }
}

impl LeaderElection for Node {
    fn leader(&self) -> Option<NodeId> {
        self.heard_ms.keys().next().map(|(_, node)| *node)
    }
}
