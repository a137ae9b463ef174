//! Runs a load balancer through a schedule on a paused tokio clock: makes the calls, and records how they end.
//!
//! - `schedule`: the settings and entries of a schedule.
//! - `fleet`: the registry and the instances, with their faults.
//! - `history`: the record of a run, which the rules read.
//! - `proxy`: the load balancer in another process.

mod fleet;
pub mod history;
pub mod proxy;
pub mod schedule;

use std::ops::Range;
use std::sync::Arc;
use std::time::Duration;

use explore::{Lowered, Quantity, Resolved, Schedule};
use harness::async_run::{AsyncRun, Played, play, poll_once, timeout};
use harness::exercise::World;
use sim::{Kind, Random, Seed, Tone, Trace};

use self::fleet::Environment;
use self::history::{Call, CallOutcome, History};
use self::schedule::{Entry, Setup};
use super::contract::*;
use crate::story;

/// Creates the balancer under test.
pub type Make = fn(Arc<dyn Registry>, Arc<dyn Network>, Policy, Random) -> Arc<dyn LoadBalancer>;

/// The world of this exercise.
pub struct Fleet {
    /// The code under test.
    pub make: Make,
}

/// How long the checker waits for a call whose caller does not give up. Any time well above two attempts of
/// `SEND_TIMEOUT_MS` would do.
const CALL_TIMEOUT_MS: u64 = 3_000;

impl World for Fleet {
    type Setup = Setup;
    type Entry = Entry;
    type History = History;

    fn play(&self, seed: Seed, schedule: &Schedule<Setup, Entry>) -> Played<History> {
        let schedule = schedule.clone();
        let instances = (1..=schedule.setup.instances).map(|number| schedule.setup.instance(number).to_string());
        let trace = Trace::new(["registry".to_owned(), "balancer".to_owned()].into_iter().chain(instances));
        play(seed, limit_ms(&schedule), trace, |async_run| run_schedule(self.make, seed, schedule, async_run))
    }

    /// A step of shrinking: the schedule with fewer calls in one entry, if that is a fair test.
    fn lowered(&self, schedule: &Schedule<Setup, Entry>, number: Lowered) -> Option<Schedule<Setup, Entry>> {
        let start_ms = self.start_ms(schedule.entries.get(number.place).filter(|_| number.what == Quantity::Count)?)?;
        // Load is judged by the next calls. If these became fewer, later calls would be judged in their place.
        let is_later = |(index, entry): (usize, &Entry)| {
            matches!(*entry, Entry::Calls { from_ms, count, every_ms, .. }
                if index != number.place && from_ms + count.saturating_sub(1) * every_ms > start_ms)
        };
        let is_last = !schedule.entries.iter().enumerate().any(is_later);
        let mut schedule = schedule.clone();
        match &mut schedule.entries[number.place] {
            Entry::Calls { count, give_up_after_ms, .. } if is_last || give_up_after_ms.is_some() => {
                number.set(count, 2)?
            }
            _ => return None,
        }
        Some(schedule)
    }

    fn start_ms(&self, entry: &Entry) -> Option<u64> {
        match *entry {
            Entry::Calls { from_ms, .. } | Entry::Fails { from_ms, .. } => Some(from_ms),
            Entry::Slow { from_ms, .. } | Entry::RegistryDown { from_ms, .. } => Some(from_ms),
            Entry::News { at_ms, .. } => Some(at_ms),
            Entry::FailsAttempts { .. } => None,
        }
    }

    /// The effect that an entry had in a run, for the report of a failure.
    fn resolved(&self, entry: &Entry, trace: &Trace) -> Option<Resolved> {
        match *entry {
            Entry::Fails { instance, from_ms, to_ms, .. } | Entry::Slow { instance, from_ms, to_ms, .. } => {
                (!has_attempt(trace, instance, from_ms..to_ms)).then_some(Resolved::NeverFired)
            }
            Entry::News { at_ms, .. } | Entry::Calls { from_ms: at_ms, .. } => Some(story::step(entry, at_ms)),
            // It has no `start_ms`, and 0 ms means the same to shrinking.
            Entry::FailsAttempts { instance, first, last } => {
                describe_refusals(trace, instance, first, last).map(|text| story::step(&text, 0))
            }
            Entry::RegistryDown { .. } => None,
        }
    }
}

/// Whether an attempt was sent to the instance during that time.
fn has_attempt(trace: &Trace, instance: InstanceId, during_ms: Range<u64>) -> bool {
    let name = instance.to_string();
    let mut events = trace.events.iter().filter(|event| during_ms.contains(&(event.at_us / 1_000)));
    events.any(|event| matches!(event.kind, Kind::Send { to, .. } if trace.lanes[usize::from(to.0)] == name))
}

/// Names the attempts that an instance refuses by the call of the first. A schedule counts the attempts at each
/// instance, but a diagram has only the numbers of calls. `None` if the instance did not get that many attempts.
fn describe_refusals(trace: &Trace, instance: InstanceId, first: u64, last: u64) -> Option<String> {
    let name = instance.to_string();
    let calls = trace.events.iter().filter_map(|event| match &event.kind {
        Kind::Send { to, label, .. } if trace.lanes[usize::from(to.0)] == name => Some(label),
        _ => None,
    });
    let (_, call) = (1..).zip(calls).find(|(nth, _)| *nth == first)?;
    Some(match last.checked_sub(first)? {
        0 => format!("{instance} refuses {call}"),
        more => format!("{instance} refuses {} attempts in a row, beginning with {call}", more + 1),
    })
}

/// The time after which a run is aborted: the longest wait for the last call, and an arbitrary margin.
fn limit_ms(schedule: &Schedule<Setup, Entry>) -> u64 {
    let last = schedule.entries.iter().map(|entry| match entry {
        Entry::Calls { from_ms, count, every_ms, .. } => from_ms + count * every_ms,
        _ => 0,
    });
    last.max().unwrap_or(0) + CALL_TIMEOUT_MS + 1_000
}

/// Creates the balancer, makes each call in a task of its own, and waits for all of them.
async fn run_schedule(make: Make, seed: Seed, schedule: Schedule<Setup, Entry>, async_run: AsyncRun) -> History {
    let environment = Arc::new(Environment::new(async_run.clone(), &schedule));
    let random = seed.stream("random");
    let balancer = async_run.keep(make(environment.clone(), environment.clone(), schedule.setup.policy, random));
    let mut tasks = Vec::new();
    for (id, PlannedCall { at_ms, give_up_after_ms }) in (1..).zip(workload(&schedule)) {
        async_run.until_step_at_ms(at_ms).await;
        environment.note_outages();
        let caller = Caller { async_run: async_run.clone(), request: Request { id }, give_up_after_ms };
        tasks.push(tokio::spawn(caller.call(balancer.clone())));
    }
    let mut calls = Vec::new();
    for task in tasks {
        // `play` reports a task that panicked.
        calls.extend(task.await.ok());
    }
    environment.history(schedule.setup, calls)
}

struct PlannedCall {
    at_ms: u64,
    give_up_after_ms: Option<u64>,
}

/// The calls of a schedule, in order of time.
fn workload(schedule: &Schedule<Setup, Entry>) -> Vec<PlannedCall> {
    let mut calls = Vec::new();
    for entry in &schedule.entries {
        if let Entry::Calls { from_ms, count, every_ms, give_up_after_ms } = *entry {
            calls.extend((0..count).map(|nth| PlannedCall { at_ms: from_ms + nth * every_ms, give_up_after_ms }));
        }
    }
    calls.sort_by_key(|call| call.at_ms);
    calls
}

struct Caller {
    async_run: AsyncRun,
    request: Request,
    give_up_after_ms: Option<u64>,
}

impl Caller {
    async fn call(self, balancer: Arc<dyn LoadBalancer>) -> Call {
        let Caller { async_run, request, give_up_after_ms } = self;
        let began_ms = async_run.now_ms();
        let limit_ms = give_up_after_ms.unwrap_or(CALL_TIMEOUT_MS);
        let result = match limit_ms {
            0 => poll_once(balancer.call(request)).await,
            _ => timeout(Duration::from_millis(limit_ms), balancer.call(request)).await.ok(),
        };
        let outcome = match result {
            Some(result) => CallOutcome::Returned(result),
            None if give_up_after_ms.is_some() => CallOutcome::Dropped,
            None => CallOutcome::Never,
        };
        let note = match &outcome {
            CallOutcome::Returned(Ok(_)) => None,
            CallOutcome::Returned(Err(error)) => Some((Tone::Plain, format!("call {} fails: {error:?}", request.id))),
            CallOutcome::Dropped => Some((Tone::Fault, format!("the caller of call {} gives up", request.id))),
            CallOutcome::Never => Some((Tone::Bad, format!("call {} has no result", request.id))),
        };
        if let Some((tone, text)) = note {
            async_run.note(async_run.lane("balancer"), tone, text);
        }
        Call { id: request.id, began_ms, ended_ms: async_run.now_ms(), outcome }
    }
}

#[cfg(test)]
mod tests {
    use sim::Lane;

    use super::*;

    #[test]
    fn a_refused_attempt_is_named_by_its_call() {
        let mut trace = Trace::new(["balancer", "i1", "i2"]);
        for (call, lane) in [(1, 2), (2, 1), (3, 1)] {
            trace.send(0, Lane(0), Lane(lane), format!("call {call}"));
        }
        let words = |first, last| describe_refusals(&trace, InstanceId(1), first, last);
        assert_eq!(words(2, 2).as_deref(), Some("i1 refuses call 3"));
        assert_eq!(words(1, 2).as_deref(), Some("i1 refuses 2 attempts in a row, beginning with call 2"));
        assert_eq!(words(3, 3), None);
    }

    #[test]
    fn calls_at_one_moment_have_no_interval_in_a_story() {
        let calls = |count| Entry::Calls { from_ms: 5, count, every_ms: 0, give_up_after_ms: None };
        assert_eq!([1, 4].map(|count| format!("{:#}", calls(count))), ["a call at 5 ms", "4 calls together at 5 ms"]);
        assert_eq!(calls(1).to_string(), "1 calls from 5 ms on, one every 0 ms");
    }
}
