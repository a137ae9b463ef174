//! Chapter 4: failure, membership, leadership.

// `println!` and its like, so that a story knows which node has printed what, and when.
#[allow(unused_imports)]
#[macro_use]
extern crate prints;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "failure_detector")]
pub mod failure_detector;
#[cfg(feature = "fenced_lock")]
pub mod fenced_lock;
// exercises: end

// Cargo goes by the dates of files; `cargo xtask` has it go by their text as well.
const _: Option<&str> = option_env!("FAULTLINES_TEXT");
