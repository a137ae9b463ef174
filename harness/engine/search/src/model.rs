//! Hides the types of an exercise from the search, which is therefore compiled only once.
//!
//! [`TypedModel`] interns facts and rule states, and the search handles only their numbers, through [`Model`]. A *lie*
//! is one of the messages that a liar may send.

use std::any::Any;
use std::collections::BTreeMap;

use explore::{Verdict, Violation};
use sim::codec::Codec;
use sim::digest::{Map, digest};
use sim::host::{Handle, Host, RawHost};
use sim::{EventId, NodeId, Protocol, Tone};
use worlds::processes::{Fact, Monitor, Nodes, Seen, contradicted_event};

use crate::node_set::all_nodes;
use crate::small::{At, SmallCluster};

/// The phase without faults in which a cluster has to recover.
#[derive(Clone, Copy)]
pub(crate) struct RecoveryPhase {
    /// Its maximum length.
    pub within_us: u64,
    /// The node that gets a request at its start.
    pub request_node: Option<u8>,
}

/// A request that is made during the [`RecoveryPhase`].
#[derive(Clone, Copy)]
pub(crate) struct ScheduledRequest {
    pub after_us: u64,
    pub node: u8,
    pub request: u8,
}

/// An entry of the history of a run: the number of a fact, and the event of the trace that shows it.
#[derive(Clone, Copy)]
pub(crate) struct ObservedFact {
    pub at_us: u64,
    pub node: NodeId,
    pub event: EventId,
    pub fact: u32,
}

/// Keeps facts apart whose values have the same bytes.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum FactKind {
    Request,
    Output,
    View,
    Crash,
    Interruption,
}

/// The interface between a search and an exercise. Requests, facts and rule states are identified by numbers.
pub(crate) trait Model {
    fn host(&mut self) -> &mut dyn RawHost;

    fn nodes(&self) -> u8;

    /// At which nodes each request may be made, a bit for each node.
    fn requests(&self) -> Vec<u8>;

    /// A fresh copy of a request. The number after the last request is the request of the fault-free phase.
    fn request(&mut self, which: u8) -> Handle;

    /// The sender of each lie.
    fn liars(&self) -> Vec<u8>;

    /// The nodes that are permanently down, a bit for each.
    fn down(&self) -> u8;

    /// A fresh copy of a lie.
    fn lie(&mut self, which: u8) -> Handle;

    /// The fault-free phase, if the search has one.
    fn recovery(&self) -> Option<RecoveryPhase>;

    /// The requests that are made at fixed times of the fault-free phase, in order.
    fn polls(&self) -> &[ScheduledRequest];

    /// The fact that this request was made.
    fn request_fact(&mut self, which: u8) -> u32;

    /// The fact that a node has produced this output.
    fn output_fact(&mut self, output: Handle) -> u32;

    /// The fact that holds a node's view, if there is anything to see.
    fn view_fact(&mut self, node: NodeId) -> Option<u32>;

    /// The notes in a diagram for a node whose view is `now`, and was `before` if that is known.
    fn view_notes(&self, before: Option<u32>, now: u32) -> Vec<(Tone, String)>;

    /// The [`Fact`] with this number.
    fn fact(&self, fact: u32) -> &dyn Any;

    /// The fact that a node has crashed.
    fn crash_fact(&mut self) -> u32;

    /// The fact that a crash came in the middle of a handler.
    fn interruption_fact(&mut self) -> u32;

    /// The rule state after one more fact. The initial state is 0.
    fn apply_fact(&mut self, rule_state: u32, node: NodeId, fact: u32) -> Result<u32, Violation>;

    /// Whether the rule allows this request to be made now.
    fn may_ask(&self, rule_state: u32, which: u8) -> bool;

    /// Whether the rule waits for nothing more.
    fn is_settled(&mut self, rule_state: u32) -> bool;

    /// The rule's verdict if the fault-free phase ends in this state.
    fn overdue(&self, rule_state: u32) -> Verdict;

    /// The node that the rule blames for what is overdue in this state.
    fn blamed(&self, rule_state: u32) -> Option<NodeId>;

    /// The best description of a violation, given the history of its run.
    fn explain(&self, violation: Violation, history: &[ObservedFact]) -> Violation;
}

/// The nodes of an exercise, its requests, and a rule.
pub(crate) struct TypedModel<X: Protocol, R> {
    host: Box<dyn Host<X>>,
    count: u8,
    request_nodes: Vec<u8>,
    /// The encoded requests: those of the search, then the one that begins the fault-free phase, then the polls. They
    /// are kept as bytes because an input need not be `Clone`.
    requests: Vec<Vec<u8>>,
    recovery: Option<RecoveryPhase>,
    polls: Vec<ScheduledRequest>,
    lies: Vec<(u8, Vec<u8>)>,
    down: u8,
    facts: Vec<Fact<X>>,
    fact_numbers: BTreeMap<(FactKind, Vec<u8>), u32>,
    rule_states: Vec<R>,
    /// The numbers of the rule states that have each digest.
    rule_state_numbers: Map<u64, Vec<u32>>,
    /// Caches the rule state after a fact, and whether it is settled. Every fault-free phase asks nearly the same
    /// questions.
    transitions: Map<(u32, NodeId, u32), u32>,
    settled: Map<u32, bool>,
    /// Gives a request its serial number, where the same request is made many times.
    pub numbered: fn(X::Input, u32) -> X::Input,
    requests_made: u32,
}

impl<X: Protocol, R: Monitor<X>> TypedModel<X, R> {
    pub fn new(nodes: Nodes<X>, small: SmallCluster<X>, rule: R) -> Self {
        let count = small.configs.len() as u8;
        let down = small.down.map_or(0, |node| 1 << node);
        let allowed_nodes = |at: &At| match at {
            At::Node(node) => 1 << node,
            At::Any => all_nodes(count) & !down,
        };
        let request_nodes = small.requests.iter().map(|(at, _)| allowed_nodes(at)).collect();
        let mut requests: Vec<Vec<u8>> = small.requests.iter().map(|(_, request)| request.to_bytes()).collect();
        let recovery = small.recovery.as_ref().map(|recovery| {
            requests.extend(recovery.request.iter().map(|(_, request)| request.to_bytes()));
            RecoveryPhase {
                within_us: recovery.within_ms * 1_000,
                request_node: recovery.request.as_ref().map(|(node, _)| *node as u8),
            }
        });
        let mut polls = Vec::new();
        for poll in &small.polls {
            polls.push(ScheduledRequest {
                after_us: poll.after_ms * 1_000,
                node: poll.node as u8,
                request: requests.len() as u8,
            });
            requests.push(poll.request.to_bytes());
        }
        let lies = small.lies.iter().map(|(liar, message)| (*liar as u8, message.to_bytes())).collect();
        let rule_state_numbers = [(digest(&rule), vec![0])].into_iter().collect();
        TypedModel {
            host: nodes(small.configs),
            count,
            request_nodes,
            requests,
            recovery,
            polls,
            lies,
            down,
            facts: Vec::new(),
            fact_numbers: BTreeMap::new(),
            rule_states: vec![rule],
            rule_state_numbers,
            transitions: Map::default(),
            settled: Map::default(),
            numbered: |request, _| request,
            requests_made: 0,
        }
    }

    fn intern(&mut self, kind: FactKind, bytes: Vec<u8>, fact: impl FnOnce() -> Fact<X>) -> u32 {
        let facts = &mut self.facts;
        *self.fact_numbers.entry((kind, bytes)).or_insert_with(|| {
            facts.push(fact());
            facts.len() as u32 - 1
        })
    }

    fn intern_rule_state(&mut self, rule: R) -> u32 {
        let numbers = self.rule_state_numbers.entry(digest(&rule)).or_default();
        if let Some(known) = numbers.iter().find(|number| self.rule_states[**number as usize] == rule) {
            return *known;
        }
        let next = self.rule_states.len() as u32;
        numbers.push(next);
        self.rule_states.push(rule);
        next
    }

    fn decode_request(&self, which: u8) -> X::Input {
        X::Input::from_bytes(&self.requests[usize::from(which)]).expect("a request can be read back")
    }
}

impl<X: Protocol, R: Monitor<X>> Model for TypedModel<X, R> {
    fn host(&mut self) -> &mut dyn RawHost {
        &mut *self.host
    }

    fn nodes(&self) -> u8 {
        self.count
    }

    fn requests(&self) -> Vec<u8> {
        self.request_nodes.clone()
    }

    fn request(&mut self, which: u8) -> Handle {
        self.requests_made += 1;
        let request = (self.numbered)(self.decode_request(which), self.requests_made);
        self.host.put_input(request)
    }

    fn liars(&self) -> Vec<u8> {
        self.lies.iter().map(|(liar, _)| *liar).collect()
    }

    fn down(&self) -> u8 {
        self.down
    }

    fn lie(&mut self, which: u8) -> Handle {
        let (_, message) = &self.lies[usize::from(which)];
        self.host.forge(X::Wire::from_bytes(message).expect("a lie can be read back"))
    }

    fn recovery(&self) -> Option<RecoveryPhase> {
        self.recovery
    }

    fn polls(&self) -> &[ScheduledRequest] {
        &self.polls
    }

    fn request_fact(&mut self, which: u8) -> u32 {
        let request = self.decode_request(which);
        self.intern(FactKind::Request, vec![which], || Fact::Request(request))
    }

    fn output_fact(&mut self, output: Handle) -> u32 {
        let output = self.host.take_output(output);
        self.intern(FactKind::Output, output.to_bytes(), || Fact::Output(output))
    }

    fn view_fact(&mut self, node: NodeId) -> Option<u32> {
        let view = self.host.view(node)?;
        let bytes = view.to_bytes();
        (!bytes.is_empty()).then(|| self.intern(FactKind::View, bytes, || Fact::Shows(view)))
    }

    fn view_notes(&self, before: Option<u32>, now: u32) -> Vec<(Tone, String)> {
        let view = |fact: u32| if let Fact::Shows(view) = &self.facts[fact as usize] { Some(view) } else { None };
        view(now).map_or(Vec::new(), |now| X::news(before.and_then(view), now))
    }

    fn fact(&self, fact: u32) -> &dyn Any {
        &self.facts[fact as usize]
    }

    fn crash_fact(&mut self) -> u32 {
        self.intern(FactKind::Crash, Vec::new(), || Fact::Crashed)
    }

    fn interruption_fact(&mut self) -> u32 {
        self.intern(FactKind::Interruption, Vec::new(), || Fact::Interrupted)
    }

    fn apply_fact(&mut self, rule_state: u32, node: NodeId, fact: u32) -> Result<u32, Violation> {
        if let Some(rule_state) = self.transitions.get(&(rule_state, node, fact)) {
            return Ok(*rule_state);
        }
        let before = &self.rule_states[rule_state as usize];
        let mut rule = before.clone();
        rule.see(node, &self.facts[fact as usize])?;
        let number = if rule == *before { rule_state } else { self.intern_rule_state(rule) };
        self.transitions.insert((rule_state, node, fact), number);
        Ok(number)
    }

    fn may_ask(&self, rule_state: u32, which: u8) -> bool {
        self.rule_states[rule_state as usize].may_ask(which.into())
    }

    fn is_settled(&mut self, rule_state: u32) -> bool {
        let rule = &self.rule_states[rule_state as usize];
        *self.settled.entry(rule_state).or_insert_with(|| rule.settled().is_ok())
    }

    fn overdue(&self, rule_state: u32) -> Verdict {
        self.rule_states[rule_state as usize].overdue()
    }

    fn blamed(&self, rule_state: u32) -> Option<NodeId> {
        self.rule_states[rule_state as usize].blamed()
    }

    fn explain(&self, violation: Violation, history: &[ObservedFact]) -> Violation {
        let history = history.iter().map(|ObservedFact { at_us, node, event, fact }| Seen {
            at_us: *at_us,
            node: *node,
            event: *event,
            fact: &self.facts[*fact as usize],
        });
        let history: Vec<_> = history.collect();
        let rule = &self.rule_states[0];
        // A violation that is only a missed deadline contradicts no fact.
        let mut again = rule.clone();
        let is_by_a_fact = history.iter().any(|observed| again.see(observed.node, observed.fact).is_err());
        let contradicted = if is_by_a_fact { contradicted_event(&violation, rule, &history) } else { None };
        contradicted.into_iter().fold(rule.explained(violation, &history), Violation::because)
    }
}
