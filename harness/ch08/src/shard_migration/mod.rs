//! **Shards that move.** Groups have the shards of a store among them, and hand them over while clients go on asking.
//!
//! - [`contract`]: what you implement ([`ShardMigration`]), hear ([`Input`]) and answer ([`Answer`]).
//! - `workload`: what clients and the controller do, and what can be seen of a group.
//! - `rules`: what must hold of all that is seen.
//! - `schedules`: what is asked for, what moves and what goes wrong; `small`: clusters of which all runs are looked at.
//! - `promises`: which schedules put each promise to the test, and what it is judged by.

pub mod contract;
mod playground;
mod promises;
mod rules;
mod schedules;
mod small;
mod workload;

use harness::exercise::Exercise;
use harness::processes::{self, Nodes};
use harness::serve::Service;
use sim::Local;
use workload::{Moving, View};

pub use contract::{Answer, Input, Outcome, ShardMigration};
pub use store::{Assignment, Operation, Request, RequestId, Shard, shard_of};

/// The exercise, with `G` as the groups.
pub fn exercise<G: ShardMigration>() -> Exercise {
    with(|configs| Box::new(nodes::<G>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What such a process serves, with `G` as every group.
pub fn serve<G: ShardMigration>() -> Box<dyn Service> {
    processes::serve(nodes::<G>)
}

fn nodes<G: ShardMigration>(configs: Vec<()>) -> Local<Moving, G> {
    Local::new(configs, View::of)
}

fn with(nodes: Nodes<Moving>) -> Exercise {
    small::search(
        Exercise::of_nodes("ch08", "shard_migration", nodes, promises::all(), playground::playground()),
        nodes,
    )
    .never_five()
}
