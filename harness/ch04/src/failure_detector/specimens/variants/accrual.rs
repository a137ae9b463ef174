//! Gossips to two nodes in each round: round-robin from a random start, and at a distance that doubles. In a small
//! cluster the timeout comes from statistics alone: a running estimate of the mean gap between news, plus four times the
//! deviation (Jacobson 1988). It is kept between two bounds, and the upper bound is low until a node was suspected by
//! mistake. Nothing is on the disk: a random number identifies a boot. After hearing of a new boot, a node believes in an
//! older one only if it hears from that boot directly. There is one timer for each node, so a small cluster reads the
//! clock only for the statistics.

use std::collections::{BTreeMap, BTreeSet};
use std::convert::Infallible;

use ch04::failure_detector::FailureDetector;
use harness::{Context, NodeId, Process};
use rand::RngExt;
use serde::{Deserialize, Serialize};

const GOSSIP_MS: u64 = 260;
const LEAST_MS: u64 = 1_900;
const MOST_MS: u64 = 6_500;
const MOST_AT_FIRST_MS: u64 = 2_000;
/// In a large cluster the last news of a node may arrive late, but all boot within 500 ms and none is slow. So the
/// timeout is fixed, and runs from the uptime that the news reports.
const AMONG_MANY_MS: u64 = 2_800;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Gossip,
    Silent(NodeId),
}

/// A boot, and how many milliseconds it has lived.
pub type Life = (u64, u64);

#[derive(Clone, Default, Hash)]
struct Known {
    life: Option<Life>,
    heard_ms: u64,
    mean_ms: u64,
    deviation_ms: u64,
    dead: bool,
    mistaken: bool,
}

#[derive(Clone, Hash)]
pub struct Node {
    boot: u64,
    known: BTreeMap<NodeId, Known>,
    over: BTreeSet<(NodeId, u64)>,
    turn: usize,
    distance: usize,
}

impl Known {
    fn learn(&mut self, now_ms: u64) {
        let gap_ms = now_ms - self.heard_ms;
        let off_ms = gap_ms.abs_diff(self.mean_ms);
        self.mean_ms = (self.mean_ms * 7 + gap_ms) / 8;
        self.deviation_ms = (self.deviation_ms * 3 + off_ms) / 4;
        self.heard_ms = now_ms;
    }

    fn patience_ms(&self) -> u64 {
        let most_ms = if self.mistaken { MOST_MS } else { MOST_AT_FIRST_MS };
        (self.mean_ms + 4 * self.deviation_ms).clamp(LEAST_MS, most_ms)
    }
}

impl Process for Node {
    type Message = Vec<(NodeId, Life)>;
    type Timer = Timer;
    type Config = ();
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let boot = context.random().random();
        for peer in context.peers() {
            context.set_timer(Timer::Silent(peer), LEAST_MS);
        }
        let first_ms = context.random().random_range(0..GOSSIP_MS);
        context.set_timer(Timer::Gossip, first_ms);
        let nodes = context.node_count();
        let turn = context.random().random_range(0..nodes);
        let known = context.peers().map(|peer| (peer, Known::default())).collect();
        Node { boot, known, over: BTreeSet::new(), turn, distance: 1 }
    }

    fn on_message(&mut self, from: NodeId, lives: Vec<(NodeId, Life)>, context: &mut Context<'_, Self>) {
        let now_ms = context.elapsed_ms();
        for (node, (boot, lived_ms)) in lives {
            let Some(known) = self.known.get_mut(&node) else { continue };
            if from == node {
                self.over.remove(&(node, boot));
            } else if self.over.contains(&(node, boot)) {
                continue;
            }
            match known.life {
                Some((same, before_ms)) if same == boot && lived_ms <= before_ms => continue,
                Some((same, _)) if same == boot => {
                    known.mistaken |= known.dead;
                    known.learn(now_ms);
                }
                Some((other, _)) => {
                    self.over.insert((node, other));
                    known.heard_ms = now_ms;
                }
                None => known.heard_ms = now_ms,
            }
            known.life = Some((boot, lived_ms));
            known.dead = false;
            let patience_ms = if context.node_count() > 7 {
                (lived_ms + AMONG_MANY_MS).saturating_sub(now_ms)
            } else {
                known.patience_ms()
            };
            context.set_timer(Timer::Silent(node), patience_ms);
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::Silent(node) => self.known.get_mut(&node).expect("everybody has one").dead = true,
            Timer::Gossip => {
                let mut lives: Vec<(NodeId, Life)> =
                    self.known.iter().filter_map(|(node, known)| Some((*node, known.life?))).collect();
                lives.push((context.me(), (self.boot, context.elapsed_ms() + 1)));
                let peers: Vec<NodeId> = context.peers().collect();
                self.turn += 1;
                context.send(peers[self.turn % peers.len()], lives.clone());
                let nodes = context.node_count();
                context.send(NodeId::new((context.me().index() + self.distance) % nodes), lives);
                self.distance = if 2 * self.distance < nodes { 2 * self.distance } else { 1 };
                context.set_timer(Timer::Gossip, GOSSIP_MS);
            }
        }
    }

    fn on_input(&mut self, input: Infallible, _: &mut Context<'_, Self>) {
        match input {}
    }
}

impl FailureDetector for Node {
    fn suspects(&self) -> BTreeSet<NodeId> {
        self.known.iter().filter(|(_, known)| known.dead).map(|(node, _)| *node).collect()
    }
}
