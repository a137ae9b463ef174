//! What you implement, and the requests that your nodes get.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

#[doc(hidden)]
pub use super::world::{Ask, Broadcasting};

// ANCHOR: causal
/// A client asks a node to broadcast a message with this value. That node is the message's *origin*.
///
/// Every request makes a new message, even if an earlier request had the same value.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Broadcast(pub u64);

/// A node *delivers* a message: it outputs the message to its clients.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Delivered {
    /// The node that was asked to broadcast the message.
    pub origin: NodeId,
    /// The value of that request.
    pub value: u64,
}

/// One of n nodes, 1 to 20, that deliver each other's messages in causal order.
///
/// Nodes send each other *packets* (your [`Process::Message`]), with any content and of any size. A packet takes 1 to
/// 10 ms, so it may overtake another. These are the *faults*:
///
/// - A packet is lost, for example in a partition. Or it is duplicated, or delayed by up to 30,000 ms. Such a fault
///   lasts until the last copy of the packet has arrived. So a partition ends with the last packet that it loses.
/// - A node crashes, also between two effects of a handler. It never restarts. Any number of nodes may crash. A
///   *survivor* is a node that does not crash in the whole run.
///
/// The *causes* of a message are all messages that its origin delivered before it, and their causes. (If the origin
/// crashed without delivering it: all that the origin delivered before the request.) The nodes promise:
///
/// - **At once at the origin.** The origin delivers its message in the handler of the request.
/// - **Once.** No node delivers a message twice, or a message that nobody was asked to broadcast.
/// - **Causes first.** A node delivers a message only after all its causes. In particular, it delivers the messages of
///   one origin in the order of their requests, without gaps. This also holds for a node that crashes later.
/// - **No other waiting.** Take the moment at which a message has been requested, and a node has delivered all its
///   causes. The node delivers the message within 25 ms of that moment, whatever happens to other nodes and links.
///   There are two excuses: the node or the origin has crashed by that deadline. Or a packet between these two, in
///   either direction, had a fault at some time from 1,000 ms before the request to that deadline.
/// - **Repair.** Every survivor delivers every message of a survivor, within 1,000 ms of the request or of the end of
///   the last fault, whichever is later.
/// - **All survivors or none.** If a survivor delivers a message of an origin that crashes, every survivor does. They
///   have 1,000 ms from the first delivery by a survivor or from the end of the last fault, whichever is later.
/// - **A budget.** At every moment, all nodes together have sent at most 2n² packets for each request so far. So
///   without faults there are no heartbeats. A run with any fault allows 10n(n − 1) more packets for each second that
///   has begun since its start: 10 a second from each node to each other node. Lost packets count. A node's packets to
///   itself don't.
///
/// A run has up to 1,000 requests, and lasts up to 100 seconds. It is ended early if it goes far beyond the budget, or
/// after 100,000 further events. (A timer that ticks every 5 ms at each node fits.) Timers are exact, and no node
/// is paused. A wall clock may be wrong and may jump. That is not a fault, and excuses nothing.
pub trait CausalBroadcast: Process<Config = (), Input = Broadcast, Output = Delivered> {}
// ANCHOR_END: causal

/// How many nodes there are at most.
pub const MOST_NODES: usize = 20;

/// How many requests a run has at most.
pub const MOST_REQUESTS: u64 = 1_000;

/// How long a run lasts at most, in milliseconds.
pub const LONGEST_RUN_MS: u64 = 100_000;

/// How long a message may wait after its causes, in milliseconds.
pub const WAIT_MS: u64 = 25;

/// How long after the last fault all survivors have delivered a message, in milliseconds.
pub const REPAIR_MS: u64 = 1_000;

/// The longest delay of a packet, in milliseconds.
pub const MOST_DELAY_MS: u64 = 30_000;

/// How many packets this many nodes may have sent after this many requests. `seconds` is the number of seconds that
/// have begun, or 0 in a run without faults.
pub fn budget(nodes: usize, requests: u64, seconds: u64) -> u64 {
    let nodes = nodes as u64;
    2 * nodes * nodes * requests + 10 * nodes * (nodes - 1) * seconds
}

impl fmt::Display for Broadcast {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "is asked to broadcast {}", self.0)
    }
}

impl fmt::Display for Delivered {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "delivers {} from {}", self.value, self.origin)
    }
}
