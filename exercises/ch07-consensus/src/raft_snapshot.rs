//! A log without its beginning: Raft with states.
//!
//! Contract: `harness/ch07/src/raft_snapshot/contract.rs`. Lesson: `cargo xtask lesson raft_snapshot`.

use ch07::raft_snapshot::{Ask, Bytes, Entry, Group, Index, RaftSnapshot, Role, Term, Told};
// There you find these, too, when you need them: LEASE_MS, Standing.
use harness::{Context, NodeId, Process};
// For random numbers: `use rand::RngExt;`.
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // What do you send to a node that lacks what nobody has any more?
}

/// What wakes a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // As in `raft`.
}

/// A node: its memory. What must survive a crash is on the disk as well.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // As in `raft`. But where does the log begin?
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Group;
    type Input = Ask<Bytes, Bytes>;
    type Output = Told<Bytes, Bytes>;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("begin with `raft`; what does the service have to be told first?")
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, message, context);
        todo!("as in `raft`; but may somebody be elected now?")
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let _ = (timer, context);
        todo!("as in `raft`")
    }

    fn on_input(&mut self, ask: Ask<Bytes, Bytes>, context: &mut Context<'_, Self>) {
        let _ = (ask, context);
        todo!("the service wants an entry in the log, or lets go of what is in its state")
    }
}

impl RaftSnapshot for Node {
    fn role(&self) -> Role {
        todo!()
    }

    fn term(&self) -> Term {
        todo!()
    }

    fn vote(&self) -> Option<NodeId> {
        todo!()
    }

    fn state(&self) -> (Index, Term) {
        todo!("zeros, as long as nothing is cut")
    }

    fn entry(&self, index: Index) -> Option<Entry> {
        let _ = index;
        todo!("which place in your log has that index?")
    }
}
