//! The deadlines by which Raft nodes apply commands: in a stable cluster, after the last fault, and after an absence.
//!
//! `reigns` lists the periods in which a node led. The `keepers` are the members of the cluster.
//!
//! The term *lost* is defined in `ch07/src/lib.rs`.

use explore::{Evidence, Verdict, Violation};
use harness::processes::{History, TimedFact};
use sim::Lane;

use super::{MENDED, RECOVERED, check_basics, keeps};
use crate::raft::contract::{Command, ELECTION_MS, MEND_MS};
use crate::raft::invariants::Invariant;
use crate::raft::names;
use crate::raft::reigns::{
    Answer, answers, applied, describe_nodes_at, highest, lane, last_trouble_ms, reigns, with_request_at,
};
use crate::raft::world::{Elected, commands, keepers, recovered_ms, recoveries};

/// From this many missed commands on, a failure has the title about long repairs. It does not affect the verdict.
const MANY_COMMANDS: usize = 10;

/// Every node applies what was appended at or after `from_ms` within `bound_ms`.
pub fn applied_in_time<X: Elected>(
    history: &History<X>,
    evidence: &mut Evidence,
    from_ms: u64,
    bound_ms: u64,
) -> Verdict {
    check_basics(history, evidence)?;
    let applied = applied(history);
    let last_disruption_ms = last_trouble_ms(history);
    let losses = history.losses();
    let is_lost = |node, at_ms| losses.iter().any(|(lost, span)| *lost == node && span.until_ms > at_ms);
    for (index, request, command) in commands(history) {
        let node = request.node;
        let at_ms = request.at_ms();
        let by_ms = at_ms + bound_ms;
        // The deadline holds only in a stable cluster. A later election, loss or return may delay or discard the entry.
        let is_judged = at_ms >= from_ms && by_ms <= history.run.end_ms && last_disruption_ms < at_ms;
        if !is_judged || !answers(history, index, command).contains(&Answer::Appended) {
            continue;
        }
        let keepers = keepers(history, index).into_iter().filter(|node| !is_lost(*node, at_ms));
        let applied: Vec<_> = keepers.map(|node| (node, applied.get(&(node, command)).copied())).collect();
        let Some(late) = applied.iter().find(|(_, when_ms)| when_ms.is_none_or(|when_ms| when_ms > by_ms)) else {
            continue;
        };
        let (late, when_ms) = *late;
        let did = match when_ms {
            Some(when_ms) => format!("applied {command} only at {when_ms} ms"),
            None => format!("never applied {command}"),
        };
        let in_time = applied.iter().filter(|(_, when_ms)| when_ms.is_some_and(|when_ms| when_ms <= by_ms)).count();
        let violation = Violation::of(
            X::APPLIES,
            format!("{late} {did}, although {node} appended it as the leader at {at_ms} ms"),
            format!("every {} applies it within {bound_ms} ms, by {by_ms} ms", X::KEEPER),
            format!("{in_time} of {} did so in time; {}", applied.len(), describe_nodes_at(history, by_ms)),
        );
        let violation = violation.with_remark_at_ms(by_ms, lane(late), format!("has not applied {command}"));
        return Err(violation.about([late, node]).because(request.event));
    }
    Ok(())
}

/// After the last fault, every node applies a new command in time.
pub fn recovers<X: Elected>(
    history: &History<X>,
    evidence: &mut Evidence,
    invariants: &'static [Invariant],
) -> Verdict {
    let heal_ms = history.run.heal_ms;
    let recovered_ms = recovered_ms(history);
    let leaderships = reigns(history);
    evidence.count_many(RECOVERED, recovered_ms.is_some().into());
    keeps(history, evidence, invariants)?;
    // Nothing is due if no command came after the faults, as in a shrunk schedule. But clients ask only a leader, so a
    // cluster that had no leader since then is not excused.
    let is_asked = commands(history).any(|(_, request, _)| request.at_ms() >= heal_ms)
        || leaderships.iter().all(|leadership| leadership.until_ms.is_some_and(|until_ms| until_ms <= heal_ms));
    let by_ms = heal_ms + ELECTION_MS;
    if !is_asked || recovered_ms.is_some_and(|at_ms| at_ms <= by_ms) {
        return Ok(());
    }
    let last = recoveries(history).into_iter().rev().max_by_key(|(_, at_ms)| at_ms.unwrap_or(u64::MAX));
    let end_ms = history.run.end_ms;
    let (late, lane, shown_ms) = match last {
        Some((node, Some(at_ms))) => (format!("{node} applied a new command only at {at_ms} ms"), lane(node), by_ms),
        Some((node, None)) => (format!("{node} had applied no new command by {end_ms} ms"), lane(node), end_ms),
        None => (format!("no {} had applied a new command by {end_ms} ms", X::KEEPER), Lane::WORLD, end_ms),
    };
    let violation = Violation::of(
        if history.faults.is_empty() { names::ALL_PROGRESS } else { names::RECOVERS },
        format!("{late}, although {}", history.calm_in_words(heal_ms)),
        format!("by {by_ms} ms, every {} applies a command that was submitted at {heal_ms} ms or later", X::KEEPER),
        describe_nodes_at(history, shown_ms),
    );
    let violation = with_request_at(violation.about(last.map(|(node, _)| node)), history, heal_ms);
    Err(violation.with_remark_at_ms(shown_ms, lane, "has applied nothing new"))
}

/// A node whose log has diverged applies in time what it missed.
pub fn catches_up_in_time<X: Elected>(history: &History<X>, evidence: &mut Evidence) -> Verdict {
    check_basics(history, evidence)?;
    let losses = history.losses();
    let leaderships = reigns(history);
    // The scenarios for this rule lose the node that has to catch up before any other.
    let Some((node, span)) = losses.first() else { return Ok(()) };
    let Some(leader) = highest(leaderships.iter().filter(|leadership| leadership.node != *node)) else { return Ok(()) };
    // A leader need not append a blank entry, so it may be unable to commit older entries until it gets a command. The
    // time for the repair counts from that command, or from the node's return if that is later.
    let is_new = |request: &&TimedFact<X>| request.node == leader.node && request.at_ms() >= leader.from_ms;
    let Some(request) = commands(history).map(|(_, request, _)| request).find(is_new) else { return Ok(()) };
    let reached_ms = request.at_ms().max(span.until_ms);
    let by_ms = reached_ms + MEND_MS;
    if history.run.end_ms < by_ms {
        return Ok(());
    }
    let applied = applied(history);
    let applied_by =
        |node, command: &Command, by_ms| applied.get(&(node, *command)).is_some_and(|at_ms| *at_ms <= by_ms);
    let all = commands(history).map(|(.., command)| command);
    let missed: Vec<_> = all.filter(|command| applied_by(leader.node, command, span.until_ms)).collect();
    evidence.count_many(MENDED, missed.len() as u64);
    let lacking = missed.iter().filter(|command| !applied_by(*node, command, by_ms)).count();
    if lacking == 0 {
        return Ok(());
    }
    // A node that is too slow needs a different hint than a node that is stuck.
    let is_stuck = missed.iter().any(|command| !applied_by(*node, command, history.run.end_ms));
    let hint = if is_stuck {
        format!("it had not caught up by {} ms either, so it is stuck or far too slow", history.run.end_ms)
    } else {
        "a round trip takes up to 20 ms, so each one has to repair many entries".to_owned()
    };
    let violation = Violation::of(
        if missed.len() >= MANY_COMMANDS { X::REPAIRED } else { names::CATCHES_UP },
        format!(
            "{node} could reach the leader, {}, at {reached_ms} ms, but {MEND_MS} ms later it still had not applied \
             {lacking} of the {} commands that it had missed",
            leader.node,
            missed.len()
        ),
        format!("it applies all of them by {by_ms} ms; {hint}"),
        describe_nodes_at(history, by_ms),
    );
    let violation = with_request_at(violation.about([*node, leader.node]), history, reached_ms);
    Err(violation.with_remark_at_ms(by_ms, lane(*node), "still lacks commands").because(leader.event))
}
