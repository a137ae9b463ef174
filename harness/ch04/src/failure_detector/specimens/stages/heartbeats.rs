//! Dead or slow?
//!
//! Contract: `harness/ch04/src/failure_detector/contract.rs`. Lesson: `cargo xtask lesson failure_detector`.
//!
//! Up to stage 1: each node sends heartbeats to all others, and has a fixed timeout. A suspicion never ends.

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
    // Stage 3: how long do you wait for each node?
}

const TICK_MS: u64 = 1_000;
const TIMEOUT_MS: u64 = 2_000;

impl Node {
    /// Records that a peer is alive.
    fn hear(&mut self, peer: NodeId, now_ms: u64) {
        self.heard_ms.insert(peer, now_ms);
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
        Node { heard_ms, suspected: BTreeSet::new() }
    }

    fn on_message(&mut self, from: NodeId, _message: Message, context: &mut Context<'_, Self>) {
        self.hear(from, context.elapsed_ms());
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let Timer::Tick = timer;
        let now_ms = context.elapsed_ms();
        for (peer, heard_ms) in &self.heard_ms {
            if now_ms - *heard_ms > TIMEOUT_MS {
                self.suspected.insert(*peer);
            }
        }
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
