//! The standard library, with hash tables whose order follows from the seed of a run.
//!
//! A learner's crate depends on this one under the name `std`, which replaces the standard library in that crate. All
//! but four types are the standard library's own:
//!
//! - [`collections::HashMap`] and [`collections::HashSet`] iterate in an order that depends only on their keys and on
//!   the simulated process that iterates. So it differs between nodes, boots and runs, as in a real system, but it is the
//!   same in every replay and on every machine. They also implement `Hash`, so they can be fields of a node.
//! - [`hash::RandomState`] draws its keys from the seed.
//! - [`hash::DefaultHasher`] differs between processes only where a contract allows them to be different builds.
//!
//! [`sim::hashing`] knows which process is running.

pub use std::*;

pub mod collections;
pub mod hash;
