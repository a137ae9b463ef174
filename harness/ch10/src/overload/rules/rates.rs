//! The rules about rates under steady overload: goodput, priority for important requests, and fairness between clients.
//!
//! They hold in every sliding window (*period*) of the measured part of a run. The preconditions of each rule are read
//! from the run, because shrinking a failing run may have removed a stream of requests or a slowdown.
//!
//! The term *served* is defined in `overload/mod.rs`.

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use render::explain::plural;
use sim::{Lane, Span};

use super::ledger::{Ledger, RequestEntry, Timed};
use super::{IMPORTANT_SERVED, LITTLE_WASTE, SHARE_SERVED, at_end_of_request, checked_ledger};
use crate::overload::contract::CAPACITY_PER_S;
use crate::overload::world::{History, Input, client};
use crate::overload::{FAIRNESS, GOODPUT, IMPORTANT_FIRST};

/// Evidence: goodput was measured.
pub const OVERLOADED: &str = "there are more requests than the machine can do";
/// Evidence: a gate had to choose, and chose well.
pub const PREFERRED: &str = "the requests that must be served are served while others are not";

/// The length of a period, in seconds.
pub const PERIOD_S: u64 = 2;

/// The least load at which goodput is judged, in requests per period. This and the percentages below are the contract's
/// numbers.
const OVERLOAD: usize = 120 * PERIOD_S as usize;

/// The least goodput, as a percentage of the capacity.
const GOODPUT_PERCENT: u64 = 80;

/// The percentage of jobs that may be wasted.
const WASTE_PERCENT: u64 = 5;

/// The percentage of preferred requests that may be lost.
const LOSS_PERCENT: usize = 10;

/// The periods within the judged time, one every 100 ms, each with the requests that were made in it.
fn periods<'a, 'b>(
    history: &History,
    requests: &'a [RequestEntry<'b>],
) -> impl Iterator<Item = (Span, &'a [RequestEntry<'b>])> {
    let judged = history.run.extra.judged;
    let length_ms = PERIOD_S * 1_000;
    let before = move |at_ms| requests.partition_point(|RequestEntry { request, .. }| request.ms() < at_ms);
    let starts_ms = (judged.from_ms..=judged.until_ms - length_ms).step_by(100);
    starts_ms.map(move |ms| (Span::new(ms, ms + length_ms), &requests[before(ms)..before(ms + length_ms)]))
}

/// Enough requests are served, and few jobs are wasted.
pub fn goodput(history: &History, evidence: &mut Evidence) -> Verdict {
    let ledger = &checked_ledger(history, evidence)?;
    // Earlier trouble has ended before the measured part. So a slowdown that reaches into it is the speed for all of
    // it.
    let percent = history.requests().find_map(|(_, observed, input)| match *input {
        Input::Slow { percent, for_ms } if observed.at_ms() + for_ms > history.run.extra.judged.from_ms => {
            Some(percent)
        }
        _ => None,
    });
    let capacity = CAPACITY_PER_S * PERIOD_S * percent.unwrap_or(100) / 100;
    let jobs = jobs(ledger);
    for (period, requests) in periods(history, &ledger.requests()).filter(|(_, requests)| requests.len() >= OVERLOAD) {
        evidence.count(OVERLOADED);
        let finished: Vec<&Timed<Work>> = jobs.iter().filter(|job| job.is_in(period)).collect();
        let wasted: Vec<_> = finished.iter().copied().filter(|job| job.item == Work::Wasted).collect();
        let work = format!("the machine finished {} ({} wasted)", plural(finished.len() as u64, "job"), wasted.len());
        let offered = requests.len();
        let count = ledger.served_in(period);
        let min_served = capacity * GOODPUT_PERCENT / 100;
        if count < min_served {
            let left = ledger.running_at(period.until_ms * 1_000);
            let waits_ms = requests.iter().filter_map(|RequestEntry { request, record, .. }| {
                Some(record.starts().next()?.ms().saturating_sub(request.ms()))
            });
            let waited = waits_ms.max().map_or("no job was started for these requests".to_owned(), |ms| {
                format!("jobs started up to {ms} ms after their request")
            });
            let violation = Violation::of(
                GOODPUT,
                format!("{period}, only {count} of {offered} requests were served"),
                format!(
                    "at least {min_served} served, since the machine could do about {capacity} jobs in {PERIOD_S} s"
                ),
                format!("{work} and had {left} left to do; {waited}"),
            );
            let lost = requests.iter().find(|RequestEntry { record, .. }| !record.is_served());
            return Err(match lost {
                Some(entry) => at_end_of_request(violation, *entry),
                None => violation.with_remark_at_ms(period.until_ms, Lane::WORLD, "too few requests were served"),
            });
        }
        little_waste(ledger, period, finished.len(), &wasted)?;
    }
    Ok(())
}

/// Few of the jobs that have finished in a period are wasted.
fn little_waste(ledger: &Ledger<'_>, period: Span, finished: usize, wasted: &[&Timed<Work>]) -> Verdict {
    if let Some(first) = wasted.iter().min_by_key(|job| job.at_us)
        && 100 * wasted.len() as u64 > WASTE_PERCENT * finished as u64
    {
        let served = ledger.records.values().filter(|record| record.is_served());
        let again =
            served.flat_map(|record| &record.values).filter(|it| wasted.iter().any(|job| job.event == it.event));
        let violation = Violation::of(
            LITTLE_WASTE,
            format!("{period}, the machine wasted {} of the {finished} jobs that it finished", wasted.len()),
            format!("at most {WASTE_PERCENT} % wasted; a job is wasted if its value serves no request"),
            format!("{} wasted, {} of them for a request that another job served", wasted.len(), again.count()),
        );
        let record = ledger.records.values().find(|record| record.values.iter().any(|it| it.event == first.event));
        let starts = record.into_iter().flat_map(|record| record.starts().take(2)).filter(|it| it.event < first.event);
        return Err(starts.fold(violation.at(first.event), |violation, start| violation.because(start.event)));
    }
    Ok(())
}

/// Whether the value of a finished job has served a request.
#[derive(Clone, Copy, PartialEq)]
enum Work {
    Useful,
    Wasted,
}

/// All finished jobs. At most one job of a request is useful: the first whose value the client has answered with in
/// time.
fn jobs(ledger: &Ledger<'_>) -> Vec<Timed<Work>> {
    let mut jobs = Vec::new();
    for record in ledger.records.values() {
        let useful =
            record.values.iter().position(|value| record.is_served() && Some(value.item) == record.answers[0].item);
        for (nth, &Timed { at_us, event, .. }) in record.values.iter().enumerate() {
            jobs.push(Timed { at_us, event, item: if Some(nth) == useful { Work::Useful } else { Work::Wasted } });
        }
    }
    jobs
}

/// Nearly all important requests are served. No schedule has more of them than the contract allows.
pub fn important_first(history: &History, evidence: &mut Evidence) -> Verdict {
    for (period, requests) in periods(history, &checked_ledger(history, evidence)?.requests()) {
        let is_protected = |RequestEntry { request, .. }: &RequestEntry<'_>| request.item.important;
        let title = if requests.iter().all(is_protected) { IMPORTANT_SERVED } else { IMPORTANT_FIRST };
        few_are_lost(title, requests, is_protected, evidence, &format!("important requests were made {period}"))
            .map_err(|violation| {
                let own = requests.iter().filter(|entry| is_protected(entry)).count();
                let load =
                    format!("{} important and {} ordinary requests a second", per_s(own), per_s(requests.len() - own));
                Violation { actual: format!("{}, under a load of {load}", violation.actual), ..violation }
            })?;
    }
    Ok(())
}

/// Nearly all requests of a client that asks for little are served.
pub fn fairness(history: &History, evidence: &mut Evidence) -> Verdict {
    // All nodes but the gate and the machine are clients.
    let clients = history.run.nodes - 2;
    let share = (CAPACITY_PER_S * PERIOD_S) as usize / clients;
    let ledger = &checked_ledger(history, evidence)?;
    for (period, requests) in periods(history, &ledger.requests()) {
        let is_greedy =
            |client| requests.iter().filter(|RequestEntry { job, .. }| job.client == client).count() > share;
        let title = if (0..clients).map(client).any(is_greedy) { FAIRNESS } else { SHARE_SERVED };
        for client in (0..clients).map(client) {
            let is_protected = |RequestEntry { job, .. }: &RequestEntry<'_>| job.client == client;
            // The contract protects only a client that asks for at most 3/4 of its share.
            if 4 * requests.iter().filter(|entry| is_protected(entry)).count() <= 3 * share {
                few_are_lost(
                    title,
                    requests,
                    is_protected,
                    evidence,
                    &format!("requests were made at {client} {period}"),
                )
                .map_err(|violation| {
                    let share = format!("{} a second ({CAPACITY_PER_S} ÷ {clients} clients)", per_s(share));
                    let expected =
                        format!("{}, since {client} asks for at most 3/4 of its share of {share}", violation.expected);
                    Violation { expected, actual: describe_loads(ledger, period, requests, client), ..violation }
                        .about([client])
                })?;
            }
        }
    }
    Ok(())
}

/// The rate of this many requests in a period.
fn per_s(requests: usize) -> f64 {
    requests as f64 / PERIOD_S as f64
}

/// Describes each client's load in the period, and how often the victim and the busiest client were served before it.
fn describe_loads(ledger: &Ledger<'_>, period: Span, requests: &[RequestEntry<'_>], victim: NodeId) -> String {
    let request_count =
        |client: &NodeId| requests.iter().filter(|RequestEntry { job, .. }| job.client == *client).count();
    let clients = (0..ledger.history.run.nodes - 2).map(client);
    let loads = Vec::from_iter(clients.clone().map(|client| format!("{} at {client}", per_s(request_count(&client)))));
    let served = |client: NodeId| {
        let own = ledger.records.iter().filter(|(job, record)| job.client == client && record.is_served());
        format!("{} at {client}", own.filter(|(_, record)| record.answers[0].ms() < period.from_ms).count())
    };
    let busiest = clients.filter(|client| *client != victim).max_by_key(request_count);
    let before = Vec::from_iter([victim].into_iter().chain(busiest).map(served)).join(", ");
    format!("requests a second: {}\nrequests served before {} ms: {before}", loads.join(", "), period.from_ms)
}

/// Few of the requests that `is_protected` selects are lost. `description` names them.
fn few_are_lost(
    title: &'static str,
    requests: &[RequestEntry<'_>],
    is_protected: impl Fn(&RequestEntry<'_>) -> bool,
    evidence: &mut Evidence,
    description: &str,
) -> Verdict {
    let (own, others): (Vec<RequestEntry<'_>>, Vec<RequestEntry<'_>>) =
        requests.iter().partition(|entry| is_protected(entry));
    let lost: Vec<_> = own.iter().filter(|RequestEntry { record, .. }| !record.is_served()).collect();
    let max_lost = (own.len() * LOSS_PERCENT).div_ceil(100);
    let others_served = others.iter().filter(|RequestEntry { record, .. }| record.is_served()).count();
    if lost.len() <= max_lost {
        evidence.count_many(PREFERRED, (lost.len() < own.len() && others_served < others.len()).into());
        return Ok(());
    }
    let count = lost.len();
    let all = own.len();
    let violation = Violation::of(
        title,
        format!("{all} {description}, and {count} of them were not served, although {others_served} others were"),
        format!("at most {max_lost} unserved ({LOSS_PERCENT} %)"),
        format!("{count} unserved"),
    );
    // The choice that went against the first of them: another job was started while it was open.
    let RequestEntry { record, .. } = lost[0];
    let open = record.calls.first().zip(record.answers.first()).map_or(0..0, |(call, answer)| call.at_us..answer.at_us);
    let starts = others
        .iter()
        .flat_map(|RequestEntry { record, .. }| record.starts())
        .filter(|start| open.contains(&start.at_us));
    let violation = starts
        .min_by_key(|start| start.at_us)
        .iter()
        .fold(violation, |violation, start| violation.because(start.event));
    Err(at_end_of_request(violation, *lost[0]))
}
