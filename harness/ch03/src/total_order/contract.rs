//! What you implement, and the requests that your nodes get.

use std::collections::BTreeSet;
use std::fmt;

use harness::{NodeId, Process};
use render::explain::list_in_words;
use serde::{Deserialize, Serialize};

// ANCHOR: total_order
/// A client asks a node, the *sender*, to get a value delivered at some of the nodes.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Multicast {
    /// Any number. No sender gets the same value twice, but different senders may get the same value.
    pub value: u64,
    /// The *addressees*: at least one node. The sender may or may not be one of them.
    pub to: BTreeSet<NodeId>,
}

/// A node delivers a multicast to its clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Delivered {
    /// The node that was asked for the multicast.
    pub sender: NodeId,
    /// The value of the multicast.
    pub value: u64,
}

/// A node that delivers multicasts in one order with all other nodes (atomic multicast).
///
/// # Stage 1: Reach the addressees
///
/// The *participants* of a multicast are its sender and its addressees.
///
/// - Without faults, every addressee delivers a multicast within [`DELIVERY_MS`] of its request. That holds however
///   many multicasts there are at once, from one sender or from many.
/// - A node sends a message to another node only if both are participants of one multicast. Without faults, it may do
///   so from the request until [`TALK_MS`] after it.
///
/// There are 1 to [`MAX_NODES`] nodes. No message is lost, and no node crashes. Without faults a message takes 1 to
/// [`MESSAGE_MS`], so even then one may overtake another.
///
/// # Stage 2: Agree on one order
///
/// - All multicasts can be put in one sequence, so that each node delivers in the order of that sequence.
///
/// So two nodes never deliver two multicasts in opposite orders. Nor is there a longer cycle, such as a before b at
/// n1, b before c at n2, and c before a at n3.
///
/// A message may be delayed. That is a *fault*. It still arrives within [`LATE_MS`] of being sent.
///
/// # Stage 3: Keep the sender's order
///
/// - If two multicasts have the same sender, a node that is an addressee of both delivers them in the order of their
///   requests. That also holds if their other addressees differ.
///
/// # Stage 4: Duplicates and pauses
///
/// There are two more faults: a message is duplicated, or a node is paused for any time. The system is *stable* from
/// [`LATE_MS`] after all faults are over.
///
/// - A node delivers only multicasts that are addressed to it, and none of them twice.
/// - With faults, both deadlines of stage 1 count from the request or from the start of the stable period, whichever is
///   later. The other promises hold as they are.
/// - A group that has nothing to do with the paused nodes does not wait for them. The fine print says when that is.
///
/// All this also holds at the limits, with up to 320 multicasts in a run.
///
/// # Fine print
///
/// 1. **Other groups.** Suppose that the only faults are pauses of nodes outside some group. Suppose also that no
///    multicast with participants both inside and outside the group is requested later than [`APART_MS`] before the
///    first pause. Then each multicast within the group is delivered within [`DELIVERY_MS`] of its request, even during
///    the pauses.
/// 2. **Late messages.** Every message and every duplicate arrives within [`LATE_MS`] of being sent. But a paused node
///    handles its messages, timers and requests only when it resumes, in the order in which they became due.
/// 3. **Wall clocks.** A wall clock may show any time from 0 to 100 years, and may jump by any amount within that
///    range. That does not count as a fault.
/// 4. **Your choice.** Everything else about the order is up to you: it need not follow real time or causality. So are
///    the messages, up to [`MAX_MESSAGES`] in a run.
/// 5. **Runs.** The numbers of addressees of a run's multicasts add up to at most 650. A run lasts up to
///    [`MAX_RUN_MS`], and may have up to 100,000 events beside the messages (timers and requests).
pub trait TotalOrder: Process<Config = (), Input = Multicast, Output = Delivered> {}
// ANCHOR_END: total_order

/// How many nodes there are at most.
pub const MAX_NODES: usize = 20;

/// How long a run lasts at most, in milliseconds.
pub const MAX_RUN_MS: u64 = 70_000;

/// The longest time that a message takes if there are no faults, in milliseconds.
pub const MESSAGE_MS: u64 = 10;

/// The longest time that a delayed message or a duplicate takes, in milliseconds.
pub const LATE_MS: u64 = 500;

/// How soon every addressee delivers a multicast while the system is stable, in milliseconds.
pub const DELIVERY_MS: u64 = 100;

/// How long the participants of a multicast may exchange messages while the system is stable, in milliseconds.
pub const TALK_MS: u64 = 1_000;

/// A group that has shared no multicast with other nodes for this long does not wait for them, in milliseconds.
pub const APART_MS: u64 = 200;

/// How many messages the nodes may send in a run. Messages of a node to itself don't count.
pub const MAX_MESSAGES: u64 = 50_000;

/// The nodes in words: "n1, n2 and n4".
pub(super) fn names(nodes: &BTreeSet<NodeId>) -> String {
    list_in_words(&nodes.iter().collect::<Vec<_>>())
}

impl fmt::Display for Multicast {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "multicast {} to {}", self.value, names(&self.to))
    }
}

impl Delivered {
    /// The multicast in words: "7 from n1".
    pub(super) fn name(self) -> String {
        format!("{} from {}", self.value, self.sender)
    }
}

impl fmt::Display for Delivered {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "delivers {}", self.name())
    }
}
