//! The counter that goes both ways keeps, for each replica, the number of its changes and their sum: more changes win.
//! A node saves the whole counter as one value after each change, and one steady timer sends it to everybody.

use std::collections::BTreeMap;

use ch06::counters::{Answer, Counters, GrowOnly, Request, UpAndDown};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

const TELL_MS: u64 = 500;
const COUNTER: &str = "counter";

/// For each replica, the sum of its changes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Growing(BTreeMap<NodeId, u64>);

impl GrowOnly for Growing {
    fn up(&mut self, replica: NodeId, by: u64) {
        *self.0.entry(replica).or_default() += by;
    }

    fn value(&self) -> u64 {
        self.0.values().sum()
    }

    fn join(&mut self, other: &Self) {
        for (&replica, &theirs) in &other.0 {
            let ours = self.0.entry(replica).or_default();
            *ours = theirs.max(*ours);
        }
    }
}

/// For each replica, the number of its changes and their sum.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Both(BTreeMap<NodeId, (u32, i64)>);

impl Both {
    fn change(&mut self, replica: NodeId, by: i64) {
        let (changes, sum) = self.0.entry(replica).or_default();
        *changes += 1;
        *sum += by;
    }
}

impl UpAndDown for Both {
    fn up(&mut self, replica: NodeId, by: u64) {
        self.change(replica, by as i64);
    }

    fn down(&mut self, replica: NodeId, by: u64) {
        self.change(replica, -(by as i64));
    }

    fn value(&self) -> i64 {
        self.0.values().map(|(_, sum)| sum).sum()
    }

    fn join(&mut self, other: &Self) {
        for (&replica, &theirs) in &other.0 {
            let ours = self.0.entry(replica).or_default();
            *ours = theirs.max(*ours);
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Tell;

#[derive(Clone, Debug, Hash)]
pub struct Node {
    counter: Both,
}

impl Process for Node {
    type Message = Both;
    type Timer = Tell;
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        context.set_timer(Tell, TELL_MS);
        Node { counter: context.disk().read(COUNTER).unwrap_or_default() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let (number, by) = match request {
            Request::Up { number, by } => (number, by as i64),
            Request::Down { number, by } => (number, -(by as i64)),
            Request::Read { number } => return context.output(Answer::Value { number, value: self.counter.value() }),
        };
        self.counter.change(context.me(), by);
        context.disk().write(COUNTER, &self.counter);
        context.disk().sync();
        context.output(Answer::Done { number });
    }

    fn on_message(&mut self, _from: NodeId, counter: Both, _context: &mut Context<'_, Self>) {
        self.counter.join(&counter);
    }

    fn on_timer(&mut self, _: Tell, context: &mut Context<'_, Self>) {
        context.broadcast(self.counter.clone());
        context.set_timer(Tell, TELL_MS);
    }
}

impl Counters for Node {}
