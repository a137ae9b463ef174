//! What you implement, the clients' requests, and the answers to them.

use std::fmt;

use harness::NodeId;
use serde::{Deserialize, Serialize};
use shared_log::{Index, Replica};
use store::{Request, RequestId, Short};

// ANCHOR: answer
/// The result of a request.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Outcome {
    /// The result of a get: the string.
    Value(String),
    /// The result of a put or an append: it has taken effect.
    Done,
    /// This replica can't answer, because it does not lead. It names the node that it believes to be the leader, if
    /// any.
    NotLeader(Option<NodeId>),
}

/// What a replica answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Answer {
    /// The request that this answers.
    pub id: RequestId,
    /// The result of the request.
    pub outcome: Outcome,
}
// ANCHOR_END: answer

/// How soon a read must be answered while there are no faults, in milliseconds.
pub const READ_MS: u64 = 120;

/// How soon a write must be answered while there are no faults, in milliseconds.
pub const WRITE_MS: u64 = 100;

/// How soon after the last fault every client must have an answer, in milliseconds.
pub const PATIENCE_MS: u64 = 2_000;

/// How many entries in a run may be proposed for something other than a write.
pub const SPARE_ENTRIES: u64 = 5;

/// The maximum number of log entries after the last snapshot that a replica has [kept](shared_log::Context::keep).
pub const MAX_ENTRIES: u64 = 64;

/// How many bytes a snapshot may use for each key and for each client, in addition to the keys and strings.
pub const BYTES_EACH: usize = 64;

// ANCHOR: kv
/// A replica of a store of strings, on top of a log that all replicas share.
///
/// There are 3 or 5 replicas. Each stage's promises must also hold in all later stages.
///
/// # Stage 1: Apply the log
///
/// There are no faults. Clients may ask any replica, and each client makes one request at a time.
///
/// - **One of them answers.** A replica that believes it is the leader must answer when it can. Any other replica must
///   answer [`NotLeader`](Outcome::NotLeader) in the same handler, with the [leader](shared_log::Standing::leader) that
///   it knows of. The client then asks again, with the same id.
/// - **It looks like one store.** Without faults, every operation must take effect at one instant between its first
///   request and its first answer. A read therefore returns what was written.
///
/// # Stage 2: Each write once
///
/// Messages may be lost or delayed, and partitions come and go. Replicas are paused, or crash and restart from the log,
/// so leaders change. Wall clocks may be wrong.
///
/// A client retries with the same id, at any replica, until it has an answer other than `NotLeader`. A *late copy* of a
/// request may still arrive after that answer, even after the client's later requests.
///
/// - **Every write takes effect once,** however often and wherever it is retried.
/// - **All replicas are alike.** Replicas that have applied the same entries must hold the same strings.
///
/// # Stage 3: Leaders change
///
/// Messages may also be duplicated. A replica may learn that entries are committed before it is handed those entries.
///
/// - **It looks like one store, whatever fails.** Every operation must take effect at one instant between its first
///   request and its first answer. (This is *linearizability*.) This must hold even for a new leader, and for a leader
///   that has been replaced and does not know it yet.
/// - **Everybody is answered.** Every client must have its answer within [`PATIENCE_MS`] ms of the last fault.
/// - A replica that stops leading may answer `NotLeader` to the waiting clients, or say nothing, since they will retry.
///
/// # Stage 4: Reads without the log
///
/// - **Reads cost nothing.** Apart from the entries for writes, replicas must propose at most [`SPARE_ENTRIES`] entries
///   in any run, however many reads there are.
/// - **It is quick.** While nothing fails, a leader must answer a read within [`READ_MS`] ms and a write within
///   [`WRITE_MS`] ms, however many clients ask at once.
///
/// # Stage 5: Bound the storage
///
/// - **The log stays short.** After any handler, a replica must have been handed at most [`MAX_ENTRIES`] entries since
///   its latest snapshot, whether it [kept](shared_log::Context::keep) that snapshot or was handed it.
/// - **Snapshots stay small.** Besides keys and strings, a snapshot must use at most [`BYTES_EACH`] bytes per key, the
///   same per client, and the same again for the snapshot itself.
/// - **The earlier promises still hold:** for a replica that starts from a snapshot, with long and repeated faults of
///   all kinds, and on a real log that the replicas keep among themselves.
///
/// # Fine print
///
/// 1. **Clients.** They are numbered 1, 2, 3 and so on. A client that has no answer retries every 100 ms. Once it has
///    an answer other than `NotLeader`, it never sends that request again.
/// 2. **Late copies.** An earlier copy of a request may have been on its way to a replica that was paused. No client
///    waits for the answer to a late copy. If a replica does answer one, the answer must be an [`Outcome`] of that
///    request's kind, or `NotLeader`.
/// 3. **Late entries.** It counts as a fault if a replica learns that entries are committed before it is handed those
///    entries.
/// 4. **Counting entries.** Only committed entries count, so a proposal that is lost costs nothing. The log may hold
///    one entry for each write request that reaches a replica, including retries, plus [`SPARE_ENTRIES`] more. The
///    no-op entry with which a leader begins its term does not count.
/// 5. **The size of a snapshot.** A snapshot (a replica's `State`) is measured as it goes over the wire, in postcard's
///    format. In addition to keys and strings, it must use at most [`BYTES_EACH`] bytes for each key that was ever
///    written and for each client, plus [`BYTES_EACH`] bytes more.
pub trait ReplicatedKv: Replica<Config = (), Input = Request, Output = Answer> {
    /// The index of the last entry that the replica has applied, or the index of the snapshot that it started from if
    /// that is greater; 0 at first.
    fn applied(&self) -> Index;

    /// The string under a key, after the entries that the replica has applied.
    fn value(&self, key: &str) -> String;
}
// ANCHOR_END: kv

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "answers ({:?}): ", self.id)?;
        match &self.outcome {
            Outcome::Value(value) => write!(out, "\"{}\"", Short(value)),
            Outcome::Done => out.write_str("done"),
            Outcome::NotLeader(Some(leader)) => write!(out, "ask {leader}"),
            Outcome::NotLeader(None) => out.write_str("no leader known"),
        }
    }
}
