//! Tests a protocol of your own with faults, from a plain `#[test]`. Implement [`Process`], and describe the rest with a
//! [`Simulation`]. The lesson "A system of your own" teaches it.
//!
//! ```
//! use simulation::*;
//!
//! /// Learns the greatest number that any node was given.
//! #[derive(Clone, Debug, Hash)]
//! struct Greatest(u64);
//!
//! impl Process for Greatest {
//!     type Message = u64;
//!     type Timer = ();
//!     type Config = ();
//!     type Input = u64;
//!     type Output = ();
//!
//!     fn boot(context: &mut Context<'_, Self>) -> Self {
//!         context.set_timer((), 500);
//!         Greatest(0)
//!     }
//!
//!     fn on_input(&mut self, number: u64, _: &mut Context<'_, Self>) {
//!         self.0 = self.0.max(number);
//!     }
//!
//!     fn on_message(&mut self, _: NodeId, number: u64, context: &mut Context<'_, Self>) {
//!         self.on_input(number, context);
//!     }
//!
//!     fn on_timer(&mut self, (): (), context: &mut Context<'_, Self>) {
//!         context.broadcast(self.0);
//!         context.set_timer((), 500);
//!     }
//! }
//!
//! Simulation::<Greatest>::new(3)
//!     .request("give", |_, random| random.random_range(1..100))
//!     .partitions()
//!     .eventually("All nodes learn it", |state| state.nodes().all(|node| state.requests().all(|it| *it <= node.0)))
//! #   .runs(20)
//!     .check();
//! ```
//!
//! The glossary in `ARCHITECTURE.md` defines the terms that the course's crates share.

// A simulation becomes an ordinary exercise, as the crate `exercise` defines it. The modules, from the bottom up:
//
// - `value`: the user's values with their types erased, so that the engine is compiled once, and optimised.
// - `state`: what a condition sees; `watchdog`: reports a handler that does not return.
// - `system`: all that the user has declared, and the protocol that stands for it in the engine.
// - `node`: the wrapper around the user's node; `workload`: its clients; `object`: its sequential specification.
// - `answers`: two different answers to a request; `warnings`: what a pass says about likely mistakes.
// - `rejections`: leaves rejected requests out of a history.
// - `rules`: judge a run; `scenarios`: draw the runs; `searched`: follows the search; `table`: makes the exercise.
// - `verdict`: runs the exercise as a test; `script`: a run that the test steers; `refusals`: why it can't make a move.
// - `builder`: the [`Simulation`]; `tools`: what `cargo xtask play` and `run` need.

mod answers;
mod builder;
mod node;
mod object;
mod refusals;
mod rejections;
mod rules;
mod scenarios;
mod script;
mod searched;
mod state;
mod system;
mod table;
#[doc(hidden)]
pub mod tools;
mod value;
mod verdict;
mod warnings;
mod watchdog;
mod workload;

pub use builder::Simulation;
pub use harness::simulation::{Keep, When, message, n};
pub use rand::RngExt;
pub use script::Script;
pub use sim::{Context, Either, NodeId, Pair, Process, Random, Torn};
pub use state::State;
pub use value::{PlainData, Simulated};
