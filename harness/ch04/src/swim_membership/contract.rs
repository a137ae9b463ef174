//! What you implement, and what it must promise.

use std::collections::BTreeSet;
use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

#[doc(hidden)]
pub use super::world::{Listing, Starts};

/// The most nodes that a run has, including those that never boot.
pub const MOST_NODES: usize = 8;

/// The longest run, in milliseconds.
pub const RUN_MS: u64 = 45_000;

/// The most restarts of one node in a run.
pub const MOST_RESTARTS: usize = 5;

/// The longest time that a message takes in a steady run, in milliseconds.
pub const MESSAGE_MS: u64 = 25;

/// The most members that crash or leave within [`CRASH_MS`] in a steady run.
pub const MOST_STOPS: usize = 3;

/// Members that have been connected for this long list each other, in milliseconds.
pub const JOIN_MS: u64 = 5_000;

/// A node outputs [`Left`] within this time of the request, in milliseconds.
pub const FAREWELL_MS: u64 = 1_000;

/// A node that leaves is removed within this time of the request, in milliseconds.
pub const LEAVE_MS: u64 = 3_000;

/// A node that crashes is removed within this time, in milliseconds.
pub const CRASH_MS: u64 = 10_000;

/// A node that is paused or down for at most this long is not removed, in milliseconds.
pub const AWAY_MS: u64 = 1_000;

/// The shortest time from the end of one such absence to the start of the next, in milliseconds.
pub const BETWEEN_MS: u64 = 3_000;

/// A message or a duplicate is late by at most this much, in milliseconds.
pub const LATE_MS: u64 = 15_000;

/// All lists are right this long after the last fault, in milliseconds.
pub const SETTLE_MS: u64 = 15_000;

/// The most messages that a node may send within any [`WINDOW_MS`].
pub const MESSAGES_A_WINDOW: u64 = 180;

/// The length of the windows in which messages are counted, in milliseconds.
pub const WINDOW_MS: u64 = 10_000;

/// The most messages in any run, for each node and each second that has begun.
pub const MOST_MESSAGES_A_SECOND: u64 = 50;

// ANCHOR: membership
/// The node through which this node joins. It is another node, and the same one at every boot. It may be down, and it
/// may boot later or never.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Contact(pub NodeId);

/// A node is asked to leave the group. It is asked at most once between two boots.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Leave;

/// A node has said goodbye, and may be switched off.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Left;

/// A node that keeps a list of the members of its group (Das, Gupta and Motivala 2002).
///
/// A run has 2 to 8 nodes and lasts at most 45,000 ms. Each node boots at some time, or never, and restarts at most
/// five times. In any run, each wall clock may be wrong or jump once. Monotonic clocks and timers are exact.
///
/// A node is a *member* from each boot until it crashes or is asked to [`Leave`]. Two members are *linked* if one is
/// the other's [`Contact`], or if each has listed the other since its own last boot. They are *connected* if a chain of
/// linked members leads from one to the other. A group is *formed* if all its nodes have booted in the first 500 ms and
/// have been connected for 5,000 ms, and no other node ever boots.
///
/// In a *steady* run, every message arrives once, within 25 ms, and no node is paused. Nodes boot, crash, leave and
/// restart, but at most three members crash or leave within any 10,000 ms. No crash interrupts a handler. In
/// steady runs:
///
/// - **Newcomers are listed.** Two members that have been connected for 5,000 ms list each other, for as long as both
///   are members. That includes a node that has restarted, after a crash or after it left.
/// - **A crashed node is removed.** From 10,000 ms after a member crashes or is asked to leave, no member lists it,
///   until it boots again. Each boot of another node within these 10,000 ms starts them again.
/// - **Leaving is faster.** A node outputs [`Left`] within 1,000 ms of the request, unless it crashes. From 3,000 ms
///   after the request, it is not listed by the members that had been connected to it for 5,000 ms at the request,
///   until they or it restart. The 3,000 ms do not apply if a node crashes during them without having output [`Left`].
/// - **A member stays listed.** No member removes a node from its list that has never crashed or been asked to leave.
/// - **Few messages are enough.** No node sends more than 180 messages to others within any 10,000 ms. Messages that
///   are sent within 5,000 ms after a boot of any node do not count.
///
/// Other runs differ from steady runs as follows:
///
/// - **A slow member is not removed.** The group is formed, and then one of three things goes on for any time.
///   (1) Each message is lost with a probability of 10 %, and nodes are paused. (2) Nodes crash and restart. (3) One
///   link between two of at least three members is down, in one direction or both. A node is paused or down for at most
///   1,000 ms, and then all nodes run for at least 3,000 ms. No member removes any node.
/// - **A node that was removed by mistake comes back.** One node is paused, once or several times, for any time. No
///   node stops until 5,000 ms after it last resumes. From then on, the first three promises above hold, for this node
///   too.
/// - **Old messages change nothing.** Any message may arrive a second time, up to 15,000 ms later. The group is
///   formed, and then only one node ever crashes, leaves or restarts. The first four promises above hold.
/// - **In the end all lists are right.** Messages are lost, duplicated, and delayed by up to 15,000 ms. The network is
///   partitioned. Any number of nodes pause, leave, crash at any moment and restart. From 15,000 ms after the last of
///   these faults, and after the last late message has arrived, members list only members. From then on, newcomers are
///   listed and few messages are enough, as above.
///
/// In every run, **nothing is made up**. A member lists itself, and never lists a node that has not booted yet. A node
/// outputs [`Left`] only if it was asked since its boot. After that instant, it sends nothing to others until it
/// restarts.
///
/// The messages, their size, and what is on the disk are up to you. So is the list of a node that is not a member. You
/// may send to any of `context.nodes()`. No run may take more than 50 messages per node and second on average. Don't
/// set more timers than that either: the simulator may end a run after 100,000 events.
pub trait Membership: Process<Config = Contact, Input = Leave, Output = Left> {
    /// The nodes that this node lists as members right now. The harness looks after each handler, including `boot`.
    fn members(&self) -> BTreeSet<NodeId>;
}
// ANCHOR_END: membership

impl fmt::Display for Leave {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("is asked to leave")
    }
}

impl fmt::Display for Left {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("has left")
    }
}
