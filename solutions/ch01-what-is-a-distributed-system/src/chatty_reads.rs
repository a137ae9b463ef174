//! Fallacy 2: "Latency is zero." That is false: every round trip takes time.
//!
//! Contract: `harness/ch01/src/chatty_reads/contract.rs`. Lesson: `cargo xtask lesson chatty_reads`.

// learner: begin
// learner: | // Some of this file is used only in later stages.
// learner: | #![allow(dead_code, unused_imports)]
// learner: |
// learner: end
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
        // learner: begin
        // learner: | let _ = key;
        // learner: | todo!("stage 1: ask the store, and return its answer")
        self.look_up_and_wait(key).await
        // learner: end
    }

    async fn write(&self, key: Key, value: Value) -> Result<(), StoreError> {
        // learner: begin
        // learner: | let _ = (key, value);
        // learner: | todo!("stage 6: put the value, and think of every older value that could still be served")
        let result = self.shared.store.put(key, value).await;
        // Also after an error, because the write may have been applied.
        self.shared.forget(key);
        result
        // learner: end
    }
}

// learner: begin
// learner: | // Stage 1 needs nothing below this line. `cargo xtask lesson async` explains the Rust that is used here.
// learner: |
// learner: end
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
    // learner: begin
    /// How many batches have been sent. A timer uses this to see whether its own batch is still open.
    batches_left: u64,
    // learner: end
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
        // learner: begin
        // learner: | // Stage 4: if the key is being fetched already, join that fetch.
        if let Some(fetch) = state.fetches.get(&key) {
            return Known::Soon(fetch.answer.subscribe());
        }
        // learner: end
        let fetch = Fetch { key, answer: watch::Sender::new(None) };
        let answer = fetch.answer.subscribe();
        // learner: begin
        // learner: | // Stage 4: let later reads find this fetch.
        // learner: | // Stage 5: add the fetch to the batch, instead of sending it alone.
        // learner: | tokio::spawn(self.clone().fetch(vec![fetch]));
        state.fetches.insert(key, fetch.clone());
        state.batch.push(fetch);
        if state.batch.len() == self.policy.max_batch {
            self.leave(&mut state);
        } else if state.batch.len() == 1 {
            tokio::spawn(self.clone().leave_after_window(state.batches_left));
        }
        // learner: end
        Known::Soon(answer)
    }

    // learner: begin
    // learner: | /// Stage 5: the timer of a batch. Start it with `tokio::spawn(self.clone().leave_after_window())`.
    // learner: | async fn leave_after_window(self: Arc<Self>) {
    // learner: |     todo!("stage 5: wait until the window is over, and send the batch")
    // learner: | }
    /// The window starts at the first read of a batch. A batch that filled up has been sent already.
    async fn leave_after_window(self: Arc<Self>, batches_left: u64) {
        sleep(Duration::from_millis(self.policy.window_ms)).await;
        let mut state = self.state();
        if state.batches_left == batches_left {
            self.leave(&mut state);
        }
    }
    // learner: end

    /// Stage 5: sends the open batch, and leaves an empty one in its place.
    fn leave(self: &Arc<Self>, state: &mut State) {
        let batch = std::mem::take(&mut state.batch);
        // learner: begin
        state.batches_left += 1;
        // learner: end
        tokio::spawn(self.clone().fetch(batch));
    }

    /// Asks the store, and hands out the answers. It runs in its own task, so that no caller owns it.
    async fn fetch(self: Arc<Self>, batch: Vec<Fetch>) {
        // learner: begin
        // learner: | // Stage 5: ask for all keys in one call, before the loop.
        let keys = batch.iter().map(|fetch| fetch.key).collect();
        let answers = self.store.multi_get(keys).await;
        let mut state = self.state();
        // learner: end
        for fetch in batch {
            // learner: begin
            // learner: | let answer = self.store.get(fetch.key).await;
            // learner: | // Stage 2: put the answer into `self.state().cache`, if it may be cached.
            // learner: | // Stage 4: this fetch is over, so no read may join it any more.
            let answer = answers.as_ref().map_err(Clone::clone).and_then(|answers| answers[&fetch.key].clone());
            // Cache the answer unless a write came in between. In that case the answer may be older than the written
            // value, and is only for the callers that asked before.
            if state.fetches.get(&fetch.key).is_some_and(|current| current.answer.same_channel(&fetch.answer)) {
                state.fetches.remove(&fetch.key);
                if let Ok(value) = &answer {
                    state.cache.insert(fetch.key, value.clone(), &self.policy);
                }
            }
            // learner: end
            fetch.answer.send_replace(Some(answer));
        }
    }
    // learner: begin

    /// Makes sure that later reads use no cached answer and no fetch of this key from before now. A fetch that has not
    /// been sent yet will be sent after the write, so reads may still join it.
    fn forget(&self, key: Key) {
        let mut state = self.state();
        state.cache.entries.remove(&key);
        if !state.batch.iter().any(|fetch| fetch.key == key) {
            state.fetches.remove(&key);
        }
    }
    // learner: end
}

/// The cached answers.
#[derive(Default)]
struct Cache {
    entries: BTreeMap<Key, Entry>,
    // learner: begin
    // learner: | // Stage 3: add what you need to choose an answer to evict, here and in `Entry`.
    reads: u64,
    // learner: end
}

struct Entry {
    value: Option<Value>,
    // learner: begin
    // learner: | // Stage 2: add what tells you whether this answer has expired.
    arrived: Instant,
    /// The number of the read that last used this entry.
    used: u64,
    // learner: end
}

// learner: begin
impl Entry {
    fn is_fresh(&self, policy: &Policy) -> bool {
        self.arrived.elapsed() <= Duration::from_millis(policy.ttl_ms)
    }
}
// learner: end

impl Cache {
    /// The cached answer, if there is one to use. `Some(None)` is the answer that the store has no such key.
    fn get(&mut self, key: Key, policy: &Policy) -> Option<Option<Value>> {
        // learner: begin
        // learner: | let _ = (key, policy);
        // learner: | todo!("stage 2: return the answer for this key, unless it has expired")
        self.reads += 1;
        let entry = self.entries.get_mut(&key).filter(|entry| entry.is_fresh(policy))?;
        entry.used = self.reads;
        Some(entry.value.clone())
        // learner: end
    }

    fn insert(&mut self, key: Key, value: Option<Value>, policy: &Policy) {
        // learner: begin
        // learner: | let _ = (key, value, policy);
        // learner: | todo!("stage 2: remember the answer; stage 3: evict one if there are too many")
        self.reads += 1;
        self.entries.insert(key, Entry { value, arrived: Instant::now(), used: self.reads });
        if self.entries.len() > policy.capacity {
            // Remove expired answers first, so that no fresh answer is evicted while an expired one stays.
            self.entries.retain(|_, entry| entry.is_fresh(policy));
        }
        if self.entries.len() > policy.capacity {
            // A scan is quick enough for a cache of this size; a large one keeps its entries in order of use.
            let oldest = self.entries.iter().min_by_key(|(_, entry)| entry.used).map(|(key, _)| *key);
            self.entries.remove(&oldest.expect("the cache is not empty"));
        }
        // learner: end
    }
}
