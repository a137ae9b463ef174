//! Raft: a log in common.
//!
//! Contract: `harness/ch07/src/raft/contract.rs`. Lesson: `cargo xtask lesson raft`.

use ch07::raft::{Command, Config, Entry, Index, Output, Raft, Role, Term};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need this too.
#[allow(unused_imports)]
use rand::RngExt as _;

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // What does a candidate ask? What does a leader send? How are they answered?
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // What does a follower wait for? And a leader?
}

/// A node's in-memory state. What must survive a crash is on the disk as well.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // Stage 1 needs a role, a term, a vote, and who voted for it. Stage 2 adds the log and the commit index.
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Command;
    type Output = Output;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: begin as a follower, and wait for a leader, but not forever; stage 4: read the disk")
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, message, &context);
        todo!("stage 1: first of all, what does the message's term say about yours?")
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let _ = (timer, &context);
        todo!("stage 1: what did you wait for that did not come?")
    }

    fn on_input(&mut self, command: Command, context: &mut Context<'_, Self>) {
        let _ = (command, &context);
        todo!("stage 2: who may append it?")
    }
}

impl Raft for Node {
    fn role(&self) -> Role {
        todo!("stage 1")
    }

    fn term(&self) -> Term {
        todo!("stage 1")
    }

    fn vote(&self) -> Option<NodeId> {
        todo!("stage 1")
    }

    fn entry(&self, index: Index) -> Option<Entry> {
        let _ = index;
        todo!("stage 2: index 1 is the first")
    }
}
