//! Dead or slow?
//!
//! Contract: `harness/ch04/src/failure_detector/contract.rs`. Lesson: `cargo xtask lesson failure_detector`.

use std::collections::BTreeSet;
use std::convert::Infallible;

use ch04::failure_detector::FailureDetector;
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    // A heartbeat needs no field. Stage 4: what do you know about the others?
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // Stage 1: when do you send, and when do you check which nodes have been silent?
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // Stage 1: when did you last hear of each node? Stage 3: how long do you wait for each?
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Infallible;
    type Output = Infallible;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: set the first timer; stage 5: tell this boot from the earlier ones")
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (message, &context);
        todo!("stage 1: record when you heard of the sender")
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let _ = context;
        match timer {}
    }

    fn on_input(&mut self, input: Infallible, _context: &mut Context<'_, Self>) {
        match input {}
    }
}

impl FailureDetector for Node {
    fn suspects(&self) -> BTreeSet<NodeId> {
        todo!("stage 1: which nodes do you suspect to be dead?")
    }
}
