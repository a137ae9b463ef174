//! The names that earlier releases had. Instructors' exercises may use them, so they keep compiling, without a warning.
//! Each is hidden from the documentation, and exported at the path that it had.

pub use crate::played::{LogValue as Words, Term as Reign};
