//! Chapter 10: one coherent system.

// `println!` and its like, so that a story knows which node has printed what, and when.
#[allow(unused_imports)]
#[macro_use]
extern crate prints;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "byzantine_broadcast")]
pub mod byzantine_broadcast;
#[cfg(feature = "coherent_store")]
pub mod coherent_store;
// exercises: end

// Cargo goes by the dates of files; `cargo xtask` has it go by their text as well.
const _: Option<&str> = option_env!("FAULTLINES_TEXT");
