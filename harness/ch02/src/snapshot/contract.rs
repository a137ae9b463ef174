//! What you implement, and the requests that your nodes get.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};

/// The longest time that a message takes while the system is stable, in milliseconds.
pub const MESSAGE_MS: u64 = 50;

/// How soon every node must report a snapshot while the system is stable, in milliseconds.
pub const REPORT_MS: u64 = 500;

/// How many nodes a bank has at most.
pub const MAX_NODES: usize = 40;

/// How many transfers a run has at most.
pub const MAX_TRANSFERS: usize = 1_200;

/// How many snapshots a run has at most.
pub const MAX_SNAPSHOTS: usize = 300;

/// How many requests there are for one snapshot at most.
pub const MAX_REQUESTS: usize = 300;

/// The limit for the number of transfers times the number of snapshots.
pub const MAX_PAIRS: usize = 24_000;

/// How long a run lasts at most, in milliseconds.
pub const MAX_RUN_MS: u64 = 180_000;

// ANCHOR: snapshots
/// The name of a transfer. It may be any number, and says nothing about order. No two transfers have the same name.
pub type TransferId = u64;

/// What a node knows at boot.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Account {
    /// The node's first balance. A balance may be or become negative. No sum of balances and amounts overflows.
    pub balance: i64,
}

/// Money that one node pays to another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Transfer {
    /// The name of the transfer.
    pub id: TransferId,
    /// The sender: the node that is asked to pay.
    pub from: NodeId,
    /// The receiver. It is never the sender.
    pub to: NodeId,
    /// How much is paid: 0 or more.
    pub amount: i64,
}

/// What a client asks of a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Request {
    /// Make this transfer.
    Pay(Transfer),
    /// From stage 2 on: get this snapshot taken.
    Snapshot(SnapshotId),
}

/// What a node tells its clients. The order of a node's outputs counts, also within one handler.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Answer {
    /// The amount of this transfer leaves the sender's balance now.
    Sent(TransferId),
    /// The amount of this transfer is added to the receiver's balance now.
    Received(TransferId),
    /// From stage 2 on: the node records its state for this snapshot now.
    Recorded(SnapshotId),
    /// From stage 3 on: the node's part of a snapshot is complete.
    Reported(Report),
}

/// A node of a bank that takes snapshots of itself while money moves (Chandy and Lamport 1985).
///
/// # Stage 1: Pay
///
/// - In the handler of [`Request::Pay`], the node outputs [`Answer::Sent`] and sends a message to the receiver.
/// - By the end of the handler of that message, the receiver has output [`Answer::Received`].
/// - These two outputs come once for each transfer, and at no other time.
///
/// **Links are FIFO here**: the messages from one node to another reach `on_message` exactly once, in the order in
/// which they were sent. No node crashes. But a message may be delayed, and a node paused, for any time.
///
/// # Stage 2: Make the cut
///
/// Until stage 4, a run has only one snapshot. Clients may ask any nodes for it, again and again.
///
/// - **A snapshot is taken once.** Each node outputs [`Answer::Recorded`] for it once, and not before some node was
///   asked for it. That output is the node's *cut*.
/// - **The cut is consistent.** If a transfer is `Received` before its receiver's cut, it was `Sent` before its
///   sender's cut.
/// - **At most one message per link.** Together, *n* nodes send at most one message for each transfer, and *n* × (*n* −
///   1) for each snapshot.
///
/// # Stage 3: Report
///
/// After its cut, each node outputs [`Answer::Reported`] once.
///
/// - **The balance is that at the cut**: the first balance, plus what the node `Received` before its cut, minus what it
///   `Sent` before its cut.
/// - **The transfers in transit are exact.** A report lists each transfer to its node that was `Sent` before the
///   sender's cut and not `Received` before the node's own cut. It lists each once, unchanged, and nothing else.
/// - **Every node reports in time**: within [`REPORT_MS`] ms of the first request, or of the end of the delays and
///   pauses, whichever is later.
/// - **No transfer is held up.** Stage 1 also holds during a snapshot.
///
/// # Stage 4: Several at once
///
/// Any number of snapshots may be in progress at once. Clients may ask for any of them at any time.
///
/// - **Snapshots do not mix.** The promises about cuts and reports hold for each snapshot by itself. So the reports of
///   one snapshot add up to all the money. The limit on messages is for all snapshots together.
/// - All promises also hold in stress runs. Those have up to [`MAX_NODES`] nodes, [`MAX_TRANSFERS`] transfers or
///   [`MAX_SNAPSHOTS`] snapshots. A link or a node may stall for minutes.
///
/// # Fine print
///
/// 1. **The message of a transfer.** If the sender's handler sends the receiver several messages, the last one counts.
/// 2. **The deadline.** The system is *stable* from the time on when no node is paused and no message has more than
///    [`MESSAGE_MS`] ms to go. The [`REPORT_MS`] ms count from the first request for the snapshot or from the start of
///    the stable period, whichever is later. If a run ends before that deadline, a node need not have recorded or
///    reported.
/// 3. **Counting messages.** The limit holds at any time, for the transfers and the different snapshots that were asked
///    for by then. Messages of a node to itself don't count.
/// 4. **Clocks.** Wall clocks may be wrong and may jump. Timers are exact, but one that is due during a pause fires
///    after it.
/// 5. **Your choice.** The messages, the timers, and the moment of each cut are up to you.
/// 6. **Runs.** There are 1 to [`MAX_NODES`] nodes, and each has a link to every other. A run has up to
///    [`MAX_TRANSFERS`] transfers and [`MAX_SNAPSHOTS`] snapshots, and up to [`MAX_REQUESTS`] requests for the same
///    snapshot. Transfers × snapshots is at most [`MAX_PAIRS`], and *n* × (*n* − 1) × snapshots is at most 5,000. A
///    run lasts up to [`MAX_RUN_MS`] ms, and is stopped as endless after 100,000 events.
pub trait Snapshots: Process<Config = Account, Input = Request, Output = Answer> {}
// ANCHOR_END: snapshots

// ANCHOR: name
/// The name of a snapshot. It may be any number, and says nothing about order.
pub type SnapshotId = u64;
// ANCHOR_END: name

// ANCHOR: report
/// One node's part of a snapshot.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Report {
    /// The snapshot that this is a part of.
    pub snapshot: SnapshotId,
    /// The node's balance at its cut.
    pub balance: i64,
    /// The transfers that were in transit to this node, in any order.
    pub in_transit: Vec<Transfer>,
}
// ANCHOR_END: report

impl fmt::Display for Transfer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "transfer {} ({} from {} to {})", self.id, self.amount, self.from, self.to)
    }
}

impl fmt::Display for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Request::Pay(Transfer { id, to, amount, .. }) => write!(out, "must pay {amount} to {to} (transfer {id})"),
            Request::Snapshot(snapshot) => write!(out, "is asked for snapshot {snapshot}"),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Sent(id) => write!(out, "has sent transfer {id}"),
            Answer::Received(id) => write!(out, "has received transfer {id}"),
            Answer::Recorded(snapshot) => write!(out, "records for snapshot {snapshot}"),
            Answer::Reported(Report { snapshot, balance, in_transit }) => {
                let ids: Vec<TransferId> = in_transit.iter().map(|transfer| transfer.id).collect();
                write!(out, "reports snapshot {snapshot}: balance {balance}, transfers in transit {ids:?}")
            }
        }
    }
}
