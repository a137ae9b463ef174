//! The properties of the distributed lock that depend on time: deadlines, the order of requests, and message counts.
//!
//! Most apply only once the run is *stable*: the faults have ended, and every delayed message has arrived.
//!
//! The term *greeting* is defined in `mutual_exclusion/mod.rs`.

use std::collections::BTreeMap;

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, TimedFact};
use render::explain::{list_in_words, ms_of_us, plural};
use sim::{Fault, Lane};

use super::super::contract::{ALONE_MS, Answer, LATEST_MS, MESSAGE_MS, RIVALS_MS, Request, SILENCE_MS};
use super::super::world::{History, Locking, Phase};
use super::super::{FEW_MESSAGES, FIRST_COME, FREE_LOCK, GREETINGS};
use super::safety::lock_requests;

/// The evidence that the order of two requests was decided by their times.
pub const QUEUED: &str = "a node is asked more than 10 ms after another that still waits, and enters";

/// The title of the sentence that a message of idle nodes breaks.
const SILENT: &str = "Idle nodes are silent";

/// Whether something has happened that the contract calls a fault. A wrong wall clock is not a fault.
fn has_faults(history: &History) -> bool {
    history.faults.iter().any(|fault| !matches!(fault, Fault::Offset { .. } | Fault::Jump { .. }))
}

/// From when the run is certainly stable, in microseconds.
fn stable_us(history: &History) -> u64 {
    if has_faults(history) { 1_000 * (history.run.heal_ms + LATEST_MS) } else { 0 }
}

/// The words that say from when a deadline is counted, if that is later than `since_us`.
fn once_stable(history: &History, since_us: u64) -> String {
    let stable_us = stable_us(history);
    if stable_us > since_us {
        format!(", counted from {} ms, when the run is certainly stable", stable_us / 1_000)
    } else {
        String::new()
    }
}

/// Calls `visit` for each interval in which no node changes its phase. It gets the phases, the fact that began the
/// interval, and the end of the interval in microseconds.
fn intervals<'a>(
    history: &'a History,
    mut visit: impl FnMut(&[Phase], &'a TimedFact<Locking>, u64) -> Verdict,
) -> Verdict {
    let mut phases = vec![Phase::Idle; history.run.nodes];
    let mut began = None;
    for observed in &history.facts {
        let Some(phase) = phases[observed.node.index()].after(&observed.fact) else { continue };
        if let Some(began) = began.replace(observed) {
            visit(&phases, began, observed.at_us)?;
        }
        phases[observed.node.index()] = phase;
    }
    began.map_or(Ok(()), |began| visit(&phases, began, 1_000 * history.run.end_ms))
}

/// The lock is never free for too long while a node waits.
pub fn a_free_lock_is_taken(history: &History) -> Verdict {
    let stable_us = stable_us(history);
    let mut free_since = None;
    intervals(history, |phases, began, until_us| {
        if phases.contains(&Phase::Inside) || !phases.contains(&Phase::Waiting) {
            free_since = None;
            return Ok(());
        }
        let since: &TimedFact<Locking> = free_since.get_or_insert(began);
        let waiting: Vec<NodeId> = history.nodes().filter(|node| phases[node.index()] == Phase::Waiting).collect();
        let (within_ms, verb) = if waiting.len() == 1 { (ALONE_MS, "was") } else { (RIVALS_MS, "were") };
        let due_us = since.at_us.max(stable_us) + 1_000 * within_ms;
        if until_us <= due_us {
            return Ok(());
        }
        let names = list_in_words(&waiting);
        let since_ms = since.at_ms();
        let due_ms = due_us / 1_000;
        let next = history.answers().find(|(observed, answer)| observed.at_us > due_us && **answer == Answer::Entered);
        let last_request = |node: &NodeId| {
            let requests = history.requests().filter(|(_, it, _)| it.node == *node && it.event <= began.event);
            requests.filter(|(.., request)| **request == Request::Enter).last().map(|(_, asked, _)| asked.event)
        };
        let violation = Violation::of(
            FREE_LOCK,
            format!("no node was inside from {since_ms} ms to {due_ms} ms, and {names} {verb} still waiting"),
            format!("some node enters within {within_ms} ms{}", once_stable(history, since.at_us)),
            next.map_or("no node enters for the rest of the run".to_owned(), |(observed, _)| {
                format!("{} enters at {} ms", observed.node, ms_of_us(observed.at_us))
            }),
        )
        .about(waiting.iter().copied())
        .with_remark_at_us(due_us, Lane::from(waiting[0]), "still waits, and the lock is free")
        .because(since.event);
        Err(waiting.iter().filter_map(last_request).fold(violation, Violation::because))
    })
}

/// No node enters before a node that was asked clearly earlier.
pub fn first_come_first_served(history: &History, evidence: &mut Evidence) -> Verdict {
    let stable_us = stable_us(history);
    let mut open = Vec::new();
    for request in lock_requests(history) {
        open.push(request);
        open.retain(|other| other.entered.is_none_or(|(_, entry)| entry.at_us >= request.asked.at_us));
        let (asked, Some((index, entry))) = (request.asked, request.entered) else { continue };
        for first in open.iter().filter(|first| first.asked.at_us + 1_000 * MESSAGE_MS < asked.at_us) {
            evidence.count(QUEUED);
            // Only the later request has to come in a stable run. By then, news of the earlier one has had time to
            // arrive.
            if asked.at_us >= stable_us && first.is_open_at(index) {
                let node = asked.node;
                let other = first.asked.node;
                let late_ms = asked.at_ms();
                let early_ms = first.asked.at_ms();
                return Err(Violation::of(
                    FIRST_COME,
                    format!("{node} (asked at {late_ms} ms) entered before {other} (asked at {early_ms} ms)"),
                    format!("{other} enters first, because it was asked more than {MESSAGE_MS} ms earlier"),
                    format!("{node} entered at {} ms, while {other} was still waiting", entry.at_ms()),
                )
                .about([node, other])
                .at(entry.event)
                .because(first.asked.event)
                .because(asked.event));
            }
        }
    }
    Ok(())
}

/// Every greeting is output in time.
pub fn greetings_arrive(history: &History) -> Verdict {
    let stable_us = stable_us(history);
    let mut arrivals = BTreeMap::new();
    for (observed, answer) in history.answers() {
        if let Answer::Greeted(number) = answer {
            arrivals.entry((*number, observed.node)).or_insert(observed.at_us);
        }
    }
    for (_, asked, request) in history.requests() {
        let Request::Greet(number, to) = *request else { continue };
        let due_us = asked.at_us.max(stable_us) + 1_000 * MESSAGE_MS;
        let arrival = arrivals.get(&(number, to));
        if arrival.is_none_or(|at_us| *at_us > due_us) {
            let from = asked.node;
            let at_ms = asked.at_ms();
            let due_ms = due_us / 1_000;
            let request = format!("{from} was asked to send it at {at_ms} ms");
            return Err(Violation::of(
                GREETINGS,
                format!("{to} had not output greeting {number} by {due_ms} ms, although {request}"),
                format!("it is output within {MESSAGE_MS} ms{}", once_stable(history, asked.at_us)),
                arrival.map_or("it is never output".to_owned(), |at_us| {
                    format!("it is output at {} ms", ms_of_us(*at_us))
                }),
            )
            .about([to, from])
            .with_remark_at_us(due_us, Lane::from(to), format!("has not output greeting {number}"))
            .because(asked.event));
        }
    }
    Ok(())
}

/// In a run without faults, the nodes have never sent more messages than the requests so far allow.
pub fn messages_are_few(history: &History) -> Verdict {
    if has_faults(history) {
        return Ok(());
    }
    // The contract allows what Lamport's algorithm needs: a request, a reply and a release for each other node.
    let each = 3 * (history.run.nodes as u64 - 1);
    let mut requests = history.requests().peekable();
    let mut enters = 0;
    let mut greets = 0;
    let mut sent = 0;
    for sends in &history.sends {
        while let Some((_, _, request)) = requests.next_if(|(_, asked, _)| asked.at_us <= sends.at_us) {
            enters += u64::from(*request == Request::Enter);
            greets += u64::from(matches!(request, Request::Greet(..)));
        }
        sent += sends.count;
        let max_messages = each * enters + greets;
        if sent > max_messages {
            let sent = plural(sent, "message");
            let at_ms = sends.at_us / 1_000;
            let enters = plural(enters, "request");
            let greets = plural(greets, "greeting");
            let violation = Violation::of(
                FEW_MESSAGES,
                format!("by {at_ms} ms the nodes had sent {sent} for {enters} to enter and {greets}"),
                format!("at most {max_messages}: {each} for each request to enter, and 1 for each greeting"),
                sent,
            );
            // The fine print matters only if later requests might have made up for these messages.
            let violation =
                if requests.peek().is_some() { violation.by_fine_print("Counting messages") } else { violation };
            return Err(violation.with_remark_at_us(
                sends.at_us,
                Lane::from(sends.from),
                "has sent a message too many",
            ));
        }
    }
    Ok(())
}

/// No message is sent long after the last thing that there was to do.
pub fn idle_nodes_are_silent(history: &History) -> Verdict {
    let stable_us = stable_us(history);
    let mut facts = history.facts.iter().peekable();
    let mut phases = vec![Phase::Idle; history.run.nodes];
    let mut busy_us = 0;
    for sends in &history.sends {
        while let Some(observed) = facts.next_if(|observed| observed.at_us <= sends.at_us) {
            let phase = &mut phases[observed.node.index()];
            *phase = phase.after(&observed.fact).unwrap_or(*phase);
            busy_us = if matches!(observed.fact, Fact::Request(_)) { observed.at_us } else { busy_us };
        }
        let is_late = sends.at_us > busy_us.max(stable_us) + 1_000 * SILENCE_MS;
        if is_late && phases.iter().all(|phase| *phase == Phase::Idle) {
            let from = sends.from;
            let to = sends.to;
            let at_ms = sends.at_us / 1_000;
            let since_ms = busy_us / 1_000;
            return Err(Violation::of(
                SILENT,
                format!(
                    "{from} sent a message to {to} at {at_ms} ms, although all nodes had been idle since {since_ms} ms"
                ),
                format!("no message after {SILENCE_MS} ms with nothing to do{}", once_stable(history, busy_us)),
                format!("a message after {} ms", at_ms - since_ms),
            )
            .about([from, to])
            .with_remark_at_us(
                sends.at_us,
                Lane::from(from),
                "has sent a message although all nodes are idle",
            ));
        }
    }
    Ok(())
}
