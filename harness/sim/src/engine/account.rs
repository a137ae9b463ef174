//! What is counted in a run, and the limits.

use crate::node_id::NodeId;

/// How much may happen in a run before it counts as endless. Each event that has to wait for a paused node raises the
/// first two limits by one, because that backlog is not the fault of any node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Messages in flight at once.
    pub in_flight: usize,
    /// Events within one instant.
    pub at_once: u64,
    /// Events in total.
    pub events: u64,
}

impl Default for Limits {
    fn default() -> Self {
        Limits { in_flight: 10_000, at_once: 20_000, events: 100_000 }
    }
}

/// Why a world stopped early.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stop {
    /// Too many messages in flight; this node sent most of them.
    Flood(NodeId, usize),
    /// Too many events at one instant; the last was at this node.
    Rush(NodeId, u64),
    /// Too many events in total.
    Endless(u64),
}

/// What happened in a run, in numbers.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counts {
    /// Messages sent, not counting those that a node sends to itself.
    pub sent: u64,
    /// Deliveries of messages to a process, not counting messages that a node sends to itself.
    pub delivered: u64,
    /// Messages that the network lost, at random or by a fault that names them.
    pub lost: u64,
    /// Messages lost to a partition.
    pub cut_off: u64,
    /// Messages that reached a node that was down.
    pub at_the_dead: u64,
    /// Duplicates that arrived.
    pub duplicated: u64,
    /// Messages that arrived after one sent later on the same link.
    pub overtaken: u64,
    /// Crashes.
    pub crashes: u64,
    /// Boots after a crash.
    pub restarts: u64,
    /// Writes that a crash undid.
    pub writes_lost: u64,
    /// Records that a crash tore.
    pub torn: u64,
    /// Pauses in which something had to wait.
    pub held_up: u64,
    /// Jumps and stops of clocks.
    pub clock_faults: u64,
    /// Timers that fired.
    pub timers: u64,
    /// Syncs of disks.
    pub syncs: u64,
    /// Requests to nodes that were down.
    pub refused: u64,
}
