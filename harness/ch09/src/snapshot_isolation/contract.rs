//! What you implement, and what the transactions of others ask of it.

use std::fmt;
use std::hash::Hash;

use harness::Disk;
use serde::{Deserialize, Serialize};

/// While a transaction is younger than this, nobody may take its locks away, in milliseconds.
pub const LOCK_MS: u64 = 500;

/// No transaction waits for one whose coordinator has died for longer than this, in milliseconds, while all shards can be
/// reached.
pub const PATIENCE_MS: u64 = 1_000;

/// So many bytes a shard may have on its disk for each key beside the key and its value, and once more for all of them, when
/// everything old was [forgotten](SnapshotIsolation::forget).
pub const BYTES_EACH: usize = 64;

// ANCHOR: types
/// A moment in the life of the whole store, in milliseconds. One oracle gives them out, each only once, and each later than the
/// one before.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Time(pub u64);

/// What stands at a key while a transaction is about to change it.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Lock {
    /// When the transaction began. No other one began then, so this is also its name.
    pub start: Time,
    /// The key at which it is decided whether the transaction is committed. It may lie at another shard.
    pub primary: String,
}

/// What has become of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Status {
    /// It may still be committed.
    Alive,
    /// It was, at this time.
    Committed(Time),
    /// It never will be.
    Aborted,
}
// ANCHOR_END: types

// ANCHOR: shard
/// A shard of a store: some of its keys, with all versions of their values that anybody may still want to read. Under each key
/// there is a string, empty at first.
///
/// # Who asks
///
/// Transactions run elsewhere, many at a time, each led by a coordinator (Peng and Dabek 2010). It takes a time from the oracle,
/// its *start*, and [reads](Self::read) as of then whatever it likes. If it wants to write, it [locks](Self::lock) all those
/// keys, one of them as the *primary*. When it holds all locks it takes a second time, and [commits](Self::commit) the primary:
/// in that moment the transaction is committed. Then it commits the other keys. If it is refused anything, it
/// [aborts](Self::abort) at all keys instead.
///
/// A coordinator may be slow, or die at any moment and leave its locks behind. Whoever meets one asks the shard of the primary
/// for the [status](Self::status), again and again while that is `Alive`, and then commits or aborts the key in the dead one's
/// place.
///
/// Requests may be lost, and are repeated until they are answered. Copies of any of them may come much later, also after
/// everything that was sent after them: a lock after its own abort. Each request is handled by one call, and what the call
/// returns is the answer. A shard may crash before and after any answer, and begins again with what is on its [`Disk`].
///
/// # What is promised
///
/// - **Snapshot isolation.** A transaction reads what was committed before its start, all of that and nothing else, and what it
///   writes nobody else has written since (Berenson et al. 1995). So there is no aborted read, no lost update, no read skew and
///   no long fork, whoever dies or crashes. Write skew there may be.
/// - **Nobody is refused without a reason.** A lock is refused only if a later version than the transaction's start is there, if
///   another one holds the lock, if the transaction was aborted at this key, or if it is [forgotten](Self::forget). A commit is
///   refused only if the transaction was aborted.
/// - **The living are left alone.** While a transaction is younger than [`LOCK_MS`] (500 ms), only its coordinator aborts it.
/// - **The dead stop nobody.** Nobody waits for a dead coordinator for longer than [`PATIENCE_MS`] (1,000 ms).
/// - **It lives for years.** Once everything old is forgotten and nobody writes, there are on the disk, besides keys and values,
///   at most [`BYTES_EACH`] (64) bytes for each key and 64 more. The names of values and logs are counted apart, so that a key may be
///   in one: they come to at most the keys, 64 bytes for each, and 64 more.
pub trait SnapshotIsolation: Clone + Hash + 'static {
    /// Begins, or begins again after a crash.
    fn boot(disk: &mut Disk<'_>) -> Self;

    /// The value under this key at that time: that of the latest version committed up to then. If a transaction that began
    /// earlier holds the lock, it may yet be committed before that time, and its lock is the answer. Later ones don't matter.
    /// (Nobody reads when it has locks of its own.)
    fn read(&self, key: &str, at: Time) -> Result<String, Lock>;

    /// Locks this key for a transaction that wants to write this value. Whether it has the lock now: also if it had it before,
    /// but not if it was committed or aborted here since.
    fn lock(&mut self, key: &str, value: String, lock: Lock, disk: &mut Disk<'_>) -> bool;

    /// The transaction with this start is to be committed as of that time. At its primary this call decides it, and at any other
    /// key that is decided already. From then on there is a version with the value for which the key was locked. Whether the
    /// transaction is committed here, now or before.
    fn commit(&mut self, key: &str, start: Time, at: Time, disk: &mut Disk<'_>) -> bool;

    /// The transaction with this start is aborted. It gives its lock back, and never gets it again. If it was committed here, this is a late
    /// copy or about one that is [forgotten](Self::forget), and what it has written stays.
    fn abort(&mut self, key: &str, start: Time, disk: &mut Disk<'_>);

    /// What has become of the transaction with this start, whose primary is this key. It is `now` by the oracle. If it is not
    /// decided yet and began at least [`LOCK_MS`] ago, it is aborted by this very question; also if its lock has not come yet.
    /// [`Alive`](Status::Alive) is the only answer that may change.
    fn status(&mut self, key: &str, start: Time, now: Time, disk: &mut Disk<'_>) -> Status;

    /// Every transaction that began before this time is committed or aborted at all its keys, and nobody reads as of an earlier
    /// time any more; one that began at this very time may still read and write. What is yet asked in the name of an earlier one
    /// is a late copy, and its answer matters to nobody; but it must not get a lock. Only its [status](Self::status) may also be asked
    /// by somebody who has met its lock before, and waits for any other word than [`Alive`](Status::Alive). This request may come late
    /// itself, after one with a later time.
    fn forget(&mut self, before: Time, disk: &mut Disk<'_>);
}
// ANCHOR_END: shard

impl fmt::Display for Time {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "t{}", self.0)
    }
}

impl fmt::Debug for Time {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, out)
    }
}
