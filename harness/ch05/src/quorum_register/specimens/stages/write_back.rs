//! One register on many nodes.
//!
//! Contract: `harness/ch05/src/quorum_register/contract.rs`. Lesson: `cargo xtask lesson quorum_register`.
//!
//! Up to stage 2: a reader makes a majority keep what it has found, and only then answers. There are no timestamps
//! yet, so the register can be written only once.

use std::collections::{BTreeMap, BTreeSet};

use ch05::quorum_register::{Answer, Config, Operation, Outcome, QuorumRegister, Request, RequestId};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Send me your copy.
    Ask { id: RequestId },
    /// This is my copy.
    Have { id: RequestId, copy: Option<u32> },
    /// Adopt this copy, unless yours is newer.
    Keep { id: RequestId, copy: Option<u32> },
    /// I have done that. This is not a `Have`, so a late answer to the first round does not count in the second.
    Kept { id: RequestId },
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // Stage 4: what if an answer never comes?
}

/// A read in its first round.
#[derive(Clone, Debug, Default, Hash)]
struct Task {
    /// The replicas that have answered in this round. It is a set, so that a duplicate counts once.
    answered: BTreeSet<NodeId>,
    /// The newest copy among the answers. With only one write, a value is newer than `None`.
    newest: Option<u32>,
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    copy: Option<u32>,
    asking: BTreeMap<RequestId, Task>,
    /// For each request in its last round: the replicas that have answered, and what the client will be told.
    keeping: BTreeMap<RequestId, (BTreeSet<NodeId>, Outcome)>,
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        // Stage 5: restart from the disk.
        Node { copy: None, asking: BTreeMap::new(), keeping: BTreeMap::new() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        match request.operation {
            Operation::Read => self.begin_asking(request.id, context),
            Operation::Write(value) => self.begin_keeping(request.id, Some(value), Outcome::Written, context),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Ask { id } => context.send(from, Message::Have { id, copy: self.copy }),
            Message::Have { id, copy } => self.count_have(from, id, copy, context),
            Message::Keep { id, copy } => {
                // A reader that has found nothing must not erase a value.
                self.copy = copy.or(self.copy);
                context.send(from, Message::Kept { id });
            }
            Message::Kept { id } => self.count_kept(from, id, context),
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let _ = context;
        match timer {}
    }
}

impl Node {
    /// Begins the first round of a read.
    fn begin_asking(&mut self, id: RequestId, context: &mut Context<'_, Self>) {
        self.asking.insert(id, Task::default());
        for node in context.nodes() {
            context.send(node, Message::Ask { id });
        }
    }

    /// Counts an answer to `Ask`. The round is over when a majority has answered.
    fn count_have(&mut self, from: NodeId, id: RequestId, copy: Option<u32>, context: &mut Context<'_, Self>) {
        let Some(task) = self.asking.get_mut(&id) else { return };
        task.answered.insert(from);
        task.newest = task.newest.or(copy);
        if task.answered.len() > context.node_count() / 2 {
            // Perhaps only one replica has this copy. If the read returned it now, a later read could miss it.
            let newest = task.newest;
            self.asking.remove(&id);
            self.begin_keeping(id, newest, Outcome::Value(newest), context);
        }
    }

    /// Begins the only round of a write, or the second round of a read.
    fn begin_keeping(&mut self, id: RequestId, copy: Option<u32>, outcome: Outcome, context: &mut Context<'_, Self>) {
        self.keeping.insert(id, (BTreeSet::new(), outcome));
        for node in context.nodes() {
            context.send(node, Message::Keep { id, copy });
        }
    }

    /// Counts an answer to `Keep`. The request is done when a majority has answered.
    fn count_kept(&mut self, from: NodeId, id: RequestId, context: &mut Context<'_, Self>) {
        let Some((answered, outcome)) = self.keeping.get_mut(&id) else { return };
        answered.insert(from);
        if answered.len() > context.node_count() / 2 {
            context.output(Answer { id, outcome: *outcome });
            // Later answers find no request, so the client is answered only once.
            self.keeping.remove(&id);
        }
    }
}

impl QuorumRegister for Node {}
