//! Rules about a single call: the balancer sends its first attempt at once, retries a failure once at another instance,
//! and returns the outcome at once. An attempt is one request to one instance.

use explore::{Evidence, Verdict, Violation};

use super::ejections::{HealthByInstance, Standing};
use super::titles;
use crate::moving_targets::contract::*;
use crate::moving_targets::world::history::{
    Attempt, AttemptEnd, BALANCER, Call, CallOutcome, History, count_with_noun, list_instances,
};

// Evidence: situations that must occur in some run for a pass to count.
pub const TOGETHER: &str = "a call begins while others are in flight";
pub const TRIED_TWICE: &str = "a call makes a second attempt";
pub const NOWHERE_ELSE: &str = "an attempt fails where there is only one instance";

/// First attempts begin, and results are returned, without waiting for anything.
pub fn at_once(history: &History, evidence: &mut Evidence) -> Verdict {
    for call in &history.calls {
        let attempts = history.attempts_of(call.id);
        let latest_ms = call.began_ms + AT_ONCE_MS;
        let mut up = history.instances();
        up.retain(|instance| history.stays_up(*instance, call.began_ms) == Some(true));
        // While no instance is up, a call may wait for news as long as it likes (fine print "No instances").
        let is_due = !up.is_empty() && !call.is_dropped_by(latest_ms);
        let expected = format!("a first attempt by {latest_ms} ms; instances that were up: {}", list_instances(&up));
        let actual = format!("{} at {} ms", call.outcome, call.ended_ms);
        let (Some(first), Some(last)) = (attempts.first(), attempts.last()) else {
            let happened = format!("call {} began at {} ms, but was not sent to any instance", call.id, call.began_ms);
            if is_due {
                let health_by_instance = history.health_by_instance();
                let is_ejected =
                    |instance| health_by_instance[instance].standing(call.began_ms, call.began_ms) == Standing::Ejected;
                let title = if up.iter().all(is_ejected) { titles::LAST_RESORT } else { titles::AT_ONCE };
                return Err(call.mark_unsent(Violation::of(title, happened, expected, actual)));
            }
            if matches!(call.outcome, CallOutcome::Returned(result) if result != Err(CallError::NoInstances)) {
                return Err(call.mark_end(Violation::of(
                    titles::NO_INSTANCES,
                    happened,
                    "the error NoInstances",
                    actual,
                )));
            }
            continue;
        };
        let is_under_way = |other: &&Attempt| (other.at_ms..other.ended_ms()).contains(&call.began_ms);
        let under_way = history.attempts.iter().filter(is_under_way).filter(|other| other.call != call.id).count();
        if is_due && first.at_ms > latest_ms {
            return Err(first.violation(
                titles::AT_ONCE,
                format!("call {} began at {} ms, but was not sent until {} ms", call.id, call.began_ms, first.at_ms),
                expected,
                format!(
                    "a wait of {} ms; {} in flight when it began",
                    first.at_ms - call.began_ms,
                    count_with_noun(under_way, "other call")
                ),
            ));
        }
        if under_way > 0 {
            evidence.count(TOGETHER);
        }
        returns_at_once(history, call, last)?;
    }
    Ok(())
}

/// The call returns the outcome of its `last` attempt in time.
fn returns_at_once(history: &History, call: &Call, last: &Attempt) -> Verdict {
    let Some((ended_ms, end)) = &last.ended else { return Ok(()) };
    let latest_ms = ended_ms + AT_ONCE_MS;
    if call.is_dropped_by(latest_ms) {
        return Ok(());
    }
    let right = CallOutcome::Returned(match end {
        AttemptEnd::Answered => Ok(Reply { answers: call.id, served_by: last.instance }),
        AttemptEnd::Failed(last) => Err(CallError::Failed { last: *last }),
        // Such an attempt has failed with either error, as the balancer chooses (fine print "Dropping an attempt").
        AttemptEnd::GivenUp if history.is_cancelled_by_departure(last) => match call.outcome {
            CallOutcome::Returned(failed @ Err(CallError::Failed { .. })) => failed,
            _ => Err(CallError::Failed { last: NetworkError::Refused }),
        },
        AttemptEnd::GivenUp => {
            let violation = Violation::of(
                titles::NOT_DROPPED,
                format!(
                    "the balancer dropped call {}'s attempt on {} at {ended_ms} ms, while the caller was waiting",
                    call.id, last.instance
                ),
                "the attempt is allowed to finish, unless its instance has departed",
                format!("{} at {} ms", call.outcome, call.ended_ms),
            );
            return Err(last.explains(call.mark_end(violation.by_fine_print("Dropping an attempt"))));
        }
    });
    if call.ended_ms <= latest_ms && call.outcome == right {
        return Ok(());
    }
    let what = if call.ended_ms <= latest_ms { "returned a different outcome" } else { "did not return in time" };
    let violation = Violation::of(
        titles::OUTCOME,
        format!("call {}'s last attempt ended at {ended_ms} ms, but the call {what}", call.id),
        format!("{right} by {latest_ms} ms"),
        format!("{} at {} ms", call.outcome, call.ended_ms),
    );
    if call.ended_ms <= latest_ms {
        return Err(last.explains(call.mark_end(violation)));
    }
    Err(last.explains(violation.with_remark_at_ms(latest_ms, BALANCER, format!("call {} has not returned", call.id))))
}

/// Whether an instance is up and idle when an attempt has failed, and any ejection of that instance is over by then. It
/// may then get the retry whatever the balancer has counted: either it is healthy, or the retry is its probe.
fn is_up_and_idle(history: &History, instance: InstanceId, failed: &Attempt) -> bool {
    let at_ms = failed.ended_ms();
    // The retry may be sent up to `AT_ONCE_MS` after the failure. Another call may have chosen the instance by then,
    // and has as long again to send its attempt.
    let slack_ms = 2 * AT_ONCE_MS;
    let is_in_the_way = |other: &Attempt| {
        let has_failed = matches!(other.ended, Some((_, AttemptEnd::Failed(_))));
        let rest_ms = slack_ms + if has_failed { history.setup.policy.eject_ms } else { 0 };
        other.call != failed.call
            && other.at_ms <= at_ms + slack_ms
            && other.ended_ms().saturating_add(rest_ms) >= at_ms
    };
    history.stays_up(instance, at_ms) == Some(true) && !history.attempts_at(instance).any(is_in_the_way)
}

/// The state of an instance during the time in which a retry has to be sent.
struct Candidate {
    /// `None` while an update may or may not have taken effect.
    is_up: Option<bool>,
    /// Whether its failures have ejected it.
    standing: Standing,
}

impl Candidate {
    fn certainly_may_get_calls(&self) -> bool {
        self.is_up == Some(true) && self.standing == Standing::Healthy
    }
}

/// Whether another instance may get calls when an attempt has just failed. `None` if that is up to the balancer.
fn has_other_instance(history: &History, health_by_instance: &HealthByInstance, failed: &Attempt) -> Option<bool> {
    let failed_ms = failed.ended_ms();
    let candidate = |instance, from_ms| {
        let standing = health_by_instance.get(&instance).map(|health| health.standing(from_ms, failed_ms + AT_ONCE_MS));
        Candidate { is_up: history.stays_up(instance, failed_ms), standing: standing.unwrap_or(Standing::Unknown) }
    };
    let other_ids = || health_by_instance.keys().copied().filter(|id| *id != failed.instance);
    // The order within a millisecond is unknown, so a state counts only if it held before that of the failure, too.
    let others: Vec<_> =
        other_ids().map(|id| candidate(id, failed_ms - 1)).filter(|other| other.is_up != Some(false)).collect();
    if others.is_empty() {
        return Some(false);
    }
    if others.iter().any(Candidate::certainly_may_get_calls) {
        return Some(true);
    }
    // Of several failures in one millisecond, it is unknown which one ejected the instance.
    let is_alone = history.attempts_at(failed.instance).filter(|attempt| attempt.ended_ms() == failed_ms).count() == 1;
    let tried = candidate(failed.instance, if is_alone { failed_ms } else { failed_ms - 1 });
    // While the instance that was tried may get calls, there is no last resort, so the others stay ejected.
    if tried.certainly_may_get_calls() && others.iter().all(|other| other.standing == Standing::Ejected) {
        return Some(false);
    }
    if tried.is_up == Some(false) || tried.standing == Standing::Ejected {
        // Either another instance may get calls, or no instance is left, and then all that are up may get calls.
        return others.iter().any(|other| other.is_up == Some(true)).then_some(true);
    }
    other_ids().any(|id| is_up_and_idle(history, id, failed)).then_some(true)
}

/// The other instances that were up when an attempt failed, in words.
fn describe_others(history: &History, health_by_instance: &HealthByInstance, failed: &Attempt) -> String {
    const MAX_NAMED: usize = 4;
    let at_ms = failed.ended_ms();
    let describe = |other: InstanceId| match health_by_instance.get(&other).map(|health| health.standing(at_ms, at_ms))
    {
        Some(Standing::Ejected) => format!("{other} (ejected)"),
        _ => other.to_string(),
    };
    let up = Vec::from_iter(history.up(at_ms).into_iter().filter(|other| *other != failed.instance).map(describe));
    let more = if up.len() > MAX_NAMED { ", …" } else { "" };
    format!("other instances that were up: {}{more}", up[..up.len().min(MAX_NAMED)].join(", "))
}

/// A call makes one more attempt only after its first has failed, at another instance, and no third.
pub fn tried_once_more(history: &History, evidence: &mut Evidence) -> Verdict {
    let health_by_instance = history.health_by_instance();
    for call in &history.calls {
        let attempts = history.attempts_of(call.id);
        let Some((first, more)) = attempts.split_first() else { continue };
        let failed =
            matches!(first.ended, Some((_, AttemptEnd::Failed(_)))) || history.is_cancelled_by_departure(first);
        let failed_ms = first.ended_ms();
        if let Some(second) = more.first().filter(|second| !failed || second.at_ms < failed_ms) {
            let happened =
                format!("call {} was sent again, although its attempt on {} had not failed", call.id, first.instance);
            let actual = format!("a second attempt at {} ms", second.at_ms);
            let expected = "a second attempt only if the first has failed and the caller is still waiting";
            return Err(first.explains(second.violation(titles::ONLY_AFTER_A_FAILURE, happened, expected, actual)));
        }
        if !failed {
            continue;
        }
        let latest_ms = failed_ms + AT_ONCE_MS;
        let has_alternative = has_other_instance(history, &health_by_instance, first);
        let is_correct = match more {
            [] => has_alternative != Some(true) || call.is_dropped_by(latest_ms),
            [second] => {
                second.instance != first.instance && second.at_ms <= latest_ms && has_alternative != Some(false)
            }
            _ => false,
        };
        if !is_correct {
            return Err(first.explains(wrong_retries(history, &health_by_instance, call, has_alternative)));
        }
        if let Some(has_alternative) = has_alternative {
            evidence.count(if has_alternative { TRIED_TWICE } else { NOWHERE_ELSE });
        }
        returns_at_once(history, call, more.first().unwrap_or(first))?;
    }
    Ok(())
}

/// The violation for a call whose first attempt has failed, and whose retries are missing, late or not allowed.
/// `has_alternative` is the result of [`has_other_instance`].
fn wrong_retries(
    history: &History,
    health_by_instance: &HealthByInstance,
    call: &Call,
    has_alternative: Option<bool>,
) -> Violation {
    let attempts = history.attempts_of(call.id);
    let (first, retries) = attempts.split_first().expect("the first attempt has failed");
    let failed_ms = first.ended_ms();
    let latest_ms = failed_ms + AT_ONCE_MS;
    let expected = if has_alternative == Some(false) {
        format!("no retry, because no instance other than {} may get calls", first.instance)
    } else {
        let at_most = if has_alternative.is_none() { "at most " } else { "" };
        format!("{at_most}one retry, on an instance other than {}, by {latest_ms} ms", first.instance)
    };
    let then = match retries {
        [] => "was not retried".to_owned(),
        [second] if second.instance == first.instance => "was retried on the same instance".to_owned(),
        [second] if has_alternative == Some(false) => {
            format!("was retried on {}, which must not get calls", second.instance)
        }
        [_] => "was retried too late".to_owned(),
        _ => format!("was retried {} times", retries.len()),
    };
    let happened = format!("call {} failed on {} at {failed_ms} ms, and {then}", call.id, first.instance);
    let all: Vec<String> =
        attempts.iter().map(|attempt| format!("{} at {} ms", attempt.instance, attempt.at_ms)).collect();
    let actual = format!("its attempts: {}", all.join(", "));
    let Some(last) = retries.last() else {
        let actual = format!("{actual}; {}", describe_others(history, health_by_instance, first));
        let violation = Violation::of(titles::SECOND_ATTEMPT, happened, expected, actual);
        let remark = format!("call {} is not retried", call.id);
        return violation.with_remark_at_ms(call.ended_ms.clamp(failed_ms, latest_ms), BALANCER, remark);
    };
    let title = match retries {
        [second] if second.instance != first.instance && has_alternative == Some(false) => titles::SECOND_IS_ALLOWED,
        [second] if second.instance != first.instance => titles::SECOND_AT_ONCE,
        _ => titles::SECOND_ATTEMPT,
    };
    last.violation(title, happened, expected, actual)
}
