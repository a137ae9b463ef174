//! `version_vectors`, changed: every value goes straight to all nodes, a few at a time. Every two and a half seconds a
//! node compares version vectors with ten others at once, and it is silent in between. The values on the disk are
//! delivered again at boot.

use std::collections::BTreeMap;

use ch03::gossip_broadcast::{Aim, Answer, Config, Gossip, Request};
use harness::{Context, NodeId, Process};
use rand::seq::IndexedRandom;
use serde::{Deserialize, Serialize};

/// The node that the value comes from, its sequence number there, and the value.
pub type Item = (NodeId, u32, u64);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Items(Vec<Item>),
    /// How many values of each node the sender has. Answer with the rest and, if asked to, with your own vector.
    Vector {
        counts: BTreeMap<NodeId, u32>,
        answer: bool,
    },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Flush,
    Compare,
}

const COMPARE_MS: u64 = 2_450;

#[derive(Clone, Default, Hash)]
pub struct Node {
    items: BTreeMap<(NodeId, u32), u64>,
    waiting: Vec<Item>,
}

impl Node {
    /// For each node, how many of its values are here without a gap.
    fn counts(&self) -> BTreeMap<NodeId, u32> {
        let mut counts = BTreeMap::new();
        for (node, number) in self.items.keys() {
            let count = counts.entry(*node).or_insert(0);
            if *number == *count {
                *count += 1;
            }
        }
        counts
    }

    fn take(&mut self, (node, number, value): Item, context: &mut Context<'_, Self>) {
        if self.items.contains_key(&(node, number)) {
            return;
        }
        self.items.insert((node, number), value);
        context.disk().append("items", &(node, number, value));
        context.disk().sync();
        context.output(Answer::Delivered(value));
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer(Timer::Compare, COMPARE_MS);
        let items = context.disk().log::<Item>("items").into_iter().flatten();
        let items: BTreeMap<(NodeId, u32), u64> = items.map(|(node, number, value)| ((node, number), value)).collect();
        items.values().for_each(|value| context.output(Answer::Delivered(*value)));
        Node { items, waiting: Vec::new() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Broadcast(value) => {
                let me = context.me();
                let number = self.items.keys().filter(|(node, _)| *node == me).count() as u32;
                self.take((me, number, value), context);
                if self.waiting.is_empty() {
                    let after_ms = if context.config().aim == Aim::Fast { 150 } else { 600 };
                    context.set_timer(Timer::Flush, after_ms);
                }
                self.waiting.push((me, number, value));
            }
            Request::Read => context.output(Answer::Values(self.items.values().copied().collect())),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Items(items) => items.into_iter().for_each(|item| self.take(item, context)),
            Message::Vector { counts, answer } => {
                let theirs = |node: &NodeId| counts.get(node).copied().unwrap_or(0);
                // A node that is gone may leave a gap. What comes after the gap would be sent again forever.
                let mine = self.counts();
                let missing = self.items.iter().filter(|((node, number), _)| (theirs(node)..mine[node]).contains(number));
                let missing: Vec<Item> = missing.map(|((node, number), value)| (*node, *number, *value)).collect();
                let lacking = counts.iter().any(|(node, count)| mine.get(node).copied().unwrap_or(0) < *count);
                if !missing.is_empty() {
                    context.send(from, Message::Items(missing));
                }
                if answer && lacking {
                    context.send(from, Message::Vector { counts: mine, answer: false });
                }
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::Flush => {
                let waiting = std::mem::take(&mut self.waiting);
                context.broadcast(Message::Items(waiting));
            }
            Timer::Compare => {
                let peers: Vec<NodeId> = context.peers().collect();
                let some: Vec<NodeId> = peers.sample(context.random(), 10).copied().collect();
                for peer in some {
                    context.send(peer, Message::Vector { counts: self.counts(), answer: true });
                }
                context.set_timer(Timer::Compare, COMPARE_MS);
            }
        }
    }
}

impl Gossip for Node {}
