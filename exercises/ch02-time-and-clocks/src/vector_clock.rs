//! Did it know?
//!
//! Contract: `harness/ch02/src/vector_clock/contract.rs`. Lesson: `cargo xtask lesson vector_clock`.

use ch02::vector_clock::{Answer, Request, VectorClock};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need these too.
#[allow(unused_imports)]
use ch02::vector_clock::{Event, Order, Vector};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    // What does the receiver need?
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // A count for every node?
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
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
            Request::Compare(_one, _other) => todo!("stage 2: answer with their order"),
            Request::Merge(_one, _other) => todo!("stage 2: answer with their least upper bound"),
        }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (message, &context);
        todo!("stage 1: answer with the stamp of the receipt")
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl VectorClock for Node {}
