//! The changes of a list of calls that shrinking tries. None of them is sure to keep the failure.

use std::collections::{BTreeMap, BTreeSet};

use report::debug_text::is_name_char;
use sim::NodeId;
use sim::calls::{Call, CallId, Cause};

use super::script::CallList;

/// Of a larger cluster, only nodes among the first so many are kept.
pub(super) const MAX_CHOSEN_NODES: usize = 7;

/// The script with only those nodes whose bits are set. They get the first names.
pub(super) fn with_nodes(script: &CallList, kept: u32) -> CallList {
    let old: Vec<NodeId> = (0..MAX_CHOSEN_NODES).filter(|node| kept >> node & 1 == 1).map(NodeId::new).collect();
    let renamed = |node: NodeId| old.iter().position(|it| *it == node).map(NodeId::new);
    let call = |call: &Call| {
        let mut call = call.clone();
        call.node = renamed(call.node)?;
        if let Cause::Message(arrival) = &mut call.cause {
            arrival.from = renamed(arrival.from)?;
        }
        Some(call)
    };
    let mut script = script.with_calls(script.calls.iter().filter_map(call).collect());
    script.nodes.truncate(old.len());
    script
}

/// Whether two calls are the same message to two nodes, or to one node from two.
pub(super) fn is_alike(one: &Call, other: &Call) -> bool {
    let (Cause::Message(first), Cause::Message(second)) = (&one.cause, &other.cause) else { return false };
    first.bytes == second.bytes
        && if one.node == other.node { first.from != second.from } else { first.sent_by == second.sent_by }
}

/// Lets a call be made as soon as it can. Only a first boot is at 0.
pub(super) fn hurry(call: &mut Call) {
    call.at_us = call.at_us.min(1);
}

/// The name of the timer that a call fires, without its fields.
pub(super) fn timer_name(call: &Call) -> Option<&str> {
    let Cause::Timer(label) = &call.cause else { return None };
    label.split(|letter| !is_name_char(letter)).next()
}

/// The calls of which a message arrives.
pub(super) fn senders(calls: &[Call]) -> BTreeSet<CallId> {
    calls.iter().filter_map(|call| if let Cause::Message(it) = &call.cause { Some(it.sent_by) } else { None }).collect()
}

/// Of equal messages on one link, keeps only so many. A crash of the receiver begins the count again.
pub(super) fn keep_first_repetitions(calls: &mut Vec<Call>, kept: usize) {
    let mut counts: BTreeMap<NodeId, BTreeMap<(NodeId, Vec<u8>), usize>> = BTreeMap::new();
    calls.retain(|call| match &call.cause {
        Cause::Message(arrival) if !arrival.is_duplicate && call.interruption.is_none() => {
            let count = counts.entry(call.node).or_default().entry((arrival.from, arrival.bytes.clone())).or_default();
            *count += 1;
            *count <= kept
        }
        Cause::Boot(_) => {
            counts.remove(&call.node);
            true
        }
        _ => true,
    });
}

/// Whether the call at an index fires a timer, and the next call of its node fires the same again.
pub(super) fn is_followed_by_its_like(calls: &[Call], index: usize) -> bool {
    let call = &calls[index];
    let next = || calls[index + 1..].iter().find(|next| next.node == call.node);
    matches!(call.cause, Cause::Timer(_)) && next().is_some_and(|next| next.cause == call.cause)
}

/// Of timers that follow each other at a node, keeps only the last, and those of which a message arrives.
pub(super) fn remove_early_ticks(calls: &mut Vec<Call>) {
    let heard = senders(calls);
    let is_needed = |index: &usize| heard.contains(&calls[*index].id) || !is_followed_by_its_like(calls, *index);
    *calls = (0..calls.len()).filter(is_needed).map(|index| calls[index].clone()).collect();
}

/// Puts off each timer of which no message arrives until the next other call of its node.
pub(super) fn gather_ticks(calls: &mut Vec<Call>) {
    let heard = senders(calls);
    let mut waiting: Vec<Call> = Vec::new();
    for call in std::mem::take(calls) {
        if matches!(call.cause, Cause::Timer(_)) && !heard.contains(&call.id) {
            waiting.push(call);
        } else {
            calls.extend(waiting.extract_if(.., |timer| timer.node == call.node));
            calls.push(call);
        }
    }
    calls.append(&mut waiting);
}
