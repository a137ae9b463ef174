//! The worlds in which the code under test runs, and the runs that are generated for them.
//!
//! - [`promise`]: what a world is, and the runs of one promise in any world.
//! - [`processes`]: the world of the exercises with nodes.

pub mod processes;
pub mod promise;
