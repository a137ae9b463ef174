//! The interface between an exercise and the crate `real`, which runs its nodes as processes on real sockets. Requests,
//! outputs and views cross it as bytes, so that crate needs none of the exercise's types.
//!
//! The *menu* of an exercise's playground lists the requests.
//!
//! The term *playground* is defined in `harness/src/lib.rs`.

use std::fmt;

use check::objects::MapInput;
use explore::Verdict;
use runtime::serve::Service;
use serde::{Deserialize, Serialize};
use sim::{Codec, EventId, NodeId, Tone};

use crate::processes::{
    Allow, DynPlayground, Entry, Fact, History, Menu, Schedule, Step, TimedFact, Workload, verdict_of,
};

/// Everything needed to run an exercise as a real cluster. It is empty for an exercise without nodes.
#[derive(Default)]
pub struct RealRunSpec {
    /// The titles of the promises.
    pub titles: tell::titles::Titles,
    /// Makes the client of a new cluster, with the given or the default number of nodes.
    pub client: Option<MakeClient>,
    /// The adapter for the Redis protocol, if the exercise is such a store.
    pub store: Option<Store>,
    /// The promises of the playground that can't be judged by the order of facts alone, but only with the simulator's
    /// time.
    pub timed: Vec<&'static str>,
    /// Whether the contract forbids five nodes, although all nodes are alike and the playground has three.
    pub is_never_five: bool,
    /// Makes the learner's node. Only the program behind `run` has it, so that no check waits for it to compile.
    pub node: Option<fn() -> Box<dyn Service>>,
}

/// See [`RealRunSpec::client`].
pub type MakeClient = Box<dyn Fn(Option<usize>) -> Box<dyn Client> + Send + Sync>;

/// A value of one of the contract's types, as its [`Codec`] writes it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bytes(pub Vec<u8>);

impl Codec for Bytes {
    fn to_bytes(&self) -> Vec<u8> {
        self.0.clone()
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        Some(Bytes(bytes.to_vec()))
    }
}

impl fmt::Display for Bytes {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} bytes", self.0.len())
    }
}

impl Bytes {
    /// The bytes of a value.
    pub fn of(value: &impl Codec) -> Self {
        Bytes(value.to_bytes())
    }

    /// Decodes the value.
    ///
    /// # Panics
    ///
    /// If the value was of another type.
    pub fn read<T: Codec>(&self) -> T {
        T::from_bytes(&self.0).expect("all nodes are one program")
    }
}

/// A node of a cluster, before it runs.
#[derive(Clone, Debug)]
pub struct Place {
    /// The node's configuration at boot.
    pub config: Bytes,
    /// The role shown after the node's name: "server".
    pub role: &'static str,
    /// Whether this is a liar, played by the client. Then none of the learner's code runs there.
    pub is_liar: bool,
    /// The faults that the contract allows at this node.
    pub allows: &'static [Allow],
}

/// A [`Fact`] of a real node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum RealFact {
    /// See [`Fact::Request`].
    Request(Bytes),
    /// See [`Fact::Output`].
    Output(Bytes),
    /// See [`Fact::Shows`].
    Shows(Bytes),
    /// See [`Fact::Heard`].
    Heard(NodeId, Bytes),
    /// The node was killed, possibly in the middle of a handler.
    Crashed,
}

/// A [`TimedFact`] of a real node.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct TimedRealFact {
    /// When it was seen, in microseconds. A cause has an earlier time than its effect.
    pub at_us: u64,
    /// The reading of the node's wall clock then, in milliseconds.
    pub clock_ms: u64,
    /// Whether the node was just handling a message.
    pub on_arrival: bool,
    /// The node that the fact is about.
    pub node: NodeId,
    /// The fact itself.
    pub sight: RealFact,
}

/// An action of a client that is due now.
pub enum Due {
    /// This node gets this request.
    Ask(NodeId, Bytes),
    /// A liar sends this message to another node.
    Lie(NodeId, NodeId, Bytes),
    /// An item of this node's menu leads to no request in the current state.
    Skip(NodeId),
}

/// The client of a cluster. It turns the items of a [`DynPlayground`]'s menu into requests, and judges by the playground's
/// promises.
pub trait Client {
    /// The nodes.
    fn places(&self) -> Vec<Place>;

    /// See [`DynPlayground::node`].
    fn node(&self) -> Option<Box<dyn Service>> {
        None
    }

    /// See [`DynPlayground::limits`].
    fn limits(&self) -> &'static str;

    /// The requests that a node can get.
    fn menu(&self, node: NodeId) -> Vec<&'static str>;

    /// Chooses this item of that node's menu, from now on.
    fn choose(&mut self, node: NodeId, item: usize, now_ms: u64);

    /// Leaves out the ids and values that so many choices would take from a menu. Nothing is sent.
    fn skip_choices(&mut self, count: usize) {
        let _ = count;
    }

    /// The chosen items that are due now. An item for a node that is down waits.
    fn due(&mut self, now_ms: u64, is_up: &dyn Fn(NodeId) -> bool) -> Vec<Due>;

    /// Takes note of a fact.
    fn see(&mut self, timed_fact: &TimedRealFact);

    /// Describes a fact, given that the node's view was `before` until then.
    fn words(&self, before: Option<&Bytes>, sight: &RealFact) -> Vec<(Tone, String)>;

    /// Judges these facts by each promise that can decide, and is not [timed](RealRunSpec::timed).
    fn judge(&self, facts: &[TimedRealFact], timed: &[&str]) -> Vec<(&'static str, Verdict)>;

    /// Whether the nodes are those of a user's own simulation, which has no contract.
    fn is_project(&self) -> bool {
        false
    }

    /// Whether the messages of each link must arrive in the order in which they were sent. See
    /// [`Workload::has_ordered_links`].
    fn has_ordered_links(&self) -> bool {
        false
    }

    /// The promises that a run has to judge in order to pass.
    fn required_promises(&self) -> Vec<&'static str> {
        Vec::new()
    }
}

/// How Redis commands become the requests of a store whose clients retry until they are answered.
#[derive(Clone, Copy)]
pub struct Store {
    /// The kind of values under the store's keys.
    pub values: Values,
    /// How many nodes there may be; the usual number comes first.
    pub sizes: &'static [usize],
    /// Makes this many nodes. They maintain their log themselves, and wait for each other this many milliseconds longer
    /// than in the simulator.
    pub places: fn(usize, u64) -> Vec<Place>,
    /// The greatest client number. Clients are numbered from 1.
    pub most_clients: u16,
    /// The request of this client with this number.
    pub request: fn(u16, u32, &[MapInput]) -> Bytes,
    /// The client and the number of the request that an answer is about, and what it says.
    pub answer: fn(&Bytes) -> (u16, u32, Reply),
    /// The shard that a key is in. The node that last answered for a shard is asked first the next time.
    pub shard: fn(&str) -> u8,
}

/// The type of a store's values.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Values {
    /// Strings. A request is one operation.
    Strings,
    /// Lists of numbers, written with spaces between them. A request is a transaction of up to 12 gets and appends.
    Lists,
}

/// The reply of a store.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Reply {
    /// The request is done, and this is what each get has found.
    Done(Vec<String>),
    /// The client has to ask another node: this one, if one is named.
    Elsewhere(Option<NodeId>),
}

impl RealRunSpec {
    /// Makes the learner's node, if the program has it.
    pub fn node_maker(&self) -> Box<dyn Fn() -> Option<Box<dyn Service>>> {
        if let Some(make) = self.node {
            return Box::new(move || Some(make()));
        }
        let client = self.client.as_ref().map(|make| make(None));
        Box::new(move || client.as_ref()?.node())
    }

    /// The specification for an exercise with this playground.
    pub fn of<X: Workload>(playground: &DynPlayground<X>) -> RealRunSpec {
        RealRunSpec { client: Some(client(playground)), ..RealRunSpec::default() }
    }
}

fn client<X: Workload>(playground: &DynPlayground<X>) -> MakeClient {
    let playground = playground.clone();
    Box::new(move |nodes| {
        explore::not_in_a_browser!();
        let playground = playground.clone();
        let mut start = (playground.start)();
        start.setup.nodes = nodes.unwrap_or(start.setup.nodes);
        let schedule = start.clone();
        let history = empty_history(&start);
        let mut client = TypedClient { playground, start, schedule, chosen: Vec::new(), pending: Vec::new(), history };
        client.add_entries_from(0);
        Box::new(client)
    })
}

struct TypedClient<X: Workload> {
    playground: DynPlayground<X>,
    start: Schedule<X>,
    /// The starting schedule, and an entry for each item that was chosen since.
    schedule: Schedule<X>,
    chosen: Vec<X::Ask>,
    pending: Vec<PendingEntry<X>>,
    history: History<X>,
}

/// An entry of the schedule that is not finished yet.
struct PendingEntry<X: Workload> {
    node: NodeId,
    ask: X::Ask,
    due_ms: u64,
    /// Whether the entry is [implied](Workload::with_implied_entries).
    is_implied: bool,
    /// Whether somebody waits for the entry's result.
    is_awaited: bool,
}

impl<X: Workload> TypedClient<X> {
    fn items(&self, node: NodeId) -> Vec<(&'static str, X::Ask)> {
        (self.playground.menu)(&Menu { start: &self.start, node, earlier: &self.chosen })
    }

    /// Adds the entries from this index on, which are new. The implied entries follow from all entries, so they are
    /// made again.
    fn add_entries_from(&mut self, first: usize) {
        self.pending.retain(|entry| !entry.is_implied);
        for (index, entry) in X::with_implied_entries(&self.schedule).entries.iter().enumerate().skip(first) {
            if let Entry::Ask { node, ask, at_ms } = entry {
                let is_implied = index >= self.schedule.entries.len();
                let node = *node;
                let ask = ask.clone();
                let due_ms = *at_ms;
                self.pending.push(PendingEntry { node, ask, due_ms, is_implied, is_awaited: !is_implied });
            }
        }
    }

    /// Takes an entry one step further. Returns whether it is still unfinished.
    fn step(&mut self, entry: &mut PendingEntry<X>, is_up: &dyn Fn(NodeId) -> bool, due: &mut Vec<Due>) -> bool {
        let now_ms = self.history.now_ms;
        let (node, request, again) = match X::step(&entry.ask, entry.node, &self.history) {
            Step::At(at_ms, _) | Step::Repeat { at_ms, .. } if at_ms > now_ms => return true,
            Step::Wait => return true,
            Step::Ask(request) | Step::At(_, request) => (entry.node, request, false),
            Step::Repeat { node, request, .. } => (node, request, true),
            Step::Lie(lies) => {
                due.extend(lies.iter().map(|(liar, to, lie)| Due::Lie(*liar, *to, Bytes::of(lie))));
                self.history.lies.extend(lies);
                return false;
            }
            Step::Skip => {
                due.extend(entry.is_awaited.then_some(Due::Skip(entry.node)));
                return false;
            }
        };
        if !is_up(node) {
            return true;
        }
        let request = Bytes::of(&request);
        let at_us = now_ms * 1_000;
        self.see(&TimedRealFact {
            at_us,
            clock_ms: 0,
            on_arrival: false,
            node,
            sight: RealFact::Request(request.clone()),
        });
        due.push(Due::Ask(node, request));
        entry.is_awaited = false;
        again
    }
}

impl<X: Workload> Client for TypedClient<X> {
    fn places(&self) -> Vec<Place> {
        let place = |(node, config): (NodeId, X::Config)| Place {
            config: Bytes::of(&config),
            role: X::role(&self.start, node),
            is_liar: X::is_liar(&self.start, node),
            allows: (self.playground.allows)(&self.start, node),
        };
        self.history.nodes().zip(X::configs(&self.start)).map(place).collect()
    }

    fn node(&self) -> Option<Box<dyn Service>> {
        self.playground.node.as_ref().map(|make| make())
    }

    fn limits(&self) -> &'static str {
        self.playground.limits
    }

    fn menu(&self, node: NodeId) -> Vec<&'static str> {
        self.items(node).into_iter().map(|(words, _)| words).collect()
    }

    fn choose(&mut self, node: NodeId, item: usize, now_ms: u64) {
        let (_, ask) = self.items(node).swap_remove(item);
        self.chosen.push(ask.clone());
        self.schedule.entries.push(Entry::Ask { node, ask, at_ms: now_ms });
        self.add_entries_from(self.schedule.entries.len() - 1);
    }

    fn skip_choices(&mut self, count: usize) {
        let any = self.history.nodes().find_map(|node| self.items(node).pop());
        self.chosen.extend(any.into_iter().flat_map(|(_, ask)| std::iter::repeat_n(ask, count)));
    }

    fn due(&mut self, now_ms: u64, is_up: &dyn Fn(NodeId) -> bool) -> Vec<Due> {
        self.history.now_ms = now_ms;
        let mut pending = std::mem::take(&mut self.pending);
        let mut due = Vec::new();
        pending.retain_mut(|entry| entry.due_ms > now_ms || self.step(entry, is_up, &mut due));
        self.pending = pending;
        due
    }

    fn see(&mut self, timed_fact: &TimedRealFact) {
        record_fact(&mut self.history, timed_fact);
    }

    fn words(&self, before: Option<&Bytes>, sight: &RealFact) -> Vec<(Tone, String)> {
        match sight {
            RealFact::Request(request) => vec![(Tone::Plain, request.read::<X::Input>().to_string())],
            RealFact::Output(answer) => vec![(Tone::Good, answer.read::<X::Output>().to_string())],
            RealFact::Shows(view) => X::news(before.map(Bytes::read).as_ref(), &view.read()),
            RealFact::Heard(..) | RealFact::Crashed => Vec::new(),
        }
    }

    fn judge(&self, facts: &[TimedRealFact], timed: &[&str]) -> Vec<(&'static str, Verdict)> {
        let mut history = History { lies: self.history.lies.clone(), ..empty_history(&self.start) };
        facts.iter().for_each(|timed_fact| record_fact(&mut history, timed_fact));
        history.now_ms = history.facts.last().map_or(0, TimedFact::at_ms);
        history.run.heal_ms = history.now_ms;
        history.run.end_ms = history.now_ms;
        let promises = self.playground.promises.iter().filter(|(name, _)| !timed.contains(name));
        promises.filter_map(|(name, rule)| Some((*name, verdict_of(rule, &history)?))).collect()
    }

    fn is_project(&self) -> bool {
        X::IS_PROJECT
    }

    fn has_ordered_links(&self) -> bool {
        X::has_ordered_links(&self.start.setup)
    }

    fn required_promises(&self) -> Vec<&'static str> {
        self.playground.promises.iter().filter(|_| X::IS_PROJECT).map(|(name, _)| *name).collect()
    }
}

fn empty_history<X: Workload>(start: &Schedule<X>) -> History<X> {
    let nodes = start.setup.nodes;
    let up = vec![true; nodes];
    let disks = vec![(0, 0); nodes];
    let written = vec![0; nodes];
    History { up, disks, written, ..History::new(start.setup.clone()) }
}

fn record_fact<X: Workload>(history: &mut History<X>, timed_fact: &TimedRealFact) {
    let &TimedRealFact { at_us, clock_ms, on_arrival, node, ref sight } = timed_fact;
    let mut push = |fact| {
        let event = EventId(history.facts.len() as u32);
        history.facts.push(TimedFact { at_us, clock_ms, on_arrival, node, event, fact });
    };
    match sight {
        RealFact::Request(request) => push(Fact::Request(request.read())),
        RealFact::Output(answer) => push(Fact::Output(answer.read())),
        RealFact::Shows(_) if size_of::<X::View>() == 0 => {}
        RealFact::Shows(view) => push(Fact::Shows(view.read())),
        RealFact::Heard(from, message) => push(Fact::Heard { from: *from, message: message.read() }),
        RealFact::Crashed => [Fact::Crashed, Fact::Interrupted].into_iter().for_each(push),
    }
}
