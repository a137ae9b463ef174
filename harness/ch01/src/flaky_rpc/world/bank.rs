//! The link and the bank behind it, with their faults.
//!
//! Each client has one connection, which it uses for all its calls. As on any connection that is kept open, giving up
//! on a reply does not stop it from coming: the next attempt that waits gets it.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use explore::Schedule;
use harness::async_run::{AsyncRun, sleep, sleep_unheard};
use rand::RngExt;
use sim::{EventId, Lane, MessageId, Seed, Tone};
use tokio::sync::oneshot;

use super::super::contract::*;
use super::history::{Applied, AttemptEnd, AttemptRecord, evidence};
use super::schedule::{Entry, Fate, Setup};
use crate::story;

/// One-way delays, in milliseconds.
const LATENCY_MS: std::ops::RangeInclusive<u64> = 2..=9;

/// The longest time from a request to its reply, unless the reply is late.
pub const MAX_ROUND_TRIP_MS: u64 = 2 * *LATENCY_MS.end();

/// The bank, and the wires to it.
pub struct Server {
    async_run: AsyncRun,
    lane: Lane,
    schedule: Schedule<Setup, Entry>,
    seed: Seed,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    attempts: Vec<AttemptRecord>,
    applied: Vec<Applied>,
    connections: BTreeMap<u32, Connection>,
    /// By client and amount, the deadline of the latest such call.
    deadlines_ms: BTreeMap<(u32, u32), u64>,
}

/// The state of one client's connection.
#[derive(Default)]
struct Connection {
    sent: u32,
    /// The attempts that wait for a reply, by their number.
    waiting: BTreeMap<u32, oneshot::Sender<Response>>,
    /// Replies that came while no attempt was waiting.
    unclaimed_replies: Vec<(MessageId, Reply)>,
}

/// The result of an attempt, with the message that carries it. An unreachable bank sends no message.
struct Response {
    message: Option<MessageId>,
    result: Result<Reply, TransportError>,
}

impl Server {
    /// A bank without any charges.
    pub fn new(async_run: AsyncRun, schedule: Schedule<Setup, Entry>, seed: Seed) -> Self {
        let lane = async_run.lane("bank");
        Server { async_run, lane, schedule, seed, state: Mutex::default() }
    }

    /// Every attempt, and every charge that was applied.
    pub fn attempts_and_charges(&self) -> (Vec<AttemptRecord>, Vec<Applied>) {
        let mut state = self.state();
        (std::mem::take(&mut state.attempts), std::mem::take(&mut state.applied))
    }

    /// Records that a client begins a call, so that a story can point out attempts at its deadline.
    pub fn begin_call(&self, client: u32, charge: Charge) {
        let deadline_ms = self.async_run.now_ms() + self.schedule.setup.policy.deadline_ms;
        self.state().deadlines_ms.insert((client, charge.cents), deadline_ms);
    }

    fn is_at_deadline(&self, client: u32, charge: Charge) -> bool {
        let now_ms = self.async_run.now_ms();
        self.state().deadlines_ms.get(&(client, charge.cents)) == Some(&now_ms)
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The fault that this attempt meets, if any. The first matching entry of the schedule decides.
    fn fate(&self, client: u32, nth: u32, charge: Charge) -> Option<Fate> {
        let now_ms = self.async_run.now_ms();
        let before =
            |record: &AttemptRecord| (record.client, record.attempt.charge) == (client, charge) && record.nth < nth;
        let is_first = || !self.state().attempts.iter().any(before);
        self.schedule.entries.iter().find_map(|entry| match entry {
            Entry::Fate { client: target, attempt, fate } if (*target, *attempt) == (client, nth) => Some(fate.clone()),
            Entry::First { client: target, fate } if *target == client && is_first() => Some(fate.clone()),
            Entry::Outage { from_ms, to_ms, fate } if (*from_ms..*to_ms).contains(&now_ms) => Some(fate.clone()),
            _ => None,
        })
    }

    /// Applies a charge, once for every key.
    fn apply(&self, attempt: &Attempt, event: EventId) -> Receipt {
        let mut state = self.state();
        if let Some(applied) = state.applied.iter().find(|applied| applied.key == attempt.key) {
            return applied.receipt;
        }
        let receipt = Receipt { number: u32::try_from(state.applied.len()).expect("few charges") + 1 };
        state.applied.push(Applied {
            key: attempt.key.clone(),
            charge: attempt.charge,
            receipt,
            at_ms: self.async_run.now_ms(),
            event,
        });
        receipt
    }

    /// Carries an attempt over the wire, and carries its answer back.
    async fn round_trip(self: Arc<Self>, flight: AttemptInFlight, attempt: Attempt) {
        let AttemptInFlight { client, nth, index, lane, message } = flight;
        // Each attempt has random numbers of its own, so its delays don't depend on what other clients send.
        let mut latency = self.seed.part("latency", u64::from(client) << 32 | u64::from(nth)).stream("ms");
        let mut one_way = || Duration::from_millis(latency.random_range(LATENCY_MS));
        let request_delay = one_way();
        let reply_delay = one_way();
        let fate = self.fate(client, nth, attempt.charge);
        let async_run = &self.async_run;
        if fate == Some(Fate::RequestLost) {
            self.record_arrival(index, async_run.lost(lane, message, "lost"), fate);
            async_run.count(evidence::REQUEST_LOST);
            return;
        }
        // The client can't observe anything of this attempt before the whole round trip is over.
        sleep_unheard(request_delay, request_delay + reply_delay).await;
        let error = match fate {
            Some(Fate::Unreachable) => {
                let loss = async_run.lost(lane, message, "nobody listens");
                self.record_arrival(index, loss, fate);
                self.record_end_event(index, loss);
                async_run.count(evidence::UNREACHABLE);
                sleep(reply_delay).await;
                return self.deliver(client, nth, Response { message: None, result: Err(TransportError::Unreachable) });
            }
            Some(Fate::Overloaded { retry_after_ms }) => {
                async_run.count(evidence::OVERLOADED);
                let label = format!("busy, back in {} ms", story::number(retry_after_ms));
                Some((TransportError::Overloaded { retry_after_ms }, label))
            }
            Some(Fate::Rejected) => {
                async_run.count(evidence::REJECTED);
                let reason = format!("{} cents are not allowed", attempt.charge.cents);
                Some((TransportError::Rejected { reason: reason.clone() }, reason))
            }
            _ => None,
        };
        let arrival = async_run.receive(self.lane, message);
        self.record_arrival(index, arrival, fate.clone());
        self.note_fault(nth, fate.as_ref());
        if let Some((error, label)) = error {
            let message = async_run.send(self.lane, lane, label);
            sleep(reply_delay).await;
            return self.deliver(client, nth, Response { message: Some(message), result: Err(error) });
        }
        let receipt = self.apply(&attempt, arrival);
        let message = async_run.send(self.lane, lane, format!("receipt {}", receipt.number));
        match fate {
            Some(Fate::ReplyLost) => {
                async_run.lost(self.lane, message, "lost");
                async_run.count(evidence::REPLY_LOST);
                return;
            }
            Some(Fate::ReplyLate { by_ms }) => sleep(reply_delay + Duration::from_millis(by_ms)).await,
            _ => sleep(reply_delay).await,
        }
        let reply = Reply { answers: attempt.key, receipt };
        self.deliver(client, nth, Response { message: Some(message), result: Ok(reply) });
    }

    /// Hands an answer to its attempt. If that was given up, a receipt goes to the next attempt that waits, and an
    /// error is dropped: it carries no key, so a client could not tell that it is late.
    fn deliver(&self, client: u32, nth: u32, response: Response) {
        let mut state = self.state();
        let connection = state.connections.entry(client).or_default();
        if let Some(waiting) = connection.waiting.remove(&nth) {
            // A waiting attempt removes itself before it goes away.
            let _ = waiting.send(response);
            return;
        }
        let (Some(message), Ok(reply)) = (response.message, response.result) else { return };
        match connection.waiting.pop_first() {
            Some((_, waiting)) => {
                let _ = waiting.send(Response { message: Some(message), result: Ok(reply) });
            }
            None => connection.unclaimed_replies.push((message, reply)),
        }
    }

    /// Shows a fault that loses no message.
    fn note_fault(&self, nth: u32, fate: Option<&Fate>) {
        let text = match fate {
            Some(Fate::ReplyLate { by_ms }) => format!("its reply will be {by_ms} ms late"),
            Some(Fate::Overloaded { .. }) => "is busy".to_owned(),
            Some(Fate::Rejected) => format!("refuses attempt {nth}"),
            Some(Fate::RequestLost | Fate::ReplyLost | Fate::Unreachable) | None => return,
        };
        self.async_run.note(self.lane, Tone::Fault, text);
    }

    /// Records the event at which a request reaches the bank or is lost, and the fault that it meets.
    fn record_arrival(&self, index: usize, event: EventId, fate: Option<Fate>) {
        let at_ms = self.async_run.now_ms();
        if let Some(record) = self.state().attempts.get_mut(index) {
            record.reached = Some((at_ms, event));
            record.fate = fate;
        }
    }

    /// Records the first event that shows how an attempt ends.
    fn record_end_event(&self, index: usize, event: EventId) {
        if let Some(record) = self.state().attempts.get_mut(index) {
            record.event.get_or_insert(event);
        }
    }

    fn end(&self, index: usize, end: AttemptEnd) {
        let at_ms = self.async_run.now_ms();
        if let Some(record) = self.state().attempts.get_mut(index) {
            record.ended = Some((at_ms, end));
        }
    }
}

/// An attempt on its way. `nth` counts the attempts of its client, and `index` is its position among all attempts.
#[derive(Clone, Copy)]
struct AttemptInFlight {
    client: u32,
    nth: u32,
    index: usize,
    lane: Lane,
    message: MessageId,
}

/// A client's end of its connection.
pub struct Link {
    bank: Arc<Server>,
    client: u32,
    lane: Lane,
}

impl Link {
    /// The connection of that client.
    pub fn new(bank: &Arc<Server>, client: u32, lane: Lane) -> Self {
        Link { bank: bank.clone(), client, lane }
    }

    /// Counts and records the attempt. Returns its number and its index in the list of attempts.
    fn record(&self, attempt: &Attempt) -> (u32, usize) {
        let at_ms = self.bank.async_run.now_ms();
        let mut state = self.bank.state();
        let connection = state.connections.entry(self.client).or_default();
        connection.sent += 1;
        let nth = connection.sent;
        state.attempts.push(AttemptRecord {
            client: self.client,
            nth,
            attempt: attempt.clone(),
            at_ms,
            ended: None,
            event: None,
            reached: None,
            fate: None,
        });
        (nth, state.attempts.len() - 1)
    }

    fn take_unclaimed_reply(&self) -> Option<(MessageId, Reply)> {
        let mut state = self.bank.state();
        let unclaimed_replies = &mut state.connections.entry(self.client).or_default().unclaimed_replies;
        (!unclaimed_replies.is_empty()).then(|| unclaimed_replies.remove(0))
    }
}

#[async_trait]
impl Transport for Link {
    async fn send(&self, attempt: Attempt) -> Result<Reply, TransportError> {
        let bank = &self.bank;
        let async_run = &bank.async_run;
        async_run.enter().await;
        let (nth, index) = self.record(&attempt);
        let key = label_of_key(&attempt.key);
        // A client that takes this instant for time that is left may retry without end. Such a run is stopped before
        // any rule sees it, so only the label can name the cause.
        let when = if bank.is_at_deadline(self.client, attempt.charge) { ", sent exactly at the deadline" } else { "" };
        let label = format!("attempt {nth}{when}: {} cents, key {key}", attempt.charge.cents);
        let flight = AttemptInFlight {
            client: self.client,
            nth,
            index,
            lane: self.lane,
            message: async_run.send(self.lane, bank.lane, label),
        };
        let (sender, receiver) = oneshot::channel();
        bank.state().connections.entry(self.client).or_default().waiting.insert(nth, sender);
        let mut guard = AttemptGuard { link: self, nth, index, has_ended: false };
        let sent_key = attempt.key.clone();
        tokio::spawn(bank.clone().round_trip(flight, attempt));
        let response = match self.take_unclaimed_reply() {
            Some((message, reply)) => {
                // The reply is already on the connection, so it takes only the smallest step of tokio's clock.
                sleep(Duration::from_millis(1)).await;
                Response { message: Some(message), result: Ok(reply) }
            }
            None => receiver.await.expect("the wire keeps the sender until it has an answer"),
        };
        guard.has_ended = true;
        if let Some(message) = response.message {
            bank.record_end_event(index, async_run.receive(self.lane, message));
        }
        match &response.result {
            Ok(reply) if reply.answers != sent_key => async_run.count(evidence::LATE_REPLY),
            Ok(_) => async_run.count(evidence::ANSWERED),
            Err(_) => {}
        }
        let end = response.result.clone().map_or_else(AttemptEnd::Failed, AttemptEnd::Answered);
        bank.end(index, end);
        bank.state().connections.entry(self.client).or_default().waiting.remove(&nth);
        response.result
    }
}

/// A key as the label of an attempt shows it. A key that is cut short ends in `…`, except for 128 bits in hex, whose
/// first digits name it as those of a git commit do.
fn label_of_key(IdempotencyKey(key): &IdempotencyKey) -> String {
    const SHOWN_CHARS: usize = 8;
    const HEX_DIGITS: usize = 32;
    let shown: String = key.chars().take(SHOWN_CHARS).collect();
    let is_hex = key.len() == HEX_DIGITS && key.bytes().all(|byte| byte.is_ascii_hexdigit());
    if is_hex || shown.len() == key.len() { shown } else { shown + "…" }
}

/// Notices when an attempt is given up.
struct AttemptGuard<'a> {
    link: &'a Link,
    nth: u32,
    index: usize,
    has_ended: bool,
}

impl Drop for AttemptGuard<'_> {
    fn drop(&mut self) {
        if self.has_ended {
            return;
        }
        let bank = &self.link.bank;
        bank.record_end_event(
            self.index,
            bank.async_run.note(self.link.lane, Tone::Plain, format!("gives up attempt {}", self.nth)),
        );
        bank.end(self.index, AttemptEnd::GivenUp);
        bank.state().connections.entry(self.link.client).or_default().waiting.remove(&self.nth);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_label_shows_that_a_key_was_cut_short() {
        let keys = ["7", "12345678", "Charge { cents: 500 }", "7e7a1b1e00000000000000004e3a3b9b"];
        let labels = keys.map(|key| label_of_key(&IdempotencyKey(key.to_owned())));
        assert_eq!(labels, ["7", "12345678", "Charge {…", "7e7a1b1e"]);
    }
}
