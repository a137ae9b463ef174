//! The code that the exercises with replicated data share. This file turns the entries of a schedule into requests, and
//! extracts the changes and reads from the history of a run.
//!
//! The exercises of this chapter differ mainly in the data that is replicated: what a change is, what a value is, and
//! how the two are judged. [`Replicated`] defines the first two. Everything else here is the same for all exercises.
//!
//! - `builder`, `schedules`, `pairs`: scripted schedules. `mixed`: random ones. `small`: exhaustive searches.
//! - `promises`: the rules that don't depend on the data type. `kinds`: which kind of answer a request asks for.

pub mod builder;
#[cfg(any(feature = "counters", feature = "or_set"))]
pub mod kinds;
pub mod mixed;
#[cfg(any(feature = "counters", feature = "or_set"))]
pub mod pairs;
pub mod promises;
pub mod schedules;
#[cfg(any(feature = "counters", feature = "or_set"))]
pub mod small;

use std::collections::BTreeMap;
use std::fmt;
use std::hash::Hash;
use std::rc::Rc;

use explore::Evidence;
use harness::NodeId;
use harness::processes::{Fact, History, Step, Workload};
use serde::Serialize;
use sim::{EventId, Fault};

use crate::luck;

/// How long after the last fault all nodes must agree, in milliseconds.
pub const AGREED_MS: u64 = 2_000;

/// How many messages a second an idle node may send to each other node.
pub const IDLE_PER_S: u64 = 20;

/// How long idle nodes are watched, in milliseconds.
pub const WATCH_MS: u64 = 4_000;

/// The replicated data: how it is changed and how it is read.
pub trait Replicated: Workload<Ask = Ask<Self::Change>, Config = (), Extra = (), Output: Clone> {
    /// A change that a client can request. It is displayed as what a node is to do ("count 3 up").
    type Change: Clone + Eq + Hash + fmt::Debug + fmt::Display + Send + Sync + 'static;
    /// The value that a client can read.
    type Value: Clone + Eq + Hash + fmt::Debug + fmt::Display + 'static;

    /// The request for a change.
    fn change(number: u32, change: &Self::Change) -> Self::Input;

    /// The request for the value.
    fn read(number: u32) -> Self::Input;

    /// The number of a request, and its change if it asks for one.
    fn request_parts(request: &Self::Input) -> (u32, Option<Self::Change>);

    /// The number of the request that an answer is for, and the value if the answer has one.
    fn answer_parts(answer: &Self::Output) -> (u32, Option<Self::Value>);
}

/// A request as it stands in a schedule. It gets its number when it is made.
#[derive(Clone, Serialize)]
pub enum Ask<C> {
    /// Make this change.
    Change(C),
    /// One of a series of changes: a description, and a function that picks the change from the node and its number of
    /// earlier requests.
    #[serde(skip)]
    Next(&'static str, fn(NodeId, usize) -> C),
    /// Read the value.
    Read,
    /// Read the value right after each quick restart, before a message or a change can hide what the node has lost.
    ReadAfterRestarts,
}

// Replay tokens contain a hash of this text, so it has neither the description nor the address of a function.
impl<C: fmt::Debug> fmt::Debug for Ask<C> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ask::Change(change) => write!(out, "Change({change:?})"),
            Ask::Next(_, make) => write!(out, "Next({:?})", [0, 1, 2].map(|nth| make(NodeId::new(0), nth))),
            Ask::Read => out.write_str("Read"),
            Ask::ReadAfterRestarts => out.write_str("ReadAfterRestarts"),
        }
    }
}

impl<C: fmt::Display> fmt::Display for Ask<C> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Ask::Change(change) => write!(out, "must {change}"),
            Ask::Next(what, _) => out.write_str(what),
            Ask::Read => out.write_str("is asked for the value"),
            Ask::ReadAfterRestarts => out.write_str("is asked for the value after each restart, beginning"),
        }
    }
}

/// A request in a story's list of steps. The "must" of its `Display` would read like the rule that was broken.
#[cfg(any(feature = "counters", feature = "or_set"))]
pub fn reworded<C: fmt::Display>(ask: &Ask<C>) -> Option<String> {
    match ask {
        Ask::Change(change) => Some(format!("is asked to {change}")),
        Ask::Next(what, _) => what.strip_prefix("must ").map(|what| format!("is asked to {what}")),
        Ask::Read | Ask::ReadAfterRestarts => None,
    }
}

/// Requests are numbered in the order in which they are made.
pub fn step<X: Replicated>(ask: &Ask<X::Change>, node: NodeId, history: &History<X>) -> Step<X> {
    let number = history.last_request(|request| Some(X::request_parts(request).0)).unwrap_or(0) + 1;
    step_with_number(number, ask, node, history)
}

/// The request for what a client asks, with the given number.
pub fn step_with_number<X: Replicated>(
    number: u32,
    ask: &Ask<X::Change>,
    node: NodeId,
    history: &History<X>,
) -> Step<X> {
    Step::Ask(match ask {
        Ask::Change(change) => X::change(number, change),
        Ask::Next(_, change) => {
            let earlier = history.requests().filter(|(_, asked, _)| asked.node == node).count();
            X::change(number, &change(node, earlier))
        }
        Ask::Read => X::read(number),
        Ask::ReadAfterRestarts if has_just_crashed(node, history) => {
            return Step::Repeat { at_ms: history.now_ms, node, request: X::read(number) };
        }
        Ask::ReadAfterRestarts => return Step::Wait,
    })
}

/// Whether the node has crashed a moment ago, and was not read since.
fn has_just_crashed<X: Replicated>(node: NodeId, history: &History<X>) -> bool {
    /// Longer than a quick restart, in which a node is down for 1 ms.
    const MOMENT_MS: u64 = 6;
    let recent =
        history.since(history.now_ms.saturating_sub(MOMENT_MS)).iter().rev().filter(|observed| observed.node == node);
    recent
        .take_while(
            |observed| !matches!(&observed.fact, Fact::Request(request) if X::request_parts(request).1.is_none()),
        )
        .any(|observed| matches!(observed.fact, Fact::Crashed))
}

/// A change that a client has asked for.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Change<C, V> {
    pub node: NodeId,
    pub what: C,
    pub at_ms: u64,
    /// The event of the request.
    pub at: EventId,
    /// Whether the node has acknowledged the change to the client.
    pub done: bool,
    /// The value that its node had shown last since its latest boot.
    pub saw: Option<Rc<V>>,
}

/// A value that a node has answered with.
#[derive(Clone, Debug)]
pub struct Read<V> {
    pub node: NodeId,
    pub value: V,
    /// The changes that this node had answered as done when it was asked.
    pub done: Vec<u32>,
    pub at_ms: u64,
    pub at: EventId,
}

/// The history against which a value is judged.
pub struct Past<'a, C, V> {
    /// The changes by number. With [`step`], that is the order in which they were requested.
    pub changes: &'a BTreeMap<u32, Change<C, V>>,
    /// The faults of the run, if they are known.
    pub faults: Option<&'a [Fault]>,
    /// The number of nodes, if the faults are known.
    pub nodes: usize,
}

/// The requested changes, and the value that each node has shown last.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Known<C, V> {
    /// The changes by number. With [`step`], that is the order in which they were requested.
    pub changes: BTreeMap<u32, Change<C, V>>,
    shown: BTreeMap<NodeId, Rc<V>>,
}

impl<C, V> Default for Known<C, V> {
    fn default() -> Self {
        Known { changes: BTreeMap::new(), shown: BTreeMap::new() }
    }
}

impl<C, V: Clone> Known<C, V> {
    /// Records a fact, and returns the value if the fact shows one.
    fn record<X>(&mut self, at_ms: u64, at: EventId, node: NodeId, fact: &Fact<X>) -> Option<Read<V>>
    where
        X: Replicated<Change = C, Value = V>,
    {
        match fact {
            Fact::Request(request) => {
                if let (number, Some(what)) = X::request_parts(request) {
                    let saw = self.shown.get(&node).cloned();
                    self.changes.insert(number, Change { node, what, at_ms, at, done: false, saw });
                }
            }
            Fact::Output(answer) => match X::answer_parts(answer) {
                (number, None) => {
                    if let Some(change) = self.changes.get_mut(&number) {
                        change.done |= change.node == node;
                    }
                }
                (_, Some(value)) => {
                    self.shown.insert(node, Rc::new(value.clone()));
                    return Some(self.read(node, &value, at_ms, at));
                }
            },
            Fact::Crashed => drop(self.shown.remove(&node)),
            Fact::Shows(_) | Fact::Interrupted | Fact::Heard { .. } => {}
        }
        None
    }

    fn read(&self, node: NodeId, value: &V, at_ms: u64, at: EventId) -> Read<V> {
        let done = self.changes.iter().filter(|(_, change)| change.done && change.node == node);
        Read { node, value: value.clone(), done: done.map(|(number, _)| *number).collect(), at_ms, at }
    }
}

/// The changes and reads of a run.
pub struct Seen<'a, X: Replicated> {
    /// The whole history. Its own field `run` is the setup, such as the number of nodes.
    pub run: &'a History<X>,
    pub known: Known<X::Change, X::Value>,
    /// The values that were shown before the nodes had had time to agree.
    pub reads: Vec<Read<X::Value>>,
    /// The values that were shown after the nodes had had time to agree.
    pub last_reads: Vec<Read<X::Value>>,
}

impl<'a, X: Replicated> Seen<'a, X> {
    pub fn of(history: &'a History<X>) -> Self {
        let mut known = Known::default();
        let facts = history.facts.iter();
        let reads =
            facts.filter_map(|observed| known.record(observed.at_ms(), observed.event, observed.node, &observed.fact));
        // `heal_ms` is the end of all faults. Schedules make no change after it, so the time to agree counts from
        // there.
        let (last_reads, reads) = reads.partition(|read| read.at_ms > history.run.heal_ms + AGREED_MS);
        Seen { run: history, known, reads, last_reads }
    }

    /// Counts whether the nodes have needed more than half of their time to converge.
    pub fn count_close_call(&self, evidence: &mut Evidence) {
        let shown = self.reads.iter().chain(&self.last_reads).map(|read| (read.at_ms, &read.value));
        luck::count_close_call(shown, self.run.run.heal_ms, AGREED_MS, evidence);
    }

    pub fn past(&self) -> Past<'_, X::Change, X::Value> {
        Past { changes: &self.known.changes, faults: Some(&self.run.faults), nodes: self.run.run.nodes }
    }
}
