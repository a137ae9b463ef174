//! What nodes hold, step by step: memory, disk, timers, and what their code prints.
//!
//! It is recorded beside the events of a [`Trace`](crate::Trace), in its [`Inspection`], and is no part of its fingerprint: a run goes
//! the same way whether somebody looks or not. A quiet run records nothing. A run with words records what happens to disks. A run that
//! is played inside [`during`] or [`near`] records everything, which costs a `Debug` of the node's state at each step.
//!
//! - `record`: what is recorded, and how a world does it.
//! - `memory`: the `Debug` of a state, though [`Process`](crate::Process) asks for none.
//! - `words`: a value on a disk as text.
//! - `handler`: what the code does while a handler runs, and the world can't see: it prints, and it knows the types of what it writes.

mod handler;
mod memory;
mod record;
#[cfg(test)]
mod tests;
mod words;

use std::cell::Cell;
use std::ops::Range;
use std::panic::{AssertUnwindSafe, catch_unwind};

pub(crate) use handler::describe_write;
pub use handler::{Stream, print};
pub(crate) use memory::describe_memory;
pub use memory::{Memory, Probe, WithoutDebug};
pub use record::{Change, Changed, Inspection};
pub(crate) use words::Words;

use crate::trace::EventId;

/// So much of one memory, or of one value on a disk, is recorded.
pub const MAX_TEXT_BYTES: usize = 32_000;

/// How many events before and after the one in question [`near`] records.
const NEAR: (u32, u32) = (1_500, 300);

thread_local! {
    /// The events at which everything is recorded, from and until.
    static WANTED: Cell<Option<(u32, u32)>> = const { Cell::new(None) };
    static LOOKING: Cell<bool> = const { Cell::new(false) };
}

/// Runs `work`. Every run with words that it begins on this thread records all that its nodes hold.
pub fn during<T>(work: impl FnOnce() -> T) -> T {
    within(0..u32::MAX, work)
}

/// Runs `work` as [`during`] does, but memories and prints are recorded only around this event: a run may have a hundred thousand.
pub fn near<T>(event: EventId, work: impl FnOnce() -> T) -> T {
    within(event.0.saturating_sub(NEAR.0)..event.0.saturating_add(NEAR.1), work)
}

fn within<T>(events: Range<u32>, work: impl FnOnce() -> T) -> T {
    /// Also when `work` panics.
    struct Restore(Option<(u32, u32)>);
    impl Drop for Restore {
        fn drop(&mut self) {
            WANTED.set(self.0);
            handler::end();
        }
    }
    let _restore = Restore(WANTED.replace(Some((events.start, events.end))));
    work()
}

/// Whether the learner's code runs only because somebody looks at a value. If it panics then, that is no failure of the run.
pub fn is_looking() -> bool {
    LOOKING.get()
}

/// Runs a `Debug` or a `Serialize` of the learner's; gives nothing if it panics.
fn look<T>(work: impl FnOnce() -> T) -> Option<T> {
    let before = LOOKING.replace(true);
    let seen = catch_unwind(AssertUnwindSafe(work)).ok();
    LOOKING.set(before);
    seen
}
