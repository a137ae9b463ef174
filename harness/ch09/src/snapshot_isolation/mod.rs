//! **One moment for each reader.** A shard of a store whose transactions read the state of one moment, whoever else writes, is slow or
//! dies meanwhile.
//!
//! - [`contract`]: what you implement ([`SnapshotIsolation`]).
//! - `coordinators`: who asks for it: transactions, and the oracle that gives out times; `messages`: what they and the shards say.
//! - `workload`: what clients ask of those, and are told.
//! - `rules`: what must hold of all that clients are told; `shards`: what shards have to answer.
//! - `schedules`: what is asked for and what goes wrong; `small`: stores of which all runs are looked at.
//! - `promises`: which schedules put each promise to the test, and what it is judged by.

pub mod contract;
mod coordinators;
mod messages;
mod playground;
mod promises;
mod rules;
mod schedules;
mod shards;
mod small;
mod workload;

use harness::Either;
use harness::exercise::Exercise;
use harness::processes::{self, Nodes};
use harness::serve::Service;
use sim::{Local, Pair};

use coordinators::{Config, Coordinators};
use messages::{Call, Shard};
use workload::Store;

pub use contract::{LOCK_MS, Lock, SnapshotIsolation, Status, Time};

/// The exercise, with `S` as the shards.
pub fn exercise<S: SnapshotIsolation>() -> Exercise {
    with(|configs| Box::new(nodes::<S>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What such a process serves, with `S` as every shard.
pub fn serve<S: SnapshotIsolation>() -> Box<dyn Service> {
    processes::serve(nodes::<S>)
}

fn nodes<S: SnapshotIsolation>(configs: Vec<Either<Config, bool>>) -> Local<Store, Pair<Coordinators, Shard<S>>> {
    Local::new(configs, last_call)
}

fn last_call<S: SnapshotIsolation>(node: &Pair<Coordinators, Shard<S>>) -> Option<Call> {
    if let Pair::Second(shard) = node { shard.call() } else { None }
}

fn with(nodes: Nodes<Store>) -> Exercise {
    small::search(
        Exercise::of_nodes("ch09", "snapshot_isolation", nodes, promises::all(), playground::playground()).timed(&[
            "nobody_is_refused_without_a_reason",
            "readers_wait_only_for_who_began_earlier",
            "the_living_are_left_alone",
            "the_dead_stop_nobody",
        ]),
        nodes,
    )
}
