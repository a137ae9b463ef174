//! What you implement, and the requests that your nodes get.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

/// The maximum number of changes that clients request in a run.
pub const MAX_CHANGES: u64 = 1_100;

/// The maximum number of times that one node crashes in a run.
pub const MAX_CRASHES: u64 = 500;

/// The latest time of a change or a fault, in milliseconds.
pub const LAST_FAULT_MS: u64 = 66_000;

/// The maximum length of a run, in milliseconds.
pub const MAX_RUN_MS: u64 = 72_000;

// ANCHOR: grow_only
/// A counter that only grows: a G-counter (Shapiro et al. 2011, specification 6).
///
/// # Stage 1: Count up
///
/// Up to five replicas each have a copy of the counter. `Default` is the copy that nobody has changed.
///
/// - **A counter counts what it knows.** A copy knows of the changes that were made to it. After a join, it also knows
///   everything that the other copy knew. Its value must be the sum of those changes.
/// - A change must count exactly once, no matter which copies are joined, in which order, or how often.
///
/// Sums stay within 63 bits, and a replica makes at most 5,000 changes.
pub trait GrowOnly: Clone + fmt::Debug + Default + PartialEq {
    /// `replica` counts up by `by`. Nobody else changes a counter in that replica's name, and this counter knows of
    /// everything that `replica` has counted before.
    fn up(&mut self, replica: NodeId, by: u64);

    /// The count, as far as this counter knows.
    fn value(&self) -> u64;

    /// Merges in everything that `other` knows, and forgets nothing.
    fn join(&mut self, other: &Self);
}
// ANCHOR_END: grow_only

// ANCHOR: up_and_down
/// A counter that goes up and down: a PN-counter (Shapiro et al. 2011, specification 7).
///
/// # Stage 2: Count down
///
/// - **A counter counts what it knows, up and down.** Everything in stage 1 applies to this counter too. Its value may
///   be negative.
///
/// Both counters must keep these promises:
///
/// - **Joining is commutative, associative and idempotent.**
/// - Two copies must be equal (`==`) if and only if they know of the same changes. Having the same value is not enough.
///   A replica that has counted 3 up and 3 down has made two changes.
pub trait UpAndDown: Clone + fmt::Debug + Default + PartialEq {
    /// `replica` counts up by `by`.
    fn up(&mut self, replica: NodeId, by: u64);

    /// `replica` counts down by `by`. The value may become negative.
    fn down(&mut self, replica: NodeId, by: u64);

    /// The count, as far as this counter knows.
    fn value(&self) -> i64;

    /// Merges in everything that `other` knows.
    fn join(&mut self, other: &Self);
}
// ANCHOR_END: up_and_down

// ANCHOR: node
/// What a client asks of a node. No two requests have the same number. Numbers may come in any order.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Request {
    /// Count up.
    Up {
        /// The number of this request.
        number: u32,
        /// The amount to add; it may be 0.
        by: u64,
    },
    /// Count down.
    Down {
        /// The number of this request.
        number: u32,
        /// The amount to subtract; it may be 0.
        by: u64,
    },
    /// Read the value.
    Read {
        /// The number of this request.
        number: u32,
    },
}

/// What a node answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Answer {
    /// The change has been made.
    Done {
        /// The number of the request that this answers.
        number: u32,
    },
    /// The value of the counter, as far as this node knows.
    Value {
        /// The number of the request that this answers.
        number: u32,
        /// The count.
        value: i64,
    },
}

/// A node that keeps a counter together with all other nodes. There are 2 to 5 nodes in all. Each stage's promises must
/// also hold in all later stages.
///
/// # Stage 3: Answer alone
///
/// - **A node answers at once.** It must answer each [`Request`] once, before the handler ends, whether or not it can
///   reach other nodes. It must not answer that request again later.
/// - Answer a change with [`Answer::Done`], and a read with [`Answer::Value`].
/// - If a node has heard from nobody and has never crashed, its value must be the sum of the changes that it has
///   answered with `Done`.
///
/// An amount may be 0, and is below 2^54. All amounts together are below 2^63.
///
/// # Stage 4: Tell the others
///
/// Messages may be lost, duplicated, delayed or reordered, and there are partitions. Wall clocks may be wrong all the
/// time, and may jump.
///
/// - **A value counts no change twice.** A node's value must include every change that the node has answered with
///   `Done`. It may also include any of the other nodes' changes that have been requested by then. It must not include
///   any change twice, or anything other than these changes.
/// - **All nodes converge.** Starting two seconds after the last change and the last fault, all nodes must have the
///   same value. That value must include every change that was answered with `Done`.
///
/// # Stage 5: Survive a crash
///
/// A node may crash at any moment, and restart with only its disk. All nodes may be down at once.
///
/// - **A crash loses nothing.** A change that was answered with `Done` must survive every crash of the node.
/// - A change that was requested but not answered may or may not count, as long as all nodes agree.
/// - After a crash, a node must answer new requests without help from other nodes. It must not answer any request from
///   before the crash.
///
/// # Stage 6: Idle nodes, and the limits
///
/// - **Idle nodes send few messages.** Starting two seconds after the last change and the last fault, a node must send
///   at most 20 messages a second to each other node, however often it is read.
/// - **Every promise holds at the limits.** The last change and the last fault come within [`LAST_FAULT_MS`] ms, and
///   any fault may last that long. Clients ask for up to [`MAX_CHANGES`] changes, perhaps all at one node. A node may
///   get a thousand a second. Reads may come just as fast. A node crashes up to [`MAX_CRASHES`] times.
///
/// # Fine print
///
/// 1. **Zero.** For `==`, it is up to you whether counting by 0 is a change. You may decide differently each time.
/// 2. **Your design.** How nodes inform each other is up to you. Without faults a message takes 1 to 10 ms.
/// 3. **Keep trying.** Nodes can't see when a partition ends. If there are only two nodes and a partition keeps them
///    from agreeing, they must therefore not both be silent for more than two seconds: the partition could have ended
///    just as the silence began.
/// 4. **Counting messages.** The limit is 20 a second. Because delays vary, the checks allow two extra messages in any
///    one-second or four-second window.
/// 5. **Clocks.** A wall clock is off by at most 20 years.
/// 6. **Runs.** A run ends within [`MAX_RUN_MS`] ms. It fails if it has more than 100,000 events or 10,000 messages in
///    flight, so don't retry each change in a separate message.
/// 7. **Always.** A wrong value or a missing answer also fails the checks for later promises.
pub trait Counters: Process<Config = (), Input = Request, Output = Answer> {}
// ANCHOR_END: node

impl fmt::Display for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Request::Up { number, by } => write!(out, "#{number}: {by} up"),
            Request::Down { number, by } => write!(out, "#{number}: {by} down"),
            Request::Read { number } => write!(out, "#{number}: how many?"),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Done { number } => write!(out, "#{number} done"),
            Answer::Value { number, value } => write!(out, "#{number}: {value}"),
        }
    }
}
