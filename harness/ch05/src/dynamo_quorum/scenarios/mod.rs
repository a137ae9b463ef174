//! The scenarios of the Dynamo-style store. Each generates schedules: lists of gets, puts and faults.
//!
//! Requests and faults gather at the first two nodes of the builder: the *writer* and its *partner*.
//!
//! - [`short`]: fixed runs. [`no_faults`] and [`with_faults`]: random ones. [`ordinary`]: everyday traffic.
//! - [`small`]: clusters for the model checker.
//! - `builder` writes a schedule. `faults` and `traffic` fill one period of it, `phases` combines those, and `endings`
//!   has the final reads that show whether the store has kept its data.

mod builder;
mod endings;
mod faults;
pub mod no_faults;
pub mod ordinary;
mod phases;
pub mod short;
pub mod small;
mod traffic;
pub mod with_faults;

use harness::processes::Entry;
use harness::processes::extremes::Allowed;
use sim::Fault;

use super::contract::{DELAY_MS, RESTARTS, RUN_MS};
use super::world::Storing;
use builder::Schedule;

/// The contract's limits, for the shared scenarios that add extreme faults to a schedule.
pub fn extreme_faults() -> Allowed<Storing> {
    Allowed { delay_ms: DELAY_MS, pause_ms: 0, crashes: RESTARTS as u64, ..Allowed::within(RUN_MS) }
}

/// The schedule with only the faults of its network.
pub fn without_crashes(mut schedule: Schedule) -> Schedule {
    schedule.entries.retain(|entry| !matches!(entry, Entry::Fault(Fault::Crash { .. })));
    schedule
}
