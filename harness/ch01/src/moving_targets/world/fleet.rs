//! Mocks of the service registry and of the network to the instances. They inject the faults of a schedule, record the
//! balancer's requests for the rules, and write the trace from which diagrams are drawn, with one lane per participant.

use std::collections::{BTreeMap, BTreeSet};
use std::future::pending;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use explore::Schedule;
use harness::async_run::{AsyncRun, sleep, sleep_unheard};
use sim::{EventId, Lane, Tone};

use super::history::{Attempt, AttemptEnd, Call, Delivery, History, RegistryCall, Update};
use super::schedule::{Entry, Setup, TRAVEL_MS, describe_update};
use crate::moving_targets::contract::*;

/// How long it takes to find out that nothing is listening.
const REFUSED_MS: u64 = 2;

/// Everything that a balancer can reach.
pub struct Environment {
    async_run: AsyncRun,
    registry: Lane,
    balancer: Lane,
    lanes: BTreeMap<InstanceId, Lane>,
    answers_after_ms: u64,
    entries: Vec<Entry>,
    /// The registry's updates with their times, in the order in which they can be read.
    updates: Vec<(u64, Event)>,
    /// The start and the end of each outage of the registry.
    outages: Vec<(u64, u64)>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// How many updates the balancer has read.
    read: usize,
    /// When the registry's next error arrives, if one is on its way.
    refusal_ms: Option<u64>,
    registry_calls: Vec<RegistryCall>,
    attempts: Vec<Attempt>,
    attempts_at: BTreeMap<InstanceId, u64>,
    /// The beginnings of the outages that the trace shows.
    shown_outages_ms: BTreeSet<u64>,
    /// The instances whose last answer was slow.
    slow: BTreeSet<InstanceId>,
}

impl Environment {
    /// The registry and the instances of a schedule.
    pub fn new(async_run: AsyncRun, schedule: &Schedule<Setup, Entry>) -> Self {
        let instance = |number| schedule.setup.instance(number);
        let first = |number| (0, Event { instance: instance(number), version: 1, status: Status::Up });
        let mut updates: Vec<(u64, Event)> = (1..=schedule.setup.instances).map(first).collect();
        updates.extend(schedule.entries.iter().filter_map(|entry| match entry {
            Entry::News { at_ms, event } => Some((*at_ms, *event)),
            _ => None,
        }));
        updates.sort_by_key(|(at_ms, _)| *at_ms);
        let lanes =
            updates.iter().map(|(_, event)| (event.instance, async_run.lane(&event.instance.to_string()))).collect();
        let outages = schedule.entries.iter().filter_map(|entry| match entry {
            Entry::RegistryDown { from_ms, to_ms } => Some((*from_ms, *to_ms)),
            _ => None,
        });
        let registry = async_run.lane("registry");
        let balancer = async_run.lane("balancer");
        let outages = outages.collect();
        let entries = schedule.entries.clone();
        let answers_after_ms = schedule.setup.answers_after_ms;
        Environment {
            async_run,
            registry,
            balancer,
            lanes,
            answers_after_ms,
            entries,
            updates,
            outages,
            state: Mutex::default(),
        }
    }

    /// Takes the records of the finished run and makes its history, given the calls as their callers saw them.
    pub fn history(&self, setup: Setup, mut calls: Vec<Call>) -> History {
        let mut state = self.state();
        calls.sort_by_key(|call| call.id);
        let updates = self.updates.iter().map(|(at_ms, event)| {
            let back_ms = self.outage(*at_ms).map_or(*at_ms, |(_, to_ms)| to_ms);
            Update::new(*event, back_ms, &self.outages, setup.policy.registry_retry_ms)
        });
        // An attempt that the balancer lets run after its caller has gone counts as given up, however it ends.
        for attempt in &mut state.attempts {
            let Some(call) = calls.iter().find(|call| call.id == attempt.call) else { continue };
            if call.is_dropped_by(attempt.ended_ms().saturating_sub(1)) {
                attempt.ended = Some((call.ended_ms.max(attempt.at_ms), AttemptEnd::GivenUp));
            }
        }
        History {
            updates: updates.collect(),
            outages: self.outages.clone(),
            calls,
            attempts: std::mem::take(&mut state.attempts),
            registry_calls: std::mem::take(&mut state.registry_calls),
            entries: self.entries.clone(),
            setup,
        }
    }

    /// Adds to the trace the outages that have begun, unless an error of the registry already shows them there.
    pub fn note_outages(&self) {
        let now_ms = self.async_run.now_ms();
        for &(from_ms, to_ms) in self.outages.iter().filter(|(from_ms, _)| *from_ms <= now_ms) {
            if self.state().shown_outages_ms.insert(from_ms) {
                let text = if now_ms < to_ms { "is down".to_owned() } else { format!("was down until {to_ms} ms") };
                self.async_run.note(self.registry, Tone::Fault, text);
            }
        }
    }

    /// Shows that an instance is slow, at the first attempt that takes longer than usual.
    fn note_latency(&self, instance: InstanceId, latency_ms: u64) {
        if latency_ms == self.answers_after_ms {
            self.state().slow.remove(&instance);
        } else if self.state().slow.insert(instance) {
            self.async_run.note(self.lane(instance), Tone::Fault, format!("takes {latency_ms} ms"));
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The start and the end of the registry's outage at that time, if it is down.
    fn outage(&self, at_ms: u64) -> Option<(u64, u64)> {
        self.outages.iter().copied().find(|(from_ms, to_ms)| (*from_ms..*to_ms).contains(&at_ms))
    }

    /// Takes the next update. If none is ready, returns the time of the next update or outage, if there is one.
    fn poll(&self) -> Result<Event, Option<u64>> {
        let now_ms = self.async_run.now_ms();
        let mut state = self.state();
        let next = self.updates.get(state.read);
        if let Some((_, event)) = next.filter(|(at_ms, _)| *at_ms <= now_ms) {
            state.read += 1;
            return Ok(*event);
        }
        let outage = self.outages.iter().map(|(from_ms, _)| *from_ms).filter(|from_ms| *from_ms > now_ms).min();
        Err(outage.into_iter().chain(next.map(|(at_ms, _)| *at_ms)).min())
    }

    fn lane(&self, instance: InstanceId) -> Lane {
        self.lanes.get(&instance).copied().unwrap_or_else(|| self.async_run.lane(&instance.to_string()))
    }

    /// Whether the instance was never announced, or its latest change is its departure.
    fn is_gone(&self, instance: InstanceId) -> bool {
        let now_ms = self.async_run.now_ms();
        let known = self.updates.iter().filter(|(at_ms, event)| event.instance == instance && *at_ms <= now_ms);
        known.max_by_key(|(_, event)| event.version).is_none_or(|(_, event)| event.status == Status::Departed)
    }

    /// The error of the instance's `nth` attempt, which begins now, if it fails.
    fn failure(&self, instance: InstanceId, nth: u64) -> Option<NetworkError> {
        let now_ms = self.async_run.now_ms();
        if self.is_gone(instance) {
            return Some(NetworkError::Refused);
        }
        self.entries.iter().find_map(|entry| match entry {
            Entry::Fails { instance: whose, from_ms, to_ms, how } => {
                (*whose == instance && (*from_ms..*to_ms).contains(&now_ms)).then_some(*how)
            }
            Entry::FailsAttempts { instance: whose, first, last } => {
                (*whose == instance && (*first..=*last).contains(&nth)).then_some(NetworkError::Refused)
            }
            _ => None,
        })
    }

    fn latency_ms(&self, instance: InstanceId) -> u64 {
        let now_ms = self.async_run.now_ms();
        let slow = self.entries.iter().find_map(|entry| match entry {
            Entry::Slow { instance: whose, from_ms, to_ms, answers_after_ms } => {
                (*whose == instance && (*from_ms..*to_ms).contains(&now_ms)).then_some(*answers_after_ms)
            }
            _ => None,
        });
        slow.unwrap_or(self.answers_after_ms)
    }

    /// Records an attempt. Returns its index in the records, and its number at that instance.
    fn record(&self, instance: InstanceId, call: u64) -> (usize, u64) {
        let at_ms = self.async_run.now_ms();
        let mut state = self.state();
        let nth = state.attempts_at.entry(instance).or_default();
        *nth += 1;
        let nth = *nth;
        state.attempts.push(Attempt { call, instance, at_ms, event: None, ended: None, end_event: None });
        (state.attempts.len() - 1, nth)
    }

    fn arrived(&self, index: usize, event: EventId) {
        if let Some(attempt) = self.state().attempts.get_mut(index) {
            attempt.event = Some(event);
        }
    }

    fn end(&self, index: usize, end: AttemptEnd, event: Option<EventId>) {
        let at_ms = self.async_run.now_ms();
        if let Some(attempt) = self.state().attempts.get_mut(index) {
            attempt.ended = Some((at_ms, end));
            attempt.end_event = event;
        }
    }

    /// Records a request to the registry. Returns its index in the records.
    fn record_registry_call(&self) -> usize {
        let at_ms = self.async_run.now_ms();
        let mut state = self.state();
        state.registry_calls.push(RegistryCall { at_ms, failed_ms: None, delivery: None });
        state.registry_calls.len() - 1
    }

    /// Waits for the registry's error, in the outage that began at `from_ms`. A dropped call loses nothing, so the next
    /// one in that outage goes on waiting for the same error.
    async fn refusal(&self, from_ms: u64) {
        // An error that was due earlier than this is left over from an earlier outage.
        let begun = self.state().refusal_ms.filter(|due_ms| *due_ms >= from_ms + REFUSED_MS);
        let due_ms = begun.unwrap_or(self.async_run.now_ms() + REFUSED_MS);
        self.state().refusal_ms = Some(due_ms);
        self.async_run.until_ms(due_ms).await;
        self.state().refusal_ms = None;
    }

    fn registry_call_failed(&self, call: usize) {
        let now_ms = self.async_run.now_ms();
        if let Some(call) = self.state().registry_calls.get_mut(call) {
            call.failed_ms = Some(now_ms);
        }
    }

    /// Waits until an attempt fails with this error. Returns the event that shows the error.
    async fn fail(&self, how: NetworkError, call: u64) -> EventId {
        sleep(Duration::from_millis(takes_ms(how) - TRAVEL_MS)).await;
        self.async_run.note(self.balancer, Tone::Fault, format!("call {call}: {how:?}"))
    }
}

/// How long an attempt takes if it fails with this error.
fn takes_ms(how: NetworkError) -> u64 {
    match how {
        NetworkError::Refused => REFUSED_MS,
        NetworkError::TimedOut => SEND_TIMEOUT_MS,
    }
}

#[async_trait]
impl Registry for Environment {
    async fn next_event(&self) -> Result<Event, RegistryError> {
        self.async_run.enter_read().await;
        let call = self.record_registry_call();
        loop {
            if let Some((from_ms, _)) = self.outage(self.async_run.now_ms()) {
                self.refusal(from_ms).await;
                // Record the error only now: a caller that has dropped the request by now never sees it.
                self.registry_call_failed(call);
                self.state().shown_outages_ms.insert(from_ms);
                self.async_run.note(self.balancer, Tone::Fault, "the registry is down");
                return Err(RegistryError);
            }
            match self.poll() {
                Ok(event) => {
                    let message = self.async_run.send(self.registry, self.balancer, describe_update(&event));
                    let arrival = self.async_run.receive(self.balancer, message);
                    if let Some(call) = self.state().registry_calls.get_mut(call) {
                        call.delivery = Some(Delivery { event, at_ms: self.async_run.now_ms(), arrival });
                    }
                    return Ok(event);
                }
                Err(Some(at_ms)) => self.async_run.until_ms(at_ms).await,
                Err(None) => pending().await,
            }
        }
    }
}

#[async_trait]
impl Network for Environment {
    async fn send(&self, instance: InstanceId, request: Request) -> Result<Reply, NetworkError> {
        let async_run = &self.async_run;
        async_run.enter().await;
        let call = request.id;
        let (index, nth) = self.record(instance, call);
        let lane = self.lane(instance);
        let message = async_run.send(self.balancer, lane, format!("call {call}"));
        let mut guard = DropGuard { environment: self, index, over: false };
        let failure = self.failure(instance, nth);
        let latency_ms = self.latency_ms(instance);
        let ends_after_ms = failure.map_or(latency_ms, takes_ms);
        sleep_unheard(Duration::from_millis(TRAVEL_MS), Duration::from_millis(ends_after_ms)).await;
        let (result, event) = match failure {
            Some(how) => {
                let why = if how == NetworkError::Refused { "refused" } else { "no answer" };
                self.arrived(index, async_run.lost(self.balancer, message, why));
                (Err(how), self.fail(how, call).await)
            }
            None => {
                self.arrived(index, async_run.receive(lane, message));
                self.note_latency(instance, latency_ms);
                sleep(Duration::from_millis(latency_ms - TRAVEL_MS)).await;
                let reply = async_run.send(lane, self.balancer, format!("reply {call}"));
                (Ok(Reply { answers: call, served_by: instance }), async_run.receive(self.balancer, reply))
            }
        };
        guard.over = true;
        self.end(index, result.map_or_else(AttemptEnd::Failed, |_| AttemptEnd::Answered), Some(event));
        result
    }
}

/// Notices when the balancer gives up on an attempt.
struct DropGuard<'a> {
    environment: &'a Environment,
    index: usize,
    over: bool,
}

impl Drop for DropGuard<'_> {
    fn drop(&mut self) {
        if !self.over {
            self.environment.end(self.index, AttemptEnd::GivenUp, None);
        }
    }
}
