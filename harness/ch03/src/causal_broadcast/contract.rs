//! What you implement, and the requests that your nodes get.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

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

/// A node that delivers the messages of all nodes in causal order.
///
/// # Stage 1: Deliver once
///
/// - The origin delivers its message in the handler of the request.
/// - Without faults, the other nodes deliver it too.
/// - No node delivers a message twice, or a message that nobody was asked to broadcast.
///
/// There are 1 to [`MAX_NODES`] nodes. They send each other *packets* (your [`Process::Message`]). A packet takes 1 to
/// 10 ms. These are *faults*: a packet is lost, for example in a partition. Or it is duplicated, or delayed by up to
/// [`MAX_DELAY_MS`].
///
/// # Stage 2: Keep each origin's order
///
/// - A node delivers the messages of one origin in the order of their requests, without gaps.
///
/// A packet may overtake another, even without faults.
///
/// # Stage 3: Wait for the causes
///
/// The *causes* of a message are all messages that its origin delivered before it, and their causes.
///
/// - A node delivers a message only after all its causes.
/// - It waits for nothing else. Take the moment at which a message has been requested, and a node has delivered all its
///   causes. The node delivers the message within [`WAIT_MS`] of that moment, whatever happens to other nodes and
///   links.
///
/// The node has an excuse if a packet between it and the origin had a fault around that time.
///
/// # Stage 4: Repair what was lost
///
/// - Without crashes, every node delivers every message. It has [`REPAIR_MS`] from the request or from the end of the
///   last fault, whichever is later.
/// - There is a budget. With n nodes, at every moment, all together have sent at most 2n² packets for each request so
///   far. So without faults there are no heartbeats.
/// - A run with any fault allows 10n(n − 1) more packets for each second that has begun since its start. That is 10 a
///   second from each node to each other node.
///
/// # Stage 5: The origin crashes
///
/// Any number of nodes may crash, also between two effects of a handler. A crash is a fault. No node restarts. A
/// *survivor* is a node that does not crash in the whole run.
///
/// - If a survivor delivers a message of an origin that crashes, every survivor does. They have [`REPAIR_MS`] from the
///   first delivery by a survivor or from the end of the last fault, whichever is later.
/// - Every survivor delivers every message of a survivor, in the time of stage 4.
/// - The other promises hold too. A node keeps the order until it crashes.
///
/// All this also holds at the limits: a run has up to [`MAX_REQUESTS`] requests, and lasts up to [`MAX_RUN_MS`].
///
/// # Fine print
///
/// 1. **Excuses.** A node may miss the deadline of stage 3 in two cases. A packet between it and the origin, in either
///    direction, had a fault at some time from [`REPAIR_MS`] before the request to that deadline. Or the node or the
///    origin has crashed by that deadline.
/// 2. **The end of a fault.** The fault of a packet lasts until its last copy has arrived. So a partition ends with the
///    last packet that it loses.
/// 3. **Counting packets.** Lost packets count. A node's packets to itself don't. A packet may have any content and any
///    size.
/// 4. **Causes after a crash.** If an origin crashed without delivering its message, the causes are all that it
///    delivered before the request, and their causes.
/// 5. **Clocks.** Timers are exact, and no node is paused. A wall clock may be wrong and may jump. That is not a fault,
///    and excuses nothing.
/// 6. **Runs.** In every stage, a run is ended early if it goes far beyond the budget, or after 100,000 further events.
///    A timer that ticks every 5 ms at each node fits.
pub trait CausalBroadcast: Process<Config = (), Input = Broadcast, Output = Delivered> {}
// ANCHOR_END: causal

/// How many nodes there are at most.
pub const MAX_NODES: usize = 20;

/// How many requests a run has at most.
pub const MAX_REQUESTS: u64 = 1_000;

/// How long a run lasts at most, in milliseconds.
pub const MAX_RUN_MS: u64 = 100_000;

/// How long a message may wait after its causes, in milliseconds.
pub const WAIT_MS: u64 = 25;

/// How long after the last fault all survivors have delivered a message, in milliseconds.
pub const REPAIR_MS: u64 = 1_000;

/// The longest delay of a packet, in milliseconds.
pub const MAX_DELAY_MS: u64 = 30_000;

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
