//! One word among liars.
//!
//! Contract: `harness/ch10/src/byzantine_broadcast/contract.rs`. Lesson: `cargo xtask lesson byzantine_broadcast`.
//!
//! Up to stage 1: the origin tells all nodes, and a node delivers the first Init of a broadcast. It believes any liar.

use std::collections::BTreeSet;

use ch10::byzantine_broadcast::{Ask, Broadcast, ByzantineBroadcast, Config, Deliver, Message, Value};
use harness::{Context, NodeId, Process};

/// What a node remembers.
#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    delivered: BTreeSet<Broadcast>,
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Ask;
    type Output = Deliver;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        Node::default()
    }

    fn on_input(&mut self, ask: Ask, context: &mut Context<'_, Self>) {
        let broadcast = Broadcast { origin: context.me(), number: ask.number };
        to_all(Message::Init(broadcast, ask.value), context);
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            // Stage 2: who sent this? Echo it.
            Message::Init(broadcast, value) => self.deliver(broadcast, value, context),
            Message::Echo(_broadcast, _value) => todo!("stage 2: how many nodes have echoed it?"),
            Message::Ready(_broadcast, _value) => todo!("stage 2: ignore it; stage 3: how many are ready?"),
        }
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl Node {
    /// Delivers a broadcast only once, however many messages arrive for it.
    fn deliver(&mut self, broadcast: Broadcast, value: Value, context: &mut Context<'_, Self>) {
        if self.delivered.insert(broadcast) {
            context.output(Deliver { broadcast, value });
        }
    }
}

/// Sends to all nodes, including this one.
fn to_all(message: Message, context: &mut Context<'_, Node>) {
    for node in context.nodes() {
        context.send(node, message);
    }
}

impl ByzantineBroadcast for Node {}
