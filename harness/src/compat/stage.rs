//! The earlier name of [`crate::async_run`].

pub use crate::async_run::{
    AsyncRun as Stage, MAX_CALLS, MAX_CALLS_PER_MS, Played, Waiting, after_next, play, poll_once, sleep, sleep_unheard,
    timeout,
};
