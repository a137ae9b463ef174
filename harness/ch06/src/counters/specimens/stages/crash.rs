//! Counting apart.
//!
//! Contract: `harness/ch06/src/counters/contract.rs`. Lesson: `cargo xtask lesson counters`.
//!
//! Up to stage 5: nodes send each other their whole counters. A change is synced to the disk before it is answered.

use std::collections::BTreeMap;

use ch06::counters::{Answer, Counters, GrowOnly, Request, UpAndDown};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// A counter that only grows.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Growing {
    /// How much each replica has counted. Only that replica raises its entry, so the greater of two copies is the newer
    /// one.
    by_replica: BTreeMap<NodeId, u64>,
}

impl GrowOnly for Growing {
    fn up(&mut self, replica: NodeId, by: u64) {
        *self.by_replica.entry(replica).or_insert(0) += by;
    }

    fn value(&self) -> u64 {
        self.by_replica.values().sum()
    }

    fn join(&mut self, other: &Self) {
        for (replica, theirs) in &other.by_replica {
            let mine = self.by_replica.entry(*replica).or_insert(0);
            *mine = (*mine).max(*theirs);
        }
    }
}

/// A counter that goes up and down.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Both {
    ups: Growing,
    /// Counting down makes this grow. If it lowered an entry of `ups`, the next join would undo that.
    downs: Growing,
}

impl UpAndDown for Both {
    fn up(&mut self, replica: NodeId, by: u64) {
        self.ups.up(replica, by);
    }

    fn down(&mut self, replica: NodeId, by: u64) {
        self.downs.up(replica, by);
    }

    fn value(&self) -> i64 {
        // Convert before subtracting, because the difference may be negative.
        self.ups.value() as i64 - self.downs.value() as i64
    }

    fn join(&mut self, other: &Self) {
        self.ups.join(&other.ups);
        self.downs.join(&other.downs);
    }
}

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    /// The sender's whole counter. If a message is lost, the next one includes its contents.
    counter: Both,
}

/// What a node remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    counter: Both,
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// It is time to send the counter to the others.
    Tell,
}

// Stage 6: how many messages a second is that, and how many may an idle node send?
/// How often a node sends its whole state to the others.
const TELL_MS: u64 = 40;

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer(Timer::Tell, TELL_MS);
        Node { counter: context.disk().read("counter").unwrap_or_default() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let me = context.me();
        let number = match request {
            Request::Up { number, by } => {
                self.counter.up(me, by);
                number
            }
            Request::Down { number, by } => {
                self.counter.down(me, by);
                number
            }
            Request::Read { number } => {
                return context.output(Answer::Value { number, value: self.counter.value() });
            }
        };
        // A change that is done must survive a crash, so it is synced before anybody hears of it.
        context.disk().write("counter", &self.counter);
        context.disk().sync();
        context.output(Answer::Done { number });
    }

    fn on_message(&mut self, _from: NodeId, message: Message, _context: &mut Context<'_, Self>) {
        // The entries of other nodes need not be on the disk: they will be sent again.
        self.counter.join(&message.counter);
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let Timer::Tell = timer;
        context.broadcast(Message { counter: self.counter.clone() });
        context.set_timer(Timer::Tell, TELL_MS);
    }
}

impl Counters for Node {}
