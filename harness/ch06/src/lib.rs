//! Chapter 6: convergence. Copies that are changed independently, without asking each other first, and still end up the
//! same.
//!
//! In `counters` and `or_set`, a change is *done* once its node has acknowledged it to the client.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

mod compat;
mod joins;
mod luck;
mod remote;
mod replicas;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "counters")]
pub mod counters;
#[cfg(feature = "merkle_sync")]
pub mod merkle_sync;
#[cfg(feature = "or_set")]
pub mod or_set;
#[cfg(feature = "sequence_crdt")]
pub mod sequence_crdt;

harness::chapter! { $crate;
    "counters": counters::<Growing, Both, Node>;
    "or_set": or_set::<Set, Node>;
    "merkle_sync": merkle_sync::<Node>;
    "sequence_crdt": sequence_crdt::<Node>;
}
// exercises: end
