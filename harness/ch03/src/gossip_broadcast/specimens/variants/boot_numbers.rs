//! A node keeps only its own values on its disk, and sends them until each other node has acknowledged them. It counts
//! its boots. After a restart it greets each other node with the new number, and that node then sends its values again.

use std::collections::{BTreeMap, BTreeSet};

use ch03::gossip_broadcast::{Aim, Answer, Config, Gossip, Request};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    News(Vec<u64>),
    Own { boot: u64, values: Vec<u64> },
    Got { boot: u64, your_boot: u64, count: usize },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Flush,
    Again,
}

#[derive(Clone, Default, Hash)]
struct Peer {
    boot: u64,
    acknowledged: usize,
    is_greeted: bool,
}

#[derive(Clone, Hash)]
pub struct Node {
    boot: u64,
    values: BTreeSet<u64>,
    own: Vec<u64>,
    waiting: Vec<u64>,
    peers: BTreeMap<NodeId, Peer>,
}

impl Node {
    fn deliver(&mut self, values: Vec<u64>, context: &mut Context<'_, Self>) {
        for value in values.into_iter().filter(|value| self.values.insert(*value)) {
            context.output(Answer::Delivered(value));
        }
    }

    /// What is known of this node, now that a message from this boot of it has arrived.
    fn heard(&mut self, from: NodeId, boot: u64) -> &mut Peer {
        let peer = self.peers.entry(from).or_default();
        if boot > peer.boot {
            (peer.boot, peer.acknowledged) = (boot, 0);
        }
        peer
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let boot = context.disk().read("boot").unwrap_or(0_u64) + 1;
        context.disk().write("boot", &boot);
        context.disk().sync();
        context.set_timer(Timer::Again, if boot == 1 { 4_100 } else { 500 });
        let own: Vec<u64> = context.disk().log("own").into_iter().flatten().collect();
        let peers = context.peers().map(|node| (node, Peer { is_greeted: boot == 1, ..Peer::default() })).collect();
        Node { boot, values: own.iter().copied().collect(), own, waiting: Vec::new(), peers }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Broadcast(value) => {
                context.disk().append("own", &value);
                context.disk().sync();
                self.deliver(vec![value], context);
                if self.waiting.is_empty() {
                    let after_ms = if context.config().aim == Aim::Fast { 200 } else { 900 };
                    context.set_timer(Timer::Flush, after_ms);
                }
                self.own.push(value);
                self.waiting.push(value);
            }
            Request::Read => context.output(Answer::Values(self.values.clone())),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::News(values) => self.deliver(values, context),
            Message::Own { boot, values } => {
                self.heard(from, boot);
                context.send(from, Message::Got { boot: self.boot, your_boot: boot, count: values.len() });
                self.deliver(values, context);
            }
            Message::Got { boot, your_boot, count } => {
                let is_for_this_boot = your_boot == self.boot;
                let peer = self.heard(from, boot);
                peer.is_greeted |= is_for_this_boot;
                if boot == peer.boot {
                    peer.acknowledged = peer.acknowledged.max(count);
                }
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::Flush => context.broadcast(Message::News(std::mem::take(&mut self.waiting))),
            Timer::Again => {
                for (node, peer) in &self.peers {
                    if !peer.is_greeted || peer.acknowledged < self.own.len() {
                        context.send(*node, Message::Own { boot: self.boot, values: self.own.clone() });
                    }
                }
                context.set_timer(Timer::Again, 2_000);
            }
        }
    }
}

impl Gossip for Node {}
