//! Who is in the group?
//!
//! Contract: `harness/ch04/src/swim_membership/contract.rs`. Lesson: `cargo xtask lesson swim_membership`.

use std::collections::BTreeSet;

use ch04::swim_membership::{Contact, Leave, Left, Membership};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need these too.
#[allow(unused_imports)]
use rand::{RngExt as _, seq::SliceRandom as _};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // Stage 1: a question and its answer. Which news travels with them?
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // Stage 1: when do you ping? Stage 4: when do you give up on a node?
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // Stage 1: which nodes have you heard of? From stage 2 on: what have you heard of each?
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Contact;
    type Input = Leave;
    type Output = Left;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let Contact(_contact) = *context.config();
        todo!("stage 1: begin to ping your contact")
    }

    fn on_input(&mut self, _: Leave, context: &mut Context<'_, Self>) {
        let _ = context;
        todo!("stage 5: say goodbye, and then output `Left`")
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

impl Membership for Node {
    fn members(&self) -> BTreeSet<NodeId> {
        todo!("stage 1: the nodes that you list, this one included")
    }
}
