//! The two safety properties of ids, as monitors: no two nodes share an id, and the ids of each node go up.
//!
//! A [`Monitor`] is a state machine that sees one fact of a run at a time, such as an answer (`Fact::Output`) or a crash.
//! The same monitor judges a recorded run and every branch of an exhaustive search. A search can merge two branches
//! only if their monitors are equal. So a monitor stores just what its verdict needs, and no times or event numbers.
//! Details for the report are added afterwards, in [`Monitor::explain`].

use std::collections::BTreeMap;

use explore::{Verdict, Violation};
use harness::NodeId;
use harness::processes::{Fact, Monitor, Seen};

use super::super::contract::Ids;
use super::super::world::Generating;
use super::super::{DISJOINT, RISING};

/// Each id of a node is greater than the id that the node handed out before it.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Rising {
    last_ids: BTreeMap<NodeId, u64>,
}

impl Monitor<Generating> for Rising {
    fn see(&mut self, node: NodeId, fact: &Fact<Generating>) -> Verdict {
        let Fact::Output(Ids(ids)) = fact else { return Ok(()) };
        let mut last_id = self.last_ids.get(&node).copied();
        for (index, &id) in ids.iter().enumerate() {
            if let Some(previous) = last_id.filter(|previous| id <= *previous) {
                let position = if index > 0 { format!(", at index {index} of one response") } else { String::new() };
                let happened = format!("{node} handed out id {id} after id {previous}{position}");
                let expected = format!("an id greater than {previous}");
                return Err(Violation::of(RISING, happened, expected, format!("id {id}")));
            }
            last_id = Some(id);
        }
        self.last_ids.extend(last_id.map(|id| (node, id)));
        Ok(())
    }

    /// If the id conflicts with an earlier answer, says when that was given and whether the node has crashed since.
    /// The last of the `facts` is the answer that broke the rule.
    fn explain(violation: Violation, facts: &[Seen<'_, Generating>]) -> Violation {
        let [earlier @ .., Seen { node, at_us, fact: Fact::Output(Ids(ids)), .. }] = facts else { return violation };
        let own_facts = || earlier.iter().filter(|observed| observed.node == *node);
        let previous = own_facts().rev().find_map(|observed| Some((observed, *ids_in(observed.fact).last()?)));
        let Some((previous_answer, previous_id)) = previous else { return violation };
        let Some(id) = ids.first().filter(|id| **id <= previous_id) else { return violation };

        let answer_with_same_id = own_facts().find(|observed| ids_in(observed.fact).contains(id));
        let (cause, old_id, new_id) = match answer_with_same_id {
            Some(answer) => (answer, *id, "the same id again".to_owned()),
            None => (previous_answer, previous_id, format!("the smaller id {id}")),
        };
        let has_crashed =
            own_facts().any(|observed| matches!(observed.fact, Fact::Crashed) && observed.event > cause.event);
        let restart = if has_crashed { ", after a restart" } else { "" };
        let old_ms = cause.at_us / 1_000;
        let new_ms = at_us / 1_000;
        let happened = format!("{node} handed out id {old_id} at {old_ms} ms, and {new_id} at {new_ms} ms{restart}");
        Violation { happened, ..violation }.because(cause.event)
    }
}

/// The ids of an answer. Other facts have none.
fn ids_in(fact: &Fact<Generating>) -> &[u64] {
    if let Fact::Output(Ids(ids)) = fact { ids } else { &[] }
}

/// No two nodes hand out the same id.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct Disjoint {
    /// The ids of each node, sorted. A run has too many ids to put each into a tree.
    ids_by_node: BTreeMap<NodeId, Vec<u64>>,
}

impl Monitor<Generating> for Disjoint {
    fn see(&mut self, node: NodeId, fact: &Fact<Generating>) -> Verdict {
        let Fact::Output(Ids(ids)) = fact else { return Ok(()) };
        let mut ids = ids.clone();
        ids.sort_unstable();
        for (other, theirs) in self.ids_by_node.iter().filter(|(other, _)| **other != node) {
            if let Some(id) = first_in_both(&ids, theirs) {
                return Err(Violation::of(
                    DISJOINT,
                    format!("{other} and {node} both handed out id {id}"),
                    "no id from two nodes",
                    format!("id {id} from {other}, and then from {node}"),
                ));
            }
        }
        let own = self.ids_by_node.entry(node).or_default();
        let is_in_order = own.last() <= ids.first();
        own.append(&mut ids);
        if !is_in_order {
            own.sort();
        }
        Ok(())
    }
}

/// The smallest number that is in both of these sorted lists.
fn first_in_both<'a>(mut one: &'a [u64], mut other: &'a [u64]) -> Option<u64> {
    while let ([wanted, ..], [.., last]) = (one, other) {
        if wanted > last {
            break;
        }
        // Where the lists alternate, the next number is large enough and no search is needed.
        let skip = match other {
            [first, ..] if first >= wanted => 0,
            [_, second, ..] if second >= wanted => 1,
            _ => other.partition_point(|id| id < wanted),
        };
        if other[skip] == *wanted {
            return Some(*wanted);
        }
        // The lists swap roles, so that each can skip over a long stretch of the other.
        let rest = &one[1..];
        one = &other[skip..];
        other = rest;
    }
    None
}
