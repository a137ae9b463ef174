//! Stage 1: the primary applies each request once, and answers. It knows nothing of a backup.

use std::collections::BTreeMap;

use ch05::primary_backup::{Answer, Input, Operation, Outcome, PrimaryBackup, Request};
use harness::{Context, NodeId, Process};

#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    is_primary: bool,
    strings: BTreeMap<String, String>,
    /// The number of the last write of each client.
    written: BTreeMap<u16, u32>,
}

impl Process for Node {
    type Message = ();
    type Timer = ();
    type Config = ();
    type Input = Input;
    type Output = Answer;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node::default()
    }

    fn on_input(&mut self, input: Input, context: &mut Context<'_, Self>) {
        match input {
            Input::View(view) => self.is_primary = view.primary == context.me(),
            Input::Request(request) if self.is_primary => {
                context.output(Answer { id: request.id, outcome: self.apply(&request) })
            }
            Input::Request(_) => {}
        }
    }

    fn on_message(&mut self, _: NodeId, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 2: apply what the primary sends")
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 3: send the copy again")
    }
}

impl PrimaryBackup for Node {
    fn ready(&self) -> Option<u64> {
        None
    }
}

impl Node {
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
