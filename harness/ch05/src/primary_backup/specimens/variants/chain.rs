//! A chain of two: the backup answers the clients. It also asks for what it lacks, so the primary has no timer.

use std::collections::BTreeMap;

use ch05::primary_backup::{Answer, Input, Operation, Outcome, PrimaryBackup, Request, View};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Data {
    strings: BTreeMap<String, String>,
    last: BTreeMap<u16, (u32, Outcome)>,
}

impl Data {
    fn run(&mut self, Request { id, operation }: Request) -> Answer {
        if let Some((_, outcome)) = self.last.get(&id.client).filter(|(number, _)| *number >= id.number) {
            return Answer { id, outcome: outcome.clone() };
        }
        let string = self.strings.entry(operation.key().to_owned()).or_default();
        let outcome = match operation {
            Operation::Get { .. } => Outcome::Value(string.clone()),
            Operation::Put { value, .. } => {
                *string = value;
                Outcome::Done
            }
            Operation::Append { value, .. } => {
                string.push_str(&value);
                Outcome::Done
            }
        };
        self.last.insert(id.client, (id.number, outcome.clone()));
        Answer { id, outcome }
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Body {
    Status(Option<u64>),
    Data(Data),
    Step(u64, Request),
    /// The backup has applied all steps before this one.
    Applied(u64),
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    view: Option<View>,
    data: Data,
    /// The next step; `None` until the backup has the data.
    next: Option<u64>,
    /// At the primary the steps that the backup may lack, and at the backup those that came too early.
    steps: BTreeMap<u64, Request>,
}

impl Process for Node {
    type Message = (u64, Body);
    type Timer = ();
    type Config = ();
    type Input = Input;
    type Output = Answer;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node::default()
    }

    fn on_input(&mut self, input: Input, context: &mut Context<'_, Self>) {
        match (input, self.view) {
            (Input::View(view), known) if known.is_none_or(|known| known.number < view.number) => {
                (self.view, self.next, self.steps) = (Some(view), None, BTreeMap::new());
                self.on_timer((), context);
            }
            (Input::Request(request), Some(view)) if view.primary == context.me() => match (view.backup, self.next) {
                (None, _) => context.output(self.data.run(request)),
                (Some(backup), Some(next)) if self.steps.values().all(|step| step.id != request.id) => {
                    self.data.run(request.clone());
                    self.steps.insert(next, request.clone());
                    self.next = Some(next + 1);
                    context.send(backup, (view.number, Body::Step(next, request)));
                }
                _ => {}
            },
            _ => {}
        }
    }

    fn on_message(&mut self, from: NodeId, (number, body): (u64, Body), context: &mut Context<'_, Self>) {
        if self.view.is_none_or(|view| view.number != number) {
            return;
        }
        match body {
            Body::Status(None) if self.next.is_none() => context.send(from, (number, Body::Data(self.data.clone()))),
            Body::Status(Some(next)) => {
                self.next.get_or_insert(0);
                self.steps = self.steps.split_off(&next);
                for (index, request) in &self.steps {
                    context.send(from, (number, Body::Step(*index, request.clone())));
                }
            }
            Body::Data(data) if self.next.is_none() => {
                (self.data, self.next) = (data, Some(0));
                self.on_timer((), context);
            }
            Body::Step(index, request) => {
                let Some(next) = self.next.as_mut().filter(|next| **next <= index) else { return };
                self.steps.insert(index, request);
                while let Some(request) = self.steps.remove(next) {
                    context.output(self.data.run(request));
                    *next += 1;
                }
                // Otherwise an old `Status` could make the primary send large steps again over a slow link.
                context.send(from, (number, Body::Applied(*next)));
            }
            Body::Applied(next) => self.steps = self.steps.split_off(&next),
            _ => {}
        }
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        if let Some(view) = self.view.filter(|view| view.backup == Some(context.me())) {
            context.send(view.primary, (view.number, Body::Status(self.next)));
            // This is about as slow as the contract allows.
            context.set_timer((), 240);
        }
    }
}

impl PrimaryBackup for Node {
    // The backup says so too, which means nothing.
    fn ready(&self) -> Option<u64> {
        self.next.and(self.view).map(|view| view.number)
    }
}
