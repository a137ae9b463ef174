//! A node numbers the puts of all keys with one count, and a context lists ranges of those numbers. Each put of another
//! key ends a range. Three bytes for each are so few that the ranges of one node alone never exceed the bound.

use std::collections::{BTreeMap, BTreeSet};

use ch05::dynamo_quorum::{
    Answer, CausalContext, Config, DynamoQuorum, Key, Operation, Outcome, Request, RequestId, Value,
};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

const REPAIR_EVERY_MS: u64 = 250;

/// The node that took a put, and its count.
type Dot = (u8, u8);

/// A node, and the first and the last of some consecutive counts.
type DotRange = (u8, u8, u8);

fn pack(dots: &BTreeSet<Dot>) -> CausalContext {
    let mut ranges: Vec<DotRange> = Vec::new();
    for &(node, count) in dots {
        match ranges.last_mut() {
            Some((its_node, _, last)) if *its_node == node && *last + 1 == count => *last = count,
            _ => ranges.push((node, count, count)),
        }
    }
    CausalContext::of(&ranges)
}

fn unpack(context: &CausalContext) -> BTreeSet<Dot> {
    let ranges = context.read::<Vec<DotRange>>().into_iter();
    ranges.flat_map(|(node, first, last)| (first..=last).map(move |count| (node, count))).collect()
}

#[derive(Clone, Debug, Default, Hash, PartialEq, Serialize, Deserialize)]
pub struct Siblings {
    values: BTreeMap<Dot, Value>,
    seen: BTreeSet<Dot>,
}

impl Siblings {
    fn merge(&mut self, other: &Siblings) {
        self.values.retain(|dot, _| other.values.contains_key(dot) || !other.seen.contains(dot));
        self.values.extend(other.values.iter().filter(|(dot, _)| !self.seen.contains(dot)));
        self.seen.extend(&other.seen);
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Ask(RequestId, Key, Option<Siblings>),
    Reply(RequestId, Siblings),
    Offer(Key, Siblings),
    Have(Key, BTreeSet<Dot>),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    AskAll(RequestId),
    Repair,
}

#[derive(Clone, Debug, Hash)]
struct Open {
    key: Key,
    put: Option<Siblings>,
    found: Siblings,
    answered: BTreeSet<NodeId>,
}

#[derive(Clone, Debug, Hash, Default)]
pub struct Node {
    copies: BTreeMap<Key, Siblings>,
    count: u8,
    open: BTreeMap<RequestId, Open>,
    /// What each home is known to have of each key.
    has: BTreeMap<(Key, NodeId), BTreeSet<Dot>>,
}

impl Node {
    fn save(&self, context: &mut Context<'_, Self>) {
        context.disk().write("state", &(&self.copies, self.count));
        context.disk().sync();
    }

    fn copy(&self, key: Key) -> Siblings {
        self.copies.get(&key).cloned().unwrap_or_default()
    }

    fn store(&mut self, key: Key, copy: &Siblings, context: &mut Context<'_, Self>) {
        let mine = self.copies.entry(key).or_default();
        let old = mine.clone();
        mine.merge(copy);
        if *mine != old {
            self.save(context);
        }
    }

    fn count_reply(&mut self, from: NodeId, id: RequestId, copy: &Siblings, context: &mut Context<'_, Self>) {
        let Some(open) = self.open.get_mut(&id) else { return };
        open.found.merge(copy);
        open.answered.insert(from);
        if open.answered.len() < 2 {
            return;
        }
        let Siblings { values, seen } = &open.found;
        let outcome = match open.put {
            Some(_) => Outcome::Stored,
            None => Outcome::Found { values: values.values().copied().collect(), context: pack(seen) },
        };
        self.open.remove(&id);
        context.cancel_timer(&Timer::AskAll(id));
        context.output(Answer { id, outcome });
    }

    /// Offers the key to the homes that may lack some of it. A stand-in drops it when none does.
    fn repair(&mut self, key: Key, context: &mut Context<'_, Self>) {
        let copy = self.copy(key);
        let homes = context.config().homes[key];
        let has_all = |home: NodeId| self.has.get(&(key, home)).is_some_and(|seen| seen.is_superset(&copy.seen));
        let lacking: Vec<NodeId> = homes.into_iter().filter(|home| *home != context.me() && !has_all(*home)).collect();
        for home in &lacking {
            context.send(*home, Message::Offer(key, copy.clone()));
        }
        if lacking.is_empty() && !homes.contains(&context.me()) {
            self.copies.remove(&key);
            self.save(context);
        }
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let (copies, count) = context.disk().read("state").unwrap_or_default();
        context.set_timer(Timer::Repair, REPAIR_EVERY_MS);
        Node { copies, count, ..Node::default() }
    }

    fn on_input(&mut self, Request { id, key, operation }: Request, context: &mut Context<'_, Self>) {
        let put = match operation {
            Operation::Get => None,
            Operation::Put { value, after } => {
                self.count += 1;
                self.save(context);
                let dot = (context.me().index() as u8, self.count);
                let mut seen = after.map(|(_, read)| unpack(&read)).unwrap_or_default();
                seen.insert(dot);
                Some(Siblings { values: [(dot, value)].into(), seen })
            }
        };
        for home in context.config().homes[key] {
            context.send(home, Message::Ask(id, key, put.clone()));
        }
        self.open.insert(id, Open { key, put, found: self.copy(key), answered: BTreeSet::new() });
        context.set_timer(Timer::AskAll(id), 60);
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Ask(id, key, put) => {
                if let Some(put) = put {
                    self.store(key, &put, context);
                }
                context.send(from, Message::Reply(id, self.copy(key)));
            }
            Message::Reply(id, copy) => self.count_reply(from, id, &copy, context),
            Message::Offer(key, copy) => {
                self.store(key, &copy, context);
                context.send(from, Message::Have(key, self.copy(key).seen));
            }
            Message::Have(key, seen) => self.has.entry((key, from)).or_default().extend(seen),
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::AskAll(id) => {
                let Some(open) = self.open.get(&id) else { return };
                for node in context.nodes() {
                    context.send(node, Message::Ask(id, open.key, open.put.clone()));
                }
                context.set_timer(Timer::AskAll(id), 100);
            }
            Timer::Repair => {
                context.set_timer(Timer::Repair, REPAIR_EVERY_MS);
                for key in Vec::from_iter(self.copies.keys().copied()) {
                    self.repair(key, context);
                }
            }
        }
    }
}

impl DynamoQuorum for Node {}
