//! Rules about the results of calls: idempotency keys, receipts and errors.
//!
//! A *call* is one RPC that charges an account, and an *attempt* is one of its requests to the bank. A rule counts
//! `evidence` to show that a run has really tested it.

use std::collections::{BTreeMap, BTreeSet};

use super::*;

/// How many clients are needed to judge how random their keys are. A position shows at most one value for each key, so
/// a few keys would look too alike. Only the scenario `many_clients` has this many.
const MIN_CLIENTS: usize = 100;

/// The fewest random bits that the keys must show. A sample does not show all of the [`KEY_BITS`], so the bound has to
/// be well below those, and well above a key of 32 bits.
const MIN_KEY_BITS: f64 = 48.0;

/// Whether an error reached the call exactly at its deadline. The call may or may not have seen that error.
fn got_error_at_deadline(history: &History, call: &CallRecord) -> bool {
    let end = attempts_of(history, call).last().and_then(|last| last.ended.as_ref());
    matches!(end, Some((at_ms, AttemptEnd::Failed(_))) if *at_ms == call.began_ms + history.setup.policy.deadline_ms)
}

/// A refusal ends its call, and no other call.
pub fn final_errors(history: &History, evidence: &mut Evidence) -> Verdict {
    count_retries(history, evidence);
    for call in history.calls.iter().filter(|call| !got_error_at_deadline(history, call)) {
        let attempts = attempts_of(history, call);
        let refusal = attempts.iter().enumerate().find_map(|(index, attempt)| match attempt.error() {
            Some(TransportError::Rejected { reason }) => Some((index, reason)),
            _ => None,
        });
        let Some((refused_index, reason)) = refusal else {
            if matches!(call.outcome, CallOutcome::Returned(Err(CallError::Rejected { .. }))) {
                let happened = format!("{} returned Rejected, but the bank did not refuse it", describe_call(call));
                return Err(untrue_error(call, happened, "Rejected only if the bank refuses the charge"));
            }
            continue;
        };
        let expected = CallOutcome::Returned(Err(CallError::Rejected { reason: reason.clone() }));
        let later_attempts = attempts.len() - refused_index - 1;
        // A caller that has gone away gets no result, so only further attempts count against its call.
        if later_attempts > 0 || (call.outcome != expected && call.outcome != CallOutcome::Dropped) {
            let refusal = format!("the bank permanently refused {}", describe_call(call));
            let expected = format!("no more attempts, and {expected}");
            let violation = match attempts.get(refused_index + 1) {
                Some(next) if attempts[refused_index].ended.as_ref().is_some_and(|(at_ms, _)| next.at_ms < *at_ms) => {
                    return Err(overlap(attempts[refused_index], next));
                }
                Some(next) => Violation::of(
                    titles::FINAL_ERRORS,
                    format!("{refusal}, but the client made {}", plural(later_attempts as u64, "more attempt")),
                    expected,
                    format!("another attempt at {} ms, and in the end {}", next.at_ms, call.outcome),
                )
                .with_remark_at_ms(
                    next.at_ms,
                    lane(call.client),
                    format!("attempt {} follows a refusal", next.nth),
                ),
                None => {
                    let happened = format!("{refusal}, but the call did not return that refusal");
                    Violation::of(titles::REFUSAL, happened, expected, call.outcome.to_string()).at(call.ended)
                }
            };
            return Err(caused_by_attempt(attempts[refused_index], violation));
        }
    }
    Ok(())
}

/// A call keeps its key, and charges at most once.
pub fn exactly_once(history: &History, evidence: &mut Evidence) -> Verdict {
    count_retries(history, evidence);
    for call in &history.calls {
        let applied: Vec<&Applied> = history.applied.iter().filter(|applied| applied.charge == call.charge).collect();
        let times = applied.len();
        let succeeded = matches!(call.outcome, CallOutcome::Returned(Ok(_)));
        if times > 1 || (succeeded && times != 1) {
            let keys: Vec<&str> =
                attempts_of(history, call).iter().map(|attempt| attempt.attempt.key.0.as_str()).collect();
            let violation = Violation::of(
                titles::ONCE,
                format!("the bank charged the account {times} times for {}", describe_call(call)),
                "exactly one charge, so all attempts of a call must carry the same key",
                format!("its attempts carried the keys {keys:?}"),
            );
            let bank = lane(history.setup.clients + 1);
            return Err(match applied.get(1) {
                Some(again) => {
                    let remark = format!("charges {} cents again", call.charge.cents);
                    violation
                        .with_remark_at_ms(again.at_ms, bank, remark)
                        .because(applied[0].event)
                        .because(again.event)
                }
                None => violation.at(call.ended),
            });
        }
    }
    for call in &history.calls {
        if let Some(pair) =
            attempts_of(history, call).windows(2).find(|pair| pair[0].attempt.key != pair[1].attempt.key)
        {
            let happened =
                format!("{} changed its key between attempts {} and {}", describe_call(call), pair[0].nth, pair[1].nth);
            let keys = format!("first {:?}, then {:?}", pair[0].attempt.key.0, pair[1].attempt.key.0);
            let violation = Violation::of(
                titles::SAME_KEY,
                happened,
                "the same key in every attempt, or the bank may charge the account twice",
                keys,
            )
            .with_remark_at_ms(pair[1].at_ms, lane(call.client), "uses another key");
            return Err(caused_by_attempt(pair[0], violation));
        }
    }
    Ok(())
}

/// No two calls share a key.
pub fn keys_differ(history: &History, _: &mut Evidence) -> Verdict {
    clients_share_no_key(history)?;
    each_call_has_a_key(history)?;
    keys_are_random(history)
}

/// No client sends a key that another client has sent.
fn clients_share_no_key(history: &History) -> Verdict {
    let mut owners: BTreeMap<&IdempotencyKey, u32> = BTreeMap::new();
    for attempt in &history.attempts {
        let owner = *owners.entry(&attempt.attempt.key).or_insert(attempt.client);
        if owner != attempt.client {
            let violation = Violation::of(
                titles::OWN_KEY,
                format!(
                    "client {} used the same key as client {owner} at {} ms, so the bank treats their calls as one",
                    attempt.client, attempt.at_ms
                ),
                "a new key for every call, even for calls with the same charge",
                format!("both used {:?}", attempt.attempt.key.0),
            )
            .with_remark_at_ms(
                attempt.at_ms,
                lane(attempt.client),
                format!("uses a key of client {owner}"),
            );
            let first =
                history.attempts.iter().find(|first| first.attempt.key == attempt.attempt.key).unwrap_or(attempt);
            return Err(caused_by_attempt(first, violation));
        }
    }
    Ok(())
}

/// Each client uses as many keys as it makes calls. Its calls may have the same charge and may overlap, so only the key
/// shows which call an attempt belongs to.
fn each_call_has_a_key(history: &History) -> Verdict {
    for client in 1..=history.setup.clients {
        let calls = history.calls.iter().filter(|call| call.client == client).count();
        let attempts = || history.attempts.iter().filter(|attempt| attempt.client == client);
        let keys: BTreeSet<&IdempotencyKey> = attempts().map(|sent| &sent.attempt.key).collect();
        if keys.len() < calls {
            let last_ms =
                history.calls.iter().filter(|call| call.client == client).map(|call| call.ended_ms).max().unwrap_or(0);
            let sent = attempts().count();
            if sent < calls {
                let sent = plural(sent as u64, "attempt");
                let happened = format!("client {client} made {}, but sent {sent}", plural(calls as u64, "call"));
                let expected = "at least one attempt for every call, each call with its own key";
                let violation = Violation::of(titles::AT_ONCE, happened, expected, sent);
                return Err(violation.with_remark_at_ms(last_ms, lane(client), "a call has sent no attempt"));
            }
            let used = plural(keys.len() as u64, "key");
            let (key, uses) = most_shared_key(&Vec::from_iter(attempts()));
            let (how, actual) = match keys.len() {
                1 => ("the same key, so the bank treats them".to_owned(), format!("every attempt used {key:?}")),
                _ => (format!("only {used}, so the bank treats some of them"), format!("{uses} attempts used {key:?}")),
            };
            return Err(Violation::of(
                titles::OWN_KEY,
                format!("client {client} made {calls} calls with {how} as one"),
                "a new key for every call, even for calls with the same charge",
                actual,
            )
            .with_remark_at_ms(last_ms, lane(client), format!("{calls} calls have used {used}")));
        }
    }
    Ok(())
}

/// The key that different calls most likely share, and how many attempts carry it. Retries repeat a key too, so a key
/// that was sent with different amounts comes first.
fn most_shared_key(attempts: &[&AttemptRecord]) -> (String, usize) {
    let mut cents_by_key: BTreeMap<&str, Vec<u32>> = BTreeMap::new();
    for sent in attempts {
        cents_by_key.entry(sent.attempt.key.0.as_str()).or_default().push(sent.attempt.charge.cents);
    }
    let most = cents_by_key.into_iter().max_by_key(|(_, cents)| (cents.iter().any(|it| *it != cents[0]), cents.len()));
    let (key, cents) = most.expect("the client has sent an attempt");
    (key.to_owned(), cents.len())
}

/// The first keys of many clients differ in enough bits. Short keys collide too rarely for a run to show it, so this
/// counts how many keys can be made from the bytes seen at each position. That works for any format of a key.
fn keys_are_random(history: &History) -> Verdict {
    let firsts = history.attempts.iter().filter(|sent| sent.nth == 1);
    let keys: Vec<&str> = firsts.map(|sent| sent.attempt.key.0.as_str()).collect();
    let distinct_bytes_at =
        |index: usize| keys.iter().map(|key| key.as_bytes().get(index)).collect::<BTreeSet<_>>().len();
    let longest = keys.iter().map(|key| key.len()).max().unwrap_or(0);
    let bits: f64 = (0..longest).map(|index| (distinct_bytes_at(index) as f64).log2()).sum();
    if keys.len() < MIN_CLIENTS || bits >= MIN_KEY_BITS {
        return Ok(());
    }
    let happened =
        format!("the keys of {} clients are so similar that two clients could pick the same key", keys.len());
    let actual = format!("at most about {bits:.0} bits, in keys such as {:?} and {:?}", keys[0], keys[1]);
    let last_ms = history.attempts.last().map_or(0, |last| last.at_ms);
    let violation =
        Violation::of(titles::RANDOM_KEYS, happened, format!("at least {KEY_BITS} random bits in every key"), actual);
    Err(violation
        .with_remark_at_ms(last_ms, Lane::WORLD, "the keys have too few random bits".to_owned())
        .with_brief_diagram())
}

/// A call returns only its own receipt.
pub fn own_receipt(history: &History, _: &mut Evidence) -> Verdict {
    for call in &history.calls {
        let CallOutcome::Returned(Ok(receipt)) = call.outcome else { continue };
        let applied = history.applied.iter().find(|applied| applied.receipt == receipt);
        // Calls may charge the same amount. Then tell them apart by when their keys were first sent.
        let sent_ms =
            |key: &IdempotencyKey| history.attempts.iter().find(|sent| sent.attempt.key == *key).map(|sent| sent.at_ms);
        let is_of_earlier_call = |key: &IdempotencyKey| sent_ms(key).is_some_and(|sent_ms| sent_ms < call.began_ms);
        if applied.is_none_or(|Applied { key, charge, .. }| *charge != call.charge || is_of_earlier_call(key)) {
            let whose = applied.map_or("that the bank never issued".to_owned(), |Applied { key, charge, .. }| {
                let which = if is_of_earlier_call(key) { "an earlier" } else { "another" };
                format!("that belongs to {which} call, for {} cents", charge.cents)
            });
            // The attempt that got this receipt as a late reply, if any. It only decides how the failure is reported.
            let late = history.attempts.iter().rfind(|sent| match &sent.ended {
                Some((at_ms, AttemptEnd::Answered(reply))) => {
                    sent.client == call.client
                        && sent.needs_retry()
                        && reply.receipt == receipt
                        && *at_ms <= call.ended_ms
                }
                _ => false,
            });
            let violation = Violation::of(
                if late.is_some() { titles::OWN_REPLY } else { titles::RECEIPT },
                format!("{} returned a receipt {whose}", describe_call(call)),
                "its own receipt, from a reply that answers its own key",
                format!("receipt {}", receipt.number),
            )
            .at(call.ended);
            let violation =
                applied.into_iter().fold(violation, |violation, it| because_if_earlier(violation, it.at_ms, it.event));
            return Err(late.into_iter().fold(violation, |violation, late| caused_by_attempt(late, violation)));
        }
    }
    Ok(())
}

/// A failed call names the right reason, and its last transport error.
pub fn last_error(history: &History, evidence: &mut Evidence) -> Verdict {
    let retries_ms = retries_ms(history);
    for call in history.calls.iter().filter(|call| !got_error_at_deadline(history, call)) {
        let attempts = attempts_of(history, call);
        let received = attempts.iter().rev().find_map(|attempt| attempt.error());
        // `final_errors` judges a call that was refused.
        if matches!(received, Some(TransportError::Rejected { .. })) {
            continue;
        }
        reason_is_true(&history.setup.policy, &retries_ms, call, &attempts)?;
        let reported = match &call.outcome {
            CallOutcome::Returned(Err(CallError::DeadlineExceeded { last } | CallError::Unavailable { last })) => last,
            CallOutcome::Returned(Ok(_)) | CallOutcome::Dropped => continue,
            CallOutcome::Never => return Err(super::calls::overdue(history, call)),
            CallOutcome::Returned(Err(CallError::Rejected { .. })) => {
                let happened =
                    format!("{} returned Rejected, but its last attempt was not refused", describe_call(call));
                let expected = format!("DeadlineExceeded or Unavailable, with `last: {}`", story::debug(&received));
                return Err(untrue_error(call, happened, &expected));
            }
        };
        if received.is_some() {
            evidence.count(ERROR_TO_REPORT);
        }
        if reported.as_ref() != received {
            return Err(wrong_last_error(call, &attempts, reported.as_ref()));
        }
    }
    Ok(())
}

/// A call blames the retry budget or its deadline only if that really prevented a retry.
fn reason_is_true(policy: &Policy, retries_ms: &[u64], call: &CallRecord, attempts: &[&AttemptRecord]) -> Verdict {
    // A call that waits for the budget may poll it, and give up one poll before its deadline.
    const MAX_POLL_INTERVAL_MS: u64 = 1_000;
    let (ended_ms, wait_ms) = last_end_and_max_wait_ms(policy, attempts);
    let deadline_ms = call.began_ms + policy.deadline_ms;
    let had_time = ended_ms.saturating_add(wait_ms).max(call.ended_ms + MAX_POLL_INTERVAL_MS) < deadline_ms;
    let CallOutcome::Returned(Err(error)) = &call.outcome else { return Ok(()) };
    match error {
        CallError::Unavailable { .. } if may_retry_throughout(policy, retries_ms, ended_ms, call.ended_ms) => {
            let budget = describe_budget(policy, retries_ms, ended_ms);
            let happened =
                format!("{} returned Unavailable, but the budget allowed a retry ({budget})", describe_call(call));
            Err(untrue_error(call, happened, "another retry, or DeadlineExceeded").by_fine_print("A stricter budget"))
        }
        // A call that waits for the budget may see early that it gets no retry before its deadline. So the error is
        // untrue only if every correct budget has a retry in the last millisecond.
        CallError::DeadlineExceeded { .. } if had_time && may_retry(policy, retries_ms, deadline_ms - 1) => {
            let happened =
                format!("{} returned DeadlineExceeded, but there was still time for a retry", describe_call(call));
            Err(untrue_error(call, happened, "another retry, or Unavailable"))
        }
        _ => Ok(()),
    }
}

/// The violation of a call whose error gives the wrong reason for its failure.
fn untrue_error(call: &CallRecord, happened: String, expected: &str) -> Violation {
    Violation::of(titles::TRUE_ERROR, happened, expected, call.outcome.to_string()).at(call.ended)
}

/// The violation of a call that has `reported` something other than its last transport error.
fn wrong_last_error(call: &CallRecord, attempts: &[&AttemptRecord], reported: Option<&TransportError>) -> Violation {
    let last_failed = attempts.iter().rfind(|attempt| attempt.error().is_some());
    let happened = format!("{} returned an error with the wrong value in `last`", describe_call(call));
    let expected = match last_failed {
        Some(attempt) => format!("{}, from attempt {}", story::debug(&attempt.error()), attempt.nth),
        None => "None, because no attempt got a transport error".to_owned(),
    };
    let reported = story::debug(&reported);
    let actual = attempts.last().map_or(reported.clone(), |last| format!("{reported}; {}", describe_end(last)));
    let violation = Violation::of(titles::LAST_ERROR, happened, expected, actual).at(call.ended);
    match last_failed {
        Some(attempt) => caused_by_attempt(attempt, violation),
        None => violation,
    }
}
