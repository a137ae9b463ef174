//! Sets up exhaustive searches for any replicated data type. A search tries every order of the requests, messages and
//! faults of a small cluster.
//!
//! After the faults comes a fault-free period (`Recovery`), in which every node is read several times (`Poll`). A
//! [`ValueRule`] checks these values.

use std::marker::PhantomData;
use std::rc::Rc;

use explore::{SearchEngine, Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor, Nodes, Seen};
use search::{About, At, Bounds, Poll, Recovery, SmallCluster, exhaustive};
use sim::EventId;

use super::promises::ValueRule;
use super::{AGREED_MS, Known, Past, Replicated};

/// The times after the last fault at which all nodes are read, in milliseconds. Most solutions agree long before they
/// must.
const READ_AFTER_MS: [u64; 6] = [0, 120, 250, 600, 1_300, AGREED_MS + 1];

/// The number of the first read of the fault-free period. It only has to be above those of a search's own requests.
const FIRST_READ_NUMBER: u32 = 100;

/// A search gives up after this many states.
const MAX_STATES: usize = 5_000;

/// A request in a search: the zero-based index of a node, and a change, or `None` for a read.
type Request<C> = (usize, Option<C>);

/// A client asks a node to make a change.
pub fn change<C>(node: NodeId, change: C) -> Request<C> {
    (node.index(), Some(change))
}

/// A client reads the value of a node.
pub fn read<C>(node: NodeId) -> Request<C> {
    (node.index(), None)
}

/// The size of a search.
pub struct Search {
    pub nodes: usize,
    /// The kind of fault that is tried.
    pub faults: About,
    /// The most faults and timeouts in one run, taken together.
    pub max_disruptions: u8,
}

impl Search {
    /// The cluster that gets these requests.
    pub fn of<X: Replicated>(self, requests: &[Request<X::Change>]) -> SmallCluster<X> {
        small(self.nodes, requests, Bounds::of(self.faults, self.max_disruptions, MAX_STATES))
    }
}

/// A cluster of `nodes` nodes and its requests. Each request is a zero-based node index with a change, or without one
/// for a read.
pub fn small<X: Replicated>(nodes: usize, requests: &[(usize, Option<X::Change>)], bounds: Bounds) -> SmallCluster<X> {
    let request = |number, change: &Option<X::Change>| match change {
        Some(change) => X::change(number, change),
        None => X::read(number),
    };
    let requests = (1..).zip(requests).map(|(number, (node, change))| (At::Node(*node), request(number, change)));
    let reads = READ_AFTER_MS.iter().flat_map(|after_ms| (0..nodes).map(move |node| (*after_ms, node)));
    let polls = (FIRST_READ_NUMBER..).zip(reads).map(|(number, (after_ms, node))| Poll {
        after_ms,
        node,
        request: X::read(number),
    });
    let recovery = Recovery { within_ms: AGREED_MS + 1, request: None };
    SmallCluster { polls: polls.collect(), ..SmallCluster::new(vec![(); nodes], requests.collect(), bounds) }
        .with_recovery(recovery)
}

/// One node makes many changes while all others are down. A node that compacts its disk from time to time does so along
/// the way, and a crash is tried at each step of that.
pub fn long_life<X: Replicated>(changes: impl IntoIterator<Item = X::Change>) -> SmallCluster<X> {
    let requests: Vec<_> =
        (1..).zip(changes).map(|(number, change)| (At::Node(0), X::change(number, &change))).collect();
    assert!(requests.len() < FIRST_READ_NUMBER as usize, "read requests have numbers of their own");
    let poll = Poll { after_ms: 0, node: 0, request: X::read(FIRST_READ_NUMBER) };
    let recovery = Recovery { within_ms: 1, request: None };
    let max_disruptions = 1;
    let small = SmallCluster::new(vec![(); 2], requests, Bounds::of(About::Crashes, max_disruptions, MAX_STATES));
    // The contracts have at least two nodes. The second never starts, which keeps the search small.
    SmallCluster { polls: vec![poll], down: Some(1), ..small }.with_recovery(recovery)
}

/// Looks for values that `Rule` does not allow.
pub fn values<X: Replicated, Rule: ValueRule<X>>(nodes: Nodes<X>, small: fn() -> SmallCluster<X>) -> impl SearchEngine {
    exhaustive(nodes, small, Values::<X::Change, X::Value, Rule>::default)
}

/// The monitor of a search: the changes and values so far, and the rule that checks them.
#[derive(Clone, PartialEq, Eq, Hash)]
struct Values<C, V, Rule> {
    known: Known<C, V>,
    rule: PhantomData<Rule>,
}

impl<C, V, Rule> Default for Values<C, V, Rule> {
    fn default() -> Self {
        Values { known: Known::default(), rule: PhantomData }
    }
}

impl<C, V: Clone, Rule> Values<C, V, Rule> {
    fn past(&self) -> Past<'_, C, V> {
        Past { changes: &self.known.changes, faults: None, nodes: 0 }
    }

    fn record<X>(&mut self, at_ms: u64, at: EventId, node: NodeId, fact: &Fact<X>) -> Verdict
    where
        X: Replicated<Change = C, Value = V>,
        Rule: ValueRule<X>,
    {
        let read = self.known.record(at_ms, at, node, fact);
        read.map_or(Ok(()), |read| Rule::now(&self.past(), &read))
    }

    /// Judges the value that each node has shown last. `shown_at` gives the event at which it did.
    fn in_the_end<X>(&self, shown_at: impl Fn(NodeId) -> EventId) -> Verdict
    where
        X: Replicated<Change = C, Value = V>,
        Rule: ValueRule<X>,
    {
        let read = |(node, value): (&NodeId, &Rc<V>)| self.known.read(*node, value, u64::MAX, shown_at(*node));
        Rule::in_the_end(&self.past(), &self.known.shown.iter().map(read).collect::<Vec<_>>())
    }
}

impl<X: Replicated, Rule: ValueRule<X>> Monitor<X> for Values<X::Change, X::Value, Rule> {
    /// Changes are identified by their order instead of their time.
    fn see(&mut self, node: NodeId, fact: &Fact<X>) -> Verdict {
        self.record(self.known.changes.len() as u64, EventId(0), node, fact)
    }

    fn settled(&self) -> Verdict {
        self.in_the_end::<X>(|_| EventId(0))
    }

    /// Judges the run again with the real times and events, for the explanation.
    fn explain(violation: Violation, history: &[Seen<'_, X>]) -> Violation {
        let mut monitor = Self::default();
        let verdict = history.iter().try_for_each(|observed| {
            monitor.record(observed.at_us / 1_000, observed.event, observed.node, observed.fact)
        });
        let shown_at = |node| {
            let is_value = |fact: &Fact<X>| matches!(fact, Fact::Output(answer) if X::answer_parts(answer).1.is_some());
            history
                .iter()
                .rfind(|observed| observed.node == node && is_value(observed.fact))
                .map_or(EventId(0), |observed| observed.event)
        };
        match verdict.and_then(|()| monitor.in_the_end::<X>(shown_at)) {
            Err(explained) => {
                // `focus` is the event that a report points at. The search's own stays, and the wrong read becomes a
                // cause.
                explained.focus.into_iter().fold(Violation { focus: violation.focus, ..explained }, Violation::because)
            }
            Ok(()) => violation,
        }
    }
}
