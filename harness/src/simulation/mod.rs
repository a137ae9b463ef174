//! Tests with faults, in virtual time. Every exercise with nodes has a function `sim`, which returns a [`Sim`].
//!
//! ```text
//! let mut sim = ch07::raft::sim::<Node>(3);
//! let old = sim.run_until_some(|node| node.role() == Role::Leader);
//! sim.isolate(old);
//! sim.request(old, Command(1));
//! sim.run_for_ms(2_000);
//! sim.heal();
//! sim.run_for_ms(1_000);
//! sim.assert_promises();
//! ```
//!
//! The lesson "Testing with faults" teaches it. To call single handlers by hand, use [`testing`](crate::testing).
//!
//! A *verb* is a method of the test API that adds a fault or a request, such as `crash_for`.
//!
//! - `cluster`: the [`Sim`], its set-up and its verdicts; `moves`: what a test does now; `observe`: how it lets time
//!   pass and looks at the nodes; `seeds`: the same test with many seeds; `handler_crashes`: the same run with a crash
//!   in a handler; `shrinking`: the same failure with fewer steps.
//! - `timeline`: faults and requests that are planned for a given time. An author writes a scenario with a
//!   [`Timeline`], or with [`at`]; `destination`: the difference between the two.
//! - `cluster_builder`: a timeline with random nodes and weighted random faults ([`ClusterBuilder`]).
//! - `ids`: the names of nodes and messages.
//! - `execution`: runs all that in a world, and judges it.
//! - `export`: prints a failure as such a test; `printed`: its statements; `source`: prints a value as Rust.
//! - `replay`: a test that replays a token.

mod cluster;
mod cluster_builder;
mod destination;
mod execution;
pub(crate) mod export;
mod handler_crashes;
mod ids;
mod moves;
mod observe;
mod planner;
pub(crate) mod printed;
mod replay;
mod seeds;
mod shrinking;
mod source;
#[cfg(test)]
mod tests;
mod timeline;

pub use cluster::Sim;
pub use cluster_builder::{ClusterBuilder, RandomFault};
pub use ids::{MessageId, message, n};
pub use replay::assert_replay;
pub use sim::disk::Keep;
pub use sim::{Span, When};
pub use source::Source;
pub use timeline::{At, Target, Timeline, at};

pub use crate::processes::Who;
