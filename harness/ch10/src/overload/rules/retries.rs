//! The rules for a client's retries: they keep a minimum distance, and stay within a retry budget.
//!
//! Every call for a request but the first is a retry. The [`Ledger`] has the times at which calls arrived. Latencies
//! are fixed, so these also show when they were sent.
//!
//! The term *call* is defined in `overload/mod.rs`.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use explore::{Evidence, Verdict, Violation};
use render::explain::plural;
use sim::Span;

use super::ledger::{Ledger, Timed};
use super::{NO_LATE_CALL, RETRIED, SAME_REQUEST, checked_ledger, earliest_violation};
use crate::overload::FEW_RETRIES;
use crate::overload::contract::{BACKOFF_MS, Request};
use crate::overload::world::{History, gate};

/// The retries that a client may send in any period, however few requests it gets.
const SPARE_RETRIES: i64 = 10;

/// How many requests pay for one more retry.
const REQUESTS_PER_RETRY: i64 = 10;

/// The requests that a client got and the retries that it sent, at one instant or in a period.
#[derive(Clone, Copy, Default)]
pub struct Counts {
    pub requests: i64,
    pub retries: i64,
}

fn total(counts: &[Counts]) -> Counts {
    Counts { requests: counts.iter().map(|it| it.requests).sum(), retries: counts.iter().map(|it| it.retries).sum() }
}

/// Calls are polite, and no client sends more retries than its budget allows, in any period.
pub fn retries(history: &History, evidence: &mut Evidence) -> Verdict {
    let ledger = &checked_ledger(history, evidence)?;
    calls_are_valid(ledger)?;
    for client in history.nodes() {
        let mut by_us = BTreeMap::<u64, Counts>::new();
        let mut events = BTreeMap::new();
        for (_, record) in ledger.records.iter().filter(|(job, _)| job.client == client) {
            record.request.iter().for_each(|request| by_us.entry(request.at_us).or_default().requests += 1);
            for retry in record.calls.iter().skip(1) {
                let sent_us = retry.at_us - ledger.latency_us(client);
                by_us.entry(sent_us).or_default().retries += 1;
                events.insert(sent_us, retry.event);
                evidence.count(RETRIED);
            }
        }
        let (times_us, instants): (Vec<u64>, Vec<Counts>) = by_us.into_iter().unzip();
        let Some(period) = period_over_budget(&instants) else { continue };
        let first_us = times_us[*period.start()];
        let last_us = times_us[*period.end()];
        let before = total(&instants[..*period.start()]);
        let Counts { requests, retries } = total(&instants[period]);
        let saved = plural(before.requests as u64, "request");
        let spent = plural(before.retries as u64, "time");
        let max_retries = SPARE_RETRIES + requests / REQUESTS_PER_RETRY;
        let span = Span::new(first_us / 1_000, last_us / 1_000);
        let got = plural(requests as u64, "request");
        let violation = Violation::of(
            FEW_RETRIES,
            format!("{client} sent {retries} retries to {} {span}, while receiving {got}", gate()),
            format!(
                "at most {max_retries} retries: {SPARE_RETRIES}, plus one per {REQUESTS_PER_RETRY} requests received"
            ),
            format!("{retries} retries; before that period it had received {saved} and retried {spent}"),
        );
        return Err(violation.about([client, gate()]).at(events[&last_us]).because(events[&first_us]));
    }
    Ok(())
}

/// Calls are for open requests, unchanged, and not too close together.
fn calls_are_valid(ledger: &Ledger<'_>) -> Verdict {
    earliest_violation(ledger, |job, record| {
        let sent_us = |call: &Timed<Request>| call.at_us - ledger.latency_us(job.client);
        if let Some(call) =
            record.calls.iter().find(|call| record.request.is_none_or(|request| request.item != call.item))
        {
            let got =
                record.request.map_or("no such request".to_owned(), |request| format!("Request({:?})", request.item));
            let sent = format!("Call({:?})", call.item);
            let happened = format!("{} sent {sent} to {}, but it had received {got}", job.client, gate());
            return Some((
                call.at_us,
                Violation::of(SAME_REQUEST, happened, "the request exactly as the client received it", sent)
                    .at(call.event),
            ));
        }
        if let Some(answer) = record.answers.first()
            && let Some(call) = record.calls.iter().find(|call| sent_us(call) > answer.at_us)
        {
            let at_ms = sent_us(call) / 1_000;
            let happened = format!(
                "{job} got its response at {} ms, but a call for it was still sent to {} at {at_ms} ms",
                answer.ms(),
                gate()
            );
            let violation =
                Violation::of(NO_LATE_CALL, happened, "no call after the response", format!("a call at {at_ms} ms"));
            return Some((call.at_us, violation.at(call.event).because(answer.event)));
        }
        // Nodes read whole milliseconds, so the contract tolerates an error of less than one.
        let pair = record.calls.windows(2).find(|pair| pair[1].at_us - pair[0].at_us <= (BACKOFF_MS - 1) * 1_000)?;
        let apart = format!("{} ms apart", (pair[1].at_us - pair[0].at_us) / 1_000);
        let happened = format!("two calls for {job} reached {} only {apart}", gate());
        let expected = format!("at least {BACKOFF_MS} ms apart");
        Some((
            pair[1].at_us,
            Violation::of(FEW_RETRIES, happened, expected, apart).at(pair[1].event).because(pair[0].event),
        ))
    })
    .map_err(|violation| violation.about([gate()]))
}

/// The first period with too many retries, as indices of `instants`. Each instant has its requests and its retries.
pub fn period_over_budget(instants: &[Counts]) -> Option<RangeInclusive<usize>> {
    // The debt of a period is the number of requests that are missing to pay for its retries. Of all periods that end
    // here, the one with the greatest debt begins where the debt was last paid off.
    let mut first = 0;
    let mut debt = 0;
    for (last, Counts { requests, retries }) in instants.iter().enumerate() {
        if debt <= 0 {
            first = last;
            debt = 0;
        }
        debt += retries * REQUESTS_PER_RETRY - requests;
        if debt > SPARE_RETRIES * REQUESTS_PER_RETRY {
            return Some(first..=last);
        }
    }
    None
}
