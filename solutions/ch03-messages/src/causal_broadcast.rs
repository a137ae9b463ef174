//! No answer before its question.
//!
//! Contract: `harness/ch03/src/causal_broadcast/contract.rs`. Lesson: `cargo xtask lesson causal_broadcast`.

// learner: begin
use std::collections::BTreeMap;

// learner: end
use ch03::causal_broadcast::{Broadcast, CausalBroadcast, Delivered};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Packet {
    // learner: begin
    // learner: | // Stage 1: how does a receiver tell a copy from a new message?
    // learner: | // Stage 3: how does it know that a cause is missing?
    // learner: | // Stage 4: how does a sender know that it may stop?
    /// Messages that the receiver may lack, of any origin.
    Messages(Vec<Message>),
    /// The acknowledgement: how many messages of each origin the sender has delivered.
    Have(Vec<u64>),
    // learner: end
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // learner: begin
    // learner: | // Stage 4: what has to happen if no packet comes?
    /// Send each node what it has not acknowledged.
    Resend,
    // learner: end
}

/// A node's state.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // Stage 1: what was delivered here?
    // learner: | // Stage 2: what has to wait?
    // learner: | // Stages 4 and 5: what may other nodes still need?
    /// How many messages of each origin this node has delivered: a vector clock in which only broadcasts count.
    delivered: Vec<u64>,
    /// The hold-back queue: messages that have arrived before a cause, by origin and number.
    waiting: BTreeMap<(NodeId, u64), Message>,
    /// Delivered messages that another node may still lack. The timer runs exactly while there are any.
    unstable: Vec<Message>,
    /// For each node, the highest counts that it has acknowledged.
    acknowledged: Vec<Vec<u64>>,
    // learner: end
}

// learner: begin
/// Four retries and four acknowledgements a second fit the budget.
const RESEND_MS: u64 = 250;

/// A broadcast message with its stamp.
#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub struct Message {
    origin: NodeId,
    value: u64,
    /// How many messages of each node the origin had delivered, this one included.
    stamp: Vec<u64>,
}

impl Message {
    /// The message's number among those of its origin, from 1.
    fn number(&self) -> u64 {
        self.stamp[self.origin.index()]
    }

    /// Whether a node with these counts has delivered the message.
    fn is_among(&self, counts: &[u64]) -> bool {
        self.number() <= counts[self.origin.index()]
    }
}

impl Node {
    /// The delivery condition of Birman, Schiper and Stephenson (1991): the message is the very next of its origin, and
    /// this node has delivered all else that the origin had.
    fn is_ready(&self, message: &Message) -> bool {
        let origin = message.origin.index();
        let is_next = message.number() == self.delivered[origin] + 1;
        let mut others = (0..self.delivered.len()).filter(|node| *node != origin);
        is_next && others.all(|node| message.stamp[node] <= self.delivered[node])
    }

    fn deliver(&mut self, message: Message, context: &mut Context<'_, Self>) {
        self.delivered[message.origin.index()] = message.number();
        context.output(Delivered { origin: message.origin, value: message.value });
        // Setting a running timer would put it off, and steady traffic would put it off forever.
        if self.unstable.is_empty() {
            context.set_timer(Timer::Resend, RESEND_MS);
        }
        // The origin may crash, so every node that delivers a message is responsible for it.
        self.unstable.push(message);
    }

    fn receive(&mut self, messages: Vec<Message>, context: &mut Context<'_, Self>) {
        for message in messages {
            if !message.is_among(&self.delivered) {
                self.waiting.insert((message.origin, message.number()), message);
            }
        }
        // Each delivery may make another message ready.
        while let Some(message) = self.take_ready() {
            self.deliver(message, context);
        }
    }

    fn take_ready(&mut self) -> Option<Message> {
        let key = *self.waiting.iter().find(|(_, message)| self.is_ready(message))?.0;
        self.waiting.remove(&key)
    }

    /// Forgets the messages that all nodes have, and sends the others to the nodes that may lack them.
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

// learner: end
impl Process for Node {
    type Message = Packet;
    type Timer = Timer;
    type Config = ();
    type Input = Broadcast;
    type Output = Delivered;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 1: a node that has delivered nothing; it boots only once")
        let zeros = vec![0; context.node_count()];
        let acknowledged = vec![zeros.clone(); context.node_count()];
        Node { delivered: zeros, waiting: BTreeMap::new(), unstable: Vec::new(), acknowledged }
        // learner: end
    }

    fn on_input(&mut self, Broadcast(value): Broadcast, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (Delivered { origin: context.me(), value }, &context);
        // learner: | todo!("stage 1: deliver it here, and send it to the others")
        let mut stamp = self.delivered.clone();
        stamp[context.me().index()] += 1;
        let message = Message { origin: context.me(), value, stamp };
        self.deliver(message.clone(), context);
        context.broadcast(Packet::Messages(vec![message]));
        // learner: end
    }

    fn on_message(&mut self, from: NodeId, packet: Packet, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (from, &context);
        // learner: | match packet {}
        match packet {
            Packet::Messages(messages) => {
                self.receive(messages, context);
                // Answer duplicates too: the first acknowledgement may have been lost.
                context.send(from, Packet::Have(self.delivered.clone()));
            }
            Packet::Have(counts) => {
                for (known, count) in self.acknowledged[from.index()].iter_mut().zip(counts) {
                    *known = count.max(*known);
                }
            }
        }
        // learner: end
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match timer {}
        match timer {
            Timer::Resend => self.resend(context),
        }
        // learner: end
    }
}

impl CausalBroadcast for Node {}
