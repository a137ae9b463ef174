//! What you implement, and the requests that you get.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

#[doc(hidden)]
pub use super::world::Lamport;
pub use crate::traffic::Event;

/// How many nodes a cluster has at most.
pub const MOST_NODES: usize = 5;

/// How long a run lasts at most, in milliseconds.
pub const LONGEST_RUN_MS: u64 = 120_000;

/// How many messages all nodes together are told to send at most.
pub const MOST_TELLS: u64 = 350;

/// How many events a node has at most.
pub const MOST_EVENTS: u64 = 1_200;

/// How many events all nodes together have at most.
pub const MOST_EVENTS_IN_ALL: u64 = 4_200;

/// How often a node crashes at most.
pub const MOST_CRASHES: u64 = 50;

/// How many lists a node sorts at most.
pub const MOST_LISTS: u64 = 50;

/// How many stamps a list has at most.
pub const MOST_STAMPS: usize = 300;

// ANCHOR: stamp
/// A logical time, and the node that it belongs to (Lamport 1978, "Time, Clocks, and the Ordering of Events").
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Stamp {
    /// The time: a count, not seconds.
    pub time: u64,
    /// The node at which the event happened.
    pub node: NodeId,
}
// ANCHOR_END: stamp

// ANCHOR: clock
/// A request to a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Request {
    /// The `Event::Local` with this number happens. Answer with its stamp.
    Happen(u32),
    /// Send a message with this number to the given node, which may be this node. Send it once, within a second. If a
    /// crash prevents that, you may send it after the restart, but never twice. Answer with the stamp of `Event::Sent`.
    /// When the message arrives, the receiver answers with the stamp of `Event::Received`.
    Tell(u32, NodeId),
    /// Sort these stamps into the one order on which all nodes agree. They may belong to events at any node, and no two
    /// of them are equal. Answer before the handler ends.
    Sort(Vec<Stamp>),
}

/// An answer of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Answer {
    /// The event has happened at this time.
    Stamped(Event, Stamp),
    /// The stamps of the request, sorted.
    Sorted(Vec<Stamp>),
}

/// A node with a logical clock.
///
/// It promises:
///
/// - **Every event gets its stamp.** Each `Happen` or `Tell` request is one event. So is the arrival of a message that
///   you were told to send. The node answers each event with one [`Answer::Stamped`] before the handler ends. The stamp
///   carries the node's own id.
/// - **Time goes on.** Of two events of a node, the later one has the greater time. That holds for all three kinds of
///   events.
/// - **A cause comes before its effect.** If an event could have influenced another at another node, through a message
///   or a chain of messages and events, it has the smaller time. (That is all. A smaller time need not mean a cause.)
/// - **A crash does not turn time back.** After a crash and a restart, times are greater than all times that the node
///   has *answered* with before. This holds whenever the crash happens. The clock may jump ahead by any amount at a
///   restart.
/// - **There is one order.** All nodes sort the same stamps into the same order, in whatever order they get them. They
///   sort by time first. Equal times are sorted by node, the lower [`NodeId`] first.
///
/// Messages may be lost, delayed, duplicated and reordered. A message that arrives twice is received twice: each
/// arrival is an event and gets a stamp. Causality travels with the messages that you are told to send. You need no
/// other messages. You decide what a message looks like and what is written to the disk, and times may skip ahead. Nodes
/// need not start at the same time.
///
/// **Limits.** A cluster has 1 to 5 nodes. A run lasts at most two minutes, and a message may be delayed, or a node be
/// down, for nearly all of it. Nodes are told to send at most 350 messages in all, and each arrives at most twice. A
/// node has at most 1,200 events, all nodes together 4,200. A node has at most 50 crashes. The numbers of requests are
/// any `u32`, and all different. A node sorts at most 50 lists. Each has at most 300 stamps, with any times and ids.
/// Wall clocks may be up to 8 minutes behind or 20 years ahead, and may jump.
pub trait LamportClock: Process<Config = (), Input = Request, Output = Answer> {}
// ANCHOR_END: clock

impl fmt::Display for Stamp {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} at {}", self.time, self.node)
    }
}

impl fmt::Display for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Request::Happen(number) => write!(out, "event {number} happens"),
            Request::Tell(number, to) => write!(out, "must send message {number} to {to}"),
            Request::Sort(stamps) => write!(out, "must sort {}", told(stamps)),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Stamped(event, stamp) => write!(out, "{event}: time {}", stamp.time),
            Answer::Sorted(stamps) => write!(out, "sorted: {}", told(stamps)),
        }
    }
}

/// Formats a list of stamps for people to read: `3 at n1, 3 at n2, 5 at n1`.
pub(super) fn told(stamps: &[Stamp]) -> String {
    if stamps.is_empty() {
        return "an empty list".to_owned();
    }
    stamps.iter().map(Stamp::to_string).collect::<Vec<_>>().join(", ")
}
