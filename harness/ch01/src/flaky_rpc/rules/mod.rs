//! The rules of `flaky_rpc`, and their shared helpers. A rule reads the history of a run, and returns a violation if
//! the client broke the contract.

pub mod answers;
pub mod calls;
pub mod retries;
pub mod titles;

use explore::{Evidence, Verdict, Violation};
use render::explain::plural;
use sim::Lane;

use super::contract::*;
use super::world::history::{evidence::*, *};
use super::world::schedule::Fate;
use crate::story::{self, because_if_earlier};

/// tokio rounds every wait up to whole milliseconds.
const TOLERANCE_MS: u64 = 1;

/// The attempts of a call, in order. Wherever this is used, the calls of a client charge different amounts.
fn attempts_of<'a>(history: &'a History, call: &CallRecord) -> Vec<&'a AttemptRecord> {
    let mine = |attempt: &&AttemptRecord| attempt.client == call.client && attempt.attempt.charge == call.charge;
    history.attempts.iter().filter(mine).collect()
}

/// Whether the call's caller went away, or the call got its receipt. Another call may have passed that receipt on.
fn succeeded_or_was_dropped(call: &CallRecord) -> bool {
    matches!(call.outcome, CallOutcome::Returned(Ok(_)) | CallOutcome::Dropped)
}

/// Counts retries as evidence. A client that never retries would keep most promises about retries trivially.
fn count_retries(history: &History, evidence: &mut Evidence) {
    evidence.count_many(RETRIED, history.calls.iter().any(|call| attempts_of(history, call).len() > 1).into());
}

/// How a report names the call.
fn describe_call(call: &CallRecord) -> String {
    format!("the call to charge {} cents", call.charge.cents)
}

/// Adds an attempt and its end to the events that explain a violation, as far as they happened before it.
fn caused_by_attempt(attempt: &AttemptRecord, violation: Violation) -> Violation {
    let end = attempt.ended.as_ref().map(|(at_ms, _)| *at_ms).zip(attempt.event);
    let events = attempt.reached.into_iter().chain(end);
    events.fold(violation, |violation, (at_ms, event)| because_if_earlier(violation, at_ms, event))
}

/// The violation of an attempt that began before the previous attempt of its call had ended.
fn overlap(previous: &AttemptRecord, attempt: &AttemptRecord) -> Violation {
    let nth = attempt.nth;
    let ended = previous.ended.as_ref().map_or("never ended".to_owned(), |(at_ms, _)| format!("ended at {at_ms} ms"));
    let violation = Violation::of(
        titles::ONE_AT_A_TIME,
        format!("attempt {nth} began at {} ms, before the previous attempt had ended", attempt.at_ms),
        "a call has only one attempt in progress at a time",
        format!("the previous attempt {ended}"),
    );
    let words = format!("attempt {nth} overlaps the previous one");
    caused_by_attempt(previous, violation.with_remark_at_ms(attempt.at_ms, lane(attempt.client), words))
}

/// The last attempt that had met an outage by that time.
fn last_in_an_outage(history: &History, by_ms: u64) -> Option<&AttemptRecord> {
    let is_down = |at_ms: u64| history.outages.iter().any(|(from_ms, to_ms)| (*from_ms..*to_ms).contains(&at_ms));
    history.attempts.iter().rfind(|it| is_down(it.at_ms) && it.reached.is_some_and(|(at_ms, _)| at_ms <= by_ms))
}

/// How and when an attempt ended, in words.
fn describe_end(attempt: &AttemptRecord) -> String {
    let nth = attempt.nth;
    match &attempt.ended {
        None => format!("attempt {nth} never ended"),
        Some((at_ms, AttemptEnd::GivenUp)) => format!("attempt {nth} was given up at {at_ms} ms"),
        Some((at_ms, AttemptEnd::Failed(error))) => format!("attempt {nth} got {} at {at_ms} ms", story::debug(error)),
        Some((at_ms, _)) if attempt.needs_retry() => format!("attempt {nth} got another call's reply at {at_ms} ms"),
        Some((at_ms, _)) => format!("attempt {nth} got its receipt at {at_ms} ms"),
    }
}

/// The lane of a client. Clients are counted from 1, and the bank comes after the last one.
fn lane(client: u32) -> Lane {
    Lane(u16::try_from(client - 1).expect("a run has few clients"))
}

/// The longest backoff before retry `k`, counted from 1.
fn max_backoff_ms(policy: &Policy, k: usize) -> u64 {
    // 2^30 ms is above every cap, so limiting the shift only prevents an overflow.
    let doubled = policy.backoff_base_ms.saturating_mul(1 << (k - 1).min(30));
    doubled.min(policy.backoff_cap_ms)
}

/// When retries were sent, in order.
fn retries_ms(history: &History) -> Vec<u64> {
    let retries = history.calls.iter().flat_map(|call| attempts_of(history, call).into_iter().skip(1));
    let mut retries_ms: Vec<u64> = retries.map(|attempt| attempt.at_ms).collect();
    retries_ms.sort_unstable();
    retries_ms
}

/// How long a circuit breaker may stay open after the last retry, by the fine print "A stricter budget". That is twice
/// the time that earns a burst: a breaker may open up to one such time after the last retry, when it first refuses one,
/// and then stay open for another. It is at least a second, because a breaker may count whole seconds.
fn max_breaker_open_ms(policy: &Policy) -> u64 {
    let earned_in_ms = (u64::from(policy.retry_burst) * 1_000).div_ceil(u64::from(policy.retries_per_s.max(1)));
    (2 * earned_in_ms).max(1_000) + TOLERANCE_MS
}

/// Whether every correct client has a retry left in its budget at that time. Even the strictest budget must allow the
/// first burst, and a retry after a pause of [`max_breaker_open_ms`].
fn may_retry(policy: &Policy, retries_ms: &[u64], at_ms: u64) -> bool {
    let sent_ms = &retries_ms[..retries_ms.partition_point(|sent_ms| *sent_ms <= at_ms)];
    sent_ms.len() < policy.retry_burst as usize
        || sent_ms.last().is_some_and(|last_ms| at_ms - last_ms > max_breaker_open_ms(policy))
}

/// Describes the state of the retry budget at a time at which a client [`may_retry`]. It follows the words "the budget
/// allowed a retry".
fn describe_budget(policy: &Policy, retries_ms: &[u64], at_ms: u64) -> String {
    let Policy { retry_burst, retries_per_s, .. } = *policy;
    match &retries_ms[..retries_ms.partition_point(|sent_ms| *sent_ms <= at_ms)] {
        sent_ms @ [.., last_ms] if sent_ms.len() >= retry_burst as usize => {
            format!("none sent for {} ms, and it earns {retries_per_s} a second", at_ms - last_ms)
        }
        sent_ms => format!("{} used, out of a burst of {retry_burst}", sent_ms.len()),
    }
}

/// Whether every correct client has a retry left in its budget during the whole of that time.
fn may_retry_throughout(policy: &Policy, retries_ms: &[u64], from_ms: u64, to_ms: u64) -> bool {
    // Only a retry lowers the budget, so it is enough to look at the start and at each retry.
    let spent_ms = retries_ms.iter().filter(|at_ms| (from_ms..=to_ms).contains(at_ms));
    spent_ms.chain([&from_ms]).all(|at_ms| may_retry(policy, retries_ms, *at_ms))
}

/// When the last of a call's attempts ended, and the longest wait from then to the next attempt.
fn last_end_and_max_wait_ms(policy: &Policy, attempts: &[&AttemptRecord]) -> (u64, u64) {
    let Some(last) = attempts.last() else { return (0, 0) };
    let ended_ms = last.ended.as_ref().map_or(last.at_ms, |(at_ms, _)| *at_ms);
    (ended_ms, last.retry_after_ms().saturating_add(max_backoff_ms(policy, attempts.len()) + TOLERANCE_MS))
}
