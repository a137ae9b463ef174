//! A record of the nodes, step by step: state, disk, timers, and what their code prints.
//!
//! It is recorded next to the events of a [`Trace`](crate::Trace), in its [`Inspection`]. It is not part of the
//! fingerprint: a run goes the same way whether it is inspected or not. A quiet run records nothing. A run that is not
//! quiet records what happens to disks. A run that is played inside [`during`] or [`near`] records everything, which
//! costs a `Debug` of the node's state at each step.
//!
//! - `inspection`: what is recorded. A world records it with the methods in `trace/record.rs`.
//! - `handler`: what only a running handler knows, and the world can't see: its prints, and the types of the values
//!   that it writes.
//! - `interruption`: where in a handler a crash comes.

pub(crate) mod handler;
mod inspection;
pub(crate) mod interruption;
#[cfg(test)]
mod interruption_tests;
#[cfg(test)]
mod tests;

use std::cell::Cell;
use std::ops::Range;

pub use handler::{Stream, print, record_panic, redirected};
pub(crate) use handler::{ask_for, count_asked, forget_asked};
pub(crate) use handler::{describe_write, is_recording_calls, is_recording_states, record_call, record_effects};
pub use inspection::{Anchor, Change, Changed, Inspection, Picture};
pub use interruption::{CrashPlace, Interrupted};

pub use crate::describe::{MAX_TEXT_BYTES, Memory, Probe, WithoutDebug, is_describing};
use crate::event::EventId;
pub use crate::figure::Figure;

/// How many events [`near`] records before and after the given event.
const EVENTS_BEFORE: u32 = 1_500;
const EVENTS_AFTER: u32 = 300;

/// How many events [`long_before`] records before the given event.
const EVENTS_LONG_BEFORE: u32 = 6_000;

thread_local! {
    /// The range of events at which everything is recorded.
    pub(crate) static RECORDED_EVENTS: Cell<Option<(u32, u32)>> = const { Cell::new(None) };
}

/// Runs `work`. Every run that it begins on this thread and that is not quiet records all that its nodes hold.
pub fn during<T>(work: impl FnOnce() -> T) -> T {
    within(0..u32::MAX, work)
}

/// Runs `work` like [`during`], but records states and prints only around this event, because a run may have a hundred
/// thousand events.
pub fn near<T>(event: EventId, work: impl FnOnce() -> T) -> T {
    within(event.0.saturating_sub(EVENTS_BEFORE)..event.0.saturating_add(EVENTS_AFTER), work)
}

/// Runs `work` like [`near`], but records from further back, because the cause of a missed deadline lies long before it.
/// Large states may [exhaust](crate::Trace::has_run_out_of_room) the record before the event.
pub fn long_before<T>(event: EventId, work: impl FnOnce() -> T) -> T {
    within(event.0.saturating_sub(EVENTS_LONG_BEFORE)..event.0.saturating_add(EVENTS_AFTER), work)
}

fn within<T>(events: Range<u32>, work: impl FnOnce() -> T) -> T {
    /// Restores the earlier range, also when `work` panics.
    struct Restore(Option<(u32, u32)>);
    impl Drop for Restore {
        fn drop(&mut self) {
            RECORDED_EVENTS.set(self.0);
            handler::abandon();
        }
    }
    let _restore = Restore(RECORDED_EVENTS.replace(Some((events.start, events.end))));
    work()
}
