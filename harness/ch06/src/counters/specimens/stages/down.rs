//! Counting apart.
//!
//! Contract: `harness/ch06/src/counters/contract.rs`. Lesson: `cargo xtask lesson counters`.
//!
//! Up to stage 2: `Growing` is a G-counter, and `Both` makes a PN-counter from two of them.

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
    // Stage 4: everything you know, or only what is new?
}

/// What a node remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // Stage 3: one of the counters above?
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // Stage 4: when do you tell the others?
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 3: start with nothing; stage 5: restart from the disk")
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let _ = context;
        match request {
            Request::Up { .. } | Request::Down { .. } => todo!("stage 3: count, and answer that it is done"),
            Request::Read { .. } => todo!("stage 3: answer with the count"),
        }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (message, &context);
        todo!("stage 4: learn what the other node knows")
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let _ = context;
        match timer {}
    }
}

impl Counters for Node {}
