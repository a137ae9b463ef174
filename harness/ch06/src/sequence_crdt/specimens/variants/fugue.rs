//! A state that only grows: a set of facts about a tree in the style of Fugue. The text is a function of that set. Each
//! node passes on deltas, slowly, until they are acknowledged. The odd part: a character is its own id.

use std::collections::{BTreeMap, BTreeSet};

use ch06::sequence_crdt::{Done, Edit, Request, SharedText};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

const SEND_MS: u64 = 1_300;

/// A parent, or `None` for the root, and whether the child is on its right side.
type Slot = (Option<char>, bool);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Fact {
    Child(Slot, char),
    Deleted(char),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Facts, and how many facts the sender has in all.
    Delta(Vec<Fact>, usize),
    Got(usize),
}

#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    /// All facts, in the order in which this node has learned them.
    facts: Vec<Fact>,
    children: BTreeMap<Slot, BTreeSet<char>>,
    deleted: BTreeSet<char>,
    acknowledged: BTreeMap<NodeId, usize>,
    /// The tree in order, with the deleted characters.
    order: Vec<char>,
    text: String,
}

impl Node {
    fn walk(&self, slot: Slot, order: &mut Vec<char>) {
        for child in self.children.get(&slot).into_iter().flatten() {
            self.walk((Some(*child), false), order);
            order.push(*child);
            self.walk((Some(*child), true), order);
        }
    }

    /// Joins facts into the state, and returns the new ones.
    fn join(&mut self, mut facts: Vec<Fact>) -> Vec<Fact> {
        facts.retain(|fact| match *fact {
            Fact::Child(slot, child) => self.children.entry(slot).or_default().insert(child),
            Fact::Deleted(character) => self.deleted.insert(character),
        });
        if !facts.is_empty() {
            let mut order = Vec::new();
            self.walk((None, true), &mut order);
            self.text = order.iter().filter(|it| !self.deleted.contains(it)).collect();
            self.order = order;
            self.facts.extend(&facts);
        }
        facts
    }

    fn keep(&mut self, facts: Vec<Fact>, context: &mut Context<'_, Self>) {
        let news = self.join(facts);
        if !news.is_empty() {
            context.disk().append("facts", &news);
            context.disk().sync();
        }
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Done;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let mut node = Node::default();
        node.join(context.disk().log::<Vec<Fact>>("facts").into_iter().flatten().flatten().collect());
        context.set_timer((), SEND_MS);
        node
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let fact = match request.edit {
            Edit::Insert { position, character } => {
                let left = self.text.chars().take(position).last();
                let next = self.order.iter().position(|it| Some(*it) == left).map_or(0, |index| index + 1);
                let is_taken = self.children.contains_key(&(left, true));
                Some(Fact::Child(if is_taken { (Some(self.order[next]), false) } else { (left, true) }, character))
            }
            Edit::Delete { position } => self.text.chars().nth(position).map(Fact::Deleted),
        };
        self.keep(fact.into_iter().collect(), context);
        context.output(Done(request.number));
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Delta(facts, count) => {
                self.keep(facts, context);
                context.send(from, Message::Got(count));
            }
            Message::Got(count) => {
                let acknowledged = self.acknowledged.entry(from).or_default();
                *acknowledged = count.max(*acknowledged);
            }
        }
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        for peer in context.peers() {
            let delta = &self.facts[self.acknowledged.get(&peer).copied().unwrap_or(0)..];
            if !delta.is_empty() {
                context.send(peer, Message::Delta(delta.to_vec(), self.facts.len()));
            }
        }
        context.set_timer((), SEND_MS);
    }
}

impl SharedText for Node {
    fn text(&self) -> String {
        self.text.clone()
    }
}
