//! Latency is zero.
//!
//! Contract: `harness/ch01/src/chatty_reads/contract.rs`. Lesson: `cargo xtask lesson chatty_reads`.
//!
//! Up to stage 4: reads that miss the cache share one fetch for each key. Each fetch is a round trip of its own.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::Mutex;
use std::time::Duration;

use async_trait::async_trait;
use ch01::chatty_reads::{Key, Policy, Reader, Store, StoreError, Value};
use tokio::sync::watch;
use tokio::time::Instant;

/// A reader that saves round trips.
pub struct CachingReader {
    shared: Arc<Shared>,
}

#[async_trait]
impl Reader for CachingReader {
    fn new(store: Arc<dyn Store>, policy: Policy) -> Self {
        CachingReader { shared: Arc::new(Shared { store, policy, state: Mutex::default() }) }
    }

    async fn read(&self, key: Key) -> Result<Option<Value>, StoreError> {
        // The block releases the lock before the `.await`.
        let mut receiver = {
            let mut state = self.shared.state.lock().unwrap();
            if let Some(value) = state.cache.get(key, &self.shared.policy) {
                return Ok(value);
            }
            if !state.fetches.contains_key(&key) {
                state.fetches.insert(key, watch::Sender::new(None));
                tokio::spawn(self.shared.clone().fetch(key));
            }
            state.fetches[&key].subscribe()
        };
        let answer = receiver.wait_for(Option::is_some).await.expect("a fetch answers before it goes away");
        answer.clone().expect("that is what was waited for")
    }

    async fn write(&self, key: Key, value: Value) -> Result<(), StoreError> {
        let _ = (key, value);
        todo!("stage 6: put the value, and think of every older value that could still be served")
    }
}

type Answer = Result<Option<Value>, StoreError>;

/// What the reads share with the tasks that fetch. A task can't borrow the reader, so this is in an `Arc`.
struct Shared {
    store: Arc<dyn Store>,
    policy: Policy,
    state: Mutex<State>,
}

/// One lock guards all of this, so that a key moves from `fetches` to the cache in one step.
#[derive(Default)]
struct State {
    cache: Cache,
    /// For each key that is being fetched, the channel on which reads wait for its answer.
    fetches: BTreeMap<Key, watch::Sender<Option<Answer>>>,
}

impl Shared {
    /// Makes one round trip. It runs in its own task, so it goes on if the caller that started it gives up.
    async fn fetch(self: Arc<Self>, key: Key) {
        let answer = self.store.get(key).await;
        self.hand_out(key, answer);
    }

    /// Ends the fetch of a key, and gives its answer to all reads that wait. An error is never cached.
    fn hand_out(&self, key: Key, answer: Answer) {
        let mut state = self.state.lock().unwrap();
        if let Ok(value) = &answer {
            state.cache.insert(key, value.clone(), &self.policy);
        }
        state.fetches.remove(&key).expect("a fetch ends only once").send_replace(Some(answer));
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
