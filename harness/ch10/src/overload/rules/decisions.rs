//! The rule that the gate, which admits jobs to the machine, keeps no call waiting for long. A *decision* is a message
//! that starts the call's job, refuses the call, or answers it.

use explore::{Evidence, Verdict, Violation};
use render::explain::plural;
use sim::Lane;

use super::ledger::{Ledger, Record, Timed, is_within};
use super::{REFUSED, checked_ledger, earliest_violation};
use crate::overload::QUICK_DECISIONS;
use crate::overload::contract::{DECISION_MS, Job, Message, Request};
use crate::overload::world::{History, gate, machine};

/// The gate decides about every call in time, unless the call's job is running already when it arrives.
pub fn quick_decisions(history: &History, evidence: &mut Evidence) -> Verdict {
    let ledger = &checked_ledger(history, evidence)?;
    let mut decisions = ledger.records.values().flat_map(|record| &record.decisions);
    evidence.count_many(REFUSED, decisions.any(|it| matches!(it.item, Message::Refused(_))).into());
    earliest_violation(ledger, |job, record| undecided_call(ledger, job, record)).map_err(|violation| {
        let due_us = violation.remark.as_ref().map_or(0, |remark| remark.by_us);
        let jobs = plural(ledger.running_at(due_us), "job");
        let actual = format!("{}; at {} ms the machine had {jobs}", violation.actual, due_us / 1_000);
        Violation { actual, ..violation }
    })
}

/// The violation for the first call of this request that waited too long, with the call's time in microseconds.
fn undecided_call(ledger: &Ledger<'_>, job: Job, record: &Record) -> Option<(u64, Violation)> {
    let next_decision_us =
        |call: &Timed<Request>| record.decisions.iter().map(|it| it.at_us).filter(|at_us| *at_us >= call.at_us).min();
    let is_running = |call: &Timed<Request>| {
        let started = record.starts().filter(|it| it.at_us <= call.at_us);
        // For the gate, a job runs until its result has arrived there.
        let finished = record.values.iter().filter(|it| it.at_us + ledger.latency_us(machine()) < call.at_us);
        started.count() > finished.count()
    };
    let is_late =
        |call: &&Timed<Request>| next_decision_us(call).is_none_or(|at_us| !is_within(at_us - call.at_us, DECISION_MS));
    let call = record.calls.iter().filter(is_late).find(|call| !is_running(call))?;
    let at_ms = call.ms();
    let due_ms = call.ms() + DECISION_MS;
    let got = next_decision_us(call)
        .map_or("no decision".into(), |at_us| format!("a decision after {} ms", (at_us - call.at_us) / 1_000));
    let earlier = record.decisions.iter().rfind(|it| it.at_us < call.at_us);
    let before = earlier.map_or(String::new(), |it| format!("; the gate had sent {:?} at {} ms", it.item, it.ms()));
    let violation = Violation::of(
        QUICK_DECISIONS,
        format!(
            "the gate ({}) got a call for {job} at {at_ms} ms, but had not started or refused it by {due_ms} ms",
            gate()
        ),
        format!("`Start`, `Refused` or `Done` within {DECISION_MS} ms"),
        got + &before,
    );
    // The fine print exempts a call whose job is still in the machine, which matters only if the job was ever started.
    let was_started = record.starts().any(|start| start.at_us <= call.at_us);
    let violation = if was_started { violation.by_fine_print("Decisions") } else { violation };
    let violation = earlier.iter().fold(violation, |violation, it| violation.because(it.event));
    let due_us = call.at_us + DECISION_MS * 1_000;
    let remark = format!("no decision about {job}");
    Some((
        call.at_us,
        violation.about([gate()]).because(call.event).with_remark_at_us(due_us, Lane::from(gate()), remark),
    ))
}
