//! Stage 2: a node enters when all others have replied. A reply does not say which request it is for.

use std::collections::BTreeSet;

use ch02::mutual_exclusion::{Answer, MutualExclusion, Request};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// The sender wants the lock.
    Request { time: u64 },
    /// The sender permits the receiver's request.
    Reply,
    /// A greeting.
    Greeting { number: u64 },
}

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

/// A node's state.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    /// A Lamport clock that ticks only for requests: the highest time of any request that this node has heard of.
    clock: u64,
    state: State,
    /// The nodes that get their reply when this node leaves.
    deferred: BTreeSet<NodeId>,
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        Node { clock: 0, state: State::Idle, deferred: BTreeSet::new() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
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
                for node in std::mem::take(&mut self.deferred) {
                    context.send(node, Message::Reply);
                }
            }
            Request::Greet(number, to) => context.send(to, Message::Greeting { number }),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Request { time } => self.on_request(from, time, context),
            Message::Reply => self.on_reply(from, context),
            Message::Greeting { number } => context.output(Answer::Greeted(number)),
        }
    }

    fn on_timer(&mut self, (): (), _context: &mut Context<'_, Self>) {}
}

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
            self.deferred.insert(from);
        } else {
            context.send(from, Message::Reply);
        }
    }

    fn on_reply(&mut self, from: NodeId, context: &mut Context<'_, Self>) {
        if let State::Waiting { missing, .. } = &mut self.state {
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

impl MutualExclusion for Node {}
