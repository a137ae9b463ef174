//! Did it know?
//!
//! Contract: `harness/ch02/src/vector_clock/contract.rs`. Lesson: `cargo xtask lesson vector_clock`.

use ch02::vector_clock::{Answer, Request, VectorClock};
// learner: begin
use ch02::vector_clock::{Event, Order, Vector};
// learner: end
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};
// learner: begin
// learner: |
// learner: | // You will probably need these too.
// learner: | #[allow(unused_imports)]
// learner: | use ch02::vector_clock::{Event, Order, Vector};
// learner: end

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    // learner: begin
    // learner: | // What does the receiver need?
    number: u32,
    vector: Vector,
    // learner: end
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // A count for every node?
    vector: Vector,
    // learner: end
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 1: the state of a node that has had no event")
        Node { vector: context.disk().read("vector").unwrap_or_default() }
        // learner: end
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match request {
        // learner: |     Request::Happen(_number) => todo!("stage 1: answer with the stamp of the event"),
        // learner: |     Request::Tell(_number, _to) => todo!("stage 1: send a message, answer with its stamp"),
        // learner: |     Request::Compare(_one, _other) => todo!("stage 2: answer with their order"),
        // learner: |     Request::Merge(_one, _other) => todo!("stage 2: answer with their least upper bound"),
        // learner: | }
        match request {
            Request::Happen(number) => self.tick(&Vector::default(), Event::Local(number), context),
            Request::Tell(number, to) => {
                self.tick(&Vector::default(), Event::Sent(number), context);
                context.send(to, Message { number, vector: self.vector.clone() });
            }
            Request::Compare(one, other) => context.output(Answer::Compared(compare(&one, &other))),
            Request::Merge(one, other) => context.output(Answer::Merged(merge(one, &other))),
        }
        // learner: end
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (message, &context);
        // learner: | todo!("stage 1: answer with the stamp of the receipt")
        self.tick(&message.vector, Event::Received(message.number), context);
        // learner: end
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

// learner: begin
impl Node {
    /// An event happens at this node, after all events that `seen` includes.
    fn tick(&mut self, seen: &Vector, event: Event, context: &mut Context<'_, Self>) {
        self.vector = merge(std::mem::take(&mut self.vector), seen);
        *self.vector.0.entry(context.me()).or_insert(0) += 1;
        // Once somebody has seen this vector, a crash must not undo any of it.
        context.disk().write("vector", &self.vector);
        context.disk().sync();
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
// learner: end

impl VectorClock for Node {}
