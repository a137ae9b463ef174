//! One decision.
//!
//! Contract: `harness/ch07/src/paxos/contract.rs`. Lesson: `cargo xtask lesson paxos`.
//!
//! Up to stage 2: each request begins one attempt, which has a ballot and two phases. A failed attempt is not repeated,
//! and a duplicated answer still counts twice.

use ch07::paxos::{Decided, Paxos, Propose, Value};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need this in stage 3.
#[allow(unused_imports)]
use rand::RngExt as _;

/// The number of an attempt: a round, and the proposer. Ballots are ordered by the round first.
pub type Ballot = (u32, NodeId);

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// The proposer asks an acceptor to refuse all lower ballots from now on.
    Prepare { ballot: Ballot },
    /// The acceptor promises that, and reports the proposal that it accepted last.
    Promise { ballot: Ballot, accepted: Option<(Ballot, Value)> },
    /// The proposer asks an acceptor to accept the value.
    Accept { ballot: Ballot, value: Value },
    /// The acceptor has accepted it.
    Accepted { ballot: Ballot, value: Value },
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // Stage 3: when is it time to try again?
}

/// What a node remembers until it crashes.
#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    /// The highest ballot that the acceptor has promised. `None` is less than every ballot.
    promised: Option<Ballot>,
    /// The proposal that the acceptor has accepted last.
    accepted: Option<(Ballot, Value)>,
    /// The value that the proposer was asked for.
    wanted: Option<Value>,
    /// The ballot of the proposer's current attempt.
    ballot: Option<Ballot>,
    /// What each promise for that ballot has reported.
    promises: Vec<Option<(Ballot, Value)>>,
    /// The nodes that have accepted the proposer's value.
    acceptors: Vec<NodeId>,
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Propose;
    type Output = Decided;

    fn boot(_context: &mut Context<'_, Self>) -> Self {
        // Stage 4: restart from the disk.
        Node::default()
    }

    fn on_input(&mut self, Propose(value): Propose, context: &mut Context<'_, Self>) {
        self.wanted = Some(value);
        self.attempt(context);
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Prepare { ballot } if Some(ballot) >= self.promised => self.on_prepare(from, ballot, context),
            Message::Accept { ballot, value } if Some(ballot) >= self.promised => {
                self.on_accept(from, ballot, value, context);
            }
            // The acceptor has promised a higher ballot, so it does not answer.
            Message::Prepare { .. } | Message::Accept { .. } => {}
            Message::Promise { ballot, accepted } if Some(ballot) == self.ballot => {
                self.promises.push(accepted);
                if self.promises.len() == majority(context) {
                    self.propose(ballot, context);
                }
            }
            Message::Accepted { ballot, value } if Some(ballot) == self.ballot => {
                self.acceptors.push(from);
                if self.acceptors.len() == majority(context) {
                    context.output(Decided(value));
                }
            }
            // An answer to an earlier attempt says nothing about the current ballot.
            Message::Promise { .. } | Message::Accepted { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let _ = context;
        match timer {}
    }
}

/// The acceptor.
impl Node {
    fn on_prepare(&mut self, from: NodeId, ballot: Ballot, context: &mut Context<'_, Self>) {
        self.promised = Some(ballot);
        context.send(from, Message::Promise { ballot, accepted: self.accepted });
    }

    fn on_accept(&mut self, from: NodeId, ballot: Ballot, value: Value, context: &mut Context<'_, Self>) {
        // Accepting is a promise as well. The Prepare of this ballot may never have arrived.
        self.promised = Some(ballot);
        self.accepted = Some((ballot, value));
        context.send(from, Message::Accepted { ballot, value });
    }
}

/// The proposer.
impl Node {
    /// Begins the first phase of a new attempt, with a ballot above all known ballots.
    fn attempt(&mut self, context: &mut Context<'_, Self>) {
        let round = self.promised.max(self.ballot).map_or(0, |(round, _)| round);
        let ballot = (round + 1, context.me());
        self.ballot = Some(ballot);
        self.promises.clear();
        self.acceptors.clear();
        for node in context.nodes() {
            context.send(node, Message::Prepare { ballot });
        }
    }

    /// Begins the second phase, once a majority has promised.
    fn propose(&self, ballot: Ballot, context: &mut Context<'_, Self>) {
        // The value that was accepted under the highest ballot may have been chosen, so it replaces the wanted one.
        let highest = self.promises.iter().flatten().max();
        let value = highest.map(|(_, value)| *value).or(self.wanted).expect("only a node that was asked proposes");
        for node in context.nodes() {
            context.send(node, Message::Accept { ballot, value });
        }
    }
}

fn majority(context: &Context<'_, Node>) -> usize {
    context.node_count() / 2 + 1
}

impl Paxos for Node {}
