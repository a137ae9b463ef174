//! Both rounds use one question and one reply, and each carries a copy that its receiver merges and syncs. A copy is a
//! count and a value, and the value breaks ties. A node counts itself without a message, and one steady timer repeats
//! all open rounds.

use std::collections::{BTreeMap, BTreeSet};

use ch05::quorum_register::{Answer, Config, Operation, Outcome, QuorumRegister, Request, RequestId};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

const RETRY_MS: u64 = 250;
const HELD: &str = "held";

/// A copy of the register. The greater one is the newer one.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Version {
    count: u32,
    value: Option<u32>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Round {
    Find,
    Keep,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Ask(RequestId, Round, Version),
    Reply(RequestId, Round, Version),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Retry;

#[derive(Clone, Debug, Hash)]
struct Open {
    operation: Operation,
    round: Round,
    sent: Version,
    replied: BTreeSet<NodeId>,
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    held: Version,
    open: BTreeMap<RequestId, Open>,
}

impl Node {
    fn merge(&mut self, version: Version, context: &mut Context<'_, Self>) {
        if version > self.held {
            self.held = version;
            context.disk().write(HELD, &version);
            context.disk().sync();
        }
    }

    fn begin(&mut self, id: RequestId, operation: Operation, round: Round, context: &mut Context<'_, Self>) {
        let replied = BTreeSet::from([context.me()]);
        self.open.insert(id, Open { operation, round, sent: self.held, replied });
        context.broadcast(Message::Ask(id, round, self.held));
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = Retry;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer(Retry, RETRY_MS);
        Node { held: context.disk().read(HELD).unwrap_or_default(), open: BTreeMap::new() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        self.begin(request.id, request.operation, Round::Find, context);
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let (Message::Ask(id, round, version) | Message::Reply(id, round, version)) = message;
        self.merge(version, context);
        if let Message::Ask(..) = message {
            context.send(from, Message::Reply(id, round, self.held));
            return;
        }
        let Some(open) = self.open.get_mut(&id).filter(|open| open.round == round) else { return };
        open.replied.insert(from);
        if open.replied.len() <= context.node_count() / 2 {
            return;
        }
        let operation = open.operation;
        if round == Round::Find {
            if let Operation::Write(value) = operation {
                self.merge(Version { count: self.held.count + 1, value: Some(value) }, context);
            }
            self.begin(id, operation, Round::Keep, context);
        } else {
            let outcome = if operation == Operation::Read { Outcome::Value(open.sent.value) } else { Outcome::Written };
            self.open.remove(&id);
            context.output(Answer { id, outcome });
        }
    }

    fn on_timer(&mut self, _: Retry, context: &mut Context<'_, Self>) {
        for (&id, open) in &self.open {
            context.broadcast(Message::Ask(id, open.round, open.sent));
        }
        context.set_timer(Retry, RETRY_MS);
    }
}

impl QuorumRegister for Node {}
