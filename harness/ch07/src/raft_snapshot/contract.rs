//! The contract of `raft_snapshot`.
//!
//! All times are milliseconds of virtual time. You design the messages, the timers and what is on the disk.

use std::fmt;

use harness::{NodeId, Process};
use serde::{Deserialize, Serialize};
use shared_log::{Ask, Group, Index, Told};

use crate::raft::{Role, Term};

/// How old `confirmed_ms` may be while a majority is up and nothing else fails, in milliseconds.
pub const FRESH_MS: u64 = 100;

/// How many bytes a disk may hold when the commands have ended.
pub const MAX_BYTES: usize = 2_000;

/// How long a node may take to catch up over low-bandwidth links, in milliseconds.
pub const CATCH_UP_MS: u64 = 1_500;

// ANCHOR: raft_snapshot
/// A node of the log that [`replicated_kv`](crate::replicated_kv) is built on: Raft that can drop the beginning of its
/// log ([Ongaro & Ousterhout 2014][paper], §7).
///
/// On each node, a service [asks](Ask) for entries and [is told](Told) what is committed. There are 3 or 5 nodes, all of
/// them [members](Group::members). Each stage keeps the promises of those before it.
///
/// # Stage 1: Tell the service
///
/// The service hands over no snapshot yet.
///
/// - **It is a Raft.** All promises of [`raft`](crate::raft::Raft) hold, except where this contract says otherwise.
///   Each leader begins its term with a no-op entry.
/// - After each boot, the service is told every entry once and in order, from index 1 on, including no-op entries.
/// - A leader that is asked to [propose](Ask::Propose) appends the entry, and outputs its index in the same handler
///   ([`Told::Proposed`]). Any other node outputs nothing, and the entry does not get into any log.
/// - After each handler, the last [`Standing`](shared_log::Standing) that the service was told is true.
///
/// # Stage 2: Compact the log
///
/// Right after a handler that told it of an entry, the service may hand over a *snapshot*: its state up to that entry
/// ([`Ask::Keep`]). The API calls a snapshot a *state*.
///
/// - A snapshot replaces all entries up to its index. It is replaced only by a snapshot that goes further.
/// - Compacted entries still count: in elections, and when logs are compared.
///
/// Until stage 3, a crash may lose the snapshot. Until stage 4, a node that lacks a compacted entry may stay behind.
///
/// # Stage 3: Survive crashes
///
/// - [`state`](RaftSnapshot::state) and [`entry`](RaftSnapshot::entry) return the same after a crash as before it.
/// - A crash between any two effects of a handler breaks no other promise.
/// - The service may be told of a snapshot ([`Told::State`]) in place of all entries up to its index. That snapshot goes
///   further than everything that the service was told since the boot.
///
/// # Stage 4: Send a snapshot
///
/// - **A node that is far behind catches up.** It may lack up to 150 entries that no node has any more. It has caught up
///   1,000 ms after the leader reaches it.
/// - The entries after a snapshot stay if the log had the snapshot's last entry, with the same term. Otherwise they are
///   removed.
/// - A snapshot that arrives late or twice takes nothing back.
/// - All promises of stage 1 hold with snapshots, too. A snapshot may still be told in place of entries.
///
/// # Stage 5: Leases
///
/// - No other node is elected in a later term until [`LEASE_MS`](shared_log::LEASE_MS) (150 ms) after a leader's
///   `confirmed_ms`.
/// - So a node does not vote, not even for itself, for that long after it booted, after it heard from its leader, or
///   after its own `confirmed_ms`.
/// - While a majority is up and nothing else fails, a leader's `confirmed_ms` is at most [`FRESH_MS`] ms old, starting
///   [`FRESH_MS`] ms after its election.
///
/// # Stage 6: Bound the storage
///
/// - **The disk stays small.** With small commands and snapshots, a disk holds at most [`MAX_BYTES`] bytes, however long
///   the node has been running.
/// - **Low bandwidth is enough.** A node that needs a snapshot over low-bandwidth links catches up within
///   [`CATCH_UP_MS`] ms, however long it was away. No node begins a term meanwhile.
/// - As in `raft`, every node applies new commands 3,000 ms after the last fault, of whatever kind.
/// - The earlier promises also hold in runs that last more than a minute, or have hundreds of commands.
///
/// # Fine print
///
/// 1. **The network.** Messages may be lost, duplicated, or delayed by up to 3,000 ms. The limit of `raft` on the number
///    of messages holds here too.
/// 2. **The standing.** `leader` is this node if and only if it leads. In that case `since` is the index of the no-op
///    entry with which it began its term. Any other node names the leader when the cluster has been stable for 500 ms;
///    its `since` and `confirmed_ms` mean nothing. Everything up to `committed` is committed. The service was told of
///    nothing beyond `committed`, not even by a snapshot at boot.
/// 3. **The service.** If it hands over snapshots, it does so after each entry or every few entries, in long runs after
///    every 20th, and at different indices on each node. Commands and snapshots may be empty.
/// 4. **Waiting to vote.** A leader counts from its `confirmed_ms`, not from the arrival of the answer. Waiting 2 ms less
///    than a lease is enough.
/// 5. **No lease.** If a clock runs twice as fast, no lease is promised. For the age of `confirmed_ms`, a low-bandwidth
///    link counts as a failure.
/// 6. **The size of a disk.** The limit holds with commands of 20 bytes, and a snapshot of 400 bytes for every 20 entries.
///    Names are included. It applies from 500 ms after the last command on.
/// 7. **Low bandwidth.** The snapshot has 400 bytes, and links carry 4,000 bytes a second. A message has the size of its
///    `postcard` encoding. It waits behind everything that was sent earlier on its link, even if that was sent to a node
///    that was down. A PreVote does not begin a term.
/// 8. **What is left free.** You choose everything that `raft` leaves free, how and how often a snapshot is sent, and the
///    order of the outputs within a handler. A heartbeat every 50 ms and an election after 200 to 400 ms without a leader
///    suit the network.
///
/// [paper]: https://raft.github.io/raft.pdf
pub trait RaftSnapshot: Process<Config = Group, Input = Ask<Bytes, Bytes>, Output = Told<Bytes, Bytes>> {
    /// The node's current role.
    fn role(&self) -> Role;

    /// The latest term that the node has heard of.
    fn term(&self) -> Term;

    /// The candidate that the node has voted for in this term. A candidate votes for itself.
    fn vote(&self) -> Option<NodeId>;

    /// The index and the term of the last entry in the node's snapshot; zeros if it has no snapshot.
    fn state(&self) -> (Index, Term);

    /// An entry after the node's snapshot, committed or not; `None` past the end. Earlier entries are never asked for.
    fn entry(&self, index: Index) -> Option<Entry>;
}
// ANCHOR_END: raft_snapshot

// ANCHOR: types
/// A command or a snapshot of the service. A node does not look into it.
#[derive(Clone, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Bytes(pub Vec<u8>);

/// A log entry.
#[derive(Clone, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Entry {
    /// The term of the leader that appended it.
    pub term: Term,
    /// The service's command; `None` in the no-op entry with which a term begins.
    pub command: Option<Bytes>,
}
// ANCHOR_END: types

impl From<Vec<u8>> for Bytes {
    fn from(bytes: Vec<u8>) -> Self {
        Bytes(bytes)
    }
}

impl AsRef<[u8]> for Bytes {
    fn as_ref(&self) -> &[u8] {
        &self.0
    }
}

/// Messages are shown with `Debug`. The simulated service uses text, and the beginning of that text is enough.
impl fmt::Debug for Bytes {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = std::str::from_utf8(&self.0).ok().filter(|text| !text.contains(char::is_control));
        let text = text.unwrap_or("bytes");
        out.write_str(if text.is_empty() { "(empty)" } else { text.split('.').next().unwrap_or_default() })
    }
}

/// As in `raft`: `c7/2` is command 7 of term 2, `-/2` a no-op entry.
impl fmt::Debug for Entry {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.command {
            Some(command) => write!(out, "{command:?}/{}", self.term),
            None => write!(out, "-/{}", self.term),
        }
    }
}
