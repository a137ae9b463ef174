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
//!
//! Two scenarios are timed by the [waits](sim::wait) of the code under test. Every promise with a deadline after lost
//! messages should have them:
//!
//! - `outages_until_timers`: an outage ends just after a node has set a timer, or has fallen silent.
//! - `requests_before_timers`: after a lost message, requests keep coming just before a timer would fire.
//!
//! # For an author
//!
//! Add triggered faults to the promise about recovery, in a check of the last stage:
//!
//! ```text
//! // what may fail, the number of runs, the time to recover
//! .triggered(&allowed, 100, Schedules::Any(|_| DEADLINE_MS + 100))
//! .outages_until_timers(&allowed, 12, Schedules::Any(|_| DEADLINE_MS + 100))
//! .requests_before_timers(ordinary::REQUESTS, 12)
//! ```
//!
//! An earlier stage that promises recovery gets its own with `.triggered_early`, and with the faults of that stage. All
//! invariants judge these runs, so none of them may belong to a later stage. Use `Schedules::Own` if the rule needs
//! certain requests after the last fault. `Allowed::fits` leaves out the schedules that a rule can't judge. Choose the
//! number of runs so that they take at most a fifth as long as the other checks.
//!
//! # How the runs are judged
//!
//! These runs are judged by a promise about liveness, and also by every invariant of the exercise. The invariants are
//! written for plays, where no crash interrupts a handler. So a run with such a crash is judged only by the promise.
//!
//! # Why the scenarios find bugs
//!
//! In half of the runs of `near_timeouts` the triggers aim at one request, and no later request repairs the damage. In
//! `stale_messages`, the new message is lost and its sender is cut off only if the old one has changed the receiver.
//! Restarts that are one timer apart bring the periodic work of the nodes into step. Where no crash is allowed,
//! `many_in_turn` pauses the nodes instead. The few runs of `duplicate_then_crash` choose the kinds of messages at
//! random, so `late_duplicates` gives each kind a run of its own.

mod clock_resets;
pub mod generator;
mod restarts;
pub mod timers;
mod triggers;

pub use clock_resets::clock_resets;
pub use generator::Schedules;
pub use generator::{EARLY_NAMES, NAMES, ScheduleGenerator, TriggeredScenario, is_inside_a_handler, scenarios};
pub use restarts::{in_turn, late_duplicates, restarts};
pub use timers::{outages, requests_before_a_timer};
pub use triggers::rising_lengths;
