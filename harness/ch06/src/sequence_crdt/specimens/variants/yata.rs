//! Operations in the style of YATA: an insertion names both neighbours, and no logical clock is needed. New characters
//! go behind the deleted ones at their place. Operations that come early wait in a buffer. The log is compacted.

use std::collections::BTreeMap;

use ch06::sequence_crdt::{Done, Edit, Request, SharedText};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// A node, and the number of one of its operations.
type Id = (usize, usize);

#[derive(Clone, Copy, Debug, Hash, Serialize, Deserialize)]
pub enum Operation {
    Insert { left: Option<Id>, right: Option<Id>, character: char },
    Delete(Id),
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Counts(Vec<usize>),
    Operations(Vec<(Id, Operation)>),
}

#[derive(Clone, Copy, Debug, Hash)]
struct Item {
    id: Id,
    left: Option<Id>,
    right: Option<Id>,
    character: Option<char>,
}

#[derive(Clone, Debug, Hash)]
pub struct Node {
    items: Vec<Item>,
    applied: Vec<Vec<Operation>>,
    early: BTreeMap<Id, Operation>,
    logged: usize,
}

impl Node {
    fn index(&self, id: Id) -> usize {
        self.items.iter().position(|item| item.id == id).expect("it was applied")
    }

    fn integrate(&mut self, new: Item) {
        let start = |left: Option<Id>| left.map_or(0, |id| self.index(id) + 1);
        let end = |right: Option<Id>| right.map_or(self.items.len(), |id| self.index(id));
        let (from, until) = (start(new.left), end(new.right));
        let (mut place, mut is_undecided) = (from, false);
        for index in from..until {
            let other = self.items[index];
            if start(other.left) < from {
                break;
            }
            if other.left == new.left {
                if other.right == new.right && new.id < other.id {
                    break;
                }
                is_undecided = end(other.right) < until;
            }
            if !is_undecided {
                place = index + 1;
            }
        }
        self.items.insert(place, new);
    }

    fn is_ready(&self, operation: &Operation) -> bool {
        let has = |(node, number): Id| number < self.applied[node].len();
        match *operation {
            Operation::Insert { left, right, .. } => left.is_none_or(has) && right.is_none_or(has),
            Operation::Delete(id) => has(id),
        }
    }

    /// Applies what can be applied, and returns that.
    fn receive(&mut self, operations: Vec<(Id, Operation)>) -> Vec<(Id, Operation)> {
        self.early.extend(operations.into_iter().filter(|((node, number), _)| *number >= self.applied[*node].len()));
        let mut news = Vec::new();
        loop {
            let mut next = self.applied.iter().map(Vec::len).enumerate();
            let Some(id) = next.find(|id| self.early.get(id).is_some_and(|it| self.is_ready(it))) else { return news };
            let operation = self.early.remove(&id).expect("it was found");
            match operation {
                Operation::Insert { left, right, character } => {
                    self.integrate(Item { id, left, right, character: Some(character) });
                }
                Operation::Delete(target) => {
                    let index = self.index(target);
                    self.items[index].character = None;
                }
            }
            self.applied[id.0].push(operation);
            news.push((id, operation));
        }
    }

    fn beyond(&self, counts: &[usize]) -> Vec<(Id, Operation)> {
        let ids = counts.iter().enumerate().flat_map(|(node, count)| {
            (*count..self.applied[node].len()).map(move |number| (node, number))
        });
        ids.map(|id| (id, self.applied[id.0][id.1])).collect()
    }

    fn keep(&mut self, operations: Vec<(Id, Operation)>, context: &mut Context<'_, Self>) {
        let news = self.receive(operations);
        if news.is_empty() {
            return;
        }
        self.logged += 1;
        if self.logged > 40 {
            self.logged = 0;
            let all = self.beyond(&vec![0; self.applied.len()]);
            context.disk().write("all", &all);
            context.disk().remove("log");
        } else {
            context.disk().append("log", &news);
        }
        context.disk().sync();
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Done;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let log = context.disk().log::<Vec<(Id, Operation)>>("log");
        let applied = vec![Vec::new(); context.node_count()];
        let mut node = Node { items: Vec::new(), applied, early: BTreeMap::new(), logged: log.len() };
        node.receive(context.disk().read("all").unwrap_or_default());
        node.receive(log.into_iter().flatten().flatten().collect());
        context.set_timer((), 700);
        node
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        let (Edit::Insert { position, .. } | Edit::Delete { position }) = request.edit;
        let index = (0..self.items.len()).filter(|index| self.items[*index].character.is_some()).nth(position);
        let right = index.map(|index| self.items[index].id);
        let operation = match request.edit {
            Edit::Insert { character, .. } => {
                let left = self.items[..index.unwrap_or(self.items.len())].last().map(|item| item.id);
                Some(Operation::Insert { left, right, character })
            }
            Edit::Delete { .. } => right.map(Operation::Delete),
        };
        let me = context.me().index();
        let operations: Vec<_> = operation.map(|it| ((me, self.applied[me].len()), it)).into_iter().collect();
        self.keep(operations.clone(), context);
        context.output(Done(request.number));
        context.broadcast(Message::Operations(operations));
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Counts(counts) => context.send(from, Message::Operations(self.beyond(&counts))),
            Message::Operations(operations) => self.keep(operations, context),
        }
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        context.broadcast(Message::Counts(self.applied.iter().map(Vec::len).collect()));
        context.set_timer((), 700);
    }
}

impl SharedText for Node {
    fn text(&self) -> String {
        self.items.iter().filter_map(|item| item.character).collect()
    }
}
