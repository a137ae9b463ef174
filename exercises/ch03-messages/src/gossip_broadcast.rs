//! Tell everybody.
//!
//! Contract: `harness/ch03/src/gossip_broadcast/contract.rs`. Lesson: `cargo xtask lesson gossip_broadcast`.

use ch03::gossip_broadcast::{Answer, Config, Gossip, Request};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need this in stage 5.
#[allow(unused_imports)]
use ch03::gossip_broadcast::Aim;

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // Stage 1: which message announces a new value?
    // Stage 2: which one makes up for a value that got lost?
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // Stage 2: what happens again and again? Stage 5: what is worth waiting for?
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // Stage 1: which values are here?
    // Stage 5: which must still be sent to which nodes?
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        // Stage 2: start the repair. Stage 3: what is on the disk?
        todo!("stage 1: a node without values")
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let _ = context;
        match request {
            Request::Broadcast(_value) => todo!("stage 1: deliver it, and get it to every other node"),
            Request::Read => todo!("stage 1: answer with all values of this node"),
        }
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

impl Gossip for Node {}
