//! Small clusters for the model checker, which explores all their runs with a few disruptions. These include duplicated
//! messages.
//!
//! Each cluster has a list of inputs for its groups. Clients use one key. With two groups, its shard belongs to n1 by
//! assignment 1, to n2 by assignment 2, and to n1 again by assignment 3.

use harness::NodeId;
use search::{About, At, Bounds, Poll, Recovery, SmallCluster};
use store::retrying::RETRY_MS;
use store::{Assignment, Operation, Request, RequestId};

use crate::shard_migration::contract::{Input, PATIENCE_MS};
use crate::shard_migration::world::{KEYS, Moving, first_assignment};

const N1: At = At::Node(0);
const N2: At = At::Node(1);

// The clients.
const C1: u16 = 1;
const C2: u16 = 2;
const C3: u16 = 3;

/// One of two groups is told of all assignments up to this one.
fn assignments_up_to(last: u32) -> Input {
    assignments(2, last)
}

/// The first `count` assignments for this many groups. With each, shards 4 and 5 move on to the next group. The
/// clients' key is in shard 4.
fn assignments(groups: usize, count: u32) -> Input {
    let assignment = |number: u32| {
        let mut owners = first_assignment(groups).owners;
        // With two groups, the two shards move in opposite directions, so each group both sends and receives.
        for (shard, owner) in owners.iter_mut().enumerate().skip(4).take(2) {
            *owner = NodeId::new((shard + number as usize - 1) % groups);
        }
        Assignment { number, owners }
    };
    Input::News((1..=count).map(assignment).collect())
}

fn append(client: u16) -> Input {
    let operation = Operation::Append { key: KEYS[0].to_owned(), value: format!("{client} ") };
    Input::Request(Request { id: RequestId { client, number: 1 }, operation })
}

fn put(client: u16, number: u32, value: &str) -> Input {
    let operation = Operation::Put { key: KEYS[0].to_owned(), value: value.to_owned() };
    Input::Request(Request { id: RequestId { client, number }, operation })
}

fn get(client: u16) -> Input {
    let operation = Operation::Get { key: KEYS[0].to_owned() };
    Input::Request(Request { id: RequestId { client, number: 1 }, operation })
}

/// The size of a search.
#[derive(Clone, Copy)]
pub struct Search {
    groups: usize,
    faults: About,
    max_disruptions: u8,
}

pub const ONE_CRASH: Search = Search { groups: 2, faults: About::Crashes, max_disruptions: 1 };
pub const ONE_PARTITION: Search = Search { faults: About::Partitions, ..ONE_CRASH };
pub const ANY_FAULTS: Search = Search { groups: 2, faults: About::Anything, max_disruptions: 2 };
pub const LATE_MESSAGES: Search = Search { faults: About::Late, ..ANY_FAULTS };

impl Search {
    /// All groups hear of the first assignment before anything goes wrong. Then these inputs follow.
    fn with_inputs(self, inputs: Vec<(At, Input)>) -> SmallCluster<Moving> {
        const MAX_STATES: usize = 200_000;
        let Search { groups, faults, max_disruptions } = self;
        let start = (0..groups).map(|group| (At::Node(group), assignments(groups, 1)));
        let bounds = Bounds::of(faults, max_disruptions, MAX_STATES).with_fault_free_requests(groups as u8);
        SmallCluster::new(vec![(); groups], start.chain(inputs).collect(), bounds)
    }
}

/// A client writes at the old owner and retries at the new one, and another client reads. Finds a shard that moves
/// without its clients' sessions.
pub fn retry_at_the_new_owner() -> SmallCluster<Moving> {
    Search { groups: 2, faults: About::Partitions, max_disruptions: 2 }.with_inputs(vec![
        (N1, append(C1)),
        (N1, assignments_up_to(2)),
        (N2, assignments_up_to(2)),
        (N2, append(C1)),
        (N2, get(C2)),
    ])
}

/// A client writes while the shard is leaving, and retries at the new owner. Finds writes to a shard that has been sent
/// already.
pub fn write_while_it_leaves() -> SmallCluster<Moving> {
    Search { groups: 2, faults: About::Partitions, max_disruptions: 2 }.with_inputs(vec![
        (N1, assignments_up_to(2)),
        (N1, append(C1)),
        (N2, assignments_up_to(2)),
        (N2, append(C1)),
        (N2, get(C2)),
    ])
}

/// The shard goes and comes back. Finds a first owner that goes on with its old data.
pub fn there_and_back(search: Search) -> SmallCluster<Moving> {
    let inputs = vec![
        (N1, assignments_up_to(2)),
        (N2, append(C1)),
        (N2, assignments_up_to(3)),
        (N1, assignments_up_to(3)),
        (At::Any, append(C2)),
        (At::Any, get(C3)),
    ];
    search.with_inputs(inputs)
}

/// The shard goes and comes back, with no requests. A group that had it may have crashed before a duplicate from the
/// first move arrives. Finds a group that accepts the shard again.
pub fn round_trip() -> SmallCluster<Moving> {
    let inputs = vec![
        (N1, assignments_up_to(2)),
        (N2, assignments_up_to(2)),
        (N1, assignments_up_to(3)),
        (N2, assignments_up_to(3)),
    ];
    let mut cluster = Search { groups: 2, faults: About::Anything, max_disruptions: 2 }.with_inputs(inputs);
    // Both disruptions may be faults. Otherwise one of them is a timeout.
    cluster.bounds = cluster.bounds.with_max_faults(2);
    cluster
}

/// The shard is assigned to a third group before the second hears of its own assignment, or after the first has
/// forgotten that it sent the shard. Finds a shard that is given to two groups.
pub fn third_group() -> SmallCluster<Moving> {
    let up_to = |last| assignments(3, last);
    let n3 = At::Node(2);
    let inputs = vec![(N1, up_to(3)), (N2, up_to(2)), (n3, up_to(2)), (N2, up_to(3)), (n3, up_to(3))];
    Search { groups: 3, faults: About::Anything, max_disruptions: 1 }.with_inputs(inputs)
}

/// A group crashes while the shard moves, and is told of the assignments again. Finds steps of a move that are not on
/// the disk in time.
pub fn crash() -> SmallCluster<Moving> {
    let inputs = vec![
        (N1, append(C1)),
        (N2, assignments_up_to(2)),
        (N1, assignments_up_to(2)),
        (N1, assignments_up_to(2)),
        (N2, assignments_up_to(2)),
        (At::Any, get(C2)),
    ];
    Search { groups: 2, faults: About::Crashes, max_disruptions: 2 }.with_inputs(inputs)
}

/// A group crashes after a request, is told of the assignments again, and gets the request again. All that may happen
/// once more. Finds sessions that are kept only in memory.
pub fn retry_after_a_crash() -> SmallCluster<Moving> {
    let reminder = || (N1, assignments_up_to(1));
    let inputs = vec![(N1, append(C1)), reminder(), (N1, get(C2)), (N1, append(C1)), reminder(), (N1, get(C3))];
    let mut cluster = Search { groups: 2, faults: About::Crashes, max_disruptions: 2 }.with_inputs(inputs);
    // Both disruptions may be faults. Otherwise one of them is a timeout.
    cluster.bounds = cluster.bounds.with_max_faults(2);
    cluster
}

/// A client asks twice, and another client reads, before a group that delays its writes has written anything to its
/// disk. Finds reads and retries that are answered before the write is durable.
pub fn delayed_writes() -> SmallCluster<Moving> {
    let inputs = vec![(N1, append(C1)), (N1, append(C1)), (N1, get(C2)), (N1, assignments_up_to(1)), (N1, get(C3))];
    Search { groups: 2, faults: About::Crashes, max_disruptions: 2 }.with_inputs(inputs)
}

/// A client writes the value that is there already. It retries after the group has crashed and another client has
/// written. Finds groups that don't persist a request that changes no value.
pub fn put_that_changes_nothing() -> SmallCluster<Moving> {
    let same = || (N1, put(C1, 2, "same"));
    let inputs = vec![
        (N1, put(C1, 1, "same")),
        same(),
        (N1, assignments_up_to(1)),
        (N1, put(C2, 1, "other")),
        same(),
        (N1, get(C3)),
    ];
    Search { groups: 2, faults: About::Crashes, max_disruptions: 2 }.with_inputs(inputs)
}

/// Shards move under faults. In a final phase without faults (`Recovery`), both groups hear of all assignments and a
/// client keeps retrying (`polls`). Finds moves that never finish.
pub fn recovery(search: Search) -> SmallCluster<Moving> {
    let reminder = (0..2).map(|node| Poll { after_ms: 0, node, request: assignments_up_to(3) });
    let retry = |turn: u64| Poll { after_ms: turn * RETRY_MS, node: (turn % 2) as usize, request: append(C1) };
    let polls = reminder.chain((0..PATIENCE_MS / RETRY_MS).map(retry)).collect();
    let recovery = Recovery { within_ms: PATIENCE_MS, request: None };
    SmallCluster {
        polls,
        ..search.with_inputs(vec![(N1, append(C1)), (N1, assignments_up_to(2)), (N2, assignments_up_to(3))])
    }
    .with_recovery(recovery)
}
