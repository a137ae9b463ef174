//! A log without its beginning: Raft with snapshots.
//!
//! Contract: `harness/ch07/src/raft_snapshot/contract.rs`. Lesson: `cargo xtask lesson raft_snapshot`.

use ch07::raft_snapshot::{Ask, Bytes, Entry, Group, Index, RaftSnapshot, Role, Term, Told};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need these too.
#[allow(unused_imports)]
use ch07::raft_snapshot::{LEASE_MS, Standing};
#[allow(unused_imports)]
use rand::RngExt as _;

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // Stage 1: as in `raft`. Stage 4: what do you send to a node that lacks compacted entries?
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // Stage 1: as in `raft`.
}

/// A node's in-memory state. What must survive a crash is on the disk as well.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // Stage 1: as in `raft`, and what the service was told. Stage 2: where does the log begin?
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Group;
    type Input = Ask<Bytes, Bytes>;
    type Output = Told<Bytes, Bytes>;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let _ = context;
        todo!("stage 1: boot as in `raft`; stage 3: restart from the snapshot")
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let _ = (from, message, &context);
        todo!("stage 1: handle messages as in `raft`, and tell the service what changes")
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let _ = (timer, &context);
        todo!("stage 1: handle timers as in `raft`")
    }

    fn on_input(&mut self, ask: Ask<Bytes, Bytes>, context: &mut Context<'_, Self>) {
        let _ = context;
        match ask {
            Ask::Propose(_command) => todo!("stage 1: if you lead, append the command and output its index"),
            Ask::Keep(_index, _state) => todo!("stage 2: replace the entries up to the index with the snapshot"),
        }
    }
}

impl RaftSnapshot for Node {
    fn role(&self) -> Role {
        todo!("stage 1: return the role")
    }

    fn term(&self) -> Term {
        todo!("stage 1: return the term")
    }

    fn vote(&self) -> Option<NodeId> {
        todo!("stage 1: return the vote")
    }

    fn state(&self) -> (Index, Term) {
        todo!("stage 1: return zeros; stage 2: the snapshot's index and term")
    }

    fn entry(&self, index: Index) -> Option<Entry> {
        let _ = index;
        todo!("stage 1: return the entry with that index")
    }
}
