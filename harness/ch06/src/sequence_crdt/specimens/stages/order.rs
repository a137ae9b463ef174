//! Stage 3: insertions name an anchor. Each change is sent once, and waits if it comes too early.

use ch06::sequence_crdt::{Done, Edit, Request, SharedText};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// The name of a change, and of the character that it inserts: a Lamport time, with the node to break ties.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Id {
    time: u64,
    node: NodeId,
}

/// An edit in a form that means the same in every text.
#[derive(Clone, Copy, Debug, Hash, Serialize, Deserialize)]
pub enum Operation {
    /// Insert a character after another, its *anchor*, or at the start.
    Insert(char, Option<Id>),
    /// Delete this character.
    Delete(Id),
}

/// An operation as nodes store and send it.
#[derive(Clone, Copy, Debug, Hash, Serialize, Deserialize)]
pub struct Change {
    id: Id,
    operation: Operation,
}

/// A character of the list. A deleted one stays, because a change that is on its way may name it.
#[derive(Clone, Debug, Hash)]
struct Item {
    id: Id,
    character: char,
    is_deleted: bool,
}

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Change(Change),
}

/// What a node remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    /// A replicated growable array, RGA (Roh et al. 2011).
    items: Vec<Item>,
    /// The changes that name a character which has not arrived.
    early: Vec<Change>,
    /// The greatest time of any applied change.
    time: u64,
}

impl Node {
    /// The characters that are shown.
    fn visible(&self) -> impl Iterator<Item = &Item> {
        self.items.iter().filter(|item| !item.is_deleted)
    }

    /// The index of a character in the list, if it has arrived.
    fn index(&self, id: Id) -> Option<usize> {
        self.items.iter().rposition(|item| item.id == id)
    }

    /// Replaces the position of an edit with an id. `None` if there is nothing to delete.
    fn operation(&self, edit: Edit) -> Option<Operation> {
        match edit {
            Edit::Insert { position, character } => {
                let anchor = self.visible().take(position).last().map(|item| item.id);
                Some(Operation::Insert(character, anchor))
            }
            Edit::Delete { position } => self.visible().nth(position).map(|item| Operation::Delete(item.id)),
        }
    }

    /// Applies a change. `None` if it has come too early.
    fn apply(&mut self, change: Change) -> Option<()> {
        let Change { id, operation } = change;
        match operation {
            Operation::Insert(character, anchor) => {
                let start = anchor.map_or(Some(0), |anchor| Some(self.index(anchor)? + 1))?;
                // Of the characters with the same anchor, the greatest id comes first. All that was typed after such a
                // character has a still greater id, so whole words are skipped.
                let skipped = self.items[start..].iter().take_while(|item| item.id > id).count();
                self.items.insert(start + skipped, Item { id, character, is_deleted: false });
            }
            Operation::Delete(target) => {
                let index = self.index(target)?;
                self.items[index].is_deleted = true;
            }
        }
        self.time = self.time.max(id.time);
        Some(())
    }
}

impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Done;

    fn boot(_: &mut Context<'_, Self>) -> Self {
        Node { items: Vec::new(), early: Vec::new(), time: 0 }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        if let Some(operation) = self.operation(request.edit) {
            let id = Id { time: self.time + 1, node: context.me() };
            let change = Change { id, operation };
            self.apply(change);
            context.broadcast(Message::Change(change));
        }
        context.output(Done(request.number));
    }

    fn on_message(&mut self, _: NodeId, message: Message, _: &mut Context<'_, Self>) {
        let Message::Change(change) = message;
        self.early.push(change);
        // A change has a greater id than the character that it names, so one pass is enough.
        let mut early = std::mem::take(&mut self.early);
        early.sort_by_key(|change| change.id);
        early.retain(|change| self.apply(*change).is_none());
        self.early = early;
    }

    fn on_timer(&mut self, (): (), _: &mut Context<'_, Self>) {
        todo!("stage 4: send again what the network may have lost")
    }
}

impl SharedText for Node {
    fn text(&self) -> String {
        self.visible().map(|item| item.character).collect()
    }
}
