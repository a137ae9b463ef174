//! **There is one administrator.** Evolve a message that is shared by teams who deploy on different days. Three
//! versions of its schema are in use at the same time, and each version reads and rewrites what the others have
//! written.
//!
//! - [`contract`]: what you implement ([`OrderSchema`]), the message ([`Order`]) and how it may change ([`Change`]).
//! - [`document`]: what is sent and stored ([`Value`]).
//! - `peer`: the simplest model of what programs of every version do.
//! - `paths`: where two documents differ, and which versions know that field.
//! - `values`: what the programs are given, and ordinary orders.
//! - `mixing`, `faults`: any valid and any invalid document, up to the contract's limits.
//! - `batch`: many values in one test case.
//! - `reading`, `rewriting`, `meeting`: what is checked.
//! - `promises`: the list of all promises.
//! - `remote`: the learner's code in processes of its own.

mod batch;
pub mod contract;
pub mod document;
mod faults;
mod meeting;
mod mixing;
mod paths;
mod peer;
mod promises;
mod reading;
mod remote;
mod rewriting;
mod values;

use harness::exercise::Exercise;
use harness::serve::Service;

pub use contract::{
    Change, Delivery, Item, MAX_EXACT, NoSharedVersion, Order, OrderSchema, Presence, SchemaError, State, Version,
    Versions,
};
pub use document::{Record, Value};

/// The exercise, with `S` as the programs of every version.
pub fn exercise<S: OrderSchema>() -> Exercise {
    Exercise::new("ch01", "schema_drift", promises::all(|| Box::new(S::new())))
}

/// The exercise for the grader: the programs run in a process of their own for every test case.
pub fn remote() -> Exercise {
    exercise::<remote::Remote>()
}

/// What the programs' process serves.
pub fn serve<S: OrderSchema>() -> Box<dyn Service> {
    Box::new(remote::Served::<S>::new())
}
