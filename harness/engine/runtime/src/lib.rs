//! Runs the code under test, and watches it. Nothing here knows of a promise or a check.
//!
//! - [`panics`] and [`memory`]: what the process as a whole has to watch.
//! - [`async_run`]: plays one schedule of an async exercise in [`virtual_time`].
//! - [`remote`] and [`serve`]: the two ends of the connection when the learner's code runs in separate processes.
//! - [`remote_runtime`]: the same for async exercises.
//! - [`hex`]: bytes in a form that people can read.

pub mod async_run;
pub mod hex;
pub mod memory;
pub mod panics;
pub mod remote;
pub mod remote_runtime;
pub mod serve;
pub mod virtual_time;

/// The title of a run that is stopped because its messages or its events do not end. Every contract asks for this.
pub const BOUNDED_WORK: &str = "The code sends a bounded number of messages and lets time pass";

// It only sets the features of other crates. Without this line cargo warns of it as unused.
use unify as _;
