//! The remote store, with its faults.
//!
//! Each call runs in a task of its own, so the store does not notice if the sender goes away.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use explore::Schedule;
use harness::async_run::{AsyncRun, sleep, sleep_unheard};
use sim::{Lane, MessageId, Tone};
use tokio::sync::oneshot;

use super::super::contract::*;
use super::history::{CallRecord, Request, StoreVersions, describe_value};
use super::schedule::{Entry, Op, Setup, evidence};

/// The one-way delay to or from the store, in milliseconds.
pub const ONE_WAY_MS: u64 = 40;

impl Request {
    fn op(&self) -> Op {
        match self {
            Request::Fetch(_) => Op::Fetch,
            Request::Put(..) => Op::Write,
        }
    }

    fn keys(&self) -> &[Key] {
        match self {
            Request::Fetch(keys) => keys,
            Request::Put(key, _) => std::slice::from_ref(key),
        }
    }

    fn label(&self) -> String {
        match self {
            Request::Fetch(keys) => format!("fetch {}", list_first_few(keys.iter().map(ToString::to_string))),
            Request::Put(key, value) => format!("put {key} = {value}"),
        }
    }
}

/// Lists the first few items, and says how many more there are.
fn list_first_few(items: impl ExactSizeIterator<Item = String>) -> String {
    const SHOWN: usize = 6;
    let more = items.len().saturating_sub(SHOWN);
    let shown = items.take(SHOWN).collect::<Vec<_>>().join(", ");
    if more == 0 { shown } else { format!("{shown} and {more} more") }
}

/// The store, and the wire to it.
pub struct RemoteStore {
    async_run: AsyncRun,
    reader: Lane,
    lane: Lane,
    schedule: Schedule<Setup, Entry>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    calls: Vec<CallRecord>,
    versions: StoreVersions,
    /// How many calls of that kind there were for a key.
    counts: BTreeMap<(Op, Key), u32>,
}

type Answer = Result<Answers, StoreError>;

impl RemoteStore {
    /// Creates a store in which every key has the value `v0`, except for keys that the schedule makes missing or empty.
    pub fn new(async_run: AsyncRun, schedule: Schedule<Setup, Entry>) -> Self {
        let mut versions = StoreVersions::default();
        for entry in &schedule.entries {
            match *entry {
                Entry::Missing { key } => versions.missing.push(Key(key)),
                Entry::Blank { key } => versions.blank.push(Key(key)),
                _ => {}
            }
        }
        let state = Mutex::new(State { versions, ..State::default() });
        RemoteStore { reader: async_run.lane("reader"), lane: async_run.lane("store"), async_run, schedule, state }
    }

    /// Every call, and what the store held.
    pub fn records(&self) -> (Vec<CallRecord>, StoreVersions) {
        let mut state = self.state();
        (std::mem::take(&mut state.calls), std::mem::take(&mut state.versions))
    }

    /// Applies another client's write.
    pub async fn written_elsewhere(&self, at_ms: u64, key: Key) {
        self.async_run.until_ms(at_ms).await;
        let value = Value(format!("x{at_ms}"));
        self.async_run.note(self.lane, Tone::Fault, format!("another client: {key} = {value}"));
        self.apply(key, value);
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn apply(&self, key: Key, value: Value) {
        let at_ms = self.async_run.now_ms();
        self.state().versions.later.entry(key).or_default().push((at_ms, value));
    }

    /// Records that a call is sent. Returns its index in the list of calls, and the faults planned for it.
    fn record(&self, request: &Request) -> (usize, Faults) {
        let sent_ms = self.async_run.now_ms();
        let mut state = self.state();
        let mut faults = Faults::default();
        for key in request.keys() {
            let count = state.counts.entry((request.op(), *key)).or_default();
            *count += 1;
            faults.add(&self.schedule.entries, request.op(), *key, *count);
        }
        let slow_ms = faults.there_ms + faults.back_ms;
        state.calls.push(CallRecord {
            request: request.clone(),
            sent_ms,
            slow_ms,
            served_ms: None,
            answered: None,
            arrival: None,
        });
        (state.calls.len() - 1, faults)
    }

    async fn call(self: &Arc<Self>, request: Request) -> Answer {
        self.async_run.enter().await;
        let (index, faults) = self.record(&request);
        if request.keys().len() > 1 {
            self.async_run.count(evidence::BATCHED);
        }
        self.note_delay(self.reader, "call", faults.there_ms);
        let message = self.async_run.send(self.reader, self.lane, request.label());
        let (sender, receiver) = oneshot::channel();
        tokio::spawn(self.clone().round_trip(index, faults, request, message, sender));
        receiver.await.expect("the wire keeps the sender until it has an answer")
    }

    /// Carries a call to the store, and carries the answer back.
    async fn round_trip(
        self: Arc<Self>,
        index: usize,
        faults: Faults,
        request: Request,
        message: MessageId,
        reply: oneshot::Sender<Answer>,
    ) {
        let [there, back] =
            [faults.there_ms, faults.back_ms].map(|more_ms| Duration::from_millis(ONE_WAY_MS + more_ms));
        sleep_unheard(there, there + back).await;
        self.async_run.receive(self.lane, message);
        self.state().calls[index].served_ms = Some(self.async_run.now_ms());
        let answer = self.serve(&request, &faults);
        self.note_delay(self.lane, "answer", faults.back_ms);
        let message = self.async_run.send(self.lane, self.reader, describe_answer(&request, &answer));
        sleep(back).await;
        if reply.is_closed() {
            self.async_run.lost(self.lane, message, "nobody waits for it");
            return;
        }
        let arrival = self.async_run.receive(self.reader, message);
        self.state().calls[index].arrival = Some(arrival);
        self.async_run.count(evidence::ANSWERED);
        self.state().calls[index].answered = Some((self.async_run.now_ms(), answer.clone()));
        // The channel was open a moment ago, and no other task has run since.
        let _ = reply.send(answer);
    }

    /// Shows that the next message from this lane takes longer than usual, if it does.
    fn note_delay(&self, lane: Lane, what: &str, more_ms: u64) {
        if more_ms > 0 {
            self.async_run.note(lane, Tone::Fault, format!("this {what} takes {more_ms} ms longer"));
        }
    }

    /// Executes a call at the store.
    fn serve(&self, request: &Request, faults: &Faults) -> Answer {
        let now_ms = self.async_run.now_ms();
        let down =
            |entry: &Entry| matches!(entry, Entry::Down { from_ms, to_ms } if (*from_ms..*to_ms).contains(&now_ms));
        if self.schedule.entries.iter().any(down) {
            self.async_run.note(self.lane, Tone::Fault, "is unavailable");
            return Err(StoreError::Unavailable);
        }
        match request {
            Request::Fetch(keys) => {
                let max_batch = self.schedule.setup.policy.max_batch;
                if keys.len() > max_batch {
                    let count = |len: usize| u32::try_from(len).unwrap_or(u32::MAX);
                    return Err(StoreError::TooManyKeys { asked: count(keys.len()), most: count(max_batch) });
                }
                let answers: Answers = keys.iter().map(|key| (*key, self.look_up(*key, now_ms))).collect();
                let damaged = Vec::from_iter(
                    answers.iter().filter(|(_, answer)| answer.is_err()).map(|(key, _)| key.to_string()),
                );
                if !damaged.is_empty() {
                    self.async_run.note(
                        self.lane,
                        Tone::Fault,
                        format!("damaged: {}", list_first_few(damaged.into_iter())),
                    );
                }
                Ok(answers)
            }
            Request::Put(key, value) => {
                if !faults.refused {
                    self.apply(*key, value.clone());
                }
                if faults.error.is_some() {
                    let text = if faults.refused { "refuses the write" } else { "applies it, but reports an error" };
                    self.async_run.note(self.lane, Tone::Fault, text);
                }
                faults.error.clone().map_or(Ok(Answers::new()), Err)
            }
        }
    }

    fn look_up(&self, key: Key, now_ms: u64) -> Result<Option<Value>, StoreError> {
        let damaged = |entry: &Entry| {
            matches!(entry, Entry::Damaged { key: faulty_key, from_ms, to_ms }
                if Key(*faulty_key) == key && (*from_ms..*to_ms).contains(&now_ms))
        };
        if self.schedule.entries.iter().any(damaged) {
            return Err(StoreError::Damaged { key });
        }
        Ok(self.state().versions.latest(key))
    }
}

/// Formats an answer for a message.
fn describe_answer(request: &Request, answer: &Answer) -> String {
    match (request, answer) {
        (_, Err(error)) => error.to_string(),
        (Request::Put(key, _), Ok(_)) => format!("{key} is written"),
        (Request::Fetch(_), Ok(answers)) => list_first_few(answers.iter().map(|(key, answer)| match answer {
            Ok(value) => format!("{key} = {}", describe_value(value)),
            Err(_) => format!("{key} is damaged"),
        })),
    }
}

/// The faults planned for one call.
#[derive(Debug, Default)]
struct Faults {
    there_ms: u64,
    back_ms: u64,
    /// The error with which a write is answered.
    error: Option<StoreError>,
    /// Whether that write is not applied.
    refused: bool,
}

impl Faults {
    /// Adds the faults planned for a key's call of this kind and number. The slowest key determines the delay.
    fn add(&mut self, entries: &[Entry], op: Op, key: Key, count: u32) {
        for entry in entries {
            match *entry {
                Entry::Slow { op: faulty_op, key: faulty_key, nth, there_ms, back_ms }
                    if (faulty_op, Key(faulty_key), nth) == (op, key, count) =>
                {
                    self.there_ms = self.there_ms.max(there_ms);
                    self.back_ms = self.back_ms.max(back_ms);
                }
                Entry::Unsure { key: faulty_key, nth, damaged } | Entry::Refused { key: faulty_key, nth, damaged }
                    if op == Op::Write && (Key(faulty_key), nth) == (key, count) =>
                {
                    self.error = Some(if damaged { StoreError::Damaged { key } } else { StoreError::Unavailable });
                    self.refused |= matches!(entry, Entry::Refused { .. });
                }
                _ => {}
            }
        }
    }
}

/// The reader's end of the wire.
pub struct Link(pub Arc<RemoteStore>);

#[async_trait]
impl Store for Link {
    async fn get(&self, key: Key) -> Result<Option<Value>, StoreError> {
        let mut answers = self.0.call(Request::Fetch(vec![key])).await?;
        answers.remove(&key).expect("the store answers for every key")
    }

    async fn multi_get(&self, keys: Vec<Key>) -> Result<Answers, StoreError> {
        self.0.call(Request::Fetch(keys)).await
    }

    async fn put(&self, key: Key, value: Value) -> Result<(), StoreError> {
        self.0.call(Request::Put(key, value)).await.map(|_| ())
    }
}
