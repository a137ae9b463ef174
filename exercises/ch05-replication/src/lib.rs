//! Chapter 5: replication and consistency.

// `println!` and its like, so that a story knows which node has printed what, and when.
#[allow(unused_imports)]
#[macro_use]
extern crate prints;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "linearizability")]
pub mod linearizability;
#[cfg(feature = "quorum_register")]
pub mod quorum_register;
// exercises: end

// Cargo goes by the dates of files; `cargo xtask` has it go by their text as well.
const _: Option<&str> = option_env!("FAULTLINES_TEXT");
