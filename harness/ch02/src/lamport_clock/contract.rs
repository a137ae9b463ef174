//! What you implement, and the requests that you get.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

#[doc(hidden)]
pub use super::world::Lamport;
pub use crate::traffic::Event;

#[doc(hidden)]
pub use crate::compat::lamport_clock::*;

/// How many nodes a cluster has at most.
pub const MAX_NODES: usize = 5;

/// How long a run lasts at most, in milliseconds.
pub const MAX_RUN_MS: u64 = 120_000;

/// How many messages all nodes together are told to send at most.
pub const MAX_TELLS: u64 = 350;

/// How many events a node has at most.
pub const MAX_EVENTS: u64 = 1_200;

/// How many events all nodes together have at most.
pub const MAX_EVENTS_IN_ALL: u64 = 4_200;

/// How often a node crashes at most.
pub const MAX_CRASHES: u64 = 50;

/// How many lists a node sorts at most.
pub const MAX_LISTS: u64 = 50;

/// How many stamps a list has at most.
pub const MAX_STAMPS: usize = 300;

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
    /// Send a message with this number to the given node. Answer with the stamp of `Event::Sent`. When the message
    /// arrives, the receiver answers with the stamp of `Event::Received`.
    Tell(u32, NodeId),
    /// From stage 3 on: sort these stamps into the one order on which all nodes agree.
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

/// A node with a logical clock. It gives every event a time.
///
/// # Stage 1: Count
///
/// - Each `Happen` or `Tell` request is one event. So is the arrival of a message that you were told to send.
/// - Answer each event with one [`Answer::Stamped`] before the handler ends. The stamp carries the node's own id.
/// - For a `Tell`, also send the message, once. Its receiver needs its number.
/// - Of two events of a node, the later one has the greater time. That holds for all three kinds of events.
///
/// Messages may be lost, delayed, duplicated and reordered. A message that arrives twice is two events, and each gets a
/// stamp. Wall clocks may be wrong, and may jump.
///
/// # Stage 2: Carry the count
///
/// - If an event could have influenced an event at another node, it has the smaller time. It could have done so through
///   a message, or through a chain of messages and events.
///
/// That is all. A smaller time need not mean a cause. You need no other messages than those that you are told to send.
/// Nodes need not start at the same time.
///
/// # Stage 3: One order
///
/// - Answer each `Sort` request with [`Answer::Sorted`] before the handler ends.
/// - Sort by time first. Sort equal times by node, the lower [`NodeId`] first.
///
/// So all nodes sort the same stamps into the same order, in whatever order they get them.
///
/// # Stage 4: Survive a crash
///
/// A node may crash between any two effects of a handler. It loses its state, and `boot` runs again.
///
/// - After a restart, the node's times are greater than all times that it has *answered* with before. The clock may jump
///   ahead by any amount at a restart.
/// - All promises also hold in hard runs. In those, crashes meet the other faults and requests, and lives are long: a
///   node has up to [`MAX_EVENTS`] events and [`MAX_CRASHES`] crashes.
///
/// # Fine print
///
/// 1. **Sending.** Send a message once, within a second of its request. If a crash prevents that, you may send it after
///    the restart, but never twice. Its receiver may be the node itself.
/// 2. **Your choice.** You decide what a message looks like and what is written to the disk. Times may skip ahead.
///    Causality travels with the messages that you are told to send.
/// 3. **Numbers.** The numbers of requests are any `u32`, and all different.
/// 4. **Lists.** The stamps of a list may have any times and any ids, also of nodes outside the run. No two of them are
///    equal. A list has at most [`MAX_STAMPS`] stamps, and a node sorts at most [`MAX_LISTS`] lists.
/// 5. **Clocks.** Wall clocks may be up to 8 minutes behind or 20 years ahead. A story shows a late start of a node as a
///    crash at 0 ms.
/// 6. **Runs.** A cluster has 1 to [`MAX_NODES`] nodes. A run lasts at most [`MAX_RUN_MS`] ms, and a message may be
///    delayed, or a node be down, for nearly all of it. Nodes are told to send at most [`MAX_TELLS`] messages in all,
///    and each arrives at most twice. All nodes together have at most [`MAX_EVENTS_IN_ALL`] events.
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
            Request::Tell(number, to) => write!(out, "is asked to send message {number} to {to}"),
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
