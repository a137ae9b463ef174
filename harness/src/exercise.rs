//! An exercise is a world and a list of promises about what is seen in it, or about plain functions.
//!
//! One world serves all promises of an exercise. A promise has two functions: one generates schedules that test it, and
//! one judges what was seen. Neither knows how the code under test is built, only what its contract says.
//!
//! From the bottom up:
//!
//! - `scenario`: runs at the limits of a contract, which come last; `world`: where runs are played.
//! - `released`: the indices that runs were released with; `numbering`: which scenario has the run with an index.
//! - `runs`: the generated runs of a promise; `bound_promise`: those and its searches.
//! - `promise_test`: the runs of a promise in a world.
//! - `check` and `node_check`: the builder of a check; `claims`: its state for tables of earlier versions.
//! - [`table`]: how an exercise lists its checks.
//! - [`node_table`]: the table of an exercise with nodes.
//! - [`value_table`]: the same for plain functions; `values`: their runs.
//! - `trigger_world`: a world with triggers; `triggered_runs`: the runs of a promise in that world.
//! - `definition`: the exercise; `assemble`: how it is made of its table.
//! - `examine`: runs a check, or what a token stands for.
//! - `first_difference`: whether the story of a mutant shows its cause.

mod assemble;
mod bound_promise;
pub(crate) mod check;
pub(crate) mod claims;
mod definition;
mod examine;
pub(crate) mod first_difference;
mod node_check;
pub mod node_table;
pub(crate) mod numbering;
mod promise_test;
pub(crate) mod released;
mod retell;
mod runs;
mod scenario;
pub mod table;
#[cfg(test)]
mod tests;
pub(crate) mod trigger_world;
mod triggered_runs;
pub mod value_table;
pub(crate) mod values;
pub(crate) mod world;

pub use bound_promise::BoundPromise;
pub use definition::{Exercise, Figure, Named};
pub use examine::CheckTask;
pub use numbering::Generated;
pub(crate) use promise_test::PromiseTest;
pub(crate) use scenario::Sources;
pub use scenario::{Cases, Draw, Scenario, Usual};
pub use values::PropertyTest;
pub use world::World;

#[doc(hidden)]
pub use crate::compat::names::{Ask, Check, Judge, Law, Spec};
#[doc(hidden)]
pub use crate::compat::promise::Promise;
