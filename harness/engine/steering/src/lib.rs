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
//! The lesson "Testing with faults" teaches it. To call single handlers by hand, use [`testing`](sim::testing).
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
//! - `export`: prints a failure as such a test.
//! - `replay`: a test that replays a token.
//!
//! # Entries without a timeline
//!
//! A timeline stores each entry. If a scenario keeps its own list, for example to choose among entries, use
//! `harness::simulation::at`. It has the same verbs for faults and requests, and each returns its `Entry`:
//!
//! ```text
//! let mut entries = vec![at(700).ask(Who::Leader, Next)];
//! entries.push(at(800).crash_for(n(2), 300)); // n2 restarts after 300 ms
//! entries.push(at(1_500).crash(n(3)));        // n3 stays down
//! ```
//!
//! Where a `sim::Fault` is expected, a verb returns that. It must then name its node, and not a role such as
//! `Who::Leader`.
//!
//! # How a test runs
//!
//! A test with faults is a play that is written in Rust. It keeps a script of planned entries and moves, and runs it as
//! far as the test has got. To judge or to shrink, it runs the script again from time 0. A planned entry is exactly
//! what a schedule has, and a move is exactly what a play has. So `replay --as-test` can print either kind of token as
//! a test that makes the same run. A search has no clock, and a `Timeline` has no method for a trigger, so their tokens
//! are replayed instead, unless moves can make their short run.
//!
//! A learner's tests run at the same time in one process, which has one panic hook and one allocator. So in a test, a
//! panic counts only for its own thread (`runtime::panics`). A grading program and a worker make one run at a time, and
//! count the panics of all threads. A replay that measures memory starts its test again in a process of its own, and
//! takes the verdict from there. A play goes on without the verdict of a rule that panics, but a test fails.

mod cluster;
mod cluster_builder;
mod destination;
mod execution;
pub mod export;
mod handler_crashes;
mod ids;
mod moves;
mod observe;
mod planner;
mod replay;
mod seeds;
mod shrinking;
#[cfg(test)]
mod tests;
mod timeline;

pub use cluster::Sim;
pub use cluster_builder::{ClusterBuilder, RandomFault};
pub use ids::{MessageId, message, n};
pub use replay::assert_replay;
pub use sim::disk::Keep;
pub use sim::{Span, When};
pub use timeline::{At, Target, Timeline, at};
pub use worlds::processes::source::Source;

pub use worlds::processes::Who;
