//! Scenarios for every exercise with nodes, against bugs that need one fault at just the right moment.
//!
//! - `near_timeouts`: a fault begins with a certain message, and lasts about as long as one of the nodes' timeouts.
//! - `recovery`: a schedule of any promise, with its own faults.
//! - `stale_messages`: a message is lost, and an old one that resembles it or its reply arrives instead.
//!
//! The first and the last use [triggers](sim::trigger). All three go on until the contract's deadline for recovery has
//! passed, so a node that is stuck fails even if the schedule was written to test safety.
//!
//! An exercise asks for these by themselves. All but the last use triggers:
//!
//! - `restarts_in_turn`: the nodes restart one after another, at the period of one of their timers.
//! - `duplicate_then_crash`: a message arrives again much later, and its receiver crashes just after that.
//! - `late_duplicates`: the same for many messages of one kind. The kinds take turns from run to run.
//! - `many_in_turn`: the nodes of a large cluster restart or resume one after another, while all messages are lost.
//! - `clock_resets`: a node restarts, and its wall clock shows the same time at every boot.

mod clock_resets;
mod generator;
mod restarts;
#[cfg(test)]
mod tests;
mod triggers;

pub(crate) use clock_resets::clock_resets;
pub use generator::Schedules;
pub(crate) use generator::{EARLY_NAMES, NAMES, ScheduleGenerator, TriggeredScenario, is_inside_a_handler, scenarios};
pub(crate) use restarts::{in_turn, late_duplicates, restarts};
pub use triggers::rising_lengths;
