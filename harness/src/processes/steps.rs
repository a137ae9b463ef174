//! The faults of a run as a story lists them: as they have happened, and not as they were planned.
//!
//! An *aimed* entry names its node by a role, such as the leader. A *quiet* trace keeps no events, because its run will
//! not be reported.

use std::fmt;

use explore::Resolved;
use render::explain::list_in_words;
use sim::disk::Keep;
use sim::fault_log::{FaultEffect, Source};
use sim::merged_faults::MergedFault;
use sim::{Fault, NodeId, Trace, When};

use super::aimed::{Act, Aimed, Loss, Who, source_of};
use super::schedule::Entry;
use crate::tell::late_copies;

/// If an aimed entry has asked more nodes than this in turn, their order is left out.
const MAX_TURNS: usize = 3;

/// The actual effect of an entry of the schedule. A request that has reached the node that it names stays as it is,
/// and so does everything in a quiet trace.
pub(super) fn resolved<A: fmt::Display>(entry: &Entry<A>, trace: &Trace) -> Option<Resolved> {
    match *entry {
        _ if trace.is_quiet() => return None,
        Entry::Ask { node, at_ms, .. } if trace.faults.missed_requests.contains(&(at_ms, node)) => {
            let text = format!("{node} is down, and misses this request: {entry}");
            return Some(Resolved::Fired { at_ms, text, is_ignored: true });
        }
        Entry::Ask { .. } => return None,
        Entry::Aimed(ref aimed @ Aimed { act: Act::Ask { .. }, .. }) => return aimed_requests(aimed, trace),
        Entry::Aimed(_) | Entry::Fault(_) => {}
    }
    let effects: Vec<&FaultEffect> = happened(trace).filter(|effect| comes_from(effect, entry)).collect();
    let Some(first) = effects.first() else { return Some(Resolved::NeverFired) };
    let text = match entry {
        Entry::Aimed(Aimed { who, act: Act::Lose { loss, .. }, .. }) => aimed_text(*who, *loss, &effects),
        _ if is_merged(first, &trace.merged_faults()) => String::new(),
        _ => first.happened.to_string(),
    };
    Some(Resolved::Fired { at_ms: start_ms(first, trace), text, is_ignored: effects.iter().all(|it| it.is_idle()) })
}

/// The requests of an entry that names a role, with the nodes that had this role.
fn aimed_requests<A: fmt::Display>(aimed: &Aimed<A>, trace: &Trace) -> Option<Resolved> {
    let Aimed { who: who @ (Who::Leader | Who::Follower | Who::Anybody(_)), act, .. } = aimed else { return None };
    let source = aimed.source_of_requests();
    let requests = trace.faults.aimed_requests.iter().filter(|request| request.source == source);
    let at_ms = requests.clone().next()?.at_us / 1_000;
    let nodes = in_turn(requests.map(|request| request.node).collect());
    Some(Resolved::Fired { at_ms, text: format!("at {at_ms} ms {who} ({nodes}) {act}"), is_ignored: false })
}

/// `n1`, `n1, then n3`, or `n1, n2 and n3 by turns`.
fn in_turn(mut nodes: Vec<NodeId>) -> String {
    nodes.dedup();
    if nodes.len() <= MAX_TURNS {
        return nodes.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", then ");
    }
    nodes.sort_unstable();
    nodes.dedup();
    format!("{} by turns", list_in_words(&nodes))
}

/// The lines that belong to none of these entries alone: the faults that the workload has
/// [added](super::Workload::played), those that are alike on several links, and the late copies.
pub(super) fn implied_faults<A>(entries: &[Entry<A>], trace: &Trace) -> Vec<(u64, String)> {
    let is_implied = |effect: &&FaultEffect| {
        matches!(effect.source, Source::Entry | Source::Aimed(_)) && !entries.iter().any(|it| comes_from(effect, it))
    };
    let mut merged = trace.merged_faults();
    // An aimed entry has one line for all its faults already.
    merged.retain(|fault| fault.effects[0].source == Source::Entry || is_implied(&fault.effects[0]));
    let added = happened(trace).filter(|effect| is_implied(effect) && !is_merged(effect, &merged));
    let added = added.map(|effect| (start_ms(effect, trace), effect.happened.to_string()));
    let first_ms = |fault: &MergedFault| fault.effects.iter().map(|effect| start_ms(effect, trace)).min();
    let merged_lines = merged.iter().filter_map(|fault| Some((first_ms(fault)?, fault.to_string())));
    added.chain(merged_lines).chain(late_copies::steps(trace)).collect()
}

fn is_merged(effect: &FaultEffect, merged: &[MergedFault]) -> bool {
    merged.iter().any(|fault| fault.effects.contains(&effect))
}

fn happened(trace: &Trace) -> impl Iterator<Item = &FaultEffect> {
    trace.fault_effects().iter().filter(|effect| effect.first_event().is_some())
}

fn comes_from<A>(effect: &FaultEffect, entry: &Entry<A>) -> bool {
    match entry {
        Entry::Fault(fault) => effect.source == Source::Entry && effect.planned == *fault,
        Entry::Aimed(Aimed { at_ms, who, act: Act::Lose { loss, for_ms } }) => {
            effect.source == source_of(*at_ms, *who, *loss, *for_ms)
        }
        Entry::Ask { .. } | Entry::Aimed(_) => false,
    }
}

fn start_ms(effect: &FaultEffect, trace: &Trace) -> u64 {
    effect.first_event().map_or(0, |event| trace.events[event.0 as usize].at_us / 1_000)
}

/// The faults that an aimed entry has become, with the role for which their node was chosen.
fn aimed_text(who: Who, loss: Loss, effects: &[&FaultEffect]) -> String {
    let text = match (&effects[0].happened, effects.len()) {
        (Fault::SlowLink { to, by_ms, span, .. }, 2..) if who != Who::Everybody => {
            format!("messages that the others send to {to} {span} are delayed by {by_ms} ms")
        }
        (Fault::Crash { when: When::At(at_ms), back_after_ms: Some(for_ms), .. }, 2..) => {
            let some = match loss {
                Loss::Crash(Keep::DiskLost) => ", loses its disk,",
                _ if effects.iter().any(keeps_writes) => " (some disks keep unsynced writes)",
                _ => "",
            };
            format!("every node that is up crashes at {at_ms} ms{some} and restarts {for_ms} ms later")
        }
        (Fault::Pause { span, .. }, 2..) => format!("every node is paused {span}"),
        (fault, _) => fault.to_string(),
    };
    let target = match (&effects[0].happened, loss) {
        (_, Loss::CutOff(1..)) if who == Who::Leader => return format!("{text} (this side has {who})"),
        (_, Loss::CutOff(1..)) => None,
        (Fault::Partition { side: nodes, .. } | Fault::OneWay { from: nodes, .. }, _) => nodes.first().copied(),
        (Fault::SlowLink { to, .. }, _) => Some(*to),
        (fault, _) => fault.victim(),
    };
    match (who, target) {
        (Who::Leader | Who::Follower, Some(node)) => format!("{text} ({node} is {who})"),
        _ => text,
    }
}

fn keeps_writes(effect: &&FaultEffect) -> bool {
    !matches!(effect.happened, Fault::Crash { keep: Keep::Nothing, .. })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_nodes_of_a_role_are_named_in_their_order_if_they_are_few() {
        let named = |indices: &[usize]| in_turn(indices.iter().copied().map(NodeId::new).collect());
        assert_eq!(named(&[2, 2]), "n3");
        assert_eq!(named(&[2, 2, 0, 2]), "n3, then n1, then n3");
        assert_eq!(named(&[2, 0, 2, 1]), "n1, n2 and n3 by turns");
    }
}
