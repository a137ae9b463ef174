//! The inputs and results of the [ordinary](super) scenarios: the limits that a contract sets for requests and crashes,
//! and the requests and crashes that are drawn within those limits.

use sim::disk::Keep;
use sim::{Fault, NodeId, When};

/// One request of a run.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Turn {
    /// Its number, from 0. A copy has the number, and the key, of its original.
    pub nth: u64,
    /// When it is made, in milliseconds.
    pub at_ms: u64,
    /// The node that is asked.
    pub node: NodeId,
    /// Which of two keys it is about: 0 or 1.
    pub key: usize,
    /// Whether it is a late copy of an earlier request. Only `old_request` has those, and all its requests are one
    /// client's.
    pub is_copy: bool,
}

/// A contract's limits for the requests of a run without faults. A change of these changes what is drawn.
#[derive(Clone, Copy, Debug)]
pub struct Load {
    /// The numbers of nodes that may be asked. They take turns.
    pub nodes: &'static [usize],
    /// No request comes before this time, in milliseconds.
    pub from_ms: u64,
    /// No request comes after this time, in milliseconds.
    pub until_ms: u64,
    /// The most requests, copies included.
    pub max_requests: u64,
    /// How long a request may take to have its effect, in milliseconds.
    pub deadline_ms: u64,
}

/// How fast a contract lets nodes crash for good. They crash in waves. A change of these changes what is drawn.
#[derive(Clone, Copy, Debug)]
pub struct Waves {
    /// How many nodes there are, at least two.
    pub nodes: usize,
    /// The earliest time of the first wave, in milliseconds.
    pub from_ms: u64,
    /// How many nodes a wave has. These numbers take turns. Only the first wave of a run may be smaller.
    pub sizes: &'static [usize],
    /// The least time between two waves, in milliseconds. Each wave comes up to a tenth of that later than it may.
    pub apart_ms: u64,
}

/// The crashes of all nodes but one.
#[derive(Clone, Debug)]
pub struct Survival {
    /// The node that does not crash.
    pub survivor: NodeId,
    /// Each other node with the time of its crash in milliseconds, in the order of these times.
    pub crashes: Vec<(NodeId, u64)>,
}

impl Survival {
    /// How many nodes there are.
    pub fn nodes(&self) -> usize {
        self.crashes.len() + 1
    }

    /// From when the survivor is alone, in milliseconds.
    pub fn alone_ms(&self) -> u64 {
        self.crashes.last().map_or(0, |(_, at_ms)| *at_ms)
    }

    /// The crashes as faults.
    pub fn faults(&self) -> impl Iterator<Item = Fault> {
        let crash = |&(node, at_ms): &(NodeId, u64)| Fault::Crash {
            node,
            when: When::At(at_ms),
            back_after_ms: None,
            keep: Keep::Nothing,
        };
        self.crashes.iter().map(crash)
    }
}
