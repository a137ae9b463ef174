//! All that the user has declared about a system, and the protocol that stands for it in the engine.

use std::any::Any;
use std::cell::{Cell, RefCell};
use std::collections::BTreeSet;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::Deref;
use std::rc::Rc;

use explore::{Evidence, Gaps};
use harness::processes::Nodes;
use sim::{Codec, NodeId, Protocol, Random};

use crate::state::{Observed, Parts};
use crate::value::{Output, Request, Snapshot, Value};
use crate::warnings::Warnings;

pub(crate) const LINEARIZABLE: &str = "Every history is linearizable";

type MakeRequest = Box<dyn Fn(u64, &mut Random) -> Value>;
type Holds = Box<dyn Fn(&Observed, &Cell<Parts>) -> bool>;
type Answers = Box<dyn Fn(&Value, &Value) -> bool>;
type IsRejection = Box<dyn Fn(&Value) -> bool>;
/// Takes a state and a request, and returns the next state and the answer.
type Apply = Box<dyn Fn(&Value, &Value) -> (Value, Value)>;

/// A system under test.
pub struct System {
    pub(crate) code: Code,
    /// What is shown after the name of each node.
    pub(crate) roles: Vec<&'static str>,
    pub(crate) requests: Vec<RequestKind>,
    pub(crate) answers: Option<Answers>,
    pub(crate) rejections: Option<IsRejection>,
    /// Whether a condition forbids a second answer that differs from the first.
    pub(crate) promises_one_answer: bool,
    pub(crate) retry_ms: Option<u64>,
    pub(crate) faults: Faults,
    pub(crate) has_ordered_links: bool,
    pub(crate) conditions: Vec<Condition>,
    pub(crate) specification: Option<Specification>,
    pub(crate) effort: Effort,
    /// `None` unless the user has set one of them.
    pub(crate) search: Option<SearchBounds>,
    pub(crate) mode: Mode,
    /// What has happened in all runs so far.
    pub(crate) evidence: RefCell<Evidence>,
    /// `None` until a search has ended without a failure.
    pub(crate) left_out_by_search: RefCell<Option<Gaps>>,
    pub(crate) warnings: Warnings,
}

/// What depends on the type of the nodes.
pub(crate) struct Code {
    pub nodes: Nodes<Own>,
    /// A `Vec` with the configuration of each node.
    pub configs: Rc<dyn Any>,
}

/// A kind of request.
pub(crate) struct RequestKind {
    pub name: &'static str,
    /// The nodes that may get it.
    pub nodes: Vec<NodeId>,
    pub make: MakeRequest,
    /// Whether one was answered in a history that was judged for linearizability.
    pub was_answered: Cell<bool>,
}

/// The faults that the system has to tolerate.
#[derive(Default)]
pub(crate) struct Faults {
    pub partitions: bool,
    pub late_messages: bool,
    pub crashes: bool,
    pub pauses: bool,
    pub wrong_clocks: bool,
    /// Only a script allows them, after the system was made.
    pub early_timers: Cell<bool>,
    pub max_permanent_crashes: usize,
    pub never_crashing: Vec<NodeId>,
}

/// When a condition has to hold.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Expectation {
    Always,
    Eventually,
    Sometimes,
}

/// A condition, and how far all runs so far have tested it.
pub(crate) struct Condition {
    pub name: &'static str,
    pub expectation: Expectation,
    pub holds: Holds,
    pub tested: Cell<Tested>,
}

/// What the evaluations of a condition have met.
#[derive(Clone, Copy, Default)]
pub(crate) struct Tested {
    pub read: Parts,
    /// The parts that it has read after something had happened to them.
    pub read_after_a_change: Parts,
    pub was_true: bool,
}

/// How one object would behave in place of the nodes.
pub(crate) struct Specification {
    pub initial: Value,
    pub apply: Apply,
    /// The kinds of requests that were seen to change the object.
    pub writing_kinds: RefCell<BTreeSet<Option<usize>>>,
    /// Whether the checker assumes that all other kinds only read it.
    pub assumes_reads: Cell<bool>,
}

/// How many runs are made, and how long they are.
pub(crate) struct Effort {
    pub seed: u64,
    pub runs: u64,
    pub run_length_ms: u64,
    pub recovery_ms: u64,
}

impl Default for Effort {
    fn default() -> Self {
        Effort { seed: report::DEFAULT_SEED, runs: 1_000, run_length_ms: 2_000, recovery_ms: 5_000 }
    }
}

/// How far the search goes.
#[derive(Clone, Copy)]
pub(crate) struct SearchBounds {
    pub requests: usize,
    /// The default depends on whether the system has requests.
    pub max_disruptions: Option<u8>,
    pub max_states: usize,
}

/// It keeps a search to about a second.
impl Default for SearchBounds {
    fn default() -> Self {
        SearchBounds { requests: 4, max_disruptions: None, max_states: 10_000 }
    }
}

/// Who makes the runs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mode {
    Check,
    Script,
    Play,
    RealProcesses,
}

/// The system in the settings of each of its runs, and in the configuration of each node. The engine calls plain functions
/// with those.
///
/// All that the engine compares belongs to one system, so any two handles are equal. A handle that was decoded, or made by
/// default, has no system and is never used.
#[derive(Clone, Default)]
pub struct Handle(Option<Rc<System>>);

impl Handle {
    pub(crate) fn new(system: System) -> Self {
        Handle(Some(Rc::new(system)))
    }
}

impl Deref for Handle {
    type Target = System;

    fn deref(&self) -> &System {
        self.0.as_ref().expect("the engine is given handles that have a system")
    }
}

/// Tokens depend on this text: it is part of their digest.
impl fmt::Debug for Handle {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0.as_ref().is_some_and(|it| it.has_ordered_links) { out.write_str("ordered") } else { ().fmt(out) }
    }
}

impl PartialEq for Handle {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Handle {}

impl Hash for Handle {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl Codec for Handle {
    fn to_bytes(&self) -> Vec<u8> {
        ().to_bytes()
    }

    fn from_bytes(bytes: &[u8]) -> Option<Self> {
        <()>::from_bytes(bytes).map(|()| Handle::default())
    }
}

impl System {
    pub(crate) fn size(&self) -> usize {
        self.roles.len()
    }

    pub(crate) fn nodes(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.size()).map(NodeId::new)
    }

    /// The nodes that a crash may hit.
    pub(crate) fn crashing_nodes(&self) -> Vec<NodeId> {
        self.nodes().filter(|node| !self.faults.never_crashing.contains(node)).collect()
    }

    /// Whether this node may crash and restart.
    pub(crate) fn may_restart(&self, node: NodeId) -> bool {
        self.faults.crashes && !self.faults.never_crashing.contains(&node)
    }

    /// Whether a message may arrive twice.
    pub(crate) fn has_duplicates(&self) -> bool {
        self.faults.late_messages && !self.has_ordered_links
    }

    pub(crate) fn search_bounds(&self) -> SearchBounds {
        self.search.unwrap_or_default()
    }

    /// Whether the search has every mixture of the allowed disruptions. If only one of crashes and late messages is
    /// allowed, the default search reports only runs that have it. Tokens depend on that.
    pub(crate) fn mixes_disruptions(&self) -> bool {
        self.search.is_some() || self.has_ordered_links
    }

    pub(crate) fn expects(&self, expectation: Expectation) -> bool {
        self.conditions.iter().any(|condition| condition.expectation == expectation)
    }

    pub(crate) fn request(&self, kind: usize, number: u64, random: &mut Random) -> Request {
        Request { number, kind: Some(kind), value: (self.requests[kind].make)(number, random) }
    }

    pub(crate) fn is_rejection(&self, output: &Output) -> bool {
        self.rejections.as_ref().is_some_and(|is_rejection| is_rejection(&output.value))
    }

    /// Whether the output is a result or a rejection of this request.
    pub(crate) fn replies_to(&self, request: &Request, output: &Output) -> bool {
        self.answers.as_ref().is_some_and(|answers| answers(&request.value, &output.value))
    }

    /// Whether the output says that the request was carried out.
    pub(crate) fn is_result(&self, request: &Request, output: &Output) -> bool {
        self.replies_to(request, output) && !self.is_rejection(output)
    }

    /// Whether the output ends the client's wait. A client that retries goes on after a rejection.
    pub(crate) fn is_answer(&self, request: &Request, output: &Output) -> bool {
        if self.retry_ms.is_some() { self.is_result(request, output) } else { self.replies_to(request, output) }
    }
}

/// The protocol of every system.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Own;

impl Protocol for Own {
    type Config = Handle;
    type Input = Request;
    type Output = Output;
    type View = Snapshot;
    type Wire = ();
}
