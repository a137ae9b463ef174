//! What you implement, and the requests that your nodes get.

use std::fmt;

use harness::Process;
use serde::{Deserialize, Serialize};

#[doc(hidden)]
pub use super::world::Deciding;

/// The longest time that a message takes while the system is stable, in milliseconds.
pub const MESSAGE_MS: u64 = 25;

/// How many messages the nodes may send in a run of up to 7 seconds. Messages of a node to itself don't count.
pub const MOST_MESSAGES: u64 = 8_000;

/// How many more messages the nodes may send for each further second of a run.
pub const MORE_MESSAGES_A_SECOND: u64 = 1_000;

/// The maximum length of a run, in milliseconds.
pub const LONGEST_RUN_MS: u64 = 300_000;

/// The maximum number of requests in a run.
pub const MOST_REQUESTS: u64 = 300;

/// How often one node crashes in a run, at most.
pub const MOST_CRASHES: u64 = 300;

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
/// and each of them is proposer, acceptor and learner at once.
///
/// It promises the following, whatever the network does, and whichever nodes crash at whatever moment:
///
/// - **Agreement.** Every [`Decided`] output of every node names the same value. That includes one node's outputs
///   before and after a crash. A node may output its decision as often as it likes.
/// - **Validity.** The decided value is one that some node was asked to [`Propose`] before.
/// - **No decision without a majority.** A majority is more than half of all nodes: 2 of 3, 3 of 4, 3 of 5. A node
///   decides nothing if it has been cut off since the beginning in a group that is smaller than a majority. As long as
///   that holds, it is up to you how many nodes have to promise and how many have to accept.
///
/// The system is *stable* when every message that is sent takes at most 25 ms and arrives once, no node crashes or is
/// paused, and a majority is up. The other nodes may be down forever, and messages from before may still arrive. A
/// partition makes no difference as long as no message is sent. While the system is stable, there is progress:
///
/// - **A request is answered.** A node that was asked to [`Propose`], and has not crashed since, outputs [`Decided`]
///   within 5,000 ms of the request or of the start of the stable period, whichever is later. That also holds for a
///   node that decided long ago, and however many nodes are asked at once. A node may be asked again before it has
///   decided, at any rate. Then one [`Decided`] answers all requests that it has received until then.
/// - **Everybody learns.** Suppose any node gets a request while the system is stable. Within 5,000 ms, every node that
///   was up at the time of the request has output [`Decided`]. An output from before a crash counts too.
///
/// A node that crashes may forget its requests, and that it has decided, but no more than agreement allows. If it
/// remembers a decision that it may not have output, it has to output it. Clocks are correct. The messages, the timers
/// and what is written to the disk are up to you. So is the number of messages, up to 8,000 in a run of 7 seconds or
/// less, plus 1,000 for each further second.
///
/// **Limits.** A run lasts at most five minutes, and a fault or the delay of a message may last nearly as long. A run
/// has at most 300 requests, for any values of a `u32`. Each node crashes at most 300 times, also between two writes.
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
