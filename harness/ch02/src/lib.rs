//! Chapter 2: time and clocks. What can be said about before and after without a clock that all nodes agree on.
//!
//! In the exercises with Lamport, vector and hybrid clocks, a *stamp* is the timestamp of an event. A *question* is a
//! request to sort, compare or merge stamps, and is not an event. A *life* is one incarnation of a node, from a boot to
//! the next crash.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

mod compat;
#[cfg(any(feature = "lamport_clock", feature = "vector_clock"))]
mod small;
mod traffic;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "clock_sync")]
pub mod clock_sync;
#[cfg(feature = "hybrid_clock")]
pub mod hybrid_clock;
#[cfg(feature = "lamport_clock")]
pub mod lamport_clock;
#[cfg(feature = "mutual_exclusion")]
pub mod mutual_exclusion;
#[cfg(feature = "snapshot")]
pub mod snapshot;
#[cfg(feature = "vector_clock")]
pub mod vector_clock;

harness::chapter! { $crate;
    "lamport_clock": lamport_clock::<Node>;
    "vector_clock": vector_clock::<Node>;
    "hybrid_clock": hybrid_clock::<Node>;
    "mutual_exclusion": mutual_exclusion::<Node>;
    "snapshot": snapshot::<Node>;
    "clock_sync": clock_sync::<Node>;
}
// exercises: end
