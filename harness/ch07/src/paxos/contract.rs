//! What you implement, and the requests that your nodes get.

use std::fmt;

use harness::Process;
use serde::{Deserialize, Serialize};

/// The longest time that a message takes while the system is stable, in milliseconds.
pub const MESSAGE_MS: u64 = 25;

/// How many messages the nodes may send in a run of up to 7 seconds. Messages of a node to itself don't count.
pub const MAX_MESSAGES: u64 = 8_000;

/// How many more messages the nodes may send for each further second of a run.
pub const MORE_MESSAGES_A_SECOND: u64 = 1_000;

/// The maximum length of a run, in milliseconds.
pub const MAX_RUN_MS: u64 = 300_000;

/// The maximum number of requests in a run.
pub const MAX_REQUESTS: u64 = 300;

/// The maximum number of times that one node crashes in a run.
pub const MAX_CRASHES: u64 = 300;

/// How soon there must be a decision after the last fault, in milliseconds.
pub const DECISION_MS: u64 = 5_000;

// ANCHOR: paxos
/// A value to decide on. No two requests ask for the same value.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Value(pub u32);

/// A client asks a node to get this value decided. The client also accepts any other decision.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Propose(pub Value);

/// A node tells its clients what was decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Decided(pub Value);

/// A node of a cluster that decides on one value, once and for all (Lamport 1998; 2001, §2). There are 3 to 5 nodes,
/// and each of them is proposer, acceptor and learner at once. Each stage's promises must also hold in all later
/// stages.
///
/// # Stage 1: Ask a majority
///
/// One node is asked to [`Propose`] a value, once. A partition may cut nodes off.
///
/// - **A request is answered.** If there are no faults, the node must output [`Decided`] within [`DECISION_MS`] ms.
/// - **Validity.** The decided value must be one that some node has already been asked to propose.
/// - **No decision without a majority.** A majority is more than half of all nodes: 2 of 3, 3 of 4, 3 of 5. A node must
///   not decide if it has been cut off, ever since the run began, in a group that is smaller than a majority.
///
/// # Stage 2: Competing proposers
///
/// Any node may be asked at any time, even more than once, and each request has a different value. Partitions come and
/// go, and any message may be lost, delayed or reordered. You don't need to retry yet.
///
/// - **Agreement.** Every [`Decided`] output of every node must name the same value. A node may output its decision as
///   often as it likes.
///
/// # Stage 3: Try again
///
/// Messages may also be duplicated. Nodes may be paused, or crash and stay down.
///
/// The system is *stable* when every message that is sent takes at most [`MESSAGE_MS`] ms and arrives once, no node
/// crashes or is paused, and a majority is up.
///
/// - **A request is answered after faults, too.** A node that was asked must output [`Decided`] within
///   [`DECISION_MS`] ms of the request or of the start of the stable period, whichever is later.
/// - This deadline applies even to a node that decided long ago, and no matter how many nodes are asked at once.
/// - A node may be asked again before it has decided, no matter how often or how quickly. One [`Decided`] answers all
///   the requests that it has received so far.
///
/// # Stage 4: Restarts
///
/// Any node may crash at any moment, even between two writes, and restart with only its disk.
///
/// - **A decision outlives every crash.** Agreement also applies to the same node's outputs before and after a crash.
/// - A node that crashes may forget its requests, and need not answer them. It may forget that it has decided. It must
///   not forget anything that agreement depends on.
///
/// # Stage 5: Everybody learns
///
/// - **Everybody learns.** Suppose any node gets a request while the system is stable. Within [`DECISION_MS`] ms, every
///   node that was up at the time of the request must have output [`Decided`]. An output from before a crash counts
///   too.
/// - If a node remembers a decision that it may not have output, it must output that decision.
/// - **Every promise holds at the limits.** A run lasts up to five minutes, and a fault or the delay of a message may
///   last nearly as long. A run has up to [`MAX_REQUESTS`] requests. Each node crashes up to [`MAX_CRASHES`] times.
///
/// # Fine print
///
/// 1. **Always.** Agreement, validity and the need for a majority must hold whatever the network does, and whichever
///    nodes crash. A wrong decision therefore also fails a progress check.
/// 2. **Quorums.** As long as a group that is smaller than a majority decides nothing, it is up to you how many nodes
///    have to promise and how many have to accept.
/// 3. **Stable.** While the system is stable, the nodes outside the majority may be down forever, and earlier messages
///    may still arrive.
/// 4. **Silence.** A partition makes no difference as long as no message is sent. During that silence the system counts
///    as stable, so the time allowed for an answer keeps running.
/// 5. **Messages.** The nodes may send up to [`MAX_MESSAGES`] messages in a run of 7 seconds or less, plus
///    [`MORE_MESSAGES_A_SECOND`] for each further second. Messages of a node to itself don't count.
/// 6. **Values.** A request may be for any `u32`, including 0.
/// 7. **Your design.** The messages, the timers and what is written to the disk are up to you. Clocks are correct.
pub trait Paxos: Process<Config = (), Input = Propose, Output = Decided> {}
// ANCHOR_END: paxos

impl fmt::Debug for Value {
    /// Prints just the number, because it appears in many messages of a diagram.
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{}", self.0)
    }
}

impl fmt::Display for Value {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "value {}", self.0)
    }
}

impl fmt::Display for Propose {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "is asked to propose {}", self.0)
    }
}

impl fmt::Display for Decided {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "has decided {}", self.0)
    }
}
