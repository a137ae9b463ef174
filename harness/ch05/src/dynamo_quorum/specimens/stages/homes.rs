//! Stage 1: a request waits for two homes. No value is ever replaced.

use std::collections::{BTreeMap, BTreeSet};

use ch05::dynamo_quorum::{Answer, Config, DynamoQuorum, Request};
use ch05::dynamo_quorum::{CausalContext, Key, Operation, Outcome, RequestId, Value};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Do(Request),
    Done(Request, BTreeSet<Value>),
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    copies: BTreeMap<Key, BTreeSet<Value>>,
    /// For each open request: who has answered, and what was found.
    open: BTreeMap<RequestId, (BTreeSet<NodeId>, BTreeSet<Value>)>,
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
                if let Operation::Put { value, .. } = request.operation {
                    copy.insert(value);
                }
                context.send(from, Message::Done(request, copy.clone()));
            }
            Message::Done(Request { id, operation, .. }, copy) => {
                let Some((answered, found)) = self.open.get_mut(&id) else { return };
                answered.insert(from);
                found.extend(copy);
                if answered.len() >= 2 {
                    let found =
                        Outcome::Found { values: found.iter().copied().collect(), context: CausalContext::of(&()) };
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
