//! What you implement, and the requests that your replicas get.

use std::collections::BTreeMap;
use std::fmt;

use harness::Process;
use serde::{Deserialize, Serialize};

// ANCHOR: contract
/// What a replica holds for a key. Of two entries, the *newer* one is the greater by `Ord`: first by version, then by
/// value, where `None` is the least. It implements `Hash`, too.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Entry {
    /// The version, which the client has chosen.
    pub version: u64,
    /// The value, or `None` if this entry says that the key is removed.
    pub value: Option<u64>,
}

/// Entries by their keys. Any entry, even a removal with version 0, is newer than no entry.
pub type Table = BTreeMap<u64, Entry>;

/// What a replica is given at every boot.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Config {
    /// The entries with which this replica began. The backups of two replicas may differ in any way.
    pub backup: Table,
}

/// What a client asks of a replica.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Request {
    /// Take this entry, unless you have a newer one for the key. In both cases the answer is [`Answer::Done`].
    Write {
        /// The number of this request.
        number: u32,
        /// The key that is written.
        key: u64,
        /// The entry. It may be old, and it may have been written before, here or elsewhere.
        entry: Entry,
    },
    /// Show your table.
    Read {
        /// The number of this request.
        number: u32,
    },
}

/// What a replica answers.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Answer {
    /// The write is done.
    Done {
        /// The number of the request that this answers.
        number: u32,
    },
    /// The answer to a read.
    Table {
        /// The number of the request that this answers.
        number: u32,
        /// The newest entry that this replica knows for each key, removals included.
        table: Table,
    },
}

/// A replica of a table.
///
/// # Stage 1: Keep a table
///
/// - Every request is answered once, and no time passes before the answer.
/// - A replica shows only entries that are in some backup, or that some replica was asked to write, under the same key.
/// - A replica never goes back. For each key, it shows nothing older than its own backup, the writes that it has
///   answered, and what it has shown since its last boot.
///
/// There are 2 to 4 replicas. Keys, versions and values are any numbers.
///
/// # Stage 2: Agree
///
/// Messages take 1 to 10 ms. *Faults* lose, duplicate and reorder them, and delay them by up to [`LATE_MS`]. There are
/// partitions.
///
/// - From [`AGREED_MS`] after the last fault, every replica shows each entry of each backup, or a newer one. From then
///   on, the same holds for each write that was answered at least [`AGREED_MS`] ago, even while other writes go on.
/// - From [`AGREED_MS`] after the last write and the last fault, all show the same table.
/// - A removed key stays removed, until there is a newer entry. A removal is an entry like any other, and is never
///   dropped.
///
/// # Stage 3: Survive a crash
///
/// A replica may crash at any moment. That is a fault too.
///
/// - A crash loses no write that the replica has answered: it shows that entry or a newer one.
/// - It may forget what it has only learned from others. A write that was not answered may or may not count.
/// - A replica may stay down forever. Then its backup and its writes may be lost. The others still agree as in stage 2,
///   and show the same table.
///
/// # Stage 4: Compare one hash
///
/// - Equal replicas exchange few bytes. From [`AGREED_MS`] after the last write and the last fault, a replica sends
///   each other replica at most [`IDLE_BYTES`] in any [`AGREED_MS`]. This holds if no replica stays down.
///
/// A message counts as [`HEADER_BYTES`] plus the size of its encoding.
///
/// # Stage 5: Find the difference
///
/// - Repair traffic depends on what differs. Take the [`AGREED_MS`] after the last write and the last fault. In that
///   time, any two replicas send each other at most [`REPAIR_BYTES`] + *d* × [`DIFFERENCE_BYTES`], both directions
///   together. *d* is the number of keys in which the backups differ, plus the number of writes in the run.
/// - This holds in runs whose only faults are partitions, wrong wall clocks, and crashes after which the replica comes
///   back.
///
/// All earlier promises also hold at the limits: the backups may differ in every key, and a fault may come many times.
///
/// # Fine print
///
/// 1. **The last fault.** The start of a run counts as the end of a fault. An old message may arrive after the last
///    fault. If a replica stays down, that fault is over when its last message has arrived.
/// 2. **Bytes.** A message counts as [`HEADER_BYTES`] plus its size in the postcard encoding. There a `u64` takes 1 to
///    10 bytes, depending on its value, and the length of a list takes 1 or 2.
/// 3. **Keys.** Keys may be consecutive, be multiples of a power of two, or have halves that depend on each other. No
///    run searches for collisions of a well-mixed hash, so the width of hashes is up to you.
/// 4. **Wall clocks.** In every stage, wall clocks may be wrong, and may jump.
/// 5. **Runs.** A run has at most [`MAX_KEYS`] keys and [`MAX_WRITES`] writes, and lasts at most [`MAX_RUN_MS`]. It
///    fails if it has 10,000 messages in flight, or 100,000 events.
/// 6. **Your choice.** How replicas compare their tables is up to you.
pub trait MerkleSync: Process<Config = Config, Input = Request, Output = Answer> {}
// ANCHOR_END: contract

/// The most keys that a run has.
pub const MAX_KEYS: u64 = 1_000;

/// The most writes that a run has.
pub const MAX_WRITES: u64 = 100;

/// How long a run lasts at most, in milliseconds.
pub const MAX_RUN_MS: u64 = 30_000;

/// The longest delay of a message, in milliseconds.
pub const LATE_MS: u64 = 2_000;

/// How long replicas may take to agree, in milliseconds. Bytes are counted over periods of the same length.
pub const AGREED_MS: u64 = 5_000;

/// What a message costs in addition to its encoding, in bytes.
pub const HEADER_BYTES: u64 = 10;

/// What two replicas may send each other in a repair, however little differs, in bytes.
pub const REPAIR_BYTES: u64 = 4_000;

/// What two replicas may send each other in a repair for each difference, in bytes.
pub const DIFFERENCE_BYTES: u64 = 1_000;

/// What a replica may send to an equal replica in [`AGREED_MS`], in bytes.
pub const IDLE_BYTES: u64 = 1_000;

impl Request {
    /// The number of this request.
    pub fn number(&self) -> u32 {
        let (Request::Write { number, .. } | Request::Read { number }) = self;
        *number
    }
}

impl Answer {
    /// The number of the request that this answers.
    pub fn number(&self) -> u32 {
        let (Answer::Done { number } | Answer::Table { number, .. }) = self;
        *number
    }
}

impl fmt::Display for Entry {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.value {
            Some(value) => write!(out, "{value} (version {})", self.version),
            None => write!(out, "removed (version {})", self.version),
        }
    }
}

impl fmt::Display for Request {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Request::Write { number, key, entry } => write!(out, "#{number}: write key {key} = {entry}"),
            Request::Read { number } => write!(out, "#{number}: read"),
        }
    }
}

impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Answer::Done { number } => write!(out, "#{number} done"),
            Answer::Table { number, table } if table.len() > 3 => write!(out, "#{number}: {} keys", table.len()),
            Answer::Table { number, table } => {
                let entries: Vec<String> = table.iter().map(|(key, entry)| format!("key {key} = {entry}")).collect();
                write!(out, "#{number}: {{{}}}", entries.join(", "))
            }
        }
    }
}
