//! The faults of a run as a story lists them: as they have happened, and not as they were planned.
//!
//! An *aimed* entry names its node by a role, such as the leader. A *quiet* trace keeps no events, because its run will
//! not be reported.

use std::collections::BTreeSet;
use std::fmt;

use explore::Resolved;
use render::explain::list_in_words;
use sim::disk::Keep;
use sim::fault_log::{FaultEffect, Source};
use sim::merged_faults::MergedFault;
use sim::{Fault, NodeId, Trace, When};
use tell::late_copies;

use super::aimed::{Act, Aimed, Loss, Who, source_of};
use super::schedule::Entry;

/// If an aimed entry has asked more nodes than this in turn, their order is left out.
const MAX_TURNS: usize = 3;

/// [Other words](super::Workload::reworded) for a request, if it has any.
type Reword<A> = fn(&A) -> Option<String>;

fn in_words<A: fmt::Display>(ask: &A, reword: Reword<A>) -> String {
    reword(ask).unwrap_or_else(|| ask.to_string())
}

/// An entry as it is planned, in the words of a story.
pub(super) fn planned<A: fmt::Display>(entry: &Entry<A>, reword: Reword<A>) -> String {
    match *entry {
        Entry::Ask { node, ref ask, at_ms } => Entry::Ask { node, ask: in_words(ask, reword), at_ms }.to_string(),
        Entry::Aimed(Aimed { at_ms, who, act: Act::Ask { ref ask, times, every_ms } }) => {
            Aimed { at_ms, who, act: Act::Ask { ask: in_words(ask, reword), times, every_ms } }.to_string()
        }
        Entry::Aimed(_) | Entry::Fault(_) => entry.to_string(),
    }
}

/// As [`planned`], but a request comes without its time.
pub(super) fn without_time<A: fmt::Display>(entry: &Entry<A>, reword: Reword<A>) -> String {
    match entry {
        Entry::Ask { node, ask, .. } => format!("{node} {}", in_words(ask, reword)),
        Entry::Aimed(_) | Entry::Fault(_) => planned(entry, reword),
    }
}

/// The actual effect of an entry of the schedule. Everything in a quiet trace stays as it is.
///
/// Shrinking goes by the time at which a request is due. So one that was [postponed](postponed_requests) has no line here.
pub fn resolved<A: fmt::Display>(entry: &Entry<A>, trace: &Trace, reword: Reword<A>) -> Option<Resolved> {
    match *entry {
        _ if trace.is_quiet() => return None,
        Entry::Ask { node, at_ms, .. } => {
            let text = planned(entry, reword);
            let is_ignored = trace.faults.missed_requests.contains(&(at_ms, node));
            let text = if is_ignored { format!("{node} is down, and misses this request: {text}") } else { text };
            let text = if postponed_ms(entry, trace).is_some() { String::new() } else { text };
            return Some(Resolved::Fired { at_ms, text, is_ignored });
        }
        Entry::Aimed(ref aimed @ Aimed { act: Act::Ask { ref ask, times, every_ms }, .. }) => {
            return Some(aimed_requests(aimed, &Act::Ask { ask: in_words(ask, reword), times, every_ms }, trace));
        }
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

/// The requests of an aimed entry. If it names a role, the nodes that had this role are added.
fn aimed_requests<A: fmt::Display>(aimed: &Aimed<A>, act: &Act<String>, trace: &Trace) -> Resolved {
    let Aimed { at_ms, who, .. } = *aimed;
    let source = aimed.source_of_requests();
    let requests = trace.faults.aimed_requests.iter().filter(|request| request.source == source);
    let is_role = matches!(who, Who::Leader | Who::Follower | Who::Anybody(_));
    let Some(first) = requests.clone().next().filter(|_| is_role) else {
        return Resolved::Fired { at_ms, text: format!("at {at_ms} ms {who} {act}"), is_ignored: false };
    };
    let at_ms = first.at_us / 1_000;
    let nodes = in_turn(requests.map(|request| request.node).collect());
    Resolved::Fired { at_ms, text: format!("at {at_ms} ms {who} ({nodes}) {act}"), is_ignored: false }
}

/// When an entry makes its first request, in milliseconds, and to which node. For an aimed entry, only the run can tell.
pub fn first_request<A: fmt::Display>(entry: &Entry<A>, trace: &Trace) -> Option<(u64, NodeId)> {
    match entry {
        Entry::Ask { node, at_ms, .. } => Some((*at_ms, *node)),
        Entry::Aimed(aimed) => {
            let source = aimed.source_of_requests();
            let first = trace.faults.aimed_requests.iter().find(|request| request.source == source)?;
            Some((first.at_us / 1_000, first.node))
        }
        Entry::Fault(_) => None,
    }
}

/// When this request and those equal to it were made, if one had to wait for its client.
fn postponed_ms<A: fmt::Display>(entry: &Entry<A>, trace: &Trace) -> Option<Vec<u64>> {
    let Entry::Ask { node, at_ms, .. } = *entry else { return None };
    let source = entry.source_of_requests();
    let made = trace.faults.aimed_requests.iter().filter(|request| request.source == source);
    let times_ms = Vec::from_iter(made.map(|request| request.at_us / 1_000));
    let is_missed = trace.faults.missed_requests.contains(&(at_ms, node));
    (!is_missed && times_ms.iter().any(|made_ms| *made_ms != at_ms)).then_some(times_ms)
}

/// The lines of the requests that had to wait for their client, with the times at which they were made.
pub fn postponed_requests<A: fmt::Display>(
    entries: &[Entry<A>],
    trace: &Trace,
    reword: Reword<A>,
) -> Vec<(u64, String)> {
    let mut listed = BTreeSet::new();
    let mut lines = Vec::new();
    for entry in entries {
        let (Entry::Ask { node, ask, .. }, Some(times_ms)) = (entry, postponed_ms(entry, trace)) else { continue };
        if listed.insert(entry.to_string()) {
            let line = |at_ms| (at_ms, Entry::Ask { node: *node, ask: in_words(ask, reword), at_ms }.to_string());
            lines.extend(times_ms.into_iter().map(line));
        }
    }
    lines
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
/// [added](super::Workload::with_implied_entries), those that are alike on several links, and the late copies.
pub fn implied_faults<A>(entries: &[Entry<A>], trace: &Trace) -> Vec<(u64, String)> {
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
