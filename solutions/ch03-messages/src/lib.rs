//! Chapter 3: messages, their delivery and their order.

// `println!` and its like, so that a story knows which node has printed what, and when.
#[allow(unused_imports)]
#[macro_use]
extern crate prints;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "exactly_once")]
pub mod exactly_once;
#[cfg(feature = "gossip_broadcast")]
pub mod gossip_broadcast;
// exercises: end

// Cargo goes by the dates of files; `cargo xtask` has it go by their text as well.
const _: Option<&str> = option_env!("FAULTLINES_TEXT");
