//! Names that earlier releases offered. Instructors' exercises may use them, so they keep compiling, without a warning.
//! Each is hidden from the documentation, and exported at the path that it had.

pub use crate::DEFAULT_SEED as USUAL_SEED;
pub use crate::fine_print::{referenced_title as cited, with_reference as citing};
pub use crate::play::{
    DownLinks as Cuts, MAX_MOVES as MOST_MOVES, MAX_MS as MOST_MS, MoveResult as Made, PromiseResult as Judged,
    PromiseViolation as Broken, kept_tokens as kept, validate_moves as check,
};
pub use crate::token::{MAX_BYTES as MOST_BYTES, MAX_INDICES as MOST_PLACES, parse as parts};

/// The title that stood above the source line of a panic.
pub const TITLE_OF_PANIC: &str = "the line that panics";
