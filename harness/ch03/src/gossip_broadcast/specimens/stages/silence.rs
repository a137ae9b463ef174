//! Tell everybody.
//!
//! Contract: `harness/ch03/src/gossip_broadcast/contract.rs`. Lesson: `cargo xtask lesson gossip_broadcast`.
//!
//! Up to stage 4: a node compares its values with one partner at a time. Each new value still has messages of its own.

use std::collections::BTreeSet;

use ch03::gossip_broadcast::{Answer, Config, Gossip, Request};
use harness::{Context, NodeId, Process};
use rand::RngExt;
use serde::{Deserialize, Serialize};

// You will probably need this in stage 5.
#[allow(unused_imports)]
use ch03::gossip_broadcast::Aim;

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// A value that a client has just handed to the sender.
    News(u64),
    /// All values of the sender. The receiver takes those that it lacks.
    Have(BTreeSet<u64>),
    /// The answer to `Have`: the values that its sender lacks.
    Missing(Vec<u64>),
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// It is time to repair what was lost (anti-entropy).
    Compare,
    // Stage 5: what is worth waiting for?
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    values: BTreeSet<u64>,
    // Stage 5: which values must still be sent to which nodes?
}

const COMPARE_MS: u64 = 250;

impl Node {
    /// Delivers a value, unless this node has it already.
    fn deliver(&mut self, value: u64, context: &mut Context<'_, Self>) {
        if self.values.insert(value) {
            context.output(Answer::Delivered(value));
        }
    }

    /// Sends all values to a random partner. The offset is never 0, so that is another node.
    fn compare(&self, context: &mut Context<'_, Self>) {
        let nodes = context.node_count();
        let offset = context.random().random_range(1..nodes);
        let partner = NodeId::new((context.me().index() + offset) % nodes);
        context.send(partner, Message::Have(self.values.clone()));
        context.set_timer(Timer::Compare, COMPARE_MS);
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
        // `flatten` skips torn records, which were never delivered. Good records may follow them.
        let values = context.disk().log("handed in").into_iter().flatten().collect();
        Node { values }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Broadcast(value) => {
                // No other node has the value yet, so it is synced before anybody hears of it.
                context.disk().append("handed in", &value);
                context.disk().sync();
                self.deliver(value, context);
                context.broadcast(Message::News(value));
            }
            Request::Read => context.output(Answer::Values(self.values.clone())),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::News(value) => self.deliver(value, context),
            Message::Have(theirs) => {
                let missing: Vec<u64> = self.values.difference(&theirs).copied().collect();
                if !missing.is_empty() {
                    context.send(from, Message::Missing(missing));
                }
                theirs.into_iter().for_each(|value| self.deliver(value, context));
            }
            // An answer is never answered. Otherwise two nodes could exchange messages forever.
            Message::Missing(values) => values.into_iter().for_each(|value| self.deliver(value, context)),
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::Compare => self.compare(context),
        }
    }
}

impl Gossip for Node {}
