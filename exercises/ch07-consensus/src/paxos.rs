//! One decision.
//!
//! Contract: `harness/ch07/src/paxos/contract.rs`. Lesson: `cargo xtask lesson paxos`.

use ch07::paxos::{Decided, Paxos, Propose};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need these too.
#[allow(unused_imports)]
use ch07::paxos::Value;
#[allow(unused_imports)]
use rand::RngExt as _;

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // Stage 1 needs a request and its answer. Stage 2 needs another pair.
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // Stage 3: when is it time to try again?
}

/// What a node remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // What does an acceptor have to know? A proposer? A learner?
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Propose;
    type Output = Decided;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: start with nothing; stage 4: restart from the disk")
    }

    fn on_input(&mut self, Propose(value): Propose, context: &mut Context<'_, Self>) {
        let _ = (value, &context);
        todo!("stage 1: ask all nodes to accept the value")
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, &context);
        match message {}
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let _ = context;
        match timer {}
    }
}

impl Paxos for Node {}
