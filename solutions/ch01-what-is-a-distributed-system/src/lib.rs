//! Chapter 1: what is a distributed system?

// `println!` and similar macros, so that a story knows which node printed what, and when.
#[allow(unused_imports)]
#[macro_use]
extern crate prints;

// exercises: begin (`cargo xtask stubs` writes this list)
#[cfg(feature = "chatty_reads")]
pub mod chatty_reads;
#[cfg(feature = "egress_bill")]
pub mod egress_bill;
#[cfg(feature = "fallacies")]
pub mod fallacies;
#[cfg(feature = "flaky_rpc")]
pub mod flaky_rpc;
#[cfg(feature = "moving_targets")]
pub mod moving_targets;
#[cfg(feature = "scale_out")]
pub mod scale_out;
#[cfg(feature = "schema_drift")]
pub mod schema_drift;
#[cfg(feature = "secure_channel")]
pub mod secure_channel;
#[cfg(feature = "thin_pipe")]
pub mod thin_pipe;
#[cfg(feature = "warm_up")]
pub mod warm_up;
#[cfg(feature = "wire_format")]
pub mod wire_format;
// exercises: end

// Cargo detects changes by file dates; `cargo xtask` makes it use the files' contents as well.
const _: Option<&str> = option_env!("FAULTLINES_TEXT");
