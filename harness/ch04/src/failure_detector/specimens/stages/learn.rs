//! Dead or slow?
//!
//! Contract: `harness/ch04/src/failure_detector/contract.rs`. Lesson: `cargo xtask lesson failure_detector`.
//!
//! Up to stage 3: each wrong suspicion of a node doubles its timeout, up to a limit. Each node sends to all others.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::convert::Infallible;

use ch04::failure_detector::FailureDetector;
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    // A heartbeat needs no field. Stage 4: what do you know about the others?
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// It is time to check which nodes have been silent, and to send.
    Tick,
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    /// When each peer last showed that it is alive, on the monotonic clock. The wall clock may jump.
    heard_ms: BTreeMap<NodeId, u64>,
    suspected: BTreeSet<NodeId>,
    /// When the timer fires next, unless this node is paused.
    due_ms: u64,
    /// How long each peer may be silent before it is suspected.
    timeout_ms: BTreeMap<NodeId, u64>,
}

const TICK_MS: u64 = 1_000;
const FIRST_TIMEOUT_MS: u64 = 2_000;
/// Without a limit, many mistakes would let a crash go unnoticed for a very long time.
const MAX_TIMEOUT_MS: u64 = 6_000;

impl Node {
    /// Records that a peer is alive.
    fn hear(&mut self, peer: NodeId, now_ms: u64) {
        self.heard_ms.insert(peer, now_ms);
        if self.suspected.remove(&peer) {
            // The suspicion was a mistake, so the timeout was too short for this peer.
            self.timeout_ms.insert(peer, MAX_TIMEOUT_MS.min(2 * self.timeout_ms[&peer]));
        }
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // Stage 5: tell this boot from the earlier ones.
        context.set_timer(Timer::Tick, TICK_MS);
        // The silence of each peer counts from this boot, so a peer that never sends is suspected too.
        let heard_ms = context.peers().map(|peer| (peer, 0)).collect();
        let timeout_ms = context.peers().map(|peer| (peer, FIRST_TIMEOUT_MS)).collect();
        Node { heard_ms, suspected: BTreeSet::new(), due_ms: TICK_MS, timeout_ms }
    }

    fn on_message(&mut self, from: NodeId, _message: Message, context: &mut Context<'_, Self>) {
        self.hear(from, context.elapsed_ms());
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let Timer::Tick = timer;
        let now_ms = context.elapsed_ms();
        // A late timer means that this node was paused. That time does not count as silence of the others.
        let late_ms = now_ms.saturating_sub(self.due_ms);
        self.due_ms = now_ms + TICK_MS;
        for (peer, heard_ms) in &mut self.heard_ms {
            // A message may have been handled since the pause, so don't move its time beyond now.
            *heard_ms = now_ms.min(*heard_ms + late_ms);
            if now_ms - *heard_ms > self.timeout_ms[peer] {
                self.suspected.insert(*peer);
            }
        }
        // Send to suspected peers too. Otherwise nobody would learn that a partition has healed.
        context.broadcast(Message {});
        context.set_timer(Timer::Tick, TICK_MS);
    }

    fn on_input(&mut self, input: Infallible, _context: &mut Context<'_, Self>) {
        match input {}
    }
}

impl FailureDetector for Node {
    fn suspects(&self) -> BTreeSet<NodeId> {
        self.suspected.clone()
    }
}
