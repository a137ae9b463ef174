//! Requests and faults whose target node is chosen during the run.
//!
//! The code under test decides which node leads, and when. So targeted schedules name nodes by their current role ("the
//! leader is partitioned from the others"). Such an entry becomes ordinary requests and faults when its time has come.

use std::fmt;

use render::explain::plural;
use sim::disk::Keep;
use sim::fault_log::Source;
use sim::{Fault, NodeId, Span, When};

/// The target of an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Who {
    /// The node that [leads](super::Workload::leader). While there is no leader, the entry waits, but not beyond the
    /// end of all faults.
    Leader,
    /// The first node that is up and does not lead.
    Follower,
    /// The given node.
    Node(NodeId),
    /// A random node, determined by this seed and by the number of requests so far.
    Anybody(u64),
    /// All nodes.
    Everybody,
}

/// Something that is done at a given time, to nodes that are chosen at that time.
#[derive(Clone, Debug)]
pub struct Aimed<A> {
    /// When it is done, in milliseconds.
    pub at_ms: u64,
    /// The nodes that it is done to.
    pub who: Who,
    /// The requests or the fault.
    pub act: Act<A>,
}

/// The requests or the fault.
#[derive(Clone, Debug)]
pub enum Act<A> {
    /// Clients ask for this.
    Ask {
        /// The request.
        ask: A,
        /// How many times they ask.
        times: u64,
        /// The interval between two requests; 0 for all at once.
        every_ms: u64,
    },
    /// The other nodes lose contact with the target for a while, but not beyond the end of all faults.
    Lose {
        /// How contact is lost.
        loss: Loss,
        /// How long contact is lost.
        for_ms: u64,
    },
}

/// How the other nodes lose contact with a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Loss {
    /// The node is partitioned, with this many other nodes on its side.
    CutOff(usize),
    /// The node's outgoing messages are lost; its incoming messages arrive.
    Mute,
    /// The node crashes, and keeps this much of its unsynced writes.
    Crash(Keep),
    /// The node is paused.
    Pause,
    /// The node's incoming messages are delayed by this many milliseconds.
    Behind(u64),
}

impl Loss {
    /// The faults that make the other nodes lose contact with these nodes.
    pub(super) fn faults(self, nodes: &[NodeId], others: &[NodeId], span: Span) -> Vec<Fault> {
        let back_after_ms = Some(span.until_ms - span.from_ms);
        match self {
            Loss::CutOff(with) => {
                let mut side: Vec<NodeId> = nodes.iter().chain(others.iter().take(with)).copied().collect();
                side.sort_unstable();
                vec![Fault::Partition { side, span }]
            }
            Loss::Mute => vec![Fault::OneWay { from: nodes.to_vec(), to: others.to_vec(), span }],
            Loss::Crash(keep) => {
                let when = When::At(span.from_ms);
                nodes.iter().map(|node| Fault::Crash { node: *node, when, back_after_ms, keep }).collect()
            }
            Loss::Pause => nodes.iter().map(|node| Fault::Pause { node: *node, span }).collect(),
            Loss::Behind(by_ms) => {
                let links = nodes.iter().flat_map(|to| others.iter().map(move |from| (*from, *to)));
                links.map(|(from, to)| Fault::SlowLink { from, to, by_ms, span }).collect()
            }
        }
    }
}

/// The id by which a trace refers to the faults of an [`Act::Lose`].
pub(super) fn source_of(at_ms: u64, who: Who, loss: Loss, for_ms: u64) -> Source {
    Source::Aimed(explore::data::digest(&(at_ms, who, loss, for_ms)))
}

impl<A: fmt::Display> Aimed<A> {
    /// The id by which a trace refers to the requests of an [`Act::Ask`].
    pub(super) fn source_of_requests(&self) -> Source {
        Source::Aimed(explore::data::digest(&(self.who, self.to_string())))
    }
}

impl fmt::Display for Who {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Who::Leader => out.write_str("the leader"),
            Who::Follower => out.write_str("a follower"),
            Who::Node(node) => node.fmt(out),
            Who::Anybody(_) => out.write_str("a random node"),
            Who::Everybody => out.write_str("every node"),
        }
    }
}

impl<A: fmt::Display> fmt::Display for Aimed<A> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Aimed { at_ms, who, act } = self;
        write!(out, "at {at_ms} ms {who} {act}")
    }
}

/// The predicate of a sentence whose subject is the target.
impl<A: fmt::Display> fmt::Display for Act<A> {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Act::Ask { ask, times: 1, .. } => ask.fmt(out),
            Act::Ask { ask, times, every_ms: 0 } => write!(out, "{ask}, {times} times at once"),
            Act::Ask { ask, times, every_ms } => write!(out, "{ask}, {times} times, every {every_ms} ms"),
            Act::Lose { loss, for_ms } => match loss {
                Loss::CutOff(0) => write!(out, "is partitioned from the others for {for_ms} ms"),
                Loss::CutOff(with) => {
                    write!(
                        out,
                        "is partitioned from the others for {for_ms} ms, with {}",
                        plural(*with as u64, "follower")
                    )
                }
                Loss::Mute => write!(out, "loses all messages that it sends to the others for {for_ms} ms"),
                Loss::Crash(Keep::Nothing) => write!(out, "crashes and restarts {for_ms} ms later"),
                Loss::Crash(Keep::DiskLost) => write!(out, "crashes, loses its disk, and restarts {for_ms} ms later"),
                Loss::Crash(_) => {
                    write!(out, "crashes (its disk keeps a part of the unsynced writes) and restarts {for_ms} ms later")
                }
                Loss::Pause => write!(out, "is paused for {for_ms} ms"),
                Loss::Behind(by_ms) => write!(out, "receives all messages {by_ms} ms late for {for_ms} ms"),
            },
        }
    }
}
