//! The rules: functions that read the history of a run and say whether a promise of the contract was kept. They also
//! count evidence.
//!
//! A *survivor* is a node that never crashes.
//!
//! - `message_log`: which message a delivery stands for, and what its causes are.
//! - `deliveries`: which deliveries are allowed; `deadlines`: what must happen in time, and with how many packets.
//! - `faults`: when a link is faulty.
//!
//! The terms *message* and *cause* are defined in `causal_broadcast/mod.rs`.

mod deadlines;
pub mod deliveries;
pub mod faults;
mod message_log;

use explore::{Evidence, Verdict, Violation};
use harness::{NodeId, processes};

use super::world::Broadcasting;
use deadlines::{MessageRecord, Timeline};
use deliveries::{Deliveries, Part};
use message_log::MessageId;

// The kinds of evidence, as they are shown to a learner whose runs lack them.
pub const REACHED: &str = "a node delivers a message of another node";
pub const SECOND_MESSAGE: &str = "a node delivers a second message of another node";
pub const CAUSE_ELSEWHERE: &str = "a node delivers a message of another node that has a cause from a third node";
pub const REPAIRED: &str = "a node delivers the last message of a run after a long loss of packets";
pub const FROM_CRASHED_ORIGIN: &str = "a survivor delivers a message of an origin that crashes";

/// A delivery that takes longer than this, in milliseconds, counts as evidence of a repair. It is twice the contract's
/// time for a repair, so the fault must have outlasted the first retries.
const LONG_MS: u64 = 2_000;

type History = processes::History<Broadcasting>;

/// The origin delivers its message in the handler of the request.
pub fn at_once(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence).at_once()
}

/// A node delivers only messages that were requested, and each of them once.
pub fn once(history: &History, evidence: &mut Evidence) -> Verdict {
    check_deliveries(history, evidence, Part::Once)
}

/// A message comes after the earlier messages of its origin.
pub fn in_order(history: &History, evidence: &mut Evidence) -> Verdict {
    check_deliveries(history, evidence, Part::SameOrigin)
}

/// A message comes after all its causes.
pub fn causes_first(history: &History, evidence: &mut Evidence) -> Verdict {
    check_deliveries(history, evidence, Part::Causes)
}

/// A message comes soon after its causes.
pub fn no_other_waiting(history: &History, evidence: &mut Evidence) -> Verdict {
    complete_timeline(history, evidence)?.no_other_waiting()
}

/// Every survivor delivers every message of a survivor in time.
pub fn repaired(history: &History, evidence: &mut Evidence) -> Verdict {
    complete_timeline(history, evidence)?.repaired()
}

/// At the deadline of a run that a person steers, every node has delivered every message.
pub fn repaired_in_a_play(history: &History, _: &mut Evidence) -> Verdict {
    Timeline::of(history).with_last_fault_us(history.run.heal_ms * 1_000).repaired()
}

/// If one survivor delivers a message of a crashed origin, all survivors do so in time.
pub fn all_or_none(history: &History, evidence: &mut Evidence) -> Verdict {
    complete_timeline(history, evidence)?.all_or_none()
}

/// The nodes never have sent more packets than the budget allows.
pub fn within_budget(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence).within_budget()
}

/// Counts the evidence in a run, and returns the run's timeline.
fn count_evidence<'a>(history: &'a History, evidence: &mut Evidence) -> Timeline<'a> {
    let timeline = Timeline::of(history);
    // 1 if some message was delivered at a node other than its origin, such that the condition holds for both.
    let any_remote_delivery = |condition: &dyn Fn(MessageId, NodeId) -> bool| {
        u64::from(timeline.records.iter().any(|MessageRecord { id, delivered, .. }| {
            delivered.iter().flatten().any(|delivery| delivery.node != id.origin && condition(*id, delivery.node))
        }))
    };
    let causes = |id| timeline.log.latest_causes(id);
    evidence.count_many(REACHED, any_remote_delivery(&|_, _| true));
    evidence.count_many(SECOND_MESSAGE, any_remote_delivery(&|id, _| id.index > 0));
    evidence.count_many(
        CAUSE_ELSEWHERE,
        any_remote_delivery(&|id, node| causes(id).any(|cause| ![id.origin, node].contains(&cause.origin))),
    );
    evidence.count_many(
        FROM_CRASHED_ORIGIN,
        any_remote_delivery(&|id, node| !timeline.survives(id.origin) && timeline.survives(node)),
    );
    // No later request can have carried the last message along, so only a retry explains its delivery.
    let is_repaired = timeline.records.last().is_some_and(|last| {
        let mut deliveries = last.delivered.iter().flatten();
        timeline.survives(last.id.origin)
            && deliveries.any(|delivery| delivery.at_ms() > last.request.at_ms() + LONG_MS)
    });
    evidence.count_many(REPAIRED, is_repaired.into());
    timeline
}

/// Judges a run by one part of the rule about deliveries.
fn check_deliveries(history: &History, evidence: &mut Evidence, part: Part) -> Verdict {
    count_evidence(history, evidence);
    history.keeps(Deliveries::of(part))
}

/// The timeline of a run, unless the run was ended for too many packets. Then its deadlines can't be checked.
fn complete_timeline<'a>(history: &'a History, evidence: &mut Evidence) -> Result<Timeline<'a>, Violation> {
    let timeline = count_evidence(history, evidence);
    if history.check_message_limit().is_err() {
        timeline.within_budget()?;
    }
    Ok(timeline)
}
