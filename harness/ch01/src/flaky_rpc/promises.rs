//! What is promised, and how each promise is judged from what was seen.

use std::collections::BTreeMap;

use explore::{Breach, Evidence, Verdict};
use harness::exercise::{Judge, Promise};

use render::explain::plural;
use sim::Lane;

use super::contract::{CallError, IdempotencyKey, Policy, TransportError};
use super::plan::{Applied, AttemptEnd, AttemptSeen, CallOutcome, CallSeen, Seen, evidence::*};
use super::schedules::*;
use super::world::Bank;

/// tokio rounds every wait up to whole milliseconds.
const GRAIN_MS: u64 = 1;

/// How soon after an outage new calls must succeed.
const RECOVERY_MS: u64 = 5_000;

const RETRIED: &str = "a call is retried after an attempt has failed";
const WAITED: &str = "many calls all wait before their third retry";
const CAME_BACK: &str = "most of the clients that failed together retry";
const BUDGET_USED: &str = "the retry budget is used up";
const RETRIED_LATER: &str = "a client retries when it was told to";
const AFTER_OUTAGE: &str = "a call begins after an outage";
const DEADLINE_MET: &str = "a call is ended by its deadline";
const TOLD: &str = "a failed call has an error to report";

/// Every promise of the contract.
pub fn all() -> Vec<Promise<Bank>> {
    let promise = |name, schedules, draw, judge: Judge<Seen>, needs| Promise { name, schedules, needs, draw, judge };
    vec![
        promise("a_lost_request_is_retried", 30, losses, every_call_succeeds, &[REQUEST_LOST]),
        promise("every_attempt_has_its_own_time_out", 60, silences, attempts_time_out, &[REQUEST_LOST]),
        promise("the_deadline_holds_to_the_millisecond", 60, hopeless, deadline_holds, &[DEADLINE_MET]),
        promise("a_call_tries_until_its_deadline", 30, persistence, tries_on, &[DEADLINE_MET]),
        promise("final_errors_are_not_retried", 60, refusals, final_errors, &[REJECTED, RETRIED]),
        promise("waits_grow_exponentially_up_to_a_cap", 7, long_refusal, waits_grow, &[UNREACHABLE, WAITED]),
        promise("clients_that_fail_together_come_back_apart", 30, herd, come_back_apart, &[REQUEST_LOST, CAME_BACK]),
        promise("a_charge_is_applied_exactly_once", 30, lost_replies, exactly_once, &[REPLY_LOST, RETRIED]),
        promise("two_calls_never_share_a_key", 30, look_alikes, keys_differ, &[ANSWERED]),
        promise("a_late_reply_answers_no_other_call", 30, late_replies, own_receipt, &[STRAY]),
        promise("an_outage_costs_a_bounded_number_of_retries", 16, pressure, within_budget, &[BUDGET_USED]),
        promise("calls_succeed_again_after_an_outage", 4, outage, recovers, &[AFTER_OUTAGE, RETRIED]),
        promise("retry_after_is_honoured", 60, overload, comes_back_later, &[RETRIED_LATER]),
        promise("a_dropped_call_stops_its_work", 30, departures, stops, &[DROPPED, RETRIED]),
        promise("the_last_error_is_reported", 60, errors, last_error, &[TOLD]),
    ]
}

/// The attempts of a call, in order. Wherever this is used, the calls of a client charge different amounts.
fn attempts_of<'a>(seen: &'a Seen, call: &CallSeen) -> Vec<&'a AttemptSeen> {
    let mine = |attempt: &&AttemptSeen| attempt.client == call.client && attempt.attempt.charge == call.charge;
    seen.attempts.iter().filter(mine).collect()
}

/// Whether an error reached the call exactly at its deadline. The call may or may not have seen that error.
fn is_tie(seen: &Seen, call: &CallSeen) -> bool {
    let end = attempts_of(seen, call).last().and_then(|last| last.ended.as_ref());
    matches!(end, Some((at_ms, AttemptEnd::Failed(_))) if *at_ms == call.began_ms + seen.setup.policy.deadline_ms)
}

/// Counts retries as evidence. A client that never retries would keep most promises about retries trivially.
fn count_retries(seen: &Seen, counts: &mut Evidence) {
    counts.count_many(RETRIED, seen.calls.iter().any(|call| attempts_of(seen, call).len() > 1).into());
}

fn name(call: &CallSeen) -> String {
    format!("the call that charges {} cents", call.charge.cents)
}

/// The lane of a client. Clients are counted from 1, and the bank comes after the last one.
fn lane(client: u32) -> Lane {
    Lane(u16::try_from(client - 1).expect("a run has few clients"))
}

/// The longest backoff before retry `k`, counted from 1.
fn ceiling_ms(policy: &Policy, k: usize) -> u64 {
    let doubled = policy.backoff_base_ms.saturating_mul(1 << (k - 1).min(30));
    doubled.min(policy.backoff_cap_ms)
}

fn every_call_succeeds(seen: &Seen, _: &mut Evidence) -> Verdict {
    for call in &seen.calls {
        if !matches!(call.outcome, CallOutcome::Returned(Ok(_))) {
            let attempts = plural(attempts_of(seen, call).len() as u64, "attempt");
            let deadline_ms = call.began_ms + seen.setup.policy.deadline_ms;
            return Err(Breach::new(
                format!("{} failed although the bank can be reached again", name(call)),
                "another attempt, and its receipt",
                format!("{} at {} ms, after {attempts}; its deadline: {deadline_ms} ms", call.outcome, call.ended_ms),
            )
            .at(call.ended));
        }
    }
    Ok(())
}

fn attempts_time_out(seen: &Seen, _: &mut Evidence) -> Verdict {
    let timeout_ms = seen.setup.policy.attempt_timeout_ms;
    for call in &seen.calls {
        let deadline_ms = call.began_ms + seen.setup.policy.deadline_ms;
        let mut free_ms = 0;
        for attempt in attempts_of(seen, call) {
            let nth = attempt.nth;
            if attempt.at_ms < free_ms {
                let words = format!("attempt {nth} overlaps the previous one");
                return Err(Breach::new(
                    format!("attempt {nth} began at {} ms, before the previous attempt had ended", attempt.at_ms),
                    "one attempt of a call at a time",
                    format!("the previous attempt ended at {free_ms} ms"),
                )
                .noted(attempt.at_ms, lane(call.client), words));
            }
            let lasted_ms = attempt.ended.as_ref().map(|(at_ms, _)| at_ms - attempt.at_ms);
            free_ms = attempt.ended.as_ref().map_or(u64::MAX, |(at_ms, _)| *at_ms);
            let given_up = matches!(attempt.ended, Some((_, AttemptEnd::GivenUp)));
            // Another call may have received this call's receipt and passed it on.
            let has_receipt = matches!(call.outcome, CallOutcome::Returned(Ok(_))) && call.ended_ms == free_ms;
            let early = given_up && !has_receipt && free_ms < (attempt.at_ms + timeout_ms).min(deadline_ms);
            let late = lasted_ms.is_none_or(|lasted_ms| lasted_ms > timeout_ms + GRAIN_MS);
            if early || late {
                let lasted = lasted_ms.map_or("to the end of the run".to_owned(), |ms| format!("{ms} ms"));
                let (at_ms, words) = if early {
                    (free_ms, format!("attempt {nth} is given up too early"))
                } else {
                    (attempt.at_ms + timeout_ms + GRAIN_MS, format!("attempt {nth} has outlasted its timeout"))
                };
                return Err(Breach::new(
                    format!("attempt {nth}, which got no answer, was in progress for {lasted}"),
                    format!("it is given up after {timeout_ms} ms"),
                    format!("it began at {} ms and lasted {lasted}", attempt.at_ms),
                )
                .noted(at_ms, lane(call.client), words));
            }
        }
    }
    Ok(())
}

fn deadline_holds(seen: &Seen, counts: &mut Evidence) -> Verdict {
    let deadline_ms = seen.setup.policy.deadline_ms;
    for call in &seen.calls {
        if matches!(call.outcome, CallOutcome::Returned(Err(CallError::DeadlineExceeded { .. }))) {
            counts.count(DEADLINE_MET);
        }
        let took_ms = call.ended_ms - call.began_ms;
        if took_ms > deadline_ms {
            let actual = match call.outcome {
                CallOutcome::Never => format!("nothing after {took_ms} ms"),
                _ => format!("a result after {took_ms} ms"),
            };
            let breach = Breach::new(
                format!("{} was not over at its deadline", name(call)),
                format!("a result after at most {deadline_ms} ms"),
                actual,
            );
            return Err(breach.at(call.overdue.unwrap_or(call.ended)));
        }
    }
    Ok(())
}

/// When retries were sent, in order.
fn retries_ms(seen: &Seen) -> Vec<u64> {
    let retries = seen.calls.iter().flat_map(|call| attempts_of(seen, call).into_iter().skip(1));
    let mut retries_ms: Vec<u64> = retries.map(|attempt| attempt.at_ms).collect();
    retries_ms.sort_unstable();
    retries_ms
}

/// Whether every correct client has a retry left in its budget at that time.
fn may_retry(policy: &Policy, retries_ms: &[u64], at_ms: u64) -> bool {
    let earned_in_ms = u64::from(policy.retry_burst) * 1_000 / u64::from(policy.retries_per_s.max(1)) + GRAIN_MS;
    let recent = retries_ms.iter().filter(|sent_ms| (**sent_ms..=*sent_ms + earned_in_ms).contains(&at_ms));
    recent.count() < policy.retry_burst as usize
}

fn tries_on(seen: &Seen, counts: &mut Evidence) -> Verdict {
    let policy = &seen.setup.policy;
    // A call that has an answer may stop.
    let unanswered =
        |call: &&CallSeen| !matches!(call.outcome, CallOutcome::Returned(Ok(_) | Err(CallError::Rejected { .. })));
    let retries_ms = retries_ms(seen);
    for call in seen.calls.iter().filter(unanswered) {
        counts.count(DEADLINE_MET);
        let attempts = attempts_of(seen, call);
        let took_ms = call.ended_ms - call.began_ms;
        // Waiting for the next retry is pointless once that would begin after the deadline.
        let wait_ms = attempts.last().map_or(0, |last| last.told_ms() + ceiling_ms(policy, attempts.len()) + GRAIN_MS);
        let patience_ms = policy.deadline_ms.saturating_sub(wait_ms);
        let gave_up = attempts.is_empty() || (took_ms < patience_ms && may_retry(policy, &retries_ms, call.ended_ms));
        let ended_ms = attempts.last().and_then(|last| last.ended.as_ref()).map_or(0, |(at_ms, _)| *at_ms);
        let idle_ms = call.ended_ms.saturating_sub(ended_ms);
        let due_ms = ended_ms + wait_ms;
        // While one call waits for the budget, other calls may take each newly earned retry first.
        let idled =
            call.ended_ms > due_ms && [due_ms, call.ended_ms].iter().all(|ms| may_retry(policy, &retries_ms, *ms));
        if gave_up || idled {
            return Err(Breach::new(
                format!("{} stopped trying after {}", name(call), plural(attempts.len() as u64, "attempt")),
                format!("attempts until a retry would begin after the deadline of {} ms", policy.deadline_ms),
                format!("{} after {took_ms} ms; the last attempt ended {idle_ms} ms earlier", call.outcome),
            )
            .at(call.overdue.unwrap_or(call.ended)));
        }
    }
    Ok(())
}

fn final_errors(seen: &Seen, counts: &mut Evidence) -> Verdict {
    count_retries(seen, counts);
    for call in seen.calls.iter().filter(|call| !is_tie(seen, call)) {
        let attempts = attempts_of(seen, call);
        let refusal = attempts.iter().enumerate().find_map(|(index, attempt)| match attempt.error() {
            Some(TransportError::Rejected { reason }) => Some((index, reason)),
            _ => None,
        });
        let Some((refused, reason)) = refusal else {
            if matches!(call.outcome, CallOutcome::Returned(Err(CallError::Rejected { .. }))) {
                let what = format!("{} reports a refusal, but the bank did not refuse it", name(call));
                return Err(Breach::new(what, "a refusal only from the bank", call.outcome.to_string()).at(call.ended));
            }
            continue;
        };
        let expected = CallOutcome::Returned(Err(CallError::Rejected { reason: reason.clone() }));
        let more = attempts.len() - refused - 1;
        if more > 0 || call.outcome != expected {
            let made = plural(more as u64, "attempt");
            let breach = Breach::new(
                format!("the bank refused {} permanently, and the client made {made} after that", name(call)),
                format!("no more attempts, and {expected}"),
                format!("{more} more attempts, and {}", call.outcome),
            );
            return Err(match attempts.get(refused + 1) {
                Some(next) => {
                    breach.noted(next.at_ms, lane(call.client), format!("attempt {} follows a refusal", next.nth))
                }
                None => breach.at(call.ended),
            });
        }
    }
    Ok(())
}

/// How long a call waited before retry 1, 2, …, not counting the time that the server asked for.
fn waits_ms(seen: &Seen, call: &CallSeen) -> Vec<u64> {
    let attempts = attempts_of(seen, call);
    let wait = |pair: &[&AttemptSeen]| {
        let (ended_ms, _) = pair[0].ended.as_ref()?;
        Some(pair[1].at_ms.saturating_sub(ended_ms + pair[0].told_ms()))
    };
    attempts.windows(2).filter_map(wait).collect()
}

/// How many waits before the same retry number are needed to judge their average.
const MIN_SAMPLE: usize = 24;

fn waits_grow(seen: &Seen, counts: &mut Evidence) -> Verdict {
    let policy @ Policy { backoff_base_ms, backoff_cap_ms, .. } = &seen.setup.policy;
    let mut by_retry: BTreeMap<usize, Vec<u64>> = BTreeMap::new();
    for call in &seen.calls {
        for (place, wait_ms) in waits_ms(seen, call).into_iter().enumerate() {
            let longest_ms = ceiling_ms(policy, place + 1);
            if wait_ms > longest_ms + GRAIN_MS {
                let retried_ms = attempts_of(seen, call)[place + 1].at_ms;
                let words = format!("retry {} comes after a wait of {wait_ms} ms", place + 1);
                return Err(Breach::new(
                    format!("{} waited {wait_ms} ms before retry {}", name(call), place + 1),
                    format!("at most min({backoff_cap_ms}, {backoff_base_ms} * 2^{place}) = {longest_ms} ms"),
                    format!("{wait_ms} ms"),
                )
                .noted(retried_ms, lane(call.client), words));
            }
            by_retry.entry(place + 1).or_default().push(wait_ms);
        }
    }
    // A call that happens to get short waits makes more retries. So count only the retries that every call has made.
    let is_fair = |waits: &Vec<u64>| waits.len() >= MIN_SAMPLE && waits.len() == seen.calls.len();
    for (retry, waits) in by_retry.into_iter().filter(|(_, waits)| is_fair(waits)) {
        counts.count_many(WAITED, (retry == 3).into());
        let longest_ms = ceiling_ms(policy, retry);
        let calls = waits.len() as f64;
        let mean_ms = waits.iter().sum::<u64>() as f64 / calls;
        // Any distribution of waits is allowed, and a small sample may randomly be short. So allow six standard errors.
        let squares_ms2: f64 = waits.iter().map(|wait_ms| (*wait_ms as f64 - mean_ms).powi(2)).sum();
        let error_ms = squares_ms2.sqrt() / calls;
        if mean_ms + 6.0 * error_ms < (longest_ms / 4) as f64 {
            let retried_ms = seen.calls.iter().filter_map(|call| Some(attempts_of(seen, call).get(retry)?.at_ms));
            let last_ms = retried_ms.max().unwrap_or(0);
            return Err(Breach::new(
                format!("waits before retry {retry} were {mean_ms:.1} ms on average: they do not grow as they should"),
                format!("at least a quarter of {longest_ms} ms on average"),
                format!("{mean_ms:.1} ms, over {} calls", waits.len()),
            )
            .noted(last_ms, Lane::WORLD, format!("the mean wait before retry {retry} was {mean_ms:.1} ms")));
        }
    }
    Ok(())
}

fn come_back_apart(seen: &Seen, counts: &mut Evidence) -> Verdict {
    let window_ms = seen.setup.policy.backoff_base_ms / 20;
    let mut second_ms: Vec<u64> =
        seen.calls.iter().filter_map(|call| Some(attempts_of(seen, call).get(1)?.at_ms)).collect();
    second_ms.sort_unstable();
    let failed = seen.attempts.iter().filter(|attempt| attempt.at_ms == 0).count();
    counts.count_many(CAME_BACK, (second_ms.len() * 2 > failed).into());
    let together = |from: &u64| second_ms.iter().filter(|at| (*from..from + window_ms).contains(at)).count();
    let (most, from_ms) = second_ms.iter().map(|from| (together(from), *from)).max().unwrap_or_default();
    if failed >= 2 && most * 2 > failed {
        let last_ms = second_ms.iter().copied().rfind(|at_ms| *at_ms < from_ms + window_ms).unwrap_or(from_ms);
        return Err(Breach::new(
            format!("of {failed} clients that failed at the same moment, {most} retried within {window_ms} ms"),
            format!("no more than half of them within the same {window_ms} ms"),
            format!("{most} second attempts between {from_ms} ms and {} ms", from_ms + window_ms),
        )
        .noted(last_ms, Lane::WORLD, format!("{most} clients have retried within {window_ms} ms")));
    }
    Ok(())
}

fn exactly_once(seen: &Seen, counts: &mut Evidence) -> Verdict {
    count_retries(seen, counts);
    for call in &seen.calls {
        let applied: Vec<&Applied> = seen.applied.iter().filter(|applied| applied.charge == call.charge).collect();
        let times = applied.len();
        let succeeded = matches!(call.outcome, CallOutcome::Returned(Ok(_)));
        if times > 1 || (succeeded && times != 1) {
            let keys: Vec<&str> =
                attempts_of(seen, call).iter().map(|attempt| attempt.attempt.key.0.as_str()).collect();
            let breach = Breach::new(
                format!("the account was charged {times} times by {}", name(call)),
                "once: every attempt of a call carries the key of that call",
                format!("{times} times; the keys of its attempts were {keys:?}"),
            );
            let bank = lane(seen.setup.clients + 1);
            return Err(match applied.get(1) {
                Some(again) => breach.noted(again.at_ms, bank, format!("charges {} cents again", call.charge.cents)),
                None => breach.at(call.ended),
            });
        }
    }
    Ok(())
}

fn keys_differ(seen: &Seen, _: &mut Evidence) -> Verdict {
    let mut owners: BTreeMap<&IdempotencyKey, u32> = BTreeMap::new();
    for attempt in &seen.attempts {
        let owner = *owners.entry(&attempt.attempt.key).or_insert(attempt.client);
        if owner != attempt.client {
            return Err(Breach::new(
                format!("client {} at {} ms used a key of client {owner}", attempt.client, attempt.at_ms),
                "a new key for every call, even for calls with the same charge",
                format!("both calls carry the key {:?}, so the bank treats them as one call", attempt.attempt.key.0),
            )
            .noted(attempt.at_ms, lane(attempt.client), format!("uses a key of client {owner}")));
        }
    }
    // These calls have the same charge and may overlap, so only the key shows which call an attempt belongs to.
    for client in 1..=seen.setup.clients {
        let calls = seen.calls.iter().filter(|call| call.client == client).count();
        let keys: Vec<&str> =
            owners.iter().filter(|(_, owner)| **owner == client).map(|(key, _)| key.0.as_str()).collect();
        if keys.len() < calls {
            let last_ms =
                seen.calls.iter().filter(|call| call.client == client).map(|call| call.ended_ms).max().unwrap_or(0);
            let used = plural(keys.len() as u64, "key");
            return Err(Breach::new(
                format!("client {client} made {calls} calls for the same amount, and they shared a key"),
                "a new key for every call, even for calls with the same charge",
                format!("{calls} calls with {used}, so the bank treats some of them as one call"),
            )
            .noted(last_ms, lane(client), format!("{calls} calls have used {used}")));
        }
    }
    Ok(())
}

fn own_receipt(seen: &Seen, _: &mut Evidence) -> Verdict {
    for call in &seen.calls {
        let CallOutcome::Returned(Ok(receipt)) = call.outcome else { continue };
        let applied = seen.applied.iter().find(|applied| applied.receipt == receipt);
        // Calls may charge the same amount. Then tell them apart by when their keys were first sent.
        let sent_ms =
            |key: &IdempotencyKey| seen.attempts.iter().find(|sent| sent.attempt.key == *key).map(|sent| sent.at_ms);
        let older = |key: &IdempotencyKey| sent_ms(key).is_some_and(|sent_ms| sent_ms < call.began_ms);
        if applied.is_none_or(|Applied { key, charge, .. }| *charge != call.charge || older(key)) {
            let whose = applied.map_or("of no charge at all".to_owned(), |Applied { key, charge, .. }| {
                let when = if older(key) { "that began before it and" } else { "that" };
                format!("of a call {when} charges {} cents", charge.cents)
            });
            return Err(Breach::new(
                format!("{} returned the receipt {whose}", name(call)),
                "its own receipt: a reply that answers another key is not for this call",
                format!("receipt {}, {whose}", receipt.number),
            )
            .at(call.ended));
        }
    }
    Ok(())
}

fn within_budget(seen: &Seen, counts: &mut Evidence) -> Verdict {
    let policy = &seen.setup.policy;
    let retries_ms = retries_ms(seen);
    if retries_ms.len() >= policy.retry_burst as usize {
        counts.count(BUDGET_USED);
    }
    for (from, from_ms) in retries_ms.iter().enumerate() {
        for (to, to_ms) in retries_ms.iter().enumerate().skip(from) {
            let made = (to - from + 1) as u64;
            let span_ms = to_ms - from_ms;
            let earned = u64::from(policy.retries_per_s) * (span_ms + GRAIN_MS) / 1000;
            let allowed = u64::from(policy.retry_burst) + earned;
            if made > allowed {
                let client =
                    seen.attempts.iter().rfind(|attempt| attempt.at_ms == *to_ms).map_or(1, |last| last.client);
                let words = format!("{made} retries since {from_ms} ms, {allowed} allowed");
                return Err(Breach::new(
                    format!("{made} retries within {span_ms} ms, from {from_ms} ms on"),
                    format!("{} at once, and {} more per second", policy.retry_burst, policy.retries_per_s),
                    format!("{made} retries where {allowed} are allowed; {} in total", retries_ms.len()),
                )
                .noted(*to_ms, lane(client), words));
            }
        }
    }
    Ok(())
}

fn recovers(seen: &Seen, counts: &mut Evidence) -> Verdict {
    count_retries(seen, counts);
    let Some(over_ms) = seen.outages.iter().map(|(_, to_ms)| *to_ms).max() else { return Ok(()) };
    for call in seen.calls.iter().filter(|call| call.began_ms >= over_ms + RECOVERY_MS) {
        counts.count(AFTER_OUTAGE);
        if !matches!(call.outcome, CallOutcome::Returned(Ok(_))) {
            return Err(Breach::new(
                format!("{} began {} ms after the outage and failed", name(call), call.began_ms - over_ms),
                format!("success, once {RECOVERY_MS} ms have passed since the end of the outage"),
                format!("{} after {}", call.outcome, plural(attempts_of(seen, call).len() as u64, "attempt")),
            )
            .at(call.ended));
        }
    }
    Ok(())
}

fn comes_back_later(seen: &Seen, counts: &mut Evidence) -> Verdict {
    let policy = &seen.setup.policy;
    for call in &seen.calls {
        let attempts = attempts_of(seen, call);
        if attempts.is_empty() {
            return Err(Breach::new(
                format!("{} ended without an attempt", name(call)),
                "an attempt: an answer to another call applies only to that call",
                call.outcome.to_string(),
            )
            .at(call.ended));
        }
        for (place, attempt) in attempts.iter().enumerate() {
            let (ended_ms, told_ms) = match &attempt.ended {
                Some((at_ms, AttemptEnd::Failed(TransportError::Overloaded { retry_after_ms }))) => {
                    (*at_ms, Some(*retry_after_ms))
                }
                Some((at_ms, AttemptEnd::Failed(TransportError::Unreachable) | AttemptEnd::GivenUp)) => (*at_ms, None),
                // The reply belongs to another call, so this attempt has failed.
                Some((at_ms, AttemptEnd::Answered(reply))) if reply.answers != attempt.attempt.key => (*at_ms, None),
                _ => continue,
            };
            let earliest_ms = ended_ms.saturating_add(told_ms.unwrap_or(0));
            let latest_ms = earliest_ms.saturating_add(ceiling_ms(policy, place + 1) + GRAIN_MS);
            let next = attempts.get(place + 1).map(|next| next.at_ms);
            match next {
                Some(at_ms) if (earliest_ms..=latest_ms).contains(&at_ms) => {
                    counts.count_many(RETRIED_LATER, u64::from(told_ms.is_some()));
                }
                None if latest_ms >= call.began_ms + policy.deadline_ms => {}
                // Another call may have received this call's receipt and passed it on.
                None if matches!(call.outcome, CallOutcome::Returned(Ok(_))) => {}
                _ => {
                    let when = next.map_or("never".to_owned(), |at_ms| format!("at {at_ms} ms"));
                    let happened = told_ms.map_or_else(
                        || format!("{} was not told to wait when an attempt ended at {ended_ms} ms", name(call)),
                        |told_ms| format!("told at {ended_ms} ms to retry after {told_ms} ms"),
                    );
                    let (at_ms, words) = match next.filter(|at_ms| *at_ms < earliest_ms) {
                        Some(at_ms) => (at_ms, format!("retries {} ms too early", earliest_ms - at_ms)),
                        None => (latest_ms, format!("has not retried after attempt {}", attempt.nth)),
                    };
                    return Err(Breach::new(
                        format!("{happened}; its retry came {when}"),
                        format!("the next attempt between {earliest_ms} ms and {latest_ms} ms"),
                        when,
                    )
                    .noted(at_ms, lane(call.client), words));
                }
            }
        }
    }
    Ok(())
}

fn stops(seen: &Seen, counts: &mut Evidence) -> Verdict {
    count_retries(seen, counts);
    for call in seen.calls.iter().filter(|call| call.outcome == CallOutcome::Dropped) {
        let attempts = attempts_of(seen, call);
        let after = attempts.iter().filter(|attempt| attempt.at_ms > call.ended_ms).count();
        let open =
            attempts.iter().any(|attempt| attempt.ended.as_ref().is_none_or(|(at_ms, _)| *at_ms > call.ended_ms));
        if after > 0 || open {
            let (at_ms, words) = match attempts.iter().find(|attempt| attempt.at_ms > call.ended_ms) {
                Some(next) => (next.at_ms, format!("attempt {} has no caller", next.nth)),
                None => (call.ended_ms, "its attempt is not given up".to_owned()),
            };
            return Err(Breach::new(
                format!("the caller of {} went away at {} ms, and its work went on", name(call), call.ended_ms),
                "nothing is sent or waited for any more",
                format!("{after} more attempts{}", if open { ", and one still in progress" } else { "" }),
            )
            .noted(at_ms, lane(call.client), words)
            .because(call.ended));
        }
    }
    Ok(())
}

fn last_error(seen: &Seen, counts: &mut Evidence) -> Verdict {
    let has_budget = retries_ms(seen).len() < seen.setup.policy.retry_burst as usize;
    for call in seen.calls.iter().filter(|call| !is_tie(seen, call)) {
        let failed = attempts_of(seen, call).iter().rev().find_map(|attempt| attempt.error()).cloned();
        let last = match &call.outcome {
            _ if matches!(failed, Some(TransportError::Rejected { .. })) => continue,
            CallOutcome::Returned(Err(CallError::Unavailable { .. })) if has_budget => {
                let what = format!("{} reports a used-up budget, but the budget had retries left", name(call));
                let breach = Breach::new(what, "another retry, or DeadlineExceeded", call.outcome.to_string());
                return Err(breach.at(call.ended));
            }
            CallOutcome::Returned(Err(CallError::DeadlineExceeded { last } | CallError::Unavailable { last })) => last,
            CallOutcome::Returned(Ok(_)) => continue,
            outcome => {
                return Err(Breach::new(
                    format!("{} ended for a reason other than its deadline or a used-up budget", name(call)),
                    format!("a call error that carries {failed:?}"),
                    outcome.to_string(),
                )
                .at(call.ended));
            }
        };
        if failed.is_some() {
            counts.count(TOLD);
        }
        if *last != failed {
            return Err(Breach::new(
                format!("the error of {} does not say what went wrong last", name(call)),
                format!("{failed:?}"),
                format!("{last:?}"),
            )
            .at(call.ended));
        }
    }
    Ok(())
}
