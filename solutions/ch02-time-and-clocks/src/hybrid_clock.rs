//! About when was it?
//!
//! Contract: `harness/ch02/src/hybrid_clock/contract.rs`. Lesson: `cargo xtask lesson hybrid_clock`.

use ch02::hybrid_clock::{Answer, Config, HybridClock, Request};
// learner: begin
use ch02::hybrid_clock::{Event, Stamp};
// learner: end
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};
// learner: begin
// learner: |
// learner: | // You will probably need these too.
// learner: | #[allow(unused_imports)]
// learner: | use ch02::hybrid_clock::{Event, Stamp};
// learner: end

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    // learner: begin
    // learner: | // What does the receiver need?
    number: u32,
    stamp: Stamp,
    // learner: end
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // From stage 2 on: the last stamp?
    last: Option<Stamp>,
    // learner: end
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 1: the state of a node that has had no event")
        Node { last: context.disk().read("last") }
        // learner: end
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match request {
        // learner: |     Request::Happen(_number) => todo!("stage 1: answer with the stamp of the event"),
        // learner: |     Request::Tell(_number, _to) => todo!("stage 1: send a message, answer with its stamp"),
        // learner: |     Request::Sort(_stamps) => todo!("stage 1: answer with the sorted stamps"),
        // learner: | }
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
        // learner: end
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (message, &context);
        // learner: | todo!("stage 1: answer with the stamp of the receipt")
        if message.stamp.wall_ms > context.clock_ms() + context.config().max_ahead_ms {
            return context.output(Answer::Refused(message.number));
        }
        self.tick(Some(message.stamp), Event::Received(message.number), context);
        // learner: end
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

// learner: begin
impl Node {
    /// An event happens at this node. It comes after all earlier events here, and after the stamp of a message, if any.
    fn tick(&mut self, seen: Option<Stamp>, event: Event, context: &mut Context<'_, Self>) -> Stamp {
        let stamp = next(context.clock_ms(), &[self.last, seen]);
        self.last = Some(stamp);
        // Once somebody has seen this stamp, the node must not give it again after a crash.
        context.disk().write("last", &stamp);
        context.disk().sync();
        context.output(Answer::Stamped(event, stamp));
        stamp
    }
}

/// The least stamp that is not below the clock, and is above all stamps in `before`.
fn next(clock_ms: u64, before: &[Option<Stamp>]) -> Stamp {
    let before = || before.iter().flatten();
    let wall_ms = before().map(|stamp| stamp.wall_ms).fold(clock_ms, u64::max);
    match before().filter(|stamp| stamp.wall_ms == wall_ms).map(|stamp| stamp.count).max() {
        None => Stamp { wall_ms, count: 0 },
        Some(u8::MAX) => Stamp { wall_ms: wall_ms + 1, count: 0 },
        Some(count) => Stamp { wall_ms, count: count + 1 },
    }
}
// learner: end

impl HybridClock for Node {}
