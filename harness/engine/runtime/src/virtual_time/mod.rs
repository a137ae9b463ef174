//! The virtual time of an async exercise, as its mocks and the [remote runtime](crate::remote_runtime) use it.
//!
//! - `clock`: sleeps whose deadlines are recorded.
//! - `record`: the handle through which mocks read the clock and record events.
//! - `reads`: delays each read from a mock until all tasks are idle.

pub(crate) mod clock;
pub(crate) mod reads;
pub mod record;
