//! Chapter 10: one coherent system. What is still possible when some of the machines lie.
//!
//! In `coherent_store` and `own_store`, an *assignment* says which group owns which shard.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

mod compat;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "byzantine_broadcast")]
pub mod byzantine_broadcast;
#[cfg(feature = "coherent_store")]
pub mod coherent_store;
#[cfg(feature = "overload")]
pub mod overload;
#[cfg(feature = "own_store")]
pub mod own_store;

harness::chapter! { $crate;
    "overload": overload::<Doorman, Caller>;
    "byzantine_broadcast": byzantine_broadcast::<Node>;
    "coherent_store": coherent_store::<Node>;
    "own_store": own_store::<Log, Store>;
}
// exercises: end
