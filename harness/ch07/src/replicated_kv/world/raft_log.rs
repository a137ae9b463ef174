//! A log for a store, made of a node of [`raft`](crate::raft). It relies only on stages 1 to 4 of that contract.
//!
//! A [`Command`] of Raft is only a number. So a leader collects the store's entries in a *batch*, and gives the batch a
//! number. When a majority has the batch on its disks, the leader asks Raft for that number as a command. A node hands its
//! store the batches in the order in which its Raft applies their numbers, and fetches those that it lacks. The order is
//! stored only by Raft, so a Raft that loses a command loses writes.
//!
//! A store may also read without the log, which needs a true [`Standing`]. Raft's contract offers nothing for that, so this
//! layer adds three rules:
//!
//! - The leader sends heartbeats of its own. If a majority answers one without having reached a later term, no later leader
//!   had been elected when it was sent. That moment is the leader's `confirmed_ms`.
//! - A new leader waits until the leases of earlier leaders have ended, before it asks Raft for anything.
//! - A node hands over only what a leader has handed over before. So no client hears of an entry that the leader's store lacks.
//!
//! There are no snapshots: every batch is kept, and handed over again after a restart.

mod election;
mod leadership;

use std::any::Any;
use std::collections::{BTreeMap, VecDeque};

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};
use shared_log::{Ask, Group, Index, LEASE_MS, Standing, Told};

use crate::raft::contract::{self as raft, Command, Output, Raft, Role, Term};
use crate::raft::world::CONFIG;
pub use election::Election;
use leadership::{Batch, Leadership, count_at_once, size_bytes};

/// The interval between heartbeats, and between attempts to store or fetch a batch, in milliseconds.
const TICK_MS: u64 = 50;

/// The shortest interval between two batches, in milliseconds. With it, ten seconds of any load stay within the
/// [`MAX_COMMANDS`](raft::MAX_COMMANDS) that the checks of `raft` have tried.
const BATCH_INTERVAL_MS: u64 = 30;

/// What a new leader adds to [`LEASE_MS`], because clocks drift and show whole milliseconds.
const LEASE_MARGIN_MS: u64 = 2;

/// The most batches that a node asks for at a time.
const MAX_FETCHED: usize = 32;

/// The name of the batches on the disk, which this layer shares with Raft.
const BATCHES: &str = "the batches of the store";

type Context<'a, R> = sim::Context<'a, RaftLog<R>>;

/// The messages between nodes. `M` is the message of Raft.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Message<M> {
    /// A message from one node of Raft to another.
    Raft(M),
    /// The receiver is to store this batch under this number.
    Store(Command, Batch),
    /// The sender has the batch with this number on its disk.
    Stored(Command),
    /// The sender lacks the batches with these numbers.
    Fetch(Vec<Command>),
    /// The sender leads.
    Heartbeat(Heartbeat),
    /// The sender had not reached a later term when it got this heartbeat. Its Raft had applied the log up to this index.
    Confirm(Heartbeat, raft::Index),
}

/// What a leader tells the other nodes at every tick.
#[derive(Clone, Copy, Debug, Hash, Serialize, Deserialize)]
pub struct Heartbeat {
    term: Term,
    /// The index of the leader's blank entry. It tells two leaderships apart, also if a node leads twice in one term.
    since: Index,
    /// The index in Raft's log up to which the leader has handed over the batches.
    released: raft::Index,
    /// When the heartbeat was sent, on the leader's monotonic clock.
    sent_ms: u64,
}

/// The timers of a node. `T` is the timer of Raft.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Timer<T> {
    /// A timer of Raft.
    Raft(T),
    /// Fires every [`TICK_MS`].
    Tick,
    /// The leader may send its next batch.
    NextBatch,
}

/// One node's part of the log.
#[derive(Clone, Hash)]
pub struct RaftLog<R> {
    raft: R,
    /// The batches on this node's disk.
    batches: BTreeMap<Command, Batch>,
    /// The commands that Raft has applied, and whose batches are not handed over yet, each with its index in Raft's log.
    applied: VecDeque<(raft::Index, Command)>,
    /// The index of the last command that Raft has applied since the boot.
    last_applied: raft::Index,
    /// The index in Raft's log up to which batches may be handed over.
    released: raft::Index,
    /// The index of the last entry that the store was handed.
    handed: Index,
    /// The state of this node as the leader, if Raft says that it is one.
    leadership: Option<Leadership>,
    /// The sender of the last heartbeat, and that heartbeat.
    heard: Option<(NodeId, Heartbeat)>,
    /// What the store was told last.
    standing: Standing,
}

impl<R: Raft> RaftLog<R> {
    /// The role, term and vote of this node's Raft.
    pub fn election(&self) -> Election {
        Election::of(&self.raft)
    }

    /// Runs a handler of Raft, and takes note of what it has changed.
    fn run_raft(&mut self, context: &mut Context<'_, R>, handler: impl FnOnce(&mut R, &mut sim::Context<'_, R>)) {
        let outputs = context.within(&CONFIG, Message::Raft, Timer::Raft, |context| handler(&mut self.raft, context));
        self.follow_raft(outputs, context);
    }

    fn follow_raft(&mut self, outputs: Vec<Output>, context: &mut Context<'_, R>) {
        let leading_term = (self.raft.role() == Role::Leader).then(|| self.raft.term());
        if leading_term != self.leadership.as_ref().map(|leadership| leadership.term) {
            self.leadership = leading_term.map(|term| Leadership::new(term, self.highest_command()));
            if self.leadership.is_some() {
                context.set_timer(Timer::NextBatch, LEASE_MS + LEASE_MARGIN_MS);
            }
        }
        for output in outputs {
            // Only a leader is asked for a command, and a leader refuses none.
            let Output::Applied { index, command } = output else { continue };
            self.applied.push_back((index, command));
            self.last_applied = index;
            if self.leadership.as_mut().is_some_and(|leadership| leadership.finish(command)) {
                self.released = index;
            }
        }
    }

    /// The highest number that this node knows to be taken. Its own batches are on its disk. Raft's log matters only if
    /// that disk has been replaced.
    fn highest_command(&self) -> Command {
        let in_log = (1..).map_while(|index| self.raft.entry(index)).filter_map(|entry| entry.command);
        in_log.chain(self.batches.keys().copied()).max().unwrap_or(Command(0))
    }

    fn store(&mut self, command: Command, batch: Batch, context: &mut Context<'_, R>) {
        if self.batches.get(&command) != Some(&batch) {
            context.disk().append(BATCHES, &(command, &batch));
            context.disk().sync();
            self.batches.insert(command, batch);
        }
    }

    /// Does whatever has become possible. Every handler ends with this.
    fn advance(&mut self, context: &mut Context<'_, R>) {
        let now_ms = context.elapsed_ms();
        let begun = self.leadership.as_mut().and_then(|it| it.begin_batch(context.me(), context.node_count(), now_ms));
        if let Some((command, batch)) = begun {
            self.store(command, batch.clone(), context);
            context.broadcast(Message::Store(command, batch));
            context.set_timer(Timer::NextBatch, BATCH_INTERVAL_MS);
        }
        let entries = self.take_entries(context);
        let standing = self.current_standing(context);
        if standing != self.standing {
            self.standing = standing;
            context.output(Told::Standing(standing));
        }
        entries.into_iter().for_each(|entry| context.output(entry));
    }

    /// The entries that the store may be handed next.
    fn take_entries(&mut self, context: &mut Context<'_, R>) -> Vec<Told<Vec<u8>, Vec<u8>>> {
        let mut entries = Vec::new();
        while let Some(&(_, command)) = self.applied.front().filter(|(index, _)| *index <= self.released) {
            let Some(batch) = self.batches.get(&command) else { break };
            self.applied.pop_front();
            for entry in batch {
                self.handed += 1;
                entries.push(Told::Entry(self.handed, entry.clone()));
            }
            if self.leadership.as_mut().is_some_and(|leadership| leadership.establish(command, self.handed)) {
                self.send_heartbeat(context);
            }
        }
        entries
    }

    fn current_standing(&self, context: &Context<'_, R>) -> Standing {
        let without_leader = Standing { committed: self.handed, ..Standing::default() };
        if let Some(leadership) = &self.leadership {
            let Some(since) = leadership.since() else { return without_leader };
            let confirmed_ms = leadership.confirmed_ms(context.node_count());
            return Standing { leader: Some(context.me()), since, confirmed_ms, ..without_leader };
        }
        let heard = self.heard.filter(|(_, heartbeat)| heartbeat.term >= self.raft.term());
        heard.map_or(without_leader, |(leader, Heartbeat { since, .. })| Standing {
            leader: Some(leader),
            since,
            ..without_leader
        })
    }

    fn send_heartbeat(&self, context: &mut Context<'_, R>) {
        let Some((term, since)) = self.leadership.as_ref().and_then(|it| Some((it.term, it.since()?))) else { return };
        let sent_ms = context.elapsed_ms();
        context.broadcast(Message::Heartbeat(Heartbeat { term, since, released: self.released, sent_ms }));
    }

    /// Sends a heartbeat, and repeats what may have been lost.
    fn tick(&self, context: &mut Context<'_, R>) {
        context.set_timer(Timer::Tick, TICK_MS);
        self.send_heartbeat(context);
        if let Some((command, holders)) = self.leadership.as_ref().and_then(Leadership::storing) {
            for peer in context.peers().filter(|peer| !holders.contains(peer)) {
                context.send(peer, Message::Store(command, self.batches[&command].clone()));
            }
        }
        let commands = self.applied.iter().map(|(_, command)| *command);
        let missing = Vec::from_iter(commands.filter(|it| !self.batches.contains_key(it)).take(MAX_FETCHED));
        if !missing.is_empty() {
            context.broadcast(Message::Fetch(missing));
        }
    }
}

/// The batches with which a node answers a request for these numbers. The other node asks for the rest at its next tick.
fn fetched(batches: &BTreeMap<Command, Batch>, commands: &[Command]) -> Vec<(Command, Batch)> {
    let known = commands.iter().filter_map(|command| batches.get_key_value(command));
    let count = count_at_once(known.clone().map(|(_, batch)| batch.iter().map(size_bytes).sum()));
    known.take(count).map(|(command, batch)| (*command, batch.clone())).collect()
}

impl<R: Raft> Process for RaftLog<R> {
    type Message = Message<R::Message>;
    type Timer = Timer<R::Timer>;
    type Config = Group;
    type Input = Ask<Vec<u8>, Vec<u8>>;
    type Output = Told<Vec<u8>, Vec<u8>>;

    fn boot(context: &mut Context<'_, R>) -> Self {
        let records: Vec<(Command, Batch)> = context.disk().log(BATCHES).into_iter().map_while(Result::ok).collect();
        context.disk().keep(BATCHES, 0..records.len());
        let mut raft = None;
        let outputs = context.within(&CONFIG, Message::Raft, Timer::Raft, |context| raft = Some(R::boot(context)));
        let mut log = RaftLog {
            raft: raft.expect("it has just been booted"),
            batches: records.into_iter().collect(),
            applied: VecDeque::new(),
            last_applied: 0,
            released: 0,
            handed: 0,
            leadership: None,
            heard: None,
            standing: Standing::default(),
        };
        log.follow_raft(outputs, context);
        context.set_timer(Timer::Tick, TICK_MS);
        log
    }

    fn on_message(&mut self, from: NodeId, message: Self::Message, context: &mut Context<'_, R>) {
        match message {
            Message::Raft(message) => self.run_raft(context, |raft, context| raft.on_message(from, message, context)),
            Message::Store(command, batch) => {
                self.store(command, batch, context);
                context.send(from, Message::Stored(command));
            }
            Message::Stored(command) => {
                if self.leadership.as_mut().is_some_and(|it| it.add_holder(command, from, context.node_count())) {
                    self.run_raft(context, |raft, context| raft.on_input(command, context));
                }
            }
            Message::Fetch(commands) => {
                for (command, batch) in fetched(&self.batches, &commands) {
                    context.send(from, Message::Store(command, batch));
                }
            }
            Message::Heartbeat(heartbeat) => {
                self.released = self.released.max(heartbeat.released);
                if heartbeat.term >= self.raft.term() {
                    self.heard = Some((from, heartbeat));
                    context.send(from, Message::Confirm(heartbeat, self.last_applied));
                }
            }
            Message::Confirm(Heartbeat { since, released, sent_ms, .. }, last_applied) => {
                if let Some(leadership) = self.leadership.as_mut().filter(|it| it.since() == Some(since)) {
                    leadership.confirm(from, sent_ms);
                    if last_applied < released {
                        leadership.note_lag(sent_ms);
                    }
                }
            }
        }
        self.advance(context);
    }

    fn on_timer(&mut self, timer: Self::Timer, context: &mut Context<'_, R>) {
        match timer {
            Timer::Raft(timer) => self.run_raft(context, |raft, context| raft.on_timer(timer, context)),
            Timer::Tick => self.tick(context),
            Timer::NextBatch => self.leadership.iter_mut().for_each(Leadership::allow_batch),
        }
        self.advance(context);
    }

    fn on_input(&mut self, request: Self::Input, context: &mut Context<'_, R>) {
        // A snapshot is of no use, because Raft's log can't be cut.
        let Ask::Propose(entry) = request else { return };
        if let Some(index) = self.leadership.as_mut().and_then(|leadership| leadership.propose(entry)) {
            context.output(Told::Proposed(index));
            self.advance(context);
        }
    }

    fn show_state_parts(&self, show: &mut dyn FnMut(&dyn Any)) {
        self.raft.show_state_parts(show);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_that_lacks_many_large_batches_gets_only_a_few_at_a_time() {
        let batches = BTreeMap::from_iter((1..=9).map(|number| (Command(number), vec![Some(vec![0; 400_000])])));
        let sent = fetched(&batches, &[99, 3, 4, 5, 6].map(Command));
        assert_eq!(Vec::from_iter(sent.iter().map(|(command, _)| command.0)), [3, 4]);
    }
}
