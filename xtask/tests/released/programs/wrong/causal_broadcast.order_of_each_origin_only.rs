use std::collections::BTreeMap;

use ch03::causal_broadcast::{Broadcast, CausalBroadcast, Delivered};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Packet {
    Messages(Vec<Message>),
    Have(Vec<u64>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Resend,
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    delivered: Vec<u64>,
    waiting: BTreeMap<(NodeId, u64), Message>,
    unstable: Vec<Message>,
    acknowledged: Vec<Vec<u64>>,
}

const RESEND_MS: u64 = 250;

#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub struct Message {
    origin: NodeId,
    value: u64,
    stamp: Vec<u64>,
}

impl Message {
    fn number(&self) -> u64 {
        self.stamp[self.origin.index()]
    }

    fn is_among(&self, counts: &[u64]) -> bool {
        self.number() <= counts[self.origin.index()]
    }
}

impl Node {
    fn is_ready(&self, message: &Message) -> bool {
        let origin = message.origin.index();
        let is_next = message.number() == self.delivered[origin] + 1;
        let mut others = (0..self.delivered.len()).filter(|node| *node != origin);
        is_next && others.all(|node| node != origin)
    }

    fn deliver(&mut self, message: Message, context: &mut Context<'_, Self>) {
        self.delivered[message.origin.index()] = message.number();
        context.output(Delivered { origin: message.origin, value: message.value });
        if self.unstable.is_empty() {
            context.set_timer(Timer::Resend, RESEND_MS);
        }
        self.unstable.push(message);
    }

    fn receive(&mut self, messages: Vec<Message>, context: &mut Context<'_, Self>) {
        for message in messages {
            if !message.is_among(&self.delivered) {
                self.waiting.insert((message.origin, message.number()), message);
            }
        }
        while let Some(message) = self.take_ready() {
            self.deliver(message, context);
        }
    }

    fn take_ready(&mut self) -> Option<Message> {
        let key = *self.waiting.iter().find(|(_, message)| self.is_ready(message))?.0;
        self.waiting.remove(&key)
    }

    fn resend(&mut self, context: &mut Context<'_, Self>) {
        let lacks = |peer: NodeId, message: &Message| !message.is_among(&self.acknowledged[peer.index()]);
        self.unstable.retain(|message| context.peers().any(|peer| lacks(peer, message)));
        for peer in context.peers() {
            let missing: Vec<Message> = self.unstable.iter().filter(|message| lacks(peer, message)).cloned().collect();
            if !missing.is_empty() {
                context.send(peer, Packet::Messages(missing));
            }
        }
        if !self.unstable.is_empty() {
            context.set_timer(Timer::Resend, RESEND_MS);
        }
    }
}

impl Process for Node {
    type Message = Packet;
    type Timer = Timer;
    type Config = ();
    type Input = Broadcast;
    type Output = Delivered;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let zeros = vec![0; context.node_count()];
        let acknowledged = vec![zeros.clone(); context.node_count()];
        Node { delivered: zeros, waiting: BTreeMap::new(), unstable: Vec::new(), acknowledged }
    }

    fn on_input(&mut self, Broadcast(value): Broadcast, context: &mut Context<'_, Self>) {
        let mut stamp = self.delivered.clone();
        stamp[context.me().index()] += 1;
        let message = Message { origin: context.me(), value, stamp };
        self.deliver(message.clone(), context);
        context.broadcast(Packet::Messages(vec![message]));
    }

    fn on_message(&mut self, from: NodeId, packet: Packet, context: &mut Context<'_, Self>) {
        match packet {
            Packet::Messages(messages) => {
                self.receive(messages, context);
                context.send(from, Packet::Have(self.delivered.clone()));
            }
            Packet::Have(counts) => {
                for (known, count) in self.acknowledged[from.index()].iter_mut().zip(counts) {
                    *known = count.max(*known);
                }
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::Resend => self.resend(context),
        }
    }
}

impl CausalBroadcast for Node {}
