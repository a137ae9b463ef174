//! Stage 2: a member that misses one ping is dead, and stays dead.

use std::collections::BTreeSet;
use std::fmt;

use ch04::swim_membership::{Contact, Leave, Left, Membership};
use harness::{Context, NodeId, Process};
use rand::seq::SliceRandom;
use serde::{Deserialize, Serialize};

/// A node probes one member in each period, in milliseconds.
const PERIOD_MS: u64 = 250;

/// What is said of a node. A later status overrides an earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Status {
    Alive,
    Dead,
}

/// The worst news of each node, indexed by node. Removed nodes stay, so that old rumours can't bring them back.
#[derive(Clone, Debug, Hash, Serialize, Deserialize)]
pub struct Table(Vec<Option<Status>>);

/// Identifies one attempt of a node to reach another.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Probe {
    by: NodeId,
    of: NodeId,
    period: u64,
}

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    Ping(Probe, Table),
    Ack(Probe, Table),
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    Period,
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    table: Table,
    /// All other nodes, in a random order. A node moves to the end when it has had its turn.
    turns: Vec<NodeId>,
    period: u64,
    /// The probe of this period, until it is answered.
    unanswered: Option<Probe>,
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Contact;
    type Input = Leave;
    type Output = Left;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        let mut table = Table(vec![None; context.node_count()]);
        table.set(context.me(), Status::Alive);
        let mut turns: Vec<NodeId> = context.peers().collect();
        turns.shuffle(context.random());
        let mut node = Node { table, turns, period: 0, unanswered: None };
        node.begin_period(context);
        node
    }

    fn on_input(&mut self, _: Leave, _context: &mut Context<'_, Self>) {
        todo!("stage 5: say goodbye, and then output `Left`")
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        let (Message::Ping(_, table) | Message::Ack(_, table)) = &message;
        self.table.merge(table);
        match message {
            Message::Ping(probe, _) => context.send(from, Message::Ack(probe, self.table.clone())),
            Message::Ack(probe, _) => self.unanswered = self.unanswered.filter(|open| *open != probe),
        }
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        match timer {
            Timer::Period => self.begin_period(context),
        }
    }
}

impl Membership for Node {
    fn members(&self) -> BTreeSet<NodeId> {
        (0..self.table.0.len()).map(NodeId::new).filter(|node| self.table.lists(*node)).collect()
    }
}

/// Probing: finding out which members are silent.
impl Node {
    fn begin_period(&mut self, context: &mut Context<'_, Self>) {
        if let Some(probe) = self.unanswered.take() {
            self.table.set(probe.of, Status::Dead);
        }
        if let Some(member) = self.next_turn() {
            self.unanswered = Some(self.ping(member, context));
        }
        if self.period.is_multiple_of(2) {
            self.reach_out(context);
        }
        self.period += 1;
        context.set_timer(Timer::Period, PERIOD_MS);
    }

    /// Pings the contact if it is not listed. It may have booted by now.
    fn reach_out(&mut self, context: &mut Context<'_, Self>) {
        let Contact(contact) = *context.config();
        if !self.table.lists(contact) {
            self.ping(contact, context);
        }
    }

    /// The member that has waited longest for its turn.
    fn next_turn(&mut self) -> Option<NodeId> {
        let place = self.turns.iter().position(|node| self.table.lists(*node))?;
        self.turns[place..].rotate_left(1);
        self.turns.last().copied()
    }

    fn ping(&self, node: NodeId, context: &mut Context<'_, Self>) -> Probe {
        let probe = Probe { by: context.me(), of: node, period: self.period };
        context.send(node, Message::Ping(probe, self.table.clone()));
        probe
    }
}

impl Table {
    fn merge(&mut self, other: &Table) {
        for (own, theirs) in self.0.iter_mut().zip(&other.0) {
            *own = (*own).max(*theirs);
        }
    }

    fn set(&mut self, node: NodeId, status: Status) {
        self.0[node.index()] = Some(status);
    }

    /// Whether the node counts as a member.
    fn lists(&self, node: NodeId) -> bool {
        self.0[node.index()] == Some(Status::Alive)
    }
}

impl fmt::Debug for Probe {
    /// A short form, for the diagrams: `n1>n3#7`.
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}>{}#{}", self.by, self.of, self.period)
    }
}
