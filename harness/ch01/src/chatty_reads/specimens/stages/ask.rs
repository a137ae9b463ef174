//! Latency is zero.
//!
//! Contract: `harness/ch01/src/chatty_reads/contract.rs`. Lesson: `cargo xtask lesson chatty_reads`.
//!
//! Up to stage 1: every read asks the store.

use std::sync::Arc;

use async_trait::async_trait;
use ch01::chatty_reads::{Key, Policy, Reader, Store, StoreError, Value};

/// A reader that saves round trips.
pub struct CachingReader {
    store: Arc<dyn Store>,
    // Stage 2: keep the policy, which says how long an answer may be cached.
}

#[async_trait]
impl Reader for CachingReader {
    fn new(store: Arc<dyn Store>, _policy: Policy) -> Self {
        CachingReader { store }
    }

    async fn read(&self, key: Key) -> Result<Option<Value>, StoreError> {
        self.store.get(key).await
    }

    async fn write(&self, key: Key, value: Value) -> Result<(), StoreError> {
        let _ = (key, value);
        todo!("stage 6: put the value, and think of every older value that could still be served")
    }
}
