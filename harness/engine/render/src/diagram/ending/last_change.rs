//! Finds the last step that has changed a node before a deadline.
//!
//! A field that keeps changing until then, such as a count of ticks, would make that the last tick. So such fields are
//! passed over, as long as another one has changed.

use std::collections::{BTreeMap, BTreeSet};

use sim::{Lane, Trace};

use super::handled::{Handled, Trigger, label, name};
use super::length_of_series;
use crate::diagram::changes::leaves;
use crate::explain::list_in_words;

/// Only this many of a node's last changes are compared field by field, because that is slow.
pub(super) const MAX_CHANGES: usize = 60;

/// The last change of a node.
#[derive(Clone, PartialEq, Eq)]
pub(super) struct LastChange {
    /// The fields that were passed over, as the beginning of a clause. It is empty if there are none.
    pub apart_from: String,
    /// The cause of the step, and its changes.
    pub step: String,
}

/// The last change of a node and its time, if one is recorded.
pub(super) fn of(trace: &Trace, all: &[Handled], node: Lane, end_us: u64) -> Option<(LastChange, u64)> {
    let own = all.iter().rev().filter(|step| step.node == node).filter_map(|step| Some((step, step.change?)));
    let latest: Vec<(&Handled, BTreeSet<String>)> =
        own.take(MAX_CHANGES).map(|(step, (before, after))| (step, differing_paths(before, after))).collect();
    let mut times_us: BTreeMap<&str, Vec<u64>> = BTreeMap::new();
    for (step, paths) in latest.iter().rev() {
        paths.iter().for_each(|path| times_us.entry(path).or_default().push(step.at_us));
    }
    let is_restless = |path: &String| length_of_series(&times_us[&**path], end_us) > 0;
    let nth = latest.iter().position(|(_, paths)| !paths.iter().all(is_restless)).unwrap_or(0);
    let (step, _) = latest.get(nth)?;
    let passed_over = Vec::from_iter(latest[..nth].iter().flat_map(|(_, paths)| paths).collect::<BTreeSet<_>>());
    let apart_from =
        if passed_over.is_empty() { String::new() } else { format!("apart from {}, ", list_in_words(&passed_over)) };
    let cause = match step.trigger {
        Trigger::Message { from, label: message } => format!("{} from {}", kind_of(message), name(trace, from)),
        Trigger::Own(text) => label(text),
    };
    Some((LastChange { apart_from, step: format!("({cause}): {}", step.changes().join("; ")) }, step.at_us))
}

/// A message without its fields, if it has named ones. The changes need the room more.
fn kind_of(message: &str) -> String {
    label(message.split(" { ").next().unwrap_or(message))
}

fn differing_paths(before: &str, after: &str) -> BTreeSet<String> {
    let old = leaves("", before);
    leaves("", after).into_iter().filter(|field| !old.contains(field)).map(|(path, _)| path).collect()
}
