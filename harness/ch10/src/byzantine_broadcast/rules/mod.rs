//! The rules of Byzantine reliable broadcast. Each reads the history of a run, and returns a violation if its promise
//! is broken. It also counts evidence.
//!
//! The rules with deadlines are here, and the others in `monitors`. `run.extra` lists the liars.

mod monitors;

use std::collections::BTreeSet;

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::{self, Monitor, TimedFact, no_verdict};
use render::explain::{list_in_words, plural};
use sim::{Fault, Lane};

use super::contract::{Broadcast, SOON_MS, Value};
use super::world::{Broadcasting, correct};
use super::{SILENT_NODES, TOTALITY, VALIDITY};
use monitors::OneReady;

pub use monitors::{Agreement, DeliveredOnce, Delivery, NoForgery, OneVote};

pub const DELIVERED: &str = "a correct node delivers";
pub const CONTRADICTED: &str = "a correct node delivers a broadcast for which a liar has sent a different value";

// The titles of the sentences of the contract that have no check of their own.
const ONE_READY: &str = "No two correct nodes send Ready for different values";
const NO_FORGED_VOTE: &str = "A correct node never votes for a forged broadcast";

type History = processes::History<Broadcasting>;

/// Counts the evidence in a run.
fn count_evidence(history: &History, evidence: &mut Evidence) {
    for (_, delivery) in history.answers() {
        evidence.count(DELIVERED);
        let mut claims = history.lies.iter().map(|(.., message)| message.claim());
        let is_other = claims.any(|(broadcast, value)| broadcast == delivery.broadcast && value != delivery.value);
        evidence.count_many(CONTRADICTED, is_other.into());
    }
}

/// Checks a run with the monitor `R`.
pub fn keeps<R: Monitor<Broadcasting> + Default>(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    history.keeps(R::default())
}

/// No two correct nodes deliver different values, or are ready for different values.
pub fn agreement(history: &History, evidence: &mut Evidence) -> Verdict {
    let verdict = keeps::<Agreement>(history, evidence).and_then(|()| history.keeps(OneReady::default()));
    verdict.map_err(|violation| Violation {
        actual: format!("{} ({})", violation.actual, describe_cluster(history)),
        ..violation
    })
}

/// The numbers that quorums are made from.
fn describe_cluster(history: &History) -> String {
    format!("{}, f = {}", plural(history.run.nodes as u64, "node"), (history.run.nodes - 1) / 3)
}

/// Nothing is delivered or voted for in the name of a correct node that has not broadcast it.
pub fn no_forgery(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    history.keeps(NoForgery::despite(&history.run.extra))
}

/// A run with too many messages is stopped early. This reports that cause, before a missing delivery is blamed.
fn within_message_limit(history: &History) -> Verdict {
    let expected = "for each broadcast, a correct node sends each node at most one Init, one Echo and one Ready";
    history.check_message_limit().map_err(|violation| Violation { expected: expected.to_owned(), ..violation })
}

/// If a correct node is asked to broadcast, all correct nodes deliver in time.
pub fn validity(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    within_message_limit(history)?;
    let are_silent = !history.run.extra.is_empty() && history.lies.is_empty();
    let title = if are_silent { SILENT_NODES } else { VALIDITY };
    history.requests().try_for_each(|(_, observed, request)| {
        delivered_in_time(
            title,
            history,
            observed,
            (request.broadcast(observed.node), request.value),
            "was asked to broadcast",
        )
    })
}

/// If one correct node delivers, all do.
pub fn totality(history: &History, evidence: &mut Evidence) -> Verdict {
    count_evidence(history, evidence);
    within_message_limit(history)?;
    // The first delivery of a broadcast sets the earliest deadline.
    let mut known = BTreeSet::new();
    let mut firsts = history.answers().filter(|(_, delivery)| known.insert(delivery.broadcast));
    firsts.try_for_each(|(observed, delivery)| {
        delivered_in_time(TOTALITY, history, observed, (delivery.broadcast, delivery.value), "delivered")
    })
}

/// Whether all correct nodes deliver a value of a broadcast soon after a node was asked for it or delivered it.
fn delivered_in_time(
    title: &'static str,
    history: &History,
    first: &TimedFact<Broadcasting>,
    (broadcast, value): (Broadcast, Value),
    did: &str,
) -> Verdict {
    let at_ms = first.at_ms();
    let cause = first.event;
    let first = first.node;
    let due_ms = history.due_ms(at_ms, SOON_MS);
    let deliveries: Vec<_> = history.answers().filter(|(_, delivery)| delivery.broadcast == broadcast).collect();
    let correct: Vec<NodeId> = correct(&history.run).collect();
    let with_this_value = || deliveries.iter().filter(|(_, delivery)| delivery.value == value);
    let is_late =
        |node: &&NodeId| !with_this_value().any(|(observed, _)| observed.node == **node && observed.at_ms() <= due_ms);
    let Some(node) = correct.iter().find(is_late) else { return Ok(()) };
    if due_ms > history.run.end_ms {
        return Ok(());
    }
    let what = if with_this_value().count() == deliveries.len() {
        format!("broadcast {broadcast}")
    } else {
        format!("value {value} for broadcast {broadcast}")
    };
    let actual = match &deliveries[..] {
        [] => "no node has delivered it".to_owned(),
        [(early, _), _, _, .., (late, _)] if with_this_value().count() == deliveries.len() => {
            let nodes = Vec::from_iter(BTreeSet::from_iter(deliveries.iter().map(|(observed, _)| observed.node)));
            format!("{} delivered it between {} ms and {} ms", list_in_words(&nodes), early.at_ms(), late.at_ms())
        }
        _ => {
            let each = deliveries.iter().map(|(observed, delivery)| {
                format!("{} delivered {} at {} ms", observed.node, delivery.value, observed.at_ms())
            });
            Vec::from_iter(each).join("; ")
        }
    };
    let heal_ms = history.run.heal_ms;
    let counts_from_stable = heal_ms > at_ms;
    let since =
        if counts_from_stable { format!("the network becoming stable at {heal_ms} ms") } else { "that".to_owned() };
    let violation = Violation::of(
        title,
        format!("{node} had not delivered {what} by {due_ms} ms, although {first} {did} it at {at_ms} ms"),
        format!(
            "every correct node ({} of {}) delivers it within {SOON_MS} ms of {since}",
            correct.len(),
            describe_cluster(history)
        ),
        actual,
    )
    .about([*node, broadcast.origin, first])
    .because(cause);
    let violation = if counts_from_stable { violation.by_fine_print("Stable") } else { violation };
    Err(violation.with_remark_at_ms(
        due_ms,
        Lane::from(*node),
        format!("has not delivered {broadcast} = {value} in time"),
    ))
}

/// [`OneVote`] for a run that a person steers. Votes are counted where liars receive them, and a duplicate would look
/// like a second vote.
pub fn one_vote_in_play(history: &History, evidence: &mut Evidence) -> Verdict {
    let copies = |fault: &Fault| matches!(fault, Fault::Duplicate { .. } | Fault::Duplicating { .. });
    if history.faults.iter().any(copies) { no_verdict(evidence) } else { history.keeps(OneVote::default()) }
}
