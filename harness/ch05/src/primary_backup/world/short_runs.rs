//! Which [short runs](tell::short_run) the contract allows, and how their views and requests are numbered.

use std::collections::{BTreeMap, BTreeSet};

use harness::processes::{Fact, History};
use store::RequestId;
use tell::short_run;

use super::{Replicating, ViewService};
use crate::primary_backup::contract::Input;

/// Whether the view service and the clients keep to the contract.
pub fn allows(history: &History<Replicating>) -> bool {
    has_legal_views(history) && has_one_request_at_a_time(history)
}

/// Whether the view service may announce each view at the moment when a server hears of it.
fn has_legal_views(history: &History<Replicating>) -> bool {
    let mut service = ViewService::default();
    for observed in &history.facts {
        if matches!(&observed.fact, Fact::Request(Input::View(view)) if !service.may_announce(observed.node, *view)) {
            return false;
        }
        service.see(observed.node, &observed.fact);
    }
    true
}

/// Whether each request is a retry, a copy of an answered one, or a later one of a client that has its answer.
fn has_one_request_at_a_time(history: &History<Replicating>) -> bool {
    let mut latest: BTreeMap<u16, RequestId> = BTreeMap::new();
    let mut answered: BTreeSet<RequestId> = BTreeSet::new();
    for observed in &history.facts {
        match &observed.fact {
            Fact::Request(Input::Request(request)) if !answered.contains(&request.id) => {
                let id = request.id;
                let previous = latest.insert(id.client, id).filter(|previous| *previous != id);
                if previous.is_some_and(|previous| previous > id || !answered.contains(&previous)) {
                    return false;
                }
            }
            Fact::Output(answer) => _ = answered.insert(answer.id),
            _ => {}
        }
    }
    true
}

/// Closes the gaps that the views and requests which are left out have made in the numbers.
pub fn renumber(inputs: &mut [Input]) {
    let mut views = Vec::new();
    let mut requests = Vec::new();
    for input in inputs {
        match input {
            Input::View(view) => views.push(&mut view.number),
            Input::Request(request) => requests.push(&mut request.id.number),
        }
    }
    short_run::lower(views);
    short_run::lower(requests);
}
