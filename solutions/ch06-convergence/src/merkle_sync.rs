//! Finding the difference.
//!
//! Contract: `harness/ch06/src/merkle_sync/contract.rs`. Lesson: `cargo xtask lesson merkle_sync`.

// learner: begin
use std::collections::BTreeMap;
// learner: end
use std::hash::{DefaultHasher, Hash, Hasher};

use ch06::merkle_sync::{Answer, Config, Entry, MerkleSync, Request, Table};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// A hash that is the same at every replica. It is of use from stage 4 on.
pub fn hash(value: impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

// learner: begin
/// How often a replica starts a comparison.
const COMPARE_MS: u64 = 250;

/// A branch of the tree. Branches are numbered level by level, from the root to the leaves.
type Branch = usize;

const ROOT: Branch = 0;
const CHILDREN: usize = 8;
const FIRST_LEAF: Branch = 1 + CHILDREN + CHILDREN * CHILDREN;
const LEAVES: usize = CHILDREN * CHILDREN * CHILDREN;

/// A table with a tree of hashes over it (DeCandia et al. 2007, §4.7).
#[derive(Clone, Debug, Hash)]
struct Tree {
    /// The entries of each leaf that has any.
    leaves: BTreeMap<Branch, Table>,
    /// For each branch, the sum of the hashes of all entries below it. A sum does not depend on the order of arrival.
    hashes: Vec<u64>,
}

impl Tree {
    /// Takes an entry if it is newer than the present one, and returns whether it is.
    fn take(&mut self, key: u64, entry: Entry) -> bool {
        // The key is hashed so that keys with a pattern are spread evenly, too.
        let mut branch = FIRST_LEAF + (hash(key) % LEAVES as u64) as usize;
        let leaf = self.leaves.entry(branch).or_default();
        if leaf.get(&key) >= Some(&entry) {
            return false;
        }
        let digest = |entry: Entry| hash((key, entry));
        let change = digest(entry).wrapping_sub(leaf.insert(key, entry).map_or(0, digest));
        loop {
            self.hashes[branch] = self.hashes[branch].wrapping_add(change);
            if branch == ROOT {
                return true;
            }
            branch = (branch - 1) / CHILDREN;
        }
    }

    /// The entries of a leaf.
    fn leaf(&self, leaf: Branch) -> Table {
        self.leaves.get(&leaf).cloned().unwrap_or_default()
    }

    /// The next step of a comparison that has found this branch to differ.
    fn below(&self, branch: Branch) -> Message {
        if branch >= FIRST_LEAF {
            return Message::Leaf { leaf: branch, entries: self.leaf(branch) };
        }
        let first = branch * CHILDREN + 1;
        Message::Hashes { first, hashes: self.hashes[first..first + CHILDREN].to_vec() }
    }

    /// All entries.
    fn table(&self) -> Table {
        self.leaves.values().flatten().map(|(key, entry)| (*key, *entry)).collect()
    }
}

// learner: end
/// What replicas send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // learner: begin
    // learner: | // Stage 2: what lets another replica catch up?
    // learner: | // Stage 4: what is enough to see that two tables are equal?
    // learner: | // Stage 5: what comes next if they are not?
    /// The sender's hashes of the branches from `first` on.
    Hashes { first: Branch, hashes: Vec<u64> },
    /// All entries that the sender has in a leaf.
    Leaf { leaf: Branch, entries: Table },
    /// Entries that the receiver lacked.
    Newer(Table),
    // learner: end
}

/// What a replica remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // Stage 1: the entries. Stage 5: what else?
    tree: Tree,
    // learner: end
}

// learner: begin
impl Node {
    /// Takes an entry if it is newer, and writes it to the log without a sync.
    fn learn(&mut self, key: u64, entry: Entry, context: &mut Context<'_, Self>) {
        if self.tree.take(key, entry) {
            context.disk().append("entries", &(key, entry));
        }
    }
}

// learner: end
impl Process for Node {
    type Message = Message;
    type Timer = ();
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _backup: &Table = &context.config().backup;
        // learner: | // Stage 2: start the timer. Stage 3: what is on the disk?
        // learner: | todo!("stage 1: start from the backup")
        let mut tree = Tree { leaves: BTreeMap::new(), hashes: vec![0; FIRST_LEAF + LEAVES] };
        for (key, entry) in &context.config().backup {
            tree.take(*key, *entry);
        }
        // A torn record was never synced, so no answer depends on it.
        for (key, entry) in context.disk().log("entries").into_iter().flatten() {
            tree.take(key, entry);
        }
        context.set_timer((), COMPARE_MS);
        Node { tree }
        // learner: end
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match request {
        // learner: |     Request::Write { entry: Entry { .. }, .. } => todo!("stage 1: keep the newer entry, and answer"),
        // learner: |     Request::Read { .. } => todo!("stage 1: answer with the table"),
        // learner: | }
        match request {
            Request::Write { number, key, entry } => {
                self.learn(key, entry, context);
                // Also if the entry is not newer: the one that wins may have come from a replica, without a sync.
                context.disk().sync();
                context.output(Answer::Done { number });
            }
            Request::Read { number } => context.output(Answer::Table { number, table: self.tree.table() }),
        }
        // learner: end
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (from, &context);
        // learner: | match message {}
        // Every message says what it is about. So a late one does no harm, and the next comparison repairs a loss.
        match message {
            Message::Hashes { first, hashes } => {
                for (branch, theirs) in (first..).zip(hashes) {
                    if self.tree.hashes[branch] != theirs {
                        context.send(from, self.tree.below(branch));
                    }
                }
            }
            Message::Leaf { leaf, entries } => {
                let mut newer = self.tree.leaf(leaf);
                newer.retain(|key, mine| entries.get(key) < Some(mine));
                entries.into_iter().for_each(|(key, entry)| self.learn(key, entry, context));
                if !newer.is_empty() {
                    context.send(from, Message::Newer(newer));
                }
            }
            Message::Newer(newer) => newer.into_iter().for_each(|(key, entry)| self.learn(key, entry, context)),
        }
        // learner: end
    }

    fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 2: tell the others what you have")
        // Both sides learn from a comparison, so only one of each pair starts it.
        let me = context.me();
        for peer in context.peers().filter(|peer| *peer > me) {
            context.send(peer, Message::Hashes { first: ROOT, hashes: vec![self.tree.hashes[ROOT]] });
        }
        context.set_timer((), COMPARE_MS);
        // learner: end
    }
}

impl MerkleSync for Node {}
