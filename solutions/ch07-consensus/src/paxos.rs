//! One decision.
//!
//! Contract: `harness/ch07/src/paxos/contract.rs`. Lesson: `cargo xtask lesson paxos`.

// learner: begin
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

// learner: end
use ch07::paxos::{Decided, Paxos, Propose};
// learner: begin
use ch07::paxos::Value;
// learner: end
use harness::{Context, NodeId, Process};
// learner: begin
use rand::RngExt;
// learner: end
use serde::{Deserialize, Serialize};
// learner: begin
// learner: |
// learner: | // You will probably need these too.
// learner: | #[allow(unused_imports)]
// learner: | use ch07::paxos::Value;
// learner: | #[allow(unused_imports)]
// learner: | use rand::RngExt as _;
// learner: end

// learner: begin
/// Identifies an attempt. No two attempts, by any nodes, have the same ballot.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Ballot {
    round: u32,
    node: NodeId,
}

impl fmt::Debug for Ballot {
    /// A short form, for the diagrams.
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}.{}", self.round, self.node)
    }
}

/// What an acceptor must never forget.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
struct Acceptor {
    promised: Option<Ballot>,
    accepted: Option<(Ballot, Value)>,
}

/// How far an attempt has come. An answer counts once for each node that gave it.
#[derive(Clone, Debug, Hash)]
enum Phase {
    Idle,
    /// The nodes that have promised, and what each had accepted before.
    Preparing(BTreeMap<NodeId, Option<(Ballot, Value)>>),
    /// The value, and the nodes that have accepted it.
    Accepting(Value, BTreeSet<NodeId>),
}

/// How long an attempt may take before a retry, in milliseconds: two round trips of the slowest messages.
const ATTEMPT_MS: u64 = 120;
// learner: end

/// What nodes send each other.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message {
    // learner: begin
    // learner: | // Stage 1 needs a request and its answer. Stage 2 needs another pair.
    Prepare { ballot: Ballot },
    Promise { ballot: Ballot, accepted: Option<(Ballot, Value)> },
    Accept { ballot: Ballot, value: Value },
    Accepted { ballot: Ballot },
    Refused { promised: Ballot },
    Chosen { value: Value },
    // learner: end
}

/// The node's timers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer {
    // learner: begin
    // learner: | // Stage 3: when is it time to try again?
    TryAgain,
    // learner: end
}

/// What a node remembers until it crashes.
#[derive(Clone, Debug, Hash)]
pub struct Node {
    // learner: begin
    // learner: | // What does an acceptor have to know? A proposer? A learner?
    acceptor: Acceptor,
    /// The value that the proposer was asked for.
    wanted: Option<Value>,
    ballot: Option<Ballot>,
    phase: Phase,
    /// How many attempts have failed.
    failures: u32,
    /// The highest round that other nodes are known to have promised.
    round: u32,
    decided: Option<Value>,
    // learner: end
}

impl Process for Node {
    type Message = Message;
    type Timer = Timer;
    type Config = ();
    type Input = Propose;
    type Output = Decided;

    fn boot(context: &mut Context<'_, Self>) -> Self {
        // learner: begin
        // learner: | let _ = context;
        // learner: | todo!("stage 1: start with nothing; stage 4: restart from the disk")
        let acceptor = context.disk().read("acceptor").unwrap_or_default();
        Node { acceptor, wanted: None, ballot: None, phase: Phase::Idle, failures: 0, round: 0, decided: None }
        // learner: end
    }

    fn on_input(&mut self, Propose(value): Propose, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (value, &context);
        // learner: | todo!("stage 1: ask all nodes to accept the value")
        match self.decided {
            Some(value) => self.tell(value, context),
            None if self.wanted.is_some() => {}
            None => {
                self.wanted = Some(value);
                self.attempt(context);
            }
        }
        // learner: end
    }

    fn on_message(&mut self, from: NodeId, message: Message, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = (from, &context);
        // learner: | match message {}
        match message {
            Message::Prepare { ballot } => self.on_prepare(from, ballot, context),
            Message::Promise { ballot, accepted } => self.on_promise(from, ballot, accepted, context),
            Message::Accept { ballot, value } => self.on_accept(from, ballot, value, context),
            Message::Accepted { ballot } => self.on_accepted(from, ballot, context),
            Message::Refused { promised } => self.round = self.round.max(promised.round),
            Message::Chosen { value } => self.learn(value, context),
        }
        // learner: end
    }

    fn on_timer(&mut self, timer: Timer, context: &mut Context<'_, Self>) {
        // learner: begin
        // learner: | let _ = context;
        // learner: | match timer {}
        let Timer::TryAgain = timer;
        if self.decided.is_none() {
            self.failures += 1;
            self.attempt(context);
        }
        // learner: end
    }
}

// learner: begin
/// The acceptor.
impl Node {
    fn on_prepare(&mut self, from: NodeId, ballot: Ballot, context: &mut Context<'_, Self>) {
        if self.refuses(from, ballot, context) {
            return;
        }
        self.acceptor.promised = Some(ballot);
        self.save(context);
        context.send(from, Message::Promise { ballot, accepted: self.acceptor.accepted });
    }

    fn on_accept(&mut self, from: NodeId, ballot: Ballot, value: Value, context: &mut Context<'_, Self>) {
        if self.refuses(from, ballot, context) {
            return;
        }
        self.acceptor.promised = Some(ballot);
        self.acceptor.accepted = Some((ballot, value));
        self.save(context);
        context.send(from, Message::Accepted { ballot });
    }

    /// Whether the acceptor has promised to refuse this ballot. If so, it sends the refusal.
    fn refuses(&self, from: NodeId, ballot: Ballot, context: &mut Context<'_, Self>) -> bool {
        let higher = self.acceptor.promised.filter(|promised| *promised > ballot);
        if let Some(promised) = higher {
            context.send(from, Message::Refused { promised });
        }
        higher.is_some()
    }

    /// Nobody may hear of a promise or an acceptance that a crash could undo.
    fn save(&self, context: &mut Context<'_, Self>) {
        context.disk().write("acceptor", &self.acceptor);
        context.disk().sync();
    }
}

/// The proposer.
impl Node {
    /// Starts a new attempt, with a ballot above all known ballots.
    fn attempt(&mut self, context: &mut Context<'_, Self>) {
        let promised = self.acceptor.promised.map_or(0, |promised| promised.round);
        self.round = self.round.max(promised) + 1;
        let ballot = Ballot { round: self.round, node: context.me() };
        self.ballot = Some(ballot);
        self.phase = Phase::Preparing(BTreeMap::new());
        // Promising to itself first puts the ballot on the disk before anybody hears of it, so it is never used again.
        self.acceptor.promised = Some(ballot);
        self.save(context);
        for node in context.nodes() {
            context.send(node, Message::Prepare { ballot });
        }
        // A random backoff that grows with each failure, so that one of two rivals gets enough time.
        let jitter_ms = context.random().random_range(0..ATTEMPT_MS << self.failures.min(3));
        context.set_timer(Timer::TryAgain, ATTEMPT_MS + jitter_ms);
    }

    fn on_promise(
        &mut self,
        from: NodeId,
        ballot: Ballot,
        accepted: Option<(Ballot, Value)>,
        context: &mut Context<'_, Self>,
    ) {
        let Phase::Preparing(promises) = &mut self.phase else { return };
        if self.ballot != Some(ballot) {
            return;
        }
        promises.insert(from, accepted);
        if promises.len() < majority(context) {
            return;
        }
        // The value accepted under the highest ballot may have been chosen. A value that no promise mentions was not.
        let bound = promises.values().flatten().max_by_key(|(ballot, _)| *ballot).map(|(_, value)| *value);
        let value = bound.or(self.wanted).expect("only a node that was asked makes attempts");
        self.phase = Phase::Accepting(value, BTreeSet::new());
        for node in context.nodes() {
            context.send(node, Message::Accept { ballot, value });
        }
    }

    fn on_accepted(&mut self, from: NodeId, ballot: Ballot, context: &mut Context<'_, Self>) {
        let Phase::Accepting(value, acceptors) = &mut self.phase else { return };
        if self.ballot != Some(ballot) {
            return;
        }
        acceptors.insert(from);
        if acceptors.len() >= majority(context) {
            let value = *value;
            self.learn(value, context);
        }
    }
}

/// The learner.
impl Node {
    fn learn(&mut self, value: Value, context: &mut Context<'_, Self>) {
        if self.decided.is_some() {
            return;
        }
        self.decided = Some(value);
        self.phase = Phase::Idle;
        context.cancel_timer(&Timer::TryAgain);
        if self.wanted.is_some() {
            self.tell(value, context);
        } else {
            context.output(Decided(value));
        }
    }

    /// A node that was asked tells all others, even a decision that it learnt from another node: others may have missed
    /// it.
    fn tell(&self, value: Value, context: &mut Context<'_, Self>) {
        context.output(Decided(value));
        context.broadcast(Message::Chosen { value });
    }
}

fn majority(context: &Context<'_, Node>) -> usize {
    context.node_count() / 2 + 1
}
// learner: end

impl Paxos for Node {}
