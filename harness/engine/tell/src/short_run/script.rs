//! A run as a list of [calls](sim::calls), and what comes of it.

use explore::{Detail, Violation};
use runtime::panics::Panic;
use sim::calls::{Call, Cause};
use sim::{EventId, NodeId, Trace};

use crate::short_run::other_breach::OtherBreach;

/// The nodes of a run, the calls that are made, and what judges them.
#[derive(Clone, Debug)]
pub struct CallList {
    /// The name and the configuration of each node.
    pub nodes: Vec<ScriptNode>,
    /// The calls of handlers, in the order in which they are made.
    pub calls: Vec<Call>,
    /// The number of the stage whose contract has to allow the run.
    pub stage: usize,
    /// The failure that the calls have to cause.
    pub goal: Goal,
    /// Whether the requests get smaller numbers.
    pub is_renumbered: bool,
    /// The nodes whose timers fire on time, whatever the contract allows.
    pub punctual: Vec<NodeId>,
}

/// The failure with which a [`CallList`] has to end.
#[derive(Clone, Debug)]
pub enum Goal {
    /// It breaks one of these invariants.
    Breach(Vec<&'static str>),
    /// It panics at the place of this panic.
    PanicLike(Panic),
    /// It panics anywhere.
    AnyPanic,
}

/// A node of a [`CallList`].
#[derive(Clone, Debug)]
pub struct ScriptNode {
    /// The name of its lane.
    pub name: String,
    /// The bytes of its configuration.
    pub config: Vec<u8>,
}

/// A run of a [`CallList`] that breaks an invariant, or panics.
#[derive(Debug)]
pub struct Breach {
    /// The calls as they were made, up to the one that breaks it.
    pub calls: Vec<Call>,
    /// The first event of each of these calls.
    pub starts: Vec<EventId>,
    /// It names its promise, unless it is a panic.
    pub violation: Violation,
    /// The events of the run.
    pub trace: Trace,
    /// The panic that has ended the run, if there was one.
    pub panic: Option<Panic>,
    /// What the contract says about the run's messages and timers.
    pub terms: Terms,
    /// It is looked for only in a run with [`Detail::Story`].
    pub other: Option<OtherBreach>,
}

/// What the contract says about a run, as far as its story depends on that.
#[derive(Clone, Copy, Debug)]
pub struct Terms {
    /// For how long a message is in flight without a fault, in microseconds.
    pub max_latency_us: u64,
    /// Whether a timer may fire at any time. If not, a late one means that its node was paused.
    pub has_free_timers: bool,
    /// Whether a promise is about the size of the disks.
    pub weighs_disks: bool,
}

/// Runs a script on the code under test.
pub(crate) type RunScript<'a> = &'a mut dyn FnMut(&CallList, Detail) -> Option<Breach>;

/// Whether a call starts a node together with the run. Such calls are not steps, and are never left out.
pub(crate) fn is_first_boot(call: &Call) -> bool {
    call.at_us == 0 && matches!(call.cause, Cause::Boot(_)) && call.interruption.is_none()
}

impl CallList {
    /// The script of an [inspected](sim::inspect) run, up to the instant of an event; `None` if calls can't express it.
    pub(crate) fn of(trace: &Trace, last: EventId, stage: usize, goal: Goal) -> Option<Self> {
        let recorded = &trace.inspection.calls;
        let until_us = trace.events.get(last.0 as usize)?.at_us;
        let mut calls: Vec<Call> = recorded.all()?.iter().filter(|call| call.at_us <= until_us).cloned().collect();
        let booted = |node: usize| recorded.config(NodeId::new(node));
        // A node that never boots needs a configuration too, but does not read it.
        let any = (0..trace.inspection.nodes).find_map(booted)?;
        let node =
            |node: usize| ScriptNode { name: trace.lanes[node].clone(), config: booted(node).unwrap_or(any).to_vec() };
        let nodes: Vec<ScriptNode> = (0..trace.inspection.nodes).map(node).collect();
        let mut seen: Vec<NodeId> = Vec::new();
        for call in &mut calls {
            // A search restarts a node at the instant of its crash, which may be the first.
            let is_first_of_its_node = !seen.contains(&call.node);
            call.at_us = call.at_us.max(u64::from(!is_first_of_its_node));
            seen.extend(is_first_of_its_node.then_some(call.node));
        }
        calls.sort_by_key(|call| !is_first_boot(call));
        Some(CallList { nodes, calls, stage, goal, is_renumbered: false, punctual: Vec::new() })
    }

    /// A copy of this list that makes other calls.
    pub fn with_calls(&self, calls: Vec<Call>) -> Self {
        let (nodes, goal, punctual) = (self.nodes.clone(), self.goal.clone(), self.punctual.clone());
        CallList { nodes, calls, goal, punctual, ..*self }
    }

    /// How many of the calls are [first boots](is_first_boot). They come first.
    pub fn first_boots(&self) -> usize {
        self.calls.iter().take_while(|call| is_first_boot(call)).count()
    }

    /// The script for other code, whose lines are not the same.
    pub fn with_any_line(&self) -> Self {
        let goal = if matches!(self.goal, Goal::PanicLike(_)) { Goal::AnyPanic } else { self.goal.clone() };
        CallList { goal, ..self.clone() }
    }

    /// The script for other code, which has other names for its timers.
    pub fn with_any_timers(&self) -> Self {
        let mut script = self.clone();
        for call in &mut script.calls {
            if let Cause::Timer(label) = &mut call.cause {
                label.clear();
            }
        }
        script
    }
}
