//! An exercise is a world and a list of promises about what is seen in it; or plain functions and a list of laws.
//!
//! One world serves all promises of an exercise. A promise has two functions: one generates schedules that test it, and
//! one judges what was seen. Neither knows how the code under test is built, only what its contract says.
//!
//! From the bottom up:
//!
//! - `scenario`: runs at the limits of a contract, which come last; `world`: where runs are played.
//! - `released`: the indices that runs were released with; `numbering`: which scenario has the run with an index.
//! - `runs`: the generated runs of a promise; `check`: those and its searches.
//! - [`table`]: how an exercise lists its checks; `test`: their runs in a world.
//! - [`value_table`]: the same for plain functions; `values`: their runs.
//! - `triggering`: a world with triggers; `triggered`: the runs of a promise that begin with the schedules of all.
//! - `whole`: the exercise; `assemble`: how it is made of its table.
//! - `examine`: runs a check, or what a token stands for.

mod assemble;
mod check;
mod examine;
pub(crate) mod numbering;
pub(crate) mod released;
mod runs;
mod scenario;
pub mod table;
mod test;
#[cfg(test)]
mod tests;
mod triggered;
pub(crate) mod triggering;
pub mod value_table;
pub(crate) mod values;
mod whole;
mod world;

pub use check::Check;
pub use examine::Ask;
pub use numbering::Generated;
pub(crate) use scenario::Sources;
pub use scenario::{Draw, Scenario, Usual};
pub use table::Spec;
pub(crate) use test::Test;
pub use values::PropertyTest;
pub use whole::{Exercise, Figure, Named};
pub use world::{Judge, Promise, World};

// Its name in version 0.2.0.
#[doc(hidden)]
pub use self::PropertyTest as Law;
