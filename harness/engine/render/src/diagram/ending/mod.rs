//! How a run ends. A cluster that misses a deadline has gone silent, or goes round in a loop.
//!
//! - `states`: the state and the timers of a node, and the `age` of each field.
//! - `loops`: one turn of what repeats until the deadline.
//! - `handled`: the run as the calls of handlers, from which loops are read.

mod age;
mod handled;
mod loops;
mod states;
#[cfg(test)]
mod tests;

pub(super) use loops::find_loops;
pub use loops::loops;
pub(super) use states::States;
pub use states::{node_state, node_states};
