//! Where is all the money?
//!
//! Contract: `harness/ch02/src/snapshot/contract.rs`. Lesson: `cargo xtask lesson snapshot`.

use ch02::snapshot::{Account, Answer, Request, Snapshots};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need these too.
#[allow(unused_imports)]
use ch02::snapshot::{Report, SnapshotId, Transfer};
#[allow(unused_imports)]
use std::collections::{BTreeMap, BTreeSet};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // Stage 1: money. Stage 2: what else?
}

/// A node's state.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // Stage 1: a balance. From stage 2 on: what does a node have to know of a snapshot?
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Account;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: start with the balance in context.config()")
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let _ = context;
        match request {
            Request::Pay(_transfer) => todo!("stage 1: send the money"),
            Request::Snapshot(_snapshot) => todo!("stage 2: record, and let the others know"),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, &context);
        match message {}
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl Snapshots for Node {}
