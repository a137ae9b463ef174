//! The simulated environment of `chatty_reads`. It makes the reads and writes of a schedule, and records their results.
//!
//! - `schedule`: what a schedule can contain.
//! - `store`: the remote store, with its faults.
//! - `history`: the record of a run, which the rules read.
//! - `proxy`: the reader in another process.

pub mod history;
pub mod proxy;
pub mod schedule;
mod store;

use std::panic::resume_unwind;
use std::sync::Arc;
use std::time::Duration;

use explore::{Lowered, Quantity, Resolved, Schedule};
use harness::async_run::{AsyncRun, Played, after_next, play, sleep, timeout};
use harness::exercise::World;
use sim::{Lane, Seed, Tone, Trace};
use tokio::task::JoinSet;

use self::history::{After, History, ReadOutcome, ReadRecord, WriteRecord, describe_value};
use self::schedule::{Entry, Setup, evidence};
pub use self::store::ONE_WAY_MS;
use self::store::{Link, RemoteStore};
use super::contract::*;
use crate::story;

/// Creates the reader under test.
pub type Constructor = fn(Arc<dyn Store>, Policy) -> Arc<dyn Reader>;

/// Runs schedules against the code under test, in virtual time.
pub struct Callers {
    /// The code under test.
    pub make: Constructor,
}

/// How long a caller waits for an answer before it counts as never coming. Slow calls and long windows are waited for.
fn max_wait_ms(schedule: &Schedule<Setup, Entry>) -> u64 {
    let delay_ms =
        |entry: &Entry| if let Entry::Slow { there_ms, back_ms, .. } = entry { there_ms + back_ms } else { 0 };
    let Policy { window_ms, max_batch, .. } = schedule.setup.policy;
    // With a window of weeks or more, every batch of a schedule fills up.
    // A read needs one window and one round trip, and one more of each for every caller that gives up meanwhile. Twenty
    // windows and 1,500 ms, which is about as many round trips, are a generous allowance for that.
    let windows_ms = if max_batch == 1 || window_ms > u64::from(u32::MAX) { 0 } else { 20 * window_ms };
    1_500 + windows_ms + schedule.entries.iter().map(delay_ms).sum::<u64>()
}

/// Quiet time at the end of every run, for calls that are still in flight.
const QUIET_END_MS: u64 = 500;

impl World for Callers {
    type Setup = Setup;
    type Entry = Entry;
    type History = History;

    fn play(&self, seed: Seed, schedule: &Schedule<Setup, Entry>) -> Played<History> {
        let last_ms = steps(&schedule.entries).iter().map(|(at_ms, _)| *at_ms).max().unwrap_or(0);
        // A step has up to two operations in a row, such as a write and a read. The last second is an arbitrary margin.
        let limit_ms = last_ms + 2 * max_wait_ms(schedule) + QUIET_END_MS + 1_000;
        let trace = Trace::new(["reader", "store"]);
        play(seed, limit_ms, trace, |async_run| run_schedule(self.make, schedule.clone(), async_run))
    }

    /// Shrinks a failing schedule by lowering the number of reads or writes in one entry.
    fn lowered(&self, schedule: &Schedule<Setup, Entry>, number: Lowered) -> Option<Schedule<Setup, Entry>> {
        // With a window of weeks or more, fewer reads would leave a batch waiting that is not full.
        if number.what != Quantity::Count || schedule.setup.policy.window_ms > u64::from(u32::MAX) {
            return None;
        }
        let mut schedule = schedule.clone();
        match schedule.entries.get_mut(number.place)? {
            Entry::Reads { count, .. } | Entry::Repeat { count, .. } => number.set(count, 1)?,
            Entry::Writes { count, .. } => number.set(count, 2)?,
            _ => return None,
        }
        Some(schedule)
    }

    fn start_ms(&self, entry: &Entry) -> Option<u64> {
        match *entry {
            Entry::Damaged { from_ms, .. } | Entry::Down { from_ms, .. } => Some(from_ms),
            Entry::Missing { .. } | Entry::Blank { .. } => Some(0),
            _ => steps(std::slice::from_ref(entry)).first().map(|(at_ms, _)| *at_ms),
        }
    }

    /// Gives a failure report the more readable text of an entry.
    fn resolved(&self, entry: &Entry, _: &Trace) -> Option<Resolved> {
        // An entry without a `start_ms` begins at 0 ms, as far as shrinking is concerned.
        Some(story::step(entry, self.start_ms(entry).unwrap_or(0)))
    }
}

/// One operation of the workload. The variants of [`Entry`] with the same names describe them.
#[derive(Clone, Copy)]
enum Step {
    Read { key: Key, give_up_after_ms: Option<u64> },
    Write { key: Key, restores_initial: bool, give_up_after_ms: Option<u64> },
    ReadBack { key: Key },
    Retried { key: Key },
    Elsewhere { key: Key },
}

/// The workload, in order of time.
fn steps(entries: &[Entry]) -> Vec<(u64, Step)> {
    let mut steps = Vec::new();
    let read = |key| Step::Read { key: Key(key), give_up_after_ms: None };
    let write = |key, give_up_after_ms| Step::Write { key: Key(key), restores_initial: false, give_up_after_ms };
    for entry in entries {
        match *entry {
            Entry::Reads { from_ms, first, count, every_ms } => {
                steps.extend((0..count).map(|nth| (from_ms + u64::from(nth) * every_ms, read(first + nth))));
            }
            Entry::Repeat { from_ms, key, count, every_ms } => {
                steps.extend((0..count).map(|nth| (from_ms + u64::from(nth) * every_ms, read(key))));
            }
            Entry::GivenUp { at_ms, key, after_ms } => {
                steps.push((at_ms, Step::Read { key: Key(key), give_up_after_ms: Some(after_ms) }));
            }
            Entry::Write { at_ms, key } => steps.push((at_ms, write(key, None))),
            Entry::Writes { at_ms, first, count } => {
                steps.extend((first..first + count).map(|key| (at_ms, write(key, None))));
            }
            Entry::WriteFirst { at_ms, key } => {
                steps.push((at_ms, Step::Write { key: Key(key), restores_initial: true, give_up_after_ms: None }))
            }
            Entry::WriteGivenUp { at_ms, key, after_ms } => steps.push((at_ms, write(key, Some(after_ms)))),
            Entry::ReadBack { at_ms, key } => steps.push((at_ms, Step::ReadBack { key: Key(key) })),
            Entry::Retried { at_ms, key } => steps.push((at_ms, Step::Retried { key: Key(key) })),
            Entry::Elsewhere { at_ms, key } => steps.push((at_ms, Step::Elsewhere { key: Key(key) })),
            Entry::Missing { .. } | Entry::Blank { .. } | Entry::Damaged { .. } | Entry::Down { .. } => {}
            Entry::Slow { .. } | Entry::Unsure { .. } | Entry::Refused { .. } => {}
        }
    }
    steps.sort_by_key(|(at_ms, _)| *at_ms);
    steps
}

/// Creates the reader, performs each step at its time, and collects the history.
async fn run_schedule(make: Constructor, schedule: Schedule<Setup, Entry>, async_run: AsyncRun) -> History {
    let policy = schedule.setup.policy;
    let lane = async_run.lane("reader");
    let [max_batch, capacity] = [policy.max_batch, policy.capacity]
        .map(|count| if count == usize::MAX { "usize::MAX".to_owned() } else { story::number(count as u64) });
    let [window_ms, ttl_ms] = [policy.window_ms, policy.ttl_ms].map(story::number);
    let policy_text =
        format!("window {window_ms} ms, batches of {max_batch}, ttl {ttl_ms} ms, {capacity} answers kept");
    async_run.note(lane, Tone::Plain, policy_text);
    let remote = Arc::new(RemoteStore::new(async_run.clone(), schedule.clone()));
    let reader = async_run.keep(make(Arc::new(Link(remote.clone())), policy));
    let mut tasks = Vec::new();
    let max_wait_ms = max_wait_ms(&schedule);
    for (at_ms, step) in steps(&schedule.entries) {
        let caller = Caller { async_run: async_run.clone(), lane, reader: reader.clone(), at_ms, max_wait_ms };
        let blank = matches!(step, Step::Write { key, .. } if schedule.entries.contains(&Entry::Blank { key: key.0 }));
        tasks.push(tokio::spawn(caller.perform(step, if blank { "" } else { "v0" }, remote.clone())));
    }
    let mut reads = Vec::new();
    let mut writes = Vec::new();
    for task in tasks {
        // The harness reports a task that panicked.
        let (read, written) = task.await.unwrap_or_default();
        reads.extend(read);
        writes.extend(written);
    }
    reads.sort_by_key(|read| read.began_ms);
    sleep(Duration::from_millis(QUIET_END_MS)).await;
    let (calls, store) = remote.records();
    History { policy, reads, writes, calls, store }
}

/// Runs a read in its own task, which is aborted when this future is dropped. So callers that give up at the same
/// instant are all gone before any code under test runs again.
async fn abortable(reader: Arc<dyn Reader>, key: Key) -> Result<Option<Value>, StoreError> {
    let mut task = JoinSet::new();
    task.spawn(async move { reader.read(key).await });
    let ended = task.join_next().await.expect("there is one");
    ended.unwrap_or_else(|failure| resume_unwind(failure.into_panic()))
}

/// The task that performs one step and records its outcome.
struct Caller {
    async_run: AsyncRun,
    lane: Lane,
    reader: Arc<dyn Reader>,
    at_ms: u64,
    max_wait_ms: u64,
}

impl Caller {
    /// Takes a step at its time. `initial` is the initial value of its key.
    async fn perform(
        self,
        step: Step,
        initial: &str,
        remote: Arc<RemoteStore>,
    ) -> (Vec<ReadRecord>, Option<WriteRecord>) {
        let value = Value(format!("w{}", self.at_ms));
        if let Step::Elsewhere { key } = step {
            remote.written_elsewhere(self.at_ms, key).await;
        } else {
            self.async_run.until_step_at_ms(self.at_ms).await;
        }
        match step {
            Step::Read { key, give_up_after_ms } => (vec![self.read(key, give_up_after_ms, None).await], None),
            Step::Write { key, restores_initial, give_up_after_ms } => {
                let value = if restores_initial { Value(initial.to_owned()) } else { value };
                (Vec::new(), Some(self.write(key, value, give_up_after_ms).await))
            }
            Step::ReadBack { key } => {
                // Even if the reader is in another process, no task may run between the write and the read.
                let read = after_next(Box::pin(async { self.reader.read(key).await })).await;
                let write = self.write(key, value, None).await;
                let after = After::Write { began_ms: write.began_ms };
                (vec![self.wait_for(read, key, None, Some(after)).await], Some(write))
            }
            Step::Retried { key } => {
                let mut reads = vec![self.read(key, None, None).await];
                if matches!(reads[0].outcome, ReadOutcome::Returned(Err(_))) {
                    reads.push(self.read(key, None, Some(After::Error)).await);
                }
                (reads, None)
            }
            Step::Elsewhere { .. } => (Vec::new(), None),
        }
    }

    async fn read(&self, key: Key, give_up_after_ms: Option<u64>, after: Option<After>) -> ReadRecord {
        match give_up_after_ms {
            Some(_) => self.wait_for(abortable(self.reader.clone(), key), key, give_up_after_ms, after).await,
            None => self.wait_for(self.reader.read(key), key, None, after).await,
        }
    }

    /// Waits until a read returns, its caller gives up, or it counts as hanging.
    async fn wait_for(
        &self,
        read: impl Future<Output = Result<Option<Value>, StoreError>>,
        key: Key,
        give_up_after_ms: Option<u64>,
        after: Option<After>,
    ) -> ReadRecord {
        let Caller { ref async_run, lane, max_wait_ms, .. } = *self;
        let began_ms = async_run.now_ms();
        async_run.note(lane, Tone::Plain, format!("read {key}"));
        let result = timeout(Duration::from_millis(give_up_after_ms.unwrap_or(max_wait_ms)), read).await;
        let (outcome, tone, text) = match result {
            Ok(result) => {
                let (tone, text) = match &result {
                    Ok(value) => (Tone::Good, describe_value(value)),
                    Err(error) => (Tone::Plain, format!("error: {error}")),
                };
                (ReadOutcome::Returned(result), tone, text)
            }
            Err(_) if give_up_after_ms.is_some() => {
                async_run.count(evidence::GAVE_UP);
                (ReadOutcome::GivenUp, Tone::Fault, "this caller gives up".to_owned())
            }
            Err(_) => (ReadOutcome::Never, Tone::Bad, format!("still no answer after {max_wait_ms} ms")),
        };
        let ended_ms = async_run.now_ms();
        let asked = if ended_ms > began_ms { format!(" (read at {began_ms} ms)") } else { String::new() };
        let event = async_run.note(lane, tone, format!("key {key}: {text}{asked}"));
        ReadRecord { key, began_ms, ended_ms, outcome, after, event }
    }

    async fn write(&self, key: Key, value: Value, give_up_after_ms: Option<u64>) -> WriteRecord {
        let Caller { ref async_run, lane, ref reader, max_wait_ms, .. } = *self;
        let began_ms = async_run.now_ms();
        async_run.note(lane, Tone::Plain, format!("write {key} = {value}"));
        let limit = Duration::from_millis(give_up_after_ms.unwrap_or(max_wait_ms));
        let result = timeout(limit, reader.write(key, value.clone())).await.ok();
        let given_up = result.is_none() && give_up_after_ms.is_some();
        let (tone, text) = match &result {
            None if given_up => (Tone::Fault, "this caller gives up".to_owned()),
            Some(Ok(())) => (Tone::Good, "written".to_owned()),
            Some(Err(error)) => (Tone::Plain, format!("error: {error}")),
            None => (Tone::Bad, format!("still no answer after {max_wait_ms} ms")),
        };
        let event = async_run.note(lane, tone, format!("write {key} = {value}: {text}"));
        WriteRecord { key, value, began_ms, ended_ms: async_run.now_ms(), result, given_up, event }
    }
}
