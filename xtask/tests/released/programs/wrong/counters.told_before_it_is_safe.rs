//! Wrong: the others hear of a change before it is safe, and after a crash it is made again.

use std::collections::BTreeMap;

use ch06::counters::{Answer, Counters, GrowOnly, Request, UpAndDown};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Growing {
    by_replica: BTreeMap<NodeId, u64>,
}

impl GrowOnly for Growing {
    fn up(&mut self, replica: NodeId, by: u64) {
        *self.by_replica.entry(replica).or_insert(0) += by;
    }

    fn value(&self) -> u64 {
        self.by_replica.values().sum()
    }

    fn join(&mut self, other: &Self) {
        for (replica, theirs) in &other.by_replica {
            let mine = self.by_replica.entry(*replica).or_insert(0);
            *mine = (*mine).max(*theirs);
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Both {
    ups: Growing,
    downs: Growing,
}

impl UpAndDown for Both {
    fn up(&mut self, replica: NodeId, by: u64) {
        self.ups.up(replica, by);
    }

    fn down(&mut self, replica: NodeId, by: u64) {
        self.downs.up(replica, by);
    }

    fn value(&self) -> i64 {
        self.ups.value() as i64 - self.downs.value() as i64
    }

    fn join(&mut self, other: &Self) {
        self.ups.join(&other.ups);
        self.downs.join(&other.downs);
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Message {
    counter: Both,
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    counter: Both,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Tell,
}

const TELL_MS: u64 = 100;

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer(Timer::Tell, TELL_MS);
        Node { counter: context.disk().read("counter").unwrap_or_default() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let me = context.me();
        let number = match request {
            Request::Up { number, by } => {
                self.counter.up(me, by);
                number
            }
            Request::Down { number, by } => {
                self.counter.down(me, by);
                number
            }
            Request::Read { number } => {
                return context.output(Answer::Value { number, value: self.counter.value() });
            }
        };
        context.disk().write("counter", &self.counter);
        context.broadcast(Message { counter: self.counter.clone() });
        context.disk().sync();
        context.output(Answer::Done { number });
    }

    fn on_message(&mut self, _from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        self.counter.join(&message.counter);
        context.disk().write("counter", &self.counter);
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let Timer::Tell = timer;
        context.broadcast(Message { counter: self.counter.clone() });
        context.set_timer(Timer::Tell, TELL_MS);
    }
}

impl Counters for Node {}
