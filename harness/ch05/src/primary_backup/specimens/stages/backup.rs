//! Stage 2: the backup of view 1 gets every request. A later backup gets no data.

use std::collections::{BTreeMap, VecDeque};

use ch05::primary_backup::{Answer, Input, Operation, Outcome, PrimaryBackup, Request, View};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Apply { first: usize, requests: Vec<Request> },
    Ack { count: usize },
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    /// The view in which this server is the primary.
    leads: Option<View>,
    store: Store,
    /// How many requests the backup is known to have.
    count: usize,
    waiting: VecDeque<(Request, Outcome)>,
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Store {
    strings: BTreeMap<String, String>,
    /// The number of the last write of each client.
    written: BTreeMap<u16, u32>,
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Input;
    type Output = Answer;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node::default()
    }

    fn on_input(&mut self, input: Input, context: &mut Context<'_, Self>) {
        match (input, self.leads) {
            (Input::View(view), _) => self.leads = (view.primary == context.me()).then_some(view),
            (Input::Request(request), Some(view)) => {
                let outcome = self.store.apply(&request);
                let Some(backup) = view.backup else { return context.output(Answer { id: request.id, outcome }) };
                self.waiting.push_back((request, outcome));
                let requests = self.waiting.iter().map(|(request, _)| request.clone()).collect();
                context.send(backup, Message::Apply { first: self.count, requests });
            }
            (Input::Request(_), None) => {}
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Apply { first, requests } => {
                for request in requests.iter().skip(self.count.saturating_sub(first)) {
                    self.store.apply(request);
                    self.count += 1;
                }
                context.send(from, Message::Ack { count: self.count });
            }
            Message::Ack { count } => {
                while self.count < count
                    && let Some((request, outcome)) = self.waiting.pop_front()
                {
                    self.count += 1;
                    context.output(Answer { id: request.id, outcome });
                }
            }
        }
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 3: send the copy again")
    }
}

impl PrimaryBackup for Node {
    fn ready(&self) -> Option<u64> {
        self.leads.map(|view| view.number)
    }
}

impl Store {
    /// Applies a request, unless it is a write that has been applied before.
    fn apply(&mut self, Request { id, operation }: &Request) -> Outcome {
        let is_new = self.written.get(&id.client).is_none_or(|last| *last < id.number);
        match operation {
            Operation::Get { key } => return Outcome::Value(self.strings.get(key).cloned().unwrap_or_default()),
            _ if !is_new => return Outcome::Done,
            Operation::Put { key, value } => drop(self.strings.insert(key.clone(), value.clone())),
            Operation::Append { key, value } => self.strings.entry(key.clone()).or_default().push_str(value),
        }
        self.written.insert(id.client, id.number);
        Outcome::Done
    }
}
