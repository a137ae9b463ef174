//! Stage 5: copies are on the disk. A stand-in never deletes one, and a context lists every put.

use std::collections::{BTreeMap, BTreeSet};

use ch05::dynamo_quorum::{Answer, Config, DynamoQuorum, Request};
use ch05::dynamo_quorum::{CausalContext, Key, Operation, Outcome, RequestId, Value};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Copy {
    values: BTreeSet<Value>,
    /// These values, and all that they replace.
    seen: BTreeSet<Value>,
}

impl Copy {
    fn merge(&mut self, other: &Copy) {
        self.values.retain(|value| !other.seen.contains(value) || other.values.contains(value));
        self.values.extend(other.values.difference(&self.seen));
        self.seen.extend(&other.seen);
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Do(Request),
    Done(Request, Copy),
    Offer(Key, Copy),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Retry(Request),
    Offer,
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    copies: BTreeMap<Key, Copy>,
    /// For each open request: who has answered, and what was found.
    open: BTreeMap<RequestId, (BTreeSet<NodeId>, Copy)>,
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer(Timer::Offer, 400);
        Node { copies: context.disk().read("copies").unwrap_or_default(), open: BTreeMap::new() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        self.open.insert(request.id, Default::default());
        for home in context.config().homes[request.key] {
            context.send(home, Message::Do(request.clone()));
        }
        context.set_timer(Timer::Retry(request), 100);
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Do(request) => {
                if let Operation::Put { value, after } = &request.operation {
                    let mut seen: BTreeSet<Value> = after.as_ref().map(|(_, read)| read.read()).unwrap_or_default();
                    seen.insert(*value);
                    self.keep(request.key, &Copy { values: BTreeSet::from([*value]), seen }, context);
                }
                let copy = self.copies.get(&request.key).cloned().unwrap_or_default();
                context.send(from, Message::Done(request, copy));
            }
            Message::Offer(key, copy) => self.keep(key, &copy, context),
            Message::Done(Request { id, operation, .. }, copy) => {
                let Some((answered, found)) = self.open.get_mut(&id) else { return };
                answered.insert(from);
                found.merge(&copy);
                if answered.len() >= 2 {
                    let values = found.values.iter().copied().collect();
                    let found = Outcome::Found { values, context: CausalContext::of(&found.seen) };
                    let outcome = if operation == Operation::Get { found } else { Outcome::Stored };
                    context.output(Answer { id, outcome });
                    self.open.remove(&id);
                }
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::Retry(request) if self.open.contains_key(&request.id) => {
                for node in context.nodes() {
                    context.send(node, Message::Do(request.clone()));
                }
                context.set_timer(Timer::Retry(request), 100);
            }
            Timer::Retry(_) => {}
            Timer::Offer => {
                for (key, copy) in &self.copies {
                    for home in context.config().homes[*key] {
                        context.send(home, Message::Offer(*key, copy.clone()));
                    }
                }
                context.set_timer(Timer::Offer, 400);
            }
        }
    }
}

impl Node {
    fn keep(&mut self, key: Key, copy: &Copy, context: &mut Context<'_, Self>) {
        let own = self.copies.entry(key).or_default();
        if !own.seen.is_superset(&copy.seen) {
            own.merge(copy);
            context.disk().write("copies", &self.copies);
            context.disk().sync();
        }
    }
}

impl DynamoQuorum for Node {}
