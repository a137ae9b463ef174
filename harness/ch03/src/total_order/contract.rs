//! What you implement, and the requests that your nodes get.

use std::collections::BTreeSet;
use std::fmt;

use harness::{NodeId, Process};
use render::explain::list_in_words;
use serde::{Deserialize, Serialize};

#[doc(hidden)]
pub use super::world::{Ask, Multicasting};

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

/// One of 1 to 20 nodes that deliver multicasts in one common order (atomic multicast).
///
/// No message is lost, and no node crashes. Without faults a message takes 1 to 10 ms, so even then one may overtake
/// another. There are three kinds of faults: a message is delayed, a message is duplicated, or a node is paused for any
/// time. Every message and every duplicate arrives within 500 ms of being sent, but a paused node handles its messages,
/// timers and requests only when it resumes, in the order in which they became due. A wall clock may show any time
/// from 0 to 100 years, and may jump by any amount within that range; that does not count as a fault.
///
/// The system is *stable* from 500 ms after all faults are over, or from the start in a run without faults. A multicast
/// *counts from* its request or from the start of the stable period, whichever is later. Its *participants* are its
/// sender and its addressees. The nodes promise:
///
/// - **Once.** A node delivers only multicasts that are addressed to it, and none of them twice.
/// - **One order.** All multicasts can be put in one sequence, so that each node delivers in the order of that
///   sequence. So two nodes never deliver two multicasts in opposite orders, and there is no longer cycle either, such
///   as a before b at n1, b before c at n2, and c before a at n3.
/// - **The sender's order.** If two multicasts have the same sender, a node that is an addressee of both delivers them
///   in the order of their requests. That also holds if their other addressees differ.
/// - **In time.** Every addressee delivers a multicast within 100 ms of the time that it counts from. That holds
///   however many multicasts there are at once, from one sender or from many.
/// - **Only participants.** A node sends a message to another node only if both are participants of one multicast. It
///   may do so from the request until 1,000 ms after the time that this multicast counts from.
/// - **Others don't wait.** Suppose that the only faults are pauses of nodes outside some group. Suppose also that no
///   multicast with participants both inside and outside the group is requested later than 200 ms before the first
///   pause. Then each multicast within the group is delivered within 100 ms of its request, even during the pauses.
///
/// Everything else about the order is up to you: it need not follow real time or causality. So are the messages, up to
/// 50,000 in a run. A run has up to 320 multicasts, whose numbers of addressees add up to at most 650. It lasts up to
/// 70 seconds, and may have up to 100,000 other events (timers and requests).
pub trait TotalOrder: Process<Config = (), Input = Multicast, Output = Delivered> {}
// ANCHOR_END: total_order

/// How many nodes there are at most.
pub const MOST_NODES: usize = 20;

/// How long a run lasts at most, in milliseconds.
pub const LONGEST_RUN_MS: u64 = 70_000;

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
pub const MOST_MESSAGES: u64 = 50_000;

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
