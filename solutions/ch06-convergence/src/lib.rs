//! Chapter 6: convergence.

// Provides `println!` and similar macros, so that a story knows which node printed what, and when.
#[allow(unused_imports)]
#[macro_use]
extern crate prints;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "counters")]
pub mod counters;
#[cfg(feature = "merkle_sync")]
pub mod merkle_sync;
#[cfg(feature = "or_set")]
pub mod or_set;
#[cfg(feature = "sequence_crdt")]
pub mod sequence_crdt;
// exercises: end

// Cargo detects changes by file dates; `cargo xtask` makes it use the files' contents as well.
const _: Option<&str> = option_env!("FAULTLINES_TEXT");
