//! A replica and its log as one process.
//!
//! The replica on top of the log sends it an [`Ask`], and gets its outputs as [`Told`]. The [`Standing`] is a node's
//! knowledge of the leader and of the commit index.

use std::any::Any;
use std::collections::VecDeque;
use std::fmt;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sim::codec::{self, Codec};
use sim::upkeep::LogMessage;
use sim::{NodeId, Process, Random};

use crate::replica::{Context, Host};
use crate::replica::{Index, Replica, Standing};

/// The nodes that share a log.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Group {
    /// The replicas.
    pub members: Vec<NodeId>,
    /// The node that keeps the log, if the log is [simulated](crate::played). It has no replica.
    pub keeper: Option<NodeId>,
    /// For a simulated log: how long this node holds an entry before it hands the entry to its replica, in
    /// milliseconds.
    pub lag_ms: u64,
    /// For a [real](crate::real) log: how much longer an answer may take than in the simulated world, in milliseconds.
    /// In the simulated world it is 0. With any other value, the log also adapts its timeouts to slow view changes.
    pub slack_ms: u64,
}

/// The configuration of a node at boot.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Config<C> {
    /// The nodes that share the log.
    pub group: Group,
    /// The configuration of the node's replica; `None` for a node without a replica.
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
    /// The replica proposes an entry. If this node leads, [`Told::Proposed`] follows at once.
    Propose(E),
    /// All entries up to this index have led to this state, so they are no longer needed.
    Keep(Index, S),
}

/// What a log tells its replica.
#[derive(Clone, Debug)]
pub enum Told<E, S> {
    /// The proposed entry will have this index if it is committed.
    Proposed(Index),
    /// The entry at this index is committed. The entry that begins a leader's term is `None`.
    Entry(Index, Option<E>),
    /// A snapshot: the state that all entries up to this index have led to. It replaces these entries.
    State(Index, S),
    /// The leader, or how far the log is committed, has changed.
    Standing(Standing),
}
// ANCHOR_END: talk

/// The process that maintains the log of a replica. It runs on the same node, below the replica.
pub trait Log<R: Replica>:
    Process<Config = Group, Input = Ask<R::Entry, R::State>, Output = Told<R::Entry, R::State>>
{
}

impl<R: Replica, L> Log<R> for L where
    L: Process<Config = Group, Input = Ask<R::Entry, R::State>, Output = Told<R::Entry, R::State>>
{
}

/// The messages between nodes.
#[derive(Clone, Serialize, Deserialize)]
pub enum Message<L, R> {
    /// A message from one log to another.
    Log(L),
    /// A message from one replica to another.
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

/// The timers of a node.
#[derive(Clone, PartialEq, Eq, Hash)]
pub enum Timer<L, R> {
    /// A timer of the log.
    Log(L),
    /// A timer of the replica.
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
    observed: Observed,
}

/// The progress of a replica, as its node observes it.
#[derive(Clone, Default, Hash)]
struct Observed {
    standing: Standing,
    leads: bool,
    handed: Index,
    proposed: u64,
    kept: (Index, usize),
    restored: Index,
}

impl<L, R> Node<L, R> {
    /// The process that maintains the log.
    pub fn log(&self) -> &L {
        &self.log
    }

    /// The replica on top of the log; `None` at a node that only keeps a log.
    pub fn replica(&self) -> Option<&R> {
        self.replica.as_ref()
    }

    /// The [replica](Node::replica), for a world that replaces it between two handlers.
    pub fn replica_mut(&mut self) -> Option<&mut R> {
        self.replica.as_mut()
    }

    /// The replica's knowledge of the leader and of the commit index.
    pub fn standing(&self) -> Standing {
        self.observed.standing
    }

    /// Whether the replica believes that it is the leader.
    pub fn leads(&self) -> bool {
        self.observed.leads
    }

    /// The index up to which the replica was handed the log.
    pub fn handed(&self) -> Index {
        self.observed.handed
    }

    /// How many proposed entries the replica was handed since this boot.
    pub fn proposed(&self) -> u64 {
        self.observed.proposed
    }

    /// The last snapshot that the replica has saved or was handed since this boot: its index, and its size in bytes.
    pub fn kept(&self) -> (Index, usize) {
        self.observed.kept
    }

    /// The index of the last snapshot that the replica was handed since this boot; 0 if there was none.
    pub fn restored(&self) -> Index {
        self.observed.restored
    }
}

pub(crate) fn size_bytes(state: &impl Serialize) -> usize {
    postcard::experimental::serialized_size(state).unwrap_or(usize::MAX)
}

/// A node without its replica, while a handler of the replica runs.
struct ReplicaHost<'a, 'b, L: Log<R>, R: Replica> {
    log: &'a mut L,
    observed: &'a mut Observed,
    context: &'a mut sim::Context<'b, Node<L, R>>,
    /// The log's outputs that the replica has not been handed yet.
    outputs: VecDeque<Told<R::Entry, R::State>>,
}

impl<L: Log<R>, R: Replica> ReplicaHost<'_, '_, L, R> {
    fn log(&mut self, step: impl FnOnce(&mut L, &mut sim::Context<'_, L>)) {
        let group = &self.context.config().group;
        let outputs = self.context.within(group, Message::Log, Timer::Log, |context| step(self.log, context));
        self.outputs.extend(outputs);
    }

    fn replica_config(&self) -> &R::Config {
        self.context.config().replica.as_ref().expect("a replica is told something")
    }

    /// Hands the replica all pending outputs, including those that it causes meanwhile.
    fn hand_over(&mut self, replica: &mut R) {
        while let Some(output) = self.outputs.pop_front() {
            match output {
                Told::Entry(index, entry) => {
                    self.observed.handed = index;
                    self.observed.proposed += u64::from(entry.is_some());
                    replica.on_entry(index, entry, &mut Context(self));
                }
                Told::State(index, state) => {
                    self.observed.handed = index;
                    self.observed.kept = (index, size_bytes(&state));
                    self.observed.restored = index;
                    replica.on_state(index, state, &mut Context(self));
                }
                Told::Standing(standing) => {
                    self.observed.standing = standing;
                    self.observed.leads = standing.leader == Some(self.context.me());
                    replica.on_standing(&mut Context(self));
                }
                // `propose` takes the answer to each proposal out of the queue, so this one answers none.
                Told::Proposed(_) => {}
            }
        }
    }
}

impl<L: Log<R>, R: Replica> Host<R> for ReplicaHost<'_, '_, L, R> {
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
        self.observed.standing
    }

    fn propose(&mut self, entry: R::Entry) -> Option<Index> {
        let before = self.outputs.len();
        self.log(|log, context| log.on_input(Ask::Propose(entry), context));
        let position =
            (before..self.outputs.len()).find(|position| matches!(self.outputs[*position], Told::Proposed(_)))?;
        if let Some(Told::Proposed(index)) = self.outputs.remove(position) { Some(index) } else { None }
    }

    /// Passes the state through bytes, as on the network or on a disk. So whatever is not serialized is lost.
    fn keep(&mut self, index: Index, state: R::State) {
        let bytes = postcard::to_allocvec(&state).expect("a state can be written");
        let state = postcard::from_bytes(&bytes).expect("a state can be read back from its bytes");
        self.observed.kept = (index, bytes.len());
        self.log(|log, context| log.on_input(Ask::Keep(index, state), context));
    }
}

impl<L: Log<R>, R: Replica> Node<L, R> {
    /// The log takes a step, and the replica is handed its outputs.
    fn step(
        &mut self,
        context: &mut sim::Context<'_, Self>,
        log: impl FnOnce(&mut L, &mut sim::Context<'_, L>),
        replica: impl FnOnce(&mut R, &mut Context<'_, R>),
    ) {
        let Node { log: below, replica: above, observed } = self;
        let mut node = ReplicaHost { log: below, observed, context, outputs: VecDeque::new() };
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
        let mut log = None;
        let config = context.config();
        let outputs = context.within(&config.group, Message::Log, Timer::Log, |context| log = Some(L::boot(context)));
        let mut log = log.expect("it has just been booted");
        let mut observed = Observed::default();
        let mut node = ReplicaHost { log: &mut log, observed: &mut observed, context, outputs: outputs.into() };
        let mut replica = config.replica.is_some().then(|| R::boot(&mut Context(&mut node)));
        if let Some(replica) = &mut replica {
            node.hand_over(replica);
        }
        Node { log, replica, observed }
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

    fn as_log_message(message: &Self::Message) -> Option<LogMessage> {
        if let Message::Log(message) = message { L::as_log_message(message) } else { None }
    }

    fn is_log_upkeep(timer: &Self::Timer) -> bool {
        matches!(timer, Timer::Log(timer) if L::is_log_upkeep(timer))
    }
}
