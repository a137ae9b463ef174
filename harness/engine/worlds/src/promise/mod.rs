//! The runs of one promise in a world. The crate `exercise` builds an exercise from these parts, and exports those
//! that an author needs.
//!
//! - `scenario`: runs at the limits of a contract, which come last; `world`: where runs are played.
//! - `released`: the indices that runs were released with; `numbering`: which scenario has the run with an index.
//! - `runs`: the generated runs of a promise; `promise_test`: those runs in a world.
//! - `trigger_world`: a world with triggers.

pub mod numbering;
pub mod promise_test;
pub mod released;
pub mod runs;
pub mod scenario;
pub mod trigger_world;
pub mod world;
