//! Which [short runs](tell::short_run) the contract allows.

use std::collections::BTreeMap;

use harness::processes::History;
use store::retrying;

use super::Serving;
use crate::coherent_store::contract::Task;

/// Whether the rules can judge the run, and clients keep to the contract in it.
pub fn allows(history: &History<Serving>) -> bool {
    // The rules read the groups from the layout. A run that a search has found has that of the playground.
    history.run.nodes == history.run.extra.nodes()
        && retrying::is_one_at_a_time(history)
        && skips_no_assignment(history)
}

/// The controller tells each group of one assignment after another. Every group knows assignment 1 from the start.
fn skips_no_assignment(history: &History<Serving>) -> bool {
    let mut latest = BTreeMap::new();
    history.requests().all(|(_, _, request)| {
        let Task::Assign(assignment) = &request.task else { return true };
        let known = latest.entry(request.id.client).or_insert(1);
        let is_in_turn = assignment.number <= *known + 1;
        *known = assignment.number.max(*known);
        is_in_turn
    })
}
