//! One random walk: a run of replicas in which the exercise chooses each move. An [`Oracle`] tracks which updates each
//! node can know of, and judges the answers.
//!
//! States are interned, and a handler runs once for each state and input, so most moves are only looked up. Time is not
//! exact here, so a violation is only a suspicion until [`random_walks`](crate::random_walks) has replayed it.
//!
//! So a shortcut in this file can miss a bug or waste a replay, but it can't fail correct code. An *update* is a
//! client's change of the replicated value, and a *link* is the messages from one node to another.
//!
//! The term *move* is defined in `search/src/lib.rs`.

use std::hash::Hash;
use std::ops::Range;

use explore::Violation;
use rand::RngExt;
use sim::digest::{Map, digest};
use sim::{Protocol, Random, Seed};
use worlds::processes::Fact;

use crate::cache::OutcomeCache;
use crate::frontier::MAX_NODES;
use crate::model::Model;
use crate::moves::{Act, Move};
use crate::node::Node;
use crate::small::Bounds;
use crate::states::{Input, StateTable};

/// The index of the request that asks a node for its value. An exercise lists it first among its requests.
pub(crate) const READ: u8 = 0;

/// A fault-free phase is given up after this many rounds of timers. It only bounds the work for nodes whose states
/// never stop changing.
const MAX_ROUNDS: usize = 40;

/// At most this many messages are delivered in one round of a fault-free phase, or looked at on one link. A move names
/// a message by its position on the link in a `u8`, so this must not exceed 256.
const MAX_MESSAGES: usize = 250;

/// How many steps of each class count as [rare](Walk::is_rare). The value only decides where the budget is spent.
const RARE_UNTIL: usize = 12;

/// This many timers in a row count as the work of one handler call. It is a rough estimate, for the budget.
const TIMERS_PER_CALL: usize = 6;

/// The names of the checks that a run fails, and its violation.
pub struct Blame(pub &'static [&'static str], pub Box<Violation>);

/// Judges replicas. Unlike the monitor of an exhaustive search, it is told of each delivery, so it knows what a node
/// can have heard of.
pub trait Oracle: Clone + Default + 'static {
    /// The types of the contract.
    type Of: Protocol;

    /// How long the nodes may take to agree once there are no faults, in milliseconds.
    const RECOVERY_MS: u64;

    /// The request with this serial number as its id. A walk makes the same few requests many times.
    fn numbered(request: <Self::Of as Protocol>::Input, number: u32) -> <Self::Of as Protocol>::Input;

    /// A node gets the request with this index.
    fn asked(&mut self, node: u8, which: u8);

    /// Judges an answer, or notes a crash.
    ///
    /// # Errors
    ///
    /// If the node may not give this answer.
    fn see(&mut self, node: u8, fact: &Fact<Self::Of>) -> Result<(), Blame>;

    /// The updates that this node can know of, and that its messages can therefore carry, a bit for each.
    fn news(&self, node: u8) -> u128;

    /// A message that can carry these updates reaches a node.
    fn hears(&mut self, node: u8, updates: u128);

    /// A fault-free phase begins. Its deliveries are not reported, so from here on the oracle has to assume that every
    /// node has heard from all others. The next answers are those of reads at the end of the phase.
    fn recovered(&mut self);

    /// Judges the cluster after those reads, given the bytes on each disk.
    ///
    /// # Errors
    ///
    /// If it may not stay like that.
    fn settled(&self, disks: &[usize]) -> Result<(), Blame>;

    /// The nodes that the violation of [`settled`](Oracle::settled) speaks of. The story ends at the last event of any
    /// of them. Without this, it ends at the first node that the violation is about.
    fn blamed(&self, _disks: &[usize]) -> Vec<u8> {
        Vec::new()
    }
}

/// The run seems to break the promises of these checks. There are none if a node has panicked, or never
/// stops sending to itself.
pub struct Suspect(pub(crate) &'static [&'static str]);

/// The result of some moves. An error ends the walk with a suspected violation.
pub type WalkResult = Result<(), Suspect>;

#[derive(Clone, Copy)]
struct SentMessage {
    from: u8,
    to: u8,
    /// The number under which its contents are interned.
    message: u32,
    /// The updates that its sender could know of when it sent it, a bit for each.
    updates: u128,
}

/// The cluster between two moves, without its messages.
#[derive(Clone, Default)]
struct Position<O> {
    state_ids: [u32; MAX_NODES],
    /// For each sender and receiver, the index in `Walk::messages` at which the new messages of that link begin.
    /// Earlier ones have arrived or were skipped, and only `redeliver` reaches them.
    passed: [[usize; MAX_NODES]; MAX_NODES],
    oracle: O,
}

/// A cluster that an exercise leads through a run. A node is read whenever it may show something new.
pub struct Walk<'a, O> {
    /// The source of all choices.
    pub random: Random,
    /// The number of nodes.
    pub nodes: u8,
    cache: OutcomeCache<'a>,
    /// For each node, the index in the cache of the outcome of its first boot. Every run begins with these.
    boots: Vec<usize>,
    now: Position<O>,
    /// The messages of this run in sending order. Delivered ones stay, because they may arrive again.
    messages: Vec<SentMessage>,
    /// Caches the size of the disk in bytes, by node and state.
    disks: Map<(u8, u32), usize>,
    /// For each class of steps, the first few cluster states that it has led to, over all runs; see `is_rare`.
    kinds: Map<u64, Vec<[u32; MAX_NODES]>>,
    /// The node that crashes in its next handler that writes.
    crashing_node: Option<u8>,
    /// The moves of this run, from which it can be replayed.
    pub(crate) moves: Vec<Move>,
    /// How many runs have begun. Each `try_and_undo` counts as one.
    pub(crate) runs: usize,
}

#[allow(clippy::missing_errors_doc, reason = "every move fails in the same way, see `Suspect`")]
impl<'a, O: Oracle> Walk<'a, O> {
    pub(crate) fn new(model: &'a mut dyn Model, bounds: Bounds) -> Self {
        let nodes = model.nodes();
        let mut states = StateTable::new(model, bounds);
        // Both settings let more states compare equal, so that more moves are found in the cache. Without the boot
        // count, a restart mostly leads to a known state.
        states.counts_boots = false;
        // A node that saves an unchanged value at every tick would otherwise seem to write forever, and each such write
        // that it does not sync would make a new state.
        states.initial_node = Node::without_rewrites();
        let mut cache = OutcomeCache::new(states);
        // The seed is fixed, so the same code gets the same walks whatever the seed of the check is.
        let random = Seed::new(0).stream("walk");
        let boots = (0..nodes).map(|node| cache.boot(node)).collect();
        Walk {
            random,
            nodes,
            cache,
            boots,
            now: Position::default(),
            messages: Vec::new(),
            disks: Map::default(),
            kinds: Map::default(),
            crashing_node: None,
            moves: Vec::new(),
            runs: 0,
        }
    }

    /// Begins a new run.
    pub(crate) fn begin(&mut self) -> WalkResult {
        self.now = Position::default();
        self.crashing_node = None;
        self.messages.clear();
        self.moves.clear();
        self.runs += 1;
        (0..self.nodes).try_for_each(|node| self.apply_outcome(node, self.boots[usize::from(node)]))
    }

    /// The work so far, in handler calls. Timers in a row are cheap, because no state is saved between them.
    pub(crate) fn calls(&self) -> usize {
        self.cache.calls() + self.cache.states.waited / TIMERS_PER_CALL
    }

    /// The oracle of this run.
    pub fn oracle(&self) -> &O {
        &self.now.oracle
    }

    /// The number of a node's state, which includes its disk.
    pub fn state(&self, node: u8) -> u32 {
        self.now.state_ids[usize::from(node)]
    }

    /// Records the step that has just taken `node` from the state `before` to its current one, and returns whether few
    /// steps like it have been seen. Such a step may have taken a seldom used path through the code, so the caller
    /// tries more faults after it.
    ///
    /// Steps are in one class if they agree in three things: the caller's `kind`, whether the disk has changed, and
    /// whether its synced part has changed. For example, learning of an update without saving it is a class of its own.
    /// A step is rare if it leads to one of the first `RARE_UNTIL` distinct cluster states of its class, and is the
    /// first to do so. So a second call for the same step returns false.
    pub fn is_rare(&mut self, node: u8, before: u32, kind: impl Hash) -> bool {
        let [old, new] =
            [before, self.state(node)].map(|state| &self.cache.states.nodes[usize::from(node)][state as usize].disk);
        let states = self.kinds.entry(digest(&(kind, old == new, old.durable() == new.durable()))).or_default();
        let is_rare = states.len() < RARE_UNTIL && !states.contains(&self.now.state_ids);
        states.extend(is_rare.then_some(self.now.state_ids));
        is_rare
    }

    /// True with probability `1 / times`.
    pub fn one_in(&mut self, times: u32) -> bool {
        self.random.random_range(0..times) == 0
    }

    /// Tries some moves, and takes them back. If they end in a suspected violation, they stay, for the replay.
    pub fn try_and_undo(&mut self, make_moves: impl FnOnce(&mut Self) -> WalkResult) -> WalkResult {
        let before = self.now.clone();
        let messages = self.messages.len();
        let moves = self.moves.len();
        self.runs += 1;
        make_moves(self)?;
        self.now = before;
        self.messages.truncate(messages);
        self.moves.truncate(moves);
        Ok(())
    }

    /// During these moves, the node crashes in the first handler that writes.
    pub fn with_crash_on_write(&mut self, node: u8, make_moves: impl FnOnce(&mut Self) -> WalkResult) -> WalkResult {
        self.crashing_node = Some(node);
        make_moves(self)?;
        self.crashing_node = None;
        Ok(())
    }

    /// Makes the requests with these indices. Only the last can be [interrupted](Self::with_crash_on_write).
    pub fn ask(&mut self, node: u8, requests: Range<u8>) -> WalkResult {
        let crashing_node = self.crashing_node;
        let end = requests.end;
        for which in requests {
            self.crashing_node = crashing_node.filter(|_| which + 1 == end);
            self.now.oracle.asked(node, which);
            self.make_move(node, Act::Request(which), Input::Request(which))?;
        }
        self.read(node)
    }

    /// Fires the next timers of a node, or `all` that are running.
    pub fn fire_timers(&mut self, node: u8, all: bool) -> WalkResult {
        self.make_move(node, Act::Rest { all }, Input::Rest { all })?;
        self.read(node)
    }

    /// Restarts a node. Half of the time it loses all that it has not synced, and otherwise any part.
    pub fn restart(&mut self, node: u8) -> WalkResult {
        let crash_outcomes = self.cache.crash_outcomes(node, self.state(node), Input::Crash);
        // The first of the outcomes is the one in which no unsynced write survives.
        let outcome = if self.one_in(2) { crash_outcomes.start } else { self.random.random_range(crash_outcomes) };
        self.moves.push(Move { node, act: Act::Crash, crash_point: Some(self.cache.crash_point(outcome)) });
        self.apply_outcome(node, outcome)?;
        self.read(node)
    }

    /// Whether the link has a message, and its sender has heard of no further update since it sent the last one.
    pub fn is_fresh(&self, from: u8, to: u8) -> bool {
        self.link(from, to).next().is_some_and(|index| self.messages[index].updates == self.now.oracle.news(from))
    }

    /// Delivers the last `max_messages` of the new messages on a link, in order. The others are held back.
    pub fn deliver_new(&mut self, from: u8, to: u8, max_messages: usize) -> WalkResult {
        let passed = std::mem::replace(&mut self.now.passed[usize::from(from)][usize::from(to)], self.messages.len());
        let count = self.link(from, to).take_while(|index| *index >= passed).take(max_messages).count();
        (0..count).rev().try_for_each(|newer| self.deliver(from, to, newer))?;
        self.read(to)
    }

    /// How many messages were ever sent on a link.
    pub fn sent(&self, from: u8, to: u8) -> usize {
        self.link(from, to).count()
    }

    /// Delivers a message late or once more, if there is one after which `newer` others were sent on its link.
    pub fn redeliver(&mut self, from: u8, to: u8, newer: usize) -> WalkResult {
        self.deliver(from, to, newer)?;
        self.read(to)
    }

    /// Lets the nodes talk without faults, until they have stopped writing and the oracle accepts their answers.
    pub fn converge(&mut self) -> WalkResult {
        // A node may gossip to one peer per round, so it takes a round for each peer to show that nothing is left to
        // spread. Equal answers alone don't show that, because an update may be invisible in them.
        self.run_without_faults(self.nodes - 1)
    }

    /// A cheaper fault-free phase for the end of a run, where no later move relies on what the nodes have heard.
    pub fn finish(&mut self) -> WalkResult {
        self.run_without_faults(0)
    }

    /// Approximates `RECOVERY_MS` without faults by rounds of timers and deliveries. It ends early once no node has written
    /// for `quiet_rounds` rounds in a row and the oracle accepts the answers.
    ///
    /// The whole phase is recorded as one move. A replay runs it for its full time with real timers, and only that can
    /// fail a check.
    fn run_without_faults(&mut self, quiet_rounds: u8) -> WalkResult {
        // The move concerns all nodes, so its `node` means nothing.
        self.moves.push(Move { node: 0, act: Act::Recovery, crash_point: None });
        // This tells the oracle that every node may know whatever any node knows. No update is made during the phase,
        // so its deliveries can add nothing to that, and `round` need not report them with `hears`.
        self.now.oracle.recovered();
        let mut spent_us = [0; MAX_NODES];
        let mut quiet = 0;
        for _ in 0..MAX_ROUNDS {
            let before = self.now.state_ids;
            quiet = if self.round(&mut spent_us)? { 0 } else { quiet + 1 };
            // A round that changes no state would only repeat itself.
            if self.now.state_ids == before {
                break;
            }
            // A rejected answer is no violation yet, because the nodes still have time. Only the last poll counts.
            if quiet >= quiet_rounds && self.poll().is_ok() {
                return Ok(());
            }
        }
        self.poll()
    }

    /// Each node that has time left fires its timers, and all that follows is delivered. Returns whether any node has
    /// written. There is no common clock: `spent_us` is how long each node has waited for its own timers in this phase.
    fn round(&mut self, spent_us: &mut [u64]) -> Result<bool, Suspect> {
        // Messages from before the phase are not delivered in it. They stay, so that later moves can deliver them late.
        let held = self.messages.len();
        let mut wrote = false;
        // Cached states have only approximate times, so a node gets twice its deadline. The factor is only a margin
        // against needless replays, which apply the exact deadline.
        for (node, spent_us) in (0..self.nodes).zip(spent_us).filter(|(_, us)| **us < 2 * O::RECOVERY_MS * 1_000) {
            let outcome = self.step(node, Input::Rest { all: true })?;
            *spent_us += self.cache.at(outcome).passed_us;
            wrote |= self.cache.at(outcome).wrote;
        }
        for index in held..held + MAX_MESSAGES {
            let Some(&SentMessage { from, to, message, .. }) = self.messages.get(index) else { break };
            let outcome = self.step(to, Input::Message { from, message, after_silence: false })?;
            wrote |= self.cache.at(outcome).wrote;
        }
        // Later moves name a message by its position on its link. A replay sends other messages in this phase, so both
        // forget the phase's messages, and the positions agree. All have been delivered, except those beyond
        // `MAX_MESSAGES`. If losing these keeps the nodes from agreeing, the replay clears the suspicion.
        self.messages.truncate(held);
        Ok(wrote)
    }

    /// Reads every node, and judges the cluster as if the fault-free phase ended now.
    fn poll(&mut self) -> WalkResult {
        let mut disks = [0; MAX_NODES];
        for (node, bytes) in (0..self.nodes).zip(&mut disks) {
            self.step(node, Input::Request(READ))?;
            let state = self.state(node);
            let disk = &self.cache.states.nodes[usize::from(node)][state as usize].disk;
            *bytes = *self.disks.entry((node, state)).or_insert_with(|| disk.written().size_bytes());
        }
        self.now.oracle.settled(&disks[..self.nodes.into()]).map_err(|Blame(checks, _)| Suspect(checks))
    }

    /// The indices of the messages on a link, the latest first.
    fn link(&self, from: u8, to: u8) -> impl Iterator<Item = usize> {
        let all = self.messages.iter().enumerate().rev();
        all.filter(move |(_, sent)| (sent.from, sent.to) == (from, to)).map(|(index, _)| index).take(MAX_MESSAGES)
    }

    fn deliver(&mut self, from: u8, to: u8, newer: usize) -> WalkResult {
        let Some(index) = self.link(from, to).nth(newer) else { return Ok(()) };
        let SentMessage { message, updates, .. } = self.messages[index];
        self.now.oracle.hears(to, updates);
        self.make_move(
            to,
            Act::Deliver { from, newer: newer as u8 },
            Input::Message { from, message, after_silence: false },
        )
    }

    fn read(&mut self, node: u8) -> WalkResult {
        self.make_move(node, Act::Request(READ), Input::Request(READ))
    }

    /// Runs a handler and records the move. `act` and `input` are the same event, as a replay and as the cache name it.
    fn make_move(&mut self, node: u8, act: Act, input: Input) -> WalkResult {
        let mut outcome = self.cache.step(node, self.state(node), input);
        let mut crash_point = None;
        if self.crashing_node == Some(node) && self.cache.at(outcome).wrote {
            let crash_outcomes = self.cache.crash_outcomes(node, self.state(node), input);
            if !crash_outcomes.is_empty() {
                outcome = self.random.random_range(crash_outcomes);
                crash_point = Some(self.cache.crash_point(outcome));
                self.crashing_node = None;
            }
        }
        self.moves.push(Move { node, act, crash_point });
        self.apply_outcome(node, outcome)
    }

    /// Runs a handler within a fault-free phase, without recording a move. Returns the index of its outcome.
    fn step(&mut self, node: u8, input: Input) -> Result<usize, Suspect> {
        let outcome = self.cache.step(node, self.state(node), input);
        self.apply_outcome(node, outcome).map(|()| outcome)
    }

    /// Applies the outcome of a handler.
    fn apply_outcome(&mut self, node: u8, outcome: usize) -> WalkResult {
        let outcome = self.cache.at(outcome);
        let updates = self.now.oracle.news(node);
        if outcome.is_fatal {
            return Err(Suspect(&[]));
        }
        self.now.state_ids[usize::from(node)] = outcome.state_id;
        self.messages.extend(outcome.sent.iter().map(|&(to, message)| SentMessage {
            from: node,
            to,
            message,
            updates,
        }));
        let mut facts = outcome.facts.iter().map(|fact| typed_fact::<O>(self.cache.states.model, *fact));
        facts.try_for_each(|fact| self.now.oracle.see(node, fact)).map_err(|Blame(checks, _)| Suspect(checks))
    }
}

/// The output, crash or other observation that is interned under this number.
pub(crate) fn typed_fact<O: Oracle>(model: &dyn Model, fact: u32) -> &Fact<O::Of> {
    model.fact(fact).downcast_ref().expect("the oracle is for this protocol")
}
