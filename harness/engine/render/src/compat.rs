//! Names that earlier releases offered. Instructors' exercises may use them, so they keep compiling, without a warning.
//! Each is hidden from the documentation, and exported at the path that it had.

pub use crate::diagram::{diagrams_by_size as in_sizes, missed_deadline_diagram as of_a_miss, node_states as held};
