//! What you implement, and the requests that your nodes get.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

#[doc(hidden)]
pub use super::world::Locking;

/// The longest time that a message takes without a fault, in milliseconds.
pub const MESSAGE_MS: u64 = 10;

/// The longest time that a delayed message or a duplicate takes, in milliseconds.
pub const LATEST_MS: u64 = 500;

/// How long the lock may stay free while one node waits, in milliseconds.
pub const ALONE_MS: u64 = 25;

/// How long the lock may stay free while several nodes wait, in milliseconds.
pub const RIVALS_MS: u64 = 35;

/// How long nodes may go on sending when there is nothing to do, in milliseconds.
pub const SILENCE_MS: u64 = 50;

// ANCHOR: lock
/// A request to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Request {
    /// Get the lock. The node *waits* from now until it outputs [`Answer::Entered`]. It gets this request only when it
    /// is neither waiting nor inside.
    Enter,
    /// Give the lock back. Only a node that is inside gets this request. It has no answer.
    Leave,
    /// Send the greeting with this number to that other node. It may be asked at any time. No two greetings have the
    /// same number.
    Greet(u64, NodeId),
}

/// An output of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Answer {
    /// The node has the lock. It is *inside* from now until it is asked to leave, however long that takes.
    Entered,
    /// The greeting with this number has reached this node.
    Greeted(u64),
}

/// One of 1 to 20 nodes that share a lock (Lamport 1978; Ricart & Agrawala 1981).
///
/// No message is lost, and no node crashes. Nodes start at different times, but all have started before the first
/// request. Wall clocks may be wrong by any amount, and may jump at any time. A message takes up to 10 ms, and may
/// overtake another. All that is normal. There are three *faults*: a message is delayed, a message is duplicated, or a
/// node is paused for any time. Every copy of a message arrives within 500 ms of the sending, but a paused node handles
/// it only when it resumes. It then handles its messages and timers in the order in which they were due.
///
/// Whatever the faults are, the nodes promise:
///
/// - **One at a time.** A node outputs `Entered` only while it waits, and only while no other node is inside.
/// - **No greeting is invented.** A node outputs `Greeted` only for a greeting that another node was asked to send to
///   it. It may output the same greeting several times.
/// - **A request that was heard of goes first.** A node *knows of* its own `Enter` requests. When it outputs `Greeted`,
///   it learns of all requests that the sender knew of when it was asked to greet. So knowledge travels along chains of
///   greetings. A node enters only after all requests that it knew of when it was asked to enter have had their
///   `Entered`.
///
/// A run without faults is *stable* from its start. Any other run is stable from 500 ms after the end of its last
/// fault. The times in the next promises are counted from that moment at the earliest:
///
/// - **A free lock is taken.** When some node waits and none is inside, a node enters within 25 ms. If more than one
///   node waits by the end of those 25 ms, the limit is 35 ms.
/// - **First come, first served.** A node that is asked to enter while the run is stable enters after every node that
///   was asked more than 10 ms before it. This holds even if that earlier request was made before the run was stable.
/// - **Greetings arrive.** The receiver outputs `Greeted` within 10 ms of the request to greet.
/// - **Idle nodes are silent.** No message is sent if, for more than 50 ms, no node has waited, been inside or been
///   asked to greet.
///
/// In a run without faults, **messages are few**. At every moment, the `n` nodes together have sent at most
/// 3 × (`n` − 1) messages for each `Enter` so far, plus one for each `Greet`. A message from a node to itself never
/// counts as a message.
///
/// Everything else is up to you: what the messages are, which node decides, and the order of all other requests. You
/// may use timers, but a run can last for hours, and it fails if it needs more than 100,000 events.
pub trait MutualExclusion: Process<Config = (), Input = Request, Output = Answer> {}
// ANCHOR_END: lock

impl fmt::Display for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Request::Enter => out.write_str("is asked to enter"),
            Request::Leave => out.write_str("is asked to leave"),
            Request::Greet(number, to) => write!(out, "must send greeting {number} to {to}"),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Entered => out.write_str("enters"),
            Answer::Greeted(number) => write!(out, "has got greeting {number}"),
        }
    }
}
