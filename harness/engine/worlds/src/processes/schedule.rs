//! The parts of a schedule for simulated nodes: the set-up of the run ([`Run`]), and the requests and faults in it
//! ([`Entry`]). Together with a seed, a schedule determines a run completely.

use std::fmt;

use sim::{Fault, NodeId, When};

use super::aimed::{Act, Aimed, Loss, Who};

/// A time that no run reaches, in milliseconds. It is about 35 years, and still fits a `u64` in microseconds.
pub const NEVER_MS: u64 = 1 << 40;

/// The set-up of a run.
#[derive(Clone, Debug)]
pub struct Run<E = ()> {
    /// How many nodes there are.
    pub nodes: usize,
    /// The minimum and maximum latency of a message, in microseconds.
    pub latency_us: (u64, u64),
    /// Links with extra latency: sender, receiver, and the extra time, in microseconds.
    pub longer_us: Vec<(NodeId, NodeId, u64)>,
    /// When all faults are over.
    pub heal_ms: u64,
    /// When the run is over.
    pub end_ms: u64,
    /// The exercise's own settings.
    pub extra: E,
}

impl<E: Default> Run<E> {
    /// A run on a network of 1 to 10 ms.
    pub fn of(nodes: usize, heal_ms: u64, end_ms: u64) -> Self {
        Run::with(nodes, heal_ms, end_ms, E::default())
    }
}

impl<E> Run<E> {
    /// Whether the run has a time at which all faults are over. Otherwise its `heal_ms` is one that no run reaches.
    pub fn has_end_of_faults(&self) -> bool {
        self.heal_ms < NEVER_MS
    }

    /// A run on a network of 1 to 10 ms, with extra settings of the exercise.
    pub fn with(nodes: usize, heal_ms: u64, end_ms: u64, extra: E) -> Self {
        Run { nodes, latency_us: (1_000, 10_000), longer_us: Vec::new(), heal_ms, end_ms, extra }
    }
}

/// A step of the workload, or something that goes wrong.
#[derive(Clone, Debug)]
pub enum Entry<A> {
    /// A client asks.
    Ask {
        /// The node that is asked.
        node: NodeId,
        /// The request.
        ask: A,
        /// When the client asks.
        at_ms: u64,
    },
    /// Something is done to nodes that are chosen at that time.
    Aimed(Aimed<A>),
    /// Something goes wrong.
    Fault(Fault),
}

impl<A: fmt::Display> fmt::Display for Entry<A> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Entry::Ask { node, ask, at_ms } => write!(out, "{node} {ask} at {at_ms} ms"),
            Entry::Aimed(aim) => aim.fmt(out),
            Entry::Fault(fault) => fault.fmt(out),
        }
    }
}

impl<A: fmt::Display> Entry<A> {
    /// What the trace knows the requests of this entry by. Equal entries have the same.
    pub(super) fn source_of_requests(&self) -> sim::fault_log::Source {
        sim::fault_log::Source::Aimed(explore::data::digest(&self.to_string()))
    }

    /// How many crashes the entry can cause among this many nodes.
    pub(super) fn crashes(&self, nodes: usize) -> u64 {
        match self {
            Entry::Fault(Fault::Crash { when: When::Every(period_ms, span), .. }) => {
                span.until_ms.saturating_sub(span.from_ms).div_ceil(*period_ms)
            }
            Entry::Aimed(Aimed { who: Who::Everybody, act: Act::Lose { loss: Loss::Crash(_), .. }, .. }) => {
                nodes as u64
            }
            Entry::Fault(Fault::Crash { .. })
            | Entry::Aimed(Aimed { act: Act::Lose { loss: Loss::Crash(_), .. }, .. }) => 1,
            _ => 0,
        }
    }
}

impl<A> From<Fault> for Entry<A> {
    fn from(fault: Fault) -> Self {
        Entry::Fault(fault)
    }
}
