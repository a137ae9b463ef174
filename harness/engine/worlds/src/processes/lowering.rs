//! The numbers of a schedule that shrinking may lower.
//!
//! Each change stays within what the schedule was allowed: nothing happens more often, lasts longer or ends later, and
//! entries keep their order in time. A token names such changes, so what one of them does must stay as it is.
//!
//! `number.set(value, min)` lowers a value to `number.to`, and returns `None` unless that is smaller and at least
//! `min`. `number.place` is the index of an entry. An *aimed* entry is one whose node, such as the leader, is chosen
//! during the run.

use std::collections::BTreeSet;

use explore::{Lowered, Quantity};
use sim::{Fault, NodeId, Span, When};

use super::aimed::{Act, Aimed, Loss, Who};
use super::schedule::{Entry, Run};
use super::workload::{Schedule, Workload};

/// The schedule with that number made smaller; `None` if it has no such number, or the value is not allowed.
pub(super) fn lowered<X: Workload>(mut schedule: Schedule<X>, number: Lowered) -> Option<Schedule<X>> {
    match number.what {
        Quantity::Count => lower_count::<X>(schedule.entries.get_mut(number.place)?, number)?,
        Quantity::Nodes => lower_nodes::<X>(&mut schedule, number)?,
        Quantity::Start => lower_start(&mut schedule.entries, number)?,
        Quantity::Length => lower_length(schedule.entries.get_mut(number.place)?, number)?,
        Quantity::Values => lower_values::<X>(&mut schedule.entries, number.to)?,
    }
    Some(schedule)
}

/// The schedule with the end of its faults at this time, or right after its last entry before that end. What follows
/// the faults keeps its distance from their end.
pub(super) fn with_faults_over<X: Workload>(schedule: &Schedule<X>, at_ms: u64) -> Option<Schedule<X>> {
    let Run { nodes, heal_ms, end_ms, .. } = schedule.setup;
    if !X::SHRINKING.has_shorter_faults || heal_ms > end_ms {
        return None;
    }
    let played = X::with_implied_entries(schedule);
    let longer_us = schedule.setup.longer_us.iter().map(|(.., by_us)| *by_us).max().unwrap_or(0);
    let transit_ms = (schedule.setup.latency_us.1 + longer_us).div_ceil(1_000);
    let is_before_the_end = |entry: &&Entry<_>| start_ms(entry).is_none_or(|at_ms| at_ms < heal_ms);
    let entries_ms = played.entries.iter().filter(is_before_the_end).map(|entry| over_ms(entry, transit_ms));
    let joins_ms = (0..nodes).map(|node| X::joins_ms(schedule, NodeId::new(node))).filter(|at_ms| *at_ms < end_ms);
    let sooner_ms = heal_ms.checked_sub(entries_ms.chain(joins_ms).fold(at_ms, u64::max)).filter(|ms| *ms > 0)?;
    let mut schedule = Schedule::<X>::clone(schedule);
    let instants = instants(&mut schedule.entries).into_iter().filter(|at_ms| **at_ms >= heal_ms);
    instants.chain([&mut schedule.setup.heal_ms, &mut schedule.setup.end_ms]).for_each(|at_ms| *at_ms -= sooner_ms);
    Some(schedule)
}

/// When an entry is over, as far as it says so itself. A message that is not delayed takes at most `transit_ms`.
fn over_ms<A: Clone>(entry: &Entry<A>, transit_ms: u64) -> u64 {
    match entry {
        // One more millisecond keeps the entry strictly before the end of the faults.
        Entry::Ask { at_ms, .. } | Entry::Fault(Fault::Jump { at_ms, .. }) => at_ms + 1,
        Entry::Aimed(Aimed { at_ms, act: Act::Ask { times, every_ms, .. }, .. }) => at_ms + times * every_ms + 1,
        Entry::Aimed(Aimed { at_ms, act: Act::Lose { loss: Loss::Behind(by_ms), for_ms }, .. }) => {
            at_ms + for_ms + by_ms + transit_ms
        }
        Entry::Aimed(Aimed { at_ms, act: Act::Lose { for_ms, .. }, .. }) => at_ms + for_ms,
        Entry::Fault(Fault::Crash { when: When::At(at_ms), back_after_ms, .. }) => {
            // A crash without a restart is over when the node's last messages have arrived.
            at_ms + back_after_ms.unwrap_or(1 + transit_ms)
        }
        Entry::Fault(Fault::SlowLink { by_ms, span, .. } | Fault::Jittery { up_to_ms: by_ms, span }) => {
            span.until_ms + by_ms + transit_ms
        }
        Entry::Fault(fault) => fault.span().map_or(0, |span| span.until_ms),
    }
}

/// When an entry begins. A fault that waits for the nth message or sync does not say.
pub(super) fn start_ms<A: Clone>(entry: &Entry<A>) -> Option<u64> {
    match times(&mut entry.clone()) {
        Times::At(at_ms) => Some(*at_ms),
        Times::During(span) => Some(span.from_ms),
        Times::Always => Some(0),
        Times::Unknown => None,
    }
}

/// When an entry takes effect.
enum Times<'a> {
    At(&'a mut u64),
    During(&'a mut Span),
    Always,
    Unknown,
}

fn times<A>(entry: &mut Entry<A>) -> Times<'_> {
    let fault = match entry {
        Entry::Ask { at_ms, .. } | Entry::Aimed(Aimed { at_ms, .. }) => return Times::At(at_ms),
        Entry::Fault(fault) => fault,
    };
    match fault {
        Fault::Crash { when: When::At(at_ms) | When::Halfway(at_ms), .. } | Fault::Jump { at_ms, .. } => {
            Times::At(at_ms)
        }
        Fault::Offset { .. } | Fault::Drift { .. } => Times::Always,
        fault => fault.span_mut().map_or(Times::Unknown, Times::During),
    }
}

/// The last repetitions are left out, as if each were an entry.
fn lower_count<X: Workload>(entry: &mut Entry<X::Ask>, number: Lowered) -> Option<()> {
    let (period_ms, span) = match entry {
        Entry::Aimed(Aimed { act: Act::Ask { times: times @ 2.., .. }, .. }) if X::SHRINKING.has_fewer_repetitions => {
            return number.set(times, 1);
        }
        Entry::Ask { ask, .. } | Entry::Aimed(Aimed { act: Act::Ask { ask, .. }, .. }) => {
            return match X::count(ask) {
                Some(count) => number.set(count, 1),
                None => X::shorten(ask, usize::try_from(number.to).ok()?).then_some(()),
            };
        }
        _ if !X::SHRINKING.has_fewer_repetitions => return None,
        Entry::Fault(Fault::Crash { when: When::Every(period_ms, span), .. }) => (*period_ms, span),
        // One repetition is a period with the link down and a period with it up.
        Entry::Fault(Fault::Flapping { period_ms, span, .. }) => (2 * *period_ms, span),
        Entry::Fault(Fault::Stutter { still_ms, going_ms, span, .. }) => (*still_ms + *going_ms, span),
        Entry::Aimed(_) | Entry::Fault(_) => return None,
    };
    shorten(span, Lowered { to: number.to.checked_mul(period_ms)?, ..number })
}

fn shorten(span: &mut Span, length_ms: Lowered) -> Option<()> {
    length_ms.set(&mut span.until_ms.saturating_sub(span.from_ms), 1)?;
    span.until_ms = span.from_ms + length_ms.to;
    Some(())
}

fn lower_length<A>(entry: &mut Entry<A>, number: Lowered) -> Option<()> {
    match entry {
        Entry::Aimed(Aimed { act: Act::Lose { for_ms: ms, .. }, .. })
        | Entry::Fault(
            Fault::Delay { by_ms: ms, .. }
            | Fault::Duplicate { after_ms: ms, .. }
            | Fault::Crash { back_after_ms: Some(ms), .. },
        ) => number.set(ms, 1),
        _ => match times(entry) {
            Times::During(span) => shorten(span, number),
            _ => None,
        },
    }
}

/// The idle time before an entry shrinks: it moves up, and so does all that happens later.
fn lower_start<A: Clone>(entries: &mut [Entry<A>], number: Lowered) -> Option<()> {
    // A wall clock that jumps back sooner could show a time before zero.
    if entries.iter().any(|entry| matches!(entry, Entry::Fault(Fault::Jump { by_ms: ..0, .. }))) {
        return None;
    }
    let from_ms = start_ms(entries.get(number.place)?)?;
    let instants = instants(entries);
    let before_ms = instants.iter().map(|at_ms| **at_ms).filter(|at_ms| *at_ms < from_ms).max().unwrap_or(0);
    // This only validates, on a copy: the new start has to be earlier, and still after all that came before it.
    number.set(&mut { from_ms }, before_ms + 1)?;
    instants.into_iter().filter(|at_ms| **at_ms >= from_ms).for_each(|at_ms| *at_ms -= from_ms - number.to);
    Some(())
}

/// All times at which these entries begin or end.
fn instants<A>(entries: &mut [Entry<A>]) -> Vec<&mut u64> {
    let of_entry = |entry| match times(entry) {
        Times::At(at_ms) => vec![at_ms],
        Times::During(Span { from_ms, until_ms }) => vec![from_ms, until_ms],
        Times::Always | Times::Unknown => Vec::new(),
    };
    entries.iter_mut().flat_map(of_entry).collect()
}

/// Nodes that no entry names are left out, the last ones first. The others are renumbered.
fn lower_nodes<X: Workload>(schedule: &mut Schedule<X>, number: Lowered) -> Option<()> {
    let before = schedule.setup.nodes;
    number.set(&mut schedule.setup.nodes, 1)?;
    let count = schedule.setup.nodes;
    let mut named: Vec<&mut NodeId> = schedule.entries.iter_mut().flat_map(named).collect();
    let mut left: BTreeSet<usize> = named.iter().map(|node| node.index()).collect();
    if !X::SHRINKING.cluster_sizes.contains(&count) || left.len() > count {
        return None;
    }
    for node in 0..before {
        if left.len() < count {
            left.insert(node);
        }
    }
    let links = &mut schedule.setup.longer_us;
    links.retain(|(from, to, _)| left.contains(&from.index()) && left.contains(&to.index()));
    named.extend(links.iter_mut().flat_map(|(from, to, _)| [from, to]));
    named.into_iter().for_each(|node| *node = NodeId::new(left.range(..node.index()).count()));
    // A partition with all remaining nodes on one side would cut nothing off.
    let has_one_side =
        |entry: &Entry<_>| matches!(entry, Entry::Fault(Fault::Partition { side, .. }) if side.len() == count);
    (!schedule.entries.iter().any(has_one_side)).then_some(())
}

fn named<A>(entry: &mut Entry<A>) -> Vec<&mut NodeId> {
    let fault = match entry {
        Entry::Ask { node, .. } | Entry::Aimed(Aimed { who: Who::Node(node), .. }) => return vec![node],
        Entry::Aimed(_) => return Vec::new(),
        Entry::Fault(fault) => fault,
    };
    match fault {
        Fault::Lossy { .. } | Fault::Duplicating { .. } | Fault::Jittery { .. } => Vec::new(),
        Fault::Lose { from, to, .. }
        | Fault::Duplicate { from, to, .. }
        | Fault::Delay { from, to, .. }
        | Fault::SlowLink { from, to, .. }
        | Fault::Flapping { a: from, b: to, .. } => vec![from, to],
        Fault::Partition { side, .. } => side.iter_mut().collect(),
        Fault::OneWay { from, to, .. } => from.iter_mut().chain(to).collect(),
        Fault::Narrow { node, .. }
        | Fault::Crash { node, .. }
        | Fault::Pause { node, .. }
        | Fault::Stutter { node, .. }
        | Fault::SlowNode { node, .. }
        | Fault::Offset { node, .. }
        | Fault::Jump { node, .. }
        | Fault::Freeze { node, .. }
        | Fault::Drift { node, .. } => vec![node],
    }
}

/// Each value is replaced by its rank, counted from `first`.
fn lower_values<X: Workload>(entries: &mut [Entry<X::Ask>], first: u64) -> Option<()> {
    let mut all: Vec<&mut u64> = Vec::new();
    for entry in entries {
        if let Entry::Ask { ask, .. } | Entry::Aimed(Aimed { act: Act::Ask { ask, .. }, .. }) = entry {
            all.extend(X::values(ask));
        }
    }
    let distinct: BTreeSet<u64> = all.iter().map(|value| **value).collect();
    // Refuse unless the greatest value gets smaller.
    first.checked_add(distinct.len() as u64).filter(|end| distinct.last().is_some_and(|last| last >= end))?;
    all.into_iter().for_each(|value| *value = first + distinct.range(..*value).count() as u64);
    Some(())
}

#[cfg(test)]
mod tests;
