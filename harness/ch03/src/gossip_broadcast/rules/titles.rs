//! Chooses the headline (title) of the report when a node lacks a value: the sentence of the contract that best
//! explains it, given the crashes and losses of the run. In a history, `Fact::Request` is a request and `Fact::Output` is
//! an output.

use std::collections::BTreeSet;

use harness::NodeId;
use harness::processes::{Fact, History};

use super::super::contract::{Answer, Request};
use super::super::world::Gossiping;
use super::super::{NO_SINGLE_NODE, REACHES_ALL, REPAIR, VALUES_SURVIVE};
use crate::loses_messages;

// The titles of the sentences of the contract that have no check of their own.
pub const IN_TIME: &str = "Every value reaches every node in time";
const AFTER_A_RESTART: &str = "After a restart, a node has every value in time";

/// The title for a node that lacks a value at its deadline in a recorded run.
pub fn of_missing(history: &History<Gossiping>, node: NodeId, value: u64) -> &'static str {
    let facts = history.facts.iter().map(|observed| (observed.node, &observed.fact));
    let is_late =
        || history.answers().any(|(output, answer)| output.node == node && *answer == Answer::Delivered(value));
    match about_crashes(facts, node, value) {
        Some(title) => title,
        None if is_late() => IN_TIME,
        None if history.up.contains(&false) => NO_SINGLE_NODE,
        None if loses_messages(&history.faults) => REPAIR,
        None => REACHES_ALL,
    }
}

/// The title for a node that lacks a value, if crashes have taken the value from all nodes, or this node has restarted.
pub fn about_crashes<'a>(
    facts: impl Iterator<Item = (NodeId, &'a Fact<Gossiping>)>,
    lacking: NodeId,
    value: u64,
) -> Option<&'static str> {
    let mut origin = None;
    let mut holders = BTreeSet::new();
    let mut has_origin_lost_it = false;
    let mut has_restarted = false;
    for (node, fact) in facts {
        match fact {
            Fact::Request(Request::Broadcast(it)) if *it == value => origin = Some(node),
            Fact::Output(Answer::Delivered(it)) if *it == value => drop(holders.insert(node)),
            Fact::Output(Answer::Values(values)) if values.contains(&value) => drop(holders.insert(node)),
            Fact::Crashed => {
                has_origin_lost_it |= holders.remove(&node) && origin == Some(node);
                has_restarted |= node == lacking;
            }
            _ => {}
        }
    }
    if has_origin_lost_it && holders.is_empty() {
        Some(VALUES_SURVIVE)
    } else {
        has_restarted.then_some(AFTER_A_RESTART)
    }
}
