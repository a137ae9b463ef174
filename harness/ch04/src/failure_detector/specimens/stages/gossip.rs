//! Dead or slow?
//!
//! Contract: `harness/ch04/src/failure_detector/contract.rs`. Lesson: `cargo xtask lesson failure_detector`.
//!
//! Up to stage 4: nodes gossip a table of counters, to one node at a time. A counter begins at zero after each boot.

use std::collections::BTreeMap;
use std::collections::BTreeSet;
use std::convert::Infallible;

use ch04::failure_detector::FailureDetector;
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    /// The sender's table of counters.
    counts: Vec<u64>,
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
    /// The greatest count that is known of each node, indexed by node. This node raises only its own.
    counts: Vec<u64>,
}

const TICK_MS: u64 = 150;
const FIRST_TIMEOUT_MS: u64 = 1_600;
/// Without a limit, many mistakes would let a crash go unnoticed for a very long time.
const MAX_TIMEOUT_MS: u64 = 6_000;
/// With more nodes than this, gossip can be too slow for a timeout, but no node is ever paused or restarted.
const MAX_SMALL_CLUSTER: usize = 7;
/// Nodes boot at most 500 ms apart, so a crashed node lags by more than this after 500 + 19 * 150 = 3,350 ms.
const MAX_LAG_TICKS: u64 = 18;

impl Node {
    /// Records that a peer is alive.
    fn hear(&mut self, peer: NodeId, now_ms: u64) {
        self.heard_ms.insert(peer, now_ms);
        if self.suspected.remove(&peer) {
            // The suspicion was a mistake, so the timeout was too short for this peer.
            self.timeout_ms.insert(peer, MAX_TIMEOUT_MS.min(2 * self.timeout_ms[&peer]));
        }
    }

    /// Suspects each peer that has been silent for longer than its timeout.
    fn check_timeouts(&mut self, now_ms: u64) {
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
    }

    /// Sends the table to one other node, each time to the next one. The turns count from this node's own number, so
    /// that the nodes do not all send to the same receiver. Suspected nodes get their turn too.
    fn tell(&self, context: &mut Context<'_, Self>) {
        let me = context.me().index();
        let nodes = context.node_count();
        let turn = self.counts[me] as usize % (nodes - 1);
        context.send(NodeId::new((me + 1 + turn) % nodes), Message { counts: self.counts.clone() });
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
        let counts = vec![0; context.node_count()];
        Node { heard_ms, suspected: BTreeSet::new(), due_ms: TICK_MS, timeout_ms, counts }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        for peer in context.peers() {
            // Only a greater count is a sign of life. The last count of a crashed node is passed on forever.
            if message.counts[peer.index()] > self.counts[peer.index()] {
                self.counts[peer.index()] = message.counts[peer.index()];
                self.hear(peer, context.elapsed_ms());
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let Timer::Tick = timer;
        let me = context.me().index();
        self.counts[me] += 1;
        if context.node_count() > MAX_SMALL_CLUSTER {
            // All nodes count at the same rate, so a count tells when its node was alive, however late it has arrived.
            let is_lagging = |peer: &NodeId| self.counts[me] > self.counts[peer.index()] + MAX_LAG_TICKS;
            self.suspected = context.peers().filter(is_lagging).collect();
        } else {
            self.check_timeouts(context.elapsed_ms());
        }
        self.tell(context);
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
