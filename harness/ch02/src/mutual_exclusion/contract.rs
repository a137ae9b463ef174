//! What you implement, and the requests that your nodes get.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

/// How many nodes a cluster has at most.
pub const MAX_NODES: usize = 20;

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
    /// From stage 2 on: get the lock. The node *waits* from now until it outputs [`Answer::Entered`]. It gets this
    /// request only when it is neither waiting nor inside.
    Enter,
    /// From stage 2 on: give the lock back. Only a node that is inside gets this request. It has no answer.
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

/// One of several nodes that share a lock (Lamport 1978; Ricart & Agrawala 1981).
///
/// # Stage 1: Greet
///
/// - **Greetings arrive.** Without faults, the receiver outputs `Greeted` within [`MESSAGE_MS`] ms of the request to
///   greet.
/// - **No greeting is invented.** A node outputs `Greeted` only for a greeting that another node was asked to send to
///   it. It may output the same greeting several times.
///
/// No message is ever lost, and no node crashes. A message takes up to [`MESSAGE_MS`] ms, and may overtake another.
/// Wall clocks may be wrong by any amount, and may jump at any time. All that is normal. Faults come in stage 3.
///
/// # Stage 2: Take turns
///
/// - **One at a time.** A node outputs `Entered` only while it waits, and only while no other node is inside.
///
/// Without faults, the nodes also promise:
///
/// - **A free lock is taken.** When some node waits and none is inside, a node enters within [`ALONE_MS`] ms. If more
///   than one node waits by then, the limit is [`RIVALS_MS`] ms.
/// - **Messages are few.** The `n` nodes together send at most 3 × (`n` − 1) messages for each `Enter`, plus one for
///   each `Greet`.
/// - **Idle nodes are silent.** No message is sent if, for more than [`SILENCE_MS`] ms, no node has waited, been inside
///   or been asked to greet.
///
/// # Stage 3: Delays and duplicates
///
/// There are three *faults*: a message is delayed, a message is duplicated, or a node is paused for any time. Every
/// copy of a message arrives within [`LATEST_MS`] ms of the sending.
///
/// - Whatever the faults are, nodes enter one at a time, and no greeting is invented.
/// - A run is *stable* from [`LATEST_MS`] ms after the end of its last fault. Then greetings arrive, a free lock is
///   taken, and idle nodes are silent. Their times are counted from that moment at the earliest.
///
/// In a run with faults, messages need not be few. A run without faults is stable from its start.
///
/// # Stage 4: Who was first?
///
/// - **First come, first served.** A node that is asked to enter while the run is stable enters after every node that
///   was asked more than [`MESSAGE_MS`] ms before it.
/// - **Known earlier requests go first.** A node *knows of* its own `Enter` requests. When it outputs `Greeted`, it
///   learns of all requests that the sender knew of when asked to greet. A node enters only after all requests that it
///   knew of when asked to enter have had their `Entered`. This holds whatever the faults are.
/// - All promises also hold in stress runs: with [`MAX_NODES`] nodes, hundreds of requests, or stays of an hour.
///
/// # Fine print
///
/// 1. **Nodes.** A cluster has 1 to [`MAX_NODES`] nodes. They start at different times, but all have started before
///    the first request.
/// 2. **Counting messages.** The limit holds at every moment, for the requests so far. A message from a node to itself
///    never counts as a message.
/// 3. **Pauses.** A paused node handles a message only when it resumes. It then handles its messages and timers in the
///    order in which they were due.
/// 4. **The queue.** First come, first served holds even if the earlier request was made before the run was stable.
/// 5. **Chains.** Knowledge travels along chains of greetings, of any length.
/// 6. **Your choice.** Everything else is up to you: what the messages are, which node decides, and the order of all
///    other requests.
/// 7. **Runs.** You may use timers, but a run can last for hours, and it fails if it needs more than 100,000 events.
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
