//! The rules of the overload exercise.
//!
//! This file checks that every request gets exactly one true answer, and has the helpers of the other rules. All of
//! them read the `ledger`, which sorts a run by request. They also count evidence.
//!
//! The terms *call* and *gate* are defined in `overload/mod.rs`.

mod decisions;
mod ledger;
pub mod rates;
mod retries;
mod service;
#[cfg(test)]
mod tests;

use explore::{Evidence, Verdict, Violation};
use render::explain::plural;
use sim::Lane;

use super::ONE_ANSWER;
use super::contract::{Job, Message, PATIENCE_MS};
use super::world::{History, Role};
use ledger::{Record, RequestEntry, is_within};

pub use decisions::quick_decisions;
pub use ledger::Ledger;
pub use retries::retries;
pub use service::{GOOD_REQUESTS, hidden_failures, served_promptly};

/// Evidence: the service has worked at least once.
pub const SERVED: &str = "a request is served";
/// Evidence: a request has ended without a value.
pub const GIVEN_UP: &str = "a client gives up";
/// Evidence: the gate has refused.
pub const REFUSED: &str = "a call is refused";
/// Evidence: a client has retried.
pub const RETRIED: &str = "a client retries";
/// Evidence: a retry has helped.
pub const HIDDEN: &str = "a request is served although the gate has failed its call";

// The titles of the sentences of the contract that have no check of their own.
const TRUE_VALUES: &str = "The gate sends only values that were computed for the request";
const ONLY_REQUESTS: &str = "A client responds only to requests that it has received";
const SAME_REQUEST: &str = "A call carries the request exactly as the client received it";
const NO_LATE_CALL: &str = "A client sends no more calls for a request after responding to it";
const SERVED_AGAIN: &str = "Under light load, a client that has been served for a while keeps being served";
const LITTLE_WASTE: &str = "Few jobs are wasted under overload";
const IMPORTANT_SERVED: &str = "Nearly all important requests are served";
const SHARE_SERVED: &str = "A client that asks for little has nearly all of its requests served";

/// The violation that comes first in time, among those that `rule` finds in the records. Its sentence has to name
/// the job's client.
fn earliest_violation(ledger: &Ledger<'_>, rule: impl Fn(Job, &Record) -> Option<(u64, Violation)>) -> Verdict {
    let violations = ledger.records.iter().filter_map(|(job, record)| Some((job.client, rule(*job, record)?)));
    let earliest = violations.min_by_key(|(_, (at_us, _))| *at_us);
    earliest.map_or(Ok(()), |(client, (_, violation))| Err(violation.about([client])))
}

/// No request has two answers, and no answer has a wrong value. Nor has a `Done` for one of the course's clients. This
/// needs no exact times.
pub fn answers_are_valid(ledger: &Ledger<'_>) -> Verdict {
    earliest_violation(ledger, |job, record| false_value(ledger, job, record).or_else(|| surplus_answer(job, record)))
}

/// A value that was reported for this request but not computed for it, with its time in microseconds.
fn false_value(ledger: &Ledger<'_>, job: Job, record: &Record) -> Option<(u64, Violation)> {
    let has_own_clients = ledger.history.run.extra.clients == Role::Client;
    let is_passed_on = |value| record.answers.iter().any(|answer| answer.item == Some(value));
    let sent = record.decisions.iter().filter_map(|it| match it.item {
        // What the learner's halves tell each other is up to them, unless it reaches the application.
        Message::Done(_, value) if !has_own_clients || is_passed_on(value) => {
            Some(("the gate sent", value, it.at_us, it.event))
        }
        _ => None,
    });
    let got = record.answers.iter().filter_map(|it| Some(("the application got", it.item?, it.at_us, it.event)));
    let (who, value, at_us, event) = sent.chain(got).find(|(_, value, ..)| !record.was_computed(*value))?;
    let computed: Vec<String> = record.values.iter().map(|value| format!("{:?}", value.item)).collect();
    let computed = if computed.is_empty() { "no value".to_owned() } else { computed.join(" and ") };
    let happened = format!("{who} {value:?} for {job}, but the machine computed {computed} for that request");
    let title = if is_passed_on(value) { ONE_ANSWER } else { TRUE_VALUES };
    let violation = Violation::of(title, happened, "a value computed for this request", format!("{value:?}"));

    // Only a run that is shown to the learner (`is_told`) needs the search for where the value came from.
    let records = ledger.records.values().take_while(|_| ledger.history.is_told);
    let values = records.flat_map(|record| &record.values).filter(|it| it.item == value && it.at_us <= at_us);
    let source = values.max_by_key(|it| it.at_us);
    Some((at_us, source.iter().fold(violation.at(event), |violation, it| violation.because(it.event))))
}

/// An answer without a request, or a second answer, with its time in microseconds.
fn surplus_answer(job: Job, record: &Record) -> Option<(u64, Violation)> {
    match (record.request, &record.answers[..]) {
        (None, [answer, ..]) => {
            let happened = format!("{} responded to request {}, which it never received", job.client, job.id);
            Some((
                answer.at_us,
                Violation::of(ONLY_REQUESTS, happened, "responses only to requests that it received", "a response")
                    .at(answer.event),
            ))
        }
        (_, [first, second, ..]) => {
            let happened = format!("{job} got a response at {} ms, and another at {} ms", first.ms(), second.ms());
            let violation =
                Violation::of(ONE_ANSWER, happened, "one response", format!("{} responses", record.answers.len()));
            Some((second.at_us, violation.at(second.event).because(first.event)))
        }
        _ => None,
    }
}

/// The ledger of a run, for any rule to begin with. It fails on a wrong value or a surplus answer. It also counts
/// served requests as evidence, so that code can't pass by doing nothing.
pub fn checked_ledger<'a>(history: &'a History, evidence: &mut Evidence) -> Result<Ledger<'a>, Violation> {
    let ledger = Ledger::of(history);
    evidence.count_many(SERVED, ledger.records.values().any(Record::is_served).into());
    answers_are_valid(&ledger).map(|()| ledger)
}

/// Every request has one true answer in time.
pub fn answers(history: &History, evidence: &mut Evidence) -> Verdict {
    let ledger = &checked_ledger(history, evidence)?;
    for RequestEntry { job, request, record } in ledger.requests() {
        let answer = record.answers.first();
        evidence.count_many(GIVEN_UP, answer.is_some_and(|answer| answer.item.is_none()).into());
        if answer.is_none_or(|answer| !is_within(answer.at_us.saturating_sub(request.at_us), PATIENCE_MS)) {
            let due_ms = request.ms() + PATIENCE_MS;
            let is_open = |it: &Record| it.answers.first().is_none_or(|answer| answer.ms() > due_ms);
            let own =
                ledger.requests().into_iter().filter(|it| it.job.client == job.client && it.request.ms() <= due_ms);
            let open = plural(own.filter(|it| is_open(it.record)).count() as u64, "open request");
            let got = answer.map_or("no response".to_owned(), |answer| format!("a response at {} ms", answer.ms()));
            let violation = Violation::of(
                ONE_ANSWER,
                format!("{job} was made at {} ms, but had no response by {due_ms} ms", request.ms()),
                format!("a response within {PATIENCE_MS} ms, with or without a value"),
                format!("{got}; {}; {} had {open} at {due_ms} ms", describe_calls(record), job.client),
            );
            return Err(at_end_of_request(violation.about([job.client]), RequestEntry { job, request, record }));
        }
    }
    Ok(())
}

/// The violation, shown at the end of a request that was not served as promised.
pub fn at_end_of_request(violation: Violation, RequestEntry { job, request, record }: RequestEntry<'_>) -> Violation {
    let violation = record
        .calls
        .iter()
        .take(1)
        .fold(violation.because(request.event), |violation, call| violation.because(call.event));
    let lane = Lane::from(job.client);
    let remark = format!("no answer to request {}", job.id);
    match record.answers.first() {
        Some(answer) => {
            // A client may give up while its call or the gate's decision is in flight.
            let because = violation.because.iter().copied().filter(|event| *event < answer.event).collect();
            Violation { because, ..violation }.at(answer.event)
        }
        // The deadline includes the whole of its millisecond.
        None => violation.with_remark_at_us(request.at_us + PATIENCE_MS * 1_000 + 999, lane, remark),
    }
}

/// The calls for a request, in words.
fn describe_calls(record: &Record) -> String {
    let Some(last) = record.calls.last() else { return "no call reached the gate".to_owned() };
    let which = if record.calls.len() > 1 { ", the last" } else { "" };
    format!("{} reached the gate{which} at {} ms", plural(record.calls.len() as u64, "call"), last.ms())
}
