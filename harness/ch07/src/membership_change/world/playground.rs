//! The playground of `cargo xtask play`, in which a person steers a run: its cluster, and the requests and faults on offer.

use harness::NodeId;
use harness::processes::{Menu, Playground, Run, Schedule};

use super::{Changing, ClientRequest};
use crate::raft::voters::Voters;
use crate::raft::world::BEYOND_THE_CONTRACT;

/// A playground with three members, and a fourth node that waits. No checked promise depends on time, so every fault is
/// allowed.
pub fn playground() -> Playground<Changing> {
    let start = || Schedule::<Changing> { setup: Run::with(4, 0, 0, Voters::everybody(3)), entries: Vec::new() };
    Playground { menu, limits: BEYOND_THE_CONTRACT, ..Playground::new(start) }
}

/// The last member must never be removed. So n2 stays, and if the schedule changes the members, the player can't.
fn menu(menu: &Menu<'_, Changing>) -> Vec<(&'static str, ClientRequest)> {
    let Run { nodes, extra: first, .. } = menu.start.setup;
    let may_change_members = nodes > 3
        && first.contains(NodeId::new(1))
        && menu.scheduled().all(|request| matches!(request, ClientRequest::Command));
    let members = |nodes: std::ops::Range<usize>| ClientRequest::Members(Voters::of(nodes.map(NodeId::new), []));
    let changes = [
        ("a step towards n1 n2 n3 n4", members(0..4)),
        ("a step towards n2 n3 n4", members(1..4)),
        ("a step towards n1 n2 n3", members(0..3)),
        ("a step towards n1 n2", members(0..2)),
    ];
    [("a command", ClientRequest::Command)]
        .into_iter()
        .chain(changes.into_iter().filter(|_| may_change_members))
        .collect()
}
