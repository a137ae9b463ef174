//! Did it know?
//!
//! Contract: `harness/ch02/src/vector_clock/contract.rs`. Lesson: `cargo xtask lesson vector_clock`.
//!
//! Up to stage 1: each node counts its own events, in its own entry. A message does not carry the vector.

use ch02::vector_clock::{Answer, Request, VectorClock};
use ch02::vector_clock::{Event, Vector};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need this too.
#[allow(unused_imports)]
use ch02::vector_clock::Order;

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    /// The number from the request, which names the message in the answers.
    number: u32,
    // Stage 3: what else does the receiver need?
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    /// The stamp of this node's latest event.
    vector: Vector,
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        Node { vector: Vector::default() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Happen(number) => self.tick(Event::Local(number), context),
            Request::Tell(number, to) => {
                self.tick(Event::Sent(number), context);
                context.send(to, Message { number });
            }
            Request::Compare(_one, _other) => todo!("stage 2: answer with their order"),
            Request::Merge(_one, _other) => todo!("stage 2: answer with their least upper bound"),
        }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        self.tick(Event::Received(message.number), context);
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl Node {
    /// An event happens at this node.
    fn tick(&mut self, event: Event, context: &mut Context<'_, Self>) {
        // Raise only this node's entry. Raising another would claim an event that never happened.
        *self.vector.0.entry(context.me()).or_insert(0) += 1;
        context.output(Answer::Stamped(event, self.vector.clone()));
    }
}

impl VectorClock for Node {}
