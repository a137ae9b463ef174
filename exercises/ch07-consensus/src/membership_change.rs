//! Members that come and go: Raft that keeps its configuration in its log.
//!
//! Contract: `harness/ch07/src/membership_change/contract.rs`. Lesson: `cargo xtask lesson membership_change`.

use ch07::membership_change::{Config, Entry, Index, Members, MembershipChange, Output, Request, Role, Term};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need these too.
#[allow(unused_imports)]
use ch07::membership_change::{Command, Content};
#[allow(unused_imports)]
use rand::RngExt as _;

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // Stage 1: as in `raft`. Stage 3: does a node that is not a member yet need messages of its own?
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // Stage 1: as in `raft`.
}

/// A node's in-memory state. What must survive a crash is on the disk as well.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // Stage 1: as in `raft`. Stage 2: the log says who the members are, so is there anything to remember?
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Request;
    type Output = Output;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: boot as in `raft`")
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, message, &context);
        todo!("stage 1: handle messages as in `raft`, and count only members")
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let _ = (timer, &context);
        todo!("stage 1: handle timers as in `raft`; only a member starts an election")
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let _ = context;
        match request {
            Request::Command(_command) => todo!("stage 1: handle a command as in `raft`"),
            Request::Add(_node) | Request::Remove(_node) => todo!("stage 2: append a configuration, if you may"),
        }
    }
}

impl MembershipChange for Node {
    fn role(&self) -> Role {
        todo!("stage 1: return the role")
    }

    fn term(&self) -> Term {
        todo!("stage 1: return the term")
    }

    fn vote(&self) -> Option<NodeId> {
        todo!("stage 1: return the vote")
    }

    fn entry(&self, index: Index) -> Option<Entry> {
        let _ = index;
        todo!("stage 1: return the entry; index 1 is the first")
    }

    fn members(&self) -> Members {
        todo!("stage 1: return the members of the config; stage 2: those of the log")
    }
}
