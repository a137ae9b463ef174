//! A store that always takes a write.
//!
//! Contract: `harness/ch05/src/dynamo_quorum/contract.rs`. Lesson: `cargo xtask lesson dynamo_quorum`.

use ch05::dynamo_quorum::{Answer, Config, DynamoQuorum, Request};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need these too.
#[allow(unused_imports)]
use ch05::dynamo_quorum::{CausalContext, Key, Operation, Outcome, RequestId, Value};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // Stage 1: what does a node ask the homes, and what do they answer?
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // Stage 3: what if the homes don't answer? Stage 4: how do they catch up later?
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // Its copy of each key, and what does it know of each open request?
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: start with empty copies; stage 5: restart from the disk")
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let _ = (request, &context);
        todo!("stage 1: ask the homes of the key; the answer comes later")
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

impl DynamoQuorum for Node {}
