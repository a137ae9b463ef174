//! What you implement, and the requests that you get.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

pub use crate::traffic::Event;

/// The most nodes in a cluster.
pub const MAX_NODES: usize = 5;

/// The longest run, in milliseconds.
pub const MAX_RUN_MS: u64 = 120_000;

/// The most messages that all nodes together are told to send.
pub const MAX_TELLS: u64 = 350;

/// The most events at one node.
pub const MAX_EVENTS: u64 = 1_200;

/// The most events at all nodes together.
pub const MAX_EVENTS_IN_ALL: u64 = 4_200;

/// The most times that one node crashes.
pub const MAX_CRASHES: u64 = 50;

/// The most lists that one node is asked to sort.
pub const MAX_LISTS: u64 = 50;

/// The most timestamps in a list.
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
    /// The `Event::Local` with this number happens. Output its timestamp.
    Happen(u32),
    /// Send a message with this number to the given node. Output the timestamp of `Event::Sent`. When the message
    /// arrives, the receiver must output the timestamp of `Event::Received`.
    Tell(u32, NodeId),
    /// From stage 3 on: sort these timestamps into the one order on which all nodes agree.
    Sort(Vec<Stamp>),
}

/// A node's output.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Answer {
    /// The event has happened at this time.
    Stamped(Event, Stamp),
    /// The request's timestamps, sorted.
    Sorted(Vec<Stamp>),
}

/// A node with a logical clock. It gives every event a timestamp.
///
/// # Stage 1: Count
///
/// - Each `Happen` or `Tell` request is one event. So is the arrival of a message that you were told to send.
/// - For each event, output one [`Answer::Stamped`] before the handler ends. The timestamp must carry the node's own
///   id.
/// - For a `Tell`, also send the message, once. The receiver needs to know the message's number.
/// - The times of a node's events must strictly increase, across all three kinds of events.
///
/// Messages may be lost, delayed, duplicated and reordered. A message that arrives twice is two events, and each gets a
/// timestamp. Wall clocks may be wrong, and may jump.
///
/// # Stage 2: Carry the count
///
/// - If an event could have influenced an event at another node, it must have the smaller time of the two. Influence
///   travels through a message, or through a chain of messages and events.
///
/// The converse is not required: an event with a smaller time need not be a cause. You don't need any messages besides
/// the ones you are told to send. Nodes may start at different times.
///
/// # Stage 3: One order
///
/// - For each `Sort` request, output [`Answer::Sorted`] before the handler ends.
/// - Sort by time first. Break ties by node, with the lower [`NodeId`] first.
///
/// This way, all nodes sort the same timestamps into the same order, whatever order they receive them in.
///
/// # Stage 4: Survive a crash
///
/// A node may crash between any two effects of a handler. It loses its state, and `boot` runs again.
///
/// - After a restart, the node's times must be greater than every time that it has *output* before. The clock may jump
///   ahead by any amount at a restart.
/// - All promises must also hold in stress runs. These runs combine crashes with the other faults and requests, and
///   they are long: a node has up to [`MAX_EVENTS`] events and [`MAX_CRASHES`] crashes.
///
/// # Fine print
///
/// 1. **Sending.** Send a message once, within a second of its request. If a crash prevents that, you may send it after
///    the restart, but never twice. A node may be told to send a message to itself.
/// 2. **Your choice.** You decide what a message looks like and what is written to the disk. Times may skip ahead.
///    Causality travels with the messages that you are told to send.
/// 3. **Numbers.** A request's number may be any `u32`, and no two requests have the same number.
/// 4. **Lists.** The timestamps in a list may have any times and any ids, including ids of nodes outside the run. No
///    two of them are equal. A list has at most [`MAX_STAMPS`] timestamps, and a node is asked to sort at most
///    [`MAX_LISTS`] lists.
/// 5. **Clocks.** Wall clocks may be up to 8 minutes behind or 20 years ahead. If a node starts late, the story shows
///    that as a crash at 0 ms.
/// 6. **Runs.** A cluster has 1 to [`MAX_NODES`] nodes. A run lasts at most [`MAX_RUN_MS`] ms, and a message may be
///    delayed, or a node may be down, for nearly all of it. Nodes are told to send at most [`MAX_TELLS`] messages in
///    all, and each arrives at most twice. All nodes together have at most [`MAX_EVENTS_IN_ALL`] events.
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

/// Formats a list of timestamps for people to read: `3 at n1, 3 at n2, 5 at n1`.
pub(super) fn told(stamps: &[Stamp]) -> String {
    if stamps.is_empty() {
        return "an empty list".to_owned();
    }
    stamps.iter().map(Stamp::to_string).collect::<Vec<_>>().join(", ")
}
