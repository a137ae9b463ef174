//! Which [short runs](tell::short_run) the contract allows.

use std::collections::BTreeSet;

use harness::processes::{Fact, History};

use super::super::contract::Request;
use super::Changing;

/// Whether the rules can judge the run, and clients keep to the contract in it.
pub fn allows(history: &History<Changing>) -> bool {
    has_its_first_members(history) && keeps_a_member(history)
}

/// The rules read the first members from the run's settings. A run that a search has found has those of the
/// playground, which may differ from what its nodes were given.
fn has_its_first_members(history: &History<Changing>) -> bool {
    let first = history.facts.iter().find_map(|observed| match &observed.fact {
        Fact::Shows(view) => Some(view.members),
        _ => None,
    });
    first.is_none_or(|members| members == history.run.extra)
}

/// The last member is never removed. A leader may carry out an old request at any time, so each removal needs another
/// member whose last request was not a removal.
fn keeps_a_member(history: &History<Changing>) -> bool {
    let mut leaving = BTreeSet::new();
    history.requests().all(|(index, observed, request)| match *request {
        Request::Command(_) => true,
        Request::Add(node) => {
            leaving.remove(&node);
            true
        }
        Request::Remove(node) => {
            leaving.insert(node);
            let members = history.view(observed.node, index).map_or(history.run.extra, |view| view.members);
            members.nodes().iter().any(|member| !leaving.contains(member))
        }
    })
}
