//! Dead or slow?
//!
//! Contract: `harness/ch04/src/failure_detector/contract.rs`. Lesson: `cargo xtask lesson failure_detector`.

use std::collections::BTreeSet;
use std::convert::Infallible;

use ch04::failure_detector::FailureDetector;
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    // learner: begin
    // learner: | // A heartbeat needs no field. Stage 4: what do you know about the others?
    /// The latest sign of life that the sender has heard of each node, indexed by node.
    signs: Vec<Sign>,
    // learner: end
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // learner: begin
    // learner: | // Stage 1: when do you send, and when do you check which nodes have been silent?
    Tick,
    // learner: end
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // Stage 1: when did you last hear of each node? Stage 3: how long do you wait for each?
    ticked_ms: u64,
    /// What is known about each node, indexed by node. This node is included: it creates its own signs.
    known: Vec<Known>,
    // learner: end
}

// learner: begin
/// A sign of life. Only its own node creates new signs, and a newer sign is greater. Signs compare by boot first, and
/// then by count.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Sign {
    boot: u32,
    count: u32,
}

/// What is known about a node.
#[derive(Clone, Debug, Hash)]
struct Known {
    sign: Sign,
    /// When the node's last new sign arrived, on the monotonic clock.
    heard_ms: u64,
    /// The timeout: the node is suspected after this long without a new sign.
    patience_ms: u64,
    suspected: bool,
}

const TICK_MS: u64 = 150;
const FIRST_PATIENCE_MS: u64 = 1_600;
const MAX_PATIENCE_MS: u64 = 6_000;
/// With more nodes than this, gossip can be too slow for a timeout, but no node is ever paused or restarted.
const MAX_SMALL_CLUSTER: usize = 7;
/// Nodes boot at most 500 ms apart, so a crashed node lags by more than this after 500 + 19 * 150 = 3,350 ms.
const MAX_LAG_TICKS: u32 = 18;

/// The monotonic clock. The wall clock may jump, and this one does not.
fn now_ms(context: &Context<'_, Node>) -> u64 {
    context.elapsed_ms()
}

impl Node {
    /// Sends all known signs to one other node, each time to the next one. So the number of messages does not depend on
    /// the number of nodes. Suspected nodes are not skipped: who else would tell them?
    fn tell(&self, context: &mut Context<'_, Self>) {
        let (me, nodes) = (context.me().index(), context.node_count());
        let turn = self.known[me].sign.count as usize % (nodes - 1);
        let signs = self.known.iter().map(|known| known.sign).collect();
        context.send(NodeId::new((me + 1 + turn) % nodes), Message { signs });
    }

    /// Time in which this node was paused does not count as silence of the others.
    fn forgive_own_pause(&mut self, now_ms: u64) {
        let late_ms = now_ms.saturating_sub(self.ticked_ms + TICK_MS);
        self.ticked_ms = now_ms;
        if late_ms > TICK_MS {
            for known in &mut self.known {
                known.heard_ms = now_ms.min(known.heard_ms + late_ms);
            }
        }
    }

    fn suspect_the_silent(&mut self, now_ms: u64) {
        for known in &mut self.known {
            known.suspected |= now_ms.saturating_sub(known.heard_ms) > known.patience_ms;
        }
    }

    /// All nodes count at the same rate, so a count tells when its node was alive, however late it has arrived.
    fn suspect_the_lagging(&mut self, own_count: u32) {
        for known in &mut self.known {
            known.suspected = own_count > known.sign.count + MAX_LAG_TICKS;
        }
    }
}

impl Known {
    fn hear(&mut self, sign: Sign, now_ms: u64) {
        if sign <= self.sign {
            return;
        }
        // The node was alive all the time, so it was a mistake to suspect it.
        if self.suspected && sign.boot == self.sign.boot {
            self.patience_ms = MAX_PATIENCE_MS.min(2 * self.patience_ms);
        }
        self.suspected = false;
        self.sign = sign;
        self.heard_ms = now_ms;
    }
}

// learner: end
impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 1: set the first timer; stage 5: tell this boot from the earlier ones")
        let boot = context.disk().read("boot").unwrap_or(0) + 1;
        // Other nodes may hear of this boot, so the next boot must get a greater number.
        context.disk().write("boot", &boot);
        context.disk().sync();
        let stranger = Known {
            sign: Sign::default(),
            heard_ms: now_ms(context),
            patience_ms: FIRST_PATIENCE_MS,
            suspected: false,
        };
        let mut known = vec![stranger; context.node_count()];
        known[context.me().index()].sign.boot = boot;
        context.set_timer(Timer::Tick, TICK_MS);
        Node { ticked_ms: now_ms(context), known }
        // learner: end
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (message, &context);
        // learner: | todo!("stage 1: record when you heard of the sender")
        let now_ms = now_ms(context);
        for peer in context.peers() {
            self.known[peer.index()].hear(message.signs[peer.index()], now_ms);
        }
        // learner: end
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match timer {}
        let Timer::Tick = timer;
        let now_ms = now_ms(context);
        let own = &mut self.known[context.me().index()];
        let sign = Sign { count: own.sign.count + 1, ..own.sign };
        own.hear(sign, now_ms);
        if context.node_count() > MAX_SMALL_CLUSTER {
            self.suspect_the_lagging(sign.count);
        } else {
            self.forgive_own_pause(now_ms);
            self.suspect_the_silent(now_ms);
        }
        self.tell(context);
        context.set_timer(Timer::Tick, TICK_MS);
        // learner: end
    }

    fn on_input(&mut self, input: Infallible, _context: &mut Context<'_, Self>) {
        match input {}
    }
}

impl FailureDetector for Node {
    fn suspects(&self) -> BTreeSet<NodeId> {
        // learner: begin
        // learner: | todo!("stage 1: which nodes do you suspect to be dead?")
        let suspected = self.known.iter().enumerate().filter(|(_, known)| known.suspected);
        suspected.map(|(node, _)| NodeId::new(node)).collect()
        // learner: end
    }
}
