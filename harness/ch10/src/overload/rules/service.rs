//! The rules that say when every single request must be served.
//!
//! They apply under *light* load: from the start of a run, after a recovery from overload or faults, and if the
//! server's gate fails only a single call. The [`Ledger`] has the calls and answers of each request.
//!
//! The term *served* is defined in `overload/mod.rs`.

use std::ops::RangeInclusive;

use explore::{Evidence, Verdict, Violation};
use sim::Span;

use super::ledger::{Ledger, RequestEntry, Timed};
use super::{HIDDEN, SERVED_AGAIN, at_end_of_request, checked_ledger, describe_calls};
use crate::overload::contract::{PATIENCE_MS, PROMPT_MS};
use crate::overload::world::{History, Input};
use crate::overload::{FAILURE_HIDDEN, PROMPT, RECOVERS};

/// After this many served requests, a client must hide a failure.
pub const GOOD_REQUESTS: usize = 30;

/// Clients have to recover only if they get a request at least this often.
const MAX_RECOVERY_GAP_MS: u64 = 500;

/// Every request in the measured period is served promptly: from the start of the run, or after recovery.
pub fn served_promptly(history: &History, evidence: &mut Evidence) -> Verdict {
    let ledger = &checked_ledger(history, evidence)?;
    let requests = ledger.requests();
    let judged = history.run.extra.judged;
    let had_trouble = has_trouble_before(history, &requests, judged.from_ms);
    // Shrinking may have removed the requests that clients need to recover.
    let had_recent_request =
        requests.iter().any(|it| (1..=MAX_RECOVERY_GAP_MS).contains(&judged.from_ms.saturating_sub(it.request.ms())));
    let mut due = requests
        .into_iter()
        .filter(|RequestEntry { request, .. }| request.is_in(judged) && (had_recent_request || judged.from_ms == 0));
    let Some(entry) = due.find(|RequestEntry { record, .. }| !record.is_served_within(PROMPT_MS)) else {
        return Ok(());
    };
    let (title, why) = match had_trouble {
        true => (RECOVERS, format!("the service should have recovered by {} ms", judged.from_ms)),
        false => (PROMPT, "nothing had failed".to_owned()),
    };
    Err(not_served(title, ledger, entry, PROMPT_MS, &format!("load was light and {why}")))
}

/// A client that has been served for a while hides one failed call.
pub fn hidden_failures(history: &History, evidence: &mut Evidence) -> Verdict {
    let ledger = &checked_ledger(history, evidence)?;
    let requests = ledger.requests();
    let bursts_ms: Vec<_> = bursts_ms(&requests).collect();
    let is_light = |span: Span| !bursts_ms.iter().any(|it| *it.end() >= span.from_ms && *it.start() < span.until_ms);
    for client in history.nodes() {
        let own: Vec<RequestEntry<'_>> =
            requests.iter().filter(|RequestEntry { job, .. }| job.client == client).copied().collect();
        let failures: Vec<&Timed<()>> = own.iter().flat_map(|RequestEntry { record, .. }| &record.failures).collect();
        for entries in own.windows(GOOD_REQUESTS + 1) {
            let entry @ RequestEntry { request, record, .. } = entries[GOOD_REQUESTS];
            // The fine print *A single failure* sets its conditions for this span, including the deadline's
            // millisecond.
            let span = Span::new(entries[0].request.ms(), request.ms() + PATIENCE_MS + 1);
            let nearby_failures: Vec<_> = failures.iter().filter(|failure| failure.is_in(span)).take(2).collect();
            if nearby_failures.len() > 1
                || entries[..GOOD_REQUESTS].iter().any(|it| !it.record.is_served())
                || !is_light(span)
            {
                continue;
            }
            if !record.is_served() {
                let (title, failed) =
                    if nearby_failures.is_empty() { (SERVED_AGAIN, "none") } else { (FAILURE_HIDDEN, "only one") };
                let good = format!("the previous {GOOD_REQUESTS} were served");
                let although = format!("{good} and {failed} of {client}'s calls failed meanwhile");
                let violation = not_served(title, ledger, entry, PATIENCE_MS, &although);
                return Err(nearby_failures
                    .iter()
                    .fold(violation, |violation, failure| violation.because(failure.event)));
            }
            evidence.count_many(HIDDEN, record.failures.len() as u64);
        }
    }
    Ok(())
}

/// Whether the machine was slow, the gate was told to fail calls, or load was more than light, before this time.
fn has_trouble_before(history: &History, requests: &[RequestEntry<'_>], until_ms: u64) -> bool {
    let mut inputs = history.requests().take_while(|(_, observed, _)| observed.at_ms() < until_ms);
    inputs.any(|(.., input)| !matches!(input, Input::Request(_))) || bursts_ms(requests).any(|it| *it.end() < until_ms)
}

/// The periods in which load is more than light, each from the first to the last of too many requests.
fn bursts_ms(requests: &[RequestEntry<'_>]) -> impl Iterator<Item = RangeInclusive<u64>> {
    const MAX_LIGHT_REQUESTS: usize = 5;
    const WINDOW_MS: u64 = 100;
    let periods =
        requests.windows(MAX_LIGHT_REQUESTS + 1).map(|it| it[0].request.ms()..=it[MAX_LIGHT_REQUESTS].request.ms());
    periods.filter(|period| period.end() - period.start() < WINDOW_MS)
}

/// The violation of a request that was not served within this time. `although` says why it should have been.
fn not_served(
    title: &'static str,
    ledger: &Ledger<'_>,
    entry @ RequestEntry { job, request, record }: RequestEntry<'_>,
    limit_ms: u64,
    although: &str,
) -> Violation {
    let ms = record.answers.first().map_or(0, |answer| answer.ms().saturating_sub(request.ms()));
    let outcome = match record.answers.first().map(|answer| answer.item) {
        None => "never got a response".to_owned(),
        Some(Some(_)) => format!("got its value after {ms} ms"),
        Some(None) => format!("ended without a value after {ms} ms"),
    };
    let happened = format!("{job} (made at {} ms) {outcome}, although {although}", request.ms());
    // The client's earlier calls hint at the cause: an empty retry budget, or an open circuit breaker.
    let (skipped, noun) = if record.calls.is_empty() { (0, "call") } else { (1, "retry") };
    let own = ledger.records.iter().filter(|(other, _)| other.client == job.client);
    let earlier =
        Vec::from_iter(own.flat_map(|(_, it)| it.calls.iter().skip(skipped)).filter(|it| it.at_us < request.at_us));
    let before = match earlier.iter().max_by_key(|it| it.at_us) {
        Some(last) => {
            format!(
                "before this request, {}'s last {noun} was at {} ms ({} in all)",
                job.client,
                last.ms(),
                earlier.len()
            )
        }
        None => format!("before this request, {} had sent no {noun}", job.client),
    };
    let violation = Violation::of(
        title,
        happened,
        format!("a value within {limit_ms} ms"),
        format!("{}; {before}", describe_calls(record)),
    )
    .about([job.client]);
    let end_us = record.answers.first().map_or(request.at_us + PATIENCE_MS * 1_000, |answer| answer.at_us);
    // The gate's last decision that could reach the client before the request ended. A later one can't be the cause.
    let latency_us = ledger.latency_us(job.client);
    let decision = record.decisions.iter().rfind(|decision| decision.at_us + latency_us <= end_us);
    at_end_of_request(decision.iter().fold(violation, |violation, it| violation.because(it.event)), entry)
}
