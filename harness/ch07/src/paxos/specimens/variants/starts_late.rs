//! A node that waits for half of the allowed time before its first attempt. Its ballots follow the wall clock, and it
//! forgets its decision in a crash. Among four nodes, two acceptances are enough, because three nodes have to promise.

use ch07::paxos::{Decided, Paxos, Propose, Value};
use harness::{Context, NodeId, Process};
use rand::RngExt as _;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

type Ballot = (u64, u16);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Prepare(Ballot),
    Promise(Ballot, Option<(Ballot, Value)>),
    Accept(Ballot, Value),
    Accepted(Ballot),
    No(Ballot),
    Decide(Value),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Retry,
}

#[derive(Clone, Debug, Hash, Default, Serialize, Deserialize)]
pub struct Stored {
    promised: Ballot,
    accepted: Option<(Ballot, Value)>,
    round: u64,
}

#[derive(Clone, Debug, Hash, Default)]
pub struct Node {
    stored: Stored,
    decided: Option<Value>,
    want: Option<Value>,
    ballot: Ballot,
    seen: u64,
    yes: BTreeSet<NodeId>,
    acks: BTreeSet<NodeId>,
    best: Option<(Ballot, Value)>,
    sent: Option<Value>,
}

type Ctx<'a> = Context<'a, Node>;

fn all(context: &mut Ctx, message: Message) {
    for node in context.nodes() {
        context.send(node, message.clone());
    }
}

fn promises_needed(context: &Ctx) -> usize {
    context.node_count() / 2 + 1
}

fn acceptances_needed(context: &Ctx) -> usize {
    context.node_count().div_ceil(2)
}

impl Node {
    fn save(&mut self, context: &mut Ctx) {
        context.disk().write("stored", &self.stored);
        context.disk().sync();
    }

    fn start(&mut self, context: &mut Ctx) {
        self.stored.round = self.stored.round.max(self.seen).max(self.stored.promised.0).max(context.clock_ms()) + 1;
        self.save(context);
        self.ballot = (self.stored.round, context.me().index() as u16);
        self.yes.clear();
        self.acks.clear();
        self.best = None;
        self.sent = None;
        all(context, Message::Prepare(self.ballot));
        let wait = context.random().random_range(110..=330);
        context.set_timer(Timer::Retry, wait);
    }

    fn learn(&mut self, value: Value, context: &mut Ctx) {
        if self.decided.is_none() {
            self.decided = Some(value);
            context.output(Decided(value));
        }
        self.want = None;
        context.cancel_timer(&Timer::Retry);
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Propose;
    type Output = Decided;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let stored: Stored = context.disk().read("stored").unwrap_or_default();

        Node { stored, ..Default::default() }
    }

    fn on_input(&mut self, Propose(value): Propose, context: &mut Context<'_, Self>) {
        if let Some(decided) = self.decided {
            context.output(Decided(decided));
            context.broadcast(Message::Decide(decided));
            return;
        }
        if self.want.is_none() {
            self.want = Some(value);
            let wait = 2500 + 150 * context.me().index() as u64;
            context.set_timer(Timer::Retry, wait);
        } else {
            self.want = Some(value);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Prepare(ballot) => {
                if ballot >= self.stored.promised {
                    self.stored.promised = ballot;
                    self.save(context);
                    context.send(from, Message::Promise(ballot, self.stored.accepted));
                } else {
                    context.send(from, Message::No(self.stored.promised));
                }
            }
            Message::Accept(ballot, value) => {
                if ballot >= self.stored.promised {
                    self.stored.promised = ballot;
                    self.stored.accepted = Some((ballot, value));
                    self.save(context);
                    context.send(from, Message::Accepted(ballot));
                } else {
                    context.send(from, Message::No(self.stored.promised));
                }
            }
            Message::Promise(ballot, a) => {
                if ballot == self.ballot
                    && self.sent.is_none()
                    && let Some(own) = self.want
                {
                    self.yes.insert(from);
                    if a > self.best {
                        self.best = a;
                    }
                    if self.yes.len() >= promises_needed(context) {
                        let value = self.best.map_or(own, |vote| vote.1);
                        self.sent = Some(value);
                        all(context, Message::Accept(ballot, value));
                    }
                }
            }
            Message::Accepted(ballot) => {
                if ballot == self.ballot
                    && let Some(value) = self.sent
                    && self.acks.insert(from)
                    && self.acks.len() == acceptances_needed(context)
                {
                    self.learn(value, context);
                    context.broadcast(Message::Decide(value));
                }
            }
            Message::No(ballot) => self.seen = self.seen.max(ballot.0),
            Message::Decide(value) => {
                let asked = self.want.is_some();
                self.learn(value, context);
                if asked {
                    context.broadcast(Message::Decide(value));
                }
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let Timer::Retry = timer;
        if self.want.is_some() {
            self.start(context);
        }
    }
}

impl Paxos for Node {}
