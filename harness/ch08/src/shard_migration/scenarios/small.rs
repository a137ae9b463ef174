//! Small clusters, of which all runs are explored: two groups, and two shards that are swapped and swapped back.

use harness::NodeId;
use search::{About, At, Bounds, Calm, Poll, SmallCluster};
use store::retrying::RETRY_MS;
use store::{Assignment, Operation, Request, RequestId};

use crate::shard_migration::contract::{Input, PATIENCE_MS};
use crate::shard_migration::world::{KEYS, Moving, first_assignment};

const N1: At = At::Node(0);
const N2: At = At::Node(1);

/// The news for the given numbers of groups and assignments. Two shards go round the groups, including the shard of the
/// first key.
fn news(groups: usize, count: u32) -> Input {
    let assignment = |number: u32| {
        let mut owners = first_assignment(groups).owners;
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

/// All groups know the first assignment, and then the given inputs follow.
fn small(groups: usize, then: Vec<(At, Input)>, about: About, troubles: u8) -> SmallCluster<Moving> {
    let begin = (0..groups).map(|group| (At::Node(group), news(groups, 1)));
    let bounds = Bounds { calm_requests: groups as u8, ..Bounds::of(about, troubles, 200_000) };
    SmallCluster::new(vec![(); groups], begin.chain(then).collect(), bounds)
}

/// A client writes at the old owner and retries at the new one, and another client reads.
pub fn retry_at_the_new_owner() -> SmallCluster<Moving> {
    small(
        2,
        vec![(N1, append(1)), (N1, news(2, 2)), (N2, news(2, 2)), (N2, append(1)), (N2, get(2))],
        About::Partitions,
        2,
    )
}

/// A client writes while the shard is leaving, and retries at the new owner.
pub fn write_while_it_leaves() -> SmallCluster<Moving> {
    small(
        2,
        vec![(N1, news(2, 2)), (N1, append(1)), (N2, news(2, 2)), (N2, append(1)), (N2, get(2))],
        About::Partitions,
        2,
    )
}

/// The shard goes and comes back.
pub fn there_and_back(about: About, troubles: u8) -> SmallCluster<Moving> {
    let then = vec![
        (N1, news(2, 2)),
        (N2, append(1)),
        (N2, news(2, 3)),
        (N1, news(2, 3)),
        (At::Any, append(2)),
        (At::Any, get(3)),
    ];
    small(2, then, about, troubles)
}

/// The shard goes and comes back, with no requests. A group that had it may have crashed before a duplicate from the
/// first move arrives.
pub fn round_trip() -> SmallCluster<Moving> {
    let then = vec![(N1, news(2, 2)), (N2, news(2, 2)), (N1, news(2, 3)), (N2, news(2, 3))];
    let mut small = small(2, then, About::Anything, 2);
    small.bounds.times = 2;
    small
}

/// The shard is assigned to a third group before the second hears of its own assignment, or after the first has
/// forgotten that it sent the shard.
pub fn third_group() -> SmallCluster<Moving> {
    let n3 = At::Node(2);
    let then = vec![(N1, news(3, 3)), (N2, news(3, 2)), (n3, news(3, 2)), (N2, news(3, 3)), (n3, news(3, 3))];
    small(3, then, About::Anything, 1)
}

/// A group crashes while the shard moves, and gets the news again.
pub fn crash() -> SmallCluster<Moving> {
    let then = vec![
        (N1, append(1)),
        (N2, news(2, 2)),
        (N1, news(2, 2)),
        (N1, news(2, 2)),
        (N2, news(2, 2)),
        (At::Any, get(2)),
    ];
    small(2, then, About::Crashes, 2)
}

/// A group crashes after a request, gets the news again, and gets the request again. All that may happen once more.
pub fn retry_after_a_crash() -> SmallCluster<Moving> {
    let told = || (N1, news(2, 1));
    let then = vec![(N1, append(1)), told(), (N1, get(2)), (N1, append(1)), told(), (N1, get(3))];
    let mut small = small(2, then, About::Crashes, 2);
    small.bounds.times = 2;
    small
}

/// A client asks twice, and another client reads, before a group that delays its writes has written anything to its
/// disk.
pub fn delayed_writes() -> SmallCluster<Moving> {
    let then = vec![(N1, append(1)), (N1, append(1)), (N1, get(2)), (N1, news(2, 1)), (N1, get(3))];
    small(2, then, About::Crashes, 2)
}

/// A client writes the value that is there already. It retries after the group has crashed and another client has
/// written.
pub fn put_that_changes_nothing() -> SmallCluster<Moving> {
    let same = || (N1, put(1, 2, "same"));
    let then = vec![(N1, put(1, 1, "same")), same(), (N1, news(2, 1)), (N1, put(2, 1, "other")), same(), (N1, get(3))];
    small(2, then, About::Crashes, 2)
}

/// Whatever has gone wrong, every shard is at its owner after the last fault.
pub fn recovery(about: About, troubles: u8) -> SmallCluster<Moving> {
    let told = (0..2).map(|node| Poll { after_ms: 0, node, request: news(2, 3) });
    let ask = |turn: u64| Poll { after_ms: turn * RETRY_MS, node: (turn % 2) as usize, request: append(1) };
    let polls = told.chain((0..PATIENCE_MS / RETRY_MS).map(ask)).collect();
    let calm = Some(Calm { within_ms: PATIENCE_MS, request: None });
    SmallCluster { calm, polls, ..small(2, vec![(N1, append(1)), (N1, news(2, 2)), (N2, news(2, 3))], about, troubles) }
}
