//! The rules for leader leases. A leader reports `confirmed_ms`: a time at which a majority certainly followed it.
//! For `LEASE_MS` after that, no other node may be elected, so nodes have to wait before they vote.
//!
//! `Fact::Shows` has a node's state after a handler, and a `Reign` is a period in which one node leads.
//!
//! The term *fine print* is defined in `ch07/src/lib.rs`.

use std::mem;

use explore::{Evidence, Verdict, Violation};
use harness::processes::{Fact, History, no_verdict};
use shared_log::LEASE_MS;
use sim::{EventId, Fault, NodeId, When};

use super::super::contract::FRESH_MS;
use super::super::world::OnTop;
use super::super::{LEASE, TRUTH};
use crate::raft::invariants::Invariant;
use crate::raft::judges::keeps;
use crate::raft::reigns::{Reign, reigns};
use crate::raft::{Index, Role, Term};

pub const CONFIRMED: &str = "a leader is confirmed";

// The sentences of the contract that have no check of their own.
const WAITS: &str = "A node does not vote while a lease may still be valid";
const FRESH: &str = "A leader is confirmed regularly while a majority responds";

/// The reason for a former leader's wait. The fine print says from when that wait counts.
const WAS_CONFIRMED: &str = "was last confirmed as the leader";

/// The drift of a clock up to which leases must hold.
const MAX_DRIFT_PPM: i32 = 1_000;
/// Allows for that drift, and for clocks that show whole milliseconds.
const CLOCK_TOLERANCE_MS: u64 = 2;

/// Whether a leader has to be confirmed regularly in this run.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Renewal {
    Required,
    Optional,
}

/// No other node is elected for some time after a leader was confirmed. While a majority is up and nothing else fails,
/// the leader is confirmed regularly. Clocks may be a thousandth off, and show whole milliseconds.
pub fn leases(history: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    keeps(history, evidence, &[Invariant::Votes])?;
    // The contract asks for renewals only "while a majority is up and nothing else fails". So the only fault that may
    // occur is a node that is down for the whole run.
    let is_down = |fault: &Fault| matches!(fault, Fault::Crash { when: When::At(0), back_after_ms: None, .. });
    let renewal = if history.faults.iter().all(is_down) { Renewal::Required } else { Renewal::Optional };
    leases_hold(history, evidence, renewal)
}

/// The part of [`leases`] that holds under any faults of the playground. No lease is promised if a clock runs too
/// fast.
pub fn leases_in_a_play(history: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    let is_fast = |fault: &Fault| matches!(fault, Fault::Drift { ppm, .. } if ppm.abs() > MAX_DRIFT_PPM);
    if history.faults.iter().any(is_fast) {
        no_verdict(evidence)
    } else {
        leases_hold(history, evidence, Renewal::Optional)
    }
}

/// No node votes or is elected during a lease.
fn leases_hold(history: &History<OnTop>, evidence: &mut Evidence, renewal: Renewal) -> Verdict {
    confirmations_are_true(history, evidence, renewal)?;
    waits_before_voting(history)
}

/// The last known state of a node that is up.
#[derive(Clone)]
struct Voter {
    term_and_vote: (Term, Option<NodeId>),
    confirmed_ms: Option<u64>,
    last_index: Index,
    wait: Wait,
}

/// The last event after which a node has to wait before it votes.
#[derive(Clone, Copy)]
struct Wait {
    since_ms: u64,
    why: &'static str,
    cause: EventId,
}

/// A node does not vote for some time after its boot, after it heard from a leader, or after it was confirmed as the
/// leader. That time may last beyond the moment at which it learns that it no longer leads.
fn waits_before_voting(history: &History<OnTop>) -> Verdict {
    let mut voters = vec![None; history.run.nodes];
    for observed in &history.facts {
        let node = observed.node;
        let now_ms = observed.at_ms();
        let view = match &observed.fact {
            Fact::Shows(view) => view,
            Fact::Crashed => {
                voters[node.index()] = None;
                continue;
            }
            _ => continue,
        };
        let term = view.raft.term;
        let vote = view.raft.vote;
        let confirmed_ms = view.standing.confirmed_ms;
        let last_index = view.raft.log.last();
        let wait_from = |since_ms, why| Wait { since_ms, why, cause: observed.event };
        let booted =
            Voter { term_and_vote: (term, vote), confirmed_ms: None, last_index, wait: wait_from(now_ms, "booted") };
        let voter = voters[node.index()].get_or_insert(booted);
        let is_new = mem::replace(&mut voter.term_and_vote, (term, vote)) != (term, vote);
        let Wait { since_ms, why, cause } = voter.wait;
        if let Some(whom) = vote
            && is_new
            && now_ms + CLOCK_TOLERANCE_MS < since_ms + LEASE_MS
        {
            let name = if whom == node { "itself".to_owned() } else { whom.to_string() };
            let violation = Violation::of(
                WAITS,
                format!("{node} {why} at {since_ms} ms, and voted for {name} in term {term} too soon, at {now_ms} ms"),
                format!("no vote for {LEASE_MS} ms, until {} ms", since_ms + LEASE_MS),
                format!("a vote after {} ms", now_ms.saturating_sub(since_ms)),
            );
            let violation = if why == WAS_CONFIRMED { violation.by_fine_print("Waiting to vote") } else { violation };
            let violation = violation.about([node, whom]).at(observed.event).because(cause);
            return Err(if why == WAS_CONFIRMED { violation.mentioning_ms(since_ms) } else { violation });
        }
        let has_grown = mem::replace(&mut voter.last_index, last_index) < last_index;
        // The contract gives `confirmed_ms` a meaning only at a leader. It is on the node's own clock, so its age is
        // used to find the simulated time.
        if view.raft.role == Role::Leader && mem::replace(&mut voter.confirmed_ms, confirmed_ms) != confirmed_ms {
            if let Some(age_ms) = view.age_ms {
                voter.wait = wait_from(now_ms.saturating_add_signed(-age_ms), WAS_CONFIRMED);
            }
        } else if view.raft.role == Role::Follower && has_grown && observed.on_arrival {
            // The checker can't recognize the learner's heartbeats. But a follower whose log grows when a message
            // arrives has certainly heard from a leader.
            voter.wait = wait_from(now_ms, "received missing entries from a leader");
        }
    }
    Ok(())
}

/// The last confirmation of a node as the leader.
#[derive(Clone, Default)]
struct Confirmation {
    /// The last `confirmed_ms` that it has reported, by its own clock.
    reported_ms: Option<u64>,
    /// The simulated time at which it was elected or last confirmed. `None` while it does not lead.
    renewed_ms: Option<u64>,
}

/// No `confirmed_ms` lies in the future, and no other node is elected within a lease of it.
fn confirmations_are_true(history: &History<OnTop>, evidence: &mut Evidence, renewal: Renewal) -> Verdict {
    let leaderships = reigns(history);
    let mut confirmations = vec![Confirmation::default(); history.run.nodes];
    for observed in &history.facts {
        let Fact::Shows(view) = &observed.fact else { continue };
        let node = observed.node;
        let now_ms = observed.at_ms();
        let term = view.raft.term;
        let Confirmation { reported_ms, renewed_ms } = &mut confirmations[node.index()];
        if view.raft.role != Role::Leader {
            *renewed_ms = None;
            continue;
        }
        let fresh_ms = *renewed_ms.get_or_insert(now_ms);
        if renewal == Renewal::Required && now_ms > fresh_ms + FRESH_MS {
            return Err(Violation::of(
                FRESH,
                format!(
                    "{node}'s leadership was not confirmed from {fresh_ms} to {now_ms} ms, although a majority was up"
                ),
                format!("a `confirmed_ms` that is never older than {FRESH_MS} ms"),
                format!("no newer one for {} ms", now_ms - fresh_ms),
            )
            .about([node])
            .at(observed.event));
        }
        let has_changed = std::mem::replace(reported_ms, view.standing.confirmed_ms) != view.standing.confirmed_ms;
        if !has_changed {
            continue;
        }
        let Some(age_ms) = view.age_ms else { continue };
        evidence.count(CONFIRMED);
        let at_ms = now_ms.saturating_add_signed(-age_ms);
        *renewed_ms = Some(at_ms);
        let until_ms = at_ms + LEASE_MS;
        let claim = format!("{node} told its service that its leadership was confirmed as of {at_ms} ms");
        if age_ms < 0 {
            let expected = "a `confirmed_ms` that is not in the future, on the monotonic clock of this boot";
            let violation = Violation::of(TRUTH, claim, expected, format!("the time was only {now_ms} ms"));
            return Err(violation.about([node]).at(observed.event));
        }
        let is_early =
            |other: &&Reign| other.term > term && other.node != node && other.from_ms + CLOCK_TOLERANCE_MS < until_ms;
        if let Some(Reign { node: other, term: later, from_ms, event, .. }) = leaderships.iter().find(is_early) {
            let violation = Violation::of(
                LEASE,
                format!("{claim}, but {other} was elected at {from_ms} ms"),
                format!(
                    "no new leader before {until_ms} ms: a node that has heard from a leader must not \
                     vote for {LEASE_MS} ms"
                ),
                format!("{node} reported that at {now_ms} ms, in term {term}; {other} is the leader of term {later}"),
            )
            // The claim may come before or after the election.
            .at(observed.event.max(*event))
            .because(observed.event.min(*event));
            return Err(violation.about([node, *other]).mentioning_ms(at_ms));
        }
    }
    Ok(())
}
