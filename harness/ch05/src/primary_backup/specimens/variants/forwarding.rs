//! The primary applies each request at once and forwards it, numbered from zero in each view. It answers when that
//! number is acknowledged, and sends again what is not.

use ch05::primary_backup::{Answer, Input, Operation, Outcome, PrimaryBackup, Request, View};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default, Hash, Serialize, Deserialize)]
pub struct Store {
    data: BTreeMap<String, String>,
    done: BTreeMap<u16, u32>,
}
impl Store {
    fn apply(&mut self, r: &Request) -> Answer {
        let last = self.done.entry(r.id.client).or_insert(0);
        let fresh = r.id.number > *last;
        if fresh {
            *last = r.id.number;
        }
        let outcome = match &r.operation {
            Operation::Get { key } => Outcome::Value(self.data.get(key).cloned().unwrap_or_default()),
            Operation::Put { key, value } => {
                if fresh {
                    self.data.insert(key.clone(), value.clone());
                }
                Outcome::Done
            }
            Operation::Append { key, value } => {
                if fresh {
                    self.data.entry(key.clone()).or_default().push_str(value);
                }
                Outcome::Done
            }
        };
        Answer { id: r.id, outcome }
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Data(u64, Store),
    HaveData(u64),
    Forward(u64, u64, Request),
    Ack(u64, u64),
}
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Resend,
}
#[derive(Clone, Debug, Hash)]
pub struct Node {
    view: Option<View>,
    me: NodeId,
    store: Store,
    next: u64,
    /// At the primary, whether the backup has the data. At the backup, whether it has the data itself.
    synced: bool,
    waiting: BTreeMap<u64, (Request, Answer)>,
    early: BTreeMap<u64, Request>,
}
impl Node {
    fn number(&self) -> u64 {
        self.view.map_or(0, |v| v.number)
    }
    fn leads(&self) -> Option<View> {
        self.view.filter(|v| v.primary == self.me)
    }
}
impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Input;
    type Output = Answer;
    fn boot(c: &mut Context<'_, Self>) -> Self {
        Node {
            view: None,
            me: c.me(),
            store: Store::default(),
            next: 0,
            synced: false,
            waiting: BTreeMap::new(),
            early: BTreeMap::new(),
        }
    }
    fn on_input(&mut self, input: Input, context: &mut Context<'_, Self>) {
        match input {
            Input::View(view) => {
                if view.number <= self.number() {
                    return;
                }
                self.view = Some(view);
                self.next = 0;
                self.synced = false;
                self.waiting.clear();
                self.early.clear();
                self.on_timer(Timer::Resend, context);
            }
            Input::Request(r) => {
                let Some(v) = self.leads() else { return };
                match v.backup {
                    None => {
                        let a = self.store.apply(&r);
                        context.output(a)
                    }
                    Some(b) => {
                        if !self.synced {
                            return;
                        }
                        let a = self.store.apply(&r);
                        self.waiting.insert(self.next, (r.clone(), a));
                        context.send(b, Message::Forward(v.number, self.next, r));
                        self.next += 1;
                    }
                }
            }
        }
    }
    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Data(v, store) if v == self.number() => {
                if !self.synced {
                    self.store = store;
                    self.synced = true;
                }
                context.send(from, Message::HaveData(v));
            }
            Message::HaveData(v) if v == self.number() => self.synced = true,
            Message::Forward(v, n, r) if v == self.number() && self.synced => {
                if n < self.next {
                    context.send(from, Message::Ack(v, n));
                    return;
                }
                self.early.insert(n, r);
                while let Some(r) = self.early.remove(&self.next) {
                    self.store.apply(&r);
                    context.send(from, Message::Ack(v, self.next));
                    self.next += 1;
                }
            }
            Message::Ack(v, n) if v == self.number() => {
                if let Some((_, a)) = self.waiting.remove(&n) {
                    context.output(a)
                }
            }
            _ => {}
        }
    }
    fn on_timer(&mut self, _: Timer, context: &mut Context<'_, Self>) {
        let Some(View { number, backup: Some(b), .. }) = self.leads() else { return };
        if !self.synced {
            context.send(b, Message::Data(number, self.store.clone()));
        }
        for (n, (r, _)) in &self.waiting {
            context.send(b, Message::Forward(number, *n, r.clone()));
        }
        context.set_timer(Timer::Resend, 25);
    }
}
impl PrimaryBackup for Node {
    fn ready(&self) -> Option<u64> {
        self.leads().filter(|_| self.synced).map(|v| v.number)
    }
}
