//! A node that takes its time. It waits 900 ms before its first attempt, and answers a request after the decision just
//! before the deadline. Among four nodes, two promises are enough, because three nodes have to accept.

use ch07::paxos::{Decided, Paxos, Propose, Value};
use harness::{Context, NodeId, Process};
use rand::RngExt as _;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

type Ballot = (u64, usize);
type Ctx<'a, 'b> = &'a mut Context<'b, Node>;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Prepare(Ballot),
    Promise(Ballot, Option<(Ballot, Value)>),
    Accept(Ballot, Value),
    Accepted(Ballot),
    No(Ballot),
    Done(Value),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Retry,
    Answer,
}

#[derive(Clone, Debug, Hash, Default, Serialize, Deserialize)]
pub struct Stored {
    promised: Ballot,
    accepted: Option<(Ballot, Value)>,
    round: u64,
    decided: Option<Value>,
}

#[derive(Clone, Debug, Hash, Default)]
pub struct Node {
    stored: Stored,
    want: Option<Value>,
    ballot: Ballot,
    seen: u64,
    yes: BTreeSet<NodeId>,
    acks: BTreeSet<NodeId>,
    best: Option<(Ballot, Value)>,
    sent: Option<Value>,
    owes_answer: bool,
}

impl Node {
    fn save(&mut self, context: Ctx<'_, '_>) {
        context.disk().write("stored", &self.stored);
        context.disk().sync();
    }

    fn all(&mut self, message: Message, context: Ctx<'_, '_>) {
        for node in context.nodes() {
            context.send(node, message.clone());
        }
    }

    fn start(&mut self, context: Ctx<'_, '_>) {
        self.stored.round = self.stored.round.max(self.seen) + 1;
        self.save(context);
        self.ballot = (self.stored.round, context.me().index());
        self.yes.clear();
        self.acks.clear();
        self.best = None;
        self.sent = None;
        self.all(Message::Prepare(self.ballot), context);
        let wait = context.random().random_range(300..=600);
        context.set_timer(Timer::Retry, wait);
    }

    fn learn(&mut self, value: Value, context: Ctx<'_, '_>) {
        if self.stored.decided.is_none() {
            self.stored.decided = Some(value);
            self.save(context);
            context.output(Decided(value));
        }
        if self.want.take().is_some() {
            context.broadcast(Message::Done(value));
        }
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
        if let Some(value) = stored.decided {
            context.output(Decided(value));
        }
        Node { stored, ..Node::default() }
    }

    fn on_input(&mut self, Propose(value): Propose, context: &mut Context<'_, Self>) {
        if self.stored.decided.is_some() {
            if !self.owes_answer {
                self.owes_answer = true;
                context.set_timer(Timer::Answer, 4900);
            }
            return;
        }
        if self.want.is_none() {
            self.want = Some(value);
            context.set_timer(Timer::Retry, 900);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let (promises, acceptances) = (context.node_count().div_ceil(2), context.node_count() / 2 + 1);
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
            Message::Promise(ballot, vote) => {
                if ballot == self.ballot && self.sent.is_none() && self.want.is_some() {
                    self.yes.insert(from);
                    self.best = self.best.max(vote);
                    if self.yes.len() >= promises {
                        let value = self.best.map(|vote| vote.1).or(self.want).unwrap();
                        self.sent = Some(value);
                        self.all(Message::Accept(ballot, value), context);
                    }
                }
            }
            Message::Accepted(ballot) => {
                if ballot == self.ballot && self.sent.is_some() {
                    self.acks.insert(from);
                    if self.acks.len() >= acceptances {
                        self.learn(self.sent.unwrap(), context);
                    }
                }
            }
            Message::No(ballot) => {
                self.seen = self.seen.max(ballot.0);
            }
            Message::Done(value) => {
                self.learn(value, context);
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::Retry => {
                if self.want.is_some() {
                    self.start(context);
                }
            }
            Timer::Answer => {
                self.owes_answer = false;
                let decided = self.stored.decided.unwrap();
                context.output(Decided(decided));
                context.broadcast(Message::Done(decided));
            }
        }
    }
}

impl Paxos for Node {}
