//! One register on many nodes.
//!
//! Contract: `harness/ch05/src/quorum_register/contract.rs`. Lesson: `cargo xtask lesson quorum_register`.
//!
//! Up to stage 4: a round's message is sent again until a majority has answered. Nothing is on the disk yet.

use std::collections::BTreeMap;

use ch05::quorum_register::{Answer, Config, Operation, Outcome, QuorumRegister, Request, RequestId};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// Send me your copy.
    Ask { round: Round },
    /// Adopt this copy, unless yours is newer.
    Keep { round: Round, copy: Copy },
    /// I have done that, and this is my copy now.
    Done { round: Round, copy: Copy },
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    /// Some replica may not have heard of this round.
    Again(Round),
}

/// A timestamp: a count, and the node that wrote. The greater stamp is the later one. The lesson adds the request's id,
/// so that no two writes of one node share a stamp. Here the method `second` ensures that instead.
pub type Stamp = (u64, NodeId);

/// The number of a round at its node. An answer names its round, so a late answer does not count in the next one.
pub type Round = u64;

/// What a replica holds.
#[derive(Clone, Copy, Debug, Hash, Serialize, Deserialize)]
pub struct Copy {
    stamp: Stamp,
    value: Option<u32>,
}

/// A request in progress.
#[derive(Clone, Debug, Hash)]
struct Task {
    id: RequestId,
    phase: Phase,
    /// The replicas that have answered in this round.
    answered: Vec<NodeId>,
    /// The newest copy among the answers.
    newest: Copy,
}

#[derive(Clone, Copy, Debug, Hash)]
enum Phase {
    /// Finding out what the newest copy is.
    Ask(Operation),
    /// Making sure that a majority has a copy that is as new as this one.
    Keep(Copy, Outcome),
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    copy: Copy,
    /// How many rounds this node has begun.
    rounds: u64,
    tasks: BTreeMap<Round, Task>,
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Config;
    type Input = Request;
    type Output = Answer;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        // Stage 5: restart from the disk.
        let copy = Copy { stamp: (0, NodeId::new(0)), value: None };
        Node { copy, rounds: 0, tasks: BTreeMap::new() }
    }

    fn on_input(&mut self, request: Request, context: &mut Context<'_, Self>) {
        self.begin(request.id, Phase::Ask(request.operation), context);
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Ask { round } => context.send(from, Message::Done { round, copy: self.copy }),
            Message::Keep { round, copy } => {
                self.keep(copy);
                context.send(from, Message::Done { round, copy: self.copy });
            }
            Message::Done { round, copy } => self.count(from, round, copy, context),
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let Timer::Again(round) = timer;
        // A retry sends the same message. A write that started over could take effect twice.
        if self.tasks.contains_key(&round) {
            self.send(round, context);
        }
    }
}

impl Node {
    /// Begins a round, and counts this node's own answer.
    fn begin(&mut self, id: RequestId, phase: Phase, context: &mut Context<'_, Self>) {
        self.rounds += 1;
        let round = self.rounds;
        if let Phase::Keep(copy, _) = phase {
            self.keep(copy);
        }
        self.tasks.insert(round, Task { id, phase, answered: Vec::new(), newest: self.copy });
        self.send(round, context);
        self.count(context.me(), round, self.copy, context);
    }

    /// Sends a round's message to all other replicas that have not answered it, and retries until they do.
    fn send(&mut self, round: Round, context: &mut Context<'_, Self>) {
        let task = &self.tasks[&round];
        let message = match task.phase {
            Phase::Ask(_) => Message::Ask { round },
            Phase::Keep(copy, _) => Message::Keep { round, copy },
        };
        for peer in context.peers().filter(|peer| !task.answered.contains(peer)) {
            context.send(peer, message.clone());
        }
        context.set_timer(Timer::Again(round), 2 * context.config().round_trip_ms);
    }

    /// Adopts a newer copy.
    fn keep(&mut self, copy: Copy) {
        if copy.stamp > self.copy.stamp {
            self.copy = copy;
        }
    }

    /// Counts an answer, once for each replica. The round is over when a majority has answered.
    fn count(&mut self, from: NodeId, round: Round, copy: Copy, context: &mut Context<'_, Self>) {
        let Some(task) = self.tasks.get_mut(&round) else { return };
        if task.answered.contains(&from) {
            return;
        }
        task.answered.push(from);
        if copy.stamp > task.newest.stamp {
            task.newest = copy;
        }
        if task.answered.len() <= context.node_count() / 2 {
            return;
        }
        context.cancel_timer(&Timer::Again(round));
        let Task { id, phase, newest, .. } = self.tasks.remove(&round).expect("it was just there");
        match phase {
            Phase::Ask(operation) => self.begin(id, self.second(operation, newest, context), context),
            Phase::Keep(_, outcome) => context.output(Answer { id, outcome }),
        }
    }

    /// The second phase: what a majority has to keep, once the newest copy is known.
    fn second(&self, operation: Operation, newest: Copy, context: &Context<'_, Self>) -> Phase {
        match operation {
            Operation::Read => Phase::Keep(newest, Outcome::Value(newest.value)),
            Operation::Write(value) => {
                // Another write at this node may have found the same count. But `begin` has put that write into this
                // node's copy, so this one gets a greater stamp.
                let (count, _) = newest.stamp.max(self.copy.stamp);
                let copy = Copy { stamp: (count + 1, context.me()), value: Some(value) };
                Phase::Keep(copy, Outcome::Written)
            }
        }
    }
}

impl QuorumRegister for Node {}
