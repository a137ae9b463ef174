//! An exercise is a world and a list of promises about what is seen in it, or about plain functions.
//!
//! One world serves all promises of an exercise. A promise has two functions: one generates schedules that test it, and
//! one judges what was seen. Neither knows how the code under test is built, only what its contract says.
//!
//! From the bottom up:
//!
//! - `bound_promise`: the searches of a promise, and the runs that `crate::promise` generates for it.
//! - `check` and `node_check`: the builder of a check.
//! - [`table`]: how an exercise lists its checks.
//! - [`node_table`]: the table of an exercise with nodes.
//! - [`value_table`]: the same for plain functions; `values`: their runs.
//! - `triggered_runs`: the runs of a promise in a world with triggers.
//! - `definition`: the exercise; `assemble`: how it is made of its table.
//! - `first_difference`: whether the story of a mutant shows its cause.

mod assemble;
pub(crate) mod bound_promise;
pub(crate) mod check;
mod definition;
pub(crate) mod first_difference;
mod node_check;
pub mod node_table;
pub mod table;
#[cfg(test)]
mod tests;
mod triggered_runs;
pub mod value_table;
pub(crate) mod values;

pub use crate::examine::CheckTask;
pub use crate::promise::numbering::Generated;
pub use crate::promise::scenario::{Cases, Draw, Scenario, Usual};
pub use crate::promise::world::World;
pub use crate::titles::{ChapterTitles, Titles};
pub use bound_promise::BoundPromise;
pub use definition::{Exercise, Figure, Named};
