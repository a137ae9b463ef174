//! Stage 2: a message waits for the earlier messages of its origin.

use std::collections::BTreeMap;

use ch03::causal_broadcast::{Broadcast, CausalBroadcast, Delivered};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Packet {
    Message { number: u64, value: u64 },
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    asked: u64,
    delivered: Vec<u64>,
    waiting: BTreeMap<(NodeId, u64), u64>,
}

impl Process for Node {
    type Message = Packet;
    type Timer = ();
    type Config = ();
    type Input = Broadcast;
    type Output = Delivered;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        Node { asked: 0, delivered: vec![0; context.node_count()], waiting: BTreeMap::new() }
    }

    fn on_input(&mut self, Broadcast(value): Broadcast, context: &mut Context<'_, Self>) {
        self.asked += 1;
        context.output(Delivered { origin: context.me(), value });
        context.broadcast(Packet::Message { number: self.asked, value });
    }

    fn on_message(&mut self, origin: NodeId, packet: Packet, context: &mut Context<'_, Self>) {
        let Packet::Message { number, value } = packet;
        let delivered = &mut self.delivered[origin.index()];
        if number > *delivered {
            self.waiting.insert((origin, number), value);
        }
        while let Some(value) = self.waiting.remove(&(origin, *delivered + 1)) {
            *delivered += 1;
            context.output(Delivered { origin, value });
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 4: send again")
    }
}

impl CausalBroadcast for Node {}
