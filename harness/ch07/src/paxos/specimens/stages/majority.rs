//! One decision.
//!
//! Contract: `harness/ch07/src/paxos/contract.rs`. Lesson: `cargo xtask lesson paxos`.
//!
//! Up to stage 1: the node that is asked decides when a majority has accepted its value. There are no ballots yet, so
//! acceptors accept everything.

use std::collections::BTreeSet;

use ch07::paxos::{Decided, Paxos, Propose, Value};
use harness::{Context, NodeId, Process};
use serde::{Deserialize, Serialize};

// You will probably need this in stage 3.
#[allow(unused_imports)]
use rand::RngExt as _;

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    /// The proposer asks an acceptor to accept the value.
    Accept { value: Value },
    /// The acceptor has accepted it.
    Accepted { value: Value },
    // Stage 2 needs another request and its answer.
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // Stage 3: when is it time to try again?
}

/// What a node remembers until it crashes.
#[derive(Clone, Debug, Default, Hash)]
pub struct Node {
    /// The nodes that have accepted the proposer's value.
    acceptors: BTreeSet<NodeId>,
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
        for node in context.nodes() {
            context.send(node, Message::Accept { value });
        }
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        match message {
            Message::Accept { value } => context.send(from, Message::Accepted { value }),
            Message::Accepted { value } => {
                self.acceptors.insert(from);
                if self.acceptors.len() >= majority(context) {
                    context.output(Decided(value));
                }
            }
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        let _ = context;
        match timer {}
    }
}

fn majority(context: &Context<'_, Node>) -> usize {
    context.node_count() / 2 + 1
}

impl Paxos for Node {}
