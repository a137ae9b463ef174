//! Whose turn is it?
//!
//! Contract: `harness/ch02/src/mutual_exclusion/contract.rs`. Lesson: `cargo xtask lesson mutual_exclusion`.

use ch02::mutual_exclusion::{Answer, MutualExclusion, Request};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need these too.
#[allow(unused_imports)]
use std::collections::{BTreeMap, BTreeSet};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // Stage 1: a greeting. Stage 2: how does a node ask, and how does it permit?
}

/// A node's state.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // From stage 2 on: what does this node want, and who is waiting for it?
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        todo!("stage 1: the state of a node that has just started")
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let _ = context;
        match request {
            Request::Enter => todo!("stage 2: get the lock, and then output `Answer::Entered`"),
            Request::Leave => todo!("stage 2: let the next node in"),
            Request::Greet(_number, _to) => todo!("stage 1: send the greeting"),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, message, &context);
        todo!("stage 1: output the greeting that has arrived")
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl MutualExclusion for Node {}
