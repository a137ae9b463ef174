//! The rules for a play, in which each fault is an `Act`.
//!
//! A `Deadline` says how long after the last fault the suspicions must be right. The history of a play does not show
//! its faults, so the deadline's `covers` says for which sequences of acts the contract promises that.

use explore::{Evidence, Verdict, Violation};
use harness::NodeId;
use harness::play::Deadline;
use harness::processes::Fact;
use report::play::Act;
use sim::Lane;

use super::super::contract::{DETECT_MS, SETTLE_MS, TRUST_MS};
use super::super::{AFTER_A_CRASH, CRASH_IS_NOTICED};
use super::TRUSTED;
use super::timeline::History;
use crate::traffic::with_crash_or_boot;

/// No pause, partition or wait for a restart lasts longer than this, by the contract's "Lengths of faults".
const MAX_FAULT_MS: u64 = 32_000;

/// A deadline within the limits that the fine print has for four nodes, the size of the playground: a message takes at
/// most 11 s, and a node restarts at most 50 times.
const fn deadline(within_ms: u64, covers: fn(&[&Act]) -> bool) -> Deadline {
    let max_run_ms = MAX_FAULT_MS + within_ms;
    Deadline { max_run_ms, max_delay_ms: 11_000, max_crashes: 50, covers, ..Deadline::within_ms(within_ms) }
}

/// One or two nodes crash, and nothing else goes wrong.
pub const AFTER_CRASHES: Deadline =
    deadline(DETECT_MS, |acts| matches!(acts, [] | [Act::Crash { .. }] | [Act::Crash { .. }, Act::Crash { .. }]));

/// One node crashes and restarts, and nothing else goes wrong.
pub const AFTER_A_RESTART: Deadline =
    deadline(TRUST_MS, |acts| matches!(acts, [] | [Act::Crash { .. }] | [Act::Crash { .. }, Act::Restart { .. }]));

/// There is one partition, and nothing else goes wrong.
pub const AFTER_HEALING: Deadline =
    deadline(TRUST_MS, |acts| matches!(acts, [] | [Act::Partition { .. }] | [Act::Partition { .. }, Act::Heal]));

/// Anything goes wrong.
pub const AFTER_ANY_FAULTS: Deadline = deadline(SETTLE_MS, |_| true);

/// Every node that is up suspects those that are down.
pub fn crashes_are_noticed(history: &History, _: &mut Evidence) -> Verdict {
    suspicions_are_right(history, CRASH_IS_NOTICED, DETECT_MS, |of| !history.up[of.index()])
}

/// Nobody suspects a node that has restarted.
pub fn the_restarted_is_trusted(history: &History, _: &mut Evidence) -> Verdict {
    let has_crashed =
        |of| history.facts.iter().any(|observed| observed.node == of && matches!(observed.fact, Fact::Crashed));
    suspicions_are_right(history, AFTER_A_CRASH, TRUST_MS, |of| history.up[of.index()] && has_crashed(of))
}

/// Nobody suspects anybody after a partition.
pub fn all_are_trusted(history: &History, _: &mut Evidence) -> Verdict {
    suspicions_are_right(history, TRUSTED, TRUST_MS, |_| true)
}

/// Every node that is up suspects exactly the nodes that are down.
pub fn all_is_known(history: &History, _: &mut Evidence) -> Verdict {
    suspicions_are_right(history, TRUSTED, SETTLE_MS, |_| true)
}

/// At the end, the other nodes that are up suspect each of these nodes if and only if it is down. To suspect one
/// that is up breaks the sentence with this title.
fn suspicions_are_right(
    history: &History,
    title: &'static str,
    after_ms: u64,
    is_checked: impl Fn(NodeId) -> bool,
) -> Verdict {
    for by in history.nodes() {
        let Some(suspects) = history.view(by, history.facts.len()) else { continue };
        let is_wrong = |of: &NodeId| *of != by && is_checked(*of) && suspects.contains(of) == history.up[of.index()];
        let Some(of) = history.nodes().find(is_wrong) else { continue };
        let (words, truth, expected) = match history.up[of.index()] {
            true => (format!("still suspects {of}"), "up", format!("no node suspects {of}")),
            false => (format!("does not suspect {of}"), "down", format!("every node that is up suspects {of}")),
        };
        let title = if history.up[of.index()] { title } else { CRASH_IS_NOTICED };
        let happened = format!("after {after_ms} ms without a fault, {by} {words}, although {of} is {truth}");
        let violation = Violation::of(title, happened, expected, format!("{by}'s suspects are {suspects:?}"));
        let violation = with_crash_or_boot(violation.about([by, of]), history, of, history.run.end_ms);
        return Err(violation.with_remark_at_ms(history.run.end_ms, Lane::from(by), words));
    }
    Ok(())
}
