//! An exercise is a world and a list of promises about what is seen in it, or about plain functions.
//!
//! One world serves all promises of an exercise. A promise has two functions: one generates schedules that test it, and
//! one judges what was seen. Neither knows how the code under test is built, only what its contract says.
//!
//! From the bottom up:
//!
//! - `bound_promise`: the searches of a promise, and the runs that `promise` generates for it.
//! - `check` and `node_check`: the builder of a check.
//! - [`table`]: how an exercise lists its checks.
//! - [`node_table`]: the table of an exercise with nodes.
//! - [`value_table`]: the same for plain functions; `values`: their runs.
//! - `triggered_runs`: the runs of a promise in a world with triggers.
//! - `definition`: the exercise; `assemble`: how it is made of its table.
//! - `first_difference`: whether the story of a mutant shows its cause.
//! - [`play`]: runs of nodes that a person steers. The *playground* of an exercise declares the requests and faults that a
//!   player may cause, and the promises that hold under them.
//! - `examine`: runs a check, or what a token stands for.

mod assemble;
pub(crate) mod bound_promise;
pub(crate) mod check;
mod definition;
pub mod examine;
pub mod first_difference;
mod node_check;
pub mod node_table;
pub mod play;
pub mod table;
#[cfg(test)]
mod tests;
mod triggered_runs;
pub mod value_table;
pub(crate) mod values;

pub use crate::examine::CheckTask;
pub use bound_promise::BoundPromise;
pub use definition::{Exercise, Figure, Named};
pub use tell::titles::{ChapterTitles, Titles};
pub use worlds::promise::numbering::Generated;
pub use worlds::promise::scenario::{Cases, Draw, Scenario, Usual};
pub use worlds::promise::world::World;
