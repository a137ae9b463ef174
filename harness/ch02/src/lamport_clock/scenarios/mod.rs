//! The scenarios of the Lamport clock. Each is a function that returns the requests and faults of one run.
//!
//! - [`messages`]: events and messages, on a good or a bad network.
//! - [`crashes`]: runs in which the contents of a node's disk matter.
//! - [`skips`]: runs in which a time gets far ahead of what a node has last saved.
//! - [`sorting`]: runs in which nodes sort timestamps.
//! - [`ordinary`]: a steady stream of requests.

pub mod crashes;
mod messages;
pub mod ordinary;
pub mod setup;
pub mod skips;
pub mod sorting;

pub use messages::*;
