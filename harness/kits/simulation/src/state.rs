//! What a condition sees of a run, and which parts of that it has read.

use std::cell::Cell;
use std::marker::PhantomData;

use sim::NodeId;

use crate::answers::FirstAnswers;
use crate::value::{Request, Simulated, Value};

/// A part of the state.
#[derive(Clone, Copy)]
pub(crate) enum Part {
    Nodes,
    Requests,
    Outputs,
    Unanswered,
    /// The outputs of a single node. They are read together with all outputs.
    OutputsOfOne,
    /// The same, of a node that has had an output.
    SomeOutputOfOne,
    /// Whether a request has had two different answers.
    Answers,
}

/// A set of parts of the state.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub(crate) struct Parts(u8);

impl Parts {
    pub const ALL: Parts = Parts(u8::MAX);

    pub fn with(self, part: Part) -> Self {
        Parts(self.0 | 1 << part as u8)
    }

    pub fn contains(self, part: Part) -> bool {
        self.with(part) == self
    }

    pub fn union(self, other: Parts) -> Self {
        Parts(self.0 | other.0)
    }

    pub fn intersection(self, other: Parts) -> Self {
        Parts(self.0 & other.0)
    }

    pub fn is_empty(self) -> bool {
        self.0 == 0
    }
}

/// The state of a run, without its types.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub(crate) struct Observed {
    /// The state of each node that is up.
    pub nodes: Vec<Option<Value>>,
    pub requests: Vec<Request>,
    pub outputs: Vec<(NodeId, Value)>,
    /// Each with the node that it has reached first. `None` if nothing says which output answers a request.
    pub unanswered: Option<Vec<(NodeId, Request)>>,
    /// `None` unless a condition reads them.
    pub answers: Option<FirstAnswers>,
}

/// What a condition sees: the nodes that are up, and all requests and outputs so far.
pub struct State<'a, N> {
    observed: &'a Observed,
    read: &'a Cell<Parts>,
    node: PhantomData<&'a N>,
}

impl<'a, N: Simulated> State<'a, N> {
    pub(crate) fn new(observed: &'a Observed, read: &'a Cell<Parts>) -> Self {
        State { observed, read, node: PhantomData }
    }

    fn reading(&self, part: Part) -> &'a Observed {
        self.read.set(self.read.get().with(part));
        self.observed
    }

    #[track_caller]
    fn assert_exists(&self, node: NodeId) {
        let count = self.observed.nodes.len();
        assert!(node.index() < count, "{node} is not one of the {count} nodes");
    }

    /// The nodes that are up, in the order of their ids.
    pub fn nodes(&self) -> impl Iterator<Item = &'a N> + Clone + use<'a, N> {
        self.reading(Part::Nodes).nodes.iter().flatten().map(Value::state)
    }

    /// This node, unless it is down.
    ///
    /// # Panics
    ///
    /// If there is no such node.
    #[track_caller]
    pub fn node(&self, node: NodeId) -> Option<&'a N> {
        self.assert_exists(node);
        self.reading(Part::Nodes).nodes[node.index()].as_ref().map(Value::state)
    }

    /// The requests that have reached a node, in order. A request that is retried is listed once.
    pub fn requests(&self) -> impl Iterator<Item = &'a N::Input> + Clone + use<'a, N> {
        self.reading(Part::Requests).requests.iter().map(|request| request.value.data())
    }

    /// The outputs of all nodes, in order.
    pub fn outputs(&self) -> impl Iterator<Item = &'a N::Output> + Clone + use<'a, N> {
        self.reading(Part::Outputs).outputs.iter().map(|(_, output)| output.data())
    }

    /// The outputs of one node, in order, across all its restarts.
    ///
    /// # Panics
    ///
    /// If there is no such node.
    #[track_caller]
    pub fn outputs_of(&self, node: NodeId) -> impl Iterator<Item = &'a N::Output> + Clone + use<'a, N> {
        self.assert_exists(node);
        self.reading(Part::OutputsOfOne);
        let outputs = self.reading(Part::Outputs).outputs.iter().filter(move |(from, _)| *from == node);
        if outputs.clone().next().is_some() {
            self.reading(Part::SomeOutputOfOne);
        }
        outputs.map(|(_, output)| output.data())
    }

    /// The requests whose clients wait for an answer. A client that does not retry gives up when its node crashes, or
    /// when its request is [rejected](crate::Simulation::rejections).
    ///
    /// # Panics
    ///
    /// Unless the simulation says which output [answers](crate::Simulation::answers) a request.
    #[track_caller]
    pub fn unanswered(&self) -> impl Iterator<Item = &'a N::Input> + Clone + use<'a, N> {
        let unanswered = self.reading(Part::Unanswered).unanswered.as_ref();
        let unanswered =
            unanswered.expect("`unanswered` has to know which output answers a request: add `.answers(…)`");
        unanswered.iter().map(|(_, request)| request.value.data())
    }
}

impl Observed {
    /// The condition of [`one_answer`](crate::Simulation::one_answer).
    pub fn has_no_contradiction(&self, read: &Cell<Parts>) -> bool {
        read.set(read.get().with(Part::Answers));
        self.answers.as_ref().is_none_or(|answers| answers.contradiction.is_none())
    }

    /// These parts as text, on a line each.
    pub fn describe(&self, parts: Parts) -> Vec<String> {
        let mut lines = Vec::new();
        if parts.contains(Part::Nodes) {
            lines.extend(self.nodes.iter().enumerate().map(|(index, state)| match state {
                Some(state) => format!("{}: {}", NodeId::new(index), state.shortened()),
                None => format!("{} is down", NodeId::new(index)),
            }));
        }
        if parts.contains(Part::Requests) {
            lines.push(last_ones("requests", self.requests.iter().map(|request| &request.value).collect()));
        }
        if parts.contains(Part::Outputs) {
            lines.push(last_ones("outputs", self.outputs.iter().map(|(_, output)| output).collect()));
        }
        if let Some(unanswered) = self.unanswered.as_ref().filter(|_| parts.contains(Part::Unanswered)) {
            lines.push(last_ones("unanswered", unanswered.iter().map(|(_, request)| &request.value).collect()));
        }
        if let Some(answers) = self.answers.as_ref().filter(|_| parts.contains(Part::Answers)) {
            lines.extend(answers.contradiction.iter().map(ToString::to_string));
        }
        lines
    }
}

fn last_ones(name: &str, values: Vec<&Value>) -> String {
    const MAX_VALUES: usize = 12;
    let earlier = values.len().saturating_sub(MAX_VALUES);
    let list = Vec::from_iter(values[earlier..].iter().copied().map(Value::shortened)).join(", ");
    if earlier == 0 { format!("{name}: [{list}]") } else { format!("{name}, after {earlier} others: [{list}]") }
}
