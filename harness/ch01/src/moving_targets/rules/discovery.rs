//! Rules about service discovery: the balancer follows the registry's updates, ignores stale ones, and survives its
//! outages.
//!
//! The contract calls updates *news*. An update can be read from its `readable_ms` on, and must have taken effect by
//! its `settled_ms`.

use explore::{Evidence, Verdict, Violation};

use super::{count_fault_handling, titles};
use crate::moving_targets::contract::*;
use crate::moving_targets::world::history::{
    Attempt, AttemptEnd, BALANCER, CallOutcome, History, Update, count_with_noun, list_instances, mark_missing_attempt,
};
use crate::moving_targets::world::schedule::describe_update;
use crate::story;

// Evidence: situations that must occur in some run for a pass to count.
pub const GONE: &str = "a call is sent after an instance has departed";
pub const DRAINING: &str = "a call is sent while an instance is draining";
pub const FINISHES: &str = "an instance begins to drain while it has a call";
pub const STALE_AFTER_DEPARTURE: &str = "a call is sent after old news about an instance that has departed";
pub const STALE_AFTER_RETURN: &str = "a call is sent after old news about an instance that has come back";
pub const DURING_OUTAGE: &str = "a call is sent while the registry is down";
pub const BACK: &str = "an instance that joined while the registry was down gets a call";
pub const ASKED: &str = "the registry is asked again after an error";

/// An instance that has departed gets no attempt.
pub fn departed(history: &History, evidence: &mut Evidence) -> Verdict {
    none_while(history, Status::Departed, evidence, GONE)
}

/// An instance that is draining gets no new attempt.
pub fn draining(history: &History, evidence: &mut Evidence) -> Verdict {
    none_while(history, Status::Draining, evidence, DRAINING)
}

/// No attempt goes to an instance that is known to have that status. An attempt that goes elsewhere meanwhile counts as
/// the evidence named `situation`.
fn none_while(history: &History, status: Status, evidence: &mut Evidence, situation: &'static str) -> Verdict {
    count_fault_handling(history, evidence);
    for instance in history.instances() {
        for attempt in &history.attempts {
            if history.status(instance, attempt.at_ms) != Some(status) {
                continue;
            }
            if attempt.instance == instance {
                return Err(sent_although_gone(history, attempt));
            }
            evidence.count(situation);
        }
    }
    Ok(())
}

/// The violation of an attempt at an instance that is known to be draining, or to have departed.
fn sent_although_gone(history: &History, attempt: &Attempt) -> Violation {
    let update = newest(history, attempt.instance, attempt.at_ms);
    let read = match history.read(&update, attempt.at_ms) {
        Some(delivery) => format!("had read that update at {} ms", delivery.at_ms),
        None => format!("had not read that update, which was available from {} ms on", update.readable_ms),
    };
    let (title, gone) = match update.event.status {
        Status::Draining => (titles::DRAINING, "was draining"),
        _ => (titles::DEPARTED, "had departed"),
    };
    let instance = attempt.instance;
    let violation = attempt.violation(
        title,
        format!("call {} was sent to {instance} at {} ms, although {instance} {gone}", attempt.call, attempt.at_ms),
        format!("no attempt from {} ms on, because {}", update.settled_ms + 1, describe_update(&update.event)),
        format!("{}; the balancer {read}", history.nth_try(attempt)),
    );
    history.with_update(&update, attempt.at_ms, violation)
}

/// The newest news about an instance that can be known at that time.
fn newest(history: &History, instance: InstanceId, at_ms: u64) -> Update {
    let about = history.updates.iter().filter(|update| update.event.instance == instance && update.settled_ms <= at_ms);
    *about.max_by_key(|update| update.event.version).expect("its state is known then")
}

/// The attempts that an instance has when it begins to drain are left to finish, and their replies are returned.
pub fn finishes(history: &History, evidence: &mut Evidence) -> Verdict {
    for update in history.fresh_updates().filter(|update| update.event.status == Status::Draining) {
        let instance = update.event.instance;
        let was_in_flight = |attempt: &&Attempt| {
            // A balancer that cancels attempts when it reads the update ends them in that very millisecond.
            let cut_off = matches!(attempt.ended, Some((at_ms, AttemptEnd::GivenUp)) if at_ms == update.readable_ms);
            attempt.at_ms < update.readable_ms && (cut_off || attempt.ended_ms() > update.readable_ms)
        };
        for attempt in history.attempts_at(instance).filter(was_in_flight) {
            let call = history.call(attempt.call);
            let is_dropped = call.is_some_and(|call| call.is_dropped_by(attempt.ended_ms().saturating_add(AT_ONCE_MS)));
            // No reply is owed if the caller has gone, the instance has departed since, or the attempt has failed.
            if is_dropped
                || history.is_cancelled_by_departure(attempt)
                || matches!(attempt.ended, Some((_, AttemptEnd::Failed(_))))
            {
                continue;
            }
            let returned = call.map(|call| &call.outcome);
            let returns_its_reply =
                matches!(returned, Some(CallOutcome::Returned(Ok(reply))) if reply.served_by == instance);
            if !matches!(attempt.ended, Some((_, AttemptEnd::Answered))) || !returns_its_reply {
                return Err(not_left_to_finish(history, update, attempt));
            }
            evidence.count(FINISHES);
        }
    }
    Ok(())
}

/// The violation for an attempt whose reply was lost after the update that its instance is draining.
fn not_left_to_finish(history: &History, update: &Update, attempt: &Attempt) -> Violation {
    let instance = attempt.instance;
    let call = history.call(attempt.call);
    let at_ms = match attempt.ended {
        Some((at_ms, AttemptEnd::GivenUp)) => at_ms,
        _ => call.map_or(0, |call| call.ended_ms).max(update.readable_ms),
    };
    let ended =
        attempt.ended.as_ref().map_or("still waiting".to_owned(), |(at_ms, end)| format!("{end} at {at_ms} ms"));
    let returned = call.map_or("nothing".to_owned(), |call| call.outcome.to_string());
    let violation = Violation::of(
        titles::FINISHES,
        format!(
            "call {} was in flight when {instance} began draining at {} ms, and was not allowed to finish there",
            attempt.call, update.readable_ms
        ),
        format!("the call waits for {instance}'s reply and returns it"),
        format!("the attempt was {ended}; the call returned {returned}"),
    )
    .with_remark_at_ms(at_ms, BALANCER, format!("call {} does not get the reply of {instance}", attempt.call));
    attempt.explains(history.with_update(update, at_ms, violation))
}

/// The updates that arrive after a higher version for their instance has taken effect.
fn stale_updates(history: &History) -> impl Iterator<Item = &Update> {
    history.updates.iter().filter(|old| {
        history.updates.iter().any(|new| {
            new.event.instance == old.event.instance
                && new.event.version > old.event.version
                && new.settled_ms <= old.readable_ms
        })
    })
}

/// A stale update does not bring back an instance that has departed or is draining.
pub fn stays_departed(history: &History, evidence: &mut Evidence) -> Verdict {
    for old in stale_updates(history) {
        let instance = old.event.instance;
        let gone = |at_ms| history.status(instance, at_ms).is_some_and(|status| status != Status::Up);
        // A balancer that keeps using instances that have left, even without old news, is reported by another rule.
        let before = history.attempts.iter().take_while(|attempt| attempt.at_ms < old.readable_ms);
        let left = |attempt: &Attempt| history.status(attempt.instance, attempt.at_ms).is_some_and(|s| s != Status::Up);
        let ignores_departures = before.into_iter().any(left);
        for attempt in history.attempts.iter().filter(|attempt| attempt.at_ms >= old.readable_ms && gone(attempt.at_ms))
        {
            if attempt.instance == instance && !ignores_departures {
                // Only news that says so, and that the balancer has read, can have brought the instance back.
                if old.event.status != Status::Up || history.read(old, attempt.at_ms).is_none() {
                    return Err(sent_although_gone(history, attempt));
                }
                let update = newest(history, instance, attempt.at_ms);
                let violation = attempt.violation(
                    if update.event.status == Status::Draining {
                        titles::STAYS_DRAINING
                    } else {
                        titles::STAYS_DEPARTED
                    },
                    format!(
                        "a stale registry update at {} ms brought {instance} back into use, and it got call {}",
                        old.readable_ms, attempt.call
                    ),
                    format!("no attempt, because {}", describe_update(&update.event)),
                    format!(
                        "an attempt at {} ms, after the stale update said that {}",
                        attempt.at_ms,
                        describe_update(&old.event)
                    ),
                );
                return Err(history.with_update(
                    old,
                    attempt.at_ms,
                    history.with_update(&update, attempt.at_ms, violation),
                ));
            }
            evidence.count(STALE_AFTER_DEPARTURE);
        }
    }
    Ok(())
}

/// The first attempt at an instance from that time on.
fn first_attempt_since(history: &History, instance: InstanceId, from_ms: u64) -> Option<&Attempt> {
    history.attempts_at(instance).find(|attempt| attempt.at_ms >= from_ms)
}

/// When the last call of the run began, if enough calls follow `from_ms` that every instance that is up must have had
/// one. All that the contract promises a healthy instance is its share of [`SAMPLE_CALLS`] calls per instance.
fn share_due_ms(history: &History, from_ms: u64) -> Option<u64> {
    let last_ms = history.calls.last()?.began_ms;
    history.after_calls(from_ms, SAMPLE_CALLS * history.up(last_ms).len()).and(Some(last_ms))
}

/// A stale update does not remove an instance that is up.
pub fn stays_in_use(history: &History, evidence: &mut Evidence) -> Verdict {
    for old in stale_updates(history) {
        let instance = old.event.instance;
        if history.status(instance, old.readable_ms) != Some(Status::Up) {
            continue;
        }
        if first_attempt_since(history, instance, old.settled_ms).is_some() {
            evidence.count(STALE_AFTER_RETURN);
            continue;
        }
        let update = newest(history, instance, old.readable_ms);
        // A balancer that does not take the instance back, even without old news, is reported by another rule.
        if first_attempt_since(history, instance, update.readable_ms).is_none_or(|it| it.at_ms >= old.readable_ms) {
            continue;
        }
        if let Some(to_ms) = share_due_ms(history, old.settled_ms) {
            let violation = Violation::of(
                titles::STAYS_IN_USE,
                format!("{instance} got no more calls after a stale registry update at {} ms", old.readable_ms),
                format!("its usual share of calls, because {}", describe_update(&update.event)),
                format!(
                    "no attempt from {} ms to {to_ms} ms, after the stale update said that {}",
                    old.settled_ms,
                    describe_update(&old.event)
                ),
            );
            return Err(mark_missing_attempt(
                history.with_update(old, to_ms.saturating_sub(1), violation),
                instance,
                old.settled_ms,
                to_ms,
            ));
        }
    }
    Ok(())
}

/// Calls succeed while the registry is down.
pub fn last_known(history: &History, evidence: &mut Evidence) -> Verdict {
    for call in &history.calls {
        let down = history.outages.iter().find(|(from_ms, to_ms)| (*from_ms..*to_ms).contains(&call.began_ms));
        let Some((from_ms, _)) = down else { continue };
        if matches!(call.outcome, CallOutcome::Returned(Ok(_))) {
            evidence.count(DURING_OUTAGE);
            continue;
        }
        let up = history.up(call.began_ms);
        return Err(call.mark_end(Violation::of(
            titles::LAST_KNOWN_SET,
            format!("call {} began at {} ms, while the registry was down, and got no reply", call.id, call.began_ms),
            format!("a reply from one of the instances known at {from_ms} ms ({})", list_instances(&up)),
            call.outcome.to_string(),
        )));
    }
    Ok(())
}

/// Updates take effect again after the last outage of the registry.
pub fn followed_again(history: &History, evidence: &mut Evidence) -> Verdict {
    let Some(back_ms) = history.outages.iter().map(|(_, to_ms)| *to_ms).max() else { return Ok(()) };
    for update in history.updates.iter().filter(|update| update.readable_ms >= back_ms) {
        let instance = update.event.instance;
        let is_up = update.event.status == Status::Up;
        // In its last millisecond the update may or may not have taken effect. So an attempt in it counts for an
        // instance that has joined, but not against one that has left.
        let from_ms = update.settled_ms + u64::from(!is_up);
        let got = first_attempt_since(history, instance, from_ms);
        if is_up == got.is_some() {
            if is_up {
                evidence.count(BACK);
            }
            continue;
        }
        let Some(to_ms) = got.map(|attempt| attempt.at_ms).or_else(|| share_due_ms(history, from_ms)) else { continue };
        let happened = format!(
            "the registry came back at {back_ms} ms, but its update that {} still had no effect by {to_ms} ms",
            describe_update(&update.event)
        );
        let expected = format!("{instance} gets {} from {from_ms} ms on", if is_up { "calls" } else { "no calls" });
        return Err(match got {
            Some(attempt) => attempt.violation(
                titles::FOLLOWS_AGAIN,
                happened,
                expected,
                format!("an attempt at {} ms", attempt.at_ms),
            ),
            None => mark_missing_attempt(
                Violation::of(titles::FOLLOWS_AGAIN, happened, expected, format!("no attempt on {instance}")),
                instance,
                update.settled_ms,
                to_ms,
            ),
        });
    }
    still_in_use(history, back_ms)
}

/// Every instance that is up gets calls once the registry is back, even if no later update mentions it.
fn still_in_use(history: &History, back_ms: u64) -> Verdict {
    let settled_ms = history.updates.iter().map(|update| update.settled_ms).max().unwrap_or(0).max(back_ms);
    let Some(to_ms) = share_due_ms(history, settled_ms) else { return Ok(()) };
    for instance in history.up(settled_ms) {
        if first_attempt_since(history, instance, settled_ms).is_none() {
            return Err(mark_missing_attempt(
                Violation::of(
                    titles::STILL_IN_USE,
                    format!("{instance} got no more calls, although the registry came back at {back_ms} ms"),
                    format!("its usual share of calls, because {instance} is still up"),
                    format!("no attempt on {instance} from {settled_ms} ms to {to_ms} ms"),
                ),
                instance,
                settled_ms,
                to_ms,
            ));
        }
    }
    Ok(())
}

/// Whether nothing else happens to the balancer in that millisecond.
fn is_quiet(history: &History, at_ms: u64) -> bool {
    let calls = history.calls.iter().flat_map(|call| [call.began_ms, call.ended_ms]);
    let attempts = history.attempts.iter().map(Attempt::ended_ms);
    let updates = history.updates.iter().map(|update| update.readable_ms);
    !calls.chain(attempts).chain(updates).any(|ms| ms == at_ms)
}

/// After an error, the balancer waits for between half of `registry_retry_ms` and all of it, and then asks the registry
/// again.
pub fn not_hammered(history: &History, evidence: &mut Evidence) -> Verdict {
    let retry_ms = history.setup.policy.registry_retry_ms;
    let over_ms = history.calls.iter().map(|call| call.ended_ms).max().unwrap_or(0);
    for (nth, call) in history.registry_calls.iter().enumerate() {
        let Some(failed_ms) = call.failed_ms else { continue };
        let from_ms = failed_ms + retry_ms.div_ceil(2);
        let to_ms = failed_ms + retry_ms;
        let expected = format!("the next call between {from_ms} ms and {to_ms} ms (`registry_retry_ms` is {retry_ms})");
        let happened = format!("`next_event` returned an error at {failed_ms} ms");
        // A balancer that asks in the same millisecond may have dropped its call just before the error came, if
        // something else happened then.
        match history.registry_calls[nth + 1..].iter().find(|next| next.at_ms >= failed_ms) {
            Some(next) if next.at_ms == failed_ms && !is_quiet(history, failed_ms) => {}
            Some(next) if next.at_ms < from_ms => {
                let errors = history.registry_calls.iter().filter(|call| call.failed_ms.is_some()).count();
                return Err(Violation::of(
                    titles::NOT_HAMMERED,
                    format!("{happened}, and the balancer called it again {}", story::later(next.at_ms - failed_ms)),
                    expected,
                    format!(
                        "the next call at {} ms; the run had {}",
                        next.at_ms,
                        count_with_noun(errors, "registry error")
                    ),
                )
                .with_remark_at_ms(next.at_ms, BALANCER, "asks the registry again too early"));
            }
            // A timer may be rounded up to the next millisecond.
            Some(next) if next.at_ms <= to_ms + 1 => evidence.count(ASKED),
            // The run ends with its last call, so a request is missing only if it was due well before that.
            next if over_ms > to_ms + AT_ONCE_MS => {
                let asked = match next {
                    Some(next) => format!("the next call at {} ms", next.at_ms),
                    None => format!("no further call, although the balancer was in use until {over_ms} ms"),
                };
                return Err(Violation::of(
                    titles::ASKED_AGAIN,
                    format!("{happened}, and the balancer did not call it again in time"),
                    expected,
                    asked,
                )
                .with_remark_at_ms(to_ms + 1, BALANCER, "has not asked the registry again"));
            }
            _ => {}
        }
    }
    Ok(())
}
