//! A proposer takes its round from its own promise at boot, and a refusal raises the round of the attempt that is open.

use std::collections::BTreeSet;

use ch07::paxos::{Decided, Paxos, Propose, Value};
use harness::{Context, NodeId, Process};
use rand::RngExt;
use serde::{Deserialize, Serialize};

type Ballot = (u64, NodeId);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Prepare(Ballot),
    Promise(Ballot, Option<(Ballot, Value)>),
    Accept(Ballot, Value),
    Accepted(Ballot),
    Nack(Ballot),
    Learn(Value),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Retry,
}

#[derive(Clone, Debug, Hash, Default)]
pub struct Node {
    promised: Option<Ballot>,
    accepted: Option<(Ballot, Value)>,
    round: u64,
    value: Option<Value>,
    highest: Option<Ballot>,
    promises: BTreeSet<NodeId>,
    accepts: BTreeSet<NodeId>,
    decided: Option<Value>,
}

fn to_all(context: &mut Context<'_, Node>, message: Message) {
    context.send(context.me(), message.clone());
    context.broadcast(message);
}

impl Node {
    fn save(&self, context: &mut Context<'_, Self>) {
        context.disk().write("acceptor", &(self.promised, self.accepted));
        context.disk().sync();
    }

    fn start(&mut self, context: &mut Context<'_, Self>) {
        self.round += 1;
        self.promises.clear();
        self.accepts.clear();
        self.highest = None;
        to_all(context, Message::Prepare((self.round, context.me())));
        let wait = context.random().random_range(150..400);
        context.set_timer(Timer::Retry, wait);
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Propose;
    type Output = Decided;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let (promised, accepted) = context.disk().read("acceptor").unwrap_or((None, None));
        let round = promised.map_or(0, |b: Ballot| b.0);
        Node { promised, accepted, round, ..Node::default() }
    }

    fn on_input(&mut self, Propose(value): Propose, context: &mut Context<'_, Self>) {
        if let Some(v) = self.decided {
            context.output(Decided(v));
            context.broadcast(Message::Learn(v));
        } else if self.value.is_none() {
            self.value = Some(value);
            self.start(context);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let majority = context.node_count() / 2 + 1;
        let mine = (self.round, context.me());
        match message {
            Message::Prepare(b) => {
                if Some(b) >= self.promised {
                    self.promised = Some(b);
                    self.save(context);
                    context.send(from, Message::Promise(b, self.accepted));
                } else {
                    context.send(from, Message::Nack(self.promised.unwrap()));
                }
            }
            Message::Promise(b, accepted) if b == mine && self.value.is_some() && self.promises.len() < majority => {
                if let Some((ab, v)) = accepted {
                    if Some(ab) > self.highest {
                        self.highest = Some(ab);
                        self.value = Some(v);
                    }
                }
                self.promises.insert(from);
                if self.promises.len() == majority {
                    to_all(context, Message::Accept(b, self.value.unwrap()));
                }
            }
            Message::Accept(b, v) => {
                if Some(b) >= self.promised {
                    self.promised = Some(b);
                    self.accepted = Some((b, v));
                    self.save(context);
                    context.send(from, Message::Accepted(b));
                } else {
                    context.send(from, Message::Nack(self.promised.unwrap()));
                }
            }
            Message::Accepted(b) if b == mine && self.value.is_some() => {
                self.accepts.insert(from);
                if self.accepts.len() == majority {
                    self.decided = self.value;
                    context.cancel_timer(&Timer::Retry);
                    context.output(Decided(self.value.unwrap()));
                    context.broadcast(Message::Learn(self.value.unwrap()));
                }
            }
            Message::Learn(v) => {
                if self.decided.is_none() && self.value.is_some() {
                    context.broadcast(Message::Learn(v));
                }
                self.decided = Some(v);
                context.cancel_timer(&Timer::Retry);
                context.output(Decided(v));
            }
            Message::Nack((round, _)) => self.round = self.round.max(round),
            _ => {}
        }
    }

    fn on_timer(&mut self, _: Timer, context: &mut Context<'_, Self>) {
        self.start(context);
    }
}

impl Paxos for Node {}
