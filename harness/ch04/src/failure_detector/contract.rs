//! What you implement, and what it must promise.

use std::collections::BTreeSet;
use std::convert::Infallible;

use harness::{NodeId, Process};

/// If nothing else is wrong, all nodes must suspect a crashed node within this time, in milliseconds.
pub const DETECT_MS: u64 = 3_500;

/// All nodes must trust a node that has been back from a crash, a pause or a partition for this long, in milliseconds.
pub const TRUST_MS: u64 = 5_000;

/// Nodes must have adapted to a condition that has lasted this long, in milliseconds.
pub const LEARN_MS: u64 = 30_000;

/// This long after the last fault, all nodes must know which nodes are up and which are down, whatever they learned
/// before. In milliseconds.
pub const SETTLE_MS: u64 = 15_000;

/// On a slow network a message takes at most this long, in milliseconds.
pub const SLOW_MS: u64 = 500;

/// In a fault-free network, the start-up phase lasts at most this long, in milliseconds.
pub const START_MS: u64 = 6_000;

/// In a fault-free network, a live node may be suspected for at most this long at a time, in milliseconds.
pub const SLIP_MS: u64 = 1_000;

/// A node that stutters is paused for at most this long at a time, in milliseconds.
pub const STILL_MS: u64 = 4_500;

/// A suspicion of a node that stutters is a near miss if it lasts at most this long, in milliseconds.
pub const NEAR_MISS_MS: u64 = 500;

/// The most messages that a node may send in a window of [`WINDOW_MS`], however many nodes there are.
pub const MESSAGES_A_WINDOW: u64 = 80;

/// The length of a window, in milliseconds. The first window begins with the run, and each later one begins where the
/// previous one ends.
pub const WINDOW_MS: u64 = 10_000;

// ANCHOR: detector
/// A node that watches all other nodes, and can say at any time which of them it suspects of being dead. Each promise
/// also applies in all later stages.
///
/// # Stage 1: Heartbeats
///
/// There are 3 to 7 nodes, and messages take 1 to 10 ms. Wall clocks may be wrong, stop and jump. One or two nodes
/// crash and stay down. Nothing else goes wrong.
///
/// - **A crash is noticed.** From [`DETECT_MS`] ms after a crash onwards, every node that is up must suspect the
///   crashed node.
/// - **Mistakes are short.** From [`START_MS`] ms after the start until the first crash, a node must not be suspected
///   for longer than [`SLIP_MS`] ms at a time.
/// - **No node suspects itself.** This must hold at all times.
/// - **Few messages are enough.** Until the second crash, a node must send at most [`MESSAGES_A_WINDOW`] messages in
///   each window of [`WINDOW_MS`] ms.
///
/// # Stage 2: Pauses and partitions
///
/// - **A node that comes back is trusted again.** From [`TRUST_MS`] ms after a pause or a partition ends, nodes must
///   not suspect the affected node, as long as it is up and nothing else is wrong. A partition affects all nodes.
/// - **Its own pause tells a node nothing about the others.** A node may be paused for a moment or for half a minute,
///   once or repeatedly. If nothing else is wrong, it must not suspect any node, either when it resumes or later.
/// - **In the end all is known.** From [`SETTLE_MS`] ms after the last fault onwards, every node that is up must
///   suspect exactly the nodes that are down.
///
/// # Stage 3: Learn from mistakes
///
/// - **A slow network causes no lasting suspicion.** Messages take up to [`SLOW_MS`] ms, and nothing else is wrong.
///   From [`LEARN_MS`] ms after the start onwards, no node may be suspected.
/// - **A node that stutters gets more time.** A node is paused for a fixed time of 4,000 to [`STILL_MS`] ms, runs for
///   500 ms, and repeats this cycle. Nothing else is wrong. From [`LEARN_MS`] ms after the first pause onwards, the
///   other nodes must not suspect it.
/// - **Detection takes bounded time.** After other faults, a crash may go unnoticed for up to [`SETTLE_MS`] ms.
///   Detection must not take longer, whatever a node has learned.
///
/// # Stage 4: Gossip
///
/// There are up to 30 nodes. With more than 7, messages take 1 to 10 ms, and the only faults are that one or two nodes
/// crash and stay down.
///
/// - **The promises of stage 1 hold with any number of nodes.** A crash must still be noticed within [`DETECT_MS`] ms,
///   and mistakes must still be short.
/// - With more than 7 nodes, gossip may be late at any time. So even [`SETTLE_MS`] ms after the last crash, a live node
///   may be suspected, but for no longer than [`SLIP_MS`] ms at a time.
/// - **Few messages are still enough.** The limit is still [`MESSAGES_A_WINDOW`] messages from each node in a window of
///   [`WINDOW_MS`] ms.
///
/// # Stage 5: Restarts
///
/// A node may crash at any moment, even between two disk operations, and restart with only its disk.
///
/// - **A node that restarts is trusted again.** From [`TRUST_MS`] ms after the restart onwards, nodes must not suspect
///   it, as long as it is up and nothing else is wrong. It does not matter how long or how often it was down, or how
///   briefly.
/// - **When all trouble is over, all is known.** All faults may be combined, and messages may be lost, duplicated and
///   delayed. The last promise of stage 2 must still hold.
/// - **Every promise holds in stress runs.** These last up to 12 minutes, or have hundreds of restarts.
///
/// # Fine print
///
/// 1. **Every run.** Every promise must hold in every run that meets its conditions, until the next fault begins. A
///    check therefore also fails if one of its runs breaks another promise.
/// 2. **The start.** All nodes boot within the first 500 ms. A crash or a pause may come right after any boot, or late
///    in the run. Two crashes may come together, or some time apart.
/// 3. **Clocks.** Wall clocks may be wrong by up to 20 years, stop and jump at any time. That does not count as a
///    fault, so every promise still applies. Monotonic clocks and timers are exact.
/// 4. **Messages.** The first window begins with the run, and each later one begins where the previous one ends. All
///    kinds of messages count, including replies. The limit applies to runs in which at most one node crashes,
///    permanently, in an otherwise fault-free network. In other runs, it applies until anything more goes wrong, and
///    all nodes together may send ten times as many messages as the limit would allow them.
/// 5. **Resuming.** When a node resumes, it handles the messages and timers that built up during the pause, in the
///    order in which they arrived or came due. The first one may therefore be either a message or a late timer.
/// 6. **Coming back.** A node that comes back must be trusted even if it was never suspected while it was away. A
///    partition affects the nodes on both sides.
/// 7. **Earlier faults.** The promises still apply after up to 12 earlier *episodes*, provided that these are over, and
///    came one at a time and at least [`TRUST_MS`] ms apart. An episode is a pause, a stutter, a partition, or one or
///    more crashes and restarts of one node. A pause that begins within 100 ms of a restart is part of that episode.
/// 8. **Slow networks.** On a slow network each link is slow in the same way from the start, and there are 3 to 7
///    nodes.
/// 9. **Runs.** Only the following runs, and the longer ones of the next item, occur. With 8 to 30 nodes, a run lasts
///    at most 30 s. With 4 to 7 nodes, it lasts at most 2 minutes, or 1 minute on a slow network; at most 8 episodes
///    come one at a time, and a node restarts at most 50 times. With 3 nodes, a run lasts at most 6 minutes, or 3
///    minutes on a slow network, and a node restarts at most 300 times. After the first 2 minutes of such a run,
///    episodes come one at a time, and only a permanent crash may follow sooner.
/// 10. **Longer runs.** A longer run has 3 nodes and lasts at most 12 minutes. It has one episode: a single crash and
///     restart near its end, or a stutter of 6 minutes near its start. Permanent crashes may follow that stutter. Every
///     other stutter lasts at most 45 s.
/// 11. **Lengths of faults.** A run ends at most 3 minutes after its last fault. A pause lasts at most 32 s, and a
///     message takes at most 11 s. A partition, or the wait for a restart, lasts at most 32 s, except that once in a
///     3-node run it may last up to 140 s. After the first 35 s, messages are never duplicated, and are lost only in a
///     partition.
/// 12. **Your design.** A node gets no requests: the harness inspects it after each of its handlers. You decide which
///     messages it sends to which nodes, and what it keeps on its disk. You also decide which nodes it suspects at
///     times and in circumstances that no promise covers.
/// 13. **A near miss.** A timeout that has grown to about the length of a stutter's pauses may get through many of them
///     before it expires. After the learning period, each node may therefore suspect the stuttering node once more, for
///     at most [`NEAR_MISS_MS`] ms. This allowance does not apply to pauses of the full [`STILL_MS`] ms.
pub trait FailureDetector: Process<Config = (), Input = Infallible, Output = Infallible> {
    /// The nodes that this node suspects of being dead right now. A suspicion has to come from a handler: time that
    /// passes without a handler changes nothing.
    fn suspects(&self) -> BTreeSet<NodeId>;
}
// ANCHOR_END: detector
