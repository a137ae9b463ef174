//! Which came first?
//!
//! Contract: `harness/ch02/src/lamport_clock/contract.rs`. Lesson: `cargo xtask lesson lamport_clock`.
//!
//! Up to stage 3: causes get smaller times than their effects, and all nodes sort stamps in the same order.
//! The count is only in memory.

use ch02::lamport_clock::{Answer, LamportClock, Request};
use ch02::lamport_clock::{Event, Stamp};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    /// The number from the request, which names the message in the answers.
    number: u32,
    /// The time of the send event.
    time: u64,
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    /// The time of this node's latest event.
    time: u64,
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        Node { time: 0 }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Happen(number) => self.tick(0, Event::Local(number), context),
            Request::Tell(number, to) => {
                // Tick first, so that the message carries the time of the send event.
                self.tick(0, Event::Sent(number), context);
                context.send(to, Message { number, time: self.time });
            }
            Request::Sort(mut stamps) => {
                // Two nodes may give the same time. Their ids break the tie in the same way at every node.
                stamps.sort_by_key(|stamp| (stamp.time, stamp.node));
                context.output(Answer::Sorted(stamps));
            }
        }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        self.tick(message.time, Event::Received(message.number), context);
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl Node {
    /// An event happens. It comes after all earlier events of this node, and after `seen`, the time in a message.
    fn tick(&mut self, seen: u64, event: Event, context: &mut Context<'_, Self>) {
        // Add one after taking the maximum. Otherwise a receipt could get the same time as its send event.
        self.time = self.time.max(seen) + 1;
        context.output(Answer::Stamped(event, Stamp { time: self.time, node: context.me() }));
    }
}

impl LamportClock for Node {}
