//! The rules that the table names. The laws of [`raft`](crate::raft) say what must hold for the nodes.
//!
//! - `service`: what the service is told.
//! - `leases`: when a leader is confirmed, and when a node may vote.

mod leases;
mod service;

use explore::{Breach, Evidence, Verdict};
use harness::processes::{Fact, History};

pub use self::leases::{CONFIRMED, leases, leases_in_a_play};
pub use self::service::{All, InOrder, True, is_true};
use super::contract::{CATCH_UP_MS, MOST_BYTES};
use super::world::{OnTop, Output};
use crate::raft::contract::{APPLY_MS, MEND_MS, NARROW_APPLY_MS};
use crate::raft::judges::{applied_in_time, keeps, mended, recovers, takes_or_names_the_leader};
use crate::raft::laws::Law;
use crate::raft::reigns::{Change, changes, highest, lane, reigns, standing, standing_at};

pub const CUT: &str = "a node compacts its log";
pub const SENT_STATE: &str = "a node restores a snapshot that it was sent";

/// No node breaks these laws.
pub fn keeps_laws(seen: &History<OnTop>, evidence: &mut Evidence, laws: &'static [Law]) -> Verdict {
    count_states(seen, evidence);
    keeps(seen, evidence, laws)
}

/// Every node applies a command in time.
pub fn applied_soon(seen: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    count_states(seen, evidence);
    applied_in_time(seen, evidence, 0, APPLY_MS)
}

/// The service is told the entries [`InOrder`].
pub fn in_order(seen: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    keeps_laws(seen, evidence, &[])?;
    seen.keeps(InOrder::of(seen.run.nodes))
}

/// Only a leader takes a command, and what the service is told [is true](is_true).
pub fn truthful(seen: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    takes_or_names_the_leader(seen, evidence)?;
    is_true(seen)
}

/// A node that was away applies in time what it has missed.
pub fn is_mended(seen: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    match seen.losses().first() {
        // A node that is gone permanently can't catch up.
        Some((node, _)) if !seen.up[node.index()] => keeps(seen, evidence, &[]),
        _ => mended(seen, evidence),
    }
}

/// Narrow links are enough: for a node that comes back, and for commands if no node was away.
pub fn flows(seen: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    catches_up(seen, evidence)?;
    if seen.losses().is_empty() { applied_in_time(seen, evidence, 0, NARROW_APPLY_MS) } else { Ok(()) }
}

/// Every node applies a new command after the last fault, and the run [is sound](is_sound).
pub fn recovers_soundly(seen: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    recovers(seen, evidence, &[])?;
    is_sound(seen, evidence)
}

/// Checks logs, votes, and what the service is told, whatever the run is about.
pub fn is_sound(seen: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    keeps_laws(seen, evidence, &[])?;
    let nodes = seen.run.nodes;
    let laws = &[
        Law::Committed,
        Law::Majority,
        Law::OneCommand,
        Law::Memory,
        Law::OneVote,
        Law::Votes,
        Law::OneLeader,
        Law::Complete,
        Law::Kept,
        Law::Matching,
    ];
    seen.keeps(All { order: Some(InOrder::of(nodes)), truth: Some(True::of(nodes)), ..All::laws(laws, nodes) })
}

/// No disk holds more than it may.
pub fn is_cut(seen: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    keeps_laws(seen, evidence, &[])?;
    let fullest = seen.nodes().zip(&seen.disks).max_by_key(|(_, (_, bytes))| *bytes);
    match fullest {
        Some((node, (_, bytes))) if *bytes > MOST_BYTES => Err(Breach::new(
            format!("the disk of {node} had {bytes} bytes in the end"),
            format!(
                "at most {MOST_BYTES} bytes: one snapshot of {} bytes, and the entries after it",
                seen.run.extra.size_bytes
            ),
            standing(seen),
        )
        .by_fine_print("The size of a disk")
        .noted(seen.run.end_ms, lane(node), format!("has {bytes} bytes on its disk"))
        .briefly()),
        _ => Ok(()),
    }
}

/// The node that comes back last catches up in time, and the others keep their leader.
fn catches_up(seen: &History<OnTop>, evidence: &mut Evidence) -> Verdict {
    keeps_laws(seen, evidence, &[])?;
    let back = seen.losses().into_iter().map(|(node, span)| (span.until_ms, node)).max();
    let Some((back_ms, node)) = back.filter(|(back_ms, _)| back_ms + CATCH_UP_MS <= seen.run.end_ms) else {
        return Ok(());
    };
    let by_ms = back_ms + CATCH_UP_MS;
    let leaders = reigns(seen);
    let led = highest(leaders.iter().filter(|it| it.from_ms < back_ms && it.lasts_at(back_ms) && it.node != node));
    let is_new = |change: &Change<'_, OnTop>| led.is_some_and(|led| change.now.term > led.term);
    if let Some(Change { noted, now, .. }) = changes(seen).into_iter().find(is_new) {
        return Err(Breach::new(
            format!(
                "{node} came back at {back_ms} ms, and {} entered term {} at {} ms",
                noted.node,
                now.term,
                noted.at_ms()
            ),
            "no node starts an election: there is a leader, and every node hears from it in time",
            standing_at(seen, noted.at_ms()),
        )
        .by_fine_print("Narrow links")
        .at(noted.event));
    }
    let told = |node, at_ms| seen.view(node, seen.facts.len() - seen.since(at_ms).len()).map_or(0, |view| view.told);
    // What the other services were told before the node came back, and what they are told later.
    for (known_ms, by_ms) in [(back_ms, by_ms), (seen.run.end_ms - MEND_MS, seen.run.end_ms)] {
        let (wanted, has) = (seen.nodes().map(|node| told(node, known_ms)).max().unwrap_or(0), told(node, by_ms));
        if has < wanted {
            return Err(Breach::new(
                format!(
                    "{node} came back at {back_ms} ms, and at {by_ms} ms its service was told of the log up to index {has}"
                ),
                format!("at least what others were told of at {known_ms} ms, which is up to index {wanted}"),
                standing_at(seen, by_ms),
            )
            .by_fine_print("Narrow links")
            .noted(by_ms, lane(node), "is still behind"));
        }
    }
    Ok(())
}

/// Counts how often logs were compacted, and how often a node was sent a snapshot.
fn count_states(seen: &History<OnTop>, evidence: &mut Evidence) {
    let is_cut = |change: &Change<'_, OnTop>| change.now.log.cut.0 > change.before.log.cut.0;
    evidence.count_many(CUT, changes(seen).iter().filter(|change| is_cut(change)).count() as u64);
    // For each node that is up, the index of its snapshot at boot. The service may be told of a later snapshot at any
    // time after it has arrived.
    let mut booted = vec![None; seen.run.nodes];
    for noted in &seen.facts {
        let booted = &mut booted[noted.node.index()];
        match &noted.fact {
            Fact::Crashed => *booted = None,
            Fact::Shows(view) => *booted = booted.or(Some(view.raft.log.cut.0)),
            Fact::Told(Output::State(index, _)) if booted.is_some_and(|own| own < *index) => evidence.count(SENT_STATE),
            _ => {}
        }
    }
}
