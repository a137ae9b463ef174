//! One register on many nodes.
//!
//! Contract: `harness/ch05/src/quorum_register/contract.rs`. Lesson: `cargo xtask lesson quorum_register`.
//!
//! Up to stage 1: a write and a read each take one round, which ends when a majority has answered. A reader does not
//! write back what it has found.

use std::collections::{BTreeMap, BTreeSet};

use ch05::quorum_register::{Answer, Config, Operation, Outcome, QuorumRegister, Request, RequestId};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Keep the value if this is a write, and send me your copy.
    Ask { request: Request },
    /// I have done that, and this is my copy now.
    Done { request: Request, copy: Option<u32> },
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // Stage 4: what if an answer never comes?
}

/// A request in progress.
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
    tasks: BTreeMap<RequestId, Task>,
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        // Stage 5: restart from the disk.
        Node { copy: None, tasks: BTreeMap::new() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        self.tasks.insert(request.id, Task::default());
        for node in context.nodes() {
            context.send(node, Message::Ask { request });
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Ask { request } => {
                if let Operation::Write(value) = request.operation {
                    self.copy = Some(value);
                }
                context.send(from, Message::Done { request, copy: self.copy });
            }
            Message::Done { request, copy } => self.count(from, request, copy, context),
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let _ = context;
        match timer {}
    }
}

impl Node {
    /// Counts an answer. The round is over when a majority has answered.
    fn count(&mut self, from: NodeId, request: Request, copy: Option<u32>, context: &mut Context<'_, Self>) {
        let Request { id, operation } = request;
        let Some(task) = self.tasks.get_mut(&id) else { return };
        task.answered.insert(from);
        task.newest = task.newest.or(copy);
        if task.answered.len() > context.node_count() / 2 {
            let outcome = if operation == Operation::Read { Outcome::Value(task.newest) } else { Outcome::Written };
            context.output(Answer { id, outcome });
            // Later answers find no task, so the client is answered only once.
            self.tasks.remove(&id);
        }
    }
}

impl QuorumRegister for Node {}
