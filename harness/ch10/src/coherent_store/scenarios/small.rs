//! Small clusters, of which all runs are explored: two groups of one replica each, and their logs.

use search::{About, At, Bounds, Calm, Poll, SmallCluster};
use store::RequestId;
use store::retrying::RETRY_MS;

use crate::coherent_store::contract::{Assignment, Group, Operation, PATIENCE_MS, Request, Task};
use crate::coherent_store::world::{CONTROLLER, Layout, Serving};

/// Shards with even numbers are in the first group, the others in the second.
const LAYOUT: Layout = Layout::new(2, 1);

/// This client reads both lists, and appends to both if it writes.
fn both(client: u16, at: usize, writes: bool) -> (At, Request) {
    let read = |key: &str| Operation::Read { key: key.to_owned() };
    let append = |key: &str| Operation::Append { key: key.to_owned(), number: client.into() };
    let mut operations = ["ann", "joe"].map(read).to_vec();
    if writes {
        operations.extend(["ann", "joe"].map(append));
    }
    (At::Node(at), Request { id: RequestId { client, number: 1 }, task: Task::Run(operations) })
}

/// This client reads the list of the first group.
fn one(client: u16) -> (At, Request) {
    let task = Task::Run(vec![Operation::Read { key: "ann".to_owned() }]);
    (At::Node(0), Request { id: RequestId { client, number: 1 }, task })
}

/// This group hears that one of the first two shards belongs to the other group.
fn moved(group: usize, shard: usize) -> (At, Request) {
    let mut owners = LAYOUT.first().owners;
    owners[shard] = Group(1 - shard as u8);
    let task = Task::Assign(Assignment { number: 2, owners });
    (At::Node(group), Request { id: RequestId { client: CONTROLLER + group as u16, number: 2 }, task })
}

fn small(requests: Vec<(At, Request)>, about: About, troubles: u8) -> SmallCluster<Serving> {
    let bounds = Bounds { times: 1, mortal: 0b0011, ticks: true, ..Bounds::of(about, troubles, 100_000) };
    SmallCluster {
        roles: &["(g1)", "(g2)", "(log of g1)", "(log of g2)"],
        ..SmallCluster::new(LAYOUT.configs(), requests, bounds)
    }
}

/// Messages of a transaction are lost while a shard moves. After the last fault, it and another transaction are
/// answered.
pub fn calm() -> SmallCluster<Serving> {
    let poll = |turn: u64| {
        let at = (turn % 2) as usize;
        // The controller retries, too.
        [both(1, at, true), both(2, 1 - at, false), moved(0, 0), moved(1, 0)].map(|(node, request)| {
            let At::Node(node) = node else { unreachable!("each is asked of somebody") };
            Poll { after_ms: turn * RETRY_MS, node, request }
        })
    };
    let polls = (0..PATIENCE_MS / RETRY_MS).flat_map(poll).collect();
    let calm = Some(Calm { within_ms: PATIENCE_MS, request: None });
    let mut small = small(vec![both(1, 0, true), moved(0, 0)], About::Partitions, 2);
    small.bounds.ticks = false;
    small.bounds.still_ms = 40;
    SmallCluster { calm, polls, ..small }
}

/// Two transactions write in both groups, and a third reads in one.
pub fn two_writers() -> SmallCluster<Serving> {
    small(vec![both(1, 0, true), both(2, 1, true), one(3)], About::Partitions, 2)
}

/// A client retries a transaction of both groups, and replicas crash.
pub fn retry() -> SmallCluster<Serving> {
    small(vec![both(1, 0, true), both(1, 0, true)], About::Crashes, 2)
}

/// The second shard moves to the group where the transaction began, which has not heard that the transaction is over.
pub fn second_shard_moves() -> SmallCluster<Serving> {
    small(vec![both(1, 0, true), moved(1, 1), both(1, 0, true)], About::Partitions, 2)
}

/// The shard where a transaction began moves, and the client retries at the new owner.
pub fn first_shard_moves() -> SmallCluster<Serving> {
    small(vec![both(1, 0, true), moved(0, 0), both(1, 1, true), both(2, 1, false)], About::Partitions, 2)
}
