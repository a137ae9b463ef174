//! Which group of the store owns which shard during a run.
//!
//! The term *assignment* is defined in `ch10/src/lib.rs`.

use std::collections::BTreeSet;

use store::shard_of;

use super::History;
use crate::coherent_store::contract::{Assignment, Operation, Task};

/// All assignments of the run, with the last one at the end.
pub fn assignments(history: &History) -> BTreeSet<Assignment> {
    let published = history.requests().filter_map(|(_, _, request)| match &request.task {
        Task::Assign(assignment) => Some(assignment.clone()),
        Task::Run(_) => None,
    });
    published.chain([history.run.extra.first()]).collect()
}

/// Whether the keys of these operations belong to several groups, under one assignment or under different ones.
pub fn spans_groups(operations: &[Operation], assignments: &BTreeSet<Assignment>) -> bool {
    let shards = operations.iter().map(|operation| shard_of(operation.key()));
    let mut owners = shards.flat_map(|shard| assignments.iter().map(move |assignment| assignment.owner(shard)));
    let first = owners.next();
    owners.any(|owner| Some(owner) != first)
}
