//! Stage 4: the acceptor's state is on the disk. Only a node that was asked finds out the decision.

use std::collections::{BTreeMap, BTreeSet};

use ch07::paxos::{Decided, Paxos, Propose, Value};
use harness::{Context, NodeId, Process};
use rand::RngExt;
use serde::{Deserialize, Serialize};

type Ballot = (u32, NodeId);

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Prepare { ballot: Ballot },
    Promise { ballot: Ballot, accepted: Option<(Ballot, Value)> },
    Accept { ballot: Ballot, value: Value },
    Accepted { ballot: Ballot, value: Value },
    Refused { promised: Option<Ballot> },
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    promised: Option<Ballot>,
    accepted: Option<(Ballot, Value)>,
    wanted: Option<Value>,
    ballot: Option<Ballot>,
    promises: BTreeMap<NodeId, Option<(Ballot, Value)>>,
    acceptors: BTreeSet<NodeId>,
    highest: Option<Ballot>,
    failures: u32,
    decided: Option<Value>,
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Propose;
    type Output = Decided;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let (promised, accepted) = context.disk().read("acceptor").unwrap_or_default();
        Node { promised, accepted, ..Node::default() }
    }

    fn on_input(&mut self, Propose(value): Propose, context: &mut Context<'_, Self>) {
        if let Some(value) = self.decided {
            context.output(Decided(value));
        } else if self.wanted.is_none() {
            self.wanted = Some(value);
            self.attempt(context);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let majority = context.node_count() / 2 + 1;
        match message {
            Message::Prepare { ballot } if Some(ballot) >= self.promised => {
                self.promised = Some(ballot);
                self.save(context);
                context.send(from, Message::Promise { ballot, accepted: self.accepted });
            }
            Message::Accept { ballot, value } if Some(ballot) >= self.promised => {
                self.promised = Some(ballot);
                self.accepted = Some((ballot, value));
                self.save(context);
                context.send(from, Message::Accepted { ballot, value });
            }
            Message::Prepare { .. } | Message::Accept { .. } => {
                context.send(from, Message::Refused { promised: self.promised });
            }
            Message::Refused { promised } => self.highest = self.highest.max(promised),
            Message::Promise { ballot, accepted } if Some(ballot) == self.ballot => {
                let is_new = self.promises.insert(from, accepted).is_none();
                if is_new && self.promises.len() == majority {
                    let highest = self.promises.values().flatten().max();
                    let value = highest.map(|(_, value)| *value).or(self.wanted).unwrap();
                    for node in context.nodes() {
                        context.send(node, Message::Accept { ballot, value });
                    }
                }
            }
            Message::Accepted { ballot, value } if Some(ballot) == self.ballot => {
                if self.acceptors.insert(from) && self.acceptors.len() == majority {
                    self.decided = Some(value);
                    context.cancel_timer(&());
                    context.output(Decided(value));
                }
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        self.failures += 1;
        self.attempt(context);
    }
}

impl Node {
    fn save(&self, context: &mut Context<'_, Self>) {
        context.disk().write("acceptor", &(self.promised, self.accepted));
        context.disk().sync();
    }

    fn attempt(&mut self, context: &mut Context<'_, Self>) {
        let round = self.promised.max(self.ballot).max(self.highest).map_or(0, |(round, _)| round);
        let ballot = (round + 1, context.me());
        self.ballot = Some(ballot);
        self.promised = Some(ballot);
        self.save(context);
        self.promises.clear();
        self.acceptors.clear();
        for node in context.nodes() {
            context.send(node, Message::Prepare { ballot });
        }
        let wait_ms = 150 + context.random().random_range(0..100 << self.failures.min(3));
        context.set_timer((), wait_ms);
    }
}

impl Paxos for Node {}
