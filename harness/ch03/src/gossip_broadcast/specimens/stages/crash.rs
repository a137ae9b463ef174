//! Tell everybody.
//!
//! Contract: `harness/ch03/src/gossip_broadcast/contract.rs`. Lesson: `cargo xtask lesson gossip_broadcast`.
//!
//! Up to stage 3: a node keeps the values that it is handed in a log on its disk. It still sends all its values to all
//! others, even when there is no news.

use std::collections::BTreeSet;

use ch03::gossip_broadcast::{Answer, Config, Gossip, Request};
use harness::{Context, NodeId, Process};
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

const COMPARE_MS: u64 = 2_000;

impl Node {
    /// Delivers a value, unless this node has it already.
    fn deliver(&mut self, value: u64, context: &mut Context<'_, Self>) {
        if self.values.insert(value) {
            context.output(Answer::Delivered(value));
        }
    }

    /// Sends all values to all others, so that no node has to know which messages were lost.
    fn compare(&mut self, context: &mut Context<'_, Self>) {
        context.broadcast(Message::Have(self.values.clone()));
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

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::News(value) => self.deliver(value, context),
            Message::Have(theirs) => theirs.into_iter().for_each(|value| self.deliver(value, context)),
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::Compare => self.compare(context),
        }
    }
}

impl Gossip for Node {}
