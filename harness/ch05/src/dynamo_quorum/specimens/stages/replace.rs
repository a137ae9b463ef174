//! Stage 2: a copy knows which values it has seen. A value is the name of its put.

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
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    copies: BTreeMap<Key, Copy>,
    /// For each open request: who has answered, and what was found.
    open: BTreeMap<RequestId, (BTreeSet<NodeId>, Copy)>,
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node::default()
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        self.open.insert(request.id, Default::default());
        for home in context.config().homes[request.key] {
            context.send(home, Message::Do(request.clone()));
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Do(request) => {
                let copy = self.copies.entry(request.key).or_default();
                if let Operation::Put { value, after } = &request.operation {
                    let mut seen: BTreeSet<Value> = after.as_ref().map(|(_, read)| read.read()).unwrap_or_default();
                    seen.insert(*value);
                    copy.merge(&Copy { values: BTreeSet::from([*value]), seen });
                }
                context.send(from, Message::Done(request, copy.clone()));
            }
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

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 3: ask every node")
    }
}

impl DynamoQuorum for Node {}
