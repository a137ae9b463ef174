//! Stores only its own entry, and sends it until it is acknowledged. Each message names the life of its sender, so a
//! node notices a restart of another node and sends again. It was made by changing the variant `acknowledged`.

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

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Mine { life: u64, changes: u64, sum: i64 },
    Ack { life: u64, your_life: u64, changes: u64 },
}

#[derive(Clone, Default, Hash)]
pub struct Node {
    counter: Both,
    life: u64,
    lives: BTreeMap<NodeId, u64>,
    acknowledged: BTreeMap<NodeId, u64>,
}

impl Node {
    fn save(&self, context: &mut Context<'_, Self>) {
        let me = context.me();
        context.disk().write("own", &self.counter.0[&me]);
        context.disk().sync();
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let life = context.disk().read::<u64>("life").unwrap_or(0) + 1;
        context.disk().write("life", &life);
        context.disk().sync();
        context.set_timer((), 200);
        let own = context.disk().read("own").unwrap_or_default();
        Node { counter: Both([(context.me(), own)].into()), life, ..Node::default() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let (number, by) = match request {
            Request::Up { number, by } => (number, by as i64),
            Request::Down { number, by } => (number, -(by as i64)),
            Request::Read { number } => {
                return context.output(Answer::Value { number, value: self.counter.value() });
            }
        };
        self.counter.change(context.me(), by);
        self.save(context);
        context.output(Answer::Done { number });
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let (Message::Mine { life, .. } | Message::Ack { life, .. }) = message;
        let known = self.lives.entry(from).or_default();
        if life > *known {
            *known = life;
            self.acknowledged.remove(&from);
        }
        let is_current = life == *known;
        match message {
            Message::Mine { changes, sum, .. } => {
                self.counter.join(&Both([(from, (changes, sum))].into()));
                context.send(from, Message::Ack { life: self.life, your_life: life, changes });
            }
            Message::Ack { your_life, changes, .. } if is_current && your_life == self.life => {
                let known = self.acknowledged.entry(from).or_default();
                *known = changes.max(*known);
            }
            Message::Ack { .. } => {}
        }
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        let (changes, sum) = self.counter.0[&context.me()];
        for peer in context.peers().filter(|peer| self.acknowledged.get(peer) != Some(&changes)) {
            context.send(peer, Message::Mine { life: self.life, changes, sum });
        }
        context.set_timer((), 200);
    }
}

impl Counters for Node {}
