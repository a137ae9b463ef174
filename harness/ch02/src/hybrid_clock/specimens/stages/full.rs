//! About when was it?
//!
//! Contract: `harness/ch02/src/hybrid_clock/contract.rs`. Lesson: `cargo xtask lesson hybrid_clock`.
//!
//! Up to stage 3: stamps never go back, and a full count adds a millisecond to the time. Every message is accepted.

use ch02::hybrid_clock::{Answer, Config, HybridClock, Request};
use ch02::hybrid_clock::{Event, Stamp};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    /// The number from the request, which names the message in the answers.
    number: u32,
    /// The stamp of the send event.
    stamp: Stamp,
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    /// The stamp of this node's latest event, if it has had one.
    last: Option<Stamp>,
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        Node { last: None }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request {
            Request::Happen(number) => drop(self.tick(None, Event::Local(number), context)),
            Request::Tell(number, to) => {
                let stamp = self.tick(None, Event::Sent(number), context);
                context.send(to, Message { number, stamp });
            }
            Request::Sort(mut stamps) => {
                stamps.sort_by_key(|stamp| (stamp.wall_ms, stamp.count));
                context.output(Answer::Sorted(stamps));
            }
        }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        self.tick(Some(message.stamp), Event::Received(message.number), context);
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl Node {
    /// An event happens at this node. It comes after all earlier events here, and after the stamp of a message, if any.
    fn tick(&mut self, seen: Option<Stamp>, event: Event, context: &mut Context<'_, Self>) -> Stamp {
        let stamp = next(context.clock_ms(), &[self.last, seen]);
        self.last = Some(stamp);
        context.output(Answer::Stamped(event, stamp));
        stamp
    }
}

/// The least stamp that is not below the clock, and is above all stamps in `before`.
fn next(clock_ms: u64, before: &[Option<Stamp>]) -> Stamp {
    let before = || before.iter().flatten();
    let wall_ms = before().map(|stamp| stamp.wall_ms).fold(clock_ms, u64::max);
    // Each millisecond has its own count, so only the stamps with this time matter.
    match before().filter(|stamp| stamp.wall_ms == wall_ms).map(|stamp| stamp.count).max() {
        None => Stamp { wall_ms, count: 0 },
        // If the count wrapped round within this millisecond, the new stamp would be smaller than the last.
        Some(u8::MAX) => Stamp { wall_ms: wall_ms + 1, count: 0 },
        Some(count) => Stamp { wall_ms, count: count + 1 },
    }
}

impl HybridClock for Node {}
