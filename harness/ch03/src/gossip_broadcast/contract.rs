//! What you implement, and the requests that you get.

use std::collections::BTreeSet;
use std::fmt;

use harness::Process;
use serde::{Deserialize, Serialize};

// ANCHOR: aim
/// What to optimise for, on a network of 25 nodes in which each message takes 100 ms.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Aim {
    /// Half of all deliveries must take less than 400 ms, and all of them less than 600 ms. The nodes must send fewer
    /// than 30 messages per value.
    Fast,
    /// The nodes must send fewer than 20 messages per value. Half of all deliveries must take less than 1,000 ms, and
    /// all of them less than 2,000 ms.
    Frugal,
}

/// The configuration that a node gets at boot.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Config {
    /// What to optimise for; the same at all nodes.
    pub aim: Aim,
}
// ANCHOR_END: aim

// ANCHOR: requests
/// What a client asks of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Request {
    /// Deliver this value at every node. No value is submitted twice.
    Broadcast(u64),
    /// Which values do you have?
    Read,
}

/// What a node says to its clients.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Answer {
    /// This node now has this value.
    Delivered(u64),
    /// All values that this node has.
    Values(BTreeSet<u64>),
}
// ANCHOR_END: requests

/// A node that makes sure that every value is delivered at every node.
///
/// # Stage 1: Tell everybody
///
/// - When a client submits a value to a node, that node must deliver it before the handler ends.
/// - If nothing fails, every node must deliver it: within 700 ms if the aim is [`Aim::Fast`], and within 2,000 ms if it
///   is [`Aim::Frugal`].
/// - A node must deliver a value only once, whatever the network does. It must not deliver a value that nobody
///   submitted.
/// - A node must answer each read request once, before the handler ends, with all the values that it has delivered.
///
/// There are 2 to [`MAX_NODES`] nodes. Messages may arrive twice, late or never. Nodes may be paused, and wall clocks
/// may be wrong.
///
/// # Stage 2: Repair what was lost
///
/// There are partitions, and messages are lost, duplicated and delayed. A node may be paused. While these faults last,
/// nodes may be missing values.
///
/// - Within [`REPAIR_MS`] of the last fault, every node must have delivered every value, even if nothing more is
///   submitted. For a value that is submitted after the last fault, the time counts from its submission.
/// - Any one node may be down permanently. The others must still get every value that was submitted to one of them, by
///   the same deadline.
/// - All nodes together must send at most [`MAX_MESSAGES`] messages in a run.
///
/// # Stage 3: Survive a crash
///
/// Nodes may crash at any moment, even all at once, and restart.
///
/// - Once a value has been delivered by the node that it was submitted to, it must survive every crash.
/// - [`REPAIR_MS`] after the last fault, every node must answer a read request with all the values.
/// - If a node crashes before delivering a value that was submitted to it, then either all nodes must have that value,
///   or none.
/// - A node must deliver a value only once between two boots. After a restart, it may deliver earlier values again, but
///   it doesn't have to.
///
/// # Stage 4: Few messages when idle
///
/// - The nodes must go quiet [`REPAIR_MS`] after the last value and the last fault. From then on, in any [`IDLE_MS`],
///   all nodes together must send at most [`IDLE_MESSAGES`] messages for each node that is up. One message per node
///   every 200 ms is just within the limit.
/// - This limit applies even if one node is down permanently, if no value was ever submitted, or while read requests
///   keep coming.
///
/// # Stage 5: Batch the messages
///
/// There are [`MAX_NODES`] nodes, each message takes 100 ms, and nothing goes wrong. For 2,000 ms, a value is submitted
/// to a random node every 20 ms.
///
/// - Whichever [`Aim`] is configured, you must meet all of its bounds.
///
/// All earlier promises must also hold at the limits. A run has up to [`MAX_VALUES`] values, and all may come at once.
/// Faults of all kinds may be combined, and last up to [`FAULTS_MS`]. A node may crash up to [`MAX_CRASHES`] times.
///
/// # Fine print
///
/// 1. **Without faults.** A message takes 1 to 10 ms. Stage 1's deadlines apply both early and late in a run, however
///    many values there are.
/// 2. **Late messages.** A message that is sent before the last fault is over may still be up to [`LATE_MS`] late. A
///    longer delay counts as a fault until the message arrives. Messages that are sent later take 1 to 10 ms.
/// 3. **Wall clocks.** A wall clock may be wrong and may jump by years, even in a fault-free network. That does not
///    count as a fault, so every promise still applies.
/// 4. **A node that is gone.** Values that were submitted to a permanently down node may be missing at any node,
///    including one that has restarted.
/// 5. **After a restart.** The response to a read request must contain every value that the node has delivered since it
///    booted. It may also contain others that the node got before its last crash. A node need not deliver values that
///    were submitted before its last crash, as long as its read responses include them.
/// 6. **The measurement.** There are no other requests during the measurement. A delivery is timed from when the value
///    was submitted to when another node delivers it. Every message that a node sends to another node in the first
///    4,000 ms counts, whatever it is for, and the total is divided by the number of values. A node's messages to
///    itself do not count.
/// 7. **Runs.** A run lasts at most [`MAX_RUN_MS`]. A value is any `u64`, and the number of nodes times the number of
///    values is at most [`MAX_DELIVERIES`]. All nodes together crash at most 300 times. The simulator allows 100,000 events, not counting the messages and one
///    timer for each. It allows 20,000 events at one instant, and 10,000 messages in flight.
/// 8. **Your design.** Every node may send to every node. You decide who sends what to whom.
pub trait Gossip: Process<Config = Config, Input = Request, Output = Answer> {}

/// How long after the last fault every node must have every value, in milliseconds.
pub const REPAIR_MS: u64 = 5_000;

/// How many messages all idle nodes together may send within [`IDLE_MS`], for each node that is up.
pub const IDLE_MESSAGES: u64 = 50;

/// The window in which idle nodes' messages are counted, in milliseconds.
pub const IDLE_MS: u64 = 10_000;

/// The most nodes in a cluster.
pub const MAX_NODES: usize = 25;

/// How many messages all nodes together may send in a run.
pub const MAX_MESSAGES: u64 = 20_000;

/// How often a node may crash in a run.
pub const MAX_CRASHES: u64 = 100;

/// How long the faults of a run may last, in milliseconds.
pub const FAULTS_MS: u64 = 26_000;

/// How many values there may be in a run.
pub const MAX_VALUES: u64 = 300;

/// The upper limit on the number of nodes times the number of values.
pub const MAX_DELIVERIES: u64 = 2_500;

/// How long a run may last, in milliseconds.
pub const MAX_RUN_MS: u64 = 31_000;

/// How late a message may be without postponing any deadline, in milliseconds.
pub const LATE_MS: u64 = 1_000;

impl Aim {
    /// How soon every node must have a value in a fault-free network, in milliseconds.
    pub fn reach_ms(self) -> u64 {
        match self {
            Aim::Fast => 700,
            Aim::Frugal => 2_000,
        }
    }

    /// Exclusive upper bounds: messages per value, the median delivery time, and the longest delivery time. Times are
    /// in milliseconds.
    pub fn bounds(self) -> (u64, u64, u64) {
        match self {
            Aim::Fast => (30, 400, 600),
            Aim::Frugal => (20, 1_000, 2_000),
        }
    }
}

impl fmt::Display for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Request::Broadcast(value) => write!(out, "tell everybody: {value}"),
            Request::Read => out.write_str("what have you got?"),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Delivered(value) => write!(out, "delivers {value}"),
            Answer::Values(values) if values.is_empty() => out.write_str("nothing"),
            Answer::Values(values) => {
                let values: Vec<String> = values.iter().map(u64::to_string).collect();
                write!(out, "{}", values.join(" "))
            }
        }
    }
}
