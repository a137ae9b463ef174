//! The simulated environment of `flaky_rpc`. It makes the calls of a schedule, and records their results.
//!
//! - `schedule`: the calls and faults that a run can have.
//! - `history`: the record of a run, which the rules read.
//! - `bank`: the link and the bank behind it, with their faults.
//! - `proxy`: the client in another process.

mod bank;
pub mod history;
pub mod proxy;
pub mod schedule;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use explore::{Lowered, Quantity, Resolved, Schedule, Violation};
use harness::async_run::{AsyncRun, Played, play, sleep, timeout};
use harness::exercise::World;
use harness::remote_runtime::next_process;
use sim::{EventId, Kind, Lane, Random, Seed, Tone, Trace};

pub use self::bank::MAX_ROUND_TRIP_MS;
use self::bank::{Link, Server};
use self::history::{CallOutcome, CallRecord, History, OVERTIME_MS, evidence};
use self::schedule::{Entry, Setup};
use super::contract::*;
use crate::story;

/// The title of the one violation that shows no harm by itself.
pub const SAME_KEY: &str = "All attempts of a call carry the same key";

/// Creates the client under test.
pub type Constructor = fn(Arc<dyn Transport>, Policy, Random) -> Arc<dyn RpcClient>;

/// Runs schedules against the code under test, in virtual time.
pub struct Bank {
    /// The code under test.
    pub make: Constructor,
}

/// Quiet time at the end of every run, in which a client that keeps retrying for a finished call shows itself.
const QUIET_END_MS: u64 = 5_000;

impl World for Bank {
    type Setup = Setup;
    type Entry = Entry;
    type History = History;

    fn play(&self, seed: Seed, schedule: &Schedule<Setup, Entry>) -> Played<History> {
        let schedule = schedule.clone();
        let clients = (1..=schedule.setup.clients).map(|client| client_name(client, schedule.setup.clients));
        let trace = Trace::new(clients.chain(["bank".to_owned()]));
        play(seed, limit_ms(&schedule), trace, |async_run| run_schedule(self.make, seed, schedule, async_run))
    }

    /// A changed key is only the cause. The harm is a card that is charged twice.
    fn shows_harm(&self, violation: &Violation) -> bool {
        violation.promise != Some(SAME_KEY)
    }

    /// Shrinks a failing schedule by lowering the number of calls in one entry.
    fn lowered(&self, schedule: &Schedule<Setup, Entry>, number: Lowered) -> Option<Schedule<Setup, Entry>> {
        let mut schedule = schedule.clone();
        match schedule.entries.get_mut(number.place).filter(|_| number.what == Quantity::Count)? {
            Entry::Calls { count, .. } | Entry::Dropped { count, .. } => number.set(count, 1)?,
            _ => return None,
        }
        Some(schedule)
    }

    fn start_ms(&self, entry: &Entry) -> Option<u64> {
        match *entry {
            Entry::Calls { from_ms, .. } | Entry::Dropped { from_ms, .. } | Entry::Outage { from_ms, .. } => {
                Some(from_ms)
            }
            Entry::Fate { .. } | Entry::First { .. } | Entry::Apart => None,
        }
    }

    /// Tells a failure report which outages met no attempt, and gives it the more readable text of an entry.
    fn resolved(&self, entry: &Entry, trace: &Trace) -> Option<Resolved> {
        let at_ms = match *entry {
            Entry::Outage { from_ms, to_ms, .. } if !has_attempt(trace, from_ms..to_ms) => {
                return Some(Resolved::NeverFired);
            }
            Entry::Calls { from_ms, .. } | Entry::Dropped { from_ms, .. } | Entry::Outage { from_ms, .. } => from_ms,
            Entry::Fate { .. } | Entry::First { .. } => 0,
            Entry::Apart => return None,
        };
        Some(Resolved::Fired { at_ms, text: format!("{entry:#}"), is_ignored: false })
    }
}

/// Whether a client has sent an attempt during that time.
fn has_attempt(trace: &Trace, during_ms: Range<u64>) -> bool {
    let mut events = trace.events.iter().filter(|event| during_ms.contains(&(event.at_us / 1_000)));
    events.any(|event| matches!(event.kind, Kind::Send { to, .. } if trace.lanes[usize::from(to.0)] == "bank"))
}

fn client_name(client: u32, clients: u32) -> String {
    if clients == 1 { "client".to_owned() } else { format!("client {client}") }
}

/// The virtual time by which the run must be over: the longest wait for the last call, the quiet time after it, and an
/// arbitrary margin.
fn limit_ms(schedule: &Schedule<Setup, Entry>) -> u64 {
    let last = schedule.entries.iter().map(|entry| match entry {
        Entry::Calls { from_ms, count, every_ms, .. } => from_ms + u64::from(*count) * every_ms,
        Entry::Dropped { from_ms, count, every_ms, after_ms, .. } => from_ms + u64::from(*count) * every_ms + after_ms,
        Entry::Fate { .. } | Entry::First { .. } | Entry::Outage { .. } | Entry::Apart => 0,
    });
    last.max().unwrap_or(0) + schedule.setup.policy.deadline_ms + OVERTIME_MS + QUIET_END_MS + 1_000
}

/// Creates the clients, makes each call at its time, and collects the history.
async fn run_schedule(make: Constructor, seed: Seed, schedule: Schedule<Setup, Entry>, async_run: AsyncRun) -> History {
    let bank = Arc::new(Server::new(async_run.clone(), schedule.clone(), seed));
    let workload = workload(&schedule);
    let has_separate_processes = schedule.entries.contains(&Entry::Apart);
    // Starting a process is slow, and while a schedule shrinks most clients have nothing to do.
    let is_needed = |client: &u32| !has_separate_processes || workload.iter().any(|call| call.client == *client);
    let clients: BTreeMap<u32, Arc<dyn RpcClient>> = (1..=schedule.setup.clients)
        .filter(is_needed)
        .map(|client| {
            if has_separate_processes {
                next_process();
            }
            let lane = async_run.lane(&client_name(client, schedule.setup.clients));
            let random = seed.part("client", u64::from(client)).stream("random");
            (client, async_run.keep(make(Arc::new(Link::new(&bank, client, lane)), schedule.setup.policy, random)))
        })
        .collect();
    let mut tasks = Vec::new();
    for ScheduledCall { client, at_ms, charge, drop_after_ms } in workload {
        let lane = async_run.lane(&client_name(client, schedule.setup.clients));
        let caller =
            Caller { async_run: async_run.clone(), lane, client, charge, drop_after_ms, policy: schedule.setup.policy };
        let rpc = clients[&client].clone();
        let bank = bank.clone();
        tasks.push(tokio::spawn(async move {
            caller.async_run.until_step_at_ms(at_ms).await;
            bank.begin_call(client, charge);
            caller.call(rpc).await
        }));
    }
    let mut calls = Vec::new();
    for task in tasks {
        // The harness reports a task that panicked.
        calls.extend(task.await.ok());
    }
    sleep(Duration::from_millis(QUIET_END_MS)).await;
    let (attempts, applied) = bank.attempts_and_charges();
    History {
        outages: schedule.entries.iter().filter_map(Entry::outage).collect(),
        setup: schedule.setup,
        calls,
        attempts,
        applied,
    }
}

/// Ordinary amounts all go to one account, so that requests do not tell clients apart. The amounts near `u32::MAX` in
/// the mixed scenarios get an extreme account number too. Any threshold between the two kinds would do.
fn charge(cents: u32) -> Charge {
    Charge { account: if cents < 10_000 { 1 } else { cents }, cents }
}

/// One call that a client must make.
struct ScheduledCall {
    client: u32,
    at_ms: u64,
    charge: Charge,
    /// How long the caller waits before it drops the call, if it does.
    drop_after_ms: Option<u64>,
}

/// Expands the entries of a schedule into single calls.
fn workload(schedule: &Schedule<Setup, Entry>) -> Vec<ScheduledCall> {
    let mut calls = Vec::new();
    for entry in &schedule.entries {
        match *entry {
            Entry::Calls { client, from_ms, count, every_ms, cents, same } => {
                for nth in 0..count {
                    let charge = charge(if same { cents } else { cents + nth });
                    let at_ms = from_ms + u64::from(nth) * every_ms;
                    calls.push(ScheduledCall { client, at_ms, charge, drop_after_ms: None });
                }
            }
            Entry::Dropped { client, from_ms, count, every_ms, after_ms, cents } => {
                for nth in 0..count {
                    let charge = charge(cents + nth);
                    let at_ms = from_ms + u64::from(nth) * every_ms;
                    calls.push(ScheduledCall { client, at_ms, charge, drop_after_ms: Some(after_ms) });
                }
            }
            Entry::Fate { .. } | Entry::First { .. } | Entry::Outage { .. } | Entry::Apart => {}
        }
    }
    calls
}

/// The task that makes one call and records its outcome.
struct Caller {
    async_run: AsyncRun,
    lane: Lane,
    client: u32,
    charge: Charge,
    drop_after_ms: Option<u64>,
    policy: Policy,
}

impl Caller {
    async fn call(self, rpc: Arc<dyn RpcClient>) -> CallRecord {
        let Caller { async_run, lane, client, charge, drop_after_ms, policy } = self;
        let began_ms = async_run.now_ms();
        async_run.note(lane, Tone::Plain, format!("call: charge {} cents", charge.cents));
        let limit_ms = drop_after_ms.unwrap_or(policy.deadline_ms + OVERTIME_MS);
        let wait = async_run.waiting(format!("the call of client {client} that charges {} cents", charge.cents));
        let overdue = Arc::new(Mutex::new(None));
        let watch = tokio::spawn(note_deadline(
            async_run.clone(),
            lane,
            began_ms + policy.deadline_ms,
            charge,
            overdue.clone(),
        ));
        let result = timeout(Duration::from_millis(limit_ms), rpc.call(charge)).await;
        drop(wait);
        watch.abort();
        let (outcome, tone, text) = match result {
            Ok(Ok(receipt)) => (CallOutcome::Returned(Ok(receipt)), Tone::Good, format!("receipt {}", receipt.number)),
            Ok(Err(error)) => {
                (CallOutcome::Returned(Err(error.clone())), Tone::Plain, format!("error: {}", story::debug(&error)))
            }
            Err(_) if drop_after_ms.is_some() => {
                async_run.count(evidence::DROPPED);
                (CallOutcome::Dropped, Tone::Fault, "the caller goes away".to_owned())
            }
            Err(_) => (CallOutcome::Never, Tone::Bad, "still no result".to_owned()),
        };
        let ended = async_run.note(lane, tone, format!("{text} ({} cents)", charge.cents));
        let overdue = overdue.lock().unwrap_or_else(PoisonError::into_inner).take();
        CallRecord { client, charge, began_ms, ended_ms: async_run.now_ms(), ended, overdue, outcome }
    }
}

/// Marks the first millisecond after the deadline, if the call is still in progress then.
async fn note_deadline(
    async_run: AsyncRun,
    lane: Lane,
    deadline_ms: u64,
    charge: Charge,
    overdue: Arc<Mutex<Option<EventId>>>,
) {
    async_run.until_ms(deadline_ms + 1).await;
    let text = format!("the deadline has passed ({} cents)", charge.cents);
    let event = async_run.note(lane, Tone::Bad, text);
    *overdue.lock().unwrap_or_else(PoisonError::into_inner) = Some(event);
}
