//! Typing apart.
//!
//! Contract: `harness/ch06/src/sequence_crdt/contract.rs`. Lesson: `cargo xtask lesson sequence_crdt`.

use ch06::sequence_crdt::{Done, Edit, Request, SharedText};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// learner: begin
/// How often a node tells the others what it has.
const GOSSIP_MS: u64 = 500;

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
    /// How many changes its node had made before.
    number: usize,
    operation: Operation,
}

/// A character of the list. A deleted one stays, because a change that is on its way may name it.
#[derive(Clone, Debug, Hash)]
struct Item {
    id: Id,
    character: char,
    is_deleted: bool,
}

// learner: end
/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // learner: begin
    // learner: | // Stage 2: how do you tell the others of an edit?
    /// Changes, in an order in which they can be applied.
    Changes(Vec<Change>),
    /// How many changes of each node the sender has.
    Counts(Vec<usize>),
    // learner: end
}

/// What a node remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // The characters of its text.
    /// A replicated growable array, RGA (Roh et al. 2011).
    items: Vec<Item>,
    /// The changes in the order in which they were applied here.
    changes: Vec<Change>,
    /// For each node, how many of its changes are applied.
    counts: Vec<usize>,
    /// The greatest time of any applied change.
    time: u64,
    // learner: end
}

// learner: begin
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

    /// Applies a change. `None` if it is a duplicate, or has come too early: gossip will bring that one again.
    fn apply(&mut self, change: Change) -> Option<()> {
        let Change { id, number, operation } = change;
        if number != self.counts[id.node.index()] {
            return None;
        }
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
        self.counts[id.node.index()] += 1;
        self.time = self.time.max(id.time);
        self.changes.push(change);
        Some(())
    }

    /// Applies changes, and makes them durable before anybody can see them.
    fn learn(&mut self, mut changes: Vec<Change>, context: &mut Context<'_, Self>) {
        changes.retain(|change| self.apply(*change).is_some());
        if !changes.is_empty() {
            context.disk().append("changes", &changes);
            context.disk().sync();
        }
    }
}

// learner: end
impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = ();
    type Input = Request;
    type Output = Done;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 1: start with an empty text; stage 5: restart from the disk")
        let mut node = Node { items: Vec::new(), changes: Vec::new(), counts: vec![0; context.node_count()], time: 0 };
        // A torn record was never synced, so nobody has seen its changes here.
        for change in context.disk().log::<Vec<Change>>("changes").into_iter().flatten().flatten() {
            node.apply(change);
        }
        context.set_timer((), GOSSIP_MS);
        node
        // learner: end
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match request.edit {
        // learner: |     Edit::Insert { .. } => todo!("stage 1: insert the character, and answer"),
        // learner: |     Edit::Delete { .. } => todo!("stage 1: delete the character, and answer"),
        // learner: | }
        if let Some(operation) = self.operation(request.edit) {
            let id = Id { time: self.time + 1, node: context.me() };
            let change = Change { id, number: self.counts[id.node.index()], operation };
            self.learn(vec![change], context);
            context.broadcast(Message::Changes(vec![change]));
        }
        context.output(Done(request.number));
        // learner: end
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (from, &context);
        // learner: | match message {}
        match message {
            Message::Changes(changes) => self.learn(changes, context),
            Message::Counts(counts) if counts == self.counts => {}
            Message::Counts(counts) => {
                // The changes of other nodes are passed on too, because their node may be gone.
                let is_missing = |change: &Change| change.number >= counts[change.id.node.index()];
                let missing: Vec<Change> = self.changes.iter().copied().filter(is_missing).collect();
                if !missing.is_empty() {
                    context.send(from, Message::Changes(missing));
                }
            }
        }
        // learner: end
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 4: send again what the network may have lost")
        context.broadcast(Message::Counts(self.counts.clone()));
        context.set_timer((), GOSSIP_MS);
        // learner: end
    }
}

impl SharedText for Node {
    fn text(&self) -> String {
        // learner: begin
        // learner: | todo!("stage 1: the characters, in order")
        self.visible().map(|item| item.character).collect()
        // learner: end
    }
}
