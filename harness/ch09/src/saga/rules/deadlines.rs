//! The time limits of the saga: by when a trip must be answered and must have ended, and by when disks must be small
//! again. The rules replay the history into a [`Ledger`], and look at each trip when its deadline comes.
//!
//! The facts of a history are a client's request (`Request`), an answer (`Output`), a crash, or a service's journal of
//! bookings and cancellations as its guard shows it (`Shows`).
//!
//! The terms *leg*, *guard* and *pivot* are defined in `saga/mod.rs`.

use explore::{Evidence, Verdict, Violation};
use harness::processes::{self, Fact, Monitor, Seen, TimedFact};
use harness::{Either, NodeId};
use render::explain::{plural, thousands};
use sim::{Codec, Fault, Lane, Span};

use super::causes::{answer, with_causes};
use super::ledger::{Counts, ENDED, Ledger, TripState};
use super::titles::{ANSWERS, DISKS, ENDS, ENDS_SOON, KEEPS_CALLS, NO_WAITING, STAYS_ENDED, UNLESS_REFUSED};
use crate::saga::calls::{Action, Outage};
use crate::saga::contract::*;
use crate::saga::world::journal::{LAST_SEAT, SOLD_OUT};
use crate::saga::world::{Agency, coordinator};

/// The evidence that [`nobody_waits`] counts.
pub const BOOKED_IN_TIME: &str = "a trip that meets no fault is booked";

type History = processes::History<Agency>;

/// A trip at the moment of a deadline.
struct TripAtDeadline<'a> {
    history: &'a History,
    /// The observed state of the agency by then.
    ledger: &'a Ledger,
    /// The observed state of the trip by then.
    state: &'a TripState,
    /// The index of the trip's request among the facts.
    index: usize,
    /// The trip's request.
    requested: &'a TimedFact<Agency>,
    due_ms: u64,
}

impl TripAtDeadline<'_> {
    /// A violation that is shown at the deadline, in the diagram column of the node that had to act. If `happened`
    /// names nodes, that one comes first.
    fn missed(&self, title: &'static str, node: NodeId, happened: String, expected: impl Into<String>) -> Violation {
        let lane = Lane::from(node);
        let words = format!("time is up for trip {}", self.state.trip.id);
        let violation = self.state.violation(title, happened, expected).because(self.requested.event);
        let violation = with_causes(violation, &self.state.trip, &facts_until(self.history, self.due_ms));
        // The deadline includes the whole of its millisecond.
        violation.with_remark_at_us(self.due_ms * 1_000 + 999, lane, words)
    }

    /// The violation of a trip that was not booked, although it met no fault and no refusal.
    fn given_up(&self) -> Violation {
        let id = self.state.trip.id;
        let facts = facts_until(self.history, self.due_ms);
        let happened = format!("trip {id} did not end up booked, although it met no fault and no service refused it");
        let expected = "all legs are booked, and the response is `Booked`";
        let Some(cancelled) = answer(id, &facts)
            .filter(|answer| answer.at_us >= self.requested.at_us && self.state.answer == Some(Outcome::Cancelled))
        else {
            return self.missed(UNLESS_REFUSED, coordinator(), happened, expected);
        };
        let after_ms = (cancelled.at_us - self.requested.at_us) / 1_000;
        let happened = format!("{happened}; the client was told `Cancelled` after {after_ms} ms");
        self.state.violation(UNLESS_REFUSED, happened, expected).because(self.requested.event).at(cancelled.event)
    }
}

/// The facts up to the end of this millisecond.
fn facts_until(history: &History, until_ms: u64) -> Vec<Seen<'_, Agency>> {
    let facts = history.facts.iter().take_while(|observed| observed.at_ms() <= until_ms);
    facts
        .map(|observed| Seen {
            at_us: observed.at_us,
            node: observed.node,
            event: observed.event,
            fact: &observed.fact,
        })
        .collect()
}

/// Judges each trip at its deadline, if the run lasts that long. `due_ms` turns the time of a request into a deadline,
/// and must keep their order. Returns the ledger at the end of the run.
fn at_deadlines(
    history: &History,
    due_ms: impl Fn(u64) -> u64,
    mut rule: impl FnMut(&TripAtDeadline<'_>) -> Verdict,
) -> Result<Ledger, Violation> {
    // This ledger only counts calls. The properties without a deadline are checked by other rules.
    let mut ledger = Ledger::new(&[]);
    let mut facts = history.facts.iter().peekable();
    for (index, requested, request) in history.requests() {
        let Either::First(trip) = request else { continue };
        let due_ms = due_ms(requested.at_ms());
        while let Some(observed) = facts.next_if(|observed| observed.at_ms() <= due_ms) {
            ledger.see(observed.node, &observed.fact)?;
        }
        if due_ms < history.run.end_ms {
            rule(&TripAtDeadline {
                history,
                ledger: &ledger,
                state: &ledger.trips[&trip.id],
                index,
                requested,
                due_ms,
            })?;
        }
    }
    facts.try_for_each(|observed| ledger.see(observed.node, &observed.fact))?;
    Ok(ledger)
}

/// Every trip ends in time, and then stays as it is.
pub fn trips_end(history: &History) -> Verdict {
    // An outage of a service is a fault too. The outages of a run are in `run.extra`.
    let heal_ms = history.run.extra.iter().map(|outage| outage.until_ms).fold(history.run.heal_ms, u64::max);
    let end_ms = thousands(END_MS);
    let mut ended = Vec::new();
    let at_its_end = |deadline: &TripAtDeadline<'_>| {
        let id = deadline.state.trip.id;
        ended.push((id, deadline.state.counts.clone(), deadline.due_ms));
        let Some((node, why)) = deadline.state.unfinished() else { return Ok(()) };
        let due_ms = thousands(deadline.due_ms);
        let happened = format!("trip {id} has not ended by {due_ms} ms, after {end_ms} ms without a fault: {why}");
        Err(deadline.missed(ENDS, node, happened, ENDED).about([node]))
    };
    let ledger = at_deadlines(history, |request_ms| request_ms.max(heal_ms) + END_MS, at_its_end)?;
    match ended.iter().find(|(id, counts, _)| ledger.trips[id].counts != *counts) {
        Some((id, counts, due_ms)) => stays_as_it_is(history, *id, counts, *due_ms),
        None => Ok(()),
    }
}

/// The legs of a trip keep the `counts` that they had at its deadline.
fn stays_as_it_is(history: &History, id: u64, counts: &[Counts], due_ms: u64) -> Verdict {
    let total = |counts: &[Counts]| counts.iter().map(|leg| leg.booked + leg.cancelled).sum::<u32>();
    let mut ledger = Ledger::new(&[]);
    for observed in &history.facts {
        ledger.see(observed.node, &observed.fact)?;
        let Some(state) = ledger.trips.get(&id).filter(|it| observed.at_ms() > due_ms && it.counts != counts) else {
            continue;
        };
        let (title, did) =
            if total(&state.counts) < total(counts) { (KEEPS_CALLS, "forgot") } else { (STAYS_ENDED, "made") };
        let happened = format!(
            "{} {did} a call for trip {id} after the trip's deadline of {} ms",
            observed.node,
            thousands(due_ms)
        );
        let expected = "after a trip's deadline, none of its legs changes";
        let violation = state.violation(title, happened, expected).about([observed.node]);
        return Err(with_causes(violation, &state.trip, &facts_until(history, due_ms)).at(observed.event));
    }
    Ok(())
}

/// A client does not wait long for a leg before the pivot.
pub fn gives_up(history: &History) -> Verdict {
    let in_time = |deadline: &TripAtDeadline<'_>| {
        // The contract's *Giving up* does not apply if the coordinator has crashed. Whether an answer is true is
        // checked by the ledger.
        let TripState { trip, answer: None, has_coordinator_crashed: false, .. } = deadline.state else {
            return Ok(());
        };
        let mut missing = deadline.state.legs(|leg| leg.booked == 0);
        // A guard that crashed in a handler may have booked the leg without showing it yet (`is_up_to_date`).
        let Some(leg) = missing.find(|leg| leg.index < trip.pivot && deadline.ledger.is_up_to_date(leg)) else {
            return Ok(());
        };
        let id = trip.id;
        let index = leg.index;
        let answer_ms = thousands(ANSWER_MS);
        Err(deadline.missed(
            ANSWERS,
            coordinator(),
            format!("trip {id} still has no response {answer_ms} ms after its request, and leg {index} is not booked"),
            "the coordinator gives up and responds `Cancelled` by then, because that leg comes before the pivot",
        ))
    };
    at_deadlines(history, |request_ms| request_ms + ANSWER_MS, in_time).map(drop)
}

/// Every trip that meets no fault ends soon, and is booked unless a service refuses it.
pub fn nobody_waits(history: &History, evidence: &mut Evidence) -> Verdict {
    let downtimes = downtimes(history);
    let in_time = |deadline: &TripAtDeadline<'_>| {
        if meets_a_fault(history, &downtimes, deadline) {
            return Ok(());
        }
        let id = deadline.state.trip.id;
        let answer_ms = thousands(ANSWER_MS);
        if let Some((node, why)) = deadline.state.unfinished() {
            let happened = format!("trip {id} met no fault, but has not ended {answer_ms} ms after its request: {why}");
            let is_open = |other: &TripState| other.trip.id != id && other.unfinished().is_some();
            let title = if deadline.ledger.trips.values().any(is_open) { NO_WAITING } else { ENDS_SOON };
            return Err(deadline.missed(title, node, happened, ENDED).about([node]));
        }
        if deadline.state.answer == Some(Outcome::Booked)
            && deadline.state.counts.iter().all(|leg| leg.booked > leg.cancelled)
        {
            evidence.count(BOOKED_IN_TIME);
        } else if !deadline.state.trip.legs.iter().any(|leg| may_be_refused(history, deadline, leg)) {
            return Err(deadline.given_up());
        }
        Ok(())
    };
    at_deadlines(history, |request_ms| request_ms + ANSWER_MS, in_time).map(drop)
}

/// Whether the item of a leg was sold out at some time between the request and the deadline.
fn may_be_refused(history: &History, deadline: &TripAtDeadline<'_>, leg: &Leg) -> bool {
    let Some(Some(Service(before))) = history.view(leg.guard, deadline.index) else { return true };
    deadline.ledger.journals[&leg.guard].may_have_refused(leg, before)
}

/// Each time that a node was down: from its crash to the first view that it shows afterwards.
fn downtimes(history: &History) -> Vec<(NodeId, Span)> {
    let crashes = history.facts.iter().enumerate().filter(|(_, observed)| matches!(observed.fact, Fact::Crashed));
    let downtime = |(index, crash): (usize, &TimedFact<Agency>)| {
        let mut later = history.facts[index..].iter().filter(|observed| observed.node == crash.node);
        let back = later.find(|observed| matches!(observed.fact, Fact::Shows(_)));
        (crash.node, Span::new(crash.at_ms(), back.map_or(u64::MAX, TimedFact::at_ms)))
    };
    crashes.map(downtime).collect()
}

/// For each link, how many messages were sent before a trip's request, and how many by its deadline. The index of a
/// link is `sender * nodes + receiver`.
fn messages_sent(history: &History, deadline: &TripAtDeadline<'_>) -> Vec<(u64, u64)> {
    let mut sent = vec![(0, 0); history.run.nodes.pow(2)];
    for sends in history.sends.iter().take_while(|sends| sends.at_us / 1_000 <= deadline.due_ms) {
        let (before, by_then) = &mut sent[sends.from.index() * history.run.nodes + sends.to.index()];
        *before += if sends.at_us < deadline.requested.at_us { sends.count } else { 0 };
        *by_then += sends.count;
    }
    sent
}

/// Whether a fault may have hit a trip before its deadline. The contract's fine print *No fault* defines that. Where
/// the history can't tell, the answer is yes, so that correct code is not blamed.
fn meets_a_fault(history: &History, downtimes: &[(NodeId, Span)], deadline: &TripAtDeadline<'_>) -> bool {
    let legs = &deadline.state.trip.legs;
    let request_ms = deadline.requested.at_ms();
    let is_involved = |node: &NodeId| *node == coordinator() || legs.iter().any(|leg| leg.guard == *node);
    let overlaps = |span: &Span| span.from_ms <= deadline.due_ms && request_ms <= span.until_ms;
    let sent = messages_sent(history, deadline);
    let hits = |fault: &Fault| match fault {
        Fault::Partition { side, span } => overlaps(span) && side.iter().any(is_involved),
        Fault::OneWay { from, to, span } => {
            overlaps(span) && from.iter().any(is_involved) && to.iter().any(is_involved)
        }
        Fault::SlowLink { from, to, span, .. } => overlaps(span) && is_involved(from) && is_involved(to),
        Fault::Lossy { span, .. } | Fault::Duplicating { span, .. } | Fault::Jittery { span, .. } => overlaps(span),
        // These faults have no time. They hit the nth message of a link, if that is sent before the faults end.
        Fault::Lose { from, to, nth } | Fault::Duplicate { from, to, nth, .. } | Fault::Delay { from, to, nth, .. } => {
            let (before, by_then) = sent[from.index() * history.run.nodes + to.index()];
            is_involved(from)
                && is_involved(to)
                && request_ms <= history.run.heal_ms
                && (before + 1..=by_then).contains(&(*nth).into())
        }
        // Crashes are covered by `downtimes`, and a wrong wall clock excuses nothing.
        Fault::Crash { .. } | Fault::Jump { .. } | Fault::Offset { .. } => false,
        _ => request_ms <= history.run.heal_ms,
    };
    // A trip that no service can refuse has nothing to cancel, so failing cancellations don't excuse it.
    let may_cancel = legs.iter().any(|leg| [SOLD_OUT, LAST_SEAT].contains(&leg.item));
    let fails = |outage: &Outage| {
        is_involved(&outage.guard)
            && overlaps(&Span::new(outage.from_ms, outage.until_ms))
            && (outage.action == Action::Book || may_cancel)
    };
    let is_down = |(node, span): &(NodeId, Span)| is_involved(node) && overlaps(span);
    history.faults.iter().any(hits) || history.run.extra.iter().any(fails) || downtimes.iter().any(is_down)
}

/// Every disk is small at the end of the run.
pub fn disks_are_small(history: &History) -> Verdict {
    for (node, &(records, bytes)) in history.nodes().zip(&history.disks) {
        let service = history.view(node, history.facts.len()).and_then(Option::as_ref);
        let bytes = bytes.saturating_sub(service.map_or(0, |service| service.to_bytes().len()));
        if records > SETTLED_RECORDS || bytes > SETTLED_BYTES {
            let besides = if service.is_some() { " besides one copy of its service" } else { "" };
            let holds = format!("{} and {} bytes{besides}", plural(records as u64, "record"), thousands(bytes as u64));
            let violation = Violation::of(
                DISKS,
                format!(
                    "{node} still has too much on its disk after {} ms with no faults and no requests",
                    thousands(SETTLE_MS)
                ),
                format!("at most {SETTLED_RECORDS} records and {SETTLED_BYTES} bytes{besides}"),
                holds,
            )
            .by_fine_print("Bytes");
            return Err(history.missing(violation.about([node]), node, "its disk is not small again"));
        }
    }
    Ok(())
}
