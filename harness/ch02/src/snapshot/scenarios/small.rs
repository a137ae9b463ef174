//! A small cluster whose runs are all explored.
//!
//! The search loses and duplicates messages, but it does so below the [links](super::super::world::links). The
//! learner's node sees no duplicate, and a lost message only means that its link stalls until the story ends.

use harness::NodeId;
use search::{About, At, Bounds, SmallCluster};

use super::super::contract::{Account, Request, Transfer};
use super::super::world::Banking;

/// The accounts of the three nodes.
pub const ACCOUNTS: [Account; 3] = [Account { balance: 100 }; 3];

/// Two transfers and two snapshots take turns. The receiver of each transfer is asked for the next snapshot.
pub fn two_snapshots() -> SmallCluster<Banking> {
    let pay = |id, from, to, amount| {
        (At::Node(from), Request::Pay(Transfer { id, from: NodeId::new(from), to: NodeId::new(to), amount }))
    };
    let snapshot = |id, node| (At::Node(node), Request::Snapshot(id));
    let requests = vec![pay(1, 0, 1, 10), snapshot(1, 1), pay(2, 1, 2, 20), snapshot(2, 2)];
    SmallCluster::new(ACCOUNTS.to_vec(), requests, Bounds::of(About::Late, 1, 20_000))
}
