//! Paxos whose ballots are readings of the clock, so a new ballot overtakes the old ones and nobody sends refusals.
//! A node that is asked retries on one slow, fixed timer until its own ballot succeeds, and then tells everybody.

use std::collections::BTreeSet;

use ch07::paxos::{Decided, Paxos, Propose, Value};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// Five rivals leave a gap of a fifth of this, which is twice what an attempt needs.
const RETRY_MS: u64 = 1_000;
const STORED: &str = "stored";

type Ballot = (u64, NodeId);
type Proposal = (Ballot, Value);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Prepare(Ballot),
    Promise(Ballot, Option<Proposal>),
    Accept(Ballot, Value),
    Accepted(Ballot, Value),
    Chosen(Value),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Retry;

#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
struct Stored {
    round: u64,
    promised: Option<Ballot>,
    accepted: Option<Proposal>,
}

#[derive(Clone, Debug, Hash)]
struct Attempt {
    ballot: Ballot,
    wish: Value,
    highest: Option<Proposal>,
    promises: BTreeSet<NodeId>,
    accepts: BTreeSet<NodeId>,
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    stored: Stored,
    attempt: Option<Attempt>,
}

fn send_to_all(message: Message, context: &mut Context<'_, Node>) {
    context.send(context.me(), message.clone());
    context.broadcast(message);
}

impl Node {
    fn save(&self, context: &mut Context<'_, Self>) {
        context.disk().write(STORED, &self.stored);
        context.disk().sync();
    }

    fn begin(&mut self, wish: Value, context: &mut Context<'_, Self>) {
        self.stored.round = context.clock_ms().max(self.stored.round + 1);
        self.save(context);
        let ballot = (self.stored.round, context.me());
        let (promises, accepts) = Default::default();
        self.attempt = Some(Attempt { ballot, wish, highest: None, promises, accepts });
        send_to_all(Message::Prepare(ballot), context);
        context.set_timer(Retry, RETRY_MS);
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = Retry;
    type Config = ();
    type Input = Propose;
    type Output = Decided;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        Node { stored: context.disk().read(STORED).unwrap_or_default(), attempt: None }
    }

    fn on_input(&mut self, Propose(value): Propose, context: &mut Context<'_, Self>) {
        if self.attempt.is_none() {
            self.begin(value, context);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let majority = context.node_count() / 2 + 1;
        match (message, &mut self.attempt) {
            (Message::Prepare(ballot), _) if Some(ballot) > self.stored.promised => {
                self.stored.promised = Some(ballot);
                self.save(context);
                context.send(from, Message::Promise(ballot, self.stored.accepted));
            }
            (Message::Promise(ballot, accepted), Some(attempt)) if ballot == attempt.ballot => {
                attempt.highest = attempt.highest.max(accepted);
                if attempt.promises.insert(from) && attempt.promises.len() == majority {
                    let value = attempt.highest.map_or(attempt.wish, |(_, value)| value);
                    send_to_all(Message::Accept(ballot, value), context);
                }
            }
            (Message::Accept(ballot, value), _) if Some(ballot) >= self.stored.promised => {
                self.stored.promised = Some(ballot);
                self.stored.accepted = Some((ballot, value));
                self.save(context);
                context.send(from, Message::Accepted(ballot, value));
            }
            (Message::Accepted(ballot, value), Some(attempt)) if ballot == attempt.ballot => {
                attempt.accepts.insert(from);
                if attempt.accepts.len() == majority {
                    self.attempt = None;
                    send_to_all(Message::Chosen(value), context);
                }
            }
            (Message::Chosen(value), _) => context.output(Decided(value)),
            _ => {}
        }
    }

    fn on_timer(&mut self, _: Retry, context: &mut Context<'_, Self>) {
        if let Some(attempt) = &self.attempt {
            self.begin(attempt.wish, context);
        }
    }
}

impl Paxos for Node {}
