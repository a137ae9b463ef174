//! Latency is zero.
//!
//! Contract: `harness/ch01/src/chatty_reads/contract.rs`. Lesson: `cargo xtask lesson chatty_reads`.
//!
//! Up to stage 2: an answer is cached for its time to live. The cache only grows.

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
    /// Each answer, with the time of its arrival. A value of `None` means that the store has no such key.
    cache: Mutex<BTreeMap<Key, (Option<Value>, Instant)>>,
}

#[async_trait]
impl Reader for CachingReader {
    fn new(store: Arc<dyn Store>, policy: Policy) -> Self {
        CachingReader { store, policy, cache: Mutex::default() }
    }

    async fn read(&self, key: Key) -> Result<Option<Value>, StoreError> {
        if let Some(value) = self.cached(key) {
            return Ok(value);
        }
        // An error returns here, so it is never cached.
        let value = self.store.get(key).await?;
        self.cache.lock().unwrap().insert(key, (value.clone(), Instant::now()));
        Ok(value)
    }

    async fn write(&self, key: Key, value: Value) -> Result<(), StoreError> {
        let _ = (key, value);
        todo!("stage 6: put the value, and think of every older value that could still be served")
    }
}

impl CachingReader {
    /// The cached answer, unless it has expired. `Some(None)` is the answer that the store has no such key.
    fn cached(&self, key: Key) -> Option<Option<Value>> {
        let (value, arrived) = self.cache.lock().unwrap().get(&key)?.clone();
        // The time to live counts from the arrival. If a read restarted it, a popular key would never be refreshed.
        (arrived.elapsed() < Duration::from_millis(self.policy.ttl_ms)).then_some(value)
    }
}
