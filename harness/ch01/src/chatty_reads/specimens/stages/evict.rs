//! Fallacy 2: "Latency is zero." That is false: every round trip takes time.
//!
//! Contract: `harness/ch01/src/chatty_reads/contract.rs`. Lesson: `cargo xtask lesson chatty_reads`.
//!
//! Up to stage 3: a full cache evicts the least recently used answer. Every read that misses the cache asks the store.

// Some of this file is used only in later stages.
#![allow(dead_code, unused_imports)]

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use async_trait::async_trait;
use ch01::chatty_reads::{Key, Policy, Reader, Store, StoreError, Value};
use tokio::sync::watch;
use tokio::time::{Instant, sleep};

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
        self.look_up_and_wait(key).await
    }

    async fn write(&self, key: Key, value: Value) -> Result<(), StoreError> {
        let _ = (key, value);
        todo!("stage 6: put the value, and think of every older value that could still be served")
    }
}

// Stage 1 needs nothing below this line. `cargo xtask lesson async` explains the Rust that is used here.

type Answer = Result<Option<Value>, StoreError>;

impl CachingReader {
    /// From stage 2 on, `read` calls this. It returns the cached answer, or waits for the answer of a fetch.
    async fn look_up_and_wait(&self, key: Key) -> Answer {
        let mut answer = match self.shared.look_up(key) {
            Known::Cached(value) => return Ok(value),
            Known::Soon(answer) => answer,
        };
        let answer = answer.wait_for(Option::is_some).await.expect("a fetch answers before it goes away");
        answer.clone().expect("that is what was waited for")
    }
}

/// What reads, writes and tasks share. A task can't borrow the reader, so this is in an `Arc`.
struct Shared {
    store: Arc<dyn Store>,
    policy: Policy,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    cache: Cache,
    /// Stage 4: for each key, the fetch that a read may join.
    fetches: BTreeMap<Key, Fetch>,
    /// Stage 5: the fetches that will be sent together next.
    batch: Vec<Fetch>,
}

/// The fetch of one key. Each waiting caller holds only a receiver, so the fetch goes on if a caller gives up.
#[derive(Clone)]
struct Fetch {
    key: Key,
    answer: watch::Sender<Option<Answer>>,
}

enum Known {
    Cached(Option<Value>),
    Soon(watch::Receiver<Option<Answer>>),
}

impl Shared {
    /// Locks the state. A second call while you still hold the lock would wait forever.
    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap()
    }

    /// The cached answer for a key, or the fetch that will bring it.
    fn look_up(self: &Arc<Self>, key: Key) -> Known {
        let mut state = self.state();
        if let Some(value) = state.cache.get(key, &self.policy) {
            return Known::Cached(value);
        }
        // Stage 4: if the key is being fetched already, join that fetch.
        let fetch = Fetch { key, answer: watch::Sender::new(None) };
        let answer = fetch.answer.subscribe();
        // Stage 4: let later reads find this fetch.
        // Stage 5: add the fetch to the batch, instead of sending it alone.
        tokio::spawn(self.clone().fetch(vec![fetch]));
        Known::Soon(answer)
    }

    /// Stage 5: the timer of a batch. Start it with `tokio::spawn(self.clone().leave_after_window())`.
    async fn leave_after_window(self: Arc<Self>) {
        todo!("stage 5: wait until the window is over, and send the batch")
    }

    /// Stage 5: sends the open batch, and leaves an empty one in its place.
    fn leave(self: &Arc<Self>, state: &mut State) {
        let batch = std::mem::take(&mut state.batch);
        tokio::spawn(self.clone().fetch(batch));
    }

    /// Asks the store, and hands out the answers. It runs in its own task, so that no caller owns it.
    async fn fetch(self: Arc<Self>, batch: Vec<Fetch>) {
        // Stage 5: ask for all keys in one call, before the loop.
        for fetch in batch {
            let answer = self.store.get(fetch.key).await;
            // An error is never cached.
            if let Ok(value) = &answer {
                self.state().cache.insert(fetch.key, value.clone(), &self.policy);
            }
            // Stage 4: this fetch is over, so no read may join it any more.
            fetch.answer.send_replace(Some(answer));
        }
    }
}

/// The cached answers.
#[derive(Default)]
struct Cache {
    entries: BTreeMap<Key, Entry>,
    /// Counts the uses of entries. A clock could not order them, because many may come in one millisecond.
    reads: u64,
}

struct Entry {
    value: Option<Value>,
    arrived: Instant,
    /// The value of `Cache::reads` when this entry was last inserted or read.
    used: u64,
}

impl Entry {
    /// The time to live counts from the arrival. If a read restarted it, a popular key would never be refreshed.
    fn is_fresh(&self, policy: &Policy) -> bool {
        self.arrived.elapsed() <= Duration::from_millis(policy.ttl_ms)
    }
}

impl Cache {
    /// The cached answer, if there is one to use. `Some(None)` is the answer that the store has no such key.
    fn get(&mut self, key: Key, policy: &Policy) -> Option<Option<Value>> {
        let entry = self.entries.get_mut(&key).filter(|entry| entry.is_fresh(policy))?;
        self.reads += 1;
        entry.used = self.reads;
        Some(entry.value.clone())
    }

    fn insert(&mut self, key: Key, value: Option<Value>, policy: &Policy) {
        self.reads += 1;
        // Insert before evicting: an answer that replaces an expired one needs no new room.
        self.entries.insert(key, Entry { value, arrived: Instant::now(), used: self.reads });
        if self.entries.len() > policy.capacity {
            let oldest = self.entries.iter().min_by_key(|(_, entry)| entry.used).map(|(key, _)| *key);
            self.entries.remove(&oldest.expect("the cache is not empty"));
        }
    }
}
