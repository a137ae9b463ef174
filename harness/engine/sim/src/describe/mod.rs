//! The learner's values as text of a bounded length.
//!
//! - `bounded_text`: a value on a disk, through its `Serialize`.
//! - `memory`: the `Debug` of a state, although [`Process`](crate::Process) does not require one.

mod bounded_text;
mod memory;

use std::cell::Cell;
use std::panic::{AssertUnwindSafe, catch_unwind};

pub(crate) use bounded_text::{BoundedText, truncate_label};
pub(crate) use memory::describe_memory;
pub use memory::{Memory, Probe, WithoutDebug};

/// How many bytes of text are recorded for one state, or for one value on a disk.
pub const MAX_TEXT_BYTES: usize = 32_000;

thread_local! {
    static IS_DESCRIBING: Cell<bool> = const { Cell::new(false) };
}

/// Whether the learner's code is running only to describe a value, or to drop a node. A panic then is not a failure of the run.
pub fn is_describing() -> bool {
    IS_DESCRIBING.get()
}

/// Runs a `Debug`, a `Serialize` or a `Drop` of the learner's. Returns `None` if it panics.
pub(crate) fn run_describing<T>(work: impl FnOnce() -> T) -> Option<T> {
    let before = IS_DESCRIBING.replace(true);
    let result = catch_unwind(AssertUnwindSafe(work)).ok();
    IS_DESCRIBING.set(before);
    result
}
