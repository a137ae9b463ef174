//! What you implement, and the requests that you get.

use std::collections::BTreeMap;
use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

pub use crate::traffic::Event;

/// The most nodes in a cluster. With this many, neither the node ids nor the length of a full vector fit into a byte.
pub const MAX_NODES: usize = 259;

/// The longest run, in milliseconds.
pub const MAX_RUN_MS: u64 = 120_000;

/// The most messages that all nodes together are told to send.
pub const MAX_TELLS: u64 = 400;

/// The most events at one node.
pub const MAX_EVENTS: u64 = 1_600;

/// The most questions (`Compare` and `Merge` requests) that one node is asked.
pub const MAX_QUESTIONS: usize = 400;

/// The most entries that a vector in a question has.
pub const MAX_ENTRIES: usize = 1_100;

/// The most times that one node crashes.
pub const MAX_CRASHES: u64 = 50;

// ANCHOR: vector
/// How many events of each node have happened, as far as one node knows (Fidge 1988; Mattern 1989). A missing node
/// counts as zero: `{n1: 2}` and `{n1: 2, n3: 0}` mean the same.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Vector(pub BTreeMap<NodeId, u64>);
// ANCHOR_END: vector

// ANCHOR: order
/// How two vectors, and so two events, relate to each other.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Order {
    /// The vectors mean the same.
    Equal,
    /// No entry of the first vector is greater than the second's, and at least one is smaller. The first event could
    /// have influenced the second.
    Before,
    /// The second vector is before the first.
    After,
    /// Each vector has an entry that is greater than the other's. Neither event could have influenced the other.
    Concurrent,
}
// ANCHOR_END: order

// ANCHOR: clock
/// A request to a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Request {
    /// The `Event::Local` with this number happens. Output its timestamp.
    Happen(u32),
    /// Send a message with this number to the given node. Output the timestamp of `Event::Sent`. When the message
    /// arrives, the receiver must output the timestamp of `Event::Received`.
    Tell(u32, NodeId),
    /// From stage 2 on: how does the first vector relate to the second?
    Compare(Vector, Vector),
    /// From stage 2 on: merge these vectors.
    Merge(Vector, Vector),
}

/// A node's output.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Answer {
    /// The event has happened, and this is its timestamp.
    Stamped(Event, Vector),
    /// The answer to `Request::Compare`.
    Compared(Order),
    /// The answer to `Request::Merge`.
    Merged(Vector),
}

/// A node with a vector clock. It gives every event a vector.
///
/// # Stage 1: Stamp every event
///
/// - Each `Happen` or `Tell` request is one event. So is the arrival of a message that you were told to send.
/// - For each event, output one [`Answer::Stamped`] before the handler ends.
/// - For a `Tell`, also send the message, once. The receiver needs to know the message's number.
///
/// Messages may be lost, delayed, duplicated and reordered. A message that arrives twice is two events, and each gets a
/// timestamp. Wall clocks may be wrong, and may jump.
///
/// # Stage 2: Compare and merge
///
/// - Answer `Compare` with [`Answer::Compared`] and the [`Order`] of the two vectors.
/// - Answer `Merge` with [`Answer::Merged`] and their *least upper bound*: the smallest vector that is at least as
///   large as both of them in every entry.
/// - Answer before the handler ends. The answer must depend only on the two vectors. They may be any vectors, with any
///   ids and counts.
/// - These two requests are *questions*, not events. A node must not learn anything from the vectors in a question.
///
/// # Stage 3: Carry the vector
///
/// - If an event could have influenced another, at the same node or through messages, its vector must be
///   [`Order::Before`] the other's.
/// - If neither of two events could have influenced the other, their vectors must be [`Order::Concurrent`]. It follows
///   that no two events have equal vectors.
/// - A timestamp must name only the nodes that it knows about. It must not have an entry for another node, not even a
///   zero, unless one of that node's events happened before this event. Nodes may join long after the others have
///   started.
///
/// You don't need any messages besides the ones you are told to send.
///
/// # Stage 4: Survive a crash
///
/// A node may crash between any two effects of a handler. It loses its state, and `boot` runs again.
///
/// - After a restart, the node's next vector must be greater than every vector that it has *output* before.
/// - That vector must also be new: a count that was sent in a message must never be reused for another event.
/// - All promises must also hold in stress runs. These runs combine crashes with the other faults and requests, have up
///   to [`MAX_NODES`] nodes, and are long: a node has up to [`MAX_EVENTS`] events and [`MAX_CRASHES`] crashes.
///
/// # Fine print
///
/// 1. **Sending.** Send a message once, within a second of its request. If a crash prevents that, you may send it after
///    the restart, but never twice. A node may be told to send a message to itself.
/// 2. **Your choice.** You decide what a message looks like and what is written to the disk. A node's own entry may
///    jump by any amount, at a restart or for an event. Causality travels only with the messages that you are told to
///    send.
/// 3. **Numbers.** A request's number may be any `u32`, and no two requests have the same number.
/// 4. **Questions.** A vector in a question has up to [`MAX_ENTRIES`] entries, with any ids, and with counts from zero
///    to `u64::MAX`. It may be a vector that your node has never seen. A merged vector may contain entries whose count
///    is zero. A node gets at most [`MAX_QUESTIONS`] questions.
/// 5. **Interrupted receipts.** If a node crashes while it is receiving a message, it must afterwards know either
///    everything in that message or none of it.
/// 6. **Clocks.** Wall clocks may be wrong by up to 20 years.
/// 7. **Runs.** A cluster has at most [`MAX_NODES`] nodes. A run lasts at most [`MAX_RUN_MS`] ms, and a message may be
///    delayed, or a node may be down, for nearly all of it. Nodes are told to send at most [`MAX_TELLS`] messages in
///    all, and each arrives at most twice.
pub trait VectorClock: Process<Config = (), Input = Request, Output = Answer> {}
// ANCHOR_END: clock

impl fmt::Display for Vector {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let entries: Vec<String> = self.0.iter().map(|(node, count)| format!("{node}: {count}")).collect();
        write!(out, "{{{}}}", entries.join(", "))
    }
}

impl fmt::Display for Order {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str(match self {
            Order::Equal => "equal",
            Order::Before => "before",
            Order::After => "after",
            Order::Concurrent => "concurrent",
        })
    }
}

impl fmt::Display for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Request::Happen(number) => write!(out, "event {number} happens"),
            Request::Tell(number, to) => write!(out, "is asked to send message {number} to {to}"),
            Request::Compare(one, other) => write!(out, "must compare {one} with {other}"),
            Request::Merge(one, other) => write!(out, "must merge {one} and {other}"),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Stamped(event, vector) => write!(out, "{event}: {vector}"),
            Answer::Compared(order) => write!(out, "{order}"),
            Answer::Merged(vector) => write!(out, "merged: {vector}"),
        }
    }
}
