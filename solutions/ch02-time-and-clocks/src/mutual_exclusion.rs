//! Whose turn is it?
//!
//! Contract: `harness/ch02/src/mutual_exclusion/contract.rs`. Lesson: `cargo xtask lesson mutual_exclusion`.

// learner: begin
use std::collections::{BTreeMap, BTreeSet};

// learner: end
use ch02::mutual_exclusion::{Answer, MutualExclusion, Request};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};
// learner: begin
// learner: |
// learner: | // You will probably need these too.
// learner: | #[allow(unused_imports)]
// learner: | use std::collections::{BTreeMap, BTreeSet};
// learner: end

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // learner: begin
    // learner: | // Stage 1: a greeting. Stage 2: how does a node ask, and how does it permit?
    /// The sender wants the lock. The time also identifies the request among those of the sender.
    Request { time: u64 },
    /// The sender permits the receiver's request with this time.
    Reply { time: u64 },
    /// A greeting, with the highest time that the sender has seen.
    Greeting { number: u64, time: u64 },
    // learner: end
}

// learner: begin
/// What a node is doing about the lock.
#[derive(Clone, Debug, Hash)]
enum State {
    /// The node does not want the lock.
    Idle,
    /// The node has made a request at time `asked`, and the `missing` nodes have not replied yet.
    Waiting { asked: u64, missing: BTreeSet<NodeId> },
    /// The node has the lock.
    Inside,
}

// learner: end
/// A node's state.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // From stage 2 on: what does this node want, and who is waiting for it?
    /// A Lamport clock that ticks only for requests: the highest time of any request that this node has heard of.
    clock: u64,
    state: State,
    /// The time of each request that gets its reply when this node leaves.
    deferred: BTreeMap<NodeId, u64>,
    // learner: end
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | todo!("stage 1: the state of a node that has just started")
        Node { clock: 0, state: State::Idle, deferred: BTreeMap::new() }
        // learner: end
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match request {
        // learner: |     Request::Enter => todo!("stage 2: get the lock, and then output `Answer::Entered`"),
        // learner: |     Request::Leave => todo!("stage 2: let the next node in"),
        // learner: |     Request::Greet(_number, _to) => todo!("stage 1: send the greeting"),
        // learner: | }
        match request {
            Request::Enter => {
                self.clock += 1;
                self.state = State::Waiting { asked: self.clock, missing: context.peers().collect() };
                context.broadcast(Message::Request { time: self.clock });
                // A node without peers needs no reply.
                self.enter_if_permitted(context);
            }
            Request::Leave => {
                self.state = State::Idle;
                for (node, time) in std::mem::take(&mut self.deferred) {
                    context.send(node, Message::Reply { time });
                }
            }
            Request::Greet(number, to) => context.send(to, Message::Greeting { number, time: self.clock }),
        }
        // learner: end
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (from, message, &context);
        // learner: | todo!("stage 1: output the greeting that has arrived")
        match message {
            Message::Request { time } => self.on_request(from, time, context),
            Message::Reply { time } => self.on_reply(from, time, context),
            Message::Greeting { number, time } => {
                self.clock = self.clock.max(time);
                context.output(Answer::Greeted(number));
            }
        }
        // learner: end
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

// learner: begin
impl Node {
    /// Replies now, or when this node leaves if it goes first (Ricart & Agrawala 1981).
    fn on_request(&mut self, from: NodeId, time: u64, context: &mut Context<'_, Self>) {
        // A reply is a promise: every later request of this node has a greater time.
        self.clock = self.clock.max(time);
        let goes_first = match self.state {
            State::Idle => false,
            State::Waiting { asked, .. } => (asked, context.me()) < (time, from),
            State::Inside => true,
        };
        if goes_first {
            // A late copy of an old request must not replace the current one.
            let latest = self.deferred.entry(from).or_insert(time);
            *latest = time.max(*latest);
        } else {
            context.send(from, Message::Reply { time });
        }
    }

    /// Counts a reply once, and only for the request that it names.
    fn on_reply(&mut self, from: NodeId, time: u64, context: &mut Context<'_, Self>) {
        if let State::Waiting { asked, missing } = &mut self.state
            && *asked == time
        {
            missing.remove(&from);
            self.enter_if_permitted(context);
        }
    }

    /// Enters if every other node has replied.
    fn enter_if_permitted(&mut self, context: &mut Context<'_, Self>) {
        if matches!(&self.state, State::Waiting { missing, .. } if missing.is_empty()) {
            self.state = State::Inside;
            context.output(Answer::Entered);
        }
    }
}
// learner: end

impl MutualExclusion for Node {}
