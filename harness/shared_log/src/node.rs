//! A replica and its log as one process.

use std::any::Any;
use std::collections::VecDeque;
use std::fmt;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sim::codec::{self, Codec};
use sim::{NodeId, Process, Random};

use crate::context::{Context, Host};
use crate::replica::{Index, Replica, Standing};

/// Who has a log in common.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Group {
    /// The replicas.
    pub members: Vec<NodeId>,
    /// The node that keeps the log, where it is [played](crate::played). It has no replica.
    pub keeper: Option<NodeId>,
    /// Where it is played: how long this node has an entry before its replica is handed it, in milliseconds.
    pub lag_ms: u64,
    /// Where it is [real](crate::real): how much longer than in the simulated world an answer may take, in milliseconds. There it is 0.
    pub slack_ms: u64,
}

/// What a node is told at boot.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Config<C> {
    /// Whose log it is.
    pub group: Group,
    /// What its replica is told; nothing for a node without one.
    pub replica: Option<C>,
}

impl<C: Serialize + DeserializeOwned> Codec for Config<C> {
    fn to_bytes(&self) -> Vec<u8> {
        codec::save(self)
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        codec::load(bytes)
    }
}

// ANCHOR: talk
/// What a replica asks of its log.
#[derive(Clone, Debug)]
pub enum Ask<E, S> {
    /// It wants an entry in the log. Where this node leads, [`Told::Proposed`] comes of it at once.
    Propose(E),
    /// All entries up to this index have led to this state, so nobody needs them any more.
    Keep(Index, S),
}

/// What a log tells its replica.
#[derive(Clone, Debug)]
pub enum Told<E, S> {
    /// What was proposed will stand there if it is committed.
    Proposed(Index),
    /// The entry at this index is committed. There is nothing in one with which the time of a leader begins.
    Entry(Index, Option<E>),
    /// This is what all entries up to this index have led to, in place of them.
    State(Index, S),
    /// Who leads, and how far the log is committed. One of these things has changed.
    Standing(Standing),
}
// ANCHOR_END: talk

/// What keeps the log of a replica: a process that runs on the same node, below it.
pub trait Log<R: Replica>:
    Process<Config = Group, Input = Ask<R::Entry, R::State>, Output = Told<R::Entry, R::State>>
{
}

impl<R: Replica, L> Log<R> for L where
    L: Process<Config = Group, Input = Ask<R::Entry, R::State>, Output = Told<R::Entry, R::State>>
{
}

/// What nodes send each other.
#[derive(Clone, Serialize, Deserialize)]
pub enum Message<L, R> {
    /// One log to another.
    Log(L),
    /// One replica to another.
    Replica(R),
}

impl<L: fmt::Debug, R: fmt::Debug> fmt::Debug for Message<L, R> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Message::Log(message) => message.fmt(out),
            Message::Replica(message) => message.fmt(out),
        }
    }
}

/// What wakes a node.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Timer<L, R> {
    /// Its log.
    Log(L),
    /// Its replica.
    Replica(R),
}

impl<L: fmt::Debug, R: fmt::Debug> fmt::Debug for Timer<L, R> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Timer::Log(timer) => timer.fmt(out),
            Timer::Replica(timer) => timer.fmt(out),
        }
    }
}

/// A node with a replica on top of a log.
#[derive(Clone, Hash)]
pub struct Node<L, R> {
    log: L,
    replica: Option<R>,
    seen: Seen,
}

/// What can be seen of a replica from below.
#[derive(Clone, Default, Hash)]
struct Seen {
    standing: Standing,
    leads: bool,
    handed: Index,
    proposed: u64,
    kept: (Index, usize),
}

impl<L, R> Node<L, R> {
    /// What keeps the log.
    pub fn log(&self) -> &L {
        &self.log
    }

    /// What runs on top of the log; nothing at a node that only keeps one.
    pub fn replica(&self) -> Option<&R> {
        self.replica.as_ref()
    }

    /// What the replica knows of the log.
    pub fn standing(&self) -> Standing {
        self.seen.standing
    }

    /// Whether the replica takes itself for the leader.
    pub fn leads(&self) -> bool {
        self.seen.leads
    }

    /// Up to where the replica was handed the log.
    pub fn handed(&self) -> Index {
        self.seen.handed
    }

    /// How many entries the replica was handed in this life that somebody has proposed.
    pub fn proposed(&self) -> u64 {
        self.seen.proposed
    }

    /// The last state that the replica has kept in this life, or was handed: its index, and its size in bytes.
    pub fn kept(&self) -> (Index, usize) {
        self.seen.kept
    }
}

fn size_bytes(state: &impl Serialize) -> usize {
    postcard::experimental::serialized_size(state).unwrap_or(usize::MAX)
}

/// A node without its replica, while that runs.
struct Below<'a, 'b, L: Log<R>, R: Replica> {
    log: &'a mut L,
    seen: &'a mut Seen,
    context: &'a mut sim::Context<'b, Node<L, R>>,
    /// What the replica has not heard of yet.
    told: VecDeque<Told<R::Entry, R::State>>,
}

impl<L: Log<R>, R: Replica> Below<'_, '_, L, R> {
    fn log(&mut self, step: impl FnOnce(&mut L, &mut sim::Context<'_, L>)) {
        let group = &self.context.config().group;
        let told = self.context.within(group, Message::Log, Timer::Log, |context| step(self.log, context));
        self.told.extend(told);
    }

    fn replica_config(&self) -> &R::Config {
        self.context.config().replica.as_ref().expect("a replica is told something")
    }

    /// Hands the replica everything, also what comes of its own doing.
    fn hand_over(&mut self, replica: &mut R) {
        while let Some(told) = self.told.pop_front() {
            match told {
                Told::Entry(index, entry) => {
                    self.seen.handed = index;
                    self.seen.proposed += u64::from(entry.is_some());
                    replica.on_entry(index, entry, &mut Context(self));
                }
                Told::State(index, state) => {
                    self.seen.handed = index;
                    self.seen.kept = (index, size_bytes(&state));
                    replica.on_state(index, state, &mut Context(self));
                }
                Told::Standing(standing) => {
                    self.seen.standing = standing;
                    self.seen.leads = standing.leader == Some(self.context.me());
                    replica.on_standing(&mut Context(self));
                }
                // Nobody has asked.
                Told::Proposed(_) => {}
            }
        }
    }
}

impl<L: Log<R>, R: Replica> Host<R> for Below<'_, '_, L, R> {
    fn me(&self) -> NodeId {
        self.context.me()
    }

    fn members(&self) -> &[NodeId] {
        &self.context.config().group.members
    }

    fn config(&self) -> &R::Config {
        self.replica_config()
    }

    fn clock_ms(&self) -> u64 {
        self.context.clock_ms()
    }

    fn elapsed_ms(&self) -> u64 {
        self.context.elapsed_ms()
    }

    fn random(&mut self) -> &mut Random {
        self.context.random()
    }

    fn send(&mut self, to: NodeId, message: R::Message) {
        self.context.send(to, Message::Replica(message));
    }

    fn set_timer(&mut self, timer: R::Timer, after_ms: u64) {
        self.context.set_timer(Timer::Replica(timer), after_ms);
    }

    fn cancel_timer(&mut self, timer: &R::Timer) {
        self.context.cancel_timer(&Timer::Replica(timer.clone()));
    }

    fn output(&mut self, output: R::Output) {
        self.context.output(output);
    }

    fn standing(&self) -> Standing {
        self.seen.standing
    }

    fn propose(&mut self, entry: R::Entry) -> Option<Index> {
        let before = self.told.len();
        self.log(|log, context| log.on_input(Ask::Propose(entry), context));
        let place = (before..self.told.len()).find(|place| matches!(self.told[*place], Told::Proposed(_)))?;
        if let Some(Told::Proposed(index)) = self.told.remove(place) { Some(index) } else { None }
    }

    /// As bytes, which is how it travels and lies on a disk: what is left out there is gone.
    fn keep(&mut self, index: Index, state: R::State) {
        let bytes = postcard::to_allocvec(&state).expect("a state can be written");
        let state = postcard::from_bytes(&bytes).expect("a state can be read back from its bytes");
        self.seen.kept = (index, bytes.len());
        self.log(|log, context| log.on_input(Ask::Keep(index, state), context));
    }
}

impl<L: Log<R>, R: Replica> Node<L, R> {
    /// The log takes a step, and the replica hears what comes of it.
    fn step(
        &mut self,
        context: &mut sim::Context<'_, Self>,
        log: impl FnOnce(&mut L, &mut sim::Context<'_, L>),
        replica: impl FnOnce(&mut R, &mut Context<'_, R>),
    ) {
        let Node { log: below, replica: above, seen } = self;
        let mut node = Below { log: below, seen, context, told: VecDeque::new() };
        node.log(log);
        let Some(above) = above else { return };
        replica(above, &mut Context(&mut node));
        node.hand_over(above);
    }
}

impl<L: Log<R>, R: Replica> Process for Node<L, R> {
    type Message = Message<L::Message, R::Message>;
    type Timer = Timer<L::Timer, R::Timer>;
    type Config = Config<R::Config>;
    type Input = R::Input;
    type Output = R::Output;

    fn boot(context: &mut sim::Context<'_, Self>) -> Self {
        let (mut log, config) = (None, context.config());
        let told = context.within(&config.group, Message::Log, Timer::Log, |context| log = Some(L::boot(context)));
        let (mut log, mut seen) = (log.expect("it has just been booted"), Seen::default());
        let mut node = Below { log: &mut log, seen: &mut seen, context, told: told.into() };
        let mut replica = config.replica.is_some().then(|| R::boot(&mut Context(&mut node)));
        if let Some(replica) = &mut replica {
            node.hand_over(replica);
        }
        Node { log, replica, seen }
    }

    fn on_message(&mut self, from: NodeId, message: Self::Message, context: &mut sim::Context<'_, Self>) {
        match message {
            Message::Log(message) => {
                self.step(context, |log, context| log.on_message(from, message, context), |_, _| ())
            }
            Message::Replica(message) => {
                self.step(context, |_, _| (), |replica, context| replica.on_message(from, message, context));
            }
        }
    }

    fn on_timer(&mut self, timer: Self::Timer, context: &mut sim::Context<'_, Self>) {
        match timer {
            Timer::Log(timer) => self.step(context, |log, context| log.on_timer(timer, context), |_, _| ()),
            Timer::Replica(timer) => {
                self.step(context, |_, _| (), |replica, context| replica.on_timer(timer, context));
            }
        }
    }

    fn on_input(&mut self, input: R::Input, context: &mut sim::Context<'_, Self>) {
        self.step(context, |_, _| (), |replica, context| replica.on_input(input, context));
    }

    fn show_state_parts(&self, show: &mut dyn FnMut(&dyn Any)) {
        self.replica.iter().for_each(|replica| show(replica));
        self.log.show_state_parts(show);
    }
}
