//! Stage 3: a message carries a vector clock, and waits for its causes. Nothing is sent again.

use std::collections::BTreeMap;

use ch03::causal_broadcast::{Broadcast, CausalBroadcast, Delivered};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Packet {
    Messages(Vec<Message>),
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    delivered: Vec<u64>,
    waiting: BTreeMap<(NodeId, u64), Message>,
}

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
        is_next && others.all(|node| message.stamp[node] <= self.delivered[node])
    }

    fn deliver(&mut self, message: Message, context: &mut Context<'_, Self>) {
        self.delivered[message.origin.index()] = message.number();
        context.output(Delivered { origin: message.origin, value: message.value });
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
}

impl Process for Node {
    type Message = Packet;
    type Timer = ();
    type Config = ();
    type Input = Broadcast;
    type Output = Delivered;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let zeros = vec![0; context.node_count()];
        Node { delivered: zeros, waiting: BTreeMap::new() }
    }

    fn on_input(&mut self, Broadcast(value): Broadcast, context: &mut Context<'_, Self>) {
        let mut stamp = self.delivered.clone();
        stamp[context.me().index()] += 1;
        let message = Message { origin: context.me(), value, stamp };
        self.deliver(message.clone(), context);
        context.broadcast(Packet::Messages(vec![message]));
    }

    fn on_message(&mut self, _: NodeId, packet: Packet, context: &mut Context<'_, Self>) {
        let Packet::Messages(messages) = packet;
        self.receive(messages, context);
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 4: send again")
    }
}

impl CausalBroadcast for Node {}
