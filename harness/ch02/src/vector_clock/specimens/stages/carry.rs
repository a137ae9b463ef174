//! Did it know?
//!
//! Contract: `harness/ch02/src/vector_clock/contract.rs`. Lesson: `cargo xtask lesson vector_clock`.
//!
//! Up to stage 3: a message carries its sender's vector, which the receiver merges into its own. The vector is only
//! in memory.

use ch02::vector_clock::{Answer, Request, VectorClock};
use ch02::vector_clock::{Event, Order, Vector};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    /// The number from the request, which names the message in the answers.
    number: u32,
    /// The stamp of the send event.
    vector: Vector,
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
            Request::Happen(number) => self.tick(&Vector::default(), Event::Local(number), context),
            Request::Tell(number, to) => {
                // Tick first, so that the message carries the stamp of the send event.
                self.tick(&Vector::default(), Event::Sent(number), context);
                context.send(to, Message { number, vector: self.vector.clone() });
            }
            Request::Compare(one, other) => context.output(Answer::Compared(compare(&one, &other))),
            Request::Merge(one, other) => context.output(Answer::Merged(merge(one, &other))),
        }
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        self.tick(&message.vector, Event::Received(message.number), context);
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

impl Node {
    /// An event happens at this node, after all events that `seen` includes.
    fn tick(&mut self, seen: &Vector, event: Event, context: &mut Context<'_, Self>) {
        self.vector = merge(std::mem::take(&mut self.vector), seen);
        // Raise only this node's entry. Raising another would claim an event that never happened.
        *self.vector.0.entry(context.me()).or_insert(0) += 1;
        context.output(Answer::Stamped(event, self.vector.clone()));
    }
}

/// The greater of each pair of entries.
fn merge(mut one: Vector, other: &Vector) -> Vector {
    for (node, count) in &other.0 {
        let entry = one.0.entry(*node).or_insert(0);
        *entry = (*entry).max(*count);
    }
    one
}

/// Looks in both directions, because an entry that only one vector has may decide the order.
fn compare(one: &Vector, other: &Vector) -> Order {
    match (is_greater_somewhere(one, other), is_greater_somewhere(other, one)) {
        (false, false) => Order::Equal,
        (false, true) => Order::Before,
        (true, false) => Order::After,
        (true, true) => Order::Concurrent,
    }
}

/// A missing entry is a zero, so only the entries of `one` can be greater.
fn is_greater_somewhere(one: &Vector, other: &Vector) -> bool {
    one.0.iter().any(|(node, count)| *count > other.0.get(node).copied().unwrap_or(0))
}

impl VectorClock for Node {}
