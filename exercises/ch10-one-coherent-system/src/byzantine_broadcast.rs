//! One word among liars.
//!
//! Contract: `harness/ch10/src/byzantine_broadcast/contract.rs`. Lesson: `cargo xtask lesson byzantine_broadcast`.

use ch10::byzantine_broadcast::{Ask, ByzantineBroadcast, Config, Deliver, Message};
use harness::{Context, NodeId, Process};

// You will probably need these too.
#[allow(unused_imports)]
use ch10::byzantine_broadcast::{Broadcast, Value};

/// What a node remembers.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // What do you need to know about each broadcast?
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Ask;
    type Output = Deliver;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: begin with nothing heard")
    }

    fn on_input(&mut self, ask: Ask, context: &mut Context<'_, Self>) {
        let _ = (ask, &context);
        todo!("stage 1: tell all nodes, yourself included")
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, &context);
        match message {
            Message::Init(_broadcast, _value) => todo!("stage 1: deliver; stage 2: who sent this? Echo it"),
            Message::Echo(_broadcast, _value) => todo!("stage 2: how many nodes have echoed it?"),
            Message::Ready(_broadcast, _value) => todo!("stage 2: ignore it; stage 3: how many are ready?"),
        }
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl ByzantineBroadcast for Node {}
