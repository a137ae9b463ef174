//! Plays one schedule of an async exercise in virtual time and watches it.
//!
//! The learner's code runs on real tokio, on one thread. The clock jumps to the next timer whenever all tasks wait. So
//! an hour of timeouts costs microseconds, and the same schedule runs the same way on every machine. This module
//! detects the ways in which a run can end abnormally: a panic in any task, all tasks waiting for something that never
//! comes, and endless work at one instant.
//!
//! All delays are whole milliseconds, because that is the resolution of tokio's clock. Within one millisecond, timers
//! fire in the order in which they were set.

pub(crate) mod play;
mod pulse;

// A world waits with these functions and never with tokio's, so that a judge of code in another process knows when a
// wait will end.
pub use crate::remote_runtime::callers::{after_next, poll_once, timeout};
pub use crate::virtual_time::clock::{sleep, sleep_unheard};
pub use crate::virtual_time::record::{AsyncRun, MAX_CALLS, MAX_CALLS_PER_MS, Waiting};
pub use play::{Played, play};
