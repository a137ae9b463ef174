//! The liveness rule of the sharded store: every client gets an answer.
//!
//! If one does not, the violation points to the likely cause: a shard that no group serves, or else the last entry that
//! any group has applied. `Fact::Shows` has the state of a replica, and `handed` in it is its last applied log index.

use std::collections::BTreeMap;

use explore::{Verdict, Violation};
use harness::processes::{Fact, TimedFact};
use render::explain::thousands;
use sim::EventId;
use store::retrying::Answered;
use store::{RequestId, Shard};

use super::History;
use super::ownership::assignments;
use crate::coherent_store::contract::{Answer, Assignment, Group, MOVED_MS, Outcome};
use crate::coherent_store::world::{CONTROLLER, Serving};
use crate::coherent_store::{ANSWERED, NOBODY_WAITS, PLACED};

/// Every client has its answer in the end.
pub fn answered(history: &History) -> Verdict {
    history.settles(Answered::default()).map_err(|violation| {
        stuck_shard(history).unwrap_or_else(|| {
            let promise = if history.faults.is_empty() { NOBODY_WAITS } else { ANSWERED };
            last_step(history).into_iter().fold(Violation { promise: Some(promise), ..violation }, Violation::because)
        })
    })
}

/// A shard that no group serves in the end, although it has had time to arrive.
fn stuck_shard(history: &History) -> Option<Violation> {
    let last = assignments(history).pop_last()?;
    let due_ms = history.due_ms(known_ms(history, &last)?, MOVED_MS);
    if due_ms > history.run.end_ms {
        return None;
    }
    let (shard, (since, stop)) = Shard::all().find_map(|shard| Some((shard, unserved(history, shard)?)))?;
    let owner = last.owner(shard);
    let violation = Violation::of(
        PLACED,
        format!(
            "{shard} belongs to {owner} under assignment #{}, but no group serves it, and a client is waiting",
            last.number
        ),
        format!(
            "{owner} serves it by {} ms, when all groups have known the assignment for {} ms without a fault",
            thousands(due_ms),
            thousands(MOVED_MS)
        ),
        since,
    );
    // The node that had the shard last knows most of it, and may have forgotten that in a crash.
    let is_crash =
        |observed: &&TimedFact<Serving>| observed.node == stop.node && matches!(observed.fact, Fact::Crashed);
    let crash = history.since(stop.at_ms()).iter().rfind(is_crash);
    let violation =
        crash.into_iter().fold(violation.because(stop.event), |violation, crash| violation.because(crash.event));
    Some(history.missing(violation, stop.node, format!("time is up, and nobody serves {shard}")))
}

/// When the last group told the controller that it knows of this assignment; `None` if one never did.
fn known_ms(history: &History, assignment: &Assignment) -> Option<u64> {
    (0..history.run.extra.groups as u16).try_fold(0, |latest_ms: u64, group| {
        let id = RequestId { client: CONTROLLER + group, number: assignment.number };
        let is_done = |answer: &Answer| answer.id == id && matches!(answer.outcome, Outcome::Done(_));
        history.answers().find(|(_, answer)| is_done(answer)).map(|(observed, _)| latest_ms.max(observed.at_ms()))
    })
}

/// Since when no group serves a shard, in words, and the fact with which the last one stopped. A group is represented
/// by the replica that has applied the most, since one that restarts replays its log.
pub fn unserved(history: &History, shard: Shard) -> Option<(String, &TimedFact<Serving>)> {
    let mut groups = BTreeMap::new();
    let mut stop = None;
    for observed in &history.facts {
        let Fact::Shows(view) = &observed.fact else { continue };
        let group = history.run.extra.group_of(observed.node);
        let serves = view.serves[usize::from(shard.0)];
        let (max_applied, served) = groups.entry(group).or_insert((0, false));
        if view.handed >= *max_applied {
            stop = if *served && !serves { Some((observed, Group(group as u8))) } else { stop };
            *max_applied = view.handed;
            *served = serves;
        }
    }
    let (observed, group) = stop.filter(|_| groups.values().all(|(_, serves)| !serves))?;
    let since = thousands(observed.at_ms());
    Some((
        format!("no group has served it since {since} ms, when {} (in {group}) stopped serving it", observed.node),
        observed,
    ))
}

/// The last event in which a log made progress. If a client waits, this shows where it is stuck.
fn last_step(history: &History) -> Option<EventId> {
    let mut applied = BTreeMap::new();
    let mut last = None;
    for observed in &history.facts {
        let Fact::Shows(view) = &observed.fact else { continue };
        let max_applied = applied.entry(history.run.extra.group_of(observed.node)).or_insert(0);
        if view.handed > *max_applied {
            *max_applied = view.handed;
            last = Some(observed.event);
        }
    }
    last
}
