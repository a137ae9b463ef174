//! No counters, no boots and nothing on the disk: nodes tell each other how long ago each node was alive, and the
//! receiver counts back on its own clock. News that is delayed looks a little younger than it is. So a suspected node
//! must be reported as clearly alive before the suspicion counts as a mistake. In a large cluster the receiver adds
//! the longest latency to each age instead, and the timeout is long and fixed.

use std::collections::BTreeSet;
use std::convert::Infallible;

use ch04::failure_detector::FailureDetector;
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// How long ago each node was alive, in milliseconds, indexed by node.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Ages(Vec<u64>);

#[derive(Clone, Debug, Hash)]
pub struct Node {
    ticks: usize,
    ticked_ms: u64,
    known: Vec<Known>,
}

#[derive(Clone, Debug, Hash)]
struct Known {
    /// When the node was last alive, on the observer's clock.
    alive_ms: u64,
    patience_ms: u64,
    suspected: bool,
}

const TICK_MS: u64 = 150;
const LEAST_MS: u64 = 1_600;
const MOST_MS: u64 = 6_000;
const AMONG_MANY_MS: u64 = 2_700;
const MAX_LATENCY_MS: u64 = 10;
const MAX_SMALL_CLUSTER: usize = 7;

impl Process for Node {
    type Message = Ages;
    type Timer = ();
    type Config = ();
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let ticked_ms = context.elapsed_ms();
        context.set_timer((), TICK_MS);
        let stranger = Known { alive_ms: ticked_ms, patience_ms: LEAST_MS, suspected: false };
        Node { ticks: 0, ticked_ms, known: vec![stranger; context.node_count()] }
    }

    fn on_message(&mut self, _: NodeId, Ages(ages): Ages, context: &mut Context<'_, Self>) {
        let now_ms = context.elapsed_ms();
        let latency_ms = if context.node_count() > MAX_SMALL_CLUSTER { MAX_LATENCY_MS } else { 0 };
        for peer in context.peers() {
            let known = &mut self.known[peer.index()];
            known.alive_ms = known.alive_ms.max(now_ms.saturating_sub(ages[peer.index()] + latency_ms));
            if known.suspected && now_ms - known.alive_ms < known.patience_ms / 2 {
                known.suspected = false;
                known.patience_ms = MOST_MS.min(2 * known.patience_ms);
            }
        }
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        let (now_ms, me) = (context.elapsed_ms(), context.me().index());
        // This node may have been paused, and that time does not count as silence of the others.
        let late_ms = now_ms.saturating_sub(self.ticked_ms + TICK_MS);
        for known in &mut self.known {
            if late_ms > TICK_MS {
                known.alive_ms = now_ms.min(known.alive_ms + late_ms);
            }
            if context.node_count() > MAX_SMALL_CLUSTER {
                known.suspected = now_ms - known.alive_ms > AMONG_MANY_MS;
            } else {
                known.suspected |= now_ms - known.alive_ms > known.patience_ms;
            }
        }
        (self.ticked_ms, self.ticks) = (now_ms, self.ticks + 1);
        self.known[me] = Known { alive_ms: now_ms, patience_ms: LEAST_MS, suspected: false };
        let ages = self.known.iter().map(|known| now_ms - known.alive_ms).collect();
        let to = me + 1 + self.ticks % (context.node_count() - 1);
        context.send(NodeId::new(to % context.node_count()), Ages(ages));
        context.set_timer((), TICK_MS);
    }

    fn on_input(&mut self, input: Infallible, _: &mut Context<'_, Self>) {
        match input {}
    }
}

impl FailureDetector for Node {
    fn suspects(&self) -> BTreeSet<NodeId> {
        let all = self.known.iter().zip(0..);
        all.filter(|(known, _)| known.suspected).map(|(_, node)| NodeId::new(node)).collect()
    }
}
