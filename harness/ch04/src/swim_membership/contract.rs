//! What you implement, and what it must promise.

use std::collections::BTreeSet;
use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

/// The most nodes that a run has, including those that never boot.
pub const MAX_NODES: usize = 8;

/// The longest run, in milliseconds.
pub const RUN_MS: u64 = 45_000;

/// The most restarts of one node in a run.
pub const MAX_RESTARTS: usize = 5;

/// The longest time that a message takes in a steady run, in milliseconds.
pub const MESSAGE_MS: u64 = 25;

/// The most members that crash or leave within [`CRASH_MS`] in a steady run.
pub const MAX_STOPS: usize = 3;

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
pub const MAX_MESSAGES_A_SECOND: u64 = 50;

// ANCHOR: membership
/// The node through which this node joins. It is another node, and the same one at every boot. It may be down, and it
/// may boot later or never.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Contact(pub NodeId);

/// A node that keeps a list of the members of its group (Das, Gupta and Motivala 2002).
///
/// # Stage 1: Join
///
/// A node is a *member* from each boot until it stops. Two members are *linked* if one is the other's [`Contact`], or
/// if each has listed the other since its own last boot. They are *connected* if a chain of linked members joins them.
///
/// In a *steady* run, every message arrives once, within [`MESSAGE_MS`] ms, and no node is paused. In steady runs:
///
/// - **Newcomers are listed.** Two members that have been connected for [`JOIN_MS`] ms list each other, while both are
///   members.
/// - **A member stays listed.** No member removes a node that has never stopped.
///
/// In every run, a member lists itself. It never lists a *stranger*: a node that has not booted yet.
///
/// # Stage 2: Notice a crash
///
/// A member *stops* when it crashes. In a steady run, members may crash, but at most [`MAX_STOPS`] stop within any
/// [`CRASH_MS`] ms, and no crash interrupts a handler. In steady runs:
///
/// - **A crashed node is removed.** From [`CRASH_MS`] ms after a member stops, no member lists it, until it boots
///   again. Each boot of another node within that time starts the time again.
/// - **Few messages are enough.** No node sends more than [`MESSAGES_A_WINDOW`] messages to others within any
///   [`WINDOW_MS`] ms. Messages that are sent within [`JOIN_MS`] ms after a boot of any node do not count.
///
/// # Stage 3: Come back
///
/// - **A node that restarts is a newcomer.** In a steady run, a node may restart after it has stopped. It is then a
///   member again, and is listed like any newcomer.
/// - **A node that was removed by mistake comes back.** Some runs are steady, except that one node is paused, once or
///   several times, for any time. It may be removed meanwhile. No node stops until [`JOIN_MS`] ms after it last
///   resumes. From then on, newcomers are listed and crashed nodes are removed. That holds for this node too.
///
/// # Stage 4: Suspect first
///
/// **A slow member is not removed.** Some runs are steady until the group is *formed*: all its nodes have booted and
/// have been connected for [`JOIN_MS`] ms. Then one of three things goes on, for any time:
///
/// - Each message is lost with a probability of 10 %, and nodes are paused.
/// - Nodes crash and restart.
/// - One link between two of at least three members is down, in one direction or both.
///
/// A node is paused or down for at most [`AWAY_MS`] ms, and then all nodes run for at least [`BETWEEN_MS`] ms. In these
/// runs, no member removes any node.
///
/// # Stage 5: Leave
///
/// A member also stops when it is asked to [`Leave`]. That may happen in a steady run. The promises about stopped nodes
/// hold for it too.
///
/// - **Leaving is faster.** In a steady run, the node outputs [`Left`] within [`FAREWELL_MS`] ms of the request, unless
///   it crashes. From [`LEAVE_MS`] ms after the request, the members that knew it do not list it. That also holds after
///   the pauses of stage 3.
/// - **A node leaves only when asked.** In every run, a node outputs [`Left`] only if it was asked since its boot.
///   After that instant, it sends nothing to others until it restarts.
///
/// # Stage 6: Heal
///
/// - **Old messages change nothing.** In some runs, any message may arrive again, up to [`LATE_MS`] ms later. The group
///   is formed, and then only one node ever stops or restarts. The promises of steady runs hold, except that about few
///   messages.
/// - **In the end all lists are right.** In some runs, messages are lost, duplicated, and delayed by up to [`LATE_MS`]
///   ms. The network is partitioned. Any nodes pause, leave, crash at any moment and restart. From [`SETTLE_MS`] ms
///   after the last fault, members list only members, newcomers are listed, and few messages are enough.
///
/// The earlier promises are also tested in stress runs, where crashes, goodbyes, restarts and late boots meet.
///
/// # Fine print
///
/// 1. **Runs.** A run has 2 to [`MAX_NODES`] nodes and lasts at most [`RUN_MS`] ms. Each node boots at some time, or
///    never, and restarts at most [`MAX_RESTARTS`] times.
/// 2. **Clocks.** In any run, each wall clock may be wrong or jump once. Monotonic clocks and timers are exact.
/// 3. **Limits.** No run may take more than [`MAX_MESSAGES_A_SECOND`] messages per node and second on average. Don't
///    set more timers than that either: the simulator may end a run after 100,000 events.
/// 4. **Formed.** A group is formed if all its nodes have booted in the first 500 ms and have been connected for
///    [`JOIN_MS`] ms, and no other node ever boots.
/// 5. **Goodbyes.** The members that knew a leaving node are those that had been connected to it for [`JOIN_MS`] ms at
///    the request. They do not list it until they or it restart. The [`LEAVE_MS`] ms do not apply if a node crashes
///    during them without having output [`Left`].
/// 6. **The last fault.** Stops and restarts count as faults in stage 6, and a delay lasts until the last late message
///    has arrived.
/// 7. **Other runs.** The runs of stages 3, 4 and 6 differ from steady runs only as their stage says. In a run that is
///    not steady, only the promises that are named for it hold, and those for every run.
/// 8. **Your choice.** The messages, their size, and what is on the disk are up to you. So is the list of a node that
///    is not a member. You may send to any of `context.nodes()`.
pub trait Membership: Process<Config = Contact, Input = Leave, Output = Left> {
    /// The nodes that this node lists as members right now. The harness looks after each handler, including `boot`.
    fn members(&self) -> BTreeSet<NodeId>;
}
// ANCHOR_END: membership

// ANCHOR: leave
/// A node is asked to leave the group. It is asked at most once between two boots.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Leave;

/// A node has said goodbye, and may be switched off.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Left;
// ANCHOR_END: leave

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
