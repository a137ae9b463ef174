//! Who is in the group?
//!
//! Contract: `harness/ch04/src/swim_membership/contract.rs`. Lesson: `cargo xtask lesson swim_membership`.

use std::collections::BTreeSet;
// learner: begin
use std::fmt;
// learner: end

use ch04::swim_membership::{Contact, Leave, Left, Membership};
use harness::{Context, NodeId, Process};
// learner: begin
use rand::seq::SliceRandom;
// learner: end
use serde::{Deserialize, Serialize};
// learner: begin
// learner: |
// learner: | // You will probably need these too.
// learner: | #[allow(unused_imports)]
// learner: | use rand::{RngExt as _, seq::SliceRandom as _};
// learner: end

// learner: begin
/// A node probes one member in each period, in milliseconds.
const PERIOD_MS: u64 = 250;

/// How long a node waits for an ack before it asks others to try, in milliseconds: a little over one round trip.
const ACK_MS: u64 = 60;

/// How long a suspect has to object, in milliseconds.
const SUSPICION_MS: u64 = 4_000;

/// How long a leaving node keeps spreading its goodbye, in milliseconds.
const GOODBYE_MS: u64 = 750;

/// How many members are asked for help with a probe, or are told of a goodbye at once.
const HELPERS: usize = 3;

/// What is said of a node. Within one incarnation, a later status overrides an earlier one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
enum Status {
    Alive,
    Suspect,
    Dead,
    Left,
}

/// A claim about a node. The greater of two rumours wins, and only the node itself raises its incarnation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Rumour {
    incarnation: u32,
    status: Status,
}

/// The greatest rumour about each node, indexed by node. Removed nodes stay, so that old rumours can't bring them back.
#[derive(Clone, Hash, Serialize, Deserialize)]
pub struct Table(Vec<Option<Rumour>>);

/// Identifies one attempt of a node to reach another.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Probe {
    by: NodeId,
    of: NodeId,
    period: u64,
}

// learner: end
/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // learner: begin
    // learner: | // Stage 1: a question and its answer. Which news travels with them?
    Ping(Probe, Table),
    Ack(Probe, Table),
    PingFor(Probe, Table),
    // learner: end
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // learner: begin
    // learner: | // Stage 1: when do you ping? Stage 4: when do you give up on a node?
    Period,
    NoAck,
    Suspicion(NodeId),
    Goodbye,
    // learner: end
}

/// A node's state. It is lost in a crash.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // Stage 1: which nodes have you heard of? From stage 2 on: what have you heard of each?
    table: Table,
    /// All other nodes, in a random order. A node moves to the end when it has had its turn.
    turns: Vec<NodeId>,
    period: u64,
    /// The probe of this period, until it is answered.
    unanswered: Option<Probe>,
    has_left: bool,
    // learner: end
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = Contact;
    type Input = Leave;
    type Output = Left;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let Contact(_contact) = *context.config();
        // learner: | todo!("stage 1: begin to ping your contact")
        let mut table = Table(vec![None; context.node_count()]);
        // If the others remember an earlier life, they will say so, and this node will object.
        table.set(context.me(), Rumour { incarnation: 0, status: Status::Alive });
        let mut turns: Vec<NodeId> = context.peers().collect();
        turns.shuffle(context.random());
        let mut node = Node { table, turns, period: 0, unanswered: None, has_left: false };
        node.begin_period(context);
        node
        // learner: end
    }

    fn on_input(&mut self, _: Leave, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 5: say goodbye, and then output `Left`")
        self.table.set(context.me(), self.table.with_status(context.me(), Status::Left));
        for member in self.helpers(None) {
            self.ping(member, context);
        }
        context.set_timer(Timer::Goodbye, GOODBYE_MS);
        // learner: end
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (from, &context);
        // learner: | match message {}
        if self.has_left {
            return;
        }
        let (Message::Ping(_, table) | Message::Ack(_, table) | Message::PingFor(_, table)) = &message;
        self.merge(table, context);
        match message {
            Message::Ping(probe, _) => context.send(from, Message::Ack(probe, self.table.clone())),
            Message::PingFor(probe, _) => context.send(probe.of, Message::Ping(probe, self.table.clone())),
            Message::Ack(probe, _) => self.on_ack(probe, context),
        }
        // learner: end
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match timer {}
        match timer {
            _ if self.has_left => {}
            Timer::Period => self.begin_period(context),
            Timer::NoAck => self.ask_for_help(context),
            Timer::Suspicion(node) => self.accuse(node, Status::Dead, context),
            Timer::Goodbye => {
                self.has_left = true;
                context.output(Left);
            }
        }
        // learner: end
    }
}

impl Membership for Node {
    fn members(&self) -> BTreeSet<NodeId> {
        // learner: begin
        // learner: | todo!("stage 1: the nodes that you list, this one included")
        (0..self.table.0.len()).map(NodeId::new).filter(|node| self.table.lists(*node)).collect()
        // learner: end
    }
}
// learner: begin

/// Probing: finding out which members are silent.
impl Node {
    fn begin_period(&mut self, context: &mut Context<'_, Self>) {
        if let Some(probe) = self.unanswered.take() {
            self.accuse(probe.of, Status::Suspect, context);
        }
        if let Some(member) = self.next_turn(Table::lists) {
            self.unanswered = Some(self.ping(member, context));
            // Help costs many messages, so it is not asked for again and again for a suspect.
            if self.table.get(member).is_some_and(|known| known.status == Status::Alive) {
                context.set_timer(Timer::NoAck, ACK_MS);
            }
        }
        if self.period.is_multiple_of(2) {
            self.reach_out(context);
        }
        self.period += 1;
        context.set_timer(Timer::Period, PERIOD_MS);
    }

    /// Pings nodes that are not listed. The contact may have booted by now, and a removed node may have been behind a
    /// partition.
    fn reach_out(&mut self, context: &mut Context<'_, Self>) {
        let Contact(contact) = *context.config();
        if !self.table.lists(contact) {
            self.ping(contact, context);
        }
        if let Some(removed) = self.next_turn(Table::has_removed) {
            self.ping(removed, context);
        }
    }

    /// The node of this kind that has waited longest for its turn.
    fn next_turn(&mut self, is_wanted: fn(&Table, NodeId) -> bool) -> Option<NodeId> {
        let place = self.turns.iter().position(|node| is_wanted(&self.table, *node))?;
        self.turns[place..].rotate_left(1);
        self.turns.last().copied()
    }

    fn ping(&self, node: NodeId, context: &mut Context<'_, Self>) -> Probe {
        let probe = Probe { by: context.me(), of: node, period: self.period };
        context.send(node, Message::Ping(probe, self.table.clone()));
        probe
    }

    /// Asks other members to ping the silent node, because only the link to it may be at fault.
    fn ask_for_help(&self, context: &mut Context<'_, Self>) {
        let Some(probe) = self.unanswered else { return };
        for helper in self.helpers(Some(probe.of)) {
            context.send(helper, Message::PingFor(probe, self.table.clone()));
        }
    }

    /// A few members: those that were probed most recently.
    fn helpers(&self, except: Option<NodeId>) -> Vec<NodeId> {
        let members = self.turns.iter().rev().copied().filter(|node| self.table.lists(*node));
        members.filter(|node| Some(*node) != except).take(HELPERS).collect()
    }

    fn on_ack(&mut self, probe: Probe, context: &mut Context<'_, Self>) {
        if probe.by != context.me() {
            context.send(probe.by, Message::Ack(probe, self.table.clone()));
        } else if self.unanswered == Some(probe) {
            self.unanswered = None;
            context.cancel_timer(&Timer::NoAck);
        }
    }
}

/// Rumours: deciding what to believe.
impl Node {
    fn merge(&mut self, table: &Table, context: &mut Context<'_, Self>) {
        for (node, rumour) in table.0.iter().enumerate() {
            if let Some(rumour) = rumour {
                self.hear(NodeId::new(node), *rumour, context);
            }
        }
    }

    fn accuse(&mut self, node: NodeId, status: Status, context: &mut Context<'_, Self>) {
        self.hear(node, self.table.with_status(node, status), context);
    }

    fn hear(&mut self, node: NodeId, rumour: Rumour, context: &mut Context<'_, Self>) {
        let known = self.table.get(node);
        if Some(rumour) <= known {
            return;
        }
        if node == context.me() {
            // The objection has to beat the rumour, which may be about an earlier life with a higher incarnation.
            let own = known.expect("a node knows itself");
            return self.table.set(node, Rumour { incarnation: rumour.incarnation + 1, ..own });
        }
        self.table.set(node, rumour);
        match rumour.status {
            Status::Suspect => context.set_timer(Timer::Suspicion(node), SUSPICION_MS),
            _ => context.cancel_timer(&Timer::Suspicion(node)),
        }
    }
}

impl Table {
    fn get(&self, node: NodeId) -> Option<Rumour> {
        self.0[node.index()]
    }

    fn set(&mut self, node: NodeId, rumour: Rumour) {
        self.0[node.index()] = Some(rumour);
    }

    /// A rumour with this status about the latest known incarnation of a node.
    fn with_status(&self, node: NodeId, status: Status) -> Rumour {
        Rumour { incarnation: self.get(node).map_or(0, |known| known.incarnation), status }
    }

    /// Whether the node counts as a member. A suspect still does.
    fn lists(&self, node: NodeId) -> bool {
        matches!(self.get(node), Some(Rumour { status: Status::Alive | Status::Suspect, .. }))
    }

    fn has_removed(&self, node: NodeId) -> bool {
        self.get(node).is_some() && !self.lists(node)
    }
}

impl fmt::Debug for Table {
    /// A short form, for the diagrams: `[n1 Alive 0, n3 Dead 2]`.
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let known = self.0.iter().enumerate().filter_map(|(node, rumour)| Some((NodeId::new(node), (*rumour)?)));
        let words = known.map(|(node, Rumour { incarnation, status })| format!("{node} {status:?} {incarnation}"));
        write!(out, "[{}]", words.collect::<Vec<_>>().join(", "))
    }
}

impl fmt::Debug for Probe {
    /// A short form, for the diagrams: `n1>n3#7`.
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}>{}#{}", self.by, self.of, self.period)
    }
}
// learner: end
