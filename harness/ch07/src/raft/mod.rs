//! **A log in common.** Several nodes keep the same log through crashes, splits and late messages: Raft, built in four steps.
//!
//! - [`contract`]: what you implement ([`Raft`]), the times you are given ([`Config`]), entries and answers.
//! - `workload`: what is seen of a node, and what clients ask for.
//! - `laws`: what must never be, told one fact after another; `voters`: who counts where a majority decides.
//! - `small`: what is looked for in all runs of small clusters; `schedules`: what else puts the promises to the test.
//! - `reigns`: who led when, read from the history of a run; `judges`: what a run is judged by; `promises`: what is checked.
//!
//! Exercises that go on from Raft use these for [nodes](workload::Elected) of their own.
//!
//! Nothing is asked of the nodes but four accessors. Messages are the learner's own, so no schedule can count on one: what
//! goes wrong is aimed at the leader and its followers, and what follows from it is seen in votes, terms and logs.

pub mod contract;
pub(crate) mod judges;
pub(crate) mod laws;
mod playground;
mod promises;
pub(crate) mod reigns;
pub(crate) mod schedules;
mod small;
pub(crate) mod voters;
pub(crate) mod workload;

use harness::exercise::Exercise;
use harness::processes::{self, Nodes};
use harness::serve::Service;
use sim::Local;
use workload::{Consensus, View};

pub use contract::{Command, Config, Entry, Index, Output, Raft, Role, Term};

/// The exercise, with `R` as the nodes.
pub fn exercise<R: Raft>() -> Exercise {
    with(|configs| Box::new(nodes::<R>(configs)))
}

/// The exercise, with every node in a process of its own.
pub fn remote() -> Exercise {
    with(processes::remote)
}

/// What such a process serves, with `R` as every node.
pub fn serve<R: Raft>() -> Box<dyn Service> {
    processes::serve(nodes::<R>)
}

fn nodes<R: Raft>(configs: Vec<Config>) -> Local<Consensus, R> {
    Local::new(configs, View::of)
}

fn with(nodes: Nodes<Consensus>) -> Exercise {
    let exercise = Exercise::of_nodes("ch07", "raft", nodes, promises::all(), playground::playground());
    small::searched(exercise, nodes)
}
