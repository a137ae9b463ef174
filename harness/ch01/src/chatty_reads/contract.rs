//! The contract of `chatty_reads`.
//!
//! All times are milliseconds of tokio's clock.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use async_trait::async_trait;
use serde::{Deserialize, Serialize};

/// The longest run, in hours.
pub const LIFE_HOURS: u64 = 30;
/// The most reads in a run.
pub const MAX_READS: u32 = 1_800;
/// The most keys in a run.
pub const MAX_KEYS: u32 = 1_300;
/// The most reads of one key that can be waiting at once.
pub const MAX_WAITING: u32 = 300;
/// The most writes to one key.
pub const MAX_WRITES: u32 = 20;
/// The most calls to the store that need to be in progress at once.
pub const MAX_CALLS: u32 = 260;
/// The largest capacity of a cache that has to evict.
pub const MAX_CAPACITY: u32 = 150;

// ANCHOR: reader
/// A reader that batches and caches reads from a remote store.
///
/// # Stage 1: Ask the store
///
/// - A read must return the store's response for its key as soon as the response arrives.
/// - If the response is an error, pass it on unchanged. Don't retry.
///
/// # Stage 2: Cache answers
///
/// - Cache a response for [`Policy::ttl_ms`] from the moment it arrives, however often it is read.
/// - A read that begins within that time must return at once, without a call to the store.
/// - A read that begins later must ask the store again and return its response, even if that is an error.
/// - "There is no such key" is a response like any other.
/// - Never cache an error: the next read must ask the store again.
///
/// # Stage 3: Evict from the cache
///
/// - Cache at most [`Policy::capacity`] responses. To stay within that limit, *evict* a response: remove it before it
///   expires.
/// - While there is room, evict nothing.
/// - When the cache is full, keep the useful responses. You must not evict a key while keeping another key that was
///   read both less often and less recently. You may evict the least recently used key, or the least frequently used
///   one.
///
/// # Stage 4: Share a fetch
///
/// A *fetch* asks the store for a key. It is *in flight* until its response arrives.
///
/// - If a key is in flight, a new read of it must *join* that fetch, so that the key is fetched only once.
/// - Every read that has joined must get the response, or the error, as soon as it arrives.
/// - A caller may give up by dropping its read's future. The other callers must still get their responses.
///
/// # Stage 5: Batch reads
///
/// - Reads that miss the cache must be sent in *batches*, with one [`Store::multi_get`] per batch. The first read opens
///   a batch.
/// - Send the batch [`Policy::window_ms`] after its first read, however many more reads follow. Send it at once when
///   [`Policy::max_batch`] different keys are waiting. The next read opens a new batch.
/// - If a key is already waiting in the batch, a new read of that key must join it there.
/// - An error about one key must reach all reads of that key, and no others. If the whole call fails, the error must
///   reach every read in the batch.
///
/// # Stage 6: Write
///
/// - Send a write at once, in one [`Store::put`]. Return the store's response as soon as it arrives.
/// - A read that begins after a write to its key has returned must get that value or a newer one. It must never get an
///   older value, either from the cache or from a fetch that was in flight. Nor may it get that fetch's error.
/// - The same applies to a write that returned an error but was applied. If the write was never applied, reads must not
///   return its value.
/// - Writes to one key may overlap. The store may apply them in one order and respond in another.
/// - Every promise must also hold when all faults are combined, and with extreme numbers.
///
/// # Fine print
///
/// 1. **Time.** All times are milliseconds of tokio's clock. In the very last millisecond before a response expires, a
///    read may either get it from the cache or ask the store.
/// 2. **Eviction.** You may count a key's reads from the arrival of its response or from its first read. As the time of
///    a read, you may use its beginning, its end, or the arrival of its response. A write may count as a read of its
///    key. You may evict the response that has just arrived.
/// 3. **Answers that are too old.** A response that has expired, or that a write has made too old to serve, may be
///    removed at any time. It may also keep its slot until it is evicted like any other. A failed write does not count
///    as a read of that response.
/// 4. **Callers that give up.** When a caller gives up, the other callers must get their responses at most one window
///    and one round trip later than if it had stayed.
/// 5. **Batches.** A read must not wait longer than one window for its batch to be sent. If *n* reads of different keys
///    begin together while no batch is open, they must cost at most `ceil(n / max_batch)` calls.
/// 6. **Reads and writes of one key.** A read need not join an earlier read if a write to the key has returned in
///    between. While a write to a key is in progress, you may serve an older response for that key from the cache, but
///    you don't have to. A read that is waiting for a response during the write may wait for a newer one. The value
///    being written must not be served from the cache, because the store may refuse it.
/// 7. **Written values.** Once a write has returned without an error, its value may be cached. If it is, it counts as a
///    response that arrived when the write returned, and all the caching rules apply to it.
/// 8. **Writers that give up.** If the caller of a write gives up, the write may or may not be applied. The write is
///    over once the reader stops waiting for the store. Responses that are requested after that must be cached as
///    usual.
/// 9. **Limits.** A run lasts at most [`LIFE_HOURS`] hours. It has at most [`MAX_READS`] reads and uses at most
///    [`MAX_KEYS`] keys, which may be any `u32`. A value has 0 to 8 bytes. A key is read at most 400 times, with at
///    most [`MAX_WAITING`] reads waiting at once, and is written at most [`MAX_WRITES`] times. At most [`MAX_CALLS`]
///    calls to the store need to be in progress at once. No batch stays open for more than 100 seconds, and at most 40
///    fetches of a key fail in a row. If a run uses more keys than the cache may hold, the capacity is at most
///    [`MAX_CAPACITY`]. Every number in a [`Policy`] is at least 1, and may be as large as its type allows.
#[async_trait]
pub trait Reader: Send + Sync + 'static {
    /// Creates a reader for this store, with an empty cache.
    fn new(store: Arc<dyn Store>, policy: Policy) -> Self
    where
        Self: Sized;

    /// The value of a key; `None` if there is no such key.
    ///
    /// # Errors
    ///
    /// The error that the store returned.
    async fn read(&self, key: Key) -> Result<Option<Value>, StoreError>;

    /// Sets a key. Other clients also write to the store, and this reader is not notified.
    ///
    /// # Errors
    ///
    /// The error that the store returned. The write may or may not have been applied.
    async fn write(&self, key: Key, value: Value) -> Result<(), StoreError>;
}
// ANCHOR_END: reader

// ANCHOR: store
/// The store. A round trip takes 80 ms, and sometimes longer, but less than ten minutes. Calls may overtake each other,
/// in both directions.
#[async_trait]
pub trait Store: Send + Sync {
    /// Reads one key; `None` if there is no such key.
    ///
    /// # Errors
    ///
    /// [`StoreError::Unavailable`] or [`StoreError::Damaged`].
    async fn get(&self, key: Key) -> Result<Option<Value>, StoreError>;

    /// Reads at most [`Policy::max_batch`] keys in one round trip. There is an entry for every key asked for.
    ///
    /// # Errors
    ///
    /// The outer error means that the whole call failed: [`StoreError::Unavailable`] or [`StoreError::TooManyKeys`]. An
    /// inner error means that only this key failed: [`StoreError::Damaged`].
    async fn multi_get(&self, keys: Vec<Key>) -> Result<Answers, StoreError>;

    /// Sets a key. The write may be applied at any time between the call and its response. Dropping this future does
    /// not undo it.
    ///
    /// # Errors
    ///
    /// [`StoreError::Unavailable`] or [`StoreError::Damaged`]. The write may still have been applied.
    async fn put(&self, key: Key, value: Value) -> Result<(), StoreError>;
}

/// The result of [`Store::multi_get`] for each key.
pub type Answers = BTreeMap<Key, Result<Option<Value>, StoreError>>;
// ANCHOR_END: store

/// A key of the store.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Key(pub u32);

impl fmt::Display for Key {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(out)
    }
}

/// A value of the store. The reader does not need to look inside it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Value(pub String);

impl fmt::Display for Value {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(out)
    }
}

/// Why a call to the store failed.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum StoreError {
    /// The store can't be reached, or does not know the outcome of the call.
    Unavailable,
    /// The record of this key can't be read just now.
    Damaged {
        /// The key whose record is damaged.
        key: Key,
    },
    /// The call asked for more keys than the store accepts in one call.
    TooManyKeys {
        /// How many keys were asked for.
        asked: u32,
        /// How many keys the store accepts.
        most: u32,
    },
}

impl fmt::Display for StoreError {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            StoreError::Unavailable => write!(out, "unavailable"),
            StoreError::Damaged { key } => write!(out, "the record of key {key} is damaged"),
            StoreError::TooManyKeys { asked, most } => write!(out, "{asked} keys in one call, but the limit is {most}"),
        }
    }
}

impl std::error::Error for StoreError {}

// ANCHOR: policy
/// How a reader batches and caches. Every number is at least 1, and may be as large as its type allows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Policy {
    /// How long a batch waits for more reads, in milliseconds from its first read.
    pub window_ms: u64,
    /// How many keys one call to the store may ask for.
    pub max_batch: usize,
    /// How long a response is cached, in milliseconds from its arrival.
    pub ttl_ms: u64,
    /// How many responses the cache may hold.
    pub capacity: usize,
}
// ANCHOR_END: policy
