//! Latency is zero.
//!
//! Contract: `harness/ch01/src/chatty_reads/contract.rs`. Lesson: `cargo xtask lesson chatty_reads`.
//!
//! Up to stage 3: a full cache evicts the least recently used answer. Every read that misses the cache asks the store.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::Mutex;
use std::time::Duration;

use async_trait::async_trait;
use ch01::chatty_reads::{Key, Policy, Reader, Store, StoreError, Value};
use tokio::time::Instant;

/// A reader that saves round trips.
pub struct CachingReader {
    store: Arc<dyn Store>,
    policy: Policy,
    cache: Mutex<Cache>,
}

#[async_trait]
impl Reader for CachingReader {
    fn new(store: Arc<dyn Store>, policy: Policy) -> Self {
        CachingReader { store, policy, cache: Mutex::default() }
    }

    async fn read(&self, key: Key) -> Result<Option<Value>, StoreError> {
        if let Some(value) = self.cache.lock().unwrap().get(key, &self.policy) {
            return Ok(value);
        }
        // An error returns here, so it is never cached.
        let value = self.store.get(key).await?;
        self.cache.lock().unwrap().insert(key, value.clone(), &self.policy);
        Ok(value)
    }

    async fn write(&self, key: Key, value: Value) -> Result<(), StoreError> {
        let _ = (key, value);
        todo!("stage 6: put the value, and think of every older value that could still be served")
    }
}

/// The answers that were read most recently.
#[derive(Default)]
struct Cache {
    entries: BTreeMap<Key, Entry>,
    /// Counts the uses of entries. A clock could not order them, because many may come in one millisecond.
    uses: u64,
}

struct Entry {
    value: Option<Value>,
    arrived: Instant,
    /// The value of `Cache::uses` when this entry was last inserted or read.
    used: u64,
}

impl Cache {
    /// The cached answer, unless it has expired. `Some(None)` is the answer that the store has no such key.
    fn get(&mut self, key: Key, policy: &Policy) -> Option<Option<Value>> {
        let ttl = Duration::from_millis(policy.ttl_ms);
        // The time to live counts from the arrival. If a read restarted it, a popular key would never be refreshed.
        let entry = self.entries.get_mut(&key).filter(|entry| entry.arrived.elapsed() < ttl)?;
        self.uses += 1;
        entry.used = self.uses;
        Some(entry.value.clone())
    }

    fn insert(&mut self, key: Key, value: Option<Value>, policy: &Policy) {
        self.uses += 1;
        // Insert before evicting: an answer that replaces an expired one needs no new room.
        self.entries.insert(key, Entry { value, arrived: Instant::now(), used: self.uses });
        if self.entries.len() > policy.capacity {
            let (&oldest, _) = self.entries.iter().min_by_key(|(_, entry)| entry.used).expect("the cache is not empty");
            self.entries.remove(&oldest);
        }
    }
}
