//! About when was it?
//!
//! Contract: `harness/ch02/src/hybrid_clock/contract.rs`. Lesson: `cargo xtask lesson hybrid_clock`.

use ch02::hybrid_clock::{Answer, Config, HybridClock, Request};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need these too.
#[allow(unused_imports)]
use ch02::hybrid_clock::{Event, Stamp};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    // What does the receiver need?
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // From stage 2 on: the last stamp?
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: the state of a node that has had no event")
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let _ = context;
        match request {
            Request::Happen(_number) => todo!("stage 1: answer with the stamp of the event"),
            Request::Tell(_number, _to) => todo!("stage 1: send a message, answer with its stamp"),
            Request::Sort(_stamps) => todo!("stage 1: answer with the sorted stamps"),
        }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (message, &context);
        todo!("stage 1: answer with the stamp of the receipt")
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl HybridClock for Node {}
