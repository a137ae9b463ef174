//! What you implement, what clients ask, and which answers they get.

use std::fmt;

use harness::Process;
use serde::{Deserialize, Serialize};

// ANCHOR: request
/// The id of a request: the client that makes it, and that client's number for it. No two requests of a run have the
/// same id.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct RequestId {
    /// The client's number.
    pub client: u16,
    /// A client's request numbers strictly increase. The first is at least 1.
    pub number: u32,
}

/// What a client can ask of the register.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub enum Operation {
    /// Return the value of the register.
    Read,
    /// Replace the value of the register with this one.
    Write(u32),
}

/// What a client asks of a node. Each request is made once, at one node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Request {
    /// The id of the request.
    pub id: RequestId,
    /// The operation to perform.
    pub operation: Operation,
}

/// The result of an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Outcome {
    /// The result of a read: the value of the register, or `None` as long as nothing was written.
    Value(Option<u32>),
    /// The result of a write: it has taken effect.
    Written,
}

/// A node's answer to a client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Answer {
    /// The request that this answers.
    pub id: RequestId,
    /// The result of the request.
    pub outcome: Outcome,
}
// ANCHOR_END: request

/// How soon a node must answer if it can work with a majority, in milliseconds.
pub const PROMPT_MS: u64 = 2_000;

/// The messages that one request may cost, for each node except the one that was asked.
pub const MESSAGES_PER_REQUEST: u64 = 8;

/// Further messages for each second that a request waits for its answer, for each node except the one that was asked.
pub const MESSAGES_PER_WAITING_S: u64 = 200;

/// The background messages that are always allowed, per second and for each pair of nodes.
pub const MESSAGES_PER_S: u64 = 10;

/// The maximum length of a run, in milliseconds.
pub const MAX_RUN_MS: u64 = 64_000;

/// The time by which a majority can work together again, in milliseconds.
pub const MAX_OUTAGE_MS: u64 = 61_000;

/// The maximum length of a node's pause, in milliseconds.
pub const MAX_PAUSE_MS: u64 = 3_000;

/// The maximum number of requests in a run.
pub const MAX_REQUESTS: usize = 710;

/// The maximum number of requests that wait at once.
pub const MAX_WAITING: usize = 210;

/// The maximum number of times that one node crashes in a run.
pub const MAX_CRASHES: u64 = 100;

// ANCHOR: register
/// The configuration of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Config {
    /// The longest time for a message and its reply while the network has no faults, in milliseconds: 10 to 100.
    pub round_trip_ms: u64,
}

/// A node of a cluster that looks to its clients like one register, which is empty at first. There are 3 to 5 nodes,
/// all alike, and any of them may be asked. Each stage's promises must also hold in all later stages.
///
/// # Stage 1: Ask a majority
///
/// A run has one write and one read. Partitions may cut nodes off, and a request may then stay unanswered.
///
/// - **One request, one answer.** Without faults, the node that was asked must output an [`Answer`] within
///   [`PROMPT_MS`] ms. The answer must match the request's id and kind. No request may be answered twice.
/// - **A read returns what was written.** If the write was answered before the read was requested, the read must return
///   the written value. If the read is answered before the write is requested, it must return `None`. Otherwise either
///   result is correct.
/// - **No partition changes that.**
///
/// # Stage 2: A reader writes
///
/// A run has one write and many reads, possibly several at the same node at once. Messages may be lost, delayed,
/// reordered or duplicated. You don't need to retry yet.
///
/// - **It looks like one register.** Every operation must take effect at one instant between its request and its
///   answer. A read must return the value of the last write before that instant. This is called linearizability.
/// - A write that is never answered may take effect once, at any time after its request, or never.
/// - It follows that once a read has returned the value, no read that is requested later may return `None`.
///
/// # Stage 3: Many writes
///
/// Any node may be asked to write at any time, even several times at once. A value may be any `u32`, and may be written
/// more than once. Wall clocks may show any time, stop and jump.
///
/// - **It still looks like one register.** A write that is requested after another write was answered must take effect
///   after that write. Writes that overlap may take effect in either order, but all readers must see the same order.
///
/// # Stage 4: Try again
///
/// Nodes may be paused, or crash and stay down. A *majority* is more than half of all nodes, including those that are
/// down.
///
/// - **A majority is enough.** Suppose that from some moment on, a node belongs to a majority that is free of faults.
///   Then it must answer within [`PROMPT_MS`] ms of that moment, or of the request if that is later.
/// - A write must still take effect only once, and no request may be answered twice.
/// - **It costs little.** A request may cost [`MESSAGES_PER_REQUEST`] messages per other node, plus
///   [`MESSAGES_PER_WAITING_S`] per other node for each second that the request waits.
///
/// # Stage 5: Restarts
///
/// Any number of nodes may crash at any moment, even all at once, and restart with only their disks. Messages from
/// before a crash may still arrive.
///
/// - **No crash changes what clients see.** The nodes must still look like one register.
/// - If a request is unanswered when its node crashes, the node may forget it or still answer it.
/// - **Every promise holds at the limits.** A run lasts up to [`MAX_RUN_MS`] ms, and a fault may last nearly as long. A
///   run has up to [`MAX_REQUESTS`] requests, and up to [`MAX_WAITING`] of them wait at once. Each node crashes up to
///   [`MAX_CRASHES`] times.
///
/// # Fine print
///
/// 1. **Clients.** Clients are numbered 1 to 9. A client may make another request, at any node, before it has an
///    answer. Request numbers span the whole range of `u32`.
/// 2. **Free of faults.** A majority is free of faults if its nodes are up and not paused, and their messages to each
///    other are neither lost nor delayed. The other nodes may be down or partitioned forever.
/// 3. **Messages.** With `n` nodes, count the messages that all nodes send from the start of a run to the end of any
///    second in that run. The total must not exceed the sum of three budgets. The first is [`MESSAGES_PER_REQUEST`]
///    times `n - 1` for each request. The second is [`MESSAGES_PER_WAITING_S`] times `n - 1` for each second that a
///    request waits, until it is answered or its node crashes. The third is [`MESSAGES_PER_S`] times `n * (n - 1)` per
///    second, for whatever you like to do in the background. A node's messages to itself are free.
/// 4. **Times.** A pause lasts at most [`MAX_PAUSE_MS`] ms. A majority can work together again after
///    [`MAX_OUTAGE_MS`] ms at the latest. Monotonic clocks and timers drift by at most 0.1 %.
/// 5. **Your design.** The messages, the timers and what is on the disk are up to you. You also choose the number of
///    nodes that a read or a write waits for, as long as the promises hold.
/// 6. **Answers.** Whatever the faults, every answer must carry the id of a request that was made at this node, and
///    must match that request's kind. A request may stay unanswered if its node crashes or can't reach a majority.
pub trait QuorumRegister: Process<Config = Config, Input = Request, Output = Answer> {}
// ANCHOR_END: register

/// Short, because it is in most messages, and messages are shown with `Debug`: `c1#2` is the second request of c1.
impl fmt::Debug for RequestId {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "c{}#{}", self.client, self.number)
    }
}

impl fmt::Display for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "is asked ({:?}): ", self.id)?;
        match self.operation {
            Operation::Read => out.write_str("read"),
            Operation::Write(value) => write!(out, "write {value}"),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "answers ({:?}): ", self.id)?;
        match self.outcome {
            Outcome::Value(None) => out.write_str("nil"),
            Outcome::Value(Some(value)) => value.fmt(out),
            Outcome::Written => out.write_str("written"),
        }
    }
}
