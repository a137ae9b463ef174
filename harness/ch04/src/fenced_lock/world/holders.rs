//! Reads from the history of a run who had the lock when, and which writes were requested and accepted (*taken*).
//!
//! A client says until when it considers itself the holder, by its own clock. The faults of the run tell how wrong that
//! clock is, so its claim can be converted to real time.
//!
//! In a history, `Request` is a request from a client's application, `Output` is an answer, and `Shows` is a node's
//! state after a handler.

use std::ops::RangeInclusive;

use harness::NodeId;
use harness::processes::{Fact, TimedFact};
use sim::{EventId, Fault, When};

use super::super::contract::{Answer, Request, Token};
use super::nodes::{HARMLESS_DELAY_MS, History, Locks, View, of_client, service};

/// The state of the lock as a client's application knows it, from its requests and the answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    Idle,
    Waiting,
    Holding(Token),
}

impl Phase {
    /// The phase of a client's application after these facts.
    pub fn of(client: NodeId, facts: &[TimedFact<Locks>]) -> Phase {
        facts.iter().rev().find_map(|observed| Phase::begun(client, observed)).unwrap_or(Phase::Idle)
    }

    /// The phase that a client's application enters with this fact, if any.
    pub fn begun(client: NodeId, observed: &TimedFact<Locks>) -> Option<Phase> {
        match observed.fact {
            _ if observed.node != client => None,
            Fact::Request(of_client!(Request::Acquire)) => Some(Phase::Waiting),
            Fact::Output(of_client!(Answer::Acquired(token))) => Some(Phase::Holding(token)),
            Fact::Output(of_client!(Answer::Lost)) | Fact::Request(of_client!(Request::Release)) | Fact::Crashed => {
                Some(Phase::Idle)
            }
            _ => None,
        }
    }
}

/// The unanswered write of a client after these facts. A client is asked for one write at a time.
pub fn pending_write(client: NodeId, facts: &[TimedFact<Locks>]) -> Option<u64> {
    let of_client = facts.iter().rev().filter(|observed| observed.node == client);
    let last = of_client.map(|observed| &observed.fact).find_map(|fact| match fact {
        Fact::Request(of_client!(Request::Write(value))) => Some(Some(*value)),
        Fact::Output(of_client!(Answer::Written(_) | Answer::Failed(_))) | Fact::Crashed => Some(None),
        _ => None,
    });
    last.flatten()
}

/// An unbroken period in which a client considers itself the holder, in microseconds.
#[derive(Clone, Copy)]
pub struct Hold {
    pub client: NodeId,
    pub from_us: u64,
    /// The first moment at which the client is no longer the holder.
    pub until_us: u64,
    /// The event that made the client the holder.
    pub event: EventId,
}

/// All holds of a run, in the order in which they begin.
pub fn holds(history: &History) -> Vec<Hold> {
    let mut holds: Vec<Hold> = Vec::new();
    let mut booted_us = vec![None; history.run.nodes];
    for observed in &history.facts {
        let client = observed.node;
        let at_us = observed.at_us;
        let booted_us = &mut booted_us[client.index()];
        let until_us = match observed.fact {
            Fact::Shows(View::Client { holds_until_ms }) => {
                // A client's clock counts from its boot, which is when it first shows its state.
                let booted_us = *booted_us.get_or_insert(at_us);
                holds_until_ms.map_or(0, |until_ms| booted_us.saturating_add(real_time_us(history, client, until_ms)))
            }
            Fact::Crashed => {
                *booted_us = None;
                0
            }
            _ => continue,
        };
        // The new claim extends or ends the client's current hold, or begins a new one.
        match holds.iter_mut().rfind(|hold| hold.client == client && hold.until_us >= at_us) {
            Some(hold) => hold.until_us = until_us.max(at_us),
            None if until_us > at_us => holds.push(Hold { client, from_us: at_us, until_us, event: observed.event }),
            None => {}
        }
    }
    holds
}

/// Until when a client considers itself the holder, if it does at this time.
pub fn held_until_us(holds: &[Hold], client: NodeId, at_us: u64) -> Option<u64> {
    let is_match = |hold: &&Hold| hold.client == client && (hold.from_us..hold.until_us).contains(&at_us);
    holds.iter().find(is_match).map(|hold| hold.until_us)
}

/// The last fact up to this time at which a client showed another end of its lease than before.
pub fn last_lease(history: &History, client: NodeId, at_us: u64) -> Option<&TimedFact<Locks>> {
    let own = history.facts.iter().filter(|observed| observed.node == client && observed.at_us <= at_us);
    let mut before = None;
    let changes = own.filter(|observed| match observed.fact {
        Fact::Shows(View::Client { holds_until_ms: now }) => {
            std::mem::replace(&mut before, now) != now && now.is_some()
        }
        _ => false,
    });
    changes.reduce(|_, later| later)
}

/// How much real time passes while a node's clock advances by `own_ms`.
pub fn real_time_us(history: &History, node: NodeId, own_ms: u64) -> u64 {
    let drift = history.faults.iter().rev().find_map(|fault| match fault {
        Fault::Drift { node: wrong, ppm } if *wrong == node => Some(i128::from(*ppm)),
        _ => None,
    });
    // The clock runs at (1,000,000 + ppm) / 1,000,000 of the real rate. A further 1,000 converts to microseconds.
    let true_us = i128::from(own_ms) * 1_000_000_000 / (1_000_000 + drift.unwrap_or(0));
    u64::try_from(true_us).unwrap_or(u64::MAX)
}

/// When a node handles something that is due at this time: at once, or when it resumes if it is paused.
pub fn handled_at_us(history: &History, node: NodeId, at_us: u64) -> u64 {
    at_us.max(history.resumes_at_ms(node, at_us / 1_000).saturating_mul(1_000))
}

/// The first time from `at_ms` on after which nothing fails for `for_ms`. A node can't know that a fault will come
/// later, so a deadline holds between two faults as it does after the last one.
pub fn fault_free_from_ms(history: &History, at_ms: u64, for_ms: u64) -> u64 {
    let spans = history.faults.iter().map(|fault| match fault {
        Fault::OneWay { span, .. } => (span.from_ms, span.until_ms),
        Fault::Crash { when: When::At(at_ms), back_after_ms: Some(away_ms), .. } => (*at_ms, at_ms + away_ms),
        Fault::Jump { at_ms, .. } => (*at_ms, *at_ms),
        // Any other fault counts as lasting until `heal_ms`, when all faults end.
        _ => (0, u64::MAX),
    });
    let mut spans: Vec<_> = spans.collect();
    spans.sort_unstable();
    let after = |free_ms: u64, (from_ms, until_ms)| {
        if from_ms <= free_ms.saturating_add(for_ms) { free_ms.max(until_ms) } else { free_ms }
    };
    spans.into_iter().fold(at_ms, after).min(history.run.heal_ms.max(at_ms))
}

/// Whether a link between a client and the service was too slow for renewals, within a lease before this time.
pub fn renewals_were_delayed(history: &History, client: NodeId, at_ms: u64) -> bool {
    history.faults.iter().any(|fault| {
        let Fault::SlowLink { from, to, by_ms, span } = *fault else { return false };
        [(client, service()), (service(), client)].contains(&(from, to))
            && by_ms > HARMLESS_DELAY_MS
            && (span.from_ms..=span.until_ms + history.run.extra.lease_ms).contains(&at_ms)
    })
}

/// Whether the service was down within a client's last lease before this time. It may have forgotten its holder then.
pub fn service_was_down(history: &History, client: NodeId, at_us: u64) -> bool {
    let from_us = at_us.saturating_sub(real_time_us(history, client, history.run.extra.lease_ms) + ROUNDING_US);
    let before = history.facts.iter().rfind(|observed| observed.node == service() && observed.at_us < from_us);
    before.is_some_and(|observed| matches!(observed.fact, Fact::Crashed))
        || crashes_during(history, service(), from_us..=at_us)
}

/// The time at which a client handled a *late release*: one that came when its lease was already over. `None` unless
/// such a release ended its latest acquisition within the first `fact_count` facts.
pub fn late_release_us(history: &History, client: NodeId, fact_count: usize) -> Option<u64> {
    let index = history.facts[..fact_count].iter().rposition(|observed| Phase::begun(client, observed).is_some())?;
    let Fact::Request(of_client!(Request::Release)) = history.facts[index].fact else { return None };
    if Phase::of(client, &history.facts[..index]) == Phase::Idle {
        // This release had nothing to release, so an earlier one counts.
        return late_release_us(history, client, index);
    }
    let at_us = handled_at_us(history, client, history.facts[index].at_us);
    let Some(View::Client { holds_until_ms: Some(until_ms) }) = history.view(client, index) else { return Some(at_us) };
    let own_facts = history.facts[..index].iter().rev().filter(|observed| observed.node == client);
    let booted_us = own_facts.take_while(|observed| !matches!(observed.fact, Fact::Crashed)).last()?.at_us;
    (booted_us.saturating_add(real_time_us(history, client, *until_ms)) <= at_us + ROUNDING_US).then_some(at_us)
}

/// By how much rounding may shift the end of a lease, in microseconds.
pub const ROUNDING_US: u64 = 10;

/// Whether a node crashes in this period, in microseconds.
pub fn crashes_during(history: &History, node: NodeId, during_us: RangeInclusive<u64>) -> bool {
    let later =
        history.since(during_us.start() / 1_000).iter().take_while(|observed| observed.at_us <= *during_us.end());
    later
        .filter(|observed| during_us.contains(&observed.at_us))
        .any(|observed| observed.node == node && matches!(observed.fact, Fact::Crashed))
}

/// A period in which an application waits for the lock, or has it as far as it knows.
pub struct Period<'a> {
    pub client: NodeId,
    pub phase: Phase,
    pub began: &'a TimedFact<Locks>,
    /// The fact that ended the period. `None` if it lasted to the end of the run.
    pub ended: Option<&'a TimedFact<Locks>>,
    pub until_us: u64,
}

/// All periods of a run, in the order in which they begin.
pub fn periods(history: &History) -> impl Iterator<Item = Period<'_>> {
    history.facts.iter().enumerate().filter_map(|(index, began)| {
        let client = began.node;
        let phase = Phase::begun(client, began).filter(|phase| *phase != Phase::Idle)?;
        let ended = history.facts[index + 1..].iter().find(|observed| Phase::begun(client, observed).is_some());
        let until_us = ended.map_or(history.run.end_ms * 1_000, |observed| observed.at_us);
        Some(Period { client, phase, began, ended, until_us })
    })
}

/// A write that a client was asked for.
#[derive(Clone, Copy)]
pub struct ClientWrite {
    pub client: NodeId,
    pub value: u64,
    /// The token of the acquisition under which the write was requested. Zero if the client was idle.
    pub token: Token,
    pub at_us: u64,
    /// Until when the client considered itself the holder, if it did when it got the request.
    pub held_until_us: Option<u64>,
    /// When the write was answered; the end of the run if it was not.
    pub answered_us: u64,
    /// The answer. There is none if the client has crashed.
    pub answer: Option<Answer>,
    /// The event of the request.
    pub event: EventId,
}

/// All writes that clients were asked for.
pub fn writes(history: &History) -> Vec<ClientWrite> {
    let holds = holds(history);
    let asked = history.requests().filter_map(|(index, observed, request)| {
        let client = observed.node;
        let at_us = observed.at_us;
        let of_client!(Request::Write(value)) = *request else { return None };
        let token =
            if let Phase::Holding(token) = Phase::of(client, &history.facts[..index]) { token } else { Token(0) };
        let is_its_answer = |answer: &Answer| [Answer::Written(value), Answer::Failed(value)].contains(answer);
        let end = history.end_of(index, |output| matches!(output, of_client!(answer) if is_its_answer(answer)));
        let answer = end.and_then(|end| match end.fact {
            Fact::Output(of_client!(answer)) => Some(answer),
            _ => None,
        });
        // A crash in the handler of the request ends the hold, but the write may be sent by then. So in that case the
        // hold is looked up one microsecond earlier.
        let handled_us =
            handled_at_us(history, client, at_us) - u64::from(crashes_during(history, client, at_us..=at_us));
        let held_until_us = held_until_us(&holds, client, handled_us);
        let answered_us = end.map_or(history.run.end_ms * 1_000, |end| end.at_us);
        Some(ClientWrite { client, value, token, at_us, held_until_us, answered_us, answer, event: observed.event })
    });
    asked.collect()
}

/// The values that the storage has taken from clients, one after another, and when that was seen.
pub fn taken_writes(history: &History) -> Vec<(&TimedFact<Locks>, ClientWrite)> {
    let writes = writes(history);
    let mut before = None;
    let taken = history.facts.iter().filter_map(|observed| match observed.fact {
        Fact::Shows(View::Storage { value }) if before != value => {
            before = value;
            Some((observed, *writes.iter().find(|write| Some(write.value) == value && write.at_us <= observed.at_us)?))
        }
        _ => None,
    });
    taken.collect()
}
