//! Counts under a new name after every boot, and sends so rarely that its messages may never overtake each other.
//! It was made by changing the variant `lazy`.

use std::collections::BTreeMap;

use ch06::counters::{Answer, Counters, GrowOnly, Request, UpAndDown};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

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
        for (replica, count) in &other.0 {
            let known = self.0.get(replica).copied();
            self.0.insert(*replica, known.map_or(*count, |known| known.max(*count)));
        }
    }
}

/// For each replica, how many of its changes are known, and their sum. The entry with more changes includes the other.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Both(BTreeMap<NodeId, (u64, i64)>);

impl Both {
    fn change(&mut self, replica: NodeId, by: i64) {
        let (changes, sum) = self.0.entry(replica).or_default();
        (*changes, *sum) = (*changes + 1, *sum + by);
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
        for (replica, theirs) in &other.0 {
            let mine = self.0.entry(*replica).or_default();
            if theirs.0 > mine.0 {
                *mine = *theirs;
            }
        }
    }
}

#[derive(Clone, Hash)]
pub struct Node {
    counter: Both,
    name: NodeId,
}

impl Process for Node {
    type Message = Both;
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let life = context.disk().read::<usize>("life").map_or(0, |life| life + 1);
        context.disk().write("life", &life);
        context.disk().sync();
        context.set_timer((), 800);
        let name = NodeId::new(life * context.node_count() + context.me().index());
        Node { counter: context.disk().read("counter").unwrap_or_default(), name }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let (number, by) = match request {
            Request::Up { number, by } => (number, by as i64),
            Request::Down { number, by } => (number, -(by as i64)),
            Request::Read { number } => {
                return context.output(Answer::Value { number, value: self.counter.value() });
            }
        };
        self.counter.change(self.name, by);
        context.disk().write("counter", &self.counter);
        context.disk().sync();
        context.output(Answer::Done { number });
    }

    fn on_message(&mut self, _from: NodeId, message: Both, _context: &mut Context<'_, Self>) {
        self.counter.join(&message);
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        context.broadcast(self.counter.clone());
        context.set_timer((), 1_700);
    }
}

impl Counters for Node {}
