//! The rules that judge a run of Raft with snapshots: safety, the size of disks, and the time to catch up. They build
//! on those of [`raft`](crate::raft).
//!
//! - `service`: what the service is told.
//! - `leases`: when a leader is confirmed, and when a node may vote.
//!
//! The term *service* is defined in `raft_snapshot/mod.rs`.

mod leases;
mod service;

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, History};
use sim::Fault;

pub use self::leases::{CONFIRMED, leases, leases_in_a_play};
use self::service::judge_service;
pub use self::service::{AllRules, InOrder, Truthful, is_true};
use super::contract::{CATCH_UP_MS, MAX_BYTES};
use super::world::{OnTop, Output};
use super::{NARROW, SMALL_DISK};
use crate::raft::contract::{APPLY_MS, MEND_MS, NARROW_APPLY_MS};
use crate::raft::invariants::Invariant;
use crate::raft::judges::{
    applied_in_time, catches_up_in_time, check_basics, keeps, recovers, takes_or_names_the_leader,
};
use crate::raft::names;
use crate::raft::reigns::{Change, changes, describe_nodes, describe_nodes_at, highest, lane, reigns};

pub const CUT: &str = "a node compacts its log";
pub const SENT_SNAPSHOT: &str = "a node restores a snapshot that it was sent";

/// A sentence of the contract that has no check of its own.
const NO_NEW_TERM: &str = "No node starts a new term while a node is away or catching up";

/// No node breaks these invariants.
pub fn keeps_invariants(
    history: &History<OnTop>,
    evidence: &mut Evidence,
    invariants: &'static [Invariant],
) -> Verdict {
    count_snapshots(history, evidence);
    keeps(history, evidence, invariants)
}

/// Every node applies a command in time.
pub fn applied_soon(history: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    count_snapshots(history, evidence);
    applied_in_time(history, evidence, 0, APPLY_MS)
}

/// The service is told the entries [`InOrder`].
pub fn in_order(history: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    keeps_invariants(history, evidence, &[])?;
    history.keeps(InOrder::of(history.run.nodes))
}

/// Only a leader takes a command, and what the service is told [is true](is_true).
pub fn truthful(history: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    takes_or_names_the_leader(history, evidence)?;
    is_true(history)
}

/// A node that was away applies in time what it has missed.
pub fn catches_up_unless_gone(history: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    match history.losses().first() {
        // A node that is gone permanently can't catch up.
        Some((node, _)) if !history.up[node.index()] => check_basics(history, evidence),
        _ => catches_up_in_time(history, evidence),
    }
}

/// Low bandwidth is enough: for a node that comes back, and for commands if no node was away.
pub fn works_over_narrow_links(history: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    catches_up(history, evidence)?;
    if history.losses().is_empty() { applied_in_time(history, evidence, 0, NARROW_APPLY_MS) } else { Ok(()) }
}

/// Every node applies a new command after the last fault, and the run [is safe](is_safe).
pub fn recovers_safely(history: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    recovers(history, evidence, &[])?;
    is_safe(history, evidence)
}

/// Checks logs, votes, and what the service is told, whatever the run is about.
pub fn is_safe(history: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    keeps_invariants(history, evidence, &[])?;
    let nodes = history.run.nodes;
    let invariants = &[
        Invariant::Committed,
        Invariant::Majority,
        Invariant::OneCommand,
        Invariant::Memory,
        Invariant::OneVote,
        Invariant::Votes,
        Invariant::OneLeader,
        Invariant::Complete,
        Invariant::Kept,
        Invariant::Matching,
    ];
    judge_service(
        history,
        AllRules {
            order: Some(InOrder::of(nodes)),
            truth: Some(Truthful::of(nodes)),
            ..AllRules::invariants(invariants, nodes)
        },
    )
}

/// Logs are compacted: at the end of the run, no disk holds more than [`MAX_BYTES`].
pub fn is_cut(history: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    keeps_invariants(history, evidence, &[])?;
    let fullest = history.nodes().zip(&history.disks).max_by_key(|(_, (_, bytes))| *bytes);
    match fullest {
        Some((node, (_, bytes))) if *bytes > MAX_BYTES => {
            let violation = Violation::of(
                SMALL_DISK,
                format!("{node}'s disk held {bytes} bytes at the end of the run"),
                format!(
                    "at most {MAX_BYTES} bytes, which is enough for one snapshot of {} bytes and the entries after it",
                    history.run.extra.size_bytes
                ),
                describe_nodes(history),
            )
            .about([node]);
            // How bytes are counted matters only if the disk is close to its limit.
            let is_close = *bytes <= 2 * MAX_BYTES;
            let violation = if is_close { violation.by_fine_print("The size of a disk") } else { violation };
            Err(violation
                .with_remark_at_ms(history.run.end_ms, lane(node), format!("has {bytes} bytes on its disk"))
                .with_brief_diagram())
        }
        _ => Ok(()),
    }
}

fn has_narrow_link(history: &History<OnTop>) -> bool {
    history.faults.iter().any(|fault| matches!(fault, Fault::Narrow { .. }))
}

/// Quotes the fine print on narrow links, if the run has one.
fn cite_narrow_links(history: &History<OnTop>, violation: Violation) -> Violation {
    if has_narrow_link(history) { violation.by_fine_print("Low bandwidth") } else { violation }
}

/// The node that comes back last catches up in time, and the others keep their leader.
fn catches_up(history: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    keeps_invariants(history, evidence, &[])?;
    let back = history.losses().into_iter().map(|(node, span)| (span.until_ms, node)).max();
    // A deadline after the end of the run can't be judged.
    let Some((back_ms, node)) = back.filter(|(back_ms, _)| back_ms + CATCH_UP_MS <= history.run.end_ms) else {
        return Ok(());
    };
    let by_ms = back_ms + CATCH_UP_MS;
    leader_outlasts_the_return(history, node, back_ms)?;
    let delivered_index =
        |node, at_ms| history.view(node, history.facts.len() - history.since(at_ms).len()).map_or(0, |view| view.told);
    // There are two deadlines. What any service had been told at the node's return is due `CATCH_UP_MS` later. And the
    // node must not fall behind again: what any was told `MEND_MS` before the end is due at the end.
    for (known_ms, by_ms) in [(back_ms, by_ms), (history.run.end_ms - MEND_MS, history.run.end_ms)] {
        let wanted = history.nodes().map(|node| delivered_index(node, known_ms)).max().unwrap_or(0);
        let reached = delivered_index(node, by_ms);
        if reached < wanted {
            let violation = Violation::of(
                if has_narrow_link(history) { NARROW } else { names::CATCHES_UP },
                format!(
                    "{node} came back at {back_ms} ms, but by {by_ms} ms its service had reached only index {reached}"
                ),
                format!("at least index {wanted}, which some node's service had reached at {known_ms} ms"),
                describe_nodes_at(history, by_ms),
            );
            let violation = violation.about([node]).mentioning_ms(back_ms);
            return Err(cite_narrow_links(history, violation).with_remark_at_ms(by_ms, lane(node), "is still behind"));
        }
    }
    Ok(())
}

/// If another node leads when `node` comes back, no node ever enters a later term than that leader.
fn leader_outlasts_the_return(history: &History<OnTop>, node: NodeId, back_ms: u64) -> Verdict {
    let leaders = reigns(history);
    let leadership =
        highest(leaders.iter().filter(|it| it.from_ms < back_ms && it.lasts_at(back_ms) && it.node != node));
    let is_new = |change: &Change<'_, OnTop>| leadership.is_some_and(|leadership| change.now.term > leadership.term);
    if let Some(Change { timed: observed, now, .. }) = changes(history).into_iter().find(is_new) {
        let when = match observed.at_ms() < back_ms {
            true => format!("before {node} came back"),
            false => format!("after {node} had come back at {back_ms} ms"),
        };
        let violation = Violation::of(
            NO_NEW_TERM,
            format!("{} entered term {} at {} ms, {when}", observed.node, now.term, observed.at_ms()),
            "no node starts an election: there is a leader, and every node hears from it in time",
            describe_nodes_at(history, observed.at_ms()),
        );
        let back = history.since(back_ms).iter().find(|it| it.node == node && it.event < observed.event);
        let violation = back.into_iter().fold(violation, |violation, back| violation.because(back.event));
        return Err(cite_narrow_links(history, violation).about([observed.node, node]).at(observed.event));
    }
    Ok(())
}

/// Counts how often logs were compacted, and how often a node was sent a snapshot.
fn count_snapshots(history: &History<OnTop>, evidence: &mut Evidence) {
    let is_cut = |change: &Change<'_, OnTop>| change.now.log.snapshot_index() > change.before.log.snapshot_index();
    evidence.count_many(CUT, changes(history).iter().filter(|change| is_cut(change)).count() as u64);
    // For each node that is up, the index of its snapshot at boot. If the service restores one that goes further, it
    // can't be the one from the disk, so another node has sent it.
    let mut booted = vec![None; history.run.nodes];
    for observed in &history.facts {
        let booted = &mut booted[observed.node.index()];
        match &observed.fact {
            Fact::Crashed => *booted = None,
            Fact::Shows(view) => *booted = booted.or(Some(view.raft.log.snapshot_index())),
            Fact::Output(Output::State(index, _)) if booted.is_some_and(|own| own < *index) => {
                evidence.count(SENT_SNAPSHOT)
            }
            _ => {}
        }
    }
}
