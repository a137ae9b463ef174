//! The liveness rules for Raft's elections: a leader is elected, stays, is replaced and steps down, each in time.
//!
//! A `Reign` is a period in which one node leads. The `keepers` are the members of the cluster.
//!
//! The term *lost* is defined in `ch07/src/lib.rs`.

use explore::{Evidence, Verdict, Violation};
use harness::processes::{Fact, History, TimedFact};
use sim::{Fault, Lane, NodeId, Span};

use super::{DEPOSED, SUCCEEDED, check_basics};
use crate::raft::contract::{ELECTION_MS, Role, SETTLED_MS, STEP_DOWN_MS};
use crate::raft::names;
use crate::raft::reigns::{
    Change, Reign, changes, describe_nodes, describe_nodes_at, highest, lane, reigns, with_request_at,
};
use crate::raft::world::{Elected, keepers};

/// After a leader is lost permanently, another node leads in time.
pub fn another_leads<X: Elected>(history: &History<X>, evidence: &mut Evidence) -> Verdict {
    check_basics(history, evidence)?;
    let stable_from_ms = last_outage_end_ms(history);
    let leaderships = reigns(history);
    // Only permanent losses require a new leader: a leader that comes back may keep leading.
    let lost = permanently_lost(history);
    let is_lost = |node: &NodeId| lost.iter().any(|(lost, _)| lost == node);
    if !majority_remains(history, &lost) {
        return Ok(());
    }
    for (node, span) in &lost {
        let lost_ms = span.from_ms;
        let Some(leadership) =
            leaderships.iter().rfind(|leadership| leadership.node == *node && leadership.lasts_at(lost_ms))
        else {
            continue;
        };
        let follows = |next: &&Reign| {
            next.node != *node && next.term >= leadership.term && (next.from_ms >= lost_ms || next.lasts_at(lost_ms))
        };
        // A successor that lost its term during an outage does not count. The cluster needs a leader after it.
        let lasts = |next: &&Reign| next.until_ms.is_none_or(|until_ms| until_ms > stable_from_ms);
        let elected = leaderships.iter().filter(follows).find(lasts);
        let elected_ms = elected.map(|next| next.from_ms);
        evidence.count_many(SUCCEEDED, elected_ms.is_some().into());
        let by_ms = lost_ms.max(stable_from_ms) + ELECTION_MS;
        if history.run.end_ms < by_ms || elected_ms.is_some_and(|at_ms| at_ms <= by_ms) {
            continue;
        }
        let old = format!("{node}, the leader of term {}, was lost at {lost_ms} ms", leadership.term);
        let happened = match elected {
            Some(next) => format!("{} was elected too late, at {} ms, after {old}", next.node, next.from_ms),
            None => format!("no new leader took over after {old}"),
        };
        let violation = Violation::of(
            names::NEW_LEADER,
            happened,
            format!("a new leader by {by_ms} ms, when a majority had been able to communicate for {ELECTION_MS} ms"),
            describe_nodes(history),
        )
        .about(elected.map(|next| next.node).into_iter().chain([*node]));
        let violation = with_request_at(violation.because(leadership.event), history, lost_ms);
        // If the election was only late, no leader is missing at the end.
        return Err(match elected {
            Some(next) => violation.at(next.event),
            None => no_leader(history, violation),
        });
    }
    // Even if only followers were lost, some node has to lead in the end. This relies on the scenarios to leave time
    // for an election after their last loss.
    if !leaderships.iter().any(|leadership| leadership.until_ms.is_none() && !is_lost(&leadership.node)) {
        let violation = Violation::of(
            names::STAYS,
            "a majority is up and can communicate, but has no leader at the end of the run",
            "a stable leader",
            describe_nodes(history),
        );
        return Err(no_leader(history, violation));
    }
    Ok(())
}

/// The end of the last temporary partition or message loss. Until then there may be no majority that can communicate.
fn last_outage_end_ms<X: Elected>(history: &History<X>) -> u64 {
    let outage_end_ms = |fault: &Fault| match fault {
        Fault::Lossy { span, .. } | Fault::Partition { span, .. } if span.until_ms < history.run.end_ms => {
            span.until_ms
        }
        _ => 0,
    };
    history.faults.iter().map(outage_end_ms).max().unwrap_or(0)
}

/// Whether a majority is left of the nodes that had been members for a while at the last loss. A member that the others
/// have not heard of may not count.
fn majority_remains<X: Elected>(history: &History<X>, lost: &[(NodeId, Span)]) -> bool {
    // Two heartbeat intervals, in which a new configuration reaches the followers.
    const MIN_MEMBERSHIP_MS: u64 = 100;
    let last_loss_ms = lost.iter().map(|(_, span)| span.from_ms).max().unwrap_or(0);
    let members =
        keepers(history, history.facts.partition_point(|observed| observed.at_ms() + MIN_MEMBERSHIP_MS < last_loss_ms));
    let lost_members = members.iter().filter(|member| lost.iter().any(|(node, _)| node == *member));
    2 * lost_members.count() < members.len()
}

/// The nodes that do not come back before the run ends.
fn permanently_lost<X: Elected>(history: &History<X>) -> Vec<(NodeId, Span)> {
    history.losses().into_iter().filter(|(_, span)| span.until_ms > history.run.end_ms).collect()
}

/// Shows the violation at the end of the run. No single node is to blame for a missing leader.
fn no_leader<X: Elected>(history: &History<X>, violation: Violation) -> Violation {
    violation.with_remark_at_ms(history.run.end_ms, Lane::WORLD, "there is no new leader")
}

/// A leader is elected within [`ELECTION_MS`] of the start, and [`stays`].
pub fn elected_and_stays<X: Elected>(history: &History<X>, evidence: &mut Evidence) -> Verdict {
    check_basics(history, evidence)?;
    let leaderships = reigns(history);
    let Some(first) = leaderships.first().filter(|first| first.from_ms <= ELECTION_MS) else {
        let violation = Violation::of(
            names::STAYS,
            format!("no leader was elected in the first {ELECTION_MS} ms, although a majority could communicate"),
            format!("a leader by {ELECTION_MS} ms"),
            describe_nodes_at(history, ELECTION_MS),
        );
        return Err(violation.with_remark_at_ms(ELECTION_MS.min(history.run.end_ms), Lane::WORLD, "nobody leads"));
    };
    stays(history, first, 0)
}

/// No node enters another term after `from_ms` once all have heard of this leader, unless the leader itself is gone.
pub fn stays<X: Elected>(history: &History<X>, first: &Reign, from_ms: u64) -> Verdict {
    let leaderships = reigns(history);
    // `keepers` takes the members from the leader. The run may end without one, so they are read at the last moment at
    // which the leader of the highest term led.
    let led_ms = highest(&leaderships).and_then(|last| last.until_ms).unwrap_or(u64::MAX);
    let keepers = keepers(history, history.facts.partition_point(|observed| observed.at_ms() < led_ms));
    // If the leader itself is gone, a new term is correct.
    let is_gone = |observed: &TimedFact<X>| observed.node == first.node && matches!(observed.fact, Fact::Crashed);
    if !keepers.contains(&first.node) || history.since(first.from_ms).iter().any(is_gone) {
        return Ok(());
    }
    // The contract allows further terms for `SETTLED_MS` after an election, until all nodes have heard of the leader.
    let since_ms = from_ms.max(first.from_ms + SETTLED_MS);
    let term = highest(leaderships.iter().filter(|leadership| leadership.from_ms <= since_ms)).unwrap_or(first).term;
    // Only a term above the leader's counts, because a returning node has to enter the leader's term. A node that is
    // not a member may start as many elections as it likes.
    let is_late = |change: &&Change<'_, X>| {
        change.is_new_term()
            && change.timed.at_ms() > since_ms
            && change.now.term > term
            && keepers.contains(&change.timed.node)
    };
    if let Some(Change { timed: observed, now, .. }) = changes(history).iter().find(is_late) {
        let violation = Violation::of(
            names::STAYS,
            format!(
                "{} entered term {} at {} ms, although {} had been elected at {} ms and did not fail after that",
                observed.node,
                now.term,
                observed.at_ms(),
                first.node,
                first.from_ms
            ),
            format!("no new term from {since_ms} ms on"),
            describe_last_contact(history, &leaderships, observed, now.role),
        )
        .about([observed.node, first.node])
        .at(observed.event)
        .because(first.event);
        return Err(with_request_at(violation, history, observed.at_ms()));
    }
    // A leader can also fail to stay without any new term, by stepping down.
    let Some(&Reign { node, term, until_ms: Some(until_ms), event, .. }) = highest(&leaderships) else { return Ok(()) };
    let violation = Violation::of(
        names::STAYS,
        format!("{node} stopped leading in term {term} at {until_ms} ms, and no node was elected in a later term"),
        "a stable leader",
        describe_nodes(history),
    )
    .about([node]);
    let end =
        history.since(until_ms).iter().take_while(|observed| observed.at_ms() == until_ms).filter(|it| it.node == node);
    Err(Violation { focus: end.last().map(|observed| observed.event), ..violation }.because(event))
}

/// Says in which role a node entered a new term, and for how long the last leader had sent it nothing.
fn describe_last_contact<X: Elected>(
    history: &History<X>,
    leaderships: &[Reign],
    entered: &TimedFact<X>,
    role: Role,
) -> String {
    let node = entered.node;
    let at_us = entered.at_us;
    let last = highest(leaderships.iter().filter(|leadership| leadership.event < entered.event));
    let Some(Reign { node: leader, term, .. }) = last else { return format!("{node} is a {role}") };
    let sent = history.sends.iter().rfind(|sent| (sent.from, sent.to) == (*leader, node) && sent.at_us < at_us);
    let when = sent.map_or_else(String::new, |it| {
        format!(", and last sent it a message {} ms earlier", (at_us - it.at_us) / 1_000)
    });
    format!("{node} is a {role}; {leader} was the leader of term {term}{when}")
}

/// A leader that returns after another was elected steps down within [`STEP_DOWN_MS`].
pub fn steps_down<X: Elected>(history: &History<X>, evidence: &mut Evidence) -> Verdict {
    check_basics(history, evidence)?;
    let leaderships = reigns(history);
    for (node, span) in history.losses() {
        let by_ms = span.until_ms + STEP_DOWN_MS;
        let Some(leadership) =
            leaderships.iter().find(|leadership| leadership.node == node && leadership.lasts_at(span.from_ms))
        else {
            continue;
        };
        // After a crash it may go on in the same term.
        let goes_on =
            |again: &&Reign| (again.node, again.term) == (node, leadership.term) && again.from_ms <= span.until_ms;
        let leadership = leaderships.iter().rfind(goes_on).unwrap_or(leadership);
        // It does not matter whether the later leader still leads: a majority knows its term.
        let later = leaderships.iter().find(|other| other.term > leadership.term && other.from_ms < span.until_ms);
        let Some(later) = later else { continue };
        if by_ms > history.run.end_ms {
            continue;
        }
        // If all nodes that know the later term are down, nobody can tell the old leader.
        let facts = history.facts.partition_point(|observed| observed.at_ms() < span.until_ms);
        let is_later = |node| history.view(node, facts).is_some_and(|view| X::raft(view).term > leadership.term);
        if !keepers(history, facts).into_iter().any(is_later) {
            continue;
        }
        evidence.count(DEPOSED);
        if leadership.until_ms.is_none_or(|until_ms| until_ms > by_ms) {
            let violation = Violation::of(
                names::STEPS_DOWN,
                format!(
                    "{node} could reach the others again at {} ms, but {STEP_DOWN_MS} ms later it still acted as the \
                     leader of term {}",
                    span.until_ms, leadership.term
                ),
                format!("it steps down by {by_ms} ms: a leader must do so when it sees a later term"),
                describe_nodes_at(history, by_ms),
            );
            let violation = with_request_at(violation.about([node]), history, span.until_ms);
            return Err(violation.with_remark_at_ms(by_ms, lane(node), "still leads").because(later.event));
        }
    }
    Ok(())
}
