//! One word among liars.
//!
//! Contract: `harness/ch10/src/byzantine_broadcast/contract.rs`. Lesson: `cargo xtask lesson byzantine_broadcast`.
//!
//! Up to stage 2: a node echoes what the origin has told it, and delivers on a quorum of echoes. There is no third
//! round yet, so a liar can make only some of the correct nodes deliver.

use std::collections::{BTreeMap, BTreeSet};

use ch10::byzantine_broadcast::{Ask, Broadcast, ByzantineBroadcast, Config, Deliver, Message, Value};
use harness::{Context, NodeId, Process};

/// What a node remembers.
#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    /// The broadcasts for which this node has sent its one Echo.
    echoed: BTreeSet<Broadcast>,
    /// The nodes that have echoed each value of each broadcast. A vote counts once, however often it arrives.
    echoes: BTreeMap<(Broadcast, Value), BTreeSet<NodeId>>,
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

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Init(broadcast, value) => self.on_init(from, broadcast, value, context),
            Message::Echo(broadcast, value) => self.on_echo(from, broadcast, value, context),
            // Stage 3: how many are ready?
            Message::Ready(_broadcast, _value) => {}
        }
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl Node {
    fn on_init(&mut self, from: NodeId, broadcast: Broadcast, value: Value, context: &mut Context<'_, Self>) {
        // A message can claim any origin. Only the link says for certain who the sender is.
        if from == broadcast.origin && self.echoed.insert(broadcast) {
            to_all(Message::Echo(broadcast, value), context);
        }
    }

    fn on_echo(&mut self, from: NodeId, broadcast: Broadcast, value: Value, context: &mut Context<'_, Self>) {
        // Any two sets of this size share more than f nodes. One of those is correct, and echoes only one value.
        let quorum = (context.node_count() + context.config().faults) / 2 + 1;
        let voters = self.echoes.entry((broadcast, value)).or_default();
        voters.insert(from);
        if voters.len() >= quorum {
            self.deliver(broadcast, value, context);
        }
    }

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
