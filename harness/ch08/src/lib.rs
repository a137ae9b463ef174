//! Chapter 8: partitioning. Data that no machine can hold alone: which machine holds what, and what moves when a
//! machine joins.

// Exercises share code, and a build of some of them needs only a part of it.
#![cfg_attr(not(feature = "default"), allow(dead_code, unused_imports, unused_macros))]

mod compat;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "consistent_hashing")]
pub mod consistent_hashing;
#[cfg(feature = "shard_migration")]
pub mod shard_migration;

harness::chapter! { $crate;
    "consistent_hashing": consistent_hashing::<Ring>;
    "shard_migration": shard_migration::<Node>;
}
// exercises: end
