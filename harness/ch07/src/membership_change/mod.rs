//! **Members that come and go.** Raft that keeps its own configuration in its log, and changes it while it is in use.
//!
//! - [`contract`]: what you implement ([`MembershipChange`]).
//! - `workload`: what clients ask for, and what can be seen of a node.
//! - `rules`: what must hold of changes; `schedules`: what goes wrong; `small`: clusters of which all runs are looked at.
//! - `promises`: which schedules put each promise to the test, and what it is judged by.
//!
//! Most schedules, laws and judges are those of [`raft`](crate::raft), which count by whoever a node takes for the members.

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
use workload::{Changing, View};

pub use crate::raft::{Command, Index, Output, Role, Term};
pub use contract::{Config, Content, Entry, Members, MembershipChange, Request};

/// The exercise, with `R` as the nodes.
pub fn exercise<R: MembershipChange>() -> Exercise {
    with(|configs| Box::new(nodes::<R>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What such a process serves, with `R` as every node.
pub fn serve<R: MembershipChange>() -> Box<dyn Service> {
    processes::serve(nodes::<R>)
}

fn nodes<R: MembershipChange>(configs: Vec<Config>) -> Local<Changing, R> {
    Local::new(configs, View::of)
}

fn with(nodes: Nodes<Changing>) -> Exercise {
    small::searched(
        Exercise::of_nodes("ch07", "membership_change", nodes, promises::all(), playground::playground()),
        nodes,
    )
}
