//! The names that earlier releases had. Instructors' exercises may use them, so they keep compiling, without a warning.
//! Each is hidden from the documentation, and exported at the path that it had.

/// The earlier name of [`crate::retrying`].
pub mod patient {
    pub use crate::retrying::{
        Answered, ClientStates as Memories, RETRY_MS, Reply, RetryingWorkload as Patient, answered, ask, asked_ms,
        is_everybody_answered, late,
    };
}
